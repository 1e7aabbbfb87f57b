/* observer.h: a child process that fetches snapshots of one monitor (STATUS request) or one queue
 * (QUEUES). The parent forks workers and servers, so it must not create a ZeroMQ context itself.
 * The observer never enters the monitor, and it dies with its parent. */
#ifndef SIM_OBSERVER_H
#define SIM_OBSERVER_H

#include "snapshot.h"

/* A polling client has no label, so its id has the form NAME@..., and the demo displays NAME. */
#define OBSERVER_NAME_END "@"

struct observer;

/* Start observing ${name}, which is a queue if ${queue} and otherwise a monitor, on the server at
 * ${endpoint}. Errors: ENOMEM, and those of socketpair(2) and fork(2). */
int observer_start(const char *endpoint, const char *name, bool queue, struct observer **observer);

/* Fetch a snapshot that the server takes during this call. Blocks for at most 200 ms; if no usable
 * reply arrives in that time, the snapshot is marked as not known. */
void observer_fetch(struct observer *observer, struct snapshot *snapshot);

/* Terminate the child, free *${observer} and set it to NULL. It may be NULL already. */
void observer_stop(struct observer **observer);

/* Fill in ${snapshot} from the JSON text of a reply to STATUS or QUEUES. */
void observer_parse(const char *reply, size_t reply_bytes, struct snapshot *snapshot);

#endif
