/*
 * server.c: the real core, fed with what arrives, and watched: after each step its invariants hold,
 * and the reference, which was written apart from it, expects what it says.
 */
#include "internal.h"

#include <stdio.h>
#include <stdlib.h>

int server_checked_step(struct dmonitor_core *core, struct dmonitor_event *event,
                        struct dmonitor_outbox *outbox)
{
	struct simulation *simulation = current_simulation;
	const char *fault;
	int result;

	simulation->steps++;
	if (dmonitor_reference_expect(simulation->reference, event) != 0)
		simulation_blame(simulation, "the reference found no memory");
	result = dmonitor_core_step(core, event, outbox);
	fault = dmonitor_core_check(core);
	if (fault != NULL)
		simulation_blame(simulation, "the core: %s", fault);
	fault = dmonitor_reference_compare(simulation->reference, outbox);
	if (fault != NULL)
		simulation_blame(simulation, "the reference: %s", fault);
	for (size_t i = 0; i < outbox->count; i++) {
		const struct dmonitor_delivery *delivery = &outbox->deliveries[i];
		const struct virtual_link *link = virtual_link_of(delivery->to);

		if (link != NULL && delivery->reply.status == DMONITOR_STATUS_WELCOME)
			client_of(link)->evidence =
			    delivery->reply.release == DMONITOR_RELEASE_DIRECT ? link : NULL;
	}
	return result;
}

/* Tokens rise over restarts, as the server's state file or a wall clock has them do. */
#define TOKENS_OF_A_SERVER UINT64_C(1000000000)

bool simulation_same_server(uint64_t a, uint64_t b)
{
	return a / TOKENS_OF_A_SERVER == b / TOKENS_OF_A_SERVER;
}

uint64_t simulation_last_token(const dmonitor *monitor)
{
	return monitor->token;
}

bool simulation_owes(const dmonitor *monitor)
{
	return monitor->values.owed != NULL;
}

bool simulation_is_current(const struct simulation *simulation, uint64_t token)
{
	return token / TOKENS_OF_A_SERVER == simulation->generations;
}

void server_start(struct simulation *simulation)
{
	char identity[32];
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = identity };

	simulation->generations++;
	snprintf(identity, sizeof(identity), "server-%llu",
	         (unsigned long long)simulation->generations);
	start.token = simulation->generations * TOKENS_OF_A_SERVER;
	simulation->reference = dmonitor_reference_new(&dmonitor_core_defaults);
	virtual_server_start(dmonitor_core_defaults, &start, false);
}

void server_stop(struct simulation *simulation)
{
	virtual_server_stop();
	dmonitor_reference_free(&simulation->reference);
}

uint64_t simulation_sessions(struct simulation *simulation)
{
	struct dmonitor_status_report *report = virtual_server_report();
	const uint64_t sessions = report->sessions;

	(void)simulation;
	free(report);
	return sessions;
}

uint64_t simulation_monitors(struct simulation *simulation)
{
	struct dmonitor_status_report *report = virtual_server_report();
	const uint64_t monitors = report->monitors;

	(void)simulation;
	free(report);
	return monitors;
}
