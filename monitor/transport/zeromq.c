/* zeromq.c: serves clients through a libzmq ROUTER socket. For each handshake, libzmq asks us
 * whether to admit the client, with a request in ZAP (ZeroMQ's authentication protocol).
 *
 * libzmq reports each message's descriptor, and its socket monitor reports accepted and closed
 * descriptors. Descriptors are reused, so a new connection must not be mistaken for an old one. The
 * server therefore handles all pending events before it admits a client with a ZAP reply.
 *
 * A client can choose its routing id (Identity), and a ROUTER ignores a client whose id is taken.
 * Our ZAP reply therefore overwrites the id with an empty one, so that libzmq generates its own.
 * With CURVE, a very prompt reply is parsed before the client's id, and so fails to overwrite it.
 * We therefore first provoke an event from libzmq's only I/O thread, and reply when it arrives.
 * This event, the "barrier", proves that the thread has finished parsing the client's id. */
#include "zeromq.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <uthash.h>
#include <utlist.h>
#include <zmq.h>

#include "monitor/base/clock.h"
#include "monitor/wire/endpoint.h"
#include "monitor/wire/zmtp.h"
#include "headroom.h"
#include "peers.h"
#include "refusal.h"
#include "server_log.h"

enum { ROUTER, EVENTS, ZAP, SOCKETS };

struct zeromq_link {
	UT_hash_handle hh; /* in zeromq->links, keyed by descriptor */
	int descriptor;    /* owned by libzmq */
	int held;          /* a duplicate of the descriptor, for shutdown(); or -1 */
	struct zeromq *zeromq;
	struct peer *peer;         /* NULL before admission and after zeromq_hang_up() */
	struct zeromq_link **list; /* the list that contains this link, or NULL */
	struct zeromq_link *prev, *next;
	/* Unwritten bytes of long frames, plus 1 while the link is open. At 0 the link is freed. */
	atomic_size_t backlog;
	size_t id_bytes; /* size of the routing id; 0 until the first message */
	unsigned char id[UINT8_MAX];
};

struct zeromq {
	void *context;
	void *sockets[SOCKETS];
	struct source sources[SOCKETS];
	struct zeromq_link *links;
	struct zeromq_link *new_links; /* accepted links that have no peer yet */
	struct zeromq_link *closing;   /* links to shut down */
	struct zap_request *arrived;   /* authentication requests for the next barrier (see top) */
	struct zap_request *held; /* those to answer when the current barrier's event arrives */
	int unbinding;            /* the listening socket whose close is awaited */
	bool barrier_passed;
	bool handshake_failed; /* the previous event was a failed handshake */
};

enum { TAKEN_AT_ONCE = 32 }; /* messages per call of zeromq_take() */
enum { LONG_FRAME_BYTES = 16 << 10 };

static const char zap_endpoint[] = "inproc://zeromq.zap.01";
static const char events_endpoint[] = "inproc://events";
/* Connecting here always fails, and libzmq's I/O thread then reports a retry event. That event
 * serves as a barrier: it proves that the thread has finished its earlier work. */
static const char barrier_endpoint[] = "ipc:///dev/null/barrier";

enum {
	HANDSHAKE_FAILURES = ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
	                     ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH,
	WATCHED_EVENTS = ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CONNECT_RETRIED |
	                 ZMQ_EVENT_CLOSED | ZMQ_EVENT_ACCEPT_FAILED | HANDSHAKE_FAILURES
};

/* The frames of a ZAP request at a ROUTER. The reply repeats those before ZAP_DOMAIN. */
enum {
	ZAP_ROUTE,
	ZAP_DELIMITER,
	ZAP_VERSION,
	ZAP_ID,
	ZAP_DOMAIN,
	ZAP_ADDRESS,
	ZAP_IDENTITY,
	ZAP_MECHANISM,
	ZAP_KEY
};
enum { PUBLIC_KEY_BYTES = 32 };

struct zap_request {
	struct zap_request *prev, *next;
	struct {
		size_t size_bytes;
		/* the key is the longest frame that we use */
		unsigned char bytes[PUBLIC_KEY_BYTES];
	} frames[ZAP_KEY + 1];
};

