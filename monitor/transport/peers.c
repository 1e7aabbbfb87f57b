/* peers.c: see peers.h. */
#include "peers.h"

#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <sys/socket.h>

#include <utlist.h>

#include "monitor/base/clock.h"
#include "accepting.h"
#include "listener.h"
#include "refusal.h"

/* How often connections are looked at that may have to go, or to go on. */
#define LOOK_NS (100 * DMONITOR_NS_PER_MS)

/* What may take so long: to say hello; to read our last words. */
#define HANDSHAKE_NS (2 * DMONITOR_NS_PER_S)
#define FAREWELL_NS  (500 * DMONITOR_NS_PER_MS)

/* Repeating a TLS handshake that the server has signed would add load to a busy client. */
#define ANSWERED_NS (5 * DMONITOR_NS_PER_S)

/* A peer of libzmq that was never served only needs time to complete its handshake. */
#define UNSERVED_NS (50 * DMONITOR_NS_PER_MS)

/* How long who makes no sense waits for its end. */
#define PUT_OFF_NS (400 * DMONITOR_NS_PER_MS)

/* Bytes that a peer may leave unread while it is held up. */
enum { UNREAD_BYTES = 4096 };

/* Of all connections together so much may be kept that is no whole message. Beyond, the one with
 * most goes, if that is more than the longest honest message. */
enum {
	KEPT_BYTES = 32 << 20,
	BLAME_BYTES = DMONITOR_MESSAGE_BYTES + DMONITOR_VARIABLE_BYTES + DMONITOR_FRAMES * 9
};

/* In each period of --silent-ms, an incomplete message must grow at this rate. Beyond KEPT_BYTES it
 * must also grow by this fraction of its size. */
enum { TRICKLE_BYTES_PER_S = 32, TRICKLE_DIVISOR = 16 };

int peers_watch(struct dmonitor_transport *transport, struct source *source, int operation,
                uint32_t events)
{
	struct epoll_event event = { .events = events, .data.ptr = source };

	if (source->descriptor < 0)
		return 0;
	return epoll_ctl(transport->epoll, operation, source->descriptor, &event) == 0 ? 0 : errno;
}

/* A peer that is held up is only asked whether it has gone. */
static void watch_peer(struct dmonitor_transport *transport, struct peer *peer)
{
	const uint32_t in = peer->until_ns != 0 && !peer->gone ? EPOLLRDHUP : EPOLLIN;

	peers_watch(transport, &peer->source, EPOLL_CTL_MOD, in | (peer->blocked ? EPOLLOUT : 0));
}

static struct peer *peer_of(struct gate_entry *entry)
{
	return (struct peer *)((char *)entry - offsetof(struct peer, gate));
}

/* ----- Turns ----- */

static void move_to_queue(struct peer *peer, struct peer **queue)
{
	if (peer->queue != NULL)
		DL_DELETE(*peer->queue, peer);
	peer->queue = queue;
	if (queue != NULL)
		DL_APPEND(*queue, peer);
}

void peers_wait_for_turn(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->queue == NULL && !peer->gone)
		move_to_queue(peer, peer->until_ns != 0 ? &transport->later : &transport->turns);
}

void peers_leave_turns(struct dmonitor_transport *transport, struct peer *peer)
{
	(void)transport;
	move_to_queue(peer, NULL);
}

void peers_turn_to_floods(struct dmonitor_transport *transport)
{
	if (transport->turns == NULL && transport->later != NULL)
		move_to_queue(transport->later, &transport->turns);
}

/* ----- Writing ----- */

static void flush(struct dmonitor_transport *transport, struct peer *peer)
{
	const int result = stream_flush(&peer->stream);

	peer->writable = false;
	if (result != 0 && result != EAGAIN) {
		/* What it has sent before is served all the same. */
		peer->readable = true;
		peers_wait_for_turn(transport, peer);
	}
	if (peer->blocked == (result == EAGAIN))
		return;
	peer->blocked = result == EAGAIN;
	watch_peer(transport, peer);
}

