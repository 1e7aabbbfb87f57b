/* access.c: see access.h. */
#include "access.h"

#include <errno.h>

#include "monitor/base/clock.h"
#include "monitor/client/ownership.h"

int64_t access_left_ms(int64_t deadline_ns)
{
	const int64_t left_ns = deadline_ns - dmonitor_clock_now_ns();

	if (deadline_ns == INT64_MAX)
		return -1;
	return left_ns <= 0 ? 0 : (left_ns + DMONITOR_NS_PER_MS - 1) / DMONITOR_NS_PER_MS;
}

static bool seize(struct dmonitor_fence *fence, uint64_t first, uint64_t count)
{
	return ring_seize(((struct access *)fence)->ring, first, count);
}

void access_add_fence(struct access *access, struct ring *ring)
{
	access->fence = (struct dmonitor_fence){ .turn_max = ring->capacity, .seize = seize };
	access->ring = ring;
	dmonitor_add_fence(access->monitor, &access->fence);
}

void access_remove_fence(struct access *access)
{
	if (access->ring != NULL)
		dmonitor_remove_fence(access->monitor, &access->fence);
	access->ring = NULL;
}

/* Returns ESTALE if the ring shows that the monitor has had a later owner. */
static int leave_ring(struct access *access)
{
	const enum dmonitor_hold hold =
	    access->ring != NULL ? dmonitor_hold(access->monitor) : DMONITOR_HOLD_UNFENCED;

	if (hold == DMONITOR_HOLD_UNFENCED)
		return 0;
	return ring_leave(access->ring, dmonitor_latest_token(access->monitor),
	                  hold != DMONITOR_HOLD_FENCED);
}

static int exit_monitor(struct access *access, int (*exit)(dmonitor *monitor))
{
	const int error = exit(access->monitor);

	return error == ENOMEM && dmonitor_entered(access->monitor) ? exit(access->monitor) : error;
}

int access_leave(struct access *access)
{
	(void)leave_ring(access);
	return exit_monitor(access, dmonitor_exit);
}

int access_commit(struct access *access)
{
	const int stale = leave_ring(access);

	/* The session is lost. Let the library find that out, and explain it. */
	if (stale != 0)
		(void)dmonitor_check(access->monitor);

	const int error = exit_monitor(access, dmonitor_exit);

	return error != 0 ? error : stale;
}

/* If the ring shows that our loan was seized, enter through the server instead. */
static int enter(struct access *access, int64_t timeout_ms)
{
	int error = dmonitor_enter_for(access->monitor, timeout_ms);

	if (error != 0 || access->ring == NULL ||
	    dmonitor_hold(access->monitor) != DMONITOR_HOLD_REENTERED ||
	    ring_enter(access->ring, dmonitor_latest_token(access->monitor)) == 0)
		return error;
	error = exit_monitor(access, dmonitor_forfeit);
	return error != 0 ? error : dmonitor_enter_for(access->monitor, timeout_ms);
}

int access_awaken_all(struct access *access)
{
	const int error = dmonitor_broadcast(access->monitor, NOT_FULL);

	return error != 0 ? error : dmonitor_broadcast(access->monitor, NOT_EMPTY);
}

/* Awaken all in an ownership of our own, as nobody knows any more who the wake-up was for. An
 * interruption is no reason to leave others asleep. */
static void pay(struct access *access, int64_t deadline_ns)
{
	int error, left;

	dmonitor_ignore_signals(access->monitor, true);
	error = enter(access, access_left_ms(deadline_ns));
	dmonitor_ignore_signals(access->monitor, false);
	if (error != 0)
		return;
	error = access_awaken_all(access);
	left = access_leave(access);
	access->owes_a_wake_up = error != 0 || left != 0;
}

int access_enter(struct access *access, int64_t timeout_ms, int64_t deadline_ns)
{
	int error;

	if (access->owes_a_wake_up) {
		pay(access, deadline_ns);
		timeout_ms = access_left_ms(deadline_ns);
	}
	error = enter(access, timeout_ms);
	if (error != ENOSPC || !access->with_exit)
		return error;
	access_refused(access, deadline_ns);
	return ECANCELED;
}

void access_refused(struct access *access, int64_t deadline_ns)
{
	access->owes_a_wake_up = true;
	pay(access, deadline_ns);
}

void access_settle(struct access *access)
{
	if (access->owes_a_wake_up)
		pay(access, INT64_MAX);
}
