/* server_log.h: lines for operators on stderr: where they have asked for them, or journald reads
 * them. */
#ifndef DMONITOR_SERVER_LOG_H
#define DMONITOR_SERVER_LOG_H

#include <stdint.h>

#include "monitor/core/core.h"

/* As syslog(3) has them. */
enum log_level { LOG_WARNS = 4, LOG_NOTES = 5 };

/* Whether there is to be a log where journald does not read it. */
void server_log_begin(bool wanted);

/* At most ten lines a second; a later line reports how many were suppressed. LOG_NOTES
 * confirms an operator's action and is never suppressed. */
__attribute__((format(printf, 2, 3))) void server_log(enum log_level level, const char *format,
                                                      ...);

/* Send ${message} to the service manager, if there is one, as sd_notify(3) does. */
void server_log_notify(const char *message);

/* Log the clients that ended while they held a monitor or items, and all evictions, which are never
 * suppressed. ${sender} caused the step; NULL: the server itself did. */
void server_log_ends(const struct dmonitor_outbox *outbox, const struct dmonitor_origin *sender);

#endif
