/*
 * zookeeper.c: Apache ZooKeeper, after its documented recipes. Who wants a lock makes a numbered
 * node that ends with its session, and watches only the one before it. Items are numbered nodes,
 * too.
 */
#include "perf/engines/engines.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "perf/engines/dial.h"
#include "zookeeper_internal.h"

static int zookeeper_disconnect(void *connection)
{
	struct zookeeper_connection *own = connection;
	int code = own->session != NULL ? zookeeper_close(own->session) : ZOK;
	sem_destroy(&own->answered);
	sem_destroy(&own->changed);
	free(own);
	return code == ZOK ? 0 : ECONNRESET;
}

/* A server that has reached maxClientCnxns closes a connection before the client has spoken. */
static bool rejects_connections(const char *endpoint)
{
	struct pollfd closed = { .events = POLLIN };
	char byte;
	if (dial(endpoint, &closed.fd) != 0)
		return false;
	const bool rejects = poll(&closed, 1, 1000) == 1 && read(closed.fd, &byte, 1) <= 0;
	close(closed.fd);
	return rejects;
}

/* Returns ENOTSUP, with the cause, if the run exceeds a limit of the server; else ${failure}. */
static int check_limits(const struct engine_setup *setup, struct zookeeper_connection *own,
                        int failure)
{
	const struct factors *factors = setup->factors;
	const int granted_ms = failure == 0 ? zoo_recv_timeout(own->session) : 0;
	char cause[KEYS_TEXT_BYTES];
	if (failure == EACCES)
		sentence(cause, sizeof(cause),
		         "requires authentication, which this engine does not support; select a "
		         "node that anyone may write to with server = tcp://HOST:PORT/PATH");
	else if (failure == ECONNRESET && strcmp(setup->endpoint, factors->server) == 0 &&
	         rejects_connections(setup->endpoint))
		sentence(cause, sizeof(cause),
		         "accepts no more connections; use fewer workers or raise maxClientCnxns");
	else if (failure != 0)
		return failure;
	else if (granted_ms != factors->lease_ns / DMONITOR_NS_PER_MS)
		sentence(cause, sizeof(cause),
		         "limits the session timeout; set lease = %d ms, or change "
		         "minSessionTimeout or maxSessionTimeout",
		         granted_ms);
	else if (own->capacity > 0 && !engine_is_private(setup) &&
	         zookeeper_create(own, &own->items, (size_t)factors->payload_bytes + 1) ==
	             ECONNRESET)
		sentence(cause, sizeof(cause),
		         "drops requests with items of this size; reduce payload or raise "
		         "jute.maxbuffer");
	else
		return 0;
	sentence(setup->error, setup->error_bytes, "ZooKeeper %s", cause);
	return ENOTSUP;
}

static int create_folder(struct zookeeper_connection *own, const struct zookeeper_folder *folder)
{
	return zookeeper_create(own, folder, 0);
}

/* Open a session, whose timeout is the lease, and ${visit} each folder of the setup. The caller
 * closes *${connection} in any case. */
static int open_session(const struct engine_setup *setup, void **connection,
                        int (*visit)(struct zookeeper_connection *,
                                     const struct zookeeper_folder *))
{
	const struct engine_monitors *asked = &setup->monitors;
	const size_t lines = engine_place_count(setup);
	const char *address = setup->endpoint + strlen(ZOOKEEPER_TCP);
	struct zookeeper_connection *own = calloc(1, sizeof(*own) + lines * sizeof(own->lines[0]));
	*connection = own;
	if (own == NULL)
		return ENOMEM;
	sem_init(&own->answered, 0, 0);
	sem_init(&own->changed, 0, 0);
	own->error = setup->error;
	own->error_bytes = setup->error_bytes;
	zoo_set_debug_level((ZooLogLevel)0); /* else the client writes to stderr */
	/* The client library takes IPv6 addresses only without their brackets. */
	char hosts[KEYS_TEXT_BYTES] = "";
	for (size_t length = 0; *address != '\0' && length < sizeof(hosts) - 1; address++)
		if (*address != '[' && *address != ']')
			hosts[length++] = *address;
	own->session =
	    zookeeper_init(hosts, NULL, (int)(setup->factors->lease_ns / DMONITOR_NS_PER_MS), NULL,
	                   NULL, ZOO_NO_LOG_CLIENTENV);
	int failure = own->session == NULL ? errno : 0;
	if (failure == 0 && asked->step == 0) {
		own->capacity = setup->factors->capacity;
		zookeeper_folder_name(&own->items, setup->buffer_name, "items", 0);
		failure = visit(own, &own->items);
	}
	for (size_t i = 0; i < lines && failure == 0; i++) {
		zookeeper_folder_name(&own->lines[i], setup->buffer_name, "line",
		                      asked->first + i * asked->step);
		failure = visit(own, &own->lines[i]);
	}
	return failure;
}

static int zookeeper_open(const struct engine_setup *setup, void **connection)
{
	int failure = open_session(setup, connection, create_folder);
	if (failure != 0 && failure != EIO)
		sentence(setup->error, setup->error_bytes,
		         "cannot open a ZooKeeper session at %s: %s", setup->endpoint,
		         failure == ENOENT ? "no such host or node" : strerror(failure));
	return check_limits(setup, *connection, failure);
}

