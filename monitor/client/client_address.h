/*
 * client_address.h: where a session's server is: the addresses of its endpoint, and why none of
 * them could be reached last. Those of a name are looked for anew for each connection; the last
 * ones serve meanwhile. A name counts as the list of its addresses, and one address of one
 * endpoint is the present one.
 */
#ifndef DMONITOR_CLIENT_ADDRESS_H
#define DMONITOR_CLIENT_ADDRESS_H

#include <netdb.h>

#include "monitor/tls/tls.h"

struct dmonitor_address;
struct zmtp_piece;

/* 0; EINVAL: ${endpoint}, or one of several between commas, is none that one can connect to, and
 * ${fault} may say why; EACCES: it needs keys, and ${fault} says what is wrong with them; ENOMEM.
 */
int dmonitor_address_open(const char *endpoint, struct dmonitor_address **address,
                          char fault[KEY_FAULT_BYTES]);
void dmonitor_address_close(struct dmonitor_address **address);

/* How many addresses there are; and have the next one be the present one, after the last the
 * first. */
unsigned dmonitor_address_count(const struct dmonitor_address *address);
void dmonitor_address_turn(struct dmonitor_address **address);

/* What libzmq is to be told; NULL: it is not asked. */
const char *dmonitor_address_of_zeromq(const struct dmonitor_address *address);

/* Those of an encrypted one; NULL: it is none. */
const struct keys *dmonitor_address_keys(const struct dmonitor_address *address);

/* Begin TLS for a new connection, with the files as they are now. If they have become invalid, the
 * previous ones are used. ${tls} stays NULL for other endpoints. False: out of memory. */
bool dmonitor_address_begin_tls(struct dmonitor_address *address, struct dmonitor_tls **tls);

/* Note an ${error} and its ${fault}, as from dmonitor_tls_decrypt(). */
void dmonitor_address_blame_tls(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                int error, const char *fault);

/* Note whether the server is at its connection limit; and describe that for any endpoint of the
 * list, or return NULL. */
enum address_limit { LIMIT_NONE, LIMIT_SUSPECTED, LIMIT_REPORTED };
void dmonitor_address_note_limit(struct dmonitor_address *address, enum address_limit limit);
const char *dmonitor_address_limit(const struct dmonitor_address *address);

/* The fault of an endpoint of the list whose last connection failed because of TLS, or NULL. With a
 * fault, ${endpoint}, unless NULL, is set to that endpoint without its options. */
const char *dmonitor_address_tls_fault(const struct dmonitor_address *address,
                                       const char **endpoint);

/* Look for them, where that is not being done; what was found before is invalid. 0; or why one can
 * neither look nor knows any; EKEYREJECTED: the endpoint has sent an ERROR. */
int dmonitor_address_seek(struct dmonitor_address *address);

/* The present address, valid until the next seek; NULL: none is known. */
const struct addrinfo *dmonitor_address_found(struct dmonitor_address *address);

/* Becomes readable when there are more to be found; -1: nobody looks. */
int dmonitor_address_fd(const struct dmonitor_address *address);

/* For libzmq: seek, wait briefly for the first lookup, and return what was found. */
const struct addrinfo *dmonitor_address_resolve(struct dmonitor_address *address);

/* A handshake has succeeded, so earlier failures no longer count. */
void dmonitor_address_reached(struct dmonitor_address *address);

/* Note the ZMTP ERROR ${error}, after which this endpoint is not tried again; and return the reason
 * that an endpoint of the list has given, or NULL. */
void dmonitor_address_note_error(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                 const struct zmtp_piece *error);
const char *dmonitor_address_refusal(const struct dmonitor_address *address);

/* Note that one refused, by an errno value; and tell why the last did, or none was found: NULL: for
 * nothing that is known. */
void dmonitor_address_blame(struct dmonitor_address *address, int error);
const char *dmonitor_address_trouble(const struct dmonitor_address *address);

/* Whether no endpoint takes our key, and it is of no use to try again; why authentication failed
 * at one of them, or NULL, with ${endpoint} as above; and whether the last connection ended before
 * the other end had greeted, noted as ENOKEY. */
bool dmonitor_address_refuses(const struct dmonitor_address *address);
const char *dmonitor_address_key_fault(const struct dmonitor_address *address,
                                       const char **endpoint);
bool dmonitor_address_was_cut(const struct dmonitor_address *address);

#endif
