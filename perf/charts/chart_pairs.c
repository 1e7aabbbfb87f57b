/* chart_pairs.c: see chart_pairs.h. */
#include "chart_pairs.h"

#include <math.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "chart_extremes.h"
#include "chart_metric.h"
#include "perf/analysis/point_name.h"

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

bool chart_pairs_sides(const struct chart_pair *pair, const struct run_set_point *point,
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
		chart_pairs_sides(pair, &results->points[i], sides);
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

bool chart_pairs_find(const struct run_set *results, struct chart_page *page,
                      struct chart_pairs *found)
{
	*found = (struct chart_pairs){ 0 };
	found->pair_count = find_pairs(results, found->pairs);
	if (found->pair_count == 0)
		return chart_page_skip(page, "histograms.csv is missing or has no successful run");
	found->drawn = chart_page_alloc(page, found->pair_count * results->count, sizeof(bool));
	return found->drawn != NULL;
}

void chart_pairs_draw(struct chart_page *page, struct chart_pairs *found,
                      const struct chart_distribution *row)
{
	const size_t pair = (size_t)(row->pair - found->pairs);
	const size_t point = (size_t)(row->point - page->results->points);

	found->drawn[pair * page->results->count + point] = true;
	chart_page_draws(page, row->point, NULL);
	for (size_t i = 0; i < CHART_SIDES; i++) {
		if (!row->sides[i])
			continue;
		chart_range_add(&found->ns, fmax((double)row->sides[i]->minimum, 1));
		chart_range_add(&found->ns, (double)row->sides[i]->maximum);
		found->most = fmax(found->most, (double)row->sides[i]->count);
	}
}

/* Find the range of ${quantile} on the first side of ${pair} among the ${drawn} points. Returns
 * false if one of them has too few durations. */
static bool find_extremes(const struct run_set *results, const struct chart_pair *pair,
                          const bool *drawn, double quantile, struct chart_extremes *extremes)
{
	*extremes = (struct chart_extremes){ 0 };
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		const char *operation = pair->operations[0];
		const struct histogram *histogram = pooled_find(point, operation, pair->clock);

		if (!drawn[i] || !histogram)
			continue;
		if (pooled_ns(histogram, quantile) < 0)
			return false;
		chart_extremes_add(extremes, point, pooled_ns(histogram, quantile),
		                   pooled_at_least(point, operation, pair->clock, quantile));
	}
	return true;
}

void chart_pairs_title(struct chart_page *page, const struct chart_pairs *found, double quantile)
{
	const struct run_set *results = page->results;
	struct chart_extremes extremes = { 0 };
	char name[POINT_NAME_BYTES], subject[POINT_NAME_BYTES] = "The latency";

	for (size_t i = 0; i < found->pair_count && !extremes.low.point; i++) {
		const struct chart_pair *pair = &found->pairs[i];
		const bool *drawn = &found->drawn[i * results->count];
		/* For an open loop, the table has the median of the runs' percentiles instead. */
		const bool pooled = pair->clock == OPERATION_RESPONSE && page->runs.high > 1;

		chart_pairs_name(pair, 0, name, sizeof(name));
		if (find_extremes(results, pair, drawn, quantile, &extremes)) {
			sentence(subject, sizeof(subject), "The %sp%g %s", pooled ? "pooled " : "",
			         100 * quantile, name);
		} else {
			find_extremes(results, pair, drawn, 1, &extremes);
			sentence(subject, sizeof(subject), "The maximum %s", name);
		}
	}
	chart_extremes_title(page, &extremes, subject, CHART_TIME_NS);
}

void chart_pairs_name(const struct chart_pair *pair, size_t side, char *text, size_t room)
{
	const char *operation = pair->operations[side];
	const bool response = !is_delivery(operation) && pair->clock == OPERATION_RESPONSE;

	*text = '\0';
	if (*operation)
		sentence(text, room, "%s %s", operation, response ? "response time" : "latency");
}
