/* axis.c: lists, ranges in them, and ties. */
#include "axis.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "perf/base/list.h"
#include "profile.h"
#include "range.h"
#include "monitor/base/sentence.h"

enum { AXIS_VALUES_MAX = 256 };

static int read_tie(const struct key *key, const char *name, struct axis *axis,
                    char wrong[KEYS_SENTENCE_BYTES])
{
	const struct key *other = keys_find(KEY_OF_SCENARIO, name);
	if (other == NULL) {
		const char *meant = keys_suggest(KEY_OF_SCENARIO, name);
		return sentence(wrong, KEYS_SENTENCE_BYTES, "%s refers to unknown key @%s%s%s%s",
		                key->name, name, meant != NULL ? "; did you mean @" : "",
		                meant != NULL ? meant : "", meant != NULL ? "?" : "");
	}
	if (!other->sweepable || other->type != key->type || other->words != key->words) {
		return sentence(
		    wrong, KEYS_SENTENCE_BYTES,
		    "%s cannot refer to @%s: the two keys accept different kinds of value",
		    key->name, name);
	}
	axis->tied_to = other;
	return 0;
}

static int add_value(const struct key *key, const struct key_value *value, struct axis *axis,
                     char wrong[KEYS_SENTENCE_BYTES])
{
	for (size_t i = 0; i < axis->value_count; i++) {
		if (keys_equal(key, &axis->values[i], value)) {
			char text[KEYS_TEXT_BYTES];
			keys_print(key, value, text);
			return sentence(wrong, KEYS_SENTENCE_BYTES, "%s lists the value %s twice",
			                key->name, text);
		}
	}
	if (axis->value_count == AXIS_VALUES_MAX) {
		return sentence(wrong, KEYS_SENTENCE_BYTES, "%s has more than %d values", key->name,
		                AXIS_VALUES_MAX);
	}
	struct key_value *values =
	    reallocarray(axis->values, axis->value_count + 1, sizeof(*values));
	if (values == NULL)
		return ENOMEM;
	axis->values = values;
	values[axis->value_count++] = *value;
	return 0;
}

/* Each number of a range must be a value of ${key} by itself: a multiple, say. */
static int add_range(const struct key *key, const char *text, int64_t ncpus, struct axis *axis,
                     char wrong[KEYS_SENTENCE_BYTES])
{
	const struct key numbers = range_key(key);
	struct range range;
	struct key_value value = { 0 };
	int failure = range_read(key, text, ncpus, &range, wrong);
	while (failure == 0 && range_next(&range, &value.number)) {
		char number[KEYS_TEXT_BYTES];
		struct key_value read;
		keys_print(&numbers, &value, number);
		failure = keys_read(key, number, &read, wrong);
		if (failure == 0)
			failure = add_value(key, &read, axis, wrong);
	}
	return failure;
}

static int add_element(const struct key *key, const char *text, int64_t ncpus, struct axis *axis,
                       char wrong[KEYS_SENTENCE_BYTES])
{
	struct key_value value;
	if (text[0] == '\0') {
		return sentence(wrong, KEYS_SENTENCE_BYTES, "%s has an empty element in its list",
		                key->name);
	}
	axis->of_machine = axis->of_machine || range_is_reserved(text);
	if (range_is(key, text))
		return add_range(key, text, ncpus, axis, wrong);
	int failure = range_value(key, text, ncpus, &value, wrong);
	return failure == 0 ? add_value(key, &value, axis, wrong) : failure;
}

int axis_read(const struct key *key, const char *text, int64_t ncpus, struct axis *axis,
              char wrong[KEYS_SENTENCE_BYTES])
{
	int failure = 0;
	if (key->sweepable && text[0] == '@')
		return read_tie(key, text + 1, axis, wrong);
	while (failure == 0 && text != NULL) {
		char *element = list_next(&text, key->sweepable ? "," : "");
		failure = element != NULL ? add_element(key, element, ncpus, axis, wrong) : ENOMEM;
		free(element);
	}
	return failure;
}

int axis_copy(const struct axis *axis, struct axis *copy)
{
	*copy = *axis;
	copy->values = NULL;
	if (axis->value_count == 0)
		return 0;
	copy->values = reallocarray(NULL, axis->value_count, sizeof(*copy->values));
	if (copy->values == NULL)
		return ENOMEM;
	memcpy(copy->values, axis->values, axis->value_count * sizeof(*copy->values));
	return 0;
}

void axis_print(const struct key *key, const struct axis *axis, FILE *out)
{
	if (axis->tied_to != NULL)
		fprintf(out, "@%s", axis->tied_to->name);
	for (size_t i = 0; i < axis->value_count; i++) {
		char text[KEYS_TEXT_BYTES];
		keys_print(key, &axis->values[i], text);
		fprintf(out, "%s%s", i > 0 ? ", " : "", profile_text(text));
	}
}

void axis_fini(struct axis *axis)
{
	free(axis->values);
	*axis = (struct axis){ 0 };
}
