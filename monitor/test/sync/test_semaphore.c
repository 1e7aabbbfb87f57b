/*
 * test_semaphore.c: the guarantees of the semaphore in dmonitor_sync.h, with a real server and
 * client processes, some of which are killed. The tests wait for conditions instead of sleeping.
 */
#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/dmonitor_binding.h"
#include "monitor/dmonitor_sync.h"
#include "monitor/test/support/live.h"

#define MONITOR "semaphore:s"

enum { PERMITS = 3, TAKERS = 6, ROUNDS = 500 };

/* A process that acquires permits and holds them until the test sets may_release. */
struct taker {
	unsigned permits;
	volatile bool acquired, may_release;
};

static dmonitor_semaphore *open_s(dmonitor_session *session, unsigned permits)
{
	dmonitor_semaphore *semaphore = NULL;

	if (dmonitor_semaphore_open(session, "s", permits, &semaphore) != 0)
		fail_msg("%s", dmonitor_error(session));
	return semaphore;
}

static int take(const char *endpoint, void *argument)
{
	struct taker *taker = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	if (dmonitor_semaphore_acquire(semaphore, taker->permits) != 0)
		return 1;
	taker->acquired = true;
	while (!taker->may_release)
		sched_yield();
	return dmonitor_semaphore_release(semaphore, taker->permits) != 0 ||
	       dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static pid_t start(const char *endpoint, struct taker *taker, unsigned permits)
{
	taker->permits = permits;
	return live_fork(endpoint, take, taker);
}

static void await_permits(const struct taker *taker)
{
	while (!taker->acquired)
		sched_yield();
}

static void end(struct taker *taker, pid_t process)
{
	taker->may_release = true;
	live_join(process);
}

/* A request for many permits is served before a later request for few. */
static void permits_are_granted_in_fifo_order(void **state)
{
	struct taker *takers = live_shared(4 * sizeof(*takers));
	pid_t processes[4];

	processes[0] = start(*state, &takers[0], 2);
	await_permits(&takers[0]);
	processes[1] = start(*state, &takers[1], 3);
	live_await_waiters(*state, MONITOR, 1);
	processes[2] = start(*state, &takers[2], 1);
	live_await_waiters(*state, MONITOR, 2);
	processes[3] = start(*state, &takers[3], 2);
	live_await_waiters(*state, MONITOR, 3);
	assert_false(takers[2].acquired);
	end(&takers[0], processes[0]);
	await_permits(&takers[1]);
	live_await_waiters(*state, MONITOR, 2);
	assert_false(takers[2].acquired || takers[3].acquired);
	end(&takers[1], processes[1]);
	await_permits(&takers[2]);
	await_permits(&takers[3]);
	end(&takers[2], processes[2]);
	end(&takers[3], processes[3]);
}

static void a_killed_holder_loses_its_permits(void **state)
{
	struct taker *takers = live_shared(3 * sizeof(*takers));
	const pid_t holder = start(*state, &takers[0], 3);
	pid_t first, second;

	await_permits(&takers[0]);
	first = start(*state, &takers[1], 3);
	live_await_waiters(*state, MONITOR, 1);
	second = start(*state, &takers[2], 1);
	live_await_waiters(*state, MONITOR, 2);
	/* Once killed, neither the holder nor the first waiter blocks the second waiter. */
	live_kill(first);
	live_kill(holder);
	await_permits(&takers[2]);
	end(&takers[2], second);
}

static int take_and_be_stopped(const char *endpoint, void *argument)
{
	const struct dmonitor_options options = { .lease_ms = 1000 };
	struct taker *taker = argument;
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);
	int error;

	if (dmonitor_semaphore_acquire(semaphore, PERMITS) != 0)
		return 1;
	taker->acquired = true;
	raise(SIGSTOP);
	error = dmonitor_semaphore_release(semaphore, PERMITS);
	return error != ESTALE || dmonitor_semaphore_close(&semaphore) != ESTALE ||
	       dmonitor_disconnect(&session) != ESTALE;
}

/* The stopped holder's lease expires, and its calls return ESTALE when it resumes. */
static void a_stopped_holder_loses_its_permits(void **state)
{
	struct taker *takers = live_shared(2 * sizeof(*takers));
	const pid_t stopped = live_fork(*state, take_and_be_stopped, &takers[0]);
	pid_t other;

	await_permits(&takers[0]);
	other = start(*state, &takers[1], PERMITS);
	await_permits(&takers[1]);
	assert_int_equal(kill(stopped, SIGCONT), 0);
	live_join(stopped);
	end(&takers[1], other);
}

