/*
 * slots.h: tracks the participants of a semaphore or barrier, and detects their failure.
 *
 * Each participant has a numbered slot, and holds the monitor NAME/NUMBER until it leaves. If it
 * fails, the server releases that monitor, which other clients detect with a try-lock. A slot thus
 * needs no heartbeats: it costs messages only when it is taken, left or checked.
 *
 * Each slot has a variable, named by its number. Its first field is 1 if the slot is taken, and the
 * semaphore or barrier defines the others. The variable "seats" holds the number of slots. Free
 * slots are reused. Except for open and close, the caller must hold the shared monitor.
 */
#ifndef DMONITOR_SYNC_SLOTS_H
#define DMONITOR_SYNC_SLOTS_H

#include "shared.h"

enum { SLOT_TAKEN }; /* the index of a slot's first field */

struct slots {
	struct shared shared;
	size_t length;     /* the number of fields per slot */
	uint64_t number;   /* this handle's slot, counted from 1 */
	dmonitor *monitor; /* the monitor of this handle's slot */
};

/* Open and enter the shared monitor, which is named KIND:NAME. */
int slots_open(struct slots *slots, dmonitor_session *session, const char *kind, const char *name);

/* Get the number of slots, whether free or taken. It is 0 for a new object. */
int slots_count(const struct slots *slots, uint64_t *count);

int slots_get(const struct slots *slots, uint64_t number, uint64_t *numbers);
int slots_set(const struct slots *slots, uint64_t number, const uint64_t *numbers);

/* Find the lowest free slot, which may be a new one. */
int slots_find_free(const struct slots *slots, uint64_t *number);

/* Count the taken slots, including those of participants whose failure is still undetected. */
int slots_count_taken(const struct slots *slots, uint64_t *taken);

/* Check that the setting in the variable ${name} equals ${number}, or store ${number} if there are
 * no participants. EEXIST: the participants use a different value. */
int slots_check_setting(const struct slots *slots, const char *name, uint64_t number);

/* Take the free slot ${number}, and commit all changed variables. A failure leaves the slot free.
 * Keep the name: test_install.sh checks that programs may define it too. */
int seats_take(struct slots *slots, uint64_t number);

/* Free this handle's slot. If no live participant remains, remove all variables of the object. */
int slots_leave(struct slots *slots);

/* Close both monitors, after the caller has exited the shared one. Returns ${error}, except that
 * EINVAL, which means that the handle was inherited through fork(), becomes 0. */
int slots_close(struct slots *slots, int error);

/* Whether the participant in slot ${number} has failed. Checking a live one costs two messages. */
bool slots_has_failed(const struct slots *slots, uint64_t number);

/* Wait on ${condition} for at most ${left_ms}. ETIMEDOUT may come earlier, so that the caller can
 * check for failed participants. This happens less often with a high slot ${count}, which makes
 * checks costly, and at a later queue ${position} (from 1), since the first waiter checks too. */
int slots_wait(const struct slots *slots, const char *condition, uint64_t count, uint64_t position,
               int64_t left_ms);

#endif
