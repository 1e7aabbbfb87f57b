/* nesting.h: the monitors that enclosing `dmonitor run` commands hold. */
#ifndef DMONITOR_NESTING_H
#define DMONITOR_NESTING_H

#include "monitor/dmonitor.h"

/* In the command's environment: each monitor as " NAME,SERVER,PID", with the server's ID and the
 * holder's process ID. */
#define NESTING_VARIABLE "DMONITOR_HELD"

/* The value of NESTING_VARIABLE, or "" if it is unset. */
const char *nesting_held(void);

/* If an enclosing run holds the monitor ${name}, print an error and return true. A background
 * process that such a run has left behind is no longer enclosed. */
bool nesting_refuse(const dmonitor_session *session, const char *name);

#endif
