/* tls_openssl.c: loads OpenSSL, and makes its use safe during fork() and exit(). */
#include "tls_internal.h"

#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

struct dmonitor_openssl dmonitor_openssl;

/* Read-locked while a thread uses OpenSSL, and write-locked during fork(). Otherwise a child could
 * inherit an internal OpenSSL lock that no thread will ever release. */
static pthread_rwlock_t calls = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
static bool shut_down;
static char failure[KEY_FAULT_BYTES];

static void exclude_calls(void)
{
	pthread_rwlock_wrlock(&calls);
}

void dmonitor_openssl_leave(void)
{
	pthread_rwlock_unlock(&calls);
}

static void in_child(void)
{
	calls = (pthread_rwlock_t)PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
}

/* If the program initialised OpenSSL before we did, OpenSSL frees its state in exit() and calls
 * this. Other threads may still run, so wait for their OpenSSL calls and refuse new ones. */
static void note_shutdown(void)
{
	exclude_calls();
	shut_down = true;
	dmonitor_openssl_leave();
}

bool dmonitor_openssl_enter(void)
{
	pthread_rwlock_rdlock(&calls);
	if (!shut_down)
		return true;
	dmonitor_openssl_leave();
	return false;
}

#define OPENSSL_ROW(name) { #name, &openssl.name },
static const struct {
	const char *name;
	void *pointer;
} functions[] = { OPENSSL_FUNCTIONS(OPENSSL_ROW) };
enum { FUNCTIONS = sizeof(functions) / sizeof(functions[0]) };

static bool find(void *library, const char *name, void *pointer)
{
	const void *function = dlsym(library, name);

	memcpy(pointer, (const void *)&function, sizeof(function));
	return function != NULL;
}

/* Load libssl and look up its functions. If the program exports its own copy of OpenSSL, libssl
 * would call into that copy; RTLD_DEEPBIND prevents this. Use the flag only then, because it also
 * makes libssl bypass a replacement malloc(). Sanitizers reject the flag in dlopen(), so it is
 * passed to dlmopen(). */
static void *open_library(const char *name)
{
	bool exported = dlsym(RTLD_DEFAULT, "EVP_MD_CTX_new") != NULL;

	for (size_t i = 0; i < FUNCTIONS && !exported; i++)
		exported = dlsym(RTLD_DEFAULT, functions[i].name) != NULL;
	void *library =
	    exported ? dlmopen(LM_ID_BASE, name, RTLD_NOW | RTLD_DEEPBIND) : dlopen(name, RTLD_NOW);

	for (size_t i = 0; i < FUNCTIONS && library != NULL; i++)
		if (!find(library, functions[i].name, functions[i].pointer))
			return NULL;
	return library;
}

/* Initialise the loaded OpenSSL ${library}. Returns "" or an error message. */
static const char *initialise(void *library)
{
	int (*at_exit)(void (*)(void));

	openssl.OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
	/* Provoke an error in libssl. If our libcrypto does not see it, libssl uses another. */
	openssl.SSL_CTX_new(NULL);
	if (openssl.ERR_peek_error() == 0)
		return "cannot use TLS: another library has bound libssl to the OpenSSL that this "
		       "program exports; connect before that library is loaded";
	openssl.ERR_clear_error();
	if (!openssl.OPENSSL_init_ssl(0, NULL) ||
	    (find(library, "OPENSSL_atexit", (void *)&at_exit) && !at_exit(note_shutdown)))
		return "cannot initialise OpenSSL; check its configuration file";
	return "";
}

static void load(void)
{
	static const char *const names[] = { "libssl.so.3", "libssl.so.4" };
	static bool watches_forks; /* load() runs again in a child that was forked during it */
	void *library;

	if (!watches_forks)
		pthread_atfork(exclude_calls, dmonitor_openssl_leave, in_child);
	watches_forks = true;
	pthread_rwlock_rdlock(&calls);
	library = open_library(names[OPENSSL_VERSION_MAJOR > 3]);
	if (library == NULL) {
		snprintf(failure, sizeof(failure),
		         "tls+tcp:// requires OpenSSL 3 or 4 (on Debian, the package libssl3): %s",
		         dlerror());
		library = open_library(names[OPENSSL_VERSION_MAJOR == 3]);
	}
	if (library != NULL)
		snprintf(failure, sizeof(failure), "%s", initialise(library));
	dmonitor_openssl_leave();
}

const char *dmonitor_openssl_load(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, load);
	return failure[0] == '\0' ? NULL : failure;
}

const char *dmonitor_openssl_reason(void)
{
	const char *reason = openssl.ERR_reason_error_string(openssl.ERR_peek_error());

	return reason != NULL ? reason : "unknown error";
}

const char *dmonitor_openssl_verdict(long error)
{
	switch (error) {
	case X509_V_ERR_CERT_HAS_EXPIRED:
		return "it has expired (or the certificate of its authority has)";
	case X509_V_ERR_CERT_NOT_YET_VALID:
		return "it is not yet valid; check the clocks";
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
	case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
	case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
	case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
	case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
	case X509_V_ERR_CERT_SIGNATURE_FAILURE:
		return "unknown authority; its issuer is not in ca=, or an intermediate is missing";
	case X509_V_ERR_EE_KEY_TOO_SMALL:
	case X509_V_ERR_CA_KEY_TOO_SMALL:
	case X509_V_ERR_CA_MD_TOO_WEAK:
		return "a key or signature in its chain is too weak" TLS_SEE_POLICY;
	case X509_V_ERR_CERT_REVOKED:
		return "it has been revoked (or the certificate of its authority has)";
	case X509_V_ERR_INVALID_PURPOSE:
		return "wrong usage; a server needs serverAuth, and a client clientAuth";
	default:
		return openssl.X509_verify_cert_error_string(error);
	}
}
