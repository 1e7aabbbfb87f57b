/* findings_searches.c: the answers of searches, and the assumptions that decide an answer or the
 * result of a replay. Pure. */
#include "findings_internal.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "perf/base/units.h"
#include "perf/scenario/trace_rules.h"
#include "perf/search/search_text.h"

/* The step to which the log's times seem to be rounded, or 0 if few rows share a step. */
static int64_t rounding_ns(const struct trace *trace)
{
	int64_t least_gap_ns = 0;
	size_t ties = 0, close = 0;
	for (size_t i = 1; i < trace->count; i++) {
		const int64_t gap_ns = trace->rows[i].time_ns - trace->rows[i - 1].time_ns;
		ties += gap_ns == 0;
		close += gap_ns < trace->source.resolution_ns / 2;
		if (gap_ns > 0 && (least_gap_ns == 0 || gap_ns < least_gap_ns))
			least_gap_ns = gap_ns;
	}
	/* A clock's ticks need not be whole multiples of one step. */
	return 2 * ties > trace->count      ? MAX(least_gap_ns, trace->source.resolution_ns)
	       : 200 * close > trace->count ? trace->source.resolution_ns
	                                    : 0;
}

/* The estimate shows whether the rounding matters. Without one, its size must decide. */
static void add_rounding(struct findings *findings, const struct suite *suite,
                         const struct point *point, const char *name)
{
	const int64_t step_ns = rounding_ns(point->scenario->trace);
	const int64_t limit_ns = search_limits(point->scenario).shortest_ns;
	const double share =
	    (double)step_ns / (double)(limit_ns > 0 ? limit_ns : DMONITOR_NS_PER_S);
	char step[UNITS_TEXT_BYTES], other[SEARCH_TEXT_BYTES] = "";
	if (step_ns <= point->factors.trace_spread_ns || share <= 0.01)
		return;
	const int64_t rank = estimate_rank(suite, point, step_ns);
	if (rank < 0 ? share < 0.1
	             : rank == (point->probe.estimate == ESTIMATE_PASSES
	                            ? point->probe.rank
	                            : estimate_rank(suite, point, 0)))
		return;
	if (rank >= 0 && rank < search_count(point->scenario))
		search_text_candidate(point, rank, other);
	units_print_set_time((double)step_ns, step);
	findings_add(findings, FINDING_CONDITION,
	             "%sThe log's timestamps are coarse (steps of %s), so the requests of each "
	             "step are replayed as a burst. "
	             "If the times were rounded, set trace_spread = %s%s%s.",
	             *other != '\0' ? name : "", step, step,
	             *other != '\0' ? "; the estimate is then " : "", other);
}

static void add_log(struct findings *findings, const struct suite *suite, const struct point *point,
                    const char *name)
{
	const struct replay replay = replay_of(&point->factors);
	const struct trace *trace = replay.trace;
	if (trace == NULL || trace->missing)
		return;
	const size_t skipped = trace->source.skipped;
	size_t idle = 0;
	add_rounding(findings, suite, point, name);
	if (skipped > 0)
		findings_add(findings, FINDING_CONDITION,
		             "trace_bad_rows skipped %zu of the %zu rows of %s. If they were "
		             "requests, the true load is higher; "
		             "correct them, or raise trace_volume.",
		             skipped, skipped + trace->count, trace_name(&point->factors));
	for (size_t i = 0; i < trace->count && replay.has_work; i++)
		idle += trace->rows[i].work_ns == 0;
	if (2 * idle > trace->count)
		findings_add(findings, FINDING_CONDITION,
		             "The work is 0 in %zu of the %zu rows of %s. If the durations were "
		             "rounded down, the true load is higher; "
		             "log them in a finer unit.",
		             idle, trace->count, trace_name(&point->factors));
}

/* Returns whether the mean load exceeds the pool of ${point}, which has met its limits. */
static bool add_excess(struct findings *findings, const struct point *point, const char *name)
{
	const struct factors *factors = &point->factors;
	const double window_ns = (double)factors->duration_ns;
	const double work_ns = trace_rules_work_ns(factors, 0, factors->duration_ns);
	char span[UNITS_TEXT_BYTES];
	if (work_ns <= window_ns || factors->trace_rows->missing)
		return false;
	units_print_time(window_ns, span);
	findings_add(
	    findings, FINDING_CONDITION,
	    "%sThis holds only if the traffic stops where the log ends, after %s%s. If it "
	    "continues, a pool of %" PRId64
	    " cannot keep up: the mean load needs at least %.0f consumers. Use a longer log.",
	    name, span, search_is_one_burst(point, window_ns) ? " (shorter than the limit)" : "",
	    factors->consumers, ceil(work_ns / window_ns * (double)factors->consumers));
	return true;
}

static void add_conditions(struct findings *findings, const struct search_answer *answer,
                           const char *name)
{
	const struct probe_result *passing = answer->passing, *failing = answer->failing;
	const struct point *point = passing != NULL ? passing->point : answer->first;
	add_log(findings, findings->results.plan, point, name);
	if (failing != NULL && failing->cut_by != NULL)
		findings_add(findings, FINDING_CONDITION,
		             "%sThe value of %s decides this answer, because it ends the failing "
		             "run before any limit is missed. "
		             "Raise %s, unless it is a deadline.",
		             name, failing->cut_by, failing->cut_by);
	if (passing == NULL)
		return;
	add_excess(findings, point, name);
	if (passing->overflow > 0)
		findings_add(
		    findings, FINDING_CONDITION,
		    "%sUp to %.0f items waited outside the full buffer, because a put blocks. "
		    "If your system rejects them instead, it needs a higher capacity.",
		    name, passing->overflow);
	if (point->factors.trace_speed_ppm > 100 * UNITS_PPM_PER_PERCENT)
		findings_add(findings, FINDING_CONDITION,
		             "trace_speed moves bursts closer together, but does not enlarge them. "
		             "To plan for more requests, use trace_volume.");
	if (replay_of(&point->factors).volume > 1)
		findings_add(findings, FINDING_CAVEAT,
		             "trace_volume enlarges every burst, including the random ones. For "
		             "steady traffic, it overstates the consumers that growth needs.");
}

