/*
 * etcd_protobuf.h: what etcd's JSON gateway does, done here: requests in JSON become protobuf, and
 * answers in protobuf become JSON. So both ways to an etcd are used by the same code.
 */
#ifndef PERF_ENGINES_ETCD_PROTOBUF_H
#define PERF_ENGINES_ETCD_PROTOBUF_H

#include <stddef.h>

#include <cjson/cJSON.h>

#include "monitor/wire/bytes.h"

struct etcd_message;

/* What a path of the gateway stands for. */
struct etcd_method {
	const char *path;   /* "kv/txn" */
	const char *method; /* "/etcdserverpb.KV/Txn" */
	const struct etcd_message *request;
	const struct etcd_message *answer;
};

/* NULL: there is none of that path. */
const struct etcd_method *etcd_method(const char *path);

/* Append ${object}; ${bytes}->at must be 0. Errors: ENOMEM; EPROTO: it is no such message. */
int etcd_protobuf_encode(const struct etcd_message *message, const cJSON *object,
                         struct dmonitor_bytes *bytes);

/* NULL: it is no such message, or there is no memory. */
cJSON *etcd_protobuf_decode(const struct etcd_message *message, const unsigned char *bytes,
                            size_t size_bytes);

#endif
