/*
 * joined_gate.h: ends a closed-loop window of remote producers and consumers and leaves the items
 * in the buffer, as item_gate.h does.
 *
 * Each worker stops by its own clock and reports that to its stand-in. Workers that are blocked
 * cannot, so the last worker of the other role releases them: a producer puts marks into an empty
 * buffer, and a consumer gets items from a full one. It is the only active worker of its role, so
 * it never blocks itself.
 *
 * Forked workers with batches do the same through their shared memory.
 */
#ifndef PERF_JOINED_GATE_H
#define PERF_JOINED_GATE_H

#include "window_worker.h"

/* The number of a mark that only wakes a consumer. The consumer continues unless its time is
 * over. */
enum { JOINED_GATE_MARK = 1 };

/* Whether this gate replaces that of item_gate.h. */
bool joined_gate_applies(const struct player *player);

/* End the phase. Errors: those of the engine and of the link to the stand-in. */
int joined_gate_close(struct player *player);

/* After the last phase, get the remaining items, which the audit needs. Does nothing unless
 * ${player} is the first consumer of its buffer, and this gate ended the phase. */
int joined_gate_drain(struct player *player);

#endif
