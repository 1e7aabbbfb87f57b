/* dial.h: a TCP connection to the server of another system. */
#ifndef PERF_ENGINES_DIAL_H
#define PERF_ENGINES_DIAL_H

#include <stddef.h>

/* Write the host of ${endpoint}, tcp://HOST:PORT, to ${host}, without the brackets of an IPv6
 * address. Returns the port, which points into ${host}, or NULL if there is none. */
const char *dial_split(const char *endpoint, char *host, size_t room_bytes);

/* Connect to ${endpoint}, tcp://HOST:PORT, with TCP_NODELAY. Errors: EINVAL,
 * EHOSTUNREACH, those of connect(2). */
int dial(const char *endpoint, int *socket);

#endif
