/*
 * test_proxy_delay.c: the proxy as a network: delays, jitter, closes, opaque streams and endpoints.
 * Only lower bounds of real delays are checked.
 */
#include <errno.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/proxy/proxy_address.h"
#include "sim/proxy/proxy_flow.h"

#define MS DMONITOR_NS_PER_MS

enum { TIMEOUT_MS = 30000 };

/* One connection through a proxy. */
struct fixture {
	struct proxy *proxy;
	int listener, client, server;
	int64_t start_ns;
};

static void await(int fd)
{
	struct pollfd polled = { .fd = fd, .events = POLLIN };

	assert_int_equal(poll(&polled, 1, TIMEOUT_MS), 1);
}

/* The next byte, or -1 at the end of the stream. */
static int get(int fd)
{
	unsigned char byte;

	await(fd);
	return read(fd, &byte, 1) == 1 ? byte : -1;
}

static void put(int fd, unsigned char byte)
{
	assert_int_equal(send(fd, &byte, 1, MSG_NOSIGNAL), 1);
}

static void connect_client(struct fixture *fixture)
{
	const char *port = strrchr(proxy_endpoint(fixture->proxy, 0), ':') + 1;
	const struct proxy_address to = proxy_address_local((uint16_t)strtol(port, NULL, 10));

	fixture->start_ns = dmonitor_clock_now_ns();
	fixture->client = socket(AF_INET, SOCK_STREAM, 0);
	proxy_address_no_delay(fixture->client);
	assert_int_equal(connect(fixture->client, (const void *)&to.socket, to.size_bytes), 0);
}

static struct fixture set_up(int64_t rtt_ns, int64_t jitter_ns)
{
	struct fixture fixture = { .proxy = NULL };
	char endpoint[64], error[256];
	uint16_t port;

	assert_int_equal(proxy_address_listen(&fixture.listener, &port), 0);
	snprintf(endpoint, sizeof(endpoint), "tcp://127.0.0.1:%u", port);
	assert_int_equal(proxy_start(endpoint, 1, 1, (struct proxy_delay){ rtt_ns, jitter_ns },
	                             &fixture.proxy, error, sizeof(error)),
	                 0);
	connect_client(&fixture);
	await(fixture.listener);
	fixture.server = accept(fixture.listener, NULL, NULL);
	return fixture;
}

static void tear_down(struct fixture *fixture)
{
	close(fixture->client);
	close(fixture->server);
	close(fixture->listener);
	proxy_stop(&fixture->proxy);
}

static void assert_took(struct fixture *fixture, int64_t min_ns)
{
	assert_true(dmonitor_clock_now_ns() - fixture->start_ns >= min_ns);
	fixture->start_ns = dmonitor_clock_now_ns();
}

static void connects_data_and_closes_are_delayed(void **state)
{
	struct fixture fixture = set_up(40 * MS, 0);
	int64_t measured_ns;

	(void)state;
	assert_took(&fixture, 20 * MS);
	put(fixture.client, 1);
	assert_int_equal(get(fixture.server), 1);
	assert_took(&fixture, 20 * MS);
	shutdown(fixture.client, SHUT_WR);
	assert_int_equal(get(fixture.server), -1);
	assert_took(&fixture, 20 * MS);
	put(fixture.server, 2); /* the other direction is still open */
	assert_int_equal(get(fixture.client), 2);
	assert_took(&fixture, 20 * MS);
	assert_int_equal(proxy_measure(fixture.proxy, &measured_ns), 0);
	assert_true(measured_ns > 40 * MS);
	tear_down(&fixture);
}

/* A client may send its last request, such as an asynchronous exit, and disconnect at once. The
 * request must still arrive, even if the server keeps sending to that client. */
static void data_in_flight_survives_its_sender(void **state)
{
	struct fixture fixture = set_up(100 * MS, 0);

	(void)state;
	for (int i = 0; i < 10; i++) {
		put(fixture.server, 0);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + MS);
	}
	put(fixture.client, 7);
	close(fixture.client);
	fixture.client = -1;
	assert_int_equal(get(fixture.server), 7);
	assert_int_equal(get(fixture.server), -1);
	tear_down(&fixture);
}

static void jitter_keeps_the_order(void **state)
{
	struct fixture fixture = set_up(10 * MS, 10 * MS);

	(void)state;
	for (unsigned char i = 0; i < 100; i++) {
		put(fixture.client, i);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + MS / 10);
	}
	shutdown(fixture.client, SHUT_WR);
	for (int i = 0; i < 100; i++)
		assert_int_equal(get(fixture.server), i);
	assert_int_equal(get(fixture.server), -1);
	tear_down(&fixture);
}

