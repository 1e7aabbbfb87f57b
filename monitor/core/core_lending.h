/* core_lending.h: loans, which let a client cache a monitor until it is recalled. Core only. */
#ifndef DMONITOR_CORE_LENDING_H
#define DMONITOR_CORE_LENDING_H

#include "core_internal.h"

/* Let the client of ${place}, the new owner, cache the monitor if it asked to and is eligible. */
void loan_begin(struct dmonitor_core *core, struct place *place);
void loan_end(struct place *place);
/* If the monitor is lent to ${place}, add the token count and contention flags to ${reply}. */
void loan_tell(struct place *place, struct dmonitor_reply *reply);
/* Recall ${monitor}, which must have an owner, if it is lent and other clients want it. */
void loan_recall(struct dmonitor_core *core, struct monitor *monitor);
/* Ask ${owner} to return its cached monitor, whether or not other clients want it. */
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
