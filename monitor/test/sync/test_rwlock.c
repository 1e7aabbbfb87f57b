/*
 * test_rwlock.c: the guarantees of the read-write lock in dmonitor_sync.h, with a real server and
 * client processes, some of which are killed. The tests wait for conditions instead of sleeping.
 */
#include <errno.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/dmonitor_binding.h"
#include "monitor/dmonitor_sync.h"
#include "monitor/test/support/live.h"

#define MONITOR "rwlock:l"

#define OK(call) assert_int_equal(call, 0)

enum { USERS = 6, ROUNDS = 600, ROWS = 50, TIMEOUT_MS = 10000 };

/* A process that holds the read or write lock until the test sets may_end. */
struct user {
	bool writes;
	volatile bool begun, abandoned, may_end;
	pid_t process;
};

static dmonitor_rwlock *open_l(dmonitor_session *session)
{
	dmonitor_rwlock *lock = NULL;

	if (dmonitor_rwlock_open(session, "l", &lock) != 0)
		fail_msg("%s", dmonitor_error(session));
	return lock;
}

static int use(const char *endpoint, void *argument)
{
	struct user *user = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_rwlock *lock = open_l(session);

	if ((user->writes ? dmonitor_rwlock_write(lock) : dmonitor_rwlock_read(lock)) != 0)
		return 1;
	user->abandoned = dmonitor_rwlock_abandoned(lock);
	user->begun = true;
	while (!user->may_end)
		sched_yield();
	return dmonitor_rwlock_unlock(lock) != 0 || dmonitor_rwlock_close(&lock) != 0 ||
	       dmonitor_disconnect(&session) != 0;
}

static int stop_and_use(const char *endpoint, void *argument)
{
	raise(SIGSTOP);
	return use(endpoint, argument);
}

static void start(const char *endpoint, struct user *user, bool writes)
{
	*user = (struct user){ .writes = writes };
	user->process = live_fork(endpoint, use, user);
}

static void await(const struct user *user)
{
	while (!user->begun)
		sched_yield();
}

static void end(struct user *user)
{
	user->may_end = true;
	live_join(user->process);
}

/* The lock is granted in FIFO order, and consecutive readers share it. */
static void the_lock_is_granted_in_fifo_order(void **state)
{
	struct user *users = live_shared(5 * sizeof(*users));

	start(*state, &users[0], false);
	await(&users[0]);
	start(*state, &users[1], false);
	await(&users[1]);
	/* The writer holds the lock's monitor while it waits for the two readers. */
	start(*state, &users[2], true);
	live_await_line(*state, MONITOR "/2", 1);
	start(*state, &users[3], false);
	live_await_line(*state, MONITOR, 1);
	start(*state, &users[4], false);
	live_await_line(*state, MONITOR, 2);
	end(&users[0]);
	assert_false(users[2].begun || users[3].begun);
	end(&users[1]);
	await(&users[2]);
	assert_false(users[3].begun || users[4].begun);
	end(&users[2]);
	await(&users[3]);
	await(&users[4]);
	end(&users[3]);
	end(&users[4]);
}

static void a_crashed_reader_releases_the_lock(void **state)
{
	struct user *users = live_shared(2 * sizeof(*users));

	start(*state, &users[0], false);
	await(&users[0]);
	start(*state, &users[1], true);
	live_await_line(*state, MONITOR "/1", 1);
	live_kill(users[0].process);
	await(&users[1]);
	assert_false(users[1].abandoned);
	end(&users[1]);
}

/* Only the next holder sees the abandoned flag. */
static void a_writers_crash_is_reported_once(void **state)
{
	for (int writes = 0; writes < 2; writes++) {
		struct user *users = live_shared(3 * sizeof(*users));

		start(*state, &users[0], true);
		await(&users[0]);
		start(*state, &users[1], writes);
		live_await_line(*state, MONITOR, 1);
		live_kill(users[0].process);
		await(&users[1]);
		assert_true(users[1].abandoned);
		end(&users[1]);
		start(*state, &users[2], false);
		await(&users[2]);
		assert_false(users[2].abandoned);
		end(&users[2]);
	}
}

