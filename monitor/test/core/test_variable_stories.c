/*
 * test_variable_stories.c: what becomes of a monitor's variables, rule by rule, as scripts and
 * their traces in virtual time (world.h). A value is told by its size.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "monitor/test/support/world.h"

static void a_grant_carries_what_has_changed_and_only_that(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m since=0\n"
	            "20 a EXIT m set=x:1,y:2\n"
	            "30 b ENTER m since=0\n"
	            "40 b EXIT m set=y:3,z:4 unset=x,never\n"
	            "50 a ENTER m since=mine\n"
	            "60 a EXIT m\n"
	            "70 b ENTER m since=mine\n"
	            "80 b EXIT m\n"
	            "90 b ENTER m\n",
	            "[    2] a welcome\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1 all\n"
	            "[   22] a success m next=-\n"
	            "[   32] b granted m #2 all x:1 y:2\n"
	            "[   42] b success m next=-\n"
	            "[   52] a granted m #3 changes y:3 z:4 -x\n"
	            "[   62] a success m next=-\n"
	            "[   72] b granted m #4 changes\n"
	            "[   82] b success m next=-\n"
	            "[   92] b granted m #5\n");
}

static void what_an_owner_wrote_does_not_come_back_to_it(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 a ENTER m since=0\n"
	            "20 a WAIT m c set=x:1 timeout=0 since=mine\n"
	            "30 a WAIT m c set=y:1 timeout=20 since=mine\n"
	            "35 b ENTER m\n"
	            "40 b EXIT m set=z:9\n",
	            "[    2] a welcome\n"
	            "[    2] b welcome\n"
	            "[   12] a granted m #1 all\n"
	            "[   22] a granted_after_wait m c #2 timed_out changes\n"
	            "[   37] b granted m #3\n"
	            "[   42] b success m next=-\n"
	            "[   52] a granted_after_wait m c #4 timed_out changes z:9\n");
}

static void who_dies_inside_leaves_what_it_found(void **state)
{
	(void)state;
	world_story("0 a,b HELLO\n"
	            "10 ~p ENTER m\n"
	            "20 ~p EXIT m set=x:1\n"
	            "30 a ENTER m\n"
	            "40 a WAIT m c timeout=0 set=x:2\n"
	            "50 ~p ENTER m\n"
	            "60 a CLOSE\n"
	            "200 ~p CHECK_GRANT m since=0\n"
	            "210 ~p EXIT m\n"
	            "220 b ENTER m since=0\n"
	            "230 b BYE\n"
	            "240 ~p ENTER m since=0\n",
	            "[    2] a welcome\n"
	            "[    2] b welcome\n"
	            "[   12] ~p granted m #1\n"
	            "[   22] ~p success m next=-\n"
	            "[   32] a granted m #2\n"
	            "[   42] a granted_after_wait m c #3 timed_out\n"
	            "[   52] ~p queued m\n"
	            "[  202] ~p granted m #4 abandoned all x:2\n"
	            "[  212] ~p success m next=-\n"
	            "[  222] b granted m #5 all x:2\n"
	            "[  232] b bye\n"
	            "[  242] ~p granted m #6 all x:2\n");
}

static void what_is_refused_writes_nothing(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 10,
		                                    .conditions = 1,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 2,
		                                    .variable_bytes = 20,
		                                    .all_variable_bytes = 800 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b,c HELLO\n"
	                    "10 a ENTER m since=0\n"
	                    /* Too many, too long; what was set with them is not there either. */
	                    "20 a EXIT m set=x:1,y:1,z:1 signal=c\n"
	                    "30 a EXIT m set=x:1,y:18\n"
	                    "40 a CHECK m\n"
	                    "50 a EXIT m set=x:1,y:17\n"
	                    /* In exchange for others, it fits. */
	                    "60 a ENTER m since=0\n"
	                    "70 a EXIT m set=z:17 unset=y\n"
	                    /* A WAIT that is refused for its condition has written nothing. */
	                    "80 b ENTER m\n"
	                    "90 b WAIT m c\n"
	                    "100 a ENTER m since=0\n"
	                    "110 a WAIT m d set=x:2 unset=z\n"
	                    "120 a EXIT m signal=c\n"
	                    "130 b EXIT m\n"
	                    "140 a ENTER m since=0\n"
	                    /* Of all monitors together there is room for one more. */
	                    "150 c ENTER n\n"
	                    "160 c WAIT n c timeout=0 set=v:1 since=0\n"
	                    "170 c EXIT n set=w:1\n"
	                    "180 c EXIT n unset=v\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[    2] c welcome\n"
	                    "[   12] a granted m #1 all\n"
	                    "[   22] a limit m\n"
	                    "[   32] a limit m\n"
	                    "[   42] a owner m\n"
	                    "[   52] a success m next=-\n"
	                    "[   62] a granted m #2 all x:1 y:17\n"
	                    "[   72] a success m next=-\n"
	                    "[   82] b granted m #3\n"
	                    "[  102] a granted m #4 all x:1 z:17\n"
	                    "[  112] a limit m d\n"
	                    "[  122] b granted_after_wait m c #5\n"
	                    "[  122] a success m next=b woken=1\n"
	                    "[  132] b success m next=-\n"
	                    "[  142] a granted m #6 all x:1 z:17\n"
	                    "[  152] c granted n #7\n"
	                    "[  162] c granted_after_wait n c #8 timed_out all v:1\n"
	                    "[  172] c limit n\n"
	                    "[  182] c success n next=-\n");
}

