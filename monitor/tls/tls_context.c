/* tls_context.c: the options of a tls+tcp:// endpoint, and the files that they name. See tls.h. */
#include "tls_internal.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *const options[TLS_FILES] = { "ca=", "cert=", "key=", "keys=" };

static bool refuse_option(const char *option, const char *cause, bool server,
                          char fault[KEY_FAULT_BYTES])
{
	snprintf(
	    fault, KEY_FAULT_BYTES,
	    "the option \"%.64s\" %s; expected tls+tcp://HOST:PORT?ca=FILE&cert=FILE&key=FILE%s, "
	    "in quotes on a command line",
	    option, cause, server ? "[&keys=FILE]" : "");
	return false;
}

static bool parse(struct dmonitor_tls_context *context, bool server, char fault[KEY_FAULT_BYTES])
{
	const int count = server ? TLS_FILES : TLS_KEYS;
	char *rest = context->query;

	for (char *option; (option = strtok_r(rest, "&", &rest)) != NULL;) {
		int i = 0;

		while (i < count && strncmp(option, options[i], strlen(options[i])) != 0)
			i++;
		if (i == count)
			return refuse_option(option, "is not supported", server, fault);
		if (context->paths[i] != NULL)
			return refuse_option(options[i], "is repeated", server, fault);
		context->paths[i] = option + strlen(options[i]);
		if (context->paths[i][0] == '\0')
			return refuse_option(option, "names no file", server, fault);
	}
	for (int i = 0; i < TLS_KEYS; i++)
		if (context->paths[i] == NULL)
			return refuse_option(options[i], "is missing", server, fault);
	return true;
}

/* OpenSSL would otherwise ask for the passphrase on the terminal. */
static int refuse_passphrase(char *passphrase, int room_bytes, int writing, void *asked)
{
	(void)writing;
	memset(passphrase, 0, (size_t)room_bytes);
	*(bool *)asked = true;
	return -1;
}

/* Returns NULL, or what is wrong with the ${file} at ${path}. */
static const char *load_file(SSL_CTX *loaded, enum tls_file file, const char *path)
{
	struct stat status;
	bool encrypted = false;
	int result;

	if (stat(path, &status) != 0 || eaccess(path, R_OK) != 0)
		return strerror(errno);
	if (!S_ISREG(status.st_mode)) /* a pipe could block, and cannot be read again */
		return "it is not a regular file";
	openssl.SSL_CTX_set_default_passwd_cb_userdata(loaded, &encrypted);
	if (file == TLS_CA)
		result = openssl.SSL_CTX_load_verify_file(loaded, path);
	else if (file == TLS_CERT)
		result = openssl.SSL_CTX_use_certificate_chain_file(loaded, path);
	else
		result = openssl.SSL_CTX_use_PrivateKey_file(loaded, path, SSL_FILETYPE_PEM) == 1 &&
		         openssl.SSL_CTX_check_private_key(loaded) == 1;
	openssl.SSL_CTX_set_default_passwd_cb_userdata(loaded, NULL);
	if (result == 1)
		return NULL;
	if (encrypted)
		return "the key is encrypted; remove its passphrase with openssl pkey";
	result = ERR_GET_LIB(openssl.ERR_peek_error());
	if (result == ERR_LIB_SYS)
		return strerror(ERR_GET_REASON(openssl.ERR_peek_error()));
	if (file == TLS_KEY)
		return result == ERR_LIB_X509 || result == ERR_LIB_SSL
		           ? "the key does not match the certificate in cert="
		           : "it has no private key in PEM format";
	return result == ERR_LIB_SSL ? dmonitor_openssl_reason()
	                             : "it has no certificate in PEM format, or a damaged one";
}

static bool configure(SSL_CTX *loaded)
{
	/* Larger groups would let any peer occupy the server for many milliseconds. */
	static char groups[] = "X25519:P-256";

	openssl.SSL_CTX_set_verify(loaded, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
	openssl.SSL_CTX_set_default_passwd_cb(loaded, refuse_passphrase);
	openssl.SSL_CTX_set_num_tickets(loaded, 0);
	openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF, NULL);
	openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_MODE,
	                     SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN, NULL);
	/* An intermediate authority in ca= is trusted without its root. */
	openssl.X509_STORE_set_flags(openssl.SSL_CTX_get_cert_store(loaded),
	                             X509_V_FLAG_PARTIAL_CHAIN);
	return openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_3_VERSION, NULL) &&
	       openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_SET_GROUPS_LIST, 0, groups) &&
	       openssl.SSL_CTX_set_ciphersuites(
	           loaded,
	           "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
}

