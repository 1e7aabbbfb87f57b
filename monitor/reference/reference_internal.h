/* reference_internal.h: the state of the reference model. For simplicity, clients and their places
 * are stored in arrays in order of creation, and found by linear search. They refer to clients by
 * number and to monitors by name, not by pointer. Monitors, variables and queues outlive their
 * clients, so there can be many more of them, and they have indexes. For reference*.c only. */
#ifndef DMONITOR_REFERENCE_INTERNAL_H
#define DMONITOR_REFERENCE_INTERNAL_H

#include <uthash.h>
#include <utlist.h>

#include "reference.h"

#define REFERENCE_NS_PER_MS INT64_C(1000000)

enum reference_state {
	REFERENCE_OUT,
	REFERENCE_QUEUED,
	REFERENCE_OWNER,
	REFERENCE_WAITING,
	REFERENCE_WOKEN
};

/* Timers that are due at the same time fire in the order of their serial numbers. */
struct reference_timer {
	int64_t due_ns; /* 0: the timer is not set */
	uint64_t serial;
};

struct reference_client {
	uint64_t number; /* identifies the client, and is never reused */
	char id[DMONITOR_ID_BYTES + 1];
	char label[DMONITOR_ID_BYTES + 1];
	char session[DMONITOR_SECRET_BYTES + 1]; /* the session's secret; "" for a polling client */
	dmonitor_peer peer;                      /* the connection; 0: disconnected */
	uint64_t attached;                       /* orders the clients of a connection by arrival */
	int64_t attempt;                         /* the attempt number in the latest HELLO */
	uint64_t principal;   /* the key or certificate that created the client; 0: none */
	uint64_t fingerprint; /* a hash of the TLS names that a reconnect must present, or 0 */
	enum dmonitor_release rule; /* when to release its monitors, as requested in HELLO */
	bool absent;                /* disconnected, and kept until its lease expires */
	bool silent_holder; /* it polls, held a monitor at the restart, and has not returned */
	bool overtaken;     /* disconnected so long that clients queued behind it go first */
	int64_t lease_ms;
	int64_t lease_end_ns;
	struct reference_timer expiry; /* when to check whether the client has expired */
	int64_t last_seq;
	uint64_t last_digest;
	bool pending;                /* the last request has no reply yet */
	struct dmonitor_reply reply; /* the cached reply to the last request, or status NONE */
	int64_t failed_seq; /* a failed asynchronous request that the next reply reports, or 0 */
	enum dmonitor_code failed_code;
	uint64_t try_ticket; /* the queue position of its last try-lock on this connection, or 0 */
	bool receipts;       /* the client's last HELLO offered to confirm deliveries */
	struct reference_handle *awaits; /* the handle of its pending PUT, TAKE or JOIN */
	struct reference_timer deadline; /* the timeout of that pending request */
};

/* A "place": the state of one client in one monitor. Queues are ordered by ascending ${ticket}. */
struct reference_place {
	uint64_t client;
	char monitor[DMONITOR_NAME_BYTES + 1];
	enum reference_state state;
	uint64_t ticket;
	bool waited; /* the client has waited on ${condition} since its last ENTER */
	char condition[DMONITOR_NAME_BYTES + 1];
	bool timed_out;
	bool cancelled;
	bool by_signal;   /* a SIGNAL woke the client, which has not become the owner yet */
	bool has_turn;    /* a broadcast that wakes waiters one at a time (`in_turn`) includes it */
	bool tells_woken; /* the WAIT carried signals, so its reply reports ${woken} */
	int64_t woken;
	struct reference_timer deadline;
	uint64_t token;
	uint64_t tokens; /* how many fencing tokens it may use while caching the lock, or 0 */
	bool recalled;   /* the client was asked to give up its cached lock */
	bool abandoned;
	bool lend;   /* the ENTER or WAIT asked to cache the lock (a loan) */
	bool fenced; /* that request let the loan be seized, and offered to seize others' */
	struct reference_timer stall; /* the owner's loan is overdue */
	bool tries; /* a try-lock, waiting to hear if the client caching the lock is using it */
	bool wants_variables; /* the grant must carry the changes after ${variables_since} */
	uint64_t variables_since;
	int64_t since_ns;
	enum dmonitor_status outcome; /* how a polling client's last ENTER failed */
	bool reported;                /* the client has been sent that outcome */
};

