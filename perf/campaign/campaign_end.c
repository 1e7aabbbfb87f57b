/* campaign_end.c: what is told when the runs are over. What is missing is said whatever else is
 * silenced. */
#include "campaign_internal.h"

#include <inttypes.h>
#include <math.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "sim/process/interrupt.h"
#include "perf/charts/chart.h"
#include "perf/show/compare.h"
#include "go_on.h"
#include "perf/search/expect_table.h"
#include "monitor/base/sentence.h"
#include "perf/show/html_report.h"
#include "perf/search/search_text.h"
#include "perf/show/show.h"
#include "perf/compare/summary.h"

int campaign_end_manifest(struct campaign *campaign)
{
	const struct schedule *schedule = campaign->schedule;
	char error[MANIFEST_ERROR_BYTES] = "out of memory";
	size_t planned = schedule->trial_count - schedule_count(schedule, TRIAL_SPARED);
	struct manifest_end end = { .ended_at_ns = dmonitor_clock_wall_ns(),
		                    .runs_planned = (int64_t)planned,
		                    .runs_ok = (int64_t)schedule_count(schedule, TRIAL_GOOD),
		                    .runs_failed = (int64_t)schedule_count(schedule, TRIAL_BAD),
		                    .runs_interrupted = campaign->ended[RUN_INTERRUPTED] };
	int failure = manifest_finish(campaign->manifest, &end);
	if (failure == 0)
		failure = manifest_write(campaign->manifest, campaign->folder, error);
	if (failure != 0)
		campaign_complain(error);
	return failure;
}

/* "ci_target missed: pairs p=4 ...: after 20 runs ..." */
static void tell_missed(const struct campaign *campaign, size_t index)
{
	const struct point *point = &campaign->matrix->points[index];
	struct precision precision = schedule_precision(campaign->schedule, index);
	const struct key *key = keys_find(KEY_OF_SCENARIO, "ci_target");
	struct key_value target = { .number = point->factors.ci_target_ppm };
	char text[KEYS_TEXT_BYTES];
	char title[MATRIX_TITLE_BYTES];
	keys_print(key, &target, text);
	matrix_title(point, title);
	fprintf(stderr, "performance_test: ci_target missed: %s: after %zu successful runs, ",
	        title, precision.runs);
	if (isnan(precision.reach_ratio))
		fputs("the median throughput has no 95 % confidence interval", stderr);
	else
		fprintf(stderr,
		        "the 95 %% confidence interval of the throughput extends %.2g %% from the "
		        "median",
		        precision.reach_ratio * 100);
	fprintf(stderr, "; the target is %s\n", text);
}

static void tell_left(const struct campaign *campaign)
{
	const size_t ahead = matrix_runs_ahead(campaign->matrix);
	size_t left = schedule_count(campaign->schedule, TRIAL_TO_DO) + ahead;
	size_t bad = schedule_count(campaign->schedule, TRIAL_BAD);
	if (left + bad == 0)
		return;
	fputs("performance_test: ", stderr);
	if (left > 0)
		fprintf(stderr, "%s%zu run%s %s left", ahead > 0 ? "up to " : "", left,
		        sentence_s(left), left == 1 ? "is" : "are");
	if (bad > 0)
		fprintf(stderr, "%s%zu run%s failed", left > 0 ? ", " : "", bad, sentence_s(bad));
	fputs("; to resume: ", stderr);
	go_on_print(campaign->options, campaign->folder, stderr);
}

/* What the scenarios expect, as PASS or FAIL. */
static void judge(struct campaign *campaign, FILE *out)
{
	char error[EXPECT_TABLE_ERROR_BYTES];
	struct expect_table *table = NULL;
	if (expect_table_read(campaign->folder, &table, error) == 0) {
		fputs(table->count > 0 ? "\n" : "", out);
		expect_table_print(table, out);
		campaign->unmet = table->failed > 0;
	} else {
		campaign_complain(error);
		campaign->unmet = true;
	}
	expect_table_free(&table);
}

