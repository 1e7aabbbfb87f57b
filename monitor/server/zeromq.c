/*
 * zeromq.c: see zeromq.h.
 *
 * libzmq tells of which descriptor a message came, and, by a socket monitor, which descriptor was
 * accepted and which has gone. A descriptor is used again once its connection has gone. So that the
 * next one's messages are not taken for the last one's, nobody is let in before all that was told
 * until then has been served: libzmq asks by ZAP, and waits for the answer.
 */
#include "zeromq.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <zmq.h>

#include <utlist.h>

#include "../clock.h"
#include "server_log.h"
#include "zeromq_messages.h"

static const char door_endpoint[] = "inproc://zeromq.zap.01";
static const char events_endpoint[] = "inproc://events";

/* Let ${link} stand in ${list}, or in none. */
static void move(struct zeromq_link *link, struct zeromq_link **list)
{
	if (link->list != NULL)
		DL_DELETE(*link->list, link);
	link->list = list;
	if (list != NULL)
		DL_APPEND(*list, link);
}

static void forget(struct zeromq_link *link)
{
	HASH_DEL(link->zeromq->links, link);
	move(link, NULL);
	if (link->held >= 0)
		close(link->held);
	free(link);
}

static void begin(struct zeromq *zeromq, int descriptor)
{
	struct zeromq_link *link = calloc(1, sizeof(*link));

	/* Without memory it is not served, and gives up by itself. */
	if (link == NULL)
		return;
	link->descriptor = descriptor;
	link->held = -1;
	link->zeromq = zeromq;
	HASH_ADD_INT(zeromq->links, descriptor, link);
	if (link->hh.tbl == NULL)
		free(link);
	else
		move(link, &zeromq->strangers);
}

static void end(struct dmonitor_transport *transport, struct zeromq_link *link)
{
	struct peer *peer = link->peer;

	if (peer != NULL) {
		zeromq_take_last_messages(transport, link);
		peer->stream.zeromq = NULL;
		peer->stream.queues = -1;
		peer->stream.ended = true;
		peers_wait_for_turn(transport, peer);
	}
	forget(link);
}

/* Serve what libzmq tells of its connections. */
static void take_events(struct dmonitor_transport *transport)
{
	struct zeromq *zeromq = transport->zeromq;
	struct {
		uint16_t kind;
		uint32_t descriptor;
	} __attribute__((packed)) event;
	struct zeromq_link *link;
	int descriptor;

	while (zmq_recv(zeromq->sockets[EVENTS], &event, sizeof(event), ZMQ_DONTWAIT) >= 0) {
		/* The second frame names the endpoint. */
		zmq_recv(zeromq->sockets[EVENTS], NULL, 0, ZMQ_DONTWAIT);
		descriptor = (int)event.descriptor;
		HASH_FIND_INT(zeromq->links, &descriptor, link);
		if (link != NULL)
			end(transport, link);
		if (event.kind == ZMQ_EVENT_ACCEPTED)
			begin(zeromq, descriptor);
	}
}

void zeromq_hang_up(struct zeromq_link *link)
{
	link->peer = NULL;
	link->held = dup(link->descriptor);
	move(link, &link->zeromq->unwanted);
}

/* libzmq has no function for that. What is held may be another's socket, if the link had ended
 * before; then that has been told by now, and the link is no longer here. */
static void end_unwanted(struct zeromq *zeromq)
{
	struct zeromq_link *link, *next;

	DL_FOREACH_SAFE (zeromq->unwanted, link, next) {
		shutdown(link->held, SHUT_RDWR);
		close(link->held);
		link->held = -1;
		move(link, NULL);
	}
}

/* One of them has said what it is; those who only connect take nobody's place. What has come over
 * their descriptors is of who had them before, and is nobody's. */
static void count_strangers(struct dmonitor_transport *transport)
{
	struct zeromq_link *link, *next;

	DL_FOREACH_SAFE (transport->zeromq->strangers, link, next) {
		zeromq_take_last_messages(transport, link);
		move(link, NULL);
		link->peer = peers_add(transport, link->descriptor, link, dmonitor_clock_now_ns());
		if (link->peer == NULL)
			zeromq_hang_up(link);
	}
}

/* Read what is left of a request: domain, address, identity, mechanism, and perhaps a public key,
 * which is written to
 * ${key} as text. False: it has none. */
static bool read_key(void *door, char key[KEY_TEXT_BYTES])
{
	enum { MECHANISM = 3, PUBLIC_KEY = 4, PUBLIC_KEY_BYTES = 32 };
	unsigned char frame[PUBLIC_KEY_BYTES];
	bool has_key = false;

	for (int i = 0;; i++) {
		const int size = zmq_recv(door, frame, sizeof(frame), ZMQ_DONTWAIT);

		if (size < 0)
			return has_key;
		if (i == PUBLIC_KEY && size == PUBLIC_KEY_BYTES)
			has_key = zmq_z85_encode(key, frame, sizeof(frame)) != NULL;
	}
}

/* Let in who asks, if it needs no key or has one that is on the list. */
static void open_door(struct dmonitor_transport *transport)
{
	void *door = transport->zeromq->sockets[DOOR];
	char key[KEY_TEXT_BYTES];
	zmq_msg_t frames[2];

	for (;;) {
		/* Status, text, user, and metadata; and before them, repeated, the version and a
		 * number. */
		const char *answer[] = { "200", "", "", "" };

		for (int i = 0; i < 2; i++) {
			zmq_msg_init(&frames[i]);
			if (zmq_msg_recv(&frames[i], door, ZMQ_DONTWAIT) < 0)
				return;
		}
		if (read_key(door, key)) {
			answer[2] = key;
			if (transport->keys == NULL ||
			    dmonitor_keys_find(transport->keys, key) == NULL) {
				answer[0] = "400";
				server_log(
				    LOG_WARNS,
				    "connection refused: client key %s is not in the key file",
				    key);
			}
		}
		take_events(transport);
		count_strangers(transport);
		for (int i = 0; i < 2; i++)
			zmq_msg_send(&frames[i], door, ZMQ_SNDMORE);
		for (int i = 0; i < 4; i++)
			zmq_send(door, answer[i], strlen(answer[i]), i < 3 ? ZMQ_SNDMORE : 0);
	}
}

