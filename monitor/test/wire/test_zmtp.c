/* test_zmtp.c: encoding and decoding of ZMTP, and interoperability with libzmq. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <arpa/inet.h>
#include <sys/socket.h>

#include <cmocka.h>
#include <zmq.h>

#include "monitor/wire/zmtp.h"

enum { FRAME_MAX = 1000 };

static const struct {
	const char *what;
	const char *bytes;
	size_t size_bytes;
	bool greeted;
	enum zmtp_kind kind;
	size_t length, body_bytes;
	bool more;
} pieces[] = {
	{ "nothing", "", 0, false, ZMTP_NONE, 64, 0, false },
	{ "HTTP", "GET", 3, false, ZMTP_JUNK, 0, 0, false },
	{ "ZMTP 1", "\xff\0\0\0\0\0\0\0\1\0", 10, false, ZMTP_JUNK, 0, 0, false },
	{ "ZMTP 2", "\xff\0\0\0\0\0\0\0\1\x7f\1", 11, false, ZMTP_JUNK, 0, 0, false },
	{ "a beginning of ZMTP 3", "\xff\0\0\0\0\0\0\0\1\x7f\3", 11, false, ZMTP_NONE, 64, 0,
	  false },
	{ "another mechanism", "\xff\0\0\0\0\0\0\0\1\x7f\3\1CURVE\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0",
	  32, false, ZMTP_JUNK, 0, 0, false },
	{ "an empty frame", "\0\0", 2, true, ZMTP_FRAME, 2, 0, false },
	{ "one that more follow", "\1\2hi", 4, true, ZMTP_FRAME, 4, 2, true },
	{ "a long one", "\2\0\0\0\0\0\0\0\1x", 10, true, ZMTP_FRAME, 10, 1, false },
	{ "one that has not come", "\0\2h", 3, true, ZMTP_NONE, 4, 0, false },
	{ "one that is too long", "\2\0\0\0\0\0\0\3\xe9", 9, true, ZMTP_JUNK, 0, 0, false },
	{ "the longest", "\2\0\0\0\0\0\0\3\xe8", 9, true, ZMTP_NONE, 1009, 0, false },
	{ "a PING", "\4\x8\4PING\0\1c", 10, true, ZMTP_PING, 10, 3, false },
	{ "a command that nobody knows", "\4\4\3ABC", 6, true, ZMTP_COMMAND, 6, 0, false },
	{ "the longest command", "\6\0\0\0\0\0\0\3\xe8", 9, true, ZMTP_NONE, 1009, 0, false },
	{ "a command that is too long", "\6\0\0\0\0\0\0\3\xe9", 9, true, ZMTP_JUNK, 0, 0, false },
	{ "a command without its name", "\4\2\5R", 4, true, ZMTP_JUNK, 4, 0, false },
	{ "a command of several frames", "\5\6\5READY", 8, true, ZMTP_JUNK, 0, 0, false },
	{ "a flag that is none", "\x8\0", 2, true, ZMTP_JUNK, 0, 0, false },
};

static void bytes_are_cut_into_pieces(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(pieces) / sizeof(pieces[0]); i++) {
		const struct zmtp_piece piece =
		    zmtp_cut((const unsigned char *)pieces[i].bytes, pieces[i].size_bytes,
		             pieces[i].greeted, FRAME_MAX);

		if (piece.kind != pieces[i].kind || piece.more != pieces[i].more ||
		    (piece.kind != ZMTP_JUNK && (piece.length != pieces[i].length ||
		                                 piece.body_bytes != pieces[i].body_bytes)))
			fail_msg("%s: kind %d, %zu bytes, %zu of them its own", pieces[i].what,
			         (int)piece.kind, piece.length, piece.body_bytes);
	}
}

static struct zmtp_piece command(const unsigned char *bytes, size_t size_bytes)
{
	const struct zmtp_piece piece = zmtp_cut(bytes, size_bytes, true, FRAME_MAX);

	assert_int_equal(piece.length, size_bytes);
	return piece;
}

static void a_socket_is_known_by_its_type(void **state)
{
	static const char others[] = "\4\x30\5READY\x8Identity\0\0\0\2me\xbSOCKET-TYPE\0\0\0\3REQ";
	static const char cut[] = "\4\x15\5READY\xbSocket-Type\0\0\0\6";
	unsigned char bytes[ZMTP_COMMAND_BYTES];
	struct zmtp_piece piece = command(bytes, zmtp_write_ready(bytes, "DEALER"));

	(void)state;
	assert_int_equal(piece.kind, ZMTP_READY);
	assert_true(zmtp_is_socket(&piece, "DEALER"));
	assert_false(zmtp_is_socket(&piece, "DEAL"));
	memcpy(bytes, others, sizeof(others) - 1);
	bytes[1] = sizeof(others) - 3;
	piece = command(bytes, sizeof(others) - 1);
	assert_true(zmtp_is_socket(&piece, "REQ"));
	memcpy(bytes, cut, sizeof(cut) - 1);
	bytes[1] = sizeof(cut) - 3;
	piece = command(bytes, sizeof(cut) - 1);
	assert_false(zmtp_is_socket(&piece, ""));
	piece = command((const unsigned char *)"\4\6\5READY", 8);
	assert_true(zmtp_is_socket(&piece, "DEALER"));
}

static void an_error_has_a_printable_reason(void **state)
{
	unsigned char bytes[ZMTP_COMMAND_BYTES];
	char reason[ZMTP_COMMAND_BYTES];
	struct zmtp_piece piece = command(bytes, zmtp_write_error(bytes, "no\33[2J"));

	(void)state;
	assert_int_equal(piece.kind, ZMTP_ERROR);
	zmtp_read_error(&piece, reason);
	assert_string_equal(reason, "no?[2J");
	piece = command((const unsigned char *)"\4\x9\5ERROR\xffno", 11);
	zmtp_read_error(&piece, reason);
	assert_string_equal(reason, "no");
	piece = command((const unsigned char *)"\4\6\5ERROR", 8);
	zmtp_read_error(&piece, reason);
	assert_string_equal(reason, "no reason given");
}

/* ----- With libzmq ----- */

