/* test_stream.c: the framing of messages however their bytes are split, and endpoint parsing. */
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/transport/stream.h"
#include "monitor/wire/endpoint.h"
#include "monitor/wire/zmtp.h"

/* The stream, and the far end of its socket. */
struct pair {
	struct stream stream;
	int far;
};

static struct dmonitor_frame values[DMONITOR_FRAMES];

static void open_pair(struct pair *pair)
{
	int ends[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
	*pair = (struct pair){ .far = ends[1] };
	assert_int_equal(stream_open(&pair->stream, ends[0]), 0);
}

static void close_pair(struct pair *pair)
{
	stream_close(&pair->stream);
	close(pair->far);
}

static enum stream_piece feed(struct pair *pair, const void *bytes, size_t size_bytes,
                              struct dmonitor_envelope *envelope)
{
	assert_int_equal(write(pair->far, bytes, size_bytes), size_bytes);
	assert_int_equal(stream_read(&pair->stream), 0);
	return stream_take(&pair->stream, values, envelope);
}

/* Flush the stream, read its output at the far end into ${bytes}, and return the length. */
static size_t drain(struct pair *pair, unsigned char *bytes, size_t room_bytes)
{
	ssize_t length;

	assert_int_equal(stream_flush(&pair->stream), 0);
	length = read(pair->far, bytes, room_bytes);
	return length < 0 ? 0 : (size_t)length;
}

static void shake_hands(struct pair *pair, const char *type)
{
	unsigned char bytes[1024];
	struct dmonitor_envelope envelope;

	assert_int_equal(drain(pair, bytes, sizeof(bytes)), ZMTP_GREETING_BYTES);
	assert_int_equal(feed(pair, bytes, zmtp_write_greeting(bytes), &envelope), STREAM_NOTHING);
	assert_int_equal(feed(pair, bytes, zmtp_write_ready(bytes, type), &envelope),
	                 STREAM_NOTHING);
	assert_true(pair->stream.ready);
	drain(pair, bytes, sizeof(bytes));
}

#define MESSAGE(text) text, sizeof(text) - 1

/* Feed the request ${bytes} to the stream, send "ok", and assert that the output is ${reply}. */
static void assert_reply(struct pair *pair, const char *bytes, size_t size_bytes, const char *reply,
                         size_t reply_bytes)
{
	struct dmonitor_envelope envelope;
	unsigned char got[256];

	assert_int_equal(feed(pair, bytes, size_bytes, &envelope), STREAM_MESSAGE);
	assert_int_equal(stream_send(&pair->stream, "ok", NULL), 0);
	assert_int_equal(drain(pair, got, sizeof(got)), reply_bytes);
	assert_memory_equal(got, reply, reply_bytes);
}

static void a_message_may_be_split_anywhere(void **state)
{
	/* The message has a PING command between two of its frames. */
	static const char message[] = "\1\0\1\2{}\4\x8\4PING\0\1c\1\1a\0\2bc";
	unsigned char bytes[64];

	(void)state;
	for (size_t cut = 1; cut < sizeof(message) - 1; cut++) {
		struct dmonitor_envelope envelope;
		struct pair pair;

		open_pair(&pair);
		shake_hands(&pair, "DEALER");
		assert_int_equal(feed(&pair, message, cut, &envelope), STREAM_NOTHING);
		assert_int_equal(feed(&pair, message + cut, sizeof(message) - 1 - cut, &envelope),
		                 STREAM_MESSAGE);
		assert_int_equal(envelope.size_bytes, 2);
		assert_memory_equal(envelope.bytes, "{}", 2);
		assert_int_equal(envelope.frames, 3);
		assert_int_equal(values[0].size_bytes, 1);
		assert_memory_equal(values[1].bytes, "bc", 2);
		stream_tidy(&pair.stream);
		assert_int_equal(stream_kept(&pair.stream), 0);
		assert_int_equal(drain(&pair, bytes, sizeof(bytes)), 8);
		assert_memory_equal(bytes, "\4\6\4PONGc", 8);
		close_pair(&pair);
	}
}

static void a_reply_has_the_route_of_its_request(void **state)
{
	struct dmonitor_envelope envelope;
	struct pair pair;
	unsigned char got[256];

	(void)state;
	open_pair(&pair);
	shake_hands(&pair, "REQ");
	assert_reply(&pair, MESSAGE("\1\0\0\2{}"), MESSAGE("\1\0\0\2ok"));
	assert_false(stream_is_routed(&pair.stream));
	assert_reply(&pair, MESSAGE("\1\3abc\1\1d\1\0\0\2{}"), MESSAGE("\1\3abc\1\1d\1\0\0\2ok"));
	assert_true(stream_is_routed(&pair.stream));
	/* A second request arrives and gets its reply while the first is still pending. */
	assert_int_equal(feed(&pair, MESSAGE("\1\4held\1\0\0\2{}"), &envelope), STREAM_MESSAGE);
	assert_reply(&pair, MESSAGE("\1\4next\1\0\0\2{}"), MESSAGE("\1\4next\1\0\0\2ok"));
	assert_int_equal(stream_send(&pair.stream, "ok", NULL), 0);
	assert_int_equal(drain(&pair, got, sizeof(got)), 12);
	assert_memory_equal(got, "\1\4held\1\0\0\2ok", 12);
	close_pair(&pair);
}

static void a_request_needs_a_delimiter_and_a_short_route(void **state)
{
	static const struct {
		const char *bytes;
		size_t size_bytes;
	} messages[] = { { MESSAGE("\0\2{}") },
		         { MESSAGE("\1\2{}\0\2{}") },
		         { MESSAGE("\1\1a\1\1a\1\1a\1\1a\1\1a\1\1a\1\1a\1\1a\1\0\0\2{}") } };

	(void)state;
	for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++) {
		struct dmonitor_envelope envelope;
		struct pair pair;

		open_pair(&pair);
		shake_hands(&pair, "DEALER");
		assert_int_equal(feed(&pair, messages[i].bytes, messages[i].size_bytes, &envelope),
		                 STREAM_MESSAGE);
		assert_int_equal(envelope.frames, 0);
		close_pair(&pair);
	}
}

