/* endpoints.c: binds the server's endpoints, and loads their key file and certificates. */
#include "endpoints.h"

#include <errno.h>
#include <grp.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/wire/endpoint.h"
#include "monitor/wire/wire_text.h"
#include "monitor/tls/tls.h"
#include "monitor/journal/journal.h"
#include "monitor/transport/listener.h"
#include "monitor/transport/server_log.h"

static int read_keys(const struct server_keys *keys, bool reload, struct keys *list,
                     char fault[KEY_FAULT_BYTES])
{
	const int result = dmonitor_keys_read_list(keys->path, reload, list, fault);

	if (result != 0 || !keys->encrypts || list->secret[0] != '\0')
		return result;
	snprintf(fault, KEY_FAULT_BYTES,
	         "key file %s has no secret key (a line that begins with \"secret\")", keys->path);
	dmonitor_keys_fini(list);
	return EINVAL;
}

/* Warn about key file lines that have no effect here. */
static void warn_of_key_file(const struct server_keys *keys)
{
	const struct key_client *unused = NULL;

	for (const struct key_client *at = keys->list.clients; at != NULL; at = at->next) {
		if (at->has_key ? !keys->encrypts : at->has_cert ? !keys->has_tls : !keys->has_ipc)
			unused = at;
		if (at->seems_limited)
			server_print(
			    LOG_WARNS,
			    "warning: %s, line %zu: a permission in a comment or name has no "
			    "effect, so %s gets use=* and see=*; list the permissions after "
			    "the name, or comment out the whole line",
			    keys->path, at->line, at->name);
	}
	if (unused != NULL)
		server_print(LOG_WARNS,
		             "warning: %s, line %zu: %s lines have no effect without %s "
		             "endpoint",
		             keys->path, unused->line,
		             unused->has_key    ? "client"
		             : unused->has_cert ? "cert"
		                                : "user and group",
		             unused->has_key    ? "a curve+tcp://"
		             : unused->has_cert ? "a tls+tcp://"
		                                : "an ipc://");
	if (keys->path != NULL && keys->list.server[0] != '\0' && keys->list.clients == NULL)
		server_print(LOG_WARNS,
		             "warning: %s is a client's key file and authorises no client; "
		             "specify the server's",
		             keys->path);
}

/* Whether the key file's ${line} looks like a cut-off copy of its previous version, ${before}. That
 * could grant more access: "use=a*b" becomes "use=a*", or the line loses all its restrictions. */
static bool looks_truncated(const struct key_client *line, const struct key_client *before)
{
	for (int i = 0; i < KEY_RIGHTS && line->is_limited; i++) {
		const char *part = line->patterns[i], *whole = before->patterns[i];

		if (part != NULL && whole != NULL && strncmp(part, whole, strlen(part)) == 0 &&
		    strcspn(whole + strlen(part), ",") > 0)
			return true;
	}
	return !line->is_limited && before->is_limited;
}

/* Check a key file's ${last} line that has no newline. EINVAL: the file seems half-written. */
static int check_last_line(const struct server_keys *keys, const struct key_client *last,
                           char fault[KEY_FAULT_BYTES])
{
	const struct key_client *before = dmonitor_keys_find(&keys->list, last->key);

	if (before == NULL && !last->is_limited)
		server_print(LOG_WARNS,
		             "warning: %s, line %zu: no permissions and no final "
		             "newline, so %s gets use=* and see=*; reload again if the file was "
		             "half-written",
		             keys->path, last->line, last->name);
	if (before == NULL || !looks_truncated(last, before))
		return 0;
	snprintf(
	    fault, KEY_FAULT_BYTES,
	    "%s, line %zu: the file seems half-written; if this line is complete, end it with a "
	    "newline",
	    keys->path, last->line);
	return EINVAL;
}

