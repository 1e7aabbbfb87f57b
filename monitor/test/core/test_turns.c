/* test_turns.c: broadcasts that awaken one waiter after the other, told as stories. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/test/support/world.h"

/* b, c and d wait on `go`, in that order, and a is inside. */
#define THREE_WAIT                                                                                 \
	"0 a,b,c,d HELLO\n"                                                                        \
	"10 b ENTER m\n11 b WAIT m go\n"                                                           \
	"12 c ENTER m\n13 c WAIT m go\n"                                                           \
	"14 d ENTER m\n15 d WAIT m go\n"                                                           \
	"16 a ENTER m\n"
#define SO                                                                                         \
	"[    2] a welcome\n[    2] b welcome\n[    2] c welcome\n[    2] d welcome\n"             \
	"[   12] b granted m #1\n[   14] c granted m #2\n[   16] d granted m #3\n"                 \
	"[   18] a granted m #4\n"

static void each_is_awakened_when_the_one_before_has_left(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b EXIT m\n"
	                       "40 c EXIT m\n",
	            SO "[   22] b granted_after_wait m go #5\n"
	               "[   22] a success m next=b woken=0\n"
	               "[   32] c granted_after_wait m go #6\n"
	               "[   32] b success m next=c\n"
	               "[   42] d granted_after_wait m go #7\n"
	               "[   42] c success m next=d\n");
}

static void a_later_word_takes_the_turns_back(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b WAIT m other broadcast=other turns\n"
	                       "40 a ENTER m\n",
	            SO "[   22] b granted_after_wait m go #5\n"
	               "[   22] a success m next=b woken=0\n"
	               "[   42] a granted m #6\n");
}

static void who_waits_later_has_no_turn(void **state)
{
	(void)state;
	world_story(THREE_WAIT "20 a EXIT m broadcast=go turns\n"
	                       "30 b WAIT m go\n"
	                       "40 c EXIT m\n"
	                       "50 d EXIT m\n",
	            SO "[   22] b granted_after_wait m go #5\n"
	               "[   22] a success m next=b woken=0\n"
	               "[   32] c granted_after_wait m go #6\n"
	               "[   42] d granted_after_wait m go #7\n"
	               "[   42] c success m next=d\n"
	               "[   52] d success m next=-\n");
}

static void the_next_has_the_turn_after_one_who_died_in_line(void **state)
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
	            SO "[   22] b granted_after_wait m left #5\n"
	               "[   22] a success m next=b woken=0\n"
	               "[   32] c bye\n"
	               "[   42] d granted_after_wait m right #6\n"
	               "[   42] b success m next=d\n");
}

static void nobody_is_awakened_while_one_with_a_turn_is_in_line(void **state)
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_is_awakened_when_the_one_before_has_left),
		cmocka_unit_test(a_later_word_takes_the_turns_back),
		cmocka_unit_test(who_waits_later_has_no_turn),
		cmocka_unit_test(nobody_is_awakened_while_one_with_a_turn_is_in_line),
		cmocka_unit_test(the_next_has_the_turn_after_one_who_died_in_line),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