/* Write search.csv. A search without a passing point counts as an unmet expectation. */
static void conclude_searches(struct campaign *campaign)
{
	char error[EXPECT_TABLE_ERROR_BYTES];
	size_t unmet = 0;
	if (search_table_applies(campaign->suite) &&
	    search_text_write(campaign->folder, &unmet, error) != 0) {
		campaign_complain(error);
		unmet = 1;
	}
	campaign->unmet |= unmet > 0;
}

static void summarise(const struct campaign *campaign)
{
	char error[RUN_SET_ERROR_BYTES];
	if (schedule_count(campaign->schedule, TRIAL_GOOD) +
	            schedule_count(campaign->schedule, TRIAL_BAD) >
	        0 &&
	    summary_write(campaign->folder, error) != 0)
		campaign_complain(error);
}

/* Two builds in one folder: the verdicts, by the rules of `performance_test compare`. Of a part of
 * the runs there is none. */
static void compare_builds(struct campaign *campaign)
{
	struct compare_request request = compare_request_of("performance_test");
	if (campaign->options->baseline == NULL || interrupt_pending() != 0 ||
	    schedule_count(campaign->schedule, TRIAL_GOOD) == 0)
		return;
	fputs("\n", stdout);
	request.paths[0] = campaign->folder;
	const int code = compare_carry_out(&request);
	if (code == EXIT_CODE_UNMET)
		campaign->unmet = true;
	else if (code != EXIT_CODE_GOOD)
		campaign->uncompared = true;
}

/* Whether the report was written, with or without charts. Their failures have been reported. */
static bool write_report(const struct campaign *campaign, const char *path)
{
	FILE *nowhere = fopen("/dev/null", "we");
	(void)remove(path); /* of an earlier session */
	(void)html_report(campaign->folder, path, nowhere != NULL ? nowhere : stderr);
	if (nowhere != NULL)
		fclose(nowhere);
	if (access(path, F_OK) == 0)
		return true;
	campaign_complain("report.html was not completed; retry with `performance_test report`");
	return false;
}

/* Draw the charts and write the report; then list the files on ${out}. */
static void write_files(const struct campaign *campaign, FILE *out)
{
	const struct campaign_options *options = campaign->options;
	char charts[CAMPAIGN_PATH_BYTES];
	char report[CAMPAIGN_PATH_BYTES];
	sentence(charts, sizeof(charts), "%s/" CHART_FOLDER_NAME, campaign->folder);
	sentence(report, sizeof(report), "%s/report.html", campaign->folder);
	const bool wanted = options->plots && interrupt_pending() == 0;
	const bool brief = options->brief;
	const struct chart_choice choice = { .terse = true, .unlisted = brief };
	const bool drawn = wanted && schedule_count(campaign->schedule, TRIAL_GOOD) > 0 &&
	                   chart_draw_path(campaign->folder, charts, &choice, stderr) == 0;
	const bool reported = wanted && interrupt_pending() == 0 && write_report(campaign, report);

	fputc('\n', out);
	fprintf(out, "results  %s/" REPORT_RESULTS_NAME "\n", campaign->folder);
	if (options->csv != NULL)
		fprintf(out, "also in  %s\n", options->csv);
	if (drawn)
		fprintf(out, "charts   %s\n", charts);
	if (reported)
		fprintf(out, "report   %s\n", report);
}

/* Only the verdicts change the exit code. */
void campaign_present(struct campaign *campaign)
{
	summarise(campaign);
	show_table(campaign->folder, stdout, stderr);
	judge(campaign, stdout);
	conclude_searches(campaign);
	compare_builds(campaign); /* before its chart is drawn */
	fflush(stdout);
	write_files(campaign, stdout);
	fflush(stdout);
	for (size_t i = 0; i < campaign->matrix->point_count; i++) {
		if (schedule_missed(campaign->schedule, i))
			tell_missed(campaign, i);
	}
	tell_left(campaign);
}
