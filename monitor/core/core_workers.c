#include "core_workers.h"

#include <string.h>

#include "core_queue_internal.h"

/* `dmonitor take` passes this many digits of its client ID's random part to its command, in
 * DMONITOR_WORKER. */
enum { WORKER_DIGITS = 8 };

static bool is_same_worker(const struct session *a, const struct session *b)
{
	const char *random_a = dmonitor_id_random_part(a->id);
	const char *random_b = dmonitor_id_random_part(b->id);

	if (random_a == NULL || random_b == NULL)
		return a == b;
	const size_t length = (size_t)(random_a - a->id);

	return (random_b == b->id + length && memcmp(a->id, b->id, length) == 0) ||
	       memcmp(random_a, random_b, WORKER_DIGITS) == 0;
}

/* Return a handle through which the sender of ${request} has reserved an item, or NULL. It must
 * have at least ${credit_bytes}, and must not belong to the queue ${excluded}. */
static struct handle *find_reserving(const struct dmonitor_core *core,
                                     const struct dmonitor_request *request, int64_t credit_bytes,
                                     const struct queue *excluded)
{
	if (request->session == NULL || core->queues.items.counts[DMONITOR_ITEM_RESERVED] == 0)
		return NULL;
	const struct session *sender = session_of_secret(core, request->session);

	if (sender == NULL)
		return NULL;
	for (struct handle *handle = core->queues.handles; handle != NULL; handle = handle->hh.next)
		if (handle->reserved_count > 0 && handle->credit_bytes >= credit_bytes &&
		    handle->queue != excluded && is_same_worker(sender, handle->session))
			return handle;
	return NULL;
}

bool dmonitor_core_is_worker(const struct dmonitor_core *core,
                             const struct dmonitor_request *request)
{
	return find_reserving(core, request, 0, NULL) != NULL;
}

bool dmonitor_core_spend_credit(struct dmonitor_core *core, const struct dmonitor_request *request)
{
	const struct handle *target = queue_handle_find(core, request->queue.handle);
	int64_t bytes = 0;

	for (const struct dmonitor_variable *data = request->changes; data != NULL;
	     data = data->next)
		bytes += (int64_t)data->size_bytes + CREDIT_ITEM_COST;
	struct handle *handle =
	    find_reserving(core, request, bytes, target == NULL ? NULL : target->queue);

	if (handle != NULL)
		handle->credit_bytes -= bytes;
	return handle != NULL;
}

bool dmonitor_core_puts_into_empty_queue(const struct dmonitor_core *core,
                                         const struct dmonitor_request *request)
{
	const struct handle *target = queue_handle_find(core, request->queue.handle);

	if (request->action != DMONITOR_ACTION_PUT || target == NULL)
		return false;
	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		if (state != DMONITOR_ITEM_FAILED && target->queue->items.counts[state] > 0)
			return false;
	return true;
}
