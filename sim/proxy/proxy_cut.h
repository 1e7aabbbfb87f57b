/*
 * proxy_cut.h: what the proxy sends on, delays or drops at a time: of a stream of ZMTP its
 * greeting, commands, and messages with all their frames. Pure.
 */
#ifndef SIM_PROXY_CUT_H
#define SIM_PROXY_CUT_H

#include <stddef.h>

#include "monitor/wire/zmtp.h"

enum proxy_piece {
	PROXY_NONE,     /* the next piece is not complete */
	PROXY_GREETING, /* of it what is there: each end waits for the other's first bytes */
	PROXY_COMMAND,  /* of the handshake, or a heartbeat */
	PROXY_MESSAGE,  /* with all its frames, and the heartbeats between them */
	PROXY_JUNK      /* this is no ZMTP 3, or larger than anything here should be */
};

enum { PROXY_PIECE_BYTES_MAX = 4 << 20 };

/* One direction of a connection. All zero at its beginning. */
struct proxy_stream {
	unsigned char greeting[ZMTP_GREETING_BYTES];
	size_t greeting_bytes; /* that were cut off */
};

/* What ${bytes}, all of the stream that has come and was not cut off yet, begin with; its length
 * goes to *${length} unless it is NONE or JUNK. The next call is to begin behind it. */
enum proxy_piece proxy_cut(struct proxy_stream *stream, const unsigned char *bytes,
                           size_t size_bytes, size_t *length);

#endif
