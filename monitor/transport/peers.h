/*
 * peers.h: the server's connections: how they come, take turns, are held up, and go. For
 * transport.c and peers.c, which share what is in the transport.
 */
#ifndef DMONITOR_PEERS_H
#define DMONITOR_PEERS_H

#include <uthash.h>

#include "monitor/base/spin.h"
#include "monitor/keys/keys.h"
#include "monitor/wire/socket_address.h"
#include "intake.h"
#include "stream.h"
#include "transport.h"

enum source_kind { SOURCE_SIGNALS, SOURCE_LISTENER, SOURCE_PEER, SOURCE_ZEROMQ };

/* What epoll tells of. */
struct source {
	enum source_kind kind;
	int descriptor;
};

struct peer {
	struct source source;
	UT_hash_handle hh; /* by number */
	uint64_t number;
	bool local;
	bool resumes;  /* its HELLO had an address, so its session outlives the connection */
	bool polls;    /* it has carried a request of a polling client */
	bool readable; /* epoll has said so */
	bool unsent;   /* it has answers to be written */
	bool blocked;  /* its socket takes no more for now */
	bool writable; /* epoll has reported that the blocked socket has room again */
	bool put_off;  /* what it says makes no sense, or no end */
	bool gone;     /* it is to be told, or has been */
	enum dmonitor_close cause; /* of its end, once it is gone */
	int64_t until_ns;          /* held up, or let go, until then; 0: neither */
	int64_t looked_ns;         /* when its backlog was last examined */
	int64_t incomplete_ns;     /* since then it has an incomplete message; 0: it has none */
	size_t incomplete_bytes;   /* the size of that message at that time */
	struct peer **queue;       /* the transport's turns or later; NULL: it has no turn */
	struct peer *prev, *next;  /* among those that wait for their turn, or have gone */
	struct peer *prev_unsent, *next_unsent;
	struct stream stream;
	struct gate_entry gate;
	struct budget heavy;
	char key[KEY_TEXT_BYTES]; /* by which it was let in; "": it needed none */
	uint64_t fingerprint;     /* see struct tls_identity; 0 without TLS */
	char address[DMONITOR_PEER_NAME_BYTES];
};

struct dmonitor_transport {
	int epoll;
	int spare; /* a descriptor to be given up where there are no others */
	struct source signals;
	struct listener *listeners;
	struct zeromq *zeromq;   /* NULL: nobody comes over it */
	const struct keys *keys; /* NULL: none are wanted */
	struct budget accepting;
	int64_t credit_ns, credit_end_ns; /* CPU time beyond that budget, and when it expires */
	bool resting;                     /* no connection is accepted for a while */
	bool unthrottled, suspended;
	struct gate gate;
	struct intake intake;
	struct peer *peers;
	struct peer *turns;   /* the next first */
	struct peer *later;   /* who has one when nobody else has */
	struct peer *gone;    /* to be told */
	struct peer *leaving; /* told, and still to be closed */
	struct peer *unsent;  /* FIFO, so that a grant leaves before the confirmation of the exit */
	struct peer *served;  /* whose message came last */
	size_t held_up;
	bool expiring;            /* some peer may have an expires_ns or an incomplete_ns */
	size_t kept_bytes;        /* of all peers, and no whole message */
	size_t left_in_round;     /* turns */
	size_t messages_in_row;   /* since time was told to pass */
	size_t messages_unlooked; /* since epoll was asked */
	size_t batch_arrivals;    /* served since replies were last sent */
	bool batch_full;          /* the replies must be sent at the end of this round */
	struct dmonitor_spin spin;
	uint64_t last_number;
	int64_t look_ns;
	bool stopped, hung_up;
	void (*before_sending)(void *context, bool sending); /* NULL: nothing is to be done */
	void *before_context;
	struct dmonitor_frame values[DMONITOR_FRAMES];
};

/* Have epoll watch ${source}: 0 or an errno value. */
int peers_watch(struct dmonitor_transport *transport, struct source *source, int operation,
                uint32_t events);

/* Those who have something to be read take turns. */
void peers_wait_for_turn(struct dmonitor_transport *transport, struct peer *peer);
void peers_leave_turns(struct dmonitor_transport *transport, struct peer *peer);
/* Nobody has one: give one to who was put behind the others. */
void peers_turn_to_floods(struct dmonitor_transport *transport);

/* ${peer} has something to be written; commit the journal and write for all peers. */
void peers_note_unsent(struct dmonitor_transport *transport, struct peer *peer);
void peers_flush_all(struct dmonitor_transport *transport);

/* An end has three steps: nothing more is served, and that is to be told; it was told, and the
 * other end is; both are done. */
void peers_let_go(struct dmonitor_transport *transport, struct peer *peer);
void peers_say_farewell(struct dmonitor_transport *transport, struct peer *peer);
void peers_hear_out(struct dmonitor_transport *transport, struct peer *peer);
void peers_close(struct dmonitor_transport *transport, struct peer *peer);

/* A connection has come, as in stream_open(): NULL: out of memory. */
struct peer *peers_add(struct dmonitor_transport *transport, int descriptor,
                       struct zeromq_link *zeromq, struct dmonitor_tls_context *tls,
                       int64_t now_ns);

/* Check the certificate of the TLS client ${peer}, and note its key. False: the peer must go. */
bool peers_identify(struct dmonitor_transport *transport, struct peer *peer);

/* Read no more of ${peer} for a while, if it floods. Go on with it. */
void peers_hold_up(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns);
void peers_go_on(struct dmonitor_transport *transport, struct peer *peer);

/* Let ${peer} go, whose words make no sense, or no end: after a while, as it would just come again.
 */
void peers_put_off(struct dmonitor_transport *transport, struct peer *peer);

/* ${peer} has an incomplete message, which must keep growing. */
void peers_note_incomplete(struct dmonitor_transport *transport, struct peer *peer);

/* Look at who may have to go, or to go on. */
void peers_look(struct dmonitor_transport *transport, int64_t now_ns);

/* Whether more is kept of ${peer} than may be, which is logged; see that not too much is of all
 * together. */
bool peers_keeps_too_much(const struct dmonitor_transport *transport, const struct peer *peer);
void peers_look_at_kept(struct dmonitor_transport *transport);

#endif
