/* parts.c: splits and reassembles long messages. monitor/DESIGN.md explains the flow control. */
#include "parts.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "zmtp.h"

#define MS INT64_C(1000000)

enum {
	PART_BYTES_MIN = 1 << 10,
	PART_BYTES_MAX = 8 << 10,
	FAST_PART_BYTES_MAX = 96 << 10, /* takes under 1 s even if the link drops to 1 Mbit/s */
	/* Trust a measured rate only after this much data: traffic shapers allow short bursts. */
	SUSTAINED_BYTES = 8 << 20,
	/* A local link is rarely shaped, so trust it sooner, but at first only for small messages.
	 */
	LOCAL_SUSTAINED_BYTES = 256 << 10,
	WHOLE_MS = 8, /* a message that takes less time than this to send is not split */
	WINDOW_BYTES_MIN = 2 << 10,
	WINDOW_BYTES_FIRST = 12 << 10, /* about TCP's initial window */
	WINDOW_BYTES_MAX = 2 << 20,    /* keeps the part count below libzmq's high-water mark */
	PARTS_PER_WINDOW = 8,
	ACKS_PER_WINDOW = 4,
	USELESS_MAX = 1000, /* limit on redundant parts and acks; a heartbeat causes about one */
	MESSAGE_BYTES_MAX = 2 * DMONITOR_FRAME_BYTES
};

/* The delay that our parts may cause by queueing in the network. Heartbeats wait behind them, so it
 * is under half of the shortest lease. It is over 40 ms, because a proxy with Nagle's algorithm can
 * hold an acknowledgement for that long, which must not look like congestion. */
#define QUEUEING_NS (80 * MS)
/* The measured rate is discarded after the sender is idle for this long plus two round trips. */
#define IDLE_NS (200 * MS)

static const unsigned char delimiter[] = { 1, 0 };

/* The number of connections in this process that have a long message queued. They may share one
 * network link, so WINDOW_BYTES_FIRST is divided among them. */
static atomic_uint senders;

/* ----- Messages ----- */

size_t dmonitor_message_bytes(const char *text, const struct dmonitor_variable *variables)
{
	size_t size_bytes = sizeof(delimiter) + ZMTP_HEAD_BYTES + strlen(text);

	for (const struct dmonitor_variable *at = dmonitor_variable_set(variables); at != NULL;
	     at = dmonitor_variable_set(at->next))
		size_bytes += ZMTP_HEAD_BYTES + at->size_bytes;
	return size_bytes;
}

static void put_frame(struct dmonitor_bytes *to, const void *bytes, size_t size_bytes, bool more)
{
	unsigned char head[ZMTP_HEAD_BYTES];

	dmonitor_bytes_put(to, head, zmtp_write_head(head, size_bytes, more));
	dmonitor_bytes_put(to, bytes, size_bytes);
}

void dmonitor_message_put(struct dmonitor_bytes *to, const char *text,
                          const struct dmonitor_variable *variables)
{
	const struct dmonitor_variable *value = dmonitor_variable_set(variables);

	put_frame(to, text, strlen(text), value != NULL);
	while (value != NULL) {
		const struct dmonitor_variable *next = dmonitor_variable_set(value->next);

		put_frame(to, value->bytes, value->size_bytes, next != NULL);
		value = next;
	}
}

size_t dmonitor_message_first_bytes(const struct dmonitor_bytes *bytes, size_t frame_bytes_max)
{
	struct zmtp_piece piece = { .more = true };
	size_t at = bytes->at;

	for (; piece.more && at < bytes->end; at += piece.length) {
		piece = zmtp_cut(bytes->bytes + at, bytes->end - at, true, frame_bytes_max);
		if (piece.kind != ZMTP_FRAME)
			return 0;
	}
	return piece.more ? 0 : at - bytes->at;
}

void dmonitor_parts_fini(struct dmonitor_parts *parts)
{
	if (parts->sender.messages > 0)
		senders--;
	dmonitor_bytes_forget(&parts->sender.queue);
	dmonitor_bytes_forget(&parts->receiver.message);
	*parts = (struct dmonitor_parts){ .enabled = false };
}

void dmonitor_parts_tidy(struct dmonitor_parts *parts)
{
	if (parts->sender.messages == 0 && parts->sender.queue.room > 0)
		dmonitor_bytes_forget(&parts->sender.queue);
	if (!parts->receiver.incomplete && parts->receiver.message.room > 0)
		dmonitor_bytes_forget(&parts->receiver.message);
}

