/* window_samples.h: the workers' blocks of samples in a window's memory, and their collection. */
#ifndef PERF_WINDOW_SAMPLES_H
#define PERF_WINDOW_SAMPLES_H

#include "perf/run/sample.h"
#include "window_shared.h"

/* The memory that all blocks need; 0 if the run keeps no samples. */
size_t window_samples_bytes(const struct window *window);

/* Give each worker's tally its block in window->samples. */
void window_samples_deal(struct window *window);

/* Choose the run's samples while no worker runs. If memory runs out, the result has none. */
void window_samples_collect(const struct window *window, struct samples_result *result);

#endif
