/*
 * etcd.c: the engine over etcd, and its locks. They are as in etcd's own concurrency package: who
 * wants one puts a key of its lease under the lock's prefix, and waits until the key before its own
 * is gone, so that an exit awakens one.
 */
#include "perf/engines/engines.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "etcd_line.h"

/* Report etcd's message for ${failure}. Returns ${failure}, or ENOTSUP for a limit. */
static int explain(const struct etcd_connection *etcd, int failure)
{
	const char *fault = etcd_http_fault(etcd->gateway.http);
	sentence(etcd->error, etcd->error_bytes, "%s", fault);
	return failure == EMSGSIZE || failure == E2BIG ? ENOTSUP : failure;
}

int etcd_request(struct etcd_connection *etcd, const char *path, cJSON **answer)
{
	int failure =
	    etcd_quota_spend(&etcd->quota, strlen(etcd->request), etcd->error, etcd->error_bytes);
	if (failure != 0)
		return failure;
	failure = etcd_ask(&etcd->gateway, path, etcd->request, answer);
	return failure != 0 ? explain(etcd, failure) : 0;
}

const cJSON *etcd_found(const cJSON *transaction, int number)
{
	const cJSON *responses = cJSON_GetObjectItem(transaction, "responses");
	const cJSON *range =
	    cJSON_GetObjectItem(cJSON_GetArrayItem(responses, number), "response_range");
	return cJSON_GetArrayItem(cJSON_GetObjectItem(range, "kvs"), 0);
}

int64_t etcd_revision(const cJSON *answer)
{
	return etcd_number(cJSON_GetObjectItem(answer, "header"), "revision");
}

void etcd_own_key(const struct etcd_connection *etcd, size_t line, char key[ETCD_KEY_BYTES])
{
	etcd_key(key, "%s.%zu/%" PRIx64, etcd->name,
	         etcd->monitors.first + line * etcd->monitors.step, (uint64_t)etcd->lease.id);
}

void etcd_line_up(const struct etcd_connection *etcd, size_t line, char text[PART_BYTES])
{
	char first[ETCD_KEY_BYTES];
	char end[ETCD_KEY_BYTES];
	char own[ETCD_KEY_BYTES];
	size_t number = etcd->monitors.first + line * etcd->monitors.step;
	int64_t place = etcd->lines[line].place;
	etcd_key(first, "%s.%zu/", etcd->name, number);
	etcd_key(end, "%s.%zu0", etcd->name, number); /* '0' comes after '/' */
	etcd_own_key(etcd, line, own);
	int length = snprintf(text, PART_BYTES,
	                      "{\"request_range\":{\"key\":\"%s\",\"range_end\":\"%s\","
	                      "\"max_create_revision\":%" PRId64 ",\"sort_target\":\"CREATE\","
	                      "\"sort_order\":\"DESCEND\",\"limit\":1,\"keys_only\":true}},",
	                      first, end, place != 0 ? place - 1 : 0);
	if (place == 0)
		snprintf(text + length, PART_BYTES - (size_t)length,
		         "{\"request_put\":{\"key\":\"%s\",\"lease\":\"%" PRId64 "\"}}", own,
		         etcd->lease.id);
	else
		snprintf(text + length, PART_BYTES - (size_t)length,
		         "{\"request_range\":{\"key\":\"%s\",\"keys_only\":true}}", own);
}

int etcd_lined_up(struct etcd_line *line, const cJSON *transaction, int64_t revision,
                  char before[ETCD_KEY_BYTES])
{
	const char *key =
	    cJSON_GetStringValue(cJSON_GetObjectItem(etcd_found(transaction, 0), "key"));
	if (line->place == 0) {
		line->place = revision;
	} else if (etcd_found(transaction, 1) == NULL) {
		line->place = 0;
		return ESTALE;
	}
	sentence(before, ETCD_KEY_BYTES, "%s", key != NULL ? key : "");
	return 0;
}

static int etcd_enter(void *connection, size_t monitor)
{
	struct etcd_connection *etcd = connection;
	if (etcd->lines[monitor].place != 0)
		return EDEADLK;
	while (true) {
		char operations[PART_BYTES];
		char before[ETCD_KEY_BYTES];
		cJSON *answer;
		etcd_line_up(etcd, monitor, operations);
		snprintf(etcd->request, etcd->request_bytes, "{\"success\":[%s]}", operations);
		int failure = etcd_request(etcd, "kv/txn", &answer);
		if (failure != 0)
			return failure;
		int64_t revision = etcd_revision(answer);
		failure = etcd_lined_up(&etcd->lines[monitor], answer, revision, before);
		cJSON_Delete(answer);
		if (failure == 0 && before[0] == '\0')
			return etcd_watch_rest(etcd->watch);
		if (failure == 0)
			failure = etcd_watch_await(etcd->watch, before, ETCD_DELETION, revision);
		if (failure != 0)
			return failure;
	}
}