bool dmonitor_parts_offered(struct dmonitor_frame envelope)
{
	const size_t offer_bytes = sizeof(DMONITOR_PARTS_OFFER) - 1;

	return envelope.size_bytes > offer_bytes &&
	       memcmp((const char *)envelope.bytes + envelope.size_bytes - offer_bytes,
	              DMONITOR_PARTS_OFFER, offer_bytes) == 0;
}

bool dmonitor_parts_offer(const char *text, char *to, size_t room_bytes)
{
	const size_t length = strlen(text);

	if (length + sizeof(DMONITOR_PARTS_OFFER) > room_bytes)
		return false;
	memcpy(mempcpy(to, text, length - 1), DMONITOR_PARTS_OFFER, sizeof(DMONITOR_PARTS_OFFER));
	return true;
}

/* ----- Sending ----- */

bool dmonitor_parts_needed(const struct dmonitor_parts *parts, size_t size_bytes)
{
	return parts->sender.messages > 0 || (parts->enabled && size_bytes > WHOLE_BYTES);
}

bool dmonitor_parts_bypass(struct dmonitor_parts *parts, size_t size_bytes, int64_t now_ns)
{
	struct dmonitor_parts_sender *sender = &parts->sender;

	/* Discard an old rate. Messages are then split again, which measures the rate afresh. */
	if (sender->fast_bytes > 0 && now_ns - sender->round_ns > IDLE_NS + 2 * sender->base_ns &&
	    sender->messages == 0) {
		sender->fast_bytes = 0;
		sender->round = sender->sent;
		sender->round_ns = now_ns;
		sender->probe = 0;
	}
	if (sender->messages > 0 || size_bytes > WHOLE_MS * sender->fast_bytes)
		return false;
	sender->sent_ns = now_ns;
	return true;
}

bool dmonitor_parts_may_overtake(const struct dmonitor_request *request,
                                 const struct dmonitor_reply *reply)
{
	return request != NULL && request->action == DMONITOR_ACTION_BEAT &&
	       (reply->status == DMONITOR_STATUS_ALIVE || reply->status == DMONITOR_STATUS_RECALL ||
	        reply->code == DMONITOR_CODE_SESSION_LOST);
}

static void restart(struct dmonitor_parts_sender *sender, unsigned sharers, int64_t now_ns)
{
	sender->window_bytes = MAX(WINDOW_BYTES_FIRST / sharers, WINDOW_BYTES_MIN);
	sender->fast_bytes = 0;
	sender->resumed = sender->round = sender->sent;
	sender->resumed_ns = sender->round_ns = now_ns;
	sender->probe = 0;
	if (sender->asked <= sender->acked)
		sender->assumed = sender->asked = sender->sent;
}

bool dmonitor_parts_queue(struct dmonitor_parts *parts, const char *text,
                          const struct dmonitor_variable *variables, int64_t now_ns)
{
	struct dmonitor_parts_sender *sender = &parts->sender;

	if (!dmonitor_bytes_make_room(&sender->queue, dmonitor_message_bytes(text, variables)))
		return false;
	if (sender->messages++ == 0) {
		const unsigned sharers = ++senders;

		if (sender->sent == 0 || now_ns - sender->sent_ns > IDLE_NS + 2 * sender->base_ns)
			restart(sender, sharers, now_ns);
	}
	dmonitor_bytes_put(&sender->queue, delimiter, sizeof(delimiter));
	dmonitor_message_put(&sender->queue, text, variables);
	return true;
}

static void write_part(struct dmonitor_part *part, const struct dmonitor_parts_sender *sender,
                       size_t size_bytes, bool last, bool asks)
{
	snprintf(part->text, sizeof(part->text), "%s %" PRIu64 "%s", last ? "LAST" : "PART",
	         sender->sent, asks ? " ACK" : "");
	part->body = (struct dmonitor_variable){ .bytes = sender->queue.bytes + sender->queue.at,
		                                 .size_bytes = size_bytes };
	part->values = &part->body;
}

void dmonitor_parts_mark(const struct dmonitor_parts *parts, struct dmonitor_part *part)
{
	write_part(part, &parts->sender, 0, false, true);
}

static void cut_part(struct dmonitor_parts_sender *sender, int64_t now_ns,
                     struct dmonitor_part *part)
{
	size_t size_bytes = sender->window_bytes / PARTS_PER_WINDOW;
	bool asks;

