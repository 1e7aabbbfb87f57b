/* core_timer.h: the core's timers. Each is embedded in the object that it times. */
#ifndef DMONITOR_CORE_TIMER_H
#define DMONITOR_CORE_TIMER_H

#include <stdint.h>

#include <bsd/sys/tree.h>

enum timer_kind {
	TIMER_DEADLINE, /* an ENTER or WAIT times out, or an owner reaches the maximum hold time */
	TIMER_LIFE,     /* a session's lease or reconnect grace period ends */
	TIMER_QUEUE,    /* a session's pending queue request times out */
	TIMER_HOLDOFF,  /* the period after a restart in which no monitor is granted ends */
	TIMER_STALL,    /* a revocable loan that others wait for is overdue */
	TIMER_HELD      /* retry a request that was deferred because its process_id was in use */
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
