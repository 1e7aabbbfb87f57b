/* test_lending.c: scripted tests of loans (client-side lock caching), in virtual time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/test/support/world.h"

#define WELCOMED(a, b) "[    2] " a " welcome\n[    2] " b " welcome\n"

static void a_loan_is_recalled_once_another_wants_it(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "0 c HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m\n"
	            "25 c ENTER m\n"
	            "30 a EXIT m quiet\n",
	            WELCOMED("a", "b") "[    2] c welcome\n"
	                               "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1\n"
	                               "[   32] b granted m #1000001\n");
}

static void a_grant_reports_queued_clients_and_waiters(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "0 c HELLO\n"
	            "10 c ENTER m\n"
	            "11 c WAIT m free\n"
	            "20 ~d ENTER m\n"
	            "21 a ENTER m lend\n"
	            "22 b ENTER m\n"
	            "30 ~d EXIT m\n",
	            WELCOMED("a", "b") "[    2] c welcome\n"
	                               "[   12] c granted m #1\n"
	                               "[   22] ~d granted m #2\n"
	                               "[   32] a granted m #3 lent wanted waiting\n"
	                               "[   32] ~d success m next=a\n");
}

static void only_push_clients_that_request_a_loan_get_one(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m\n"
	            "10 ~b ENTER n lend\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1\n"
	            "[   12] ~b granted n #2\n");
}

static void a_server_may_lend_nothing(void **state)
{
	(void)state;
	world_story_of_loans(-1,
	                     "0 a HELLO\n"
	                     "10 a ENTER m lend\n",
	                     "[    2] a welcome\n"
	                     "[   12] a granted m #1\n");
}

static void without_a_tenure_a_contended_monitor_is_not_lent(void **state)
{
	(void)state;
	world_story_of_loans(0,
	                     "0 a,b HELLO\n"
	                     "0 c HELLO\n"
	                     "10 a ENTER m lend\n"
	                     "20 b ENTER m lend\n"
	                     "21 c ENTER m lend\n"
	                     "30 a EXIT m quiet\n"
	                     "40 b EXIT m quiet\n",
	                     WELCOMED("a", "b") "[    2] c welcome\n"
	                                        "[   12] a granted m #1 lent\n"
	                                        "[   22] a recall m #1\n"
	                                        "[   32] b granted m #1000001\n"
	                                        "[   42] c granted m #1000002 lent\n");
}

static void a_try_lock_gets_an_idle_lent_monitor(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m timeout=0\n"
	            "30 a EXIT m quiet\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1 asks\n"
	                               "[   32] b granted m #1000001\n");
}

static void a_try_lock_fails_once_the_borrower_reports_use(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m timeout=0\n"
	            "30 a USING m\n"
	            "40 a USING m\n"
	            "50 a EXIT m quiet\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1 asks\n"
	                               "[   32] b timeout m\n");
}

static void a_try_does_not_wait_for_a_client_that_is_silent(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m timeout=0\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1 asks\n"
	                               "[   72] b timeout m\n");
}

static void a_try_lock_behind_queued_clients_fails_at_once(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "0 c HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m\n"
	            "21 c ENTER m timeout=0\n",
	            WELCOMED("a", "b") "[    2] c welcome\n"
	                               "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1\n"
	                               "[   23] c timeout m\n");
}

static void a_polling_try_lock_recalls_a_loan(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 ~b ENTER m timeout=0\n"
	            "30 a USING m\n"
	            "40 ~b ENTER m timeout=0\n"
	            "50 a EXIT m quiet\n"
	            "60 ~b EXIT m\n"
	            "70 a ENTER m lend\n"
	            "80 ~b ENTER m timeout=0\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   22] a recall m #1 asks\n"
	            "[   32] ~b timeout m\n"
	            "[   42] a recall m #1 asks\n"
	            "[   52] ~b granted m #1000001\n"
	            "[   62] ~b success m next=-\n"
	            "[   72] a granted m #1000002 lent\n"
	            "[   82] a recall m #1000002 asks\n"
	            "[  132] ~b timeout m\n");
}

static void eviction_answers_a_polling_try_lock(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 ~b ENTER m timeout=0\n"
	            "30 ~c EVICT as=~b\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   22] a recall m #1 asks\n"
	            "[   32] ~c success\n"
	            "[   32] ~b timeout m\n");
}

static void the_hold_limit_answers_a_polling_try_lock(void **state)
{
	(void)state;
	world_story_of_holds(100,
	                     "0 a HELLO\n"
	                     "10 a ENTER m lend\n"
	                     "15 ~b ENTER n\n"
	                     "100 ~b ENTER m timeout=0\n",
	                     "[    2] a welcome\n"
	                     "[   12] a granted m #1 lent\n"
	                     "[   17] ~b granted n #1000001\n"
	                     "[  102] a recall m #1 asks\n"
	                     "[  117] ~b timeout m\n");
}

static void a_shared_connection_can_try_again_after_an_eviction(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "15 ~b ENTER n as=other\n"
	            "20 ~b ENTER m timeout=0\n"
	            "30 ~c EVICT as=~b\n"
	            "40 ~b ENTER m timeout=0 as=other\n"
	            "50 a USING m\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   17] ~b granted n #1000001\n"
	            "[   22] a recall m #1 asks\n"
	            "[   32] ~c success\n"
	            "[   32] ~b timeout m\n"
	            "[   42] a recall m #1 asks\n"
	            "[   52] ~b timeout m\n");
}

static void a_try_lock_is_not_answered_on_a_later_connection(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 ~b ENTER m timeout=0\n"
	            "25 ~b CLOSE\n"
	            "26 ~b OPEN\n"
	            "30 ~b CHECK_GRANT m\n"
	            "40 a EXIT m quiet\n"
	            "50 ~b CHECK_GRANT m\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   22] a recall m #1 asks\n"
	            "[   32] ~b queued m\n"
	            "[   52] ~b granted m #1000001\n");
}

static void each_connection_has_its_own_pending_try_lock(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "15 a ENTER n lend\n"
	            "20 ~b ENTER m timeout=0\n"
	            "25 ~b CLOSE\n"
	            "26 ~b OPEN\n"
	            "30 ~b CHECK_GRANT m\n"
	            "40 ~b ENTER n timeout=0\n"
	            "80 ~b ENTER m timeout=0\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   17] a granted n #1000001 lent\n"
	            "[   22] a recall m #1 asks\n"
	            "[   32] ~b queued m\n"
	            "[   42] a recall n #1000001 asks\n"
	            "[   82] ~b timeout m\n"
	            "[   92] ~b timeout n\n");
}

static void try_locks_in_old_records_replay_as_they_ran(void **state)
{
	struct dmonitor_core_options options = dmonitor_core_defaults;

	(void)state;
	options.legacy_try_replies = true;
	world_story_with(&options,
	                 "0 a HELLO\n"
	                 "10 a ENTER m lend\n"
	                 "20 ~b ENTER m timeout=0\n"
	                 "30 ~c EVICT as=~b\n",
	                 "[    2] a welcome\n"
	                 "[   12] a granted m #1 lent\n"
	                 "[   22] a recall m #1 asks\n"
	                 "[   32] ~c success\n");
	world_story_with(&options,
	                 "0 a HELLO\n"
	                 "10 a ENTER m lend\n"
	                 "20 ~b ENTER m timeout=0\n"
	                 "25 ~b CLOSE\n"
	                 "26 ~b OPEN\n"
	                 "30 ~b CHECK_GRANT m\n"
	                 "40 a USING m\n",
	                 "[    2] a welcome\n"
	                 "[   12] a granted m #1 lent\n"
	                 "[   22] a recall m #1 asks\n"
	                 "[   32] ~b queued m\n"
	                 "[   42] ~b timeout m\n");
}

/* The server defers b's try-lock until an earlier session with b's client ID has expired. It must
 * then still ask client a to return the monitor that a has cached. */
