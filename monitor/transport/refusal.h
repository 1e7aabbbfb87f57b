/* refusal.h: reports why the server refuses a connection. */
#ifndef DMONITOR_REFUSAL_H
#define DMONITOR_REFUSAL_H

enum refusal {
	REFUSAL_VERSION,
	REFUSAL_MECHANISM,
	REFUSAL_SOCKET_TYPE,
	REFUSAL_TLS,
	REFUSAL_CONNECTIONS,
	REFUSAL_DESCRIPTORS,
	REFUSAL_ERRORS,
	REFUSAL_UNREAD,
	REFUSALS
};

/* Log why the peer of the socket ${descriptor} is refused; -1: the socket is closed already. Such
 * peers reconnect for ever, so each ${reason} is logged at most once in 10 s. */
void refusal_log(enum refusal reason, int descriptor);

/* Log the ${fault} of a TLS connection, unless the same fault was logged in the last 10 s. */
void refusal_log_tls(const char *fault, int descriptor);

/* Notify a new client that the server is at its connection limit. This avoids a ZMTP ERROR or a
 * fatal TLS alert, after which the client would stop retrying and lose its session. */
void refusal_send_limit(int descriptor, bool tls);

#endif