/* Even an acquisition with a timeout of 0 reclaims the permits of a crashed holder. */
static void a_try_reclaims_the_permits_of_a_killed_holder(void **state)
{
	struct taker *taker = live_shared(sizeof(*taker));
	const pid_t holder = start(*state, taker, 3);
	dmonitor_session *session;
	dmonitor_semaphore *semaphore;
	int error;

	await_permits(taker);
	live_kill(holder);
	session = live_connect(*state, NULL);
	semaphore = open_s(session, PERMITS);
	while ((error = dmonitor_semaphore_acquire_for(semaphore, 2, 0)) == EBUSY)
		sched_yield();
	assert_int_equal(error, 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static int open_another(const char *endpoint, void *argument)
{
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS + 1);

	(void)argument;
	return dmonitor_semaphore_acquire(semaphore, PERMITS + 1) != 0 ||
	       dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static int take_and_exit(const char *endpoint, void *argument)
{
	static dmonitor_semaphore *volatile semaphore; /* static, so that no leak is reported */
	dmonitor_session *session = live_connect(endpoint, NULL);

	(void)argument;
	semaphore = open_s(session, PERMITS);
	return dmonitor_semaphore_acquire(semaphore, 2) != 0 || dmonitor_disconnect(&session) != 0;
}

static void a_disconnect_without_a_close_releases_permits(void **state)
{
	struct taker *taker = live_shared(sizeof(*taker));
	pid_t process;

	live_run(*state, take_and_exit, NULL, 2);
	process = start(*state, taker, 3);
	await_permits(taker);
	end(taker, process);
	/* Clients that exited without closing do not prevent an open with another permit count. */
	live_run(*state, take_and_exit, NULL, 1);
	live_run(*state, open_another, NULL, 1);
}

static void timeouts_and_tries(void **state)
{
	dmonitor_session *sessions[] = { live_connect(*state, NULL), live_connect(*state, NULL) };
	dmonitor_semaphore *first = open_s(sessions[0], PERMITS);
	dmonitor_semaphore *second = open_s(sessions[1], PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire_for(first, 2, 0), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), EBUSY);
	assert_non_null(strstr(dmonitor_error(sessions[1]), "s is not available"));
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 1), ETIMEDOUT);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 150), ETIMEDOUT);
	/* A client that has timed out is no longer queued, and holds no permits. */
	assert_int_equal(dmonitor_semaphore_acquire_for(first, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_release(first, 2), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), 0);
	/* Closing a handle releases its permits. */
	assert_int_equal(dmonitor_semaphore_close(&first), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_close(&second), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
}

