/* conclusion.c: see conclusion.h. */
#include "conclusion.h"

#include <unistd.h>

#include "campaign_internal.h"
#include "monitor/base/files.h"
#include "perf/charts/chart.h"
#include "perf/compare/summary.h"
#include "perf/search/search_text.h"
#include "perf/show/html_report.h"
#include "perf/show/show.h"
#include "perf/show/table_file.h"
#include "sim/process/interrupt.h"
#include "sim/process/shell_word.h"

/* Write summary.csv and search.csv. A search without a passing point counts as an unmet
 * expectation. */
static struct conclusion judge(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	struct search_table *searches = &findings->searches;
	char error[RUN_SET_ERROR_BYTES];
	struct conclusion conclusion = { .failed = results->runs_ok == 0 ||
		                                   results->runs_ok < results->runs ||
		                                   findings->incomplete,
		                         .unmet = results->matrix == NULL ||
		                                  searches->expected->failed > 0 };
	if (summary_write(results, error) != 0)
		campaign_complain(error);
	for (size_t i = 0; i < searches->count; i++)
		conclusion.unmet |= search_table_is_unmet(&searches->answers[i]);
	if (search_text_write(searches, error) != 0) {
		campaign_complain(error);
		conclusion.unmet = true;
	}
	return conclusion;
}

/* Whether the report was written, with or without charts. Their failures have been reported. */
static bool write_report(const struct findings *findings, const char *path)
{
	FILE *nowhere = fopen("/dev/null", "we");
	(void)remove(path); /* of an earlier session */
	(void)html_report_write(findings, path, nowhere != NULL ? nowhere : stderr);
	if (nowhere != NULL)
		fclose(nowhere);
	if (access(path, F_OK) == 0)
		return true;
	fputs("performance_test: report.html was not completed; to retry: ", stderr);
	shell_word_print_program(stderr);
	fputs(" report ", stderr);
	shell_word_print(stderr, findings->results.folder);
	fputc('\n', stderr);
	return false;
}

/* Write the table, the charts and the report; then list the files. */
static void write_files(const struct conclusion_request *request, const struct findings *findings)
{
	char charts[PATH_MAX], report[PATH_MAX];
	files_path(request->folder, CHART_FOLDER_NAME, charts);
	files_path(request->folder, HTML_REPORT_NAME, report);
	const struct chart_choice choice = { .terse = true, .unlisted = true };
	const bool tabled = table_file_write(findings, stderr) == 0;
	const bool drawn = request->charts && interrupt_pending() == 0 &&
	                   findings->results.runs_ok > 0 &&
	                   chart_draw(findings, charts, &choice, stderr) == 0;
	const bool reported =
	    request->report && interrupt_pending() == 0 && write_report(findings, report);

	printf("\nresults  %s/" REPORT_RESULTS_NAME "\n", request->folder);
	if (request->csv != NULL)
		printf("also in  %s\n", request->csv);
	if (tabled)
		printf("table    %s/" TABLE_NAME "\n", request->folder);
	if (drawn)
		printf("charts   %s\n", charts);
	if (reported)
		printf("report   %s\n", report);
}

struct conclusion conclusion_draw(const struct conclusion_request *request)
{
	struct findings findings;
	if (findings_load(request->folder, &findings, stderr) != 0)
		return (struct conclusion){ .failed = true, .unmet = true };
	const struct conclusion conclusion = judge(&findings);
	findings_add_effects(&findings);
	findings_write_answer(&findings, stderr);
	show_findings(&findings, TEXT_TABLE_TEXT, stdout, stderr);
	fflush(stdout);
	write_files(request, &findings);
	findings_free(&findings);
	return conclusion;
}
