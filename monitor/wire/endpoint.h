/* endpoint.h: parsing of endpoints: tcp://HOST:PORT, ipc://PATH, or ipc://@NAME, which has no file;
 * tls+tcp://; and, over libzmq, zeromq+tcp://, zeromq+ipc:// and curve+tcp://. An IPv6 address is
 * written in brackets, with an optional zone: [fe80::1%eth0]. No sockets are used here. */
#ifndef DMONITOR_ENDPOINT_H
#define DMONITOR_ENDPOINT_H

#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

struct endpoint {
	const char *zeromq; /* the address to pass to libzmq; NULL: libzmq is not used */
	bool encrypted;     /* the endpoint uses CURVE */
	bool tls;
	char host[256]; /* the TCP host, without IPv6 brackets; "" for ipc */
	uint16_t port;  /* 0: a listener takes any free port */
	struct sockaddr_un path;
	socklen_t path_bytes;
};

/* The address to pass to libzmq, or NULL if the endpoint ${text} does not use libzmq. */
const char *endpoint_over_zeromq(const char *text);

/* Whether ${text} begins with "curve+" and "tls+", respectively. */
bool endpoint_is_encrypted(const char *text);
bool endpoint_is_tls(const char *text);

/* Cut the options off a TLS endpoint, and return them without the `?`. If it has none, return those
 * of the last endpoint of ${list}, which may be NULL, or else "". */
const char *endpoint_cut_tls(char *text, const char *list);

/* Cut "?keys=FILE" off a CURVE or ipc endpoint, and return FILE. Returns "" for a CURVE endpoint
 * without a key file, and NULL for an endpoint that needs none. */
const char *endpoint_cut_keys(char *text);

/* Remove and return the first endpoint of a comma-separated ${list}; NULL at its end. A path may
 * contain commas, so a comma separates only if a scheme such as tcp:// follows. */
char *endpoint_cut(char **list);

/* The key file of the last endpoint in ${list}, which is the default for the others; or NULL. */
const char *endpoint_shared_keys(const char *list);

/* Parse ${text} as an address to connect to, or to bind if ${listens}. Returns NULL or an error. */
const char *endpoint_read(const char *text, bool listens, struct endpoint *endpoint);

enum { ENDPOINT_TCP_BYTES = 80 };

/* Write ${address} as tcp://HOST:PORT with a numeric host. False: it is neither IPv4 nor IPv6. */
bool endpoint_write_tcp(const struct sockaddr *address, socklen_t size_bytes,
                        char text[ENDPOINT_TCP_BYTES]);

#endif
