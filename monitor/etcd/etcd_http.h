/*
 * etcd_http.h: requests to etcd's JSON gateway, over one kept connection. Keys and values are in
 * base64 there, and 64-bit numbers are texts.
 *
 * Result   0, or a positive errno value. Those that are not listed are temporary.
 *          ESTALE    the lease has expired
 *          EACCES    the credentials are unusable or lack a permission
 *          EDQUOT    etcd is full
 *          EBUSY     etcd is overloaded
 *          EMSGSIZE  the request or its response has too many bytes
 *          E2BIG     the transaction has too many operations
 *          ERANGE    the revision has been compacted
 *          EINVAL    the request is invalid for another reason
 *          EPROTO    the peer is not etcd's gateway
 */
#ifndef DMONITOR_ETCD_HTTP_H
#define DMONITOR_ETCD_HTTP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

/* Room for ${size_bytes} in base64, with the end of the text. */
#define ETCD_BASE64_BYTES(size_bytes) (((size_bytes) + 2) / 3 * 4 + 1)

void etcd_encode(const void *bytes, size_t size_bytes, char *text);

/* Errors: EMSGSIZE, EPROTO. */
int etcd_decode(const char *text, void *bytes, size_t room_bytes, size_t *size_bytes);

/* A number of ${object}, which is left out where it is 0. */
int64_t etcd_number(const cJSON *object, const char *name);

/* An environment variable; NULL if it is unset or empty. */
const char *etcd_variable(const char *name);

/* For one thread. */
struct etcd_http;

/* To ${endpoint}: HOST:PORT, or with http:// or https:// before it. Credentials come from etcdctl's
 * environment variables. Requests have no time limit. */
int etcd_http_open(const char *endpoint, struct etcd_http **http);
void etcd_http_close(struct etcd_http *http); /* may be NULL */

/* Whether to keep waiting for a request that has transferred no byte for ${stalled_ns}. */
typedef bool etcd_wait_function(void *context, int64_t stalled_ns);

/* Make ${http} one of several connections to a cluster. It shares the authentication token of
 * ${first}, calls ${wait} regularly during requests, and fails if its member has no leader. */
void etcd_http_join(struct etcd_http *http, struct etcd_http *first, etcd_wait_function *wait,
                    void *context);

/* Replace a token that will expire soon. Other connections use the old one meanwhile. */
int etcd_http_refresh_token(struct etcd_http *http);

/* For gRPC calls beside ${http}: get the authentication token, which is NULL if none is needed, and
 * translate a call's status to a result and a fault. EKEYEXPIRED asks to ${renew} the token. */
int etcd_http_token(struct etcd_http *http, bool renew, const char **token);
int etcd_http_refusal(struct etcd_http *http, int code, const char *message);

/* Whether a user is configured but etcd has authentication disabled. */
bool etcd_http_user_is_ignored(const struct etcd_http *http);

/* What there is at ${path}, until the next call. */
int etcd_http_get(struct etcd_http *http, const char *path, const char **text);

/* Let ${path}, such as kv/txn, answer ${request}. *${answer} is to be deleted. */
int etcd_http_ask(struct etcd_http *http, const char *path, const char *request, cJSON **answer);

/* The message of the last failure; and the advice in it, as a static string, "" or NULL. */
const char *etcd_http_fault(const struct etcd_http *http);
const char *etcd_http_remedy(const struct etcd_http *http);

/* Fail with ENOMEM if a response exceeds ${max_bytes}; 0: no limit. */
void etcd_http_limit(struct etcd_http *http, size_t max_bytes);

#endif
