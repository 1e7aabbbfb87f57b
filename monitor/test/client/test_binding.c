/* test_binding.c: the functions of dmonitor_binding.h, with a real server. */
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "buffer/bounded_buffer.h"
#include "monitor/client/client.h"
#include "monitor/base/clock.h"
#include "monitor/dmonitor_binding.h"
#include "monitor/test/support/failing_malloc.h"
#include "monitor/test/support/variables.h"

#define OK(call) assert_int_equal(call, 0)

enum { TIMEOUT_MS = 10000, LENT = DMONITOR_LEND | DMONITOR_ASYNC_EXIT };

static dmonitor_session *session, *other;
static int event;

static int start(void **state)
{
	static const char *const arguments[] = {
		"--tenure-us", "1000000", "--max-all-variable-bytes", "4000", "--max-conditions",
		"1",           NULL
	};

	event = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	dmonitor_interrupt_on(event);
	return live_start_with(state, arguments);
}

static int stop(void **state)
{
	until_failure = -1;
	dmonitor_interrupt_on(-1);
	close(event);
	dmonitor_disconnect(&session);
	dmonitor_disconnect(&other);
	return live_stop(state);
}

/* Replace the session with a new one that holds the monitor "m". */
static dmonitor *hold(const char *endpoint, const struct dmonitor_options *options, unsigned flags)
{
	dmonitor *monitor;

	OK(dmonitor_disconnect(&session));
	session = live_connect(endpoint, options);
	monitor = live_open(session, "m", flags);
	enters(monitor);
	return monitor;
}

static void rollback_needs_ownership_but_no_message(void **state)
{
	const struct dmonitor_options brief = { .lease_ms = 1000 };
	dmonitor *monitor = hold(*state, NULL, 0);
	const int64_t before = live_received(*state, NULL);

	sets(monitor, "a", "1");
	OK(dmonitor_savepoint(monitor, UINT_MAX));
	OK(dmonitor_rollback(monitor));
	assert_int_equal(live_received(*state, NULL), before);
	exits(monitor);
	assert_int_equal(dmonitor_rollback(NULL), EINVAL);
	assert_int_equal(dmonitor_rollback(monitor), EPERM);
	assert_int_equal(dmonitor_savepoint(monitor, 0), EPERM);
	assert_int_equal(dmonitor_rollback_to(monitor, 0), EPERM);
	monitor = hold(*state, &brief, 0);
	sets(monitor, "a", "1");
	OK(dmonitor_savepoint(monitor, 0));
	live_kill_server();
	assert_int_equal(dmonitor_wait(monitor, "c"), ESTALE);
	assert_int_equal(dmonitor_rollback(monitor), ESTALE);
}

enum { VARIABLES = 4, LEVELS = 3 };
static const char *const names[VARIABLES] = { "a", "b", "c", "d" };

struct model {
	struct {
		const char *of[VARIABLES];
	} now, committed, saved[LEVELS];
	unsigned levels; /* a bit for each savepoint that exists */
};

static void random_step(dmonitor *monitor, struct model *model, unsigned *seed)
{
	const int action = rand_r(seed) % 24, variable = rand_r(seed) % VARIABLES;
	const unsigned level = (unsigned)rand_r(seed) % LEVELS, bit = 1U << level;

	if (action < 8) {
		model->now.of[variable] = &"1234567"[action];
		sets(monitor, names[variable], model->now.of[variable]);
	} else if (action < 11) {
		model->now.of[variable] = NULL;
		OK(dmonitor_unset(monitor, names[variable]));
	} else if (action < 16) {
		OK(dmonitor_savepoint(monitor, level));
		model->saved[level] = model->now;
		model->levels = (model->levels & (bit - 1)) | bit;
	} else if (action < 17) {
		until_failure = 0;
		assert_int_equal(dmonitor_savepoint(monitor, level), ENOMEM);
	} else if (action < 22) {
		const bool exists = action < 21 && (model->levels & bit) != 0;

		until_failure = 0;
		OK(action < 21 ? dmonitor_rollback_to(monitor, level) : dmonitor_rollback(monitor));
		until_failure = -1;
		model->now = exists ? model->saved[level] : model->committed;
		model->levels &= exists ? 2 * bit - 1 : 0;
	} else {
		if (action == 22) {
			exits(monitor);
			enters(monitor);
		} else {
			assert_int_equal(dmonitor_wait_for(monitor, "c", 0), ETIMEDOUT);
		}
		model->committed = model->now;
		model->levels = 0;
	}
}

