/* client_address.h: a session's endpoints, their addresses and their last connection errors. The
 * endpoints form a ring, and a pointer into the ring selects the current endpoint and address. Host
 * names are resolved again for each connection, and the previous result is used meanwhile. */
#ifndef DMONITOR_CLIENT_ADDRESS_H
#define DMONITOR_CLIENT_ADDRESS_H

#include <netdb.h>

#include "monitor/tls/tls.h"

struct dmonitor_address;
struct zmtp_piece;

/* Parse the comma-separated list ${endpoint}. Return 0, ENOMEM, EINVAL for an invalid endpoint, or
 * EACCES for missing or invalid keys. ${fault} receives an error message or "". */
int dmonitor_address_open(const char *endpoint, struct dmonitor_address **address,
                          char fault[KEY_FAULT_BYTES]);
void dmonitor_address_close(struct dmonitor_address **address);

/* _count() counts the addresses of all endpoints. _advance() selects the next one, cyclically. */
unsigned dmonitor_address_count(const struct dmonitor_address *address);
void dmonitor_address_advance(struct dmonitor_address **address);

/* Return the endpoint to pass to libzmq, or NULL if this endpoint does not use libzmq. */
const char *dmonitor_address_of_zeromq(const struct dmonitor_address *address);

/* Return the keys of a CURVE endpoint, or NULL for other endpoints. */
const struct keys *dmonitor_address_keys(const struct dmonitor_address *address);

/* Create *${tls} for a new connection, if the endpoint uses TLS. Use the current certificate and
 * key files or, if those are invalid, their last valid contents. Return false if out of memory. */
bool dmonitor_address_begin_tls(struct dmonitor_address *address, struct dmonitor_tls **tls);

/* Record an ${error} of dmonitor_tls_decrypt() and its message ${fault}. */
void dmonitor_address_tls_failed(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                 int error, const char *fault);

/* Record whether the server is at its connection limit. dmonitor_address_limit() returns an error
 * message if that applies to any endpoint, and NULL otherwise. */
enum address_limit { LIMIT_NONE, LIMIT_SUSPECTED, LIMIT_REPORTED };
void dmonitor_address_note_limit(struct dmonitor_address *address, enum address_limit limit);
const char *dmonitor_address_limit(const struct dmonitor_address *address);

/* If an endpoint's last connection failed because of TLS, return the error message and store that
 * endpoint, without its options, in the optional *${endpoint}. Otherwise return NULL. The message
 * also lists the different errors of other endpoints, and is valid until the thread's next call. */
const char *dmonitor_address_tls_fault(const struct dmonitor_address *address,
                                       const char **endpoint);

/* Start a DNS lookup unless one is running. Return 0, EKEYREJECTED if the server has rejected us
 * with a ZMTP ERROR, or an errno value if no lookup can start and no address is cached. */
int dmonitor_address_refresh(struct dmonitor_address *address);

/* Return the current address, or NULL if none is known. The next refresh invalidates it. */
const struct addrinfo *dmonitor_address_current(struct dmonitor_address *address);

/* Return a descriptor that becomes readable when the lookup finishes, or -1 without a lookup. */
int dmonitor_address_fd(const struct dmonitor_address *address);

/* For libzmq: start a DNS lookup, wait briefly if it is the first, return the current address. */
const struct addrinfo *dmonitor_address_resolve(struct dmonitor_address *address);

/* Record a successful handshake, and clear the endpoint's earlier errors. */
void dmonitor_address_reached(struct dmonitor_address *address);

/* Record the ZMTP ERROR ${error}, after which only a TLS endpoint is tried again.
 * dmonitor_address_refusal() returns the reason that any endpoint has sent, or NULL. */
void dmonitor_address_note_error(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                 const struct zmtp_piece *error);
const char *dmonitor_address_refusal(const struct dmonitor_address *address);

/* Record the errno value of a failed connection attempt. dmonitor_address_failure() describes the
 * last failure to connect or to resolve, or returns NULL if none is known. */
void dmonitor_address_failed(struct dmonitor_address *address, int error);
const char *dmonitor_address_failure(const struct dmonitor_address *address);

/* Whether every endpoint has rejected the client, so that retrying is useless. */
bool dmonitor_address_refuses(const struct dmonitor_address *address);
/* Like dmonitor_address_tls_fault(), but also for authentication failures without TLS. */
const char *dmonitor_address_key_fault(const struct dmonitor_address *address,
                                       const char **endpoint);
/* Whether the last connection closed before the server's greeting, which is recorded as ENOKEY. */
bool dmonitor_address_was_cut(const struct dmonitor_address *address);

#endif
