/* chart_bounds.c: see chart_bounds.h. */
#include "chart_bounds.h"

#include <string.h>

#include "perf/results/cells.h"

/* Whether ${expectation} says how long something may take at most. */
static bool is_bound(const struct expectation *expectation)
{
	const struct column *column = expectation->column;

	return column->print == cells_latency && column->quantile <= CELLS_LATENCY_MAX &&
	       (expectation->relation == EXPECT_LE || expectation->relation == EXPECT_LT);
}

/* Add it unless it is there. Returns how many there are then. */
static size_t add(const struct expectation *expectation,
                  struct chart_bound bounds[CHART_BOUNDS_MAX], size_t count)
{
	const struct column *column = expectation->column;
	struct chart_bound *bound = &bounds[count];

	bound->operation = operation_name(column->operation);
	bound->clock = column->clock == OPERATION_RESPONSE ? OPERATION_RESPONSE : OPERATION_SERVICE;
	bound->quantile = column->quantile;
	bound->bound_ns = expectation->bound;
	expect_name(expectation, bound->text);
	for (size_t i = 0; i < count; i++) {
		if (strcmp(bounds[i].text, bound->text) == 0)
			return count;
	}
	return count + 1;
}

size_t chart_bounds_read(const struct run_set *results, struct chart_bound bounds[CHART_BOUNDS_MAX])
{
	const size_t scenarios = results->plan ? results->plan->scenario_count : 0;
	size_t count = 0;

	for (size_t i = 0; i < scenarios; i++) {
		const struct expectations *expected = &results->plan->scenarios[i].expectations;

		for (size_t k = 0; k < expected->count && count < CHART_BOUNDS_MAX; k++) {
			if (is_bound(&expected->all[k]))
				count = add(&expected->all[k], bounds, count);
		}
	}
	return count;
}
