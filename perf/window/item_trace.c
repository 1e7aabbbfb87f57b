/* item_trace.c: see item_trace.h. */
#include "item_trace.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "window_shared.h"

/* Producers and consumers have the first indices. */
static size_t count_traced(const struct window *window)
{
	const struct factors *factors = window->factors;
	if (!window->engine->audited || factors->workers == WORKERS_JOINED ||
	    workload_run_kind(factors) == RUN_WITH_FAULTS)
		return 0;
	return workload_count(factors, ROLE_PRODUCER) + workload_count(factors, ROLE_CONSUMER);
}

int item_traces_init(struct window *window)
{
	const size_t count = count_traced(window);
	size_t bytes = count * sizeof(struct item_trace);
	window->items = (struct item_traces){ .of = NULL };
	if (count == 0)
		return 0;
	for (size_t i = 0; i < count; i++)
		bytes += window->own[i].log.room * sizeof(int64_t);
	struct item_trace *traces = mmap(NULL, bytes, PROT_READ | PROT_WRITE,
	                                 MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (traces == MAP_FAILED)
		return errno;
	int64_t *stamps = (int64_t *)(traces + count);
	for (size_t i = 0; i < count; i++) {
		traces[i].stamps = stamps;
		traces[i].phase = window->factors->warmup_ns > 0 ? ITEM_WARMUP : ITEM_WINDOW;
		stamps += window->own[i].log.room;
	}
	window->items = (struct item_traces){ traces, bytes };
	return 0;
}

void item_traces_fini(struct window *window)
{
	if (window->items.of != NULL)
		munmap(window->items.of, window->items.bytes);
	window->items.of = NULL;
}

void item_traces_touch(const struct window *window, size_t index)
{
	if (index < count_traced(window))
		memset(window->items.of[index].stamps, 0,
		       window->own[index].log.room * sizeof(int64_t));
}

int item_traces_collect(const struct window *window, int64_t start_ns, int64_t window_ns,
                        struct item_result *result)
{
	const struct factors *factors = window->factors;
	const struct item_trace *traces = window->items.of;
	const size_t count = count_traced(window);
	if (count == 0 || window_ns <= 0)
		return 0;
	struct item_flow_worker *workers = calloc(count, sizeof(*workers));
	if (workers == NULL)
		return ENOMEM;
	const struct item_flow flow = { .workers = workers,
		                        .producers = workload_count(factors, ROLE_PRODUCER),
		                        .consumers = workload_count(factors, ROLE_CONSUMER),
		                        .buffers = workload_monitors(factors, ROLE_PRODUCER),
		                        .open = factors->mode == MODE_OPEN,
		                        .warmup_start_ns = traces[0].start_ns[ITEM_WARMUP],
		                        .warmup_ns = factors->warmup_ns,
		                        .start_ns = start_ns,
		                        .window_ns = window_ns,
		                        .drain_ns = factors->drain_ns,
		                        .max_lag_ns = factors->max_lag_ns,
		                        .interval_ns = factors->interval_ns };
	for (size_t i = 0; i < count; i++) {
		workers[i].log = &window->own[i].log;
		workers[i].stamps = traces[i].stamps;
		for (enum item_phase phase = 0; phase < ITEM_PHASES; phase++) {
			if (flow.open && i < flow.producers && traces[i].start_ns[phase] != 0)
				workers[i].schedules[phase] = &traces[i].schedules[phase];
		}
	}
	int failure = item_flow_add(&flow, result);
	free(workers);
	return failure;
}
