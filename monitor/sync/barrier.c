/*
 * barrier.c: a reusable barrier.
 *
 * Rounds are numbered. A party arrives by writing the round's number into its own slot, so an
 * arrival that is repeated after a lost reply counts once. A round ends when all parties have
 * arrived, or when a client resets the barrier.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/dmonitor_sync.h"
#include "slots.h"

enum { PARTIES_MAX = 1000 };

/* The fields of a slot. ARRIVED is the number of the round in which the party last arrived. */
enum { ARRIVED = SLOT_TAKEN + 1, LENGTH };

/* The fields of the variable "round": current round, last completed round, barrier is broken. */
enum { ROUND, COMPLETED, BROKEN, ROUND_LENGTH };

struct dmonitor_barrier {
	struct slots slots;
	uint64_t parties;
	/* If the last wait failed with ECONNABORTED, its round, which may have completed; or 0. */
	uint64_t unconfirmed;
};

static int get_round(const dmonitor_barrier *barrier, uint64_t *round)
{
	return shared_get(&barrier->slots.shared, "round", round, ROUND_LENGTH);
}

static int set_round(const dmonitor_barrier *barrier, const uint64_t *round)
{
	const int error = dmonitor_broadcast(barrier->slots.shared.monitor, "round");

	return error != 0 ? error
	                  : shared_set(&barrier->slots.shared, "round", round, ROUND_LENGTH);
}

/* Record that this party has arrived in round ${number}. The number 0 withdraws the arrival. */
static int set_arrival(const dmonitor_barrier *barrier, uint64_t number)
{
	const uint64_t slot[LENGTH] = { [SLOT_TAKEN] = 1, [ARRIVED] = number };

	return slots_set(&barrier->slots, barrier->slots.number, slot);
}

static int count_arrived(const dmonitor_barrier *barrier, uint64_t number, uint64_t *arrived)
{
	uint64_t slot[LENGTH], count;
	int error = slots_count(&barrier->slots, &count);

	*arrived = 0;
	for (uint64_t i = 1; error == 0 && i <= count; i++)
		if ((error = slots_get(&barrier->slots, i, slot)) == 0)
			*arrived += slot[ARRIVED] == number;
	return error;
}

/* If a party has failed, break the barrier and free that party's slot. */
static int remove_failed(const dmonitor_barrier *barrier)
{
	static const uint64_t free_slot[LENGTH];
	uint64_t slot[LENGTH], round[ROUND_LENGTH], count;
	int error = slots_count(&barrier->slots, &count);

	for (uint64_t i = 1; error == 0 && i <= count; i++) {
		error = slots_get(&barrier->slots, i, slot);
		if (error != 0 || slot[SLOT_TAKEN] == 0 || !slots_has_failed(&barrier->slots, i))
			continue;
		if ((error = get_round(barrier, round)) != 0)
			break;
		round[BROKEN] = 1;
		if ((error = set_round(barrier, round)) == 0)
			error = slots_set(&barrier->slots, i, free_slot);
	}
	return error;
}

static int await(const dmonitor_barrier *barrier, uint64_t number, uint64_t position,
                 int64_t deadline_ns)
{
	bool checked = false;

	for (;;) {
		const int64_t left_ms = shared_left_ms(deadline_ns);
		uint64_t round[ROUND_LENGTH];
		int error = get_round(barrier, round);

		if (error != 0 || round[COMPLETED] == number)
			return error;
		if (round[BROKEN])
			return EOWNERDEAD;
		if (round[ROUND] != number)
			return ECANCELED;
		if (checked && left_ms == 0)
			return ETIMEDOUT;
		error = slots_wait(&barrier->slots, "round", barrier->parties, position, left_ms);
		checked = error == ETIMEDOUT;
		if (checked)
			error = remove_failed(barrier);
		if (error != 0)
			return error;
	}
}

/* Arrive and wait for the other parties. The caller holds the shared monitor. After a timeout,
 * *${present} is the number of parties that had arrived. */
