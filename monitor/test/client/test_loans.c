/* test_loans.c: client-side lock caching (DMONITOR_LEND). A client reuses a lent monitor without
 * messages, and returns it when another client requests it. */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/client/client.h"
#include "monitor/base/clock.h"
#include "monitor/test/support/live.h"

enum { TIMES = 1000 };

static void use(dmonitor *monitor)
{
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
}

/* Repeat the try-lock if it gives up because a busy machine has delayed the reply. */
static int try_enter(dmonitor *monitor)
{
	int result;

	do
		result = dmonitor_enter_for(monitor, 0);
	while (result == ECONNABORTED);
	return result;
}

/* Send SIGSTOP to the server, and shorten the session's lease to ${lease_ms}. A lease that was
 * short from the start could expire during the test's set-up. */
static void stop_server(dmonitor_session *session, int64_t lease_ms)
{
	assert_int_equal(kill(live_server(), SIGSTOP), 0);
	assert_int_equal(waitpid(live_server(), NULL, WUNTRACED), live_server());
	pthread_mutex_lock(&session->lock);
	session->conversation.lease_ns = lease_ms * DMONITOR_NS_PER_MS;
	pthread_mutex_unlock(&session->lock);
}

/* Return with the session's mutex held, and ${monitor} cached in the client but not entered. */
static void lock_with_loan(dmonitor_session *session, dmonitor *monitor)
{
	for (;;) {
		use(monitor);
		pthread_mutex_lock(&session->lock);
		if ((monitor->loan.word & DMONITOR_LOAN_STATE) == DMONITOR_LOAN_KEPT)
			return;
		pthread_mutex_unlock(&session->lock);
	}
}

/* Use ${monitor} until the client has cached it, so that the next use sends no message. */
static void borrow(dmonitor *monitor)
{
	lock_with_loan(monitor->session, monitor);
	pthread_mutex_unlock(&monitor->session->lock);
}

