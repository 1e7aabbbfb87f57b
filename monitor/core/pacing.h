/* pacing.h: when the server commits and serves its timers. The simulated server follows it too. */
#ifndef DMONITOR_PACING_H
#define DMONITOR_PACING_H

#include "monitor/base/clock.h"

/* The maximum number of replies that a peer may leave unread. */
enum { UNREAD_ANSWERS = 1000 };

/* Under continuous input, the server checks its timers every MESSAGES_BEFORE_LOOK messages. It
 * serves them after MESSAGES_BEFORE_TIME messages, or when they are LATE_NS overdue. */
enum { MESSAGES_BEFORE_TIME = 1000, MESSAGES_BEFORE_LOOK = 64 };
#define LATE_NS (100 * DMONITOR_NS_PER_MS)

/* Limits on the replies that wait for one commit. Continuous input must not delay them for ever,
 * and they must stay well below the limits on a peer's unread replies. */
enum { BATCH_ARRIVALS = UNREAD_ANSWERS / 2, BATCH_PEER_BYTES = 64 << 10 };

/* A group commit ends at this number of changed objects. One batch of items can reach it. */
enum { COMMIT_CHANGES = 1000 };

/* A change without a reply, such as an asynchronous exit, waits this long to share a commit. */
#define COMMIT_DELAY_NS (2 * DMONITOR_NS_PER_MS)

/* How long a commit may stay in the log of a journal file before it is folded into the table. */
#define FOLD_NS (100 * DMONITOR_NS_PER_MS)

/* The default of --outage-ms with a journal. */
enum { JOURNAL_OUTAGE_MS = 30000 };

#endif
