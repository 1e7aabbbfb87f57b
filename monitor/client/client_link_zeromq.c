/* client_link_zeromq.c: a connection over libzmq: a DEALER socket that never reconnects, and a
 * socket monitor that reports the state of the connection. */
#include "client_link.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zmq.h>

#include "monitor/base/clock.h"
#include "monitor/wire/socket_address.h"
#include "zeromq_socket.h"

struct zeromq {
	struct dmonitor_link link;
	struct dmonitor_address *where;
	void *context;
	void *socket;
	void *events; /* receives the socket monitor's events */
	int socket_fd;
	int events_fd;
	int connection_fd;  /* libzmq closes this descriptor when the connection ends */
	int64_t started_ns; /* when we began to connect */
	int64_t checked_ns; /* when the events were last read */
	bool opened;        /* the handshake has succeeded */
	bool just_opened;   /* receive() has yet to report that sending is possible */
	bool ended;
	zmq_msg_t *values;             /* the value frames of the current reply */
	struct dmonitor_frame *frames; /* pointers into values, for the decoder */
	size_t value_room;
};

/* ZMQ_IMMEDIATE prevents queueing for an unreachable server. libzmq must not reconnect, because the
 * library chooses each connection's first message. The send queue needs no limit, because the
 * number of monitors that the session owns bounds it. */
static int set_options(void *socket)
{
	static const struct {
		int option;
		int value;
	} options[] = {
		{ ZMQ_LINGER, 0 },           { ZMQ_IMMEDIATE, 1 },
		{ ZMQ_RECONNECT_IVL, -1 },   { ZMQ_SNDHWM, 0 },
		{ ZMQ_RCVHWM, 100 },         { ZMQ_CONNECT_TIMEOUT, 5000 },
		{ ZMQ_HANDSHAKE_IVL, 5000 }, { ZMQ_TCP_KEEPALIVE, 1 },
	};
	const int64_t frame_bytes = DMONITOR_FRAME_BYTES;

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		if (zmq_setsockopt(socket, options[i].option, &options[i].value,
		                   sizeof(options[i].value)) != 0)
			return zmq_errno();
	return zmq_setsockopt(socket, ZMQ_MAXMSGSIZE, &frame_bytes, sizeof(frame_bytes)) == 0
	           ? 0
	           : zmq_errno();
}

enum {
	EVENTS = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_CLOSED |
	         ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
	         ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL
};

static int open_events(struct zeromq *zeromq, uint64_t number)
{
	char endpoint[64];
	const int linger = 0;

	snprintf(endpoint, sizeof(endpoint), "inproc://dmonitor-link-%" PRIu64, number);
	if (zmq_socket_monitor(zeromq->socket, endpoint, EVENTS) != 0)
		return zmq_errno();
	zeromq->events = zmq_socket(zeromq->context, ZMQ_PAIR);
	if (zeromq->events == NULL ||
	    zmq_setsockopt(zeromq->events, ZMQ_LINGER, &linger, sizeof(linger)) != 0 ||
	    zmq_connect(zeromq->events, endpoint) != 0)
		return zmq_errno();
	return 0;
}

static void handle_event(struct zeromq *zeromq, uint16_t event, uint32_t value)
{
	/* A server hangs up on a wrong key at once, but after 2 s if its loop is blocked. */
	const bool late = zeromq->checked_ns - zeromq->started_ns > 1900 * DMONITOR_NS_PER_MS;

	if (event == ZMQ_EVENT_CONNECTED) {
		zeromq->connection_fd = (int)value;
		return;
	}
	/* A handshake that fails without detail may mean a security mismatch or a server exit. */
	if (event == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH)
		dmonitor_address_failed(zeromq->where, EKEYREJECTED);
	else if (event == ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL)
		dmonitor_address_failed(zeromq->where, EPROTONOSUPPORT);
	else if (event == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL)
		dmonitor_address_failed(zeromq->where, late ? ETIMEDOUT : ENOKEY);
	else if (event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED)
		dmonitor_address_reached(zeromq->where);
	zeromq->just_opened = event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED;
	zeromq->opened = zeromq->opened || zeromq->just_opened;
	zeromq->ended = zeromq->ended || !zeromq->just_opened;
}

