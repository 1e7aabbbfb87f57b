/* stream.c: buffered input and output of one ZMTP connection, over a socket, TLS or libzmq. */
#include "stream.h"

#include <errno.h>
#include <linux/sockios.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/wire/zmtp.h"
#include "headroom.h"
#include "refusal.h"

/* To save memory, a connection reserves only ROOM_BYTES for a read, which fits most messages.
 * Longer input overflows into a shared buffer of READ_BYTES. */
enum { ROOM_BYTES = 1024, READ_BYTES = 32 << 10, PARTS_READ_BYTES = 256 << 10 };

/* Limits on the routing frames before a request. */
enum { ROUTE_FRAMES_MAX = 8, ROUTE_BYTES_MAX = 1024 };

static unsigned char empty_frame[] = { 1, 0 }; /* the delimiter: flag MORE, length 0 */
static const struct dmonitor_bytes unrouted = { .bytes = empty_frame, .end = sizeof(empty_frame) };

static bool append(struct dmonitor_bytes *buffer, const unsigned char *bytes, size_t size_bytes)
{
	if (!dmonitor_bytes_make_room(buffer, size_bytes))
		return false;
	dmonitor_bytes_put(buffer, bytes, size_bytes);
	return true;
}

int stream_open(struct stream *stream, int descriptor)
{
	stream->descriptor = stream->queues = descriptor;
	stream->replied = true;
	if (!dmonitor_bytes_make_room(&stream->out, ZMTP_GREETING_BYTES))
		return ENOMEM;
	stream->out.end = zmtp_write_greeting(stream->out.bytes);
	stream->left = stream->out.end;
	return 0;
}

void stream_open_zeromq(struct stream *stream, int descriptor, struct zeromq_link *zeromq)
{
	stream->descriptor = -1;
	stream->queues = descriptor;
	stream->zeromq = zeromq;
	stream->greeted = stream->ready = stream->replied = true;
}

void stream_close(struct stream *stream)
{
	if (stream->zeromq != NULL)
		zeromq_hang_up(stream->zeromq);
	else if (stream->descriptor >= 0)
		close(stream->descriptor);
	dmonitor_tls_close(&stream->tls);
	dmonitor_bytes_forget(&stream->in);
	dmonitor_bytes_forget(&stream->out);
	dmonitor_parts_fini(&stream->parts);
	free(stream->route.bytes);
	free(stream->earlier_route.bytes);
}

/* Whether errno means that the connection has failed. The kernel reports a reset only once, and
 * later reads see EOF, so the stream keeps the first error. */
static bool note_error(struct stream *stream)
{
	if (errno == EAGAIN || errno == EINTR)
		return false;
	if (stream->error == 0)
		stream->error = errno;
	return true;
}

enum dmonitor_close stream_close_cause(const struct stream *stream, bool local)
{
	if (!stream->ended)
		return DMONITOR_CLOSE_UNCLEAR;
	/* An EOF counts as evidence that the client is gone. An attacker can forge a TCP FIN even
	 * on an encrypted connection, so there an EOF counts only if the peer is local. */
	if (stream->error == 0 && stream->descriptor >= 0 && stream->tls == NULL)
		return DMONITOR_CLOSE_EOF;
	return local &&
	               (stream->error == 0 || stream->error == ECONNRESET || stream->error == EPIPE)
	           ? DMONITOR_CLOSE_LOCAL
	           : DMONITOR_CLOSE_UNCLEAR;
}

static size_t assembled_bytes(const struct stream *stream)
{
	return stream->parts.receiver.incomplete ? stream->parts.receiver.message.end : 0;
}

/* Update ${stream} after a read that returned ${length}. Returns whether any bytes were read. */
static bool note_read(struct stream *stream, ssize_t length)
{
	if (length == 0 || (length < 0 && note_error(stream)))
		stream->ended = true;
	if (length <= 0)
		return false;
	stream->expires_ns = 0;
	stream->drained = length < ROOM_BYTES;
	return true;
}

