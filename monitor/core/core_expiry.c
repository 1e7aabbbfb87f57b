/* core_expiry.c: when a session ends without BYE.
 *
 * A closed connection does not prove that its client has gone: a proxy may have restarted. With
 * DMONITOR_RELEASE_LEASE, the session therefore lasts until its lease expires. With _DIRECT
 * there is no proxy, so a close by the client counts as a crash and ends it sooner. With _GRACE,
 * it lasts for the reconnect grace period. */
#include "core_internal.h"

#include <errno.h>
#include <sys/param.h>

/* A waiter that disconnects has this long to return before later waiters may overtake it. */
enum { OVERTAKE_MS = 50 };

enum dmonitor_release session_release(const struct dmonitor_core *core,
                                      const struct session *session)
{
	if (core->options.lease_only && session->secret[0] != '\0')
		return DMONITOR_RELEASE_LEASE;
	if (!session->addressed || core->options.fixed_grace)
		return DMONITOR_RELEASE_GRACE;
	return session->direct ? DMONITOR_RELEASE_DIRECT : DMONITOR_RELEASE_LEASE;
}

void session_renew(struct dmonitor_core *core, struct session *session)
{
	if (session->secret[0] == '\0' || session->peer == 0)
		return;
	session->lease_end_ns = core->now_ns + session->lease_ns;
	if (session->life.due_ns == 0)
		core_timer_set(core, &session->life, session->lease_end_ns);
}

void session_disconnected(struct dmonitor_core *core, struct session *session,
                          enum dmonitor_close cause)
{
	const enum dmonitor_release release = session_release(core, session);
	const bool evidence = release == DMONITOR_RELEASE_DIRECT && cause != DMONITOR_CLOSE_UNCLEAR;
	int64_t due_ns = core_later(core->now_ns, core->options.resume_ms);

	session_detach(core, session);
	if (evidence && cause == DMONITOR_CLOSE_EOF) {
		due_ns = core->now_ns;
	} else if (!evidence && release != DMONITOR_RELEASE_GRACE) {
		session->absence = ABSENCE_SHORT;
		due_ns = core_later(core->now_ns, OVERTAKE_MS);
		if (due_ns > session->lease_end_ns)
			due_ns = session->lease_end_ns;
	}
	core_timer_set(core, &session->life, due_ns);
}

/* Start the expiry timer of a session restored after a server restart. A disconnected waiter is
 * normally overtaken after OVERTAKE_MS. Now all clients are disconnected, so allow the whole
 * reconnect grace period, or they would get the lock in the order in which they reconnect. */
void session_restored(struct dmonitor_core *core, struct session *session,
                      const struct dmonitor_event *start)
{
	const int64_t grace_end_ns = core_later(core->now_ns, start->grace_ms);
	const bool leased = session_release(core, session) != DMONITOR_RELEASE_GRACE;

	session->absence = leased ? ABSENCE_SHORT : ABSENCE_NONE;
	session->lease_end_ns = core->now_ns + session->lease_ns;
	core_timer_set(core, &session->life,
	               !leased && start->whole_leases && session->lease_end_ns > grace_end_ns
	                   ? session->lease_end_ns
	                   : grace_end_ns);
}

int session_life_due(struct dmonitor_core *core, struct session *session)
{
	const bool leased = session->peer != 0 || session->absence != ABSENCE_NONE;
	const bool expired = !leased || session->lease_end_ns <= session->life.due_ns;
	const bool crashed = !leased && session_release(core, session) == DMONITOR_RELEASE_DIRECT;

	if (session->peer == 0 && !crashed && session->life.due_ns < core->grace_ns) {
		core_timer_set(core, &session->life, core->grace_ns);
		return 0;
	}
	if (session->silent_holder && session->life.due_ns < core->holders_grace_ns) {
		core_timer_set(core, &session->life, core->holders_grace_ns);
		return 0;
	}
	if ((expired || session->absence == ABSENCE_SHORT) &&
	    core_reserve(core, session_replies(session)) != 0)
		return ENOMEM;
	if (expired) {
		session_die(core, session,
		            session->peer != 0 ? DMONITOR_END_SILENT : DMONITOR_END_GONE);
		return 0;
	}
	/* Set the timer to the lease's end. Even if that has passed, do not end the session here:
	 * other overdue timers may be earlier, and must fire first. */
	core_timer_set(core, &session->life, session->lease_end_ns);
	if (session->absence == ABSENCE_SHORT) {
		session->absence = ABSENCE_LONG;
		if (session->pending != NULL)
			place_overtake(core, session->pending);
	}
	return 0;
}

size_t dmonitor_core_disconnected(const struct dmonitor_core *core)
{
	size_t count = 0;

	for (const struct session *at = core->sessions; at != NULL; at = at->hh.next)
		count += at->peer == 0;
	return count;
}

bool dmonitor_core_has_silent_holders(const struct dmonitor_core *core)
{
	for (const struct session *at = core->sessions; at != NULL; at = at->hh.next)
		if (at->silent_holder)
			return true;
	return false;
}

int64_t dmonitor_core_longest_lease_ms(const struct dmonitor_core *core)
{
	int64_t longest_ns = 0;

	for (const struct session *at = core->sessions; at != NULL; at = at->hh.next)
		longest_ns = MAX(longest_ns, at->lease_ns);
	return longest_ns / 1000000;
}

/* Restart all leases and grace periods: a server stall must not make clients expire. */
void session_stalled(struct dmonitor_core *core)
{
	const int64_t grace_end_ns = core_later(core->now_ns, core->options.resume_ms);
	struct session *session, *next;

	core->stalled_ns = core->now_ns;
	HASH_ITER (hh, core->sessions, session, next) {
		if (session->absence != ABSENCE_NONE)
			session->lease_end_ns = core->now_ns + session->lease_ns;
		else if (session->peer != 0)
			session_renew(core, session);
		else if (grace_end_ns >= session->life.due_ns) /* never shorten the period */
			core_timer_set(core, &session->life, grace_end_ns);
	}
}