/* With leave it goes all the same, and with nothing: c is not signalled, y not unset. */
static void who_says_leave_is_out_though_it_is_refused(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 10,
		                                    .conditions = 10,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 2,
		                                    .variable_bytes = 20,
		                                    .all_variable_bytes = 800 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b,c HELLO\n"
	                    "10 a ENTER m\n"
	                    "20 a EXIT m set=y:1\n"
	                    "30 c ENTER m\n"
	                    "40 c WAIT m c timeout=150\n"
	                    "50 a ENTER m since=0\n"
	                    "60 b ENTER m since=0\n"
	                    "70 a EXIT m set=x:1,z:20 unset=y signal=c broadcast=c leave\n"
	                    "80 a REPEAT\n"
	                    "90 a EXIT m leave\n"
	                    /* What is not refused for a limit is as without it. */
	                    "100 b EXIT m set=x:1 leave\n"
	                    /* Unanswered, the refusal comes all the same, and once more. */
	                    "110 b ENTER m\n"
	                    "120 ~p ENTER m\n"
	                    "130 b EXIT m set=x:1,z:20 leave quiet\n"
	                    "140 b ENTER n\n"
	                    "150 ~p EXIT m set=x:20 leave\n"
	                    "160 ~p CHECK_GRANT m\n"
	                    "170 a ENTER m since=0\n"
	                    "180 a EXIT m set=x:20\n"
	                    "200 a EXIT m\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[    2] c welcome\n"
	                    "[   12] a granted m #1\n"
	                    "[   22] a success m next=-\n"
	                    "[   32] c granted m #2\n"
	                    "[   52] a granted m #3 all y:1\n"
	                    "[   72] b granted m #4 all y:1\n"
	                    "[   72] a limit m\n"
	                    "[   82] a limit m\n"
	                    "[   92] a not_owner m\n"
	                    "[  102] b success m next=-\n"
	                    "[  112] b granted m #5\n"
	                    "[  122] ~p queued m\n"
	                    "[  132] b limit m\n"
	                    "[  142] b granted n #7 failed=limit\n"
	                    "[  152] ~p limit m\n"
	                    "[  162] ~p not_waiting m\n"
	                    "[  172] a granted m #8 all y:1 x:1\n"
	                    "[  182] a limit m\n"
	                    "[  202] c granted_after_wait m c #9 timed_out\n"
	                    "[  202] a success m next=c\n");
}

/* What it was told of a dead owner it can pass on, refused or not. */
static void who_says_leave_can_pass_an_abandonment_on(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 10,
		                                    .conditions = 10,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 2,
		                                    .variable_bytes = 20,
		                                    .all_variable_bytes = 800 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b HELLO\n"
	                    "10 a ENTER m\n"
	                    "20 a CLOSE\n"
	                    "100 b ENTER m\n"
	                    "110 b EXIT m set=x:20 abandoned leave\n"
	                    "120 b ENTER m\n"
	                    "130 b EXIT m set=x:20 leave\n"
	                    "140 b ENTER m\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[   12] a granted m #1\n"
	                    "[  102] b granted m #2 abandoned\n"
	                    "[  112] b limit m\n"
	                    "[  122] b granted m #3 abandoned\n"
	                    "[  132] b limit m\n"
	                    "[  142] b granted m #4\n");
}