/* A failed try-lock leaves the abandoned flag for the next successful acquisition. */
static void a_failed_try_lock_keeps_the_abandoned_flag(void **state)
{
	struct user *users = live_shared(2 * sizeof(*users));
	dmonitor_session *session;
	dmonitor_rwlock *lock;

	start(*state, &users[0], false);
	await(&users[0]);
	/* This writer is killed while it waits for the reader. */
	start(*state, &users[1], true);
	live_await_line(*state, MONITOR "/1", 1);
	live_kill(users[1].process);
	session = live_connect(*state, NULL);
	lock = open_l(session);
	while (dmonitor_rwlock_write_for(lock, 0) != EBUSY ||
	       live_length(*state, MONITOR "/1", "line_length") != 0)
		sched_yield();
	assert_false(dmonitor_rwlock_abandoned(lock));
	assert_int_equal(dmonitor_rwlock_read(lock), 0);
	assert_true(dmonitor_rwlock_abandoned(lock));
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	assert_int_equal(dmonitor_rwlock_read(lock), 0);
	assert_false(dmonitor_rwlock_abandoned(lock));
	assert_int_equal(dmonitor_rwlock_close(&lock), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	end(&users[0]);
}

static void timeouts_and_tries(void **state)
{
	dmonitor_session *sessions[] = { live_connect(*state, NULL), live_connect(*state, NULL) };
	dmonitor_rwlock *first = open_l(sessions[0]), *second = open_l(sessions[1]);

	assert_int_equal(dmonitor_rwlock_read_for(first, 0), 0);
	assert_int_equal(dmonitor_rwlock_read_for(second, 0), 0);
	assert_int_equal(dmonitor_rwlock_unlock(second), 0);
	assert_int_equal(dmonitor_rwlock_write_for(second, 0), EBUSY);
	assert_non_null(strstr(dmonitor_error(sessions[1]), "l is not available"));
	assert_int_equal(dmonitor_rwlock_write_for(second, 1), ETIMEDOUT);
	assert_int_equal(dmonitor_rwlock_unlock(first), 0);
	assert_int_equal(dmonitor_rwlock_write_for(second, 0), 0);
	assert_int_equal(dmonitor_rwlock_read_for(first, 0), EBUSY);
	assert_int_equal(dmonitor_rwlock_read_for(first, 1), ETIMEDOUT);
	assert_int_equal(dmonitor_rwlock_write_for(first, 0), EBUSY);
	/* Closing the handle releases the lock. */
	assert_int_equal(dmonitor_rwlock_close(&second), 0);
	assert_int_equal(dmonitor_rwlock_write_for(first, 0), 0);
	assert_int_equal(dmonitor_rwlock_close(&first), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
}

/* The errors are the same with and without DMONITOR_RECURSIVE. */
static void wrong_uses_are_explained(void **state)
{
	for (unsigned flags = 0; flags <= DMONITOR_RECURSIVE; flags += DMONITOR_RECURSIVE) {
		const struct dmonitor_options options = { .flags = flags };
		dmonitor_session *session = live_connect(*state, &options);
		dmonitor_rwlock *lock = open_l(session), *other = open_l(session);

		assert_int_equal(dmonitor_rwlock_unlock(lock), EPERM);
		assert_int_equal(dmonitor_rwlock_read(lock), 0);
		assert_int_equal(dmonitor_rwlock_read(lock), EDEADLK);
		assert_int_equal(dmonitor_rwlock_write(lock), EDEADLK);
		assert_int_equal(dmonitor_rwlock_write(other), EDEADLK);
		assert_int_equal(dmonitor_rwlock_read(other), 0);
		assert_int_equal(dmonitor_rwlock_unlock(other), 0);
		assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
		assert_int_equal(dmonitor_rwlock_write(lock), 0);
		assert_int_equal(dmonitor_rwlock_read(other), EDEADLK);
		assert_int_equal(dmonitor_rwlock_write(other), EDEADLK);
		assert_non_null(strstr(dmonitor_error(session), "already"));
		assert_int_equal(dmonitor_rwlock_close(&lock), 0);
		assert_int_equal(dmonitor_rwlock_open(session, "", &lock), EINVAL);
		assert_int_equal(dmonitor_rwlock_open(session, "l", NULL), EINVAL);
		assert_int_equal(dmonitor_rwlock_read(NULL), EINVAL);
		assert_int_equal(dmonitor_rwlock_write(NULL), EINVAL);
		assert_int_equal(dmonitor_rwlock_unlock(NULL), EINVAL);
		assert_int_equal(dmonitor_rwlock_close(NULL), EINVAL);
		assert_int_equal(dmonitor_rwlock_close(&lock), 0);
		assert_int_equal(dmonitor_rwlock_close(&other), 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

static int64_t messages(const char *endpoint)
{
	return live_received(endpoint, NULL) + live_sent(endpoint, NULL);
}

/* Message counts match dmonitor_sync.h, and do not grow with the number of former readers. */
static void message_counts_are_as_documented(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL), *other;
	dmonitor_rwlock *lock = open_l(session), *reader;
	int64_t before;

	assert_int_equal(dmonitor_rwlock_write(lock), 0);
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	before = messages(*state);
	assert_int_equal(dmonitor_rwlock_write(lock), 0);
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	assert_int_equal(messages(*state) - before, 4);
	before = messages(*state);
	assert_int_equal(dmonitor_rwlock_read(lock), 0);
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	assert_int_equal(messages(*state) - before, 8);
	for (int i = 0; i < 10; i++) {
		other = live_connect(*state, NULL);
		reader = open_l(other);
		assert_int_equal(dmonitor_rwlock_read(reader), 0);
		assert_int_equal(dmonitor_rwlock_close(&reader), 0);
		assert_int_equal(dmonitor_disconnect(&other), 0);
	}
	before = messages(*state);
	assert_int_equal(dmonitor_rwlock_write(lock), 0);
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	/* Closing an idle lock deletes its state on the server, and the readers above did that.
	 * This write must recreate the state, so it costs 6 messages instead of 4. */
	assert_int_equal(messages(*state) - before, 6);
	assert_int_equal(dmonitor_rwlock_close(&lock), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Return the number of monitors on the server, which every STATUS reply includes. */
static int64_t monitors(const char *endpoint)
{
	return live_length(endpoint, MONITOR, "monitors");
}

static int use_inherited(const char *endpoint, void *argument)
{
	dmonitor_rwlock *lock = *(dmonitor_rwlock **)argument;

	(void)endpoint;
	return dmonitor_rwlock_write(lock) != EINVAL || dmonitor_rwlock_unlock(lock) != EINVAL ||
	       dmonitor_rwlock_read(lock) != EINVAL || dmonitor_rwlock_close(&lock) != 0;
}

static void a_child_inherits_no_lock(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_rwlock *lock = open_l(session);

	assert_int_equal(dmonitor_rwlock_write(lock), 0);
	live_join(live_fork_beside_threads(*state, use_inherited, &lock));
	assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
	assert_int_equal(dmonitor_rwlock_close(&lock), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Each process uses a different kind of session. */
static const struct dmonitor_options kinds[USERS] = {
	{ .flags = 0 },
	{ .flags = DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_LEND },
	{ .flags = DMONITOR_LEND | DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_RECURSIVE },
	{ .poll_interval_ms = 1 },
};

struct crowd {
	atomic_int started, readers, max_readers;
	volatile int left, right; /* equal, except while a writer holds the lock */
};

static int use_often(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->started, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self]);
	dmonitor_rwlock *lock = open_l(session);

	for (int i = 0; i < ROUNDS; i++) {
		const bool writes = (i + self) % 4 == 0;

		if ((writes ? dmonitor_rwlock_write(lock) : dmonitor_rwlock_read(lock)) != 0)
			return 1;
		if (writes) {
			crowd->left++;
			sched_yield();
			crowd->right++;
		} else {
			const int left = crowd->left,
			          readers = atomic_fetch_add(&crowd->readers, 1) + 1;

			if (readers > crowd->max_readers)
				crowd->max_readers = readers;
			sched_yield();
			if (crowd->right != left || crowd->left != left)
				return 2;
			atomic_fetch_sub(&crowd->readers, 1);
		}
		if (dmonitor_rwlock_unlock(lock) != 0)
			return 3;
		/* Close and reopen often, because closing an idle lock removes it from the
		 * server. */
		if (i % 3 == 0 && dmonitor_rwlock_close(&lock) != 0)
			return 4;
		if (lock == NULL)
			lock = open_l(session);
	}
	return dmonitor_rwlock_close(&lock) != 0 || dmonitor_disconnect(&session) != 0;
}

static void a_writer_excludes_all_others(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));

	live_run(*state, use_often, crowd, USERS);
	assert_int_equal(crowd->left, USERS * ROUNDS / 4);
	assert_int_equal(crowd->right, USERS * ROUNDS / 4);
	assert_true(crowd->max_readers > 1);
	assert_int_equal(monitors(*state), 0);
}

/* Use the lock until SIGALRM kills this process at an arbitrary point. */
static int use_until_killed(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->started, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self % USERS]);
	dmonitor_rwlock *lock = open_l(session);

	ualarm(1000 + 7919 * (unsigned)self % 20000, 0);
	for (int i = self;; i++)
		if ((i % 4 == 0 ? dmonitor_rwlock_write(lock) : dmonitor_rwlock_read(lock)) != 0 ||
		    dmonitor_rwlock_unlock(lock) != 0)
			return 1;
}

static void the_lock_survives_crashes_at_any_point(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));
	struct user *user = live_shared(sizeof(*user));

	for (int i = 0; i < 5; i++) {
		pid_t processes[USERS];
		int status;

		for (int j = 0; j < USERS; j++)
			processes[j] = live_fork(*state, use_until_killed, crowd);
		for (int j = 0; j < USERS; j++) {
			assert_int_equal(waitpid(processes[j], &status, 0), processes[j]);
			assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM);
		}
	}
	start(*state, user, true);
	await(user);
	end(user);
}

