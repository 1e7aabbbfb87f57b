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
	struct server_state *state; /* the file that reserves fencing tokens, or NULL */
	bool tokens_exhausted;      /* the state file cannot reserve tokens; the server must exit */
	struct recorder *recorder;  /* NULL: nothing is recorded */
	int64_t retry_ns;           /* when to rerun the core's timers after ENOMEM; 0: never */
	struct journal *journal;    /* NULL: the state is not persistent */
	int64_t ahead_ns; /* added to our clock, so that time continues from the last leader's */
	struct grace grace;
	int64_t holders_ns;    /* when to check on the silent holders; INT64_MAX: there are none */
	int64_t outage_end_ns; /* until then, they need no connection */
	struct server_keys keys;
	struct revocation revocation;
	struct server_health health;
	struct telemetry *telemetry;
	const char *sender_key; /* the key of the client whose message is being served */
};

/* Pass ${event} to the core of ${server}, record it and queue the replies. Returns 0 or ENOMEM. */
int server_step(void *server, struct dmonitor_event *event);

/* Serve clients until a shutdown (0) or a fatal error, which has been reported. */
int server_serve(struct server *server);

/* Commit the changes of the server ${context}: at once if ${sending} replies, else when due. */
void server_write_journal(void *context, bool sending);

#endif
