/* tls_identity.c: identifies a client by its certificate. See tls.h. */
#include "tls_internal.h"

#include <string.h>
#include <sys/param.h>

#include "monitor/wire/wire_text.h"

/* The lines of the key file that a certificate's names match. */
struct search {
	struct dmonitor_tls *tls;
	const struct keys *keys;
	const struct key_client *line, *other;
};

static void match(struct search *search, const ASN1_STRING *string)
{
	char *first = search->tls->identity.name;
	unsigned char *name = NULL;
	const int length = openssl.ASN1_STRING_to_UTF8(&name, string);
	const struct key_client *line = NULL;

	if (length > 0 && first[0] == '\0')
		for (int i = 0; i < length && i < KEY_NAME_BYTES - 1; i++)
			first[i] = (char)(name[i] >= ' ' && name[i] <= '~' ? name[i] : '?');
	if (length > 0 && search->keys != NULL)
		line = dmonitor_keys_find_cert(search->keys, (const char *)name, (size_t)length);
	if (search->line == NULL)
		search->line = line;
	else if (line != NULL && line != search->line)
		search->other = line;
	openssl.CRYPTO_free(name, __FILE__, __LINE__);
}

static void match_all(struct search *search, const X509_NAME *subject, const GENERAL_NAMES *names)
{
	const OPENSSL_STACK *stack = (const OPENSSL_STACK *)names;

	for (int i = -1; (i = openssl.X509_NAME_get_index_by_NID(subject, NID_commonName, i)) >= 0;)
		match(search,
		      openssl.X509_NAME_ENTRY_get_data(openssl.X509_NAME_get_entry(subject, i)));
	for (int i = 0; i < openssl.OPENSSL_sk_num(stack); i++) {
		const GENERAL_NAME *name = openssl.OPENSSL_sk_value(stack, i);

		if (name->type == GEN_DNS || name->type == GEN_URI)
			match(search, name->d.ia5);
	}
}

static bool set_fingerprint(struct tls_identity *identity, const void *bytes, size_t size_bytes)
{
	uint64_t digest[4];

	if (!openssl.EVP_Q_digest(NULL, "SHA256", NULL, bytes, size_bytes, (unsigned char *)digest,
	                          NULL))
		return false;
	identity->fingerprint = be64toh(digest[0]);
	return true;
}

/* Hash a certificate's names into the fingerprint and key of ${identity}. Do not change the key's
 * hash function, weak as it is: journals of release 0.4.0 identify a session's owner by it. */
static bool digest_names(const X509_NAME *subject, const GENERAL_NAMES *names,
                         struct tls_identity *identity)
{
	const int subject_bytes = openssl.i2d_X509_NAME(subject, NULL);
	const int names_bytes = names == NULL ? 0 : openssl.i2d_GENERAL_NAMES(names, NULL);

	if (subject_bytes <= 0 || names_bytes < 0)
		return false;
	unsigned char *der = malloc((size_t)subject_bytes + (size_t)names_bytes), *end = der;
	const bool done = der != NULL && openssl.i2d_X509_NAME(subject, &end) > 0 &&
	                  (names == NULL || openssl.i2d_GENERAL_NAMES(names, &end) > 0) &&
	                  set_fingerprint(identity, der, (size_t)(end - der));

	if (done)
		dmonitor_keys_of_subject(
		    dmonitor_digest(dmonitor_digest(0, der, (size_t)subject_bytes),
		                    der + subject_bytes, (size_t)names_bytes),
		    identity->key);
	free(der);
	return done;
}

/* Verify the client's ${certificate} against the current CAs if they were reloaded since the
 * handshake, or if the handshake was resumed and so verified nothing. Returns an X509_V_* code. */
static int verify_again(const struct dmonitor_tls *tls, X509 *certificate)
{
	struct tls_files check = { .loaded = tls->context->files.loaded, .verdict = X509_V_OK };

	if (openssl.SSL_get_SSL_CTX(tls->ssl) != check.loaded ||
	    openssl.SSL_session_reused(tls->ssl))
		dmonitor_tls_verify(&check, certificate, openssl.SSL_get_peer_cert_chain(tls->ssl),
		                    false);
	return check.verdict;
}

static bool identify(struct search *search, char fault[KEY_FAULT_BYTES])
{
	X509 *certificate = openssl.SSL_get0_peer_certificate(search->tls->ssl);
	const X509_NAME *subject = openssl.X509_get_subject_name(certificate);
	const int error = verify_again(search->tls, certificate);
	struct tls_identity *identity = &search->tls->identity;
	const char *name = identity->name;
	int found;
	GENERAL_NAMES *names =
	    openssl.X509_get_ext_d2i(certificate, NID_subject_alt_name, &found, NULL);

	fault[0] = '\0';
	match_all(search, subject, names);
	if (error != X509_V_OK)
		snprintf(fault, KEY_FAULT_BYTES, "the certificate of \"%s\" is no longer valid: %s",
		         name, dmonitor_openssl_verdict(error));
	else if ((names == NULL && found != -1) ||
	         !(search->line == NULL
	               ? digest_names(subject, names, identity)
	               : set_fingerprint(identity, search->line->name, strlen(search->line->name))))
		snprintf(fault, KEY_FAULT_BYTES,
		         "cannot read the names in the client's certificate");
	else if (search->other != NULL)
		snprintf(
		    fault, KEY_FAULT_BYTES,
		    "the certificate of \"%s\" matches two lines of the server's key file, %zu "
		    "and %zu",
		    name, MIN(search->line->line, search->other->line),
		    MAX(search->line->line, search->other->line));
	else if (search->line != NULL)
		strcpy(identity->key, search->line->key);
	else if (search->keys != NULL)
		snprintf(fault, KEY_FAULT_BYTES,
		         "the certificate of \"%s\" matches no cert line of the server's key file",
		         name);
	openssl.GENERAL_NAMES_free(names);
	return fault[0] == '\0';
}

const struct tls_identity *dmonitor_tls_identify(struct dmonitor_tls *tls, const struct keys *keys,
                                                 char fault[KEY_FAULT_BYTES])
{
	bool admitted = false;

	strcpy(fault, "OpenSSL has been shut down");
	if (dmonitor_openssl_enter()) {
		admitted = identify(&(struct search){ .tls = tls, .keys = keys }, fault);
		openssl.ERR_clear_error();
		dmonitor_openssl_leave();
	}
	dmonitor_tls_report(tls, true); /* the client has accepted our certificate */
	return admitted ? &tls->identity : NULL;
}

const char *dmonitor_tls_name(const struct dmonitor_tls *tls)
{
	return tls->identity.name;
}