static void reload_key_file(struct server_keys *keys, struct dmonitor_transport *transport)
{
	struct keys before = keys->list, read;
	char fault[KEY_FAULT_BYTES];

	if (read_keys(keys, true, &read, fault) != 0 ||
	    (read.unterminated != NULL && check_last_line(keys, read.unterminated, fault) != 0)) {
		fprintf(stderr, "monitor_server: %s; keeping the previous keys\n", fault);
		dmonitor_keys_fini(&read);
		return;
	}
	/* A new secret key needs a new bind in libzmq, which would disconnect all clients. */
	if (keys->listening && keys->encrypts && strcmp(read.secret, before.secret) != 0)
		server_print(
		    LOG_WARNS,
		    "warning: the server's secret key in %s has changed; restart "
		    "the server to apply it; until then, clients need the previous server key",
		    keys->path);
	if (keys->listening)
		memcpy(read.secret, before.secret, sizeof(read.secret));
	/* Clients that the removed lines admitted must stay subject to the key file. */
	read.names_users = read.names_users || before.names_users;
	keys->list = read;
	dmonitor_transport_set_keys(transport, &keys->list);
	dmonitor_keys_fini(&before);
	warn_of_key_file(keys);
	server_log(LOG_NOTES, "reloaded key file %s", keys->path);
}

static void warn_of_tls_files(struct tls_status tls)
{
	struct stat status;

	if (tls.untimely != NULL)
		server_print(
		    LOG_WARNS,
		    "warning: the certificate %s %s (or an authority), so clients cannot connect",
		    tls.paths[TLS_CERT], tls.untimely);
	if (tls.warning != NULL)
		server_print(LOG_WARNS, "warning: cert=%s: %s", tls.paths[TLS_CERT], tls.warning);
	if (tls.misplaced[0] != '\0')
		server_print(LOG_WARNS, "warning: %s", tls.misplaced);
	if (stat(tls.paths[TLS_KEY], &status) == 0 && (status.st_mode & S_IRWXO) != 0)
		server_print(
		    LOG_WARNS,
		    "warning: the private key %s is accessible to all users; run chmod 600 on it",
		    tls.paths[TLS_KEY]);
}

static void reload(struct server_keys *keys, struct dmonitor_transport *transport, bool key_file)
{
	char fault[KEY_FAULT_BYTES];

	if (key_file)
		reload_key_file(keys, transport);
	for (size_t i = 0; i < keys->tls_count; i++) {
		if (keys->tls[i] == NULL)
			continue;
		const enum tls_update updated =
		    dmonitor_tls_context_reload(keys->tls[i], keys->any_renewal, fault);
		const struct tls_status tls = dmonitor_tls_context_status(keys->tls[i]);

		if (updated != TLS_UPDATED_NOTHING)
			warn_of_tls_files(tls);
		if (updated == TLS_UPDATED_ALL)
			server_log(LOG_NOTES,
			           "reloaded certificate %s, its key and the authorities in %s",
			           tls.paths[TLS_CERT], tls.paths[TLS_CA]);
		else
			server_print(
			    LOG_FAILS, "%s; keeping the previous %s (with its CRLs)", fault,
			    updated == TLS_UPDATED_CA ? "certificate and key, but using the new ca="
			                              : "certificates, key and ca=");
	}
	dmonitor_transport_check_certificates(transport);
}

void server_keys_reload(struct server_keys *keys, struct dmonitor_transport *transport)
{
	reload(keys, transport, keys->path != NULL);
}

void server_keys_refresh(struct server_keys *keys, struct dmonitor_transport *transport)
{
	struct stat status;

	reload(keys, transport,
	       keys->path != NULL && (stat(keys->path, &status) != 0 || S_ISREG(status.st_mode)));
}

/* Refuse an option in the endpoint ${text}, which would become part of a socket's path. A path may
 * contain "?", "&" and "=", but "?" or "keys=" is likely a mistyped option, and gets a warning. */
