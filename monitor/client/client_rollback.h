/* client_rollback.h: the state to which a critical section can be rolled back. */
#ifndef DMONITOR_CLIENT_ROLLBACK_H
#define DMONITOR_CLIENT_ROLLBACK_H

#include "client.h"

/* A savepoint's record of an uncommitted change to a variable. The bytes are shared, not copied, so
 * a rollback never allocates. The outermost savepoint that refers to them owns them. */
struct dmonitor_saved_change {
	struct dmonitor_value *value; /* stays staged as long as the savepoint exists */
	struct dmonitor_variable change;
	bool owns_bytes;
};

struct dmonitor_savepoint {
	struct dmonitor_savepoint *next; /* the enclosing savepoint */
	unsigned level;
	struct dmonitor_signal_counts deferred;
	size_t count;
	struct dmonitor_saved_change changes[];
};

/* Record the start of the current critical section, unless that has been done. Call this before
 * deferring a signal. Doing it on demand keeps it off the fast path of a lent monitor. */
void dmonitor_section_track(dmonitor *monitor);

/* client_values.c: save the staged changes as ${level}; NULL: out of memory. */
struct dmonitor_savepoint *dmonitor_values_save(struct dmonitor_values *values, unsigned level);
/* Restore ${savepoint} and free the deeper ones. NULL discards all changes and savepoints. */
void dmonitor_values_restore(struct dmonitor_values *values,
                             const struct dmonitor_savepoint *savepoint);
/* Free the savepoints of ${level} and deeper. */
void dmonitor_values_drop_savepoints(struct dmonitor_values *values, unsigned level);

#endif
