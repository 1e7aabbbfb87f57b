/*
 * semaphore.c: a semaphore whose permits belong to the handle that acquired them.
 *
 * The number of free permits is not stored, but computed from the participants' slots. Each
 * request, grant or release therefore writes one slot, and cannot lose permits halfway. A client
 * that releases permits grants them to the waiters in FIFO order.
 *
 * A handle counts its permits locally, and always writes the total to its slot, not a difference.
 * So if a write may have been lost, the handle's next call corrects the slot.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/dmonitor_sync.h"
#include "slots.h"

/* The fields of a slot: the permits held and requested, and the request's rank in FIFO order. */
enum { HELD = SLOT_TAKEN + 1, REQUESTED, TICKET, LENGTH };

enum { CONDITION_ROOM = sizeof("given/") + SHARED_NUMBER_ROOM };

struct dmonitor_semaphore {
	struct slots slots;
	uint64_t permits; /* the semaphore's total */
	uint64_t held;    /* the permits that this handle holds */
};

/* A summary of the pending requests, computed from all slots. */
struct queue {
	uint64_t length;
	uint64_t first;    /* the slot of the oldest request */
	uint64_t last;     /* the highest ticket */
	uint64_t position; /* the position, from 1, of the ticket passed to scan_queue() */
	uint64_t free;     /* the number of free permits */
	uint64_t slots;    /* the number of slots, with or without a request */
};

static int scan_queue(const dmonitor_semaphore *semaphore, uint64_t ticket, struct queue *queue)
{
	const struct slots *slots = &semaphore->slots;
	uint64_t slot[LENGTH], first_ticket = UINT64_MAX;
	int error;

	*queue = (struct queue){ .free = semaphore->permits, .position = 1 };
	error = slots_count(slots, &queue->slots);
	for (uint64_t i = 1; error == 0 && i <= queue->slots; i++) {
		if ((error = slots_get(slots, i, slot)) != 0)
			break;
		queue->free -= slot[HELD] < queue->free ? slot[HELD] : queue->free;
		if (slot[REQUESTED] == 0)
			continue;
		queue->length++;
		queue->last = slot[TICKET] > queue->last ? slot[TICKET] : queue->last;
		queue->position += slot[TICKET] < ticket;
		if (slot[TICKET] < first_ticket) {
			first_ticket = slot[TICKET];
			queue->first = i;
		}
	}
	return error;
}

static const char *condition_of(uint64_t number, char condition[CONDITION_ROOM])
{
	snprintf(condition, CONDITION_ROOM, "given/%" PRIu64, number);
	return condition;
}

/* Grant free permits in FIFO order, while there are enough for the oldest request. Errors are
 * ignored, because the waiters call this function again at their next liveness check. */
static void grant_permits(const dmonitor_semaphore *semaphore)
{
	const struct slots *slots = &semaphore->slots;
	char condition[CONDITION_ROOM];
	uint64_t slot[LENGTH];
	struct queue queue;

	do {
		if (scan_queue(semaphore, 0, &queue) != 0 || queue.length == 0 ||
		    slots_get(slots, queue.first, slot) != 0 || slot[REQUESTED] > queue.free)
			return;
		slot[HELD] += slot[REQUESTED];
		slot[REQUESTED] = 0;
		if ((queue.first != slots->number &&
		     dmonitor_signal(slots->shared.monitor, condition_of(queue.first, condition)) !=
		         0) ||
		    slots_set(slots, queue.first, slot) != 0)
			return;
	} while (queue.length > 1);
}

/* Record that this handle has ${held} permits and wants ${requested} more; then grant permits. */
static int set_own_slot(const dmonitor_semaphore *semaphore, uint64_t held, uint64_t requested)
{
	uint64_t slot[LENGTH] = { [SLOT_TAKEN] = 1, [HELD] = held, [REQUESTED] = requested };
	struct queue queue = { .last = 0 };
	int error = requested == 0 ? 0 : scan_queue(semaphore, 0, &queue);

	slot[TICKET] = queue.last + 1;
	if (error == 0)
		error = slots_set(&semaphore->slots, semaphore->slots.number, slot);
	/* Grant nothing while the server is unreachable: our copy of the slots is stale. */
	if (error == 0 && !dmonitor_unreachable(semaphore->slots.shared.session))
		grant_permits(semaphore);
	return error;
}

