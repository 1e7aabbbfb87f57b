/* nesting.h: the monitors that enclosing `dmonitor run` commands hold. */
#ifndef DMONITOR_NESTING_H
#define DMONITOR_NESTING_H

#include "monitor/dmonitor.h"

/* The environment variable in which `dmonitor run` lists the monitors held for its command. Each
 * entry is " NAME,SERVER,PID", with the server's ID and the PID of the holding process. */
#define NESTING_VARIABLE "DMONITOR_HELD"

/* The value of NESTING_VARIABLE, or "" if it is unset. */
const char *nesting_held(void);

/* If an ancestor `dmonitor run` process holds monitor ${name}, print an error and return true. */
bool nesting_refuse(const dmonitor_session *session, const char *name);

#endif
