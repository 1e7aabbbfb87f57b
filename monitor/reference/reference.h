/*
 * reference.h: the monitor once more, written separately from the core, naively, from
 * docs/protocol.md and DESIGN.md: arrays that are searched from end to end. It lets each event of a
 * run happen, and says whether what the core said is what the rules want, and if not, which rule
 * broke.
 *
 * Rules are numbered as in DESIGN.md, section "Rules". The reference opens, reads, prints and times
 * nothing. Single-threaded.
 */
#ifndef DMONITOR_REFERENCE_H
#define DMONITOR_REFERENCE_H

#include "monitor/core/core.h"

struct dmonitor_reference;

/* What has happened so far. */
struct dmonitor_reference_counts {
	uint64_t events;
	uint64_t clients;       /* sessions and polling clients that came */
	uint64_t monitors_most; /* that there were at a time */
	uint64_t grants;
	uint64_t waits;
	uint64_t signals;         /* that found a waiter */
	uint64_t signals_empty;   /* that found none */
	uint64_t signals_used;    /* that led to a grant */
	uint64_t signals_passed;  /* times that one went on to the next waiter */
	uint64_t signals_dropped; /* whose receiver ended, with nobody to pass them to */
	uint64_t broadcasts;
	uint64_t broadcast_woken; /* waiters awakened by them */
	uint64_t time_outs;       /* of ENTER and WAIT */
	uint64_t abandonments;    /* monitors whose owner died inside */
	uint64_t seizures;        /* loans that were taken from a stalled borrower */
	uint64_t ended_lease;     /* clients whose lease was over */
	uint64_t ended_probation; /* clients that did not come back */
	uint64_t ended_goodbye;   /* by BYE */
	uint64_t ended_evicted;   /* by EVICT */
	uint64_t ended_hold;      /* inside for longer than is allowed */
	uint64_t errors;          /* replies with a code */
	int64_t late_ns;          /* longest time by which a due end was served late */

	uint64_t queues; /* created */
	uint64_t items_admitted;
	uint64_t items_acknowledged;
	uint64_t items_taken;     /* without a reservation */
	uint64_t items_discarded; /* after their admission */
	uint64_t redeliveries;    /* of items that came back */
	uint64_t retries;         /* of failed items */
};

/* What became of ownership in a step, so that others can follow it. */
enum dmonitor_effect_kind {
	DMONITOR_EFFECT_GRANTED,  /* a client owns a monitor now, by token */
	DMONITOR_EFFECT_EXITED,   /* it gave that up */
	DMONITOR_EFFECT_LEFT,     /* the same, its signals undone, as what it set was refused */
	DMONITOR_EFFECT_WAITS,    /* and waits on condition */
	DMONITOR_EFFECT_ENDED,    /* or lost it with its session or connection */
	DMONITOR_EFFECT_SIGNAL,   /* who owns by token signals condition */
	DMONITOR_EFFECT_BROADCAST /* or all who wait there */
};

struct dmonitor_effect {
	enum dmonitor_effect_kind kind;
	uint64_t token;
	uint64_t tokens; /* of a loan, from token on; 0: it is none */
	char client[DMONITOR_ID_BYTES + 1];
	char monitor[DMONITOR_NAME_BYTES + 1];
	char condition[DMONITOR_NAME_BYTES + 1];
};

/* ${options} are copied. NULL: out of memory. A server that is started again may have others. */
struct dmonitor_reference *dmonitor_reference_new(const struct dmonitor_core_options *options);
void dmonitor_reference_set_options(struct dmonitor_reference *reference,
                                    const struct dmonitor_core_options *options);
void dmonitor_reference_free(struct dmonitor_reference **reference);

/* From now on, accept any wording of an error message that the protocol allows to change. */
void dmonitor_reference_allow_rewording(struct dmonitor_reference *reference);

/* Whether ${said} has an error message that another release may send in place of ${due}'s. */
bool dmonitor_reference_is_rewording(const struct dmonitor_reply *said,
                                     const struct dmonitor_reply *due);

/**
 * dmonitor_reference_expect(reference, event):
 * Let ${event} happen, before the core is given it, for the core may take the request.
 * Errors   ENOMEM  the reference is of no use any more
 */
int dmonitor_reference_expect(struct dmonitor_reference *reference,
                              const struct dmonitor_event *event);

/**
 * dmonitor_reference_compare(reference, said):
 * NULL if ${said} is what the last event expected should lead to; else a sentence on the rule that
 * broke, valid until the next call. The reference is then of no use any more.
 */
const char *dmonitor_reference_compare(struct dmonitor_reference *reference,
                                       const struct dmonitor_outbox *said);

/* What the last event expected should make the core say; valid until the next. */
const struct dmonitor_outbox *dmonitor_reference_expected(
    const struct dmonitor_reference *reference);

/* Of the last event expected, in order; valid until the next. */
const struct dmonitor_effect *dmonitor_reference_effects(const struct dmonitor_reference *reference,
                                                         size_t *count);

const struct dmonitor_reference_counts *dmonitor_reference_counts(
    const struct dmonitor_reference *reference);

/* The items that all queues hold now. */
struct dmonitor_item_totals dmonitor_reference_items(const struct dmonitor_reference *reference);

/* The number of clients, monitors, variables, queues and items, which a check of the state visits.
 */
uint64_t dmonitor_reference_size(const struct dmonitor_reference *reference);

#endif
