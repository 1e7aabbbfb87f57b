/* workers_gate.h: the shared-memory barrier at which workers wait for a common start. */
#ifndef SIM_WORKERS_GATE_H
#define SIM_WORKERS_GATE_H

#include "workers.h"

/* Shared by the parent and all workers. */
struct gate {
	_Atomic uint32_t round;     /* common starts so far; workers wait for it to change */
	_Atomic int64_t start_ns;   /* of the latest one */
	_Atomic uint32_t arrived[]; /* for each worker, how often it has become ready */
};

struct worker {
	struct gate *gate;
	size_t index;
	int news_fd;         /* tells the parent to look at arrived[] */
	uint32_t waited_for; /* the start that it is, or was, ready for, counted from 1 */
	bool patient;        /* it has not come yet, by worker_ready_for() */
};

/* Let the waiting workers start at ${start_ns}. */
void workers_gate_open(struct gate *gate, int64_t start_ns);

#endif
