/* core_timer.h: the core's timers, which are part of the objects that they belong to. */
#ifndef DMONITOR_CORE_TIMER_H
#define DMONITOR_CORE_TIMER_H

#include <stdint.h>

#include <bsd/sys/tree.h>

/* What becomes due by itself. */
enum timer_kind {
	TIMER_DEADLINE, /* of a place: its ENTER or WAIT runs out, or it has been inside too long */
	TIMER_LIFE,     /* of a session: its lease or its probation ends */
	TIMER_QUEUE,    /* of a session: its pending request on a queue times out */
	TIMER_HOLDOFF,  /* of the core: the hold-off ends */
	TIMER_HELD      /* of a held request: its id must be free by now */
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
