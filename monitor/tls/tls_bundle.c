/* tls_bundle.c: reads a file of PEM blocks. OpenSSL's loaders silently skip whatever they do not
 * expect, so a revocation list (CRL) in another format or file would revoke nothing. */
#include "tls_internal.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

enum { MIN_LIST_BYTES = 80, PEM_LINE_BYTES = 64 };

static const char begin[] = "-----BEGIN ", byte_order_mark[] = "\xef\xbb\xbf";
static const char base64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

struct reader {
	X509_STORE *store;
	struct tls_bundle *bundle;
	const char *text, *at, *end; /* a NUL follows the text */
	bool after_list;             /* a CRL in DER format ends just before `at` */
};

static bool begins_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static void note_ignored(const struct reader *reader, const char *what)
{
	struct tls_bundle *bundle = reader->bundle;

	if (bundle->ignored != NULL)
		return;
	bundle->ignored = what;
	bundle->line = 1;
	for (const char *at = reader->text; at < reader->at; at++)
		bundle->line += *at == '\n';
}

/* Earlier releases skipped a block that directly follows a DER list, and such files must still
 * load. */
static void note_damage(const struct reader *reader)
{
	note_ignored(reader, "a damaged PEM block");
	reader->bundle->is_damaged |= !reader->after_list;
}

/* If ${der} begins with a CRL in DER format, add it to the store. Returns its size, or 0. */
static long add_list(const struct reader *reader, const unsigned char *der, long size_bytes)
{
	const unsigned char *end = der;
	X509_CRL *list;

	/* Check the tag and the length first, because parsing at every offset would be slow. */
	if (size_bytes < MIN_LIST_BYTES || der[0] != 0x30 || der[1] < MIN_LIST_BYTES ||
	    (list = openssl.d2i_X509_CRL(NULL, &end, size_bytes)) == NULL)
		return 0;
	reader->bundle->has_list = true;
	reader->bundle->is_damaged |= !openssl.X509_STORE_add_crl(reader->store, list);
	openssl.X509_CRL_free(list);
	return end - der;
}

/* Add the CRLs anywhere in ${der}, which may be a container such as PKCS #7. False: it has none. */
static bool add_lists(const struct reader *reader, const unsigned char *der, long size_bytes)
{
	bool found = false;

	for (long at = 0, used; at < size_bytes; at += MAX(used, 1)) {
		used = add_list(reader, der + at, size_bytes - at);
		found |= used > 0;
	}
	return found;
}

/* Use the contents of a PEM block. Only in an ${authority} are certificates added to the store. */
static void use_block(const struct reader *reader, const char *label, const unsigned char *der,
                      long size_bytes, bool authority)
{
	struct tls_bundle *bundle = reader->bundle;
	const bool has_trust = strcmp(label, PEM_STRING_X509_TRUSTED) == 0;
	const bool is_certificate = has_trust || strcmp(label, PEM_STRING_X509) == 0 ||
	                            strcmp(label, PEM_STRING_X509_OLD) == 0;

	if (strstr(label, "PRIVATE KEY") != NULL || strstr(label, "PARAMETERS") != NULL)
		return;
	if (is_certificate && authority) {
		X509 *own =
		    (has_trust ? openssl.d2i_X509_AUX : openssl.d2i_X509)(NULL, &der, size_bytes);

		if (own == NULL || !openssl.X509_STORE_add_cert(reader->store, own))
			note_damage(reader);
		bundle->has_block = true;
		openssl.X509_free(own);
	} else if (add_lists(reader, der, size_bytes)) {
		bundle->has_block = true;
	} else if (!is_certificate) {
		if (authority && strcmp(label, PEM_STRING_X509_CRL) == 0)
			note_damage(reader);
		note_ignored(reader, "an unknown or damaged PEM block");
	}
}

