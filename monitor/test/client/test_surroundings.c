/* test_surroundings.c: the library works in programs that set their own cJSON allocator, cancel
 * threads, or were compiled with a struct dmonitor_options of another size. */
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

/* ----- A custom allocator for cJSON ----- */

enum { HEADER_BYTES = 64 };

/* Return an offset pointer, which would make a plain free(3) fail. */
static void *custom_malloc(size_t size_bytes)
{
	char *block = malloc(size_bytes + HEADER_BYTES);

	return block == NULL ? NULL : block + HEADER_BYTES;
}

static void custom_free(void *block)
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
	/* A program may change the allocator between two calls. */
	cJSON_InitHooks(NULL);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void a_program_may_set_cjson_hooks(void **state)
{
	cJSON_Hooks hooks = { .malloc_fn = custom_malloc, .free_fn = custom_free };

	for (int64_t poll_interval_ms = 0; poll_interval_ms < 2; poll_interval_ms++) {
		cJSON_InitHooks(&hooks);
		use_a_monitor(*state, poll_interval_ms);
	}
}

/* ----- Threads that are cancelled ----- */

struct worker {
	dmonitor *monitor;
	bool waits; /* call dmonitor_wait() instead of dmonitor_enter() */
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

/* Cancel a thread that is blocked in a call, then let ${other}, the monitor's owner, unblock it. */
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
	/* The call has completed despite the cancellation, and the session is still usable. */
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

/* ----- Option structs of other sizes ----- */

/* struct dmonitor_options of the first release, whose programs do not pass its size. */
struct released_options {
	const char *process_id;
	const char *label;
	int64_t connect_timeout_ms;
	int64_t lease_ms;
	int64_t poll_interval_ms;
	unsigned flags;
	const char *history_path;
};

static_assert(DMONITOR_RECURSIVE == 1 && DMONITOR_ASYNC_EXIT == 2 && DMONITOR_INTERRUPTIBLE == 4,
              "released programs have these numbers in them");

/* Copy ${bytes} to just before an unreadable page, so that reading past their end crashes. */
static void *before_guard_page(const void *bytes, size_t size_bytes)
{
	const size_t page_bytes = (size_t)sysconf(_SC_PAGESIZE);
	char *pages =
	    mmap(NULL, 2 * page_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	assert_ptr_not_equal(pages, MAP_FAILED);
	assert_int_equal(mprotect(pages + page_bytes, page_bytes, PROT_NONE), 0);
	return memcpy(pages + page_bytes - size_bytes, bytes, size_bytes);
}

/* This pointer bypasses the header's inline wrapper, which passes the size of the options. Programs
 * of the first release had no such wrapper. */
static int (*volatile connect_released)(const char *, const struct dmonitor_options *,
                                        dmonitor_session **) = dmonitor_connect;

/* Connect like a program whose struct dmonitor_options has ${size_bytes}. */
static int connect_with(const char *endpoint, const void *options, size_t size_bytes,
                        dmonitor_session **session)
{
	dmonitor_options_size_(options, size_bytes);
	return connect_released(endpoint, options, session);
}

static void options_may_come_from_another_release(void **state)
{
	const struct released_options released = { .process_id = "released", .lease_ms = 1 };
	const size_t cut_bytes = offsetof(struct released_options, lease_ms);
	struct {
		struct dmonitor_options known;
		int64_t unknown;
	} newer = { .known = { .lease_ms = 1000 } };
	dmonitor_session *session;

	/* The library reads the whole struct, and nothing beyond it. */
	assert_int_equal(
	    connect_released(*state, before_guard_page(&released, sizeof(released)), &session),
	    EINVAL);
	assert_non_null(strstr(dmonitor_error(NULL), "lease_ms"));
	assert_int_equal(
	    connect_with(*state, before_guard_page(&released, cut_bytes), cut_bytes, &session), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	/* The library accepts an unknown field only if it is zero. */
	assert_int_equal(connect_with(*state, &newer, sizeof(newer), &session), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	newer.unknown = 1;
	assert_int_equal(connect_with(*state, &newer, sizeof(newer), &session), EINVAL);
	assert_non_null(strstr(dmonitor_error(NULL), "option"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_program_may_set_cjson_hooks),
		cmocka_unit_test(a_cancelled_thread_ends_after_its_call),
		cmocka_unit_test(options_may_come_from_another_release),
	};

	return cmocka_run_group_tests(tests, live_start_tcp, live_stop);
}
