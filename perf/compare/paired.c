/* paired.c: compares simulated runs in pairs that have the same seed. */
#include "paired.h"

#include <errno.h>
#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "perf/scenario/traits.h"
#include "perf/results/spreadsheet.h"
#include "monitor/base/sentence.h"

/* Whether ${point} is independent of the seed: no setting is random, and all runs are equal. */
static bool is_deterministic(const struct run_set *set, const struct run_set_point *point)
{
	const struct spread own = run_set_column(set, point, point->free_metric->column);
	return point->planned != NULL && !(own.low < own.high) &&
	       !traits_is_random(&point->planned->factors, traits_of(&point->planned->factors));
}

int paired_check_seeds(const struct run_set *base, const struct run_set *new,
                       char error[RUN_SET_ERROR_BYTES])
{
	if (base->simulated == 0 || new->simulated == 0)
		return 0;
	const bool base_has_seeds = csv_read_column(&base->table, "seed") >= 0;
	if (base_has_seeds != (csv_read_column(&new->table, "seed") >= 0))
		return sentence(error, RUN_SET_ERROR_BYTES,
		                "%s:1: missing column \"seed\", which pairs the simulated runs",
		                (base_has_seeds ? new : base)->table.path);
	const int failure = spreadsheet_check_seeds(&base->table, error, RUN_SET_ERROR_BYTES);
	return failure != 0 ? failure
	                    : spreadsheet_check_seeds(&new->table, error, RUN_SET_ERROR_BYTES);
}

/* The row of ${point} in ${table} that has the seed of ${row} in ${own}, or SIZE_MAX. A seed
 * derives from the repetition, so few runs can match even if it was rounded; the nearest one is
 * taken. */
static size_t find_partner(const struct csv_table *own, size_t row, const struct csv_table *table,
                           const struct run_set_point *point)
{
	const char *repetition = csv_read_cell(own, row, "repetition");
	const int repetitions = csv_read_column(table, "repetition");
	size_t partner = SIZE_MAX;
	double nearest = INFINITY;
	for (size_t i = 0; i < point->count; i++) {
		const size_t other = point->rows[i];
		if (*repetition != '\0' && repetitions >= 0 &&
		    strcmp(csv_read_text(table, other, repetitions), repetition) != 0)
			continue;
		const double distance =
		    fabs(csv_read_value(table, other, "seed") - csv_read_value(own, row, "seed"));
		if (distance < nearest && spreadsheet_agree(csv_read_cell(table, other, "seed"),
		                                            csv_read_cell(own, row, "seed"))) {
			partner = other;
			nearest = distance;
		}
	}
	return partner;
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
		const size_t partner = find_partner(base_table, base->rows[i], new_table, new);
		if (partner == SIZE_MAX)
			continue;
		rows[count] = base->rows[i];
		rows[base->count + count++] = partner;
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
			const char *column = all_metrics[k].column;
			const double first = csv_read_value(base_table, base->rows[i], column);
			const double second = csv_read_value(new_table, new->rows[i], column);
			if (first != second && !(isnan(first) && isnan(second)))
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
