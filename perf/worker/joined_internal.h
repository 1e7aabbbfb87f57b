/* joined_internal.h: the words between a joined worker and who stands in for it. */
#ifndef PERF_JOINED_INTERNAL_H
#define PERF_JOINED_INTERNAL_H

#include <stdbool.h>
#include <stdint.h>

#include "perf/scenario/workload.h"

/* The first line of a task names its protocol. Most runs of items keep the released one.
 * Workers refuse one that they do not know, so a number must change whenever its messages do. */
#define JOINED_TASK       "performance_test 2"
#define JOINED_TIMED_TASK "performance_test 3"
#define JOINED_APART_TASK "performance_test 4" /* as 3, for workload_meets_apart() */
/* Another system over TLS. Workers of 0.4.0 would connect without encryption. */
#define JOINED_TLS_TASK "performance_test 5"

/* The lines of such a task that are not scenario keys */
#define JOINED_ENDPOINT "endpoint"         /* of the engine's server */
#define JOINED_DECLARED "declared"         /* an external engine: NAME DIGEST FEATURES */
#define JOINED_PROGRAM  "declared_program" /* replaces JOINED_DECLARED for a command */

/* Whether a run uses the messages of JOINED_TIMED_TASK. JOINED_TASK cannot carry samples or
 * batches. */
static inline bool joined_is_timed(const struct factors *factors)
{
	return factors->duration_ns > 0 || factors->samples > 0 || factors->batch > 1 ||
	       workload_meets_apart(factors);
}

static inline const char *joined_protocol(const struct factors *factors)
{
	if (workload_meets_apart(factors))
		return factors->link == LINK_TLS ? JOINED_TLS_TASK : JOINED_APART_TASK;
	return joined_is_timed(factors) ? JOINED_TIMED_TASK : JOINED_TASK;
}

/* From the worker */
#define JOINED_READY   "ready"   /* for the next common start */
#define JOINED_RESTING "resting" /* this producer or consumer has finished the phase */
#define JOINED_PEEK    "peek"    /* asks for the counts again */
#define JOINED_ITEMS   "items"   /* with a change for window_count(), whose result is the reply */
#define JOINED_RESULT  "result"  /* with joined_result_write() */
#define JOINED_PART    "part"    /* with the next bytes of joined_timed_write() */
#define JOINED_LOG     "log"     /* by gathering_tell_log() */
#define JOINED_DONE    "done"    /* that was all */

/* From the stand-in. In a timed run, each has one big-endian 64-bit number. */
#define JOINED_GO    "go"    /* nanoseconds from the arrival of this message to the common start */
#define JOINED_COUNT "count" /* the workers of this buffer that have finished */

/* Release 0.3.0 has a common start between a timed warm-up and the window. Later workers say this
 * instead of their first JOINED_READY, whose text a coordinator of 0.3.0 ignores. If all of them
 * have, the stand-ins say it instead of JOINED_GO, and the load runs without that pause. */
#define JOINED_STEADY "steady"

/* The stand-in's reply to each part of the results. Workers up to 0.5.0 ignore the word. Later ones
 * follow a timed result with this message and joined_timed_write_work(), which a coordinator up to
 * 0.5.0 would reject. */
#define JOINED_WORK "work"

/* What a consumer adds to that count; a producer adds 1. */
#define JOINED_CONSUMER_UNIT UINT32_C(65536)

#endif
