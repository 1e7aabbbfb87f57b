#include "core_workers.h"

#include <string.h>
#include <sys/param.h>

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
 * have at least ${credit_bytes} for ${limit}, and must not belong to the queue ${excluded}. */
static struct handle *find_reserving(const struct dmonitor_core *core,
                                     const struct dmonitor_request *request,
                                     enum worker_limit limit, int64_t credit_bytes,
                                     const struct queue *excluded)
{
	if (request->session == NULL || core->queues.items.counts[DMONITOR_ITEM_RESERVED] == 0)
		return NULL;
	const struct session *sender = session_of_secret(core, request->session);

	if (sender == NULL)
		return NULL;
	for (struct handle *handle = core->queues.handles; handle != NULL; handle = handle->hh.next)
		if (handle->reserved_count > 0 && handle->credit_bytes[limit] >= credit_bytes &&
		    handle->queue != excluded && is_same_worker(sender, handle->session))
			return handle;
	return NULL;
}

bool dmonitor_core_is_worker(const struct dmonitor_core *core,
                             const struct dmonitor_request *request)
{
	return find_reserving(core, request, WORKER_DISK, 0, NULL) != NULL;
}

/* The size of the data in ${request}, counting ${overhead_bytes} for each item or variable. */
static int64_t cost_of(const struct dmonitor_request *request, int64_t overhead_bytes)
{
	int64_t bytes = 0;

	for (const struct dmonitor_variable *data = request->changes; data != NULL;
	     data = data->next)
		bytes += (int64_t)data->size_bytes + overhead_bytes;
	return bytes;
}

/* Return a handle whose credit for ${limit} covers ${request}, or NULL. */
static struct handle *find_credit(const struct dmonitor_core *core,
                                  const struct dmonitor_request *request, enum worker_limit limit)
{
	const struct handle *target = queue_handle_find(core, request->queue.handle);

	return find_reserving(core, request, limit, cost_of(request, CREDIT_ITEM_COST),
	                      target == NULL ? NULL : target->queue);
}

bool dmonitor_core_spend_credit(struct dmonitor_core *core, const struct dmonitor_request *request,
                                enum worker_limit limit)
{
	struct handle *handle = find_credit(core, request, limit);

	if (handle != NULL)
		handle->credit_bytes[limit] -= cost_of(request, CREDIT_ITEM_COST);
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

enum worker_rank dmonitor_core_worker_rank(const struct dmonitor_core *core,
                                           const struct dmonitor_request *request,
                                           enum worker_limit limit)
{
	if (!dmonitor_core_is_worker(core, request))
		return RANK_NO_WORKER;

	const bool is_empty = dmonitor_core_puts_into_empty_queue(core, request);

	if (find_credit(core, request, limit) != NULL)
		return is_empty ? RANK_CREDIT_EMPTY_QUEUE : RANK_CREDIT;
	return is_empty ? RANK_WORKER_EMPTY_QUEUE : RANK_WORKER;
}

bool dmonitor_core_admit_to_reserve(struct dmonitor_core *core,
                                    const struct dmonitor_request *request)
{
	/* How far each rank may exceed the base, in eighths of the base. */
	static const int64_t EIGHTHS[WORKER_RANKS] = { [RANK_WORKER] = 1,
		                                       [RANK_WORKER_EMPTY_QUEUE] = 2,
		                                       [RANK_CREDIT] = 4,
		                                       [RANK_CREDIT_EMPTY_QUEUE] = 8 };
	const int64_t limit_bytes = core->options.limits.queue_bytes;
	const int64_t stored_bytes = core->queues.items.bytes;
	const int64_t wanted_bytes = stored_bytes + cost_of(request, DMONITOR_ITEM_COST);
	int64_t *base_bytes = &core->queues.reserve_base_bytes;

	if (request->action != DMONITOR_ACTION_PUT)
		return false;
	if (wanted_bytes <= limit_bytes) {
		*base_bytes = 0;
		return false;
	}

	if (*base_bytes <= 0 || *base_bytes > stored_bytes)
		*base_bytes = stored_bytes;
	*base_bytes = MAX(*base_bytes, limit_bytes);

	const enum worker_rank rank = dmonitor_core_worker_rank(core, request, WORKER_QUEUE_BYTES);

	if (wanted_bytes > *base_bytes + *base_bytes * EIGHTHS[rank] / 8)
		return false;
	dmonitor_core_spend_credit(core, request, WORKER_QUEUE_BYTES);
	return true;
}
