/*
 * semaphore.c: permits that belong to who has taken them.
 *
 * How many are free is nowhere written: it is what those who have a seat do not hold. So to take,
 * to give and to give back is to write one seat each, and nothing can be lost in between. Whoever
 * gives permits back hands them to those who have asked, in their order.
 *
 * What a handle writes of its seat comes from what it knows itself. So where it was not told
 * whether the server had written something, its next call puts that right.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "monitor/base/clock.h"
#include "monitor/dmonitor_sync.h"
#include "seats.h"

/* The numbers of a seat. */
enum { HELD = SEAT_TAKEN + 1, ASKED, TICKET, LENGTH };

enum { CONDITION_ROOM = sizeof("given/") + SHARED_NUMBER_ROOM };

struct dmonitor_semaphore {
	struct seats seats;
	uint64_t permits; /* that there are */
	uint64_t held;    /* by this handle */
};

/* Those who ask. */
struct line {
	uint64_t length;
	uint64_t first; /* the seat of who has asked first */
	uint64_t last;  /* the highest ticket */
	uint64_t place; /* from 1, of who has ${ticket} */
	uint64_t free;  /* permits */
	uint64_t seats; /* those of who asks for nothing, too */
};

static int look_at_line(const dmonitor_semaphore *semaphore, uint64_t ticket, struct line *line)
{
	const struct seats *seats = &semaphore->seats;
	uint64_t seat[LENGTH], first_ticket = UINT64_MAX;
	int error;

	*line = (struct line){ .free = semaphore->permits, .place = 1 };
	error = seats_count(seats, &line->seats);
	for (uint64_t i = 1; error == 0 && i <= line->seats; i++) {
		if ((error = seats_get(seats, i, seat)) != 0)
			break;
		line->free -= seat[HELD] < line->free ? seat[HELD] : line->free;
		if (seat[ASKED] == 0)
			continue;
		line->length++;
		line->last = seat[TICKET] > line->last ? seat[TICKET] : line->last;
		line->place += seat[TICKET] < ticket;
		if (seat[TICKET] < first_ticket) {
			first_ticket = seat[TICKET];
			line->first = i;
		}
	}
	return error;
}

static const char *given_to(uint64_t number, char condition[CONDITION_ROOM])
{
	snprintf(condition, CONDITION_ROOM, "given/%" PRIu64, number);
	return condition;
}

/* Give what is free to those who ask, as long as there is enough for the first. Where that fails,
 * who waits does it when it loses patience. */
static void hand_out(const dmonitor_semaphore *semaphore)
{
	const struct seats *seats = &semaphore->seats;
	char condition[CONDITION_ROOM];
	uint64_t seat[LENGTH];
	struct line line;

	do {
		if (look_at_line(semaphore, 0, &line) != 0 || line.length == 0 ||
		    seats_get(seats, line.first, seat) != 0 || seat[ASKED] > line.free)
			return;
		seat[HELD] += seat[ASKED];
		seat[ASKED] = 0;
		if ((line.first != seats->number &&
		     dmonitor_signal(seats->shared.monitor, given_to(line.first, condition)) !=
		         0) ||
		    seats_set(seats, line.first, seat) != 0)
			return;
	} while (line.length > 1);
}

/* Have ${held} permits, and ask for ${asked} more. */
static int be(const dmonitor_semaphore *semaphore, uint64_t held, uint64_t asked)
{
	uint64_t seat[LENGTH] = { [SEAT_TAKEN] = 1, [HELD] = held, [ASKED] = asked };
	struct line line = { .last = 0 };
	int error = asked == 0 ? 0 : look_at_line(semaphore, 0, &line);

	seat[TICKET] = line.last + 1;
	if (error == 0)
		error = seats_set(&semaphore->seats, semaphore->seats.number, seat);
	/* After a wait without a reply, the other seats are out of date. */
	if (error == 0 && !dmonitor_unreachable(semaphore->seats.shared.session))
		hand_out(semaphore);
	return error;
}

/* Give back what the dead have among the seats ${from} to ${to}; ${idle}: also look at those who
 * neither have permits nor ask for any. */
static int bury(const dmonitor_semaphore *semaphore, uint64_t from, uint64_t to, bool idle)
{
	static const uint64_t nobody[LENGTH];
	uint64_t seat[LENGTH];
	int error = 0;

	for (uint64_t i = from; error == 0 && i <= to; i++) {
		error = seats_get(&semaphore->seats, i, seat);
		if (error == 0 && seat[SEAT_TAKEN] != 0 &&
		    (idle || seat[HELD] > 0 || seat[ASKED] > 0) && seats_died(&semaphore->seats, i))
			error = seats_set(&semaphore->seats, i, nobody);
	}
	return error;
}

