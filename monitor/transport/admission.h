/* admission.h: which local users may connect without a key or a certificate. */
#ifndef DMONITOR_ADMISSION_H
#define DMONITOR_ADMISSION_H

#include <stdint.h>
#include <sys/types.h>

#include "monitor/keys/keys.h"

enum { ADMISSION_FAULT_BYTES = 192, ADMISSION_CACHED_USERS = 16 };

enum admission_verdict {
	ADMISSION_GRANTED,
	ADMISSION_OTHER_USER,
	ADMISSION_UNLISTED, /* an ipc client, and the key file lists no user or group */
	ADMISSION_ANONYMOUS /* the connection has no open socket on this machine */
};

struct admission_result {
	enum admission_verdict verdict;
	uid_t user;
};

struct admission {
	bool is_open;      /* --allow-plain */
	const char *group; /* its members are admitted too; NULL: none */
	int diagnostics;   /* a NETLINK_SOCK_DIAG socket, or -1 */
	bool is_blind;     /* the kernel cannot name the user of a TCP socket */
	struct admission_member {
		uid_t user;
		bool is_member;
		int64_t expires_ns;
	} members[ADMISSION_CACHED_USERS];
};

/* Prepare to check the clients of the plain socket ${listener}. Logs once if the kernel cannot. */
void admission_prepare(struct admission *admission, int listener);
void admission_close(struct admission *admission);

/* Check the new, unauthenticated connection ${descriptor}. ${keys} is the key file, or NULL. */
struct admission_result admission_check(struct admission *admission, const struct keys *keys,
                                        int descriptor);

/* Write the cause of a refusal and its remedy to ${fault}, and return it. NULL: no refusal. */
const char *admission_explain(const struct admission *admission, struct admission_result result,
                              char fault[ADMISSION_FAULT_BYTES]);

#endif
