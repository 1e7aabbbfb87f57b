/* name_map.h: maps any text to a wire name, as section 1 of docs/protocol.md specifies. Stored data
 * and other clients depend on the mapping, so it must never change. */
#ifndef DMONITOR_NAME_MAP_H
#define DMONITOR_NAME_MAP_H

#include "monitor/wire/wire.h"

/* A mapped name ends with this marker and a digest. */
#define DMONITOR_NAME_MARKER "@@"

enum {
	DMONITOR_NAME_SUFFIX_BYTES = 2 + 32,
	DMONITOR_SYNC_NAME_BYTES = 96 /* maximum length of NAME in "semaphore:NAME" and the like */
};

/* Return the wire name of a monitor, condition or queue: ${text} itself, or ${mapped}. NULL and ""
 * are returned unchanged, for the caller to reject. */
const char *dmonitor_name_map(const char *text, char mapped[DMONITOR_NAME_BYTES + 1]);

/* Write the wire name of the non-empty ${text}: at most ${limit} bytes and a NUL. */
void dmonitor_name_fit(const char *text, size_t limit, char *mapped);

/* If ${text} is KIND:NAME of an object in dmonitor_sync.h, write the wire name of its monitor and
 * return true. */
bool dmonitor_name_map_sync(const char *text, char mapped[DMONITOR_NAME_BYTES + 1]);

/* Copy ${text}, replacing each run of bytes that are neither allowed in wire names nor in ${kept}
 * with "_". Write at most ${limit} bytes and a NUL, and return the length. */
size_t dmonitor_name_readable(const char *text, const char *kept, size_t limit, char *readable);

#endif
