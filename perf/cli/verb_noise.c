/* verb_noise.c: noise: an A/A run, which is a run of one build with twice the repetitions, and what
 * its halves differ by. */
#include "verb_options.h"
#include "verbs.h"

#include <getopt.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/process/shell_word.h"
#include "perf/base/exit_code.h"
#include "perf/compare/noise.h"
#include "perf/analysis/run_set.h"
#include "monitor/base/sentence.h"
#include "perf/base/units.h"

#define PARENT       "results"
#define NOISE_FOLDER "noise" /* for runs that nobody wants to find as the latest ones */

const char verb_noise_usage[] =
    "Usage: performance_test noise [OPTION]... FILE\n"
    "       performance_test noise [OPTION]... RESULTS\n"
    "Measure the noise floor: how much the medians of two sets of runs differ when\n"
    "nothing has changed. The command runs the scenarios in FILE, or reads existing\n"
    "runs from RESULTS. It then splits each point's runs at random into two halves,\n"
    "2,000 times. A metric's noise floor is the 95th percentile of the change between\n"
    "the halves. The floors are saved in DIR/" NOISE_NAME "; `performance_test compare`\n"
    "does not report a smaller change as a regression or an improvement.\n\n"
    "      --pairs N         runs per half (default: 10, minimum: 6); each point runs\n"
    "                        2*N times, regardless of ci_target\n"
    "  -o, --output DIR      write " NOISE_NAME " to DIR (default: " PARENT ") and create the\n"
    "                        run directory in DIR/" NOISE_FOLDER "; DIR/latest is not changed\n"
    "  -s, --scenario NAME, --set KEY=VALUE, --server-program FILE, --yes\n"
    "                        as for `performance_test run`\n\n"
    "Exit status: 0 measured; 1 a run failed, or there are too few runs; 2 invalid\n"
    "command line or scenario; 130 or 143 interrupted by SIGINT or SIGTERM.\n";

enum { FORWARDED_MAX = 128, PAIRS_MIN = NOISE_RUNS_MIN / 2, PAIRS_MAX = 500 };

struct request {
	const char *program;
	const char *parent;
	const char *operand;
	int64_t pairs;
	char *run[FORWARDED_MAX]; /* the arguments of the verb run */
	int run_count;
	bool full; /* more was given than finds room there */
};

/* The verb run takes its words as main() does: it does not write to them. */
static void forward(struct request *request, const char *word)
{
	request->full = request->full || request->run_count == FORWARDED_MAX - 1;
	if (!request->full)
		memcpy(&request->run[request->run_count++], &word, sizeof(word));
}

static int read_pairs(void *context, char *text)
{
	struct request *request = context;
	if (units_read_count(text, &request->pairs) == 0 && request->pairs >= PAIRS_MIN &&
	    request->pairs <= PAIRS_MAX)
		return -1;
	fprintf(stderr, "%s: --pairs takes a number from %d to %d, not %s\n", request->program,
	        PAIRS_MIN, PAIRS_MAX, text);
	return EXIT_CODE_USAGE;
}

static int forward_scenario(void *request, char *text)
{
	forward(request, "--scenario");
	forward(request, text);
	return -1;
}

static int forward_set(void *request, char *text)
{
	forward(request, "--set");
	forward(request, text);
	return -1;
}

static int forward_program(void *request, char *text)
{
	forward(request, "--server-program");
	forward(request, text);
	return -1;
}

static int forward_yes(void *request, char *text)
{
	(void)text;
	forward(request, "--yes");
	return -1;
}

static int complain(const struct request *request, const char *error)
{
	fprintf(stderr, "%s: %s\n", request->program, error);
	return EXIT_CODE_FAILED;
}

/* What the floors of each metric that is usually compared are. */
static void print_floors(const struct run_set *set, const struct noise *noise)
{
	size_t count;
	const struct metric *metrics = metrics_all(&count);
	for (size_t i = 0; i < set->count; i++) {
		for (size_t k = 0; k < count; k++) {
			double floor = noise_find(noise, set->points[i].id, &metrics[k]);
			if (metrics[k].usual && floor >= 0)
				printf("%-16s  %-40s  %-12s  %5.1f %%\n", set->points[i].scenario,
				       set->points[i].title, metrics[k].label, 100 * floor);
		}
	}
}

