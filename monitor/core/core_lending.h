/* core_lending.h: loans, which let a client cache a monitor until it is recalled. Core only. */
#ifndef DMONITOR_CORE_LENDING_H
#define DMONITOR_CORE_LENDING_H

#include "core_internal.h"

/* Let the client of ${place}, the new owner, cache the monitor if it asked to and is eligible. */
void loan_begin(struct dmonitor_core *core, struct place *place);
void loan_end(struct place *place);
/* If the client of ${place} may cache the lock, tell it in ${reply} how many fencing tokens it has,
 * and whether other clients are waiting. */
void loan_tell(struct place *place, struct dmonitor_reply *reply);
/* If the owner (there must be one) caches ${monitor} and others want it, ask for it back. */
void loan_recall(struct dmonitor_core *core, struct monitor *monitor);
/* Ask ${owner} to return its cached monitor, whether or not other clients want it. */
void loan_send_recall(struct dmonitor_core *core, struct place *owner);
/* Ask ${session} again to return its cached locks that others want, as the first messages may have
 * been lost. loan_recalls() returns the number of messages. */
void loan_recall_again(struct dmonitor_core *core, struct session *session);
size_t loan_recalls(const struct session *session);
/* Whether ${token} was issued to the owner ${place}. One that caches the lock has a range. */
bool loan_covers(const struct place *place, uint64_t token);
/* Start a try-lock on a lock that another client caches, and so may not be using. Return true if
 * the requester, ${place}, stays queued while the server asks that client. loan_answer_try() later
 * sends the outcome, if the requester is a polling client. */
bool loan_try(struct dmonitor_core *core, struct place *place,
              const struct dmonitor_request *request);
void loan_answer_try(struct dmonitor_core *core, struct place *place, enum dmonitor_status status);
/* Handle USING, by which a client reports that its cached lock is in use: fail any try-lock. */
int loan_in_use(struct dmonitor_core *core, const struct dmonitor_event *event,
                struct session *session);
/* If ${place} is a polling client's pending try-lock, fail it with `timeout` and return true. */
bool loan_fail_try(struct dmonitor_core *core, struct place *place);

/* Start the timer of ${owner}'s loan, if that is revocable and other clients are queued or waiting.
 */
void loan_watch(struct dmonitor_core *core, const struct place *owner);

/* The timer is due: notify the client that has waited longest of those that could seize the loan.
 */
int loan_stalled(struct dmonitor_core *core, struct monitor *monitor);

/* Handle SEIZE, by which that client reports that the guarded resource now refuses the borrower. */
int loan_seize(struct dmonitor_core *core, const struct dmonitor_event *event,
               struct session *session);

#endif
