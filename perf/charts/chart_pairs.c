/* chart_pairs.c: see chart_pairs.h. */
#include "chart_pairs.h"

#include <math.h>
#include <string.h>

#include "chart_metric.h"

/* In the order in which they are shown. Only an open loop has response times. */
static const struct chart_pair known[] = {
	{ { "item", "job" }, OPERATION_RESPONSE },
	{ { "put", "" }, OPERATION_RESPONSE },
	{ { "put", "get" }, OPERATION_SERVICE },
	{ { "enter", "exit" }, OPERATION_RESPONSE },
	{ { "enter", "exit" }, OPERATION_SERVICE },
	{ { "wake", "broadcast" }, OPERATION_RESPONSE },
	{ { "wake", "broadcast" }, OPERATION_SERVICE },
};

static bool is_delivery(const char *operation)
{
	return strcmp(operation, "item") == 0 || strcmp(operation, "job") == 0;
}

enum { KNOWN = sizeof(known) / sizeof(*known) };

static bool is_known(const char *operation)
{
	for (size_t i = 0; i < KNOWN; i++) {
		if (strcmp(known[i].operations[0], operation) == 0 ||
		    strcmp(known[i].operations[1], operation) == 0)
			return true;
	}
	return false;
}

/* Find the durations of ${point} on either side. Returns whether there are any. */
static bool find_sides(const struct chart_pair *pair, const struct run_set_point *point,
                       const struct histogram *sides[CHART_SIDES])
{
	const char *first = pair->operations[0];
	/* In an open loop, a get is idle time, and the service time of a put omits its wait. */
	const bool hidden = free_metric_is_open(point)
	                        ? pair->clock == OPERATION_SERVICE &&
	                              (strcmp(first, "put") == 0 || strcmp(first, "get") == 0)
	                        : is_delivery(first);

	for (size_t i = 0; i < CHART_SIDES; i++)
		sides[i] = hidden ? NULL : pooled_find(point, pair->operations[i], pair->clock);
	return sides[0] || sides[1];
}

/* Keep of a pair what any point has durations of, at the left if it is one side alone. Returns
 * whether there is anything. */
static bool keep_measured(const struct run_set *results, struct chart_pair *pair)
{
	const struct histogram *sides[CHART_SIDES];
	bool measured[CHART_SIDES] = { false };

	for (size_t i = 0; i < results->count; i++) {
		find_sides(pair, &results->points[i], sides);
		for (size_t side = 0; side < CHART_SIDES; side++)
			measured[side] |= sides[side] != NULL;
	}
	if (!measured[0])
		pair->operations[0] = pair->operations[1];
	if (!measured[0] || !measured[1])
		pair->operations[1] = "";
	return measured[0] || measured[1];
}

/* Add what belongs to nothing: each operation alone. */
static size_t add_alone(const struct run_set *results, struct chart_pair *pairs, size_t count)
{
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		for (size_t k = 0; k < point->pooled.count && count < CHART_PAIRS_MAX; k++) {
			const struct pooled_operation *other = point->pooled.operations[k];
			size_t same = 0;

			while (same < count &&
			       (pairs[same].clock != other->clock ||
			        strcmp(pairs[same].operations[0], other->operation) != 0))
				same++;
			if (same == count && !is_known(other->operation))
				pairs[count++] =
				    (struct chart_pair){ { other->operation, "" }, other->clock };
		}
	}
	return count;
}

static size_t find_pairs(const struct run_set *results, struct chart_pair *pairs)
{
	size_t count = 0;

	for (size_t i = 0; i < KNOWN; i++) {
		pairs[count] = known[i];
		count += keep_measured(results, &pairs[count]);
	}
	return add_alone(results, pairs, count);
}

static void add_row(struct chart_pairs *found, struct chart_distribution row)
{
	if (!find_sides(row.pair, row.point, row.sides))
		return;
	found->rows[found->count++] = row;
	for (size_t i = 0; i < CHART_SIDES; i++) {
		if (!row.sides[i])
			continue;
		chart_range_add(&found->ns, fmax((double)row.sides[i]->minimum, 1));
		chart_range_add(&found->ns, (double)row.sides[i]->maximum);
		found->most = fmax(found->most, (double)row.sides[i]->count);
	}
}

bool chart_pairs_find(const struct run_set *results, struct chart_page *page,
                      struct chart_pairs *found)
{
	size_t *needs = chart_page_alloc(page, results->count, sizeof(*needs));
	const struct histogram *sides[CHART_SIDES];

	if (!needs)
		return false;
	*found = (struct chart_pairs){ 0 };
	found->pair_count = find_pairs(results, found->pairs);
	for (size_t i = 0; i < results->count; i++) {
		for (size_t k = 0; k < found->pair_count; k++)
			needs[i] += find_sides(&found->pairs[k], &results->points[i], sides);
	}
	chart_page_keep(page, needs, CHART_POINTS_MAX, "distributions");
	for (size_t i = 0; i < results->count; i++) {
		if (needs[i] > 0)
			chart_page_draws(page, &results->points[i], NULL);
		for (size_t k = 0; k < found->pair_count && needs[i] > 0; k++)
			add_row(found, (struct chart_distribution){ &results->points[i],
			                                            .pair = &found->pairs[k] });
	}
	return found->count > 0 ||
	       chart_page_skip(page, "histograms.csv is missing or has no successful run");
}

void chart_pairs_name(const struct chart_pair *pair, size_t side, char *text, size_t room)
{
	const char *operation = pair->operations[side];

	snprintf(text, room, "%s%s", operation,
	         *operation && !is_delivery(operation) && pair->clock == OPERATION_RESPONSE
	             ? " response time"
	             : "");
}