struct reference_sum {
	int64_t count;
	int64_t bytes;
};

/* The variables of one monitor, or of all. */
struct reference_sums {
	struct reference_sum set, unset, spare;
};

struct reference_monitor {
	UT_hash_handle hh;
	char name[DMONITOR_NAME_BYTES + 1];
	bool abandoned;
	bool is_remnant; /* unused; kept only to notify the next owner that the last one crashed */
	uint64_t remnant_since; /* when it became unused, with the fencing token as a clock */
	/* A client whose copy of the variables is older than this version must be sent all of them,
	 * because the records of some deletions since then are gone. */
	uint64_t forgotten;
	uint64_t spare_version; /* the version of the latest deletion record marked `spare` */
	struct reference_variable
	    *variables; /* by name; iterates in the order of the last writes */
	struct reference_sums sums;
};

/* A variable of a monitor or, with ${unset}, the record of its deletion. */
struct reference_variable {
	UT_hash_handle hh;
	struct reference_variable *prev, *next; /* among the deletions of all monitors */
	struct reference_monitor *monitor;
	char name[DMONITOR_NAME_BYTES + 1];
	uint64_t version; /* the fencing token of the last writer */
	/* Deletions are recorded so that clients can update their copies. A record that exceeds the
	 * variable limits gets a sequence number here (otherwise 0); the lowest is dropped
	 * first. */
	uint64_t spare;
	bool unset;
	size_t size_bytes;
	char bytes[];
};

/* A request whose process_id another client is using. It waits in case that client goes away. */
struct reference_deferred {
	struct dmonitor_event event;
	struct dmonitor_request request; /* a deep copy, whose strings are in ${texts} */
	char *texts;
	struct reference_timer timer;
};

struct dmonitor_reference {
	struct dmonitor_core_options options;
	struct dmonitor_reference_counts counts;
	char server[DMONITOR_ID_BYTES + 1];
	int64_t start_ns;
	int64_t now_ns;
	/* until then, disconnected clients expire only if known to have crashed */
	int64_t grace_ns;
	int64_t holders_grace_ns; /* the same for silent holders only */
	int64_t stalled_ns; /* when the server last resumed after a stall or restart; 0: never */
	/* the sum of the clock's jumps at restarts, not counting real downtime */
	int64_t shift_ns;
	struct reference_timer holdoff; /* nothing is granted or delivered while it is set */
	uint64_t token;
	uint64_t first_token;
	uint64_t token_before; /* the highest token issued before the current step */
	uint64_t ticket;
	uint64_t serial;
	uint64_t last_client_number;
	bool out_of_memory;
	bool allows_rewording;
	int64_t limit; /* the limit that was last reached; ${limit_of} describes it */
	const char *limit_of;

	struct reference_client *clients;
	size_t client_count, client_room;
	struct reference_place *places;
	size_t place_count, place_room;
	struct reference_monitor *monitors; /* by name */
	size_t remnant_count;
	struct reference_variable *deletions; /* oldest first */
	struct reference_sums sums;
	uint64_t last_spare;
	struct reference_deferred *deferred;
	size_t deferred_count, deferred_room;
	struct reference_queue *queues; /* by name, without discarded ones; iterates oldest first */
	/* The queues that can change without being named in a request, oldest first, and the items
	 * of all the others. */
	struct reference_queue *active;
	struct dmonitor_item_totals dormant_items;

	/* The counters that STATUS reports. */
	uint64_t received[DMONITOR_ACTION_COUNT];
	uint64_t sent[DMONITOR_STATUS_COUNT];
	uint64_t errors[DMONITOR_CODE_COUNT];
	uint64_t ignored;
	uint64_t loans;
	uint64_t recalls;
	uint64_t earlier_grants; /* the grants before the last restart */

