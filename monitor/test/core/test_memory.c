/*
 * test_memory.c: memory that runs out, at each allocation in turn. A step of the core then says
 * ENOMEM and has changed nothing, so the same event tried again leads where it would have led; a
 * call of the library says so or has managed without, and the next one works.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <pthread.h>
#include <string.h>

#include <cjson/cJSON.h>
#include <cmocka.h>

#include "monitor/core/core.h"
#include "monitor/dmonitor.h"
#include "monitor/test/support/failing_malloc.h"
#include "monitor/test/support/live.h"
#include "monitor/test/support/messages.h"

/* A run that allocates in every way the core can: clients, monitors, conditions, reports. */
static const char *const messages[] = {
	"1 {\"action\":\"HELLO\",\"protocol\":2,\"process_id\":\"a\",\"label\":\"x\"}",
	"2 {\"action\":\"ENTER\",\"monitor_name\":\"m\",\"process_id\":\"b\"}",
	"1 {\"action\":\"ENTER\",\"session\":\"%s\",\"seq\":1,\"monitor_name\":\"m\"}",
	"3 {\"action\":\"ENTER\",\"monitor_name\":\"m\",\"process_id\":\"b\"}", /* held */
	("2 {\"action\":\"WAIT\",\"monitor_name\":\"m\",\"process_id\":\"b\","
	 "\"condition_name\":\"c\"}"),
	("1 {\"action\":\"WAIT\",\"session\":\"%s\",\"seq\":2,\"monitor_name\":\"m\","
	 "\"condition_name\":\"d\",\"timeout_ms\":5,\"signal\":[\"c\",\"c\"]}"),
	"2 {\"action\":\"STATUS\",\"monitor_name\":\"m\"}",
	"2 {\"action\":\"ENTER\",\"monitor_name\":\"n\",\"process_id\":\"b\",\"timeout_ms\":0}",
	"2 {\"action\":\"EXIT\",\"monitor_name\":\"m\",\"process_id\":\"b\"}",
	/* Variables: new ones, some again and some no more, with a wait and to be held. */
	("2 {\"action\":\"ENTER\",\"monitor_name\":\"v\",\"process_id\":\"b\","
	 "\"variables_since\":\"0\"}"),
	("2 {\"action\":\"WAIT\",\"monitor_name\":\"v\",\"process_id\":\"b\","
	 "\"condition_name\":\"c\",\"timeout_ms\":0,\"set\":[{\"name\":\"x\","
	 "\"size_bytes\":3},{\"name\":\"y\",\"size_bytes\":0}]}"),
	("3 {\"action\":\"EXIT\",\"monitor_name\":\"v\",\"process_id\":\"b\","
	 "\"set\":[{\"name\":\"y\",\"size_bytes\":40}],\"unset\":[\"x\"]}"), /* held */
	("2 {\"action\":\"EXIT\",\"monitor_name\":\"v\",\"process_id\":\"b\",\"unset\":"
	 "[\"x\",\"z\"],\"set\":[{\"name\":\"y\",\"size_bytes\":5},{\"name\":\"w\","
	 "\"size_bytes\":1}]}"),
	("2 {\"action\":\"ENTER\",\"monitor_name\":\"v\",\"process_id\":\"b\","
	 "\"variables_since\":\"1\"}"),
	("2 {\"action\":\"EXIT\",\"monitor_name\":\"v\",\"process_id\":\"b\",\"unset\":"
	 "[\"w\",\"y\"]}"),
	"1 {\"action\":\"BYE\",\"session\":\"%s\"}",
};

enum { MESSAGES = sizeof(messages) / sizeof(messages[0]), SWEEP_MAX = 2000 };

struct run {
	struct dmonitor_core *core;
	struct dmonitor_outbox outbox;
	FILE *trace;
	bool failed; /* the one failure has happened */
};

