/* refusal.h: log entries for peers whose ZMTP handshake the server refuses. */
#ifndef DMONITOR_REFUSAL_H
#define DMONITOR_REFUSAL_H

enum refusal { REFUSAL_VERSION, REFUSAL_MECHANISM, REFUSAL_SOCKET_TYPE, REFUSAL_TLS, REFUSALS };

/* Log why the peer of the socket ${descriptor} is refused; -1: the socket is closed already. Such
 * peers reconnect for ever, so each ${reason} is logged at most once in 10 s. */
void refusal_log(enum refusal reason, int descriptor);

/* Log the ${fault} of a TLS connection, likewise. */
void refusal_log_tls(const char *fault, int descriptor);

#endif