static void one_lock_per_row_leaves_nothing(void **state)
{
	for (int kind = 0; kind < USERS; kind++) {
		dmonitor_session *session = live_connect(*state, &kinds[kind]);

		for (int row = 0; row < 20; row++) {
			dmonitor_rwlock *lock;
			char name[32];

			snprintf(name, sizeof(name), "row%d", row);
			assert_int_equal(dmonitor_rwlock_open(session, name, &lock), 0);
			assert_int_equal(
			    row % 2 ? dmonitor_rwlock_read(lock) : dmonitor_rwlock_write(lock), 0);
			if (row % 3)
				assert_int_equal(dmonitor_rwlock_unlock(lock), 0);
			assert_int_equal(dmonitor_rwlock_close(&lock), 0);
		}
		assert_int_equal(dmonitor_disconnect(&session), 0);
		assert_int_equal(monitors(*state), 0);
	}
}

/* Open, read and close; returns whether the lock was abandoned. */
static bool read_once(const char *endpoint)
{
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_rwlock *lock = open_l(session);
	bool abandoned;

	assert_int_equal(dmonitor_rwlock_read(lock), 0);
	abandoned = dmonitor_rwlock_abandoned(lock);
	assert_int_equal(dmonitor_rwlock_close(&lock), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	return abandoned;
}

static void await_no_session(const char *endpoint)
{
	while (live_length(endpoint, MONITOR, "sessions") != 0)
		sched_yield();
}

static void the_next_user_removes_what_a_crash_left(void **state)
{
	struct user *users = live_shared(3 * sizeof(*users));

	for (int writes = 0; writes < 2; writes++) {
		const int count = writes ? 1 : 3;

		for (int i = 0; i < count; i++) {
			start(*state, &users[i], writes);
			await(&users[i]);
		}
		for (int i = 0; i < count; i++)
			live_kill(users[i].process);
		await_no_session(*state);
		assert_int_equal(read_once(*state), writes);
		assert_int_equal(monitors(*state), 0);
	}
}

static int fail_to_read_and_close_later(const char *endpoint, void *argument)
{
	struct user *user = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_rwlock *lock = open_l(session);

	if (dmonitor_rwlock_read_for(lock, 0) != EBUSY)
		return 1;
	user->begun = true;
	while (!user->may_end)
		sched_yield();
	return dmonitor_rwlock_close(&lock) != 0 || dmonitor_disconnect(&session) != 0;
}

static void closing_does_not_hide_a_writers_crash(void **state)
{
	struct user *users = live_shared(2 * sizeof(*users));

	start(*state, &users[0], true);
	await(&users[0]);
	users[1].process = live_fork(*state, fail_to_read_and_close_later, &users[1]);
	await(&users[1]);
	live_kill(users[0].process);
	while (live_length(*state, MONITOR, "abandonments") == 0)
		sched_yield();
	end(&users[1]);
	assert_true(read_once(*state));
	assert_int_equal(monitors(*state), 0);
}

/* The first two users of a new lock get it in FIFO order. The first user has an extra step: it
 * creates the lock's variable "readers". If it released the lock's monitor during that step, the
 * second user would overtake it. */
static void the_first_users_keep_their_order(void **state)
{
	struct user *users = live_shared(2 * sizeof(*users));
	dmonitor_session *session;
	dmonitor *monitor;

	/* This process cannot fork once it has a session. So fork both children now; each stops
	 * itself until it gets SIGCONT below. */
	for (int i = 0; i < 2; i++) {
		users[i] = (struct user){ .writes = true };
		users[i].process = live_fork(*state, stop_and_use, &users[i]);
		assert_int_equal(waitpid(users[i].process, NULL, WUNTRACED), users[i].process);
	}
	session = live_connect(*state, NULL);
	monitor = live_open(session, MONITOR, 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(kill(users[i].process, SIGCONT), 0);
		live_await_line(*state, MONITOR, i + 1);
	}
	assert_int_equal(dmonitor_disconnect(&session), 0);
	while (!users[0].begun && !users[1].begun)
		sched_yield();
	assert_false(users[1].begun);
	end(&users[0]);
	end(&users[1]);
}

static int start_full(void **state)
{
	static const char *const arguments[] = { "--max-all-variable-bytes", "1", NULL };

	return live_start_with(state, arguments);
}

/* A writer waits only for the readers that are recorded on the server. If the server has no space
 * for that record, locking must therefore fail. */
static void a_full_server_refuses_the_lock(void **state)
{
	for (int kind = 0; kind < USERS; kind++) {
		dmonitor_session *session = live_connect(*state, &kinds[kind]);
		dmonitor_rwlock *lock = open_l(session);

		assert_int_equal(dmonitor_rwlock_read(lock), ENOSPC);
		dmonitor_rwlock_close(&lock);
		dmonitor_disconnect(&session);
		assert_int_equal(monitors(*state), 0);
	}
}

/* ----- A table "l" and its rows "l/N" ----- */

static int start_without_tenure(void **state)
{
	static const char *const arguments[] = { "--tenure-us", "0", NULL };

	return live_start_with(state, arguments);
}

static dmonitor_rwlock *open_row(dmonitor_session *session, int number)
{
	dmonitor_rwlock *lock = NULL;
	char name[16];

	snprintf(name, sizeof(name), "l/%d", number);
	OK(dmonitor_rwlock_open(session, name, &lock));
	return lock;
}

/* A program may name one lock NAME (a table) and others NAME/1, NAME/2 ... (its rows). Internally,
 * readers of NAME also use monitors named NAME/1, NAME/2 ... Despite this clash, the table and the
 * rows must not block each other. i % 4 selects a row's state: write-locked for the first time,
 * write-locked again, read-locked, or idle. */
static void a_table_does_not_wait_for_its_rows(void **state)
{
	for (int shared = 0; shared < 2; shared++) {
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor_session *other = live_connect(*state, NULL);
		dmonitor_rwlock *table = open_l(shared ? session : other), *rows[ROWS];

		for (int i = 0; i < ROWS; i++) {
			rows[i] = open_row(session, i + 1);
			OK(dmonitor_rwlock_write(rows[i]));
			if (i % 4 > 0)
				OK(dmonitor_rwlock_unlock(rows[i]));
			if (i % 4 == 1 || i % 4 == 2)
				OK(i % 4 == 1 ? dmonitor_rwlock_write(rows[i])
				              : dmonitor_rwlock_read(rows[i]));
		}
		OK(dmonitor_rwlock_read_for(table, TIMEOUT_MS));
		for (int i = 0; i < ROWS; i++) {
			if (i % 4 != 3)
				OK(dmonitor_rwlock_unlock(rows[i]));
			OK(i % 4 == 2 ? dmonitor_rwlock_read_for(rows[i], 0)
			              : dmonitor_rwlock_write_for(rows[i], 0));
		}
		OK(dmonitor_rwlock_unlock(table));
		OK(dmonitor_rwlock_write_for(table, TIMEOUT_MS));
		OK(dmonitor_rwlock_close(&table));
		for (int i = 0; i < ROWS; i++)
			OK(dmonitor_rwlock_close(&rows[i]));
		OK(dmonitor_disconnect(&session));
		OK(dmonitor_disconnect(&other));
		assert_int_equal(monitors(*state), 0);
	}
}

static void a_new_row_times_out_behind_a_reader_of_its_table(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL), *other = live_connect(*state, NULL);
	dmonitor_rwlock *table = open_l(session), *row = open_row(other, 1);

	OK(dmonitor_rwlock_read(table));
	assert_int_equal(dmonitor_rwlock_write_for(row, 1), ETIMEDOUT);
	assert_int_equal(dmonitor_rwlock_read_for(row, 0), EBUSY);
	OK(dmonitor_rwlock_close(&table));
	OK(dmonitor_rwlock_write_for(row, 0));
	OK(dmonitor_rwlock_close(&row));
	OK(dmonitor_disconnect(&session));
	OK(dmonitor_disconnect(&other));
}

