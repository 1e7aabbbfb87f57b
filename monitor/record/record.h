/*
 * record.h: a run of the core as text, so that it can be replayed and checked: what happened, in
 * the core's order, and what it said. One JSON object a line, ended by a newline; DESIGN.md,
 * section "The record", has the format. A line is written before what it tells of is sent.
 */
#ifndef DMONITOR_RECORD_H
#define DMONITOR_RECORD_H

#include "monitor/core/core.h"
#include "monitor/wire/wire_envelope.h"
#include "monitor/wire/wire_text.h"

enum { DMONITOR_RECORD_VERSION = 12 };

/* The lines of a record. An event's is that of a step which did what it says: of one that met
 * ENOMEM only a TICK's, limited to what it served. ${options} are told by START alone. */
void dmonitor_record_header(struct dmonitor_text *text);
void dmonitor_record_event(struct dmonitor_text *text, const struct dmonitor_event *event,
                           const struct dmonitor_core_options *options,
                           const struct dmonitor_envelope *envelope,
                           const struct dmonitor_outbox *said);
void dmonitor_record_end(struct dmonitor_text *text, int64_t now_ns, uint64_t events);

/* How many values of ${envelope} are kept, and may be looked at. */
size_t dmonitor_record_values(const struct dmonitor_envelope *envelope);

/* The end of an event's line, from `"said"` on. */
void dmonitor_record_said(struct dmonitor_text *text, const struct dmonitor_outbox *said);

/* The values of "event", by enum dmonitor_event_kind; ended by NULL. */
extern const char *const dmonitor_record_events[];

/* The values of "cause" in a CLOSED event, by enum dmonitor_close; ended by NULL. */
extern const char *const dmonitor_record_causes[];

/* One limit or time of the core's options: its key in START, and where it stands. */
struct dmonitor_record_option {
	const char *key;
	size_t offset;
	int version; /* of the first records that have it; before, nothing was lent */
};

/* Ended by a NULL key. */
extern const struct dmonitor_record_option dmonitor_record_options[];

#endif
