/* core_workers.h: finds out whether a request comes from a worker that has reserved an item.
 *
 * A worker often reserves through one session and puts through another, so all sessions of one
 * process count as the same worker. So do those of `dmonitor take` and its command. Their default
 * client IDs show both relations. */
#ifndef DMONITOR_CORE_WORKERS_H
#define DMONITOR_CORE_WORKERS_H

#include "core.h"

/* Whether the sender of ${request} is a worker that has reserved an item. */
bool dmonitor_core_is_worker(const struct dmonitor_core *core,
                             const struct dmonitor_request *request);

/* Reserving an item gives its worker a credit of the item's size, which the acknowledgement will
 * free. Deduct the data of ${request} from that credit, or return false if it is too small. The
 * credit does not cover puts into the item's own queue, which a producer thread could use up. */
bool dmonitor_core_spend_credit(struct dmonitor_core *core, const struct dmonitor_request *request);

/* Whether ${request} is a put into a queue that has no items, except for failed ones. */
bool dmonitor_core_puts_into_empty_queue(const struct dmonitor_core *core,
                                         const struct dmonitor_request *request);

#endif
