/*
 * test_forgetting.c: names that are used only once do not accumulate in the core or in the journal.
 * The reference model checks every step.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "monitor/reference/reference.h"
#include "monitor/core/core_kept.h"

enum { NAMES = 300, OUTCOMES_KEPT = 64 };

static struct dmonitor_core_options options;
static struct dmonitor_core *core;
static struct dmonitor_reference *reference;
static struct dmonitor_outbox outbox;
static struct dmonitor_kept_row *journal;
static int64_t now_ns;

static void step(struct dmonitor_event event)
{
	const char *fault;

	event.now_ns = ++now_ns;
	assert_int_equal(dmonitor_reference_expect(reference, &event), 0);
	assert_int_equal(dmonitor_core_step(core, &event, &outbox), 0);
	fault = dmonitor_reference_compare(reference, &outbox);
	if (fault == NULL)
		fault = dmonitor_core_check(core);
	if (fault != NULL)
		fail_msg("%s", fault);
	assert_int_equal(dmonitor_core_changes(core, dmonitor_kept_take, &journal), 0);
	dmonitor_core_written(core);
}

/* Start a core from the journal, with the current options. */
static void start(void)
{
	const uint64_t token = core == NULL ? 0 : dmonitor_core_token(core) + 1;

	dmonitor_core_free(&core);
	core = dmonitor_core_new(&options);
	if (reference == NULL)
		reference = dmonitor_reference_new(&options);
	dmonitor_reference_set_options(reference, &options);
	dmonitor_core_keep(core);
	assert_int_equal(dmonitor_kept_read(&journal, core), 0);
	step((struct dmonitor_event){
	    .kind = DMONITOR_EVENT_START, .server = "s", .token = token, .grace_ms = 3000 });
}

static int rows(void)
{
	int count = 0;

	for (const struct dmonitor_kept_row *row = journal; row != NULL; row = row->hh.next)
		count += row->value != NULL;
	return count;
}

/* Send a request of the polling client ${client} about the monitor numbered ${row}. */
static const struct dmonitor_reply *ask(const char *client, enum dmonitor_action action, int row,
                                        int64_t timeout_ms)
{
	char name[16];
	struct dmonitor_request request = { .action = action,
		                            .process_id = client,
		                            .monitor_name = row < 0 ? NULL : name,
		                            .timeout_ms = timeout_ms };

	snprintf(name, sizeof(name), "row%d", row);
	step((struct dmonitor_event){ .kind = DMONITOR_EVENT_MESSAGE,
	                              .peer = (dmonitor_peer)client[0],
	                              .request = &request });
	return &outbox.deliveries[0].reply;
}

