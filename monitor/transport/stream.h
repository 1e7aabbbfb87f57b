/* stream.h: one ZMTP connection. It splits input into messages, and buffers output. */
#ifndef DMONITOR_STREAM_H
#define DMONITOR_STREAM_H

#include <stddef.h>
#include <stdint.h>

#include "monitor/wire/parts.h"
#include "monitor/wire/wire_envelope.h"
#include "monitor/tls/tls.h"
#include "zeromq.h"

/* Must be zeroed before it is opened. */
struct stream {
	int descriptor;             /* -1: libzmq owns the socket */
	struct zeromq_link *zeromq; /* NULL: not over libzmq, or disconnected */
	int queues;                 /* the socket for ioctl(), even if libzmq owns it */
	struct dmonitor_tls *tls;   /* NULL: the connection does not use TLS */
	size_t undecrypted;         /* bytes of an incomplete TLS record */
	bool greeted, ready;        /* whether the peer's greeting and READY have arrived */
	bool is_req;                /* the peer is a REQ socket */
	bool ended;                 /* no more input will arrive */
	bool drained;               /* the last read was short, so the socket had no backlog */
	int error;                  /* the first failure of a read or write; 0: none */
	int64_t expires_ns; /* if the last input was a PING, when its TTL ends; otherwise 0 */
	struct dmonitor_bytes in, out;
	size_t scanned;       /* parsed bytes of the incomplete message */
	size_t message_bytes; /* size of the last complete message */
	size_t unsent;        /* number of replies that are not fully written */
	size_t left;          /* unwritten bytes of the current output frame */
	bool is_last;         /* the current output frame ends a reply */
	size_t written;       /* upper bound on the bytes in the kernel's send queue */
	/* The routing frames and delimiter that a reply must repeat: those of the last request, and
	 * of an earlier one that still awaits its reply. Empty: the delimiter alone. */
	struct dmonitor_bytes route, earlier_route;
	bool replied; /* the last request, if any, has got its reply */
	struct dmonitor_parts parts;
	size_t noted_bytes; /* last seen size of an incomplete long message; 0: none */
	int64_t noted_ns;
	bool offers_parts; /* the next reply announces that the server accepts parts too */
};

/* The result of stream_take(). STREAM_PROGRESS: more of a slow, incomplete message has arrived. */
enum stream_piece { STREAM_NOTHING, STREAM_MESSAGE, STREAM_PROGRESS, STREAM_BROKEN };

/* Open a stream on the socket ${descriptor}, and queue the ZMTP greeting. Returns 0 or ENOMEM. */
int stream_open(struct stream *stream, int descriptor);

void stream_open_zeromq(struct stream *stream, int descriptor, struct zeromq_link *zeromq);

void stream_close(struct stream *stream);

/* Read the available input. Returns 0, ENOMEM, or a TLS error, which has been logged. */
int stream_read(struct stream *stream);

/* Send the ZMTP command ERROR, with a ${reason} of at most 255 bytes. */
void stream_refuse(struct stream *stream, const char *reason);

/* Parse the next message in the input. ${envelope} points into the input and into ${values} until
 * stream_tidy(). STREAM_BROKEN: the peer has violated ZMTP, or memory has run out. */
enum stream_piece stream_take(struct stream *stream, struct dmonitor_frame values[DMONITOR_FRAMES],
                              struct dmonitor_envelope *envelope);

/* Free the buffers that are unused once the last message has been served. */
void stream_tidy(struct stream *stream);

/* Discard the buffered input, and shrink the socket's receive buffer. */
void stream_stop(struct stream *stream);

/* Classify how the connection ended. ${local}: the peer is on loopback or ipc. */
enum dmonitor_close stream_close_cause(const struct stream *stream, bool local);

/* Whether the last request came with routing frames, such as a ZeroMQ proxy adds. */
bool stream_is_routed(const struct stream *stream);

/* Append a reply to the output. Returns 0 or ENOMEM. */
int stream_send(struct stream *stream, const char *text, const struct dmonitor_variable *variables);

/* Like stream_send(), but the reply may overtake long ones that are being sent in parts. */
int stream_send_ahead(struct stream *stream, const char *text);

bool stream_has_output(const struct stream *stream);

/* Write the output. Returns 0, EAGAIN if some remains, or the error that ended the connection. */
int stream_flush(struct stream *stream);

/* Whether more than ${size_bytes} of output are queued here, in libzmq and in the kernel. */
bool stream_owes(struct stream *stream, size_t size_bytes);

/* The bytes of unserved input that are in the stream's buffers and in the socket, respectively. */
size_t stream_kept(const struct stream *stream);
size_t stream_waiting(const struct stream *stream);

#endif