	/* The current step: its expected replies and effects, and the event that caused it. */
	struct dmonitor_outbox expected;
	struct dmonitor_effect *effects;
	size_t effect_count, effect_room;
	enum dmonitor_event_kind kind;
	enum dmonitor_action action;
	char ended[DMONITOR_ID_BYTES + 1]; /* the id of a client that ended in this step */
	char sentence[1024];
	char who[300]; /* the client that the error message names */
};

/* reference.c: growable arrays, timers and other helpers. */
bool reference_grow(struct dmonitor_reference *reference, void **array, size_t count, size_t *room,
                    size_t item_bytes);
void reference_timer_set(struct dmonitor_reference *reference, struct reference_timer *timer,
                         int64_t due_ns);
int64_t reference_later(const struct dmonitor_reference *reference, int64_t span_ms);

void reference_effect(struct dmonitor_reference *reference, enum dmonitor_effect_kind kind,
                      const struct reference_place *place, const char *condition);

/* reference_monitor.c: the entry queue, conditions and handoff. A returned pointer is valid until
 * an element is added to its array or removed from it. */
struct reference_monitor *reference_monitor(struct dmonitor_reference *reference, const char *name);
struct reference_place *reference_place(struct dmonitor_reference *reference, uint64_t client,
                                        const char *name);
struct reference_place *reference_owner(struct dmonitor_reference *reference, const char *name);
/* Whether ${place} is in the entry queue of ${name} or, if ${waiting}, on one of its conditions. */
bool reference_is_blocked(const struct reference_place *place, const char *name, bool waiting);
/* The first client in the entry queue of ${name} or, if ${condition} is given, the first waiter on
 * it. The order is FIFO, except that long-disconnected (`overtaken`) clients come last. */
struct reference_place *reference_first_of(struct dmonitor_reference *reference, const char *name,
                                           const char *condition);
/* Grant a free monitor to the first queued client, unless that client is disconnected. */
void reference_hand_over(struct dmonitor_reference *reference, const char *name);
/* The waiter ${place} has been disconnected for too long: let other clients go first. */
void reference_overtake(struct dmonitor_reference *reference, struct reference_place *place);
enum dmonitor_status reference_enter(struct dmonitor_reference *reference, uint64_t client,
                                     const struct dmonitor_request *request);
void reference_release(struct dmonitor_reference *reference, uint64_t client, const char *name,
                       enum dmonitor_effect_kind how);
void reference_wait(struct dmonitor_reference *reference, uint64_t client,
                    const struct dmonitor_request *request, const struct dmonitor_reply *signals);
int64_t reference_signal(struct dmonitor_reference *reference, const char *name,
                         const char *condition, bool all);
/* Start a broadcast that wakes waiters one at a time: only those on ${names} get has_turn. */
void reference_give_turns(struct dmonitor_reference *reference, const char *name,
                          const struct dmonitor_names *names);
void reference_fail_enter(struct dmonitor_reference *reference, struct reference_place *place,
                          enum dmonitor_status outcome);
/* reference_hold.c: limits how long a client may hold a monitor. The time counts from the grant,
 * and restarts after a server stall. For a cached lock, it starts when another client queues. */
void reference_hold_begins(struct dmonitor_reference *reference, struct reference_place *place);
void reference_hold_wanted(struct dmonitor_reference *reference, const char *name);
void reference_hold_over(struct dmonitor_reference *reference, struct reference_place *place);

/* End the pending ENTER or WAIT of ${place} with a timeout or a cancellation (${outcome}). */
void reference_end_early(struct dmonitor_reference *reference, struct reference_place *place,
                         enum dmonitor_status outcome);
/* Remove ${client} from the monitor ${name}, or from all monitors if ${name} is NULL. */
void reference_leave(struct dmonitor_reference *reference, uint64_t client, const char *name,
                     bool died);

