/* wire_envelope.h: a message as it came, before it is read. */
#ifndef DMONITOR_WIRE_ENVELOPE_H
#define DMONITOR_WIRE_ENVELOPE_H

#include "wire.h"

/* A view. */
struct dmonitor_envelope {
	const char *bytes;
	size_t size_bytes;
	size_t frames;                       /* behind the delimiter; 0: there was none */
	const struct dmonitor_frame *values; /* the further ones, DMONITOR_FRAMES at most */
	bool over_budget;                    /* refused for what it costs */
	bool out_of_memory;                  /* its request has a shortage */
	const char *forbidden;               /* why its sender may not ask for that; NULL: it may */
};

/* What the end of a connection shows about the process at the other end. */
enum dmonitor_close {
	DMONITOR_CLOSE_UNCLEAR, /* nothing: a remote reset, a timeout, or a close by the server */
	DMONITOR_CLOSE_EOF,     /* the peer's kernel closed a plain socket normally */
	DMONITOR_CLOSE_LOCAL    /* on loopback or ipc: a reset, or any close over libzmq */
};

/* A longer message costs much: to read one of 64 KiB takes a millisecond and more. */
enum { DMONITOR_LIGHT_BYTES = 4096 };

/* As dmonitor_request_decode(), for a message that is beyond a budget: it becomes one to be refused
 * with LIMIT. A long one is not read. */
int dmonitor_envelope_refuse(const struct dmonitor_envelope *envelope,
                             struct dmonitor_request *request);

#endif
