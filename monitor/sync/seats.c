/* seats.c: see seats.h. */
#include "seats.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

enum { PATIENCE_MS = 100 };

static const uint64_t nobody[SHARED_NUMBERS_MAX];

static const char *text_of(uint64_t number, char text[SHARED_NUMBER_ROOM])
{
	snprintf(text, SHARED_NUMBER_ROOM, "%" PRIu64, number);
	return text;
}

/* Give our seat up. To close alone would leave it ours where memory runs out just then. */
static int give_up(struct seats *seats)
{
	const int error = dmonitor_entered(seats->monitor) ? shared_leave(seats->monitor) : 0;

	dmonitor_close(&seats->monitor);
	return error;
}

/* A client that crashed while it was opening may have entered the lowest free seat without
 * recording it. The server keeps that seat's monitor until another client enters it. */
static void clear_unrecorded_seat(const struct seats *seats)
{
	uint64_t number;

	if (dmonitor_abandoned(seats->shared.monitor) && seats_find_free(seats, &number) == 0)
		seats_died(seats, number);
}

int seats_open(struct seats *seats, dmonitor_session *session, const char *kind, const char *name)
{
	int error = shared_open(&seats->shared, session, kind, name);

	if (error == 0 && (error = shared_enter(&seats->shared, INT64_MAX)) == 0)
		clear_unrecorded_seat(seats);
	return error;
}

int seats_count(const struct seats *seats, uint64_t *count)
{
	const int error = shared_get(&seats->shared, "seats", count, 1);

	if (error != ENOENT)
		return error;
	*count = 0;
	return 0;
}

int seats_get(const struct seats *seats, uint64_t number, uint64_t *numbers)
{
	char name[SHARED_NUMBER_ROOM];

	return shared_get(&seats->shared, text_of(number, name), numbers, seats->length);
}

int seats_set(const struct seats *seats, uint64_t number, const uint64_t *numbers)
{
	char name[SHARED_NUMBER_ROOM];

	return shared_set(&seats->shared, text_of(number, name), numbers, seats->length);
}

int seats_find_free(const struct seats *seats, uint64_t *number)
{
	uint64_t count, numbers[SHARED_NUMBERS_MAX];
	int error = seats_count(seats, &count);

	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = seats_get(seats, i, numbers)) == 0 && numbers[SEAT_TAKEN] == 0) {
			*number = i;
			return 0;
		}
	if (error == 0)
		*number = count + 1;
	return error;
}

int seats_count_taken(const struct seats *seats, uint64_t *taken)
{
	uint64_t count, numbers[SHARED_NUMBERS_MAX];
	int error = seats_count(seats, &count);

	*taken = 0;
	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = seats_get(seats, i, numbers)) == 0)
			*taken += numbers[SEAT_TAKEN];
	return error;
}

int seats_agree(const struct seats *seats, const char *name, uint64_t number)
{
	const struct shared *shared = &seats->shared;
	uint64_t theirs, taken;
	int error = shared_get(shared, name, &theirs, 1);

	if (error == 0 && theirs == number)
		return 0;
	if (error != 0 && error != ENOENT)
		return error;
	if (error == 0 && (error = seats_count_taken(seats, &taken)) == 0 && taken > 0)
		return dmonitor_explain(shared->session, EEXIST,
		                        "%s is already open with %" PRIu64
		                        " %s; this call specified %" PRIu64,
		                        shared->name, theirs, name, number);
	return error != 0 && error != ENOENT ? error : shared_set(shared, name, &number, 1);
}

int seats_take(struct seats *seats, uint64_t number)
{
	static const uint64_t taken[SHARED_NUMBERS_MAX] = { [SEAT_TAKEN] = 1 };
	uint64_t count;
	int error = shared_open_numbered(&seats->shared, number, &seats->monitor);

	seats->number = number;
	if (error == 0 && (error = dmonitor_enter(seats->monitor)) == 0 &&
	    (error = seats_set(seats, number, taken)) == 0 &&
	    (error = seats_count(seats, &count)) == 0 && number > count)
		error = shared_set(&seats->shared, "seats", &number, 1);
	return error != 0 ? error : shared_write(&seats->shared);
}

/* Whether a live participant has one of the first ${count} seats. A seat that cannot be read counts
 * as one. */
static bool any_alive(const struct seats *seats, uint64_t count)
{
	uint64_t numbers[SHARED_NUMBERS_MAX];

	for (; count > 0; count--)
		if (seats_get(seats, count, numbers) != 0 ||
		    (numbers[SEAT_TAKEN] != 0 && !seats_died(seats, count)))
			return true;
	return false;
}

/* Remove all variables. Without "seats", any that remain after a failure are ignored. */
static int remove_all(dmonitor *monitor)
{
	const char *name = NULL;
	int error = dmonitor_unset(monitor, "seats");

	while (error == 0 && dmonitor_next(monitor, name, &name) == 0)
		error = dmonitor_unset(monitor, name);
	return error;
}

/* Keep no seats behind the last one that is taken. A variable that stays is written over later. */
static int trim(const struct seats *seats)
{
	uint64_t before, count, numbers[SHARED_NUMBERS_MAX];
	char name[SHARED_NUMBER_ROOM];
	int error = seats_count(seats, &before);

	count = before;
	while (error == 0 && count > 0 && (error = seats_get(seats, count, numbers)) == 0 &&
	       numbers[SEAT_TAKEN] == 0)
		count--;
	if (error != 0)
		return error;
	if (!any_alive(seats, count))
		return remove_all(seats->shared.monitor);
	error = shared_set(&seats->shared, "seats", &count, 1);
	while (error == 0 && before > count)
		if (dmonitor_unset(seats->shared.monitor, text_of(before--, name)) != 0)
			break;
	return error;
}

int seats_leave(struct seats *seats)
{
	int error;

	clear_unrecorded_seat(seats);
	if ((error = seats_set(seats, seats->number, nobody)) == 0)
		error = trim(seats);
	/* Before the shared monitor is left, or it would look as if we had died. */
	return error != 0 ? error : give_up(seats);
}

int seats_close(struct seats *seats, int error)
{
	give_up(seats);
	dmonitor_close(&seats->shared.monitor);
	return error == EINVAL ? 0 : error;
}

bool seats_died(const struct seats *seats, uint64_t number)
{
	dmonitor *monitor;
	bool died = false;
	int error;

	if (number == seats->number || shared_has_given_up(&seats->shared) ||
	    shared_open_numbered(&seats->shared, number, &monitor) != 0)
		return false;
	/* Another handle of this session may have it; where none does, this asks nobody. */
	if (dmonitor_check(monitor) == EPERM) {
		do
			error = dmonitor_enter_for(monitor, 0);
		while ((error == EINTR || error == ECONNABORTED) &&
		       !shared_has_given_up(&seats->shared));
		died = error == 0;
	}
	if (died)
		shared_leave(monitor);
	dmonitor_close(&monitor);
	return died;
}

int64_t seats_patience_ms(uint64_t count, uint64_t place)
{
	return (int64_t)((PATIENCE_MS + count) * place);
}
