/*
 * zeromq_messages.h: what libzmq's connections are here, and what they say. For zeromq.c and its
 * messages alone.
 */
#ifndef DMONITOR_ZEROMQ_MESSAGES_H
#define DMONITOR_ZEROMQ_MESSAGES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <uthash.h>

#include "peers.h"

enum { ROUTER, EVENTS, DOOR, SOCKETS };

struct zeromq_link {
	UT_hash_handle hh; /* by descriptor */
	int descriptor;    /* libzmq's */
	int held;          /* the same socket, so that it can be ended; -1: it need not be */
	struct zeromq *zeromq;
	struct peer *peer;         /* NULL: it is not served yet, or no longer */
	struct zeromq_link **list; /* among which it stands; NULL: none */
	struct zeromq_link *prev, *next;
	size_t id_bytes; /* 0: it has said nothing yet */
	unsigned char id[UINT8_MAX];
};

struct zeromq {
	void *context;
	void *sockets[SOCKETS];
	struct source sources[SOCKETS];
	struct zeromq_link *links;
	struct zeromq_link *strangers; /* who may not have been let in yet */
	struct zeromq_link *unwanted;  /* to be ended */
	struct zap_request *arrived;   /* ZAP requests that wait for the next barrier */
	struct zap_request *held;      /* those that wait for the present one */
	int unbinding;                 /* the listening socket whose close is awaited */
	bool barrier_passed;
	bool handshake_failed; /* the last event reported that */
};

/* Take what is there, but not all of a flood. Whether there may be more. */
bool zeromq_take_messages(struct dmonitor_transport *transport);

/* Take all that has come over the descriptor of ${link}. */
void zeromq_take_last_messages(struct dmonitor_transport *transport,
                               const struct zeromq_link *link);

#endif