/* Handle all socket monitor events. ZMQ_FD is edge-triggered, so none may be left unread. */
static void read_events(struct zeromq *zeromq)
{
	uint16_t event;
	uint32_t value;
	zmq_msg_t frame;

	zeromq->checked_ns = dmonitor_clock_now_ns();
	zmq_msg_init(&frame);
	while (zmq_msg_recv(&frame, zeromq->events, ZMQ_DONTWAIT) >= 0) {
		/* The first of an event's two frames holds its type and its value. */
		if (zmq_msg_more(&frame) && zmq_msg_size(&frame) >= sizeof(event) + sizeof(value)) {
			memcpy(&event, zmq_msg_data(&frame), sizeof(event));
			memcpy(&value, (char *)zmq_msg_data(&frame) + sizeof(event), sizeof(value));
			handle_event(zeromq, event, value);
		}
	}
	zmq_msg_close(&frame);
}

static void close_zeromq(struct dmonitor_link *link)
{
	struct zeromq *zeromq = (struct zeromq *)link;

	/* Stop the monitor first, or libzmq's thread would block on an unread event. These calls
	 * fail harmlessly with ENOTSOCK if a socket was not created. */
	zmq_socket_monitor(zeromq->socket, NULL, 0);
	zmq_close(zeromq->events);
	zmq_close(zeromq->socket);
	dmonitor_context_release(zeromq->context);
	free(zeromq->values);
	free(zeromq->frames);
	free(zeromq);
}

static int open_zeromq(struct dmonitor_address *where, struct dmonitor_link **link)
{
	struct zeromq *made = calloc(1, sizeof(*made));
	uint64_t number;
	int result;

	if (made == NULL)
		return ENOMEM;
	made->link.way = &dmonitor_way_zeromq;
	made->where = where;
	made->started_ns = dmonitor_clock_now_ns();
	made->connection_fd = made->socket_fd = made->events_fd = -1;
	if ((result = dmonitor_context_acquire(&made->context, &number)) != 0) {
		free(made);
		return result;
	}
	made->socket = zmq_socket(made->context, ZMQ_DEALER);
	result = made->socket == NULL ? zmq_errno() : set_options(made->socket);
	if (result == 0)
		result = dmonitor_zeromq_set_keys(made->socket, dmonitor_address_keys(where));
	if (result == 0)
		result = open_events(made, number);
	if (result == 0)
		result = dmonitor_zeromq_connect_one(made->socket, where);
	made->ended = result == EAGAIN;
	if (result != 0 && !made->ended) {
		close_zeromq(&made->link);
		return result;
	}
	zmq_getsockopt(made->socket, ZMQ_FD, &made->socket_fd, &(size_t){ sizeof(int) });
	zmq_getsockopt(made->events, ZMQ_FD, &made->events_fd, &(size_t){ sizeof(int) });
	read_events(made);
	*link = &made->link;
	return 0;
}

static bool is_open(const struct dmonitor_link *link)
{
	const struct zeromq *zeromq = (const struct zeromq *)link;

	return zeromq->opened && !zeromq->ended;
}

static bool has_ended(struct dmonitor_link *link)
{
	read_events((struct zeromq *)link);
	return ((struct zeromq *)link)->ended;
}

/* Store the socket's addresses in ${ends}. libzmq's thread may close the descriptor at any time,
 * and another file may reuse its number. libzmq reports the disconnect before closing, so duplicate
 * the descriptor: if no disconnect is reported by then, the copy is the right socket. */
static void address(struct dmonitor_link *link, struct dmonitor_ends *ends)
{
	const struct zeromq *zeromq = (struct zeromq *)link;
	const int copy = has_ended(link) ? -1 : fcntl(zeromq->connection_fd, F_DUPFD_CLOEXEC, 0);
	const int ours = has_ended(link) ? -1 : copy;

	if (ours >= 0 && strncmp(dmonitor_address_of_zeromq(zeromq->where), "ipc:", 4) == 0)
		dmonitor_socket_autobind(ours);
	dmonitor_socket_ends(ours, ends);
	if (copy >= 0)
		close(copy);
}

static int event_fd(const struct dmonitor_link *link, short *events)
{
	const struct zeromq *zeromq = (const struct zeromq *)link;

	*events = POLLIN;
	return zeromq->ended ? -1 : zeromq->events_fd;
}

static int send_zeromq(struct dmonitor_link *link, const char *text,
                       const struct dmonitor_variable *variables)
{
	struct zeromq *zeromq = (struct zeromq *)link;
	const struct dmonitor_variable *value = dmonitor_variable_set(variables);

	if (zmq_send(zeromq->socket, "", 0, ZMQ_SNDMORE | ZMQ_DONTWAIT) < 0)
		return EAGAIN;
	/* Once libzmq has accepted the first frame, it accepts the others without blocking. */
	if (zmq_send(zeromq->socket, text, strlen(text), value != NULL ? ZMQ_SNDMORE : 0) < 0)
		return EAGAIN;
	while (value != NULL) {
		const struct dmonitor_variable *next = dmonitor_variable_set(value->next);

		if (zmq_send(zeromq->socket, value->bytes, value->size_bytes,
		             next != NULL ? ZMQ_SNDMORE : 0) < 0)
			return EAGAIN;
		value = next;
	}
	return 0;
}

