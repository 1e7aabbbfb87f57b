/* test_stream.c: a connection's bytes as messages and back, however they are cut; and endpoints. */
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
struct line {
	struct stream stream;
	int far;
};

static struct dmonitor_frame values[DMONITOR_FRAMES];

static void open_line(struct line *line)
{
	int ends[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
	*line = (struct line){ .far = ends[1] };
	assert_int_equal(stream_open(&line->stream, ends[0]), 0);
}

static void close_line(struct line *line)
{
	stream_close(&line->stream);
	close(line->far);
}

static enum stream_piece hears(struct line *line, const void *bytes, size_t size_bytes,
                               struct dmonitor_envelope *envelope)
{
	assert_int_equal(write(line->far, bytes, size_bytes), size_bytes);
	assert_int_equal(stream_read(&line->stream), 0);
	return stream_take(&line->stream, values, envelope);
}

/* What the far end gets; its length. */
static size_t says(struct line *line, unsigned char *bytes, size_t room_bytes)
{
	ssize_t length;

	assert_int_equal(stream_flush(&line->stream), 0);
	length = read(line->far, bytes, room_bytes);
	return length < 0 ? 0 : (size_t)length;
}

static void shake_hands(struct line *line, const char *type)
{
	unsigned char bytes[1024];
	struct dmonitor_envelope envelope;

	assert_int_equal(says(line, bytes, sizeof(bytes)), ZMTP_GREETING_BYTES);
	assert_int_equal(hears(line, bytes, zmtp_write_greeting(bytes), &envelope), STREAM_NOTHING);
	assert_int_equal(hears(line, bytes, zmtp_write_ready(bytes, type), &envelope),
	                 STREAM_NOTHING);
	assert_true(line->stream.ready);
	says(line, bytes, sizeof(bytes));
}

#define MESSAGE(text) text, sizeof(text) - 1

/* ${bytes} are answered, and the answer is ${answer}. */
static void answered(struct line *line, const char *bytes, size_t size_bytes, const char *answer,
                     size_t answer_bytes)
{
	struct dmonitor_envelope envelope;
	unsigned char got[256];

	assert_int_equal(hears(line, bytes, size_bytes, &envelope), STREAM_MESSAGE);
	assert_int_equal(stream_send(&line->stream, "ok", NULL), 0);
	assert_int_equal(says(line, got, sizeof(got)), answer_bytes);
	assert_memory_equal(got, answer, answer_bytes);
}

static void a_message_is_whole_however_it_comes(void **state)
{
	/* With a beat between its frames. */
	static const char message[] = "\1\0\1\2{}\4\x8\4PING\0\1c\1\1a\0\2bc";
	unsigned char bytes[64];

	(void)state;
	for (size_t cut = 1; cut < sizeof(message) - 1; cut++) {
		struct dmonitor_envelope envelope;
		struct line line;

		open_line(&line);
		shake_hands(&line, "DEALER");
		assert_int_equal(hears(&line, message, cut, &envelope), STREAM_NOTHING);
		assert_int_equal(hears(&line, message + cut, sizeof(message) - 1 - cut, &envelope),
		                 STREAM_MESSAGE);
		assert_int_equal(envelope.size_bytes, 2);
		assert_memory_equal(envelope.bytes, "{}", 2);
		assert_int_equal(envelope.frames, 3);
		assert_int_equal(values[0].size_bytes, 1);
		assert_memory_equal(values[1].bytes, "bc", 2);
		stream_tidy(&line.stream);
		assert_int_equal(stream_kept(&line.stream), 0);
		assert_int_equal(says(&line, bytes, sizeof(bytes)), 8);
		assert_memory_equal(bytes, "\4\6\4PONGc", 8);
		close_line(&line);
	}
}

static void an_answer_goes_the_way_of_its_request(void **state)
{
	struct dmonitor_envelope envelope;
	struct line line;
	unsigned char got[256];

	(void)state;
	open_line(&line);
	shake_hands(&line, "REQ");
	answered(&line, MESSAGE("\1\0\0\2{}"), MESSAGE("\1\0\0\2ok"));
	assert_false(stream_is_routed(&line.stream));
	answered(&line, MESSAGE("\1\3abc\1\1d\1\0\0\2{}"), MESSAGE("\1\3abc\1\1d\1\0\0\2ok"));
	assert_true(stream_is_routed(&line.stream));
	/* One has to wait, and another one comes before its answer. */
	assert_int_equal(hears(&line, MESSAGE("\1\4held\1\0\0\2{}"), &envelope), STREAM_MESSAGE);
	answered(&line, MESSAGE("\1\4next\1\0\0\2{}"), MESSAGE("\1\4next\1\0\0\2ok"));
	assert_int_equal(stream_send(&line.stream, "ok", NULL), 0);
	assert_int_equal(says(&line, got, sizeof(got)), 12);
	assert_memory_equal(got, "\1\4held\1\0\0\2ok", 12);
	close_line(&line);
}

static void what_has_no_empty_frame_or_a_long_way_is_no_request(void **state)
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
		struct line line;

		open_line(&line);
		shake_hands(&line, "DEALER");
		assert_int_equal(hears(&line, messages[i].bytes, messages[i].size_bytes, &envelope),
		                 STREAM_MESSAGE);
		assert_int_equal(envelope.frames, 0);
		close_line(&line);
	}
}

