/*
 * test_semaphore.c: each promise of the semaphore in dmonitor_sync.h, with processes on a real
 * server, some of which are killed. What is awaited are conditions.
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

/* A process that takes permits and keeps them until it may give them back. */
struct taker {
	unsigned permits;
	volatile bool has_them, may_release;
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
	taker->has_them = true;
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
	while (!taker->has_them)
		sched_yield();
}

static void end(struct taker *taker, pid_t process)
{
	taker->may_release = true;
	live_join(process);
}

/* Who asks for many goes before who asks later for few. */
static void they_are_given_in_the_order_of_asking(void **state)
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
	assert_false(takers[2].has_them);
	end(&takers[0], processes[0]);
	await_permits(&takers[1]);
	live_await_waiters(*state, MONITOR, 2);
	assert_false(takers[2].has_them || takers[3].has_them);
	end(&takers[1], processes[1]);
	await_permits(&takers[2]);
	await_permits(&takers[3]);
	end(&takers[2], processes[2]);
	end(&takers[3], processes[3]);
}

static void the_killed_give_back(void **state)
{
	struct taker *takers = live_shared(3 * sizeof(*takers));
	const pid_t holder = start(*state, &takers[0], 3);
	pid_t first, second;

	await_permits(&takers[0]);
	first = start(*state, &takers[1], 3);
	live_await_waiters(*state, MONITOR, 1);
	second = start(*state, &takers[2], 1);
	live_await_waiters(*state, MONITOR, 2);
	/* Neither who has them nor who is first in line keeps the next one waiting. */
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
	taker->has_them = true;
	raise(SIGSTOP);
	error = dmonitor_semaphore_release(semaphore, PERMITS);
	return error != ESTALE || dmonitor_semaphore_close(&semaphore) != ESTALE ||
	       dmonitor_disconnect(&session) != ESTALE;
}

/* And are told when they go on. */
static void the_stopped_give_back(void **state)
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

/* A try, too, finds what the dead have, and so does who opens it with another number. */
static void tries_find_what_the_killed_had(void **state)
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

static int take_and_end(const char *endpoint, void *argument)
{
	static dmonitor_semaphore *volatile semaphore; /* stays known, or it would be a leak */
	dmonitor_session *session = live_connect(endpoint, NULL);

	(void)argument;
	semaphore = open_s(session, PERMITS);
	return dmonitor_semaphore_acquire(semaphore, 2) != 0 || dmonitor_disconnect(&session) != 0;
}

static void who_ends_without_closing_gives_back(void **state)
{
	struct taker *taker = live_shared(sizeof(*taker));
	pid_t process;

	live_run(*state, take_and_end, NULL, 2);
	process = start(*state, taker, 3);
	await_permits(taker);
	end(taker, process);
	/* Who all have ended without closing has no say in how many there are. */
	live_run(*state, take_and_end, NULL, 1);
	live_run(*state, open_another, NULL, 1);
}

static void times_and_tries(void **state)
{
	dmonitor_session *sessions[] = { live_connect(*state, NULL), live_connect(*state, NULL) };
	dmonitor_semaphore *first = open_s(sessions[0], PERMITS);
	dmonitor_semaphore *second = open_s(sessions[1], PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire_for(first, 2, 0), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), EBUSY);
	assert_non_null(strstr(dmonitor_error(sessions[1]), "s is not available"));
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 1), ETIMEDOUT);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 150), ETIMEDOUT);
	/* Who gave up is in no line, and has nothing. */
	assert_int_equal(dmonitor_semaphore_acquire_for(first, 1, 0), 0);
	assert_int_equal(dmonitor_semaphore_release(first, 2), 0);
	assert_int_equal(dmonitor_semaphore_acquire_for(second, 2, 0), 0);
	/* To close gives back, too. */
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
	/* Where nobody has it open any more, it is another one. */
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	semaphore = open_s(session, 4);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 4), 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void nothing_is_left_of_it(void **state)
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

/* The header says what it costs. */
static void to_take_and_to_give_cost_four_messages_each(void **state)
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

/* Where exits do not wait for their answer, too. Who has it open needs no more room. */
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

/* One does not take the other for dead, and both have permits of their own. */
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

/* Nobody waits, so nobody looks for them; their places are used again all the same. */
static void the_dead_do_not_pile_up(void **state)
{
	static const unsigned char one[8] = { 1 };
	dmonitor_session *session;
	dmonitor *monitor;
	const void *value;
	size_t size_bytes;

	for (int i = 0; i < 10; i++)
		live_run(*state, take_and_end, NULL, 1);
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

static int ask_in_vain(const char *endpoint, void *argument)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);
	struct taker *taker = argument;

	signal(SIGUSR1, do_nothing);
	if (dmonitor_semaphore_acquire(semaphore, 2) != EINTR)
		return 1;
	taker->has_them = true;
	while (!taker->may_release)
		sched_yield();
	return dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static void a_signal_handler_ends_asking(void **state)
{
	struct taker *takers = live_shared(2 * sizeof(*takers));
	const pid_t holder = start(*state, &takers[0], 2);
	pid_t asker, other;

	await_permits(&takers[0]);
	asker = live_fork(*state, ask_in_vain, &takers[1]);
	live_await_waiters(*state, MONITOR, 1);
	kill(asker, SIGUSR1);
	await_permits(&takers[1]);
	end(&takers[0], holder);
	takers[0].may_release = takers[0].has_them = false;
	other = start(*state, &takers[0], 3);
	await_permits(&takers[0]);
	end(&takers[0], other);
	end(&takers[1], asker);
}

