/* endpoints.h: binds the server's endpoints, and loads their key file and certificates. */
#ifndef DMONITOR_ENDPOINTS_H
#define DMONITOR_ENDPOINTS_H

#include "monitor/keys/keys.h"
#include "server_options.h"
#include "monitor/transport/transport.h"

struct server_keys {
	const char *path; /* the key file; NULL: there is none */
	struct keys list;
	bool has_ipc, encrypts; /* there is an ipc endpoint; there is a CURVE endpoint */
	bool has_tls;
	struct dmonitor_tls_context **tls; /* by endpoint; NULL for those without TLS */
	size_t tls_count;
	bool any_renewal; /* --allow-any-renewal */
	bool listening;   /* the endpoints are bound, so the secret key can no longer change */
};

/* Load the key file and the TLS certificates, and print any error. The key file is read only once
 * for all endpoints, because it may be a pipe. */
int server_keys_open(const struct server_options *options, struct dmonitor_transport *transport,
                     struct server_keys *keys);

void server_keys_close(struct server_keys *keys);

/* The earliest expiry of any TLS endpoint's credentials, in Unix time; INT64_MAX without TLS. */
int64_t server_keys_expiry_s(const struct server_keys *keys);

/* For a standby: report what would make endpoints_listen() fail. Returns 0 or an errno value. */
int endpoints_check(const struct server_options *options, const struct server_keys *keys);

/* Listen at all endpoints, and print them to stdout. Returns 0, or an error that was reported. */
int endpoints_listen(const struct server_options *options, struct dmonitor_transport *transport,
                     struct server_keys *keys);

/* Reload the TLS files and the key file. An invalid file changes nothing, and a new secret key
 * needs a restart; both are reported on stderr. */
void server_keys_reload(struct server_keys *keys, struct dmonitor_transport *transport);

/* Reload the files at a takeover, except a key file that is a pipe. */
void server_keys_refresh(struct server_keys *keys, struct dmonitor_transport *transport);

#endif