static void savepoints_match_a_model(void **state)
{
	struct model model = { .levels = 0 };
	unsigned seed = 1;

	for (int round = 0; round < 40; round++) {
		static const unsigned flags[] = { 0, 0, DMONITOR_LEND, LENT };
		dmonitor *monitor = hold(*state, ways[round % 4 == 1], flags[round % 4]);

		model.committed = model.now;
		model.levels = 0;
		for (int step = 0; step < 200; step++) {
			for (int i = 0; i < VARIABLES; i++)
				holds(monitor, names[i], model.now.of[i]);
			random_step(monitor, &model, &seed);
		}
	}
}

static void rollback_to_succeeds_at_the_size_limit(void **state)
{
	static char large[DMONITOR_VARIABLE_BYTES - 1];
	dmonitor *monitor = hold(*state, NULL, 0);

	OK(dmonitor_set(monitor, "a", large, sizeof(large)));
	OK(dmonitor_savepoint(monitor, 0));
	OK(dmonitor_unset(monitor, "a"));
	OK(dmonitor_set(monitor, "b", large, sizeof(large)));
	OK(dmonitor_rollback_to(monitor, 0));
	assert_int_equal(dmonitor_set(monitor, "b", "", 0), ENOSPC);
	OK(dmonitor_rollback(monitor));
	sets(monitor, "b", "");
}

static void only_later_signals_are_discarded(void **state)
{
	pid_t waiters[4];
	dmonitor *monitor;

	for (int i = 0; i < 4; i++) {
		waiters[i] = live_fork(*state, live_wait, NULL);
		live_await_waiters(*state, "m", i + 1);
	}
	monitor = hold(*state, NULL, LENT);
	/* Keep the monitor cached in the client after the exit, however slowly this test runs. */
	OK(dmonitor_session_begin(session));
	monitor->loan.soon_ns = DMONITOR_NS_PER_S;
	dmonitor_session_end(session);
	OK(dmonitor_signal(monitor, "c"));
	exits(monitor);
	enters(monitor);
	OK(dmonitor_broadcast(monitor, "c"));
	OK(dmonitor_rollback(monitor));
	/* The monitor is cached in the client, so this exit takes a shortcut. It must still
	 * invalidate the savepoint. */
	OK(dmonitor_savepoint(monitor, 0));
	OK(dmonitor_signal(monitor, "c"));
	exits(monitor);
	enters(monitor);
	OK(dmonitor_rollback_to(monitor, 0));
	OK(dmonitor_signal(monitor, "c"));
	OK(dmonitor_savepoint(monitor, 0));
	OK(dmonitor_signal(monitor, "c"));
	OK(dmonitor_rollback_to(monitor, 0));
	OK(dmonitor_disconnect(&session));
	assert_int_equal(live_length(*state, "m", "waiters_length"), 1);
	for (int i = 0; i < 3; i++)
		live_join(waiters[i]);
	live_kill(waiters[3]);
}

static void deferred_writes_survive_a_rejected_wait(void **state)
{
	static const char large[5000];
	dmonitor *monitor = hold(*state, NULL, LENT);

	sets(monitor, "a", "earlier");
	exits(monitor);
	enters(monitor);
	OK(dmonitor_set(monitor, "a", large, sizeof(large)));
	assert_int_equal(dmonitor_wait_for(monitor, "c", 0), ENOSPC);
	OK(dmonitor_rollback(monitor));
	holds(hold(*state, NULL, 0), "a", "earlier");
}

static bool is_pending(void)
{
	struct pollfd polled = { .fd = event, .events = POLLIN };

	return poll(&polled, 1, 0) == 1;
}

#define INTERRUPTED(call)                                                                          \
	do {                                                                                       \
		OK(eventfd_write(event, 1));                                                       \
		assert_int_equal(call, EINTR);                                                     \
		assert_false(is_pending());                                                        \
	} while (0)