static int etcd_exit(void *connection, size_t monitor)
{
	struct etcd_connection *etcd = connection;
	char own[ETCD_KEY_BYTES];
	cJSON *answer;
	if (etcd->lines[monitor].place == 0)
		return EPERM;
	etcd_own_key(etcd, monitor, own);
	snprintf(etcd->request, etcd->request_bytes, "{\"key\":\"%s\"}", own);
	int failure = etcd_request(etcd, "kv/deleterange", &answer);
	if (failure != 0)
		return failure;
	etcd->lines[monitor].place = 0;
	failure = etcd_number(answer, "deleted") == 1 ? 0 : ESTALE;
	cJSON_Delete(answer);
	return failure;
}

static uint64_t etcd_owner_token(void *connection, size_t monitor)
{
	return (uint64_t)((struct etcd_connection *)connection)->lines[monitor].place;
}

static uint64_t etcd_token(void *connection)
{
	return (uint64_t)((struct etcd_connection *)connection)->token;
}

/* List the worker's lease, so that etcd_remove() can revoke it if the worker is killed. */
static int sign_in(struct etcd_connection *etcd)
{
	char own[ETCD_KEY_BYTES];
	etcd_key(own, "%s/users/%" PRIx64, etcd->name, (uint64_t)etcd->lease.id);
	snprintf(etcd->request, etcd->request_bytes, "{\"key\":\"%s\",\"lease\":\"%" PRId64 "\"}",
	         own, etcd->lease.id);
	return etcd_request(etcd, "kv/put", NULL);
}

static int etcd_close(void *connection)
{
	struct etcd_connection *etcd = connection;
	etcd_watch_close(etcd->watch);
	int failure = etcd_lease_close(&etcd->lease);
	etcd_gateway_close(&etcd->gateway);
	free(etcd->request);
	free(etcd);
	return failure;
}

static enum etcd_way way_of(const struct engine_setup *setup)
{
	return setup->factors->engine == ENGINE_ETCD ? ETCD_JSON : ETCD_GRPC;
}

/* Request ${path} for the keys from the buffer's name plus ${from} up to its name plus ${to}. */
static int ask_range(struct etcd_connection *etcd, const char *path, const char *from,
                     const char *to, cJSON **answer)
{
	char first[ETCD_KEY_BYTES], end[ETCD_KEY_BYTES], request[PART_BYTES];
	etcd_key(first, "%s%s", etcd->name, from);
	etcd_key(end, "%s%s", etcd->name, to);
	snprintf(request, sizeof(request), "{\"key\":\"%s\",\"range_end\":\"%s\"}", first, end);
	const int failure = etcd_ask(&etcd->gateway, path, request, answer);
	if (failure != 0)
		explain(etcd, failure);
	return failure;
}

/* Connect, and list the workers' keys in *${users}, which verifies credentials and permissions. */
static int connect_to(const struct engine_setup *setup, struct etcd_connection *etcd, cJSON **users)
{
	etcd->error = setup->error;
	etcd->error_bytes = setup->error_bytes;
	sentence(etcd->name, sizeof(etcd->name), "%s", setup->buffer_name);
	int failure = etcd_gateway_open(setup->endpoint, way_of(setup), &etcd->gateway);
	return failure != 0 ? failure : ask_range(etcd, "kv/range", "/users/", "/users0", users);
}

static int etcd_remove(const struct engine_setup *setup)
{
	struct etcd_connection etcd = { .watch = NULL };
	char request[PART_BYTES];
	cJSON *users = NULL;
	const cJSON *user, *keys;
	int failure = connect_to(setup, &etcd, &users);
	keys = cJSON_GetObjectItem(users, "kvs");
	cJSON_ArrayForEach (user, keys) {
		snprintf(request, sizeof(request), "{\"ID\":\"%" PRId64 "\"}",
		         etcd_number(user, "lease"));
		(void)etcd_ask(&etcd.gateway, "lease/revoke", request, NULL); /* may have expired */
	}
	/* The name is followed by '.' or '/', and '0' is the next character. */
	if (failure == 0)
		failure = ask_range(&etcd, "kv/deleterange", ".", "0", NULL);
	cJSON_Delete(users);
	etcd_gateway_close(&etcd.gateway);
	return failure;
}