static void *exit_when_awaited(void *argument)
{
	void **arguments = argument;

	live_await_line(arguments[0], MONITOR, 1);
	dmonitor_exit(arguments[1]);
	return NULL;
}

/* A readable eventfd acts like a signal handler. */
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

static void a_child_has_nothing_of_its_parents(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
	live_join(live_fork_beside_threads(*state, use_inherited, &semaphore));
	assert_int_equal(dmonitor_semaphore_release(semaphore, 1), 0);
	assert_int_equal(dmonitor_semaphore_close(&semaphore), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* The linker sends the library's exits here. */
static bool unconfirmed;
int __real_dmonitor_exit(dmonitor *monitor);
int __wrap_dmonitor_exit(dmonitor *monitor);

int __wrap_dmonitor_exit(dmonitor *monitor)
{
	const int error = __real_dmonitor_exit(monitor);

	return unconfirmed ? ECONNABORTED : error;
}

/* Who was not told that it got them has them until its next call. */
static void what_was_not_confirmed_is_put_right(void **state)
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

static void a_lost_session_is_told(void **state)
{
	const struct dmonitor_options options = { .lease_ms = 1000 };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), 0);
	assert_int_equal(kill(live_server(), SIGKILL), 0);
	assert_int_equal(dmonitor_semaphore_acquire(semaphore, 1), ESTALE);
	assert_non_null(strstr(dmonitor_error(session), "session lost"));
	assert_int_equal(dmonitor_semaphore_release(semaphore, 1), ESTALE);
	assert_non_null(strstr(dmonitor_error(session), "session lost"));
	assert_int_equal(dmonitor_semaphore_close(&semaphore), ESTALE);
	assert_int_equal(dmonitor_disconnect(&session), ESTALE);
}

/* Sessions of all kinds together. */
static const struct dmonitor_options kinds[TAKERS] = {
	{ .flags = 0 },
	{ .flags = DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_LEND },
	{ .flags = DMONITOR_LEND | DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_RECURSIVE },
	{ .poll_interval_ms = 1 },
};

struct crowd {
	atomic_int comers, held, most;
};

static int use_often(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->comers, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self % TAKERS]);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	for (int i = 0; i < ROUNDS; i++) {
		const int permits = 1 + (self + i) % PERMITS;
		int held, most;

		if (dmonitor_semaphore_acquire(semaphore, (unsigned)permits) != 0)
			return 1;
		held = atomic_fetch_add(&crowd->held, permits) + permits;
		most = atomic_load(&crowd->most);
		while (held > most && !atomic_compare_exchange_weak(&crowd->most, &most, held))
			;
		atomic_fetch_sub(&crowd->held, permits);
		if (dmonitor_semaphore_release(semaphore, (unsigned)permits) != 0)
			return 2;
	}
	return dmonitor_semaphore_close(&semaphore) != 0 || dmonitor_disconnect(&session) != 0;
}

static void never_more_are_held_than_there_are(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));

	live_run(*state, use_often, crowd, TAKERS);
	assert_in_range(crowd->most, 1, PERMITS);
}

/* A signal ends it in the midst of whatever it does. */
static int use_until_death(const char *endpoint, void *argument)
{
	atomic_int *comers = argument;
	const int self = atomic_fetch_add(comers, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self % TAKERS]);
	dmonitor_semaphore *semaphore = open_s(session, PERMITS);

	ualarm(1000 + 7919 * (unsigned)self % 20000, 0);
	for (unsigned i = 0;; i++)
		if (dmonitor_semaphore_acquire(semaphore, 1 + i % PERMITS) != 0 ||
		    dmonitor_semaphore_release(semaphore, 1 + i % PERMITS) != 0)
			return 1;
}

static void whoever_dies_all_come_back(void **state)
{
	atomic_int *comers = live_shared(sizeof(*comers));
	dmonitor_session *session;
	dmonitor_semaphore *semaphore;

	for (int i = 0; i < 5; i++) {
		pid_t processes[TAKERS];
		int status;

		for (int j = 0; j < TAKERS; j++)
			processes[j] = live_fork(*state, use_until_death, comers);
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

#define TEST(name) cmocka_unit_test_setup_teardown(name, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(they_are_given_in_the_order_of_asking),
		TEST(the_killed_give_back),
		TEST(the_stopped_give_back),
		TEST(tries_find_what_the_killed_had),
		TEST(who_ends_without_closing_gives_back),
		TEST(times_and_tries),
		TEST(wrong_uses_are_explained),
		TEST(nothing_is_left_of_it),
		TEST(to_take_and_to_give_cost_four_messages_each),
		cmocka_unit_test_setup_teardown(a_full_server_refuses_to_open_it, start_small,
		                                live_stop),
		TEST(a_session_may_have_two_handles),
		TEST(the_dead_do_not_pile_up),
		TEST(a_signal_handler_ends_asking),
		TEST(a_signal_does_not_cost_a_release_its_place),
		TEST(a_child_has_nothing_of_its_parents),
		TEST(what_was_not_confirmed_is_put_right),
		TEST(a_lost_session_is_told),
		TEST(never_more_are_held_than_there_are),
		TEST(whoever_dies_all_come_back),
		TEST(the_last_user_removes_what_crashes_left),
		cmocka_unit_test_setup_teardown(a_refused_open_leaves_nothing,
		                                start_with_one_monitor, live_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
