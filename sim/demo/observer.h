/*
 * observer.h: a child process that fetches snapshots of one monitor with the protocol's STATUS
 * request, or of one queue with QUEUES. The parent forks workers and servers, so it must not create
 * a ZeroMQ context itself. The observer never enters the monitor, and it dies with its parent.
 */
#ifndef SIM_OBSERVER_H
#define SIM_OBSERVER_H

#include "snapshot.h"

/* Polling clients have no label, so their id starts with their name and this character. */
#define OBSERVER_NAME_END "@"

struct observer;

/* Start observing the monitor or ${queue} ${name} on the server at ${endpoint}. Errors: ENOMEM, and
 * those of socketpair(2) and fork(2). */
int observer_start(const char *endpoint, const char *name, bool queue, struct observer **observer);

/* Fetch a snapshot that the server takes during this call. Blocks for at most 200 ms; if no usable
 * reply arrives in that time, the snapshot is marked as not known. */
void observer_fetch(struct observer *observer, struct snapshot *snapshot);

/* Terminate the child, free *${observer} and set it to NULL. It may be NULL already. */
void observer_stop(struct observer **observer);

/* Fill in ${snapshot} from the JSON text of a reply to STATUS or QUEUES. */
void observer_parse(const char *reply, size_t reply_bytes, struct snapshot *snapshot);

#endif
