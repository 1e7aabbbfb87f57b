/*
 * test_silence.c: how calls end while the server stands still: in their time, or by a signal
 * handler; and what is settled when it goes on. That a call was in time shows in that it ended
 * before.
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

static void stand_still(void)
{
	kill(live_server(), SIGSTOP);
}

static void go_on(void)
{
	kill(live_server(), SIGCONT);
}

static void handle(int signal)
{
	(void)signal;
}

/* Until it is ended, a signal comes every 10 ms. */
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

static void one_time_out_after_the_other_holds(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *a = live_open(session, "a", 0), *b = live_open(session, "b", 0);

	stand_still();
	assert_int_equal(dmonitor_enter_for(a, 10), ECONNABORTED);
	assert_int_equal(dmonitor_enter_for(b, 10), ECONNABORTED);
	assert_int_equal(dmonitor_enter_for(a, 0), ECONNABORTED);
	go_on();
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
	stand_still();
	assert_int_equal(dmonitor_enter_for(free, 10), ECONNABORTED);
	assert_int_equal(dmonitor_exit(held), 0);
	go_on();
	/* It is carried out, though this session does nothing more. */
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
	stand_still();
	assert_int_equal(dmonitor_enter_for(asked, 10), ECONNABORTED);
	assert_int_equal(dmonitor_disconnect(&session), ETIMEDOUT);
	go_on();
	assert_int_equal(dmonitor_enter(next), 0);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static void a_handler_ends_an_enter(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_INTERRUPTIBLE };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor *monitor = live_open(session, "m", 0);

	stand_still();
	begin_signals();
	assert_int_equal(dmonitor_enter(monitor), EINTR);
	assert_int_equal(dmonitor_enter(monitor), EINTR);
	end_signals();
	go_on();
	/* What may have been granted all the same has been given back. */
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

		stand_still();
		begin_signals();
		assert_int_equal(dmonitor_connect(*state, &options, &session), EINTR);
		end_signals();
		go_on();
		assert_null(session);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(one_time_out_after_the_other_holds, live_start_tcp,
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