static void wrong_uses_are_explained(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS), *other = NULL;

	assert_int_equal(dmonitor_semaphore_open(session, "s", 4, &other), EEXIST);
	assert_non_null(
	    strstr(dmonitor_error(session), "open with 3 permits; this call specified 4"));
	assert_int_equal(dmonitor_semaphore_open(session, "s", 0, &other), EINVAL);
	assert_int_equal(dmonitor_semaphore_open(session, "", 1, &other), EINVAL);
	assert_int_equal(dmonitor_semaphore_open(NULL, "s", 1, &other), EINVAL);
	assert_null(other);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 0), EINVAL);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 4), EINVAL);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 2), 0);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 2), EDEADLK);
	assert_int_equal(dmonitor_semaphore_release(semaphore, 3), EPERM);
	assert_non_null(strstr(dmonitor_error(session), "this handle holds 2"));
	assert_int_equal(dmonitor_semaphore_acquire(NULL, 1), EINVAL);
	assert_int_equal(dmonitor_semaphore_release(NULL, 1), EINVAL);
	assert_int_equal(dmonitor_semaphore_close(NULL), EINVAL);
	assert_int_equal(dmonitor_semaphore_close(&other), 0);
	/* Once all handles are closed, the semaphore can be opened with another permit count. */
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	semaphore = open_s(session, 4);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 4), 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void the_last_close_removes_all_variables(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphores[] = { open_s(session, 1), open_s(session, 1) };
	dmonitor *monitor = live_open(session, MONITOR, 0);
	static const char *const names[] = { "permits", "seats", "1", "2" };
	const void *value;
	size_t size_bytes;

	for (int i = 0; i < 2; i++)
		assert_int_equal(dmonitor_semaphore_close(&semaphores[i]), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_int_equal(dmonitor_get(monitor, names[i], &value, &size_bytes), ENOENT);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* dmonitor_sync.h documents these message counts. */
static void acquire_and_release_cost_four_messages_each(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);
	const int64_t received = live_received(*state, NULL), sent = live_sent(*state, NULL);

	for (int i = 0; i < 10; i++) {
		assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
		assert_int_equal(dmonitor_semaphore_release(semaphore, 1), 0);
	}
	assert_int_equal(live_received(*state, NULL) - received, 40);
	assert_int_equal(live_sent(*state, NULL) - sent, 40);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static int start_small(void **state)
{
	static const char *const arguments[] = { "--max-all-variable-bytes", "900", NULL };

	return live_start_with(state, arguments);
}

/* A server that has no space left refuses to open the semaphore. The client must see that error
 * even with DMONITOR_ASYNC_EXIT, where exits do not wait for a reply. Handles that are already open
 * need no more space, so they still work. */
static void a_full_server_refuses_to_open_it(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_ASYNC_EXIT };
	dmonitor_session *sessions[] = { live_connect(*state, &options),
		                         live_connect(*state, &options) };
	dmonitor_semaphore *first = open_s(sessions[0], PERMITS), *second = NULL;

	assert_int_equal(dmonitor_semaphore_open(sessions[1], "s", PERMITS, &second), ENOSPC);
	assert_null(second);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(dmonitor_semaphore_acquire(first, PERMITS), 0);
		assert_int_equal(dmonitor_semaphore_release(first, PERMITS), 0);
	}
	assert_int_equal(dmonitor_semaphore_close(&first), 0);
	second = open_s(sessions[1], PERMITS);
	assert_int_equal(dmonitor_semaphore_close(&second), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
}

/* Each handle has its own permits, and does not mistake the other for a crashed client. */
static void a_session_may_have_two_handles(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_RECURSIVE };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor_semaphore *first = open_s(session, PERMITS), *second = open_s(session, PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire(first, 2), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), EBUSY);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_close(&first), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), 0);
	assert_int_equal(dmonitor_semaphore_close(&second), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Each handle records its permits in a slot on the server. Ten clients in turn exit without closing
 * their handles. Each must reuse its predecessor's slot, so that the slot count, "seats", stays
 * 1. */
static void the_slots_of_exited_clients_are_reused(void **state)
{
	static const unsigned char one[8] = { 1 };
	dmonitor_session *session;
	dmonitor *monitor;
	const void *value;
	size_t size_bytes;

	for (int i = 0; i < 10; i++)
		live_run(*state, take_and_exit, NULL, 1);
	session = live_connect(*state, NULL);
	monitor = live_open(session, MONITOR, 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_get(monitor, "seats", &value, &size_bytes), 0);
	assert_int_equal(size_bytes, sizeof(one));
	assert_memory_equal(value, one, sizeof(one));
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void do_nothing(int number)
{
	(void)number;
}

static int acquire_until_interrupted(const char *endpoint, void *argument)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);
	struct taker *taker = argument;

	signal(SIGUSR1, do_nothing);
	if (dmonitor_semaphore_acquire(semaphore, 2) != EINTR)
		return 1;
	taker->acquired = true;
	while (!taker->may_release)
		sched_yield();
	return dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static void a_signal_handler_interrupts_an_acquisition(void **state)
{
	struct taker *takers = live_shared(2 * sizeof(*takers));
	const pid_t holder = start(*state, &takers[0], 2);
	pid_t waiter, other;

	await_permits(&takers[0]);
	waiter = live_fork(*state, acquire_until_interrupted, &takers[1]);
	live_await_waiters(*state, MONITOR, 1);
	kill(waiter, SIGUSR1);
	await_permits(&takers[1]);
	end(&takers[0], holder);
	takers[0].may_release = takers[0].acquired = false;
	other = start(*state, &takers[0], 3);
	await_permits(&takers[0]);
	end(&takers[0], other);
	end(&takers[1], waiter);
}

static void *exit_when_awaited(void *argument)
{
	void **arguments = argument;

	live_await_line(arguments[0], MONITOR, 1);
	dmonitor_exit(arguments[1]);
	return NULL;
}

/* To release permits, a client must enter the semaphore's monitor, and may have to queue for it. A
 * POSIX signal during that wait must not cost it its queue position. A readable eventfd simulates
 * the signal. */
static void a_signal_does_not_cost_a_release_its_place(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor_session *other = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);
	void *arguments[] = { *state, live_open(other, MONITOR, 0) };
	const int event = eventfd(1, EFD_NONBLOCK | EFD_CLOEXEC);
	pthread_t thread;

	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
	assert_int_equal(dmonitor_enter(arguments[1]), 0);
	assert_int_equal(pthread_create(&thread, NULL, exit_when_awaited, arguments), 0);
	dmonitor_interrupt_on(event);
	assert_int_equal(dmonitor_semaphore_release(semaphore, 1), 0);
	dmonitor_interrupt_on(-1);
	assert_int_equal(pthread_join(thread, NULL), 0);
	assert_int_equal(live_received(*state, "CANCEL"), 0);
	close(event);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static int use_inherited(const char *endpoint, void *argument)
{
	dmonitor_semaphore *semaphore = *(dmonitor_semaphore **)argument;

	(void)endpoint;
	return dmonitor_semaphore_acquire(semaphore, 1) != EINVAL ||
	       dmonitor_semaphore_release(semaphore, 1) != EINVAL ||
	       dmonitor_semaphore_close(&semaphore) != 0 || semaphore != NULL;
}

static void a_child_inherits_no_permit(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
	live_join(live_fork_beside_threads(*state, use_inherited, &semaphore));
	assert_int_equal(dmonitor_semaphore_release(semaphore, 1), 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* While this is set, the wrapper of dmonitor_exit() reports each exit as unconfirmed. */
static bool unconfirmed;
int __real_dmonitor_exit(dmonitor *monitor);
int __wrap_dmonitor_exit(dmonitor *monitor);

int __wrap_dmonitor_exit(dmonitor *monitor)
{
	const int error = __real_dmonitor_exit(monitor);

	return unconfirmed ? ECONNABORTED : error;
}

/* If an acquisition fails because the server's confirmation is missing, the client may hold the
 * permits anyway. Its next call must release them. */
static void the_next_call_undoes_an_unconfirmed_acquisition(void **state)
{
	dmonitor_session *sessions[] = { live_connect(*state, NULL), live_connect(*state, NULL) };
	dmonitor_semaphore *first = open_s(sessions[0], PERMITS);
	dmonitor_semaphore *second = open_s(sessions[1], PERMITS);

	unconfirmed = true;
	assert_int_equal(dmonitor_semaphore_acquire(first, 2), ECONNABORTED);
	unconfirmed = false;
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), EBUSY);
	assert_int_equal(dmonitor_semaphore_acquire_for(first, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), 0);
	unconfirmed = true;
	assert_int_equal(dmonitor_semaphore_release(first, 1), ECONNABORTED);
	unconfirmed = false;
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_release(first, 1), EPERM);
	assert_int_equal(dmonitor_semaphore_close(&first), 0);
	assert_int_equal(dmonitor_semaphore_close(&second), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
}

static void a_lost_session_is_reported(void **state)
{
	const struct dmonitor_options options = { .lease_ms = 1000 };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
	live_kill_server();
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), ESTALE);
	assert_non_null(strstr(dmonitor_error(session), "session lost"));
	assert_int_equal(dmonitor_semaphore_release(semaphore, 1), ESTALE);
	assert_non_null(strstr(dmonitor_error(session), "session lost"));
	assert_int_equal(dmonitor_semaphore_close(&semaphore), ESTALE);
	assert_int_equal(dmonitor_disconnect(&session), ESTALE);
}

