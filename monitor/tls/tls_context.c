/* tls_context.c: a tls+tcp:// endpoint's options, and the state that its connections share. */
#include "tls_internal.h"

#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <utlist.h>

#include "monitor/base/clock.h"

enum { IDLE_CONTEXTS = 64, FALLBACK_S = 5 };

/* Guards the list `contexts` and its entries. The most recently opened context comes first. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct dmonitor_tls_context *contexts;

static bool enter(void)
{
	return dmonitor_openssl_enter() && pthread_mutex_lock(&lock) == 0;
}

static void leave(void)
{
	pthread_mutex_unlock(&lock);
	dmonitor_openssl_leave();
}

/* ----- Opening and closing ----- */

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

static bool parse(char *rest, const char *paths[TLS_FILES], bool server,
                  char fault[KEY_FAULT_BYTES])
{
	const int count = server ? TLS_FILES : TLS_KEYS;

	for (char *option; (option = strtok_r(rest, "&", &rest)) != NULL;) {
		int i = 0;

		while (i < count && strncmp(option, tls_options[i], strlen(tls_options[i])) != 0)
			i++;
		if (i == count)
			return refuse_option(option, "is not supported", server, fault);
		if (paths[i] != NULL)
			return refuse_option(tls_options[i], "is repeated", server, fault);
		paths[i] = option + strlen(tls_options[i]);
		if (paths[i][0] == '\0')
			return refuse_option(option, "names no file", server, fault);
	}
	for (int i = 0; i < TLS_KEYS; i++)
		if (paths[i] == NULL)
			return refuse_option(tls_options[i], "is missing", server, fault);
	return true;
}

/* Return the working directory, or NULL if it is inaccessible. A client saves it, so that relative
 * paths still work if the program calls chdir() before a reconnect. */
static char *reachable_directory(void)
{
	char *directory = getcwd(NULL, 0);

	if (directory == NULL || eaccess(directory, X_OK) == 0)
		return directory;
	free(directory);
	return NULL;
}

static void destroy(struct dmonitor_tls_context *context)
{
	DL_DELETE(contexts, context);
	openssl.SSL_CTX_free(context->cache);
	openssl.SSL_CTX_free(context->files.loaded);
	openssl.SSL_CTX_free(context->accepted);
	openssl.SSL_SESSION_free(context->ticket);
	for (int i = 0; i < TLS_FILES; i++)
		free(context->paths[i]);
	free(context->directory);
	free(context);
}

