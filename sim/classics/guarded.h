/*
 * guarded.h: variables of a program that are a monitor's own (dmonitor_set, dmonitor_get): inside
 * they are as the last owner left them, wherever that was, and outside they are nobody's business.
 *
 * Whoever has entered reads them, works on them as on any others, and writes what it has changed
 * just before it exits or waits. The library lets that go with the exit or wait, all or nothing: so
 * who is killed inside leaves them as it found them, and nobody ever sees them half changed.
 */
#ifndef SIM_CLASSICS_GUARDED_H
#define SIM_CLASSICS_GUARDED_H

#include <stddef.h>
#include <stdint.h>

#include "monitor/dmonitor.h"

/* A variable, or the elements of an array, which are variables each: "name/0", "name/1"... */
struct guarded {
	const char *name; /* NULL ends a table of them */
	void *value;
	size_t size_bytes;     /* of an element */
	const uint64_t *count; /* of elements; NULL: it is no array */
};

/* Rows of such a table, for the program's variables of these names. */
#define GUARDED(variable)                                                                          \
	{                                                                                          \
#variable, &(variable), sizeof(variable), NULL                                     \
	}
#define GUARDED_EACH(variable, count)                                                              \
	{                                                                                          \
#variable, (variable), sizeof((variable)[0]), &(count)                             \
	}

/**
 * guarded_read(variables, monitor):
 * Make them what the owner before us left. What nobody has written yet stays as it is: as the
 * program begins with it.
 *
 * Errors   those of dmonitor_get(); EPROTO: one has another size
 */
int guarded_read(const struct guarded *variables, dmonitor *monitor);

/* Let those that are not so on the server be written by the next exit or wait. Errors: those of
 * dmonitor_set(). */
int guarded_write(const struct guarded *variables, dmonitor *monitor);

/* Let the next exit or wait remove them from the server. Errors: those of dmonitor_unset(). */
int guarded_remove(const struct guarded *variables, dmonitor *monitor);

#endif
