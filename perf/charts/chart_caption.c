/* chart_caption.c: see chart_caption.h. */
#include "chart_caption.h"

#include <string.h>

#include "perf/results/manifest.h"
#include "perf/statistics/statistics.h"
#include "monitor/base/sentence.h"

const char *chart_caption_suite(const struct run_set *results, char text[CHART_CAPTION_BYTES])
{
	sentence(text, CHART_CAPTION_BYTES, "%s%s", *results->suite ? results->suite : "results",
	         run_set_simulated(results));
	return text;
}

/* An error bar is the median's 95 % confidence interval, if a point has enough ${runs}. */
static void describe_bars(struct chart_page *page, struct chart_range runs)
{
	char text[CHART_CAPTION_BYTES] = "";

	if (runs.low >= STATISTICS_RUNS_MIN)
		sentence(text, sizeof(text), "Error bar: 95 %% confidence interval of the median.");
	else if (runs.high >= STATISTICS_RUNS_MIN)
		sentence(text, sizeof(text),
		         "Error bar: 95 %% confidence interval (range below %d runs).",
		         STATISTICS_RUNS_MIN);
	else if (runs.high > 1)
		sentence(text, sizeof(text), "Error bar: minimum to maximum.");
	chart_page_text(page, "bar", text);
}

void chart_caption_points(struct chart_page *page, const struct run_set_scope *scope)
{
	char text[CHART_CAPTION_BYTES] = "";
	struct chart_range runs = { 0 };
	bool failed = false, bounds = false, producers = false, by_run = false;
	size_t simulated = 0;

	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = run_set_member(page->results, scope, i);

		chart_range_add(&runs, (double)point->count);
		simulated += point->simulated;
		by_run |= point->free_metric->operation && point->count > 1;
		failed |= point->runs > point->count;
		producers |= point->producers > 0;
		bounds |= pooled_any_at_least(point);
	}
	if (simulated > 0)
		strcpy(text, simulated < scope->count ? "Partly simulated. " : "Simulated. ");
	if (runs.low < runs.high)
		sentence_append(text, sizeof(text), "%.0f to ", runs.low);
	sentence_append(text, sizeof(text), "%.0f run%s per point%s.%s", runs.high,
	                sentence_s((size_t)runs.high), failed ? ", without failed runs" : "",
	                bounds ? " Some latencies are only lower bounds." : "");
	chart_page_text(page, "runs", scope->count > 0 ? text : "");
	chart_page_number(page, "has_producers", producers);
	chart_page_number(page, "by_run", by_run);
	describe_bars(page, runs);
}

void chart_caption_machine(const struct run_set *results, char text[CHART_CAPTION_BYTES])
{
	const struct csv_table *table = &results->table;
	const char *started = csv_read_cell(table, 0, "started_at_utc");

	char path[PATH_MAX];

	if (manifest_caption(run_set_beside(results, MANIFEST_NAME, path), text,
	                     CHART_CAPTION_BYTES) != 0)
		snprintf(text, CHART_CAPTION_BYTES, "%s%.10s%smachine and commit unknown",
		         *started ? (results->simulated > 0 ? "Run on " : "Measured on ") : "",
		         started, *started ? "; " : "");
}
