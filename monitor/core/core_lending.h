/* core_lending.h: loans, recalls, and try-locks on lent monitors. Private to the core. */
#ifndef DMONITOR_CORE_LENDING_H
#define DMONITOR_CORE_LENDING_H

#include "core_internal.h"

/* ${place} has just become the owner: make that a loan if it can be; it is the owner no more. */
void loan_begin(struct dmonitor_core *core, struct place *place);
void loan_end(struct place *place);
/* Let a grant tell of the loan, as things are now. */
void loan_tell(struct place *place, struct dmonitor_reply *reply);
/* Ask for ${monitor}, which has an owner, if it is lent and others want it. */
void loan_recall(struct dmonitor_core *core, struct monitor *monitor);
/* Recall the loan of ${owner}, whether or not other clients want the monitor. */
void loan_say_recall(struct dmonitor_core *core, struct place *owner);
/* Recall once more all that ${session} has, as it may not have heard it; how many that is. */
void loan_recall_again(struct dmonitor_core *core, struct session *session);
size_t loan_recalls(const struct session *session);
/* Whether ${place}, inside, owns by ${token}: by that of its grant, or one of its loan. */
bool loan_covers(const struct place *place, uint64_t token);
/* ${place}, in line, only tries, by ${request}: whether it is to wait until it is known if the
 * monitor is in use; and answer that of one that polls. */
bool loan_try(struct dmonitor_core *core, struct place *place,
              const struct dmonitor_request *request);
void loan_answer_try(struct dmonitor_core *core, struct place *place, enum dmonitor_status status);
/* USING: the monitor is. */
int loan_in_use(struct dmonitor_core *core, const struct dmonitor_event *event,
                struct session *session);
/* If ${place} is a polling client's pending try-lock, fail it with `timeout` and return true. */
bool loan_fail_try(struct dmonitor_core *core, struct place *place);

#endif