void peers_flush_all(struct dmonitor_transport *transport)
{
	if (transport->before_sending != NULL)
		transport->before_sending(transport->before_context, transport->unsent != NULL);
	transport->batch_arrivals = 0;
	transport->batch_full = false;
	while (transport->unsent != NULL) {
		struct peer *peer = transport->unsent;

		DL_DELETE2(transport->unsent, peer, prev_unsent, next_unsent);
		peer->unsent = false;
		if (!peer->gone && (!peer->blocked || peer->writable))
			flush(transport, peer);
	}
}

void peers_note_unsent(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->unsent)
		return;
	peer->unsent = true;
	DL_APPEND2(transport->unsent, peer, prev_unsent, next_unsent);
}

/* ----- Ends ----- */

/* Nothing more is served of ${peer}; that is told next. */
void peers_let_go(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->gone)
		return;
	peers_leave_turns(transport, peer);
	if (peer->gate.refused >= transport->gate.limits.refused)
		refusal_log(REFUSAL_ERRORS, peer->stream.queues);
	accepting_expect_return(transport, peer);
	gate_close(&transport->gate, &peer->gate);
	transport->held_up -= peer->until_ns != 0;
	transport->kept_bytes -= stream_kept(&peer->stream);
	peer->until_ns = 0;
	peer->gone = true;
	peer->cause = stream_close_cause(&peer->stream, peer->local);
	DL_APPEND(transport->gone, peer);
}

void peers_close(struct dmonitor_transport *transport, struct peer *peer)
{
	DL_DELETE(transport->leaving, peer);
	stream_close(&peer->stream);
	free(peer);
}

/* A close with bytes unread would reset the connection, and could destroy the last answer. So the
 * other end is told, and what it still sends is read for a moment. */
void peers_say_farewell(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->unsent)
		peers_flush_all(transport);
	HASH_DELETE(hh, transport->peers, peer);
	DL_APPEND(transport->leaving, peer);
	if (peer->stream.ended) {
		peers_close(transport, peer);
		return;
	}
	dmonitor_parts_release(&peer->stream.parts);
	stream_flush(&peer->stream);
	stream_stop(&peer->stream);
	shutdown(peer->source.descriptor, SHUT_WR);
	peer->until_ns =
	    dmonitor_clock_now_ns() +
	    (peer->stream.zeromq != NULL && peer->stream.message_bytes == 0 ? UNSERVED_NS
	                                                                    : FAREWELL_NS);
	peer->blocked = false;
	watch_peer(transport, peer);
	if (transport->look_ns == INT64_MAX)
		transport->look_ns = peer->until_ns;
}

void peers_hear_out(struct dmonitor_transport *transport, struct peer *peer)
{
	char bytes[4096];
	const ssize_t length = recv(peer->source.descriptor, bytes, sizeof(bytes), 0);

	if (length == 0 || (length < 0 && errno != EAGAIN && errno != EINTR))
		peers_close(transport, peer);
}

/* ----- Coming ----- */

struct peer *peers_add(struct dmonitor_transport *transport, int descriptor,
                       struct zeromq_link *zeromq, struct dmonitor_tls_context *tls, int64_t now_ns)
{
	struct peer *peer = calloc(1, sizeof(*peer));
	struct gate_entry *surplus;

	if (peer == NULL)
		return NULL;
	peer->source = (struct source){ SOURCE_PEER, zeromq == NULL ? descriptor : -1 };
	peer->number = ++transport->last_number;
	HASH_ADD(hh, transport->peers, number, sizeof(peer->number), peer);
	if (peer->hh.tbl == NULL)
		goto err0;
	peer->local = listener_is_local(descriptor);
	listener_tell_user(descriptor, peer->key, sizeof(peer->key));
	dmonitor_socket_peer_name(descriptor, peer->address);
	if (zeromq != NULL)
		stream_open_zeromq(&peer->stream, descriptor, zeromq);
	else if (stream_open(&peer->stream, descriptor) != 0 ||
	         (tls != NULL &&
	          (peer->stream.tls = dmonitor_tls_open(tls, NULL, false)) == NULL) ||
	         peers_watch(transport, &peer->source, EPOLL_CTL_ADD, EPOLLIN) != 0)
		goto err1;
	peers_note_unsent(transport, peer);
	surplus = gate_open(&transport->gate, &peer->gate, now_ns);
	if (surplus == &peer->gate && zeromq == NULL) {
		dmonitor_bytes_forget(&peer->stream.out); /* the usual greeting */
		refusal_send_limit(descriptor, tls != NULL);
	}
	if (surplus != NULL) {
		refusal_log(REFUSAL_CONNECTIONS, peer_of(surplus)->stream.queues);
		peers_let_go(transport, peer_of(surplus));
	}
	transport->look_ns = MIN(transport->look_ns, now_ns + LOOK_NS);
	return peer;
err1:
	HASH_DELETE(hh, transport->peers, peer);
	dmonitor_tls_close(&peer->stream.tls);
	free(peer->stream.out.bytes);
err0:
	free(peer);
	return NULL;
}

