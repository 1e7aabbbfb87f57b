/* peers.c: schedules the server's connections, enforces their limits, and closes them. */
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
#include "monitor/wire/socket_address.h"
#include "accepting.h"
#include "listener.h"
#include "refusal.h"

/* The interval at which peers_look() checks the connections' timers. */
#define CHECK_NS (100 * DMONITOR_NS_PER_MS)

/* Time limits for a peer to complete its handshake, and to read the last replies before a close. */
#define HANDSHAKE_NS (2 * DMONITOR_NS_PER_S)
#define LINGER_NS    (500 * DMONITOR_NS_PER_MS)

/* A longer handshake limit for TLS once the server has replied, so its costly work is not lost. */
#define ANSWERED_NS (5 * DMONITOR_NS_PER_S)

/* Replaces LINGER_NS for a libzmq peer that has sent no request, and so has no reply to read. */
#define UNSERVED_NS (50 * DMONITOR_NS_PER_MS)

/* The delay before the server disconnects a peer that has violated the protocol. */
#define PENALTY_NS (400 * DMONITOR_NS_PER_MS)

/* A peer that floods the server is paused. If it has more than this many bytes of replies unread
 * when the pause ends, it is disconnected. */
enum { UNREAD_BYTES = 4096 };

/* If all incomplete messages together exceed MAX_INPUT_BYTES, the peer with the largest one is
 * disconnected, provided that it exceeds MAX_VALID_BYTES, the size of the longest valid message. */
enum {
	MAX_INPUT_BYTES = 32 << 20,
	MAX_VALID_BYTES = DMONITOR_MESSAGE_BYTES + DMONITOR_VARIABLE_BYTES + DMONITOR_FRAMES * 9
};

/* A peer that sends a message too slowly is disconnected. In each period of --silent-ms, the
 * message must grow at TRICKLE_BYTES_PER_S. While all peers' buffered input exceeds
 * MAX_INPUT_BYTES, it must grow by a further 1/TRICKLE_DIVISOR of its size. */
enum { TRICKLE_BYTES_PER_S = 32, TRICKLE_DIVISOR = 16 };

int peers_watch(struct dmonitor_transport *transport, struct source *source, int operation,
                uint32_t events)
{
	struct epoll_event event = { .events = events, .data.ptr = source };

	if (source->descriptor < 0)
		return 0;
	return epoll_ctl(transport->epoll, operation, source->descriptor, &event) == 0 ? 0 : errno;
}

/* Update the epoll events of ${peer}. A paused peer is watched for a hang-up instead of input. */
static void watch_peer(struct dmonitor_transport *transport, struct peer *peer)
{
	const uint32_t in = peer->until_ns != 0 && !peer->gone ? EPOLLRDHUP : EPOLLIN;

	peers_watch(transport, &peer->source, EPOLL_CTL_MOD, in | (peer->blocked ? EPOLLOUT : 0));
}

static struct peer *peer_of(struct gate_entry *entry)
{
	return (struct peer *)((char *)entry - offsetof(struct peer, gate));
}

/* ----- Round-robin scheduling ----- */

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
		/* Requests that arrived before the error are still served. */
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

/* ----- Closing ----- */

void peers_let_go(struct dmonitor_transport *transport, struct peer *peer)
{
	if (peer->gone)
		return;
	peers_leave_turns(transport, peer);
	if (peer->gate.refused >= transport->gate.limits.refused)
		refusal_log(REFUSAL_ERRORS, peer->stream.queues);
	accepting_expect_return(transport, peer);
	gate_close(&transport->gate, &peer->gate);
	transport->paused_count -= peer->until_ns != 0;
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

/* Closing with unread input would reset the connection, and could destroy the last reply. So this
 * shuts down only the sending side, and the server discards further input for a short time. */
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
	                                                                    : LINGER_NS);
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

/* ----- New connections ----- */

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
	peer->local = dmonitor_socket_is_loopback(descriptor);
	listener_peer_user(descriptor, peer->key, sizeof(peer->key));
	dmonitor_socket_peer_name(descriptor, peer->address);
	if (tls == NULL)
		peer->admission =
		    admission_check(&transport->admission, transport->keys, descriptor);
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
		dmonitor_bytes_forget(&peer->stream.out); /* drop the normal greeting */
		refusal_send_limit(descriptor, tls != NULL);
	}
	if (surplus != NULL) {
		refusal_log(REFUSAL_CONNECTIONS, peer_of(surplus)->stream.queues);
		peers_let_go(transport, peer_of(surplus));
	}
	transport->look_ns = MIN(transport->look_ns, now_ns + CHECK_NS);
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

/* ----- Limits and timers ----- */

/* Stop reading from ${peer}. Its buffered requests are served only when no other peer has any. */
static void pause_peer(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns,
                       int64_t pause_ns)
{
	peer->until_ns = now_ns + pause_ns;
	transport->paused_count++;
	if (peer->queue != NULL)
		move_to_queue(peer, &transport->later);
	watch_peer(transport, peer);
	transport->look_ns = MIN(transport->look_ns, now_ns + CHECK_NS);
}

