/*
 * reference_internal.h: what the reference is made of. Everything stands in arrays in the order in
 * which it came, and is found by looking at each; nothing points at anything, places name their
 * client by number and their monitor by name. Queues differ: see reference_queue.h. For
 * reference*.c alone.
 */
#ifndef DMONITOR_REFERENCE_INTERNAL_H
#define DMONITOR_REFERENCE_INTERNAL_H

#include "reference.h"

#define REFERENCE_NS_PER_MS INT64_C(1000000)

enum reference_state {
	REFERENCE_OUT,
	REFERENCE_IN_LINE,
	REFERENCE_INSIDE,
	REFERENCE_WAITING,
	REFERENCE_AWAKENED
};

/* When something falls due. What does at the same instant happens in the order of the serials. */
struct reference_timer {
	int64_t due_ns; /* 0: never */
	uint64_t serial;
};

struct reference_client {
	uint64_t number; /* of all clients that ever came */
	char id[DMONITOR_ID_BYTES + 1];
	char label[DMONITOR_ID_BYTES + 1];
	char session[DMONITOR_SECRET_BYTES + 1]; /* empty: it polls */
	dmonitor_peer peer;                      /* 0: on probation */
	uint64_t attached;                       /* when it came to that peer, as a serial */
	int64_t attempt;                         /* of its HELLO there */
	uint64_t principal;         /* the key or certificate that created it; 0: none */
	enum dmonitor_release rule; /* by its last HELLO, before the server's options apply */
	bool absent;                /* disconnected, and kept until its lease expires */
	bool overtaken;             /* absent for so long that other clients go first */
	int64_t lease_ms;
	int64_t lease_end_ns;
	struct reference_timer life; /* looked at then: a lease may have been renewed meanwhile */
	int64_t last_seq;
	uint64_t last_digest;
	bool pending;                 /* the last request is to be answered */
	struct dmonitor_reply answer; /* to the last request; status NONE: there is none */
	int64_t failed_seq;           /* a refused `reply: false` not yet told again; 0: none */
	enum dmonitor_code failed_code;
	uint64_t try_ticket; /* of its latest try-lock on its current connection; 0: none */
	bool receipts;       /* as in its last HELLO */
	struct reference_handle *awaits; /* the handle of its pending PUT, TAKE or JOIN */
	struct reference_timer deadline; /* of that request */
};

/* A client at a monitor. */
struct reference_place {
	uint64_t client;
	char monitor[DMONITOR_NAME_BYTES + 1];
	enum reference_state state;
	uint64_t ticket;
	bool waited; /* there was a WAIT since the last ENTER, on condition */
	char condition[DMONITOR_NAME_BYTES + 1];
	bool timed_out;
	bool cancelled;
	bool by_signal;   /* awakened by SIGNAL, which is not yet used */
	bool has_turn;    /* to be awakened in turn, or awakened so */
	bool tells_woken; /* its WAIT carried signals, which awakened so many */
	int64_t woken;
	struct reference_timer deadline;
	uint64_t token;
	uint64_t tokens; /* of a loan; 0: it is none */
	bool recalled;   /* its client knows that others want the monitor */
	bool abandoned;
	bool lend;            /* its ENTER or WAIT asked for a loan */
	bool tries;           /* it stands in line until it is known whether a loan is in use */
	bool wants_variables; /* its ENTER or WAIT did, since so and so */
	uint64_t variables_since;
	int64_t since_ns;
	enum dmonitor_status outcome; /* OUT: how the last ENTER of a polling client ended */
	bool reported;                /* the client has been sent that outcome */
};

struct reference_monitor {
	char name[DMONITOR_NAME_BYTES + 1];
	bool owes_abandoned;
	bool is_remnant;        /* nothing but owes_abandoned keeps it, */
	uint64_t remnant_since; /* since this token */
	uint64_t forgotten;     /* what was unset by this token, or before, may be unknown */
	uint64_t spare_version; /* of the latest deletion that became spare */
};

