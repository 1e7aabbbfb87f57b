/* parts.h: splits long messages into acknowledged pieces, called parts (docs/protocol.md, section
 * 1). The sender limits the bytes in transit to a window, so both ends see a message's progress,
 * and heartbeats do not have to wait for the whole message. */
#ifndef DMONITOR_PARTS_H
#define DMONITOR_PARTS_H

#include "bytes.h"
#include "wire.h"

/* A message whose JSON ends with this text announces that its sender can receive parts. */
#define DMONITOR_PARTS_OFFER ",\"parts\":true}"

/* The server sends this to report that more bytes of a long, unsplit message have arrived. */
#define DMONITOR_PARTS_MORE "MORE"

/* The receiver reports progress at this interval even if the sender does not ask. */
#define PARTS_SLOW_NS INT64_C(20000000)

enum {
	OFFER_BYTES = 2048,     /* limit on JSON text with DMONITOR_PARTS_OFFER added */
	FLUSH_BYTES = 32 << 10, /* a part this large is sent at once, while in the CPU cache */
	WHOLE_BYTES = 2048      /* a message up to this size needs no parts */
};

/* The sending state. An offset is a position in the stream of all bytes sent in parts. */
struct dmonitor_parts_sender {
	struct dmonitor_bytes queue; /* messages, as ZMTP frames */
	size_t messages;             /* the number of queued messages */
	size_t left_bytes;           /* unsent bytes of the first message; 0: not started */
	uint64_t sent, asked, acked; /* offsets: sent, last ack requested, acknowledged */
	uint64_t assumed;            /* bytes before this offset count as received without an ack */
	size_t window_bytes;         /* the limit on bytes in transit */
	int64_t sent_ns;             /* when the last part was sent */
	uint64_t probe; /* the ack of this offset gives the next round-trip time; 0: none */
	int64_t probe_ns;
	int64_t base_ns; /* the round-trip time without our own queueing delay; 0: unknown */
	uint64_t round;  /* the offset and time at which the current rate measurement began */
	int64_t round_ns;
	uint64_t resumed; /* the offset and time at which sending resumed after a pause */
	int64_t resumed_ns;
	size_t fast_bytes; /* sustained bytes per ms, as measured at round_ns; 0: unknown */
};

struct dmonitor_parts_receiver {
	struct dmonitor_bytes message;
	uint64_t received;
	bool incomplete;  /* more parts will follow */
	bool marked;      /* the last part was empty: the next message has skipped the queue */
	bool overflow;    /* there was no memory for this message */
	bool ack_due;     /* dmonitor_parts_next() returns an acknowledgement */
	int64_t noted_ns; /* when the message began, or PARTS_SLOW was last returned */
};

/* The state of one end of a connection. Initialise it to all zero. */
struct dmonitor_parts {
	bool enabled;        /* the other end accepts parts */
	bool is_local;       /* the other end is on this machine, with no proxy in between */
	int64_t progress_ns; /* when a part last arrived at either end; 0: never */
	unsigned useless;    /* redundant parts and acks since the last complete message */
	struct dmonitor_parts_sender sender;
	struct dmonitor_parts_receiver receiver;
};

/* An outgoing part or acknowledgement: a text frame, and at most one data frame. */
struct dmonitor_part {
	char text[48];
	const struct dmonitor_variable *values; /* NULL, or a pointer to body */
	struct dmonitor_variable body;
};

enum dmonitor_parts_result {
	PARTS_OTHER,     /* an ordinary message */
	PARTS_TAKEN,     /* a part or an acknowledgement */
	PARTS_SLOW,      /* a part of a slowly arriving message; at most every 20 ms */
	PARTS_COMPLETE,  /* receiver.message holds a well-formed message until the next call */
	PARTS_NO_MEMORY, /* a message has ended that could not be stored */
	PARTS_BROKEN     /* a part is missing or invalid: the connection must be closed */
};

/* An upper bound on the encoded size of a message with ${text} and the values of ${variables}. */
size_t dmonitor_message_bytes(const char *text, const struct dmonitor_variable *variables);
/* Append a message's frames, without the delimiter, to ${to}, which must have the space. */
void dmonitor_message_put(struct dmonitor_bytes *to, const char *text,
                          const struct dmonitor_variable *variables);
/* The size of the message at the start of ${bytes}; 0: it is incomplete or invalid. */
size_t dmonitor_message_first_bytes(const struct dmonitor_bytes *bytes, size_t frame_bytes_max);

void dmonitor_parts_fini(struct dmonitor_parts *parts);
void dmonitor_parts_tidy(struct dmonitor_parts *parts);

bool dmonitor_parts_offered(struct dmonitor_frame envelope);
/* Copy the JSON object ${text} to ${to}, adding DMONITOR_PARTS_OFFER. False: it does not fit. */
bool dmonitor_parts_offer(const char *text, char *to, size_t room_bytes);

/* Whether a message may need dmonitor_parts_queue(): it is long, or must follow a queued one. */
bool dmonitor_parts_needed(const struct dmonitor_parts *parts, size_t size_bytes);
/* Whether the link is fast enough to send a long message whole. If so, the caller must send it. */
bool dmonitor_parts_bypass(struct dmonitor_parts *parts, size_t size_bytes, int64_t now_ns);
/* Whether ${reply} is caused by a heartbeat, so that it need not wait for earlier replies. */
bool dmonitor_parts_may_overtake(const struct dmonitor_request *request,
                                 const struct dmonitor_reply *reply);
/* Queue a message to be sent in parts. Returns false if out of memory. */
bool dmonitor_parts_queue(struct dmonitor_parts *parts, const char *text,
                          const struct dmonitor_variable *variables, int64_t now_ns);
/* Get the next ${part} that may be sent, if any. It is valid until the next call for ${parts}. */
bool dmonitor_parts_next(struct dmonitor_parts *parts, int64_t now_ns, struct dmonitor_part *part);
/* Get an empty ${part}. Send it before a message that skips the queue, such as a heartbeat, so that
 * the receiver knows that the message is out of order. */
void dmonitor_parts_mark(const struct dmonitor_parts *parts, struct dmonitor_part *part);
/* Let the whole queue be sent without acknowledgements, because the connection is about to end. */
void dmonitor_parts_release(struct dmonitor_parts *parts);

/* Whether ${envelope} is not JSON, and so may be a part or an acknowledgement. If it is JSON, the
 * caller can skip dmonitor_parts_take() and the clock read that it needs. */
static inline bool dmonitor_parts_concern(struct dmonitor_frame envelope)
{
	return envelope.size_bytes > 0 && *(const char *)envelope.bytes != '{';
}

/* Process a received message with ${count} data frames, if it is a part or an acknowledgement. */
enum dmonitor_parts_result dmonitor_parts_take(struct dmonitor_parts *parts,
                                               struct dmonitor_frame envelope,
                                               const struct dmonitor_frame *values, size_t count,
                                               int64_t now_ns);

#endif
