/* listener.c: opens TCP and Unix listening sockets, whose options their connections inherit. */
#include "listener.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/filter.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "monitor/wire/endpoint.h"

enum { BACKLOG = 4096 };

static void set_options(int descriptor)
{
	static const struct {
		int level, option, value;
	} options[] = {
		{ SOL_SOCKET, SO_REUSEADDR, 1 },  /* a restarted server can bind at once */
		{ IPPROTO_IPV6, IPV6_V6ONLY, 0 }, /* [::] always includes IPv4 */
		{ IPPROTO_TCP, TCP_NODELAY, 1 },
		{ SOL_SOCKET, SO_KEEPALIVE, 1 }, /* detect a dead host within a minute */
		{ IPPROTO_TCP, TCP_KEEPIDLE, 30 },
		{ IPPROTO_TCP, TCP_KEEPINTVL, 10 },
		{ IPPROTO_TCP, TCP_KEEPCNT, 3 },
		{ IPPROTO_TCP, TCP_USER_TIMEOUT, 60000 }, /* likewise with unacknowledged data */
	};

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		setsockopt(descriptor, options[i].level, options[i].option, &options[i].value,
		           sizeof(options[i].value));
}

/* Close ${descriptor} after a failed call, and return that call's error. */
static int discard(int *descriptor)
{
	const int result = errno;

	close(*descriptor);
	*descriptor = -1;
	return result;
}

static int bind_to(const struct sockaddr *address, socklen_t size_bytes, int *descriptor)
{
	*descriptor = socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (*descriptor < 0)
		return errno;
	if (address->sa_family != AF_UNIX)
		set_options(*descriptor);
	return bind(*descriptor, address, size_bytes) == 0 ? 0 : discard(descriptor);
}

static int listen_at(const struct sockaddr *address, socklen_t size_bytes, int *descriptor)
{
	const int result = bind_to(address, size_bytes, descriptor);

	return result != 0 || listen(*descriptor, BACKLOG) == 0 ? result : discard(descriptor);
}

/* Rank an interface's ${address}: IPv4 is best, then IPv6, then link-local IPv6. 0: unusable. */
static int rank_of(const struct sockaddr *address)
{
	if (address == NULL || (address->sa_family != AF_INET && address->sa_family != AF_INET6))
		return 0;
	if (address->sa_family == AF_INET)
		return 3;
	return IN6_IS_ADDR_LINKLOCAL(&((const struct sockaddr_in6 *)address)->sin6_addr) ? 1 : 2;
}

/* Replace the name of a network interface in ${host} with its address. */
static int find_interface(char *host, socklen_t room_bytes)
{
	const struct sockaddr *best = NULL;
	struct ifaddrs *all;
	int result = ENODEV;

	if (getifaddrs(&all) != 0)
		return errno;
	for (const struct ifaddrs *at = all; at != NULL; at = at->ifa_next)
		if (strcmp(at->ifa_name, host) == 0 && rank_of(at->ifa_addr) > rank_of(best))
			best = at->ifa_addr;
	if (best != NULL && getnameinfo(best,
	                                best->sa_family == AF_INET ? sizeof(struct sockaddr_in)
	                                                           : sizeof(struct sockaddr_in6),
	                                host, room_bytes, NULL, 0, NI_NUMERICHOST) == 0)
		result = 0;
	freeifaddrs(all);
	return result;
}

/* Listen at the host's first local address. `*` means IPv4 only; [::] means IPv4 and IPv6. */
static int listen_at_host(struct endpoint *endpoint, int *descriptor)
{
	const struct addrinfo hints = { .ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM };
	const char *host = strcmp(endpoint->host, "*") == 0 ? "0.0.0.0" : endpoint->host;
	struct addrinfo *found;
	char port[8];
	int result;

	snprintf(port, sizeof(port), "%u", endpoint->port);
	if (if_nametoindex(host) != 0 &&
	    (result = find_interface(endpoint->host, sizeof(endpoint->host))) != 0)
		return result;
	if ((result = getaddrinfo(host, port, &hints, &found)) != 0)
		return result == EAI_SYSTEM ? errno : ENODEV;
	result = EADDRNOTAVAIL;
	for (const struct addrinfo *at = found;
	     at != NULL && (result == EADDRNOTAVAIL || result == EAFNOSUPPORT); at = at->ai_next)
		result = listen_at(at->ai_addr, at->ai_addrlen, descriptor);
	freeaddrinfo(found);
	return result;
}