/* A variable of a monitor, or that there is none any more. */
struct reference_variable {
	char monitor[DMONITOR_NAME_BYTES + 1];
	char name[DMONITOR_NAME_BYTES + 1];
	uint64_t version; /* the token by which it was written */
	uint64_t spare;   /* the order in which deletions became spare; 0: this is not one */
	bool unset;
	void *bytes;
	size_t size_bytes;
};

/* Variables, and the bytes of their names and values. */
struct reference_sum {
	int64_t count;
	int64_t bytes;
};

/* A message that waits for the end of the one whose id it uses. */
struct reference_held {
	struct dmonitor_event event;
	struct dmonitor_request request; /* its strings are copies, in texts; its changes too */
	char *texts;
	struct reference_timer timer;
};

struct dmonitor_reference {
	struct dmonitor_core_options options;
	struct dmonitor_reference_counts counts;
	char server[DMONITOR_ID_BYTES + 1];
	int64_t start_ns;
	int64_t now_ns;
	int64_t grace_ns;   /* the end of the last GRACE event's period */
	int64_t stalled_ns; /* when the server went on last; 0: it has not stood still */
	int64_t shift_ns;   /* the sum of the clock's jumps at server starts, without downtime_ns */
	struct reference_timer holdoff; /* nothing is granted or delivered while it is set */
	uint64_t token;
	uint64_t first_token;
	uint64_t token_before; /* the step: the highest ever given */
	uint64_t ticket;
	uint64_t serial;
	uint64_t clients_ever;
	bool out_of_memory;
	bool allows_rewording;
	int64_t limit; /* noted last, and what it limits */
	const char *limit_of;

	struct reference_client *clients;
	size_t client_count, client_room;
	struct reference_place *places;
	size_t place_count, place_room;
	struct reference_monitor *monitors;
	size_t monitor_count, monitor_room;
	struct reference_variable *variables;
	size_t variable_count, variable_room;
	uint64_t last_spare;
	struct reference_held *held;
	size_t held_count, held_room;
	struct reference_queue *queues;

	/* What STATUS tells. */
	uint64_t received[DMONITOR_ACTION_COUNT];
	uint64_t sent[DMONITOR_STATUS_COUNT];
	uint64_t errors[DMONITOR_CODE_COUNT];
	uint64_t ignored;
	uint64_t loans;
	uint64_t recalls;
	uint64_t earlier_grants; /* of the servers before this one */

	/* The step that is expected: what is to be said, and what it is about. */
	struct dmonitor_outbox expected;
	struct dmonitor_effect *effects;
	size_t effect_count, effect_room;
	enum dmonitor_event_kind kind;
	enum dmonitor_action action;
	char ended[DMONITOR_ID_BYTES + 1]; /* a client that ended in it */
	char sentence[1024];
	char who[300]; /* the client that the sentence names */
};

/* reference.c: storage. */
bool reference_grow(struct dmonitor_reference *reference, void **array, size_t count, size_t *room,
                    size_t item_bytes);
void reference_timer_set(struct dmonitor_reference *reference, struct reference_timer *timer,
                         int64_t due_ns);
int64_t reference_later(const struct dmonitor_reference *reference, int64_t span_ms);

void reference_effect(struct dmonitor_reference *reference, enum dmonitor_effect_kind kind,
                      const struct reference_place *place, const char *condition);

/* reference_monitor.c: the line, the conditions, the hand-over. Pointers into the arrays are good
 * until something comes or goes. */
struct reference_monitor *reference_monitor(struct dmonitor_reference *reference, const char *name);
struct reference_place *reference_place(struct dmonitor_reference *reference, uint64_t client,
                                        const char *name);
struct reference_place *reference_owner(struct dmonitor_reference *reference, const char *name);
/* The first client in the entry queue of ${name}, or the first waiter on ${condition}: by ticket,
 * with overtaken clients last. */
struct reference_place *reference_first_of(struct dmonitor_reference *reference, const char *name,
                                           const char *condition);
