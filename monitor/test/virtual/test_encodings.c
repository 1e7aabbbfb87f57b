/* test_encodings.c: the simulator's binary messages and JSON give the same run. Each byte costs the
 * server a nanosecond, so equal times also show that the binary form knows the length of the JSON.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "monitor/virtual/virtual.h"
#include "monitor/wire/wire_text.h"

enum { CLIENTS = 4, ROUNDS = 300, BATCH = 20 };

typedef void script(dmonitor_session *session, unsigned number);

static struct world {
	struct virtual_model model;
	struct virtual_client clients[CLIENTS];
	script *run;
	struct dmonitor_text trace; /* all that the server and the programs have seen */
	size_t requests, binary_requests;
} world;

#define NOTE(...) dmonitor_text_print(&world.trace, __VA_ARGS__)

static void note_message(char *json, const struct dmonitor_variable *values)
{
	dmonitor_text_add(&world.trace, json, strlen(json));
	for (; values != NULL; values = values->next)
		dmonitor_text_add_hex(&world.trace, values->bytes, values->size_bytes);
	NOTE("\n");
	free(json);
}

static int traced_step(struct dmonitor_core *core, struct dmonitor_event *event,
                       struct dmonitor_outbox *outbox)
{
	NOTE("%lld ", (long long)event->now_ns);
	if (event->request != NULL) {
		world.requests++;
		world.binary_requests += event->request->tree == NULL;
		note_message(dmonitor_request_encode(event->request), event->request->changes);
	}
	return dmonitor_core_step(core, event, outbox);
}

static int64_t delay_ns(const struct virtual_link *link, enum virtual_packet_kind kind)
{
	(void)kind;
	return 10000 + (int64_t)link->peer;
}

static void run_client(void *argument)
{
	const unsigned number = (unsigned)((struct virtual_client *)argument - world.clients);
	char id[32];
	const struct dmonitor_options options = { .process_id = id };
	dmonitor_session *session;

	/* The last ID needs an escape in JSON. */
	snprintf(id, sizeof(id), number == CLIENTS - 1 ? "\"%u\"" : "client-%u", number);
	assert_int_equal(dmonitor_connect(VIRTUAL_ENDPOINT, &options, &session), 0);
	world.run(session, number);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static struct dmonitor_text simulate(script *run, bool binary)
{
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START,
		                        .server = "server",
		                        .token = 99990 };

	world = (struct world){ .run = run,
		                .model = { .costs.server_kib_ns = 1024,
		                           .binary = binary,
		                           .delay_ns = delay_ns,
		                           .step = traced_step } };
	virtual_begin(&world.model);
	virtual_server_start(dmonitor_core_defaults, &start, false);
	for (size_t i = 0; i < CLIENTS; i++)
		virtual_client_start(&world.clients[i], run_client, &world.clients[i],
		                     virtual_now_ns());
	for (size_t i = 0; i < CLIENTS; i++)
		while (!fiber_ended(world.clients[i].fiber))
			assert_true(virtual_step(100 * DMONITOR_NS_PER_S));
	for (size_t i = 0; i < CLIENTS; i++)
		virtual_client_kill(&world.clients[i]);
	virtual_server_stop();
	virtual_end();
	assert_false(world.trace.failed);
	return world.trace;
}

static void assert_same_run(script *run)
{
	struct dmonitor_text json = simulate(run, false);

	assert_int_equal(world.binary_requests, 0);

	struct dmonitor_text binary = simulate(run, true);
	size_t line = 0;

	assert_in_range(world.binary_requests, world.requests / 2, world.requests - 1);
	for (size_t i = 0; i < json.length && json.bytes[i] == binary.bytes[i]; i++)
		line = json.bytes[i] == '\n' ? i + 1 : line;
	if (strcmp(json.bytes, binary.bytes) != 0)
		fail_msg("JSON:   %.500s\nbinary: %.500s", json.bytes + line, binary.bytes + line);
	dmonitor_text_fini(&json);
	dmonitor_text_fini(&binary);
}

