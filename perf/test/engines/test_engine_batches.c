/* test_engine_batches.c: batches, acknowledgements, capacity and redelivery in each engine, on a
 * real server. */
#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "monitor/base/own_file.h"
#include "sim/process/server_process.h"
#include "perf/engines/engine.h"
#include "perf/engines/systems/text_link.h"

enum { CAPACITY = 6, BATCH = 4 };

static struct server_process *server;
static const struct engine *engine;
static struct factors factors;
static char name[32];
static void *producer, *consumer;
static struct bounded_buffer_item received[BATCH];
static uint64_t put_count, got_count;

static void *open_engine(void)
{
	static char error[256], trace[256];
	const struct engine_setup setup = { .endpoint = server_process_endpoint(server),
		                            .label = "test",
		                            .buffer_name = name,
		                            .factors = &factors,
		                            .error = error,
		                            .error_bytes = sizeof(error),
		                            .trace = trace,
		                            .trace_bytes = sizeof(trace) };
	void *connection = NULL;
	if (engine_open(engine, &setup, &connection) != 0)
		fail_msg("%s", error);
	return connection;
}

/* Return the payload of item ${number}. It includes CRLF and NUL bytes, to test binary safety. */
static uint64_t contents(uint64_t number)
{
	return number << 32 | 0x0a0d;
}

static void put(size_t count)
{
	struct bounded_buffer_item items[BATCH];
	uint64_t bodies[BATCH];
	size_t added;
	for (size_t i = 0; i < count; i++) {
		bodies[i] = contents(put_count + i);
		items[i] = (struct bounded_buffer_item){ .bytes = &bodies[i],
			                                 .size_bytes = sizeof(bodies[i]) };
	}
	if (engine->put_many(producer, items, count, &added) != 0 || added != count)
		abort(); /* cmocka's assertions do not work in a second thread */
	__atomic_add_fetch(&put_count, count, __ATOMIC_SEQ_CST);
}

static size_t get(size_t max_count)
{
	size_t count;
	assert_int_equal(engine->get_many(consumer, received, max_count, &count), 0);
	assert_in_range(count, 1, max_count);
	for (size_t i = 0; i < count; i++) {
		const uint64_t expected = contents(got_count++);
		assert_int_equal(received[i].size_bytes, sizeof(expected));
		assert_memory_equal(received[i].bytes, &expected, sizeof(expected));
	}
	return count;
}

/* Send a request about the buffer, and return the number after ${key} in the reply. */
static long ask(const char *before_name, const char *after_name, const char *key)
{
	struct text_link *link;
	char line[TEXT_LINK_LINE_BYTES];
	const char *found;
	assert_int_equal(text_link_open(server_process_endpoint(server), &link), 0);
	text_link_print(link, "%s%s%s", before_name, name, after_name);
	do
		assert_int_equal(text_link_read_line(link, line), 0);
	while ((found = strstr(line, key)) == NULL);
	text_link_close(link);
	return strtol(found + strlen(key), NULL, 10);
}

static long reserved_in_server(void)
{
	if (factors.engine == ENGINE_NATS)
		return ask("CONNECT {}\r\nSUB in 1\r\nPUB $JS.API.CONSUMER.INFO.", ".all in 0\r\n",
		           "\"num_ack_pending\":");
	if (factors.engine == ENGINE_BEANSTALKD)
		return ask("stats-tube ", "", "current-jobs-reserved:");
	return ask("XPENDING ", ".items all", ":");
}

static void check_reservations(void)
{
	for (int round = 0; round < 2; round++) {
		put(1);
		get((size_t)factors.batch);
		assert_int_equal(reserved_in_server(), 1);
	}
	assert_int_equal(engine->ack(consumer, received, 1), 0);
	assert_int_equal(reserved_in_server(), 0);
}

static void *put_until(void *total)
{
	while (put_count < *(uint64_t *)total)
		put((size_t)factors.batch);
	return NULL;
}

/* Check that the producer can fill the buffer while the consumer is idle, but cannot exceed its
 * capacity. */
