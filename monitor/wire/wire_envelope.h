/* wire_envelope.h: a received message that has not been parsed yet. */
#ifndef DMONITOR_WIRE_ENVELOPE_H
#define DMONITOR_WIRE_ENVELOPE_H

#include "wire.h"

/* The structure points into the receiver's buffers, and owns no memory. */
struct dmonitor_envelope {
	const char *bytes;
	size_t size_bytes;
	size_t frames;                       /* the frame count after the delimiter, or 0 */
	const struct dmonitor_frame *values; /* the value frames, at most DMONITOR_FRAMES */
	bool over_budget;                    /* the sender has exceeded a rate limit */
	bool out_of_memory;                  /* the server is short of memory for this request */
	bool uses_reserve;                   /* the server lets this PUT exceed queue_bytes */
	const char *forbidden;               /* why the request is not permitted; NULL: it is */
};

/* What the end of a connection shows about the process at the other end. */
enum dmonitor_close {
	DMONITOR_CLOSE_UNCLEAR, /* nothing: a remote reset, a timeout, or a close by the server */
	DMONITOR_CLOSE_EOF,     /* the peer's kernel closed a plain socket normally */
	DMONITOR_CLOSE_LOCAL    /* on loopback or ipc: a reset, or any close over libzmq */
};

/* Longer messages count as expensive: parsing 64 KiB takes a millisecond or more. */
enum { DMONITOR_LIGHT_BYTES = 4096 };

/* Like dmonitor_request_decode(), for a message that exceeds a rate limit: mark ${request} to be
 * refused with LIMIT. A long message is not parsed. */
int dmonitor_envelope_refuse(const struct dmonitor_envelope *envelope,
                             struct dmonitor_request *request);

#endif
