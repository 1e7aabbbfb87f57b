/* workers_gate.h: the shared-memory barrier at which workers wait for a common start. */
#ifndef SIM_WORKERS_GATE_H
#define SIM_WORKERS_GATE_H

#include "workers.h"

/* Shared by the parent and all workers. */
struct gate {
	_Atomic uint32_t round;     /* common starts so far; workers wait for it to change */
	_Atomic int64_t start_ns;   /* the time of the latest common start */
	_Atomic uint32_t arrived[]; /* the start for which each worker is ready; 0: none */
};

struct worker {
	struct gate *gate;
	size_t index;
	int news_fd;         /* an eventfd that notifies the parent of a change in arrived[] */
	uint32_t waited_for; /* the number of the start that this worker last awaited, from 1 */
	bool waiting;        /* worker_ready_for() has not seen that start yet */
};

/* Let the waiting workers start at ${start_ns}. */
void workers_gate_open(struct gate *gate, int64_t start_ns);

#endif
