/* client_write.h: writing variables without releasing the monitor. */
#ifndef DMONITOR_CLIENT_WRITE_H
#define DMONITOR_CLIENT_WRITE_H

#include "monitor/dmonitor.h"

/* Have the server store the changed variables now; the caller keeps the monitor. A server that is
 * not known to support WRITE receives them with the next exit instead. The result is then ENOTSUP
 * if that exit is asynchronous, because it would not report a refusal. Other errors are those of
 * dmonitor_exit(). */
int dmonitor_write_now(dmonitor *monitor);

#endif
