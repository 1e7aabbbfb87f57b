/* tls.h: TLS 1.3 with mutual certificates, for both ends of a tls+tcp:// connection. The caller
 * owns the socket and reads from it. A connection is used by one thread at a time. */
#ifndef DMONITOR_TLS_H
#define DMONITOR_TLS_H

#include <sys/types.h>

#include "monitor/wire/bytes.h"
#include "monitor/keys/keys.h"

/* ----- tls_context.c: the certificate, key and authorities of one endpoint ----- */

struct dmonitor_tls_context;

enum tls_file { TLS_CA, TLS_CERT, TLS_KEY, TLS_KEYS, TLS_FILES };
enum tls_role { TLS_CLIENT, TLS_SERVER, TLS_CURL };

/* Parse ${query}, as in "ca=FILE&cert=FILE&key=FILE", and load the files. Only a ${server} may add
 * keys=FILE. Clients with the same paths share one context, which stays cached after they close it.
 * Returns 0, EINVAL (bad query), EACCES or ENOMEM; ${fault} gets the error message. */
int dmonitor_tls_context_open(const char *query, bool server, struct dmonitor_tls_context **context,
                              char fault[KEY_FAULT_BYTES]);
/* Like dmonitor_tls_context_open(), from ${paths}. Except on a server, any path may be NULL. */
int dmonitor_tls_context_of(const char *const paths[TLS_FILES], enum tls_role role,
                            struct dmonitor_tls_context **context, char fault[KEY_FAULT_BYTES]);
void dmonitor_tls_context_close(struct dmonitor_tls_context **context);

enum tls_update { TLS_UPDATED_NOTHING, TLS_UPDATED_CA, TLS_UPDATED_ALL };

/* Reload a server's certificate, key and CA files. If some are unfit, keep the previous ones and
 * set ${fault}; a changed CA file still replaces its predecessor if it is fit. With ${force}, every
 * certificate that loads is fit. Clients reload automatically for each connection. */
enum tls_update dmonitor_tls_context_reload(struct dmonitor_tls_context *context, bool force,
                                            char fault[KEY_FAULT_BYTES]);

/* Whether the last reload failed, so that the previous certificate files are still in use. */
bool dmonitor_tls_context_is_stale(const struct dmonitor_tls_context *context);

/* The state of the certificate files that are in use. */
struct tls_status {
	char *const *paths;    /* indexed by enum tls_file; the entry for keys= may be NULL */
	int64_t expiry_s;      /* when the certificate chain or ca= expires, in Unix time */
	const char *untimely;  /* "has expired", "is not yet valid" or NULL */
	const char *warning;   /* another reason for clients to reject the certificate, or NULL */
	const char *misplaced; /* a warning about ignored or misplaced contents of a file, or "" */
};

struct tls_status dmonitor_tls_context_status(const struct dmonitor_tls_context *context);

/* Whether libcurl's ${ssl_version} names the library that this module has loaded. */
bool dmonitor_tls_is_library(const char *ssl_version);

/* Make libcurl's ${ssl_ctx} use the certificates of ${context} and verify ${host}. Returns an
 * opaque id of the certificate used, for dmonitor_tls_context_report(), or NULL on failure. */
const void *dmonitor_tls_context_apply(struct dmonitor_tls_context *context, void *ssl_ctx,
                                       const char *host);

/* Record whether the peer ${accepted} the certificate that ${version} identifies. After a renewal,
 * a client has two certificates: the newest, and the last one accepted. If one is rejected, the
 * next connection presents the other. Returns whether there is another one to try. */
bool dmonitor_tls_context_report(struct dmonitor_tls_context *context, const void *version,
                                 bool accepted);

/* ----- tls.c: one connection ----- */

struct dmonitor_tls;

/* Create a connection, or return NULL if out of memory. ${host} is the name that the server's
 * certificate must have, or NULL on a server. A client that ${reconnects} may resume a TLS session
 * that used its previous certificate. ${context} must outlive the connection. */
struct dmonitor_tls *dmonitor_tls_open(struct dmonitor_tls_context *context, const char *host,
                                       bool reconnects);
void dmonitor_tls_close(struct dmonitor_tls **tls);

/* Record whether the peer ${accepted} our certificate, as dmonitor_tls_context_report() does. If
 * so, a client also saves the TLS session, so that its next connection can resume it. */
bool dmonitor_tls_report(struct dmonitor_tls *tls, bool accepted);

/* A server at its connection limit sends only this alert, the warning user_canceled. */
#define TLS_LIMIT_ALERT "\x15\3\3\0\2\1\x5a"

/* Whether the handshake has succeeded on this side. In TLS 1.3, the server may still reject the
 * client's certificate. */
bool dmonitor_tls_is_established(const struct dmonitor_tls *tls);

/* Whether this side has answered the peer's hello, which is the costly part of a handshake. */
bool dmonitor_tls_has_answered(const struct dmonitor_tls *tls);

/* The number of received bytes of an incomplete record; 0 until its header is complete. */
size_t dmonitor_tls_pending(const struct dmonitor_tls *tls);

/**
 * dmonitor_tls_decrypt(tls, bytes, size_bytes, plain, fault):
 * Consume all received ${bytes}, and append all that can be decrypted to ${plain}. The bytes may be
 * in the free space of ${plain}, if a gap of dmonitor_tls_pending() bytes follows its data.
 *
 * Errors   EKEYREJECTED     the peer rejected our certificate
 *          EPROTONOSUPPORT  we rejected the peer's, or the handshake failed for another reason
 *          EPROTO           a later record was invalid
 *          ENOTCONN         the peer sent close_notify
 *          EUSERS           the server is at its connection limit
 *          ENOMEM
 * The first three come with a ${fault}, and may leave an alert for dmonitor_tls_send().
 */
int dmonitor_tls_decrypt(struct dmonitor_tls *tls, const unsigned char *bytes, size_t size_bytes,
                         struct dmonitor_bytes *plain, char fault[KEY_FAULT_BYTES]);

/* Whether dmonitor_tls_send() has anything to write, given ${size_bytes} of plaintext. */
bool dmonitor_tls_has_output(const struct dmonitor_tls *tls, size_t size_bytes);

/* Encrypt and send, like a non-blocking send(2) without SIGPIPE. The caller must pass the same
 * bytes again until all their ciphertext is written. Returns 0 during the handshake. */
ssize_t dmonitor_tls_send(struct dmonitor_tls *tls, int descriptor, const unsigned char *bytes,
                          size_t size_bytes);

/* ----- tls_identity.c: a server's view of an established connection's client ----- */

struct tls_identity {
	char name[KEY_NAME_BYTES];
	char key[KEY_TEXT_BYTES]; /* pass this to dmonitor_keys_find() for the permissions */
	uint64_t fingerprint;     /* 64 bits of the SHA-256 digest of the identifying names */
};

/* Identify the client by its line in ${keys} or, if that is NULL, by all names in its certificate.
 * After a reload or resumption, this also verifies the certificate again. Returns NULL, with a
 * ${fault}, if the client must be refused. */
const struct tls_identity *dmonitor_tls_identify(struct dmonitor_tls *tls, const struct keys *keys,
                                                 char fault[KEY_FAULT_BYTES]);

/* The first name in the client's certificate, in printable ASCII, for operators; "" if unknown. */
const char *dmonitor_tls_name(const struct dmonitor_tls *tls);

#endif
