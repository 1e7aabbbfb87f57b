/* slots.c: allocates a slot to each user of a semaphore or barrier, and detects failed users. */
#include "slots.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

enum { CHECK_INTERVAL_MS = 100, MESSAGE_BYTES = 512 };

static const uint64_t free_slot[SHARED_NUMBERS_MAX];

static const char *text_of(uint64_t number, char text[SHARED_NUMBER_ROOM])
{
	snprintf(text, SHARED_NUMBER_ROOM, "%" PRIu64, number);
	return text;
}

/* Release this handle's slot monitor. dmonitor_close() alone would keep it if memory ran out. */
static int release_monitor(struct slots *slots)
{
	const int error = dmonitor_entered(slots->monitor) ? shared_leave(slots->monitor) : 0;

	dmonitor_close(&slots->monitor);
	return error;
}

/* Clean up after a client that crashed between entering the lowest free slot's monitor and marking
 * that slot as taken. The server keeps the abandoned monitor until a client enters and exits it. */
static void clear_unrecorded_slot(const struct slots *slots)
{
	uint64_t number;

	if (dmonitor_abandoned(slots->shared.monitor) && slots_find_free(slots, &number) == 0)
		slots_has_failed(slots, number);
}

int slots_open(struct slots *slots, dmonitor_session *session, const char *kind, const char *name)
{
	int error = shared_open(&slots->shared, session, kind, name);

	if (error == 0 && (error = shared_enter(&slots->shared, INT64_MAX)) == 0)
		clear_unrecorded_slot(slots);
	return error;
}

int slots_count(const struct slots *slots, uint64_t *count)
{
	const int error = shared_get(&slots->shared, "seats", count, 1);

	if (error != ENOENT)
		return error;
	*count = 0;
	return 0;
}

int slots_get(const struct slots *slots, uint64_t number, uint64_t *numbers)
{
	char name[SHARED_NUMBER_ROOM];

	return shared_get(&slots->shared, text_of(number, name), numbers, slots->length);
}

int slots_set(const struct slots *slots, uint64_t number, const uint64_t *numbers)
{
	char name[SHARED_NUMBER_ROOM];

	return shared_set(&slots->shared, text_of(number, name), numbers, slots->length);
}

int slots_find_free(const struct slots *slots, uint64_t *number)
{
	uint64_t count, numbers[SHARED_NUMBERS_MAX];
	int error = slots_count(slots, &count);

	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = slots_get(slots, i, numbers)) == 0 && numbers[SLOT_TAKEN] == 0) {
			*number = i;
			return 0;
		}
	if (error == 0)
		*number = count + 1;
	return error;
}

int slots_count_taken(const struct slots *slots, uint64_t *taken)
{
	uint64_t count, numbers[SHARED_NUMBERS_MAX];
	int error = slots_count(slots, &count);

	*taken = 0;
	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = slots_get(slots, i, numbers)) == 0)
			*taken += numbers[SLOT_TAKEN];
	return error;
}

int slots_check_setting(const struct slots *slots, const char *name, uint64_t number)
{
	const struct shared *shared = &slots->shared;
	uint64_t stored, taken;
	int error = shared_get(shared, name, &stored, 1);

	if (error == 0 && stored == number)
		return 0;
	if (error != 0 && error != ENOENT)
		return error;
	if (error == 0 && (error = slots_count_taken(slots, &taken)) == 0 && taken > 0)
		return dmonitor_explain(shared->session, EEXIST,
		                        "%s is already open with %" PRIu64
		                        " %s; this call specified %" PRIu64,
		                        shared->name, stored, name, number);
	return error != 0 && error != ENOENT ? error : shared_set(shared, name, &number, 1);
}

static int take_slot(struct slots *slots, uint64_t number)
{
	static const uint64_t taken[SHARED_NUMBERS_MAX] = { [SLOT_TAKEN] = 1 };
	uint64_t count;
	int error = shared_open_numbered(&slots->shared, number, &slots->monitor);

	slots->number = number;
	if (error == 0 && (error = dmonitor_enter(slots->monitor)) == 0 &&
	    (error = slots_set(slots, number, taken)) == 0 &&
	    (error = slots_count(slots, &count)) == 0 && number > count)
		error = shared_set(&slots->shared, "seats", &number, 1);
	return error != 0 ? error : shared_commit(&slots->shared);
}

