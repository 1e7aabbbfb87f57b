/* client_link.h: the interface between client_link.c and its transports, a plain socket and libzmq.
 * The functions for the users of a connection are declared in client.h. */
#ifndef DMONITOR_CLIENT_LINK_H
#define DMONITOR_CLIENT_LINK_H

#include <poll.h>

#include "monitor/base/clock.h"
#include "monitor/base/spin.h"
#include "monitor/wire/parts.h"
#include "client.h"

/* A transport. Each member implements the dmonitor_link_*() function of that name in client.h. */
struct dmonitor_way {
	int (*open)(struct dmonitor_address *where, struct dmonitor_link **link);
	void (*close)(struct dmonitor_link *link);
	int (*send)(struct dmonitor_link *link, const char *text,
	            const struct dmonitor_variable *variables);
	/* Write the output that send has buffered. NULL if the transport does not buffer. */
	void (*flush)(struct dmonitor_link *link);
	/* May also return EINPROGRESS: data has arrived, but not yet a complete reply. */
	int (*receive)(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
	               struct dmonitor_reply *reply);
	bool (*is_open)(const struct dmonitor_link *link);
	bool (*has_ended)(struct dmonitor_link *link);
	void (*address)(struct dmonitor_link *link, struct dmonitor_ends *ends);
	int (*event_fd)(const struct dmonitor_link *link, short *events);
	/* Read without blocking; true if receive() has work. NULL disables busy polling. */
	dmonitor_spin_poll *has_input;
};

extern const struct dmonitor_way dmonitor_way_plain;
extern const struct dmonitor_way dmonitor_way_zeromq;

/* The common state of a connection. It is the first member of each transport's structure. */
struct dmonitor_link {
	const struct dmonitor_way *way;
	struct dmonitor_address *unanswered; /* the endpoint, until its first reply; then NULL */
	bool has_sent;
	struct dmonitor_spin spin;
	struct dmonitor_parts parts;
	bool offered;                  /* we have offered to split long messages into parts */
	bool overtook;                 /* the last reply arrived between the fragments of another */
	bool broken;                   /* part of a message was lost; the link is unusable */
	struct dmonitor_frame *frames; /* space for dmonitor_link_decode_frames() */
	size_t frame_room;
	/* If set, each reply is appended here instead of being decoded: for each frame, its size as
	 * a size_t and then its bytes. */
	struct dmonitor_bytes *raw;
	bool answered; /* this side has answered the peer's TLS hello */
};

/* Decode a message, an ${envelope} and ${count} value frames, into ${reply}. Return 0, EPROTO,
 * ENOMEM, or EINPROGRESS if it is only a non-final part of a reply, or acknowledges our parts. */
int dmonitor_link_decode(struct dmonitor_link *link, struct dmonitor_frame envelope,
                         const struct dmonitor_frame *values, size_t count,
                         struct dmonitor_reply *reply);
/* Like dmonitor_link_decode(), for the ZMTP frames of one complete message. */
int dmonitor_link_decode_frames(struct dmonitor_link *link, const unsigned char *bytes,
                                size_t size_bytes, struct dmonitor_reply *reply);
/* Record that ${size_bytes} of an incomplete message have arrived. Return EINPROGRESS if the
 * message is large and fragmenting is enabled, so that timeouts are extended; otherwise EAGAIN. */
int dmonitor_link_note_incomplete(struct dmonitor_link *link, size_t size_bytes);

/* While a process is paused, a reply can sit in its socket until after the session has ended. So
 * before using a reply, check that the connection is open, unless it was checked this recently. */
#define DMONITOR_TRUSTED_NS (10 * DMONITOR_NS_PER_MS)

/* client_link_context.c: reserve room for one link in a ZeroMQ ${context}, and assign the link a
 * ${number} that is unique in this process. Return 0, ENOMEM, EMFILE or ENFILE. */
int dmonitor_context_acquire(void **context, uint64_t *number);
/* Release ${context} after closing the link's sockets. The last link terminates the context. */
void dmonitor_context_release(void *context);

enum { DMONITOR_POLL_FDS = 2 };

/* client_interrupt.c: like ppoll(2) until ${due_ns}, for at most DMONITOR_POLL_FDS descriptors.
 * With ${signals}, the eventfd of dmonitor_interrupt_on() also causes EINTR. */
int dmonitor_poll_until(struct pollfd *fds, unsigned count, int64_t due_ns,
                        const sigset_t *signals);

#endif
