/*
 * etcd_gateway.h: what the etcd engines ask of a server: requests, a lease that stays alive, and
 * watches, all in the JSON of its gateway, whichever way they go. Keys and values are in base64
 * there.
 *
 * Result   0, or a positive errno value: ESTALE where a lease is lost.
 */
#ifndef PERF_ENGINES_ETCD_GATEWAY_H
#define PERF_ENGINES_ETCD_GATEWAY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/etcd/etcd_http.h"
#include "perf/engines/engine.h"

enum { ETCD_KEY_BYTES = 512 }; /* room for any key in base64 */

/* The key whose name is a sentence. */
void etcd_key(char key[ETCD_KEY_BYTES], const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Through the JSON gateway, or by gRPC, as etcd's own clients. */
enum etcd_way { ETCD_JSON, ETCD_GRPC };

/* A connection that is kept, for one thread. */
struct etcd_gateway {
	struct etcd_grpc *grpc; /* carries the requests; NULL: HTTP does */
	struct etcd_http *http; /* signs in, and its fault explains a failed request */
};

/* ${gateway} starts as all zero, and is to be closed even after a failure. */
int etcd_gateway_open(const char *endpoint, enum etcd_way way, struct etcd_gateway *gateway);
void etcd_gateway_close(struct etcd_gateway *gateway);

/* Let ${path}, such as kv/txn, answer ${request}. *${answer} is to be deleted; with a NULL
 * ${answer}, it is discarded. */
int etcd_ask(struct etcd_gateway *gateway, const char *path, const char *request, cJSON **answer);

int etcd_messages(const char *endpoint, struct engine_messages *messages);

/* Kept alive by a thread with a connection of its own. */
struct etcd_lease {
	struct etcd_gateway gateway; /* the pulse's, while there is one */
	int64_t id;
	struct pulse *pulse;
};

/* ${lease} starts as all zero, and is to be closed even after a failure. Errors: ERANGE, if etcd
 * does not grant exactly that duration. */
int etcd_lease_open(const char *endpoint, enum etcd_way way, int64_t duration_ns,
                    struct etcd_lease *lease);
int etcd_lease_close(struct etcd_lease *lease); /* and revoke it */

/* A stream of watches, of which one goes on at a time. */
struct etcd_watch;

enum etcd_change { ETCD_PUT, ETCD_DELETION };

int etcd_watch_open(const char *endpoint, struct etcd_http *http, struct etcd_watch **watch);
void etcd_watch_close(struct etcd_watch *watch); /* may be NULL */

/* Block until ${key} may have changed since ${revision}, at which the caller has seen it: it is to
 * look again. A key is always watched for the same change. */
int etcd_watch_await(struct etcd_watch *watch, const char *key, enum etcd_change change,
                     int64_t revision);

/* What the caller was about is done. The watch goes on, as who had to wait often waits for the same
 * next time; but not if this time nobody had to, because then nobody reads what it tells. */
int etcd_watch_rest(struct etcd_watch *watch);

#endif