static int etcd_open(const struct engine_setup *setup, void **connection)
{
	struct engine_monitors monitors = setup->monitors;
	if (monitors.step == 0)
		monitors = (struct engine_monitors){ .step = 1, .count = SIDES };
	size_t lines = (monitors.count - monitors.first + monitors.step - 1) / monitors.step;
	struct etcd_connection *etcd =
	    calloc(1, sizeof(struct etcd_connection) + lines * sizeof(struct etcd_line));
	*connection = etcd;
	if (etcd == NULL)
		return ENOMEM;
	etcd->monitors = monitors;
	etcd->capacity = setup->factors->capacity;
	etcd->request_bytes =
	    REQUEST_BYTES + ETCD_BASE64_BYTES((size_t)setup->factors->payload_bytes);
	etcd->request = malloc(etcd->request_bytes);
	etcd_key(etcd->puts, "%s/puts", setup->buffer_name);
	const enum etcd_way way = way_of(setup);
	cJSON *users = NULL;
	setup->error[0] = '\0';
	int failure = etcd->request == NULL ? ENOMEM : connect_to(setup, etcd, &users);
	const bool reached = failure == 0;
	cJSON_Delete(users);
	if (reached) {
		etcd_quota_init(&etcd->quota, setup, etcd->gateway.http);
		failure =
		    etcd_lease_open(setup->endpoint, way, setup->factors->lease_ns, &etcd->lease);
	}
	if (failure == ERANGE) {
		sentence(setup->error, setup->error_bytes,
		         "etcd grants only leases of whole seconds, and by default of at least 2 "
		         "s; change lease");
		failure = ENOTSUP;
	}
	if (failure == 0)
		failure = sign_in(etcd);
	if (failure == 0)
		failure = etcd_watch_open(setup->endpoint, etcd->gateway.http, &etcd->watch);
	if (failure == 0)
		return 0;
	if (setup->error[0] == '\0')
		sentence(setup->error, setup->error_bytes, "cannot use etcd at %s: %s",
		         setup->endpoint, strerror(failure));
	if (!reached && etcd_variable("ETCDCTL_CACERT") != NULL)
		sentence_append(setup->error, setup->error_bytes,
		                "; the etcd engines do not support TLS");
	return failure;
}

/* etcd's own lock service keeps the line, and tells the caller's key once nobody is before it. */
static int service_enter(void *connection, size_t monitor)
{
	struct etcd_connection *etcd = connection;
	char name[ETCD_KEY_BYTES];
	cJSON *answer;
	etcd_key(name, "%s.%zu", etcd->name, etcd->monitors.first + monitor * etcd->monitors.step);
	snprintf(etcd->request, etcd->request_bytes, "{\"name\":\"%s\",\"lease\":\"%" PRId64 "\"}",
	         name, etcd->lease.id);
	int failure = etcd_request(etcd, "lock/lock", &answer);
	if (failure != 0)
		return failure;
	const char *key = cJSON_GetStringValue(cJSON_GetObjectItem(answer, "key"));
	sentence(etcd->locked, sizeof(etcd->locked), "%s", key != NULL ? key : "");
	etcd->lines[monitor].place = etcd_revision(answer);
	cJSON_Delete(answer);
	return key != NULL ? 0 : EPROTO;
}

static int service_exit(void *connection, size_t monitor)
{
	struct etcd_connection *etcd = connection;
	(void)monitor;
	snprintf(etcd->request, etcd->request_bytes, "{\"key\":\"%s\"}", etcd->locked);
	return etcd_request(etcd, "lock/unlock", NULL);
}

/* What all have in common. turns: of the locks. */
#define ON_ETCD                                                                                    \
	.needs_server = true, .server = "etcd.py", .audited = true,                                \
	.traits = ENGINE_DURABLE | ENGINE_TCP_ONLY | ENGINE_LEASES,                                \
	.promises = { .fencing = true, .turns = true, .machines = true }, .open = etcd_open,       \
	.put = etcd_put, .get = etcd_get, .token = etcd_token, .look = engine_no_look,             \
	.remove = etcd_remove, .owner_token = etcd_owner_token, .close = etcd_close,               \
	.messages = etcd_messages

const struct engine engine_etcd = {
	ON_ETCD,
	.name = "etcd",
	.help = "etcd leases and transactions through the JSON gateway, and gRPC watches",
	.enter = etcd_enter,
	.exit = etcd_exit,
};

const struct engine engine_etcd_grpc = {
	ON_ETCD,
	.name = "etcd-grpc",
	.help = "like etcd, but accessed through gRPC, as etcd's own clients do",
	.enter = etcd_enter,
	.exit = etcd_exit,
};

const struct engine engine_etcd_lock = {
	ON_ETCD,
	.name = "etcd-lock",
	.help = "like etcd-grpc, but with locks from etcd's built-in lock service",
	.enter = service_enter,
	.exit = service_exit,
};
