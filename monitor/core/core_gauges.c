/* core_gauges.c: collects totals and gauges about monitors and queues, for monitoring. */
#include "core_gauges.h"

#include <string.h>
#include <sys/param.h>

#include "core_queue_internal.h"

/* The cost of scanning one object, and the budget of one call. An empty hash bucket costs 1. */
enum { OBJECT_COST = 32, SLICE_COST = 1000 * OBJECT_COST };

void dmonitor_core_totals(const struct dmonitor_core *core, struct dmonitor_totals *totals)
{
	*totals = (struct dmonitor_totals){
		.sessions = HASH_COUNT(core->sessions),
		.monitors = HASH_COUNT(core->monitors),
		.monitors_in_use = HASH_COUNT(core->monitors) - core->remnant_count,
		.variable_bytes = core->variable_bytes - core->unset_bytes,
		.queues = HASH_COUNT(core->queues.by_name),
		.queue_waiters = (int64_t)core->queues.waits,
		.items = core->queues.items,
		.grants = core->grants,
		.abandonments = core->abandonments,
		.resumed = core->resumed,
		.loans = core->loans,
		.recalls = core->recalls,
		.held_ns = core->held_ns,
	};
	memcpy(totals->received, core->received, sizeof(totals->received));
	memcpy(totals->sent, core->sent, sizeof(totals->sent));
	memcpy(totals->errors, core->errors, sizeof(totals->errors));
}

static void scan_monitor(struct monitor *monitor, int64_t now_ns, struct dmonitor_gauges *found,
                         int *cost)
{
	const struct place *owner = monitor->owner;
	int64_t hold_ns = owner == NULL ? 0 : now_ns - owner->since_ns, wait_ns = 0;
	struct place *place;

	*cost += OBJECT_COST;
	/* Find the longest wait for the lock. For a client woken from a condition, age_ns also
	 * includes its wait for the signal, so cap it at the time the owner has held the lock. */
	RB_FOREACH (place, line, &monitor->line) {
		const int64_t age_ns = now_ns - place->since_ns;

		*cost += OBJECT_COST;
		wait_ns =
		    MAX(wait_ns, place->state == PLACE_AWAKENED ? MIN(age_ns, hold_ns) : age_ns);
		if (place->state != PLACE_AWAKENED)
			break;
	}
	/* An owner that caches the monitor may be idle, so count only the time that others wait. */
	if (owner != NULL && owner->tokens > 0)
		hold_ns = MIN(hold_ns, wait_ns);
	found->held += owner != NULL;
	found->entry_waiters += (int64_t)monitor->line_length;
	found->condition_waiters += (int64_t)monitor->waiters_length;
	found->longest_hold_ns = MAX(found->longest_hold_ns, hold_ns);
	found->longest_wait_ns = MAX(found->longest_wait_ns, wait_ns);
}

static void scan_queue(struct queue *queue, int64_t now_ns, struct dmonitor_gauges *found)
{
	const struct item *oldest = queue->discarded ? NULL : item_first_ready(queue);

	if (oldest == NULL)
		return;
	found->largest_backlog =
	    MAX(found->largest_backlog, queue->items.counts[DMONITOR_ITEM_READY]);
	found->oldest_item_ns =
	    MAX(found->oldest_item_ns,
	        (int64_t)((uint64_t)now_ns - queue->shift_ns - oldest->ready_ns));
}

bool dmonitor_core_scan(const struct dmonitor_core *core, int64_t now_ns,
                        struct dmonitor_scan *scan, struct dmonitor_gauges *gauges)
{
	const UT_hash_table *table = core->monitors == NULL ? NULL : core->monitors->hh.tbl;
	struct queue_tree queues = core->queues.by_id;
	struct queue key = { .id = scan->queue_id };
	int cost = 0;

	if (table != NULL && scan->queue_id == 0) {
		/* Restart if the hash table was resized, or monitors could be counted twice. */
		if (scan->bucket_count != table->num_buckets)
			*scan = (struct dmonitor_scan){ .bucket_count = table->num_buckets };
		for (; scan->bucket < scan->bucket_count; scan->bucket++) {
			if (++cost > SLICE_COST)
				return false;
			for (UT_hash_handle *at = table->buckets[scan->bucket].hh_head; at != NULL;
			     at = at->hh_next)
				scan_monitor(ELMT_FROM_HH(table, at), now_ns, &scan->found, &cost);
		}
	}
	for (struct queue *queue = RB_NFIND(queue_tree, &queues, &key); queue != NULL;
	     queue = RB_NEXT(queue_tree, NULL, queue)) {
		scan->queue_id = queue->id;
		if ((cost += OBJECT_COST) > SLICE_COST)
			return false;
		scan_queue(queue, now_ns, &scan->found);
	}
	*gauges = scan->found;
	gauges->holdoff_ns = dmonitor_core_holdoff_ms(core, now_ns) * 1000000;
	*scan = (struct dmonitor_scan){ 0 };
	return true;
}
