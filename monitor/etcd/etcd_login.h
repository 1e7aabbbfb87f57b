/* etcd_login.h: the authentication token that the connections to an etcd cluster share. No I/O. */
#ifndef DMONITOR_ETCD_LOGIN_H
#define DMONITOR_ETCD_LOGIN_H

#include <stdint.h>

struct etcd_login {
	char *header;       /* the HTTP header with the token, or NULL */
	int64_t refresh_ns; /* halfway to the token's expiry; 0 if it has no fixed expiry */
	int timeouts;       /* number of requests with this token that timed out */
	bool disabled;      /* etcd did not require authentication when last asked */
	const void *signer; /* the connection that is signing in, or NULL */
};

/* Return the malloc'd JSON login request for ${user} (NAME or NAME:PASSWORD); NULL: no memory. */
char *etcd_login_request(const char *user);

/* Replace the token. ${token} may be NULL. */
void etcd_login_set(struct etcd_login *login, const char *token);

#endif
