/* time_limit.h: how long a subcommand waits for the server and for a monitor, as --timeout and
 * --try specify. One --timeout covers all of a subcommand's waits together. */
#ifndef DMONITOR_TIME_LIMIT_H
#define DMONITOR_TIME_LIMIT_H

#include <stdint.h>

#include "commands.h"

struct time_limit {
	int64_t start_ns;
	int64_t timeout_ms; /* -1: no --timeout */
	bool try_only;
};

struct time_limit time_limit_start(const struct command_line *line);

/* The time that the server has to reply: in total with --timeout, otherwise for each request. */
int64_t time_limit_server_ms(const struct time_limit *limit);

/* The deadline for the reply to a request that is sent now. */
int64_t time_limit_reply_due_ns(const struct time_limit *limit);

/* The time that is left for dmonitor_connect(), and for dmonitor_enter_for(). */
int64_t time_limit_connect_ms(const struct time_limit *limit);
int64_t time_limit_enter_ms(const struct time_limit *limit);

/* The time until ${due_ns}, rounded up; 0 if it has passed. */
int64_t time_limit_ms_until(int64_t due_ns);

/* Set an alarm that enforces --timeout on calls without a timeout parameter. Unless disarmed in
 * time, it prints ${message} and exits with ${status}, after one second at the earliest. */
void time_limit_arm(const struct time_limit *limit, const char *message, int status);
void time_limit_disarm(void);
/* Called as a transfer progresses: delay the alarm to at least DMONITOR_STALL_MS from now. */
void time_limit_extend(void);

#define TIME_LIMIT_UNCONFIRMED                                                                     \
	"dmonitor: the server did not confirm the change within --timeout; it may or may not "     \
	"have been applied\n"

#endif
