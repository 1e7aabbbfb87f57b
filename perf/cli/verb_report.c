/* verb_report.c: report: one page on results that are there. */
#include "verb_options.h"
#include "verbs.h"

#include <stdlib.h>

#include "perf/campaign/campaign.h"
#include "perf/show/html_report.h"
#include "perf/campaign/run_folder.h"

const char verb_report_usage[] =
    "Usage: performance_test report [OPTION]... [RESULTS]\n"
    "Write an HTML report with the tables, verdicts, charts and manifest of RESULTS,\n"
    "a run directory or a CSV file (default: " RUN_FOLDER_LATEST "). The report is a single\n"
    "self-contained file that needs no network access.\n\n"
    "  -o, --output FILE     write the report to FILE (default: report.html in the\n"
    "                        directory of the CSV file)\n\n"
    "Exit status: 0 report written; 1 the report could not be written, or was written\n"
    "without charts; 2 invalid command line.\n";

int verb_report(int argc, char **argv)
{
	const char *output = NULL;
	const struct verb_option options[] = { { "output", 'o', .text = &output },
		                               { .name = NULL } };
	int code = verb_options_read(argc, argv, options, verb_report_usage, NULL);
	if (code >= 0)
		return code;
	const char *results = verbs_results(argc, argv);
	if (results == NULL)
		return EXIT_CODE_USAGE;
	char *beside = verbs_beside(results, "report.html");
	if (beside == NULL)
		return EXIT_CODE_FAILED;
	code = html_report(results, output != NULL ? output : beside, stderr);
	if (code == 0)
		printf("report   %s\n", output != NULL ? output : beside);
	free(beside);
	return code;
}