static bool make_room(struct zeromq *zeromq, size_t count)
{
	const size_t room = zeromq->value_room * 2 + 4;
	struct dmonitor_frame *frames;
	zmq_msg_t *values;

	if (count < zeromq->value_room)
		return true;
	frames = realloc(zeromq->frames, room * sizeof(*frames));
	if (frames == NULL)
		return false;
	zeromq->frames = frames;
	values = malloc(room * sizeof(*values));
	if (values == NULL)
		return false;
	for (size_t i = 0; i < count; i++) {
		zmq_msg_init(&values[i]);
		zmq_msg_move(&values[i], &zeromq->values[i]);
	}
	free(zeromq->values);
	zeromq->values = values;
	zeromq->value_room = room;
	return true;
}

/* Receive the value frames after an envelope, and ${count} them. On ENOMEM, discard the rest. */
static int take_values(struct zeromq *zeromq, bool more, size_t *count)
{
	zmq_msg_t frame;
	int result = 0;

	while (more) {
		zmq_msg_init(&frame);
		/* libzmq delivers all frames of a message together. */
		if (zmq_msg_recv(&frame, zeromq->socket, ZMQ_DONTWAIT) < 0)
			return EPROTO;
		more = zmq_msg_more(&frame);
		if (result == 0 && !make_room(zeromq, *count))
			result = ENOMEM;
		if (result == 0) {
			zmq_msg_init(&zeromq->values[*count]);
			zmq_msg_move(&zeromq->values[(*count)++], &frame);
		}
		zmq_msg_close(&frame);
	}
	return result;
}

static int take_reply(struct zeromq *zeromq, struct dmonitor_reply *reply)
{
	zmq_msg_t envelope;
	size_t count = 0;
	int result;

	/* Skip the empty delimiter frame: the second receive overwrites it with the envelope. */
	zmq_msg_init(&envelope);
	if (zmq_msg_recv(&envelope, zeromq->socket, ZMQ_DONTWAIT) < 0)
		return EAGAIN;
	if (!zmq_msg_more(&envelope) || zmq_msg_recv(&envelope, zeromq->socket, ZMQ_DONTWAIT) < 0)
		result = EPROTO;
	else
		result = take_values(zeromq, zmq_msg_more(&envelope), &count);
	/* Take the pointers only now, because make_room() moves the values. */
	for (size_t i = 0; i < count; i++)
		zeromq->frames[i] = (struct dmonitor_frame){ zmq_msg_data(&zeromq->values[i]),
			                                     zmq_msg_size(&zeromq->values[i]) };
	if (result == 0)
		result = dmonitor_link_decode(
		    &zeromq->link,
		    (struct dmonitor_frame){ zmq_msg_data(&envelope), zmq_msg_size(&envelope) },
		    zeromq->frames, count, reply);
	while (count > 0)
		zmq_msg_close(&zeromq->values[--count]);
	zmq_msg_close(&envelope);
	return result;
}

static bool is_alive(struct zeromq *zeromq)
{
	if (dmonitor_clock_now_ns() - zeromq->checked_ns > DMONITOR_TRUSTED_NS)
		read_events(zeromq);
	return !zeromq->ended;
}

static int receive(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
                   struct dmonitor_reply *reply)
{
	struct zeromq *zeromq = (struct zeromq *)link;
	struct pollfd fds[2] = { { .fd = zeromq->socket_fd, .events = POLLIN },
		                 { .fd = zeromq->events_fd, .events = POLLIN } };

	for (;;) {
		const int result = take_reply(zeromq, reply);
		int ready;

		if (result != EAGAIN && is_alive(zeromq))
			return result;
		if (result == 0)
			dmonitor_reply_fini(reply);
		if (zeromq->ended)
			return ENOTCONN;
		if (zeromq->just_opened) {
			zeromq->just_opened = false;
			return EAGAIN;
		}
		ready = dmonitor_poll_until(fds, 2, due_ns, signals);
		if (ready < 0)
			return EINTR;
		if (fds[1].revents != 0)
			read_events(zeromq);
		else if (ready == 0)
			return EAGAIN;
	}
}

const struct dmonitor_way dmonitor_way_zeromq = { .open = open_zeromq,
	                                          .close = close_zeromq,
	                                          .send = send_zeromq,
	                                          .receive = receive,
	                                          .is_open = is_open,
	                                          .has_ended = has_ended,
	                                          .address = address,
	                                          .event_fd = event_fd };