	if (sender->left_bytes == 0)
		sender->left_bytes = dmonitor_message_first_bytes(&sender->queue, SIZE_MAX);
	size_bytes = MAX(size_bytes, PART_BYTES_MIN);
	size_bytes = MIN(size_bytes, MAX(sender->fast_bytes, PART_BYTES_MAX));
	size_bytes = MIN(size_bytes, FAST_PART_BYTES_MAX);
	size_bytes = MIN(size_bytes, sender->left_bytes);
	asks = sender->sent + size_bytes - sender->asked >= sender->window_bytes / ACKS_PER_WINDOW;
	write_part(part, sender, size_bytes, size_bytes == sender->left_bytes, asks);
	sender->queue.at += size_bytes;
	sender->left_bytes -= size_bytes;
	if (sender->left_bytes == 0 && --sender->messages == 0)
		senders--;
	sender->sent += size_bytes;
	sender->sent_ns = now_ns;
	if (asks)
		sender->asked = sender->sent;
	if (asks && sender->probe == 0) {
		sender->probe = sender->sent;
		sender->probe_ns = now_ns;
	}
}

bool dmonitor_parts_next(struct dmonitor_parts *parts, int64_t now_ns, struct dmonitor_part *part)
{
	struct dmonitor_parts_sender *sender = &parts->sender;
	const uint64_t arrived = MAX(sender->acked, sender->assumed);

	if (parts->receiver.ack_due) {
		parts->receiver.ack_due = false;
		snprintf(part->text, sizeof(part->text), "GOT %" PRIu64, parts->receiver.received);
		part->values = NULL;
		return true;
	}
	if (sender->messages == 0)
		return false;
	if (sender->sent - arrived < sender->window_bytes) {
		cut_part(sender, now_ns, part);
		return true;
	}
	if (sender->asked > arrived)
		return false;
	/* The window is full, and only an ack can reopen it, but we have not requested one. This
	 * can happen after the window shrinks. Send an empty part that requests an ack. */
	sender->asked = sender->sent;
	dmonitor_parts_mark(parts, part);
	return true;
}

void dmonitor_parts_release(struct dmonitor_parts *parts)
{
	parts->sender.window_bytes = SIZE_MAX;
}

/* Use the average since the last idle period, because acks that arrive together inflate a round. */
static size_t early_fast_bytes(const struct dmonitor_parts_sender *sender, int64_t now_ns)
{
	const int64_t elapsed_ms = (now_ns - sender->resumed_ns) / MS + 1;

	return MIN((sender->acked - sender->resumed) / (uint64_t)elapsed_ms,
	           FAST_PART_BYTES_MAX / WHOLE_MS);
}

/* Resize the window (the limit on unacknowledged bytes) once per round trip. Time beyond the
 * shortest round trip, base_ns, is queueing delay. Grow the window while that delay is within
 * QUEUEING_NS, and shrink it otherwise. */
static void adjust_window(struct dmonitor_parts_sender *sender, bool is_local, int64_t now_ns)
{
	const int64_t rtt_ns = MAX(now_ns - sender->probe_ns, 1);
	const double window = (double)sender->window_bytes;
	const double rate =
	    (double)(sender->acked - sender->round) / (double)MAX(now_ns - sender->round_ns, 1);
	double wanted = window;

	if (sender->base_ns == 0 || rtt_ns < sender->base_ns)
		sender->base_ns = rtt_ns;
	const int64_t queued_ns = rtt_ns - sender->base_ns;
	const double allowed_ns = (double)(sender->base_ns + QUEUEING_NS);

	if (queued_ns <= QUEUEING_NS) {
		wanted = rate * allowed_ns * (queued_ns < QUEUEING_NS / 4 ? 4 : 1);
		wanted = MIN(MAX(wanted, window), 2 * window);
	} else if (sender->messages > 0) { /* shrink, unless idleness may have delayed the ack */
		wanted = window * allowed_ns / (double)rtt_ns;
		/* The smallest window cannot cause this delay, so the network itself got slower. */
		if (sender->window_bytes == WINDOW_BYTES_MIN)
			sender->base_ns += queued_ns / 4;
	}
	sender->window_bytes = (size_t)MIN(MAX(wanted, WINDOW_BYTES_MIN), WINDOW_BYTES_MAX);
	if (sender->acked >= sender->resumed + SUSTAINED_BYTES)
		sender->fast_bytes = (size_t)MIN(rate * (double)MS, WINDOW_BYTES_MAX);
	else if (is_local && sender->acked >= sender->resumed + LOCAL_SUSTAINED_BYTES)
		sender->fast_bytes = early_fast_bytes(sender, now_ns);
	sender->probe = 0;
	sender->round = sender->acked;
	sender->round_ns = now_ns;
}

