/*
 * parts.h: one end of a connection that carries long messages in acknowledged parts, as section 1
 * of docs/protocol.md specifies. The sender keeps only a short stretch of a message in transit.
 * Both ends therefore see its progress, and heartbeats do not have to wait for all of it.
 */
#ifndef DMONITOR_PARTS_H
#define DMONITOR_PARTS_H

#include "bytes.h"
#include "wire.h"

/* An envelope that ends like this announces that its sender accepts parts. */
#define DMONITOR_PARTS_OFFER ",\"parts\":true}"

/* The server's notice that more bytes of a long, whole message have arrived. */
#define DMONITOR_PARTS_MORE "MORE"

/* The receiver reports progress at this interval even if the sender does not ask. */
#define PARTS_SLOW_NS INT64_C(20000000)

enum {
	OFFER_BYTES =
	    2048, /* space for an envelope with the offer; a longer one does not carry it */
	FLUSH_BYTES = 32 << 10, /* a part of this size is written at once, while it is cached */
	WHOLE_BYTES = 2048      /* a message up to this size needs no parts */
};

/* Offsets count the bytes of all parts in one direction. */
struct dmonitor_parts_sender {
	struct dmonitor_bytes queue; /* messages, as ZMTP frames */
	size_t messages;             /* the number of queued messages */
	size_t left_bytes;           /* unsent bytes of the first message; 0: not started */
	uint64_t sent, asked, acked; /* asked: where an acknowledgement was last requested */
	uint64_t assumed;            /* the receiver has had time to get everything before this */
	size_t window_bytes;         /* the limit on bytes in transit */
	int64_t sent_ns;             /* when the last part was sent */
	uint64_t probe;              /* the offset whose acknowledgement is timed; 0: none */
	int64_t probe_ns;
	int64_t base_ns; /* the round-trip time without our own queueing delay; 0: unknown */
	uint64_t round;  /* the offset and time at which the current rate measurement began */
	int64_t round_ns;
	uint64_t resumed;  /* the offset after the last pause */
	size_t fast_bytes; /* the sustained rate per millisecond until round_ns; 0: unknown */
};

struct dmonitor_parts_receiver {
	struct dmonitor_bytes message;
	uint64_t received;
	bool incomplete;  /* more parts will follow */
	bool marked;      /* the last part was empty, which announces an overtaking message */
	bool overflow;    /* there was no memory for this message */
	bool ack_due;     /* dmonitor_parts_next() returns an acknowledgement */
	int64_t noted_ns; /* when the message began, or PARTS_SLOW was last returned */
};

/* The state of one end of a connection. Initialise it to all zero. */
struct dmonitor_parts {
	bool enabled;        /* the other end accepts parts */
	int64_t progress_ns; /* when a part last arrived at either end; 0: never */
	unsigned useless;    /* counts redundant parts and acknowledgements since another message */
	struct dmonitor_parts_sender sender;
	struct dmonitor_parts_receiver receiver;
};

/* A part or an acknowledgement, to be sent like an envelope and its values. */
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

/* The maximum size of the frames of ${text} and the values of ${variables}, with a delimiter. */
size_t dmonitor_message_bytes(const char *text, const struct dmonitor_variable *variables);
/* Append a message's frames, without the delimiter, to ${to}, which must have the space. */
void dmonitor_message_put(struct dmonitor_bytes *to, const char *text,
                          const struct dmonitor_variable *variables);
/* The size of the message at the start of ${bytes}; 0: it is incomplete or invalid. */
size_t dmonitor_message_first_bytes(const struct dmonitor_bytes *bytes, size_t frame_bytes_max);

void dmonitor_parts_fini(struct dmonitor_parts *parts);
/* Free the buffers that are not in use. */
void dmonitor_parts_tidy(struct dmonitor_parts *parts);

/* Whether ${envelope} ends with DMONITOR_PARTS_OFFER. */
bool dmonitor_parts_offered(struct dmonitor_frame envelope);
/* Copy the JSON object ${text} to ${to}, and add the offer. False: ${room_bytes} are too few. */
bool dmonitor_parts_offer(const char *text, char *to, size_t room_bytes);

/* Whether a message of ${size_bytes} may have to be queued: it is long, or a long one is ahead. */
bool dmonitor_parts_needed(const struct dmonitor_parts *parts, size_t size_bytes);
/* Whether the link is fast enough to send a long message whole. If so, the caller must send it. */
bool dmonitor_parts_bypass(struct dmonitor_parts *parts, size_t size_bytes, int64_t now_ns);
/* Whether ${reply} is caused by a heartbeat, so that it need not wait for earlier replies. */
bool dmonitor_parts_may_overtake(const struct dmonitor_request *request,
                                 const struct dmonitor_reply *reply);
/* Queue a message. False: out of memory. */
bool dmonitor_parts_queue(struct dmonitor_parts *parts, const char *text,
                          const struct dmonitor_variable *variables, int64_t now_ns);
/* Get the next ${part} that may be sent, if any. It is valid until the next call for ${parts}. */
bool dmonitor_parts_next(struct dmonitor_parts *parts, int64_t now_ns, struct dmonitor_part *part);
/* Get the empty ${part} that must precede a message that overtakes the queue. */
void dmonitor_parts_mark(const struct dmonitor_parts *parts, struct dmonitor_part *part);
/* Let the whole queue be sent without acknowledgements, because the connection is about to end. */
void dmonitor_parts_release(struct dmonitor_parts *parts);

/* Whether dmonitor_parts_take() has to look at ${envelope}. This spares reading the clock. */
static inline bool dmonitor_parts_concern(struct dmonitor_frame envelope)
{
	return envelope.size_bytes > 0 && *(const char *)envelope.bytes != '{';
}

/* Handle a received message, which has ${count} ${values}. */
enum dmonitor_parts_result dmonitor_parts_take(struct dmonitor_parts *parts,
                                               struct dmonitor_frame envelope,
                                               const struct dmonitor_frame *values, size_t count,
                                               int64_t now_ns);

#endif