/* Let ${event} happen, once more if memory ran out; that must have changed nothing. */
static void step(struct run *run, struct dmonitor_event *event)
{
	int result = dmonitor_core_step(run->core, event, &run->outbox);

	if (result == ENOMEM) {
		until_failure = -1;
		assert_false(run->failed);
		run->failed = true;
		assert_null(dmonitor_core_check(run->core));
		result = dmonitor_core_step(run->core, event, &run->outbox);
	}
	assert_int_equal(result, 0);
	assert_null(dmonitor_core_check(run->core));
	for (size_t i = 0; i < run->outbox.count; i++) {
		const struct dmonitor_reply *reply = &run->outbox.deliveries[i].reply;

		for (const struct dmonitor_variable *at = reply->changes; at != NULL; at = at->next)
			fprintf(run->trace, "%s%s=%.*s ", at->unset ? "-" : "", at->name,
			        (int)at->size_bytes, at->unset ? "" : (const char *)at->bytes);
		fprintf(run->trace, "%llu %s %s #%llu\n",
		        (unsigned long long)run->outbox.deliveries[i].to,
		        dmonitor_status_word(run->outbox.deliveries[i].reply.status),
		        dmonitor_code_word(run->outbox.deliveries[i].reply.code),
		        (unsigned long long)run->outbox.deliveries[i].reply.token);
	}
}

static void send_message(struct run *run, const char *message, int64_t now_ns)
{
	struct dmonitor_request request;
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .now_ns = now_ns,
		                        .peer = (dmonitor_peer)(message[0] - '0'),
		                        .request = &request };
	struct dmonitor_event tick = { .kind = DMONITOR_EVENT_TICK, .now_ns = now_ns };
	const int armed = until_failure;
	struct dmonitor_frame values[4];
	size_t count;
	char text[512];

	until_failure = -1;
	snprintf(text, sizeof(text), "%s", message + 2);
	if (strstr(message, "%s") != NULL)
		sprintf(text, "%.*s00000000000000000000000000000000%s",
		        (int)(strstr(message, "%s") - message - 2), message + 2,
		        strstr(message, "%s") + 2);
	count = make_frames(text, values, 4);
	assert_int_equal(dmonitor_request_decode(text, strlen(text), 1 + count, values, &request),
	                 0);
	until_failure = armed;
	step(run, &event);
	step(run, &tick);
	dmonitor_request_fini(&request);
}

/* Play all messages, the allocation after ${successes} more failing; what was said. */
static char *play(int successes, bool *failed)
{
	struct run run = { .failed = false };
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = "s" };
	struct dmonitor_event closed = { .kind = DMONITOR_EVENT_CLOSED, .peer = 2 };
	struct dmonitor_event end = { .kind = DMONITOR_EVENT_TICK };
	char *trace = NULL;
	size_t size;

	run.core = dmonitor_core_new(&dmonitor_core_defaults);
	run.trace = open_memstream(&trace, &size);
	start.now_ns = 1;
	step(&run, &start);
	until_failure = successes;
	for (int i = 0; i < MESSAGES; i++)
		send_message(&run, messages[i], (i + 1) * INT64_C(10000000));
	closed.now_ns = INT64_C(200000000);
	step(&run, &closed);
	end.now_ns = INT64_C(400000000);
	step(&run, &end);
	*failed = run.failed || until_failure < 0;
	until_failure = -1;
	fclose(run.trace);
	dmonitor_outbox_fini(&run.outbox);
	dmonitor_core_free(&run.core);
	assert_null(run.core);
	return trace;
}

static void the_core_survives_each_failing_allocation(void **state)
{
	bool failed;
	char *expected = play(-1, &failed);
	int successes = 0;

	(void)state;
	for (failed = true; failed && successes < SWEEP_MAX; successes++) {
		char *trace = play(successes, &failed);

		assert_string_equal(trace, expected);
		free(trace);
	}
	free(expected);
	/* The sweep reached the end: its last run met no failure. */
	assert_false(failed);
	assert_true(successes > 20);
}