static void what_was_unset_is_told_until_it_is_forgotten(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 10,
		                                    .conditions = 10,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 3,
		                                    .variable_bytes = 100,
		                                    .all_variable_bytes = 10000 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b HELLO\n"
	                    "10 a ENTER m since=0\n"
	                    "20 a EXIT m set=x:1,y:1,z:1\n"
	                    "30 b ENTER m since=0\n"
	                    "40 b EXIT m unset=x,y\n"
	                    "50 a ENTER m since=1\n"
	                    "60 a EXIT m set=w:1\n"
	                    /* Now x, the first that was unset, is forgotten: w and z, and y. */
	                    "70 a ENTER m since=1\n"
	                    "80 a EXIT m\n"
	                    "90 a ENTER m since=2\n"
	                    "100 a EXIT m\n"
	                    /* A token that nobody has been given is one of another server. */
	                    "110 a ENTER m since=9\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[   12] a granted m #1 all\n"
	                    "[   22] a success m next=-\n"
	                    "[   32] b granted m #2 all x:1 y:1 z:1\n"
	                    "[   42] b success m next=-\n"
	                    "[   52] a granted m #3 changes -x -y\n"
	                    "[   62] a success m next=-\n"
	                    "[   72] a granted m #4 all z:1 w:1\n"
	                    "[   82] a success m next=-\n"
	                    "[   92] a granted m #5 changes w:1\n"
	                    "[  102] a success m next=-\n"
	                    "[  112] a granted m #6 all z:1 w:1\n");
}

static void a_repeated_request_is_answered_with_its_values_and_done_once(void **state)
{
	(void)state;
	world_story("0 a HELLO\n"
	            "10 ~p ENTER m\n"
	            "20 ~p EXIT m set=x:1,y:0\n"
	            "30 a ENTER m since=0\n"
	            "40 a REPEAT\n"
	            "50 a CLOSE\n"
	            "60 a RESUME\n"
	            "70 a REPEAT\n"
	            "80 a EXIT m set=x:2\n"
	            "90 ~p ENTER m since=0\n"
	            "100 ~p EXIT m set=x:3\n"
	            "110 a REPEAT\n"
	            "120 ~p ENTER m since=0\n"
	            "130 ~p CHECK_GRANT m since=mine\n"
	            "140 ~p CHECK_GRANT m since=2\n"
	            "150 ~p CHECK_GRANT m\n",
	            "[    2] a welcome\n"
	            "[   12] ~p granted m #1\n"
	            "[   22] ~p success m next=-\n"
	            "[   32] a granted m #2 all x:1 y:0\n"
	            "[   42] a granted m #2 all x:1 y:0\n"
	            "[   62] a welcome resumed last=1\n"
	            "[   72] a granted m #2 all x:1 y:0\n"
	            "[   82] a success m next=-\n"
	            "[   92] ~p granted m #3 all y:0 x:2\n"
	            "[  102] ~p success m next=-\n"
	            "[  112] a success m next=-\n"
	            "[  122] ~p granted m #4 all y:0 x:3\n"
	            "[  132] ~p granted m #4 changes\n"
	            "[  142] ~p granted m #4 changes x:3\n"
	            "[  152] ~p granted m #4\n");
}

static void who_polls_asks_for_variables_with_each_check(void **state)
{
	(void)state;
	world_story("0 ~p ENTER m since=0\n"
	            "10 ~q ENTER m since=0\n"
	            "20 ~p EXIT m set=x:1\n"
	            "30 ~q CHECK_GRANT m\n"
	            "40 ~q CHECK_GRANT m since=0\n"
	            "50 ~q WAIT m c timeout=0 set=y:1 since=0\n"
	            "60 ~q CHECK_AWAKENED m c since=mine\n"
	            "70 ~q CHECK_AWAKENED m c since=0\n"
	            "80 ~q CHECK_AWAKENED m c\n",
	            "[    2] ~p granted m #1 all\n"
	            "[   12] ~q queued m\n"
	            "[   22] ~p success m next=~q\n"
	            "[   32] ~q granted m #2\n"
	            "[   42] ~q granted m #2 all x:1\n"
	            "[   52] ~q waiting_on_condition m c\n"
	            "[   62] ~q granted_after_wait m c #3 timed_out changes\n"
	            "[   72] ~q granted_after_wait m c #3 timed_out all x:1 y:1\n"
	            "[   82] ~q granted_after_wait m c #3 timed_out\n");
}

