/* proxy_cut.h: splits a stream of ZMTP (ZeroMQ's wire protocol) into the pieces that the proxy
 * forwards, delays or drops: the greeting, commands, and whole messages. Pure. */
#ifndef SIM_PROXY_CUT_H
#define SIM_PROXY_CUT_H

#include <stddef.h>

#include "monitor/wire/zmtp.h"

enum proxy_piece {
	PROXY_NONE,     /* the next piece is not complete */
	PROXY_GREETING, /* possibly partial, because each peer awaits the other's first bytes */
	PROXY_COMMAND,  /* a handshake command or a heartbeat */
	PROXY_MESSAGE,  /* all frames of a message, and any heartbeats between them */
	PROXY_JUNK      /* not ZMTP 3, or larger than PROXY_PIECE_BYTES_MAX */
};

enum { PROXY_PIECE_BYTES_MAX = 4 << 20 };

/* The parser's state for one direction of a connection. Initialise it with zeros. */
struct proxy_stream {
	unsigned char greeting[ZMTP_GREETING_BYTES];
	size_t greeting_bytes; /* how much of the greeting has been consumed */
};

/* Classify the first piece of ${bytes}, the unconsumed input. Unless the result is PROXY_NONE or
 * PROXY_JUNK, store the piece's *${length}. The next call must start after that piece. */
enum proxy_piece proxy_cut(struct proxy_stream *stream, const unsigned char *bytes,
                           size_t size_bytes, size_t *length);

#endif