static void a_deferred_try_lock_still_recalls_a_loan(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "0 ~b HELLO lease=200\n"
	            "5 ~b MUTE\n"
	            "10 a ENTER m lend\n"
	            "20 ~b OPEN\n"
	            "190 ~b ENTER m timeout=0\n"
	            "260 a EXIT m quiet\n",
	            WELCOMED("a", "~b") "[   12] a granted m #1 lent\n"
	                                "[  242] a recall m #1 asks\n"
	                                "[  262] ~b granted m #1000001\n");
}

static void a_waiter_that_times_out_or_is_cancelled_wants_the_monitor(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 b ENTER m\n"
	            "11 b WAIT m c timeout=20\n"
	            "20 a ENTER m lend\n"
	            "40 a EXIT m quiet\n"
	            "50 b WAIT m c\n"
	            "60 a ENTER m lend\n"
	            "70 b CANCEL m\n"
	            "80 a EXIT m quiet\n",
	            WELCOMED("a", "b") "[   12] b granted m #1\n"
	                               "[   22] a granted m #2 lent waiting\n"
	                               "[   33] a recall m #2\n"
	                               "[   42] b granted_after_wait m c #1000002 timed_out\n"
	                               "[   62] a granted m #1000003 lent waiting\n"
	                               "[   72] b cancelled m\n"
	                               "[   72] a recall m #1000003\n"
	                               "[   82] b granted_after_wait m c #2000003 cancelled\n");
}

