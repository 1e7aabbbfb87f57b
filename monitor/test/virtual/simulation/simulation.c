/* simulation.c: the clients, and the faults that strike them. */
#include "internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "monitor/base/clock.h"

struct simulation *current_simulation;

uint64_t simulation_draw(struct simulation *simulation, uint64_t below)
{
	simulation->random ^= simulation->random << 13;
	simulation->random ^= simulation->random >> 7;
	simulation->random ^= simulation->random << 17;
	return simulation->random % below;
}

void simulation_blame(struct simulation *simulation, const char *format, ...)
{
	va_list arguments;

	if (simulation->blame[0] != '\0')
		return;
	va_start(arguments, format);
	vsnprintf(simulation->blame, sizeof(simulation->blame), format, arguments);
	va_end(arguments);
}

const char *simulation_fault(const struct simulation *simulation)
{
	return simulation->blame[0] == '\0' ? NULL : simulation->blame;
}

int64_t simulation_now_ns(const struct simulation *simulation)
{
	(void)simulation;
	return virtual_now_ns();
}

bool simulation_crashed(const struct simulation *simulation, int client)
{
	return simulation->clients[client].process.crashed;
}

void simulation_sleep(struct simulation *simulation, int64_t span_ns)
{
	(void)simulation;
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + span_ns);
}

bool simulation_claims(struct simulation *simulation, int client, dmonitor_session *session)
{
	const struct virtual_client *other = &simulation->clients[client].process;

	return !other->crashed && session != NULL &&
	       virtual_client_boot_ns(other) <
	           dmonitor_conversation_lease_end_ns(&session->conversation);
}

static void run_program(void *argument)
{
	const struct simulated_client *client = argument;

	current_simulation->body(current_simulation, client->number);
}

static void start_client(struct simulation *simulation, int number)
{
	struct simulated_client *client = &simulation->clients[number];

	*client = (struct simulated_client){ .number = number };
	virtual_client_start(&client->process, run_program, client,
	                     virtual_now_ns() + (int64_t)simulation_draw(simulation, 10 * MS));
	simulation->paths[number].bytes_per_second = simulation->faults.bytes_per_second;
	if (simulation->faults.bytes_per_second > 0)
		client->process.path = &simulation->paths[number];
	/* Clocks that run unlike by up to half a percent each way. */
	client->process.drift_ppm = (int64_t)simulation_draw(simulation, 10001) - 5000;
}

/* ----- Faults ----- */

static void cut_all(const struct virtual_client *client)
{
	for (struct virtual_link *link = client->links; link != NULL; link = link->next)
		link_cut(link);
}

/* The dead client's calls all fail, so that its fiber ends and frees what it held; to the server it
 * just falls silent, and its connection ends. */
static void crash(struct virtual_client *client)
{
	client->crashed = true;
	cut_all(client);
	virtual_client_unwind(client);
	virtual_client_kill(client);
}

/* All that it knew is gone, and so are its connections. */
static void server_restart(struct simulation *simulation)
{
	server_stop(simulation);
	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		cut_all(&simulation->clients[i].process);
	server_start(simulation);
}

static int64_t up_to_a_second(struct simulation *simulation)
{
	/* Mostly shorter than a lease, sometimes longer. */
	return virtual_now_ns() +
	       (int64_t)simulation_draw(simulation,
	                                (simulation_draw(simulation, 3) == 0 ? 1000 : 200) * MS);
}

bool strikes(struct simulation *simulation, uint64_t chance, uint64_t *count)
{
	if (simulation_draw(simulation, 1000) >= chance)
		return false;
	++*count;
	return true;
}

