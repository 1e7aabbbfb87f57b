/* test_turns.c: scripted tests of broadcasts that wake their waiters one at a time ("in turns"). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/test/support/world.h"

/* Clients b, c and d wait on the condition `go`, in that order, and client a holds the monitor. */
#define THREE_WAIT                                                                                 \
	"0 a,b,c,d HELLO\n"                                                                        \
	"10 b ENTER m\n11 b WAIT m go\n"                                                           \
	"12 c ENTER m\n13 c WAIT m go\n"                                                           \
	"14 d ENTER m\n15 d WAIT m go\n"                                                           \
	"16 a ENTER m\n"
#define SETUP_TRACE                                                                                \
	"[    2] a welcome\n[    2] b welcome\n[    2] c welcome\n[    2] d welcome\n"             \
	"[   12] b granted m #1\n[   14] c granted m #2\n[   16] d granted m #3\n"                 \
	"[   18] a granted m #4\n"

static void each_waiter_wakes_when_the_previous_one_exits(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b EXIT m\n"
	                       "40 c EXIT m\n",
	            SETUP_TRACE "[   22] b granted_after_wait m go #5\n"
	                        "[   22] a success m next=b woken=0\n"
	                        "[   32] c granted_after_wait m go #6\n"
	                        "[   32] b success m next=c\n"
	                        "[   42] d granted_after_wait m go #7\n"
	                        "[   42] c success m next=d\n");
}

static void a_later_broadcast_cancels_the_remaining_turns(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b WAIT m other broadcast=other turns\n"
	                       "40 a ENTER m\n",
	            SETUP_TRACE "[   22] b granted_after_wait m go #5\n"
	                        "[   22] a success m next=b woken=0\n"
	                        "[   42] a granted m #6\n");
}

static void a_later_waiter_gets_no_turn(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b WAIT m go\n"
	                       "40 c EXIT m\n"
	                       "50 d EXIT m\n",
	            SETUP_TRACE "[   22] b granted_after_wait m go #5\n"
	                        "[   22] a success m next=b woken=0\n"
	                        "[   32] c granted_after_wait m go #6\n"
	                        "[   42] d granted_after_wait m go #7\n"
	                        "[   42] c success m next=d\n"
	                        "[   52] d success m next=-\n");
}

static void the_turn_passes_on_when_a_queued_client_leaves(void **state)
{
	(void)state;
	world_story("0 a,b,c,d HELLO\n"
	            "10 b ENTER m\n11 b WAIT m left\n"
	            "12 c ENTER m\n13 c WAIT m right\n"
	            "14 d ENTER m\n15 d WAIT m right\n"
	            "16 a ENTER m\n"
	            "20 a EXIT m broadcast=left,right turns\n"
	            "30 c BYE\n"
	            "40 b EXIT m\n",
	            SETUP_TRACE "[   22] b granted_after_wait m left #5\n"
	                        "[   22] a success m next=b woken=0\n"
	                        "[   32] c bye\n"
	                        "[   42] d granted_after_wait m right #6\n"
	                        "[   42] b success m next=d\n");
}

static void no_waiter_wakes_while_the_previous_one_is_queued(void **state)
{
	(void)state;
	world_story("0 a,b,d HELLO\n"
	            "10 d ENTER m\n11 d WAIT m first\n"
	            "12 b ENTER m\n13 b WAIT m go\n"
	            "14 ~c ENTER m\n16 ~c WAIT m go\n"
	            "18 a ENTER m\n"
	            "20 a EXIT m signal=first broadcast=go turns quiet\n"
	            "30 d EXIT m quiet\n"
	            "40 ~c CHECK_AWAKENED m go\n"
	            "50 b EXIT m quiet\n"
	            "60 ~c CHECK_AWAKENED m go\n",
	            "[    2] a welcome\n"
	            "[    2] b welcome\n"
	            "[    2] d welcome\n"
	            "[   12] d granted m #1\n"
	            "[   14] b granted m #2\n"
	            "[   16] ~c granted m #3\n"
	            "[   18] ~c waiting_on_condition m go\n"
	            "[   20] a granted m #4\n"
	            "[   22] d granted_after_wait m first #5\n"
	            "[   32] b granted_after_wait m go #6\n"
	            "[   42] ~c still_waiting_on_condition m go\n"
	            "[   62] ~c granted_after_wait m go #7\n");
}

#define B_WAITS_BEHIND_C(flags)                                                                    \
	"0 a,b,c HELLO\n"                                                                          \
	"10 b ENTER m\n"                                                                           \
	"12 a ENTER m\n"                                                                           \
	"14 c ENTER m\n"                                                                           \
	"20 b WAIT m go" flags "\n"                                                                \
	"30 a EXIT m broadcast=go turns quiet\n"                                                   \
	"40 c EXIT m broadcast=other turns quiet\n"
#define C_IS_GRANTED                                                                               \
	"[    2] a welcome\n"                                                                      \
	"[    2] b welcome\n"                                                                      \
	"[    2] c welcome\n"                                                                      \
	"[   12] b granted m #1\n"                                                                 \
	"[   22] a granted m #2\n"                                                                 \
	"[   32] c granted m #3\n"

static void an_older_client_can_cancel_the_turn_of_a_fenced_waiter(void **state)
{
	(void)state;
	world_story(B_WAITS_BEHIND_C(" fenced"), C_IS_GRANTED);
	world_story(B_WAITS_BEHIND_C(""), C_IS_GRANTED "[   42] b granted_after_wait m go #4\n");
}

static void waiters_on_two_conditions_are_woken_at_once_unless_they_borrow(void **state)
{
#define D_WAITS_TOO(flags)                                                                         \
	"0 a,b,c,d HELLO\n4 d ENTER m\n6 d WAIT m x\n"                                             \
	"10 b ENTER m\n12 a ENTER m\n14 c ENTER m\n20 b WAIT m go fenced" flags "\n"               \
	"30 a EXIT m broadcast=go turns quiet\n40 c EXIT m broadcast=other turns quiet\n"
#define C_IS_FOURTH                                                                                \
	"[    2] a welcome\n[    2] b welcome\n[    2] c welcome\n[    2] d welcome\n"             \
	"[    6] d granted m #1\n[   12] b granted m #2\n[   22] a granted m #3\n"                 \
	"[   32] c granted m #4\n"
	(void)state;
	world_story(D_WAITS_TOO(""), C_IS_FOURTH "[   42] b granted_after_wait m go #5\n");
	world_story(D_WAITS_TOO(" lend"), C_IS_FOURTH);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_waiter_wakes_when_the_previous_one_exits),
		cmocka_unit_test(a_later_broadcast_cancels_the_remaining_turns),
		cmocka_unit_test(an_older_client_can_cancel_the_turn_of_a_fenced_waiter),
		cmocka_unit_test(waiters_on_two_conditions_are_woken_at_once_unless_they_borrow),
		cmocka_unit_test(a_later_waiter_gets_no_turn),
		cmocka_unit_test(no_waiter_wakes_while_the_previous_one_is_queued),
		cmocka_unit_test(the_turn_passes_on_when_a_queued_client_leaves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
