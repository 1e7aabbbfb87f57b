/*
 * simulation.h: a server's core and clients' libraries in one process and in virtual time, with a
 * network between them that delays, loses, doubles and cuts, by a seed.
 *
 * This folder adds the faults and the checks to monitor/virtual/. Only the network takes time.
 */
#ifndef DMONITOR_TEST_SIMULATION_H
#define DMONITOR_TEST_SIMULATION_H

#include <stdbool.h>
#include <stdint.h>

#include "monitor/dmonitor.h"

enum { SIMULATION_CLIENTS = 6 };

/* What may go wrong while there is chaos; chances are in 1/1000 of each message or each 10 ms. */
struct simulation_faults {
	uint64_t lose;
	uint64_t double_up;
	uint64_t delay;  /* a message takes up to 40 ms instead of 2 */
	uint64_t cut;    /* one client's connection */
	uint64_t silent; /* one client's messages vanish both ways, for up to 1 s */
	uint64_t crash;  /* a client dies, and another takes its place */
	uint64_t stop;   /* a client stands still, for up to 1 s */
	uint64_t sleep;  /* its machine sleeps so long, which only one of its clocks counts */
	uint64_t server_stop;
	uint64_t server_restart; /* with empty memory */
	uint64_t forget; /* one client's connection, by what lies between: neither end is told */
	/* The bandwidth of each client, which then uses parts; 0: messages travel whole. */
	int64_t bytes_per_second;
};

struct simulation;

/* What a client does, in its own fiber; it may end, and ends when its client has crashed: every
 * call then fails. */
typedef void simulation_body(struct simulation *simulation, int client);

struct simulation *simulation_new(uint64_t seed, const struct simulation_faults *faults,
                                  simulation_body *body);
void simulation_free(struct simulation **simulation);

/* Let virtual time pass until ${until_ns}, or until all clients have ended. */
void simulation_run(struct simulation *simulation, int64_t until_ns);

/* No more faults from now on: all messages arrive, everybody runs. */
void simulation_heal(struct simulation *simulation);

/* The first broken invariant, or NULL. ..._blame() notes one, if it is the first. */
const char *simulation_fault(const struct simulation *simulation);
__attribute__((format(printf, 2, 3))) void simulation_blame(struct simulation *simulation,
                                                            const char *format, ...);

int64_t simulation_now_ns(const struct simulation *simulation);
uint64_t simulation_draw(struct simulation *simulation, uint64_t below);
bool simulation_crashed(const struct simulation *simulation, int client);
bool simulation_all_ended(const struct simulation *simulation);

/* Let the calling client's time pass. */
void simulation_sleep(struct simulation *simulation, int64_t span_ns);

/* Cut the calling client's connection, and refuse its new ones for ${span_ns}. */
void simulation_interrupt(struct simulation *simulation, int64_t span_ns);

/* Whether the lease of ${client} still runs by its own clock, even while it is disconnected. */
bool simulation_claims(struct simulation *simulation, int client, dmonitor_session *session);

/* Whether two tokens were given by a server that was not restarted in between. */
bool simulation_same_server(uint64_t a, uint64_t b);

/* The token of the last grant of ${monitor}, whether or not it can be claimed now. */
uint64_t simulation_last_token(const dmonitor *monitor);

/* Whether the library has yet to tell what earlier uses of a loan wrote. */
bool simulation_owes(const dmonitor *monitor);

/* Whether ${token} was given by the server that runs now: what an earlier one kept is gone. */
bool simulation_is_current(const struct simulation *simulation, uint64_t token);

/* How many sessions and monitors the server has. */
uint64_t simulation_sessions(struct simulation *simulation);
uint64_t simulation_monitors(struct simulation *simulation);

/* How often each kind of fault has struck, in words. */
void simulation_describe(const struct simulation *simulation, char *text, unsigned room_bytes);

#endif
