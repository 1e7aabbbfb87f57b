/* listener.c: see listener.h. What is set on a listening socket its connections inherit. */
#include "listener.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../wire/endpoint.h"

enum { BACKLOG = 4096 }; /* connections that come at once */

struct address {
	struct sockaddr_storage is;
	socklen_t size_bytes;
};

/* The IPv4 address of the network interface ${name}. */
static int find_interface(const char *name, struct address *address)
{
	struct ifaddrs *all;
	int result = ENODEV;

	if (getifaddrs(&all) != 0)
		return errno;
	for (const struct ifaddrs *at = all; at != NULL && result != 0; at = at->ifa_next) {
		if (at->ifa_addr == NULL || at->ifa_addr->sa_family != AF_INET ||
		    strcmp(at->ifa_name, name) != 0)
			continue;
		address->size_bytes = sizeof(struct sockaddr_in);
		memcpy(&address->is, at->ifa_addr, address->size_bytes);
		result = 0;
	}
	freeifaddrs(all);
	return result;
}

/* `*` is IPv4 alone; [::] is both. */
static int find_address(const struct endpoint *endpoint, struct address *address)
{
	const struct addrinfo hints = { .ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM };
	const char *host = strcmp(endpoint->host, "*") == 0 ? "0.0.0.0" : endpoint->host;
	struct addrinfo *found;
	char port[8];
	int result;

	snprintf(port, sizeof(port), "%u", endpoint->port);
	if (if_nametoindex(host) != 0) {
		result = find_interface(host, address);
		((struct sockaddr_in *)&address->is)->sin_port = htons(endpoint->port);
		return result;
	}
	if ((result = getaddrinfo(host, port, &hints, &found)) != 0)
		return result == EAI_SYSTEM ? errno : ENODEV;
	address->size_bytes = found->ai_addrlen;
	memcpy(&address->is, found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
	return 0;
}

static void set_options(int descriptor)
{
	static const struct {
		int level, option, value;
	} options[] = {
		{ SOL_SOCKET, SO_REUSEADDR, 1 }, /* a server that is started again finds its port */
		{ IPPROTO_TCP, TCP_NODELAY, 1 },
		{ SOL_SOCKET, SO_KEEPALIVE, 1 }, /* a host that is gone is noticed in a minute, */
		{ IPPROTO_TCP, TCP_KEEPIDLE, 30 },
		{ IPPROTO_TCP, TCP_KEEPINTVL, 10 },
		{ IPPROTO_TCP, TCP_KEEPCNT, 3 },
		{ IPPROTO_TCP, TCP_USER_TIMEOUT, 60000 }, /* also while an answer is on its way */
	};

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		setsockopt(descriptor, options[i].level, options[i].option, &options[i].value,
		           sizeof(options[i].value));
}

static int listen_at(const struct sockaddr *address, socklen_t size_bytes, int *descriptor)
{
	int result;

	*descriptor = socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (*descriptor < 0)
		return errno;
	if (address->sa_family != AF_UNIX)
		set_options(*descriptor);
	if (bind(*descriptor, address, size_bytes) == 0 && listen(*descriptor, BACKLOG) == 0)
		return 0;
	result = errno;
	close(*descriptor);
	return result;
}

static int listen_tcp(const struct endpoint *endpoint, int *descriptor, char *bound,
                      size_t room_bytes)
{
	struct address address;
	char host[INET6_ADDRSTRLEN + IF_NAMESIZE + 1], port[8];
	int result = find_address(endpoint, &address);

	if (result == 0)
		result = listen_at((struct sockaddr *)&address.is, address.size_bytes, descriptor);
	if (result != 0)
		return result;
	address.size_bytes = sizeof(address.is);
	getsockname(*descriptor, (struct sockaddr *)&address.is, &address.size_bytes);
	getnameinfo((struct sockaddr *)&address.is, address.size_bytes, host, sizeof(host), port,
	            sizeof(port), NI_NUMERICHOST | NI_NUMERICSERV);
	snprintf(bound, room_bytes,
	         address.is.ss_family == AF_INET6 ? "%stcp://[%s]:%s" : "%stcp://%s:%s",
	         endpoint->encrypted        ? "curve+"
	         : endpoint->zeromq != NULL ? "zeromq+"
	                                    : "",
	         host, port);
	return 0;
}

/* Make way at the path of ${endpoint} if what is there is a socket at which nobody listens. */
static int clear_path(const struct endpoint *endpoint)
{
	const char *path = endpoint->path.sun_path;
	struct stat status;
	bool taken;
	int probe;

	if (path[0] == '\0' || lstat(path, &status) != 0)
		return 0;
	if (!S_ISSOCK(status.st_mode))
		return EEXIST;
	probe = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (probe < 0)
		return errno;
	/* EAGAIN: somebody does, and hangs. */
	taken =
	    connect(probe, (const struct sockaddr *)&endpoint->path, endpoint->path_bytes) == 0 ||
	    errno == EAGAIN;
	close(probe);
	if (taken)
		return EADDRINUSE;
	return unlink(path) == 0 || errno == ENOENT ? 0 : errno;
}

int listener_open(const char *text, int *descriptor, char *bound, size_t room_bytes)
{
	struct endpoint endpoint;
	int result;

	if (endpoint_read(text, true, &endpoint) != NULL)
		return EINVAL;
	if (endpoint.host[0] != '\0')
		return listen_tcp(&endpoint, descriptor, bound, room_bytes);
	result = clear_path(&endpoint);
	if (result == 0)
		result = listen_at((const struct sockaddr *)&endpoint.path, endpoint.path_bytes,
		                   descriptor);
	if (result == 0)
		snprintf(bound, room_bytes, "%s", text);
	return result;
}

const char *listener_error(const char *text, int error)
{
	struct endpoint endpoint;
	const char *fault = endpoint_read(text, true, &endpoint);

	if (fault != NULL)
		return fault;
	switch (error) {
	case ENODEV:
	case EADDRNOTAVAIL:
		return "this machine has no such address";
	case EEXIST:
		return "the path exists and is not a socket";
	default:
		return strerror(error);
	}
}

int listener_accept(int descriptor)
{
	return accept4(descriptor, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
}

bool listener_is_local(int descriptor)
{
	struct sockaddr_storage address;
	socklen_t size = sizeof(address);
	struct in6_addr v6;

	if (getpeername(descriptor, (struct sockaddr *)&address, &size) != 0)
		return false;
	if (address.ss_family == AF_UNIX)
		return true;
	if (address.ss_family == AF_INET)
		return ntohl(((struct sockaddr_in *)&address)->sin_addr.s_addr) >> 24 == 127;
	if (address.ss_family != AF_INET6)
		return false;
	v6 = ((struct sockaddr_in6 *)&address)->sin6_addr;
	return IN6_IS_ADDR_LOOPBACK(&v6) || (IN6_IS_ADDR_V4MAPPED(&v6) && v6.s6_addr[12] == 127);
}

void listener_tell_user(int descriptor, char *text, size_t room_bytes)
{
	struct ucred who;
	socklen_t size = sizeof(who);

	text[0] = '\0';
	if (getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &who, &size) == 0 &&
	    who.uid != (uid_t)-1)
		snprintf(text, room_bytes, "user:%u group:%u", who.uid, who.gid);
}
