/*
 * stream.h: one connection: what has come of it is cut into messages, and what is to be sent waits
 * until its socket takes it.
 */
#ifndef DMONITOR_STREAM_H
#define DMONITOR_STREAM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/wire/parts.h"
#include "monitor/wire/wire_envelope.h"
#include "monitor/tls/tls.h"
#include "zeromq.h"

/* All zero but for its descriptor before it is greeted. */
struct stream {
	int descriptor;             /* -1: it has no socket of ours, */
	struct zeromq_link *zeromq; /* but this, which is greeted; NULL: that has ended */
	int queues;                 /* the socket that the kernel is asked about */
	struct dmonitor_tls *tls;   /* NULL: the connection does not use TLS */
	size_t undecrypted;         /* bytes of an incomplete TLS record */
	bool greeted, ready;        /* the other end has said hello, and what it is */
	bool ended;                 /* nothing more will come */
	bool drained;               /* the last read was short, so the socket had no backlog */
	int error;                  /* the first failure of a read or write; 0: none */
	int64_t expires_ns; /* the last thing received was a PING that lives until then; or 0 */
	struct dmonitor_bytes in, out;
	size_t scanned;       /* bytes of a message that is not complete */
	size_t message_bytes; /* of the last one that was */
	size_t unsent;        /* answers that are not all written */
	size_t left;          /* bytes of the frame that is being written, */
	bool is_last;         /* which is the last one of its answer */
	size_t written;       /* bytes since the kernel was asked what it still has */
	/* The routing frames and delimiter that a reply must repeat: those of the last request, and
	 * of an earlier one that still awaits its reply. Empty: the delimiter alone. */
	struct dmonitor_bytes way, earlier_way;
	bool answers; /* the last request has been answered, or is none */
	struct dmonitor_parts parts;
	size_t noted_bytes; /* of the incomplete long message in `in`, at noted_ns; 0: none */
	int64_t noted_ns;
	bool offers_parts; /* the next reply accepts the client's offer */
};

/* PROGRESS: more of a slow message have arrived. */
enum stream_piece { STREAM_NOTHING, STREAM_MESSAGE, STREAM_PROGRESS, STREAM_BROKEN };

/* Begin, over our socket ${descriptor}: 0 or ENOMEM. */
int stream_open(struct stream *stream, int descriptor);

/* Begin, over ${zeromq}, whose socket is ${descriptor}. */
void stream_open_zeromq(struct stream *stream, int descriptor, struct zeromq_link *zeromq);

/* Close it, and free what it holds. */
void stream_close(struct stream *stream);

/* Read what has come: 0; ENOMEM; or another error if TLS has failed, which is logged. */
int stream_read(struct stream *stream);

/* Send the ZMTP command ERROR, with a ${reason} of at most 255 bytes. */
void stream_refuse(struct stream *stream, const char *reason);

/* Take the next message out of what was read. ${envelope} lends from it, and from ${values}, until
 * stream_tidy(). BROKEN: the other end speaks no ZMTP, or memory has run out. */
enum stream_piece stream_take(struct stream *stream, struct dmonitor_frame values[DMONITOR_FRAMES],
                              struct dmonitor_envelope *envelope);

/* The message that was taken last has been served. */
void stream_tidy(struct stream *stream);

/* Take no more of it, and forget what was read. */
void stream_stop(struct stream *stream);

/* What the end of the connection shows; ${local}: the peer is on loopback or ipc. */
enum dmonitor_close stream_close_cause(const struct stream *stream, bool local);

/* Whether requests come from behind a way of their own, so that only answers find back. */
bool stream_is_routed(const struct stream *stream);

/* Put an answer behind what is to be sent: 0 or ENOMEM. */
int stream_send(struct stream *stream, const char *text, const struct dmonitor_variable *variables);

/* The same for a short reply that may overtake those which wait to be sent in parts. */
int stream_send_ahead(struct stream *stream, const char *text);

/* Whether stream_flush() may have something to write. */
bool stream_has_output(const struct stream *stream);

/* Write what the socket takes: 0; EAGAIN where something is left; others: it is gone. */
int stream_flush(struct stream *stream);

/* Whether more than ${size_bytes} were sent and not taken by the other end. */
bool stream_owes(struct stream *stream, size_t size_bytes);

/* Bytes that were read and not taken; and that have come and were not read. */
size_t stream_kept(const struct stream *stream);
size_t stream_waiting(const struct stream *stream);

#endif
