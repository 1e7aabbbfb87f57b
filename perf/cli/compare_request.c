/* compare_request.c: see compare_request.h. */
#include "compare_request.h"

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "perf/charts/chart.h"
#include "perf/base/exit_code.h"
#include "monitor/base/suggest.h"
#include "perf/base/units.h"
#include "verb_options.h"
#include "verbs.h"

const char verb_compare_usage[] =
    "Usage: performance_test compare [OPTION]... BASE NEW\n"
    "       performance_test compare [OPTION]... RESULTS\n"
    "       performance_test compare [OPTION]... --by KEY[=VALUE] RESULTS\n"
    "Report, for each point and metric, whether NEW is better or worse than BASE.\n"
    "BASE and NEW are run directories or CSV files. RESULTS contains runs of two\n"
    "builds (see run --baseline-build); its manifest or --base-build identifies the\n"
    "baseline. With --by, report what each value of a scenario key costs or gains.\n\n"
    "Verdicts:\n"
    "  regressed       the whole confidence interval of the change is worse than the\n"
    "                  threshold, a p-value (corrected for multiple tests) is below\n"
    "                  alpha, and the change exceeds the noise floor; or a larger\n"
    "                  share of the runs failed or violated the audit\n"
    "  improved        the same conditions hold for a change for the better\n"
    "  cost, gain      with --by, in place of regressed and improved\n"
    "  equivalent      the whole confidence interval is within the threshold\n"
    "  inconclusive    none of the above applies\n"
    "  not comparable  a parameter, the machine or the columns differ, or a side has\n"
    "                  fewer than 6 valid runs (2 with --by); a regression is still\n"
    "                  reported with 5 runs, or with 2 if it is 3 times worse\n"
    "  missing         only one side has results\n\n"
    "Options:\n"
    "      --by KEY[=VALUE]     compare each other value of KEY with VALUE (default:\n"
    "                           the first value), at points that agree in all other\n"
    "                           keys; the CSV and the chart go to RESULTS/by-KEY\n"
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
    "      --new-build ID       likewise for NEW; with --by, use either option\n"
    "      --seed N             seed for the bootstrap resampling (default: 1)\n"
    "      --strict             exit with status 4 if any verdict is inconclusive,\n"
    "                           not comparable or missing\n"
    "      --format FORMAT      text or csv (default: text)\n"
    "  -o, --output FILE        write the CSV to FILE and draw no chart (default: if\n"
    "                           NEW is a directory, write NEW/" COMPARISON_NAME " and a\n"
    "                           chart in NEW/" CHART_FOLDER_NAME ")\n"
    "      --no-plots           do not draw the chart\n\n"
    "Exit status: 0 no regression; 1 an input could not be read, nothing could be\n"
    "compared, or no point has enough runs; 2 invalid command line; 3 regression\n"
    "(never with --by); 4 see --strict.\n";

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
	request->rules.named = strcmp(list, "all") != 0;
	if (!request->rules.named) {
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
	if (percent >= 100)
		fprintf(stderr,
		        "%s: warning: nothing can fall by more than %g %%, so throughput cannot "
		        "regress; to catch the same factor in throughput, use --threshold %.3g%%\n",
		        request->program, percent, 100 * percent / (100 + percent));
	return -1;
}

static int read_alpha(void *context, char *text)
{
	struct compare_request *request = context;
	if (read_number(text, "", 0, 1, &request->rules.rules.alpha) != 0)
		return refuse(request, "--alpha takes a number from 0 to 1, not", text);
	return -1;
}

static int refuse_key(const struct compare_request *request, const char *name)
{
	const char *names[SCENARIO_KEYS_MAX + 1] = { NULL };
	size_t count;
	size_t known = 0;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	for (size_t i = 0; i < count; i++) {
		if (!keys[i].not_factor)
			names[known++] = keys[i].name;
	}
	const char *meant = suggest(name, names);
	if (meant == NULL)
		return refuse(request, "--by takes a key from `performance_test help keys`, not",
		              name);
	fprintf(stderr, "%s: --by: unknown key \"%s\"; did you mean %s?\n", request->program, name,
	        meant);
	return EXIT_CODE_USAGE;
}

/* KEY or KEY=VALUE, with optional spaces around the equals sign. */
static int read_by(void *context, char *text)
{
	struct compare_request *request = context;
	struct comparison_by *by = &request->rules.by;
	struct key_value value;
	char wrong[KEYS_SENTENCE_BYTES];
	if (by->key != NULL)
		return refuse(request, "--by takes one key, and was given again with", text);
	char *reference = strchr(text, '=');
	if (reference != NULL)
		text[strcspn(text, " =")] = '\0';
	by->key = keys_find(KEY_OF_SCENARIO, text);
	if (by->key == NULL)
		return refuse_key(request, text);
	if (reference == NULL)
		return -1;
	reference += 1 + strspn(reference + 1, " ");
	if (keys_read(by->key, reference, &value, wrong) != 0) {
		fprintf(stderr, "%s: --by %s: %s\n", request->program, text, wrong);
		return EXIT_CODE_USAGE;
	}
	keys_print(by->key, &value, by->reference);
	return -1;
}

int compare_request_read(int argc, char **argv, struct compare_request *request)
{
	const struct verb_option options[] = { { "by", .read = read_by },
		                               { "threshold", .read = read_threshold },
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
	if (request->rules.by.key != NULL &&
	    (count != 1 || (request->base_build != NULL && request->new_build != NULL))) {
		fprintf(stderr,
		        "%s: --by compares points of one build in one set of results; give one "
		        "path, and at most one of --base-build and --new-build\n",
		        argv[0]);
		return EXIT_CODE_USAGE;
	}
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