static void a_monitor_with_variables_stays(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 1,
		                                    .conditions = 10,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 10,
		                                    .variable_bytes = 100,
		                                    .all_variable_bytes = 10000 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b HELLO\n"
	                    "10 a ENTER m\n"
	                    "20 a EXIT m set=x:0\n"
	                    "30 a BYE\n"
	                    "40 b ENTER n\n"
	                    "50 b ENTER m since=0\n"
	                    "60 b EXIT m unset=x\n"
	                    "70 b ENTER n\n"
	                    "80 b EXIT n\n"
	                    /* Of the monitor that was there before, nothing is known any more. */
	                    "90 b ENTER m since=2\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[   12] a granted m #1\n"
	                    "[   22] a success m next=-\n"
	                    "[   32] a bye\n"
	                    "[   42] b limit n\n"
	                    "[   52] b granted m #2 all x:0\n"
	                    "[   62] b success m next=-\n"
	                    "[   72] b granted n #3\n"
	                    "[   82] b success n next=-\n"
	                    "[   92] b granted m #4 all\n");
}

/* An EXIT of ~p's id on another connection is held until ~p has ended; meanwhile ~p goes on
 * probation, so the EXIT is its own. It falls due together with b's time-out, and comes after it.
 */
static void an_exit_that_was_held_writes_too(void **state)
{
	(void)state;
	world_story("0 b HELLO\n"
	            "5 ~p ENTER m\n"
	            "10 ~p EXIT m set=x:1\n"
	            "20 ~p ENTER m\n"
	            "30 b ENTER m timeout=50\n"
	            "30 ~q EXIT m set=x:2,y:2 as=~p\n"
	            "40 ~p CLOSE\n"
	            "200 ~r ENTER m since=0\n",
	            "[    2] b welcome\n"
	            "[    7] ~p granted m #1\n"
	            "[   12] ~p success m next=-\n"
	            "[   22] ~p granted m #2\n"
	            "[   82] b timeout m\n"
	            "[   82] ~q success m next=-\n"
	            "[  202] ~r granted m #3 all x:2 y:2\n");
}

/* Each takes 258 bytes, or 257 without a value: x is forgotten at m, so that p has room at n. */
static void what_was_unset_at_one_monitor_leaves_the_others_their_room(void **state)
{
	static const struct dmonitor_limits few = { .sessions = 10,
		                                    .monitors = 10,
		                                    .conditions = 10,
		                                    .places = 10,
		                                    .clients = 10,
		                                    .ids = 10,
		                                    .variables = 3,
		                                    .variable_bytes = 100,
		                                    .all_variable_bytes = 600 };

	(void)state;
	world_story_limited(&few,
	                    "0 a,b HELLO\n"
	                    "10 a ENTER m since=0\n"
	                    "20 a EXIT m set=x:1,y:1\n"
	                    "30 a ENTER m since=1\n"
	                    "40 a EXIT m unset=x\n"
	                    "50 b ENTER n\n"
	                    "60 b EXIT n set=p:1\n"
	                    "70 a ENTER m since=1\n"
	                    "80 a EXIT m set=z:1\n",
	                    "[    2] a welcome\n"
	                    "[    2] b welcome\n"
	                    "[   12] a granted m #1 all\n"
	                    "[   22] a success m next=-\n"
	                    "[   32] a granted m #2 changes\n"
	                    "[   42] a success m next=-\n"
	                    "[   52] b granted n #3\n"
	                    "[   62] b success n next=-\n"
	                    "[   72] a granted m #4 all y:1\n"
	                    "[   82] a limit m\n");
}

/* After a standstill all this falls due at once: c's end, by which b is granted m; b's end, by
 * which ~p is; and an EXIT of ~p that was held. What b is told is what was there then. */
static void what_was_lent_to_a_grant_is_not_changed_under_it(void **state)
{
	(void)state;
	world_story("0 c HELLO\n"
	            "1 b HELLO lease=200\n"
	            "5 ~s ENTER m\n"
	            "10 ~s EXIT m set=x:1,y:1\n"
	            "20 c ENTER m\n"
	            "30 b ENTER m since=0\n"
	            "31 b MUTE\n"
	            "40 ~p ENTER m\n"
	            "160 c CLOSE\n"
	            "185 ~q EXIT m set=x:2,z:2 unset=y as=~p\n"
	            "190 ~p CLOSE\n"
	            "205 - STALL 60\n"
	            "400 ~s ENTER m since=0\n",
	            "[    2] c welcome\n"
	            "[    3] b welcome\n"
	            "[    7] ~s granted m #1\n"
	            "[   12] ~s success m next=-\n"
	            "[   22] c granted m #2\n"
	            "[   42] ~p queued m\n"
	            "[  266] b granted m #3 abandoned all x:1 y:1\n"
	            "[  266] ~q success m next=-\n"
	            "[  402] ~s granted m #5 all x:2 z:2\n");
}

