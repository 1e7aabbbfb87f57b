/* socket_address.c: formats and compares socket addresses, as docs/protocol.md specifies. */
#include "socket_address.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { TEXT_BYTES = DMONITOR_NAME_BYTES + 1, BOOT_ID_BYTES = 36 };

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
	struct sockaddr_un path;
};

/* Append the boot ID and network namespace to a loopback address. Every host and container has its
 * own 127.0.0.1, so a tunnel between two could otherwise look like a direct connection. */
static bool append_namespace(char text[TEXT_BYTES])
{
	const int file = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
	const size_t length = strlen(text);
	char boot_id[BOOT_ID_BYTES + 1] = "";
	struct stat network;
	bool known;

	if (file < 0)
		return false;
	known = read(file, boot_id, BOOT_ID_BYTES) == BOOT_ID_BYTES &&
	        stat("/proc/thread-self/ns/net", &network) == 0;
	close(file);
	return known && snprintf(text + length, TEXT_BYTES - length, " %s/%llu", boot_id,
	                         (unsigned long long)network.st_ino) > 0;
}

/* These two write HOST:PORT, and return whether the host is a loopback address. */
static bool write_v4(const unsigned char bytes[4], in_port_t port,
                     char text[DMONITOR_PEER_NAME_BYTES])
{
	char host[INET_ADDRSTRLEN];

	inet_ntop(AF_INET, bytes, host, sizeof(host));
	snprintf(text, DMONITOR_PEER_NAME_BYTES, "%s:%u", host, ntohs(port));
	return bytes[0] == IN_LOOPBACKNET;
}

static bool write_ip(const union address *address, char text[DMONITOR_PEER_NAME_BYTES])
{
	const struct in6_addr *ip = &address->v6.sin6_addr;
	char host[INET6_ADDRSTRLEN];

	if (address->any.sa_family == AF_INET)
		return write_v4((const unsigned char *)&address->v4.sin_addr, address->v4.sin_port,
		                text);
	if (IN6_IS_ADDR_V4MAPPED(ip))
		return write_v4(&ip->s6_addr[12], address->v6.sin6_port, text);
	inet_ntop(AF_INET6, ip, host, sizeof(host));
	snprintf(text, DMONITOR_PEER_NAME_BYTES, "[%s]:%u", host, ntohs(address->v6.sin6_port));
	return IN6_IS_ADDR_LOOPBACK(ip);
}

/* Format an abstract socket name, such as autobind assigns. False for any other address. */
static bool write_abstract(const struct sockaddr_un *address, socklen_t size_bytes,
                           char text[TEXT_BYTES])
{
	const int length = (int)size_bytes - (int)offsetof(struct sockaddr_un, sun_path) - 1;

	return length > 0 && address->sun_path[0] == '\0' &&
	       snprintf(text, TEXT_BYTES, "@%.*s", length, address->sun_path + 1) == length + 1 &&
	       dmonitor_id_valid(text);
}

/* Get the socket's own ${address}, or its peer's if ${of_peer}. Returns the size; 0 on failure. */
static socklen_t get_address(int descriptor, bool of_peer, union address *address)
{
	socklen_t size_bytes = sizeof(*address);

	*address = (union address){ .path.sun_family = AF_UNSPEC };
	return (of_peer ? getpeername(descriptor, &address->any, &size_bytes)
	                : getsockname(descriptor, &address->any, &size_bytes)) == 0
	           ? size_bytes
	           : 0;
}

static bool is_ip(const union address *address)
{
	return address->any.sa_family == AF_INET || address->any.sa_family == AF_INET6;
}

static bool write_address(int descriptor, bool of_peer, char text[TEXT_BYTES])
{
	union address address;
	const socklen_t size_bytes = get_address(descriptor, of_peer, &address);

	if (is_ip(&address))
		return !write_ip(&address, text) || append_namespace(text);
	return address.any.sa_family == AF_UNIX && write_abstract(&address.path, size_bytes, text);
}

/* Whether the IP address belongs to this machine. Returns true if the test is inconclusive. */
static bool is_local(union address address)
{
	const int probe = socket(address.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	bool local;

	if (probe < 0)
		return true;
	address.v4.sin_port = 0; /* IPv6 has its port at the same offset */
	local = bind(probe, &address.any, sizeof(address)) == 0 || errno != EADDRNOTAVAIL;
	close(probe);
	return local;
}

bool dmonitor_socket_is_loopback(int descriptor)
{
	union address peer;
	char ignored[DMONITOR_PEER_NAME_BYTES];

	get_address(descriptor, true, &peer);
	return is_ip(&peer) ? write_ip(&peer, ignored) : peer.any.sa_family == AF_UNIX;
}

/* Get the addresses that the server compares with its own view to detect a proxy. A proxy on this
 * machine can have the client's source address and port by chance, so also report the address that
 * the client connected to. Omit that one if it is remote, because NAT may change it. */
void dmonitor_socket_ends(int descriptor, struct dmonitor_ends *ends)
{
	union address server;

	ends->server[0] = '\0';
	ends->is_loopback = dmonitor_socket_is_loopback(descriptor);
	get_address(descriptor, true, &server);
	if (!write_address(descriptor, false, ends->client))
		strcpy(ends->client, DMONITOR_NO_ADDRESS);
	else if (is_ip(&server) && !write_ip(&server, ends->server) && !is_local(server))
		ends->server[0] = '\0';
}

bool dmonitor_socket_matches(int descriptor, const struct dmonitor_request *hello)
{
	char seen[TEXT_BYTES];
	union address own;

	if (!write_address(descriptor, true, seen) || strcmp(seen, hello->address) != 0)
		return false;
	if (hello->server_address == NULL)
		return true;
	get_address(descriptor, false, &own);
	if (!is_ip(&own))
		return false;
	write_ip(&own, seen);
	return strcmp(seen, hello->server_address) == 0;
}

void dmonitor_socket_peer_name(int descriptor, char name[DMONITOR_PEER_NAME_BYTES])
{
	union address address;
	struct ucred peer;

	name[0] = '\0';
	if (get_address(descriptor, true, &address) == 0)
		return;
	if (address.any.sa_family != AF_UNIX)
		write_ip(&address, name);
	else if (getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &peer,
	                    &(socklen_t){ sizeof(peer) }) == 0)
		snprintf(name, DMONITOR_PEER_NAME_BYTES, "pid:%d", peer.pid);
}
