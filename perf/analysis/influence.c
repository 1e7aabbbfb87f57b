/* influence.c: see influence.h. */
#include "influence.h"

#include <math.h>
#include <stdlib.h>

#include "monitor/base/sentence.h"
#include "point_name.h"

/* What tells two points apart but for the factor at ${context}; 0: nothing. */
static int by_others(const void *left, const void *right, void *context)
{
	const struct run_set_point *a = *(const struct run_set_point *const *)left;
	const struct run_set_point *b = *(const struct run_set_point *const *)right;
	const enum factor except = *(const enum factor *)context;
	if (a->scope != b->scope)
		return a->scope < b->scope ? -1 : 1;
	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		const size_t one = a->factors[factor].same, other = b->factors[factor].same;
		if (factor != except && a->scope->varying & FACTOR_BIT(factor) && one != other)
			return one < other ? -1 : 1;
	}
	return 0;
}

/* Count the group of points from ${first} on that differ in one factor alone. Returns its end. */
static size_t weigh_group(const struct run_set_point **points, size_t count, size_t first,
                          struct influence *influence, double *sum, size_t *groups)
{
	const struct run_set_point *slowest = points[first], *fastest = points[first];
	size_t end = first + 1;
	for (; end < count && by_others(&points[first], &points[end], &influence->factor) == 0;
	     end++) {
		if (points[end]->throughput.median < slowest->throughput.median)
			slowest = points[end];
		if (points[end]->throughput.median > fastest->throughput.median)
			fastest = points[end];
	}
	if (slowest == fastest)
		return end;
	++*groups;
	*sum += log(fastest->throughput.median / slowest->throughput.median);
	influence->told |= slowest->throughput.bar_high < fastest->throughput.bar_low;
	return end;
}

/* ${points} are put into another order. */
static bool weigh(const struct run_set_point **points, size_t count, enum factor factor,
                  struct influence *influence)
{
	size_t groups = 0;
	double sum = 0;
	*influence = (struct influence){ .factor = factor };
	qsort_r(points, count, sizeof(*points), by_others, &factor);
	for (size_t i = 0; i < count;)
		i = weigh_group(points, count, i, influence, &sum, &groups);
	influence->times = groups > 0 ? exp(sum / (double)groups) : 1;
	return groups > 0;
}

size_t influence_find(const struct run_set *results, struct influence found[FACTORS])
{
	const struct run_set_point **points = calloc(results->count + 1, sizeof(*points));
	size_t measured = 0, count = 0;
	for (size_t i = 0; i < results->count && points != NULL; i++) {
		const struct spread *throughput = &results->points[i].throughput;
		if (throughput->interval && throughput->median > 0 &&
		    !run_set_is_probe(&results->points[i]))
			points[measured++] = &results->points[i];
	}
	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		struct influence influence;
		if (factor == FACTOR_OTHER || !(results->all.varying & FACTOR_BIT(factor)) ||
		    !weigh(points, measured, factor, &influence))
			continue;
		influence.factor = run_set_narrow(results, &results->all, factor);
		size_t at = count++;
		for (; at > 0 && found[at - 1].times < influence.times; at--)
			found[at] = found[at - 1];
		found[at] = influence;
	}
	free(points);
	return count;
}

void influence_name_untold(const struct run_set *results, char names[INFLUENCE_BYTES])
{
	struct influence found[FACTORS];
	size_t count = influence_find(results, found);
	names[0] = '\0';
	for (size_t i = 0; i < count; i++) {
		if (!found[i].told)
			sentence_append(names, INFLUENCE_BYTES, "%s%s", *names ? ", " : "",
			                point_name_axis(found[i].factor));
	}
}
