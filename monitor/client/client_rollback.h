/* client_rollback.h: the state to which a critical section can be rolled back. */
#ifndef DMONITOR_CLIENT_ROLLBACK_H
#define DMONITOR_CLIENT_ROLLBACK_H

#include "client.h"

/* An uncommitted change to a variable, as of a savepoint. The value's bytes are not copied, so a
 * rollback never allocates. If nested savepoints share the bytes, the outermost one owns them. */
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

/* Once per critical section, note how many unsent signals it began with, so that a rollback keeps
 * those. Call this before adding a signal. Doing it at each enter would slow down cached locks. */
void dmonitor_section_track(dmonitor *monitor);

/* client_values.c: save the staged changes as ${level}; NULL: out of memory. */
struct dmonitor_savepoint *dmonitor_values_save(struct dmonitor_values *values, unsigned level);
/* Restore ${savepoint} and free the deeper ones. NULL discards all changes and savepoints. */
void dmonitor_values_restore(struct dmonitor_values *values,
                             const struct dmonitor_savepoint *savepoint);
/* Free the savepoints of ${level} and deeper. */
void dmonitor_values_drop_savepoints(struct dmonitor_values *values, unsigned level);

#endif