/* Wait until we have what we have asked for. */
static int await(const dmonitor_semaphore *semaphore, int64_t deadline_ns)
{
	const struct seats *seats = &semaphore->seats;
	char condition[CONDITION_ROOM];
	bool looked = false;

	given_to(seats->number, condition);
	for (;;) {
		const int64_t left_ms = shared_left_ms(deadline_ns);
		int64_t patience_ms;
		uint64_t own[LENGTH];
		struct line line;
		int error = seats_get(seats, seats->number, own);

		if (error != 0 || own[ASKED] == 0 ||
		    (error = look_at_line(semaphore, own[TICKET], &line)) != 0)
			return error;
		if (looked && left_ms == 0)
			return ETIMEDOUT;
		patience_ms = seats_patience_ms(line.seats, line.place);
		if (left_ms >= 0 && left_ms < patience_ms)
			patience_ms = left_ms;
		error = left_ms == 0
		            ? ETIMEDOUT
		            : dmonitor_wait_for(seats->shared.monitor, condition, patience_ms);
		looked = error == ETIMEDOUT;
		if (looked && (error = bury(semaphore, 1, line.seats, false)) == 0)
			hand_out(semaphore);
		if (error != 0)
			return error;
	}
}

/* Take a seat. Idle ones may have died without being missed: who would have a new seat made looks
 * at two first, so that there are never many more than have been in use at once. */
static int sit_down(dmonitor_semaphore *semaphore)
{
	struct seats *seats = &semaphore->seats;
	uint64_t number, count;
	int error = seats_count(seats, &count);

	if (error != 0)
		return error;
	error = seats_agree(seats, "permits", semaphore->permits);
	if (error == EEXIST && (error = bury(semaphore, 1, count, true)) == 0)
		error = seats_agree(seats, "permits", semaphore->permits);
	if (error != 0 || (error = seats_find_free(seats, &number)) != 0)
		return error;
	if (number > 1 && number > count) {
		const uint64_t some = 1 + dmonitor_token(seats->shared.monitor) % count;

		error = bury(semaphore, some, some < count ? some + 1 : some, true);
		if (error == 0)
			error = seats_find_free(seats, &number);
	}
	if (error == 0)
		error = seats_take(seats, number);
	if (error == 0)
		hand_out(semaphore);
	return error;
}

static int stand_up(dmonitor_semaphore *semaphore)
{
	const int error = seats_leave(&semaphore->seats);

	hand_out(semaphore);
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
	semaphore->seats.length = LENGTH;
	error = seats_open(&semaphore->seats, session, "semaphore", name);
	if (error == 0) {
		if ((error = sit_down(semaphore)) != 0 && semaphore->seats.number != 0)
			stand_up(semaphore);
		error = shared_exit(&semaphore->seats.shared, error);
	}
	if (error == 0) {
		*result = semaphore;
		return 0;
	}
	seats_close(&semaphore->seats, error);
	free(semaphore);
	return error;
}

/* Request ${permits}, wait for them, and exit the shared monitor. */
static int request(const dmonitor_semaphore *semaphore, unsigned permits, int64_t deadline_ns)
{
	const struct seats *seats = &semaphore->seats;
	int error = be(semaphore, semaphore->held, permits);

	if (error == 0)
		error = await(semaphore, deadline_ns);
	if (error != 0) {
		be(semaphore, semaphore->held, 0);
		return shared_exit(&seats->shared, error);
	}
	error = shared_exit(&seats->shared, 0);
	/* An exit that is still in flight cannot be taken back, and the lease protects the permits.
	 */
	return shared_has_given_up(&seats->shared) && dmonitor_remaining_ms(seats->monitor) > 0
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
	shared = &semaphore->seats.shared;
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
	return error == ETIMEDOUT ? shared_late(shared, timeout_ms) : error;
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
	shared = &semaphore->seats.shared;
	if (permits > semaphore->held)
		return dmonitor_explain(
		    shared->session, EPERM,
		    "cannot release %u permits of %s: this handle holds %" PRIu64, permits,
		    shared->name, semaphore->held);
	if ((error = shared_return(shared)) != 0)
		return error;
	if ((error = be(semaphore, semaphore->held - permits, 0)) == 0)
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
	struct shared *shared = &semaphore->seats.shared;

	/* An idle handle does not wait for a silent server: other clients remove its seat later. */
	shared_begin(shared, semaphore->held == 0 ? dmonitor_clock_now_ns() : 0);
	error = semaphore->held == 0 ? shared_enter(shared, shared->deadline_ns) : EBUSY;
	if (error != 0 && !shared_has_given_up(shared))
		error = shared_return(shared);
	if (error == 0)
		error = shared_exit(shared, stand_up(semaphore));
	error = seats_close(&semaphore->seats, shared_has_given_up(shared) ? 0 : error);
	shared_end(shared);
	free(semaphore);
	return error;
}
