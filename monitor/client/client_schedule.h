/* client_schedule.h: a priority queue of times. The background thread uses it to find the session
 * that is due next without visiting the others. The caller provides the locking. */
#ifndef DMONITOR_CLIENT_SCHEDULE_H
#define DMONITOR_CLIENT_SCHEDULE_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

struct dmonitor_appointment {
	_Atomic int64_t due_ns; /* may be read without the lock; INT64_MAX: never */
	size_t index;
};

/* A zeroed schedule is empty. */
struct dmonitor_schedule {
	struct dmonitor_appointment **heap;
	size_t count, room;
};

/* Add ${appointment} with the due time INT64_MAX (never). Return 0 or ENOMEM. */
int dmonitor_schedule_add(struct dmonitor_schedule *schedule,
                          struct dmonitor_appointment *appointment);
void dmonitor_schedule_move(struct dmonitor_schedule *schedule,
                            struct dmonitor_appointment *appointment, int64_t due_ns);
void dmonitor_schedule_remove(struct dmonitor_schedule *schedule,
                              struct dmonitor_appointment *appointment);

/* The earliest appointment, or NULL if the schedule is empty. */
struct dmonitor_appointment *dmonitor_schedule_first(const struct dmonitor_schedule *schedule);

void dmonitor_schedule_fini(struct dmonitor_schedule *schedule);

#endif