static void jitter_is_uniform_around_the_delay(void **state)
{
	static const struct {
		struct proxy_delay delay;
		int64_t low, mean, high;
	} cases[] = { { { 200, 0 }, 100, 100, 100 },
		      { { 200, 40 }, 80, 100, 120 },
		      { { 0, 80 }, 0, 10, 40 } };

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct proxy_network network = { .delay = cases[i].delay };
		int64_t low = INT64_MAX, high = 0, sum = 0;

		distribution_seed(&network.jitter, 1, 0);
		for (int k = 0; k < 10000; k++) {
			const int64_t due = proxy_network_due_ns(&network);

			low = due < low ? due : low;
			high = due > high ? due : high;
			sum += due;
		}
		assert_int_equal(low, cases[i].low);
		assert_int_equal(high, cases[i].high);
		assert_in_range(sum / 10000, cases[i].mean - 1, cases[i].mean + 1);
	}
}

/* Data that only waits for its network delay must not stop the proxy from reading: with the clock
 * frozen, 16 MiB queue up. Reading must stop once data is due and the receiver's socket is full. */
static void only_a_slow_receiver_limits_the_bandwidth(void **state)
{
	static const char block[32768];
	struct proxy_counts counts = { 0 };
	struct proxy_network network = { .delay = { 20 * MS, 0 }, .counts = &counts };
	const struct proxy_fault none = { .until_ns = 0 };
	struct proxy_flow flow;
	int ends[2];

	(void)state;
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
	proxy_flow_init(&flow);
	while (flow.queue.size_bytes < 16 << 20) {
		assert_true(proxy_flow_reads(&flow));
		assert_int_equal(write(ends[0], block, sizeof(block)), sizeof(block));
		assert_int_equal(proxy_flow_read(&flow, ends[1], &none, &network), 0);
	}
	network.now_ns = 11 * MS;
	proxy_flow_send(&flow, ends[1], &network);
	assert_false(proxy_flow_reads(&flow));
	assert_int_equal(counts.lag_ns, MS);
	proxy_flow_fini(&flow);
	close(ends[0]);
	close(ends[1]);
}

static void message_faults_break_an_opaque_stream(void **state)
{
	static const enum proxy_order orders[] = { PROXY_DROP, PROXY_DUPLICATE };

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct fixture fixture = set_up(0, 0);
		const volatile struct proxy_counts *counts = proxy_counts(fixture.proxy);
		unsigned char passed = 0;
		int got;

		assert_int_equal(proxy_order(fixture.proxy, orders[i], 0, 3600000 * MS), 0);
		for (;; passed++) {
			send(fixture.client, &passed, 1, MSG_NOSIGNAL);
			if ((got = get(fixture.server)) != passed || passed == 200)
				break;
		}
		assert_int_equal(got, -1);
		assert_true(passed >= 8); /* the faults do not affect the handshake */
		assert_int_equal(get(fixture.client), -1);
		assert_int_equal(counts->dropped + counts->duplicated, 1);
		tear_down(&fixture);
	}
}

static void an_absent_server_closes_the_client(void **state)
{
	struct fixture fixture = { .listener = -1, .server = -1 };
	char endpoint[64], error[256];

	(void)state;
	snprintf(endpoint, sizeof(endpoint), "ipc://@test_proxy_delay-%ld", (long)getpid());
	assert_int_equal(proxy_start(endpoint, 1, 1, (struct proxy_delay){ 10 * MS, 0 },
	                             &fixture.proxy, error, sizeof(error)),
	                 0);
	connect_client(&fixture);
	assert_int_equal(get(fixture.client), -1);
	assert_took(&fixture, 10 * MS);
	tear_down(&fixture);
}

static void endpoints_keep_what_clients_need(void **state)
{
	static const char *const cases[][2] = {
		{ "ipc:///run/a?keys=k", "tcp://_" },
		{ "tcp://localhost:1", "tcp://_" },
		{ "zeromq+ipc://@a", "zeromq+tcp://_" },
		{ "curve+tcp://[::1]:1,curve+tcp://127.0.0.1:2?keys=k",
		  "curve+tcp://_?keys=kcurve+tcp://_?keys=k" },
		{ "tls+tcp://localhost:1,tls+tcp://127.0.0.1:2?ca=a",
		  "tls+tcp://_?ca=atls+tcp://_?ca=a" },
	};
	static struct proxy_server servers[PROXY_SERVERS_MAX];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char text[2048] = "";
		size_t count;

		assert_null(proxy_address_read(cases[i][0], servers, &count));
		for (size_t k = 0; k < count; k++)
			snprintf(text + strlen(text), sizeof(text) - strlen(text), "%.99s_%.99s",
			         servers[k].before, servers[k].after);
		assert_string_equal(text, cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(connects_data_and_closes_are_delayed),
		cmocka_unit_test(data_in_flight_survives_its_sender),
		cmocka_unit_test(jitter_keeps_the_order),
		cmocka_unit_test(jitter_is_uniform_around_the_delay),
		cmocka_unit_test(only_a_slow_receiver_limits_the_bandwidth),
		cmocka_unit_test(message_faults_break_an_opaque_stream),
		cmocka_unit_test(an_absent_server_closes_the_client),
		cmocka_unit_test(endpoints_keep_what_clients_need),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
