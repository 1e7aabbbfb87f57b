/* verb_merge.c: merge: run folders of one suite become one. */
#include "verb_options.h"
#include "verbs.h"

#include <errno.h>
#include <getopt.h>
#include <stdbool.h>
#include <stdlib.h>

#include "perf/charts/chart.h"
#include "perf/base/exit_code.h"
#include "perf/campaign/merge.h"
#include "perf/results/report.h"
#include "perf/show/show.h"
#include "perf/compare/summary.h"

const char verb_merge_usage[] =
    "Usage: performance_test merge [OPTION]... DIR...\n"
    "Combine the runs of several run directories into a new run directory. All DIRs\n"
    "must have the same suite, machine, programs and columns. If they do not, merge\n"
    "reports the difference and creates nothing.\n\n"
    "  -o, --output DIR      create the new directory in DIR (default: results)\n"
    "      --no-plots        do not draw charts\n\n"
    "Exit status: 0 merged; 1 a file could not be read or written; 2 invalid command\n"
    "line, or the directories are incompatible.\n";

static void present(const char *folder, bool plots)
{
	char error[RUN_SET_ERROR_BYTES];
	char *charts = NULL;
	if (summary_write(folder, error) != 0)
		fprintf(stderr, "performance_test merge: %s\n", error);
	show_table(folder, stdout, stderr);
	printf("\nresults  %s/" REPORT_RESULTS_NAME "\n", folder);
	if (plots && asprintf(&charts, "%s/" CHART_FOLDER_NAME, folder) >= 0 &&
	    chart_draw(folder, charts, &(struct chart_choice){ .terse = true }, stderr) == 0)
		printf("charts   %s\n", charts);
	free(charts);
}

static int merge(const char *const *folders, size_t count, const char *parent, bool plots)
{
	char error[MERGE_ERROR_BYTES];
	char *folder = NULL;
	int failure = merge_folders(folders, count, parent, &folder, error);
	if (failure != 0) {
		fprintf(stderr, "performance_test merge: %s\n", error);
		return failure == EINVAL ? EXIT_CODE_USAGE : EXIT_CODE_FAILED;
	}
	present(folder, plots);
	free(folder);
	return EXIT_CODE_GOOD;
}

int verb_merge(int argc, char **argv)
{
	const char *parent = "results";
	bool plots = true;
	const struct verb_option options[] = { { "output", 'o', .text = &parent },
		                               { "no-plots", .off = &plots },
		                               { .name = NULL } };
	int code = verb_options_read(argc, argv, options, verb_merge_usage, NULL);
	if (code >= 0)
		return code;
	if (optind == argc) {
		fprintf(stderr, "%s: expected the run directories to merge\n", argv[0]);
		return EXIT_CODE_USAGE;
	}
	return merge((const char *const *)argv + optind, (size_t)(argc - optind), parent, plots);
}