static void check_capacity(void)
{
	static uint64_t total;
	const uint64_t batch = (uint64_t)factors.batch;
	const uint64_t limit = (uint64_t)CAPACITY + (factors.engine == ENGINE_NATS && batch == 1);
	pthread_t thread;
	total = put_count + 20 * batch;
	assert_int_equal(pthread_create(&thread, NULL, put_until, &total), 0);
	while (got_count < total) {
		const uint64_t done = __atomic_load_n(&put_count, __ATOMIC_SEQ_CST);
		assert_true(done <= got_count + limit || (engine->traits & ENGINE_UNBOUNDED));
		if (done == total || done + batch > got_count + CAPACITY)
			get(1);
		usleep(200);
	}
	pthread_join(thread, NULL);
}

static void check_trimming(void)
{
	while (got_count < 1100) {
		put(BATCH);
		assert_int_equal(get(BATCH), BATCH);
	}
	assert_in_range(ask("XLEN ", ".items", ":"), BATCH, 300);
}

static void check_mode(int64_t batch, enum ack ack)
{
	factors.batch = batch;
	factors.ack = ack;
	put_count = got_count = 0;
	snprintf(name, sizeof(name), "jobs%d%d", (int)batch, (int)ack);
	producer = open_engine();
	consumer = open_engine();
	/* A get must return the available items without waiting for a full batch. NATS may return
	 * fewer, because it delivers items asynchronously after confirming the put. */
	if (batch > 1) {
		put(BATCH - 1);
		assert_true(get(BATCH) == BATCH - 1 || factors.engine == ENGINE_NATS);
	}
	if (batch > 1 && ack == ACK_YES && factors.engine == ENGINE_REDIS)
		check_trimming();
	check_capacity();
	if (ack == ACK_YES && factors.engine != ENGINE_MONITOR)
		check_reservations();
	assert_int_equal(engine_close(engine, &consumer), 0);
	if (factors.engine == ENGINE_MONITOR) {
		size_t released;
		assert_int_equal(engine->length(producer, &released), 0);
		assert_int_equal(released, ack == ACK_YES);
	}
	assert_int_equal(engine_close(engine, &producer), 0);
}

static void reconnect(void)
{
	(void)engine_close(engine, &producer);
	(void)engine_close(engine, &consumer);
	producer = open_engine();
	consumer = open_engine();
}

static void begin_faults(int64_t batch, enum ack ack)
{
	strcpy(factors.faults, "kill");
	factors.lease_ns = 200 * DMONITOR_NS_PER_MS;
	factors.batch = batch;
	factors.ack = ack;
	put_count = got_count = 0;
	snprintf(name, sizeof(name), "faults%d%d", (int)batch, (int)ack);
	reconnect();
}

/* Check that an item that one consumer does not acknowledge is redelivered to a second consumer,
 * and that the first consumer's late acknowledgement still succeeds. */
static void check_redelivery(void)
{
	begin_faults(BATCH, ACK_YES);
	put(1);
	/* beanstalkd 1.12 sometimes fails to time out a silent client, so only check that the job's
	 * timeout (ttr) is set. */
	if (factors.engine == ENGINE_BEANSTALKD) {
		char request[64];
		snprintf(request, sizeof(request), "\r\nstats-job %ld",
		         ask("use ", "\r\npeek-ready", "FOUND "));
		assert_int_equal(ask("use ", request, "ttr:"), 1);
		return;
	}
	get(BATCH);
	void *silent = consumer;
	consumer = open_engine();
	got_count = 0;
	assert_int_equal(get(BATCH), 1);
	assert_int_equal(engine->ack(consumer, received, 1), 0);
	assert_int_equal(engine->ack(silent, received, 1), 0);
	assert_int_equal(engine_close(engine, &silent), 0);
}

/* Replace the consumer's connection as a worker does after a fault. Returns the new socket. */
static int replace_consumer(void)
{
	void *lost = consumer;
	const int next_fd = dup(STDERR_FILENO);
	close(next_fd);
	consumer = open_engine();
	engine->inherit(consumer, lost);
	(void)engine_close(engine, &lost);
	return next_fd;
}

/* Check that the acknowledgement of a batch survives two cuts in a row. */
static void check_resent_ack(void)
{
	size_t count;
	factors.lease_ns = 600 * DMONITOR_NS_PER_S;
	put_count = got_count = 0;
	strcpy(name, "resent");
	reconnect();
	int fd = replace_consumer();
	put(BATCH);
	while (got_count < BATCH)
		get(BATCH);
	for (int cuts = 0; cuts < 2; cuts++) {
		assert_int_equal(shutdown(fd, SHUT_RDWR), 0);
		assert_int_not_equal(engine->get_many(consumer, received, BATCH, &count), 0);
		fd = replace_consumer();
	}
	put(1);
	assert_int_equal(get(BATCH), 1);
	assert_int_equal(reserved_in_server(), 1);
}