#define EXPECT(client, action, row, timeout_ms, outcome)                                           \
	assert_int_equal(ask(client, DMONITOR_ACTION_##action, row, timeout_ms)->status,           \
	                 DMONITOR_STATUS_##outcome)

static void pass_a_millisecond(void)
{
	now_ns += 1000000;
	step((struct dmonitor_event){ .kind = DMONITOR_EVENT_TICK });
}

/* Make Bob's ENTER of the monitor ${row} fail: as a try-lock, by cancellation, or by timeout. */
static void fail_to_enter(int row)
{
	EXPECT("ann", ENTER, row, -1, GRANTED);
	if (row % 3 == 0) {
		EXPECT("bob", ENTER, row, 0, TIMEOUT);
	} else if (row % 3 == 1) {
		EXPECT("bob", ENTER, row, -1, QUEUED);
		EXPECT("bob", CANCEL, row, -1, CANCELLED);
	} else {
		EXPECT("bob", ENTER, row, 1, QUEUED);
		pass_a_millisecond();
		EXPECT("bob", CHECK_GRANT, row, -1, TIMEOUT);
	}
	EXPECT("ann", EXIT, row, -1, SUCCESS);
}

static void crash_inside(int row)
{
	EXPECT("ann", ENTER, row, -1, GRANTED);
	EXPECT("ann", EVICT, -1, -1, SUCCESS);
}

static bool is_abandoned(int row)
{
	const struct dmonitor_reply grant = *ask("bob", DMONITOR_ACTION_ENTER, row, -1);

	assert_int_equal(grant.status, DMONITOR_STATUS_GRANTED);
	EXPECT("bob", EXIT, row, -1, SUCCESS);
	return grant.abandoned;
}

static void reported_outcomes_do_not_accumulate(void **state)
{
	(void)state;
	options.limits.places = 2;
	start();
	for (int row = 0; row < NAMES; row++) {
		fail_to_enter(row);
		if (row % 100 == 50)
			start();
	}
	/* The 4 extra journal rows hold the core's state, two clients, and the last ENTER's
	 * result. */
	assert_int_equal(rows(), OUTCOMES_KEPT + 4);
	for (int row = NAMES - OUTCOMES_KEPT; row < NAMES; row++)
		assert_int_equal(ask("bob", DMONITOR_ACTION_CHECK_GRANT, row, -1)->status,
		                 row % 3 == 1 ? DMONITOR_STATUS_CANCELLED
		                              : DMONITOR_STATUS_TIMEOUT);
	assert_int_equal(ask("bob", DMONITOR_ACTION_CHECK_GRANT, 0, -1)->code,
	                 DMONITOR_CODE_NOT_WAITING);
	/* Bob may hold only two monitors. The third ENTER must fail, although the core already has
	 * an entry for Bob and that monitor: the result of his earlier failed ENTER. */
	EXPECT("bob", ENTER, 0, -1, GRANTED);
	EXPECT("bob", ENTER, NAMES - 1, -1, GRANTED);
	assert_int_equal(ask("bob", DMONITOR_ACTION_ENTER, NAMES - 2, -1)->code,
	                 DMONITOR_CODE_LIMIT);
}

static void an_outcome_is_kept_until_it_is_reported(void **state)
{
	(void)state;
	start();
	for (int row = 0; row < 2 * OUTCOMES_KEPT; row++) {
		EXPECT("ann", ENTER, row, -1, GRANTED);
		EXPECT("bob", ENTER, row, 1, QUEUED);
		pass_a_millisecond();
	}
	for (int row = 0; row < 2 * OUTCOMES_KEPT; row++)
		EXPECT("bob", CHECK_GRANT, row, -1, TIMEOUT);
}

static void only_newer_abandoned_flags_displace_older_ones(void **state)
{
	enum { LIMIT = 10 };

	(void)state;
	options.limits.monitors = LIMIT;
	start();
	for (int row = 0; row < NAMES; row++) {
		crash_inside(row);
		if (row % 100 == 95)
			start();
	}
	/* The monitors above remain only to report that their owners crashed. They do not count
	 * towards the limit on monitors. */
	for (int row = NAMES; row < NAMES + LIMIT; row++)
		EXPECT("cat", ENTER, row, -1, GRANTED);
	assert_int_equal(ask("cat", DMONITOR_ACTION_ENTER, 0, -1)->code, DMONITOR_CODE_LIMIT);
	for (int row = NAMES; row < NAMES + LIMIT; row++)
		EXPECT("cat", EXIT, row, -1, SUCCESS);
	assert_int_equal(rows(), LIMIT + 2);
	for (int row = 0; row < NAMES; row++)
		assert_int_equal(is_abandoned(row), row >= NAMES - LIMIT);
}

/* Older releases (options.forgets = false) count the monitors of crashed owners towards the limit,
 * so crashes can fill the server. A current server that loads such a journal must accept new
 * monitors. */
static void an_upgrade_frees_a_server_that_flags_have_filled(void **state)
{
	(void)state;
	options.limits.monitors = 2;
	options.forgets = false;
	start();
	crash_inside(0);
	crash_inside(1);
	assert_int_equal(ask("ann", DMONITOR_ACTION_ENTER, 2, -1)->code, DMONITOR_CODE_LIMIT);
	options.forgets = true;
	start();
	crash_inside(2);
	assert_false(is_abandoned(3));
	assert_false(is_abandoned(0));
	assert_true(is_abandoned(1));
	assert_true(is_abandoned(2));
}

static int set_up(void **state)
{
	(void)state;
	options = dmonitor_core_defaults;
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	dmonitor_outbox_fini(&outbox);
	dmonitor_core_free(&core);
	dmonitor_reference_free(&reference);
	dmonitor_kept_forget(&journal);
	return 0;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(reported_outcomes_do_not_accumulate),
		TEST(an_outcome_is_kept_until_it_is_reported),
		TEST(only_newer_abandoned_flags_displace_older_ones),
		TEST(an_upgrade_frees_a_server_that_flags_have_filled),
	};

	return cmocka_run_group_tests_name("forgetting", tests, NULL, NULL);
}