/* reference_limits.c */
/* Record which limit was reached, for the error message. */
void reference_note_limit(struct dmonitor_reference *reference, int64_t limit, const char *of);
bool reference_at_limit(struct dmonitor_reference *reference, uint64_t client, const char *name);
bool reference_condition_at_limit(struct dmonitor_reference *reference, const char *name,
                                  const char *condition);
void reference_drop_monitor(struct dmonitor_reference *reference,
                            struct reference_monitor *monitor);
void reference_set_remnant(struct dmonitor_reference *reference, struct reference_monitor *monitor,
                           bool is_remnant);
/* Before ${client} enters ${name}, drop any excess of unused monitors and old ENTER results. */
void reference_forget_oldest(struct dmonitor_reference *reference, uint64_t client,
                             const char *name);

/* reference_lending.c: loans, which let a client cache a lock until the server recalls it. */
/* The number of clients in the entry queue of ${name}, or ${waiting} on its conditions. */
size_t reference_count(const struct dmonitor_reference *reference, const char *name, bool waiting);
/* Let the new owner ${place} cache the lock if it qualifies; report that decision in ${reply}. */
void reference_lend(struct dmonitor_reference *reference, struct reference_place *place);
void reference_describe_loan(struct dmonitor_reference *reference, struct reference_place *place,
                             struct dmonitor_reply *reply);
/* If clients are queued for ${name}, ask the client that caches the lock to return it, unless it
 * was already asked. reference_recall_again() repeats all such requests to ${client}. */
void reference_recall(struct dmonitor_reference *reference, const char *name);
void reference_recall_again(struct dmonitor_reference *reference, uint64_t client);
void reference_send_recall(struct dmonitor_reference *reference, struct reference_place *owner);
/* The loan of ${owner} is overdue: notify a client that can seize it. */
void reference_stall(struct dmonitor_reference *reference, struct reference_place *owner);
void reference_seize(struct dmonitor_reference *reference, uint64_t client,
                     const struct dmonitor_request *request);
/* Whether the server owes ${peer} a postponed reply: to a request whose process_id was in use, or
 * to a polling client's try-lock. A connection may have only one such request at a time. */
bool reference_reply_pending(struct dmonitor_reference *reference, dmonitor_peer peer);
/* A lock that a client caches may be idle, so a try-lock must ask that client. Returns true if
 * ${place} now waits for the answer. reference_finish_try() sends the result to a polling
 * client. */
bool reference_try(struct dmonitor_reference *reference, struct reference_place *place);
void reference_finish_try(struct dmonitor_reference *reference, struct reference_place *place,
                          struct dmonitor_reply *reply);
/* Reply `timeout` to the pending try-locks of a polling ${client} that is being terminated. */
void reference_fail_tries(struct dmonitor_reference *reference,
                          const struct reference_client *client);
void reference_in_use(struct dmonitor_reference *reference, uint64_t client,
                      const struct dmonitor_request *request);

/* reference_variables.c: the monitors' variables. */
bool reference_variables_at_limit(struct dmonitor_reference *reference,
                                  const struct dmonitor_request *request);
void reference_write(struct dmonitor_reference *reference, const char *name, uint64_t version,
                     const struct dmonitor_variable *changes);
void reference_forget_variables(struct dmonitor_reference *reference,
                                struct reference_monitor *monitor);
/* Attach to ${reply} copies of the variables that have changed after the token ${since}. */
void reference_tell(struct dmonitor_reference *reference, const struct reference_place *place,
                    uint64_t since, struct dmonitor_reply *reply);
/* Like reference_tell(), for a ${monitor} that need not exist. A ${since} of 0 selects all. */
void reference_tell_since(struct dmonitor_reference *reference, const char *monitor, uint64_t since,
                          struct dmonitor_reply *reply);
