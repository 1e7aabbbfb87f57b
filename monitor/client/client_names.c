/* client_names.c: the signals that a monitor holds back, as lists of names. */
#include "client.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A monitor caches this many names between critical sections, so that a program that signals the
 * same few conditions does not allocate for each signal. */
enum { CACHED_NAMES = 16 };

/* The monitor's own copy of ${name}; NULL: out of memory. */
static const char *keep(dmonitor *monitor, const char *name)
{
	struct dmonitor_condition_name *kept;

	HASH_FIND_STR(monitor->condition_names, name, kept);
	if (kept != NULL)
		return kept->name;
	kept = calloc(1, sizeof(*kept));
	if (kept == NULL)
		return NULL;
	strcpy(kept->name, name);
	HASH_ADD_STR(monitor->condition_names, name, kept);
	if (kept->hh.tbl == NULL) {
		free(kept);
		return NULL;
	}
	return kept->name;
}

int dmonitor_names_hold(dmonitor *monitor, struct dmonitor_held_names *list, const char *name)
{
	const char *kept = keep(monitor, name);

	if (kept == NULL)
		return ENOMEM;
	if (list->count == list->room) {
		const size_t room = list->room * 2 + 4;
		const char **grown = realloc(list->names, room * sizeof(*grown));

		if (grown == NULL)
			return ENOMEM;
		list->names = grown;
		list->room = room;
	}
	list->names[list->count++] = kept;
	return 0;
}

static size_t list_bytes(const struct dmonitor_held_names *list)
{
	size_t bytes = 0;

	for (size_t i = 0; i < list->count; i++)
		bytes += strlen(list->names[i]) + strlen("\"\",");
	return bytes;
}

size_t dmonitor_names_bytes(const dmonitor *monitor)
{
	return list_bytes(&monitor->signals) + list_bytes(&monitor->broadcasts);
}

static void free_copies(dmonitor *monitor)
{
	struct dmonitor_condition_name *kept, *next;

	HASH_ITER (hh, monitor->condition_names, kept, next) {
		HASH_DEL(monitor->condition_names, kept);
		free(kept);
	}
}

void dmonitor_names_clear(dmonitor *monitor)
{
	monitor->signals.count = 0;
	monitor->broadcasts.count = 0;
	if (HASH_COUNT(monitor->condition_names) > CACHED_NAMES)
		free_copies(monitor);
}

void dmonitor_names_free(dmonitor *monitor)
{
	free(monitor->signals.names);
	free(monitor->broadcasts.names);
	free_copies(monitor);
}