/* Append ${frame} to the input of ${peer} in ZMTP's encoding, as if read from a socket. */
static bool add_frame(struct peer *peer, zmq_msg_t *frame)
{
	struct dmonitor_bytes *in = &peer->stream.in;
	const size_t size_bytes = zmq_msg_size(frame);
	unsigned char head[ZMTP_HEAD_BYTES];

	if (!dmonitor_bytes_make_room(in, ZMTP_HEAD_BYTES + size_bytes))
		return false;
	dmonitor_bytes_put(in, head, zmtp_write_head(head, size_bytes, zmq_msg_more(frame)));
	dmonitor_bytes_put(in, zmq_msg_data(frame), size_bytes);
	return true;
}

/* Store the routing ${id} and the CURVE key of a link's first message. Returns false if the id is
 * longer than ZMTP allows. */
static bool identify(struct zeromq_link *link, const void *id, size_t id_bytes, zmq_msg_t *frame)
{
	const char *user = zmq_msg_gets(frame, "User-Id");

	if (id_bytes > sizeof(link->id))
		return false;
	link->id_bytes = id_bytes;
	memcpy(link->id, id, id_bytes);
	if (link->peer->key[0] == '\0' && user != NULL && user[0] != '\0' &&
	    strlen(user) < sizeof(link->peer->key)) {
		strcpy(link->peer->key, user);
		link->peer->admission.verdict =
		    ADMISSION_GRANTED; /* by its key, whatever its user */
	}
	return true;
}

/* Move one message to its peer's input, or discard it if its sender is not being served. Sets the
 * sender's ${descriptor}. Returns false if there is no message. */
static bool take_message(struct dmonitor_transport *transport, int *descriptor)
{
	void *router = transport->zeromq->sockets[ROUTER];
	unsigned char id[UINT8_MAX];
	const int id_bytes = zmq_recv(router, id, sizeof(id), ZMQ_DONTWAIT);
	struct zeromq_link *link;
	zmq_msg_t frame;

	if (id_bytes < 0)
		return false;
	zmq_msg_init(&frame);
	zmq_msg_recv(&frame, router, ZMQ_DONTWAIT); /* cannot fail: messages arrive whole */
	*descriptor = zmq_msg_get(&frame, ZMQ_SRCFD);
	HASH_FIND_INT(transport->zeromq->links, descriptor, link);
	struct peer *peer =
	    link == NULL || link->peer == NULL || link->peer->gone ? NULL : link->peer;
	const size_t before = peer == NULL ? 0 : stream_kept(&peer->stream);
	bool whole =
	    peer != NULL && (link->id_bytes != 0 || identify(link, id, (size_t)id_bytes, &frame));

	do
		whole = whole && add_frame(peer, &frame);
	while (zmq_msg_more(&frame) && zmq_msg_recv(&frame, router, ZMQ_DONTWAIT) >= 0);
	zmq_msg_close(&frame);
	if (peer == NULL)
		return true;
	transport->kept_bytes += stream_kept(&peer->stream) - before;
	if (whole && !peers_keeps_too_much(transport, peer))
		peers_wait_for_turn(transport, peer);
	else
		peers_let_go(transport, peer);
	return true;
}

/* Receive all remaining messages of ${link}. libzmq serves its connections round-robin, so the link
 * is drained once two full rounds have brought only messages of others. */
static void drain_link(struct dmonitor_transport *transport, const struct zeromq_link *link)
{
	const unsigned all = 2 * HASH_COUNT(transport->zeromq->links);
	unsigned from_others = 0;
	int events, descriptor;
	size_t size = sizeof(events);

	/* This makes a busy ROUTER update its set of readable connections. */
	zmq_getsockopt(transport->zeromq->sockets[ROUTER], ZMQ_EVENTS, &events, &size);
	while (from_others < all && take_message(transport, &descriptor))
		from_others = descriptor == link->descriptor ? 0 : from_others + 1;
}

/* Subtract from the backlog, and free ${link} at 0, when it is closed and has no queued frames. */
static void reduce_backlog(struct zeromq_link *link, size_t size_bytes)
{
	if (atomic_fetch_sub(&link->backlog, size_bytes) == size_bytes)
		free(link);
}

struct long_frame {
	struct zeromq_link *link;
	size_t size_bytes;
	unsigned char bytes[];
};

