/*
 * barrier.c: parties that meet, again and again.
 *
 * Each round has a number. Who comes writes it on its own seat, so that who comes twice, not
 * knowing whether it had been heard, counts once. A round ends when all have come, or when somebody
 * resets the barrier; "met" is the latest one that all have come to.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/dmonitor_sync.h"
#include "seats.h"

enum { PARTIES_MAX = 1000 };

/* The numbers of a seat. */
enum { CAME = SEAT_TAKEN + 1, LENGTH };

/* Those of the variable "round". */
enum { ROUND, MET, BROKEN, ROUND_LENGTH };

struct dmonitor_barrier {
	struct seats seats;
	uint64_t parties;
	uint64_t unsure; /* the round of a wait that ended with ECONNABORTED; otherwise 0 */
};

static int get_round(const dmonitor_barrier *barrier, uint64_t *round)
{
	return shared_get(&barrier->seats.shared, "round", round, ROUND_LENGTH);
}

/* Change it, and have all who wait look at it. */
static int set_round(const dmonitor_barrier *barrier, const uint64_t *round)
{
	const int error = dmonitor_broadcast(barrier->seats.shared.monitor, "round");

	return error != 0 ? error
	                  : shared_set(&barrier->seats.shared, "round", round, ROUND_LENGTH);
}

/* Say that our party has come to the round ${number}; 0: that it has not. */
static int come(const dmonitor_barrier *barrier, uint64_t number)
{
	const uint64_t seat[LENGTH] = { [SEAT_TAKEN] = 1, [CAME] = number };

	return seats_set(&barrier->seats, barrier->seats.number, seat);
}

/* How many have come to the round ${number}. */
static int count_come(const dmonitor_barrier *barrier, uint64_t number, uint64_t *come)
{
	uint64_t seat[LENGTH], count;
	int error = seats_count(&barrier->seats, &count);

	*come = 0;
	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = seats_get(&barrier->seats, i, seat)) == 0)
			*come += seat[CAME] == number;
	return error;
}

/* Break the barrier if a party has died. Its place is free from then on. */
static int look_for_deaths(const dmonitor_barrier *barrier)
{
	static const uint64_t nobody[LENGTH];
	uint64_t seat[LENGTH], round[ROUND_LENGTH], count;
	int error = seats_count(&barrier->seats, &count);

	for (uint64_t i = 1; error == 0 && i <= count; i++) {
		error = seats_get(&barrier->seats, i, seat);
		if (error != 0 || seat[SEAT_TAKEN] == 0 || !seats_died(&barrier->seats, i))
			continue;
		if ((error = get_round(barrier, round)) != 0)
			break;
		round[BROKEN] = 1;
		if ((error = set_round(barrier, round)) == 0)
			error = seats_set(&barrier->seats, i, nobody);
	}
	return error;
}

/* Wait until the round ${number} is over, or the barrier is broken. */
static int await(const dmonitor_barrier *barrier, uint64_t number, uint64_t place,
                 int64_t deadline_ns)
{
	const int64_t look_ms = seats_patience_ms(barrier->parties, place);
	bool looked = false;

	for (;;) {
		const int64_t left_ms = shared_left_ms(deadline_ns);
		uint64_t round[ROUND_LENGTH];
		int error = get_round(barrier, round);

		if (error != 0 || round[MET] == number)
			return error;
		if (round[BROKEN])
			return EOWNERDEAD;
		if (round[ROUND] != number)
			return ECANCELED;
		if (looked && left_ms == 0)
			return ETIMEDOUT;
		error =
		    left_ms == 0
		        ? ETIMEDOUT
		        : dmonitor_wait_for(barrier->seats.shared.monitor, "round",
		                            left_ms > 0 && left_ms < look_ms ? left_ms : look_ms);
		looked = error == ETIMEDOUT;
		if (looked)
			error = look_for_deaths(barrier);
		if (error != 0)
			return error;
	}
}

/* Come, and wait for the others, inside. Where they are late, *${present} is how many have come. */
static int meet(dmonitor_barrier *barrier, int64_t deadline_ns, uint64_t *present)
{
	uint64_t round[ROUND_LENGTH], number, place;
	int error = get_round(barrier, round);

	if (error != 0)
		return error;
	if (barrier->unsure != 0 && barrier->unsure == round[MET])
		return 0;
	if (round[BROKEN])
		return EOWNERDEAD;
	number = barrier->unsure = round[ROUND];
	if ((error = come(barrier, number)) != 0 ||
	    (error = count_come(barrier, number, &place)) != 0)
		return error;
	if (place == barrier->parties) {
		round[MET] = round[ROUND]++;
		return set_round(barrier, round);
	}
	error = await(barrier, number, place, deadline_ns);
	if (error == ETIMEDOUT)
		count_come(barrier, number, present);
	if (error != 0)
		come(barrier, 0);
	return error;
}

/* Whether the first party on the list has died: of those who were killed together, and whose name
 * is used again, that is so. */
static bool looks_forsaken(const dmonitor_barrier *barrier)
{
	uint64_t seat[LENGTH], count;

	if (seats_count(&barrier->seats, &count) != 0)
		return false;
	for (uint64_t i = 1; i <= count; i++)
		if (seats_get(&barrier->seats, i, seat) == 0 && seat[SEAT_TAKEN] != 0)
			return seats_died(&barrier->seats, i);
	return false;
}

