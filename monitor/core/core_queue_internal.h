/* core_queue_internal.h: queues, handles and items. Only for core_queue*.c and the journal rows. */
#ifndef DMONITOR_CORE_QUEUE_INTERNAL_H
#define DMONITOR_CORE_QUEUE_INTERNAL_H

#include "core_internal.h"
#include "core_workers.h"

/* The state of an item that a TAKE has removed, but that is kept for a resend or an UNDO. */
enum { ITEM_REMOVED = DMONITOR_ITEM_STATES };

struct item {
	struct row row;
	/* An item is in a list or a tree. Fresh items use a list, to keep PUT and TAKE O(1). */
	union {
		struct {
			struct item *prev, *next;
		};
		RB_ENTRY(item) node;
	};
	struct queue *queue;
	struct handle
	    *holder; /* its producer while blocked; its consumer while reserved or removed */
	uint64_t id;
	uint64_t token;    /* the delivery's token; 0 unless the item is reserved or removed */
	uint64_t ready_ns; /* on the queue's clock: the time of its PUT, or its latest due time */
	uint32_t deliveries;
	unsigned size_bytes : 24;
	unsigned state : 3;
	unsigned was_failed : 1; /* the item was in the failed state when it was taken */
	unsigned delivered : 1;  /* its state needs a second journal row */
	unsigned timed : 1;      /* a delay or item_stamp() has set ready_ns */
	unsigned bytes_written : 1, state_written : 1; /* which of its two journal rows exist */
	char bytes[];
};

/* 24 bytes cover malloc's header and rounding. */
static_assert(sizeof(struct item) + 24 <= DMONITOR_ITEM_COST, "an item costs more than it counts");

/* Ordered by token, or by ready_ns if the items are ready or delayed, and then by id. */
RB_HEAD(item_tree, item);
RB_PROTOTYPE(item_tree, item, node, item_order)

/* What an item counts in a worker's credit, in addition to its size: about its journal rows. */
enum { CREDIT_ITEM_COST = 640 };

struct handle {
	struct row row;
	UT_hash_handle hh; /* links the core's table of handles */
	uint64_t id;
	struct session *session;
	struct queue *queue;
	struct handle *prev, *next; /* the queue's handles, oldest first */
	struct handle *session_prev, *session_next;
	struct item_tree reserved;
	int64_t reserved_count;
	int64_t credit_bytes[WORKER_LIMITS]; /* see core_workers.h; no step of the core reads it */
};

struct queue {
	struct row row;
	UT_hash_handle hh;
	RB_ENTRY(queue) node;
	uint64_t id; /* equals the id of the queue's first handle */
	char name[DMONITOR_NAME_BYTES + 1];
	struct dmonitor_queue_settings specified;
	int64_t default_retry_delay_ms; /* a copy of the core's option */
	/* The range of values that each setting had before CONFIGURE requests changed it. OPEN
	 * accepts these too, so that programs that pass an old value keep working. */
	struct dmonitor_queue_settings former_min, former_max;
	uint64_t shift_ns; /* core time minus queue time; keeps queue time valid across restarts */
	bool discarded, marked;
	struct queue *next_marked, *next_garbage;
	struct handle *handles;
	struct queue_wait *waits[WAIT_KINDS]; /* each in FIFO order */
	struct item *backlog;                 /* ready items that were never delivered or delayed */
	struct item_tree returned;            /* the other ready items */
	struct item_tree failed, delayed;
	struct timer due;                  /* expires when the first delayed item is due */
	struct dmonitor_item_totals items; /* a discarded queue counts only reserved items */
	int64_t reserved_bytes;
	struct item *last_loaded; /* used only while the journal is loaded */
};

RB_PROTOTYPE(queue_tree, queue, node, queue_order)

static inline bool queue_is_idle(const struct queue *queue)
{
	return queue->items.counts[DMONITOR_ITEM_READY] +
	           queue->items.counts[DMONITOR_ITEM_RESERVED] +
	           queue->items.counts[DMONITOR_ITEM_DELAYED] ==
	       0;
}

/* Whether to keep ${queue} even when it is empty and has no handles. A byte limit set by CONFIGURE
 * would otherwise be lost before the next producer opens the queue. */
static inline bool queue_is_pinned(const struct queue *queue)
{
	return !queue->discarded && queue->specified.max_bytes > 0 &&
	       queue->former_min.max_bytes != 0;
}

