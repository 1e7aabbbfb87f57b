/* etcd_grpc.h: gRPC, as etcd's own clients speak it, with requests and answers as for its JSON
 * gateway. */
#ifndef PERF_ENGINES_ETCD_GRPC_H
#define PERF_ENGINES_ETCD_GRPC_H

#include "monitor/etcd/etcd_http.h"

/* A connection that is kept, for one thread and one call at a time. */
struct etcd_grpc;

/* ${http} signs in for the connection and gets its error messages; the caller closes it later. */
int etcd_grpc_open(const char *endpoint, struct etcd_http *http, struct etcd_grpc **grpc);
void etcd_grpc_close(struct etcd_grpc *grpc); /* may be NULL */

/* As etcd_ask(). */
int etcd_grpc_ask(struct etcd_grpc *grpc, const char *path, const char *request, cJSON **answer);

/* Begin a call that stays; and send a message in it, or wait for the next one, to be deleted. */
int etcd_grpc_begin(struct etcd_grpc *grpc, const char *path);
int etcd_grpc_send(struct etcd_grpc *grpc, const char *request);
int etcd_grpc_next(struct etcd_grpc *grpc, cJSON **message);

#endif
