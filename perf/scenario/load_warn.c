/* load_warn.c: see load_warn.h. */
#include "load_warn.h"

#include "../base/sentence.h"
#include "../base/units.h"
#include "profile.h"

typedef bool load_rule(const struct factors *factors, const struct profile *profile,
                       char text[KEYS_SENTENCE_BYTES]);

static bool is_cut_off(const struct factors *factors, const struct profile *profile,
                       char text[KEYS_SENTENCE_BYTES])
{
	char length[UNITS_TEXT_BYTES];
	char duration[UNITS_TEXT_BYTES];
	units_print_set_time((double)profile->length_ns, length);
	units_print_set_time((double)factors->duration_ns, duration);
	sentence(text, KEYS_SENTENCE_BYTES,
	         "rate_profile lasts %s, but duration is %s; the rest of the profile is ignored",
	         length, duration);
	return profile->length_ns > factors->duration_ns;
}

/* Usually what is left of steps that were separated by commas. */
static bool is_constant(const struct factors *factors, const struct profile *profile,
                        char text[KEYS_SENTENCE_BYTES])
{
	sentence(text, KEYS_SENTENCE_BYTES,
	         "the profile \"%s\" is a constant rate; join steps with \"then\", because a comma "
	         "starts another profile",
	         factors->rate_profile);
	return profile->count == 1 && profile_repeats(profile) &&
	       profile->steps[0].from_per_s == profile->steps[0].to_per_s;
}

static bool is_too_sparse(const struct factors *factors, const struct profile *profile,
                          char text[KEYS_SENTENCE_BYTES])
{
	double arrivals = profile_arrivals(profile, factors->duration_ns);
	sentence(text, KEYS_SENTENCE_BYTES,
	         "only %.2g arrivals are expected in the measurement window, and a run without an "
	         "operation fails; increase the rate or the duration",
	         arrivals);
	return arrivals < 0.999;
}

static void print_warning(const struct suite *suite, const struct point *point, const char *text,
                          FILE *out)
{
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	const char *name = profile_applies(&point->factors) ? "rate_profile" : "rate";
	struct place place = point->scenario->axes[keys_find(KEY_OF_SCENARIO, name) - keys].place;
	fputs(place.file != NULL ? place.file : suite->file, out);
	if (place.line > 0)
		fprintf(out, ":%zu", place.line);
	fprintf(out, ": warning: scenario %s: %s\n", point->scenario->name, text);
}

size_t load_warn(const struct suite *suite, const struct matrix *matrix, FILE *out)
{
	static load_rule *const rules[] = { is_cut_off, is_constant, is_too_sparse };
	enum { RULES = sizeof(rules) / sizeof(rules[0]) };
	const struct scenario *warned[RULES] = { NULL };
	size_t lines = 0;
	for (size_t i = 0; i < matrix->point_count; i++) {
		const struct point *point = &matrix->points[i];
		struct profile profile;
		profile_of(&point->factors, &profile);
		for (size_t k = 0; k < RULES && profile.count > 0; k++) {
			char text[KEYS_SENTENCE_BYTES];
			if (warned[k] == point->scenario ||
			    !rules[k](&point->factors, &profile, text))
				continue;
			print_warning(suite, point, text, out);
			warned[k] = point->scenario;
			lines++;
		}
	}
	return lines;
}