static void other_protocols_and_socket_types_are_rejected(void **state)
{
	struct dmonitor_envelope envelope;
	struct pair pair;
	unsigned char bytes[ZMTP_COMMAND_BYTES];

	(void)state;
	open_pair(&pair);
	assert_int_equal(feed(&pair, MESSAGE("GET / HTTP/1.1\r\n"), &envelope), STREAM_BROKEN);
	close_pair(&pair);
	open_pair(&pair);
	drain(&pair, bytes, sizeof(bytes));
	feed(&pair, bytes, zmtp_write_greeting(bytes), &envelope);
	assert_int_equal(feed(&pair, bytes, zmtp_write_ready(bytes, "PUB"), &envelope),
	                 STREAM_BROKEN);
	/* The ERROR command stops libzmq from reconnecting. */
	assert_true(drain(&pair, bytes, sizeof(bytes)) > 0);
	assert_memory_equal(bytes + 3, "ERROR", 5);
	close_pair(&pair);
}

static void unread_replies_are_counted(void **state)
{
	enum { LONG_BYTES = 100000 };
	char *text = calloc(1, LONG_BYTES + 1);
	unsigned char *room = malloc(2 * LONG_BYTES);
	struct pair pair;
	size_t sent = 0, taken = 0;

	(void)state;
	assert_non_null(text);
	assert_non_null(room);
	memset(text, 'x', LONG_BYTES);
	open_pair(&pair);
	shake_hands(&pair, "DEALER");
	assert_false(stream_owes(&pair.stream, 0));
	while (stream_flush(&pair.stream) == 0) {
		assert_int_equal(stream_send(&pair.stream, text, NULL), 0);
		sent++;
	}
	assert_int_equal(pair.stream.unsent, 1);
	assert_int_equal(stream_send(&pair.stream, text, NULL), 0);
	sent++;
	assert_int_equal(pair.stream.unsent, 2);
	assert_true(stream_owes(&pair.stream, LONG_BYTES));
	while (taken < sent * (LONG_BYTES + 2 + ZMTP_HEAD_BYTES)) {
		const ssize_t length = read(pair.far, room, 2 * LONG_BYTES);

		taken += length > 0 ? (size_t)length : 0;
		stream_flush(&pair.stream);
	}
	assert_int_equal(pair.stream.unsent, 0);
	assert_false(stream_owes(&pair.stream, 0));
	close_pair(&pair);
	free(room);
	free(text);
}

