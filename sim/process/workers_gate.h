/* workers_gate.h: the shared-memory barrier at which workers wait for a common start. */
#ifndef SIM_WORKERS_GATE_H
#define SIM_WORKERS_GATE_H

#include "workers.h"

/* Shared by the parent and all workers. */
struct gate {
	_Atomic uint32_t round;   /* how often the barrier has opened; workers wait for a change */
	_Atomic int64_t start_ns; /* when the workers start after the latest opening */
	_Atomic uint32_t arrived[]; /* by worker: the value of `round` it awaits; 0: none */
};

struct worker {
	struct gate *gate;
	size_t index;
	int news_fd;         /* an eventfd that notifies the parent of a change in arrived[] */
	uint32_t waited_for; /* the value of gate->round that this worker last waited for */
	bool waiting;        /* the worker has arrived at the barrier, but not yet seen it open */
};

void workers_gate_open(struct gate *gate, int64_t start_ns);

#endif
