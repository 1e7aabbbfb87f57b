/* findings_conditions.c: says when a figure is not the answer to the user's question, because the
 * run's length or a default decided it, and gives the settings that fix that. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "perf/analysis/free_metric.h"
#include "perf/base/units.h"
#include "perf/scenario/demand.h"
#include "perf/scenario/traits.h"

/* Consumers that wait for less than this share of a run of items lose little to their quotas. */
#define NEGLIGIBLE_IDLE 0.05

/* Advised deadlines are this multiple of the longest latency or the mean work. */
#define DEADLINE_MARGIN 10

static bool is_quick(const struct run_set *results)
{
	return results->plan != NULL && results->plan->settings.quick == QUICK_YES;
}

/* A search's answer rests on its passing probe, and on the verdict on its failing neighbour. */
static bool decides(const struct findings *findings, const struct run_set_point *point)
{
	for (size_t i = 0; i < findings->searches.count && run_set_is_probe(point); i++) {
		const struct search_answer *answer = &findings->searches.answers[i];
		if (answer->passing != NULL && answer->passing->point == point->planned)
			return true;
		if (answer->failing != NULL && answer->failing->point == point->planned)
			return point->limit.undecided;
	}
	return !run_set_is_probe(point);
}

/* Start a sentence with the points that it concerns, unless those are all. */
static const char *where(const struct run_set *results, struct point_list *points,
                         char text[FINDING_BYTES])
{
	if (points->count == results->count)
		return "";
	sentence(text, FINDING_BYTES, " at %zu point%s (%s)", points->count,
	         sentence_s(points->count), point_list_end(points));
	return text;
}

/* What a longer run would change. The names of the points go between the two texts. */
static const struct shortfall {
	enum budget_unsteady why;
	bool undecided;
	const char *cause, *effect;
} shortfalls[] = {
	{ BUDGET_SHORT, true, "The run was too short to show whether the load is sustained", "" },
	{ BUDGET_FILLING, false, "The buffer was still filling",
	  ", so items wait longer in a steady state" },
	{ BUDGET_SHORT, false, "The run was too short for a steady state",
	  ", so a longer one may give another answer" },
};

static void add_unsteady(struct findings *findings, const struct shortfall *shortfall)
{
	const struct run_set *results = &findings->results;
	struct point_list points = { .count = 0 };
	char name[POINT_NAME_BYTES], warmup[UNITS_TEXT_BYTES], duration[UNITS_TEXT_BYTES];
	char remedy[POINT_NAME_BYTES], text[FINDING_BYTES];
	double warmup_ns = NAN, duration_ns = NAN;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		if (point->limit.unsteady != shortfall->why || !decides(findings, point))
			continue;
		if (point->limit.undecided == shortfall->undecided)
			point_list_add(&points, findings_name(results, point, name));
		/* Both sentences about short runs advise the same settings. */
		warmup_ns = fmax(warmup_ns, point->limit.steady_warmup_ns);
		duration_ns = fmax(duration_ns, point->limit.steady_duration_ns);
	}
	if (points.count == 0)
		return;

	if (is_quick(results)) {
		sentence(remedy, sizeof(remedy), "Run without --quick");
	} else if (isnan(warmup_ns)) {
		sentence(remedy, sizeof(remedy), "No run is long enough for that; %s",
		         shortfall->why == BUDGET_FILLING ? "set mode = open and a rate"
		                                          : "lower the load");
	} else {
		units_print_set_time(warmup_ns, warmup);
		units_print_set_time(duration_ns, duration);
		sentence(remedy, sizeof(remedy), "Set warmup_time = %s and duration = %s", warmup,
		         duration);
	}
	findings_add(findings, FINDING_LIMIT, "%s%s%s. %s.", shortfall->cause,
	             where(results, &points, text), shortfall->effect, remedy);
}

static bool has_default(const struct run_set_point *point, const char *name)
{
	const struct key *key = keys_named(name);
	return strtoll(run_set_setting(point, name), NULL, 10) == keys_default(key).number;
}

/* Whether the default of ${key} ended operations that the system would have completed. */
static bool drops_slow_jobs(const struct run_set *results, const struct run_set_point *point,
                            const char *key)
{
	if (run_set_is_probe(point) || !has_default(point, key))
		return false;

	size_t runs = 0;
	for (size_t i = 0; i < point->count; i++) {
		const struct csv_table *table = &results->table;
		const size_t row = point->rows[i];
		const double skipped = csv_read_value(table, row, "ops_skipped");
		const bool unfinished = csv_read_value(table, row, "ops_unfinished") > 0 ||
		                        (free_metric_is_open(point) &&
		                         csv_read_value(table, row, "items_unfinished") > skipped);
		if (point_limit_load(table, row) != BUDGET_OVERLOADED)
			runs += strcmp(key, "max_lag") == 0 ? skipped > 0 : unfinished;
	}
	return runs > 0 && (point->limit.constant_rate || !point->limit.overloaded);
}