/* Grant a free monitor to the first queued client, unless that client is absent. */
void reference_hand_over(struct dmonitor_reference *reference, const char *name);
/* The client of the waiting ${place} has just become overtaken. */
void reference_overtake(struct dmonitor_reference *reference, struct reference_place *place);
enum dmonitor_status reference_enter(struct dmonitor_reference *reference, uint64_t client,
                                     const struct dmonitor_request *request);
void reference_release(struct dmonitor_reference *reference, uint64_t client, const char *name,
                       enum dmonitor_effect_kind how);
void reference_wait(struct dmonitor_reference *reference, uint64_t client,
                    const struct dmonitor_request *request, const struct dmonitor_reply *riders);
int64_t reference_signal(struct dmonitor_reference *reference, const char *name,
                         const char *condition, bool all);
/* Those who wait on ${names}, and nobody else, have a turn. */
void reference_give_turns(struct dmonitor_reference *reference, const char *name,
                          const struct dmonitor_names *names);
void reference_give_up(struct dmonitor_reference *reference, struct reference_place *place,
                       enum dmonitor_status outcome);
/* reference_hold.c: who is inside may stay for as long as the server allows, from the grant, or
 * from when the server went on; and who has a loan from when others want it. */
void reference_hold_begins(struct dmonitor_reference *reference, struct reference_place *place);
void reference_hold_wanted(struct dmonitor_reference *reference, const char *name);
void reference_hold_over(struct dmonitor_reference *reference, struct reference_place *place);

/* The queued ENTER or the WAIT of ${place} times out, or is cancelled. */
void reference_end_early(struct dmonitor_reference *reference, struct reference_place *place,
                         enum dmonitor_status outcome);
/* Remove ${client} from the monitor ${name}, or from all monitors if ${name} is NULL. */
void reference_leave(struct dmonitor_reference *reference, uint64_t client, const char *name,
                     bool died);

/* reference_limits.c */
/* Which limit stands against something, for the refusal to tell. */
void reference_note_limit(struct dmonitor_reference *reference, int64_t limit, const char *of);
bool reference_at_limit(struct dmonitor_reference *reference, uint64_t client, const char *name);
bool reference_condition_at_limit(struct dmonitor_reference *reference, const char *name,
                                  const char *condition);
void reference_drop_monitor(struct dmonitor_reference *reference,
                            struct reference_monitor *monitor);
/* Discard the oldest ones before ${client} enters ${name}. */
void reference_forget_oldest(struct dmonitor_reference *reference, uint64_t client,
                             const char *name);

/* reference_lending.c: loans. */
/* The number of clients in the entry queue of ${name}, or ${waiting} on its conditions. */
size_t reference_count(const struct dmonitor_reference *reference, const char *name, bool waiting);
/* ${place} owns by a new token: lend it the monitor if it may have that; and tell it with the
 * grant. */
void reference_lend(struct dmonitor_reference *reference, struct reference_place *place);
void reference_tell_loan(struct dmonitor_reference *reference, struct reference_place *place,
                         struct dmonitor_reply *reply);
/* Tell who has ${name} as a loan that others want it, if it does not know; or once more all that
 * ${client} has. */
void reference_recall(struct dmonitor_reference *reference, const char *name);
void reference_recall_again(struct dmonitor_reference *reference, uint64_t client);
void reference_say_recall(struct dmonitor_reference *reference, struct reference_place *owner);
/* Whether one that polls over ${peer} is still to be answered: then no other has to wait there. */
bool reference_owes_answer(struct dmonitor_reference *reference, dmonitor_peer peer);
/* Whether a try may stand in line for a while; answer that of one that polls; end it, as the
 * monitor is in use. */
bool reference_try(struct dmonitor_reference *reference, struct reference_place *place);
void reference_answer_try(struct dmonitor_reference *reference, struct reference_place *place,
                          struct dmonitor_reply *reply);
