/* proxy_address.h: the addresses of the real servers, and of the proxy that clients use instead. */
#ifndef SIM_PROXY_ADDRESS_H
#define SIM_PROXY_ADDRESS_H

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

enum { PROXY_SERVERS_MAX = 16, PROXY_ADDRESSES_MAX = 4, PROXY_AFFIX_BYTES = 320 };

struct proxy_server {
	struct proxy_address {
		struct sockaddr_storage socket;
		socklen_t size_bytes;
	} addresses[PROXY_ADDRESSES_MAX]; /* tried in this order */
	size_t address_count;
	/* The text around HOST:PORT that a client still needs: "curve+tcp://" and "?keys=FILE". */
	char before[PROXY_AFFIX_BYTES], after[PROXY_AFFIX_BYTES];
	const char *proxy_host; /* HOST in the proxy's endpoint; must match a TLS certificate */
};

/* Read a comma-separated list of endpoints and resolve their host names. Returns NULL, or the
 * reason why ${list} cannot be used. */
const char *proxy_address_read(const char *list, struct proxy_server servers[PROXY_SERVERS_MAX],
                               size_t *count);

/* Open a non-blocking listener on a free port of 127.0.0.1. Errors: those of socket(2). */
int proxy_address_listen(int *listener, uint16_t *port);

/* The address of ${port} on 127.0.0.1. */
struct proxy_address proxy_address_local(uint16_t port);

/* Make a TCP socket send small writes at once. Other sockets are not affected. */
void proxy_address_no_delay(int fd);

#endif
