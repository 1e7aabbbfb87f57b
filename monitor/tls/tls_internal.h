/* tls_internal.h: OpenSSL's functions, and the structures that the files of this directory share.
 * OpenSSL is loaded on first use, so that programs need not link it. */
#ifndef DMONITOR_TLS_INTERNAL_H
#define DMONITOR_TLS_INTERNAL_H

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "tls.h"

/* clang-format off */
#define OPENSSL_FUNCTIONS(F) \
	F(ASN1_STRING_to_UTF8) F(BIO_get_data) F(BIO_meth_new) F(BIO_meth_set_ctrl) \
	F(BIO_meth_set_read) F(BIO_meth_set_write) F(BIO_new) F(BIO_set_data) F(BIO_set_flags) \
	F(CRYPTO_free) F(ERR_clear_error) F(ERR_peek_error) F(ERR_reason_error_string) \
	F(GENERAL_NAMES_free) F(OPENSSL_atexit) F(OPENSSL_init_ssl) F(OPENSSL_sk_num) \
	F(OPENSSL_sk_value) F(SSL_CTX_ctrl) F(SSL_CTX_free) F(SSL_CTX_get0_certificate) \
	F(SSL_CTX_get_cert_store) F(SSL_CTX_load_verify_file) F(SSL_CTX_new) \
	F(SSL_CTX_check_private_key) F(SSL_CTX_set_ciphersuites) F(SSL_CTX_set_default_passwd_cb) \
	F(SSL_CTX_set_default_passwd_cb_userdata) F(SSL_CTX_set_num_tickets) F(SSL_CTX_set_verify) \
	F(SSL_CTX_use_PrivateKey_file) F(SSL_CTX_use_certificate_chain_file) F(SSL_ctrl) \
	F(SSL_do_handshake) F(SSL_free) F(SSL_get0_peer_certificate) F(SSL_get_SSL_CTX) \
	F(SSL_get_peer_cert_chain) F(SSL_get_shutdown) F(SSL_get_verify_result) F(SSL_new) \
	F(SSL_pending) F(SSL_read_ex) F(SSL_rstate_string) F(SSL_set1_host) F(SSL_set_accept_state) \
	F(SSL_set_bio) F(SSL_set_connect_state) F(SSL_write_ex) F(TLS_method) \
	F(X509_NAME_ENTRY_get_data) F(X509_NAME_get0_der) F(X509_NAME_get_entry) \
	F(X509_NAME_get_index_by_NID) F(X509_STORE_CTX_free) F(X509_STORE_CTX_get_error) \
	F(X509_STORE_CTX_init) F(X509_STORE_CTX_new) F(X509_STORE_CTX_set_default) \
	F(X509_STORE_set_flags) F(X509_cmp_current_time) F(X509_get0_notAfter) \
	F(X509_get0_notBefore) F(X509_get_ext_d2i) F(X509_get_subject_name) F(X509_verify_cert) \
	F(X509_verify_cert_error_string) F(i2d_GENERAL_NAMES) F(SSL_CTX_up_ref)
/* clang-format on */

extern struct dmonitor_openssl {
#define OPENSSL_MEMBER(name) __typeof__(name) *(name);
	OPENSSL_FUNCTIONS(OPENSSL_MEMBER)
} dmonitor_openssl;
#define openssl dmonitor_openssl

/* Load the library if necessary. Returns NULL, or why that failed. */
const char *dmonitor_openssl_load(void);

/* All calls of OpenSSL are between these two, which do not nest. The first returns false, and needs
 * no second, once an exiting process has shut OpenSSL down. */
bool dmonitor_openssl_enter(void);
void dmonitor_openssl_leave(void);

/* The text of the thread's first queued error. */
const char *dmonitor_openssl_reason(void);

/* What the verification ${error} says about a certificate, such as "has expired". */
const char *dmonitor_openssl_verdict(long error);

/* As dmonitor_tls_context_untimely(). */
const char *dmonitor_openssl_untimely(const SSL_CTX *loaded);

struct dmonitor_tls_context {
	SSL_CTX *loaded;
	bool server;
	char *directory; /* from which relative paths start; NULL: the working directory */
	const char *paths[TLS_FILES]; /* point into the query */
	char query[];
};

struct dmonitor_tls {
	SSL *ssl;
	const struct dmonitor_tls_context *context;
	const char *host;           /* NULL on a server */
	const unsigned char *input; /* during dmonitor_tls_decrypt(): the bytes not yet consumed */
	size_t input_bytes, pending_bytes;
	struct dmonitor_bytes sealed; /* records that the socket has not taken yet */
	size_t sealed_plain_bytes;    /* the size of the plaintext in them */
	bool heard;                   /* the peer has sent something */
	bool starved;                 /* OpenSSL's last read found no input */
	bool established, failed;
	char name[KEY_NAME_BYTES];
};

#endif
