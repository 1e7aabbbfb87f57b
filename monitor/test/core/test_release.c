/* test_release.c: when the server releases the monitors of a disconnected client, and how other
 * clients overtake it meanwhile. Scripted tests in virtual time; world.h lists the commands. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/test/support/world.h"

static void eof_on_a_direct_connection_releases_at_once(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=direct\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE eof\n",
	            "[    2] a welcome release=direct\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[   22] b granted m #2 abandoned\n");
}

static void a_local_reset_releases_after_50_ms(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=direct\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE local\n",
	            "[    2] a welcome release=direct\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[   72] b granted m #2 abandoned\n");
}

static void a_remote_reset_releases_when_the_lease_expires(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=direct\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE\n",
	            "[    2] a welcome release=direct\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[  312] b granted m #2 abandoned\n");
}

static void eof_from_a_proxy_releases_when_the_lease_expires(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=proxy\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE eof\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[  312] b granted m #2 abandoned\n");
}

static void an_owner_resumes_within_its_lease(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=proxy\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE eof\n"
	            "300 a RESUME path=proxy\n"
	            "400 a EXIT m\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[  302] a welcome resumed last=1 release=lease\n"
	            "[  402] b granted m #2\n"
	            "[  402] a success m next=b\n");
}

static void each_hello_decides_the_rule_again(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=direct\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a RESUME path=proxy\n"
	            "30 a CLOSE eof\n",
	            "[    2] a welcome release=direct\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[   22] a welcome resumed last=1 release=lease\n"
	            "[  322] b granted m #2 abandoned\n");
}

static void an_explicit_grace_period_applies_to_every_session(void **state)
{
	struct dmonitor_core_options options = dmonitor_core_defaults;

	(void)state;
	options.fixed_grace = true;
	world_story_with(&options,
	                 "0 a HELLO lease=300 path=proxy\n"
	                 "0 b HELLO\n"
	                 "10 a ENTER m\n"
	                 "11 b ENTER m\n"
	                 "20 a CLOSE\n",
	                 "[    2] a welcome\n"
	                 "[    2] b welcome\n"
	                 "[   12] a granted m #1\n"
	                 "[   72] b granted m #2 abandoned\n");
}

static void a_lease_only_server_ignores_evidence(void **state)
{
	struct dmonitor_core_options options = dmonitor_core_defaults;

	(void)state;
	options.lease_only = true;
	world_story_with(&options,
	                 "0 a HELLO lease=300 path=direct\n"
	                 "0 b HELLO\n"
	                 "10 a ENTER m\n"
	                 "11 b ENTER m\n"
	                 "20 a CLOSE eof\n",
	                 "[    2] a welcome release=lease\n"
	                 "[    2] b welcome release=lease\n"
	                 "[   12] a granted m #1\n"
	                 "[  312] b granted m #2 abandoned\n");
}

static void a_stall_of_the_server_renews_a_disconnected_session(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=proxy\n"
	            "0 b HELLO\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "20 a CLOSE\n"
	            "100 - STALL 900\n"
	            "1200 a RESUME path=proxy\n"
	            "1210 a EXIT m\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1\n"
	            "[ 1202] a welcome resumed last=1 release=lease\n"
	            "[ 1212] b granted m #2\n"
	            "[ 1212] a success m next=b\n");
}

static void a_waiter_that_resumes_within_50_ms_is_not_overtaken(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "12 c ENTER m\n"
	            "20 b CLOSE\n"
	            "30 a EXIT m\n"
	            "40 a ENTER m timeout=0\n"
	            "60 b RESUME path=proxy\n"
	            "62 b REPEAT\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] a granted m #1\n"
	            "[   32] a success m next=-\n"
	            "[   42] a timeout m\n"
	            "[   62] b welcome resumed last=1 release=lease\n"
	            "[   64] b granted m #2\n");
}

static void an_overtaken_waiter_keeps_its_position(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "12 c ENTER m\n"
	            "20 b CLOSE\n"
	            "30 a EXIT m\n"
	            "80 a ENTER m\n"
	            "90 b RESUME path=proxy\n"
	            "100 c EXIT m\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] a granted m #1\n"
	            "[   32] a success m next=-\n"
	            "[   72] c granted m #2\n"
	            "[   92] b welcome resumed last=1 release=lease\n"
	            "[  102] b granted m #3\n"
	            "[  102] c success m next=b\n");
}

static void a_monitor_with_only_overtaken_waiters_is_free(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m\n"
	            "12 c ENTER m\n"
	            "20 b,c CLOSE\n"
	            "30 a EXIT m\n"
	            "100 a ENTER m timeout=0\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] a granted m #1\n"
	            "[   32] a success m next=-\n"
	            "[  102] a granted m #2\n");
}

static void a_timeout_of_the_disconnected_waiter_lets_the_next_in(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 a ENTER m\n"
	            "11 b ENTER m timeout=30\n"
	            "12 c ENTER m\n"
	            "20 b CLOSE\n"
	            "30 a EXIT m\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] a granted m #1\n"
	            "[   32] a success m next=-\n"
	            "[   43] c granted m #2\n");
}

static void a_signal_skips_an_overtaken_waiter(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 b ENTER m\n"
	            "12 b WAIT m x\n"
	            "14 c ENTER m\n"
	            "16 c WAIT m x\n"
	            "18 a ENTER m\n"
	            "20 b CLOSE\n"
	            "100 a EXIT m signal=x\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] b granted m #1\n"
	            "[   16] c granted m #2\n"
	            "[   20] a granted m #3\n"
	            "[  102] c granted_after_wait m x #4\n"
	            "[  102] a success m next=c woken=1\n");
}

static void a_signal_is_passed_on_when_its_receiver_is_overtaken(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 b ENTER m\n"
	            "12 b WAIT m x\n"
	            "14 c ENTER m\n"
	            "16 c WAIT m x\n"
	            "18 a ENTER m\n"
	            "20 b CLOSE\n"
	            "30 a EXIT m signal=x\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] b granted m #1\n"
	            "[   16] c granted m #2\n"
	            "[   20] a granted m #3\n"
	            "[   32] a success m next=- woken=1\n"
	            "[   72] c granted_after_wait m x #4\n");
}

static void a_signal_is_kept_for_the_only_waiter(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 b ENTER m\n"
	            "12 b WAIT m x\n"
	            "14 c ENTER m\n"
	            "16 c WAIT m x\n"
	            "18 a ENTER m\n"
	            "20 b CLOSE\n"
	            "21 c CLOSE\n"
	            "100 a EXIT m signal=x\n"
	            "200 b RESUME path=proxy\n"
	            "202 b REPEAT\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] b granted m #1\n"
	            "[   16] c granted m #2\n"
	            "[   20] a granted m #3\n"
	            "[  102] a success m next=- woken=1\n"
	            "[  202] b welcome resumed last=2 release=lease\n"
	            "[  204] b granted_after_wait m x #4\n");
}

static void an_overtaken_waiter_does_not_hold_up_turns(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 b ENTER m\n"
	            "12 b WAIT m x\n"
	            "14 c ENTER m\n"
	            "16 c WAIT m x\n"
	            "18 a ENTER m\n"
	            "20 b CLOSE\n"
	            "100 a EXIT m broadcast=x turns\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] b granted m #1\n"
	            "[   16] c granted m #2\n"
	            "[   20] a granted m #3\n"
	            "[  102] c granted_after_wait m x #4\n"
	            "[  102] a success m next=c woken=0\n");
}

static void a_turn_moves_on_when_its_waiter_is_overtaken(void **state)
{
	(void)state;
	world_story("0 a,b,c HELLO path=proxy\n"
	            "10 b ENTER m\n"
	            "12 b WAIT m x\n"
	            "14 c ENTER m\n"
	            "16 c WAIT m x\n"
	            "18 a ENTER m\n"
	            "20 b CLOSE\n"
	            "30 a EXIT m broadcast=x turns\n",
	            "[    2] a welcome release=lease\n"
	            "[    2] b welcome release=lease\n"
	            "[    2] c welcome release=lease\n"
	            "[   12] b granted m #1\n"
	            "[   16] c granted m #2\n"
	            "[   20] a granted m #3\n"
	            "[   32] a success m next=- woken=0\n"
	            "[   72] c granted_after_wait m x #4\n");
}

static void a_namesake_learns_when_the_old_session_expires(void **state)
{
	(void)state;
	world_story("0 a HELLO lease=300 path=proxy\n"
	            "10 a CLOSE\n"
	            "20 a OPEN\n"
	            "20 a HELLO path=proxy\n"
	            "310 a HELLO path=proxy\n",
	            "[    2] a welcome release=lease\n"
	            "[   72] a id_in_use retry=231\n"
	            "[  312] a welcome release=lease\n");
}

static void only_the_same_key_resumes_a_polling_client(void **state)
{
	(void)state;
	world_story("0 ~a OPEN key=1\n"
	            "1 ~a ENTER m\n"
	            "10 ~a CLOSE\n"
	            "20 ~a OPEN key=1\n"
	            "21 ~a CHECK_GRANT m\n"
	            "30 ~a CLOSE\n"
	            "40 ~a OPEN key=2\n"
	            "41 ~a CHECK_GRANT m\n",
	            "[    3] ~a granted m #1\n"
	            "[   23] ~a granted m #1\n"
	            "[   93] ~a not_waiting m\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(eof_on_a_direct_connection_releases_at_once),
		cmocka_unit_test(a_local_reset_releases_after_50_ms),
		cmocka_unit_test(a_remote_reset_releases_when_the_lease_expires),
		cmocka_unit_test(eof_from_a_proxy_releases_when_the_lease_expires),
		cmocka_unit_test(an_owner_resumes_within_its_lease),
		cmocka_unit_test(each_hello_decides_the_rule_again),
		cmocka_unit_test(an_explicit_grace_period_applies_to_every_session),
		cmocka_unit_test(a_lease_only_server_ignores_evidence),
		cmocka_unit_test(a_stall_of_the_server_renews_a_disconnected_session),
		cmocka_unit_test(a_waiter_that_resumes_within_50_ms_is_not_overtaken),
		cmocka_unit_test(an_overtaken_waiter_keeps_its_position),
		cmocka_unit_test(a_monitor_with_only_overtaken_waiters_is_free),
		cmocka_unit_test(a_timeout_of_the_disconnected_waiter_lets_the_next_in),
		cmocka_unit_test(a_signal_skips_an_overtaken_waiter),
		cmocka_unit_test(a_signal_is_passed_on_when_its_receiver_is_overtaken),
		cmocka_unit_test(a_signal_is_kept_for_the_only_waiter),
		cmocka_unit_test(an_overtaken_waiter_does_not_hold_up_turns),
		cmocka_unit_test(a_turn_moves_on_when_its_waiter_is_overtaken),
		cmocka_unit_test(a_namesake_learns_when_the_old_session_expires),
		cmocka_unit_test(only_the_same_key_resumes_a_polling_client),
	};

	return cmocka_run_group_tests_name("release", tests, NULL, NULL);
}