/* Write the floors of the runs in ${results}. */
static int measure(const struct request *request, const char *results)
{
	char error[RUN_SET_ERROR_BYTES];
	char path[PATH_MAX];
	struct run_set set;
	struct noise noise;
	size_t rows = 0;
	if (run_set_load(results, true, &set, error) != 0)
		return complain(request, error);
	sentence(path, sizeof(path), "%s/" NOISE_NAME, request->parent);
	int failure = noise_write(&set, path, &rows, error);
	if (failure == 0 && rows > 0)
		failure = noise_read(path, &noise, error);
	if (failure == 0 && rows > 0) {
		print_floors(&set, &noise);
		printf("\nnoise    %s: %zu floors from %zu runs\n", path, rows, set.runs);
		noise_free(&noise);
	}
	run_set_free(&set);
	if (failure != 0)
		return complain(request, error);
	return rows > 0 ? EXIT_CODE_GOOD
	                : complain(request, "cannot compute a noise floor: no point has 12 "
	                                    "successful runs; nothing was written");
}

/* Who goes on with the runs has still to take their noise. */
static void tell_what_follows(const struct request *request, const char *folder)
{
	fprintf(stderr,
	        "%s: after completing the runs, compute the noise floor with: performance_test "
	        "noise --output ",
	        request->program);
	shell_word_print(stderr, request->parent);
	fputs(" -- ", stderr);
	shell_word_print(stderr, folder);
	fputc('\n', stderr);
}

/* Run the scenarios as the verb run does, with as many repetitions as two sides have. */
static int run_and_measure(struct request *request)
{
	char repetitions[32];
	char parent[PATH_MAX];
	char latest[PATH_MAX + sizeof("/latest")];
	char before[PATH_MAX] = "";
	char folder[PATH_MAX];
	sentence(repetitions, sizeof(repetitions), "%lld", 2 * (long long)request->pairs);
	sentence(parent, sizeof(parent), "%s/" NOISE_FOLDER, request->parent);
	forward(request, "--repetitions");
	forward(request, repetitions);
	forward(request, "--set");
	forward(request, "ci_target=0"); /* so many, and no more */
	forward(request, "--no-plots");
	forward(request, "--output");
	forward(request, parent);
	forward(request, "--");
	forward(request, request->operand);
	if (request->full)
		return complain(request, "too many options");
	sentence(latest, sizeof(latest), "%s/latest", parent);
	if (realpath(latest, before) == NULL)
		before[0] = '\0';
	optind = 0; /* getopt_long begins anew */
	int code = verb_run(request->run_count, request->run);
	const bool there = realpath(latest, folder) != NULL && strcmp(folder, before) != 0;
	if (code != EXIT_CODE_GOOD && code != EXIT_CODE_UNMET) {
		if (there)
			tell_what_follows(request, folder);
		return code;
	}
	if (!there)
		return complain(request, "cannot find the new run directory");
	return exit_code_worse(code, measure(request, folder));
}

/* A folder or a CSV file; anything else is a scenario, or meant to be one. */
static bool is_results(const char *path)
{
	struct stat status;
	const size_t length = strlen(path);
	return (stat(path, &status) == 0 && S_ISDIR(status.st_mode)) ||
	       (length >= 4 && strcmp(path + length - 4, ".csv") == 0);
}

int verb_noise(int argc, char **argv)
{
	struct request request = { .program = argv[0], .parent = PARENT, .pairs = 10 };
	const struct verb_option options[] = { { "pairs", .read = read_pairs },
		                               { "output", 'o', .text = &request.parent },
		                               { "scenario", 's', .read = forward_scenario },
		                               { "set", .read = forward_set },
		                               { "server-program", .read = forward_program },
		                               { "yes", .read = forward_yes, .bare = true },
		                               { .name = NULL } };
	forward(&request, argv[0]);
	int code = verb_options_read(argc, argv, options, verb_noise_usage, &request);
	if (code >= 0)
		return code;
	if (argc - optind != 1) {
		fprintf(stderr, "%s: expected one scenario file or one set of results\n", argv[0]);
		return EXIT_CODE_USAGE;
	}
	request.operand = argv[optind];
	return is_results(request.operand) ? measure(&request, request.operand)
	                                   : run_and_measure(&request);
}
