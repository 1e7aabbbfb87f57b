/*
 * storage.h: where a buffer's items lie, as the buffer sees it.
 *
 * The buffer owns the monitor whenever it calls one of these, but for close; a storage may
 * read the monitor's token, and nothing else of it changes hands. None of them waits for room or
 * for items: that is done outside, on the monitor's conditions.
 *
 * A put or get that returns 0 must be complete by then, or become so with the exit of the monitor;
 * one that returns anything else must have changed nothing. A process that is killed anywhere must
 * leave every put and get whole or absent.
 */
#ifndef STORAGE_H
#define STORAGE_H

#include <stdbool.h>
#include <stddef.h>

#include "monitor/dmonitor.h"
#include "ring.h"

/* What identifies a buffer, and how large it is. Borrowed for the call. */
struct storage_place {
	dmonitor_session *session;
	dmonitor *monitor;     /* entered; stays valid until close */
	const char *server_id; /* dmonitor_server_id() */
	const char *name;      /* the buffer's */
	size_t capacity;
	size_t item_max_bytes;
};

struct storage {
	/* A put or get becomes complete with the exit of the monitor, and not before. */
	bool with_exit;
	/* The ring of ${state}, whose tokens can confirm a transfer; NULL without one. */
	struct ring *(*ring)(void *state);
	/* Map an existing ring from outside the monitor, for seizures only; may be NULL. On 0 the
	 * caller must abandon *${state}. */
	int (*peek)(const struct storage_place *place, void **state);
	/* How many items of that size fit; 0: none. */
	size_t (*capacity_max)(size_t item_max_bytes);
	/* Whether there is a buffer of that name here, of whatever sizes: 0, or ENOENT. The
	 * monitor of ${place} may be NULL; the call then does not enter it. */
	int (*find)(const struct storage_place *place);
	/* Find the buffer or make it, from within the monitor, which may be left and entered again
	 * before. EEXIST: it has other sizes. On 0 the caller owns *${state}. */
	int (*open)(const struct storage_place *place, void **state);
	/* Give ${state} back; of shared memory the last of all processes removes the items. The
	 * monitor need not be entered. */
	void (*close)(void *state);
	/* Give ${state} back in a process that inherited it by fork(): remove nothing. */
	void (*abandon)(void *state);
	/* Remove the buffer and all items, from within the monitor, which may be left and entered
	 * again once the buffer is there for nobody. */
	int (*discard)(void *state);
	/* How many items there are; it need not be looked for more than ${enough}. ESTALE: a later
	 * owner has been here. ENOENT: it was discarded. */
	int (*length)(void *state, size_t enough, size_t *length);
	/* Only where length has just found room. EMSGSIZE: above item_max_bytes. */
	int (*put)(void *state, const void *item, size_t size_bytes);
	/* Only where length has just found an item. EMSGSIZE: above ${room_bytes}; the item stays.
	 */
	int (*get)(void *state, void *item, size_t room_bytes, size_t *size_bytes);
};

extern const struct storage storage_shared_memory;
extern const struct storage storage_variables;

#endif