static void do_chaos(void *context)
{
	struct simulation *simulation = context;
	const struct simulation_faults *faults = &simulation->faults;
	const int number = (int)simulation_draw(simulation, SIMULATION_CLIENTS);
	struct virtual_client *client = &simulation->clients[number].process;
	const bool connected = client->links != NULL && client->links->connected;

	if (connected && strikes(simulation, faults->cut, &simulation->cuts))
		link_cut(client->links);
	if (connected && strikes(simulation, faults->forget, &simulation->forgotten))
		client->links->black_holed = true;
	if (strikes(simulation, faults->silent, &simulation->silences))
		simulation->clients[number].silent_until_ns = up_to_a_second(simulation);
	if (strikes(simulation, faults->stop, &simulation->stops))
		client->stopped_until_ns = up_to_a_second(simulation);
	if (client->stopped_until_ns <= virtual_now_ns() &&
	    strikes(simulation, faults->sleep, &simulation->sleeps)) {
		client->stopped_until_ns = up_to_a_second(simulation);
		client->slept_ns += client->stopped_until_ns - virtual_now_ns();
	}
	if (strikes(simulation, faults->server_stop, &simulation->server_stops))
		virtual_server_stall(up_to_a_second(simulation));
	if (strikes(simulation, faults->server_restart, &simulation->server_restarts))
		server_restart(simulation);
	if (strikes(simulation, faults->crash, &simulation->crashes)) {
		crash(client);
		start_client(simulation, number);
	}
	virtual_timer_set(&simulation->chaos, virtual_now_ns() + 10 * MS);
}

void simulation_heal(struct simulation *simulation)
{
	simulation->faults = (struct simulation_faults){ 0 };
	virtual_server_stall(0);
	for (int i = 0; i < SIMULATION_CLIENTS; i++) {
		struct virtual_client *client = &simulation->clients[i].process;

		client->stopped_until_ns = simulation->clients[i].silent_until_ns = 0;
		virtual_client_wake(client);
		if (client->session != NULL)
			virtual_timer_advance(&client->keeper, 0);
	}
}

void simulation_describe(const struct simulation *simulation, char *text, unsigned room_bytes)
{
	snprintf(text, room_bytes,
	         "%llu steps, %llu messages lost, %llu doubled, %llu cuts, %llu silences, %llu "
	         "crashes, %llu stops, %llu server stops, %llu server restarts, %llu connections "
	         "forgotten, %llu sleeps",
	         (unsigned long long)simulation->steps, (unsigned long long)simulation->lost,
	         (unsigned long long)simulation->doubled, (unsigned long long)simulation->cuts,
	         (unsigned long long)simulation->silences, (unsigned long long)simulation->crashes,
	         (unsigned long long)simulation->stops,
	         (unsigned long long)simulation->server_stops,
	         (unsigned long long)simulation->server_restarts,
	         (unsigned long long)simulation->forgotten, (unsigned long long)simulation->sleeps);
}

/* ----- The course of things ----- */

struct simulation *simulation_new(uint64_t seed, const struct simulation_faults *faults,
                                  simulation_body *body)
{
	struct simulation *simulation = calloc(1, sizeof(*simulation));

	if (simulation == NULL)
		abort();
	current_simulation = simulation;
	virtual_begin(&faulty_model);
	simulation->random = seed * UINT64_C(0x9e3779b97f4a7c15) | 1;
	simulation->faults = *faults;
	simulation->body = body;
	server_start(simulation);
	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		start_client(simulation, i);
	simulation->chaos = (struct virtual_timer){ .fire = do_chaos, .context = simulation };
	virtual_timer_set(&simulation->chaos, virtual_now_ns() + 10 * MS);
	return simulation;
}

/* Whoever still runs dies, and so frees what it holds. */
void simulation_free(struct simulation **freed)
{
	struct simulation *simulation = *freed;

	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		crash(&simulation->clients[i].process);
	virtual_timer_set(&simulation->chaos, INT64_MAX);
	server_stop(simulation);
	virtual_end();
	free(simulation);
	*freed = NULL;
}

bool simulation_all_ended(const struct simulation *simulation)
{
	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		if (!fiber_ended(simulation->clients[i].process.fiber))
			return false;
	return true;
}

void simulation_run(struct simulation *simulation, int64_t until_ns)
{
	while (simulation->blame[0] == '\0' && !simulation_all_ended(simulation) &&
	       virtual_step(until_ns))
		continue;
}