static bool same_path(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static bool can_share(const struct dmonitor_tls_context *a, const struct dmonitor_tls_context *b)
{
	for (int i = 0; i < TLS_FILES; i++)
		if (!same_path(a->paths[i], b->paths[i]))
			return false;
	return a->role == b->role && a->role != TLS_SERVER && same_path(a->directory, b->directory);
}

/* Find or create the context for ${paths}, and put it at the head of the list `contexts`. */
static int find_or_load(const char *const paths[TLS_FILES], enum tls_role role,
                        char fault[KEY_FAULT_BYTES])
{
	struct dmonitor_tls_context *made = calloc(1, sizeof(*made)), *found = contexts;
	int result = 0;

	if (made == NULL)
		return ENOMEM;
	made->role = role;
	for (int i = 0; i < TLS_FILES; i++) {
		if (paths[i] != NULL && (made->paths[i] = strdup(paths[i])) == NULL)
			result = ENOMEM;
		if (paths[i] != NULL && paths[i][0] != '/' && role == TLS_CLIENT &&
		    made->directory == NULL)
			made->directory = reachable_directory();
	}
	while (found != NULL && !can_share(found, made))
		found = found->next;
	if (found != NULL) {
		DL_DELETE(contexts, found);
		DL_PREPEND(contexts, found);
	} else if (result == 0 &&
	           dmonitor_tls_update_files(made, false, fault) != TLS_UPDATED_ALL) {
		result = EACCES;
	}
	DL_PREPEND(contexts, made);
	if (result != 0 || found != NULL)
		destroy(made);
	return result;
}

int dmonitor_tls_context_of(const char *const paths[TLS_FILES], enum tls_role role,
                            struct dmonitor_tls_context **context, char fault[KEY_FAULT_BYTES])
{
	const char *failure = dmonitor_openssl_load();

	if (failure != NULL || !enter()) {
		snprintf(fault, KEY_FAULT_BYTES, "%s",
		         failure != NULL ? failure : "OpenSSL has been shut down");
		return EACCES;
	}
	const int result = find_or_load(paths, role, fault);

	if (result == 0) {
		*context = contexts;
		contexts->users++;
	}
	leave();
	return result;
}

int dmonitor_tls_context_open(const char *query, bool server, struct dmonitor_tls_context **context,
                              char fault[KEY_FAULT_BYTES])
{
	const char *paths[TLS_FILES] = { NULL };
	char *copy = strdup(query);
	int result = copy == NULL ? ENOMEM : EINVAL;

	if (copy != NULL && parse(copy, paths, server, fault))
		result = dmonitor_tls_context_of(paths, server ? TLS_SERVER : TLS_CLIENT, context,
		                                 fault);
	if (result == ENOMEM)
		snprintf(fault, KEY_FAULT_BYTES, "out of memory");
	free(copy);
	return result;
}

void dmonitor_tls_context_close(struct dmonitor_tls_context **context)
{
	struct dmonitor_tls_context *each, *next;
	unsigned idle = 0;

	if (*context != NULL && enter()) {
		(*context)->users--;
		DL_FOREACH_SAFE (contexts, each, next)
			if (each->users == 0 &&
			    (each->role != TLS_CLIENT || ++idle > IDLE_CONTEXTS))
				destroy(each);
		leave();
	}
	*context = NULL;
}

enum tls_update dmonitor_tls_context_reload(struct dmonitor_tls_context *context, bool force,
                                            char fault[KEY_FAULT_BYTES])
{
	enum tls_update updated = TLS_UPDATED_NOTHING;

	strcpy(fault, "OpenSSL has been shut down");
	if (enter()) {
		updated = dmonitor_tls_update_files(context, force, fault);
		leave();
	}
	return updated;
}

bool dmonitor_tls_context_is_stale(const struct dmonitor_tls_context *context)
{
	return context->retry_ns != INT64_MAX;
}

/* ----- New connections ----- */

/* Choose a client's certificate: the newest or, if that was just rejected, the last accepted. */
static SSL_CTX *choose_version(struct dmonitor_tls_context *context)
{
	char unused[KEY_FAULT_BYTES];

	dmonitor_tls_update_files(context, false, unused);
	return context->accepted != NULL && dmonitor_clock_now_ns() < context->fallback_ns
	           ? context->accepted
	           : context->files.loaded;
}

/* Make ${rules} require a certificate for the host ${given}, without any IPv6 zone or final dot,
 * which certificates omit. Also set the server name (SNI) of ${ssl}, unless that is NULL. */
static bool expect_host(X509_VERIFY_PARAM *rules, SSL *ssl, const char *given)
{
	unsigned char address[sizeof(struct in6_addr)];
	char host[TLS_HOST_BYTES];
	const bool ipv6 = strchr(given, ':') != NULL;

	snprintf(host, sizeof(host), "%.*s", (int)strcspn(given, ipv6 ? "%" : ""), given);
	if (inet_pton(ipv6 ? AF_INET6 : AF_INET, host, address) == 1)
		return openssl.X509_VERIFY_PARAM_set1_ip(rules, address, ipv6 ? 16 : 4) == 1;
	/* Reject "" and ".NAME", which OpenSSL would match with any host and any subdomain. */
	if (host[0] == '\0' || host[0] == '.')
		return false;
	if (host[strlen(host) - 1] == '.')
		host[strlen(host) - 1] = '\0';
	if (ssl != NULL)
		openssl.SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
		                 host);
	openssl.X509_VERIFY_PARAM_set_hostflags(rules, TLS_HOST_RULES);
	return openssl.X509_VERIFY_PARAM_set1_host(rules, host, 0) == 1;
}

/* Offer to resume the last TLS session. A resumed handshake does not check the server's
 * certificate, so offer it only to the same host, and only until that certificate expires. */
static void offer_ticket(struct dmonitor_tls *tls)
{
	struct dmonitor_tls_context *context = tls->context;

	tls->old_ticket &= context->ticket_is_old;
	if (context->ticket == NULL || tls->old_ticket != context->ticket_is_old ||
	    strcmp(context->ticket_host, tls->host) != 0 ||
	    dmonitor_clock_wall_ns() / DMONITOR_NS_PER_S >= context->ticket_until_s)
		return;
	SSL_SESSION *copy = openssl.SSL_SESSION_dup(context->ticket);

	openssl.SSL_set_session(tls->ssl, copy);
	openssl.SSL_SESSION_free(copy);
	if (context->files.group_count > 0)
		openssl.SSL_ctrl(tls->ssl, SSL_CTRL_SET_GROUPS, context->files.group_count,
		                 context->files.groups);
	tls->until_s = context->ticket_until_s;
}