static int read_tls(struct stream *stream)
{
	static unsigned char records[READ_BYTES + PARTS_READ_BYTES];
	const ssize_t length = recv(stream->descriptor, records,
	                            READ_BYTES + MIN(assembled_bytes(stream), PARTS_READ_BYTES), 0);
	char fault[KEY_FAULT_BYTES];
	int result;

	if (!note_read(stream, length))
		return 0;
	result = dmonitor_tls_decrypt(stream->tls, records, (size_t)length, &stream->in, fault);
	stream->undecrypted = dmonitor_tls_pending(stream->tls);
	if (result == ENOTCONN)
		stream->ended = true;
	else if (result != 0 && result != ENOMEM)
		refusal_log_tls(fault, stream->descriptor);
	return result == ENOTCONN ? 0 : result;
}

int stream_read(struct stream *stream)
{
	static unsigned char overflow[READ_BYTES];

	if (stream->zeromq != NULL) /* zeromq_take() fills the input buffer */
		return 0;
	if (stream->tls != NULL)
		return read_tls(stream);
	if (!dmonitor_bytes_make_room(&stream->in,
	                              ROOM_BYTES + MIN(assembled_bytes(stream), PARTS_READ_BYTES)))
		return ENOMEM;
	const size_t free_bytes = stream->in.room - stream->in.end;
	const struct iovec room[] = { { stream->in.bytes + stream->in.end, free_bytes },
		                      { overflow, sizeof(overflow) } };
	const ssize_t length = readv(stream->descriptor, room, 2);

	if (!note_read(stream, length))
		return 0;
	stream->in.end += MIN((size_t)length, free_bytes);
	return (size_t)length <= free_bytes ||
	               append(&stream->in, overflow, (size_t)length - free_bytes)
	           ? 0
	           : ENOMEM;
}

void stream_refuse(struct stream *stream, const char *reason)
{
	unsigned char bytes[ZMTP_COMMAND_BYTES];

	append(&stream->out, bytes, zmtp_write_error(bytes, reason));
}

static bool handle_ready(struct stream *stream, const struct zmtp_piece *ready)
{
	unsigned char bytes[ZMTP_COMMAND_BYTES];

	stream->is_req = zmtp_is_socket(ready, "REQ");
	stream->ready =
	    stream->is_req || zmtp_is_socket(ready, "DEALER") || zmtp_is_socket(ready, "ROUTER");
	if (stream->ready)
		return append(&stream->out, bytes, zmtp_write_ready(bytes, "ROUTER"));
	refusal_log(REFUSAL_SOCKET_TYPE, stream->descriptor);
	stream_refuse(stream, "Invalid-Socket-Type");
	return false;
}

/* Handle a greeting or a ZMTP command. Returns false if the connection must be closed. */
static bool handle_command(struct stream *stream, const struct zmtp_piece *piece)
{
	unsigned char pong[ZMTP_PONG_BYTES];

	switch (piece->kind) {
	case ZMTP_GREETING:
		stream->greeted = true;
		return true;
	case ZMTP_READY:
		return !stream->ready && handle_ready(stream, piece);
	case ZMTP_PING:
		if (zmtp_ping_ttl_ns(piece) > 0 &&
		    stream->scanned + piece->length == dmonitor_bytes_size(&stream->in))
			stream->expires_ns = dmonitor_clock_now_ns() + zmtp_ping_ttl_ns(piece);
		return stream->ready && append(&stream->out, pong, zmtp_write_pong(pong, piece));
	case ZMTP_ERROR:
		return false;
	default:
		return stream->ready;
	}
}

/* Save a request's routing frames, which its reply must repeat. If the previous request still
 * awaits its reply, move that request's frames to earlier_route. */
static bool store_route(struct stream *stream, const unsigned char *bytes, size_t size_bytes)
{
	free(stream->replied ? stream->route.bytes : stream->earlier_route.bytes);
	if (!stream->replied)
		stream->earlier_route = stream->route;
	stream->route = (struct dmonitor_bytes){ .bytes = NULL };
	return size_bytes <= sizeof(empty_frame) || append(&stream->route, bytes, size_bytes);
}

static bool collect(struct stream *stream, const unsigned char *message, size_t size_bytes,
                    struct dmonitor_frame *values, struct dmonitor_envelope *envelope)
{
	unsigned char route[ROUTE_BYTES_MAX];
	size_t route_bytes = 0, before = 0;
	bool past_delimiter = false;

