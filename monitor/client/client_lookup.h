/*
 * client_lookup.h: host name resolution. getaddrinfo() can block for a minute, so a separate thread
 * calls it, and no thread waits for it while holding a lock.
 */
#ifndef DMONITOR_CLIENT_LOOKUP_H
#define DMONITOR_CLIENT_LOOKUP_H

#include <netdb.h>

struct dmonitor_lookup;

/* Resolve ${host} and ${port} in the calling thread, and return the result of getaddrinfo().
 * "localhost" always resolves to 127.0.0.1 and ::1, even without /etc/hosts. */
int dmonitor_lookup_now(const char *host, const char *port, struct addrinfo **found);

/* Start to resolve ${host} with ${port}. Return 0, ENOMEM, EAGAIN, EMFILE or ENFILE. */
int dmonitor_lookup_begin(const char *host, const char *port, struct dmonitor_lookup **lookup);

/* _done() says whether ${lookup} has finished. The descriptor of _fd() then becomes readable. */
bool dmonitor_lookup_done(const struct dmonitor_lookup *lookup);
int dmonitor_lookup_fd(const struct dmonitor_lookup *lookup);

/* Release *${lookup} and set it to NULL. Return the result of getaddrinfo(), or EAI_AGAIN if the
 * lookup has not finished. On success, the caller passes *${found} to freeaddrinfo(). */
int dmonitor_lookup_end(struct dmonitor_lookup **lookup, struct addrinfo **found);

#endif