bool zeromq_take(struct dmonitor_transport *transport)
{
	if (transport->zeromq == NULL)
		return false;
	open_door(transport);
	take_events(transport);
	end_unwanted(transport->zeromq);
	return zeromq_take_messages(transport);
}

/* ----- All together ----- */

static int set_options(void *router)
{
	static const struct {
		int option, value;
	} options[] = {
		{ ZMQ_LINGER, 500 },
		{ ZMQ_ROUTER_MANDATORY, 1 },
		{ ZMQ_HANDSHAKE_IVL, 2000 },
	};
	const int64_t frame_bytes = DMONITOR_FRAME_BYTES;

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		if (zmq_setsockopt(router, options[i].option, &options[i].value,
		                   sizeof(options[i].value)) != 0)
			return zmq_errno();
	/* Without a domain nobody would be asked about who has no key. */
	return zmq_setsockopt(router, ZMQ_MAXMSGSIZE, &frame_bytes, sizeof(frame_bytes)) == 0 &&
	               zmq_setsockopt(router, ZMQ_ZAP_DOMAIN, "dmonitor", 8) == 0 &&
	               zmq_socket_monitor(router, events_endpoint,
	                                  ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED) == 0
	           ? 0
	           : zmq_errno();
}

static int watch(struct dmonitor_transport *transport, int which)
{
	struct zeromq *zeromq = transport->zeromq;
	size_t size = sizeof(zeromq->sources[which].descriptor);

	zeromq->sources[which].kind = SOURCE_ZEROMQ;
	if (zmq_getsockopt(zeromq->sockets[which], ZMQ_FD, &zeromq->sources[which].descriptor,
	                   &size) != 0)
		return zmq_errno();
	return peers_watch(transport, &zeromq->sources[which], EPOLL_CTL_ADD, EPOLLIN);
}

static int open_zeromq(struct dmonitor_transport *transport)
{
	static const int types[SOCKETS] = { ZMQ_ROUTER, ZMQ_PAIR, ZMQ_REP };
	const int none = 0;
	struct zeromq *made = calloc(1, sizeof(*made));
	int result = 0;

	if (made == NULL)
		return ENOMEM;
	transport->zeromq = made;
	made->context = zmq_ctx_new();
	for (int i = 0; i < SOCKETS && result == 0; i++) {
		made->sockets[i] =
		    made->context == NULL ? NULL : zmq_socket(made->context, types[i]);
		if (made->sockets[i] == NULL)
			result = zmq_errno();
	}
	if (result == 0)
		result = set_options(made->sockets[ROUTER]);
	/* Events are lost to nobody: without a limit libzmq's thread never waits for us. */
	if (result == 0 &&
	    (zmq_setsockopt(made->sockets[EVENTS], ZMQ_RCVHWM, &none, sizeof(none)) != 0 ||
	     zmq_connect(made->sockets[EVENTS], events_endpoint) != 0 ||
	     zmq_bind(made->sockets[DOOR], door_endpoint) != 0))
		result = zmq_errno();
	for (int i = 0; i < SOCKETS && result == 0; i++)
		result = watch(transport, i);
	return result;
}

/* What holds for those that connect to the endpoint that is bound next. */
static int set_keys(void *router, const struct keys *keys, bool encrypted)
{
	const int server = encrypted;

	if (encrypted && keys == NULL)
		return EACCES;
	if (zmq_setsockopt(router, ZMQ_CURVE_SERVER, &server, sizeof(server)) != 0 ||
	    (encrypted &&
	     zmq_setsockopt(router, ZMQ_CURVE_SECRETKEY, keys->secret, sizeof(keys->secret)) != 0))
		return zmq_errno();
	return 0;
}

int zeromq_listen(struct dmonitor_transport *transport, int descriptor, const char *endpoint,
                  bool encrypted)
{
	int result = transport->zeromq == NULL ? open_zeromq(transport) : 0;
	void *router;

	if (result == 0) {
		router = transport->zeromq->sockets[ROUTER];
		result = set_keys(router, transport->keys, encrypted);
		zmq_setsockopt(router, ZMQ_USE_FD, &descriptor, sizeof(descriptor));
		if (result == 0 && zmq_bind(router, endpoint) != 0)
			result = zmq_errno();
	}
	if (result != 0)
		close(descriptor);
	return result;
}

void zeromq_free(struct zeromq **address)
{
	struct zeromq *zeromq = *address;
	struct zeromq_link *link, *next;

	*address = NULL;
	if (zeromq == NULL)
		return;
	HASH_ITER (hh, zeromq->links, link, next)
		forget(link);
	/* First of all: libzmq's thread would wait for somebody to take an event. */
	if (zeromq->sockets[ROUTER] != NULL)
		zmq_socket_monitor(zeromq->sockets[ROUTER], NULL, 0);
	for (int i = 0; i < SOCKETS; i++)
		if (zeromq->sockets[i] != NULL)
			zmq_close(zeromq->sockets[i]);
	if (zeromq->context != NULL)
		zmq_ctx_term(zeromq->context);
	free(zeromq);
}
