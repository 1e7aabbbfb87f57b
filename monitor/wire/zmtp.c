/* zmtp.c: RFC 37 (ZMTP 3.1). A frame consists of a flags byte, a big-endian size of 1 or 8 bytes,
 * and a body. The body of a command starts with a length byte and the command's name. */
#include "zmtp.h"

#include <string.h>
#include <strings.h>

enum { MORE = 1, LONG = 2, COMMAND = 4 };

/* A greeting consists of a signature (FF, 8 bytes, 7F), a 2-byte version, a 20-byte mechanism name,
 * an as-server flag and padding. */
enum { SIGNATURE_BYTES = 10, VERSION = 3, MECHANISM = 12, MECHANISM_BYTES = 20 };

/* A PING is a time to live in tenths of a second, and a context that the PONG repeats. */
enum { TTL_BYTES = 2, TTL_UNIT_NS = 100000000, CONTEXT_BYTES_MAX = 16 };

static const char null_mechanism[MECHANISM_BYTES] = "NULL";
static const char tls_mechanism[MECHANISM_BYTES] = "TLS";

/* ZMTP 1 and 2 never send a full greeting, so check each byte as soon as it has arrived. */
bool zmtp_version_fits(const unsigned char *bytes, size_t size_bytes)
{
	return (size_bytes == 0 || bytes[0] == 0xff) &&
	       (size_bytes < SIGNATURE_BYTES || (bytes[SIGNATURE_BYTES - 1] & 1) != 0) &&
	       (size_bytes <= SIGNATURE_BYTES || bytes[SIGNATURE_BYTES] >= VERSION);
}

static struct zmtp_piece cut_greeting(const unsigned char *bytes, size_t size_bytes)
{
	if (!zmtp_version_fits(bytes, size_bytes) ||
	    (size_bytes >= MECHANISM + MECHANISM_BYTES &&
	     memcmp(bytes + MECHANISM, null_mechanism, MECHANISM_BYTES) != 0))
		return (struct zmtp_piece){ .kind = ZMTP_JUNK };
	return (struct zmtp_piece){ .kind = size_bytes < ZMTP_GREETING_BYTES ? ZMTP_NONE
		                                                             : ZMTP_GREETING,
		                    .length = ZMTP_GREETING_BYTES };
}

bool zmtp_wants_keys(const unsigned char *bytes, size_t size_bytes)
{
	static const char curve_mechanism[MECHANISM_BYTES] = "CURVE";

	return size_bytes >= MECHANISM + MECHANISM_BYTES && bytes[0] == 0xff &&
	       memcmp(bytes + MECHANISM, curve_mechanism, MECHANISM_BYTES) == 0;
}

bool zmtp_is_tls(const unsigned char *bytes, size_t size_bytes)
{
	enum { TLS_HANDSHAKE = 22 };

	return (size_bytes > 0 && bytes[0] == TLS_HANDSHAKE) ||
	       (size_bytes >= MECHANISM + MECHANISM_BYTES &&
	        memcmp(bytes + MECHANISM, tls_mechanism, MECHANISM_BYTES) == 0);
}

size_t zmtp_write_tls_greeting(unsigned char to[ZMTP_GREETING_BYTES])
{
	zmtp_write_greeting(to);
	memcpy(to + MECHANISM, tls_mechanism, MECHANISM_BYTES);
	return ZMTP_GREETING_BYTES;
}

/* Identify the command in ${piece}, and advance its body past the command's name. */
static enum zmtp_kind name_command(struct zmtp_piece *piece)
{
	static const struct {
		const char *name;
		enum zmtp_kind kind;
	} commands[] = { { "READY", ZMTP_READY }, { "PING", ZMTP_PING }, { "ERROR", ZMTP_ERROR } };
	const size_t name_bytes = piece->body_bytes > 0 ? piece->body[0] : 0;
	const char *name = (const char *)piece->body + 1;

	if (piece->body_bytes <= name_bytes)
		return ZMTP_JUNK;
	piece->body += 1 + name_bytes;
	piece->body_bytes -= 1 + name_bytes;
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		if (name_bytes == strlen(commands[i].name) &&
		    memcmp(name, commands[i].name, name_bytes) == 0)
			return commands[i].kind;
	return ZMTP_COMMAND;
}

static uint64_t read_number(const unsigned char *bytes, size_t size_bytes)
{
	uint64_t number = 0;

	for (size_t i = 0; i < size_bytes; i++)
		number = number << 8 | bytes[i];
	return number;
}

struct zmtp_piece zmtp_cut(const unsigned char *bytes, size_t size_bytes, bool greeted,
                           size_t frame_bytes_max)
{
	struct zmtp_piece piece = { .kind = ZMTP_NONE };
	uint64_t body_bytes;
	size_t head;
	bool command;

	if (!greeted)
		return cut_greeting(bytes, size_bytes);
	if (size_bytes == 0)
		return piece;
	command = (bytes[0] & COMMAND) != 0;
	head = (bytes[0] & LONG) != 0 ? ZMTP_HEAD_BYTES : 2;
	if (bytes[0] > (MORE | LONG | COMMAND) || (command && (bytes[0] & MORE) != 0))
		return (struct zmtp_piece){ .kind = ZMTP_JUNK };
	if (size_bytes < head)
		return piece;
	body_bytes = read_number(bytes + 1, head - 1);
	if (body_bytes > frame_bytes_max && (!command || body_bytes > ZMTP_COMMAND_BYTES))
		return (struct zmtp_piece){ .kind = ZMTP_JUNK };
	piece.length = head + (size_t)body_bytes;
	if (size_bytes < piece.length)
		return piece;
	piece.body = bytes + head;
	piece.body_bytes = (size_t)body_bytes;
	piece.more = (bytes[0] & MORE) != 0;
	piece.kind = command ? name_command(&piece) : ZMTP_FRAME;
	return piece;
}