/* Read, set or unset up to 11 variables, which is more than a binary message can name. */
static void use_variables(dmonitor *monitor, unsigned round)
{
	static const char bytes[200] = "abcdefghijklmnopqrstuvwxyz";

	for (unsigned i = 0; i < (round % 31 == 0 ? 11 : round % 4); i++) {
		const void *value = NULL;
		size_t size_bytes = 0;
		char name[16];

		snprintf(name, sizeof(name), "v%u", (round + i) % 12);
		NOTE("%s %d ", name, dmonitor_get(monitor, name, &value, &size_bytes));
		dmonitor_text_add_hex(&world.trace, value, size_bytes);
		if ((round + i) % 5 == 0)
			assert_int_equal(dmonitor_unset(monitor, name), 0);
		else
			assert_int_equal(dmonitor_set(monitor, name, bytes, round * i % 120), 0);
	}
}

static void use_monitor(dmonitor_session *session, unsigned number)
{
	static const unsigned flags[CLIENTS] = { 0, DMONITOR_ASYNC_EXIT, DMONITOR_LEND, 0 };
	dmonitor *monitor;

	assert_int_equal(dmonitor_open(session, "m", flags[number], &monitor), 0);
	for (unsigned round = number; round < ROUNDS; round++) {
		assert_int_equal(dmonitor_enter_for(monitor, round % 2 ? -1 : 10000), 0);
		use_variables(monitor, round);
		for (unsigned i = 0; i < round % 3; i++)
			assert_int_equal(dmonitor_signal(monitor, i ? "first" : "second"), 0);
		if (round % 7 == 0)
			assert_int_equal(dmonitor_broadcast(monitor, "first"), 0);
		if (round % 4 == 1)
			NOTE("wait %d\n", dmonitor_wait_for(monitor, "first", round % 3));
		NOTE("token %llu\n", (unsigned long long)dmonitor_token(monitor));
		assert_int_equal(dmonitor_exit(monitor), 0);
	}
}

static void consume(bounded_buffer *queue, unsigned round)
{
	struct bounded_buffer_item items[BATCH];
	size_t count = 0;
	const int error =
	    round % 3 == 0 ? bounded_buffer_get_many(queue, items, BATCH, 2, &count)
	                   : bounded_buffer_reserve(queue, items, 1 + round % BATCH, 0, 2, &count);

	NOTE("took %d:", error);
	for (size_t i = 0; i < count; i++) {
		NOTE(" %llu %u ", (unsigned long long)items[i].id, (unsigned)items[i].deliveries);
		dmonitor_text_add_hex(&world.trace, items[i].bytes, items[i].size_bytes);
	}
	for (size_t i = 0; round % 3 != 0 && i < count; i++)
		NOTE("%d\n", (round + i) % 4 == 0 ? bounded_buffer_release(queue, &items[i], 1)
		                                  : bounded_buffer_ack(queue, &items[i], 1));
}

static void use_queue(dmonitor_session *session, unsigned number)
{
	struct bounded_buffer_item items[BATCH];
	bounded_buffer *queue;

	for (size_t i = 0; i < BATCH; i++)
		items[i] = (struct bounded_buffer_item){ .bytes = "abcdefghijklmnopqrstuvwxyz",
			                                 .size_bytes = i };
	assert_int_equal(bounded_buffer_open_queue(session, "q", 30, 0, 0, &queue), 0);
	for (unsigned round = number; round < ROUNDS; round++) {
		size_t added = 0;

		if (number % 2 == 0)
			NOTE("put %d\n",
			     bounded_buffer_put_many(queue, items, 1 + round % BATCH, 2, &added));
		else
			consume(queue, round);
		NOTE("added %zu\n", added);
	}
	assert_int_equal(bounded_buffer_close(&queue), 0);
}

static void monitors_behave_the_same(void **state)
{
	(void)state;
	assert_same_run(use_monitor);
}

static void queues_behave_the_same(void **state)
{
	(void)state;
	assert_same_run(use_queue);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(monitors_behave_the_same),
		cmocka_unit_test(queues_behave_the_same),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