/* Free the slots of failed participants, and thus their permits, in the range ${from} to ${to}.
 * Participants that neither hold nor request permits are checked only if ${idle} is set. */
static int remove_failed(const dmonitor_semaphore *semaphore, uint64_t from, uint64_t to, bool idle)
{
	static const uint64_t free_slot[LENGTH];
	uint64_t slot[LENGTH];
	int error = 0;

	for (uint64_t i = from; error == 0 && i <= to; i++) {
		error = slots_get(&semaphore->slots, i, slot);
		if (error == 0 && slot[SLOT_TAKEN] != 0 &&
		    (idle || slot[HELD] > 0 || slot[REQUESTED] > 0) &&
		    slots_has_failed(&semaphore->slots, i))
			error = slots_set(&semaphore->slots, i, free_slot);
	}
	return error;
}

static int await(const dmonitor_semaphore *semaphore, int64_t deadline_ns)
{
	const struct slots *slots = &semaphore->slots;
	char condition[CONDITION_ROOM];
	bool checked = false;

	condition_of(slots->number, condition);
	for (;;) {
		const int64_t left_ms = shared_left_ms(deadline_ns);
		uint64_t own[LENGTH];
		struct queue queue;
		int error = slots_get(slots, slots->number, own);

		if (error != 0 || own[REQUESTED] == 0 ||
		    (error = scan_queue(semaphore, own[TICKET], &queue)) != 0)
			return error;
		if (checked && left_ms == 0)
			return ETIMEDOUT;
		error = slots_wait(slots, condition, queue.slots, queue.position, left_ms);
		checked = error == ETIMEDOUT;
		if (checked && (error = remove_failed(semaphore, 1, queue.slots, false)) == 0)
			grant_permits(semaphore);
		if (error != 0)
			return error;
	}
}

/* Take a slot. Before adding a new one, check two existing slots and free them if their owners have
 * crashed. Otherwise the slots of clients that crash while idle would accumulate. */
static int join(dmonitor_semaphore *semaphore)
{
	struct slots *slots = &semaphore->slots;
	uint64_t number, count;
	int error = slots_count(slots, &count);

	if (error != 0)
		return error;
	error = slots_check_setting(slots, "permits", semaphore->permits);
	if (error == EEXIST && (error = remove_failed(semaphore, 1, count, true)) == 0)
		error = slots_check_setting(slots, "permits", semaphore->permits);
	if (error != 0 || (error = slots_find_free(slots, &number)) != 0)
		return error;
	if (number > 1 && number > count) {
		const uint64_t sample = 1 + dmonitor_token(slots->shared.monitor) % count;

		error =
		    remove_failed(semaphore, sample, sample < count ? sample + 1 : sample, true);
		if (error == 0)
			error = slots_find_free(slots, &number);
	}
	if (error == 0)
		error = seats_take(slots, number);
	if (error == 0)
		grant_permits(semaphore);
	return error;
}

static int leave(dmonitor_semaphore *semaphore)
{
	const int error = slots_leave(&semaphore->slots);

	grant_permits(semaphore);
	return error;
}

int dmonitor_semaphore_open(dmonitor_session *session, const char *name, unsigned permits,
                            dmonitor_semaphore **result)
{
	dmonitor_semaphore *semaphore;
	int error;

	if (permits == 0 || result == NULL)
		return dmonitor_explain(session, EINVAL, "dmonitor_semaphore_open: %s",
		                        permits == 0 ? "the number of permits must be at least 1"
		                                     : "the output pointer is NULL");
	semaphore = calloc(1, sizeof(*semaphore));
	if (semaphore == NULL)
		return dmonitor_explain(session, ENOMEM, "out of memory while opening a semaphore");
	semaphore->permits = permits;
	semaphore->slots.length = LENGTH;
	error = slots_open(&semaphore->slots, session, "semaphore", name);
	if (error == 0)
		error = shared_exit(&semaphore->slots.shared, join(semaphore));
	if (error == 0) {
		*result = semaphore;
		return 0;
	}
	slots_close(&semaphore->slots, error);
	free(semaphore);
	return error;
}

