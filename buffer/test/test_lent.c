/* test_lent.c: buffers that are shared by clients with and without DMONITOR_LEND. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/process/workers.h"
#include "buffer/bounded_buffer.h"
#include "buffer/test/support/live.h"

enum { PRODUCERS = 3, WORKERS = 2 * PRODUCERS, ITEMS = 500 };

static const int64_t long_ns = 30 * DMONITOR_NS_PER_S;

/* How often each item was received, in memory that the workers share with the test. */
static int *deliveries;

struct user {
	dmonitor_session *session;
	bounded_buffer *buffer;
};

static int open_as(struct user *user, unsigned flags, size_t capacity)
{
	const struct dmonitor_options options = { .flags = flags };
	const int error = dmonitor_connect(live_endpoint(), &options, &user->session);
	char name[32];

	/* Use one name per capacity: a buffer in monitor variables can outlive its clients, and
	 * cannot be reopened with another capacity. */
	snprintf(name, sizeof(name), "lent-%zu", capacity);
	return error != 0 ? error
	                  : bounded_buffer_open(user->session, name, capacity, sizeof(int),
	                                        live_storage(), &user->buffer);
}

static int close_as(struct user *user)
{
	const int error = bounded_buffer_close(&user->buffer);
	const int end = dmonitor_disconnect(&user->session);

	return error != 0 ? error : end;
}

static void run(size_t count, workers_run_function *work, void *context)
{
	const struct workers_plan plan = {
		.count = count, .run = work, .context = context, .stop_fd = -1
	};
	struct workers *workers;

	memset(deliveries, 0, PRODUCERS * ITEMS * sizeof(*deliveries));
	assert_int_equal(workers_start(&plan, &workers), 0);
	if (workers_await_ready(workers, long_ns) != 0)
		fail_msg("%s", workers_error(workers));
	workers_go(workers, 0);
	if (workers_await_end(workers, long_ns) != 0)
		fail_msg("%s", workers_error(workers));
	workers_free(&workers);
}

/* Run a producer or a consumer. The three workers of each kind use different session flags. */
static int put_or_get(void *context, size_t index, struct worker *self)
{
	static const unsigned flags[PRODUCERS] = { DMONITOR_LEND | DMONITOR_ASYNC_EXIT,
		                                   DMONITOR_LEND, 0 };
	const int first = (int)(index % PRODUCERS) * ITEMS;
	const size_t *capacity = context;
	struct user user;
	size_t size;
	int error = open_as(&user, flags[index % PRODUCERS], *capacity);

	worker_ready(self);
	for (int i = 0; error == 0 && i < ITEMS; i++) {
		int item = first + i;

		if (index < PRODUCERS) {
			error = bounded_buffer_put(user.buffer, &item, sizeof(item));
		} else {
			error = bounded_buffer_get(user.buffer, &item, sizeof(item), &size);
			if (error == 0)
				__atomic_fetch_add(&deliveries[item], 1, __ATOMIC_RELAXED);
		}
	}
	return error != 0 ? error : close_as(&user);
}

static void each_item_is_delivered_once_with_mixed_lending(void **state)
{
	size_t capacities[] = { 1, 3, 10 };

	(void)state;
	for (size_t i = 0; i < sizeof(capacities) / sizeof(capacities[0]); i++) {
		run(WORKERS, put_or_get, &capacities[i]);
		for (int item = 0; item < PRODUCERS * ITEMS; item++)
			assert_int_equal(deliveries[item], 1);
	}
}

/* Worker 0 caches the lock (DMONITOR_LEND), and puts one item for each other worker. The others do
 * not cache it, and wait for an item. Worker 0 stays connected until all have received theirs. */
static int serve_or_wait(void *context, size_t index, struct worker *self)
{
	struct user user;
	int item = (int)index;
	size_t size;
	int error = open_as(&user, index == 0 ? DMONITOR_LEND | DMONITOR_ASYNC_EXIT : 0, WORKERS);

	(void)context;
	worker_ready(self);
	if (error == 0 && index > 0) {
		error = bounded_buffer_get(user.buffer, &item, sizeof(item), &size);
		__atomic_fetch_add(&deliveries[0], 1, __ATOMIC_RELAXED);
	} else if (error == 0) {
		live_await_waiters("lent-6", WORKERS - 1);
		for (int i = 1; error == 0 && i < WORKERS; i++)
			error = bounded_buffer_put(user.buffer, &item, sizeof(item));
		while (error == 0 &&
		       __atomic_load_n(&deliveries[0], __ATOMIC_RELAXED) < WORKERS - 1)
			dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	}
	return error != 0 ? error : close_as(&user);
}

static void all_waiters_receive_a_borrowers_items(void **state)
{
	(void)state;
	run(WORKERS, serve_or_wait, NULL);
	assert_int_equal(deliveries[0], WORKERS - 1);
}

/* A client that caches the lock (DMONITOR_LEND) re-enters it without contacting the server.
 * bounded_buffer_length() must still ask the server whether the client owns the lock. */
static void the_length_is_that_of_the_server(void **state)
{
	struct user user;
	enum { CALLS = 1000 };
	size_t length;

	(void)state;
	assert_int_equal(open_as(&user, DMONITOR_LEND | DMONITOR_ASYNC_EXIT, 3), 0);
	assert_int_equal(bounded_buffer_put(user.buffer, "1", 1), 0);
	const long enters = live_received("ENTER"), checks = live_received("CHECK");

	for (int i = 0; i < CALLS; i++) {
		assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
		assert_int_equal(length, 1);
	}
	/* Whenever the loan has ended in between, a call sends an ENTER. */
	const long reentries = CALLS - (live_received("ENTER") - enters);

	assert_true(reentries > 0);
	assert_in_range(live_received("CHECK") - checks, reentries, CALLS);
	assert_int_equal(close_as(&user), 0);
}

static int start(void **state)
{
	deliveries = mmap(NULL, PRODUCERS * ITEMS * sizeof(*deliveries), PROT_READ | PROT_WRITE,
	                  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (deliveries == MAP_FAILED)
		return errno;
	live_start(*state);
	return 0;
}

static int stop(void **state)
{
	(void)state;
	live_stop();
	return munmap(deliveries, PRODUCERS * ITEMS * sizeof(*deliveries));
}

int main(void)
{
	static struct live_place memory = { .transport = "ipc",
		                            .storage = BOUNDED_BUFFER_SHARED_MEMORY };
	static struct live_place variables = { .transport = "tcp",
		                               .storage = BOUNDED_BUFFER_VARIABLES };
#define IN(place, test)                                                                            \
	{                                                                                          \
#test " in " #place, test, start, stop, &(place)                                   \
	}
	const struct CMUnitTest tests[] = {
		IN(memory, each_item_is_delivered_once_with_mixed_lending),
		IN(variables, each_item_is_delivered_once_with_mixed_lending),
		IN(memory, the_length_is_that_of_the_server),
		IN(memory, all_waiters_receive_a_borrowers_items),
		IN(variables, all_waiters_receive_a_borrowers_items),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