static int write_row_and_crash(const char *endpoint, void *argument)
{
	(void)argument;
	return dmonitor_rwlock_write(open_row(live_connect(endpoint, NULL), 1));
}

/* The monitor NAME/1 has two uses: writers of the lock NAME/1 (a row) hold it, and so can readers
 * of the lock NAME (the table). A row writer sets the variable "writer" to show that it is not such
 * a reader. Here it crashes, so the variable stays set. Then a table reader enters NAME/1, as
 * release 0.3.0 would. The table's writer must wait for that reader despite the stale variable, and
 * the row's next holder must still learn of the crash. */
static void a_crashed_row_writer_is_reported_and_hides_no_reader(void **state)
{
	live_run(*state, write_row_and_crash, NULL, 1);
	await_no_session(*state);
	dmonitor_session *session = live_connect(*state, NULL), *other = live_connect(*state, NULL);
	dmonitor_rwlock *table = open_l(session), *row = open_row(other, 1);
	dmonitor *old_reader = live_open(other, MONITOR "/1", 0);

	OK(dmonitor_rwlock_read(table));
	OK(dmonitor_rwlock_unlock(table));
	OK(dmonitor_enter(old_reader));
	assert_true(dmonitor_abandoned(old_reader));
	assert_int_equal(dmonitor_rwlock_write_for(table, 1), ETIMEDOUT);
	dmonitor_keep_abandoned(old_reader, true);
	OK(dmonitor_exit(old_reader));
	dmonitor_keep_abandoned(old_reader, false);
	OK(dmonitor_close(&old_reader));
	OK(dmonitor_rwlock_write(table));
	OK(dmonitor_rwlock_read(row));
	assert_true(dmonitor_rwlock_abandoned(row));
	OK(dmonitor_rwlock_close(&row));
	OK(dmonitor_rwlock_close(&table));
	OK(dmonitor_disconnect(&session));
	OK(dmonitor_disconnect(&other));
	assert_int_equal(monitors(*state), 0);
}

