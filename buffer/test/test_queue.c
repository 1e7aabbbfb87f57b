/* test_queue.c: the guarantees of bounded_buffer.h for queues and batches, with a real server. */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/test/support/failing_malloc.h"
#include "buffer/test/support/live.h"

#define OK(call) assert_int_equal(call, 0)
#define FAILS(call, error, text)                                                                   \
	do {                                                                                       \
		assert_int_equal(call, error);                                                     \
		assert_non_null(strstr(dmonitor_error(session), text));                            \
	} while (0)

enum { MANY = 11000, MIB = 1 << 20 };

static dmonitor_session *session;
/* named "q": capacity 3, items up to 8 bytes, at most 2 deliveries */
static bounded_buffer *queue;
static struct bounded_buffer_item items[MANY];
static size_t count;

static int start(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE,
		                                  .lease_ms = 60000 };

	(void)state;
	live_start(&(struct live_place){ .transport = "tcp" });
	OK(dmonitor_connect(live_endpoint(), &options, &session));
	return bounded_buffer_open_queue(session, "q", 3, 8, 2, &queue);
}

static int stop(void **state)
{
	(void)state;
	OK(bounded_buffer_close(&queue));
	OK(dmonitor_disconnect(&session));
	live_stop();
	return 0;
}

static void reopen_unbounded(void)
{
	OK(bounded_buffer_close(&queue));
	OK(bounded_buffer_open_queue(session, "q", 0, 0, 1, &queue));
}

/* Put one item for each of the ${letters}, without waiting. */
static int put(bounded_buffer *buffer, const char *letters)
{
	for (size_t i = 0; letters[i] != '\0'; i++)
		items[i] = (struct bounded_buffer_item){ .bytes = &letters[i], .size_bytes = 1 };
	return bounded_buffer_put_many(buffer, items, strlen(letters), 0, &count);
}

static void expect_items(const char *letters)
{
	assert_int_equal(count, strlen(letters));
	for (size_t i = 0; i < count; i++) {
		assert_int_equal(items[i].size_bytes, 1);
		assert_memory_equal(items[i].bytes, &letters[i], 1);
	}
}

static void reserve(const char *letters, unsigned flags, uint64_t deliveries)
{
	OK(bounded_buffer_reserve(queue, items, strlen(letters), flags, 20000, &count));
	expect_items(letters);
	assert_int_equal(items[0].deliveries, deliveries);
}

static size_t length(void)
{
	size_t found;

	OK(bounded_buffer_length(queue, &found));
	return found;
}

static void batches_work_in_every_storage(void **state)
{
	(void)state;
	for (enum bounded_buffer_storage storage = 0; storage <= BOUNDED_BUFFER_SERVER; storage++) {
		bounded_buffer *buffer;

		OK(bounded_buffer_open(session, "b", 3, 8, storage, &buffer));
		FAILS(put(buffer, "abcde"), ETIMEDOUT, "still full");
		assert_int_equal(count, 3);
		OK(bounded_buffer_get_many(buffer, items, 2, -1, &count));
		expect_items("ab");
		assert_true(items[0].token < items[1].token);
		assert_int_equal(bounded_buffer_token(buffer), items[1].token);
		OK(bounded_buffer_get_many(buffer, items, MANY, -1, &count));
		expect_items("c");
		items[1] = (struct bounded_buffer_item){ .bytes = "too large", .size_bytes = 9 };
		FAILS(bounded_buffer_put_many(buffer, items, 2, -1, NULL), EMSGSIZE, "9 bytes");
		FAILS(bounded_buffer_get_many(buffer, items, 2, 1, &count), ETIMEDOUT,
		      "still empty");
		assert_int_equal(count, 0);
		assert_int_equal(bounded_buffer_join(buffer, -1),
		                 storage == BOUNDED_BUFFER_SERVER ? 0 : ENOTSUP);
		OK(bounded_buffer_discard(buffer));
		OK(bounded_buffer_close(&buffer));
	}
}

static void a_name_has_one_storage(void **state)
{
	bounded_buffer *buffer, *other;

	(void)state;
	for (enum bounded_buffer_storage storage = 0; storage < BOUNDED_BUFFER_SERVER; storage++) {
		FAILS(bounded_buffer_open(session, "q", 3, 8, storage, &other), EEXIST, "(server)");
		OK(bounded_buffer_open(session, "b", 3, 8, storage, &buffer));
		FAILS(bounded_buffer_open(session, "b", 3, 8, BOUNDED_BUFFER_SERVER, &other),
		      EEXIST, "different storage");
		OK(bounded_buffer_discard(buffer));
		OK(bounded_buffer_close(&buffer));
	}
}

static const unsigned modes[] = { 0, DMONITOR_ASYNC_EXIT, DMONITOR_LEND | DMONITOR_ASYNC_EXIT };

