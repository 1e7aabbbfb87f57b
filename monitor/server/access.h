/* access.h: checks requests against the key file, by the action table in wire/wire_actions.c. */
#ifndef DMONITOR_ACCESS_H
#define DMONITOR_ACCESS_H

#include "monitor/core/core.h"
#include "monitor/keys/keys.h"

enum { ACCESS_FAULT_BYTES = 192 };

/* Why the client with ${key} may not send the message ${event}, possibly written to ${fault}; NULL
 * if it may. A client that needed no key ("") may send every action in the table. */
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