static int check_options(const char *text)
{
	for (const char *at = text; (at = strpbrk(at, "?&")) != NULL; at++)
		if (at[1 + strcspn(at + 1, "=/")] == '=')
			return server_fail(
			    EINVAL,
			    "%s: this endpoint does not support \"%s\"; ipc:// and "
			    "curve+tcp:// take ?keys=FILE, and certificates need tls+tcp://",
			    text, at);
	const char *stray = strchr(text, '?') != NULL ? strchr(text, '?') : strstr(text, "keys=");

	if (stray != NULL)
		server_print(LOG_WARNS,
		             "warning: %s: \"%s\" is not an option, and restricts no client; "
		             "for a key file, append ?keys=FILE",
		             text, stray);
	return 0;
}

/* Cut the key file's path off the endpoint ${text}, and note what the endpoint needs. Returns 0, or
 * prints an error and returns EINVAL. */
static int note_endpoint(struct server_keys *keys, char *text)
{
	const size_t length = strlen(text);
	const char *path = dmonitor_keys_of(text, NULL);
	const bool encrypted = endpoint_is_encrypted(text);

	keys->has_ipc = keys->has_ipc || strstr(text, "ipc://") != NULL;
	if (check_options(text) != 0)
		return EINVAL;
	/* An unchanged length means no ?keys= suffix; a plain endpoint then needs no key file. */
	if (!encrypted && strlen(text) == length)
		return 0;
	if (path == NULL || (keys->path != NULL && strcmp(path, keys->path) != 0))
		return server_fail(EINVAL,
		                   "%s needs a key file, and all endpoints must use the same "
		                   "one; append ?keys=FILE or set DMONITOR_KEYS",
		                   text);
	keys->path = path;
	keys->encrypts = keys->encrypts || encrypted;
	return 0;
}

/* Cut the options off the TLS endpoint ${text}, and load its files into ${tls}. */
static int note_tls_endpoint(struct server_keys *keys, char *text,
                             struct dmonitor_tls_context **tls)
{
	char fault[KEY_FAULT_BYTES];

	if (dmonitor_tls_context_open(endpoint_cut_tls(text, NULL), true, tls, fault) != 0)
		return server_fail(EINVAL, "%s: %s", text, fault);
	warn_of_tls_files(dmonitor_tls_context_status(*tls));
	keys->has_tls = true;
	if (keys->path == NULL)
		keys->path = dmonitor_tls_context_status(*tls).paths[TLS_KEYS];
	return 0;
}

/* Check that all TLS endpoints use the server's key file, so that no client can bypass it. */
static int check_tls_keys(const struct server_options *options, const struct server_keys *keys)
{
	for (size_t i = 0; i < keys->tls_count; i++) {
		const char *path = keys->tls[i] == NULL
		                       ? keys->path
		                       : dmonitor_tls_context_status(keys->tls[i]).paths[TLS_KEYS];

		if (path == NULL)
			path = getenv("DMONITOR_KEYS");
		if (path == NULL || strcmp(path, keys->path) != 0)
			return server_fail(EINVAL,
			                   "%s needs the same key file as the other "
			                   "endpoints; specify keys=%s",
			                   options->endpoints[i], keys->path);
	}
	return 0;
}

/* No endpoint names a key file, so load the one in DMONITOR_KEYS, if set. The variable may also
 * name a client's key file, which has no permissions and is not applied. */
static int open_default_keys(struct server_keys *keys, struct dmonitor_transport *transport)
{
	const char *path = getenv("DMONITOR_KEYS");
	char fault[KEY_FAULT_BYTES];

	if (path == NULL || path[0] == '\0')
		return 0;
	const int result = dmonitor_keys_read_list(path, false, &keys->list, fault);

	if (result != 0 && !keys->has_tls && !keys->has_ipc) {
		server_print(LOG_WARNS, "warning: ignoring DMONITOR_KEYS: %s", fault);
		return 0;
	}
	if (result != 0)
		return server_fail(result, "DMONITOR_KEYS: %s", fault);
	if (keys->list.server[0] == '\0' || keys->list.clients != NULL) {
		keys->path = path;
		dmonitor_transport_set_keys(transport, &keys->list);
	} else if (keys->has_tls) {
		return server_fail(
		    EINVAL,
		    "DMONITOR_KEYS names a client's key file, %s; specify the server's with keys=, "
		    "or unset the variable to admit every trusted certificate",
		    path);
	}
	return 0;
}