/* libzmq calls this, usually in its I/O thread, when it has written or dropped the frame. */
static void free_long_frame(void *bytes, void *hint)
{
	struct long_frame *frame = hint;

	(void)bytes;
	reduce_backlog(frame->link, frame->size_bytes);
	free(frame);
}

/* Send ${frame}. Only long frames are added to link->backlog. Short ones need no accounting,
 * because libzmq limits the number of queued messages. */
static void send_frame(struct zeromq_link *link, const struct zmtp_piece *frame)
{
	void *router = link->zeromq->sockets[ROUTER];
	const size_t size_bytes = frame->body_bytes;
	const int flags = ZMQ_DONTWAIT | (frame->more ? ZMQ_SNDMORE : 0);
	struct long_frame *copy =
	    size_bytes < LONG_FRAME_BYTES ? NULL : malloc(sizeof(*copy) + size_bytes);
	zmq_msg_t message;

	if (copy == NULL ||
	    zmq_msg_init_data(&message, copy->bytes, size_bytes, free_long_frame, copy) != 0) {
		free(copy);
		zmq_send(router, frame->body, size_bytes, flags);
		return;
	}
	copy->link = link;
	copy->size_bytes = size_bytes;
	memcpy(copy->bytes, frame->body, size_bytes);
	atomic_fetch_add(&link->backlog, size_bytes);
	if (zmq_msg_send(&message, router, flags) < 0)
		zmq_msg_close(&message);
}

size_t zeromq_backlog(const struct zeromq_link *link)
{
	return atomic_load(&link->backlog) - 1;
}

int zeromq_flush(struct stream *stream)
{
	struct dmonitor_bytes *out = &stream->out;
	struct zeromq_link *link = stream->zeromq;
	void *router = link->zeromq->sockets[ROUTER];
	bool first = true;

	while (dmonitor_bytes_size(out) > 0) {
		const struct zmtp_piece frame =
		    zmtp_cut(out->bytes + out->at, dmonitor_bytes_size(out), true, SIZE_MAX);

		/* Only sending the routing id can fail: the peer is gone, or its queue is full. */
		if (first &&
		    zmq_send(router, link->id, link->id_bytes, ZMQ_SNDMORE | ZMQ_DONTWAIT) < 0) {
			stream->ended = true;
			return EPIPE;
		}
		send_frame(link, &frame);
		out->at += frame.length;
		stream->written += frame.length;
		first = !frame.more;
		stream->unsent -= first;
	}
	dmonitor_bytes_forget(out);
	return 0;
}

static void move(struct zeromq_link *link, struct zeromq_link **list)
{
	if (link->list != NULL)
		DL_DELETE(*link->list, link);
	link->list = list;
	if (list != NULL)
		DL_APPEND(*list, link);
}

static void remove_link(struct zeromq_link *link)
{
	HASH_DEL(link->zeromq->links, link);
	move(link, NULL);
	if (link->held >= 0)
		close(link->held);
	reduce_backlog(link, 1);
}

static void add_link(struct zeromq *zeromq, int descriptor)
{
	struct zeromq_link *link = malloc(sizeof(*link));

	/* Without memory, the client is not served and will time out. */
	if (link == NULL)
		return;
	*link = (struct zeromq_link){
		.descriptor = descriptor, .held = -1, .zeromq = zeromq, .backlog = 1
	};
	HASH_ADD_INT(zeromq->links, descriptor, link);
	if (link->hh.tbl == NULL)
		free(link);
	else
		move(link, &zeromq->new_links);
}

static void end_link(struct dmonitor_transport *transport, struct zeromq_link *link)
{
	struct peer *peer = link->peer;

	if (peer != NULL) {
		drain_link(transport, link);
		peer->stream.zeromq = NULL;
		peer->stream.queues = -1;
		peer->stream.ended = true;
		peers_wait_for_turn(transport, peer);
	}
	remove_link(link);
}

static void note_connection(struct dmonitor_transport *transport, int descriptor, bool accepted)
{
	struct zeromq *zeromq = transport->zeromq;
	struct zeromq_link *link;

	HASH_FIND_INT(zeromq->links, &descriptor, link);
	/* If a peer's ZMTP is too old, libzmq closes the new connection without a failure event. */
	if (link != NULL && link->list == &zeromq->new_links && !zeromq->handshake_failed &&
	    !transport->suspended)
		refusal_log(REFUSAL_VERSION, -1);
	if (link != NULL)
		end_link(transport, link);
	if (accepted)
		add_link(zeromq, descriptor);
}

