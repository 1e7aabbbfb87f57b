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
	char *first = search->tls->name;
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

static bool digest_names(const X509_NAME *subject, const GENERAL_NAMES *names,
                         char key[KEY_TEXT_BYTES])
{
	const unsigned char *subject_der;
	unsigned char *names_der = NULL;
	size_t subject_bytes;
	const int names_bytes = names == NULL ? 0 : openssl.i2d_GENERAL_NAMES(names, &names_der);
	const bool encoded =
	    names_bytes >= 0 && openssl.X509_NAME_get0_der(subject, &subject_der, &subject_bytes);

	if (encoded)
		dmonitor_keys_of_subject(
		    dmonitor_digest(dmonitor_digest(0, subject_der, subject_bytes),
		                    names == NULL ? subject_der : names_der, (size_t)names_bytes),
		    key);
	openssl.CRYPTO_free(names_der, __FILE__, __LINE__);
	return encoded;
}

/* A full handshake has verified the certificate only against the authorities of that time, and a
 * resumed one not at all. */
static int verify_again(const struct dmonitor_tls *tls, X509 *certificate)
{
	struct tls_files check = { .loaded = tls->context->files.loaded, .verdict = X509_V_OK };

	if (openssl.SSL_get_SSL_CTX(tls->ssl) != check.loaded ||
	    openssl.SSL_session_reused(tls->ssl))
		dmonitor_tls_verify(&check, certificate, openssl.SSL_get_peer_cert_chain(tls->ssl),
		                    false);
	return check.verdict;
}

static bool identify(struct search *search, char key[KEY_TEXT_BYTES], char fault[KEY_FAULT_BYTES])
{
	X509 *certificate = openssl.SSL_get0_peer_certificate(search->tls->ssl);
	const X509_NAME *subject = openssl.X509_get_subject_name(certificate);
	const int error = verify_again(search->tls, certificate);
	const char *name = search->tls->name;
	int found;
	GENERAL_NAMES *names =
	    openssl.X509_get_ext_d2i(certificate, NID_subject_alt_name, &found, NULL);

	fault[0] = '\0';
	match_all(search, subject, names);
	if (error != X509_V_OK)
		snprintf(fault, KEY_FAULT_BYTES, "the certificate of \"%s\" is no longer valid: %s",
		         name, dmonitor_openssl_verdict(error));
	else if ((names == NULL && found != -1) || !digest_names(subject, names, key))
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
		strcpy(key, search->line->key);
	else if (search->keys != NULL)
		snprintf(fault, KEY_FAULT_BYTES,
		         "the certificate of \"%s\" matches no cert line of the server's key file",
		         name);
	openssl.GENERAL_NAMES_free(names);
	return fault[0] == '\0';
}

bool dmonitor_tls_identify(struct dmonitor_tls *tls, const struct keys *keys,
                           char key[KEY_TEXT_BYTES], char fault[KEY_FAULT_BYTES])
{
	bool admitted = false;

	strcpy(fault, "OpenSSL has been shut down");
	if (dmonitor_openssl_enter()) {
		admitted = identify(&(struct search){ .tls = tls, .keys = keys }, key, fault);
		openssl.ERR_clear_error();
		dmonitor_openssl_leave();
	}
	dmonitor_tls_report(tls, true); /* the client has accepted our certificate */
	return admitted;
}

const char *dmonitor_tls_name(const struct dmonitor_tls *tls)
{
	return tls->name;
}
