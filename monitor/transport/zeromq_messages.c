/* zeromq_messages.c: see zeromq_messages.h. */
#include "zeromq_messages.h"

#include <errno.h>
#include <string.h>
#include <zmq.h>

#include "monitor/wire/zmtp.h"
#include "zeromq.h"

enum { TAKEN_AT_ONCE = 32 }; /* messages, before some are served */

/* Add ${frame} to what was read of ${peer}, as if it had come over a socket of our own. */
static bool add_frame(struct peer *peer, zmq_msg_t *frame)
{
	struct dmonitor_bytes *in = &peer->stream.in;
	const size_t size_bytes = zmq_msg_size(frame);
	unsigned char head[ZMTP_HEAD_BYTES];

	if (!dmonitor_bytes_make_room(in, ZMTP_HEAD_BYTES + size_bytes))
		return false;
	dmonitor_bytes_put(in, head, zmtp_write_head(head, size_bytes, zmq_msg_more(frame)));
	dmonitor_bytes_put(in, zmq_msg_data(frame), size_bytes);
	return true;
}

/* Note by which ${id} the sender of a message is to be answered. False: it is longer than ZMTP
 * allows. */
static bool learn(struct zeromq_link *link, zmq_msg_t *id)
{
	if (link->id_bytes != 0)
		return true;
	if (zmq_msg_size(id) > sizeof(link->id))
		return false;
	link->id_bytes = zmq_msg_size(id);
	memcpy(link->id, zmq_msg_data(id), link->id_bytes);
	return true;
}

/* Note by which key the sender of ${frame} was let in, if it has one: it stays the same. */
static void learn_key(struct peer *peer, zmq_msg_t *frame)
{
	const char *user = zmq_msg_gets(frame, "User-Id");

	if (user != NULL && strlen(user) < sizeof(peer->key))
		strcpy(peer->key, user);
}

/* Whom the socket ${descriptor} is of; NULL: nobody who is served. */
static struct zeromq_link *sender(const struct zeromq *zeromq, int descriptor)
{
	struct zeromq_link *link;

	HASH_FIND_INT(zeromq->links, &descriptor, link);
	return link == NULL || link->peer == NULL || link->peer->gone ? NULL : link;
}

/* Take the frames behind ${id}. */
static void take_frames(struct dmonitor_transport *transport, zmq_msg_t *id, int *descriptor)
{
	struct zeromq_link *link = NULL;
	struct peer *peer = NULL;
	size_t before = 0;
	bool more, first = true, whole = false;

	do {
		zmq_msg_t frame;

		zmq_msg_init(&frame);
		/* The rest of a message is there when its first frame is. */
		zmq_msg_recv(&frame, transport->zeromq->sockets[ROUTER], ZMQ_DONTWAIT);
		more = zmq_msg_more(&frame);
		if (first) {
			*descriptor = zmq_msg_get(&frame, ZMQ_SRCFD);
			link = sender(transport->zeromq, *descriptor);
			peer = link == NULL ? NULL : link->peer;
			before = peer == NULL ? 0 : stream_kept(&peer->stream);
			whole = peer != NULL && learn(link, id);
			if (whole && peer->key[0] == '\0')
				learn_key(peer, &frame);
		}
		first = false;
		whole = whole && add_frame(peer, &frame);
		zmq_msg_close(&frame);
	} while (more);
	if (peer == NULL)
		return;
	transport->kept_bytes += stream_kept(&peer->stream) - before;
	if (whole && !peers_keeps_too_much(transport, peer))
		peers_wait_for_turn(transport, peer);
	else
		peers_let_go(transport, peer);
}

/* Take one message, and tell from which ${descriptor}; false: there is none. */
static bool take_message(struct dmonitor_transport *transport, int *descriptor)
{
	zmq_msg_t id;
	bool taken;

	zmq_msg_init(&id);
	taken = zmq_msg_recv(&id, transport->zeromq->sockets[ROUTER], ZMQ_DONTWAIT) >= 0;
	if (taken)
		take_frames(transport, &id, descriptor);
	zmq_msg_close(&id);
	return taken;
}

bool zeromq_take_messages(struct dmonitor_transport *transport)
{
	int left = TAKEN_AT_ONCE, descriptor;

	while (left > 0 && take_message(transport, &descriptor))
		left--;
	return left == 0;
}

/* libzmq gives one message of each connection that has any, in turn: when as many came as there are
 * connections, and none was of this one, it has no more. */
void zeromq_take_last_messages(struct dmonitor_transport *transport, const struct zeromq_link *link)
{
	const unsigned all = 2 * HASH_COUNT(transport->zeromq->links);
	unsigned of_others = 0;
	int events, descriptor;
	size_t size = sizeof(events);

	/* Else it hears late of who has something, while there is much. */
	zmq_getsockopt(transport->zeromq->sockets[ROUTER], ZMQ_EVENTS, &events, &size);
	while (of_others < all && take_message(transport, &descriptor))
		of_others = descriptor == link->descriptor ? 0 : of_others + 1;
}

int zeromq_flush(struct stream *stream)
{
	struct dmonitor_bytes *out = &stream->out;
	const struct zeromq_link *link = stream->zeromq;
	void *router = link->zeromq->sockets[ROUTER];
	bool first = true;

	while (dmonitor_bytes_size(out) > 0) {
		const struct zmtp_piece frame =
		    zmtp_cut(out->bytes + out->at, dmonitor_bytes_size(out), true, SIZE_MAX);

		/* Only the first can be refused: it has gone, or leaves too much unread. */
		if (first &&
		    zmq_send(router, link->id, link->id_bytes, ZMQ_SNDMORE | ZMQ_DONTWAIT) < 0) {
			stream->ended = true;
			return EPIPE;
		}
		zmq_send(router, frame.body, frame.body_bytes,
		         ZMQ_DONTWAIT | (frame.more ? ZMQ_SNDMORE : 0));
		out->at += frame.length;
		stream->written += frame.length;
		first = !frame.more;
		stream->unsent -= first;
	}
	dmonitor_bytes_forget(out);
	return 0;
}
