/*
 * phases.h: the worker's side of the phases of a run without faults. Each phase starts at a
 * barrier, which the harness releases in window.c. On failure the worker's error has a message.
 */
#ifndef PERF_PHASES_H
#define PERF_PHASES_H

#include "player.h"

/* Connect, and run the optional unmeasured phases: a warm-up of items, and the prefill. */
int phases_prepare(struct player *player);

/* Clear the tally and wait at the barrier. If the run counts items, the next phase has ${items} for
 * each producer. */
int phases_await_load(struct player *player, int64_t items, int64_t *start_ns);

/* Run the worker's role and then its ending. The timed warm-up begins at ${start_ns}, and the
 * window follows without a pause. If the run counts items, ${duration_ns} is ignored. */
int phases_run_load(struct player *player, int64_t start_ns, int64_t warmup_ns,
                    int64_t duration_ns);

/* Wait until no worker is being measured, and then get the items that remain in the buffer. */
int phases_empty_buffer(struct player *player);

/* Close the connection, if it is open. Returns ${failure}, or else the result of closing. */
int phases_close(struct player *player, int failure);

#endif
