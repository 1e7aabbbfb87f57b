/* core_lending.h: loans, recalls, and try-locks on lent monitors. Private to the core. */
#ifndef DMONITOR_CORE_LENDING_H
#define DMONITOR_CORE_LENDING_H

#include "core_internal.h"

/* Turn the grant that ${place} has just received into a loan, if it qualifies for one. */
void loan_begin(struct dmonitor_core *core, struct place *place);
void loan_end(struct place *place);
/* If ${place} has a loan, add the loan's current state to the grant ${reply}. */
void loan_tell(struct place *place, struct dmonitor_reply *reply);
/* Recall ${monitor}, which must have an owner, if it is lent and other clients want it. */
void loan_recall(struct dmonitor_core *core, struct monitor *monitor);
/* Recall the loan of ${owner}, whether or not other clients want the monitor. */
void loan_send_recall(struct dmonitor_core *core, struct place *owner);
/* Resend the recalls of ${session}, which may have been lost. loan_recalls() counts them. */
void loan_recall_again(struct dmonitor_core *core, struct session *session);
size_t loan_recalls(const struct session *session);
/* Whether ${token} is the fencing token of the owner ${place}, or one of its loan's tokens. */
bool loan_covers(const struct place *place, uint64_t token);
/* Start a try-lock on a lent monitor. True: ${place} stays queued until the server knows whether
 * the holder is using the monitor. loan_answer_try() sends the outcome to a polling client. */
bool loan_try(struct dmonitor_core *core, struct place *place,
              const struct dmonitor_request *request);
void loan_answer_try(struct dmonitor_core *core, struct place *place, enum dmonitor_status status);
/* Handle USING: the holder is using its lent monitor, so a pending try-lock fails. */
int loan_in_use(struct dmonitor_core *core, const struct dmonitor_event *event,
                struct session *session);
/* If ${place} is a polling client's pending try-lock, fail it with `timeout` and return true. */
bool loan_fail_try(struct dmonitor_core *core, struct place *place);

#endif
