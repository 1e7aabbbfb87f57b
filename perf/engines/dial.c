/* dial.c: parses a tcp://HOST:PORT endpoint and connects to it. */
#include "dial.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "perf/base/factors.h"
#include "monitor/base/sentence.h"

static int try_address(const struct addrinfo *address, int *connected)
{
	int one = 1;
	int made =
	    socket(address->ai_family, address->ai_socktype | SOCK_CLOEXEC, address->ai_protocol);
	if (made == -1)
		return errno;
	if (connect(made, address->ai_addr, address->ai_addrlen) != 0) {
		int failure = errno;
		close(made);
		return failure;
	}
	setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	*connected = made;
	return 0;
}

const char *dial_split(const char *endpoint, char *host, size_t room_bytes)
{
	const char *place = strstr(endpoint, "://");
	place = place != NULL ? place + strlen("://") : endpoint;
	const bool bracketed = place[0] == '[';
	sentence(host, room_bytes, "%s", place + bracketed);
	char *end = bracketed ? strstr(host, "]:") : strrchr(host, ':');
	if (end == NULL)
		return NULL;
	*end = '\0';
	return end + 1 + bracketed;
}

int dial(const char *endpoint, int *connected)
{
	char host[KEYS_TEXT_BYTES];
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	const char *port = dial_split(endpoint, host, sizeof(host));
	if (port == NULL)
		return EINVAL;
	if (getaddrinfo(host, port, &hints, &found) != 0)
		return EHOSTUNREACH;
	int failure = EHOSTUNREACH;
	for (const struct addrinfo *at = found; at != NULL && failure != 0; at = at->ai_next)
		failure = try_address(at, connected);
	freeaddrinfo(found);
	return failure;
}