static void add_periods(struct findings *findings, const struct periods *periods, const char *name)
{
	const struct point *point = periods->answer->passing->point;
	const struct period *worst = periods->all;
	size_t missed = 0, hopeless = 0;
	char when[PERIODS_NAME_BYTES], cell[UNITS_TEXT_BYTES], value[KEYS_TEXT_BYTES],
	    text[FINDING_BYTES];
	for (const struct period *at = periods->all; at < periods->all + periods->count; at++) {
		missed += at->actual.ratio > 1;
		hopeless += at->hopeless;
		worst = at->actual.ratio > worst->actual.ratio ? at : worst;
	}
	sentence(cell, sizeof(cell), "%.0f", worst->actual.value_ns);
	expect_table_name(&(struct expect_verdict){ point, worst->actual.limit, .cell = cell },
	                  value, sizeof(value));
	if (missed == 0)
		sentence(text, sizeof(text), "also meets the limit in each of the");
	else
		sentence(text, sizeof(text), "meets the limit overall, but misses it in %zu of",
		         missed);
	sentence_append(text, sizeof(text), " %zu %ss; the worst is %s, with %s.", periods->count,
	                periods->unit, periods_name(periods, (size_t)(worst - periods->all), when),
	                value);
	if (hopeless > 0)
		sentence_append(
		    text, sizeof(text),
		    " In %zu of them, even requests that never wait for a consumer miss it.",
		    hopeless);
	if (missed > hopeless)
		sentence_append(text, sizeof(text), " %s %ss pass with an estimated %zu consumers.",
		                hopeless > 0 ? "The other" : "All", periods->unit,
		                periods->sufficient);
	findings_add(findings, FINDING_FIGURE, "%sA pool of %" PRId64 " %s", name,
	             point->factors.consumers, text);
}

/* A replay outside a search depends on its log in the same ways. */
static void add_replays(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	const struct expect_table *expected = findings->searches.expected;
	char name[POINT_NAME_BYTES];
	bool said = false;
	for (size_t i = 0; i < results->count; i++) {
		const struct point *point = results->points[i].planned;
		if (point == NULL || point->scenario->trace == NULL ||
		    point->scenario->search.key != NULL)
			continue;
		add_log(findings, findings->results.plan, point, "");
		bool passed = search_limits(point->scenario).longest_ns > 0;
		for (size_t k = 0; k < expected->count; k++)
			passed &=
			    expected->verdicts[k].point != point || expected->verdicts[k].passed;
		findings_name(results, &results->points[i], name);
		sentence_append(name, sizeof(name), " meets its limits. ");
		said = said || (passed && add_excess(findings, point, name));
	}
}

void findings_add_searches(struct findings *findings)
{
	const struct search_table *searches = &findings->searches;
	const bool named = searches->count > 1 || findings->results.scope_count > 1;
	char text[SEARCH_TEXT_BYTES], name[SEARCH_TEXT_BYTES] = "";
	bool simulated = false, replayed = false, repeated = false;
	for (size_t i = 0; i < searches->count; i++) {
		const struct search_answer *answer = &searches->answers[i];
		search_text_sentence(answer, named, text);
		findings_add(findings,
		             answer->next >= 0               ? FINDING_UNDECIDED
		             : search_table_is_unmet(answer) ? FINDING_FAIL
		                                             : FINDING_ANSWER,
		             "%s", text);
		if (named) {
			search_text_name(answer->first, name);
			sentence_append(name, sizeof(name), ": ");
		}
		add_conditions(findings, answer, name);
		struct periods *periods = findings->period_count < FINDINGS_PERIODS_MAX
		                              ? periods_make(searches, answer)
		                              : NULL;
		if (periods != NULL) {
			findings->periods[findings->period_count++] = periods;
			add_periods(findings, periods, name);
		}
		simulated |= answer->first->factors.clock == RUN_CLOCK_VIRTUAL;
		replayed |= replay_of(&answer->first->factors).has_work;
		repeated |= answer->first->factors.repetitions > 1;
	}
	if (searches->count > 0)
		findings_add(findings, FINDING_CAVEAT,
		             "The search assumes that results change in one direction with the "
		             "searched key%s.%s%s",
		             repeated ? ", and quotes the worst run of each value" : "",
		             simulated ? " The simulation models dmonitor's queue." : "",
		             replayed ? " trace_time counts as the arrival, and trace_work as work "
		                        "without any waiting."
		                      : "");
	add_replays(findings);
}

void findings_of_estimate(struct findings *findings, const struct suite *suite,
                          const struct point *probe, bool conditions)
{
	const bool passes = probe->probe.estimate == ESTIMATE_PASSES;
	char name[SEARCH_TEXT_BYTES], value[SEARCH_TEXT_BYTES];
	search_text_name(probe, name);
	search_text_candidate(probe, probe->probe.rank, value);
	findings_add(findings, FINDING_ANSWER,
	             "Estimate for %s: %s%s%s (from an ideal FIFO queue).", name,
	             passes ? "" : "no value passes, not even ", value,
	             probe->probe.rank == 0 ? ", where the range of values ends" : "");
	if (conditions)
		add_log(findings, suite, probe, "");
	if (conditions && passes)
		add_excess(findings, probe, "");
}