bool dmonitor_tls_create_ssl(struct dmonitor_tls *tls)
{
	struct dmonitor_tls_context *context = tls->context;

	pthread_mutex_lock(&lock);
	SSL_CTX *version = tls->host == NULL ? context->files.loaded : choose_version(context);

	if (tls->host == NULL && context->cache == NULL && openssl.SSL_CTX_up_ref(version))
		context->cache = version;
	tls->ssl = openssl.SSL_new(context->cache != NULL ? context->cache : version);
	bool created = tls->ssl != NULL && openssl.SSL_set_SSL_CTX(tls->ssl, version) != NULL;

	if (created && tls->host != NULL) {
		created = expect_host(openssl.SSL_get0_param(tls->ssl), tls->ssl, tls->host) &&
		          openssl.SSL_ctrl(tls->ssl, SSL_CTRL_SET_VERIFY_CERT_STORE, 1,
		                           openssl.SSL_CTX_get_cert_store(context->files.loaded));
		offer_ticket(tls);
	}
	pthread_mutex_unlock(&lock);
	return created;
}

bool dmonitor_tls_is_library(const char *ssl_version)
{
	return ssl_version != NULL && strncmp(ssl_version, "OpenSSL/", 8) == 0 &&
	       dmonitor_openssl_load() == NULL &&
	       strtoul(ssl_version + 8, NULL, 10) == openssl.OPENSSL_version_major();
}

const void *dmonitor_tls_context_apply(struct dmonitor_tls_context *context, void *ssl_ctx,
                                       const char *host)
{
	if (!enter())
		return NULL;
	SSL_CTX *version = choose_version(context);

	if (context->paths[TLS_CA] != NULL) {
		X509_STORE *store = openssl.SSL_CTX_get_cert_store(context->files.loaded);

		openssl.SSL_CTX_ctrl(ssl_ctx, SSL_CTRL_SET_VERIFY_CERT_STORE, 1, store);
		openssl.SSL_CTX_ctrl(ssl_ctx, SSL_CTRL_SET_CHAIN_CERT_STORE, 1, store);
	}
	if (!expect_host(openssl.SSL_CTX_get0_param(ssl_ctx), NULL, host) ||
	    !dmonitor_tls_copy_identity(ssl_ctx, version))
		version = NULL;
	leave();
	return version;
}

/* ----- Results of handshakes ----- */

bool dmonitor_tls_context_report(struct dmonitor_tls_context *context, const void *version,
                                 bool accepted)
{
	if (!enter())
		return false;
	SSL_CTX *current = context->files.loaded;
	const bool has_other =
	    version != current || (context->accepted != NULL && context->accepted != current);

	if (!accepted) {
		context->fallback_ns =
		    version == current ? dmonitor_clock_now_ns() + FALLBACK_S * DMONITOR_NS_PER_S
		                       : 0;
	} else if (version == current && openssl.SSL_CTX_up_ref(current)) {
		openssl.SSL_CTX_free(context->accepted);
		context->accepted = current;
	}
	leave();
	return has_other;
}

bool dmonitor_tls_report(struct dmonitor_tls *tls, bool accepted)
{
	struct dmonitor_tls_context *context = tls->context;

	if (!enter())
		return false;
	const SSL_CTX *version = openssl.SSL_get_SSL_CTX(tls->ssl);
	/* If this connection resumed a session that was made with our previous certificate, the
	 * server never saw our current one, and so has neither accepted nor rejected it. */
	const bool old = tls->old_ticket && openssl.SSL_session_reused(tls->ssl);

	if (tls->host != NULL && version == context->files.loaded && !(old && accepted)) {
		context->ticket_is_old = false;
		openssl.SSL_SESSION_free(context->ticket);
		context->ticket =
		    accepted ? openssl.SSL_SESSION_dup(openssl.SSL_get_session(tls->ssl)) : NULL;
		context->ticket_until_s =
		    openssl.SSL_session_reused(tls->ssl)
		        ? tls->until_s
		        : dmonitor_tls_period(openssl.SSL_get0_verified_chain(tls->ssl), INT_MAX)
		              .until_s;
		snprintf(context->ticket_host, sizeof(context->ticket_host), "%s", tls->host);
	}
	leave();
	return old || dmonitor_tls_context_report(context, version, accepted);
}
