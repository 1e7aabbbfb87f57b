/* etcd_grpc.h: a gRPC client for etcd, with requests and replies in its JSON gateway's format. */
#ifndef PERF_ENGINES_ETCD_GRPC_H
#define PERF_ENGINES_ETCD_GRPC_H

#include "monitor/etcd/etcd_http.h"

/* A persistent connection, for one thread and one call at a time. */
struct etcd_grpc;

/* Connect to ${endpoint}. ${http}, which the caller owns, supplies the login and stores errors. */
int etcd_grpc_open(const char *endpoint, struct etcd_http *http, struct etcd_grpc **grpc);
void etcd_grpc_close(struct etcd_grpc *grpc); /* accepts NULL */

/* Make a unary call, like etcd_ask(). The caller must free the reply. */
int etcd_grpc_ask(struct etcd_grpc *grpc, const char *path, const char *request, cJSON **reply);

/* etcd_grpc_begin() starts a streaming call, and etcd_grpc_send() sends a message on it.
 * etcd_grpc_next() waits for the server's next message, which the caller must free. */
int etcd_grpc_begin(struct etcd_grpc *grpc, const char *path);
int etcd_grpc_send(struct etcd_grpc *grpc, const char *request);
int etcd_grpc_next(struct etcd_grpc *grpc, cJSON **message);

#endif