/* ----- Lost and suspended ----- */

static void a_lost_lock_is_not_acquired_again(void **state)
{
	const struct dmonitor_options options[] = { { .flags = DMONITOR_RECURSIVE },
		                                    { .flags = DMONITOR_RECURSIVE,
		                                      .poll_interval_ms = 1 } };

	for (int i = 0; i < 4; i++) {
		dmonitor_session *session = live_connect(*state, &options[i / 2]);
		dmonitor_rwlock *lock = open_l(session);
		int (*acquire)(dmonitor_rwlock *) =
		    i % 2 ? dmonitor_rwlock_read : dmonitor_rwlock_write;

		assert_null(dmonitor_rwlock_monitor(lock));
		OK(acquire(lock));
		OK(dmonitor_check(dmonitor_rwlock_monitor(lock)));
		live_restart();
		assert_int_equal(acquire(lock), ESTALE);
		assert_int_equal(acquire(lock), ESTALE);
		dmonitor_rwlock_close(&lock);
		dmonitor_disconnect(&session);
	}
}

/* A suspended call returns EINPROGRESS while its request stays queued. A writer whose call an
 * eventfd suspends must keep its queue position, whether it waits for a writer or for a reader. If
 * the lock is granted and the call is not repeated in time, the library passes the lock on. The
 * test prevents that by setting a long interval with dmonitor_suspend_after(). */
