/* zookeeper_messages.c: the server's counters, asked for by a word of four letters. */
#include "zookeeper_internal.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "perf/engines/dial.h"

#define WORD "srvr"

enum { PATIENCE_S = 2 };

/* The server closes the connection behind its answer. */
static int ask(int server, char *text, size_t room_bytes)
{
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	if (setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) != 0)
		return errno;
	size_t length = 0;
	ssize_t got = send(server, WORD, strlen(WORD), MSG_NOSIGNAL);
	while (got > 0 && length < room_bytes - 1) {
		got = recv(server, text + length, room_bytes - 1 - length, 0);
		length += got > 0 ? (size_t)got : 0;
	}
	text[length] = '\0';
	return got < 0 ? errno : 0;
}

/* What keeps sessions alive is counted too, but only workers that rest send it. */
int zookeeper_messages(const char *endpoint, struct engine_messages *messages)
{
	static int64_t askings;
	char text[1024];
	long long received;
	long long sent;
	int server;
	int failure = dial(endpoint, &server);
	if (failure != 0)
		return failure;
	failure = ask(server, text, sizeof(text));
	close(server);
	if (failure != 0)
		return failure;
	const char *counters = strstr(text, "Received: ");
	if (counters == NULL ||
	    sscanf(counters, "Received: %lld Sent: %lld", &received, &sent) != 2)
		return EPROTO;
	askings++;
	*messages =
	    (struct engine_messages){ .received = received - askings, .sent = sent - askings };
	return 0;
}
