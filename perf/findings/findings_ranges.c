/* findings_ranges.c: reports the lowest and the highest value of a metric in a suite. Pure. */
#include "findings_internal.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

#include "perf/analysis/answer_metrics.h"
#include "perf/analysis/free_metric.h"

enum coverage {
	COVERS_ALL,    /* the suite names the metric */
	COVERS_JUDGED, /* the points whose table starts with the metric */
	COVERS_CLOSED  /* closed loops, and only if they differ significantly */
};

struct extremes {
	const struct run_set_point *points[2];
	struct claim claim;
	size_t covered, all;
};

static bool is_covered(const struct run_set *results, const struct run_set_point *point,
                       const struct metric *metric, enum coverage coverage)
{
	if (run_set_is_probe(point))
		return false;
	if (coverage == COVERS_ALL)
		return true;
	/* Skip runs with faults, whose timings depend on when the faults struck. */
	if (point->throughput.count > 0 && run_set_column(results, point, "faults_done").high > 0)
		return false;
	return coverage == COVERS_JUDGED ? point->free_metric == metric
	                                 : !free_metric_is_open(point);
}

static struct extremes find_extremes(const struct run_set *results, const struct metric *metric,
                                     enum coverage coverage)
{
	struct extremes found = { .claim = { CLAIM_RANGE, .metric = metric,
		                             .medians = { INFINITY, -INFINITY }, .low = NAN,
		                             .high = NAN, .verdict = VERDICT_INCONCLUSIVE } };
	double *medians = found.claim.medians;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		found.all += point->count > 0;
		if (!is_covered(results, point, metric, coverage))
			continue;
		const struct spread own = run_set_metric(results, point, metric);
		const bool beyond[] = { (own.median < medians[0]), (own.median > medians[1]) };
		found.covered += own.count > 0;
		for (size_t end = 0; end < 2; end++) {
			if (!beyond[end])
				continue;
			found.points[end] = point;
			medians[end] = own.median;
			found.claim.at_least[end] =
			    own.ceiling.median > 0 ||
			    point_limit_unsteady(&point->limit, metric) == BUDGET_FILLING;
		}
	}
	found.claim.ratio = medians[1] / medians[0];
	return found;
}

/* Judge the difference between the extremes. They were selected from all pairs of points, so the
 * test is corrected for the number of pairs. Returns whether it is significant. */
static bool judge(const struct run_set *results, struct extremes *found)
{
	const struct metric *const metrics[] = { found->claim.metric, NULL };
	const struct comparison_side side = { .set = results };
	struct comparison_options options = { .by.points = { found->points[0], found->points[1] },
		                              .metrics = metrics,
		                              COMPARISON_DEFAULTS };
	struct comparison comparison;
	char ignored[RUN_SET_ERROR_BYTES];
	if (found->points[0] == found->points[1])
		return false;
	options.rules.alpha /= (double)found->covered * (double)(found->covered - 1) / 2;
	if (comparison_make(&side, &side, &options, &comparison, ignored) != 0)
		return false;
	const struct comparison_row *row = &comparison.rows[comparison.count - 1];
	const bool judged = row->metric != NULL && row->evidence.change >= 0;
	const bool significant = judged && effect_is_clear(row);
	if (judged)
		found->claim = claim_of_row(CLAIM_RANGE, NULL, row);
	found->claim.scenario = NULL;
	comparison_free(&comparison);
	return significant;
}

/* Whether the lower median would be printed like the ${higher} one. */
static bool look_equal(const struct claim *claim, const char *higher)
{
	char swapped[2][POINT_NAME_BYTES];
	findings_print_pair(claim->metric, (double[]){ claim->medians[1], claim->medians[0] },
	                    claim->at_least, swapped);
	return strcmp(swapped[1], higher) == 0;
}

