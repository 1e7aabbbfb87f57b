/* test_parts.c: the transfer of long messages in acknowledged parts, over a simulated link. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <cmocka.h>

#include "monitor/wire/parts.h"

#define MS INT64_C(1000000)

enum { VALUE_BYTES = 1 << 20, PACKETS = 1024 };

/* One direction of the simulated link, with a FIFO buffer that never drops a packet. */
struct wire {
	struct {
		int64_t at_ns;
		char text[sizeof(((struct dmonitor_part *)NULL)->text)];
		unsigned char *body;
		size_t body_bytes, count;
	} packets[PACKETS];
	size_t first, end;
	int64_t free_ns;
};

static struct net {
	struct dmonitor_parts ends[2];
	struct wire wires[2]; /* one for each direction */
	int64_t now_ns, bytes_per_s, rtt_ns;
	int64_t longest_wait_ns; /* the longest time that data has spent in a wire's buffer */
} net;

static void transmit(int from)
{
	struct wire *wire = &net.wires[from];
	struct dmonitor_part part;

	while (dmonitor_parts_next(&net.ends[from], net.now_ns, &part)) {
		const size_t at = wire->end++ % PACKETS;
		const size_t body_bytes = part.values == NULL ? 0 : part.body.size_bytes;

		assert_true(wire->end - wire->first < 1000);
		net.longest_wait_ns = MAX(net.longest_wait_ns, wire->free_ns - net.now_ns);
		wire->free_ns = MAX(wire->free_ns, net.now_ns) +
		                (int64_t)(body_bytes + 20) * 1000 * MS / net.bytes_per_s;
		wire->packets[at].at_ns = wire->free_ns + net.rtt_ns / 2;
		memcpy(wire->packets[at].text, part.text, sizeof(part.text));
		wire->packets[at].body = realloc(wire->packets[at].body, body_bytes + 1);
		assert_non_null(wire->packets[at].body);
		if (body_bytes > 0)
			memcpy(wire->packets[at].body, part.body.bytes, body_bytes);
		wire->packets[at].body_bytes = body_bytes;
		wire->packets[at].count = part.values != NULL;
	}
}

static int64_t next_arrival_ns(int from)
{
	const struct wire *wire = &net.wires[from];

	return wire->first == wire->end ? INT64_MAX : wire->packets[wire->first % PACKETS].at_ns;
}

static enum dmonitor_parts_result deliver_next(void)
{
	const int from = next_arrival_ns(1) < next_arrival_ns(0);
	struct wire *wire = &net.wires[from];
	const size_t at = wire->first % PACKETS;
	const char *text = wire->packets[at].text;

	/* with no packet in transit, the transfer is stuck */
	assert_true(wire->first++ < wire->end);
	net.now_ns = wire->packets[at].at_ns;
	return dmonitor_parts_take(
	    &net.ends[!from], (struct dmonitor_frame){ text, strlen(text) },
	    &(struct dmonitor_frame){ wire->packets[at].body, wire->packets[at].body_bytes },
	    wire->packets[at].count, net.now_ns);
}

/* Transfer a message with ${size_bytes} of values, and return the time that it took. */
static int64_t transfer(size_t size_bytes)
{
	static unsigned char bytes[VALUE_BYTES];
	const struct dmonitor_variable value = { .bytes = bytes, .size_bytes = size_bytes };
	const struct dmonitor_bytes *message = &net.ends[1].receiver.message;
	const int64_t begin_ns = net.now_ns;
	enum dmonitor_parts_result result;

	for (size_t i = 0; i < size_bytes; i++)
		bytes[i] = (unsigned char)(i % 251);
	assert_true(dmonitor_parts_queue(&net.ends[0], "{}", &value, net.now_ns));
	do {
		transmit(0);
		transmit(1);
		result = deliver_next();
		assert_in_range(result, PARTS_TAKEN, PARTS_COMPLETE);
	} while (result != PARTS_COMPLETE);
	assert_true(memcmp(message->bytes + message->end - size_bytes, bytes, size_bytes) == 0);
	return net.now_ns - begin_ns;
}