static void take_events(struct dmonitor_transport *transport)
{
	struct zeromq *zeromq = transport->zeromq;
	struct {
		uint16_t kind;
		uint32_t value;
	} __attribute__((packed)) event;

	while (zmq_recv(zeromq->sockets[EVENTS], &event, sizeof(event), ZMQ_DONTWAIT) >= 0) {
		/* Discard the second frame, which names the endpoint. */
		zmq_recv(zeromq->sockets[EVENTS], NULL, 0, ZMQ_DONTWAIT);
		if (event.kind == ZMQ_EVENT_ACCEPTED || event.kind == ZMQ_EVENT_DISCONNECTED)
			note_connection(transport, (int)event.value,
			                event.kind == ZMQ_EVENT_ACCEPTED);
		else if (event.kind == ZMQ_EVENT_CLOSED && (int)event.value == zeromq->unbinding)
			zeromq->unbinding = -1;
		else if (event.kind == ZMQ_EVENT_ACCEPT_FAILED &&
		         (event.value == EMFILE || event.value == ENFILE))
			refusal_log(REFUSAL_DESCRIPTORS, -1);
		else if (event.kind == ZMQ_EVENT_CONNECT_RETRIED)
			zeromq->barrier_passed = true;
		else if (event.kind == ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL &&
		         event.value == ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH)
			refusal_log(REFUSAL_MECHANISM, -1);
		zeromq->handshake_failed = (event.kind & HANDSHAKE_FAILURES) != 0;
	}
}

void zeromq_hang_up(struct zeromq_link *link)
{
	link->peer = NULL;
	link->held = dup(link->descriptor);
	move(link, &link->zeromq->closing);
}

/* libzmq cannot close a single connection, so call shutdown() on its socket. Call take_events()
 * first, to drop the links that libzmq has already closed. Their descriptor numbers may have been
 * reused, and we would shut down another client's connection. */
static void shut_down_closing(struct zeromq *zeromq)
{
	struct zeromq_link *link, *next;

	DL_FOREACH_SAFE (zeromq->closing, link, next) {
		shutdown(link->held, SHUT_RDWR);
		close(link->held);
		link->held = -1;
		move(link, NULL);
	}
}

void zeromq_shut_down(struct dmonitor_transport *transport, struct zeromq_link *link)
{
	link->held = dup(link->descriptor);
	move(link, &link->zeromq->closing);
	take_events(transport);
	shut_down_closing(transport->zeromq);
}

/* Create a peer for each new link, first discarding messages from any earlier connection with the
 * same descriptor. At the connection limit, a new peer can displace another. So this runs only when
 * a handshake reaches authentication (ZAP), and not on every TCP accept. */
static void add_peers(struct dmonitor_transport *transport)
{
	struct zeromq_link *link, *next;

	DL_FOREACH_SAFE (transport->zeromq->new_links, link, next) {
		drain_link(transport, link);
		move(link, NULL);
		link->peer =
		    peers_add(transport, link->descriptor, link, NULL, dmonitor_clock_now_ns());
		if (link->peer == NULL)
			zeromq_hang_up(link);
	}
}

static bool read_request(void *zap, struct zap_request *request)
{
	int more = 1;

	memset(request, 0, sizeof(*request));
	for (int i = 0; more && i <= ZAP_KEY; i++) {
		const int size =
		    zmq_recv(zap, request->frames[i].bytes, PUBLIC_KEY_BYTES, ZMQ_DONTWAIT);

		if (size < 0)
			return false;
		request->frames[i].size_bytes =
		    size < PUBLIC_KEY_BYTES ? (size_t)size : PUBLIC_KEY_BYTES;
		zmq_getsockopt(zap, ZMQ_RCVMORE, &more, &(size_t){ sizeof(more) });
	}
	return true;
}

static bool has_key(const struct zap_request *request)
{
	return request->frames[ZAP_KEY].size_bytes == PUBLIC_KEY_BYTES;
}

/* Reply to a ZAP (authentication) ${request}: admit a peer that needs no key, or whose key is in
 * the key file. A refusal must have no user id or metadata (RFC 27). */
