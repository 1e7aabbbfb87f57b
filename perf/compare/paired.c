/* paired.c: compares simulated runs in pairs that have the same seed. */
#include "paired.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "perf/scenario/traits.h"

/* Whether ${point} is independent of the seed: no setting is random, and all runs are equal. */
static bool is_deterministic(const struct run_set *set, const struct run_set_point *point)
{
	const struct spread own = run_set_column(set, point, point->free_metric->column);
	return point->planned != NULL && !(own.low < own.high) &&
	       !traits_is_random(&point->planned->factors, traits_of(&point->planned->factors));
}

bool paired_match(const struct comparison *comparison, struct run_set_point *base,
                  struct run_set_point *new, size_t *rows)
{
	const struct csv_table *base_table = &comparison->base.set->table;
	const struct csv_table *new_table = &comparison->new.set->table;
	const int new_seed = csv_read_column(new_table, "seed");
	size_t count = 0;
	if (!base->simulated || !new->simulated || new_seed < 0)
		return false;
	if (comparison_is_within(&comparison->options->by) &&
	    is_deterministic(comparison->base.set, base) &&
	    is_deterministic(comparison->new.set, new)) {
		base->count = new->count = base->count < new->count ? base->count : new->count;
		return true;
	}
	for (size_t i = 0; i < base->count && count < new->count; i++) {
		const char *seed = csv_read_cell(base_table, base->rows[i], "seed");
		for (size_t k = 0; k < new->count; k++) {
			if (strcmp(csv_read_text(new_table, new->rows[k], new_seed), seed) != 0)
				continue;
			rows[count] = base->rows[i];
			rows[base->count + count++] = new->rows[k];
			break;
		}
	}
	if (count < base->count && count < new->count)
		return false;
	base->rows = rows;
	new->rows = rows + base->count;
	base->count = new->count = count;
	return true;
}

bool paired_identical(const struct comparison *comparison, const struct run_set_point *base,
                      const struct run_set_point *new)
{
	const struct csv_table *base_table = &comparison->base.set->table;
	const struct csv_table *new_table = &comparison->new.set->table;
	for (size_t k = 0; k < all_metric_count; k++) {
		const int of_base = csv_read_column(base_table, all_metrics[k].column);
		const int of_new = csv_read_column(new_table, all_metrics[k].column);
		for (size_t i = 0; i < base->count && of_base >= 0 && of_new >= 0; i++) {
			if (strcmp(csv_read_text(base_table, base->rows[i], of_base),
			           csv_read_text(new_table, new->rows[i], of_new)) != 0)
				return false;
		}
	}
	return true;
}

int paired_interval(struct evidence *evidence, const double *base, const double *new)
{
	const size_t count = evidence->base_n;
	double *changes = calloc(count, sizeof(*changes));
	if (changes == NULL)
		return ENOMEM;
	for (size_t i = 0; i < count; i++)
		changes[i] = new[i] == base[i] ? 0 : new[i] / base[i] - 1;
	evidence->method = METHOD_SEEDS;
	evidence->pairs = count;
	statistics_sort(changes, count);
	/* Fall back to the full range if there are too few runs for a confidence interval. */
	evidence->low = changes[0];
	evidence->high = changes[count - 1];
	(void)statistics_median_interval(changes, count, STATISTICS_LEVEL, &evidence->low,
	                                 &evidence->high);
	free(changes);
	return 0;
}