	*envelope = (struct dmonitor_envelope){ .values = values };
	for (size_t at = 0; at < size_bytes;) {
		const struct zmtp_piece piece =
		    zmtp_cut(message + at, size_bytes - at, true, DMONITOR_FRAME_BYTES);

		at += piece.length;
		if (piece.kind != ZMTP_FRAME)
			continue;
		if (!past_delimiter) {
			if (++before > ROUTE_FRAMES_MAX ||
			    route_bytes + piece.length > sizeof(route))
				break;
			memcpy(route + route_bytes, message + at - piece.length, piece.length);
			route_bytes += piece.length;
			past_delimiter = piece.body_bytes == 0;
		} else if (envelope->frames++ == 0) {
			envelope->bytes = (const char *)piece.body;
			envelope->size_bytes = piece.body_bytes;
		} else if (envelope->frames - 2 < DMONITOR_FRAMES) {
			values[envelope->frames - 2] =
			    (struct dmonitor_frame){ piece.body, piece.body_bytes };
		}
	}
	return store_route(stream, route, envelope->frames > 0 ? route_bytes : 0);
}

static enum stream_piece take_message(struct stream *stream, struct dmonitor_frame *values,
                                      struct dmonitor_envelope *envelope)
{
	for (;;) {
		const unsigned char *message = stream->in.bytes + stream->in.at;
		const struct zmtp_piece piece = zmtp_cut(
		    message + stream->scanned, dmonitor_bytes_size(&stream->in) - stream->scanned,
		    stream->greeted, DMONITOR_FRAME_BYTES);

		if (piece.kind == ZMTP_NONE)
			return STREAM_NOTHING;
		if (piece.kind == ZMTP_JUNK && !stream->greeted)
			refusal_log(zmtp_version_fits(message, stream_kept(stream))
			                ? REFUSAL_MECHANISM
			            : zmtp_is_tls(message, stream_kept(stream)) ? REFUSAL_TLS
			                                                        : REFUSAL_VERSION,
			            stream->descriptor);
		if (piece.kind == ZMTP_JUNK || (piece.kind == ZMTP_FRAME && !stream->ready) ||
		    (piece.kind != ZMTP_FRAME && !handle_command(stream, &piece)))
			return STREAM_BROKEN;
		stream->scanned += piece.length;
		/* Consume a command that is not in the middle of a message. */
		if (piece.kind != ZMTP_FRAME && stream->scanned == piece.length) {
			stream->in.at += piece.length;
			stream->scanned = 0;
		}
		if (piece.kind != ZMTP_FRAME || piece.more)
			continue;
		stream->in.at += stream->scanned;
		if (!collect(stream, message, stream->scanned, values, envelope))
			return STREAM_BROKEN;
		stream->message_bytes = stream->scanned;
		stream->scanned = 0;
		stream->replied = false;
		return STREAM_MESSAGE;
	}
}

static enum dmonitor_parts_result take_part(struct stream *stream,
                                            const struct dmonitor_envelope *envelope)
{
	const struct dmonitor_frame text = { envelope->bytes, envelope->size_bytes };

	if (stream_is_routed(stream))
		return PARTS_OTHER;
	if (!stream->parts.enabled) {
		stream->parts.enabled = stream->offers_parts = dmonitor_parts_offered(text);
		return PARTS_OTHER;
	}
	return dmonitor_parts_concern(text)
	           ? dmonitor_parts_take(&stream->parts, text, envelope->values,
	                                 envelope->frames - 1, dmonitor_clock_now_ns())
	           : PARTS_OTHER;
}

static bool put_message(struct stream *stream, const struct dmonitor_bytes *route, const char *text,
                        const struct dmonitor_variable *variables, size_t size_bytes)
{
	if (!dmonitor_bytes_make_room(&stream->out, route->end + size_bytes))
		return false;
	dmonitor_bytes_put(&stream->out, route->bytes, route->end);
	dmonitor_message_put(&stream->out, text, variables);
	stream->unsent++;
	return true;
}

static bool put_unrouted(struct stream *stream, const char *text,
                         const struct dmonitor_variable *variables)
{
	return put_message(stream, &unrouted, text, variables,
	                   dmonitor_message_bytes(text, variables));
}

/* Report the progress of a long message that is arriving slowly and unsplit. A client stops
 * splitting messages into parts while its link is fast, but the link may then become slow. */
