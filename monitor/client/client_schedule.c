/* client_schedule.c: a binary min-heap of the times at which sessions need attention. */
#include "client_schedule.h"

#include <errno.h>
#include <stdlib.h>

static void put(struct dmonitor_schedule *schedule, size_t index,
                struct dmonitor_appointment *appointment)
{
	schedule->heap[index] = appointment;
	appointment->index = index;
}

/* Put ${appointment} into the hole at ${index}, sifting it up or down to restore heap order. */
static void sift(struct dmonitor_schedule *schedule, size_t index,
                 struct dmonitor_appointment *appointment)
{
	struct dmonitor_appointment **heap = schedule->heap;
	const int64_t due_ns = appointment->due_ns;

	while (index > 0 && due_ns < heap[(index - 1) / 2]->due_ns) {
		put(schedule, index, heap[(index - 1) / 2]);
		index = (index - 1) / 2;
	}
	for (size_t child = 2 * index + 1; child < schedule->count; child = 2 * index + 1) {
		if (child + 1 < schedule->count && heap[child + 1]->due_ns < heap[child]->due_ns)
			child++;
		if (due_ns <= heap[child]->due_ns)
			break;
		put(schedule, index, heap[child]);
		index = child;
	}
	put(schedule, index, appointment);
}

int dmonitor_schedule_add(struct dmonitor_schedule *schedule,
                          struct dmonitor_appointment *appointment)
{
	if (schedule->count == schedule->room) {
		const size_t room = schedule->room * 2 + 4;
		struct dmonitor_appointment **grown =
		    realloc(schedule->heap, room * sizeof(struct dmonitor_appointment *));

		if (grown == NULL)
			return ENOMEM;
		schedule->heap = grown;
		schedule->room = room;
	}
	appointment->due_ns = INT64_MAX;
	put(schedule, schedule->count++, appointment);
	return 0;
}

void dmonitor_schedule_move(struct dmonitor_schedule *schedule,
                            struct dmonitor_appointment *appointment, int64_t due_ns)
{
	appointment->due_ns = due_ns;
	sift(schedule, appointment->index, appointment);
}

void dmonitor_schedule_remove(struct dmonitor_schedule *schedule,
                              struct dmonitor_appointment *appointment)
{
	struct dmonitor_appointment *last = schedule->heap[--schedule->count];

	if (last != appointment)
		sift(schedule, appointment->index, last);
}

struct dmonitor_appointment *dmonitor_schedule_first(const struct dmonitor_schedule *schedule)
{
	return schedule->count == 0 ? NULL : schedule->heap[0];
}

void dmonitor_schedule_fini(struct dmonitor_schedule *schedule)
{
	free(schedule->heap);
	*schedule = (struct dmonitor_schedule){ .count = 0 };
}
