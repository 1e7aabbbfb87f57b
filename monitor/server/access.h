/* access.h: checks that the key file gives each request the permission that its action needs. */
#ifndef DMONITOR_ACCESS_H
#define DMONITOR_ACCESS_H

#include "monitor/core/core.h"
#include "monitor/keys/keys.h"

enum { ACCESS_FAULT_BYTES = 192 };

/* Return NULL if the client with ${key} may send the message ${event}, or else an error message,
 * which may be stored in ${fault}. A client that needed no key ("") may send any known action. */
const char *access_fault(const struct keys *keys, const char *key,
                         const struct dmonitor_event *event, const struct dmonitor_core *core,
                         char fault[ACCESS_FAULT_BYTES]);

/* Whether the client with ${key} has ${right} for ${monitor}; NULL means all monitors. */
bool access_may(const struct keys *keys, const char *key, enum key_right right,
                const char *monitor);

/* Remove the monitors or queues that the client with ${key} may not see from the ${reply} to its
 * ${request}, which may be NULL. */
void access_trim(const struct keys *keys, const char *key, const struct dmonitor_request *request,
                 struct dmonitor_reply *reply);

#endif