static enum stream_piece note_whole(struct stream *stream)
{
	const size_t size_bytes = dmonitor_bytes_size(&stream->in) + stream->undecrypted;

	if (!stream->parts.enabled || size_bytes <= WHOLE_BYTES ||
	    size_bytes == stream->noted_bytes)
		return STREAM_NOTHING;
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (stream->noted_bytes == 0)
		stream->noted_ns = now_ns;
	stream->noted_bytes = size_bytes;
	if (now_ns - stream->noted_ns < PARTS_SLOW_NS)
		return STREAM_NOTHING;
	stream->noted_ns = now_ns;
	return stream->unsent > 0 || put_unrouted(stream, DMONITOR_PARTS_MORE, NULL)
	           ? STREAM_PROGRESS
	           : STREAM_BROKEN;
}

enum stream_piece stream_take(struct stream *stream, struct dmonitor_frame values[DMONITOR_FRAMES],
                              struct dmonitor_envelope *envelope)
{
	const struct dmonitor_bytes *whole = &stream->parts.receiver.message;
	enum stream_piece piece;

	while ((piece = take_message(stream, values, envelope)) == STREAM_MESSAGE) {
		stream->noted_bytes = 0;
		switch (take_part(stream, envelope)) {
		case PARTS_OTHER:
			stream->parts.useless = 0;
			return STREAM_MESSAGE;
		case PARTS_TAKEN:
			break;
		case PARTS_SLOW:
			return STREAM_PROGRESS;
		case PARTS_COMPLETE:
			stream->parts.useless = 0;
			stream->message_bytes = whole->end;
			return collect(stream, whole->bytes, whole->end, values, envelope)
			           ? STREAM_MESSAGE
			           : STREAM_BROKEN;
		default:
			return STREAM_BROKEN;
		}
	}
	return piece == STREAM_NOTHING ? note_whole(stream) : piece;
}

void stream_tidy(struct stream *stream)
{
	dmonitor_parts_tidy(&stream->parts);
	if (dmonitor_bytes_size(&stream->in) == 0)
		dmonitor_bytes_forget(&stream->in);
}

void stream_stop(struct stream *stream)
{
	const int min_bytes = 1;

	/* Shrink the receive buffer, or the kernel would buffer megabytes of unwanted input. */
	setsockopt(stream->descriptor, SOL_SOCKET, SO_RCVBUF, &min_bytes, sizeof(min_bytes));
	dmonitor_bytes_forget(&stream->in);
	dmonitor_parts_fini(&stream->parts);
	stream->scanned = stream->undecrypted = 0;
}

bool stream_is_routed(const struct stream *stream)
{
	return stream->route.bytes != NULL;
}

int stream_send(struct stream *stream, const char *text, const struct dmonitor_variable *variables)
{
	const struct dmonitor_bytes *route =
	    stream->replied ? &stream->earlier_route : &stream->route;
	char offer[OFFER_BYTES];

	stream->replied = true;
	route = route->bytes == NULL ? &unrouted : route;
	if (stream->offers_parts && dmonitor_parts_offer(text, offer, sizeof(offer))) {
		stream->offers_parts = false;
		text = offer;
	}
	const size_t size_bytes = dmonitor_message_bytes(text, variables);

	if (!headroom_allows_transfer(3 * size_bytes)) /* encryption makes two more copies */
		return ENOMEM;
	const bool queued =
	    route == &unrouted && dmonitor_parts_needed(&stream->parts, size_bytes) &&
	            !dmonitor_parts_bypass(&stream->parts, size_bytes, dmonitor_clock_now_ns())
	        ? dmonitor_parts_queue(&stream->parts, text, variables, dmonitor_clock_now_ns())
	        : put_message(stream, route, text, variables, size_bytes);

	return queued ? 0 : ENOMEM;
}

int stream_send_ahead(struct stream *stream, const char *text)
{
	struct dmonitor_part mark;

	if (stream->parts.sender.messages == 0)
		return stream_send(stream, text, NULL);
	dmonitor_parts_mark(&stream->parts, &mark);
	return put_unrouted(stream, mark.text, mark.values) && put_unrouted(stream, text, NULL)
	           ? 0
	           : ENOMEM;
}

