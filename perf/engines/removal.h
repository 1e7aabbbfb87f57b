/* removal.h: deletes what a run has created on this machine or on a server. */
#ifndef PERF_ENGINES_REMOVAL_H
#define PERF_ENGINES_REMOVAL_H

#include "engine.h"

struct removal {
	const struct engine *engine;
	const struct factors *factors;
	const char *endpoint;
	bool unreached;    /* no worker had connected, so use a short timeout */
	const char *trace; /* a worker's engine_setup.trace, such as the server's ID, or "" */
	bool orderly;      /* no worker was killed */
	/* Describe the ${index}th buffer or set of monitors. Returns false after the last one. */
	bool (*place)(const void *context, size_t index, char name[KEYS_TEXT_BYTES],
	              struct engine_monitors *monitors);
	const void *context;
};

/* Call the engine's remove for each of the run's objects, in a child process. All workers must have
 * exited. Returns 0, or an errno value with a message in ${error}. A call that hangs is stopped. */
int removal_run(const struct removal *removal, char error[KEYS_SENTENCE_BYTES]);

#endif