/* Request ${permits}, wait for them, and exit the shared monitor. */
static int request(const dmonitor_semaphore *semaphore, unsigned permits, int64_t deadline_ns)
{
	const struct slots *slots = &semaphore->slots;
	int error = set_own_slot(semaphore, semaphore->held, permits);

	if (error == 0)
		error = await(semaphore, deadline_ns);
	if (error != 0) {
		set_own_slot(semaphore, semaphore->held, 0);
		return shared_exit(&slots->shared, error);
	}
	error = shared_exit(&slots->shared, 0);
	/* We have the permits, even if the server became unreachable before it confirmed the exit.
	 * They stay ours until our lease expires, so report success if the lease is still valid. */
	return shared_has_given_up(&slots->shared) && dmonitor_remaining_ms(slots->monitor) > 0
	           ? 0
	           : error;
}

int dmonitor_semaphore_acquire_for(dmonitor_semaphore *semaphore, unsigned permits,
                                   int64_t timeout_ms)
{
	const int64_t deadline_ns = dmonitor_deadline_ns(timeout_ms);
	struct shared *shared;
	int error;

	if (semaphore == NULL)
		return dmonitor_explain(NULL, EINVAL, "the semaphore argument is NULL");
	shared = &semaphore->slots.shared;
	if (permits == 0 || permits > semaphore->permits)
		return dmonitor_explain(shared->session, EINVAL,
		                        "cannot acquire %u permits of %s: expected 1 to %" PRIu64,
		                        permits, shared->name, semaphore->permits);
	if (permits > semaphore->permits - semaphore->held)
		return dmonitor_explain(shared->session, EDEADLK,
		                        "acquiring %u more permits of %s would deadlock: this "
		                        "handle already holds %" PRIu64 " of %" PRIu64,
		                        permits, shared->name, semaphore->held, semaphore->permits);
	shared_begin(shared, deadline_ns);
	error = shared_enter(shared, deadline_ns);
	if (error == 0)
		error = request(semaphore, permits, deadline_ns);
	shared_end(shared);
	if (error == 0)
		semaphore->held += permits;
	return error == ETIMEDOUT ? shared_explain_timeout(shared, timeout_ms) : error;
}

int dmonitor_semaphore_acquire(dmonitor_semaphore *semaphore, unsigned permits)
{
	return dmonitor_semaphore_acquire_for(semaphore, permits, -1);
}

int dmonitor_semaphore_release(dmonitor_semaphore *semaphore, unsigned permits)
{
	const struct shared *shared;
	int error;

	if (semaphore == NULL)
		return dmonitor_explain(NULL, EINVAL, "the semaphore argument is NULL");
	shared = &semaphore->slots.shared;
	if (permits > semaphore->held)
		return dmonitor_explain(
		    shared->session, EPERM,
		    "cannot release %u permits of %s: this handle holds %" PRIu64, permits,
		    shared->name, semaphore->held);
	if ((error = shared_enter_uninterruptible(shared)) != 0)
		return error;
	if ((error = set_own_slot(semaphore, semaphore->held - permits, 0)) == 0)
		semaphore->held -= permits;
	return shared_exit(shared, error);
}

int dmonitor_semaphore_close(dmonitor_semaphore **address)
{
	dmonitor_semaphore *semaphore;
	int error;

	if (address == NULL)
		return dmonitor_explain(NULL, EINVAL, "the semaphore argument is NULL");
	semaphore = *address;
	*address = NULL;
	if (semaphore == NULL)
		return 0;
	struct shared *shared = &semaphore->slots.shared;

	/* If we hold no permits, do not wait for an unreachable server: others can free our
	 * slot. */
	shared_begin(shared, semaphore->held == 0 ? dmonitor_clock_now_ns() : 0);
	error = semaphore->held == 0 ? shared_enter(shared, shared->deadline_ns) : EBUSY;
	if (error != 0 && !shared_has_given_up(shared))
		error = shared_enter_uninterruptible(shared);
	if (error == 0)
		error = shared_exit(shared, leave(semaphore));
	error = slots_close(&semaphore->slots, shared_has_given_up(shared) ? 0 : error);
	shared_end(shared);
	free(semaphore);
	return error;
}