void peers_hold_up(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns)
{
	/* Input that waits behind a request normally suggests a flood. But a heartbeat can arrive
	 * between the parts of a long message, whose rest then waits behind it. Ignore the waiting
	 * input in that case, unless the last check was within CHECK_NS. */
	const bool overtook =
	    peer->stream.parts.receiver.incomplete && now_ns - peer->backlog_checked_ns > CHECK_NS;
	const size_t backlog_bytes =
	    peer->stream.drained || overtook ? 0 : stream_waiting(&peer->stream);
	const int64_t pause_ns = gate_pause_ns(&peer->gate, backlog_bytes, now_ns);

	peer->backlog_checked_ns = now_ns;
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
	pause_peer(transport, peer, dmonitor_clock_now_ns(), PENALTY_NS);
}

void peers_go_on(struct dmonitor_transport *transport, struct peer *peer)
{
	peers_leave_turns(transport, peer);
	peer->until_ns = 0;
	transport->paused_count--;
	peer->readable = true;
	watch_peer(transport, peer);
	peers_wait_for_turn(transport, peer);
}

/* libzmq reports no socket type, and a peer's key only with its first message. */
static bool may_be_req(const struct peer *peer)
{
	return peer->stream.zeromq != NULL ||
	       (peer->stream.is_req && peer->admission.verdict == ADMISSION_GRANTED);
}

bool dmonitor_transport_has_silent_req(const struct dmonitor_transport *transport)
{
	for (struct gate_entry *entry = transport->gate.silent; entry != NULL; entry = entry->next)
		if (may_be_req(peer_of(entry)))
			return true;
	return false;
}

void dmonitor_transport_keep_silent(struct dmonitor_transport *transport, bool keeps)
{
	transport->keeps_silent = keeps;
}

/* Disconnect the peers that are late with their handshake or their first valid request. */
static void check_silent(struct dmonitor_transport *transport, int64_t now_ns)
{
	const int64_t limit_ns = transport->gate.limits.silent_ms * DMONITOR_NS_PER_MS;
	struct gate_entry *entry, *next;

	for (entry = gate_silent_too_long(&transport->gate, now_ns);
	     entry != NULL && now_ns - entry->since_ns >= limit_ns; entry = next) {
		next = entry->next;
		if (!transport->keeps_silent || !may_be_req(peer_of(entry)))
			peers_let_go(transport, peer_of(entry));
	}
	for (entry = transport->gate.silent;
	     entry != NULL && now_ns - entry->since_ns >= HANDSHAKE_NS; entry = next) {
		struct peer *peer = peer_of(entry);
		const bool answered =
		    peer->stream.tls != NULL && dmonitor_tls_has_answered(peer->stream.tls);

		next = entry->next;
		/* Keep the peer if its handshake is done, is waiting for us, or has time left. */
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
	transport->look_ns = MIN(transport->look_ns, peer->incomplete_ns + CHECK_NS);
}

/* Whether the incomplete message of ${peer} has grown enough since the last check. Bytes still in
 * the socket count too, so that the peer is not blamed if the server was slow to read them. */
static bool has_grown(const struct dmonitor_transport *transport, const struct peer *peer)
{
	size_t needed_bytes = (size_t)transport->gate.limits.silent_ms * TRICKLE_BYTES_PER_S / 1000;

	if (transport->kept_bytes > MAX_INPUT_BYTES)
		needed_bytes += peer->incomplete_bytes / TRICKLE_DIVISOR;
	return stream_kept(&peer->stream) + stream_waiting(&peer->stream) >=
	       peer->incomplete_bytes + needed_bytes;
}

/* Disconnect ${peer} if it left its replies unread during a pause, sent nothing within the time to
 * live of its last PING, or is sending a message too slowly. Otherwise end an expired pause. */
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

	/* Flush first, so that replies we have not sent yet do not count as unread by the peer. */
	if (transport->paused_count > 0)
		peers_flush_all(transport);
	check_silent(transport, now_ns);
	if (transport->paused_count > 0 || transport->expiring) {
		transport->expiring = false;
		for (peer = transport->peers; peer != NULL; peer = peer->hh.next)
			if (!peer->gone)
				check_timers(transport, peer, now_ns);
	}
	DL_FOREACH_SAFE (transport->leaving, peer, next)
		if (peer->until_ns <= now_ns)
			peers_close(transport, peer);
	if (transport->accepting_paused)
		accepting_resume(transport);
	transport->look_ns = transport->gate.silent != NULL || transport->paused_count > 0 ||
	                             transport->leaving != NULL || transport->expiring ||
	                             transport->accepting_paused
	                         ? now_ns + CHECK_NS
	                         : INT64_MAX;
}

bool peers_keeps_too_much(const struct dmonitor_transport *transport, const struct peer *peer)
{
	if (stream_kept(&peer->stream) <= (size_t)transport->gate.limits.unread_kib * 1024)
		return false;
	refusal_log(REFUSAL_UNREAD, peer->stream.queues);
	return true;
}

void peers_look_at_kept(struct dmonitor_transport *transport)
{
	size_t max_bytes = MAX_VALID_BYTES;
	struct peer *holder = NULL;

	if (transport->kept_bytes <= MAX_INPUT_BYTES)
		return;
	for (struct peer *peer = transport->peers; peer != NULL; peer = peer->hh.next)
		if (!peer->gone && stream_kept(&peer->stream) > max_bytes) {
			max_bytes = stream_kept(&peer->stream);
			holder = peer;
		}
	if (holder != NULL)
		peers_let_go(transport, holder);
}