static void reply_to(struct dmonitor_transport *transport, const struct zap_request *request)
{
	static const char no_identity[] = "\x08Identity\0\0\0\0";
	void *zap = transport->zeromq->sockets[ZAP];
	char key[KEY_TEXT_BYTES] = "";
	bool admitted = true;

	if (has_key(request)) {
		zmq_z85_encode(key, request->frames[ZAP_KEY].bytes, PUBLIC_KEY_BYTES);
		admitted =
		    transport->keys != NULL && dmonitor_keys_find(transport->keys, key) != NULL;
	}
	if (!admitted)
		server_log(LOG_WARNS, "connection refused: client key %s is not in the key file",
		           key);
	take_events(transport);
	add_peers(transport);
	for (int i = 0; i < ZAP_DOMAIN; i++)
		zmq_send(zap, request->frames[i].bytes, request->frames[i].size_bytes, ZMQ_SNDMORE);
	zmq_send(zap, admitted ? "200" : "400", 3, ZMQ_SNDMORE);
	zmq_send(zap, "", 0, ZMQ_SNDMORE);
	zmq_send(zap, key, admitted ? strlen(key) : 0, ZMQ_SNDMORE);
	zmq_send(zap, no_identity, admitted ? sizeof(no_identity) - 1 : 0, 0);
}

/* Reply to ZAP requests. CURVE requests first wait for a barrier; see the top of this file. */
static void serve_zap(struct dmonitor_transport *transport)
{
	struct zeromq *zeromq = transport->zeromq;
	struct zap_request request, *stored, *next;

	if (zeromq->barrier_passed) {
		zeromq->barrier_passed = false;
		zmq_disconnect(zeromq->sockets[ROUTER], barrier_endpoint);
		DL_FOREACH_SAFE (zeromq->held, stored, next) {
			reply_to(transport, stored);
			free(stored);
		}
		zeromq->held = NULL;
	}
	while (read_request(zeromq->sockets[ZAP], &request)) {
		stored = has_key(&request) ? malloc(sizeof(*stored)) : NULL;
		if (stored == NULL) {
			reply_to(transport, &request);
			continue;
		}
		*stored = request;
		DL_APPEND(zeromq->arrived, stored);
	}
	if (zeromq->held != NULL || zeromq->arrived == NULL)
		return;
	zeromq->held = zeromq->arrived;
	zeromq->arrived = NULL;
	zeromq->barrier_passed = zmq_connect(zeromq->sockets[ROUTER], barrier_endpoint) != 0;
}

bool zeromq_take(struct dmonitor_transport *transport)
{
	int left = TAKEN_AT_ONCE, descriptor;

	if (transport->zeromq == NULL)
		return false;
	serve_zap(transport);
	take_events(transport);
	shut_down_closing(transport->zeromq);
	while (left > 0 && take_message(transport, &descriptor))
		left--;
	return left == 0 || transport->zeromq->barrier_passed;
}

/* ----- Opening and closing ----- */

static bool set_option(void *socket, int option, int value)
{
	return zmq_setsockopt(socket, option, &value, sizeof(value)) == 0;
}

static bool configure(void *const sockets[SOCKETS])
{
	const int64_t frame_bytes = DMONITOR_FRAME_BYTES;
	void *router = sockets[ROUTER];

	return set_option(router, ZMQ_LINGER, 500) && set_option(router, ZMQ_ROUTER_MANDATORY, 1) &&
	       set_option(router, ZMQ_HANDSHAKE_IVL, 2000) &&
	       /* Our connects to barrier_endpoint are meant to fail: do not queue or retry. */
	       set_option(router, ZMQ_IMMEDIATE, 1) &&
	       set_option(router, ZMQ_RECONNECT_IVL, 24 * 3600 * 1000) &&
	       zmq_setsockopt(router, ZMQ_MAXMSGSIZE, &frame_bytes, sizeof(frame_bytes)) == 0 &&
	       /* Without a domain, libzmq sends no ZAP request for a client without a key. */
	       zmq_setsockopt(router, ZMQ_ZAP_DOMAIN, "dmonitor", 8) == 0 &&
	       zmq_socket_monitor(router, events_endpoint, WATCHED_EVENTS) == 0 &&
	       /* An unlimited queue loses no event, and never blocks libzmq's thread. */
	       set_option(sockets[EVENTS], ZMQ_RCVHWM, 0) &&
	       zmq_connect(sockets[EVENTS], events_endpoint) == 0 &&
	       zmq_bind(sockets[ZAP], zap_endpoint) == 0;
}

