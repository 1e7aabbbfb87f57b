/* proxy_cut.c: finds the message boundaries in a stream of ZMTP, ZeroMQ's wire protocol. */
#include "proxy_cut.h"

#include <string.h>

static enum proxy_piece cut_greeting(struct proxy_stream *stream, const unsigned char *bytes,
                                     size_t size_bytes, size_t *length)
{
	const size_t wanted = ZMTP_GREETING_BYTES - stream->greeting_bytes;
	const size_t available = size_bytes < wanted ? size_bytes : wanted;

	if (available == 0)
		return PROXY_NONE;
	memcpy(stream->greeting + stream->greeting_bytes, bytes, available);
	if (zmtp_cut(stream->greeting, stream->greeting_bytes + available, false, 0).kind ==
	    ZMTP_JUNK)
		return PROXY_JUNK;
	stream->greeting_bytes += available;
	*length = available;
	return PROXY_GREETING;
}

enum proxy_piece proxy_cut(struct proxy_stream *stream, const unsigned char *bytes,
                           size_t size_bytes, size_t *length)
{
	size_t at = 0;
	bool more = false;

	if (stream->greeting_bytes < ZMTP_GREETING_BYTES)
		return cut_greeting(stream, bytes, size_bytes, length);
	for (;;) {
		const struct zmtp_piece piece =
		    zmtp_cut(bytes + at, size_bytes - at, true, PROXY_PIECE_BYTES_MAX - at);

		if (piece.kind == ZMTP_NONE || piece.kind == ZMTP_JUNK)
			return piece.kind == ZMTP_NONE ? PROXY_NONE : PROXY_JUNK;
		at += piece.length;
		if (piece.kind != ZMTP_FRAME && more)
			continue;
		*length = at;
		if (piece.kind != ZMTP_FRAME)
			return PROXY_COMMAND;
		if (!piece.more)
			return PROXY_MESSAGE;
		more = true;
	}
}
