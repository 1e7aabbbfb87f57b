/* chart_caption.c: see chart_caption.h. */
#include "chart_caption.h"

#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "perf/results/manifest.h"
#include "perf/run/item_result.h"
#include "perf/statistics/statistics.h"
#include "monitor/base/sentence.h"

/* How many good runs the points have that have any, at the least and at the most. */
static void count_runs(const struct run_set *results, size_t *least, size_t *most)
{
	*least = SIZE_MAX;
	*most = 0;
	for (size_t i = 0; i < results->count; i++) {
		size_t runs = results->points[i].count;

		if (runs > 0 && runs < *least)
			*least = runs;
		if (runs > *most)
			*most = runs;
	}
}

const char *chart_caption_suite(const struct run_set *results, char text[CHART_CAPTION_BYTES])
{
	sentence(text, CHART_CAPTION_BYTES, "%s%s", *results->suite ? results->suite : "results",
	         run_set_simulated(results));
	return text;
}

static bool has_lower_bounds(const struct run_set *results)
{
	for (size_t i = 0; i < results->count; i++) {
		if (pooled_any_at_least(&results->points[i], 1) ||
		    pooled_at_least(&results->points[i], ITEM_RESULT_NAME, OPERATION_RESPONSE, 1))
			return true;
	}
	return false;
}

void chart_caption_runs(const struct run_set *results, char text[CHART_CAPTION_BYTES])
{
	size_t least, most;
	char per_point[64];

	*text = '\0';
	if (results->count == 0)
		return;
	count_runs(results, &least, &most);
	if (least < most)
		sentence(per_point, sizeof(per_point), "%zu to %zu runs", least, most);
	else
		sentence(per_point, sizeof(per_point), "%zu run%s", most, sentence_s(most));
	sentence(text, CHART_CAPTION_BYTES, "%s%s per point%s.%s",
	         results->simulated == 0               ? ""
	         : results->simulated < results->count ? "Partly simulated. "
	                                               : "Simulated. ",
	         per_point, results->runs > results->runs_ok ? ", without failed runs" : "",
	         has_lower_bounds(results) ? " Some latencies are only lower bounds." : "");
}

void chart_caption_bars(const struct run_set *results, char text[CHART_CAPTION_BYTES])
{
	size_t least, most;

	count_runs(results, &least, &most);
	if (most < 2)
		*text = '\0';
	else if (most < STATISTICS_RUNS_MIN)
		snprintf(text, CHART_CAPTION_BYTES, "Error bar: minimum to maximum.");
	else if (least >= STATISTICS_RUNS_MIN)
		snprintf(text, CHART_CAPTION_BYTES,
		         "Error bar: 95 %% confidence interval of the median.");
	else
		snprintf(text, CHART_CAPTION_BYTES,
		         "Error bar: 95 %% confidence interval (range below %d runs).",
		         STATISTICS_RUNS_MIN);
}

void chart_caption_scenario(const struct run_set *results, const struct run_set_point *point,
                            char runs[CHART_CAPTION_BYTES], char bars[CHART_CAPTION_BYTES])
{
	struct run_set part = { .points = calloc(results->count, sizeof(*results->points)) };

	for (size_t i = 0; part.points && i < results->count; i++) {
		const struct run_set_point *member = &results->points[i];

		if (strcmp(member->scenario, point->scenario) != 0)
			continue;
		part.points[part.count++] = *member;
		part.runs += member->runs;
		part.runs_ok += member->count;
		part.simulated += member->simulated;
	}
	chart_caption_runs(part.points ? &part : results, runs);
	chart_caption_bars(part.points ? &part : results, bars);
	free(part.points);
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
