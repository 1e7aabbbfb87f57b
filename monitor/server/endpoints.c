/* endpoints.c: see endpoints.h. */
#include "endpoints.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../clock.h"
#include "../wire/endpoint.h"
#include "listener.h"
#include "server_log.h"

/* Encrypted endpoints need the server's own keys, too. */
static int read_keys(const char *path, bool encrypted, struct keys *keys,
                     char fault[KEY_FAULT_BYTES])
{
	return (encrypted ? dmonitor_keys_read : dmonitor_keys_read_list)(path, keys, fault);
}

void server_keys_read_again(struct server_keys *keys, struct dmonitor_transport *transport)
{
	struct keys before = keys->list, read;
	char fault[KEY_FAULT_BYTES];

	if (keys->path == NULL)
		return;
	if (read_keys(keys->path, before.secret[0] != '\0', &read, fault) != 0) {
		fprintf(stderr, "monitor_server: %s; keeping the previous keys\n", fault);
		return;
	}
	keys->list = read;
	dmonitor_transport_set_keys(transport, &keys->list);
	dmonitor_keys_fini(&before);
	server_log(LOG_NOTES, "reloaded key file %s", keys->path);
}

/* Tell where we listen. Clients may know it anyhow: that nobody can read it is no reason to leave
 * them alone. */
static void announce(const char *lines)
{
	if (fputs(lines, stdout) >= 0 && fflush(stdout) == 0)
		return;
	fprintf(stderr, "monitor_server: cannot write to stdout: %s; continuing to serve\n%s",
	        strerror(errno), lines);
}

/* Read the keys that the encrypted endpoint ${text} names, if it is one: 0, or what is wrong, which
 * has been said. They are cut off it. */
static int open_keys(struct dmonitor_transport *transport, struct server_keys *keys, char *text)
{
	const char *path = dmonitor_keys_of(text, NULL);
	char fault[KEY_FAULT_BYTES];
	int result;

	if (path == NULL && !endpoint_is_encrypted(text))
		return 0;
	if (path == NULL || (keys->path != NULL && strcmp(path, keys->path) != 0)) {
		fprintf(stderr,
		        "monitor_server: %s needs a key file, and all endpoints must use the same "
		        "one; append ?keys=FILE or set DMONITOR_KEYS\n",
		        text);
		return EINVAL;
	}
	if (keys->path != NULL && (keys->list.secret[0] != '\0' || !endpoint_is_encrypted(text)))
		return 0;
	dmonitor_keys_fini(&keys->list);
	result = read_keys(path, endpoint_is_encrypted(text), &keys->list, fault);
	if (result != 0) {
		fprintf(stderr, "monitor_server: %s\n", fault);
		return result;
	}
	keys->path = path;
	dmonitor_transport_set_keys(transport, &keys->list);
	return 0;
}

/* Whether who wants keys at one endpoint leaves another one open to other machines. */
static bool is_left_open(const struct server_keys *keys, const struct server_options *options,
                         const char *bound)
{
	if (keys->path == NULL || options->allow_plain || endpoint_is_encrypted(bound) ||
	    strstr(bound, "tcp://") == NULL || strstr(bound, "://127.") != NULL ||
	    strstr(bound, "://[::1]") != NULL)
		return false;
	fprintf(stderr,
	        "monitor_server: %s would accept remote clients without authentication; bind it to "
	        "127.0.0.1 or pass --allow-plain\n",
	        bound);
	return true;
}

/* Who takes another server's place has its journal perhaps before all its sockets are closed. */
static int bind_endpoint(const struct server_options *options, struct dmonitor_transport *transport,
                         const char *endpoint, char *bound, size_t room_bytes)
{
	const int64_t end_ns = dmonitor_clock_now_ns() + DMONITOR_NS_PER_S;
	int result;

	while ((result = dmonitor_transport_bind(transport, endpoint, bound, room_bytes)) ==
	           EADDRINUSE &&
	       options->standby && dmonitor_clock_now_ns() < end_ns)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + 10 * DMONITOR_NS_PER_MS);
	return result;
}

int endpoints_listen(const struct server_options *options, struct dmonitor_transport *transport,
                     struct server_keys *keys)
{
	char bound[512], *lines = NULL;
	size_t size;
	FILE *told = open_memstream(&lines, &size);
	int result = told == NULL ? ENOMEM : 0;

	for (size_t i = 0; i < options->endpoint_count && result == 0; i++)
		result = open_keys(transport, keys, options->endpoints[i]);
	for (size_t i = 0; i < options->endpoint_count && result == 0; i++) {
		result =
		    bind_endpoint(options, transport, options->endpoints[i], bound, sizeof(bound));
		if (result != 0)
			fprintf(stderr, "monitor_server: cannot listen on %s: %s\n",
			        options->endpoints[i],
			        listener_error(options->endpoints[i], result));
		else if (is_left_open(keys, options, bound))
			result = EACCES;
		else
			fprintf(told, "listening %s\n", bound);
	}
	if (told != NULL && fclose(told) != 0 && result == 0)
		result = ENOMEM;
	if (result == 0)
		announce(lines);
	free(lines);
	return result;
}
