/*
 * test_sync_memory.c: fail each allocation in each call of dmonitor_sync.h in turn. The call must
 * succeed, or return ENOMEM without any effect: other clients are not blocked, and the next call
 * works. The linker's --wrap option injects the failures.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/dmonitor_sync.h"
#include "monitor/test/support/failing_malloc.h"
#include "monitor/test/support/live.h"

enum { PERMITS = 3, SWEEP_MAX = 200 };

struct user {
	dmonitor_session *session;
	dmonitor_semaphore *semaphore;
	dmonitor_barrier *barrier;
	dmonitor_rwlock *lock;
};

typedef int call_function(struct user *user);

static int open_semaphore(struct user *user)
{
	return dmonitor_semaphore_open(user->session, "s", PERMITS, &user->semaphore);
}

static int close_semaphore(struct user *user)
{
	return dmonitor_semaphore_close(&user->semaphore);
}

static int acquire(struct user *user)
{
	return dmonitor_semaphore_acquire_for(user->semaphore, PERMITS, 0);
}

static int release(struct user *user)
{
	return dmonitor_semaphore_release(user->semaphore, PERMITS);
}

static int open_barrier(struct user *user)
{
	return dmonitor_barrier_open(user->session, "b", 1, &user->barrier);
}

static int close_barrier(struct user *user)
{
	return dmonitor_barrier_close(&user->barrier);
}

static int meet(struct user *user)
{
	return dmonitor_barrier_wait(user->barrier);
}

static int reset(struct user *user)
{
	return dmonitor_barrier_reset(user->barrier);
}

static int open_lock(struct user *user)
{
	return dmonitor_rwlock_open(user->session, "l", &user->lock);
}

static int close_lock(struct user *user)
{
	return dmonitor_rwlock_close(&user->lock);
}

static int read_for(struct user *user)
{
	return dmonitor_rwlock_read_for(user->lock, 0);
}

static int write_for(struct user *user)
{
	return dmonitor_rwlock_write_for(user->lock, 0);
}

static int unlock(struct user *user)
{
	return dmonitor_rwlock_unlock(user->lock);
}

/* Run ${call} with each allocation failing in turn, and run ${undo} after each success. Whatever
 * the result, ${other} must then be able to make the same call. */
static void sweep(struct user *user, call_function *call, call_function *undo, struct user *other)
{
	bool injected = true;

	for (int nth = 0; injected; nth++) {
		int error;

		assert_true(nth < SWEEP_MAX);
		until_failure = nth;
		error = call(user);
		injected = until_failure < 0;
		until_failure = -1;
		if (error != 0)
			assert_int_equal(error, ENOMEM);
		else if (undo != NULL)
			assert_int_equal(undo(user), 0);
		if (other != NULL) {
			assert_int_equal(call(other), 0);
			assert_int_equal(undo(other), 0);
		}
	}
}

/* Fail each allocation of ${undo} in turn. After at most one retry, it must have undone ${call}. */
static void sweep_undo(struct user *user, call_function *call, call_function *undo,
                       struct user *other)
{
	bool injected = true;

	for (int nth = 0; injected; nth++) {
		int error;

		assert_true(nth < SWEEP_MAX);
		assert_int_equal(call(user), 0);
		until_failure = nth;
		error = undo(user);
		injected = until_failure < 0;
		until_failure = -1;
		if (error != 0) {
			assert_int_equal(error, ENOMEM);
			undo(user);
		}
		if (other != NULL) {
			assert_int_equal(call(other), 0);
			assert_int_equal(undo(other), 0);
		}
	}
}

static void semaphores(void **state)
{
	struct user user = { .session = live_connect(*state, NULL) };
	struct user other = { .session = live_connect(*state, NULL) };

	sweep(&user, open_semaphore, close_semaphore, &other);
	sweep_undo(&user, open_semaphore, close_semaphore, &other);
	assert_int_equal(open_semaphore(&user), 0);
	assert_int_equal(open_semaphore(&other), 0);
	sweep(&user, acquire, release, &other);
	sweep_undo(&user, acquire, release, &other);
	assert_int_equal(close_semaphore(&user), 0);
	assert_int_equal(close_semaphore(&other), 0);
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
	assert_int_equal(dmonitor_disconnect(&other.session), 0);
}

static void barriers(void **state)
{
	struct user user = { .session = live_connect(*state, NULL) };
	struct user other = { .session = live_connect(*state, NULL) };

	sweep(&user, open_barrier, close_barrier, &other);
	sweep_undo(&user, open_barrier, close_barrier, &other);
	assert_int_equal(open_barrier(&user), 0);
	sweep(&user, meet, NULL, NULL);
	sweep(&user, reset, NULL, NULL);
	assert_int_equal(meet(&user), 0);
	assert_int_equal(close_barrier(&user), 0);
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
	assert_int_equal(dmonitor_disconnect(&other.session), 0);
}

static void locks(void **state)
{
	struct user user = { .session = live_connect(*state, NULL) };
	struct user other = { .session = live_connect(*state, NULL) };

	sweep(&user, open_lock, close_lock, &other);
	assert_int_equal(open_lock(&user), 0);
	assert_int_equal(open_lock(&other), 0);
	sweep(&user, write_for, unlock, &other);
	sweep(&user, read_for, unlock, &other);
	sweep(&user, write_for, unlock, &other);
	sweep_undo(&user, read_for, unlock, &other);
	sweep_undo(&user, write_for, unlock, &other);
	assert_int_equal(close_lock(&user), 0);
	assert_int_equal(close_lock(&other), 0);
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
	assert_int_equal(dmonitor_disconnect(&other.session), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = { TEST(semaphores), TEST(barriers), TEST(locks) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