/* Each property is a name with a 1-byte length, followed by a value with a 4-byte length. */
bool zmtp_is_socket(const struct zmtp_piece *ready, const char *type)
{
	static const char wanted[] = "Socket-Type";
	const unsigned char *at = ready->body, *end = at + ready->body_bytes;

	while (at < end) {
		const size_t name_bytes = *at++;
		const char *name = (const char *)at;
		uint64_t value_bytes;

		if ((size_t)(end - at) < name_bytes + 4)
			return false;
		at += name_bytes;
		value_bytes = read_number(at, 4);
		at += 4;
		if ((uint64_t)(end - at) < value_bytes)
			return false;
		if (name_bytes == strlen(wanted) && strncasecmp(name, wanted, name_bytes) == 0)
			return value_bytes == strlen(type) && memcmp(at, type, value_bytes) == 0;
		at += value_bytes;
	}
	return true;
}

int64_t zmtp_ping_ttl_ns(const struct zmtp_piece *ping)
{
	return ping->body_bytes < TTL_BYTES
	           ? 0
	           : (int64_t)read_number(ping->body, TTL_BYTES) * TTL_UNIT_NS;
}

/* The body is a length byte followed by the reason. */
void zmtp_read_error(const struct zmtp_piece *error, char reason[ZMTP_COMMAND_BYTES])
{
	static const char none[] = "no reason given";
	size_t length = 0;

	for (; length + 1 < error->body_bytes && length < error->body[0]; length++) {
		const unsigned char letter = error->body[length + 1];

		reason[length] = (char)(letter >= ' ' && letter <= '~' ? letter : '?');
	}
	reason[length] = '\0';
	if (length == 0)
		memcpy(reason, none, sizeof(none));
}

size_t zmtp_write_greeting(unsigned char to[ZMTP_GREETING_BYTES])
{
	memset(to, 0, ZMTP_GREETING_BYTES);
	to[0] = 0xff;
	to[SIGNATURE_BYTES - 1] = 0x7f;
	to[SIGNATURE_BYTES] = VERSION;
	to[SIGNATURE_BYTES + 1] = 1;
	memcpy(to + MECHANISM, null_mechanism, MECHANISM_BYTES);
	return ZMTP_GREETING_BYTES;
}

/* Write ${text} after a big-endian length of ${length_bytes}. Returns the end of the output. */
static unsigned char *write_text(unsigned char *to, size_t length_bytes, const char *text)
{
	const size_t size_bytes = strlen(text);

	for (size_t i = 0; i < length_bytes; i++)
		*to++ = (unsigned char)(size_bytes >> 8 * (length_bytes - 1 - i));
	memcpy(to, text, size_bytes);
	return to + size_bytes;
}

/* Fill in the header of a short command whose body ends at ${end}. Returns the total size. */
static size_t end_command(unsigned char *to, const unsigned char *end)
{
	to[0] = COMMAND;
	to[1] = (unsigned char)(end - to - 2);
	return (size_t)(end - to);
}

size_t zmtp_write_ready(unsigned char to[ZMTP_COMMAND_BYTES], const char *socket_type)
{
	unsigned char *at = write_text(to + 2, 1, "READY");

	at = write_text(at, 1, "Socket-Type");
	return end_command(to, write_text(at, 4, socket_type));
}

size_t zmtp_write_error(unsigned char to[ZMTP_COMMAND_BYTES], const char *reason)
{
	return end_command(to, write_text(write_text(to + 2, 1, "ERROR"), 1, reason));
}

size_t zmtp_write_pong(unsigned char to[ZMTP_PONG_BYTES], const struct zmtp_piece *ping)
{
	const size_t available = ping->body_bytes > TTL_BYTES ? ping->body_bytes - TTL_BYTES : 0;
	const size_t context_bytes = available < CONTEXT_BYTES_MAX ? available : CONTEXT_BYTES_MAX;
	unsigned char *at = write_text(to + 2, 1, "PONG");

	if (context_bytes > 0)
		memcpy(at, ping->body + TTL_BYTES, context_bytes);
	return end_command(to, at + context_bytes);
}

size_t zmtp_write_head(unsigned char to[ZMTP_HEAD_BYTES], size_t size_bytes, bool more)
{
	to[0] = more ? MORE : 0;
	to[1] = (unsigned char)size_bytes;
	if (size_bytes < 256)
		return 2;
	to[0] |= LONG;
	for (size_t i = 1; i < ZMTP_HEAD_BYTES; i++)
		to[i] = (unsigned char)((uint64_t)size_bytes >> 8 * (ZMTP_HEAD_BYTES - 1 - i));
	return ZMTP_HEAD_BYTES;
}