struct end {
	int socket;
	unsigned char bytes[4096];
	size_t size_bytes;
	bool greeted;
};

static void send_bytes(const struct end *end, const void *bytes, size_t size_bytes)
{
	assert_int_equal(send(end->socket, bytes, size_bytes, MSG_NOSIGNAL), size_bytes);
}

/* Receive the next greeting, command or frame. It stays in the buffer until drop(). */
static struct zmtp_piece receive(struct end *end)
{
	struct zmtp_piece piece;

	while ((piece = zmtp_cut(end->bytes, end->size_bytes, end->greeted, FRAME_MAX)).kind ==
	       ZMTP_NONE) {
		const ssize_t more = recv(end->socket, end->bytes + end->size_bytes,
		                          sizeof(end->bytes) - end->size_bytes, 0);

		assert_true(more > 0);
		end->size_bytes += (size_t)more;
	}
	assert_int_not_equal(piece.kind, ZMTP_JUNK);
	return piece;
}

static void drop(struct end *end, const struct zmtp_piece *piece)
{
	end->size_bytes -= piece->length;
	memmove(end->bytes, end->bytes + piece->length, end->size_bytes);
}

/* Assert that the next frame contains ${text}, and reply to each PING that precedes it. */
static void expect_frame(struct end *end, const char *text, bool more)
{
	struct zmtp_piece piece;

	while ((piece = receive(end)).kind != ZMTP_FRAME) {
		unsigned char pong[ZMTP_PONG_BYTES];

		if (piece.kind == ZMTP_PING)
			send_bytes(end, pong, zmtp_write_pong(pong, &piece));
		drop(end, &piece);
	}
	assert_int_equal(piece.body_bytes, strlen(text));
	assert_memory_equal(piece.body, text, piece.body_bytes);
	assert_int_equal(piece.more, more);
	drop(end, &piece);
}

static void send_frame(const struct end *end, const char *text, bool more)
{
	unsigned char head[ZMTP_HEAD_BYTES];

	send_bytes(end, head, zmtp_write_head(head, strlen(text), more));
	send_bytes(end, text, strlen(text));
}

/* Exchange greetings, and READY commands with the socket types ${ours} and ${theirs}. */
static void shake_hands(struct end *end, const char *ours, const char *theirs)
{
	unsigned char bytes[ZMTP_COMMAND_BYTES];
	struct zmtp_piece piece;

	send_bytes(end, bytes, zmtp_write_greeting(bytes));
	piece = receive(end);
	assert_int_equal(piece.kind, ZMTP_GREETING);
	drop(end, &piece);
	end->greeted = true;
	send_bytes(end, bytes, zmtp_write_ready(bytes, ours));
	piece = receive(end);
	assert_int_equal(piece.kind, ZMTP_READY);
	assert_true(zmtp_is_socket(&piece, theirs));
	drop(end, &piece);
}

