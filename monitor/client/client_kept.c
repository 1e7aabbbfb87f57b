/*
 * client_kept.c: entering and leaving a monitor that is lent, without a lock and without a word to
 * anybody. The program that does it and the keeper that may have to give the monitor back meet in
 * one atomic word: how often the loan was used, whether others want it, and a state.
 *
 *   AWAY     not ours, or about to go back
 *   INSIDE   the program is inside, and the keeper leaves the monitor alone
 *   KEPT     the program has left; it may enter again, or the keeper take the monitor away
 *
 * Each leaves KEPT by compare-and-swap, so one of them gets it. All else of a loan is the
 * program's while it is inside, and else that of who has the session's lock.
 */
#include "client.h"

#include "monitor/base/clock.h"

bool dmonitor_kept_enter(dmonitor *monitor)
{
	struct dmonitor_loan *loan = &monitor->loan;
	const dmonitor_session *session = monitor->session;
	uint64_t word = atomic_load_explicit(&loan->word, memory_order_relaxed);
	int64_t now_ns;

	if ((word & DMONITOR_LOAN_STATE) != DMONITOR_LOAN_KEPT || session->history != NULL ||
	    session->process != dmonitor_process() ||
	    !atomic_compare_exchange_strong_explicit(&loan->word, &word, word + DMONITOR_LOAN_ENTER,
	                                             memory_order_acquire, memory_order_relaxed))
		return false;
	/* Not before: this process may have been stopped for longer than its lease until now. */
	now_ns = dmonitor_clock_now_ns();
	if (now_ns >= atomic_load_explicit(&session->sound_ns, memory_order_relaxed) ||
	    ((word & DMONITOR_LOAN_WANTED) != 0 && !dmonitor_loan_is_young(monitor, now_ns))) {
		atomic_fetch_sub_explicit(&loan->word, DMONITOR_LOAN_ENTER, memory_order_release);
		return false;
	}
	dmonitor_loan_used(monitor, now_ns);
	monitor->levels = 1;
	monitor->last_result = 0;
	return true;
}

/* Whether the keeper is told already all that it has to know when the program leaves now. */
static bool has_told_keeper(const dmonitor *monitor, uint64_t word)
{
	const bool signals = monitor->signals.count + monitor->broadcasts.count > 0;

	if (monitor->values.changes != NULL || monitor->values.owed != NULL)
		return false;
	if ((word & DMONITOR_LOAN_WANTED) == 0)
		return monitor->loan.guard == DMONITOR_GUARD_RECALLS && !signals;
	return monitor->loan.guard == DMONITOR_GUARD_TENURE &&
	       (!signals || (monitor->flags & DMONITOR_ASYNC_EXIT) != 0) &&
	       dmonitor_loan_is_worth_keeping(monitor, dmonitor_clock_now_ns());
}

bool dmonitor_kept_exit(dmonitor *monitor)
{
	struct dmonitor_loan *loan = &monitor->loan;
	uint64_t word = atomic_load_explicit(&loan->word, memory_order_relaxed);

	if ((word & DMONITOR_LOAN_STATE) != DMONITOR_LOAN_INSIDE || monitor->levels != 1 ||
	    monitor->session->history != NULL || monitor->session->process != dmonitor_process() ||
	    word / DMONITOR_LOAN_USE >= loan->tokens || !has_told_keeper(monitor, word) ||
	    !atomic_compare_exchange_strong_explicit(
	        &loan->word, &word, word - DMONITOR_LOAN_INSIDE + DMONITOR_LOAN_KEPT,
	        memory_order_release, memory_order_relaxed))
		return false;
	monitor->levels = 0;
	monitor->last_result = 0;
	return true;
}