static int arrive_and_wait(dmonitor_barrier *barrier, int64_t deadline_ns, uint64_t *present)
{
	uint64_t round[ROUND_LENGTH], number, position;
	int error = get_round(barrier, round);

	if (error != 0)
		return error;
	if (barrier->unconfirmed != 0 && barrier->unconfirmed == round[COMPLETED])
		return 0;
	if (round[BROKEN])
		return EOWNERDEAD;
	number = barrier->unconfirmed = round[ROUND];
	if ((error = set_arrival(barrier, number)) != 0 ||
	    (error = count_arrived(barrier, number, &position)) != 0)
		return error;
	if (position == barrier->parties) {
		round[COMPLETED] = round[ROUND]++;
		return set_round(barrier, round);
	}
	error = await(barrier, number, position, deadline_ns);
	if (error == ETIMEDOUT)
		count_arrived(barrier, number, present);
	if (error != 0)
		set_arrival(barrier, 0);
	return error;
}

/* Whether the party in the first used slot has failed. A joining party uses this as a cheap hint
 * that the barrier is left over from a group of processes that were all killed. */
static bool first_party_failed(const dmonitor_barrier *barrier)
{
	uint64_t slot[LENGTH], count;

	if (slots_count(&barrier->slots, &count) != 0)
		return false;
	for (uint64_t i = 1; i <= count; i++)
		if (slots_get(&barrier->slots, i, slot) == 0 && slot[SLOT_TAKEN] != 0)
			return slots_has_failed(&barrier->slots, i);
	return false;
}

/* Take a slot as a new party. If no live party remains, the barrier restarts at round 1. */
static int join(dmonitor_barrier *barrier)
{
	static const uint64_t first_round[ROUND_LENGTH] = { [ROUND] = 1 };
	struct slots *slots = &barrier->slots;
	uint64_t number, taken;
	int error = slots_find_free(slots, &number);

	if (error == 0 && (number > barrier->parties || first_party_failed(barrier)))
		error = remove_failed(barrier);
	if (error == 0)
		error = slots_check_setting(slots, "parties", barrier->parties);
	if (error == EEXIST && (error = remove_failed(barrier)) == 0)
		error = slots_check_setting(slots, "parties", barrier->parties);
	if (error != 0 || (error = slots_count_taken(slots, &taken)) != 0 ||
	    (error = slots_find_free(slots, &number)) != 0)
		return error;
	if (taken == barrier->parties)
		return dmonitor_explain(slots->shared.session, EBUSY,
		                        "%s already has all of its %" PRIu64 " parties",
		                        slots->shared.name, taken);
	if (taken == 0)
		error = shared_set(&slots->shared, "round", first_round, ROUND_LENGTH);
	return error != 0 ? error : seats_take(slots, number);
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
	barrier->slots.length = LENGTH;
	error = slots_open(&barrier->slots, session, "barrier", name);
	if (error == 0)
		error = shared_exit(&barrier->slots.shared, join(barrier));
	if (error == 0) {
		*result = barrier;
		return 0;
	}
	slots_close(&barrier->slots, error);
	free(barrier);
	return error;
}

static int explain_timeout(const dmonitor_barrier *barrier, int64_t timeout_ms, uint64_t present)
{
	const struct shared *shared = &barrier->slots.shared;

	if (present == 0) /* the caller never got the shared monitor */
		return shared_explain_timeout(shared, timeout_ms);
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

/* Set the error message for a wait that ended with ${error}, and return the call's result. */
static int explain(const dmonitor_barrier *barrier, int error, int64_t timeout_ms, uint64_t present)
{
	const struct shared *shared = &barrier->slots.shared;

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
		return explain_timeout(barrier, timeout_ms, present);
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
	shared_begin(&barrier->slots.shared, deadline_ns);
	error = shared_enter(&barrier->slots.shared, deadline_ns);
	if (error == 0) {
		error = shared_exit(&barrier->slots.shared,
		                    arrive_and_wait(barrier, deadline_ns, &present));
		if (error != ECONNABORTED)
			barrier->unconfirmed = 0;
	}
	shared_end(&barrier->slots.shared);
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
	if ((error = shared_enter_uninterruptible(&barrier->slots.shared)) != 0)
		return error;
	/* Remove failed parties first, so that they cannot break the new round. */
	if ((error = remove_failed(barrier)) == 0 && (error = get_round(barrier, round)) == 0) {
		round[ROUND]++;
		round[BROKEN] = 0;
		error = set_round(barrier, round);
	}
	return shared_exit(&barrier->slots.shared, error);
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
	error = shared_enter_uninterruptible(&barrier->slots.shared);
	if (error == 0)
		error = shared_exit(&barrier->slots.shared, slots_leave(&barrier->slots));
	error = slots_close(&barrier->slots, error);
	free(barrier);
	return error;
}
