/* joined_state.h: what a measured window needs in addition when its workers share no memory. */
#ifndef PERF_JOINED_STATE_H
#define PERF_JOINED_STATE_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/rendezvous/turns.h"
#include "perf/run/worker_line.h"

/* In the harness: what a stand-in knows about its worker. Times are on the harness's clock. */
struct joined_state {
	char host[WORKER_LINE_HOST_BYTES];
	bool batches;  /* its result counts items as well as calls; the worker knows this too */
	bool external; /* and corrupt items, because its engine is external */
	char greeting[TURNS_WORD_BYTES];
	int64_t round_trip_ns;
	int64_t first_start_ns; /* the run's first common start; only that of worker 0 is used */
	int64_t elapsed_ns;     /* from then until this worker finished its last round */
};

#endif
