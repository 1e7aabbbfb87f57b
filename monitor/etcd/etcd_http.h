/*
 * etcd_http.h: requests to etcd's JSON gateway, over one persistent connection. The gateway encodes
 * keys and values in base64, and 64-bit numbers as strings.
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

#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

/* The buffer size for ${size_bytes} in base64, including the final NUL. */
#define ETCD_BASE64_BYTES(size_bytes) (((size_bytes) + 2) / 3 * 4 + 1)

void etcd_encode(const void *bytes, size_t size_bytes, char *text);

/* Decode base64. Returns 0, EMSGSIZE if the result does not fit, or EPROTO. */
int etcd_decode(const char *text, void *bytes, size_t room_bytes, size_t *size_bytes);

/* The 64-bit field ${name} of ${object}. etcd omits fields that are 0. */
int64_t etcd_number(const cJSON *object, const char *name);

/* An environment variable; NULL if it is unset or empty. */
const char *etcd_variable(const char *name);

/* A connection, which is not thread-safe. */
struct etcd_http;

/* Create a connection to ${endpoint}, which is [http[s]://]HOST:PORT. Credentials come from
 * etcdctl's environment variables. Requests have no time limit. */
int etcd_http_open(const char *endpoint, struct etcd_http **http);
void etcd_http_close(struct etcd_http *http); /* ${http} may be NULL */

/* Whether to keep waiting for a request that has transferred no byte for ${stalled_ns}. */
typedef bool etcd_wait_function(void *context, int64_t stalled_ns);

/* Put ${http} in a group of connections to one cluster. It shares the login token of ${first}. Its
 * requests call ${wait} regularly, and fail if the etcd node has no Raft leader. */
void etcd_http_join(struct etcd_http *http, struct etcd_http *first, etcd_wait_function *wait,
                    void *context);

/* Replace a token that will expire soon. Other connections use the old one meanwhile. */
int etcd_http_refresh_token(struct etcd_http *http);

/* For callers that use gRPC directly. etcd_http_token() gets the authentication token (NULL if none
 * is needed). etcd_http_refusal() translates a gRPC status to an errno value and records the
 * message; after EKEYEXPIRED, get the token again with ${renew} set. */
int etcd_http_token(struct etcd_http *http, bool renew, const char **token);
int etcd_http_refusal(struct etcd_http *http, int code, const char *message);

/* Whether a user is configured but etcd has authentication disabled. */
bool etcd_http_user_is_ignored(const struct etcd_http *http);

/* A warning about ignored or misplaced contents of the TLS files, or "". */
const char *etcd_http_tls_warning(const struct etcd_http *http);

/* GET ${path}. *${text} is valid until the next request. */
int etcd_http_get(struct etcd_http *http, const char *path, const char **text);

/* POST ${request} to ${path}, such as kv/txn. The caller frees *${response} with cJSON_Delete(). */
int etcd_http_ask(struct etcd_http *http, const char *path, const char *request, cJSON **response);

/* Return the last failure's full message, or only its advice (a static string, "" or NULL). */
const char *etcd_http_fault(const struct etcd_http *http);
const char *etcd_http_remedy(const struct etcd_http *http);

/* Fail with ENOMEM if a response exceeds ${max_bytes}; 0: no limit. */
void etcd_http_limit(struct etcd_http *http, size_t max_bytes);

#endif