/* Take a place among the parties. Where all who had one are dead, the barrier begins anew. */
static int sit_down(dmonitor_barrier *barrier)
{
	static const uint64_t first_round[ROUND_LENGTH] = { [ROUND] = 1 };
	struct seats *seats = &barrier->seats;
	uint64_t number, taken;
	int error = seats_find_free(seats, &number);

	if (error == 0 && (number > barrier->parties || looks_forsaken(barrier)))
		error = look_for_deaths(barrier);
	if (error == 0)
		error = seats_agree(seats, "parties", barrier->parties);
	if (error == EEXIST && (error = look_for_deaths(barrier)) == 0)
		error = seats_agree(seats, "parties", barrier->parties);
	if (error != 0 || (error = seats_count_taken(seats, &taken)) != 0 ||
	    (error = seats_find_free(seats, &number)) != 0)
		return error;
	if (taken == barrier->parties)
		return dmonitor_explain(seats->shared.session, EBUSY,
		                        "%s already has all of its %" PRIu64 " parties",
		                        seats->shared.name, taken);
	if (taken == 0)
		error = shared_set(&seats->shared, "round", first_round, ROUND_LENGTH);
	return error != 0 ? error : seats_take(seats, number);
}

int dmonitor_barrier_open(dmonitor_session *session, const char *name, unsigned parties,
                          dmonitor_barrier **result)
{
	dmonitor_barrier *barrier;
	int error;

	if (result == NULL)
		return dmonitor_explain(session, EINVAL,
		                        "dmonitor_barrier_open: the output pointer is NULL");
	if (parties == 0 || parties > PARTIES_MAX)
		return dmonitor_explain(session, EINVAL,
		                        "invalid number of barrier parties %u: expected 1 to %d",
		                        parties, PARTIES_MAX);
	barrier = calloc(1, sizeof(*barrier));
	if (barrier == NULL)
		return dmonitor_explain(session, ENOMEM, "out of memory while opening a barrier");
	barrier->parties = parties;
	barrier->seats.length = LENGTH;
	error = seats_open(&barrier->seats, session, "barrier", name);
	if (error == 0) {
		if ((error = sit_down(barrier)) != 0 && barrier->seats.number != 0)
			seats_leave(&barrier->seats);
		error = shared_exit(&barrier->seats.shared, error);
	}
	if (error == 0) {
		*result = barrier;
		return 0;
	}
	seats_close(&barrier->seats, error);
	free(barrier);
	return error;
}

/* Say that only ${present} parties have come. */
static int explain_late(const dmonitor_barrier *barrier, int64_t timeout_ms, uint64_t present)
{
	const struct shared *shared = &barrier->seats.shared;

	if (present == 0) /* not even we: others were inside all the time */
		return shared_late(shared, timeout_ms);
	if (timeout_ms == 0)
		return dmonitor_explain(shared->session, EBUSY,
		                        "only %" PRIu64 " of %" PRIu64
		                        " parties have arrived at %s",
		                        present, barrier->parties, shared->name);
	return dmonitor_explain(shared->session, ETIMEDOUT,
	                        "only %" PRIu64 " of %" PRIu64
	                        " parties arrived at %s within %lld ms",
	                        present, barrier->parties, shared->name, (long long)timeout_ms);
}

/* Say why the parties have not met. */
static int explain(const dmonitor_barrier *barrier, int error, int64_t timeout_ms, uint64_t present)
{
	const struct shared *shared = &barrier->seats.shared;

	switch (error) {
	case EOWNERDEAD:
		return dmonitor_explain(shared->session, error,
		                        "%s is broken because a party failed: replace that party "
		                        "and reset the barrier, or stop using it",
		                        shared->name);
	case ECANCELED:
		return dmonitor_explain(shared->session, error, "%s was reset during the wait",
		                        shared->name);
	case ETIMEDOUT:
		return explain_late(barrier, timeout_ms, present);
	default:
		return error;
	}
}

int dmonitor_barrier_wait_for(dmonitor_barrier *barrier, int64_t timeout_ms)
{
	const int64_t deadline_ns = dmonitor_deadline_ns(timeout_ms);
	uint64_t present = 0;
	int error;

	if (barrier == NULL)
		return dmonitor_explain(NULL, EINVAL, "the barrier argument is NULL");
	shared_begin(&barrier->seats.shared, deadline_ns);
	error = shared_enter(&barrier->seats.shared, deadline_ns);
	if (error == 0) {
		error = shared_exit(&barrier->seats.shared, meet(barrier, deadline_ns, &present));
		if (error != ECONNABORTED)
			barrier->unsure = 0;
	}
	shared_end(&barrier->seats.shared);
	return explain(barrier, error, timeout_ms, present);
}

int dmonitor_barrier_wait(dmonitor_barrier *barrier)
{
	return dmonitor_barrier_wait_for(barrier, -1);
}

int dmonitor_barrier_reset(dmonitor_barrier *barrier)
{
	uint64_t round[ROUND_LENGTH];
	int error;

	if (barrier == NULL)
		return dmonitor_explain(NULL, EINVAL, "the barrier argument is NULL");
	if ((error = shared_return(&barrier->seats.shared)) != 0)
		return error;
	/* Whoever died by now is forgotten with it. */
	if ((error = look_for_deaths(barrier)) == 0 && (error = get_round(barrier, round)) == 0) {
		round[ROUND]++;
		round[BROKEN] = 0;
		error = set_round(barrier, round);
	}
	return shared_exit(&barrier->seats.shared, error);
}

int dmonitor_barrier_close(dmonitor_barrier **address)
{
	dmonitor_barrier *barrier;
	int error;

	if (address == NULL)
		return dmonitor_explain(NULL, EINVAL, "the barrier argument is NULL");
	barrier = *address;
	*address = NULL;
	if (barrier == NULL)
		return 0;
	error = shared_return(&barrier->seats.shared);
	if (error == 0)
		error = shared_exit(&barrier->seats.shared, seats_leave(&barrier->seats));
	error = seats_close(&barrier->seats, error);
	free(barrier);
	return error;
}