/* Remove a stale socket file, at which no process listens, from the path of ${address}. */
static int clear_path(const struct sockaddr_un *address, socklen_t size_bytes)
{
	const char *path = address->sun_path;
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
	/* EAGAIN means that a process is listening, but its backlog is full. */
	taken =
	    connect(probe, (const struct sockaddr *)address, size_bytes) == 0 || errno == EAGAIN;
	close(probe);
	if (taken)
		return EADDRINUSE;
	return unlink(path) == 0 || errno == ENOENT ? 0 : errno;
}

int listener_open(const char *text, int *descriptor, char *bound, size_t room_bytes)
{
	struct endpoint endpoint;
	char tcp[ENDPOINT_TCP_BYTES];
	int result;

	if (endpoint_read(text, true, &endpoint) != NULL)
		return EINVAL;
	if (endpoint.host[0] != '\0')
		result = listen_at_host(&endpoint, descriptor);
	else if ((result = clear_path(&endpoint.path, endpoint.path_bytes)) == 0)
		result = listen_at((const struct sockaddr *)&endpoint.path, endpoint.path_bytes,
		                   descriptor);
	if (result != 0)
		return result;
	const struct listener_address address = listener_address_of(*descriptor);

	if (endpoint_write_tcp(&address.any, address.size_bytes,
	                       tcp)) /* keep a prefix such as tls+ */
		snprintf(bound, room_bytes, "%.*s%s", (int)(strstr(text, "tcp://") - text), text,
		         tcp);
	else
		snprintf(bound, room_bytes, "%s", text);
	return 0;
}

struct listener_address listener_address_of(int descriptor)
{
	struct listener_address address = { .storage = { 0 },
		                            .size_bytes = sizeof(address.storage) };

	getsockname(descriptor, &address.any, &address.size_bytes);
	return address;
}

int listener_reserve(const struct listener_address *address)
{
	int descriptor = -1;

	if (address->any.sa_family != AF_UNIX)
		bind_to(&address->any, address->size_bytes, &descriptor);
	return descriptor;
}

int listener_reopen(const struct listener_address *address, int *descriptor)
{
	const char *path = address->path.sun_path;
	static const char acl_name[] = "system.posix_acl_access";
	char acl[4096];
	struct stat old;
	const bool has_file = address->any.sa_family == AF_UNIX && lstat(path, &old) == 0;
	const ssize_t acl_bytes = has_file ? lgetxattr(path, acl_name, acl, sizeof(acl)) : 0;
	int result = has_file ? clear_path(&address->path, address->size_bytes) : 0;

	if (result == 0 && *descriptor < 0)
		result = bind_to(&address->any, address->size_bytes, descriptor);
	if (result != 0)
		return result;
	if (acl_bytes > 0)
		lsetxattr(path, acl_name, acl, (size_t)acl_bytes, 0);
	if (has_file) {
		/* Restore the owner. If the group cannot be restored, remove its permissions. */
		if (lchown(path, old.st_uid, old.st_gid) != 0 &&
		    lchown(path, (uid_t)-1, old.st_gid) != 0)
			old.st_mode &= ~(mode_t)S_IRWXG;
		if (fchmodat(AT_FDCWD, path, old.st_mode & ACCESSPERMS, AT_SYMLINK_NOFOLLOW) != 0)
			return discard(descriptor);
	}
	return listen(*descriptor, BACKLOG) == 0 ? 0 : discard(descriptor);
}

void listener_drop_packets(int descriptor, bool drops)
{
	static struct sock_filter drop_all = BPF_STMT(BPF_RET | BPF_K, 0);
	static const struct sock_fprog filter = { .len = 1, .filter = &drop_all };

	setsockopt(descriptor, SOL_SOCKET, drops ? SO_ATTACH_FILTER : SO_DETACH_FILTER, &filter,
	           sizeof(filter));
}

const char *listener_error(const char *text, int error)
{
	struct endpoint endpoint;
	const char *fault = endpoint_read(text, true, &endpoint);

	if (fault != NULL)
		return fault;
	if (error == EADDRINUSE && strcmp(endpoint.host, "::") == 0)
		return "Address already in use; [::] needs the port for both IPv6 and IPv4";
	if (error == EINVAL && strncasecmp(endpoint.host, "fe80:", 5) == 0)
		return "a link-local address needs a zone, such as [fe80::1%eth0]";
	if (error == ENODEV || error == EADDRNOTAVAIL)
		return "this machine has no such address";
	return error == EEXIST ? "the path exists and is not a socket" : strerror(error);
}

void listener_peer_user(int descriptor, char *text, size_t room_bytes)
{
	struct ucred peer;
	socklen_t size = sizeof(peer);

	text[0] = '\0';
	if (getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
	    peer.uid != (uid_t)-1)
		snprintf(text, room_bytes, "user:%u group:%u", peer.uid, peer.gid);
}
