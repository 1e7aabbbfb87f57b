/* chart_systems.c: see chart_systems.h. */
#include "chart_systems.h"

#include <math.h>
#include <string.h>

#include "perf/results/lower_bounds.h"
#include "chart_metric.h"

/* What only some engines have: it is a series of its own where one of them has played both ways. */
static const enum factor choices[] = { FACTOR_STORAGE, FACTOR_LEND,      FACTOR_TENURE,
	                               FACTOR_POLL,    FACTOR_TRANSPORT, FACTOR_EXIT,
	                               FACTOR_OPTIONS, FACTOR_DURABILITY };

static bool is_chosen(const struct run_set *results, const struct run_set_point *scenario,
                      enum factor factor)
{
	const struct run_set_scope *scope = scenario->scope;
	for (size_t i = 0; i < scope->count && (scope->varying & FACTOR_BIT(factor)); i++) {
		const struct run_set_point *a = run_set_member(results, scope, i);
		for (size_t k = 0; k < i; k++) {
			const struct run_set_point *b = run_set_member(results, scope, k);
			if (run_set_same(a, b, FACTOR_ENGINE) && !run_set_same(a, b, factor))
				return true;
		}
	}
	return false;
}

static factor_set not_telling(const struct run_set *results, const struct run_set_point *scenario)
{
	factor_set set = FACTOR_BIT(FACTOR_ENGINE);

	for (size_t i = 0; i < sizeof(choices) / sizeof(*choices); i++)
		set |= is_chosen(results, scenario, choices[i]) ? 0 : FACTOR_BIT(choices[i]);
	return set;
}

size_t chart_systems_place(const struct chart_systems *systems, const struct run_set_point *point)
{
	size_t i = 0;

	while (i < systems->count &&
	       strcmp(systems->engines[i], point->factors[FACTOR_ENGINE].text) != 0)
		i++;
	return i;
}

/* Only some engines have a choice of storage; who has none is where their default is. */
static bool has_default_storage(const struct run_set_point *point)
{
	const char *storage = point->factors[FACTOR_STORAGE].text;

	return strcmp(storage, "variables") != 0 && strcmp(storage, "server") != 0;
}

size_t chart_systems_series(const struct chart_systems_row *row, const struct run_set_point *point)
{
	for (size_t i = 0; i < row->series_count; i++) {
		factor_set factors = row->varying;

		if (has_default_storage(row->series[i]) && has_default_storage(point))
			factors &= ~FACTOR_BIT(FACTOR_STORAGE);
		if (run_set_agree(row->series[i], point, factors))
			return i;
	}
	return row->series_count;
}

/* Runs in which somebody is killed or stopped have other numbers than those that work. */
static bool is_of_kills(const struct run_set_point *point)
{
	const char *workload = point->factors[FACTOR_WORKLOAD].text;

	return strncmp(workload, "killed", 6) == 0 || strncmp(workload, "stopped", 7) == 0;
}

bool chart_systems_fill(const struct run_set *results, const size_t *order,
                        struct chart_systems_row *row)
{
	row->series_count = 0;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[order ? order[i] : i];

		if (strcmp(point->scenario, row->scenario) != 0 || point->runs == 0 ||
		    chart_systems_series(row, point) != row->series_count)
			continue;
		if (row->series_count == CHART_SERIES_MAX)
			return false;
		row->series[row->series_count++] = point;
	}
	return true;
}

void chart_systems_free(struct chart_systems *systems)
{
	csv_read_free(&systems->summary);
}

struct chart_systems_row chart_systems_row_of(const struct run_set *results,
                                              const struct run_set_point *point)
{
	struct chart_systems_row row = { .scenario = point->scenario,
		                         .of_kills = is_of_kills(point) };

	row.varying = run_set_telling(results, point->scope, not_telling(results, point));
	row.series_omitted = !chart_systems_fill(results, NULL, &row);
	return row;
}

