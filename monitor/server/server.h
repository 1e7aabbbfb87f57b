/* server.h: the parts of a running monitor_server, shared by its start-up and its loops. */
#ifndef DMONITOR_SERVER_H
#define DMONITOR_SERVER_H

#include "monitor/record/recorder.h"
#include "endpoints.h"
#include "grace.h"
#include "monitor/journal/journal.h"
#include "revocation.h"
#include "server_state.h"
#include "telemetry.h"

struct server {
	struct dmonitor_transport *transport;
	struct dmonitor_core *core;
	struct dmonitor_outbox outbox;
	struct server_state *state; /* NULL: tokens are not reserved */
	bool tokens_ended;          /* the last step's may not be given out */
	struct recorder *recorder;  /* NULL: nothing is recorded */
	int64_t retry_ns;           /* a tick to be tried again; 0: none */
	struct journal *journal;    /* NULL: nothing outlives the server */
	int64_t ahead_ns;           /* of our clock: the core goes on by another machine's */
	struct grace grace;
	struct server_keys keys;
	struct revocation revocation;
	struct server_health health;
	struct telemetry *telemetry;
	const char *asker; /* the key of who has sent the message that is served */
};

/* Pass ${event} to the core of ${server}, record it and queue the replies. Returns 0 or ENOMEM. */
int server_step(void *server, struct dmonitor_event *event);

/* Serve clients until a shutdown (0) or a fatal error, which has been reported. */
int server_serve(struct server *server);

/* Commit the changes of the server ${context} if it is ${sending} replies, or if that is due. */
void server_write_journal(void *context, bool sending);

#endif
