/*
 * seats.h: who takes part in a semaphore or a barrier, and who has died.
 *
 * Each who takes part has a seat: a number, and the monitor NAME/NUMBER, which it owns for as long.
 * When it dies the server frees that monitor, and others find it free. Nobody has to say that it
 * lives, so a seat costs messages when it is taken and left, and when somebody looks.
 *
 * A variable for each seat, named by its number, has 1 first where somebody has it, and then what
 * belongs to who does. "seats" tells how many there are; who comes takes a free one before a new
 * one is made.
 *
 * All of this is called inside the shared monitor.
 */
#ifndef DMONITOR_SYNC_SEATS_H
#define DMONITOR_SYNC_SEATS_H

#include <stdbool.h>

#include "shared.h"

enum { SEAT_TAKEN }; /* the first number of a seat */

struct seats {
	struct shared shared;
	size_t length;     /* how many numbers each has */
	uint64_t number;   /* ours, from 1 */
	dmonitor *monitor; /* ours */
};

/* Open and enter the shared monitor of the ${kind} ${name}. */
int seats_open(struct seats *seats, dmonitor_session *session, const char *kind, const char *name);

/* How many there are: *${count} becomes 0 where nobody has ever sat. */
int seats_count(const struct seats *seats, uint64_t *count);

/* Read and write what stands for the seat ${number}. */
int seats_get(const struct seats *seats, uint64_t number, uint64_t *numbers);
int seats_set(const struct seats *seats, uint64_t number, const uint64_t *numbers);

/* The lowest seat that is free, which may be a new one. */
int seats_find_free(const struct seats *seats, uint64_t *number);

/* How many are taken, the dead whom nobody has missed yet included. */
int seats_count_taken(const struct seats *seats, uint64_t *taken);

/* See that all who take part say the same ${number} for the variable ${name}; it is written where
 * nobody does. EEXIST: they say another one. */
int seats_agree(const struct seats *seats, const char *name, uint64_t number);

/* Take the free seat ${number}, and have all that was set written. Where that fails, leave it. */
int seats_take(struct seats *seats, uint64_t number);

/* Leave our seat. If no live participant remains, remove all variables of the shared monitor. */
int seats_leave(struct seats *seats);

/* Close both monitors, outside, after leaving has given ${error}: returns that, or 0 for EINVAL,
 * which only a handle gives that was inherited by fork(). */
int seats_close(struct seats *seats, int error);

/* Whether who had the seat ${number} has died. Costs two messages if it has not. */
bool seats_died(const struct seats *seats, uint64_t number);

/* How long who is the ${place}th to wait, from 1, does so before it looks for the dead. The more
 * there are the longer a look takes; and it is enough that one looks often. */
int64_t seats_patience_ms(uint64_t count, uint64_t place);

#endif