static void begin(int64_t bytes_per_s, int64_t rtt_ms)
{
	for (int i = 0; i < 2; i++) {
		dmonitor_parts_fini(&net.ends[i]);
		net.wires[i].first = net.wires[i].end = 0;
		net.wires[i].free_ns = 0;
	}
	net.now_ns = 1;
	net.longest_wait_ns = 0;
	net.bytes_per_s = bytes_per_s;
	net.rtt_ns = rtt_ms * MS;
}

static void the_window_fills_the_link_but_not_its_buffer(void **state)
{
	static const int64_t rates[] = { 8000, 125000, 2500000, 125000000 },
	                     rtts_ms[] = { 0, 30, 300 };

	(void)state;
	for (size_t i = 0; i < sizeof(rates) / sizeof(rates[0]); i++)
		for (size_t j = 0; j < sizeof(rtts_ms) / sizeof(rtts_ms[0]); j++) {
			const int64_t byte_ns = 1000 * MS / rates[i];

			begin(rates[i], rtts_ms[j]);
			assert_in_range(transfer(VALUE_BYTES), 0,
			                VALUE_BYTES * byte_ns * 11 / 10 + 12 * net.rtt_ns);
			assert_in_range(net.longest_wait_ns, 0,
			                MAX(200 * MS + net.rtt_ns, 16000 * byte_ns));
		}
}

static void a_pause_makes_the_sender_measure_again(void **state)
{
	(void)state;
	begin(125000000, 1);
	transfer(VALUE_BYTES);
	transfer(VALUE_BYTES);
	transmit(1);
	while (next_arrival_ns(1) != INT64_MAX)
		deliver_next();
	net.now_ns += 1000 * MS;
	net.bytes_per_s = 125000;
	transfer(VALUE_BYTES);
	assert_in_range(net.longest_wait_ns, 0, 200 * MS);
}

static void only_a_fast_link_carries_whole_messages(void **state)
{
	(void)state;
	begin(2500000, 1);
	for (int i = 0; i < 10; i++)
		transfer(VALUE_BYTES);
	assert_false(dmonitor_parts_bypass(&net.ends[0], 32768, net.now_ns));
	begin(1250000000, 0);
	for (int i = 0; i < 10; i++) {
		assert_true(i > 7 || !dmonitor_parts_bypass(&net.ends[0], 4096, net.now_ns));
		transfer(VALUE_BYTES);
	}
	assert_true(dmonitor_parts_bypass(&net.ends[0], VALUE_BYTES, net.now_ns));
	assert_false(dmonitor_parts_bypass(&net.ends[0], 4096, net.now_ns + 1000 * MS));
}

static uint64_t draw(uint64_t below)
{
	static uint64_t seed = 1;

	seed = seed * 6364136223846793005U + 1442695040888963407U;
	return (seed >> 33) % below;
}

static bool bypasses_soon(bool is_local, int64_t bytes_per_s, size_t size_bytes)
{
	begin(bytes_per_s, 0);
	net.ends[0].is_local = is_local;
	assert_false(dmonitor_parts_bypass(&net.ends[0], size_bytes, net.now_ns));
	transfer(VALUE_BYTES);
	transfer(VALUE_BYTES);
	return dmonitor_parts_bypass(&net.ends[0], size_bytes, net.now_ns);
}

static void a_local_link_is_trusted_sooner_unless_it_is_slow(void **state)
{
	(void)state;
	assert_true(bypasses_soon(true, 1250000000, 96 << 10));
	assert_false(bypasses_soon(true, 1250000000, 97 << 10));
	assert_false(bypasses_soon(false, 1250000000, 16 << 10));
	assert_false(bypasses_soon(true, 1250000, 16 << 10));
}

static void transfers_end_whatever_the_link_does(void **state)
{
	(void)state;
	begin(125000, 10);
	for (int i = 0; i < 300; i++) {
		net.bytes_per_s = INT64_C(1000) << draw(20);
		transfer(1 + draw(UINT64_C(1024) << draw(9)));
	}
}

static enum dmonitor_parts_result take(const char *text, const void *body, size_t body_bytes)
{
	return dmonitor_parts_take(&net.ends[1], (struct dmonitor_frame){ text, strlen(text) },
	                           &(struct dmonitor_frame){ body, body_bytes }, body != NULL, 1);
}