static struct sockaddr_in loopback(int port)
{
	return (struct sockaddr_in){ .sin_family = AF_INET,
		                     .sin_port = htons((uint16_t)port),
		                     .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
}

static void expect_zmq(void *socket, const char *text, bool more)
{
	char bytes[1000];
	int more_follows;
	size_t size_bytes = sizeof(more_follows);

	assert_int_equal(zmq_recv(socket, bytes, sizeof(bytes), 0), strlen(text));
	assert_memory_equal(bytes, text, strlen(text));
	assert_int_equal(zmq_getsockopt(socket, ZMQ_RCVMORE, &more_follows, &size_bytes), 0);
	assert_int_equal(more_follows, more);
}

static void *zmq_end(void *context, int type)
{
	const int timeout_ms = 10000, linger_ms = 0, heartbeat_ms = 5;
	void *socket = zmq_socket(context, type);

	assert_non_null(socket);
	zmq_setsockopt(socket, ZMQ_RCVTIMEO, &timeout_ms, sizeof(timeout_ms));
	zmq_setsockopt(socket, ZMQ_LINGER, &linger_ms, sizeof(linger_ms));
	zmq_setsockopt(socket, ZMQ_HEARTBEAT_IVL, &heartbeat_ms, sizeof(heartbeat_ms));
	/* By default libzmq disconnects if the reply takes longer than one interval. */
	zmq_setsockopt(socket, ZMQ_HEARTBEAT_TIMEOUT, &timeout_ms, sizeof(timeout_ms));
	return socket;
}

static const char long_text[] =
    "a frame whose length does not fit into one byte, as it is said again: "
    "a frame whose length does not fit into one byte, as it is said again: "
    "a frame whose length does not fit into one byte, as it is said again: "
    "a frame whose length does not fit into one byte, as it is said again.";

/* Our ZMTP code acts as the client of a libzmq ROUTER socket that sends heartbeats. */
static void a_router_takes_us_for_a_dealer(void **state)
{
	void *context = zmq_ctx_new(), *router = zmq_end(context, ZMQ_ROUTER);
	struct end end = { .socket = socket(AF_INET, SOCK_STREAM, 0) };
	char endpoint[64], id[256];
	size_t size_bytes = sizeof(endpoint);
	struct sockaddr_in address;
	int id_bytes;

	(void)state;
	assert_int_equal(zmq_bind(router, "tcp://127.0.0.1:*"), 0);
	assert_int_equal(zmq_getsockopt(router, ZMQ_LAST_ENDPOINT, endpoint, &size_bytes), 0);
	address = loopback(atoi(strrchr(endpoint, ':') + 1));
	assert_int_equal(connect(end.socket, (struct sockaddr *)&address, sizeof(address)), 0);
	shake_hands(&end, "DEALER", "ROUTER");
	send_frame(&end, "", true);
	send_frame(&end, long_text, false);
	id_bytes = zmq_recv(router, id, sizeof(id), 0);
	assert_true(id_bytes > 0);
	expect_zmq(router, "", true);
	expect_zmq(router, long_text, false);
	/* Wait for a PING before the reply is sent. expect_frame() responds to it. */
	assert_int_equal(receive(&end).kind, ZMTP_PING);
	zmq_send(router, id, (size_t)id_bytes, ZMQ_SNDMORE);
	zmq_send(router, "", 0, ZMQ_SNDMORE);
	zmq_send(router, long_text, strlen(long_text), 0);
	expect_frame(&end, "", true);
	expect_frame(&end, long_text, false);
	close(end.socket);
	zmq_close(router);
	zmq_ctx_term(context);
}

/* Our ZMTP code acts as the server for a libzmq socket of ${type}. */
static void serve(int type, const char *name)
{
	void *context = zmq_ctx_new(), *client = zmq_end(context, type);
	const int listener = socket(AF_INET, SOCK_STREAM, 0);
	struct sockaddr_in address = loopback(0);
	socklen_t size_bytes = sizeof(address);
	char endpoint[64];
	struct end end = { .size_bytes = 0 };

	assert_int_equal(bind(listener, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size_bytes), 0);
	snprintf(endpoint, sizeof(endpoint), "tcp://127.0.0.1:%d", ntohs(address.sin_port));
	assert_int_equal(zmq_connect(client, endpoint), 0);
	end.socket = accept(listener, NULL, NULL);
	shake_hands(&end, "ROUTER", name);
	if (type == ZMQ_DEALER)
		zmq_send(client, "", 0, ZMQ_SNDMORE);
	zmq_send(client, long_text, strlen(long_text), 0);
	expect_frame(&end, "", true);
	expect_frame(&end, long_text, false);
	send_frame(&end, "", true);
	send_frame(&end, "an answer", false);
	if (type == ZMQ_DEALER)
		expect_zmq(client, "", true);
	expect_zmq(client, "an answer", false);
	close(end.socket);
	close(listener);
	zmq_close(client);
	zmq_ctx_term(context);
}

static void dealers_and_reqs_take_us_for_a_router(void **state)
{
	(void)state;
	serve(ZMQ_DEALER, "DEALER");
	serve(ZMQ_REQ, "REQ");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(bytes_are_cut_into_pieces),
		cmocka_unit_test(a_socket_is_known_by_its_type),
		cmocka_unit_test(an_error_has_a_printable_reason),
		cmocka_unit_test(a_router_takes_us_for_a_dealer),
		cmocka_unit_test(dealers_and_reqs_take_us_for_a_router),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
