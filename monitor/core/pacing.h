/* pacing.h: how often the real and the simulated server commit changes and run timers. */
#ifndef DMONITOR_PACING_H
#define DMONITOR_PACING_H

#include "monitor/base/clock.h"

/* The maximum number of replies that a peer may leave unread. */
enum { UNREAD_ANSWERS = 1000 };

/* Continuous input must not starve the timers, so they run after MESSAGES_BEFORE_TIME messages.
 * They run sooner if one is LATE_NS overdue, which is checked every MESSAGES_BEFORE_LOOK. */
enum { MESSAGES_BEFORE_TIME = 1000, MESSAGES_BEFORE_LOOK = 64 };
#define LATE_NS (100 * DMONITOR_NS_PER_MS)

/* Replies are held back until the journal commits. Commit after this much input even if more is
 * waiting; otherwise replies could wait for ever, or pile up beyond UNREAD_ANSWERS. */
enum { BATCH_ARRIVALS = UNREAD_ANSWERS / 2, BATCH_PEER_BYTES = 64 << 10 };

/* Commit as soon as this many objects have changed. One request can change that many items. */
enum { COMMIT_CHANGES = 1000 };

/* If no reply waits for a change, its commit is delayed this long, to include later changes. */
#define COMMIT_DELAY_NS (2 * DMONITOR_NS_PER_MS)

/* How long a commit may stay in a journal's -log file before it is merged into the database. */
#define FOLD_NS (100 * DMONITOR_NS_PER_MS)

/* The default of --outage-ms with a journal. */
enum { JOURNAL_OUTAGE_MS = 30000 };

#endif