/* The same, but m keeps only what was unset, of which b is told; what ~p held lets go of m. */
static void what_was_lent_to_a_grant_does_not_go_under_it(void **state)
{
	(void)state;
	world_story("0 c HELLO\n"
	            "1 b HELLO lease=200\n"
	            "5 ~s ENTER m\n"
	            "10 ~s EXIT m set=x:1,y:1\n"
	            "20 c ENTER m\n"
	            "22 c WAIT m k timeout=0 unset=x,y\n"
	            "30 b ENTER m since=1\n"
	            "31 b MUTE\n"
	            "40 ~p ENTER m\n"
	            "160 c CLOSE\n"
	            "185 ~q EXIT m as=~p\n"
	            "190 ~p CLOSE\n"
	            "205 - STALL 60\n",
	            "[    2] c welcome\n"
	            "[    3] b welcome\n"
	            "[    7] ~s granted m #1\n"
	            "[   12] ~s success m next=-\n"
	            "[   22] c granted m #2\n"
	            "[   24] c granted_after_wait m k #3 timed_out\n"
	            "[   42] ~p queued m\n"
	            "[  266] b granted m #4 abandoned changes -x -y\n"
	            "[  266] ~q success m next=-\n");
}

static void a_full_monitor_reports_recent_deletions(void **state)
{
	struct dmonitor_limits full[3];

	(void)state;
	full[0] = dmonitor_core_defaults.limits;
	full[0].spare_deletions = 1;
	full[2] = full[1] = full[0];
	full[0].variables = 2;
	full[1].variable_bytes = 4;
	full[2].all_variable_bytes = 4 + 2 * DMONITOR_VARIABLE_COST;
	for (int i = 0; i < 3; i++)
		world_story_limited(&full[i],
		                    "0 a HELLO\n"
		                    "10 a ENTER m\n"
		                    "20 a WAIT m c timeout=0 set=k:1,x:1\n"
		                    "30 a WAIT m c timeout=0 set=y:1 unset=x since=1\n"
		                    "40 a WAIT m c timeout=0 set=x:1 unset=y since=1\n"
		                    "50 a WAIT m c timeout=0 set=z:1 unset=x since=3\n"
		                    "60 a WAIT m c timeout=0 since=2\n",
		                    "[    2] a welcome\n"
		                    "[   12] a granted m #1\n"
		                    "[   22] a granted_after_wait m c #2 timed_out\n"
		                    "[   32] a granted_after_wait m c #3 timed_out changes y:1 -x\n"
		                    "[   42] a granted_after_wait m c #4 timed_out changes x:1 -y\n"
		                    "[   52] a granted_after_wait m c #5 timed_out changes z:1 -x\n"
		                    "[   62] a granted_after_wait m c #6 timed_out all k:1 z:1\n");
}

static void spare_deletions_have_a_server_wide_limit(void **state)
{
	struct dmonitor_limits limits = dmonitor_core_defaults.limits;
	char *script, *trace;
	size_t script_bytes, trace_bytes;
	FILE *in = open_memstream(&script, &script_bytes),
	     *out = open_memstream(&trace, &trace_bytes);

	(void)state;
	limits.variables = limits.spare_deletions = 1;
	for (int i = 0; i <= DMONITOR_SPARE_FACTOR; i++) {
		for (int step = 0; step < 2; step++) {
			const int token = 2 * i + step + 1, ms = 10 * token;

			fprintf(in, "%d ~p ENTER m%d\n%d ~p EXIT m%d %s\n", ms, i, ms + 5, i,
			        step == 0 ? "set=x:1" : "set=y:1 unset=x");
			fprintf(out, "[%5d] ~p granted m%d #%d\n[%5d] ~p success m%d next=-\n",
			        ms + 2, i, token, ms + 7, i);
		}
	}
	fputs("400 ~p ENTER m0 since=1\n410 ~p ENTER m1 since=3\n", in);
	fputs("[  402] ~p granted m0 #35 all y:1\n[  412] ~p granted m1 #36 changes y:1 -x\n", out);
	fclose(in);
	fclose(out);
	world_story_limited(&limits, script, trace);
	free(script);
	free(trace);
}

