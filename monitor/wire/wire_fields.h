/* wire_fields.h: the fields of requests: the form of each, and the actions that take it. The parser
 * ignores other fields. Only for wire_fields.c and wire_request.c. */
#ifndef DMONITOR_WIRE_FIELDS_H
#define DMONITOR_WIRE_FIELDS_H

#include "wire.h"

/* DENIAL is a flag that stands for false. An AMOUNT is an INTEGER that stores 0 as DMONITOR_ZERO.
 */
enum kind { NAME, ID, SHORT_TEXT, INTEGER, AMOUNT, TOKEN, FLAG, DENIAL, NAMES };

struct field {
	const char *key;
	enum kind kind;
	size_t offset;
	uint64_t actions;  /* where it means something */
	uint64_t always;   /* where it must be */
	uint64_t push;     /* where it must be besides, when there is a session */
	uint64_t polling;  /* where it must be besides, when there is none */
	int64_t low, high; /* of an INTEGER */
};

/* Ended by a NULL key. */
extern const struct field dmonitor_request_fields[];

/* The bits that select ${action} in a field's sets of actions. */
uint64_t dmonitor_action_bits(enum dmonitor_action action);

#endif
