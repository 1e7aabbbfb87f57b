/* test_list.c: LIST reports all monitors and their clients, even if the state changes between two
 * pages. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "monitor/reference/reference.h"
#include "monitor/core/core.h"

static struct dmonitor_core *core;
static struct dmonitor_reference *reference; /* NULL in tests that do not use the model */
static struct dmonitor_outbox outbox;

static struct dmonitor_reply *request(const char *client, struct dmonitor_request wanted)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .now_ns = 1,
		                        .peer = (dmonitor_peer)client[0],
		                        .request = &wanted };

	wanted.process_id = client;
	if (reference != NULL)
		assert_int_equal(dmonitor_reference_expect(reference, &event), 0);
	assert_int_equal(dmonitor_core_step(core, &event, &outbox), 0);
	return &outbox.deliveries[0].reply;
}

static struct dmonitor_reply *enter(const char *client, const char *monitor)
{
	return request(client, (struct dmonitor_request){ .action = DMONITOR_ACTION_ENTER,
	                                                  .monitor_name = monitor,
	                                                  .timeout_ms = -1 });
}

static int begin(void **state)
{
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = "list" };

	(void)state;
	core = dmonitor_core_new(&dmonitor_core_defaults);
	return dmonitor_core_step(core, &start, &outbox);
}

static int end(void **state)
{
	(void)state;
	dmonitor_outbox_fini(&outbox);
	dmonitor_core_free(&core);
	dmonitor_reference_free(&reference);
	return 0;
}

enum { FIRST = 3000, LATER = 20 };

static void name_monitor(int number, char name[16])
{
	snprintf(name, 16, "m%d", number);
}

static void a_monitor_that_exists_throughout_is_listed(void **state)
{
	static bool seen[FIRST];
	int monitors = FIRST, pages = 0;
	int64_t next = 0;
	char name[16];

	(void)state;
	for (int i = 0; i < FIRST; i++) {
		name_monitor(i, name);
		assert_int_equal(enter("ann", name)->status, DMONITOR_STATUS_GRANTED);
	}
	do {
		const struct dmonitor_list *list =
		    request("bob", (struct dmonitor_request){ .action = DMONITOR_ACTION_LIST,
		                                              .from = next,
		                                              .most = 100 })
		        ->list;

		for (size_t i = 0; i < list->count; i++) {
			int number;

			assert_int_equal(sscanf(list->monitors[i].name, "m%d", &number), 1);
			if (number < FIRST)
				seen[number] = true;
		}
		/* Each monitor and each owner counts towards the 100 entries, so expect about 50
		 * monitors. The number varies, because a page ends only between hash buckets. */
		assert_in_range(list->count, 1, 100);
		next = list->next;
		pages++;
		for (int i = 0; i < LATER; i++) {
			name_monitor(monitors++, name);
			enter("ann", name);
		}
	} while (next != 0);
	assert_in_range(pages, 20, 200);
	for (int i = 0; i < FIRST; i++)
		assert_true(seen[i]);
}

static void the_clients_of_a_monitor_are_listed_in_order(void **state)
{
	struct dmonitor_request wait = { .action = DMONITOR_ACTION_WAIT,
		                         .monitor_name = "m",
		                         .condition_name = "c",
		                         .timeout_ms = -1 };
	const struct dmonitor_listed *listed;
	const struct dmonitor_list *list;

	(void)state;
	enter("ann", "m");
	request("ann", wait);
	enter("bob", "m");
	enter("cid", "m");
	enter("dan", "m");
	list = request("eve", (struct dmonitor_request){ .action = DMONITOR_ACTION_LIST })->list;
	assert_int_equal(list->count, 1);
	assert_int_equal(list->next, 0);
	listed = &list->monitors[0];
	assert_string_equal(listed->name, "m");
	assert_true(listed->has_owner);
	assert_int_equal(listed->line_length, 2);
	assert_int_equal(listed->waiters_length, 1);
	assert_int_equal(listed->client_count, 4);
	assert_string_equal(listed->clients[0].id, "bob");
	assert_string_equal(listed->clients[1].id, "cid");
	assert_string_equal(listed->clients[2].id, "dan");
	assert_string_equal(listed->clients[3].id, "ann");
	assert_string_equal(listed->clients[3].condition_name, "c");
}

static void an_empty_server_has_an_empty_page(void **state)
{
	const struct dmonitor_list *list =
	    request("bob", (struct dmonitor_request){ .action = DMONITOR_ACTION_LIST, .from = 99 })
	        ->list;

	(void)state;
	assert_int_equal(list->count, 0);
	assert_int_equal(list->next, 0);
}

/* The STATUS of a monitor on which clients 0, 2, ... wait for "even" and the others for
 * "alternate". */
static struct dmonitor_status_report *status_of_waiters(int count)
{
	const struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = "list" };
	char id[16];

	reference = dmonitor_reference_new(&dmonitor_core_defaults);
	assert_int_equal(dmonitor_reference_expect(reference, &start), 0);
	for (int i = 0; i < count; i++) {
		const struct dmonitor_request wait = { .action = DMONITOR_ACTION_WAIT,
			                               .monitor_name = "m",
			                               .condition_name =
			                                   i % 2 == 0 ? "even" : "alternate",
			                               .timeout_ms = -1 };

		snprintf(id, sizeof(id), "%c%d", 'A' + i % 50, i);
		enter(id, "m");
		request(id, wait);
	}
	return request("zoe", (struct dmonitor_request){ .action = DMONITOR_ACTION_STATUS,
	                                                 .monitor_name = "m" })
	    ->report;
}

static void waiters_are_grouped_by_condition_in_fifo_order(void **state)
{
	struct dmonitor_report_client *listed = status_of_waiters(4)->clients, original[4];

	(void)state;
	memcpy(original, listed, sizeof(original));
	assert_string_equal(listed[0].id, "A0");
	assert_string_equal(listed[1].id, "C2");
	/* Try all 256 lists of four of these clients. The reference model must accept only the two
	 * that group them by condition, each group in FIFO order. */
	for (int list = 0; list < 256; list++) {
		char order[5] = "";

		for (int i = 0; i < 4; i++) {
			listed[i] = original[(list >> (2 * i)) & 3];
			order[i] = listed[i].id[0];
		}
		assert_int_equal(dmonitor_reference_compare(reference, &outbox) == NULL,
		                 strcmp(order, "ACBD") == 0 || strcmp(order, "BDAC") == 0);
	}
}

static void the_last_group_of_waiters_may_be_truncated(void **state)
{
	const struct dmonitor_status_report *report =
	    status_of_waiters(DMONITOR_REPORT_CLIENTS + 4);

	(void)state;
	assert_int_equal(report->client_count, DMONITOR_REPORT_CLIENTS);
	assert_null(dmonitor_reference_compare(reference, &outbox));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_monitor_that_exists_throughout_is_listed),
		TEST(the_clients_of_a_monitor_are_listed_in_order),
		TEST(waiters_are_grouped_by_condition_in_fifo_order),
		TEST(the_last_group_of_waiters_may_be_truncated),
		TEST(an_empty_server_has_an_empty_page),
	};

	return cmocka_run_group_tests_name("list", tests, NULL, NULL);
}