static void a_recall_is_resent_after_a_reconnect_or_a_heartbeat(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 a CLOSE\n"
	            "25 b ENTER m\n"
	            "30 a RESUME\n"
	            "40 a BEAT\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   32] a welcome resumed last=1\n"
	                               "[   32] a recall m #1\n"
	                               "[   42] a recall m #1\n");
}

static void a_repeated_enter_reports_current_contention(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m\n"
	            "30 a REPEAT\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1\n"
	                               "[   32] a granted m #1 lent wanted\n");
}

static void a_write_takes_effect_without_an_exit(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 a WRITE m set=x:3\n"
	            "30 a WRITE m set=y:1 unset=x\n"
	            "40 a CLOSE\n"
	            "50 b ENTER m since=0\n"
	            "100 b WRITE n set=x:1\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a success m\n"
	                               "[   32] a success m\n"
	                               "[   92] b granted m #1000001 abandoned all y:1\n"
	                               "[  102] b not_owner n\n");
}

static void check_accepts_every_token_of_a_loan(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 a CHECK m token=0\n"
	            "20 a CHECK m token=1\n"
	            "20 a CHECK m token=1000000\n"
	            "20 a CHECK m token=1000001\n"
	            "20 ~b CHECK m token=500\n",
	            "[    2] a welcome\n"
	            "[   12] a granted m #1 lent\n"
	            "[   22] a stale_token m\n"
	            "[   22] a owner m\n"
	            "[   22] a owner m\n"
	            "[   22] a stale_token m\n"
	            "[   22] ~b owner m\n");
}

/* Each grant of a cached lock reserves a range of fencing tokens. A restarted server derives its
 * first token from the clock, so the ranges must not run ahead of the clock, or tokens would
 * repeat. */
static void tokens_do_not_overtake_the_clock(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "2 a ENTER m lend\n"
	            "2 a ENTER n lend\n"
	            "2 a ENTER o lend\n"
	            "2 a ENTER p lend\n"
	            "10 a ENTER q lend\n",
	            "[    2] a welcome\n"
	            "[    4] a granted m #1 lent\n"
	            "[    4] a granted n #375001 lent\n"
	            "[    4] a granted o #703126 lent\n"
	            "[    4] a granted p #990236 lent\n"
	            "[   12] a granted q #1241457 lent\n");
}

