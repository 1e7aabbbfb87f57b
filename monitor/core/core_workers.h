/* core_workers.h: finds out whether a request comes from a worker that has reserved an item, and
 * may therefore exceed a server-wide limit. The server asks before the core's step.
 *
 * A worker often reserves through one session and puts through another, so all sessions of one
 * process count as the same worker. So do those of `dmonitor take` and its command. Their default
 * client IDs show both relations. */
#ifndef DMONITOR_CORE_WORKERS_H
#define DMONITOR_CORE_WORKERS_H

#include "core.h"

/* The limits that have a reserve for workers. A worker has a separate credit for each. */
enum worker_limit { WORKER_DISK, WORKER_QUEUE_BYTES, WORKER_MEMORY, WORKER_LIMITS };

/* A request of a higher rank may use more of a reserve, so lower ranks cannot block it. A put into
 * an empty queue ranks higher because it lets a pipeline's later stage pass an item on. */
enum worker_rank {
	RANK_NO_WORKER,
	RANK_WORKER,
	RANK_WORKER_EMPTY_QUEUE,
	RANK_CREDIT, /* the worker's credit covers the request */
	RANK_CREDIT_EMPTY_QUEUE,
	WORKER_RANKS
};

/* Whether the sender of ${request} is a worker that has reserved an item. */
bool dmonitor_core_is_worker(const struct dmonitor_core *core,
                             const struct dmonitor_request *request);

/* Reserving an item gives its worker a credit of the item's size, which the acknowledgement will
 * free. Deduct the data of ${request} from that credit, or return false if it is too small. The
 * credit does not cover puts into the item's own queue, which a producer thread could use up. */
bool dmonitor_core_spend_credit(struct dmonitor_core *core, const struct dmonitor_request *request,
                                enum worker_limit limit);

/* The rank of ${request} at ${limit}. If you then admit the request, spend the credit. */
enum worker_rank dmonitor_core_worker_rank(const struct dmonitor_core *core,
                                           const struct dmonitor_request *request,
                                           enum worker_limit limit);

/* Whether ${request} is a put that exceeds --max-queue-bytes, but fits in the workers' reserve.
 * Call this once for every request that has data. */
bool dmonitor_core_admit_to_reserve(struct dmonitor_core *core,
                                    const struct dmonitor_request *request);

/* Whether ${request} is a put into a queue that has no items, except for failed ones. */
bool dmonitor_core_puts_into_empty_queue(const struct dmonitor_core *core,
                                         const struct dmonitor_request *request);

#endif
