/* test_grace.c: how long the grace period after a restart or a suspension lasts, in virtual time.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/server/grace.h"

enum { MS = 1000000, CLIENTS = 10000, ALWAYS = 1000000 };

/* The simulated load. From time 0 until the respective time, the server is blocked, has connections
 * waiting to be accepted, and sees clients reconnect. */
struct conditions {
	int64_t blocked_ms, backlog_ms;
	int64_t returning_ms; /* one client reconnects every 100 ms */
};

static int64_t end_ms(struct grace *grace, struct conditions until)
{
	for (int64_t now_ms = until.blocked_ms; grace->due_ns != INT64_MAX;
	     now_ms = grace->due_ns / MS) {
		const int64_t returned =
		    (now_ms < until.returning_ms ? now_ms : until.returning_ms) / 100;

		grace_sample(grace, now_ms * MS, (size_t)(CLIENTS - returned),
		             now_ms <= until.backlog_ms);
	}
	return grace->end_ns / MS;
}

static void extensions_follow_delays_and_are_bounded(void **state)
{
	static const struct {
		struct conditions until;
		int64_t end_ms;
	} cases[] = {
		{ { .backlog_ms = 100, .returning_ms = 1000 }, 3000 },
		{ { .backlog_ms = 1000 }, 5000 },
		{ { .blocked_ms = 2000 }, 7000 },
		{ { .blocked_ms = 20000 }, 29000 },
		{ { .returning_ms = 10000 }, 11500 },
		{ { .backlog_ms = ALWAYS }, 9000 },
		{ { .backlog_ms = ALWAYS, .returning_ms = ALWAYS }, 33000 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct grace grace;

		grace_init(&grace, 3000, 0, 0);
		assert_int_equal(end_ms(&grace, cases[i].until), cases[i].end_ms);
	}
}

static void a_suspension_starts_a_new_period(void **state)
{
	struct grace grace;

	(void)state;
	grace_init(&grace, 100, 0, 0);
	assert_int_equal(end_ms(&grace, (struct conditions){ 0 }), 100);
	grace_resume(&grace);
	assert_int_equal(end_ms(&grace, (struct conditions){ .blocked_ms = 60000 }), 63000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(extensions_follow_delays_and_are_bounded),
		cmocka_unit_test(a_suspension_starts_a_new_period),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
