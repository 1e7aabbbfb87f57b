/* wire_fields.h: the fields of requests: the form of each, and the actions that take it. The parser
 * ignores other fields. */
#ifndef DMONITOR_WIRE_FIELDS_H
#define DMONITOR_WIRE_FIELDS_H

#include "wire.h"

/* Field types. A DENIAL is a boolean that is stored negated. An AMOUNT is an integer whose 0 is
 * stored as DMONITOR_ZERO, to distinguish it from an absent field. */
enum kind { NAME, ID, SHORT_TEXT, INTEGER, AMOUNT, TOKEN, FLAG, DENIAL, NAMES };

struct field {
	const char *key;
	enum kind kind;
	size_t offset;
	uint64_t actions;  /* the actions that accept the field */
	uint64_t always;   /* the actions that always require the field */
	uint64_t push;     /* the actions that require the field in a session */
	uint64_t polling;  /* the actions that require the field without a session */
	int64_t low, high; /* the range of an INTEGER or AMOUNT */
};

/* The table of all request fields. A NULL key ends it. */
extern const struct field dmonitor_request_fields[];

/* The bits that select ${action} in a field's sets of actions. */
uint64_t dmonitor_action_bits(enum dmonitor_action action);

/* Whether ${request}, whose action accepts ${field}, has a value for it. */
static inline bool dmonitor_request_has(const struct dmonitor_request *request,
                                        const struct field *field)
{
	const void *member = (const char *)request + field->offset;

	switch (field->kind) {
	case NAMES:
		return ((const struct dmonitor_names *)member)->count > 0;
	case FLAG:
	case DENIAL:
		return *(const bool *)member;
	case TOKEN:
		return field->always != 0 || *(const uint64_t *)member != 0;
	case INTEGER:
		return *(const int64_t *)member >= field->low;
	case AMOUNT:
		return *(const int64_t *)member != 0;
	default:
		return *(const char *const *)member != NULL;
	}
}

#endif
