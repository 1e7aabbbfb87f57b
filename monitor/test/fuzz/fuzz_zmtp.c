/*
 * fuzz_zmtp.c: parse arbitrary bytes as ZMTP input, with and without a greeting. Each parsed piece
 * must lie within the input and be incomplete without its last byte. A frame must survive
 * re-encoding.
 */
#include <stdlib.h>
#include <string.h>

#include "monitor/wire/parts.h"
#include "monitor/wire/zmtp.h"
#include "replay.h"

enum { FRAME_MAX = 1000 };

static void check_frame(const struct zmtp_piece *frame)
{
	unsigned char again[ZMTP_HEAD_BYTES + FRAME_MAX];
	const size_t head_bytes = zmtp_write_head(again, frame->body_bytes, frame->more);
	struct zmtp_piece piece;

	memcpy(again + head_bytes, frame->body, frame->body_bytes);
	piece = zmtp_cut(again, head_bytes + frame->body_bytes, true, FRAME_MAX);
	MUST(piece.kind == ZMTP_FRAME && piece.more == frame->more);
	MUST(piece.body_bytes == frame->body_bytes);
	MUST(memcmp(piece.body, frame->body, frame->body_bytes) == 0);
}

static void check_pong(const struct zmtp_piece *ping)
{
	unsigned char pong[ZMTP_PONG_BYTES];
	const size_t size_bytes = zmtp_write_pong(pong, ping);

	MUST(size_bytes <= sizeof(pong));
	MUST(zmtp_ping_ttl_ns(ping) >= 0);
	MUST(zmtp_cut(pong, size_bytes, true, 0).kind == ZMTP_COMMAND);
}

static void check_error(const struct zmtp_piece *error)
{
	char reason[ZMTP_COMMAND_BYTES];

	zmtp_read_error(error, reason);
	MUST(reason[0] != '\0');
	for (const char *at = reason; *at != '\0'; at++)
		MUST(*at >= ' ' && *at <= '~');
}

static void check_piece(const struct zmtp_piece *piece, const unsigned char *bytes, bool greeted)
{
	const struct zmtp_piece cut = zmtp_cut(bytes, piece->length - 1, greeted, FRAME_MAX);

	MUST(cut.kind == ZMTP_NONE);
	MUST(piece->kind == ZMTP_GREETING ||
	     (piece->body > bytes && piece->body + piece->body_bytes == bytes + piece->length));
	if (piece->kind == ZMTP_FRAME)
		check_frame(piece);
	if (piece->kind == ZMTP_PING)
		check_pong(piece);
	if (piece->kind == ZMTP_READY)
		MUST(!zmtp_is_socket(piece, "DEALER") ||
		     zmtp_is_socket(piece, "ROUTER") == zmtp_is_socket(piece, "REQ"));
	if (piece->kind == ZMTP_ERROR)
		check_error(piece);
}

static void parse_all(const unsigned char *bytes, size_t size_bytes, bool greeted)
{
	for (;;) {
		const struct zmtp_piece piece = zmtp_cut(bytes, size_bytes, greeted, FRAME_MAX);

		if (piece.kind == ZMTP_NONE || piece.kind == ZMTP_JUNK)
			return;
		MUST(piece.length > 0 && piece.length <= size_bytes);
		check_piece(&piece, bytes, greeted);
		greeted = true;
		bytes += piece.length;
		size_bytes -= piece.length;
	}
}

static void parse_own_output(void)
{
	unsigned char bytes[ZMTP_GREETING_BYTES + 2 * ZMTP_COMMAND_BYTES];
	size_t size_bytes = zmtp_write_greeting(bytes);

	size_bytes += zmtp_write_ready(bytes + size_bytes, "DEALER");
	size_bytes += zmtp_write_error(bytes + size_bytes, "no");
	parse_all(bytes, size_bytes, false);
}

/* Fuzz the protocol that splits long messages into parts. Each input line is one received frame: a
 * part's header, its body, or an acknowledgement. A long message is being sent meanwhile. */
static void take_parts(const unsigned char *bytes, size_t size_bytes)
{
	static const char value[4 * WHOLE_BYTES];
	const struct dmonitor_variable variable = { .bytes = value, .size_bytes = sizeof(value) };
	struct dmonitor_parts parts = { .enabled = true };
	struct dmonitor_frame frames[2];
	struct dmonitor_part part;
	int64_t now_ns = 1;
	size_t count = 0;

	MUST(dmonitor_parts_queue(&parts, "{}", &variable, now_ns));
	for (const unsigned char *end; (end = memchr(bytes, '\n', size_bytes)) != NULL;
	     bytes = end + 1) {
		frames[count++] = (struct dmonitor_frame){ bytes, (size_t)(end - bytes) };
		size_bytes -= (size_t)(end - bytes) + 1;
		if (count == 1 && bytes[0] != 'G')
			continue;
		while (dmonitor_parts_next(&parts, now_ns, &part))
			MUST(parts.sender.acked <= parts.sender.sent);
		now_ns += (int64_t)frames[0].size_bytes * PARTS_SLOW_NS / 8;
		if (dmonitor_parts_take(&parts, frames[0], frames + 1, count - 1, now_ns) ==
		    PARTS_BROKEN)
			break;
		MUST(parts.receiver.message.end <= parts.receiver.received);
		count = 0;
	}
	dmonitor_parts_fini(&parts);
}

/* Check that a greeting that asks for encryption is never taken for an unencrypted one. */
static void check_encryption(const unsigned char *bytes, size_t size_bytes)
{
	unsigned char greeting[ZMTP_GREETING_BYTES];

	MUST(zmtp_is_tls(greeting, zmtp_write_tls_greeting(greeting)));
	MUST(!zmtp_wants_keys(greeting, sizeof(greeting)));
	if (zmtp_is_tls(bytes, size_bytes) || zmtp_wants_keys(bytes, size_bytes))
		MUST(zmtp_cut(bytes, size_bytes, false, FRAME_MAX).kind != ZMTP_GREETING);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	if (size_bytes == 0)
		parse_own_output();
	else
		take_parts(data, size_bytes);
	parse_all(data, size_bytes, false);
	parse_all(data, size_bytes, true);
	check_encryption(data, size_bytes);
	return 0;
}