/* Let a polling client enter m and exit with ${changes}; return what its grant carried. */
static int visit(struct dmonitor_core *core, uint64_t since, struct dmonitor_variable *changes)
{
	struct dmonitor_request enter = { .action = DMONITOR_ACTION_ENTER,
		                          .process_id = "p",
		                          .monitor_name = "m",
		                          .timeout_ms = -1 };
	struct dmonitor_request leave = enter;
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE, .now_ns = 1, .peer = 1 };
	struct dmonitor_outbox outbox = { .count = 0 };
	int carried;

	enter.wants_variables = true;
	enter.variables_since = since;
	event.request = &enter;
	assert_int_equal(dmonitor_core_step(core, &event, &outbox), 0);
	assert_int_equal(outbox.count, 1);
	carried = (int)outbox.deliveries[0].reply.carried;
	leave.action = DMONITOR_ACTION_EXIT;
	leave.changes = changes;
	event.request = &leave;
	assert_int_equal(dmonitor_core_step(core, &event, &outbox), 0);
	dmonitor_outbox_fini(&outbox);
	return carried;
}

/* A client may have cached values that the restored state lacks. Forgetting a deletion from before
 * the restore must not make that cache valid again. */
static void a_cache_from_before_an_outdated_restore_stays_invalid(void **state)
{
	struct dmonitor_core_options options = dmonitor_core_defaults;
	struct dmonitor_variable x = { .name = "x", .bytes = "1", .size_bytes = 1 };
	struct dmonitor_variable y = { .name = "y", .bytes = "1", .size_bytes = 1 };
	struct dmonitor_variable z = { .name = "z", .bytes = "1", .size_bytes = 1 };
	struct dmonitor_variable no_x = { .name = "x", .unset = true };
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .now_ns = 1, .server = "s" };
	struct dmonitor_outbox outbox = { .count = 0 };
	struct dmonitor_core *core, *restored;
	uint64_t cached;

	(void)state;
	options.limits.variables = 2;
	options.limits.spare_deletions = 0;
	core = dmonitor_core_new(&options);
	dmonitor_core_keep(core);
	assert_int_equal(dmonitor_core_step(core, &start, &outbox), 0);
	x.next = &y;
	visit(core, 0, &x);
	visit(core, 0, &no_x);
	restored = dmonitor_core_copy(core, &options);
	assert_non_null(restored);
	y.bytes = "2";
	visit(core, 0, &y);
	cached = dmonitor_core_token(core);

	start.token = cached + 100;
	start.old = true;
	assert_int_equal(dmonitor_core_step(restored, &start, &outbox), 0);
	assert_int_equal(visit(restored, cached, &z), DMONITOR_CARRIED_ALL);
	assert_int_equal(visit(restored, cached, NULL), DMONITOR_CARRIED_ALL);
	dmonitor_outbox_fini(&outbox);
	dmonitor_core_free(&restored);
	dmonitor_core_free(&core);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_grant_carries_what_has_changed_and_only_that),
		cmocka_unit_test(what_an_owner_wrote_does_not_come_back_to_it),
		cmocka_unit_test(who_dies_inside_leaves_what_it_found),
		cmocka_unit_test(what_is_refused_writes_nothing),
		cmocka_unit_test(who_says_leave_is_out_though_it_is_refused),
		cmocka_unit_test(who_says_leave_can_pass_an_abandonment_on),
		cmocka_unit_test(what_was_unset_is_told_until_it_is_forgotten),
		cmocka_unit_test(what_was_unset_at_one_monitor_leaves_the_others_their_room),
		cmocka_unit_test(a_repeated_request_is_answered_with_its_values_and_done_once),
		cmocka_unit_test(who_polls_asks_for_variables_with_each_check),
		cmocka_unit_test(a_full_monitor_reports_recent_deletions),
		cmocka_unit_test(spare_deletions_have_a_server_wide_limit),
		cmocka_unit_test(a_cache_from_before_an_outdated_restore_stays_invalid),
		cmocka_unit_test(a_monitor_with_variables_stays),
		cmocka_unit_test(an_exit_that_was_held_writes_too),
		cmocka_unit_test(what_was_lent_to_a_grant_is_not_changed_under_it),
		cmocka_unit_test(what_was_lent_to_a_grant_does_not_go_under_it),
	};

	return cmocka_run_group_tests_name("variable stories", tests, NULL, NULL);
}
