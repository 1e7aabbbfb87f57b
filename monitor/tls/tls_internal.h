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
	F(ASN1_STRING_get0_data) F(ASN1_STRING_length) F(ASN1_STRING_to_UTF8) \
	F(ASN1_TIME_cmp_time_t) F(ASN1_TIME_to_tm) F(BIO_get_data) F(BIO_meth_new) \
	F(BIO_meth_set_ctrl) F(BIO_meth_set_read) F(BIO_meth_set_write) F(BIO_new) \
	F(BIO_new_bio_pair) F(BIO_set_data) F(BIO_set_flags) F(CRYPTO_free) F(ERR_clear_error) \
	F(ERR_peek_error) F(ERR_reason_error_string) F(GENERAL_NAMES_free) F(OPENSSL_init_crypto) \
	F(OPENSSL_init_ssl) F(OPENSSL_sk_free) F(OPENSSL_sk_num) F(OPENSSL_sk_pop) \
	F(OPENSSL_sk_value) F(OPENSSL_version_major) F(SSL_CTX_check_private_key) F(SSL_CTX_ctrl) \
	F(SSL_CTX_free) F(SSL_CTX_get0_certificate) F(SSL_CTX_get0_param) \
	F(SSL_CTX_get0_privatekey) F(SSL_CTX_get_cert_store) F(SSL_CTX_get_security_callback) \
	F(SSL_CTX_new) F(SSL_CTX_set_default_passwd_cb) \
	F(SSL_CTX_set_default_passwd_cb_userdata) F(SSL_CTX_set_num_tickets) \
	F(SSL_CTX_set_options) F(SSL_CTX_set_security_callback) F(SSL_CTX_set_session_id_context) \
	F(SSL_CTX_set_timeout) F(SSL_CTX_set_verify) F(SSL_CTX_up_ref) \
	F(SSL_CTX_use_PrivateKey_file) F(SSL_CTX_use_cert_and_key) \
	F(SSL_CTX_use_certificate_chain_file) F(SSL_SESSION_dup) F(SSL_SESSION_free) F(SSL_accept) \
	F(SSL_connect) F(SSL_ctrl) F(SSL_do_handshake) F(SSL_free) F(SSL_get0_param) \
	F(SSL_get0_peer_certificate) F(SSL_get0_verified_chain) F(SSL_get_SSL_CTX) \
	F(SSL_get_certificate) F(SSL_get_error) F(SSL_get_peer_cert_chain) F(SSL_get_session) \
	F(SSL_get_shutdown) F(SSL_get_verify_result) F(SSL_new) F(SSL_read_ex) \
	F(SSL_session_reused) F(SSL_set0_security_ex_data) F(SSL_set_SSL_CTX) \
	F(SSL_set_accept_state) F(SSL_set_bio) F(SSL_set_session) F(SSL_set_shutdown) \
	F(SSL_write_ex) F(TLS_method) F(X509_CRL_free) F(X509_CRL_get0_by_cert) \
	F(X509_NAME_ENTRY_get_data) F(X509_NAME_get_entry) \
	F(X509_NAME_get_index_by_NID) F(X509_STORE_CTX_free) F(X509_STORE_CTX_get0_chain) \
	F(X509_STORE_CTX_get1_crls) F(X509_STORE_CTX_get1_issuer) \
	F(X509_STORE_CTX_get_current_cert) F(X509_STORE_CTX_get_error) \
	F(X509_STORE_CTX_get_num_untrusted) F(X509_STORE_CTX_init) F(X509_STORE_CTX_new) \
	F(X509_STORE_CTX_set_default) F(X509_STORE_CTX_set_error) F(X509_STORE_get1_all_certs) \
	F(X509_STORE_set_flags) F(X509_STORE_set_verify_cb) F(X509_VERIFY_PARAM_set1_host) \
	F(X509_VERIFY_PARAM_set1_ip) F(X509_VERIFY_PARAM_set_hostflags) F(X509_check_host) \
	F(X509_check_ip) F(X509_check_purpose) F(X509_free) F(X509_get0_notAfter) \
	F(X509_get0_notBefore) F(X509_get_ext_d2i) F(X509_get_issuer_name) \
	F(X509_get_subject_name) F(X509_verify_cert) F(X509_verify_cert_error_string) \
	F(i2d_GENERAL_NAMES) F(i2d_X509_NAME) F(EVP_Q_digest) F(ASN1_get_object) F(BIO_ctrl) \
	F(BIO_free) F(BIO_new_mem_buf) F(PEM_read_bio) F(X509_STORE_add_cert) \
	F(X509_STORE_add_crl) F(X509_check_issued) F(d2i_X509) F(d2i_X509_AUX) F(d2i_X509_CRL)
/* clang-format on */

extern struct dmonitor_openssl {
#define OPENSSL_MEMBER(name) typeof(name) *(name);
	OPENSSL_FUNCTIONS(OPENSSL_MEMBER)
} dmonitor_openssl;
#define openssl dmonitor_openssl

/* Load the library if necessary. Returns NULL, or why that failed. */
const char *dmonitor_openssl_load(void);

/* Bracket every use of OpenSSL with these two calls, which do not nest. If enter returns false,
 * exit() has shut OpenSSL down: do not use it, and do not call leave. */