/* Drop the records of deleted variables that exceed the limits; the journal does not store them. */
void reference_forget_spares(struct dmonitor_reference *reference);
/* Reply to a CHECK with `query` or `peek`. */
void reference_query(struct dmonitor_reference *reference, const struct dmonitor_event *event);
/* Copy the list ${from} into one allocation. NULL: the list is empty, or memory ran out. */
struct dmonitor_variable *reference_copy_changes(struct dmonitor_reference *reference,
                                                 const struct dmonitor_variable *from);

/* reference_session.c: clients, their leases, and replies to sequenced requests. */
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
/* Whether ${peer} can take another client. The call may invalidate pointers to clients. */
bool reference_has_room(struct dmonitor_reference *reference, dmonitor_peer peer);
bool reference_forget_idle(struct dmonitor_reference *reference, uint64_t number);
void reference_defer(struct dmonitor_reference *reference, const struct dmonitor_event *event);
void reference_remove_deferred(struct dmonitor_reference *reference, size_t index);
void reference_complete(struct dmonitor_reference *reference, struct reference_client *client,
                        const struct dmonitor_reply *reply);
void reference_send_cached(struct dmonitor_reference *reference,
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
/* Model a restart from the journal: all clients are disconnected; the clock jumps ${shift_ns}. */
void reference_restarted(struct dmonitor_reference *reference, const struct dmonitor_event *start,
                         int64_t shift_ns);
void reference_check_expiry(struct dmonitor_reference *reference, struct reference_client *client);

/* reference_actions.c: requests on monitors, and the construction of replies. */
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

/* reference_request.c: message dispatch. ${was_deferred} marks the retry of a message whose
 * process_id was in use. The other three functions add a reply to the expected output. */
void reference_message(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                       bool was_deferred);
void reference_say(struct dmonitor_reference *reference, dmonitor_peer to,
                   const struct dmonitor_reply *reply);
void reference_send_error(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                          enum dmonitor_code code);
void reference_send_status(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                           enum dmonitor_status status);

/* reference_sequence.c */
void reference_sequenced(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                         struct reference_client *client);
void reference_cancel(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                      struct reference_client *client);

/* reference_queue*.c */
/* Execute a queue request. The returned reply has status NONE if the request must wait. */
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
/* Record that ${client} has received the items of its last TAKE. */
void reference_confirm(const struct dmonitor_reference *reference, uint64_t client);
/* Move up to ${max_count} items whose delay has expired to their queues' ready lists. */
void reference_promote(struct dmonitor_reference *reference, int64_t max_count);
void reference_revoke_queue(struct dmonitor_reference *reference,
                            const struct reference_client *client, const char *name);
void reference_close_handles(struct dmonitor_reference *reference, uint64_t client);
/* Execute and answer the pending PUTs, TAKEs and JOINs that no longer have to wait. */
void reference_serve_queues(struct dmonitor_reference *reference);
void reference_free_queues(struct dmonitor_reference *reference);

/* reference_revoke.c */
void reference_revoke(struct dmonitor_reference *reference, const struct dmonitor_event *event);

/* reference_status.c */
struct dmonitor_reply reference_status(struct dmonitor_reference *reference,
                                       const struct dmonitor_request *request);

/* reference_difference.c */
/* The name of a reply field that differs, and the rule that this difference violates. */
struct difference {
	const char *field;
	const char *rule;
};

#define REFERENCE_I25 "I25: each admitted item is delivered unchanged, in order, and never early"
#define REFERENCE_I26 "I26: a reserved item has one holder, and is acknowledged at most once"
#define REFERENCE_I27 "I27: an item that comes back is delivered again, up to the delivery limit"
#define REFERENCE_I28 "I28: a queue serves requests in FIFO order, as its items and capacity allow"

/* The rule that a wrong reply to the queue request ${action} violates; NULL for other actions. */
const char *reference_queue_rule(enum dmonitor_action action);

/* Find the first field in which the replies differ. The result's field is NULL if they match. */
struct difference reference_difference(const struct dmonitor_reference *reference,
                                       const struct dmonitor_reply *actual,
                                       const struct dmonitor_reply *expected);

#endif
