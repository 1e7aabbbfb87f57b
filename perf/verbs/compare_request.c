/* compare_request.c: see compare_request.h. */
#include "compare_request.h"

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "../charts/chart.h"
#include "../base/exit_code.h"
#include "../base/units.h"
#include "verb_options.h"
#include "verbs.h"

const char verb_compare_usage[] =
    "Usage: performance_test compare [OPTION]... BASE NEW\n"
    "       performance_test compare [OPTION]... RESULTS\n"
    "Report, for each point and metric, whether NEW is better or worse than BASE.\n"
    "BASE and NEW are run directories or CSV files. RESULTS contains runs of two\n"
    "builds (see run --baseline-build); its manifest or --base-build identifies the\n"
    "baseline.\n\n"
    "Verdicts:\n"
    "  regressed       the whole confidence interval of the change is worse than the\n"
    "                  threshold, the rank test's p-value (corrected for multiple\n"
    "                  tests) is below alpha, and the change exceeds the noise floor\n"
    "  improved        the same conditions hold for a change for the better\n"
    "  equivalent      the whole confidence interval is within the threshold\n"
    "  inconclusive    none of the above applies\n"
    "  not comparable  a parameter, the machine or the columns differ, or a side has\n"
    "                  fewer than 6 valid runs\n"
    "  missing         only one side has results\n\n"
    "Options:\n"
    "      --threshold PERCENT  smallest change that matters (default: 5%)\n"
    "      --alpha P            significance level: the accepted probability of any\n"
    "                           false alarm in the comparison (default: 0.05)\n"
    "      --metric LIST        comma-separated metrics, or \"all\" (default: those\n"
    "                           marked * in `performance_test help metrics`)\n"
    "      --noise FILE         read the noise floor from FILE; \"none\" disables it\n"
    "                           (default: " COMPARE_NOISE_FILE ", if that file exists and\n"
    "                           was measured on the same machine)\n"
    "      --exclude-suspect    ignore suspect runs\n"
    "      --cross-machine      allow results from different machines; every verdict\n"
    "                           is then marked accordingly\n"
    "      --base-build ID      if BASE contains several builds, use the build whose\n"
    "                           ID starts with ID\n"
    "      --new-build ID       likewise for NEW\n"
    "      --seed N             seed for the bootstrap resampling (default: 1)\n"
    "      --strict             exit with status 4 if any verdict is inconclusive,\n"
    "                           not comparable or missing\n"
    "      --format FORMAT      text or csv (default: text)\n"
    "  -o, --output FILE        write the CSV to FILE and draw no chart (default: if\n"
    "                           NEW is a directory, write NEW/" COMPARISON_NAME " and a\n"
    "                           chart in NEW/" CHART_FOLDER_NAME ")\n"
    "      --no-plots           do not draw the chart\n\n"
    "Exit status: 0 no regression; 1 an input could not be read, or nothing could be\n"
    "compared; 2 invalid command line; 3 regression; 4 see --strict.\n";

static int refuse(const struct compare_request *request, const char *what, const char *text)
{
	fprintf(stderr, "%s: %s \"%s\"\n", request->program, what, text);
	return EXIT_CODE_USAGE;
}

/* A number from ${least} to ${most} with ${unit} behind it. */
static int read_number(const char *text, const char *unit, double least, double most, double *value)
{
	char *end;
	if (text[strspn(text, "0123456789.")] != *unit && text[strspn(text, "0123456789.")] != ' ')
		return EINVAL;
	double read = strtod(text, &end);
	end += strspn(end, " ");
	if (end == text || strcmp(end, unit) != 0 || !(read >= least && read <= most))
		return EINVAL;
	*value = read;
	return 0;
}

/* Which metrics: -1 to go on, as read_option(). */
static int read_metrics(void *context, char *list)
{
	struct compare_request *request = context;
	size_t all_count;
	size_t count = 0;
	const struct metric *all = metrics_all(&all_count);
	request->rules.metrics = request->metrics;
	if (strcmp(list, "all") == 0) {
		for (; count < all_count && count < COMPARE_METRICS_MAX; count++)
			request->metrics[count] = &all[count];
		return -1;
	}
	for (char *at = list, *name; (name = strsep(&at, ",")) != NULL;) {
		const struct metric *metric = metrics_find(name);
		const char *meant = metrics_suggest(name);
		if (metric == NULL && meant != NULL) {
			fprintf(stderr, "%s: unknown metric \"%s\"; did you mean %s?\n",
			        request->program, name, meant);
			return EXIT_CODE_USAGE;
		}
		if (metric == NULL || count == COMPARE_METRICS_MAX)
			return refuse(
			    request,
			    "--metric takes names from `performance_test help metrics`, not", name);
		request->metrics[count++] = metric;
	}
	return -1;
}

static int read_format(void *context, char *format)
{
	struct compare_request *request = context;
	request->csv = strcmp(format, "csv") == 0;
	if (request->csv || strcmp(format, "text") == 0)
		return -1;
	return refuse(request, "--format takes text or csv, not", format);
}

static int read_seed(void *context, char *text)
{
	struct compare_request *request = context;
	int64_t seed;
	if (units_read_count(text, &seed) != 0)
		return refuse(request, "--seed takes a whole number, not", text);
	request->rules.seed = (uint64_t)seed;
	return -1;
}

static int read_threshold(void *context, char *text)
{
	struct compare_request *request = context;
	double percent;
	if (read_number(text, "%", 0, 1000, &percent) != 0)
		return refuse(request, "--threshold takes a percentage such as 5%, not", text);
	request->rules.rules.threshold = percent / 100;
	return -1;
}

static int read_alpha(void *context, char *text)
{
	struct compare_request *request = context;
	if (read_number(text, "", 0, 1, &request->rules.rules.alpha) != 0)
		return refuse(request, "--alpha takes a number from 0 to 1, not", text);
	return -1;
}

int compare_request_read(int argc, char **argv, struct compare_request *request)
{
	const struct verb_option options[] = { { "threshold", .read = read_threshold },
		                               { "alpha", .read = read_alpha },
		                               { "metric", .read = read_metrics },
		                               { "noise", .text = &request->noise_file },
		                               { "exclude-suspect", .off = &request->with_suspect },
		                               { "cross-machine",
		                                 .on = &request->rules.cross_machine },
		                               { "base-build", .text = &request->base_build },
		                               { "new-build", .text = &request->new_build },
		                               { "seed", .read = read_seed },
		                               { "strict", .on = &request->strict },
		                               { "format", .read = read_format },
		                               { "output", 'o', .text = &request->output },
		                               { "no-plots", .off = &request->plots },
		                               { .name = NULL } };
	*request = compare_request_of(argv[0]);
	request->plots = true;
	int code = verb_options_read(argc, argv, options, verb_compare_usage, request);
	if (code >= 0)
		return code;
	const int count = argc - optind;
	if (count != 1 && count != 2) {
		fprintf(
		    stderr,
		    "%s: expected BASE and NEW, or one set of results that contains two builds\n",
		    argv[0]);
		return EXIT_CODE_USAGE;
	}
	request->paths[0] = argv[optind];
	request->paths[1] = count == 2 ? argv[optind + 1] : NULL;
	return -1;
}
