/*
 * requester.h: requests that need no session, such as STATUS, over a libzmq REQ socket or, if an
 * endpoint uses TLS, over a connection of the library. This is for the project's programs, and is
 * not part of the library. A process that has made a request holds a ZeroMQ context until
 * requester_close(), and must not fork workers.
 */
#ifndef DMONITOR_REQUESTER_H
#define DMONITOR_REQUESTER_H

#include <stdint.h>
#include <zmq.h>

#include "monitor/wire/bytes.h"
#include "monitor/keys/keys.h"

/* The caller sets the first two members, and zeroes the others. */
struct requester {
	const char *endpoints; /* comma-separated; only the active server accepts connections */
	int reconnect_ms;      /* interval between connection attempts; 0: libzmq's default */
	void *context;
	void *socket;
	void *events;                   /* receives the socket monitor's events; may be NULL */
	int connections[8];             /* libzmq's descriptors of the latest connections */
	size_t connected;               /* the number of connections so far */
	struct dmonitor_address *where; /* the parsed endpoints; used only with TLS */
	struct dmonitor_link *link;
	struct dmonitor_bytes frames; /* the unread frames of the link's last reply */
	char fault[2 * KEY_FAULT_BYTES];
};

/**
 * requester_ask(requester, request, due_ns, reply):
 * Connect if necessary, send ${request}, and receive the first frame of the reply into the
 * initialised message ${reply}. requester_next() returns any further frames. While the reply is
 * arriving over TCP, the time that was left until ${due_ns} starts again with each byte.
 *
 * Errors   ETIMEDOUT  no reply by ${due_ns}; the next call reconnects. If an endpoint has failed
 *                     TLS authentication, ${requester}->fault says why, and is otherwise empty
 *          EINVAL     an endpoint is invalid, as described in ${requester}->fault
 *          ENOKEY     an endpoint has no usable key file, or TLS authentication failed; see fault
 *          ENOMEM
 */
int requester_ask(struct requester *requester, const char *request, int64_t due_ns,
                  zmq_msg_t *reply);

/* Replace ${frame} with the next frame of the same reply: 0, ENOENT after the last, ETIMEDOUT or
 * ENOMEM. */
int requester_next(struct requester *requester, zmq_msg_t *frame);

void requester_close(struct requester *requester);

#endif