static void a_grant_survives_each_failing_allocation(void **state)
{
	static const char text[] = "{\"status\":\"granted\",\"variables\":\"changes\","
	                           "\"set\":[{\"name\":\"v\",\"size_bytes\":5}],"
	                           "\"unset\":[\"x\"]}";
	struct dmonitor_frame values[1];
	int result = ENOMEM;

	(void)state;
	for (int successes = 0; result == ENOMEM && successes < SWEEP_MAX; successes++) {
		struct dmonitor_reply reply = { .memory = NULL };
		char *encoded;

		make_frames(text, values, 1);
		until_failure = successes;
		result = dmonitor_reply_decode(text, strlen(text), values, 1, &reply);
		if (result == 0) {
			encoded = dmonitor_reply_encode(&reply);
			result = encoded == NULL ? ENOMEM : 0;
			free(encoded);
		}
		until_failure = -1;
		dmonitor_reply_fini(&reply);
	}
	assert_int_equal(result, 0);
}

static void the_wire_survives_each_failing_allocation(void **state)
{
	static const char text[] = "{\"action\":\"WAIT\",\"session\":\"s\",\"seq\":1,"
	                           "\"monitor_name\":\"m\",\"condition_name\":\"c\","
	                           "\"signal\":[\"a\",\"b\"],\"broadcast\":[\"d\"],"
	                           "\"set\":[{\"name\":\"v\",\"size_bytes\":5},"
	                           "{\"name\":\"w\",\"size_bytes\":0}],\"unset\":[\"x\"]}";
	struct dmonitor_frame values[2];
	int result = ENOMEM;

	(void)state;
	for (int successes = 0; result == ENOMEM && successes < SWEEP_MAX; successes++) {
		struct dmonitor_request request;
		char *encoded;

		until_failure = successes;
		result = dmonitor_request_decode(
		    text, strlen(text), 1 + make_frames(text, values, 2), values, &request);
		if (result == 0)
			result = dmonitor_request_keep_values(&request);
		if (result == 0) {
			encoded = dmonitor_request_encode(&request);
			result = encoded == NULL ? ENOMEM : 0;
			free(encoded);
		}
		until_failure = -1;
		dmonitor_request_fini(&request);
	}
	assert_int_equal(result, 0);
}

/* Get ${variable}: what is there must be ${text}. */
static int get(dmonitor *monitor, const char *variable, const char *text)
{
	const void *value;
	size_t size;
	const int result = dmonitor_get(monitor, variable, &value, &size);

	if (result != 0)
		return result;
	assert_int_equal(size, strlen(text));
	assert_memory_equal(value, text, size);
	return 0;
}

/* Another session, with memory enough, sets w. */
static int write_from(const char *endpoint)
{
	const int armed = until_failure;
	dmonitor_session *session;
	dmonitor *monitor;

	until_failure = -1;
	session = live_connect(endpoint, NULL);
	monitor = live_open(session, "memory", 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "w", "by another", 10), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	until_failure = armed;
	return 0;
}

/* One use of the library from connecting to disconnecting: 0, ENOMEM, or what ENOMEM leads to;
 * and whether an allocation did fail. */
static int use(const char *endpoint, const struct dmonitor_options *options, bool *failed)
{
	dmonitor_session *session = NULL;
	dmonitor *monitor = NULL;
	int result = dmonitor_connect(endpoint, options, &session);

	if (result == 0)
		result = dmonitor_open(session, "memory", 0, &monitor);
	if (result == 0)
		result = dmonitor_enter(monitor);
	if (result == 0)
		result = dmonitor_signal(monitor, "c");
	if (result == 0)
		result = dmonitor_broadcast(monitor, "d");
	if (result == 0)
		result = dmonitor_set(monitor, "v", "1234", 4);
	if (result == 0)
		result = dmonitor_set(monitor, "w", "", 0);
	if (result == 0 && dmonitor_wait_for(monitor, "c", 0) != ETIMEDOUT)
		result = dmonitor_last_result(monitor);
	if (result == 0)
		result = get(monitor, "v", "1234");
	if (result == 0)
		result = dmonitor_set(monitor, "v", "56", 2);
	if (result == 0)
		result = dmonitor_unset(monitor, "w");
	if (result == 0)
		result = dmonitor_exit(monitor);
	/* What another wrote comes with the next grant. */
	if (result == 0)
		result = write_from(endpoint);
	if (result == 0)
		result = dmonitor_enter(monitor);
	if (result == 0)
		result = get(monitor, "w", "by another");
	if (result == 0)
		result = dmonitor_exit(monitor);
	if (session != NULL && result == 0)
		result = dmonitor_disconnect(&session);
	*failed = until_failure < 0;
	until_failure = -1;
	if (session != NULL)
		dmonitor_disconnect(&session);
	return result;
}

