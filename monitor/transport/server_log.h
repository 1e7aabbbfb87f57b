/* server_log.h: the server's messages on stderr, and their priorities for journald. */
#ifndef DMONITOR_SERVER_LOG_H
#define DMONITOR_SERVER_LOG_H

#include <stdint.h>

#include "monitor/core/core.h"

/* The priorities of syslog(3). */
enum log_level { LOG_FAILS = 3, LOG_WARNS = 4, LOG_NOTES = 5 };

/* Whether stderr is journald's socket, which takes the priority from a prefix such as <4>. */
bool server_log_is_journald(void);

/* From now on, journald receives all output on stderr as errors, except that of server_print(). */
void server_log_wrap_stderr(void);

/* Print one line on stderr, prefixed with the program's name. */
__attribute__((format(printf, 2, 3))) void server_print(enum log_level level, const char *format,
                                                        ...);

/* Print an error message, and evaluate to ${error}. */
#define server_fail(error, ...) (server_print(LOG_FAILS, __VA_ARGS__), (error))

/* Enable server_log() if it is ${wanted}, or if stderr goes to journald. */
void server_log_begin(bool wanted);

/* server_print() if the log is on, for at most ten lines per second; a later line reports how many
 * were suppressed. LOG_NOTES confirms an operator's action and is never suppressed. */
#define server_log(level, ...)                                                                     \
	(server_log_admits(level) ? server_print(level, __VA_ARGS__) : (void)0)
bool server_log_admits(enum log_level level);

/* Send ${message} to the service manager, if there is one, as sd_notify(3) does. */
void server_log_notify(const char *message);

/* Log the clients in ${outbox} that ended while holding a monitor or items, and all evictions
 * (never suppressed). ${sender} is the client whose request caused them, or NULL. */
void server_log_ends(const struct dmonitor_outbox *outbox, const struct dmonitor_origin *sender);

#endif