static int zookeeper_remove(const struct engine_setup *setup)
{
	void *opened;
	const int failure = open_session(setup, &opened, zookeeper_folder_remove);
	engine_close(&engine_zookeeper, &opened);
	return failure;
}

/* Stand in ${line} until nobody is before this worker. Whoever comes later stands behind it, so
 * when the only one before it has gone there is no need to look again. */
static int stand(struct zookeeper_connection *own, struct zookeeper_folder *line)
{
	int failure = zookeeper_lost(own);
	if (failure != 0)
		return failure;
	zookeeper_batch_begin(own);
	zookeeper_ask_child(own, line, ZOO_EPHEMERAL, "", 0);
	zookeeper_ask_line(own, line);
	failure = zookeeper_batch_end(own);
	while (failure == 0 && own->before > 0) {
		failure = zookeeper_await_end(own, line, own->next);
		if (failure != 0 || own->before == 1)
			break;
		zookeeper_batch_begin(own);
		zookeeper_ask_line(own, line);
		failure = zookeeper_batch_end(own);
	}
	return failure;
}

static int zookeeper_enter(void *connection, size_t monitor)
{
	struct zookeeper_connection *own = connection;
	return stand(own, &own->lines[monitor]);
}

static int zookeeper_exit(void *connection, size_t monitor)
{
	struct zookeeper_connection *own = connection;
	int failure = zookeeper_leave(own, &own->lines[monitor]);
	return failure == ENOENT ? ESTALE : failure;
}

static uint64_t zookeeper_owner_token(void *connection, size_t monitor)
{
	struct zookeeper_connection *own = connection;
	return (uint64_t)own->lines[monitor].own + 1;
}

/* An item's node is its producer's place in the queue as well. It is in the buffer when fewer than
 * ${capacity} are before it; until then its producer waits, for one node only. */
static int zookeeper_put(void *connection, const void *item, size_t size_bytes)
{
	struct zookeeper_connection *own = connection;
	int failure = zookeeper_lost(own);
	if (failure != 0)
		return failure;
	zookeeper_batch_begin(own);
	zookeeper_ask_child(own, &own->items, ZOO_PERSISTENT, item, size_bytes);
	zookeeper_ask_items(own);
	failure = zookeeper_batch_end(own);
	if (failure != 0 || own->items.own - own->taken < own->capacity)
		return failure;
	return zookeeper_await_end(own, &own->items, own->items.own - own->capacity);
}

static int zookeeper_look(void *connection)
{
	struct zookeeper_connection *own = connection;
	zookeeper_batch_begin(own);
	zookeeper_ask_items(own);
	return zookeeper_batch_end(own);
}

/* ENOENT: there is no item, or somebody else was faster. */
static int take(struct zookeeper_connection *own, const struct zookeeper_folder *line)
{
	if (own->there == 0)
		return ENOENT;
	zookeeper_batch_begin(own);
	zookeeper_ask_first(own, line);
	return zookeeper_batch_end(own);
}

/* Have an item to take, as the first in line. */
static int await_item(struct zookeeper_connection *own)
{
	int failure = zookeeper_look(own);
	if (failure != 0 || own->there > 0)
		return failure;
	own->there = 1;
	return zookeeper_await_start(own, &own->items, own->taken);
}

/* Only who finds nothing to take stands in line, whose first one waits for the next item. So an
 * item costs a single change where there are enough, and wakes a single consumer where there are
 * not. */
static int zookeeper_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct zookeeper_connection *own = connection;
	struct zookeeper_folder *line = NULL;
	int failure = zookeeper_look(own);
	while (failure == 0) {
		own->item = item;
		own->item_bytes = (int)room_bytes;
		failure = take(own, line);
		if (failure != ENOENT)
			break;
		failure = line == NULL ? stand(own, &own->lines[0]) : 0;
		line = &own->lines[0];
		if (failure == 0)
			failure = await_item(own);
	}
	*size_bytes = (size_t)own->item_bytes;
	return failure == 0 && *size_bytes > room_bytes ? EMSGSIZE : failure;
}

const struct engine engine_zookeeper = {
	.name = "zookeeper",
	.help = "Apache ZooKeeper: locks and a queue built from sequential nodes, following the "
	        "ZooKeeper recipes",
	.needs_server = true,
	.server = "zookeeper.py",
	.warmup_ns = 25 * DMONITOR_NS_PER_S, /* Java compiles it meanwhile */
	.audited = true,
	/* turns: of locks and producers; fencing: of locks */
	.traits = ENGINE_DURABLE | ENGINE_TCP_ONLY | ENGINE_LEASES,
	.promises = { .fencing = true, .turns = true, .machines = true },
	.open = zookeeper_open,
	.put = zookeeper_put,
	.get = zookeeper_get,
	.token = engine_no_token, /* a get has no number that fits between those of the puts */
	.look = zookeeper_look,
	.enter = zookeeper_enter,
	.exit = zookeeper_exit,
	.owner_token = zookeeper_owner_token,
	.close = zookeeper_disconnect,
	.remove = zookeeper_remove,
	.messages = zookeeper_messages,
};
