/* tls_openssl.c: loads OpenSSL, and makes its use safe during fork() and exit(). */
#include "tls_internal.h"

#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

#define LIBRARY "libssl.so.3"

struct dmonitor_openssl dmonitor_openssl;

/* Held for reading during calls. A child would otherwise inherit OpenSSL's internal locks from a
 * thread that it does not have. */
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

/* If the program initialised OpenSSL first, exit() frees it while other threads still run. */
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

static bool find_functions(void *library)
{
#define OPENSSL_ROW(name) { #name, &openssl.name },
	static const struct {
		const char *name;
		void *pointer;
	} functions[] = { OPENSSL_FUNCTIONS(OPENSSL_ROW) };

	for (size_t i = 0; i < sizeof(functions) / sizeof(functions[0]); i++) {
		const void *function = dlsym(library, functions[i].name);

		if (function == NULL)
			return false;
		memcpy(functions[i].pointer, (const void *)&function, sizeof(function));
	}
	return true;
}

static void load(void)
{
	static bool watches_forks; /* a child repeats a load that was under way in its parent */
	void *library;

	if (!watches_forks)
		pthread_atfork(exclude_calls, dmonitor_openssl_leave, in_child);
	watches_forks = true;
	pthread_rwlock_rdlock(&calls);
	library = dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);
	if (library == NULL || !find_functions(library))
		snprintf(failure, sizeof(failure),
		         "tls+tcp:// requires OpenSSL 3 (on Debian, the package libssl3): %s",
		         dlerror());
	else if (!openssl.OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, NULL) ||
	         !openssl.OPENSSL_atexit(note_shutdown))
		snprintf(failure, sizeof(failure), "cannot initialise OpenSSL");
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
	case X509_V_ERR_INVALID_PURPOSE:
		return "wrong usage; a server needs serverAuth, and a client clientAuth";
	default:
		return openssl.X509_verify_cert_error_string(error);
	}
}
