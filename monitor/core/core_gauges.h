/* core_gauges.h: the core's figures for monitoring. Collecting them does not change the core. */
#ifndef DMONITOR_CORE_GAUGES_H
#define DMONITOR_CORE_GAUGES_H

#include "core.h"

/* Figures that take constant time to read. */
struct dmonitor_totals {
	int64_t sessions, monitors, monitors_in_use, variable_bytes, queues, queue_waiters;
	struct dmonitor_item_totals items;
	uint64_t grants, abandonments, resumed, loans, recalls;
	double held_ns;
	uint64_t received[DMONITOR_ACTION_COUNT];
	uint64_t sent[DMONITOR_STATUS_COUNT];
	uint64_t errors[DMONITOR_CODE_COUNT];
};

void dmonitor_core_totals(const struct dmonitor_core *core, struct dmonitor_totals *totals);

/* Figures that need a scan of all monitors and queues. */
struct dmonitor_gauges {
	int64_t held, entry_waiters, condition_waiters, longest_hold_ns, longest_wait_ns;
	int64_t largest_backlog, oldest_item_ns, holdoff_ns;
};

/* The progress of an incremental scan, initially all zero. It has no pointers, so the core may
 * change between two calls of dmonitor_core_scan(). */
struct dmonitor_scan {
	unsigned bucket, bucket_count;
	uint64_t queue_id;
	struct dmonitor_gauges found;
};

/* Scan the next slice of about a thousand objects. After the last slice, set ${gauges}, reset
 * ${scan} and return true. */
bool dmonitor_core_scan(const struct dmonitor_core *core, int64_t now_ns,
                        struct dmonitor_scan *scan, struct dmonitor_gauges *gauges);

#endif
