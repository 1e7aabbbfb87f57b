/* virtual.h: the real client library and the real server core in one thread, in virtual time.
 *
 * A program that links these files gets them in place of clock.c, client_keeper.c, and the files
 * that use sockets below client_link.c and stream.c. Each client is a fiber (coroutine). Time jumps
 * from timer to timer, and only while the main program sleeps or calls virtual_step(). A process
 * has one simulation at a time, and aborts if that runs out of memory. */
#ifndef DMONITOR_VIRTUAL_H
#define DMONITOR_VIRTUAL_H

#include "monitor/client/client_link.h"
#include "monitor/core/core.h"
#include "monitor/dmonitor.h"
#include "fiber.h"
#include "virtual_timer.h"

/* Every valid endpoint leads to the simulated server. */
#define VIRTUAL_ENDPOINT "ipc://simulated"

enum virtual_direction { VIRTUAL_TO_SERVER, VIRTUAL_TO_CLIENT, VIRTUAL_DIRECTIONS };
enum virtual_packet_kind { VIRTUAL_MESSAGE, VIRTUAL_CONNECTED, VIRTUAL_CLOSED };

/* A network bottleneck that connections share, with an unlimited FIFO buffer in each direction. A
 * connection that uses one sends TCP-sized segments, and splits long messages (see parts.h). Any
 * other connection sends each message as one packet. */
struct virtual_path {
	int64_t bytes_per_second; /* in each direction; a change affects later segments */
	/* When the path is next free. Set a later time to simulate a stall. */
	int64_t busy_until_ns[VIRTUAL_DIRECTIONS];
	size_t sent_bytes[VIRTUAL_DIRECTIONS];
};

/* A process with one thread and at most one live session. */
struct virtual_client {
	struct fiber *fiber;
	struct virtual_timer wakeup;
	struct virtual_timer keeper; /* simulates the library's background thread */
	dmonitor_session *session;   /* the session that the keeper timer maintains */
	struct virtual_link *links;  /* the client's open connections, newest first */
	bool receiving;              /* the fiber waits for a message */
	bool crashed;
	int64_t busy_until_ns;     /* when the client will have sent its earlier messages */
	struct virtual_path *path; /* the bottleneck for new connections, or NULL */
	/* The simulation may set these members, and ${path}, to inject faults. */
	int64_t drift_ppm;
	int64_t slept_ns; /* time in system suspend, which only the boot clock counts */
	int64_t stopped_until_ns;
	int64_t refused_until_ns;
};

/* A connection. It stays allocated until virtual_end(). */
struct virtual_link {
	struct dmonitor_link base; /* first, because the library passes its address */
	struct virtual_link *next; /* the next connection of the same client */
	struct virtual_client *client;
	dmonitor_peer peer;
	bool accepted;    /* the server's end is open */
	bool connected;   /* the client has completed the handshake */
	bool announced;   /* a receive call has reported the handshake */
	bool ended;       /* the client knows that the connection is broken */
	bool closed;      /* the client has closed the connection */
	bool close_sent;  /* the close has been sent to the server */
	bool proxied;     /* the server sees an address other than the client's */
	bool black_holed; /* every message is lost */
	enum dmonitor_close cause;
	int64_t last_arrival_ns[VIRTUAL_DIRECTIONS];
	struct virtual_packet *inbox; /* packets that the client has not read */
	struct virtual_path *path;
	struct dmonitor_bytes partial; /* the reply received so far; used only if path is set */
	struct stream *stream;         /* the server's end, if path is set and that end is open */
};

/* The virtual time that each kind of work takes. All other work takes no time. */
struct virtual_costs {
	int64_t server_message_ns; /* per message received or sent */
	int64_t server_kib_ns;
	int64_t client_message_ns;
	int64_t commit_ns;
	int64_t commit_change_ns; /* for each object in a commit */
};

/* The simulated network and machines. Of the callbacks, only delay_ns is required. */
struct virtual_model {
	struct virtual_costs costs;
	/* Send frequent messages in a binary form, which saves real time and changes nothing else.
	 * Not with `copies`, or with clients that have a path. */
	bool binary;
	int64_t (*delay_ns)(const struct virtual_link *link, enum virtual_packet_kind kind);
	/* Returns how many copies of ${message} to deliver; 0 drops it. If ${link}->path is set,
	 * ${message} holds all ZMTP frames, and otherwise only the JSON text. */
	unsigned (*copies)(struct virtual_link *link, struct dmonitor_frame message);
	void (*opened)(struct virtual_link *link);
	void (*closing)(const struct virtual_link *link);
	/* Replaces dmonitor_core_step(), in order to check each step. */
	int (*step)(struct dmonitor_core *core, struct dmonitor_event *event,
	            struct dmonitor_outbox *outbox);
};

/* Start a simulation at the time 1 s. ${model} is not copied, so changes to it apply at once. */
void virtual_begin(const struct virtual_model *model);

/* Free the network, after the server has stopped and all clients and other timers are gone. */
void virtual_end(void);

/* ----- Clients ----- */

void virtual_client_start(struct virtual_client *client, fiber_body *body, void *argument,
                          int64_t start_ns);

/* Make the clocks of ${client} jump past every deadline, so that all its calls fail at once, and
 * run its body to the end. The body can free its memory, but sends nothing more. */
void virtual_client_unwind(struct virtual_client *client);

/* Discard ${client} wherever it is, as SIGKILL does. The server sees its connections close. */
void virtual_client_kill(struct virtual_client *client);

/* The running client, or NULL. */
struct virtual_client *virtual_client_self(void);

/* Suspend the running client until it is woken, or its clock reads ${due_ns}. */
void virtual_client_pause(int64_t due_ns);
void virtual_client_wake(struct virtual_client *client);

/* Let the running client finish sending, and then work for ${span_ns}. */
void virtual_client_work(int64_t span_ns);

/* Replace the round-trip time that the library has measured, after a change of the network. */
void virtual_client_set_rtt(struct virtual_client *client, int64_t rtt_ns);

int64_t virtual_client_boot_ns(const struct virtual_client *client);

/* ----- Connections ----- */

/* Return the connection of ${peer}, or NULL if the server's end is not open. */
struct virtual_link *virtual_link_of(dmonitor_peer peer);

/* Break ${link}. Each end notices that after a delay, and the server sees ${cause}. */
void virtual_link_cut(struct virtual_link *link, enum dmonitor_close cause);

/* ----- The server ----- */

/* Start the server with the START event ${start}. With ${journal}, replies wait for a commit. */
void virtual_server_start(struct dmonitor_core_options options, struct dmonitor_event *start,
                          bool journal);

/* Discard the server's state. It ignores its former connections, but does not cut them. */
void virtual_server_stop(void);

/* Suspend the server until ${until_ns}; 0 resumes it. */
void virtual_server_stall(int64_t until_ns);

/* Totals since the server started. */
struct virtual_usage {
	int64_t busy_ns, grants;
	int64_t commits_ns; /* the part of busy_ns that the journal took */
	int64_t spare_ns;   /* the part of commits_ns that more requests could have shared */
	double held_ns;     /* from the grants of monitors to their releases */
};

struct virtual_usage virtual_server_usage(void);

/* The server's counters, which the caller frees. Reading them takes no time. */
struct dmonitor_status_report *virtual_server_report(void);

#endif
