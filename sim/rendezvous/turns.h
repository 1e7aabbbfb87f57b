/*
 * turns.h: two processes that speak by turns, through a variable of a monitor that nobody else
 * uses.
 *
 * Who holds the monitor speaks: it says something, gives the monitor up and stands in line for it
 * again, in one step (a wait of no time at all). So the monitor comes back when the other one has
 * spoken in its turn; or at once, with one's own words still in it, when the other one is gone.
 *
 * Result   0, or a positive errno value: EOWNERDEAD where the other one is gone, and those of
 *          dmonitor.h.
 */
#ifndef SIM_TURNS_H
#define SIM_TURNS_H

#include <stddef.h>

#include "monitor/dmonitor.h"

enum {
	TURNS_WORD_BYTES = 16,       /* room for the word, its end included */
	TURNS_BYTES_MAX = 256 * 1024 /* what may go with a word */
};

/* What is said: a word, and bytes with it. */
struct turn {
	char word[TURNS_WORD_BYTES];
	const void *bytes; /* of one that was heard: the library's, until the next turn */
	size_t size_bytes;
};

/* One's own end. */
struct turns {
	dmonitor *monitor;
	char side; /* a letter of its own for each of the two */
};

/* The first turn, where the other one may not stand in line yet: say ${said} while holding the
 * monitor, and wait for the answer, however long it takes. */
int turns_begin(const struct turns *turns, const struct turn *said, struct turn *heard);

/* Enter, and hear what the other one has said in its first turn, or before it ended. */
int turns_listen(const struct turns *turns, struct turn *heard);

/* Say ${said} while holding the monitor, and hear the answer. Blocks until there is one. */
int turns_speak(const struct turns *turns, const struct turn *said, struct turn *heard);

/* Leave for good while holding the monitor: with a last word, or, where ${last} is NULL, so that
 * nothing is left of what was said. */
int turns_end(const struct turns *turns, const struct turn *last);

#endif