/* The ways to talk. */
static const struct dmonitor_options push = { .lease_ms = 0 };
static const struct dmonitor_options polling = { .poll_interval_ms = 1 };
static const struct dmonitor_options lending = { .flags = DMONITOR_LEND };
static const struct dmonitor_options *const ways[] = { &push, &polling, &lending };
enum { WAYS = sizeof(ways) / sizeof(ways[0]) };

static void sweep(const char *endpoint, const struct dmonitor_options *options)
{
	bool failed = true, ignored;
	int successes = 0;

	for (; failed && successes < SWEEP_MAX; successes++) {
		int result;

		until_failure = successes;
		result = use(endpoint, options, &failed);
		/* A goodbye whose answer finds no memory cannot be said twice; and an answer that
		 * finds none costs its connection, whose successor may come too late on a busy
		 * machine. */
		if (result != 0 && result != ENOMEM && result != EINVAL && result != ECONNABORTED &&
		    result != ESTALE)
			fail_msg("allocation %d: %s", successes, strerror(result));
		assert_int_equal(use(endpoint, options, &ignored), 0);
	}
	assert_false(failed);
	assert_true(successes > 20);
}

static void the_library_survives_each_failing_allocation(void **state)
{
	for (int way = 0; way < WAYS; way++)
		sweep(*state, ways[way]);
}

/* Set w to ${number}, in a value that is as long as that. */
static void write_number(dmonitor *monitor, int number)
{
	char value[SWEEP_MAX];

	memset(value, '0' + number % 10, (size_t)number);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "w", value, (size_t)number), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
}

static void check_number(dmonitor *monitor, int number)
{
	const void *value;
	size_t size;

	assert_int_equal(get(monitor, "still", "here"), 0);
	assert_int_equal(dmonitor_get(monitor, "w", &value, &size), 0);
	assert_int_equal(size, number);
	assert_int_equal(((const char *)value)[size - 1], '0' + number % 10);
}

