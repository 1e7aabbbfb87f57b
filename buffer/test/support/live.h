/*
 * live.h: a real server for the tests of this folder, sessions to it, and a look at its counters.
 */
#ifndef BUFFER_TEST_LIVE_H
#define BUFFER_TEST_LIVE_H

#include <stdbool.h>

#include "buffer/bounded_buffer.h"

/* Where a test runs: its prestate. */
struct live_place {
	const char *transport;
	enum bounded_buffer_storage storage;
	const char *const *arguments; /* of the server; NULL: none */
};

/* Start a server for ${place}, and stop it. Both fail the test if something is wrong. */
void live_start(const struct live_place *place);
void live_stop(void);

/* That of the place. */
enum bounded_buffer_storage live_storage(void);

/* Kill it, without the chance to say anything. */
void live_kill(void);

const char *live_endpoint(void);

/* Open a session, and the buffer ${name}. Fail the test if that does not work. */
dmonitor_session *live_connect(void);
bounded_buffer *live_open(dmonitor_session *session, const char *name, size_t capacity,
                          size_t item_max_bytes);

/* How many messages the server has received, by their action, and sent, by their status, so far;
 * NULL: all, except heartbeats and the messages of these queries. */
long live_received(const char *action);
long live_sent(const char *status);

/* How many processes wait on the monitor's conditions; wait until they are so many. */
int live_waiters(const char *monitor);
void live_await_waiters(const char *monitor, int waiters);

/* How many processes are in line for the monitor. */
int live_in_line(const char *monitor);

/* Whether the buffer has a segment. */
bool live_has_segment(const char *server_id, const char *name);

#endif