static void an_eventfd_interrupts_each_kind_of_wait(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	bounded_buffer *queue;
	char text[64];
	size_t size_bytes;

	snprintf(text, sizeof(text), "ipc://@no-server-%d", getpid());
	INTERRUPTED(dmonitor_connect(text, &options, &other));
	other = live_connect(*state, &options);
	enters(live_open(other, "busy", 0));
	for (int i = 0; i < 2; i++) {
		dmonitor *monitor = hold(*state, ways[i], DMONITOR_INTERRUPTIBLE);
		dmonitor *busy = live_open(session, "busy", DMONITOR_INTERRUPTIBLE);

		INTERRUPTED(dmonitor_enter_for(busy, TIMEOUT_MS));
		INTERRUPTED(dmonitor_wait_for(monitor, "c", TIMEOUT_MS));
		exits(monitor);
	}
	OK(bounded_buffer_open_queue(other, "q", 1, 1, 0, &queue));
	INTERRUPTED(bounded_buffer_get_for(queue, text, 1, &size_bytes, TIMEOUT_MS));
	OK(bounded_buffer_close(&queue));
}

static void *wait_briefly(void *monitor)
{
	dmonitor_wait_for(monitor, "c", 5);
	return NULL;
}

static void other_waits_leave_the_eventfd_unread(void **state)
{
	dmonitor *monitor = hold(*state, NULL, DMONITOR_INTERRUPTIBLE | DMONITOR_LEND);
	dmonitor *plain = live_open(session, "plain", 0);
	pthread_t thread;

	OK(eventfd_write(event, 1));
	exits(monitor);
	/* If the monitor is no longer cached, dmonitor_enter() waits for the server and may consume
	 * the eventfd's event. In that case, write the event again. */
	const uint64_t token = monitor->token;
	while (dmonitor_enter(monitor) == EINTR)
		continue;
	if (dmonitor_loan(monitor) != token)
		OK(eventfd_write(event, 1));
	enters(plain);
	wait_briefly(plain);
	OK(pthread_create(&thread, NULL, wait_briefly, monitor));
	OK(pthread_join(thread, NULL));
	dmonitor_interrupt_on(-1);
	wait_briefly(monitor);
	assert_true(is_pending());
	dmonitor_interrupt_on(INT_MAX);
	assert_int_equal(dmonitor_wait_for(monitor, "c", 5), ETIMEDOUT);
}

static void *resume_server_after_interruption(void *unused)
{
	const int64_t due_ns = dmonitor_deadline_ns(TIMEOUT_MS);

	while (is_pending() && dmonitor_clock_now_ns() < due_ns)
		sched_yield();
	kill(live_server(), SIGCONT);
	return unused;
}

static void stop_server(void)
{
	kill(live_server(), SIGSTOP);
	assert_int_equal(waitpid(live_server(), NULL, WUNTRACED), live_server());
}

static void a_wait_behind_an_abandoned_request_is_interrupted(void **state)
{
	dmonitor *monitor = hold(*state, NULL, DMONITOR_INTERRUPTIBLE);
	const uint64_t token = dmonitor_latest_token(monitor);
	pthread_t thread;

	stop_server();
	assert_int_equal(dmonitor_enter_for(live_open(session, "late", 0), 0), ECONNABORTED);
	OK(eventfd_write(event, 1));
	OK(pthread_create(&thread, NULL, resume_server_after_interruption, NULL));
	assert_int_equal(dmonitor_wait_for(monitor, "c", TIMEOUT_MS), EINTR);
	OK(pthread_join(thread, NULL));
	assert_true(dmonitor_latest_token(monitor) > token);
}

/* ----- Suspended calls ----- */

/* Assert that a readable eventfd suspends ${call}: it returns EINPROGRESS. Pass a long slice_ms to
 * connect_both(). After that time, the library suspends a call even without the eventfd, and gives
 * up a monitor that is granted to a suspended call. */
#define SUSPENDS(call)                                                                             \
	do {                                                                                       \
		OK(eventfd_write(event, 1));                                                       \
		assert_int_equal(call, EINPROGRESS);                                               \
	} while (0)

/* Connect the sessions `session` and `other`, and return the handle of monitor "m" in `other`. */
static dmonitor *connect_both(const char *endpoint, int64_t slice_ms)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };

	session = live_connect(endpoint, &options);
	other = live_connect(endpoint, NULL);
	dmonitor_suspend_after(session, slice_ms);
	return live_open(other, "m", 0);
}