static void a_suspended_writer_keeps_its_place_until_it_withdraws(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor_session *other = live_connect(*state, NULL);
	dmonitor_rwlock *holder = open_l(other);
	const int event = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);

	for (int i = 0; i < 6; i++) {
		const char *awaited = i % 2 ? MONITOR "/1" : MONITOR;
		dmonitor_rwlock *lock = open_l(session);

		OK(i % 2 ? dmonitor_rwlock_read(holder) : dmonitor_rwlock_write(holder));
		dmonitor_suspend_after(session, 1);
		assert_int_equal(dmonitor_rwlock_write_for(lock, 0), EBUSY);
		do
			assert_int_equal(dmonitor_rwlock_write(lock), EINPROGRESS);
		while (live_length(*state, awaited, "line_length") != 1);
		const int64_t requests = live_received(*state, "ENTER");

		dmonitor_suspend_after(session, TIMEOUT_MS);
		dmonitor_interrupt_on(event);
		OK(eventfd_write(event, 1));
		assert_int_equal(dmonitor_rwlock_write(lock), EINPROGRESS);
		dmonitor_interrupt_on(-1);
		assert_int_equal(dmonitor_rwlock_read(lock), EALREADY);
		if (i / 2 == 0) {
			OK(dmonitor_rwlock_unlock(holder));
			OK(dmonitor_rwlock_write(lock));
		} else if (i / 2 == 1) {
			dmonitor_withdraw(session);
			assert_int_equal(dmonitor_rwlock_write(lock), EINTR);
			assert_null(dmonitor_rwlock_monitor(lock));
			assert_int_equal(live_length(*state, awaited, "line_length"), 0);
		}
		assert_int_equal(live_received(*state, "ENTER"), requests);
		OK(dmonitor_rwlock_close(&lock));
		if (i / 2 != 0)
			OK(dmonitor_rwlock_unlock(holder));
		OK(dmonitor_rwlock_write_for(holder, 0));
		OK(dmonitor_rwlock_unlock(holder));
	}
	close(event);
	OK(dmonitor_rwlock_close(&holder));
	OK(dmonitor_disconnect(&session));
	OK(dmonitor_disconnect(&other));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_lock_is_granted_in_fifo_order),
		TEST(a_crashed_reader_releases_the_lock),
		TEST(a_writers_crash_is_reported_once),
		TEST(a_failed_try_lock_keeps_the_abandoned_flag),
		TEST(timeouts_and_tries),
		TEST(wrong_uses_are_explained),
		TEST(message_counts_are_as_documented),
		TEST(a_child_inherits_no_lock),
		TEST(a_writer_excludes_all_others),
		TEST(the_lock_survives_crashes_at_any_point),
		TEST(one_lock_per_row_leaves_nothing),
		TEST(the_next_user_removes_what_a_crash_left),
		TEST(closing_does_not_hide_a_writers_crash),
		TEST(the_first_users_keep_their_order),
		TEST(a_table_does_not_wait_for_its_rows),
		{ "nor_does_it_wait_on_a_server_without_tenure", a_table_does_not_wait_for_its_rows,
		  start_without_tenure, live_stop, NULL },
		TEST(a_new_row_times_out_behind_a_reader_of_its_table),
		TEST(a_crashed_row_writer_is_reported_and_hides_no_reader),
		TEST(a_lost_lock_is_not_acquired_again),
		TEST(a_suspended_writer_keeps_its_place_until_it_withdraws),
		cmocka_unit_test_setup_teardown(a_full_server_refuses_the_lock, start_full,
		                                live_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