static void endpoints_are_read_or_explained(void **state)
{
	static const struct {
		const char *text;
		bool listens, good;
		const char *host;
		uint16_t port;
	} rows[] = {
		{ "tcp://127.0.0.1:5555", false, true, "127.0.0.1", 5555 },
		{ "tcp://[::1]:1", false, true, "::1", 1 },
		{ "tcp://[fe80::1%eth0]:1", false, true, "fe80::1%eth0", 1 },
		{ "tcp://[::1]", false, false, NULL, 0 },
		{ "tcp://[::1:5", false, false, NULL, 0 },
		{ "tcp://::1]:5", true, false, NULL, 0 },
		{ "tcp://*:*", true, true, "*", 0 },
		{ "tcp://h:0", true, true, "h", 0 },
		{ "tcp://h:0", false, false, NULL, 0 },
		{ "tcp://h:*", false, false, NULL, 0 },
		{ "tcp://h:65536", true, false, NULL, 0 },
		{ "tcp://h:99999", false, false, NULL, 0 },
		{ "tcp://h:-1", false, false, NULL, 0 },
		{ "tcp://h:5x", false, false, NULL, 0 },
		{ "tcp://h", false, false, NULL, 0 },
		{ "tcp://:5", false, false, NULL, 0 },
		{ "udp://h:5", false, false, NULL, 0 },
		{ "ipc://a/relative/path", true, true, "", 0 },
		{ "ipc://@", true, false, NULL, 0 },
		{ "ipc://", true, false, NULL, 0 },
	};
	struct endpoint endpoint;

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		const char *fault = endpoint_read(rows[i].text, rows[i].listens, &endpoint);

		if ((fault == NULL) != rows[i].good)
			fail_msg("%s: %s", rows[i].text, fault == NULL ? "good" : fault);
		if (fault != NULL)
			continue;
		assert_string_equal(endpoint.host, rows[i].host);
		assert_int_equal(endpoint.port, rows[i].port);
	}
	assert_null(endpoint_read("ipc://@name", true, &endpoint));
	assert_int_equal(endpoint.path_bytes, offsetof(struct sockaddr_un, sun_path) + 5);
	assert_memory_equal(endpoint.path.sun_path, "\0name", 5);
}

static void a_list_of_endpoints_is_split_before_each_scheme(void **state)
{
	char text[] = "tcp://a:1,ipc:///tmp/one,two?x,curve+tcp://b:2,curve+tcp://c:3?keys=/k,1";
	static const char *const expected[] = { "tcp://a:1", "ipc:///tmp/one,two?x",
		                                "curve+tcp://b:2", "curve+tcp://c:3?keys=/k,1" };
	char *rest = text;

	(void)state;
	assert_string_equal(endpoint_shared_keys(text), "/k,1");
	assert_null(endpoint_shared_keys("curve+tcp://a:1?keys=/k,tcp://b:2"));
	for (size_t i = 0; i < sizeof(expected) / sizeof(expected[0]); i++)
		assert_string_equal(endpoint_cut(&rest), expected[i]);
	assert_null(endpoint_cut(&rest));
}

/* Close the far end of a TCP connection. The stream notices in a write if ${writes}, or a read. */
static void close_over_tcp(struct stream *stream, bool reset, bool writes)
{
	struct sockaddr_in address = { .sin_family = AF_INET,
		                       .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	const struct linger linger = { .l_onoff = reset };
	const int listener = socket(AF_INET, SOCK_STREAM, 0), far = socket(AF_INET, SOCK_STREAM, 0);
	socklen_t size_bytes = sizeof(address);
	struct pollfd near = { .events = POLLIN };

	assert_int_equal(bind(listener, (struct sockaddr *)&address, size_bytes), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size_bytes), 0);
	assert_int_equal(connect(far, (struct sockaddr *)&address, size_bytes), 0);
	near.fd = accept(listener, NULL, NULL);
	close(listener);
	*stream = (struct stream){ .descriptor = -1 };
	assert_int_equal(stream_open(stream, near.fd), 0);
	assert_int_equal(stream_close_cause(stream, true), DMONITOR_CLOSE_UNCLEAR);
	assert_int_equal(setsockopt(far, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger)), 0);
	close(far);
	assert_int_equal(poll(&near, 1, 20000), 1);
	if (writes)
		assert_int_equal(stream_flush(stream), ECONNRESET);
	assert_int_equal(stream_read(stream), 0);
}

static void a_reset_is_not_eof_even_if_a_write_consumed_it(void **state)
{
	struct stream stream;

	(void)state;
	close_over_tcp(&stream, false, false);
	assert_int_equal(stream_close_cause(&stream, false), DMONITOR_CLOSE_EOF);
	stream_close(&stream);
	for (int writes = 0; writes < 2; writes++) {
		close_over_tcp(&stream, true, writes);
		assert_int_equal(stream_close_cause(&stream, false), DMONITOR_CLOSE_UNCLEAR);
		assert_int_equal(stream_close_cause(&stream, true), DMONITOR_CLOSE_LOCAL);
		stream_close(&stream);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_list_of_endpoints_is_split_before_each_scheme),
		cmocka_unit_test(a_reset_is_not_eof_even_if_a_write_consumed_it),
		cmocka_unit_test(a_message_may_be_split_anywhere),
		cmocka_unit_test(a_reply_has_the_route_of_its_request),
		cmocka_unit_test(a_request_needs_a_delimiter_and_a_short_route),
		cmocka_unit_test(other_protocols_and_socket_types_are_rejected),
		cmocka_unit_test(unread_replies_are_counted),
		cmocka_unit_test(endpoints_are_read_or_explained),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
