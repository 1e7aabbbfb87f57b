/* microbenchmark.h: one measure of the microbenchmark, and what its workers do and share. */
#ifndef PERF_MICROBENCHMARK_H
#define PERF_MICROBENCHMARK_H

#include <stdint.h>

#include "buffer/bounded_buffer.h"
#include "sim/process/workers.h"

enum { MICROBENCHMARK_WORKERS_MAX = 64, MICROBENCHMARK_MONITORS_MAX = 1000 };

enum figure_kind {
	PER_OPERATION, /* the median time of one operation, in R: less is better */
	RATE,          /* operations of all workers in one R: more is better */
	EVENNESS,      /* least served / most served: 1 is best */
	RATIO          /* of two others' figures in the same repetition: less is better */
};

struct measure;

/* What the workers of one measurement share; lives in shared memory. */
struct board {
	char endpoint[256];
	const struct measure *measure;
	int64_t begin_ns[MICROBENCHMARK_WORKERS_MAX];
	int64_t end_ns[MICROBENCHMARK_WORKERS_MAX];
	int64_t operations[MICROBENCHMARK_WORKERS_MAX];
	double median_ns;  /* of worker 0's operations, where one is timed */
	volatile int full; /* somebody has done its share: all stop */
};

struct measure {
	const char *name;
	enum figure_kind kind;
	size_t workers;
	size_t monitors; /* that a pair goes round; of a buffer: its capacity; of a ratio: over
	                    which */
	unsigned flags;  /* of the monitors */
	double bar;      /* what it is to reach on all processors; 0: no bar */
	int (*work)(struct board *board, size_t index, struct worker *self); /* NULL: a ratio */
	enum bounded_buffer_storage storage;
};

/* What a worker can do; they return 0 or an errno value. */
typedef int microbenchmark_work(struct board *board, size_t index, struct worker *self);

/* Worker 0 answers, worker 1 asks; the unit of all else. */
microbenchmark_work work_round_trip;
/* Enter and exit, one worker alone, on as many monitors in turn as the measure says. */
microbenchmark_work work_pair;
/* All contend for one monitor. */
microbenchmark_work work_contended;
/* Two awaken each other in turn: from a signal, with the exit that it goes with, to the return of
 * who waits for it. */
microbenchmark_work work_signal;
/* Half of them put, half of them get. */
microbenchmark_work work_buffer;
/* One puts, one gets, in the measure's storage. */
microbenchmark_work work_storage;

#endif
