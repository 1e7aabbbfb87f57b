/*
 * client_lookup.h: the addresses of a host's name. The C library may take a minute to find them, so
 * a thread of its own asks, and nobody who holds a lock waits for it.
 */
#ifndef DMONITOR_CLIENT_LOOKUP_H
#define DMONITOR_CLIENT_LOOKUP_H

#include <netdb.h>
#include <stdbool.h>

struct dmonitor_lookup;

/* Wait for the IPv4 and IPv6 addresses of ${host} with ${port}; returns as getaddrinfo() does.
 * localhost is both loopback addresses, even on a system without /etc/hosts. */
int dmonitor_lookup_now(const char *host, const char *port, struct addrinfo **found);

/* Begin to look for ${host} with ${port}. 0; ENOMEM; EAGAIN, EMFILE or ENFILE where a thread or a
 * descriptor cannot be had. */
int dmonitor_lookup_begin(const char *host, const char *port, struct dmonitor_lookup **lookup);

/* Whether it is done; and the descriptor that becomes readable then. */
bool dmonitor_lookup_done(const struct dmonitor_lookup *lookup);
int dmonitor_lookup_fd(const struct dmonitor_lookup *lookup);

/* Give ${lookup} up, done or not, and null it. 0: ${found} are the addresses, for freeaddrinfo();
 * or why there are none, for gai_strerror(): EAI_AGAIN where it is not done. */
int dmonitor_lookup_end(struct dmonitor_lookup **lookup, struct addrinfo **found);

#endif
