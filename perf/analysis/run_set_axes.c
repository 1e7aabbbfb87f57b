/* run_set_axes.c: choosing the factor that is the axis of a table or chart. */
#include "monitor/base/sentence.h"
#include "point_name.h"

enum { VALUES_MAX = 64 };

enum factor run_set_find_axis(const struct run_set *set, const char *name,
                              char error[RUN_SET_ERROR_BYTES])
{
	const enum factor factor = point_name_find(name, error);
	const struct key *key = factor_key(factor);
	if (factor == FACTOR_WORKERS) {
		/* "workers" is ambiguous: it means the number of workers, but is also the key that
		 * sets how they are started. Choose the key if it varies and the number does
		 * not. */
		const enum factor kind = factor_of_key(keys_named("workers"));
		const factor_set both = FACTOR_BIT(factor) | FACTOR_BIT(kind);
		return (set->all.varying & both) == FACTOR_BIT(kind) ? kind : factor;
	}
	for (size_t i = 0; i < set->count && key != NULL; i++) {
		if (run_set_cell(&set->points[i], key) != NULL)
			return factor;
	}
	if (key == NULL || set->count == 0)
		return factor;
	sentence(error, RUN_SET_ERROR_BYTES,
	         "%s: the results have no column for %s, and no " SUITE_RESOLVED_NAME
	         " in the same directory describes their points; restore that file or run the "
	         "scenario again",
	         set->table.path, key->name);
	return FACTOR_NONE;
}

static size_t count_values(const struct run_set *set, const struct run_set_scope *scope,
                           enum factor factor)
{
	const struct run_set_point *values[VALUES_MAX];
	return run_set_axis(set, scope, factor, values, VALUES_MAX);
}

static enum factor widest_part(const struct run_set *set, const struct run_set_scope *scope,
                               enum factor factor)
{
	enum factor best = factor;
	size_t max_count = 0;
	for (enum factor part = FACTOR_OF_KEYS; part < FACTORS; part++) {
		if (!(factor_parts(factor) & FACTOR_BIT(part)))
			continue;
		const size_t count = count_values(set, scope, part);
		if (count > max_count) {
			best = part;
			max_count = count;
		}
	}
	return best;
}

enum factor run_set_narrow(const struct run_set *set, const struct run_set_scope *scope,
                           enum factor factor)
{
	return factor == FACTOR_WORKERS ? factor : widest_part(set, scope, factor);
}

/* Score ${factor} as an x axis. More values score higher; ties favour the workers, and then other
 * numeric factors. The engine scores lowest, because it is better shown as separate series. */
static size_t rank(const struct run_set *set, const struct run_set_scope *scope, enum factor factor)
{
	if (factor_whole(factor) == FACTOR_WORKERS)
		return 3 * count_values(set, scope, widest_part(set, scope, factor)) + 2;
	if (factor == FACTOR_BUILD) /* loses a tie with any key */
		return 3 * (count_values(set, scope, factor) - 1) + 2;
	return factor == FACTOR_ENGINE
	           ? 1
	           : 3 * count_values(set, scope, factor) + point_name_is_number(factor);
}

enum factor run_set_swept(const struct run_set *set, const struct run_set_scope *scope)
{
	const factor_set swept = scope->axes & ~FACTOR_BIT(FACTOR_OTHER);
	enum factor best = FACTOR_NONE;
	size_t best_rank = 0;
	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		if (!(swept & FACTOR_BIT(factor)))
			continue;
		const enum factor axis = run_set_narrow(set, scope, factor);
		const size_t own = rank(set, scope, axis);
		if (own > best_rank) {
			best = axis;
			best_rank = own;
		}
	}
	return best;
}
