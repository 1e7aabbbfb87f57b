/* core_timer.h: the core's timers, which are part of the objects that they belong to. */
#ifndef DMONITOR_CORE_TIMER_H
#define DMONITOR_CORE_TIMER_H

#include <stdint.h>

#include <bsd/sys/tree.h>

enum timer_kind {
	TIMER_DEADLINE, /* a place's ENTER or WAIT times out, or its maximum hold time ends */
	TIMER_LIFE,     /* a session's lease or reconnect grace period ends */
	TIMER_QUEUE,    /* a session's pending queue request times out */
	TIMER_HOLDOFF,  /* the hold-off ends, so the server may grant monitors again */
	TIMER_HELD      /* a request that waited for its process_id is retried */
};

struct timer {
	RB_ENTRY(timer) node;
	enum timer_kind kind;
	int64_t due_ns; /* 0: not set */
	uint64_t serial;
	void *of;
};

RB_HEAD(timers, timer);
RB_PROTOTYPE(timers, timer, node, timer_order)

#endif