/* The time for which an operation could wait behind all other workers, with a margin. */
static double deadline_ns(const struct run_set *results, const struct run_set_point *point)
{
	double job_ns = 0;
	if (point->planned != NULL) {
		const struct factors *factors = &point->planned->factors;
		job_ns = fmax(demand_work(factors, ROLE_CONSUMER).mean_ns * (double)factors->batch,
		              demand_hold(factors).mean_ns * (double)factors->processes);
	}

	const double seen_ns = fmax(run_set_column(results, point, "longest_wait_ns").high,
	                            run_set_column(results, point, "item_latency_max_ns").high);
	return units_round_up_ns(DEADLINE_MARGIN * fmax(fmax(job_ns, seen_ns), 1e9));
}

static void add_dropped(struct findings *findings, const char *key, const char *effect)
{
	const struct run_set *results = &findings->results;
	struct point_list points = { .count = 0 };
	char name[POINT_NAME_BYTES], needed[UNITS_TEXT_BYTES], text[FINDING_BYTES];
	double needed_ns = 0;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		if (!drops_slow_jobs(results, point, key))
			continue;
		point_list_add(&points, findings_name(results, point, name));
		needed_ns = fmax(needed_ns, deadline_ns(results, point));
	}
	if (points.count == 0)
		return;

	units_print_set_time(fmin(needed_ns, (double)keys_named(key)->maximum), needed);
	findings_add(findings, FINDING_LIMIT,
	             "The default %s = %s %s%s, so the latencies are too low. Set %s = %s.", key,
	             keys_named(key)->fallback, effect, where(results, &points, text), key, needed);
}

/* Whether free consumers that take the next items would have given another result than quotas. */
static bool quotas_matter(const struct run_set *results, const struct run_set_point *point)
{
	if (point->planned == NULL || point->count == 0)
		return false;
	const struct factors *factors = &point->planned->factors;
	const uint64_t traits = traits_of(factors);
	const struct demand_time work = demand_work(factors, ROLE_CONSUMER);
	const bool has_quotas = (traits & TRAIT(COUNTED)) && (traits & TRAIT(AUDITED)) &&
	                        !(traits & TRAIT(EXTERNAL)) &&
	                        factors->consumers > factors->monitors;
	if (!has_quotas || work.mean_ns == 0 ||
	    (point->limit.resources != 0 &&
	     !(point->limit.resources & RESOURCE_BIT(RESOURCE_CONSUMERS))))
		return false;

	/* A real consumer takes a whole batch, even if that leaves nothing for the others. */
	const int64_t quota = factors->items * factors->producers / factors->consumers;
	const int64_t batch =
	    MIN(factors->batch, factors->capacity + factors->producers * factors->batch);
	if (batch > 1 && (double)(quota % batch > 0 ? batch - quota % batch : 0) >
	                     NEGLIGIBLE_IDLE * (double)quota)
		return true;
	return work.random &&
	       run_set_column(results, point, "consumer_wait_ratio").median > NEGLIGIBLE_IDLE;
}

static void add_quotas(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	struct point_list points = { .count = 0 };
	char name[POINT_NAME_BYTES], text[FINDING_BYTES];
	for (size_t i = 0; i < results->count; i++) {
		if (quotas_matter(results, &results->points[i]))
			point_list_add(&points, findings_name(results, &results->points[i], name));
	}
	if (points.count > 0)
		findings_add(
		    findings, FINDING_LIMIT,
		    "A run of items gives each consumer an equal share, unlike a shared queue. "
		    "That changes the result%s. To let free consumers take the next items, set a "
		    "duration, or replay the jobs as a trace.",
		    where(results, &points, text));
}

/* The medians hide a collapse that only some runs had. */
static void add_rare_overloads(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	struct point_list points = { .count = 0 };
	char name[POINT_NAME_BYTES], text[FINDING_BYTES];
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		if (point->limit.sometimes_overloaded && !run_set_is_probe(point))
			point_list_add(&points, findings_name(results, point, name));
	}
	if (points.count > 0)
		findings_add(findings, FINDING_LIMIT, "Not every run kept up with the arrivals%s.",
		             where(results, &points, text));
}

static void add_quick_rates(struct findings *findings)
{
	const struct run_set *results = &findings->results;
	bool overloaded = false;
	for (size_t i = 0; i < results->count; i++)
		overloaded |= results->points[i].limit.overloaded;
	if (overloaded && is_quick(results))
		findings_add(findings, FINDING_LIMIT,
		             "--quick raises low rates, so this answer may not apply to your rate. "
		             "Run without --quick.");
}

void findings_add_conditions(struct findings *findings)
{
	add_quick_rates(findings);
	add_rare_overloads(findings);
	for (size_t i = 0; i < sizeof(shortfalls) / sizeof(*shortfalls); i++)
		add_unsteady(findings, &shortfalls[i]);
	add_dropped(findings, "max_lag", "skipped operations that had to wait");
	add_dropped(findings, "drain", "left slow operations unfinished");
	add_quotas(findings);
}
