/* chart_pairs.c: see chart_pairs.h. */
#include "chart_pairs.h"

#include <stdio.h>
#include <string.h>

/* Those that belong together, in the order in which they are shown. */
static const char *const known[][CHART_SIDES] = { { "put", "get" },
	                                          { "enter", "exit" },
	                                          { "wake", "broadcast" } };

enum { KNOWN = sizeof(known) / sizeof(*known) };

static bool is_known(const char *operation)
{
	for (size_t i = 0; i < KNOWN; i++) {
		if (strcmp(known[i][0], operation) == 0 || strcmp(known[i][1], operation) == 0)
			return true;
	}
	return false;
}

/* Keep of a pair what any point has durations of, at the left if it is one side alone. Returns
 * whether there is anything. */
static bool keep_measured(const struct run_set *results, struct chart_pair *pair)
{
	const struct histogram *sides[CHART_SIDES];
	bool measured[CHART_SIDES] = { false };

	for (size_t i = 0; i < results->count; i++) {
		chart_pairs_of(pair, &results->points[i], sides);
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

size_t chart_pairs_find(const struct run_set *results, struct chart_pair pairs[CHART_PAIRS_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < KNOWN; i++) {
		for (enum operation_clock clock = OPERATION_SERVICE; clock <= OPERATION_RESPONSE;
		     clock++) {
			pairs[count] = (struct chart_pair){ { known[i][0], known[i][1] }, clock };
			if (keep_measured(results, &pairs[count]))
				count++;
		}
	}
	return add_alone(results, pairs, count);
}

bool chart_pairs_of(const struct chart_pair *pair, const struct run_set_point *point,
                    const struct histogram *sides[CHART_SIDES])
{
	for (size_t i = 0; i < CHART_SIDES; i++)
		sides[i] = pooled_find(point, pair->operations[i], pair->clock);
	return sides[0] || sides[1];
}

void chart_pairs_name(const struct chart_pair *pair, size_t side, char *text, size_t room)
{
	const char *operation = pair->operations[side];

	snprintf(text, room, "%s%s", operation,
	         *operation && pair->clock == OPERATION_RESPONSE ? " response time" : "");
}
