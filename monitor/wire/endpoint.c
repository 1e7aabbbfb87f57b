/* endpoint.c: parses and formats endpoints, such as tcp://HOST:PORT. */
#include "endpoint.h"

#include <net/if.h>
#include <netdb.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Parse a port number. Only a listener may use 0 or `*`, which mean any free port. */
static bool read_port(const char *text, bool listens, uint16_t *port)
{
	char *end;
	unsigned long number;

	if (listens && strcmp(text, "*") == 0) {
		*port = 0;
		return true;
	}
	number = strtoul(text, &end, 10);
	*port = (uint16_t)number;
	return *text >= '0' && *text <= '9' && *end == '\0' && number <= UINT16_MAX &&
	       (listens || number > 0);
}

static const char *read_tcp(const char *text, bool listens, struct endpoint *endpoint)
{
	const char *colon = strrchr(text, ':');
	size_t length = colon == NULL ? 0 : (size_t)(colon - text);

	if (length > 1 && text[0] == '[' && colon[-1] == ']') {
		text++;
		length -= 2;
	}
	if (length == 0 || length >= sizeof(endpoint->host))
		return "expected HOST:PORT after tcp://";
	if (strcspn(text, "[]") < length && memchr(text, ';', length) == NULL)
		return "expected [ADDRESS]:PORT for IPv6, such as tcp://[::1]:5555";
	memcpy(endpoint->host, text, length);
	endpoint->host[length] = '\0';
	if (!read_port(colon + 1, listens, &endpoint->port))
		return listens ? "the port must be a number from 0 to 65535, or *"
		               : "the port must be a number from 1 to 65535";
	return NULL;
}

/* Parse an ipc path, or an abstract @NAME, stored with a leading NUL and no terminating one. */
static const char *read_ipc(const char *text, struct endpoint *endpoint)
{
	const size_t length = strlen(text);
	const bool is_abstract = text[0] == '@';

	if (length <= (is_abstract ? 1 : 0))
		return "expected a path or @NAME after ipc://";
	if (length >= sizeof(endpoint->path.sun_path))
		return "the socket path is longer than the maximum of 107 bytes";
	endpoint->path.sun_family = AF_UNIX;
	memcpy(endpoint->path.sun_path, text, length + 1);
	endpoint->path_bytes = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
	if (is_abstract)
		endpoint->path.sun_path[0] = '\0';
	else
		endpoint->path_bytes++;
	return NULL;
}

static const char zeromq_prefix[] = "zeromq+", curve_prefix[] = "curve+", tls_prefix[] = "tls+";

static const char *after_prefix(const char *prefix, const char *text)
{
	return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}

const char *endpoint_over_zeromq(const char *text)
{
	const char *encrypted = after_prefix(curve_prefix, text);

	return encrypted != NULL ? encrypted : after_prefix(zeromq_prefix, text);
}

bool endpoint_is_encrypted(const char *text)
{
	return after_prefix(curve_prefix, text) != NULL;
}

bool endpoint_is_tls(const char *text)
{
	return after_prefix(tls_prefix, text) != NULL;
}

static const char query[] = "?keys=";

const char *endpoint_cut_keys(char *text)
{
	char *keys = strstr(text, query);

	if (after_prefix(curve_prefix, text) == NULL && strstr(text, "ipc://") == NULL)
		return NULL;
	if (keys == NULL)
		return endpoint_is_encrypted(text) ? "" : NULL;
	*keys = '\0';
	return keys + strlen(query);
}

/* The comma before the next endpoint of ${list}; NULL: there is none. */
static const char *find_next(const char *list)
{
	const char *comma = strchr(list, ',');

	while (comma != NULL &&
	       strncmp(comma + 1 + strspn(comma + 1, "abcdefghijklmnopqrstuvwxyz+"), "://", 3) != 0)
		comma = strchr(comma + 1, ',');
	return comma;
}

char *endpoint_cut(char **list)
{
	char *cut = *list;
	const char *comma = cut == NULL ? NULL : find_next(cut);

	*list = comma == NULL ? NULL : cut + (comma - cut) + 1;
	if (comma != NULL)
		cut[comma - cut] = '\0';
	return cut;
}

static const char *find_last(const char *list)
{
	for (const char *next; (next = find_next(list)) != NULL;)
		list = next + 1;
	return list;
}

const char *endpoint_shared_keys(const char *list)
{
	const char *keys = strstr(find_last(list), query);

	return keys == NULL ? NULL : keys + strlen(query);
}

const char *endpoint_cut_tls(char *text, const char *list)
{
	char *own = strchr(text, '?');
	const char *last = list == NULL ? "" : find_last(list);

	if (own == NULL)
		return endpoint_is_tls(last) && strchr(last, '?') != NULL ? strchr(last, '?') + 1
		                                                          : "";
	*own = '\0';
	return own + 1;
}

const char *endpoint_read(const char *text, bool listens, struct endpoint *endpoint)
{
	*endpoint = (struct endpoint){ .zeromq = endpoint_over_zeromq(text),
		                       .encrypted = after_prefix(curve_prefix, text) != NULL,
		                       .tls = endpoint_is_tls(text) };
	if (endpoint->tls)
		text += strlen(tls_prefix);
	if (endpoint->zeromq != NULL)
		text = endpoint->zeromq;
	if (strncmp(text, "tcp://", 6) == 0)
		return read_tcp(text + 6, listens, endpoint);
	if (strncmp(text, "ipc://", 6) == 0 && !endpoint->encrypted && !endpoint->tls)
		return read_ipc(text + 6, endpoint);
	return "invalid endpoint; expected tcp://HOST:PORT or ipc://PATH";
}

bool endpoint_write_tcp(const struct sockaddr *address, socklen_t size_bytes,
                        char text[ENDPOINT_TCP_BYTES])
{
	const bool ipv6 = address->sa_family == AF_INET6;
	char host[INET6_ADDRSTRLEN + IF_NAMESIZE], port[8];

	if ((!ipv6 && address->sa_family != AF_INET) ||
	    getnameinfo(address, size_bytes, host, sizeof(host), port, sizeof(port),
	                NI_NUMERICHOST | NI_NUMERICSERV) != 0)
		return false;
	snprintf(text, ENDPOINT_TCP_BYTES, ipv6 ? "tcp://[%s]:%s" : "tcp://%s:%s", host, port);
	return true;
}