static void invalid_parts_break_the_connection(void **state)
{
	static const struct {
		const char *text, *body;
		size_t body_bytes;
		enum dmonitor_parts_result result;
	} cases[] = {
		/* Each case is received after a first part that holds the empty delimiter frame. */
		{ "LAST 2 ACK", "\0\2{}", 4, PARTS_COMPLETE },
		{ "PART 0", "\1\0", 2, PARTS_TAKEN },
		{ "GOT 0", NULL, 0, PARTS_TAKEN },
		{ "PARTY", NULL, 0, PARTS_OTHER },
		{ "GOT 1", NULL, 0, PARTS_BROKEN },
		{ "GOT 0", "x", 1, PARTS_BROKEN },
		{ "PART 3", "x", 1, PARTS_BROKEN },
		{ "PART 2", NULL, 0, PARTS_BROKEN },
		{ "PART ", "x", 1, PARTS_BROKEN },
		{ "PART 2x", "x", 1, PARTS_BROKEN },
		{ "PART 18446744073709551618", "x", 1, PARTS_BROKEN },
		{ "LAST 2", "", 0, PARTS_BROKEN },
		{ "LAST 2", "\0\3{}", 4, PARTS_BROKEN },
		{ "LAST 2", "\1\2{}", 4, PARTS_BROKEN },
		{ "LAST 2", "\0\2{}\0\0", 6, PARTS_BROKEN },
		{ "LAST 2", "\4\5\4PING", 7, PARTS_BROKEN },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin(1, 0);
		assert_int_equal(take("PART 0", "\1\0", 2), PARTS_TAKEN);
		if (take(cases[i].text, cases[i].body, cases[i].body_bytes) != cases[i].result)
			fail_msg("case %zu: %s", i, cases[i].text);
	}
}

static void a_flood_without_news_breaks_the_connection(void **state)
{
	int count = 0;

	(void)state;
	begin(1, 0);
	while (count <= 1000 && take("PART 0", "", 0) == PARTS_TAKEN)
		count++;
	assert_int_equal(count, 1000);
}

static void random_bytes_are_one_message_or_none(void **state)
{
	(void)state;
	for (int i = 0; i < 100000; i++) {
		unsigned char body[12];
		const size_t size_bytes = 1 + draw(sizeof(body));

		for (size_t j = 0; j < size_bytes; j++)
			body[j] = (unsigned char)(draw(2) * draw(8));
		begin(1, 0);
		const enum dmonitor_parts_result result = take("LAST 0", body, size_bytes);

		assert_true(result == PARTS_COMPLETE || result == PARTS_BROKEN);
	}
	begin(1, 0);
}

static void concurrent_senders_share_the_first_window(void **state)
{
	static const char value[100000];
	const struct dmonitor_variable variable = { .bytes = value, .size_bytes = sizeof(value) };
	struct dmonitor_parts ends[48] = { { .enabled = true } };
	struct dmonitor_part part;
	uint64_t total_bytes = 0;

	(void)state;
	begin(1, 0);
	for (size_t i = 0; i < 48; i++) {
		assert_true(dmonitor_parts_queue(&ends[i], "{}", &variable, 1));
		while (dmonitor_parts_next(&ends[i], 1, &part))
			continue;
		total_bytes += ends[i].sender.sent;
	}
	assert_in_range(total_bytes, 1, 125000); /* at most one second's worth at 1 Mbit/s */
	for (size_t i = 0; i < 48; i++)
		dmonitor_parts_fini(&ends[i]);
	assert_true(dmonitor_parts_queue(&ends[0], "{}", &variable, 1));
	assert_int_equal(ends[0].sender.window_bytes, 12 << 10);
	dmonitor_parts_fini(&ends[0]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_window_fills_the_link_but_not_its_buffer),
		cmocka_unit_test(a_pause_makes_the_sender_measure_again),
		cmocka_unit_test(only_a_fast_link_carries_whole_messages),
		cmocka_unit_test(a_local_link_is_trusted_sooner_unless_it_is_slow),
		cmocka_unit_test(transfers_end_whatever_the_link_does),
		cmocka_unit_test(invalid_parts_break_the_connection),
		cmocka_unit_test(a_flood_without_news_breaks_the_connection),
		cmocka_unit_test(random_bytes_are_one_message_or_none),
		cmocka_unit_test(concurrent_senders_share_the_first_window),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