static void strangers_are_broken_off(void **state)
{
	struct dmonitor_envelope envelope;
	struct line line;
	unsigned char bytes[ZMTP_COMMAND_BYTES];

	(void)state;
	open_line(&line);
	assert_int_equal(hears(&line, MESSAGE("GET / HTTP/1.1\r\n"), &envelope), STREAM_BROKEN);
	close_line(&line);
	open_line(&line);
	says(&line, bytes, sizeof(bytes));
	hears(&line, bytes, zmtp_write_greeting(bytes), &envelope);
	assert_int_equal(hears(&line, bytes, zmtp_write_ready(bytes, "PUB"), &envelope),
	                 STREAM_BROKEN);
	/* libzmq is told, so that it does not come again. */
	assert_true(says(&line, bytes, sizeof(bytes)) > 0);
	assert_memory_equal(bytes + 3, "ERROR", 5);
	close_line(&line);
}

static void answers_that_are_not_read_are_counted(void **state)
{
	enum { LONG_BYTES = 100000 };
	char *text = calloc(1, LONG_BYTES + 1);
	unsigned char *room = malloc(2 * LONG_BYTES);
	struct line line;
	size_t sent = 0, taken = 0;

	(void)state;
	assert_non_null(text);
	assert_non_null(room);
	memset(text, 'x', LONG_BYTES);
	open_line(&line);
	shake_hands(&line, "DEALER");
	assert_false(stream_owes(&line.stream, 0));
	while (stream_flush(&line.stream) == 0) {
		assert_int_equal(stream_send(&line.stream, text, NULL), 0);
		sent++;
	}
	assert_int_equal(line.stream.unsent, 1);
	assert_int_equal(stream_send(&line.stream, text, NULL), 0);
	sent++;
	assert_int_equal(line.stream.unsent, 2);
	assert_true(stream_owes(&line.stream, LONG_BYTES));
	while (taken < sent * (LONG_BYTES + 2 + ZMTP_HEAD_BYTES)) {
		const ssize_t length = read(line.far, room, 2 * LONG_BYTES);

		taken += length > 0 ? (size_t)length : 0;
		stream_flush(&line.stream);
	}
	assert_int_equal(line.stream.unsent, 0);
	assert_false(stream_owes(&line.stream, 0));
	close_line(&line);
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

static void several_endpoints_are_cut_where_the_next_one_begins(void **state)
{
	char text[] = "tcp://a:1,ipc:///tmp/one,two?x,curve+tcp://b:2,curve+tcp://c:3?keys=/k,1";
	static const char *const ones[] = { "tcp://a:1", "ipc:///tmp/one,two?x", "curve+tcp://b:2",
		                            "curve+tcp://c:3?keys=/k,1" };
	char *rest = text;

	(void)state;
	assert_string_equal(endpoint_shared_keys(text), "/k,1");
	assert_null(endpoint_shared_keys("curve+tcp://a:1?keys=/k,tcp://b:2"));
	for (size_t i = 0; i < sizeof(ones) / sizeof(ones[0]); i++)
		assert_string_equal(endpoint_cut(&rest), ones[i]);
	assert_null(endpoint_cut(&rest));
}

/* Close the far end of a TCP connection, and let the stream see that; ${writes}: by a write. */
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
		cmocka_unit_test(several_endpoints_are_cut_where_the_next_one_begins),
		cmocka_unit_test(a_reset_is_not_eof_even_if_a_write_consumed_it),
		cmocka_unit_test(a_message_is_whole_however_it_comes),
		cmocka_unit_test(an_answer_goes_the_way_of_its_request),
		cmocka_unit_test(what_has_no_empty_frame_or_a_long_way_is_no_request),
		cmocka_unit_test(strangers_are_broken_off),
		cmocka_unit_test(answers_that_are_not_read_are_counted),
		cmocka_unit_test(endpoints_are_read_or_explained),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
