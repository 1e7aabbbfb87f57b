/*
 * test_silence.c: while the server is stopped, a timeout or a signal handler ends each call, and
 * the session recovers afterwards. The server resumes only after the call has returned.
 */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/time.h>

#include <cmocka.h>

#include "monitor/test/support/live.h"

static void stop_server(void)
{
	kill(live_server(), SIGSTOP);
}

static void resume_server(void)
{
	kill(live_server(), SIGCONT);
}

static void handle(int signal)
{
	(void)signal;
}

/* Raise SIGALRM every 10 ms until end_signals(). */
static void begin_signals(void)
{
	const struct sigaction action = { .sa_handler = handle, .sa_flags = SA_RESTART };
	const struct itimerval often = { { .tv_usec = 10000 }, { .tv_usec = 10000 } };

	sigaction(SIGALRM, &action, NULL);
	setitimer(ITIMER_REAL, &often, NULL);
}

static void end_signals(void)
{
	const struct itimerval never = { { 0 }, { 0 } };

	setitimer(ITIMER_REAL, &never, NULL);
}

static void consecutive_calls_each_time_out(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *a = live_open(session, "a", 0), *b = live_open(session, "b", 0);

	stop_server();
	assert_int_equal(dmonitor_enter_for(a, 10), ECONNABORTED);
	assert_int_equal(dmonitor_enter_for(b, 10), ECONNABORTED);
	assert_int_equal(dmonitor_enter_for(a, 0), ECONNABORTED);
	resume_server();
	assert_int_equal(dmonitor_enter(b), 0);
	assert_int_equal(dmonitor_check(b), 0);
	assert_int_equal(dmonitor_enter(a), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void an_asynchronous_exit_never_waits(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_ASYNC_EXIT };
	dmonitor_session *session = live_connect(*state, &options),
	                 *other = live_connect(*state, NULL);
	dmonitor *held = live_open(session, "held", 0), *free = live_open(session, "free", 0);
	dmonitor *next = live_open(other, "held", 0);

	assert_int_equal(dmonitor_enter(held), 0);
	assert_int_equal(dmonitor_set(held, "v", "left", 5), 0);
	stop_server();
	assert_int_equal(dmonitor_enter_for(free, 10), ECONNABORTED);
	assert_int_equal(dmonitor_exit(held), 0);
	resume_server();
	/* The exit takes effect although its session makes no further call. */
	assert_int_equal(dmonitor_enter(next), 0);
	assert_false(dmonitor_abandoned(next));
	assert_int_equal(dmonitor_disconnect(&other), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void a_disconnect_ends_in_time(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL), *other = live_connect(*state, NULL);
	dmonitor *held = live_open(session, "held", 0), *asked = live_open(session, "asked", 0);
	dmonitor *next = live_open(other, "held", 0);

	assert_int_equal(dmonitor_enter(held), 0);
	stop_server();
	assert_int_equal(dmonitor_enter_for(asked, 10), ECONNABORTED);
	assert_int_equal(dmonitor_disconnect(&session), ETIMEDOUT);
	resume_server();
	assert_int_equal(dmonitor_enter(next), 0);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static void a_handler_ends_an_enter(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor *monitor = live_open(session, "m", 0);

	stop_server();
	begin_signals();
	assert_int_equal(dmonitor_enter(monitor), EINTR);
	assert_int_equal(dmonitor_enter(monitor), EINTR);
	end_signals();
	resume_server();
	/* If the server granted an interrupted request, the library has released that grant. */
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_check(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void a_handler_ends_connecting(void **state)
{
	static const int64_t intervals_ms[] = { 0, 5 };

	for (int i = 0; i < 2; i++) {
		const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE,
			                                  .connect_timeout_ms = 3600000,
			                                  .poll_interval_ms = intervals_ms[i] };
		dmonitor_session *session = NULL;

		stop_server();
		begin_signals();
		assert_int_equal(dmonitor_connect(*state, &options, &session), EINTR);
		end_signals();
		resume_server();
		assert_null(session);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(consecutive_calls_each_time_out, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(an_asynchronous_exit_never_waits, live_start_ipc,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_disconnect_ends_in_time, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_handler_ends_an_enter, live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(a_handler_ends_connecting, live_start_ipc,
		                                live_stop),
	};

	return cmocka_run_group_tests_name("silence", tests, NULL, NULL);
}