bool dmonitor_openssl_enter(void);
void dmonitor_openssl_leave(void);

#define TLS_SEE_POLICY "; check the system's crypto policy (openssl.cnf)"

/* The text of the thread's first queued error. */
const char *dmonitor_openssl_reason(void);

/* What the verification ${error} says about a certificate, such as "has expired". */
const char *dmonitor_openssl_verdict(long error);

/* ----- tls_bundle.c ----- */

/* What a file contains. */
struct tls_bundle {
	bool has_block;      /* a PEM block with an authority or a CRL */
	bool has_list;       /* a CRL in any format */
	bool is_damaged;     /* an authority or CRL cannot be loaded */
	bool is_cut;         /* the file ends within a "-----BEGIN" line or a DER object */
	const char *ignored; /* describes the first part that has no effect, or NULL */
	size_t line;         /* where that part begins */
};

/* The largest file of certificates, keys or CRLs that is read. */
enum { TLS_FILE_BYTES = 256 << 20 };

/* Add all CRLs in the file ${path} to ${store} and, if it lists ${authorities}, its certificates in
 * PEM format. Returns 0 or an errno value. */
int dmonitor_tls_read_bundle(const char *path, X509_STORE *store, bool authorities,
                             struct tls_bundle *bundle);

/* ----- tls_files.c ----- */

/* A period of validity, in Unix time. */
struct tls_period {
	int64_t from_s, until_s;
};

enum { TLS_GROUPS = 32 };

/* The result of loading the CA, certificate and key files once. */
struct tls_files {
	SSL_CTX *loaded;
	struct tls_period valid; /* when both our chain and ca= are valid */
	int verdict;             /* result of verifying our chain against ca=; may be an error */
	uint64_t ca_digest;
	bool has_stray_list;                 /* a file other than ca= has a CRL */
	const char *cut;                     /* the path of a truncated file, or NULL */
	char misplaced[KEY_FAULT_BYTES];     /* see struct tls_status */
	const char *warning;                 /* a flaw in a server's certificate, or NULL */
	int groups[TLS_GROUPS], group_count; /* key exchange groups to offer on resumption */
};

/* The period in which the first ${count} certificates of ${chain} are all valid. */
struct tls_period dmonitor_tls_period(const STACK_OF(X509) * chain, int count);

/* Verify ${certificate} (a server's if ${server}) against the CAs in ${files}->loaded. Store the
 * results in the members verdict and valid of ${files}. */
void dmonitor_tls_verify(struct tls_files *files, X509 *certificate, STACK_OF(X509) * intermediates,
                         bool server);

/* Make ${to} use the certificate, intermediates and key of ${from}, if that has any. */
bool dmonitor_tls_copy_identity(SSL_CTX *to, SSL_CTX *from);

/* Replace ${context}->files as dmonitor_tls_context_reload() describes. */
enum tls_update dmonitor_tls_update_files(struct dmonitor_tls_context *context, bool force,
                                          char fault[KEY_FAULT_BYTES]);

/* ----- tls_context.c ----- */

bool dmonitor_tls_create_ssl(struct dmonitor_tls *tls);

enum { TLS_HOST_BYTES = 256 };
enum {
	TLS_HOST_RULES = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS
};

static const char *const tls_options[TLS_FILES] = { "ca=", "cert=", "key=", "keys=" };

struct dmonitor_tls_context {
	struct dmonitor_tls_context *prev, *next;
	unsigned users;
	enum tls_role role;
	char *paths[TLS_FILES];
	char *directory; /* base of relative paths; NULL: the working directory */
	struct tls_files files;
	uint64_t digest;          /* hash of the files last read, even if they were unusable */
	_Atomic int64_t retry_ns; /* when to retry unusable files; INT64_MAX: they loaded */
	SSL_CTX *cache;           /* a server's first SSL_CTX, which caches all sessions */
	SSL_CTX *accepted;        /* the latest files that a peer has accepted, or NULL */
	int64_t fallback_ns;      /* until then, a client uses `accepted` instead of `files` */
	SSL_SESSION *ticket;      /* a client's last TLS session, for resumption; or NULL */
	bool ticket_is_old;       /* the ticket was issued for our previous certificate */
	char ticket_host[TLS_HOST_BYTES];
	int64_t ticket_until_s; /* when the certificate of ticket_host expires */
};

struct dmonitor_tls {
	SSL *ssl;
	struct dmonitor_tls_context *context;
	int64_t until_s;            /* when the offered ticket expires */
	const char *host;           /* NULL on a server */
	const unsigned char *input; /* during dmonitor_tls_decrypt(): the bytes not yet consumed */
	size_t input_bytes;
	unsigned char header[SSL3_RT_HEADER_LENGTH];
	size_t header_bytes, body_bytes; /* how much of the current record has arrived */
	struct dmonitor_bytes sealed;    /* encrypted records not yet written to the socket */
	size_t sealed_plain_bytes;       /* the size of the plaintext in `sealed` */
	bool has_received;               /* the peer has sent something */
	bool starved;                    /* OpenSSL's last read found no input */
	bool old_ticket;                 /* the client may offer a previous certificate's ticket */
	bool answered, established, failed;
	struct tls_identity identity; /* only a server sets this */
};

#endif
