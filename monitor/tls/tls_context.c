/* tls_context.c: the options of a tls+tcp:// endpoint, and the files that they name. See tls.h. */
#include "tls_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/wire/wire_text.h"

enum { LOCATION_BYTES = 2 * PATH_MAX };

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

static const char *locate(const struct dmonitor_tls_context *context, enum tls_file file,
                          char room[LOCATION_BYTES])
{
	if (context->directory == NULL || context->paths[file][0] == '/')
		return context->paths[file];
	snprintf(room, LOCATION_BYTES, "%s/%s", context->directory, context->paths[file]);
	return room;
}

/* Returns NULL, with a ${fault}, if the files cannot be used. */
static SSL_CTX *load_files(const struct dmonitor_tls_context *context, char fault[KEY_FAULT_BYTES])
{
	SSL_CTX *loaded = openssl.SSL_CTX_new(openssl.TLS_method());
	const char *cause = NULL;
	char room[LOCATION_BYTES];

	if (loaded == NULL || !configure(loaded)) {
		cause = dmonitor_openssl_reason();
		snprintf(fault, KEY_FAULT_BYTES, "cannot set up TLS: %s", cause);
	}
	for (enum tls_file file = 0; file < TLS_KEYS && cause == NULL; file++)
		if ((cause = load_file(loaded, file, locate(context, file, room))) != NULL)
			snprintf(fault, KEY_FAULT_BYTES, "cannot use %s%.300s: %s", options[file],
			         context->paths[file], cause);
	if (cause == NULL)
		return loaded;
	openssl.SSL_CTX_free(loaded);
	return NULL;
}

/* A digest of the files' contents; 0 if one cannot be read. */
static uint64_t digest_files(const struct dmonitor_tls_context *context)
{
	char room[LOCATION_BYTES];
	uint64_t digest = 0;

	for (enum tls_file file = 0; file < TLS_KEYS; file++) {
		const char *path = locate(context, file, room);
		struct stat status;
		const int descriptor = stat(path, &status) == 0 && S_ISREG(status.st_mode)
		                           ? open(path, O_RDONLY | O_CLOEXEC)
		                           : -1;
		ssize_t length;

		if (descriptor < 0)
			return 0;
		while ((length = read(descriptor, room, sizeof(room))) > 0)
			digest = dmonitor_digest(digest, room, (size_t)length);
		close(descriptor);
		explicit_bzero(room, sizeof(room));
		if (length < 0)
			return 0;
	}
	return digest;
}

/* Loading costs more than a handshake, so a process's clients share the latest result. */
static SSL_CTX *load_or_share(const struct dmonitor_tls_context *context,
                              char fault[KEY_FAULT_BYTES])
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	static SSL_CTX *latest;
	static uint64_t latest_digest;
	const uint64_t digest = digest_files(context);
	SSL_CTX *loaded;

	pthread_mutex_lock(&lock);
	if (digest == 0 || digest != latest_digest) {
		openssl.SSL_CTX_free(latest);
		latest = load_files(context, fault);
		latest_digest = latest == NULL ? 0 : digest;
	}
	loaded = latest;
	if (loaded != NULL)
		openssl.SSL_CTX_up_ref(loaded);
	pthread_mutex_unlock(&lock);
	return loaded;
}

bool dmonitor_tls_context_reload(struct dmonitor_tls_context *context, char fault[KEY_FAULT_BYTES])
{
	const char *failure = dmonitor_openssl_load();
	SSL_CTX *loaded;

	if (failure != NULL || !dmonitor_openssl_enter()) {
		snprintf(fault, KEY_FAULT_BYTES, "%s",
		         failure != NULL ? failure : "OpenSSL has been shut down");
		return false;
	}
	openssl.ERR_clear_error();
	loaded = context->server ? load_files(context, fault) : load_or_share(context, fault);
	if (loaded != NULL) {
		openssl.SSL_CTX_free(context->loaded); /* connections hold references */
		context->loaded = loaded;
	}
	openssl.ERR_clear_error();
	dmonitor_openssl_leave();
	return loaded != NULL;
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
	(*context)->server = server;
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
