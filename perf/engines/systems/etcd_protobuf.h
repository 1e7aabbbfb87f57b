/* etcd_protobuf.h: converts JSON requests to protobuf, and protobuf replies to JSON, as etcd's HTTP
 * gateway does. The engine can therefore use the same code for gRPC and for the gateway. */
#ifndef PERF_ENGINES_ETCD_PROTOBUF_H
#define PERF_ENGINES_ETCD_PROTOBUF_H

#include <stddef.h>

#include <cjson/cJSON.h>

#include "monitor/wire/bytes.h"

struct etcd_message;

/* The gRPC method that corresponds to a path of the JSON gateway. */
struct etcd_method {
	const char *path;   /* "kv/txn" */
	const char *method; /* "/etcdserverpb.KV/Txn" */
	const struct etcd_message *request;
	const struct etcd_message *reply;
};

/* Returns NULL if ${path} is unknown. */
const struct etcd_method *etcd_method(const char *path);

/* Append ${object} to ${bytes}, whose `at` must be 0. Errors: ENOMEM; EPROTO if it is invalid. */
int etcd_protobuf_encode(const struct etcd_message *message, const cJSON *object,
                         struct dmonitor_bytes *bytes);

/* Returns NULL if the input is invalid or memory is short. */
cJSON *etcd_protobuf_decode(const struct etcd_message *message, const unsigned char *bytes,
                            size_t size_bytes);

#endif
