/* proxy_address.c: resolves the servers' endpoints, and opens the proxy's listening sockets. */
#include "proxy_address.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/wire/endpoint.h"

static void add_address(struct proxy_server *server, const void *socket, socklen_t size_bytes)
{
	struct proxy_address *address = &server->addresses[server->address_count++];

	memcpy(&address->socket, socket, size_bytes);
	address->size_bytes = size_bytes;
}

static const char *resolve(const char *host, uint16_t port, struct proxy_server *server)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	char service[8];
	int error;

	snprintf(service, sizeof(service), "%u", port);
	if ((error = getaddrinfo(host, service, &hints, &found)) != 0)
		return gai_strerror(error);
	for (const struct addrinfo *at = found;
	     at != NULL && server->address_count < PROXY_ADDRESSES_MAX; at = at->ai_next)
		add_address(server, at->ai_addr, at->ai_addrlen);
	freeaddrinfo(found);
	return NULL;
}

static const char *read_server(char *text, const char *list, struct proxy_server *server)
{
	const char *keys =
	    endpoint_is_tls(text) ? endpoint_cut_tls(text, list) : endpoint_cut_keys(text);
	struct endpoint endpoint;
	const char *wrong = endpoint_read(text, false, &endpoint);
	const char *host = endpoint.host;

	if (wrong != NULL)
		return wrong;
	*server = (struct proxy_server){ .address_count = 0 };
	const bool localhost = strcasecmp(host, "localhost") == 0;
	if (endpoint.tls && !localhost && strcmp(host, "127.0.0.1") != 0)
		return "a TLS client checks the certificate against the proxy's address, so the "
		       "server must be at 127.0.0.1 or localhost";
	snprintf(server->before, sizeof(server->before), "%.*stcp://",
	         (int)(strstr(text, "://") - strlen("tcp") - text), text);
	server->proxy_host = endpoint.tls && localhost ? "localhost" : "127.0.0.1";
	if (endpoint.encrypted && keys[0] == '\0')
		keys = endpoint_shared_keys(list);
	if ((endpoint.encrypted || endpoint.tls) && keys != NULL)
		snprintf(server->after, sizeof(server->after), endpoint.tls ? "?%s" : "?keys=%s",
		         keys);
	if (localhost) { /* like the client library, ignore /etc/hosts for "localhost" */
		(void)resolve("127.0.0.1", endpoint.port, server);
		(void)resolve("::1", endpoint.port, server);
		return NULL;
	}
	if (endpoint.host[0] != '\0')
		return resolve(host, endpoint.port, server);
	add_address(server, &endpoint.path, endpoint.path_bytes);
	return NULL;
}

const char *proxy_address_read(const char *list, struct proxy_server servers[PROXY_SERVERS_MAX],
                               size_t *count)
{
	char *copy = strdup(list), *rest = copy, *text;
	const char *wrong = copy == NULL ? "out of memory" : NULL;

	*count = 0;
	while (wrong == NULL && (text = endpoint_cut(&rest)) != NULL)
		wrong = *count == PROXY_SERVERS_MAX ? "the list has more than 16 endpoints"
		                                    : read_server(text, list, &servers[(*count)++]);
	free(copy);
	return wrong;
}

struct proxy_address proxy_address_local(uint16_t port)
{
	const struct sockaddr_in local = { .sin_family = AF_INET,
		                           .sin_port = htons(port),
		                           .sin_addr = { htonl(INADDR_LOOPBACK) } };
	struct proxy_address address = { .size_bytes = sizeof(local) };

	memcpy(&address.socket, &local, sizeof(local));
	return address;
}

int proxy_address_listen(int *listener, uint16_t *port)
{
	const struct proxy_address any = proxy_address_local(0);
	struct sockaddr_in bound = { .sin_port = 0 };
	socklen_t length = sizeof(bound);
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd == -1)
		return errno;
	if (bind(fd, (const struct sockaddr *)&any.socket, any.size_bytes) != 0 ||
	    listen(fd, SOMAXCONN) != 0 ||
	    getsockname(fd, (struct sockaddr *)&bound, &length) != 0) {
		const int error = errno;

		close(fd);
		return error;
	}
	*listener = fd;
	*port = ntohs(bound.sin_port);
	return 0;
}

void proxy_address_no_delay(int fd)
{
	const int one = 1;

	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
}
