/* refusal.h: turns a server's error reply into an errno value and a message. */
#ifndef PERF_ENGINES_REFUSAL_H
#define PERF_ENGINES_REFUSAL_H

#include "perf/engines/engine.h"

struct refusal {
	const char *text;   /* a part of the reply; "" matches any, and ends a table */
	int failure;        /* 0: the reply is harmless */
	const char *remedy; /* advice that is appended to the error message */
};

/* Write ${reply} to the setup's error, and return the failure of the first row that matches. */
int refusal_explain(const struct engine_setup *setup, const struct refusal *table,
                    const char *reply);

/* Describe ${failure} of a connection to ${system}, unless the setup has a message already. */
int refusal_default(const struct engine_setup *setup, const char *system, int failure);

#endif
