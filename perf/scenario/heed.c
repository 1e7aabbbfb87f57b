/* heed.c: what is said, held against what the points have. */
#include "heed.h"

#include <string.h>

static bool says_all(const struct scenario *scenario)
{
	size_t count;
	keys_of(KEY_OF_SCENARIO, &count);
	for (size_t i = 0; i < count; i++) {
		if (!scenario->axes[i].own)
			return false;
	}
	return true;
}

/* Whether some point of ${scenario} has a value of ${key} that it says. Where skip leaves no point
 * nothing is ignored. */
static bool is_heeded(const struct scenario *scenario, const struct key *key,
                      const struct matrix *matrix)
{
	const struct axis *said = scenario_values(scenario, key);
	bool has_points = false;
	for (size_t i = 0; i < matrix->point_count; i++) {
		struct key_value value;
		if (matrix->points[i].scenario != scenario)
			continue;
		has_points = true;
		keys_load(key, &matrix->points[i].factors, &value);
		for (size_t k = 0; k < said->value_count; k++) {
			if (keys_equal(key, &value, &said->values[k]))
				return true;
		}
	}
	return !has_points;
}

size_t heed_warn(const struct suite *suite, const struct matrix *matrix, FILE *out)
{
	size_t count;
	size_t lines = 0;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	for (const char *at = suite->remarks; at != NULL && *at != '\0'; lines++)
		at = strchr(at, '\n') + 1;
	if (suite->remarks != NULL)
		fputs(suite->remarks, out);
	for (size_t i = 0; i < suite->scenario_count; i++) {
		const struct scenario *scenario = &suite->scenarios[i];
		for (size_t k = 0; k < count && !says_all(scenario); k++) {
			const struct place *place = &scenario->axes[k].place;
			if (!scenario->axes[k].own || place->line == 0 ||
			    is_heeded(scenario, &keys[k], matrix))
				continue;
			fprintf(out,
			        "%s:%zu: warning: %s is ignored: it does not apply to any run of "
			        "scenario %s\n",
			        place->file != NULL ? place->file : suite->file, place->line,
			        keys[k].name, scenario->name);
			lines++;
		}
	}
	return lines;
}
