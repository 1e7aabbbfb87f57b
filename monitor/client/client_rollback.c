/* client_rollback.c: rollback and savepoints. client_values.c handles their variables. */
#include "client_rollback.h"

#include <errno.h>

#include <utlist.h>

#include "monitor/dmonitor_binding.h"
#include "client_history.h"

static struct dmonitor_signal_counts count_deferred(const dmonitor *monitor)
{
	return (struct dmonitor_signal_counts){ monitor->signals.count, monitor->broadcasts.count };
}

void dmonitor_section_track(dmonitor *monitor)
{
	if (monitor->tracked_token == monitor->token)
		return;
	monitor->tracked_token = monitor->token;
	monitor->inherited = count_deferred(monitor);
	dmonitor_values_drop_savepoints(&monitor->values, 0);
}

/* Cancel the unsent signals in ${list}, except the first ${count}. The call log (history file)
 * already shows them, so log ${op} for each to show that it was cancelled. */
static void withdraw(dmonitor *monitor, struct dmonitor_held_names *list, size_t count,
                     const char *op)
{
	while (list->count > count) {
		list->count--;
		dmonitor_history_invoke(monitor->session, monitor, op, list->names[list->count],
		                        -1);
		dmonitor_history_return(monitor->session, monitor, 0);
	}
}

static void restore(dmonitor *monitor, const struct dmonitor_savepoint *savepoint)
{
	const struct dmonitor_signal_counts kept =
	    savepoint != NULL ? savepoint->deferred : monitor->inherited;

	withdraw(monitor, &monitor->signals, kept.signals, "undo_signal");
	withdraw(monitor, &monitor->broadcasts, kept.broadcasts, "undo_broadcast");
	dmonitor_values_restore(&monitor->values, savepoint);
}

/* Lock the session and check that the caller holds ${monitor}. On failure, leave it unlocked. */
static int begin(dmonitor *monitor)
{
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	result = dmonitor_not_inside(monitor);
	if (result != 0)
		return dmonitor_monitor_end(monitor, result);
	dmonitor_section_track(monitor);
	return 0;
}

int dmonitor_rollback(dmonitor *monitor)
{
	const int result = begin(monitor);

	if (result != 0)
		return result;
	restore(monitor, NULL);
	return dmonitor_monitor_end(monitor, 0);
}

int dmonitor_savepoint(dmonitor *monitor, unsigned level)
{
	struct dmonitor_savepoint *savepoint;
	const int result = begin(monitor);

	if (result != 0)
		return result;
	savepoint = dmonitor_values_save(&monitor->values, level);
	if (savepoint == NULL)
		return dmonitor_monitor_end(monitor, ENOMEM);
	savepoint->deferred = count_deferred(monitor);
	return dmonitor_monitor_end(monitor, 0);
}

int dmonitor_rollback_to(dmonitor *monitor, unsigned level)
{
	const struct dmonitor_savepoint *savepoint;
	const int result = begin(monitor);

	if (result != 0)
		return result;
	LL_SEARCH_SCALAR(monitor->values.savepoints, savepoint, level, level);
	restore(monitor, savepoint);
	return dmonitor_monitor_end(monitor, 0);
}
