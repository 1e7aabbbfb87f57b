/* etcd_json.h: the JSON of etcd's transactions and their responses. All keys are relative to the
 * journal's ${name}. Each etcd_add_*() appends an operation or a condition to a JSON ${list}. */
#ifndef DMONITOR_ETCD_JSON_H
#define DMONITOR_ETCD_JSON_H

#include "monitor/core/core.h"
#include "monitor/wire/wire_text.h"
#include "etcd_http.h"

/* The condition that ${key} was last modified at ${revision}; 0: it does not exist. */
void etcd_add_unchanged(struct dmonitor_text *list, const char *name, const char *key,
                        int64_t revision);

/* Put ${row} under ${prefix}, or delete it if it has no value. */
void etcd_add_row(struct dmonitor_text *list, const char *name, const char *prefix,
                  const struct dmonitor_row *row);

/* Set ${key} to the string ${value}. The key expires with ${lease}, unless that is 0. */
void etcd_add_put(struct dmonitor_text *list, const char *name, const char *key, const char *value,
                  int64_t lease);

/* Delete all keys that begin with ${prefix}. */
void etcd_add_clearing(struct dmonitor_text *list, const char *name, const char *prefix);

void etcd_add_get(struct dmonitor_text *list, const char *name, const char *key);

/* Read up to ${limit} keys (0: all) under ${prefix} that follow ${after}, which may be NULL. */
void etcd_add_range(struct dmonitor_text *list, const char *name, const char *prefix,
                    const char *after, int64_t limit);

/* Move the operations of ${group}, if there are any, to ${list} as one nested transaction. */
void etcd_add_group(struct dmonitor_text *list, struct dmonitor_text *group);

/* The result of the read operation at index ${number} of a transaction. */
const cJSON *etcd_range_of(const cJSON *transaction, int number);

/* The metadata and short string value of an etcd key. All members are 0 if it does not exist. */
struct etcd_key {
	int64_t revision, version, lease;
	char value[128];
};

struct etcd_key etcd_key_of(const cJSON *transaction, int number);

/* Decode the key-value ${pair} and pass it to ${take}, with NAME/${prefix} cut off the key. The
 * value ends in a NUL, or is NULL if ${deleted}. Returns ENOMEM, EINVAL or ${take}'s result. */
int etcd_take_pair(const cJSON *pair, const char *name, const char *prefix, bool deleted,
                   dmonitor_row_function *take, void *context);

int etcd_take_range(const cJSON *range, const char *name, const char *prefix,
                    dmonitor_row_function *take, void *context);

#endif