static void a_suspended_enter_keeps_its_place_until_it_withdraws(void **state)
{
	dmonitor *theirs = connect_both(*state, TIMEOUT_MS), *mine = live_open(session, "m", 0);
	dmonitor *held = live_open(session, "held", 0);

	enters(held);
	enters(theirs);
	SUSPENDS(dmonitor_enter(mine));
	live_await_line(*state, "m", 1);
	assert_int_equal(dmonitor_enter(live_open(session, "free", 0)), EALREADY);
	assert_int_equal(dmonitor_exit(held), EALREADY);
	dmonitor_withdraw(session);
	assert_int_equal(dmonitor_enter(mine), EINTR);
	assert_int_equal(live_length(*state, "m", "line_length"), 0);
	exits(held);

	const int64_t requests = live_received(*state, "ENTER");

	for (int i = 0; i < 3; i++)
		SUSPENDS(dmonitor_enter(mine));
	live_await_line(*state, "m", 1);
	exits(theirs);
	enters(mine);
	assert_int_equal(live_received(*state, "ENTER"), requests + 1);
}

static void a_repeated_call_has_its_original_timeout(void **state)
{
	dmonitor *theirs = connect_both(*state, 1), *mine = live_open(session, "m", 0);
	int result;

	enters(theirs);
	assert_int_equal(dmonitor_enter_for(mine, 0), EBUSY);
	while ((result = dmonitor_enter_for(mine, 20)) == EINPROGRESS)
		continue;
	assert_int_equal(result, ETIMEDOUT);
}

static void a_long_suspension_passes_a_grant_on(void **state)
{
	dmonitor *theirs = connect_both(*state, 1), *mine = live_open(session, "m", 0);

	enters(theirs);
	assert_int_equal(dmonitor_enter(mine), EINPROGRESS);
	live_await_line(*state, "m", 1);
	exits(theirs);
	OK(dmonitor_enter_for(theirs, TIMEOUT_MS));
	assert_false(dmonitor_abandoned(theirs));
	assert_int_equal(dmonitor_enter(mine), EINTR);
	assert_false(dmonitor_entered(mine));
}

static void a_long_suspension_passes_a_wakeup_on(void **state)
{
	dmonitor *theirs = connect_both(*state, 0), *mine = live_open(session, "m", 0);

	enters(mine);
	sets(mine, "v", "written");
	dmonitor_suspend_after(session, 1);
	assert_int_equal(dmonitor_wait_or_leave(mine, "c", -1, true), EINPROGRESS);
	enters(theirs);
	OK(dmonitor_signal(theirs, "c"));
	OK(dmonitor_wait_for(theirs, "c", TIMEOUT_MS));
	holds(theirs, "v", "written");
	assert_int_equal(dmonitor_wait_or_leave(mine, "c", -1, true), ECANCELED);
	assert_false(dmonitor_entered(mine));
}

/* Open the queue "q" with a capacity of 2 in both sessions. */
static void open_queues(bounded_buffer **mine, bounded_buffer **theirs)
{
	OK(bounded_buffer_open_queue(session, "q", 2, 0, 0, mine));
	OK(bounded_buffer_open_queue(other, "q", 2, 0, 0, theirs));
}

static void a_long_suspension_returns_an_item(void **state)
{
	bounded_buffer *mine, *theirs;
	struct bounded_buffer_item item;
	size_t count;

	connect_both(*state, 1);
	open_queues(&mine, &theirs);
	assert_int_equal(bounded_buffer_reserve(mine, &item, 1, 0, -1, &count), EINPROGRESS);
	while (live_received(*state, "TAKE") == 0)
		sched_yield();
	OK(bounded_buffer_put(theirs, "a", 1));
	OK(bounded_buffer_reserve(theirs, &item, 1, 0, TIMEOUT_MS, &count));
	assert_int_equal(item.deliveries, 1);
	assert_int_equal(bounded_buffer_reserve(mine, &item, 1, 0, -1, &count), EINTR);
	OK(bounded_buffer_close(&mine));
	OK(bounded_buffer_close(&theirs));
}