/* Create libzmq's context and sockets, and add them to epoll. Sets errno on failure. */
static bool open_zeromq(struct dmonitor_transport *transport)
{
	static const int types[SOCKETS] = { ZMQ_ROUTER, ZMQ_PAIR, ZMQ_ROUTER };
	struct zeromq *zeromq = transport->zeromq = calloc(1, sizeof(*zeromq));

	headroom_share_with_zeromq();
	if (zeromq == NULL || (zeromq->context = zmq_ctx_new()) == NULL)
		return false;
	for (int i = 0; i < SOCKETS; i++) {
		struct source *source = &zeromq->sources[i];

		source->kind = SOURCE_ZEROMQ;
		zeromq->sockets[i] = zmq_socket(zeromq->context, types[i]);
		if (zeromq->sockets[i] == NULL ||
		    zmq_getsockopt(zeromq->sockets[i], ZMQ_FD, &source->descriptor,
		                   &(size_t){ sizeof(int) }) != 0 ||
		    peers_watch(transport, source, EPOLL_CTL_ADD, EPOLLIN) != 0)
			return false;
	}
	return configure(zeromq->sockets);
}

int zeromq_listen(struct dmonitor_transport *transport, int descriptor, const char *endpoint,
                  char name[ZEROMQ_NAME_BYTES])
{
	const bool encrypted = endpoint_is_encrypted(endpoint);

	if (encrypted && transport->keys == NULL)
		return EACCES;
	if (transport->zeromq == NULL && !open_zeromq(transport))
		return errno;
	void *router = transport->zeromq->sockets[ROUTER];

	/* These options apply to the endpoint that is bound next. */
	if (!set_option(router, ZMQ_CURVE_SERVER, encrypted) ||
	    (encrypted && zmq_setsockopt(router, ZMQ_CURVE_SECRETKEY, transport->keys->secret,
	                                 KEY_TEXT_BYTES) != 0) ||
	    !set_option(router, ZMQ_USE_FD, descriptor) ||
	    zmq_bind(router, endpoint_over_zeromq(endpoint)) != 0)
		return errno;
	zmq_getsockopt(router, ZMQ_LAST_ENDPOINT, name, &(size_t){ ZEROMQ_NAME_BYTES });
	return 0;
}

/* libzmq closes the listener's connections without reporting them, so end the links here. */
bool zeromq_unbind(struct dmonitor_transport *transport, int descriptor, const char *name)
{
	struct zeromq *zeromq = transport->zeromq;
	zmq_pollitem_t events = { .socket = zeromq->sockets[EVENTS], .events = ZMQ_POLLIN };
	struct zeromq_link *link, *next;

	take_events(transport);
	if (zmq_unbind(zeromq->sockets[ROUTER], name) != 0)
		return false;
	for (zeromq->unbinding = descriptor; zeromq->unbinding >= 0; take_events(transport))
		zmq_poll(&events, 1, -1);
	HASH_ITER (hh, zeromq->links, link, next)
		end_link(transport, link);
	return true;
}

void zeromq_free(struct zeromq **address)
{
	struct zeromq *zeromq = *address;
	struct zeromq_link *link, *next;
	struct zap_request *request, *later;

	*address = NULL;
	if (zeromq == NULL)
		return;
	HASH_ITER (hh, zeromq->links, link, next)
		remove_link(link);
	DL_CONCAT(zeromq->held, zeromq->arrived);
	DL_FOREACH_SAFE (zeromq->held, request, later)
		free(request);
	/* Stop the socket monitor first, or libzmq's thread would block on an unread event. */
	if (zeromq->sockets[ROUTER] != NULL)
		zmq_socket_monitor(zeromq->sockets[ROUTER], NULL, 0);
	for (int i = 0; i < SOCKETS; i++)
		if (zeromq->sockets[i] != NULL)
			zmq_close(zeromq->sockets[i]);
	if (zeromq->context != NULL)
		zmq_ctx_term(zeromq->context);
	free(zeromq);
}
