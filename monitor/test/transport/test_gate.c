/* test_gate.c: who may stay connected, and shares of time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "monitor/transport/budget.h"
#include "monitor/transport/gate.h"

#define MS INT64_C(1000000)

static const struct gate_limits limits = {
	.connections = 3, .silent_ms = 1000, .refused = 5, .unread_kib = 64
};

static void the_longest_silent_one_goes_when_there_are_too_many(void **state)
{
	struct gate gate = { .limits = limits };
	struct gate_entry entries[6] = { { .spoken = false } };

	(void)state;
	for (int i = 0; i < 3; i++)
		assert_null(gate_open(&gate, &entries[i], i));
	gate_heard(&gate, &entries[0], 100, true);
	assert_ptr_equal(gate_open(&gate, &entries[3], 3), &entries[1]);
	gate_close(&gate, &entries[1]);
	gate_heard(&gate, &entries[2], 100, true);
	gate_heard(&gate, &entries[3], 100, true);
	/* All speak: the new one goes itself. */
	assert_ptr_equal(gate_open(&gate, &entries[4], 4), &entries[4]);
	gate_close(&gate, &entries[4]);
	gate_close(&gate, &entries[0]);
	assert_null(gate_open(&gate, &entries[5], 5));
	assert_int_equal(gate.open, 3);
}

static void silence_ends_in_the_order_in_which_it_began(void **state)
{
	struct gate gate = { .limits = limits };
	struct gate_entry entries[3] = { { .spoken = false } };

	(void)state;
	assert_null(gate_silent_too_long(&gate, INT64_MAX));
	for (int i = 0; i < 3; i++)
		gate_open(&gate, &entries[i], 10 * i * MS);
	assert_null(gate_silent_too_long(&gate, 999 * MS));
	assert_ptr_equal(gate_silent_too_long(&gate, 1000 * MS), &entries[0]);
	gate_heard(&gate, &entries[0], 100, false); /* nothing valid */
	assert_ptr_equal(gate_silent_too_long(&gate, 1000 * MS), &entries[0]);
	gate_heard(&gate, &entries[0], 100, true);
	assert_null(gate_silent_too_long(&gate, 1009 * MS));
	assert_ptr_equal(gate_silent_too_long(&gate, 1010 * MS), &entries[1]);
	gate_close(&gate, &entries[1]);
	assert_ptr_equal(gate_silent_too_long(&gate, 1020 * MS), &entries[2]);
}

static void nothing_but_refusals_is_too_much(void **state)
{
	const struct gate gate = { .limits = limits };
	struct gate_entry entry = { .refused = 0 };

	(void)state;
	for (int i = 0; i < 4; i++)
		assert_false(gate_answered(&gate, &entry, true));
	assert_false(gate_answered(&gate, &entry, false));
	for (int i = 0; i < 4; i++)
		assert_false(gate_answered(&gate, &entry, true));
	assert_true(gate_answered(&gate, &entry, true));
}

static void it_is_looked_at_every_so_many_messages(void **state)
{
	struct gate gate = { .limits = limits };
	struct gate_entry entry = { .spoken = true };

	(void)state;
	for (int round = 0; round < 2; round++) {
		for (int i = 0; i < 15; i++)
			assert_false(gate_heard(&gate, &entry, 100, true));
		assert_true(gate_heard(&gate, &entry, 100, true));
		assert_int_equal(gate_pause_ns(&entry, 0, 0), 0);
	}
}

/* Who sends long messages may have one waiting; who sent one once, and short ones since, may not.
 */
static void a_backlog_is_measured_by_the_messages_of_late(void **state)
{
	struct gate gate = { .limits = limits };
	struct gate_entry entry = { .spoken = true };

	(void)state;
	gate_heard(&gate, &entry, 16384, true);
	assert_int_equal(gate_pause_ns(&entry, 4096 + 16384, 0), 0);
	gate_heard(&gate, &entry, 100, true);
	assert_int_equal(gate_pause_ns(&entry, 4096 + 8192, 0), 0);
	gate_heard(&gate, &entry, 100, true);
	assert_int_not_equal(gate_pause_ns(&entry, 4096 + 8192, 0), 0);
}

static void a_pause_doubles_up_to_a_limit_and_is_forgotten(void **state)
{
	struct gate_entry entry = { .spoken = true };
	int64_t last = gate_pause_ns(&entry, 100000, 0);

	(void)state;
	assert_int_equal(last, 400 * MS);
	for (int i = 0; i < 5; i++) {
		assert_int_equal(gate_pause_ns(&entry, 100000, 0), 2 * last);
		last *= 2;
	}
	assert_int_equal(gate_pause_ns(&entry, 100000, 30000 * MS), last);
	assert_int_equal(gate_pause_ns(&entry, 100000, 60001 * MS), 400 * MS);
}

static void a_budget_has_a_burst_and_a_share(void **state)
{
	const struct budget_terms terms = { .divisor = 10, .burst_ns = 1000 };
	struct budget budget = { .paid_off_ns = 0 };
	int64_t now_ns = 1000000, spent_ns = 0;

	(void)state;
	while (budget_allows(&budget, terms, now_ns)) {
		budget_charge(&budget, terms, now_ns, 100);
		spent_ns += 100;
	}
	assert_int_equal(spent_ns, 1000);
	spent_ns = 0;
	for (int64_t end_ns = now_ns + 100000; now_ns < end_ns; now_ns += 10)
		if (budget_allows(&budget, terms, now_ns)) {
			budget_charge(&budget, terms, now_ns, 100);
			spent_ns += 100;
		}
	assert_in_range(spent_ns, 9900, 10100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_longest_silent_one_goes_when_there_are_too_many),
		cmocka_unit_test(silence_ends_in_the_order_in_which_it_began),
		cmocka_unit_test(nothing_but_refusals_is_too_much),
		cmocka_unit_test(it_is_looked_at_every_so_many_messages),
		cmocka_unit_test(a_backlog_is_measured_by_the_messages_of_late),
		cmocka_unit_test(a_pause_doubles_up_to_a_limit_and_is_forgotten),
		cmocka_unit_test(a_budget_has_a_burst_and_a_share),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