/* As chart_systems_next(), but ${with_failed} a failed run is enough. */
static const struct run_set_point *next_scenario(const struct run_set *results,
                                                 const struct run_set_point *previous,
                                                 bool with_failed)
{
	for (size_t i = previous ? (size_t)(previous - results->points) + 1 : 0; i < results->count;
	     i++) {
		const struct run_set_scope *scope = results->points[i].scope;

		if (!(scope->varying & FACTOR_BIT(FACTOR_ENGINE)) ||
		    results->members[scope->first] != i)
			continue;
		for (size_t k = 0; k < scope->count; k++) {
			const struct run_set_point *point = run_set_member(results, scope, k);

			if ((with_failed ? point->runs : point->count) > 0)
				return &results->points[i];
		}
	}
	return NULL;
}

const struct run_set_point *chart_systems_next(const struct run_set *results,
                                               const struct run_set_point *previous)
{
	return next_scenario(results, previous, false);
}

void chart_systems_find(const struct run_set *results, struct chart_systems *systems)
{
	char path[PATH_MAX], ignored[RUN_SET_ERROR_BYTES];

	*systems = (struct chart_systems){ .results = results };
	if (!results->histograms)
		(void)csv_read(run_set_beside(results, "summary.csv", path), &systems->summary,
		               ignored, sizeof(ignored));
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (point->count > 0 && chart_systems_place(systems, point) == systems->count) {
			systems->all++;
			if (systems->count < CHART_SYSTEMS_MAX)
				systems->engines[systems->count++] =
				    point->factors[FACTOR_ENGINE].text;
		}
	}
	for (const struct run_set_point *point = next_scenario(results, NULL, true);
	     point && systems->row_count < CHART_SYSTEMS_ROWS_MAX;
	     point = next_scenario(results, point, true))
		systems->rows[systems->row_count++] = chart_systems_row_of(results, point);
}

/* What summary.csv says of all operations of the point together; -1: nothing. */
static double summary_ns(const struct csv_table *summary, const struct run_set_point *point,
                         const char *operation, bool *at_least)
{
	int id = csv_read_column(summary, "point_id"), metric = csv_read_column(summary, "metric");
	char name[POOLED_OPERATION_BYTES + 8];
	double value = NAN;

	snprintf(name, sizeof(name), "%s_p99_ns", operation);
	for (size_t row = 0; row < summary->rows; row++) {
		if (strcmp(csv_read_text(summary, row, id), point->id) == 0 &&
		    strcmp(csv_read_text(summary, row, metric), name) == 0) {
			value = csv_read_value(summary, row, "pooled");
			*at_least |= lower_bounds_lists(
			    csv_read_cell(summary, row, LOWER_BOUNDS_COLUMN), "pooled");
		}
	}
	return isnan(value) ? -1 : value;
}

static double p99_ns(const struct chart_systems *systems, const struct run_set_point *point,
                     const char *operation, bool *at_least)
{
	*at_least |= pooled_at_least(point, operation, OPERATION_SERVICE, 0.99);
	if (systems->summary.rows > 0)
		return summary_ns(&systems->summary, point, operation, at_least);
	return pooled_ns(pooled_find(point, operation, OPERATION_SERVICE), 0.99);
}

double chart_systems_p99_ns(const struct chart_systems *systems, const struct run_set_point *point,
                            bool *at_least)
{
	static const char *const others[] = { "enter", "wake", "broadcast" };
	*at_least = false;
	if (free_metric_is_open(point)) {
		const struct spread p99 = chart_metric_quantile(systems->results, point,
		                                                chart_metric_latency(point), 0.99);

		*at_least = p99.ceiling.median > 0;
		return p99.median;
	}
	double worst =
	    fmax(p99_ns(systems, point, "put", at_least), p99_ns(systems, point, "get", at_least));

	for (size_t i = 0; i < sizeof(others) / sizeof(*others) && worst < 0; i++)
		worst = p99_ns(systems, point, others[i], at_least);
	return worst;
}

void chart_systems_name(const struct chart_systems_row *row, size_t series,
                        char name[POINT_NAME_BYTES])
{
	factor_set shown = row->varying;

	if (has_default_storage(row->series[series]))
		shown &= ~FACTOR_BIT(FACTOR_STORAGE);
	point_name_apart(row->series[series], shown, name);
}