int seats_take(struct slots *slots, uint64_t number)
{
	const int error = take_slot(slots, number);
	char cause[MESSAGE_BYTES];

	if (error == 0)
		return 0;
	/* The clean-up can overwrite the error message. */
	snprintf(cause, sizeof(cause), "%s", dmonitor_error(slots->shared.session));
	slots_leave(slots);
	return dmonitor_explain(slots->shared.session, error, "%s", cause);
}

/* Whether any of the first ${count} slots has a live participant, or cannot be read. */
static bool any_alive(const struct slots *slots, uint64_t count)
{
	uint64_t numbers[SHARED_NUMBERS_MAX];

	for (; count > 0; count--)
		if (slots_get(slots, count, numbers) != 0 ||
		    (numbers[SLOT_TAKEN] != 0 && !slots_has_failed(slots, count)))
			return true;
	return false;
}

/* Remove all variables, the slot count ("seats") first: without it, any leftovers are ignored. */
static int remove_all(dmonitor *monitor)
{
	const char *name = NULL;
	int error = dmonitor_unset(monitor, "seats");

	while (error == 0 && dmonitor_next(monitor, name, &name) == 0)
		error = dmonitor_unset(monitor, name);
	return error;
}

/* Remove the free slots at the end. A variable that cannot be removed is overwritten later. */
static int trim(const struct slots *slots)
{
	uint64_t before, count, numbers[SHARED_NUMBERS_MAX];
	char name[SHARED_NUMBER_ROOM];
	int error = slots_count(slots, &before);

	count = before;
	while (error == 0 && count > 0 && (error = slots_get(slots, count, numbers)) == 0 &&
	       numbers[SLOT_TAKEN] == 0)
		count--;
	if (error != 0)
		return error;
	if (!any_alive(slots, count))
		return remove_all(slots->shared.monitor);
	error = shared_set(&slots->shared, "seats", &count, 1);
	while (error == 0 && before > count)
		if (dmonitor_unset(slots->shared.monitor, text_of(before--, name)) != 0)
			break;
	return error;
}

int slots_leave(struct slots *slots)
{
	int error;

	clear_unrecorded_slot(slots);
	if ((error = slots_set(slots, slots->number, free_slot)) == 0)
		error = trim(slots);
	/* Release the slot's monitor last: a taken slot with a free monitor looks like a crash. */
	return error != 0 ? error : release_monitor(slots);
}

int slots_close(struct slots *slots, int error)
{
	release_monitor(slots);
	dmonitor_close(&slots->shared.monitor);
	return error == EINVAL ? 0 : error;
}

bool slots_has_failed(const struct slots *slots, uint64_t number)
{
	dmonitor *monitor;
	bool failed = false;
	int error;

	if (number == slots->number || shared_has_given_up(&slots->shared) ||
	    shared_open_numbered(&slots->shared, number, &monitor) != 0)
		return false;
	/* Try-lock the slot's monitor, unless this session holds it through another handle. */
	if (dmonitor_check(monitor) == EPERM) {
		do
			error = dmonitor_enter_for(monitor, 0);
		while ((error == EINTR || error == ECONNABORTED) &&
		       !shared_has_given_up(&slots->shared));
		failed = error == 0;
	}
	if (failed)
		shared_leave(monitor);
	dmonitor_close(&monitor);
	return failed;
}

int slots_wait(const struct slots *slots, const char *condition, uint64_t count, uint64_t position,
               int64_t left_ms)
{
	const int64_t interval_ms = (int64_t)((CHECK_INTERVAL_MS + count) * position);

	if (left_ms == 0)
		return ETIMEDOUT;
	return dmonitor_wait_for(slots->shared.monitor, condition,
	                         left_ms > 0 && left_ms < interval_ms ? left_ms : interval_ms);
}
