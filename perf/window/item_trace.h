/*
 * item_trace.h: what producers and consumers record about their items, in shared memory. There is
 * one timestamp for each entry of a worker's audit log; items themselves carry no timestamp, so the
 * payload is unchanged.
 */
#ifndef PERF_ITEM_TRACE_H
#define PERF_ITEM_TRACE_H

#include "item_flow.h"

struct window;

/* One producer's or consumer's. */
struct item_trace {
	_Alignas(64) uint64_t gates[ITEM_PHASES]; /* see item_gate.h */
	int64_t *stamps;                          /* see struct item_flow_worker */
	enum item_phase phase;
	int64_t left_over; /* items in the worker's buffer after the previous phase */
	int64_t start_ns[ITEM_PHASES];
	struct arrivals schedules[ITEM_PHASES];
};

struct item_traces {
	struct item_trace *of; /* by worker index; NULL: items are not traced */
	size_t bytes;
};

/* Map the traces of ${window}, whose logs have their sizes, if its workers share memory and a clock
 * and its engine transfers items. Runs with faults are not traced. Errors: those of mmap(2). */
int item_traces_init(struct window *window);
void item_traces_fini(struct window *window);

/* Write to all stamps of worker ${index}, to avoid page faults later. */
void item_traces_touch(const struct window *window, size_t index);

/* Add the window that began at ${start_ns} and lasted ${window_ns} to ${result}, unless items are
 * not traced. All workers must be idle, and the buffers empty. Errors: ENOMEM. */
int item_traces_collect(const struct window *window, int64_t start_ns, int64_t window_ns,
                        struct item_result *result);

#endif