/* A connected polling client that is being terminated receives `timeout` for its try-lock. */
void reference_fail_tries(struct dmonitor_reference *reference,
                          const struct reference_client *client);
void reference_in_use(struct dmonitor_reference *reference, uint64_t client,
                      const struct dmonitor_request *request);

/* reference_variables.c: what owners leave for the next. */
bool reference_has_variables(const struct dmonitor_reference *reference, const char *monitor);
bool reference_variables_at_limit(struct dmonitor_reference *reference,
                                  const struct dmonitor_request *request);
void reference_write(struct dmonitor_reference *reference, const char *monitor, uint64_t version,
                     const struct dmonitor_variable *changes);
void reference_forget_variables(struct dmonitor_reference *reference, const char *monitor);
/* Let ${reply} carry, as copies of its own, what has changed since. */
void reference_tell(struct dmonitor_reference *reference, const struct reference_place *place,
                    uint64_t since, struct dmonitor_reply *reply);
/* The same for ${monitor}, which need not exist. With a ${since} of 0, all its variables. */
void reference_tell_since(struct dmonitor_reference *reference, const char *monitor, uint64_t since,
                          struct dmonitor_reply *reply);
/* Spare deletions do not survive a restart. */
void reference_forget_spares(struct dmonitor_reference *reference);
/* Reply to a CHECK with `query` or `peek`. */
void reference_query(struct dmonitor_reference *reference, const struct dmonitor_event *event);
/* A copy in one block; NULL also of none. */
struct dmonitor_variable *reference_copy_changes(struct dmonitor_reference *reference,
                                                 const struct dmonitor_variable *from);

/* reference_session.c: identities, leases, ends, and answers in a session's sequence. */
struct reference_client *reference_client(struct dmonitor_reference *reference, uint64_t number);
struct reference_client *reference_client_by_id(struct dmonitor_reference *reference,
                                                const char *id);
struct reference_client *reference_client_by_session(struct dmonitor_reference *reference,
                                                     const char *session);
struct reference_client *reference_client_new(struct dmonitor_reference *reference, const char *id);
void reference_renew(struct dmonitor_reference *reference, struct reference_client *client);
void reference_end(struct dmonitor_reference *reference, uint64_t number, bool died);
void reference_attach(struct dmonitor_reference *reference, struct reference_client *client,
                      dmonitor_peer peer);
/* May move the clients. */
bool reference_has_room(struct dmonitor_reference *reference, dmonitor_peer peer);
bool reference_forget_idle(struct dmonitor_reference *reference, uint64_t number);
void reference_hold(struct dmonitor_reference *reference, const struct dmonitor_event *event);
void reference_held_remove(struct dmonitor_reference *reference, size_t index);
void reference_answer(struct dmonitor_reference *reference, struct reference_client *client,
                      const struct dmonitor_reply *reply);
void reference_say_again(struct dmonitor_reference *reference,
                         const struct reference_client *client);

/* reference_expiry.c */
enum dmonitor_release reference_rule(const struct dmonitor_reference *reference,
                                     const struct reference_client *client);
struct reference_place *reference_pending_place(struct dmonitor_reference *reference,
                                                const struct reference_client *client);
void reference_closed(struct dmonitor_reference *reference, dmonitor_peer peer,
                      enum dmonitor_close cause);
void reference_progress(struct dmonitor_reference *reference, dmonitor_peer peer);
void reference_stalled(struct dmonitor_reference *reference);
/* Another server goes on, with nobody connected, ${shift_ns} later by the clock. */
void reference_restarted(struct dmonitor_reference *reference, const struct dmonitor_event *start,
                         int64_t shift_ns);
void reference_life_due(struct dmonitor_reference *reference, struct reference_client *client);

/* reference_actions.c: what is asked at a monitor, and replies; NONE: nothing is wrong with it. */
struct dmonitor_reply reference_reply_to(const struct dmonitor_request *request,
                                         enum dmonitor_status status);