/* Add a finding such as "Throughput ranges from 5.4k (2x2) to 16.8k ops/s (1x1)." */
static void add_range(struct findings *findings, const struct metric *metric,
                      enum coverage coverage)
{
	const struct run_set *results = &findings->results;
	const enum finding_kind kind = coverage == COVERS_ALL ? FINDING_ANSWER : FINDING_FIGURE;
	struct extremes found = find_extremes(results, metric, coverage);
	char texts[2][POINT_NAME_BYTES], names[2][POINT_NAME_BYTES], subject[POINT_NAME_BYTES];
	if (found.points[0] == NULL || found.points[1] == NULL)
		return;
	const bool significant = judge(results, &found);
	if (coverage == COVERS_CLOSED && !significant)
		return;
	findings_claim(findings, found.claim);
	findings_claim_points(findings, found.points[0]->id, found.points[1]->id);
	findings_print_pair(metric, found.claim.medians, found.claim.at_least, texts);
	for (size_t end = 0; end < 2; end++)
		findings_name(results, found.points[end], names[end]);
	if (found.covered == found.all)
		sentence(subject, sizeof(subject), "%c%s", toupper(*metric->label),
		         metric->label + 1);
	else if (found.covered == 1)
		sentence(subject, sizeof(subject), "At one point (%s), the %s", names[0],
		         metric->label);
	else
		sentence(subject, sizeof(subject), "At %zu of the %zu points, the %s",
		         found.covered, found.all, metric->label);
	/* The table of a closed loop pools the runs instead, so its percentiles differ. */
	if (metric->quantile > 0 && found.points[0]->count > 1 &&
	    !free_metric_is_open(found.points[0]))
		sentence_append(subject, sizeof(subject), " of the median run");
	if (significant)
		findings_add(findings, kind, "%s ranges from %s (%s) to %s (%s).", subject,
		             texts[0], names[0], texts[1], names[1]);
	else if (look_equal(&found.claim, texts[1]))
		findings_add(findings, kind, "%s is %s.", subject, texts[1]);
	else if (found.claim.verdict == VERDICT_EQUIVALENT)
		findings_add(findings, kind, "%s ranges from %s to %s.", subject, texts[0],
		             texts[1]);
	else
		findings_add(findings, kind,
		             "%s ranges from %s to %s, but the runs establish no ranking.", subject,
		             texts[0], texts[1]);

	if (findings_statement(findings, found.points[0]).listed &&
	    findings_statement(findings, found.points[1]).listed)
		findings_unlist(findings, findings->count);
}

/* Report the metrics that the suite names. Returns false if it names none that was measured. */
static bool add_named(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	struct answer_metrics named = { .count = 0 };
	char error[KEYS_SENTENCE_BYTES];
	bool measured = false;
	if (results->plan != NULL && answer_metrics_read(results->plan->settings.answer_metrics,
	                                                 &named, error, sizeof(error)) != 0)
		findings_add(findings, FINDING_CAVEAT, "%s.", error);
	for (size_t i = 0; i < named.count; i++) {
		const size_t before = findings->count;
		add_range(findings, named.topics[i][0], COVERS_ALL);
		if (findings->count > before)
			measured = true;
		else
			findings_add(findings, FINDING_CAVEAT,
			             "answer_metrics names %s, but no point has a value for it.",
			             named.topics[i][0]->name);
	}
	return measured;
}

void findings_add_ranges(struct findings *findings)
{
	static const char *const latencies[] = { "put p50", "enter p50", "wake p50" };
	if (add_named(findings))
		return;
	for (size_t i = 0; i < all_metric_count; i++)
		add_range(findings, &all_metrics[i], COVERS_JUDGED);
	/* Within one scenario, the effects of its keys cover the latency. */
	for (size_t i = 0;
	     i < sizeof(latencies) / sizeof(*latencies) && findings->results.scope_count > 1; i++)
		add_range(findings, metrics_find(latencies[i]), COVERS_CLOSED);
}