/* Each process uses a different kind of session. */
static const struct dmonitor_options kinds[TAKERS] = {
	{ .flags = 0 },
	{ .flags = DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_LEND },
	{ .flags = DMONITOR_LEND | DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_RECURSIVE },
	{ .poll_interval_ms = 1 },
};

struct crowd {
	atomic_int started, held, max_held;
};

static int use_often(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->started, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self % TAKERS]);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	for (int i = 0; i < ROUNDS; i++) {
		const int permits = 1 + (self + i) % PERMITS;
		int held, max_held;

		if (dmonitor_semaphore_acquire(semaphore, (unsigned)permits) != 0)
			return 1;
		held = atomic_fetch_add(&crowd->held, permits) + permits;
		max_held = atomic_load(&crowd->max_held);
		while (held > max_held &&
		       !atomic_compare_exchange_weak(&crowd->max_held, &max_held, held))
			;
		atomic_fetch_sub(&crowd->held, permits);
		if (dmonitor_semaphore_release(semaphore, (unsigned)permits) != 0)
			return 2;
	}
	return dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static void the_permit_count_is_never_exceeded(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));

	live_run(*state, use_often, crowd, TAKERS);
	assert_in_range(crowd->max_held, 1, PERMITS);
}

/* Use the semaphore until SIGALRM kills this process at an arbitrary point. */
static int use_until_killed(const char *endpoint, void *argument)
{
	atomic_int *started = argument;
	const int self = atomic_fetch_add(started, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self % TAKERS]);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	ualarm(1000 + 7919 * (unsigned)self % 20000, 0);
	for (unsigned i = 0;; i++)
		if (dmonitor_semaphore_acquire(semaphore, 1 + i % PERMITS) != 0 ||
		    dmonitor_semaphore_release(semaphore, 1 + i % PERMITS) != 0)
			return 1;
}