bool peers_identify(struct dmonitor_transport *transport, struct peer *peer)
{
	char fault[KEY_FAULT_BYTES];
	const struct tls_identity *identity =
	    dmonitor_tls_identify(peer->stream.tls, transport->keys, fault);
	const bool first = peer->key[0] == '\0';

	if (identity == NULL) {
		refusal_log_tls(fault, peer->stream.descriptor);
		if (first)
			stream_refuse(&peer->stream, fault);
		return false;
	}
	if (first) {
		strcpy(peer->key, identity->key);
		peer->fingerprint = identity->fingerprint;
	}
	return peer->fingerprint == identity->fingerprint;
}

/* ----- Looking after them ----- */

/* Read no more of ${peer} for so long; what was read is served when nobody else is to be. */
static void pause_peer(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns,
                       int64_t pause_ns)
{
	peer->until_ns = now_ns + pause_ns;
	transport->held_up++;
	if (peer->queue != NULL)
		move_to_queue(peer, &transport->later);
	watch_peer(transport, peer);
	transport->look_ns = MIN(transport->look_ns, now_ns + LOOK_NS);
}

void peers_hold_up(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns)
{
	/* The backlog behind an occasional heartbeat is the rest of the message that it overtook.
	 */
	const bool overtook =
	    peer->stream.parts.receiver.incomplete && now_ns - peer->looked_ns > LOOK_NS;
	const size_t backlog_bytes =
	    peer->stream.drained || overtook ? 0 : stream_waiting(&peer->stream);
	const int64_t pause_ns = gate_pause_ns(&peer->gate, backlog_bytes, now_ns);

	peer->looked_ns = now_ns;
	if (pause_ns != 0)
		pause_peer(transport, peer, now_ns, pause_ns);
}

void peers_put_off(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->put_off || peer->stream.ended) {
		peers_let_go(transport, peer);
		return;
	}
	peer->put_off = true;
	transport->kept_bytes -= stream_kept(&peer->stream);
	stream_stop(&peer->stream);
	pause_peer(transport, peer, dmonitor_clock_now_ns(), PUT_OFF_NS);
}

void peers_go_on(struct dmonitor_transport *transport, struct peer *peer)
{
	peers_leave_turns(transport, peer);
	peer->until_ns = 0;
	transport->held_up--;
	peer->readable = true;
	watch_peer(transport, peer);
	peers_wait_for_turn(transport, peer);
}

/* Who has said nothing valid for long goes, and who has not even greeted much earlier. */
static void look_at_silent(struct dmonitor_transport *transport, int64_t now_ns)
{
	struct gate_entry *entry, *next;

	while ((entry = gate_silent_too_long(&transport->gate, now_ns)) != NULL)
		peers_let_go(transport, peer_of(entry));
	for (entry = transport->gate.silent;
	     entry != NULL && now_ns - entry->since_ns >= HANDSHAKE_NS; entry = next) {
		struct peer *peer = peer_of(entry);
		const bool answered =
		    peer->stream.tls != NULL && dmonitor_tls_has_answered(peer->stream.tls);

		next = entry->next;
		/* The handshake may be waiting for the server. */
		if (peer->stream.ready || peer->unsent || stream_waiting(&peer->stream) != 0 ||
		    (answered && now_ns - entry->since_ns < ANSWERED_NS))
			continue;
		if (peer->stream.tls != NULL && !peer->put_off)
			refusal_log_tls(answered ? "the handshake did not finish within 5 s"
			                         : "the handshake did not finish within 2 s",
			                peer->stream.descriptor);
		peers_let_go(transport, peer);
	}
}