static void a_queue_sees_a_buffer_in_variables_without_entering(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(modes) / sizeof(modes[0]); i++) {
		const struct dmonitor_options options = { .flags = modes[i] };
		bounded_buffer *buffer, *other;
		dmonitor_session *owner;
		dmonitor *monitor;

		OK(dmonitor_connect(live_endpoint(), &options, &owner));
		OK(bounded_buffer_open(owner, "b", 3, 8, BOUNDED_BUFFER_VARIABLES, &buffer));
		assert_int_equal(bounded_buffer_open_queue(owner, "b", 0, 0, 0, &other), EEXIST);
		OK(dmonitor_open(owner, "b", 0, &monitor));
		OK(dmonitor_enter(monitor));
		FAILS(bounded_buffer_open_queue(session, "b", 0, 0, 0, &other), EEXIST,
		      "(variables)");
		OK(dmonitor_exit(monitor));
		OK(bounded_buffer_discard(buffer));
		OK(bounded_buffer_close(&buffer));
		OK(dmonitor_close(&monitor));
		OK(dmonitor_disconnect(&owner));
	}
}

/* Opening the queue "q" checks whether the monitor "q" stores a buffer, whose header would be in
 * the variable "buffer". Here the monitor is an ordinary lock, and that variable has the wrong size
 * for a header. The open must succeed without taking the lock or disturbing its owner. */
static void an_open_leaves_a_lock_of_the_same_name_alone(void **state)
{
	static const char value[5000];
	static const size_t sizes[] = { 1, 25, sizeof(value) };
	dmonitor_session *sessions[] = { session, live_connect() };

	(void)state;
	for (size_t i = 0; i < sizeof(modes) / sizeof(modes[0]); i++) {
		bounded_buffer *other;
		dmonitor *lock;
		long enters;

		OK(dmonitor_open(session, "q", modes[i], &lock));
		OK(dmonitor_enter(lock));
		OK(dmonitor_set(lock, "buffer", value, sizes[i]));
		assert_int_equal(dmonitor_wait_for(lock, "never", 0), ETIMEDOUT);
		enters = live_received("ENTER");
		for (size_t opener = 0; opener < 2; opener++) {
			OK(bounded_buffer_open_queue(sessions[opener], "q", 0, 0, 0, &other));
			OK(bounded_buffer_close(&other));
		}
		assert_int_equal(live_received("ENTER"), enters);
		assert_int_equal(live_sent("recall"), 0);
		OK(dmonitor_check(lock));
		OK(dmonitor_close(&lock));
	}
	OK(dmonitor_disconnect(&sessions[1]));
}

static void each_call_is_one_round_trip(void **state)
{
	const long received = live_received(NULL), sent = live_sent(NULL);
	struct bounded_buffer_watch watch = { .begun = 0 };

	(void)state;
	bounded_buffer_watch(queue, &watch);
	OK(bounded_buffer_put(queue, NULL, 0));
	OK(put(queue, "ab"));
	OK(bounded_buffer_get(queue, NULL, 0, &count));
	reserve("a", BOUNDED_BUFFER_ACK_PREVIOUS, 1);
	reserve("b", BOUNDED_BUFFER_ACK_PREVIOUS, 1);
	assert_int_equal(
	    bounded_buffer_reserve(queue, items, 1, BOUNDED_BUFFER_ACK_PREVIOUS, 0, &count),
	    ETIMEDOUT);
	OK(bounded_buffer_join(queue, 0));
	assert_int_equal(live_received(NULL) - received, 7);
	assert_int_equal(live_sent(NULL) - sent, 7);
	assert_true(watch.begun == 5 && watch.moved == 5 && watch.token == items[0].token);
	OK(bounded_buffer_close(&queue));
}

static void an_item_fails_at_its_limit_and_can_be_retried(void **state)
{
	uint64_t id;

	(void)state;
	OK(put(queue, "ab"));
	id = items[1].id;
	reserve("ab", 0, 1);
	OK(bounded_buffer_unget(queue));
	for (uint64_t delivery = 1; delivery <= 2; delivery++) {
		FAILS(bounded_buffer_join(queue, 1), ETIMEDOUT, "unfinished");
		reserve("ab", 0, delivery);
		assert_int_equal(items[1].id, id);
		FAILS(bounded_buffer_join(queue, -1), EDEADLK, "reserved items");
		OK(bounded_buffer_release(queue, items, 2));
	}
	FAILS(bounded_buffer_ack(queue, items, 2), EPERM, "no reservation for 2");
	FAILS(bounded_buffer_join(queue, 0), ENOTEMPTY, "2 failed items");
	OK(bounded_buffer_retry(queue, id, &count));
	assert_int_equal(count, 1);
	reserve("b", 0, 1);
	items[1] = items[0];
	reserve("a", BOUNDED_BUFFER_FAILED, 2);
	OK(bounded_buffer_ack(queue, items, 2));
	FAILS(bounded_buffer_reserve(queue, items, 1, BOUNDED_BUFFER_FAILED, -1, &count), ETIMEDOUT,
	      "no failed");
	OK(bounded_buffer_join(queue, 0));
}

