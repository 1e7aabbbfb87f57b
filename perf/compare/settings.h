/*
 * settings.h: the value of every scenario key at each point of a set of results. The values come
 * from resolved.ini if it describes all points, and otherwise from the columns.
 */
#ifndef PERF_SETTINGS_H
#define PERF_SETTINGS_H

#include "comparison.h"

struct settings_point {
	const struct run_set_point *point;
	struct factors factors;
	char *values[SCENARIO_KEYS_MAX]; /* as in a scenario file; "" if the results have none */
};

struct settings {
	struct settings_point *points; /* in the order of the scenario file, or else of the rows */
	size_t count;
	const struct key *keys; /* a key's index in this table is its index in values */
	size_t key_count;
	bool planned; /* the values come from resolved.ini */
};

/* Read the points of ${side}. Call settings_free() even on failure. Errors: ENOMEM. */
int settings_read(const struct comparison_side *side, struct settings *settings);
void settings_free(struct settings *settings);

/* Whether ${point} could not have the value that ${other} has for ${key}: the key does not apply to
 * it, or its other keys dictate the value. */
bool settings_is_fixed(const struct settings *settings, const struct settings_point *point,
                       size_t key, const struct settings_point *other);

/* Whether resolved.ini ties two keys of ${point}, as in `consumers = @producers`. */
bool settings_are_tied(const struct settings *settings, const struct settings_point *point,
                       size_t key, size_t other_key);

#endif