void peers_note_incomplete(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->incomplete_ns != 0)
		return;
	peer->incomplete_ns = dmonitor_clock_now_ns();
	peer->incomplete_bytes = stream_kept(&peer->stream);
	transport->expiring = true;
	transport->look_ns = MIN(transport->look_ns, peer->incomplete_ns + LOOK_NS);
}

/* Whether the incomplete message of ${peer} has grown enough. Unread bytes count, because the
 * server may have been stalled. */
static bool has_grown(const struct dmonitor_transport *transport, const struct peer *peer)
{
	size_t needed_bytes = (size_t)transport->gate.limits.silent_ms * TRICKLE_BYTES_PER_S / 1000;

	if (transport->kept_bytes > KEPT_BYTES)
		needed_bytes += peer->incomplete_bytes / TRICKLE_DIVISOR;
	return stream_kept(&peer->stream) + stream_waiting(&peer->stream) >=
	       peer->incomplete_bytes + needed_bytes;
}

/* Apply the timers of ${peer}: its pause, the time to live of its PING, and the period in which its
 * incomplete message must grow. Unread bytes show that a peer is not silent. */
static void check_timers(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns)
{
	struct stream *stream = &peer->stream;
	const int64_t period_ns = transport->gate.limits.silent_ms * DMONITOR_NS_PER_MS;
	const bool pause_over = peer->until_ns != 0 && peer->until_ns <= now_ns;
	const bool ping_over = stream->expires_ns != 0 && stream->expires_ns <= now_ns;
	const bool period_over =
	    peer->incomplete_ns != 0 && now_ns - peer->incomplete_ns >= period_ns;

	if ((pause_over && stream_owes(stream, UNREAD_BYTES)) ||
	    (ping_over && stream_waiting(stream) == 0) ||
	    (period_over && !has_grown(transport, peer)))
		peers_let_go(transport, peer);
	else if (pause_over)
		peers_go_on(transport, peer);
	if (period_over) {
		peer->incomplete_ns = now_ns;
		peer->incomplete_bytes = stream_kept(stream);
	}
	transport->expiring |= stream->expires_ns != 0 || peer->incomplete_ns != 0;
}

void peers_look(struct dmonitor_transport *transport, int64_t now_ns)
{
	struct peer *peer, *next;

	if (transport->held_up > 0) /* replies that were held back must not count as unread */
		peers_flush_all(transport);
	look_at_silent(transport, now_ns);
	if (transport->held_up > 0 || transport->expiring) {
		transport->expiring = false;
		for (peer = transport->peers; peer != NULL; peer = peer->hh.next)
			if (!peer->gone)
				check_timers(transport, peer, now_ns);
	}
	DL_FOREACH_SAFE (transport->leaving, peer, next)
		if (peer->until_ns <= now_ns)
			peers_close(transport, peer);
	if (transport->resting)
		accepting_resume(transport);
	transport->look_ns = transport->gate.silent != NULL || transport->held_up > 0 ||
	                             transport->leaving != NULL || transport->expiring ||
	                             transport->resting
	                         ? now_ns + LOOK_NS
	                         : INT64_MAX;
}

bool peers_keeps_too_much(const struct dmonitor_transport *transport, const struct peer *peer)
{
	if (stream_kept(&peer->stream) <= (size_t)transport->gate.limits.unread_kib * 1024)
		return false;
	refusal_log(REFUSAL_UNREAD, peer->stream.queues);
	return true;
}

/* Too much is kept of messages that are not complete: the one with most goes. */
void peers_look_at_kept(struct dmonitor_transport *transport)
{
	size_t most = BLAME_BYTES;
	struct peer *holder = NULL;

	if (transport->kept_bytes <= KEPT_BYTES)
		return;
	for (struct peer *peer = transport->peers; peer != NULL; peer = peer->hh.next)
		if (!peer->gone && stream_kept(&peer->stream) > most) {
			most = stream_kept(&peer->stream);
			holder = peer;
		}
	if (holder != NULL)
		peers_let_go(transport, holder);
}