/* Check that an item survives when all clients close and the server crashes, and that the buffer
 * still has room for a put afterwards. */
static void check_restart(void)
{
	char error[512];
	begin_faults(1, ACK_YES);
	for (int i = 0; i < 2 * CAPACITY; i++) {
		put(1);
		get(1);
	}
	assert_int_equal(engine->ack(consumer, received, 1), 0);
	put(1);
	reconnect();
	assert_int_equal(server_process_restart(server, error, sizeof(error)), 0);
	reconnect();
	/* NATS may first repeat older items. */
	const uint64_t survivor = contents(put_count - 1);
	size_t count;
	do
		assert_int_equal(engine->get_many(consumer, received, 1, &count), 0);
	while (memcmp(received->bytes, &survivor, sizeof(survivor)) != 0);
	put(1);
}

static void check_lost_and_surplus_slots(void)
{
	begin_faults(1, ACK_NO);
	assert_int_equal(engine->put(producer, "item", 4), 0);
	assert_int_equal(ask("LREM ", ".slots 2 1", ":"), 2);
	reconnect();
	assert_int_equal(ask("RPUSH ", ".slots 1 1", ":"), CAPACITY - 1 + 2);
	reconnect();
	assert_int_equal(ask("LLEN ", ".slots", ":"), CAPACITY - 1);
}

static void check_engine(void **state)
{
	/* Items must survive a server crash. Redis needs "strict" for that, because with "process"
	 * it may delay its writes. NATS uses "process": it supports "strict" only from version
	 * 2.10. */
	const char *const arguments[] = { "--durability",
		                          *(int *)*state == ENGINE_NATS ? "process" : "strict",
		                          NULL };
	char program[PATH_MAX], error[512];
	struct server_process_options options = { .timeout_ns = 60 * DMONITOR_NS_PER_S };
	factors = (struct factors){ .engine = *(int *)*state,
		                    .consumers = 1,
		                    .capacity = CAPACITY,
		                    .payload_bytes = sizeof(uint64_t),
		                    .exit_mode = EXIT_CONFIRMED,
		                    .storage = BOUNDED_BUFFER_SERVER,
		                    .poll_interval_ns = DMONITOR_NS_PER_MS };
	engine = engine_of(factors.engine);
	alarm(120); /* if an item is lost, a get would otherwise block forever */
	if (engine->server != NULL) {
		assert_int_equal(own_file_of_engine(engine->server, program, sizeof(program)), 0);
		options.program = program;
		options.arguments = arguments;
		options.is_script = options.in_memory = true;
	}
	const int failure = engine->absent != NULL
	                        ? ENOPKG
	                        : server_process_start(&options, &server, error, sizeof(error));
	if (failure == ENOPKG) {
		print_message("%s\n", engine->absent != NULL ? engine->absent : error);
		skip();
	}
	assert_int_equal(failure, 0);
	check_mode(BATCH, ACK_NO);
	check_mode(BATCH, ACK_YES);
	check_mode(1, ACK_YES);
	if (factors.engine != ENGINE_MONITOR) {
		check_redelivery();
		check_resent_ack();
		check_restart();
		if (factors.engine == ENGINE_REDIS)
			check_lost_and_surplus_slots();
		(void)engine_close(engine, &producer);
		(void)engine_close(engine, &consumer);
	}
	assert_int_equal(server_process_stop(&server, error, sizeof(error)), 0);
}

#define TEST(kind)                                                                                 \
	{                                                                                          \
		.name = engine_names[kind], .test_func = check_engine, .initial_state = &(int)     \
		{                                                                                  \
			kind                                                                       \
		}                                                                                  \
	}

int main(void)
{
	const struct CMUnitTest tests[] = { TEST(ENGINE_REDIS), TEST(ENGINE_VALKEY),
		                            TEST(ENGINE_NATS), TEST(ENGINE_BEANSTALKD),
		                            TEST(ENGINE_MONITOR) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