static bool has_parts(const struct stream *stream)
{
	return stream->parts.sender.messages > 0 || stream->parts.receiver.ack_due;
}

static bool can_write(const struct stream *stream)
{
	const size_t size_bytes = dmonitor_bytes_size(&stream->out);

	return stream->tls == NULL ? size_bytes > 0
	                           : dmonitor_tls_has_output(stream->tls, size_bytes);
}

bool stream_has_output(const struct stream *stream)
{
	return can_write(stream) || has_parts(stream);
}

/* Remove ${size_bytes} of written output, and count the replies that are now complete. */
static void note_written(struct stream *stream, size_t size_bytes)
{
	stream->written += size_bytes;
	while (size_bytes > 0) {
		if (stream->left == 0) {
			const struct zmtp_piece piece =
			    zmtp_cut(stream->out.bytes + stream->out.at,
			             dmonitor_bytes_size(&stream->out), true, SIZE_MAX);

			stream->left = piece.length;
			stream->is_last = piece.kind == ZMTP_FRAME && !piece.more;
		}
		const size_t step = MIN(size_bytes, stream->left);

		stream->out.at += step;
		stream->left -= step;
		size_bytes -= step;
		stream->unsent -= stream->left == 0 && stream->is_last;
	}
}

static int write_out(struct stream *stream)
{
	if (stream->zeromq != NULL)
		return zeromq_flush(stream);
	while (can_write(stream)) {
		const size_t size_bytes = dmonitor_bytes_size(&stream->out);
		const unsigned char *bytes =
		    size_bytes == 0 ? NULL : stream->out.bytes + stream->out.at;
		const ssize_t length =
		    stream->tls == NULL
		        ? send(stream->descriptor, bytes, size_bytes, MSG_NOSIGNAL)
		        : dmonitor_tls_send(stream->tls, stream->descriptor, bytes, size_bytes);

		stream->ended |=
		    length < 0 && errno == ENOMEM; /* no later read will report this error */
		if (length < 0 && (note_error(stream) || errno == EAGAIN))
			return errno;
		if (length > 0)
			note_written(stream, (size_t)length);
	}
	if (dmonitor_bytes_size(&stream->out) == 0) /* not empty during a TLS handshake */
		dmonitor_bytes_forget(&stream->out);
	return 0;
}

/* Move message parts to the output as the window allows. Returns 0, EAGAIN or a fatal error. */
static int put_parts(struct stream *stream)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	struct dmonitor_part part;
	int result = 0;

	while (result == 0 && dmonitor_parts_next(&stream->parts, now_ns, &part)) {
		if ((part.values != NULL && !headroom_allows_transfer(3 * part.body.size_bytes)) ||
		    !put_unrouted(stream, part.text, part.values)) {
			stream->ended = true;
			result = stream->error = ENOMEM;
		} else if (part.values != NULL && part.body.size_bytes >= FLUSH_BYTES) {
			result = write_out(stream);
		}
	}
	if (stream->parts.sender.messages == 0)
		dmonitor_bytes_forget(&stream->parts.sender.queue);
	return result;
}

int stream_flush(struct stream *stream)
{
	const int result = has_parts(stream) ? put_parts(stream) : 0;

	return result != 0 ? result : write_out(stream);
}

bool stream_owes(struct stream *stream, size_t size_bytes)
{
	const size_t unsent =
	    dmonitor_bytes_size(&stream->out) + dmonitor_bytes_size(&stream->parts.sender.queue);
	int queued = 0;

	/* The kernel holds at most `written` bytes. If even that is few enough, skip the ioctl. */
	if (unsent + stream->written <= size_bytes)
		return false;
	/* Query libzmq before the kernel, so that bytes moving between them are not missed. */
	stream->written = stream->zeromq == NULL ? 0 : zeromq_backlog(stream->zeromq);
	stream->written += ioctl(stream->queues, SIOCOUTQ, &queued) == 0 ? (size_t)queued : 0;
	return unsent + stream->written > size_bytes;
}

size_t stream_kept(const struct stream *stream)
{
	return dmonitor_bytes_size(&stream->in) + stream->undecrypted + assembled_bytes(stream);
}

size_t stream_waiting(const struct stream *stream)
{
	int waiting = 0;

	ioctl(stream->queues, FIONREAD, &waiting);
	return (size_t)waiting;
}
