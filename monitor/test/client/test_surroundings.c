/* test_surroundings.c: what a program does around the library leaves it alone: a memory of its own
 * for cJSON, threads that it cancels, options of the length that they had when it was built. */
#include <errno.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cjson/cJSON.h>
#include <cmocka.h>

#include "monitor/test/support/live.h"

/* ----- Memory of the program's own for cJSON ----- */

enum { HEADER_BYTES = 64 };

/* What free(3) does not know. */
static void *allocate_apart(size_t size_bytes)
{
	char *block = malloc(size_bytes + HEADER_BYTES);

	return block == NULL ? NULL : block + HEADER_BYTES;
}

static void free_apart(void *block)
{
	if (block != NULL)
		free((char *)block - HEADER_BYTES);
}

static void use_a_monitor(const char *endpoint, int64_t poll_interval_ms)
{
	const struct dmonitor_options options = { .poll_interval_ms = poll_interval_ms };
	dmonitor_session *session = live_connect(endpoint, &options);
	dmonitor *monitor = live_open(session, "m", 0);

	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "v", "value", 5), 0);
	assert_int_equal(dmonitor_wait_for(monitor, "c", 1), ETIMEDOUT);
	/* The program may change its mind in between. */
	cJSON_InitHooks(NULL);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void the_hooks_of_cjson_are_the_programs(void **state)
{
	cJSON_Hooks hooks = { .malloc_fn = allocate_apart, .free_fn = free_apart };

	for (int64_t poll_interval_ms = 0; poll_interval_ms < 2; poll_interval_ms++) {
		cJSON_InitHooks(&hooks);
		use_a_monitor(*state, poll_interval_ms);
	}
}

/* ----- Threads that are cancelled ----- */

struct worker {
	dmonitor *monitor;
	bool waits; /* on a condition, else for the monitor */
	int result;
};

static void *stay_in_a_call(void *argument)
{
	struct worker *worker = argument;

	worker->result =
	    worker->waits ? dmonitor_wait(worker->monitor, "c") : dmonitor_enter(worker->monitor);
	pthread_testcancel();
	return NULL;
}

/* A thread is cancelled while its call waits for what ${other}, which is inside, gives. */
static void cancel_in_a_call(const char *endpoint, struct worker *worker, dmonitor *other)
{
	pthread_t thread;
	void *ended;

	worker->result = -1;
	if (worker->waits) {
		assert_int_equal(dmonitor_exit(other), 0);
		assert_int_equal(dmonitor_enter(worker->monitor), 0);
	}
	assert_int_equal(pthread_create(&thread, NULL, stay_in_a_call, worker), 0);
	if (worker->waits)
		live_await_waiters(endpoint, "m", 1);
	else
		live_await_line(endpoint, "m", 1);
	assert_int_equal(pthread_cancel(thread), 0);
	if (worker->waits)
		assert_int_equal(dmonitor_enter(other), 0);
	assert_int_equal(dmonitor_signal(other, "c"), 0);
	assert_int_equal(dmonitor_exit(other), 0);
	assert_int_equal(pthread_join(thread, &ended), 0);
	assert_ptr_equal(ended, PTHREAD_CANCELED);
	/* The call went on to its end, and the session is as it leaves it. */
	assert_int_equal(worker->result, 0);
	assert_true(dmonitor_entered(worker->monitor));
	assert_int_equal(dmonitor_exit(worker->monitor), 0);
	assert_int_equal(dmonitor_enter(other), 0);
}

static void a_cancelled_thread_ends_after_its_call(void **state)
{
	for (int64_t poll_interval_ms = 0; poll_interval_ms < 2; poll_interval_ms++) {
		const struct dmonitor_options options = { .poll_interval_ms = poll_interval_ms };
		dmonitor_session *session = live_connect(*state, &options);
		dmonitor_session *others = live_connect(*state, NULL);
		dmonitor *other = live_open(others, "m", 0);
		struct worker worker = { .monitor = live_open(session, "m", 0) };

		assert_int_equal(dmonitor_enter(other), 0);
		cancel_in_a_call(*state, &worker, other);
		worker.waits = true;
		cancel_in_a_call(*state, &worker, other);
		assert_int_equal(dmonitor_disconnect(&others), 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

/* ----- Options of another length ----- */

/* The options of the first release, whose programs tell no length. */
struct released_options {
	const char *process_id;
	const char *label;
	int64_t connect_timeout_ms;
	int64_t lease_ms;
	int64_t poll_interval_ms;
	unsigned flags;
	const char *history_path;
};

_Static_assert(DMONITOR_RECURSIVE == 1 && DMONITOR_ASYNC_EXIT == 2 && DMONITOR_INTERRUPTIBLE == 4,
               "released programs have these numbers in them");

/* A copy of ${bytes} behind which nothing can be read. */
static void *at_the_end_of_memory(const void *bytes, size_t size_bytes)
{
	const size_t page_bytes = (size_t)sysconf(_SC_PAGESIZE);
	char *pages =
	    mmap(NULL, 2 * page_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	assert_ptr_not_equal(pages, MAP_FAILED);
	assert_int_equal(mprotect(pages + page_bytes, page_bytes, PROT_NONE), 0);
	return memcpy(pages + page_bytes - size_bytes, bytes, size_bytes);
}

/* The library's own function, which programs of the first release call. */
static int (*volatile connect_released)(const char *, const struct dmonitor_options *,
                                        dmonitor_session **) = dmonitor_connect;

/* What a program does whose options are ${size_bytes} long. */
static int connect_with(const char *endpoint, const void *options, size_t size_bytes,
                        dmonitor_session **session)
{
	dmonitor_options_size_(options, size_bytes);
	return connect_released(endpoint, options, session);
}

static void options_may_be_those_of_another_header(void **state)
{
	const struct released_options released = { .process_id = "released", .lease_ms = 1 };
	const size_t cut_bytes = offsetof(struct released_options, lease_ms);
	struct {
		struct dmonitor_options known;
		int64_t unknown;
	} newer = { .known = { .lease_ms = 1000 } };
	dmonitor_session *session;

	/* All of it is read, and nothing behind it. */
	assert_int_equal(
	    connect_released(*state, at_the_end_of_memory(&released, sizeof(released)), &session),
	    EINVAL);
	assert_non_null(strstr(dmonitor_error(NULL), "lease_ms"));
	assert_int_equal(
	    connect_with(*state, at_the_end_of_memory(&released, cut_bytes), cut_bytes, &session),
	    0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	/* A field that this library does not know is good as long as it asks for nothing. */
	assert_int_equal(connect_with(*state, &newer, sizeof(newer), &session), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	newer.unknown = 1;
	assert_int_equal(connect_with(*state, &newer, sizeof(newer), &session), EINVAL);
	assert_non_null(strstr(dmonitor_error(NULL), "option"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_hooks_of_cjson_are_the_programs),
		cmocka_unit_test(a_cancelled_thread_ends_after_its_call),
		cmocka_unit_test(options_may_be_those_of_another_header),
	};

	return cmocka_run_group_tests(tests, live_start_tcp, live_stop);
}
