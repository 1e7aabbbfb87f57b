/* comparison_by.c: pairs the points of one set of results that differ in the value of one key.
 * The values come from resolved.ini if it describes all points, and otherwise from the columns. */
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/analysis/point_name.h"
#include "perf/scenario/traits.h"
#include "comparison.h"
#include "comparison_pairs.h"
#include "perf/scenario/automatic.h"

struct settings_point {
	const struct run_set_point *point;
	struct factors factors;
	char *values[SCENARIO_KEYS_MAX]; /* as in a scenario file; "" if the results have none */
};

struct settings {
	struct settings_point *points; /* in the order of the scenario file, or else of the rows */
	size_t count;
	bool planned; /* the values come from resolved.ini */
};

/* The scores of match(); lower is better. A point of another scenario scores MATCH_ELSEWHERE plus
 * the number of keys that differ. */
enum { MATCH_SCENARIO, MATCH_GUESSED_TIE, MATCH_ELSEWHERE, MATCH_NONE = 1000 };

struct pairing {
	struct settings settings;
	size_t axis;
	const struct settings_point **points; /* the points to which the compared key applies */
	size_t count;
	struct pair *pairs;
	size_t pair_count, room;
};

/* Parse ${cell} as a value of ${key}. CSV cells omit the unit, so try each possible one. */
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
	const char *cell = run_set_stated_cell(point->point, key);
	if (cell == NULL)
		cell = "";
	else if (cell[0] == '\0' && key->or_none && strcmp(key->fallback, "none") == 0)
		cell = "none";
	if (settings->planned) {
		/* Points are compared only by what the user has specified. */
		struct factors as_written = point->point->planned->factors;
		automatic_unsettle(&as_written);
		keys_load(key, &as_written, &value);
	}
	if (settings->planned || read_cell(key, cell, &value)) {
		keys_print(key, &value, text);
	} else {
		value = keys_default(key);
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

static bool is_selected(const struct comparison_side *side, const struct comparison_by *by,
                        const struct run_set_point *point)
{
	return (side->build == NULL || strcmp(point->build, side->build) == 0) &&
	       (by->scope == NULL || point->scope == by->scope) &&
	       (by->quoted == NULL || point->count > 0) &&
	       (by->needs == NULL || run_set_metric(side->set, point, by->needs).count > 0);
}

/* Read the points of ${side}. Call settings_free() even on failure. Errors: ENOMEM. */
static int settings_read(const struct comparison_side *side, const struct comparison_by *by,
                         struct settings *settings)
{
	const struct run_set *set = side->set;
	*settings = (struct settings){ .points = calloc(set->count, sizeof(*settings->points)),
		                       .planned = true };
	if (settings->points == NULL)
		return ENOMEM;
	for (size_t i = 0; i < set->count; i++) {
		if (!is_selected(side, by, &set->points[i]))
			continue;
		settings->points[settings->count++].point = &set->points[i];
		settings->planned = settings->planned && set->points[i].planned != NULL;
	}
	if (settings->planned)
		qsort(settings->points, settings->count, sizeof(*settings->points), by_plan);
	for (size_t i = 0; i < settings->count; i++) {
		struct settings_point *point = &settings->points[i];
		for (size_t key = 0; key < scenario_key_count; key++) {
			char text[KEYS_TEXT_BYTES];
			read_key(settings, &scenario_keys[key], point, text);
			point->values[key] = strdup(scenario_keys[key].not_factor ? "" : text);
			if (point->values[key] == NULL)
				return ENOMEM;
		}
	}
	return 0;
}

static void settings_free(struct settings *settings)
{
	for (size_t i = 0; i < settings->count; i++) {
		for (size_t key = 0; key < scenario_key_count; key++)
			free(settings->points[i].values[key]);
	}
	free(settings->points);
}

/* Whether ${point} is forced to differ from ${other} in ${key}, because the key does not apply to
 * it or its other keys dictate the value. To find out, give a copy of ${point} the other value, and
 * see whether matrix_settle(), which enforces those rules, changes it. */
static bool settings_is_fixed(const struct settings *settings, const struct settings_point *point,
                              size_t key, const struct settings_point *other)
{
	const struct key *row = &scenario_keys[key];
	const bool empty = point->values[key][0] == '\0';
	struct key_value own;
	struct key_value wanted;
	struct key_value settled;
	struct factors factors = point->factors;
	keys_load(row, &factors, &own);
	keys_load(row, &other->factors, &wanted);
	/* Within one scenario, an empty cell means that the key does not apply. Between scenarios
	 * it may instead stand for the default, so accept it only if ${other} has that value. */
	if (empty && (strcmp(point->point->scenario, other->point->scenario) == 0 ||
	              keys_equal(row, &wanted, &own)))
		return true;
	keys_store(row, &wanted, &factors);
	matrix_settle(&factors);
	keys_load(row, &factors, &settled);
	/* The CSV file can have a worker count even for a workload that ignores that key. Treat
	 * such a cell as empty. */
	const bool derived = !settings->planned &&
	                     point->factors.workload != other->factors.workload &&
	                     !traits_apply(row, &point->factors);
	return !keys_equal(row, &wanted, &settled) &&
	       (empty || derived || keys_equal(row, &own, &settled));
}

static bool differ(const struct settings_point *a, const struct settings_point *b, size_t key)
{
	return strcmp(a->values[key], b->values[key]) != 0;
}

static bool share_build(const struct settings_point *a, const struct settings_point *b)
{
	return strcmp(a->point->build, b->point->build) == 0;
}

static bool share_scenario(const struct settings_point *a, const struct settings_point *b)
{
	return strcmp(a->point->scenario, b->point->scenario) == 0;
}

/* Make ${key} the compared key (the axis), and collect the points to which it applies. */
static void choose_axis(struct pairing *pairing, size_t key)
{
	const struct settings *settings = &pairing->settings;
	pairing->axis = key;
	pairing->count = 0;
	for (size_t i = 0; i < settings->count; i++) {
		const struct settings_point *point = &settings->points[i];
		for (size_t k = 0; k < settings->count; k++) {
			const struct settings_point *other = &settings->points[k];
			if (differ(point, other, key) && point->values[key][0] != '\0' &&
			    other->values[key][0] != '\0' &&
			    !settings_is_fixed(settings, point, key, other) &&
			    !settings_is_fixed(settings, other, key, point)) {
				pairing->points[pairing->count++] = point;
				break;
			}
		}
	}
}

/* The first point in ${point}'s scenario, or NULL unless the scenario sweeps the compared key. */
static const struct settings_point *first_of_sweep(const struct pairing *pairing,
                                                   const struct settings_point *point)
{
	const struct settings_point *first = NULL;
	for (size_t i = 0; i < pairing->count; i++) {
		if (!share_scenario(pairing->points[i], point))
			continue;
		if (first == NULL)
			first = pairing->points[i];
		else if (differ(first, pairing->points[i], pairing->axis))
			return first;
	}
	return NULL;
}

static void append(char *list, size_t room_bytes, const char *item)
{
	sentence_append(list, room_bytes, "%s%s", *list ? ", " : "", item);
}

static int refuse_unswept(struct pairing *pairing, const char *path,
                          char error[RUN_SET_ERROR_BYTES])
{
	const struct settings *settings = &pairing->settings;
	const char *name = scenario_keys[pairing->axis].name;
	char swept[RUN_SET_ERROR_BYTES] = "";
	for (size_t key = 0; key < scenario_key_count; key++) {
		choose_axis(pairing, key);
		if (pairing->count > 0)
			append(swept, sizeof(swept), scenario_keys[key].name);
	}
	sentence(error, RUN_SET_ERROR_BYTES, "--by %s: %s does not sweep this key; %s%s%s", name,
	         path, swept[0] != '\0' ? "the swept keys are: " : "it sweeps no key", swept,
	         settings->planned ? "" : " (without resolved.ini, only keys with a column count)");
	return ENOENT;
}

static int check_reference(const struct pairing *pairing, const char *reference, const char *path,
                           char error[RUN_SET_ERROR_BYTES])
{
	char values[RUN_SET_ERROR_BYTES] = "";
	for (size_t i = 0; i < pairing->count; i++) {
		size_t first = 0;
		if (strcmp(pairing->points[i]->values[pairing->axis], reference) == 0)
			return 0;
		while (differ(pairing->points[first], pairing->points[i], pairing->axis))
			first++;
		if (first == i)
			append(values, sizeof(values), pairing->points[i]->values[pairing->axis]);
	}
	sentence(error, RUN_SET_ERROR_BYTES,
	         "--by: %s has no point with %s = %s; choose one of: %s", path,
	         scenario_keys[pairing->axis].name, reference, values);
	return ENOENT;
}

/* Whether the harness may have derived the value of ${key} from other keys. */
static bool is_automatic(const struct settings *settings, const struct settings_point *point,
                         size_t key)
{
	const struct key *row = &scenario_keys[key];
	const char *speed = run_set_setting(point->point, "trace_speed");
	const bool follows_trace =
	    *speed != '\0' &&
	    (row->automatic & (AUTOMATIC_DURATION | AUTOMATIC_DRAIN | AUTOMATIC_MAX_LAG));
	if (!settings->planned)
		return follows_trace || (point->point->automatic & row->automatic);
	const struct axis *axis = scenario_values(point->point->planned->scenario, row);
	return row->automatic != 0 && axis->value_count == 1 && axis->values->number == KEYS_AUTO;
}

/* Whether ${key} changes only because the compared key does, as with `consumers = @producers`.
 * resolved.ini records this within a scenario. Otherwise assume it if the two keys are equal in
 * both ${base} and ${new}. */
static bool is_tied(const struct pairing *pairing, const struct settings_point *base,
                    const struct settings_point *new, size_t key)
{
	const struct key *axis = &scenario_keys[pairing->axis];
	const struct key *other = &scenario_keys[key];
	/* Different systems need different servers, so `server` follows `engine`. */
	if (axis->factor == FACTOR_ENGINE && other->type == KEY_SERVER)
		return !run_set_is_dmonitor(base->values[pairing->axis]) ||
		       !run_set_is_dmonitor(new->values[pairing->axis]);
	if (share_scenario(base, new) && is_automatic(&pairing->settings, new, key))
		return true;
	if (pairing->settings.planned && share_scenario(base, new))
		return scenario_values(new->point->planned->scenario, other) ==
		       scenario_values(new->point->planned->scenario, axis);
	return strcmp(base->values[key], base->values[pairing->axis]) == 0 &&
	       strcmp(new->values[key], new->values[pairing->axis]) == 0 &&
	       other->type == axis->type && other->type != KEY_WORD;
}

static bool is_fixed(const struct pairing *pairing, const struct settings_point *base,
                     const struct settings_point *new, size_t key)
{
	return settings_is_fixed(&pairing->settings, base, key, new) ||
	       settings_is_fixed(&pairing->settings, new, key, base);
}

/* Score ${base} as the reference for ${new}. Returns MATCH_NONE unless every other difference
 * between them is a consequence of the compared key. */
static size_t match(const struct pairing *pairing, const struct settings_point *base,
                    const struct settings_point *new)
{
	size_t differences = 0;
	bool guessed = false;
	if (!share_build(base, new))
		return MATCH_NONE;
	for (size_t key = 0; key < scenario_key_count; key++) {
		if (key == pairing->axis || !differ(base, new, key))
			continue;
		differences++;
		if (is_fixed(pairing, base, new, key))
			continue;
		if (!is_tied(pairing, base, new, key))
			return MATCH_NONE;
		guessed = !pairing->settings.planned;
	}
	if (!share_scenario(base, new))
		return MATCH_ELSEWHERE + differences;
	return guessed ? MATCH_GUESSED_TIE : MATCH_SCENARIO;
}

/* Whether ${key} varies in ${point}'s scenario while the compared key stays as in ${point}. */
static bool varies(const struct pairing *pairing, const struct settings_point *point, size_t key)
{
	for (size_t i = 0; i < pairing->count; i++) {
		const struct settings_point *other = pairing->points[i];
		if (share_scenario(point, other) && !differ(point, other, pairing->axis) &&
		    differ(point, other, key))
			return !settings_is_fixed(&pairing->settings, point, key, other);
	}
	return false;
}

/* Title ${pair} with the keys that vary, and note any differences besides the compared key. */
static void describe(const struct pairing *pairing, const struct settings_point *base,
                     const struct settings_point *new, struct pair *pair)
{
	const struct settings *settings = &pairing->settings;
	char text[POINT_NAME_BYTES];
	if (!share_scenario(base, new))
		sentence(pair->remark, sizeof(pair->remark), "reference from scenario %s",
		         base->point->scenario);
	for (size_t key = 0; key < scenario_key_count; key++) {
		const struct key *row = &scenario_keys[key];
		if (key == pairing->axis || row->factor == FACTOR_CLOCK)
			continue;
		const bool differs = differ(base, new, key);
		const bool of_base = differs && settings_is_fixed(settings, new, key, base);
		const struct settings_point *named = of_base ? base : new;
		if (differs && is_tied(pairing, base, new, key)) {
			sentence(text, sizeof(text), "%s also changes: %s vs %s", row->name,
			         new->values[key], base->values[key]);
			append(pair->remark, sizeof(pair->remark), text);
		} else if (varies(pairing, named, key) ||
		           (!differs && varies(pairing, base, key))) {
			point_name_key(row, named->values[key], text);
			append(pair->title, sizeof(pair->title), text);
		} else if (differs && named->values[key][0] != '\0' &&
		           strcmp(named->values[key], row->fallback) != 0) {
			sentence(text, sizeof(text), "%s = %s only with %s", row->name,
			         named->values[key], named->values[pairing->axis]);
			append(pair->remark, sizeof(pair->remark), text);
		}
	}
	for (size_t i = 0; i < pairing->count; i++) {
		const struct settings_point *other = pairing->points[i];
		if (other != new &&strcmp(other->point->id, new->point->id) == 0) {
			sentence(text, sizeof(text), "build %.8s", new->point->build);
			append(pair->title, sizeof(pair->title), text);
			break;
		}
	}
}

static struct pair *add_pair(struct pairing *pairing, const struct settings_point *base,
                             const struct settings_point *new, const char *reference)
{
	char text[POINT_NAME_BYTES];
	if (pairing->pair_count == pairing->room) {
		const size_t room = 2 * pairing->room + 16;
		struct pair *pairs = reallocarray(pairing->pairs, room, sizeof(*pairs));
		if (pairs == NULL)
			return NULL;
		pairing->pairs = pairs;
		pairing->room = room;
	}
	struct pair *pair = &pairing->pairs[pairing->pair_count++];
	*pair = (struct pair){ .base = base != NULL ? base->point : NULL, .new = new->point };
	sentence(pair->base_value, sizeof(pair->base_value), "%s", reference);
	sentence(pair->new_value, sizeof(pair->new_value), "%s", new->values[pairing->axis]);
	if (new->point->simulated && scenario_keys[pairing->axis].factor != FACTOR_CLOCK)
		append(pair->title, sizeof(pair->title), "simulated");
	/* "simulated" belongs to the other keys' settings if the clock is one of them. */
	if (!varies(pairing, new, (size_t)(keys_named("clock") - scenario_keys)))
		pair->context_start = (int)strlen(pair->title);
	describe(pairing, base != NULL ? base : new, new, pair);
	pair->context_end = (int)strlen(pair->title);
	sentence(text, sizeof(text), "%s=%s vs %s", scenario_keys[pairing->axis].name,
	         pair->new_value, reference);
	append(pair->title, sizeof(pair->title), text);
	return pair;
}

/* Report that ${new} has no reference point, and how the nearest candidate differs. */
static int add_unmatched(struct pairing *pairing, const struct settings_point *new,
                         const char *reference)
{
	size_t fewest = SIZE_MAX;
	struct pair *pair = add_pair(pairing, NULL, new, reference);
	for (size_t i = 0; i < pairing->count && pair != NULL; i++) {
		const struct settings_point *base = pairing->points[i];
		char names[VERDICT_REASON_BYTES] = "";
		size_t differences = 0;
		if (strcmp(base->values[pairing->axis], reference) != 0)
			continue;
		for (size_t key = 0; key < scenario_key_count; key++) {
			if (key == pairing->axis || !differ(base, new, key))
				continue;
			differences++; /* a key that prevents the match adds much more below */
			if (is_fixed(pairing, base, new, key) || is_tied(pairing, base, new, key))
				continue;
			append(names, sizeof(names), scenario_keys[key].name);
			differences += scenario_key_count;
		}
		if (!share_build(base, new)) {
			append(names, sizeof(names), "the build");
			differences += scenario_key_count;
		}
		if (differences < fewest)
			sentence(pair->refusal, sizeof(pair->refusal),
			         "no matching point has %s = %s; the nearest, in scenario %s, also "
			         "differs in %s",
			         scenario_keys[pairing->axis].name, reference,
			         base->point->scenario, names);
		fewest = differences < fewest ? differences : fewest;
	}
	return pair != NULL ? 0 : ENOMEM;
}

/* Whether another point looks identical to ${point}, as it differs only in an unrecorded key. */
static bool has_twin(const struct pairing *pairing, const struct settings_point *point)
{
	for (size_t i = 0; i < pairing->count && !pairing->settings.planned; i++) {
		const struct settings_point *other = pairing->points[i];
		size_t key = 0;
		while (key < scenario_key_count && !differ(point, other, key))
			key++;
		if (other != point && share_scenario(point, other) && share_build(point, other) &&
		    key == scenario_key_count)
			return true;
	}
	return false;
}

/* Pair ${new} with the best-matching points whose compared key is ${reference}, all from one
 * scenario. Several can tie: engine = monitor has no poll_interval, so it matches monitor-poll at
 * every interval. If there is no match although one is ${expected}, report that. */
static int pair_point(struct pairing *pairing, const struct settings_point *new,
                      const char *reference, bool expected)
{
	const struct settings_point *first = NULL;
	size_t best = MATCH_NONE;
	for (size_t i = 0; i < pairing->count; i++) {
		const struct settings_point *base = pairing->points[i];
		const size_t rank = strcmp(base->values[pairing->axis], reference) == 0
		                        ? match(pairing, base, new)
		                        : MATCH_NONE;
		first = rank < best ? base : first;
		best = rank < best ? rank : best;
	}
	if (first == NULL)
		return expected ? add_unmatched(pairing, new, reference) : 0;
	for (size_t i = 0; i < pairing->count; i++) {
		const struct settings_point *base = pairing->points[i];
		if (!share_scenario(base, first) || differ(base, first, pairing->axis) ||
		    match(pairing, base, new) != best)
			continue;
		struct pair *pair = add_pair(pairing, base, new, reference);
		if (pair == NULL)
			return ENOMEM;
		if (has_twin(pairing, base) || has_twin(pairing, new)) {
			sentence(pair->refusal, sizeof(pair->refusal),
			         "several points differ only in a key that has no column; use the "
			         "run directory with its resolved.ini");
			break;
		}
	}
	return 0;
}

/* Pair each point with a baseline point, whose compared key has the value ${chosen}. If ${chosen}
 * is "", use the first value that the point's scenario lists. If that scenario does not vary the
 * key, use the first scenario that does, or else the first point. */
static int pair_all(struct pairing *pairing, const char *chosen)
{
	const struct settings_point *fallback = NULL;
	int failure = 0;
	for (size_t i = 0; i < pairing->count && fallback == NULL; i++)
		fallback = first_of_sweep(pairing, pairing->points[i]);
	const bool swept = fallback != NULL;
	if (!swept)
		fallback = pairing->points[0];
	for (size_t i = 0; i < pairing->count && failure == 0; i++) {
		const struct settings_point *point = pairing->points[i];
		const struct settings_point *first = first_of_sweep(pairing, point);
		const char *reference =
		    chosen[0] != '\0' ? chosen
		                      : (first != NULL ? first : fallback)->values[pairing->axis];
		if (strcmp(point->values[pairing->axis], reference) != 0)
			failure = pair_point(pairing, point, reference, first != NULL || !swept);
	}
	return failure;
}

/* The lowest value of a numeric key, or "" for another key. */
static const char *lowest_value(const struct pairing *pairing)
{
	const struct key *key = &scenario_keys[pairing->axis];
	const char *lowest = "";
	int64_t min = INT64_MAX;
	if (!keys_is_numeric(key))
		return "";
	for (size_t i = 0; i < pairing->count; i++) {
		struct key_value value;
		keys_load(key, &pairing->points[i]->factors, &value);
		if (axis_number(key, &value) < min) {
			min = axis_number(key, &value);
			lowest = pairing->points[i]->values[pairing->axis];
		}
	}
	return lowest;
}

int comparison_pairs_by(const struct comparison_side *side, const struct comparison_by *by,
                        struct pair **pairs, size_t *count, char error[RUN_SET_ERROR_BYTES])
{
	struct pairing pairing = { .points =
		                       calloc(side->set->count, sizeof(struct settings_point *)) };
	int failure = pairing.points != NULL ? settings_read(side, by, &pairing.settings) : ENOMEM;
	if (failure == 0) {
		choose_axis(&pairing, (size_t)(by->key - scenario_keys));
		if (pairing.count == 0)
			failure = refuse_unswept(&pairing, side->set->path, error);
		else if (by->reference[0] != '\0')
			failure = check_reference(&pairing, by->reference, side->set->path, error);
	}
	if (failure == 0)
		failure =
		    pair_all(&pairing, by->needs != NULL ? lowest_value(&pairing) : by->reference);
	if (failure == 0) {
		*pairs = pairing.pairs;
		*count = pairing.pair_count;
	} else {
		free(pairing.pairs);
	}
	settings_free(&pairing.settings);
	free((void *)pairing.points);
	return failure;
}