/* A grant without memory for its values is one all the same, and the next one brings them. */
static void values_that_found_no_memory_come_with_the_next_grant(void **state)
{
	for (int way = 0; way < WAYS; way++) {
		dmonitor_session *session = live_connect(*state, ways[way]);
		dmonitor_session *other = live_connect(*state, NULL);
		dmonitor *monitor = live_open(session, "next", 0);
		dmonitor *writer = live_open(other, "next", 0);
		bool failed = true;
		int successes = 0, faults = 0;

		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(dmonitor_set(monitor, "still", "here", 4), 0);
		assert_int_equal(dmonitor_exit(monitor), 0);
		for (; failed && successes < SWEEP_MAX; successes++) {
			const void *value;
			size_t size;
			int result;

			/* A new handle always asks for a loan. */
			assert_int_equal(dmonitor_close(&monitor), 0);
			monitor = live_open(session, "next", 0);
			write_number(writer, successes + 1);
			until_failure = successes;
			result = dmonitor_enter(monitor);
			failed = until_failure < 0;
			until_failure = -1;
			if (result == 0 && dmonitor_get(monitor, "w", &value, &size) == ENOMEM) {
				faults++;
				/* Nothing can be said of them then, and so nothing undone. */
				assert_int_equal(dmonitor_set(monitor, "w", "", 0), ENOMEM);
				assert_int_equal(dmonitor_unset(monitor, "w"), ENOMEM);
				assert_int_equal(dmonitor_exit(monitor), 0);
			}
			if (!dmonitor_entered(monitor))
				assert_int_equal(dmonitor_enter(monitor), 0);
			check_number(monitor, successes + 1);
			assert_int_equal(dmonitor_exit(monitor), 0);
		}
		assert_false(failed);
		assert_true(faults > 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
		assert_int_equal(dmonitor_disconnect(&other), 0);
	}
}

/* In ${argument}'s monitor: add one to the counter while another waits, and tell it so. */
static void *count_and_signal(void *argument)
{
	dmonitor *monitor = argument;
	const void *value;
	size_t size;

	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_get(monitor, "count", &value, &size), 0);
	assert_int_equal(dmonitor_set(monitor, "w", "by another", 10), 0);
	assert_int_equal(dmonitor_set(monitor, "count", "2", 1), 0);
	assert_int_equal(dmonitor_signal(monitor, "counted"), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
	return NULL;
}

/* One turn: count 1, wait until another has counted 2, and leave; an allocation in the wait fails.
 * What was written with the wait is not written again, over what the other one wrote. */
static bool wait_turn(dmonitor *monitor, dmonitor *writer, dmonitor *reader, int successes)
{
	pthread_t thread;
	int result;
	bool failed;

	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(dmonitor_set(monitor, "count", "1", 1), 0);
	assert_int_equal(dmonitor_unset(monitor, "w"), 0);
	assert_int_equal(pthread_create(&thread, NULL, count_and_signal, writer), 0);
	until_failure = successes;
	result = dmonitor_wait(monitor, "counted");
	failed = until_failure < 0;
	until_failure = -1;
	/* Nothing was said: the wait is still to be done. */
	if (result == ENOMEM) {
		assert_int_equal(get(monitor, "count", "1"), 0);
		result = dmonitor_wait(monitor, "counted");
	}
	assert_int_equal(result, 0);
	pthread_join(thread, NULL);
	if (get(monitor, "count", "2") != 0)
		assert_int_equal(dmonitor_last_result(monitor), ENOMEM);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(dmonitor_enter(reader), 0);
	assert_int_equal(get(reader, "count", "2"), 0);
	assert_int_equal(dmonitor_exit(reader), 0);
	return failed;
}

static void a_wait_without_memory_undoes_nothing(void **state)
{
	for (int way = 0; way < WAYS; way++) {
		dmonitor_session *sessions[3];
		dmonitor *monitors[3];
		int successes = 0;

		for (int i = 0; i < 3; i++) {
			sessions[i] = live_connect(*state, i == 0 ? ways[way] : NULL);
			monitors[i] = live_open(sessions[i], "undone", 0);
		}
		while (wait_turn(monitors[0], monitors[1], monitors[2], successes))
			assert_true(++successes < SWEEP_MAX);
		assert_true(successes > 5);
		for (int i = 0; i < 3; i++)
			assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_core_survives_each_failing_allocation),
		cmocka_unit_test(the_wire_survives_each_failing_allocation),
		cmocka_unit_test(a_grant_survives_each_failing_allocation),
		cmocka_unit_test_setup_teardown(the_library_survives_each_failing_allocation,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(
		    values_that_found_no_memory_come_with_the_next_grant, live_start_tcp,
		    live_stop),
		cmocka_unit_test_setup_teardown(a_wait_without_memory_undoes_nothing,
		                                live_start_tcp, live_stop),
	};
	/* cJSON is a shared library, so it must be told whom to ask. */
	cJSON_Hooks hooks = { .malloc_fn = __wrap_malloc, .free_fn = free };

	cJSON_InitHooks(&hooks);
	return cmocka_run_group_tests_name("memory", tests, NULL, NULL);
}
