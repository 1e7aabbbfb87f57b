/* queue_client.h: the session and the handle with which a subcommand uses a queue. */
#ifndef DMONITOR_QUEUE_CLIENT_H
#define DMONITOR_QUEUE_CLIENT_H

#include "buffer/bounded_buffer.h"
#include "time_limit.h"

struct queue_client {
	const struct command_line *line;
	struct time_limit limit;
	dmonitor_session *session;
	bounded_buffer *queue;
};

/* Open the queue that ${line} names, call ${use}, close the queue, and return the exit status,
 * normally that of ${use}. ${label}, which may be NULL, names this client in `dmonitor queues`. */
int queue_client_run(const struct command_line *line, const char *label,
                     int (*use)(struct queue_client *client));

/* The timeout for one wait. put and take may wait many times, and --timeout applies to each. */
int64_t queue_client_wait_ms(const struct queue_client *client);

/* Whether ${error} means that the server timed out a wait, rather than that it is unreachable. */
bool queue_client_is_busy(const struct queue_client *client, int error);

/* Return the exit status for the result of a library call, and print the error if there is one. */
int queue_client_status(const struct queue_client *client, int error);

#endif
