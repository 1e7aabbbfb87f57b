/* internal.h: what the files of the simulation share. */
#ifndef DMONITOR_TEST_SIMULATION_INTERNAL_H
#define DMONITOR_TEST_SIMULATION_INTERNAL_H

#include "monitor/reference/reference.h"
#include "monitor/client/client.h"
#include "monitor/virtual/virtual.h"
#include "simulation.h"

#define MS INT64_C(1000000)

struct simulated_client {
	struct virtual_client process; /* first, for client_of() */
	int number;
	const struct virtual_link *evidence; /* the server would take its close for a crash */
	int64_t silent_until_ns;
};

struct simulation {
	uint64_t random;
	struct simulation_faults faults;
	simulation_body *body;
	struct simulated_client clients[SIMULATION_CLIENTS];
	struct virtual_path paths[SIMULATION_CLIENTS];
	struct virtual_timer chaos;
	char blame[512];

	struct dmonitor_reference *reference;
	uint64_t generations; /* of the server */
	uint64_t steps;
	uint64_t lost, doubled, cuts, silences, crashes, stops, server_stops, server_restarts;
	uint64_t forgotten, sleeps;
};

/* For the callbacks of the model. */
extern struct simulation *current_simulation;

static inline struct simulated_client *client_of(const struct virtual_link *link)
{
	return (struct simulated_client *)link->client;
}

/* simulation.c: whether a fault with this ${chance} happens now; if so, it is counted. */
bool strikes(struct simulation *simulation, uint64_t chance, uint64_t *count);

/* link.c */
extern const struct virtual_model faulty_model;
/* Cut it: both ends learn it, each in its time. */
void link_cut(struct virtual_link *link);

/* server.c */
void server_start(struct simulation *simulation);
void server_stop(struct simulation *simulation);
int server_checked_step(struct dmonitor_core *core, struct dmonitor_event *event,
                        struct dmonitor_outbox *outbox);

#endif
