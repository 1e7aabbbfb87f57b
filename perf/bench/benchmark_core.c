/*
 * benchmark_core.c: what a step of the core costs as clients, waiters, monitors and variables grow.
 * Flat is good: a step may not depend on how many there are. No network, no JSON: the state machine
 * alone; but of what grants carry also the envelope, which could name too much.
 */
#include <setjmp.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/core/core.h"

enum { CLIENTS_MAX = 10001, MONITORS_MAX = 100000, ROUNDS = 100000 };

struct bench {
	struct dmonitor_core *core;
	struct dmonitor_outbox outbox;
	int64_t now_ns;
	int64_t begin_ns, steps; /* of the timed part */
};

static char ids[CLIENTS_MAX][24], names[MONITORS_MAX][24];

static const struct dmonitor_reply *step(struct bench *bench, struct dmonitor_event *event)
{
	event->now_ns = ++bench->now_ns;
	if (dmonitor_core_step(bench->core, event, &bench->outbox) != 0)
		abort();
	bench->steps++;
	return bench->outbox.count == 0 ? NULL : &bench->outbox.deliveries[0].reply;
}

/* A polling client's request; clients are alone on their connections. */
static enum dmonitor_status ask(struct bench *bench, size_t client, enum dmonitor_action action,
                                const char *monitor)
{
	struct dmonitor_request request = { .action = action,
		                            .process_id = ids[client],
		                            .monitor_name = monitor,
		                            .condition_name = "c",
		                            .timeout_ms = -1 };
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .peer = client + 1,
		                        .request = &request };

	return step(bench, &event)->status;
}

static void start_timing(struct bench *bench)
{
	bench->steps = 0;
	bench->begin_ns = dmonitor_clock_now_ns();
}

/* ${count} clients wait on one condition; each round signals one, who waits again behind all. */
static void among_waiters(struct bench *bench, size_t count)
{
	for (size_t i = 1; i <= count; i++) {
		ask(bench, i, DMONITOR_ACTION_ENTER, "m");
		ask(bench, i, DMONITOR_ACTION_WAIT, "m");
	}
	start_timing(bench);
	for (size_t i = 0; i < ROUNDS; i++) {
		ask(bench, 0, DMONITOR_ACTION_ENTER, "m");
		ask(bench, 0, DMONITOR_ACTION_SIGNAL, "m");
		ask(bench, 0, DMONITOR_ACTION_EXIT, "m");
		ask(bench, 1 + i % count, DMONITOR_ACTION_WAIT, "m");
	}
}

/* ${count} clients stand in line; each round the owner goes to its end. */
static void in_line(struct bench *bench, size_t count)
{
	for (size_t i = 0; i <= count; i++)
		ask(bench, i, DMONITOR_ACTION_ENTER, "m");
	start_timing(bench);
	for (size_t i = 0; i < ROUNDS; i++) {
		ask(bench, i % (count + 1), DMONITOR_ACTION_EXIT, "m");
		ask(bench, i % (count + 1), DMONITOR_ACTION_ENTER, "m");
	}
}

/* ${count} monitors are owned, by ten clients; each round one of them is used by another. */
static void among_monitors(struct bench *bench, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		snprintf(names[i], sizeof(names[i]), "m%zu", i);
		ask(bench, 1 + i * 10 / count, DMONITOR_ACTION_ENTER, names[i]);
	}
	start_timing(bench);
	for (size_t i = 0; i < ROUNDS; i++) {
		const char *name = names[i * 7919 % count];

		ask(bench, 0, DMONITOR_ACTION_ENTER, name);
		ask(bench, 0, DMONITOR_ACTION_CANCEL, name);
	}
}

/* Enter, set a variable and leave; the grant carries
 * what has changed since the one before, which is that of the round before. */
static void use_variable(struct bench *bench, size_t client, const char *name, uint64_t *since)
{
	struct dmonitor_variable change = { .name = name, .bytes = "12345678", .size_bytes = 8 };
	struct dmonitor_request request = { .action = DMONITOR_ACTION_ENTER,
		                            .process_id = ids[client],
		                            .monitor_name = "m",
		                            .wants_variables = true,
		                            .variables_since = *since,
		                            .timeout_ms = -1 };
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .peer = client + 1,
		                        .request = &request };
	const struct dmonitor_reply *grant = step(bench, &event);
	char *envelope = dmonitor_reply_encode(grant);

	if (envelope == NULL || grant->status != DMONITOR_STATUS_GRANTED)
		abort();
	free(envelope);
	*since = grant->token;
	request.action = DMONITOR_ACTION_EXIT;
	request.changes = &change;
	step(bench, &event);
}

/* Two clients set one of ${count} variables in turn. */
static void among_variables(struct bench *bench, size_t count)
{
	uint64_t since[2] = { 0, 0 };

	for (size_t i = 0; i < count; i++) {
		snprintf(names[i], sizeof(names[i]), "v%zu", i);
		use_variable(bench, 1, names[i], &since[1]);
	}
	use_variable(bench, 0, names[0], &since[0]);
	start_timing(bench);
	for (size_t i = 0; i < ROUNDS; i++)
		use_variable(bench, i % 2, names[i * 7919 % count], &since[i % 2]);
}

typedef void workload(struct bench *bench, size_t count);

static double ns_per_step(workload *run, size_t count)
{
	struct bench bench = { .core = dmonitor_core_new(&dmonitor_core_defaults) };
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = "benchmark" };

	if (bench.core == NULL)
		abort();
	step(&bench, &start);
	run(&bench, count);
	const int64_t elapsed_ns = dmonitor_clock_now_ns() - bench.begin_ns;
	dmonitor_outbox_fini(&bench.outbox);
	dmonitor_core_free(&bench.core);
	return (double)elapsed_ns / (double)bench.steps;
}

static void print_row(const char *what, workload *run, size_t most)
{
	printf("%-28s", what);
	for (size_t count = 10; count <= most; count *= 10)
		printf("  %6zu: %4.0f ns", count, ns_per_step(run, count));
	printf("\n");
}

int main(void)
{
	for (size_t i = 0; i < CLIENTS_MAX; i++)
		snprintf(ids[i], sizeof(ids[i]), "id%zu", i);
	printf("time per step of the server state machine, by the number of:\n");
	print_row("waiters on the condition", among_waiters, CLIENTS_MAX - 1);
	print_row("clients in the entry queue", in_line, CLIENTS_MAX - 1);
	print_row("monitors in use", among_monitors, MONITORS_MAX);
	print_row("variables (one is written)", among_variables, CLIENTS_MAX - 1);
	return 0;
}
