/* pacing.h: how often the real and the simulated server commit changes and run timers. */
#ifndef DMONITOR_PACING_H
#define DMONITOR_PACING_H

#include "monitor/base/clock.h"

/* The maximum number of replies that a peer may leave unread. */
enum { UNREAD_ANSWERS = 1000 };

/* Under continuous input, the server checks every MESSAGES_BEFORE_LOOK messages whether a timer is
 * LATE_NS overdue. It runs the due timers if so, and in any case after MESSAGES_BEFORE_TIME. */
enum { MESSAGES_BEFORE_TIME = 1000, MESSAGES_BEFORE_LOOK = 64 };
#define LATE_NS (100 * DMONITOR_NS_PER_MS)

/* Replies are held back until the journal commits. These limits force a commit, so that continuous
 * input neither delays replies for ever nor exceeds a peer's limit of unread replies. */
enum { BATCH_ARRIVALS = UNREAD_ANSWERS / 2, BATCH_PEER_BYTES = 64 << 10 };

/* Commit as soon as this many objects have changed, which one batch of items can cause. */
enum { COMMIT_CHANGES = 1000 };

/* A change without a reply, such as an asynchronous exit, waits this long to share a commit. */
#define COMMIT_DELAY_NS (2 * DMONITOR_NS_PER_MS)

/* How long a commit may stay in a journal's -log file before it is merged into the database. */
#define FOLD_NS (100 * DMONITOR_NS_PER_MS)

/* The default of --outage-ms with a journal. */
enum { JOURNAL_OUTAGE_MS = 30000 };

#endif