static void a_cached_lock_costs_no_messages(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	uint64_t token = 0;
	int64_t enters;

	for (int i = 0; i < TIMES; i++) {
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_true(dmonitor_entered(monitor));
		assert_true(dmonitor_token(monitor) > token);
		token = dmonitor_token(monitor);
		/* The condition has no waiters, so this signal needs no message. */
		assert_int_equal(dmonitor_signal(monitor, "c"), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		assert_false(dmonitor_entered(monitor));
	}
	/* The bound is loose: if this process is delayed, the library returns the cached monitor to
	 * the server, and needs another ENTER. */
	enters = live_received(*state, "ENTER");
	assert_true(enters < TIMES / 2);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void *use_once(void *monitor)
{
	use(monitor);
	return NULL;
}

/* One thread uses the cached monitor while another holds the session's mutex. */
static void a_cached_lock_needs_no_mutex(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	struct timespec limit;
	pthread_t user;
	int result;

	lock_with_loan(session, monitor);
	/* Disable the periodic check of the session, which would take the mutex. */
	session->sound_ns = INT64_MAX;
	assert_int_equal(pthread_create(&user, NULL, use_once, monitor), 0);
	clock_gettime(CLOCK_REALTIME, &limit);
	limit.tv_sec += 20;
	result = pthread_timedjoin_np(user, NULL, &limit);
	session->sound_ns = 0;
	pthread_mutex_unlock(&session->lock);
	assert_int_equal(result, 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* A cached lock may be entered without checking the session only until the time sound_ns. The test
 * holds the session's mutex, so that the background thread cannot return the lock to the server. */
static void a_cached_lock_is_not_used_once_the_session_check_is_stale(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	bool entered;

	lock_with_loan(session, monitor);
	session->sound_ns = 0;
	entered = dmonitor_kept_enter(monitor);
	pthread_mutex_unlock(&session->lock);
	assert_false(entered);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void each_use_has_a_new_token_within_one_loan(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	uint64_t first;

	assert_int_equal(dmonitor_loan(monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	first = dmonitor_token(monitor);
	assert_true(first > 0 && dmonitor_loan(monitor) == first);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	/* Each enter gets a new fencing token, while dmonitor_loan() keeps the token of the
	 * server's grant. That is still the first one, unless a delay made the client return the
	 * monitor and request it again. */
	assert_true(dmonitor_token(monitor) > first);
	assert_true(dmonitor_loan(monitor) == first ||
	            dmonitor_loan(monitor) == dmonitor_token(monitor));
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void without_the_flag_nothing_is_cached(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_ASYNC_EXIT);

	for (int i = 0; i < 20; i++)
		use(monitor);
	assert_int_equal(live_received(*state, "ENTER"), 20);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void another_client_gets_a_cached_lock(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL), *other = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	dmonitor *wanted = live_open(other, "m", 0);

	for (int i = 0; i < 20; i++) {
		borrow(monitor);
		assert_int_equal(dmonitor_enter(wanted), 0);
		assert_false(dmonitor_abandoned(wanted));
		assert_int_equal(try_enter(monitor), EBUSY);
		assert_int_equal(dmonitor_exit(wanted), 0);
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static void a_try_lock_gets_a_cached_lock_only_if_it_is_idle(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL), *other = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	dmonitor *wanted = live_open(other, "m", 0);
	int64_t late_ns;
	int result;

	/* The server waits 50 ms for the cached monitor. Start again only if a busy machine has
	 * used up that time. */
	do {
		borrow(monitor);
		late_ns = dmonitor_clock_now_ns() + 50 * DMONITOR_NS_PER_MS;
		result = dmonitor_enter_for(wanted, 0);
	} while (result != 0 && dmonitor_clock_now_ns() >= late_ns);
	assert_int_equal(result, 0);
	assert_int_equal(dmonitor_exit(wanted), 0);
	borrow(monitor);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(try_enter(wanted), EBUSY);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

/* Alternate between two monitors with lock caching. The other process uses the opposite order. */
static int cross(const char *endpoint, void *argument)
{
	const char *const *names = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor *mine = live_open(session, names[0], DMONITOR_LEND);
	dmonitor *others = live_open(session, names[1], DMONITOR_LEND);

	for (int i = 0; i < TIMES; i++)
		if (dmonitor_enter(mine) != 0 || dmonitor_exit(mine) != 0 ||
		    dmonitor_enter(others) != 0 || dmonitor_exit(others) != 0)
			return 1;
	return dmonitor_disconnect(&session);
}

static void crossed_loans_do_not_deadlock(void **state)
{
	static const char *const names[] = { "m", "n", "m" };
	const pid_t one = live_fork(*state, cross, (void *)(uintptr_t)names);
	const pid_t other = live_fork(*state, cross, (void *)(uintptr_t)(names + 1));

	live_join(one);
	live_join(other);
}

struct counted {
	volatile long inside, uses, fault;
};

static int count_up(const char *endpoint, void *argument)
{
	struct counted *counted = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND | DMONITOR_ASYNC_EXIT);

	for (int i = 0; i < 20 * TIMES; i++) {
		if (dmonitor_enter(monitor) != 0)
			return 1;
		counted->fault += counted->inside++ != 0;
		counted->uses++;
		counted->inside--;
		if (dmonitor_exit(monitor) != 0)
			return 1;
	}
	return dmonitor_disconnect(&session);
}

static void loans_preserve_mutual_exclusion(void **state)
{
	struct counted *counted = live_shared(sizeof(*counted));

	live_run(*state, count_up, counted, 6);
	assert_int_equal(counted->fault, 0);
	assert_int_equal(counted->uses, 6 * 20 * TIMES);
}

static void a_borrower_wakes_a_waiter(void **state)
{
	static const unsigned flags[] = { DMONITOR_LEND, DMONITOR_LEND | DMONITOR_ASYNC_EXIT };

	for (size_t i = 0; i < 2; i++) {
		const pid_t waiter = live_fork(*state, live_wait, NULL);
		dmonitor_session *session;
		dmonitor *monitor;

		live_await_waiters(*state, "m", 1);
		session = live_connect(*state, NULL);
		monitor = live_open(session, "m", flags[i]);
		borrow(monitor);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_signal(monitor, "c"), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		live_join(waiter);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

static void a_disconnect_does_not_abandon_a_cached_lock(void **state)
{
	dmonitor_session *session, *other = live_connect(*state, NULL);
	dmonitor *wanted = live_open(other, "m", 0);

	for (int i = 0; i < 20; i++) {
		session = live_connect(*state, NULL);
		borrow(live_open(session, "m", DMONITOR_LEND));
		assert_int_equal(dmonitor_disconnect(&session), 0);
		assert_int_equal(try_enter(wanted), 0);
		assert_false(dmonitor_abandoned(wanted));
		assert_int_equal(dmonitor_exit(wanted), 0);
	}
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static int borrow_and_idle(const char *endpoint, void *argument)
{
	dmonitor_session *session = live_connect(endpoint, NULL);

	borrow(live_open(session, "m", DMONITOR_LEND));
	*(volatile bool *)argument = true;
	while (pause() != 0)
		continue;
	return 0;
}

/* A client returns a cached monitor once it is idle, so stopping that client later blocks no other
 * client. */
static void an_idle_borrower_blocks_no_client(void **state)
{
	volatile bool *kept = live_shared(sizeof(*kept));
	const pid_t process = live_fork(*state, borrow_and_idle, (void *)(uintptr_t)kept);
	dmonitor_session *session;
	dmonitor *monitor;

	while (!*kept || live_received(*state, "EXIT") < live_received(*state, "ENTER"))
		continue;
	assert_int_equal(kill(process, SIGSTOP), 0);
	session = live_connect(*state, NULL);
	monitor = live_open(session, "m", 0);
	assert_int_equal(try_enter(monitor), 0);
	assert_false(dmonitor_abandoned(monitor));
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(kill(process, SIGKILL), 0);
	assert_int_equal(waitpid(process, NULL, 0), process);
}

static int borrow_and_raise(const char *endpoint, void *argument)
{
	const int *signal = argument;
	const struct dmonitor_options options = { .lease_ms = *signal == SIGSTOP ? 300 : 3600000 };
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor *monitor;
	int result = dmonitor_open(session, "m", DMONITOR_LEND, &monitor);

	/* On a busy machine the short lease may expire early, which is not a failure. */
	while (result == 0 && (monitor->loan.word & DMONITOR_LOAN_STATE) != DMONITOR_LOAN_KEPT) {
		result = dmonitor_enter(monitor);
		if (result == 0)
			result = dmonitor_exit(monitor);
	}
	return raise(*signal);
}

static int64_t unreturned_grants(const char *endpoint)
{
	return live_received(endpoint, "ENTER") - live_received(endpoint, "EXIT");
}

/* A client that has cached a monitor loses it at once after SIGKILL, and at the end of its lease
 * after SIGSTOP. */
static void a_killed_or_stopped_borrower_loses_its_loan(void **state)
{
	static int signals[] = { SIGKILL, SIGSTOP };
	dmonitor_session *session;
	dmonitor *monitor;
	int64_t before;
	bool kept;

	for (size_t i = 0; i < 2; i++) {
		/* Retry if the borrower was delayed and had already returned the monitor. */
		do {
			before = unreturned_grants(*state);
			const pid_t process = live_fork(*state, borrow_and_raise, &signals[i]);

			assert_int_equal(waitpid(process, NULL, WUNTRACED), process);
			kept = unreturned_grants(*state) > before;
			session = live_connect(*state, NULL);
			monitor = live_open(session, "m", 0);
			assert_int_equal(dmonitor_enter_for(monitor, 60000), 0);
			assert_int_equal(dmonitor_exit(monitor), 0);
			assert_int_equal(dmonitor_disconnect(&session), 0);
			if (signals[i] == SIGSTOP) {
				assert_int_equal(kill(process, SIGKILL), 0);
				assert_int_equal(waitpid(process, NULL, 0), process);
			}
		} while (!kept);
	}
}

/* Return the integer in ${variable}, or 0 if it is unset. */
static int number(dmonitor *monitor, const char *variable)
{
	const void *value;
	size_t size_bytes;
	int found = 0;

	if (dmonitor_get(monitor, variable, &value, &size_bytes) == 0)
		memcpy(&found, value, sizeof(found));
	return found;
}

static int set(dmonitor *monitor, const char *variable, int value)
{
	return dmonitor_set(monitor, variable, &value, sizeof(value));
}

static void the_next_owner_sees_a_borrowers_writes(void **state)
{
	static const unsigned flags[] = { DMONITOR_LEND, DMONITOR_LEND | DMONITOR_ASYNC_EXIT };
	dmonitor_session *other = live_connect(*state, NULL);
	dmonitor *wanted = live_open(other, "m", DMONITOR_LEND);

	for (int i = 1; i < 50; i++) {
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor *monitor = live_open(session, "m", flags[i % 2]);

		borrow(monitor);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(set(monitor, "x", i), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		/* In half of the rounds, the writer disconnects before the reader enters. */
		if (i % 4 < 2)
			assert_int_equal(dmonitor_disconnect(&session), 0);
		assert_int_equal(dmonitor_enter(wanted), 0);
		assert_int_equal(number(wanted, "x"), i);
		assert_int_equal(dmonitor_exit(wanted), 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static int write_pairs(const char *endpoint, void *argument)
{
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND | DMONITOR_ASYNC_EXIT);

	(void)argument;
	while (dmonitor_enter(monitor) == 0 && set(monitor, "a", number(monitor, "a") + 1) == 0 &&
	       set(monitor, "b", number(monitor, "b") + 1) == 0 && dmonitor_exit(monitor) == 0)
		continue;
	return 1;
}

/* A client writes to a cached monitor. Its writes reach the next owner, or are lost if it is
 * killed. In both cases, each critical section takes effect completely or not at all. */
static void each_critical_section_is_atomic(void **state)
{
	int last = 0;

	for (int i = 0; i < 20; i++) {
		const pid_t writer = live_fork(*state, write_pairs, NULL);
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor *monitor = live_open(session, "m", 0);

		for (int before = last, reads = 0; last == before || reads < i; reads++) {
			assert_int_equal(dmonitor_enter(monitor), 0);
			assert_int_equal(number(monitor, "a"), number(monitor, "b"));
			assert_true(number(monitor, "a") >= last);
			last = number(monitor, "a");
			assert_int_equal(dmonitor_exit(monitor), 0);
		}
		assert_int_equal(kill(writer, SIGKILL), 0);
		assert_int_equal(waitpid(writer, NULL, 0), writer);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(number(monitor, "a"), number(monitor, "b"));
		assert_true(number(monitor, "a") >= last);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

/* Crash as soon as the server has confirmed that x is 1. */
static int write_and_die(const char *endpoint, void *argument)
{
	const unsigned *flags = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND | *flags);

	borrow(monitor);
	if (dmonitor_enter(monitor) != 0 || set(monitor, "x", 1) != 0 ||
	    dmonitor_exit(monitor) != 0)
		return 1;
	if (*flags == DMONITOR_ASYNC_EXIT &&
	    (dmonitor_enter(monitor) != 0 || set(monitor, "x", 2) != 0 ||
	     dmonitor_check(monitor) != 0))
		return 1;
	return raise(SIGKILL);
}

static void confirmed_writes_survive_a_crash(void **state)
{
	unsigned flags[] = { 0, DMONITOR_ASYNC_EXIT };

	for (size_t i = 0; i < 2; i++) {
		const pid_t writer = live_fork(*state, write_and_die, &flags[i]);
		dmonitor_session *session;
		dmonitor *monitor;

		assert_int_equal(waitpid(writer, NULL, 0), writer);
		session = live_connect(*state, NULL);
		monitor = live_open(session, "m", 0);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(number(monitor, "x"), 1);
		assert_int_equal(dmonitor_unset(monitor, "x"), 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

static void an_uncontended_writer_keeps_its_loan(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);

	for (int i = 1; i <= TIMES; i++) {
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(set(monitor, "x", i), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
	}
	assert_true(live_received(*state, "ENTER") < TIMES / 2);
	assert_true(live_received(*state, "WRITE") > TIMES / 2);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Unsent writes of the previous critical section do not reduce how much the next one may write. */
static void many_names_fit_use_after_use(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND | DMONITOR_ASYNC_EXIT);
	char name[32];

	for (int use = 1; use <= 20; use++) {
		borrow(monitor);
		for (int few = 0; few < 2; few++) {
			assert_int_equal(dmonitor_enter(monitor), 0);
			for (int i = few * 990; i < 1000; i++) {
				snprintf(name, sizeof(name), "a.rather.long.name.%04d", i);
				assert_int_equal(set(monitor, name, use), 0);
			}
			assert_int_equal(dmonitor_exit(monitor), 0);
		}
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
	session = live_connect(*state, NULL);
	monitor = live_open(session, "m", 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(number(monitor, name), 20);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static int start_with_a_long_tenure(void **state)
{
	static const char *const arguments[] = { "--tenure-us", "100000", NULL };

	return live_start_with(state, arguments);
}

/* If another client wants a cached monitor, a timer tells the background thread when to return it.
 * Once that timer has expired, it must not make a call that waits for the server spin. */
static void waiting_for_a_silent_server_uses_no_cpu(void **state)
{
	const pid_t waiter = live_fork(*state, live_wait, NULL);
	dmonitor_session *session;
	dmonitor *monitor;
	int64_t before_ns;

	live_await_waiters(*state, "m", 1);
	session = live_connect(*state, NULL);
	monitor = live_open(session, "m", DMONITOR_LEND | DMONITOR_ASYNC_EXIT);
	for (int i = 0; i < 100; i++)
		use(monitor);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_signal(monitor, "c"), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	stop_server(session, 1000);
	before_ns = dmonitor_clock_cpu_ns(getpid());
	assert_int_equal(dmonitor_check(monitor), ESTALE);
	assert_true(dmonitor_clock_cpu_ns(getpid()) - before_ns < 100 * DMONITOR_NS_PER_MS);
	assert_int_equal(kill(live_server(), SIGCONT), 0);
	dmonitor_disconnect(&session);
	live_join(waiter);
}

/* Cached enters do not contact the server, but must still fail once the lease has expired. */
static void a_cached_lock_is_lost_with_the_session(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	int result;

	borrow(monitor);
	stop_server(session, 300);
	/* Each enter uses one of the fencing tokens that came with the cached lock. Sleep between
	 * uses, so that the lease expires before they run out. */
	while ((result = dmonitor_enter(monitor)) == 0) {
		(void)dmonitor_exit(monitor);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	}
	assert_int_equal(result, ESTALE);
	assert_int_equal(kill(live_server(), SIGCONT), 0);
	dmonitor_disconnect(&session);
}

static void a_child_has_none_of_its_parents_loans(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);
	pid_t child;
	int status;

	borrow(monitor);
	child = fork();
	if (child == 0)
		_exit(dmonitor_enter(monitor) != EINVAL);
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_int_equal(status, 0);
	use(monitor);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void the_limits_of_a_loan_grow_with_the_round_trip_time(void **state)
{
	static const struct {
		int64_t rtt_us, configured_us, age_us, period_us;
		bool kept;
	} cases[] = {
		{ 50, 100, 99, 19, true },          { 50, 100, 100, 19, false },
		{ 50, 100, 99, 20, false },         { 20000, 100, 4999, 1249, true },
		{ 20000, 100, 5000, 1249, false },  { 20000, 100, 4999, 1250, false },
		{ 20000, 50000, 49999, 100, true }, { 20000, 0, 0, 0, false },
	};
	static dmonitor_session session;
	dmonitor monitor = { .session = &session, .flags = DMONITOR_LEND };

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		session.rtt.min_ns = cases[i].rtt_us * 1000;
		session.conversation.tenure_ns = cases[i].configured_us * 1000;
		dmonitor_tenure_begin(&monitor, false);
		monitor.loan.period_ns = cases[i].period_us * 1000;
		if (dmonitor_loan_is_worth_keeping(&monitor, cases[i].age_us * 1000) !=
		    cases[i].kept)
			fail_msg("case %zu", i);
	}
}

static bool asks_for_a_loan(dmonitor *monitor)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_ENTER };

	dmonitor_loan_ask(monitor, &request);
	return request.lend;
}

/* A client stops caching a monitor whose uses are far apart. On a slow network, two uses in quick
 * succession must turn caching on again. A moving average would take too long to forget the earlier
 * gaps, which can be seconds. */
static void on_a_slow_network_one_quick_reentry_restores_lending(void **state)
{
	static dmonitor_session session = { .rtt.min_ns = 20 * DMONITOR_NS_PER_MS,
		                            .conversation.tenure_ns = 100000 };
	dmonitor monitor = { .session = &session, .flags = DMONITOR_LEND, .loan.shy_for = 3 };

	(void)state;
	dmonitor_tenure_begin(&monitor, false);
	dmonitor_loan_used(&monitor, DMONITOR_NS_PER_S);
	assert_true(dmonitor_loan_is_worth_keeping(&monitor, 0));
	for (int64_t second = 2; second <= 5; second++)
		dmonitor_loan_used(&monitor, second * DMONITOR_NS_PER_S);
	assert_false(dmonitor_loan_is_worth_keeping(&monitor, 0));
	assert_false(asks_for_a_loan(&monitor));
	dmonitor_loan_used(&monitor, 5 * DMONITOR_NS_PER_S + 100000);
	assert_true(dmonitor_loan_is_worth_keeping(&monitor, 0));
	assert_true(asks_for_a_loan(&monitor));
}

/* Read the replies that have arrived, and return the session's estimate of the round-trip time. */
static int64_t rtt_ns(dmonitor_session *session)
{
	pthread_mutex_lock(&session->lock);
	dmonitor_hear_all(session);
	const int64_t min_ns = session->rtt.min_ns;
	pthread_mutex_unlock(&session->lock);
	return min_ns;
}

/* When another client wants a cached monitor, the library sends an extra heartbeat to measure the
 * round-trip time. Store a wrong time, and expect it to be corrected. No other message can do that:
 * the client sends no request, and with a lease of an hour no regular heartbeat is due. */
static void a_contended_loan_measures_the_round_trip_time(void **state)
{
	const struct dmonitor_options options = { .lease_ms = 3600000 };
	const int64_t wrong_ns = 100 * DMONITOR_NS_PER_S;
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor *monitor = live_open(session, "m", DMONITOR_LEND);

	assert_true(rtt_ns(session) > 0);
	pthread_mutex_lock(&session->lock);
	session->rtt.min_ns = wrong_ns;
	monitor->loan.begin_ns = dmonitor_clock_now_ns();
	dmonitor_tenure_begin(monitor, true);
	dmonitor_attend(session);
	pthread_mutex_unlock(&session->lock);
	const int64_t due_ns = dmonitor_clock_now_ns() + 20 * DMONITOR_NS_PER_S;
	while (rtt_ns(session) == wrong_ns && dmonitor_clock_now_ns() < due_ns)
		usleep(1000);
	assert_true(rtt_ns(session) < wrong_ns);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

#define LIVE(test) cmocka_unit_test_setup_teardown(test, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		LIVE(a_cached_lock_costs_no_messages),
		LIVE(a_cached_lock_needs_no_mutex),
		LIVE(a_cached_lock_is_not_used_once_the_session_check_is_stale),
		LIVE(each_use_has_a_new_token_within_one_loan),
		LIVE(without_the_flag_nothing_is_cached),
		LIVE(another_client_gets_a_cached_lock),
		LIVE(a_try_lock_gets_a_cached_lock_only_if_it_is_idle),
		LIVE(crossed_loans_do_not_deadlock),
		LIVE(loans_preserve_mutual_exclusion),
		LIVE(a_borrower_wakes_a_waiter),
		LIVE(a_disconnect_does_not_abandon_a_cached_lock),
		LIVE(an_idle_borrower_blocks_no_client),
		LIVE(a_killed_or_stopped_borrower_loses_its_loan),
		LIVE(the_next_owner_sees_a_borrowers_writes),
		LIVE(each_critical_section_is_atomic),
		LIVE(confirmed_writes_survive_a_crash),
		LIVE(an_uncontended_writer_keeps_its_loan),
		LIVE(many_names_fit_use_after_use),
		cmocka_unit_test_setup_teardown(waiting_for_a_silent_server_uses_no_cpu,
		                                start_with_a_long_tenure, live_stop),
		LIVE(a_cached_lock_is_lost_with_the_session),
		LIVE(a_child_has_none_of_its_parents_loans),
		cmocka_unit_test(the_limits_of_a_loan_grow_with_the_round_trip_time),
		cmocka_unit_test(on_a_slow_network_one_quick_reentry_restores_lending),
		LIVE(a_contended_loan_measures_the_round_trip_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
