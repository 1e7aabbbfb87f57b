/* zeromq_socket.c: sets a libzmq socket's keys, and connects it to numeric addresses. */
#include "zeromq_socket.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <zmq.h>

#include "monitor/wire/endpoint.h"
#include "client_address.h"
#include "client_lookup.h"

int dmonitor_zeromq_set_keys(void *socket, const struct keys *keys)
{
	char public_key[KEY_TEXT_BYTES];

	if (keys == NULL)
		return 0;
	return zmq_curve_public(public_key, keys->secret) == 0 &&
	               zmq_setsockopt(socket, ZMQ_CURVE_SERVERKEY, keys->server,
	                              sizeof(keys->server)) == 0 &&
	               zmq_setsockopt(socket, ZMQ_CURVE_PUBLICKEY, public_key,
	                              sizeof(public_key)) == 0 &&
	               zmq_setsockopt(socket, ZMQ_CURVE_SECRETKEY, keys->secret,
	                              sizeof(keys->secret)) == 0
	           ? 0
	           : EINVAL;
}

static void set_option(void *socket, int option, int value)
{
	zmq_setsockopt(socket, option, &value, sizeof(value));
}

static int connect_to(void *socket, const char *endpoint)
{
	set_option(socket, ZMQ_IPV6, strchr(endpoint, '[') != NULL);
	return zmq_connect(socket, endpoint) == 0 ? 0 : zmq_errno();
}

static int connect_to_address(void *socket, const struct addrinfo *address)
{
	char endpoint[ENDPOINT_TCP_BYTES];

	return endpoint_write_tcp(address->ai_addr, address->ai_addrlen, endpoint)
	           ? connect_to(socket, endpoint)
	           : EINVAL;
}

/* Parse ${text}, and return whether it is a TCP endpoint with a host for getaddrinfo(). Other forms
 * (ipc, a wildcard, a source address) are left to libzmq. */
static bool read_tcp(const char *text, struct endpoint *endpoint)
{
	return endpoint_read(text, false, endpoint) == NULL && endpoint->host[0] != '\0' &&
	       strpbrk(endpoint->host, "*;/ ") == NULL;
}

int dmonitor_zeromq_connect_one(void *socket, struct dmonitor_address *where)
{
	const char *text = dmonitor_address_of_zeromq(where);
	const struct addrinfo *address;
	struct endpoint endpoint;

	if (!read_tcp(text, &endpoint))
		return connect_to(socket, text);
	address = dmonitor_address_resolve(where);
	return address == NULL ? EAGAIN : connect_to_address(socket, address);
}

int dmonitor_zeromq_connect_all(void *socket, const char *text)
{
	struct endpoint endpoint;
	struct addrinfo *found;
	char port[8];
	int result = 0;

	set_option(socket, ZMQ_IMMEDIATE, 1);
	if (!read_tcp(text, &endpoint))
		return connect_to(socket, text);
	snprintf(port, sizeof(port), "%u", endpoint.port);
	/* If the lookup fails, pass the host name to libzmq, which keeps trying to resolve it. */
	if (dmonitor_lookup_now(endpoint.host, port, &found) != 0)
		return connect_to(socket, text);
	for (const struct addrinfo *at = found; at != NULL && result == 0; at = at->ai_next)
		result = connect_to_address(socket, at);
	freeaddrinfo(found);
	return result;
}
