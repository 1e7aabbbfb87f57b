/*
 * http_port.h: the address of --http. Servers that share a machine and a journal may be given the
 * same address. It then belongs to the active server, which a load balancer must be able to find.
 */
#ifndef DMONITOR_HTTP_PORT_H
#define DMONITOR_HTTP_PORT_H

#include <sys/un.h>

#include "http.h"
#include "server_options.h"

struct http_port {
	struct http *http; /* NULL: not listening */
	struct http_pages pages;
	const char *address;
	/* An active server that finds the address in use binds this abstract socket, and standbys
	 * then release the address. The name disappears with its owner. */
	struct sockaddr_un claim_name;
	int claim; /* -1: none */
};

/* Whether ${address} has the form HOST:PORT. */
bool http_port_is_valid(const char *address);

/* Returns 0, or an error that has been reported. */
int http_port_init(struct http_port *port, const struct server_options *options,
                   const struct http_pages *pages);
void http_port_fini(struct http_port *port);

/* Acquire or release the address. Call this periodically. */
void http_port_update(struct http_port *port, bool active);

#endif
