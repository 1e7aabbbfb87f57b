/* settings.c: see settings.h. */
#include "settings.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/scenario/traits.h"

/* Cells have no units, so try each unit that a column can have. */
static bool read_cell(const struct key *key, const char *cell, struct key_value *value)
{
	static const char *const units[] = { "", " ns", " B", "/s" };
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]) && cell[0] != '\0'; i++) {
		char text[KEYS_TEXT_BYTES];
		char wrong[KEYS_SENTENCE_BYTES];
		sentence(text, sizeof(text), "%s%s", cell, units[i]);
		if (keys_read(key, text, value, wrong) == 0)
			return true;
	}
	return false;
}

/* Store the value of ${key} in the factors of ${point}, and print it in ${text}. */
static void read_key(const struct settings *settings, const struct key *key,
                     struct settings_point *point, char text[KEYS_TEXT_BYTES])
{
	struct key_value value = { .number = 0 };
	char wrong[KEYS_SENTENCE_BYTES];
	const char *cell = run_set_cell(point->point, key);
	if (cell == NULL)
		cell = "";
	else if (cell[0] == '\0' && key->or_none && strcmp(key->fallback, "none") == 0)
		cell = "none";
	if (settings->planned)
		keys_load(key, &point->point->planned->factors, &value);
	if (settings->planned || read_cell(key, cell, &value)) {
		keys_print(key, &value, text);
	} else {
		keys_read(key, key->fallback, &value, wrong);
		sentence(text, KEYS_TEXT_BYTES, "%s", cell);
	}
	keys_store(key, &value, &point->factors);
}

static int by_plan(const void *left, const void *right)
{
	const struct point *a = ((const struct settings_point *)left)->point->planned;
	const struct point *b = ((const struct settings_point *)right)->point->planned;
	const size_t first = ((const struct settings_point *)left)->point->first;
	const size_t second = ((const struct settings_point *)right)->point->first;
	return a != b ? (a > b) - (a < b) : (first > second) - (first < second);
}

int settings_read(const struct comparison_side *side, struct settings *settings)
{
	const struct run_set *set = side->set;
	*settings = (struct settings){ .points = calloc(set->count, sizeof(*settings->points)),
		                       .planned = true };
	settings->keys = keys_of(KEY_OF_SCENARIO, &settings->key_count);
	if (settings->points == NULL)
		return ENOMEM;
	for (size_t i = 0; i < set->count; i++) {
		if (side->build != NULL && strcmp(set->points[i].build, side->build) != 0)
			continue;
		settings->points[settings->count++].point = &set->points[i];
		settings->planned = settings->planned && set->points[i].planned != NULL;
	}
	if (settings->planned)
		qsort(settings->points, settings->count, sizeof(*settings->points), by_plan);
	for (size_t i = 0; i < settings->count; i++) {
		struct settings_point *point = &settings->points[i];
		for (size_t key = 0; key < settings->key_count; key++) {
			char text[KEYS_TEXT_BYTES];
			read_key(settings, &settings->keys[key], point, text);
			point->values[key] = strdup(settings->keys[key].not_factor ? "" : text);
			if (point->values[key] == NULL)
				return ENOMEM;
		}
	}
	return 0;
}

void settings_free(struct settings *settings)
{
	for (size_t i = 0; i < settings->count; i++) {
		for (size_t key = 0; key < settings->key_count; key++)
			free(settings->points[i].values[key]);
	}
	free(settings->points);
	*settings = (struct settings){ .points = NULL };
}

/* matrix_settle() knows which keys apply: give it the other value and see whether that survives. */
bool settings_is_fixed(const struct settings *settings, const struct settings_point *point,
                       size_t key, const struct settings_point *other)
{
	const struct key *row = &settings->keys[key];
	const bool empty = point->values[key][0] == '\0';
	struct key_value own;
	struct key_value wanted;
	struct key_value settled;
	struct factors factors = point->factors;
	keys_load(row, &factors, &own);
	keys_load(row, &other->factors, &wanted);
	/* An empty cell may also stand for a default, which another scenario need not share. */
	if (empty && (strcmp(point->point->scenario, other->point->scenario) == 0 ||
	              keys_equal(row, &wanted, &own)))
		return true;
	keys_store(row, &wanted, &factors);
	matrix_settle(&factors);
	keys_load(row, &factors, &settled);
	/* A column may count the workers of a workload to which its key does not apply. */
	const bool derived = !settings->planned &&
	                     point->factors.workload != other->factors.workload &&
	                     !traits_apply(row, &point->factors);
	return !keys_equal(row, &wanted, &settled) &&
	       (empty || derived || keys_equal(row, &own, &settled));
}

bool settings_are_tied(const struct settings *settings, const struct settings_point *point,
                       size_t key, size_t other_key)
{
	if (!settings->planned)
		return false;
	const struct scenario *scenario = point->point->planned->scenario;
	return scenario_values(scenario, &settings->keys[key]) ==
	       scenario_values(scenario, &settings->keys[other_key]);
}