static void a_stalled_revocable_loan_is_seized_and_its_waiters_wake(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "5 b ENTER m\n"
	            "7 b WAIT m c fenced\n"
	            "10 a ENTER m lend fenced\n"
	            "70 b SEIZE m token=1\n"
	            "80 b SEIZE m token=2\n"
	            "85 a REPEAT\n"
	            "90 a EXIT m fenced\n"
	            "95 a EXIT m\n",
	            WELCOMED("a", "b") "[    7] b granted m #1\n"
	                               "[   12] a granted m #2 lent waiting\n"
	                               "[   62] b stalled m #2 lent\n"
	                               "[   82] b granted_after_wait m c #1000002\n"
	                               "[   92] a success m\n"
	                               "[   97] a not_owner m\n");
}

static void only_fenced_clients_take_part_in_a_seizure(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend\n"
	            "20 b ENTER m fenced\n"
	            "80 b SEIZE m token=1\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1\n");
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m lend fenced\n"
	            "20 b ENTER m\n"
	            "80 b SEIZE m token=1\n",
	            WELCOMED("a", "b") "[   12] a granted m #1 lent\n"
	                               "[   22] a recall m #1\n");
}

static void a_waiter_that_waits_again_keeps_its_position(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "0 c HELLO\n"
	            "10 a ENTER m\n"
	            "12 a WAIT m v\n"
	            "20 b ENTER m\n"
	            "22 b WAIT m v signal=v\n"
	            "30 a WAIT m v again\n"
	            "40 c ENTER m\n"
	            "42 c EXIT m signal=v quiet\n",
	            WELCOMED("a", "b") "[    2] c welcome\n"
	                               "[   12] a granted m #1\n"
	                               "[   22] b granted m #2\n"
	                               "[   24] a granted_after_wait m v #3\n"
	                               "[   42] c granted m #4\n"
	                               "[   44] a granted_after_wait m v #5\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_loan_is_recalled_once_another_wants_it),
		cmocka_unit_test(a_grant_reports_queued_clients_and_waiters),
		cmocka_unit_test(only_push_clients_that_request_a_loan_get_one),
		cmocka_unit_test(a_server_may_lend_nothing),
		cmocka_unit_test(without_a_tenure_a_contended_monitor_is_not_lent),
		cmocka_unit_test(a_try_lock_gets_an_idle_lent_monitor),
		cmocka_unit_test(a_try_lock_fails_once_the_borrower_reports_use),
		cmocka_unit_test(a_try_does_not_wait_for_a_client_that_is_silent),
		cmocka_unit_test(a_try_lock_behind_queued_clients_fails_at_once),
		cmocka_unit_test(a_polling_try_lock_recalls_a_loan),
		cmocka_unit_test(eviction_answers_a_polling_try_lock),
		cmocka_unit_test(the_hold_limit_answers_a_polling_try_lock),
		cmocka_unit_test(a_shared_connection_can_try_again_after_an_eviction),
		cmocka_unit_test(a_try_lock_is_not_answered_on_a_later_connection),
		cmocka_unit_test(each_connection_has_its_own_pending_try_lock),
		cmocka_unit_test(try_locks_in_old_records_replay_as_they_ran),
		cmocka_unit_test(a_deferred_try_lock_still_recalls_a_loan),
		cmocka_unit_test(a_waiter_that_times_out_or_is_cancelled_wants_the_monitor),
		cmocka_unit_test(a_recall_is_resent_after_a_reconnect_or_a_heartbeat),
		cmocka_unit_test(a_repeated_enter_reports_current_contention),
		cmocka_unit_test(a_write_takes_effect_without_an_exit),
		cmocka_unit_test(check_accepts_every_token_of_a_loan),
		cmocka_unit_test(tokens_do_not_overtake_the_clock),
		cmocka_unit_test(a_stalled_revocable_loan_is_seized_and_its_waiters_wake),
		cmocka_unit_test(only_fenced_clients_take_part_in_a_seizure),
		cmocka_unit_test(a_waiter_that_waits_again_keeps_its_position),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
