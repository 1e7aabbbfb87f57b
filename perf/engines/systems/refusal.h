/* refusal.h: turns a server's error reply into an errno value and a message. */
#ifndef PERF_ENGINES_REFUSAL_H
#define PERF_ENGINES_REFUSAL_H

#include "perf/engines/engine.h"

struct refusal {
	const char *text;   /* a part of the reply; "" matches any, and ends a table */
	int failure;        /* 0: the reply is harmless */
	const char *remedy; /* advice that is appended to the error message */
};

/* Look ${reply} up in ${table} and return its errno value. If nonzero, also set ${setup}->error. */
int refusal_explain(const struct engine_setup *setup, const struct refusal *table,
                    const char *reply);

/* Return ${failure}. If it is nonzero, fill an empty ${setup}->error with a generic message. */
int refusal_default(const struct engine_setup *setup, const char *system, int failure);

#endif