/* Read the PEM block at the current position. Returns its size, or 0 if it is malformed. */
static long read_block(const struct reader *reader, bool authority)
{
	const char *next =
	    memmem(reader->at + 1, (size_t)(reader->end - reader->at - 1), begin, strlen(begin));
	const long available = (next != NULL ? next : reader->end) - reader->at;
	BIO *input = openssl.BIO_new_mem_buf(reader->at, (int)available);
	char *label = NULL, *header = NULL;
	unsigned char *der = NULL;
	long size_bytes = 0, used = 0;

	openssl.ERR_clear_error();
	if (input != NULL && openssl.PEM_read_bio(input, &label, &header, &der, &size_bytes)) {
		use_block(reader, label, der, size_bytes, authority);
		used = available - openssl.BIO_ctrl(input, BIO_CTRL_PENDING, 0, NULL);
		explicit_bzero(der, (size_t)size_bytes);
	} else if (authority && ERR_GET_REASON(openssl.ERR_peek_error()) != PEM_R_NO_START_LINE) {
		note_damage(reader);
	}
	openssl.CRYPTO_free(label, __FILE__, __LINE__);
	openssl.CRYPTO_free(header, __FILE__, __LINE__);
	openssl.CRYPTO_free(der, __FILE__, __LINE__);
	openssl.BIO_free(input);
	return used;
}

/* Check a byte outside all blocks and lists, where only comments belong. Returns whether it is
 * binary data. */
static bool check_byte(const struct reader *reader, bool starts_line)
{
	const char *at = reader->at;
	const unsigned char *der = (const unsigned char *)at;
	const bool is_der = der[0] == 0x30 && der[1] >= 0x81 && der[1] <= 0x84;
	const bool is_binary = is_der || (der[0] < ' ' && !isspace(der[0]));
	const long rest = reader->end - at;
	long length;
	int tag, class;

	if (starts_line && is_der)
		reader->bundle->is_cut |=
		    (openssl.ASN1_get_object(&der, &length, &tag, &class, rest) & 0x80) != 0;
	if (starts_line && at != reader->text && memchr(at, '\n', (size_t)rest) == NULL)
		reader->bundle->is_cut |= memcmp(at, begin, (size_t)MIN(rest, 10)) == 0;
	if (is_binary)
		note_ignored(reader, "binary data, such as a certificate in DER format");
	else if (begins_with(at, "-----BEGIN") || begins_with(at, "-----END") ||
	         (starts_line && strspn(at, base64) >= PEM_LINE_BYTES))
		note_ignored(reader, "an incomplete, indented or commented-out PEM block");
	return is_binary;
}

/* Binary data need not end with a newline, so a block may begin anywhere after it. Such a block
 * can revoke certificates, but adds no authority. */
static void read_text(struct reader *reader, bool authorities)
{
	bool starts_line = true, after_binary = false;

	while (reader->at < reader->end) {
		const char *at = reader->at;
		long used;

		if (starts_line && begins_with(at, byte_order_mark))
			used = (long)strlen(byte_order_mark);
		else if ((starts_line || after_binary) && begins_with(at, begin))
			used = read_block(reader, authorities && starts_line);
		else
			used = add_list(reader, (const unsigned char *)at, reader->end - at);
		if (used == 0)
			after_binary |= check_byte(reader, starts_line && !after_binary);
		starts_line = used > 0 || *at == '\n';
		reader->after_list = used > 0 && *at == 0x30;
		reader->at += MAX(used, 1);
	}
	reader->at = strstr(reader->text, "Certificate Revocation List (CRL):");
	if (reader->at != NULL && !reader->bundle->has_list)
		note_ignored(reader, "the printout of a revocation list");
}

int dmonitor_tls_read_bundle(const char *path, X509_STORE *store, bool authorities,
                             struct tls_bundle *bundle)
{
	FILE *file = fopen(path, "re");
	struct stat status;
	char *text = NULL;
	int result = 0;

	if (file == NULL)
		return errno;
	setvbuf(file, NULL, _IONBF, 0); /* leave no copy of a private key in a buffer */
	if (fstat(fileno(file), &status) != 0 || status.st_size > TLS_FILE_BYTES)
		result = EFBIG;
	else if ((text = calloc(1, (size_t)status.st_size + 1)) == NULL)
		result = ENOMEM;
	if (text != NULL) {
		const size_t size_bytes = fread(text, 1, (size_t)status.st_size, file);

		result = ferror(file) ? EIO : 0;
		*bundle = (struct tls_bundle){ .ignored = NULL };
		read_text(&(struct reader){ store, bundle, text, text, text + size_bytes, false },
		          authorities);
		openssl.ERR_clear_error();
		explicit_bzero(text, size_bytes);
	}
	free(text);
	fclose(file);
	return result;
}