static bool load_files(SSL_CTX *loaded, const struct dmonitor_tls_context *context,
                       char fault[KEY_FAULT_BYTES])
{
	if (loaded == NULL || !configure(loaded)) {
		snprintf(fault, KEY_FAULT_BYTES, "cannot set up TLS: %s",
		         dmonitor_openssl_reason());
		return false;
	}
	for (enum tls_file file = 0; file < TLS_KEYS; file++) {
		const char *path = context->paths[file], *cause;
		char absolute[2 * PATH_MAX];

		snprintf(absolute, sizeof(absolute), "%s/%s",
		         context->directory == NULL ? "." : context->directory, path);
		cause = load_file(loaded, file, path[0] == '/' ? path : absolute);
		if (cause != NULL) {
			snprintf(fault, KEY_FAULT_BYTES, "cannot use %s%.300s: %s", options[file],
			         path, cause);
			return false;
		}
	}
	return true;
}

bool dmonitor_tls_context_reload(struct dmonitor_tls_context *context, char fault[KEY_FAULT_BYTES])
{
	const char *failure = dmonitor_openssl_load();
	SSL_CTX *loaded;
	bool valid;

	if (failure != NULL || !dmonitor_openssl_enter()) {
		snprintf(fault, KEY_FAULT_BYTES, "%s",
		         failure != NULL ? failure : "OpenSSL has been shut down");
		return false;
	}
	openssl.ERR_clear_error();
	loaded = openssl.SSL_CTX_new(openssl.TLS_method());
	valid = load_files(loaded, context, fault);
	openssl.SSL_CTX_free(valid ? context->loaded : loaded); /* connections hold references */
	if (valid)
		context->loaded = loaded;
	openssl.ERR_clear_error();
	dmonitor_openssl_leave();
	return valid;
}

/* A client's program may change its working directory before it reconnects. */
static char *reachable_directory(void)
{
	char *directory = getcwd(NULL, 0);

	if (directory == NULL || eaccess(directory, X_OK) == 0)
		return directory;
	free(directory);
	return NULL;
}

int dmonitor_tls_context_open(const char *query, bool server, struct dmonitor_tls_context **context,
                              char fault[KEY_FAULT_BYTES])
{
	const size_t query_bytes = strlen(query) + 1;
	int result = 0;

	*context = calloc(1, sizeof(**context) + query_bytes);
	if (*context == NULL) {
		snprintf(fault, KEY_FAULT_BYTES, "out of memory");
		return ENOMEM;
	}
	memcpy((*context)->query, query, query_bytes);
	(*context)->directory = server ? NULL : reachable_directory();
	if (!parse(*context, server, fault))
		result = EINVAL;
	else if (!dmonitor_tls_context_reload(*context, fault))
		result = EACCES;
	if (result != 0)
		dmonitor_tls_context_close(context);
	return result;
}

void dmonitor_tls_context_close(struct dmonitor_tls_context **context)
{
	if (*context == NULL)
		return;
	if ((*context)->loaded != NULL && dmonitor_openssl_enter()) {
		openssl.SSL_CTX_free((*context)->loaded);
		dmonitor_openssl_leave();
	}
	free((*context)->directory);
	free(*context);
	*context = NULL;
}

const char *dmonitor_tls_context_path(const struct dmonitor_tls_context *context,
                                      enum tls_file file)
{
	return context->paths[file];
}

const char *dmonitor_openssl_untimely(const SSL_CTX *loaded)
{
	const X509 *own = openssl.SSL_CTX_get0_certificate(loaded);

	if (openssl.X509_cmp_current_time(openssl.X509_get0_notAfter(own)) < 0)
		return "has expired";
	return openssl.X509_cmp_current_time(openssl.X509_get0_notBefore(own)) > 0
	           ? "is not yet valid"
	           : NULL;
}

const char *dmonitor_tls_context_untimely(const struct dmonitor_tls_context *context)
{
	const char *untimely = NULL;

	if (dmonitor_openssl_enter()) {
		untimely = dmonitor_openssl_untimely(context->loaded);
		dmonitor_openssl_leave();
	}
	return untimely;
}
