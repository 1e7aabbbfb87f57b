/* test_calls.c: the buffer's error messages, and calls in a cancelled thread. */
#include <errno.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "buffer/test/support/live.h"

/* Assert that ${result} is ${expected}, and that the error message contains ${words}. */
static void explained(const dmonitor_session *session, int result, int expected, const char *words)
{
	const char *text = dmonitor_error(session);

	assert_int_equal(result, expected);
	if (strstr(text, words) == NULL)
		fail_msg("\"%s\" says nothing of \"%s\"", text, words);
}

static void any_text_names_a_buffer(void **state)
{
	dmonitor_session *session = live_connect();
	char text[300];
	bounded_buffer *buffer, *other;

	(void)state;
	snprintf(text, sizeof(text), "my%290s", "jobs");
	buffer = live_open(session, text, 2, 8);
	assert_int_equal(bounded_buffer_open(session, "my_jobs@@9fed349a8c11ba043b3a61c775caddea",
	                                     3, 8, live_storage(), &other),
	                 EEXIST);
	assert_int_equal(bounded_buffer_open_queue(session, text, 0, 0, 0, &other), EEXIST);
	if (live_storage() == BOUNDED_BUFFER_SHARED_MEMORY)
		assert_int_equal(bounded_buffer_remove(dmonitor_server_id(session), text), 0);
	assert_int_equal(bounded_buffer_close(&buffer), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void refused_opens_are_explained(void **state)
{
	const enum bounded_buffer_storage here = live_storage();
	const enum bounded_buffer_storage elsewhere = here == BOUNDED_BUFFER_VARIABLES
	                                                  ? BOUNDED_BUFFER_SHARED_MEMORY
	                                                  : BOUNDED_BUFFER_VARIABLES;
	dmonitor_session *session = live_connect();
	bounded_buffer *queue = live_open(session, "queue", 2, 8), *other;

	(void)state;
	explained(NULL, bounded_buffer_open(NULL, "queue", 2, 8, here, &other), EINVAL, "session");
	explained(session, bounded_buffer_open(session, NULL, 2, 8, here, &other), EINVAL, "name");
	explained(session, bounded_buffer_open(session, "", 2, 8, here, &other), EINVAL, "empty");
	explained(session, bounded_buffer_open(session, "queue", 0, 8, here, &other), EINVAL,
	          "capacity 0 or item size 8: expected 1 to");
	explained(session, bounded_buffer_open(session, "queue", 2, 8, 7, &other), ENOTSUP, "7");
	explained(session, bounded_buffer_open(session, "queue", 3, 8, here, &other), EEXIST,
	          "different capacity");
	explained(session, bounded_buffer_open(session, "queue", 2, 8, elsewhere, &other), EEXIST,
	          "different storage type");
	explained(session,
	          bounded_buffer_open(session, "large", BOUNDED_BUFFER_CAPACITY_MAX, 8,
	                              BOUNDED_BUFFER_VARIABLES, &other),
	          ENOSPC, "at most 16383 items of 8 bytes");
	explained(NULL, bounded_buffer_remove("no server", "queue"), ENOENT, "queue");
	assert_int_equal(bounded_buffer_discard(queue), 0);
	assert_int_equal(bounded_buffer_close(&queue), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Opening any buffer looks for its name in /dev/shm, so it needs a free file descriptor even if the
 * items are stored elsewhere. */
static void missing_descriptors_are_explained(void **state)
{
	dmonitor_session *session = live_connect();
	const int next = dup(STDERR_FILENO);
	struct rlimit limit, none;
	bounded_buffer *queue;
	int result;

	(void)state;
	close(next);
	getrlimit(RLIMIT_NOFILE, &limit);
	none = limit;
	none.rlim_cur = (rlim_t)next;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	result = bounded_buffer_open(session, "queue", 2, 8, live_storage(), &queue);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
	explained(session, result, EMFILE, "storage of buffer queue: Too many open files");
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void another_users_buffer_is_explained(void **state)
{
	dmonitor_session *session, *others;
	bounded_buffer *queue, *other;
	int result;

	(void)state;
	if (geteuid() != 0)
		skip();
	session = live_connect();
	others = live_connect();
	queue = live_open(session, "queue", 2, 8);
	assert_int_equal(seteuid(65534), 0);
	result = bounded_buffer_open(others, "queue", 2, 8, live_storage(), &other);
	assert_int_equal(seteuid(0), 0);
	explained(others, result, EACCES, "another user's");
	assert_int_equal(bounded_buffer_close(&queue), 0);
	assert_int_equal(dmonitor_disconnect(&others), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void invalid_stored_data_is_explained(void **state)
{
	dmonitor_session *session = live_connect();
	bounded_buffer *queue;
	dmonitor *monitor;

	(void)state;
	assert_int_equal(dmonitor_open(session, "queue", 0, &monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "buffer", "mine", 4), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
	explained(session, bounded_buffer_open(session, "queue", 2, 8, live_storage(), &queue),
	          EPROTO, "queue is not a valid buffer");
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void refused_items_are_explained(void **state)
{
	dmonitor_session *session = live_connect();
	bounded_buffer *queue = live_open(session, "queue", 1, 8);
	char item[8];
	size_t size_bytes;

	(void)state;
	explained(NULL, bounded_buffer_put(NULL, "item", 4), EINVAL, "buffer argument is NULL");
	explained(session, bounded_buffer_put(queue, NULL, 4), EINVAL, "NULL");
	explained(session, bounded_buffer_put(queue, "long item", 9), EMSGSIZE, "9 bytes");
	explained(session, bounded_buffer_get_for(queue, item, 8, &size_bytes, 0), ETIMEDOUT,
	          "timed out: buffer queue is still empty");
	assert_int_equal(bounded_buffer_put(queue, "item", 4), 0);
	explained(session, bounded_buffer_put_for(queue, "item", 4, 1), ETIMEDOUT,
	          "timed out: buffer queue is still full");
	explained(session, bounded_buffer_get(queue, item, 3, &size_bytes), EMSGSIZE, "room");
	assert_int_equal(bounded_buffer_discard(queue), 0);
	if (live_storage() == BOUNDED_BUFFER_VARIABLES)
		explained(session, bounded_buffer_put(queue, "item", 4), ENOENT, "discarded");
	assert_int_equal(bounded_buffer_close(&queue), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Use a buffer while a cancellation of this thread is pending. */
static void *use_when_cancelled(void *session)
{
	static int failures;
	bounded_buffer *queue = NULL;
	size_t length = 0;

	failures = -1;
	pthread_cancel(pthread_self());
	failures = bounded_buffer_open(session, "queue", 1, 8, live_storage(), &queue) != 0;
	failures += bounded_buffer_put(queue, "item", 4) != 0;
	failures += bounded_buffer_length(queue, &length) != 0 || length != 1;
	failures += bounded_buffer_discard(queue) != 0;
	failures += bounded_buffer_close(&queue) != 0;
	failures += bounded_buffer_remove(dmonitor_server_id(session), "queue") != ENOENT;
	return &failures;
}

static void a_cancelled_thread_ends_after_its_call(void **state)
{
	dmonitor_session *session = live_connect();
	pthread_t thread;
	void *failures;

	(void)state;
	assert_int_equal(pthread_create(&thread, NULL, use_when_cancelled, session), 0);
	assert_int_equal(pthread_join(thread, &failures), 0);
	assert_ptr_not_equal(failures, PTHREAD_CANCELED);
	assert_int_equal(*(int *)failures, 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static int set_up(void **state)
{
	live_start(*state);
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	live_stop();
	return 0;
}

#define TEST(function, place)                                                                      \
	{                                                                                          \
#function " " #place, function, set_up, tear_down, &(place)                        \
	}

static struct live_place memory = { "ipc", BOUNDED_BUFFER_SHARED_MEMORY, NULL };
static struct live_place variables = { "ipc", BOUNDED_BUFFER_VARIABLES, NULL };

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(any_text_names_a_buffer, memory),
		TEST(any_text_names_a_buffer, variables),
		TEST(refused_opens_are_explained, memory),
		TEST(refused_opens_are_explained, variables),
		TEST(missing_descriptors_are_explained, memory),
		TEST(missing_descriptors_are_explained, variables),
		TEST(another_users_buffer_is_explained, memory),
		TEST(invalid_stored_data_is_explained, variables),
		TEST(refused_items_are_explained, memory),
		TEST(refused_items_are_explained, variables),
		TEST(a_cancelled_thread_ends_after_its_call, memory),
		TEST(a_cancelled_thread_ends_after_its_call, variables),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