int server_keys_open(const struct server_options *options, struct dmonitor_transport *transport,
                     struct server_keys *keys)
{
	char fault[KEY_FAULT_BYTES];
	int result = 0;

	keys->tls =
	    (struct dmonitor_tls_context **)calloc(options->endpoint_count, sizeof(*keys->tls));
	if (keys->tls == NULL)
		return server_fail(ENOMEM, "cannot start: %s", strerror(ENOMEM));
	keys->tls_count = options->endpoint_count;
	keys->any_renewal = options->any_renewal;
	for (size_t i = 0; i < options->endpoint_count && result == 0; i++)
		result = endpoint_is_tls(options->endpoints[i])
		             ? note_tls_endpoint(keys, options->endpoints[i], &keys->tls[i])
		             : note_endpoint(keys, options->endpoints[i]);
	if (result == 0 && keys->any_renewal && !keys->has_tls)
		server_print(LOG_WARNS, "warning: --allow-any-renewal has no effect without TLS");
	if (result == 0 && keys->path == NULL)
		return open_default_keys(keys, transport);
	if (result != 0 || (result = check_tls_keys(options, keys)) != 0)
		return result;
	result = read_keys(keys, false, &keys->list, fault);
	if (result != 0)
		return server_fail(result, "%s", fault);
	dmonitor_transport_set_keys(transport, &keys->list);
	return 0;
}

int64_t server_keys_expiry_s(const struct server_keys *keys)
{
	int64_t expiry_s = INT64_MAX;

	for (size_t i = 0; i < keys->tls_count; i++)
		if (keys->tls[i] != NULL)
			expiry_s =
			    MIN(expiry_s, dmonitor_tls_context_status(keys->tls[i]).expiry_s);
	return expiry_s;
}

void server_keys_close(struct server_keys *keys)
{
	for (size_t i = 0; i < keys->tls_count; i++)
		dmonitor_tls_context_close(&keys->tls[i]);
	free((void *)keys->tls);
	dmonitor_keys_fini(&keys->list);
}

/* Print an error and return true if remote clients could connect to ${bound} without a key. */
static bool is_left_open(const struct server_options *options, const char *bound)
{
	if (options->allow_plain || endpoint_is_encrypted(bound) || endpoint_is_tls(bound) ||
	    strstr(bound, "tcp://") == NULL || strstr(bound, "://127.") != NULL ||
	    strstr(bound, "://[::1]") != NULL || strstr(bound, "://[::ffff:127.") != NULL)
		return false;
	fprintf(stderr,
	        "monitor_server: %s would accept remote clients without authentication; use "
	        "curve+tcp:// or tls+tcp://, bind to 127.0.0.1, or pass --allow-plain if you trust "
	        "everyone who can reach it\n",
	        bound);
	return true;
}

/* Bind ${endpoint}. A standby retries, because the old server's sockets may not be closed yet. */
static int bind_endpoint(const struct server_options *options, struct dmonitor_transport *transport,
                         const char *endpoint, struct dmonitor_tls_context *tls, char *bound,
                         size_t room_bytes)
{
	const int64_t end_ns = dmonitor_clock_now_ns() + DMONITOR_NS_PER_S;
	int result;

	while ((result = dmonitor_transport_bind(transport, endpoint, tls, bound, room_bytes)) ==
	           EADDRINUSE &&
	       options->standby && dmonitor_clock_now_ns() < end_ns)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + 10 * DMONITOR_NS_PER_MS);
	return result;
}

