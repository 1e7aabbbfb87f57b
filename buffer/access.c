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

int access_leave(struct access *access)
{
	int error = dmonitor_exit(access->monitor);

	if (error == ENOMEM && dmonitor_entered(access->monitor))
		error = dmonitor_exit(access->monitor);
	return error;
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
	error = dmonitor_enter_for(access->monitor, access_left_ms(deadline_ns));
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
	error = dmonitor_enter_for(access->monitor, timeout_ms);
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
