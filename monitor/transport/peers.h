/* peers.h: the server's connections (peers): their scheduling, flood control and closing. Only for
 * the files of this directory, which share struct dmonitor_transport. */
#ifndef DMONITOR_PEERS_H
#define DMONITOR_PEERS_H

#include <uthash.h>

#include "monitor/base/spin.h"
#include "monitor/keys/keys.h"
#include "monitor/wire/socket_address.h"
#include "admission.h"
#include "intake.h"
#include "stream.h"
#include "transport.h"

enum source_kind { SOURCE_SIGNALS, SOURCE_LISTENER, SOURCE_PEER, SOURCE_ZEROMQ };

/* A descriptor that epoll watches. */
struct source {
	enum source_kind kind;
	int descriptor;
};

struct peer {
	struct source source;
	UT_hash_handle hh; /* in transport->peers, keyed by number */
	uint64_t number;
	bool local;
	bool resumes;  /* its session can survive a disconnect (its HELLO had an address) */
	bool polls;    /* it has carried a request of a polling client */
	bool readable; /* epoll has reported input */
	bool unsent;   /* it is in the transport's unsent list */
	bool blocked;  /* its socket's send buffer is full */
	bool writable; /* epoll has reported that the blocked socket has room again */
	bool put_off;  /* it has violated the protocol; see peers_put_off() */
	bool gone;     /* it is no longer served; see peers_let_go() */
	enum dmonitor_close cause;  /* how the connection ended; valid once gone is set */
	int64_t until_ns;           /* the end of its pause or linger time; 0: neither */
	int64_t backlog_checked_ns; /* when peers_hold_up() last checked it for flooding */
	int64_t incomplete_ns;      /* when its incomplete message was last measured; 0: none */
	size_t incomplete_bytes;    /* that message's size at incomplete_ns */
	struct peer **queue;        /* its list: &transport->turns, &transport->later or NULL */
	struct peer *prev, *next;   /* links in the transport's turns, later, gone or leaving */
	struct peer *prev_unsent, *next_unsent;
	struct stream stream;
	struct gate_entry gate;
	struct admission_result admission;
	struct budget heavy;
	char key[KEY_TEXT_BYTES]; /* the key that authenticated it; "": none was required */
	uint64_t fingerprint;     /* see struct tls_identity; 0 without TLS */
	char address[DMONITOR_PEER_NAME_BYTES];
};

struct dmonitor_transport {
	int epoll;
	int spare; /* a descriptor to free when the process has run out of them */
	struct source signals;
	struct listener *listeners;
	struct zeromq *zeromq;   /* NULL: no endpoint uses libzmq */
	const struct keys *keys; /* NULL: the server has no key file */
	struct budget accepting;
	int64_t credit_ns, credit_end_ns; /* extra CPU time for accepting, and its expiry */
	bool accepting_paused;            /* no connection is accepted for a while */
	bool unthrottled, suspended;
	bool keeps_silent; /* see dmonitor_transport_keep_silent() */
	struct admission admission;
	char refusal[ADMISSION_FAULT_BYTES];
	struct gate gate;
	struct intake intake;
	struct peer *peers;
	struct peer *turns;   /* FIFO of the peers that have input to serve */
	struct peer *later;   /* paused peers, which are served only if turns is empty */
	struct peer *gone;    /* peers whose close has not been reported to the server loop */
	struct peer *leaving; /* peers whose close is reported, but whose sockets linger */
	/* Peers with output, in FIFO order. When a client exits a monitor, the next owner's grant
	 * is thus sent before the reply to the exit. */
	struct peer *unsent;
	struct peer *served; /* the sender of the latest message */
	size_t paused_count;
	bool expiring;          /* some peer may have a timer for a PING or an incomplete message */
	size_t kept_bytes;      /* buffered input of all peers */
	size_t left_in_round;   /* peers still to be served in this round */
	size_t messages_in_row; /* messages served since timeouts were last processed */
	size_t messages_unlooked; /* messages served since the last epoll_wait() */
	size_t batch_arrivals;    /* messages served since replies were last sent */
	bool batch_full;          /* the replies must be sent at the end of this round */
	struct dmonitor_spin spin;
	uint64_t last_number;
	int64_t look_ns;
	bool stopped, hung_up;
	void (*before_sending)(void *context, bool sending); /* commits the journal, or NULL */
	void *before_context;
	struct dmonitor_frame values[DMONITOR_FRAMES];
};

/* Call epoll_ctl() for ${source}. Returns 0 or an errno value. */
int peers_watch(struct dmonitor_transport *transport, struct source *source, int operation,
                uint32_t events);

/* These two add ${peer} to, and remove it from, the round-robin queue of peers with input. */
void peers_wait_for_turn(struct dmonitor_transport *transport, struct peer *peer);
void peers_leave_turns(struct dmonitor_transport *transport, struct peer *peer);
/* If the round-robin queue is empty, move one paused peer into it. */
void peers_turn_to_floods(struct dmonitor_transport *transport);

/* The first marks ${peer} as having output. The second commits the journal and sends all output. */
void peers_note_unsent(struct dmonitor_transport *transport, struct peer *peer);
void peers_flush_all(struct dmonitor_transport *transport);

/* The steps of a close, in order: stop serving the peer and queue the report to the server loop;
 * shut down the sending side; discard late input; close the socket and free the peer. */
void peers_let_go(struct dmonitor_transport *transport, struct peer *peer);
void peers_say_farewell(struct dmonitor_transport *transport, struct peer *peer);
void peers_hear_out(struct dmonitor_transport *transport, struct peer *peer);
void peers_close(struct dmonitor_transport *transport, struct peer *peer);

/* Register an accepted connection. ${zeromq} and ${tls} may be NULL. NULL: out of memory. */
struct peer *peers_add(struct dmonitor_transport *transport, int descriptor,
                       struct zeromq_link *zeromq, struct dmonitor_tls_context *tls,
                       int64_t now_ns);

/* Check the certificate of the TLS client ${peer}, and store its key. False: disconnect it. */
bool peers_identify(struct dmonitor_transport *transport, struct peer *peer);

/* The first pauses reading from ${peer} if it is flooding the server. The second resumes it. */
void peers_hold_up(struct dmonitor_transport *transport, struct peer *peer, int64_t now_ns);
void peers_go_on(struct dmonitor_transport *transport, struct peer *peer);

/* Disconnect ${peer} for a protocol violation, after a delay that slows its reconnection. */
void peers_put_off(struct dmonitor_transport *transport, struct peer *peer);

/* Start the timer that disconnects ${peer} if its incomplete message grows too slowly. */
void peers_note_incomplete(struct dmonitor_transport *transport, struct peer *peer);

/* Check the timers of all connections, and set look_ns to the time of the next check. */
void peers_look(struct dmonitor_transport *transport, int64_t now_ns);

/* The first returns true, and logs it, if ${peer} has too much buffered input. The second
 * disconnects one peer if all peers together have too much. */
bool peers_keeps_too_much(const struct dmonitor_transport *transport, const struct peer *peer);
void peers_look_at_kept(struct dmonitor_transport *transport);

#endif