/* Test whether ${endpoint} can be bound. Listen on an ephemeral port to resolve the host, then bind
 * the real port without listening, so that neither clients nor a starting server are affected. */
static int try_tcp(const struct endpoint *endpoint, const char *text, char *bound,
                   size_t room_bytes)
{
	struct listener_address address;
	char any_port[512];
	int probe, result;

	snprintf(any_port, sizeof(any_port), "%.*s:*", (int)(strrchr(text, ':') - text), text);
	result = listener_open(any_port, &probe, bound, room_bytes);
	if (result != 0)
		return result;
	address = listener_address_of(probe);
	close(probe);
	snprintf(strrchr(bound, ':'), sizeof(":65535"), "%s", strrchr(text, ':'));
	/* IPv4 and IPv6 have the port at the same offset. */
	address.v4.sin_port = htons(endpoint->port);
	probe = listener_reserve(&address);
	if (probe < 0)
		return errno;
	close(probe);
	return 0;
}

static int try_ipc(struct endpoint *endpoint)
{
	char *path = endpoint->path.sun_path;
	struct stat status;

	if (path[0] == '\0')
		return 0;
	if (lstat(path, &status) == 0 && !S_ISSOCK(status.st_mode))
		return EEXIST;
	return access(dirname(path), W_OK | X_OK) == 0 ? 0 : errno;
}

int endpoints_check(const struct server_options *options, const struct server_keys *keys)
{
	for (size_t i = 0; i < options->endpoint_count; i++) {
		const char *text = options->endpoints[i];
		struct endpoint endpoint;
		char bound[512];
		int result = EINVAL;

		snprintf(bound, sizeof(bound), "%s", text);
		if (endpoint_read(text, true, &endpoint) == NULL)
			result = endpoint.host[0] == '\0'
			             ? try_ipc(&endpoint)
			             : try_tcp(&endpoint, text, bound, sizeof(bound));
		/* Only warn: the address (a floating IP, say) may be usable by the takeover. */
		if (result == EADDRNOTAVAIL || result == ENODEV ||
		    (result == EADDRINUSE && journal_place_is_shared(options->journal_path)))
			server_print(LOG_WARNS,
			             "warning: cannot listen on %s: %s; the takeover "
			             "will fail unless the address is available by then",
			             text, listener_error(text, result));
		else if (result != 0 && result != EADDRINUSE)
			return server_fail(result, "cannot listen on %s: %s", text,
			                   listener_error(text, result));
		if (is_left_open(options, bound))
			return EACCES;
	}
	warn_of_key_file(keys);
	return 0;
}

int endpoints_listen(const struct server_options *options, struct dmonitor_transport *transport,
                     struct server_keys *keys)
{
	struct dmonitor_text lines = { .length = 0 };
	char bound[512];
	int result = 0;

	dmonitor_transport_admit(transport, options->allow_plain, options->group);
	if (options->group != NULL && getgrnam(options->group) == NULL)
		server_print(LOG_WARNS, "warning: --allow-group: there is no group %s yet",
		             options->group);
	for (size_t i = 0; i < options->endpoint_count && result == 0; i++) {
		result = bind_endpoint(options, transport, options->endpoints[i], keys->tls[i],
		                       bound, sizeof(bound));
		if (result != 0)
			fprintf(stderr, "monitor_server: cannot listen on %s: %s\n",
			        options->endpoints[i],
			        listener_error(options->endpoints[i], result));
		else if (is_left_open(options, bound))
			result = EACCES;
		else
			dmonitor_text_print(&lines, "listening %s\n", bound);
	}
	if (lines.failed && result == 0)
		result = ENOMEM;
	if (result == 0) {
		warn_of_key_file(keys);
		keys->listening = true;
		fputs(lines.bytes, stdout);
		fflush(stdout);
	}
	dmonitor_text_fini(&lines);
	return result;
}