static void a_suspended_batch_adds_each_item_once(void **state)
{
	struct bounded_buffer_item items[5];
	bounded_buffer *mine, *theirs;
	size_t added, size_bytes;
	char got[4] = "";

	connect_both(*state, TIMEOUT_MS);
	open_queues(&mine, &theirs);
	for (int i = 0; i < 5; i++)
		items[i] = (struct bounded_buffer_item){ .bytes = &"abcde"[i], .size_bytes = 1 };
	SUSPENDS(bounded_buffer_put_many(mine, items, 5, -1, &added));
	assert_int_equal(added, 0);
	OK(bounded_buffer_get(theirs, &got[0], 1, &size_bytes));
	SUSPENDS(bounded_buffer_put_many(mine, items, 5, -1, &added));
	dmonitor_withdraw(session);
	assert_int_equal(bounded_buffer_put_many(mine, items, 5, -1, &added), EINTR);
	assert_int_equal(added, 3);
	for (int i = 1; i < 3; i++)
		OK(bounded_buffer_get(theirs, &got[i], 1, &size_bytes));
	assert_string_equal(got, "abc");
	assert_int_equal(bounded_buffer_get_for(theirs, got, 1, &size_bytes, 0), ETIMEDOUT);
	OK(bounded_buffer_close(&mine));
	OK(bounded_buffer_close(&theirs));
}

/* ----- Calls that end during an outage ----- */

static void a_silent_server_delays_no_wait_exit_or_peek(void **state)
{
	dmonitor *theirs = connect_both(*state, 0), *mine = live_open(session, "m", 0);
	dmonitor *held = live_open(session, "held", 0);
	size_t size_bytes;

	enters(mine);
	enters(held);
	sets(held, "v", "");
	assert_int_equal(dmonitor_wait_or_leave(mine, "c", 1, false), ETIMEDOUT);
	stop_server();
	OK(dmonitor_exit_async(held));
	assert_int_equal(dmonitor_peek_for(held, "v", NULL, 0, &size_bytes, 1), ECONNABORTED);
	assert_int_equal(dmonitor_wait_or_leave(mine, "c", 1, false), ECONNABORTED);
	assert_int_equal(dmonitor_latest_token(mine), 0);
	kill(live_server(), SIGCONT);
	OK(dmonitor_peek_for(held, "v", NULL, 0, &size_bytes, TIMEOUT_MS));
	OK(dmonitor_enter_for(theirs, TIMEOUT_MS));
	assert_false(dmonitor_abandoned(theirs));
}

static void a_wait_that_is_refused_after_an_outage_leaves_the_monitor(void **state)
{
	dmonitor *theirs = connect_both(*state, 0), *mine = live_open(session, "m", 0);

	enters(theirs);
	dmonitor_suspend_after(other, 1);
	assert_int_equal(dmonitor_wait(theirs, "the only condition"), EINPROGRESS);
	enters(mine);
	stop_server();
	assert_int_equal(dmonitor_wait_or_leave(mine, "c", 1, false), ECONNABORTED);
	kill(live_server(), SIGCONT);
	OK(dmonitor_enter_for(mine, TIMEOUT_MS));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_later_signals_are_discarded),
		TEST(rollback_needs_ownership_but_no_message),
		TEST(savepoints_match_a_model),
		TEST(rollback_to_succeeds_at_the_size_limit),
		TEST(deferred_writes_survive_a_rejected_wait),
		TEST(an_eventfd_interrupts_each_kind_of_wait),
		TEST(other_waits_leave_the_eventfd_unread),
		TEST(a_wait_behind_an_abandoned_request_is_interrupted),
		TEST(a_suspended_enter_keeps_its_place_until_it_withdraws),
		TEST(a_repeated_call_has_its_original_timeout),
		TEST(a_long_suspension_passes_a_grant_on),
		TEST(a_long_suspension_passes_a_wakeup_on),
		TEST(a_long_suspension_returns_an_item),
		TEST(a_suspended_batch_adds_each_item_once),
		TEST(a_silent_server_delays_no_wait_exit_or_peek),
		TEST(a_wait_that_is_refused_after_an_outage_leaves_the_monitor),
	};

	return cmocka_run_group_tests_name("binding", tests, NULL, NULL);
}
