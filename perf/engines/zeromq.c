/*
 * zeromq.c: REQ/REP ping-pong over libzmq, a reference for the cost of messaging: a put, a
 * get and an enter are one round trip each, of as many bytes as an item has. No lock is taken and
 * no item moves, so there is nothing to audit.
 */
#include "engines.h"

#include <errno.h>
#include <stdlib.h>

#include <zmq.h>

#include "monitor/client/zeromq_socket.h"
#include "monitor/base/sentence.h"
#include "specimen.h"

struct zeromq_connection {
	void *context;
	void *socket;
	size_t size_bytes;
	unsigned char *item;
};

static int round_trip(struct zeromq_connection *zeromq, const void *sent, void *got, size_t bytes)
{
	if (zmq_send(zeromq->socket, sent, bytes, 0) < 0)
		return zmq_errno();
	int length = zmq_recv(zeromq->socket, got, bytes, 0);
	if (length < 0)
		return zmq_errno();
	return (size_t)length == bytes ? 0 : EPROTO;
}

static int zeromq_close(void *connection)
{
	struct zeromq_connection *zeromq = connection;
	if (zeromq->socket != NULL)
		zmq_close(zeromq->socket);
	if (zeromq->context != NULL)
		zmq_ctx_term(zeromq->context);
	free(zeromq->item);
	free(zeromq);
	return 0;
}

static int zeromq_open(const struct engine_setup *setup, void **connection)
{
	struct zeromq_connection *zeromq = calloc(1, sizeof(struct zeromq_connection));
	*connection = zeromq;
	if (zeromq == NULL)
		return ENOMEM;
	int failure = specimen_new(setup, &zeromq->item, &zeromq->size_bytes);
	if (failure != 0)
		return failure;
	zeromq->context = zmq_ctx_new();
	zeromq->socket = zeromq->context != NULL ? zmq_socket(zeromq->context, ZMQ_REQ) : NULL;
	failure = zeromq->socket == NULL
	              ? zmq_errno()
	              : dmonitor_zeromq_connect_all(zeromq->socket, setup->endpoint);
	if (failure != 0) {
		sentence(setup->error, setup->error_bytes, "cannot connect to %s: %s",
		         setup->endpoint, zmq_strerror(failure));
		return failure;
	}
	failure = round_trip(zeromq, zeromq->item, zeromq->item, zeromq->size_bytes);
	if (failure != 0)
		sentence(setup->error, setup->error_bytes,
		         "no reply from the echo server at %s: %s", setup->endpoint,
		         zmq_strerror(failure));
	return failure;
}

static int zeromq_put(void *connection, const void *item, size_t size_bytes)
{
	struct zeromq_connection *zeromq = connection;
	return round_trip(zeromq, item, zeromq->item, size_bytes);
}

static int zeromq_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct zeromq_connection *zeromq = connection;
	if (zeromq->size_bytes > room_bytes)
		return EMSGSIZE;
	*size_bytes = zeromq->size_bytes;
	return round_trip(zeromq, zeromq->item, item, zeromq->size_bytes);
}

static int zeromq_enter(void *connection, size_t monitor)
{
	struct zeromq_connection *zeromq = connection;
	(void)monitor;
	return round_trip(zeromq, zeromq->item, zeromq->item, zeromq->size_bytes);
}

const struct engine engine_zeromq = {
	.name = "zeromq",
	.help = "one libzmq round trip to an echo server per put, get and enter, with no locking; "
	        "a reference for the cost of messaging",
	.needs_server = true,
	.server = "echo_server",
	.promises = { .machines = true },
	.open = zeromq_open,
	.put = zeromq_put,
	.get = zeromq_get,
	.token = engine_no_token,
	.look = engine_no_look,
	.enter = zeromq_enter,
	.exit = engine_no_step,
	.owner_token = engine_no_owner_token,
	.close = zeromq_close,
};
