/* monitor_keys.h: keys and certificates for encrypted connections between workers and a server. */
#ifndef PERF_ENGINES_MONITOR_KEYS_H
#define PERF_ENGINES_MONITOR_KEYS_H

#include <stddef.h>

#include "perf/base/factors.h"

/* Create a key file that lasts as long as this process, and point DMONITOR_KEYS to it, for the
 * library and for servers that start later. Returns 0 or an errno value. */
int monitor_keys_make(void);

/* Use the secret key and the clients of the server's key file ${path} instead of new keys. Call it
 * before monitor_keys_make(). Errors: EINVAL, with the reason in ${error}. */
int monitor_keys_adopt(const char *path, char error[KEYS_SENTENCE_BYTES]);

/* Restore the user's value of DMONITOR_KEYS, which monitor_keys_make() has overridden. */
void monitor_keys_restore(void);

/* Append "?ca=...&cert=...&key=..." to the TLS ${endpoint}. Server and workers share a self-signed
 * certificate for loopback, which lasts as long as this process. Errors: EINVAL, with ${error}. */
int monitor_keys_certify(char *endpoint, size_t room_bytes, char error[KEYS_SENTENCE_BYTES]);

#endif