/* Count a part or acknowledgement that carried nothing new. Too many break the connection. */
static enum dmonitor_parts_result useless(struct dmonitor_parts *parts)
{
	return ++parts->useless > USELESS_MAX ? PARTS_BROKEN : PARTS_TAKEN;
}

static enum dmonitor_parts_result take_ack(struct dmonitor_parts *parts, uint64_t offset,
                                           int64_t now_ns)
{
	struct dmonitor_parts_sender *sender = &parts->sender;

	if (offset > sender->sent)
		return PARTS_BROKEN;
	if (offset <= sender->acked)
		return useless(parts);
	sender->acked = offset;
	parts->progress_ns = now_ns;
	if (sender->probe != 0 && offset >= sender->probe)
		adjust_window(sender, parts->is_local, now_ns);
	return PARTS_TAKEN;
}

/* ----- Receiving ----- */

static enum dmonitor_parts_result take_part(struct dmonitor_parts *parts,
                                            struct dmonitor_frame body, bool last, int64_t now_ns)
{
	struct dmonitor_parts_receiver *receiver = &parts->receiver;
	struct dmonitor_bytes *message = &receiver->message;
	bool slow;

	if (!receiver->incomplete) {
		message->end = 0;
		receiver->overflow = false;
		receiver->noted_ns = now_ns;
	}
	receiver->incomplete = !last;
	receiver->marked = body.size_bytes == 0;
	if (body.size_bytes == 0)
		return last ? PARTS_BROKEN : useless(parts);
	if (message->end + body.size_bytes > MESSAGE_BYTES_MAX)
		return PARTS_BROKEN;
	receiver->overflow =
	    receiver->overflow || !dmonitor_bytes_make_room(message, body.size_bytes);
	if (!receiver->overflow)
		dmonitor_bytes_put(message, body.bytes, body.size_bytes);
	receiver->received += body.size_bytes;
	parts->progress_ns = now_ns;
	slow = now_ns - receiver->noted_ns >= PARTS_SLOW_NS;
	if (slow) {
		receiver->noted_ns = now_ns;
		receiver->ack_due = true;
	}
	if (!last)
		return slow ? PARTS_SLOW : PARTS_TAKEN;
	if (receiver->overflow)
		return PARTS_NO_MEMORY;
	return dmonitor_message_first_bytes(message, DMONITOR_FRAME_BYTES) == message->end
	           ? PARTS_COMPLETE
	           : PARTS_BROKEN;
}

/* Remove the prefix ${word} from ${text}, and return whether it was there. */
static bool skip(struct dmonitor_frame *text, const char *word)
{
	const size_t length = strlen(word);

	if (text->size_bytes < length || memcmp(text->bytes, word, length) != 0)
		return false;
	*text = (struct dmonitor_frame){ (const char *)text->bytes + length,
		                         text->size_bytes - length };
	return true;
}

static bool read_offset(struct dmonitor_frame *text, uint64_t *offset)
{
	enum { DIGITS_MAX = 19 };
	const char *digits = text->bytes;
	size_t count = 0;

	for (*offset = 0; count < MIN(text->size_bytes, DIGITS_MAX); count++) {
		if (digits[count] < '0' || digits[count] > '9')
			break;
		*offset = *offset * 10 + (uint64_t)(digits[count] - '0');
	}
	*text = (struct dmonitor_frame){ digits + count, text->size_bytes - count };
	return count > 0;
}

enum dmonitor_parts_result dmonitor_parts_take(struct dmonitor_parts *parts,
                                               struct dmonitor_frame envelope,
                                               const struct dmonitor_frame *values, size_t count,
                                               int64_t now_ns)
{
	uint64_t offset;

	if (skip(&envelope, "GOT "))
		return read_offset(&envelope, &offset) && envelope.size_bytes == 0 && count == 0
		           ? take_ack(parts, offset, now_ns)
		           : PARTS_BROKEN;
	const bool last = skip(&envelope, "LAST ");

	if (!last && !skip(&envelope, "PART "))
		return PARTS_OTHER;
	if (!read_offset(&envelope, &offset))
		return PARTS_BROKEN;
	parts->receiver.ack_due |= skip(&envelope, " ACK");
	if (envelope.size_bytes > 0 || count != 1 || offset > parts->receiver.received)
		return PARTS_BROKEN;
	return offset < parts->receiver.received ? useless(parts) /* a duplicate */
	                                         : take_part(parts, values[0], last, now_ns);
}
