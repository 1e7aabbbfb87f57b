/* explain.c: error messages for failures of the backends that store a buffer's items. */
#include "handle.h"

#include <errno.h>
#include <string.h>

#include "monitor/client/explain.h"
#include "ring.h"
#include "room.h"

int explain_open(const struct storage *storage, const struct storage_place *place, int result)
{
	const size_t capacity_max = storage->capacity_max(place->item_max_bytes);
	char room[ROOM_TEXT_BYTES];

	if (result == EEXIST)
		return dmonitor_explain(
		    place->session, result,
		    "buffer %s already exists with a different capacity or item size: open it with "
		    "the same values, or discard it first",
		    place->name);
	if (place->capacity > capacity_max)
		return dmonitor_explain(place->session, result,
		                        "buffer capacity %zu is too large: the server can store at "
		                        "most %zu items of %zu bytes",
		                        place->capacity, capacity_max, place->item_max_bytes);
	if (result == EPROTO)
		return explain_use(place->session, place->name, result);
	if (storage->with_exit && result != ENOMEM)
		return result;
	if (result == ENOSPC) {
		room_describe(ring_bytes(place->capacity, place->item_max_bytes), room);
		return dmonitor_explain(place->session, result, "%s", room);
	}
	if (result == ENOENT)
		return dmonitor_explain(
		    place->session, result,
		    "cannot create buffer %s because this system has no /dev/shm: mount it, or use "
		    "the variables storage in every process",
		    place->name);
	if (result == EACCES && storage->find(place) == 0)
		return dmonitor_explain(
		    place->session, result,
		    "buffer %s is in another user's shared memory: run all of its processes as the "
		    "same user, or use the variables storage in every process",
		    place->name);
	return dmonitor_explain(place->session, result, "cannot open the storage of buffer %s: %s",
	                        place->name, strerror(result));
}

int explain_use(dmonitor_session *session, const char *name, int result)
{
	switch (result) {
	case ENOENT:
		return dmonitor_explain(session, result, "buffer %s was discarded", name);
	case ESTALE:
		return dmonitor_explain(
		    session, result, "the session no longer holds the monitor of buffer %s", name);
	case EMSGSIZE:
		return dmonitor_explain(
		    session, result,
		    "the next item in buffer %s is larger than the destination (room_bytes)", name);
	case EACCES:
		return dmonitor_explain(
		    session, result,
		    "buffer %s belongs to another user; only that user can remove it", name);
	case EPROTO:
		return dmonitor_explain(session, result,
		                        "the data stored for %s is not a valid buffer", name);
	default:
		return result;
	}
}
