/* http_port.h: the listening socket of --http. If servers on one machine share a journal and an
 * HTTP address, the active server gets the address, so that a load balancer can find it. */
#ifndef DMONITOR_HTTP_PORT_H
#define DMONITOR_HTTP_PORT_H

#include <sys/un.h>

#include "http.h"
#include "server_options.h"

struct http_port {
	struct http *http; /* NULL: not listening */
	struct http_pages pages;
	const char *address;
	/* The name of an abstract Unix socket. An active server that finds the HTTP address in use
	 * binds this name to ask the standbys to release the address. */
	struct sockaddr_un claim_name;
	int claim; /* the socket that is bound to claim_name, or -1 */
};

bool http_port_is_valid(const char *address);

/* Returns 0, or an error that has been reported. */
int http_port_init(struct http_port *port, const struct server_options *options,
                   const struct http_pages *pages);
void http_port_fini(struct http_port *port);

/* Acquire or release the address. Call this periodically. */
void http_port_update(struct http_port *port, bool active);

#endif
