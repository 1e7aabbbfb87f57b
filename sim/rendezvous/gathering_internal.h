/* gathering_internal.h: what both sides of a gathering share. */
#ifndef SIM_GATHERING_INTERNAL_H
#define SIM_GATHERING_INTERNAL_H

#include "gathering.h"

/* Variables of the gathering: what is offered; of each place, "" or who has it. Conditions: that
 * there is a plan, or a place; that one is taken. */
#define GATHERING_PLAN "plan"
#define GATHERING_NEWS "news"

/* A condition of the buffer's monitor that nobody signals. */
#define GATHERING_SETTLED "settled"

/* How long it may take until somebody is known to have vanished: a lease, and some more. */
enum { GATHERING_LEAVE_MS = GATHERING_LEASE_MS + 1000 };

enum { GATHERING_MONITOR_BYTES = GATHERING_INSTANCE_BYTES + 32, GATHERING_VARIABLE_BYTES = 32 };

/* The number of slots of all roles. */
size_t gathering_slots(const struct gathering_plan *plan);

/* Like dmonitor_enter_for(), also on a slow link. EBUSY: another client holds the monitor. */
int gathering_try_enter(dmonitor *monitor, int64_t timeout_ms);

void gathering_place_variable(size_t index, char text[GATHERING_VARIABLE_BYTES]);
void gathering_joined_condition(size_t index, char text[GATHERING_VARIABLE_BYTES]);

/* Write what was wrong into ${error}, GATHERING_ERROR_BYTES long. Returns ${failure}. */
int gathering_explain(char *error, int failure, const char *what, const dmonitor_session *session);

/* Connect, as ${label}. Errors: those of dmonitor_connect(), with a sentence. */
int gathering_connect(const char *endpoint, const char *label, dmonitor_session **session,
                      char *error);

/* Open the monitor ${instance}/${side}.${index}, as dmonitor_open(); ${side} is "organiser" or
 * "worker". */
int gathering_open(dmonitor_session *session, const char *instance, const char *side, size_t index,
                   unsigned flags, dmonitor **monitor);

/* Write the plan into, or read it from, the variable of the ${gathering} that we are inside. The
 * text that was read is to be freed. ENOENT: there is none; EPROTO: it makes no sense. */
int gathering_write_plan(dmonitor *gathering, const struct gathering_plan *plan);
int gathering_read_plan(dmonitor *gathering, struct gathering_found *found);

/* Remove what the gathering of ${plan}, whose organiser is gone, has left, once its workers have
 * noticed. */
int gathering_clear(dmonitor_session *session, const struct gathering_plan *plan);

#endif
