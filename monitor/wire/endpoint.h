/*
 * endpoint.h: where one listens or connects: tcp://HOST:PORT, ipc://PATH, or ipc://@NAME, which has
 * no file; tls+tcp://; and, over libzmq, zeromq+tcp://, zeromq+ipc:// and curve+tcp://. An IPv6
 * address is written in brackets, with an optional zone: [fe80::1%eth0]. No sockets are used here.
 */
#ifndef DMONITOR_ENDPOINT_H
#define DMONITOR_ENDPOINT_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/un.h>

struct endpoint {
	const char *zeromq; /* what libzmq is to be told; NULL: it is not asked */
	bool encrypted;     /* with CURVE */
	bool tls;
	char host[256]; /* of tcp, without the brackets of IPv6; "" for ipc */
	uint16_t port;  /* 0 where one listens: any */
	struct sockaddr_un path;
	socklen_t path_bytes;
};

/* What libzmq is to be told where ${text} is to go over it; else NULL. */
const char *endpoint_over_zeromq(const char *text);

/* Whether ${text} begins with curve+; with tls+. */
bool endpoint_is_encrypted(const char *text);
bool endpoint_is_tls(const char *text);

/* Cut the options off a TLS endpoint, and return them without the `?`. If it has none, return those
 * of the last endpoint of ${list}, which may be NULL, or else "". */
const char *endpoint_cut_tls(char *text, const char *list);

/* Cut off the file of keys that an encrypted endpoint or one of ipc names. "": it is encrypted, and
 * names none; NULL: it needs none. */
const char *endpoint_cut_keys(char *text);

/* Cut the next endpoint off a list of them, between commas; NULL: there are no more. A path may
 * have commas, too: the next one begins with a way, as tcp:// is. */
char *endpoint_cut(char **list);

/* The file of keys that the last one of a list names, for those that name none; NULL: it does not.
 */
const char *endpoint_shared_keys(const char *list);

/* Read ${text}: NULL, or why it is no endpoint where one ${listens}, or else connects. */
const char *endpoint_read(const char *text, bool listens, struct endpoint *endpoint);

enum { ENDPOINT_TCP_BYTES = 80 };

/* Write ${address} as tcp://HOST:PORT with a numeric host. False: it is neither IPv4 nor IPv6. */
bool endpoint_write_tcp(const struct sockaddr *address, socklen_t size_bytes,
                        char text[ENDPOINT_TCP_BYTES]);

#endif