struct dmonitor_reply reference_refusal_of(const struct dmonitor_reference *reference,
                                           const struct dmonitor_request *request,
                                           enum dmonitor_code code);
enum dmonitor_code reference_fault_of(struct dmonitor_reference *reference, uint64_t client,
                                      const struct dmonitor_request *request);
struct dmonitor_reply reference_refuse(struct dmonitor_reference *reference, uint64_t client,
                                       const struct dmonitor_request *request,
                                       enum dmonitor_code code);
struct dmonitor_reply reference_act_as_owner(struct dmonitor_reference *reference, uint64_t client,
                                             const struct dmonitor_request *request);
void reference_polling(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       uint64_t client);

/* reference_request.c: what a message does; ${was_held}: it had to wait for the end of its id's
 * owner.
 */
void reference_message(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       bool was_held);
void reference_say(struct dmonitor_reference *reference, dmonitor_peer to,
                   const struct dmonitor_reply *reply);
void reference_say_error(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                         enum dmonitor_code code);
void reference_say_status(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                          enum dmonitor_status status);

/* reference_sequence.c */
void reference_sequenced(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                         struct reference_client *client);
void reference_cancel(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                      struct reference_client *client);

/* reference_queue*.c */
bool reference_has_queue(const struct dmonitor_reference *reference, const char *name);
int64_t reference_queue_count(const struct dmonitor_reference *reference);
/* The reply has no status if the request is now pending. */
struct dmonitor_reply reference_queue_request(struct dmonitor_reference *reference, uint64_t client,
                                              const struct dmonitor_request *request);
struct dmonitor_reply reference_list_queues(struct dmonitor_reference *reference,
                                            const struct dmonitor_request *request);
/* Add the items to a `delivered` reply. Return false if one has been acknowledged or released. */
bool reference_attach_items(struct dmonitor_reference *reference, uint64_t client,
                            struct dmonitor_reply *reply);
void reference_end_pending(struct dmonitor_reference *reference, struct reference_handle *handle,
                           enum dmonitor_status status);
struct dmonitor_reply reference_delayed(struct dmonitor_reference *reference,
                                        const struct dmonitor_request *request);
struct dmonitor_reply reference_configure(struct dmonitor_reference *reference,
                                          const struct dmonitor_request *request);
/* ${client} has received its last delivery. */
void reference_confirm(const struct dmonitor_reference *reference, uint64_t client);
/* Make up to ${max_count} delayed items ready that are due. */
void reference_promote(struct dmonitor_reference *reference, int64_t max_count);
void reference_revoke_queue(struct dmonitor_reference *reference,
                            const struct reference_client *client, const char *name);
void reference_close_handles(struct dmonitor_reference *reference, uint64_t client);
/* Complete the pending requests that the event has made possible. */
void reference_serve_queues(struct dmonitor_reference *reference);
void reference_free_queues(struct dmonitor_reference *reference);

/* reference_revoke.c */
void reference_revoke(struct dmonitor_reference *reference, const struct dmonitor_event *event);

/* reference_status.c */
struct dmonitor_reply reference_status(struct dmonitor_reference *reference,
                                       const struct dmonitor_request *request);

/* reference_difference.c */
/* The rules about a field, where only that differs: its name, and what it means. */
struct difference {
	const char *field;
	const char *rule;
};

#define REFERENCE_I25 "I25: each admitted item is delivered unchanged, in order, and never early"
#define REFERENCE_I26 "I26: a reserved item has one holder, and is acknowledged at most once"
#define REFERENCE_I27 "I27: an item that comes back is delivered again, up to the delivery limit"
#define REFERENCE_I28 "I28: a queue serves requests in FIFO order, as its items and capacity allow"

/* The rule that the reply to a queue request shows; NULL for other requests. */
const char *reference_queue_rule(enum dmonitor_action action);

/* What differs first; without a field: nothing. */
struct difference reference_difference(const struct dmonitor_reference *reference,
                                       const struct dmonitor_reply *said,
                                       const struct dmonitor_reply *due);

#endif