static void a_killed_consumer_returns_only_reserved_items(void **state)
{
	pid_t child;
	int status;

	(void)state;
	OK(put(queue, "ab"));
	child = fork();
	if (child == 0) {
		if (bounded_buffer_put(queue, "x", 1) == EINVAL &&
		    bounded_buffer_close(&queue) == 0 &&
		    bounded_buffer_open_queue(live_connect(), "q", 0, 0, 0, &queue) == 0 &&
		    bounded_buffer_reserve(queue, items, 1, 0, -1, &count) == 0 &&
		    bounded_buffer_get_many(queue, items, 1, -1, &count) == 0)
			raise(SIGKILL);
		_exit(1);
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	assert_true(WIFSIGNALED(status));
	reserve("a", 0, 2);
	assert_int_equal(length(), 0);
}

static void a_discard_affects_only_existing_handles(void **state)
{
	bounded_buffer *newer;

	(void)state;
	OK(put(queue, "ab"));
	reserve("a", 0, 1);
	OK(bounded_buffer_discard(queue));
	OK(bounded_buffer_open(session, "q", 3, 8, BOUNDED_BUFFER_SERVER, &newer));
	OK(bounded_buffer_release(queue, items, 1));
	FAILS(put(queue, "c"), ENOENT, "discarded");
	OK(bounded_buffer_join(newer, 0));
	OK(bounded_buffer_close(&newer));
}

static void long_batches_are_split(void **state)
{
	(void)state;
	reopen_unbounded();
	memset(items, 0, sizeof(items));
	OK(bounded_buffer_put_many(queue, items, MANY, -1, NULL));
	assert_int_equal(live_received("PUT"), 11);
	for (size_t taken = 0; taken < 10000; taken += count)
		OK(bounded_buffer_reserve(queue, items + taken, MANY - taken, 0, -1, &count));
	FAILS(bounded_buffer_reserve(queue, items, 1, 0, -1, &count), ENOSPC, "10000 reserved");
	OK(bounded_buffer_release(queue, items, 10000));
	OK(bounded_buffer_retry(queue, 0, &count));
	assert_int_equal(count, 10000);
	assert_int_equal(length(), MANY);
}

static void large_batches_are_split(void **state)
{
	static char bytes[MIB + 20];

	(void)state;
	reopen_unbounded();
	for (size_t i = 0; i < 20; i++) {
		bytes[i] = bytes[MIB + i] = (char)i;
		items[i] = (struct bounded_buffer_item){ .bytes = bytes + i, .size_bytes = MIB };
	}
	OK(bounded_buffer_put_many(queue, items, 20, -1, NULL));
	for (size_t i = 0; i < 20; i++) {
		OK(bounded_buffer_get_many(queue, items, 20, -1, &count));
		assert_true(count == 1 && items[0].size_bytes == MIB);
		OK(memcmp(items[0].bytes, bytes + i, MIB));
	}
	assert_int_equal(live_sent("error"), 0);
}

static void bad_arguments_are_explained(void **state)
{
	const struct dmonitor_options polling = { .poll_interval_ms = 1 };
	dmonitor_session *poller;
	bounded_buffer *other;

	(void)state;
	FAILS(bounded_buffer_open_queue(session, "q", 4, 0, 0, &other), EEXIST,
	      "capacity is 3, not 4");
	FAILS(bounded_buffer_open_queue(session, "", 0, 0, 0, &other), EINVAL, "queue name");
	FAILS(bounded_buffer_open_queue(session, "r", SIZE_MAX, 0, 0, &other), EINVAL, "capacity");
	FAILS(bounded_buffer_reserve(queue, items, 0, 0, 0, &count), EINVAL, "max_count");
	FAILS(bounded_buffer_reserve(queue, items, 1, 8, 0, &count), EINVAL, "flags 0x8");
	FAILS(bounded_buffer_ack(queue, NULL, 1), EINVAL, "NULL");
	OK(put(queue, "a"));
	FAILS(bounded_buffer_get(queue, NULL, 0, &count), EMSGSIZE, "room_bytes");
	reserve("a", 0, 1);
	OK(dmonitor_connect(live_endpoint(), &polling, &poller));
	assert_int_equal(bounded_buffer_open_queue(poller, "q", 0, 0, 0, &other), ENOTSUP);
	OK(dmonitor_disconnect(&poller));
}

static void delays_hold_items_back(void **state)
{
	const struct bounded_buffer_settings settings = { .max_bytes = 3 * (128 + 1),
		                                          .retry_delay_ms = 3600000 };
	struct bounded_buffer_item item = { .bytes = "a", .size_bytes = 1 };
	bounded_buffer *other;

	(void)state;
	OK(bounded_buffer_open_queue_with(session, "q", &settings, &other));
	OK(bounded_buffer_close(&other));
	FAILS(bounded_buffer_open_queue_with(
	          session, "q",
	          &(struct bounded_buffer_settings){ .retry_delay_ms = BOUNDED_BUFFER_NONE },
	          &other),
	      EEXIST, "3600000, not 0");
	FAILS(bounded_buffer_open_queue_with(
	          session, "q", &(struct bounded_buffer_settings){ .max_bytes = -2 }, &other),
	      EINVAL, "max_bytes -2");
	FAILS(bounded_buffer_put_delayed(queue, &item, 1, -1, -1, NULL), EINVAL, "delay of -1 ms");
	OK(bounded_buffer_put_delayed(queue, &item, 1, 1, 0, NULL));
	reserve("a", 0, 1);
	assert_int_equal(items[0].id, item.id);
	FAILS(bounded_buffer_release_delayed(queue, items, 1, INT64_MAX), EINVAL, "10^12");
	OK(bounded_buffer_release_delayed(queue, items, 1, 0));
	assert_int_equal(length(), 1);
	OK(bounded_buffer_get_many(queue, items, 1, 0, &count));
	OK(put(queue, "bc"));
	reserve("bc", 0, 1);
	OK(bounded_buffer_release(queue, items, 1));
	OK(bounded_buffer_release_delayed(queue, items + 1, 1, 1));
	reserve("c", 0, 2);
	OK(bounded_buffer_release(queue, items, 1));
	FAILS(put(queue, "de"), ENOSPC, "max_bytes of 387");
	assert_int_equal(count, 1);
	reserve("d", 0, 1);
	OK(bounded_buffer_ack(queue, items, 1));
	assert_int_equal(bounded_buffer_join(queue, 0), ETIMEDOUT);
}

static void ignore(int signal_number)
{
	(void)signal_number;
}

static void a_signal_ends_a_wait_and_moves_nothing(void **state)
{
	const struct itimerval often = { { 0, 20000 }, { 0, 20000 } },
	                       never = { { 0, 0 }, { 0, 0 } };
	int error;

	(void)state;
	OK(put(queue, "abc"));
	OK(sigaction(SIGALRM, &(struct sigaction){ .sa_handler = ignore }, NULL));
	OK(setitimer(ITIMER_REAL, &often, NULL));
	error = bounded_buffer_put(queue, "d", 1);
	OK(setitimer(ITIMER_REAL, &never, NULL));
	FAILS(error, EINTR, "interrupted");
	reserve("abc", 0, 1);
	assert_int_equal(length(), 0);
}

/* Only one allocation fails, so a call that returns ENOMEM succeeds when it is repeated. */
#define DESPITE_ENOMEM(call)                                                                       \
	do {                                                                                       \
		const int error = (call);                                                          \
		OK(error == ENOMEM ? (call) : error);                                              \
	} while (0)

static void a_failed_allocation_moves_nothing(void **state)
{
	bool failed = true;

	(void)state;
	for (int nth = 0; failed; nth++) {
		bounded_buffer *other;

		until_failure = nth;
		DESPITE_ENOMEM(bounded_buffer_open_queue(session, "q", 0, 0, 0, &other));
		DESPITE_ENOMEM(put(other, "ab"));
		DESPITE_ENOMEM(bounded_buffer_get_many(other, items, 1, -1, &count));
		expect_items("a");
		DESPITE_ENOMEM(bounded_buffer_reserve(other, items, 3, 0, -1, &count));
		expect_items("b");
		DESPITE_ENOMEM(bounded_buffer_ack(other, items, 1));
		failed = until_failure < 0;
		until_failure = -1;
		OK(bounded_buffer_close(&other));
		OK(bounded_buffer_join(queue, 0));
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(batches_work_in_every_storage),
		TEST(a_name_has_one_storage),
		TEST(a_queue_sees_a_buffer_in_variables_without_entering),
		TEST(an_open_leaves_a_lock_of_the_same_name_alone),
		TEST(each_call_is_one_round_trip),
		TEST(an_item_fails_at_its_limit_and_can_be_retried),
		TEST(a_killed_consumer_returns_only_reserved_items),
		TEST(a_discard_affects_only_existing_handles),
		TEST(long_batches_are_split),
		TEST(large_batches_are_split),
		TEST(bad_arguments_are_explained),
		TEST(delays_hold_items_back),
		TEST(a_signal_ends_a_wait_and_moves_nothing),
		TEST(a_failed_allocation_moves_nothing),
	};

	return cmocka_run_group_tests_name("queue", tests, NULL, NULL);
}