static void crashes_at_any_point_lose_no_permit(void **state)
{
	atomic_int *started = live_shared(sizeof(*started));
	dmonitor_session *session;
	dmonitor_semaphore *semaphore;

	for (int i = 0; i < 5; i++) {
		pid_t processes[TAKERS];
		int status;

		for (int j = 0; j < TAKERS; j++)
			processes[j] = live_fork(*state, use_until_killed, started);
		for (int j = 0; j < TAKERS; j++) {
			assert_int_equal(waitpid(processes[j], &status, 0), processes[j]);
			assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM);
		}
	}
	session = live_connect(*state, NULL);
	semaphore = open_s(session, PERMITS);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, PERMITS), 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void the_last_user_removes_what_crashes_left(void **state)
{
	struct taker *takers = live_shared(PERMITS * sizeof(*takers));
	pid_t processes[PERMITS];
	dmonitor_session *session;
	dmonitor_semaphore *semaphore;

	for (int i = 0; i < PERMITS; i++) {
		processes[i] = start(*state, &takers[i], 1);
		await_permits(&takers[i]);
	}
	for (int i = 0; i < PERMITS; i++)
		live_kill(processes[i]);
	while (live_length(*state, MONITOR, "sessions") != 0)
		sched_yield();
	session = live_connect(*state, NULL);
	semaphore = open_s(session, PERMITS);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(live_length(*state, MONITOR, "monitors"), 0);
}

static int start_with_one_monitor(void **state)
{
	static const char *const arguments[] = { "--max-monitors", "1", NULL };

	return live_start_with(state, arguments);
}

static void a_refused_open_leaves_nothing(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore;

	assert_int_equal(dmonitor_semaphore_open(session, "s", 1, &semaphore), ENOSPC);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	assert_int_equal(live_length(*state, MONITOR, "monitors"), 0);
}

static int start_without_variables(void **state)
{
	static const char *const arguments[] = { "--max-all-variable-bytes", "1", NULL };

	return live_start_with(state, arguments);
}

static void a_refused_open_names_the_limit(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore;
	dmonitor_barrier *barrier;

	assert_int_equal(dmonitor_semaphore_open(session, "s", 1, &semaphore), ENOSPC);
	assert_non_null(strstr(dmonitor_error(session), "variables in all monitors"));
	assert_int_equal(dmonitor_barrier_open(session, "b", 2, &barrier), ENOSPC);
	assert_non_null(strstr(dmonitor_error(session), "variables in all monitors"));
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(permits_are_granted_in_fifo_order),
		TEST(a_killed_holder_loses_its_permits),
		TEST(a_stopped_holder_loses_its_permits),
		TEST(a_try_reclaims_the_permits_of_a_killed_holder),
		TEST(a_disconnect_without_a_close_releases_permits),
		TEST(timeouts_and_tries),
		TEST(wrong_uses_are_explained),
		TEST(the_last_close_removes_all_variables),
		TEST(acquire_and_release_cost_four_messages_each),
		cmocka_unit_test_setup_teardown(a_full_server_refuses_to_open_it, start_small,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_refused_open_names_the_limit,
		                                start_without_variables, live_stop),
		TEST(a_session_may_have_two_handles),
		TEST(the_slots_of_exited_clients_are_reused),
		TEST(a_signal_handler_interrupts_an_acquisition),
		TEST(a_signal_does_not_cost_a_release_its_place),
		TEST(a_child_inherits_no_permit),
		TEST(the_next_call_undoes_an_unconfirmed_acquisition),
		TEST(a_lost_session_is_reported),
		TEST(the_permit_count_is_never_exceeded),
		TEST(crashes_at_any_point_lose_no_permit),
		TEST(the_last_user_removes_what_crashes_left),
		cmocka_unit_test_setup_teardown(a_refused_open_leaves_nothing,
		                                start_with_one_monitor, live_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
