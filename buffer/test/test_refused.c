/*
 * test_refused.c: a server that keeps so little that it refuses what a put has put. Whoever is
 * told, by that put or, where exits do not wait for their answer, by the next call, knows what is
 * in the buffer; and nobody sleeps for the wake-up that was used in vain.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/process/workers.h"
#include "buffer/bounded_buffer.h"
#include "buffer/test/support/live.h"

enum { CAPACITY = 1, ITEM_MAX = 800 };

#define NAME "little"

static const int64_t long_ns = 30 * DMONITOR_NS_PER_S;

/* What the workers tell their test. */
struct shared {
	_Atomic int results[2];
	_Atomic int next; /* of worker 0's call after its put */
};

static struct shared *shared;
static unsigned exit_flags; /* of worker 0, as it is at the fork */

static const char large[ITEM_MAX];

struct user {
	dmonitor_session *session;
	bounded_buffer *buffer;
};

static int open_with(unsigned flags, struct user *user)
{
	const struct dmonitor_options options = { .flags = flags };
	const int error = dmonitor_connect(live_endpoint(), &options, &user->session);

	if (error != 0)
		return error;
	return bounded_buffer_open(user->session, NAME, CAPACITY, ITEM_MAX, live_storage(),
	                           &user->buffer);
}

static void end(struct user *user)
{
	bounded_buffer_close(&user->buffer);
	dmonitor_disconnect(&user->session);
}

/* Worker 0 waits first, for room for what the server has no room for; worker 1 waits after it. */
static int put_when_there_is_room(void *context, size_t index, struct worker *self)
{
	struct user user;
	size_t length;
	int error = open_with(index == 0 ? exit_flags : 0, &user);

	(void)context;
	worker_ready(self);
	if (error != 0)
		return error;
	if (index == 1)
		live_await_waiters(NAME, 1);
	shared->results[index] = index == 0 ? bounded_buffer_put(user.buffer, large, ITEM_MAX)
	                                    : bounded_buffer_put(user.buffer, "small", 5);
	if (index == 0)
		shared->next = bounded_buffer_length(user.buffer, &length);
	end(&user);
	return 0;
}

static void nobody_sleeps_beside_a_refused_put(unsigned flags, int result, int next)
{
	const struct workers_plan plan = { .count = 2,
		                           .run = put_when_there_is_room,
		                           .stop_fd = -1 };
	struct workers *workers;
	struct user user;
	char item[ITEM_MAX];
	size_t size;

	exit_flags = flags;
	assert_int_equal(workers_start(&plan, &workers), 0);
	if (workers_await_ready(workers, long_ns) != 0)
		fail_msg("%s", workers_error(workers));
	assert_int_equal(open_with(0, &user), 0);
	assert_int_equal(bounded_buffer_put(user.buffer, "first", 5), 0);
	workers_go(workers, 0);
	live_await_waiters(NAME, 2);
	assert_int_equal(bounded_buffer_get(user.buffer, item, sizeof(item), &size), 0);
	assert_memory_equal(item, "first", 5);
	if (workers_await_end(workers, long_ns) != 0)
		fail_msg("%s", workers_error(workers));
	workers_free(&workers);
	assert_int_equal(shared->results[0], result);
	assert_int_equal(shared->next, next);
	assert_int_equal(shared->results[1], 0);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, sizeof(item), &size, 0), 0);
	assert_int_equal(size, 5);
	assert_memory_equal(item, "small", 5);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, sizeof(item), &size, 0),
	                 ETIMEDOUT);
	end(&user);
}

static void confirmed_exit_tells_at_once(void **state)
{
	(void)state;
	nobody_sleeps_beside_a_refused_put(0, ENOSPC, 0);
}

static void asynchronous_exit_tells_with_the_next_call(void **state)
{
	(void)state;
	nobody_sleeps_beside_a_refused_put(DMONITOR_ASYNC_EXIT, 0, ECANCELED);
}

/* The call that was told has done nothing; the one after it is as any other. */
static void put_after_a_refused_one_is_told_and_the_next_one_works(void **state)
{
	struct user user;
	char item[ITEM_MAX];
	size_t size;

	(void)state;
	assert_int_equal(open_with(DMONITOR_ASYNC_EXIT, &user), 0);
	for (int i = 0; i < 3; i++) {
		assert_int_equal(bounded_buffer_put(user.buffer, large, ITEM_MAX), 0);
		assert_int_equal(bounded_buffer_put(user.buffer, "x", 1), ECANCELED);
		assert_int_equal(bounded_buffer_put(user.buffer, "y", 1), 0);
		assert_int_equal(bounded_buffer_get(user.buffer, item, sizeof(item), &size), 0);
		assert_int_equal(size, 1);
		assert_memory_equal(item, "y", 1);
	}
	end(&user);
}

static int start_server(void **state)
{
	/* Room for a buffer's header, and a small item, with what the server adds for each. */
	static const char *const arguments[] = { "--max-all-variable-bytes", "900", NULL };

	(void)state;
	shared =
	    mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		return 1;
	live_start(&(struct live_place){ "ipc", BOUNDED_BUFFER_VARIABLES, arguments });
	return 0;
}

static int stop_server(void **state)
{
	(void)state;
	live_stop();
	return munmap(shared, sizeof(*shared));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start_server, stop_server)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(confirmed_exit_tells_at_once),
		TEST(asynchronous_exit_tells_with_the_next_call),
		TEST(put_after_a_refused_one_is_told_and_the_next_one_works),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
