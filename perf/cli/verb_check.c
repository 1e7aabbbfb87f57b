/* verb_check.c: check: whether this machine is fit to measure. */
#include "verb_options.h"
#include "verbs.h"

#include <getopt.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include "sim/process/interrupt.h"
#include "perf/campaign/campaign.h"
#include "check.h"
#include "check_measure.h"

const char verb_check_usage[] =
    "Usage: performance_test check [OPTION]...\n"
    "Check whether this machine is suitable for benchmarking. The checks cover the\n"
    "build, the clock, wake-up delays, load from other processes, CPU limits, one\n"
    "client's round trips to a server, and a few short test runs. Each check prints\n"
    "PASS, WARN or FAIL and the limits that it applied. This takes a few seconds.\n\n"
    "      --load s|m|l           size of the test runs: 1, 4 or 16 producers and as\n"
    "                             many consumers (default: s)\n"
    "      --server-program FILE  the monitor_server executable to start\n"
    "      --strict               exit with status 4 if any check prints WARN\n\n"
    "Exit status: 0 suitable; 2 invalid command line; 3 a check failed; 4 a check\n"
    "warned (only with --strict); 130 or 143 interrupted by SIGINT or SIGTERM.\n";

struct load {
	const char *word;
	const char *name;
	int64_t pairs;
};

static const struct load loads[] = {
	{ "s", "test runs, 1 x 1", 1 },
	{ "m", "test runs, 4 x 4", 4 },
	{ "l", "test runs, 16 x 16", 16 },
};

static const struct load *find_load(const char *word)
{
	for (size_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
		if (strcmp(loads[i].word, word) == 0)
			return &loads[i];
	}
	return NULL;
}

static int check(struct check_plan *plan, const struct load *load, bool strict)
{
	struct check_facts facts = { .load = { .name = load->name } };
	struct check_result results[CHECK_RESULTS_MAX];
	int failure = interrupt_open(&plan->stop_fd);
	if (failure != 0) {
		fprintf(stderr, "performance_test: cannot set up signal handling: %s\n",
		        strerror(failure));
		return EXIT_CODE_FAILED;
	}
	plan->pairs = load->pairs;
	check_measure(plan, &facts);
	close(plan->stop_fd);
	if (interrupt_pending() != 0)
		return EXIT_CODE_SIGNALLED + interrupt_pending();
	size_t count = check_judge(&facts, results);
	check_print(results, count, stdout);
	enum check_verdict worst = check_worst(results, count);
	if (worst == CHECK_FAIL)
		return EXIT_CODE_UNMET;
	return worst == CHECK_WARN && strict ? EXIT_CODE_INCONCLUSIVE : EXIT_CODE_GOOD;
}

static int read_load(void *load, char *word)
{
	*(const struct load **)load = find_load(word);
	if (find_load(word) != NULL)
		return -1;
	fprintf(stderr, "performance_test check: --load takes s, m or l, not \"%s\"\n", word);
	return EXIT_CODE_USAGE;
}

int verb_check(int argc, char **argv)
{
	struct check_plan plan = { .stop_fd = -1 };
	const struct load *load = &loads[0];
	bool strict = false;
	const struct verb_option options[] = { { "load", .read = read_load },
		                               { "server-program", .text = &plan.server_program },
		                               { "strict", .on = &strict },
		                               { .name = NULL } };
	int code = verb_options_read(argc, argv, options, verb_check_usage, &load);
	if (code >= 0)
		return code;
	if (optind < argc) {
		fprintf(stderr,
		        "%s: unexpected argument \"%s\": this subcommand takes only options\n",
		        argv[0], argv[optind]);
		return EXIT_CODE_USAGE;
	}
	return check(&plan, load, strict);
}