static inline uint64_t queue_now_ns(const struct dmonitor_core *core, const struct queue *queue)
{
	return (uint64_t)core->now_ns - queue->shift_ns;
}

/* core_queue_settings.c */
/* The settings in effect: the specified values, with defaults for the others. */
struct dmonitor_queue_settings queue_settings(const struct queue *queue);
/* Add the settings of the OPEN ${request} to ${specified}, unless they conflict with those of
 * ${queue}. In that case put the error in ${reply} and return false. */
bool queue_specify(const struct queue *queue, const struct dmonitor_request *request,
                   struct dmonitor_queue_settings *specified, struct dmonitor_reply *reply);

/* core_queue_delay.c */
/* Add ${item}, which must be in no list or tree, to its queue's delayed items. */
void item_delay(struct dmonitor_core *core, struct item *item, int64_t delay_ms);
int64_t item_retry_delay_ms(const struct item *item);
void queue_schedule(struct dmonitor_core *core, struct queue *queue);

/* core_queue.c: the lifetime of queues and handles. Functions that allocate may return NULL. */
struct queue *queue_find(const struct dmonitor_core *core, const char *name);
struct queue *queue_new(struct dmonitor_core *core, const struct queue *fields);
void queue_mark(struct dmonitor_core *core, struct queue *queue);
void queue_discard(struct dmonitor_core *core, struct queue *queue);
void queue_drop_if_unused(struct dmonitor_core *core, struct queue *queue);
struct handle *queue_handle_find(const struct dmonitor_core *core, uint64_t id);
struct handle *queue_handle_new(struct dmonitor_core *core, struct queue *queue,
                                struct session *session, uint64_t id);
void queue_handle_close(struct dmonitor_core *core, struct handle *handle);

/* core_queue_items.c. item_attach() puts an item into the list or tree for ${state}, and counts
 * it. */
struct item *item_new(struct queue *queue, const void *bytes, size_t size_bytes);

void item_attach(struct dmonitor_core *core, struct item *item, unsigned state,
                 struct handle *holder);
void item_detach(struct dmonitor_core *core, struct item *item);
void item_delete(struct dmonitor_core *core, struct item *item);
/* Set ready_ns of the detached ${item} to now, so that it sorts after the items already ready. */
void item_stamp(const struct dmonitor_core *core, struct item *item);
void item_admit(struct dmonitor_core *core, struct item *item);
/* Return a delivered ${item} to its queue after ${delay_ms}, as RELEASE does. If it is ${unused},
 * the delivery does not count, and there is no delay. */
void item_return(struct dmonitor_core *core, struct item *item, bool unused, int64_t delay_ms);
/* Return an ${item} whose handle has closed. */
void item_abandon(struct dmonitor_core *core, struct item *item, bool unused);
/* Return the first item whose key is at least (${token}, ${id}), or NULL. For a tree of ready or
 * delayed items, pass a ready_ns value as ${token}. */
struct item *item_from(struct item_tree *tree, uint64_t token, uint64_t id);
struct item *item_first_ready(struct queue *queue);
/* Any ready, delayed or failed item. */
struct item *item_any(struct queue *queue);

/* core_queue_serve.c */
void queue_wait_link(struct dmonitor_core *core, struct queue_wait *wait, struct handle *handle);
/* Remove the pending request and its blocked items, without a reply. */
void queue_wait_drop(struct dmonitor_core *core, struct queue_wait *wait);
/* Make space for a delivery of ${count} items: 0 or ENOMEM. */
int queue_client_reserve(struct queue_client *client, int64_t count);
void queue_forget_last_take(struct dmonitor_core *core, struct session *session);
/* Deliver ready items to ${take}, or failed items if ${failed}, and fill in ${reply}. Return false
 * if the first item is too large. */
bool queue_deliver(struct dmonitor_core *core, const struct queue_wait *take, bool failed,
                   struct dmonitor_reply *reply);

/* core_queue_restore.c */
/* Load a journal row. ${key} lacks its "queue\t" prefix. Return 0, ENOMEM or EINVAL. */
int queue_read_row(struct dmonitor_core *core, const char *key, char *text, size_t size_bytes);
/* Prepare the queues for use after the journal is loaded. Compensate for the jump of ${shift_ns} in
 * the core's clock, and advance each queue's clock by ${downtime_ns}. */
void queues_restored(struct dmonitor_core *core, int64_t shift_ns, int64_t downtime_ns);

#endif
