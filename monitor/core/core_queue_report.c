/* core_queue_report.c: read-only views of the queues, for QUEUES, STATUS and permission checks. */
#include "core_queue_internal.h"

#include <errno.h>

/* The number of entries in one QUEUES reply. Each queue and each holder of items counts as one. */
enum { PAGE = 100 };

static struct queue *skip_discarded(struct queue *queue)
{
	while (queue != NULL && queue->discarded)
		queue = RB_NEXT(queue_tree, NULL, queue);
	return queue;
}

/* Count the handles that have reserved items, up to a limit; fill ${holders} unless it is NULL. */
static size_t list_holders(const struct queue *queue, struct dmonitor_holder *holders)
{
	const struct handle *handle;
	size_t count = 0;

	DL_FOREACH (queue->handles, handle) {
		const struct session *session = handle->session;

		if (handle->reserved_count == 0 || count == DMONITOR_REPORT_CLIENTS)
			continue;
		if (holders != NULL)
			holders[count] =
			    (struct dmonitor_holder){ session->id, session->label,
				                      handle->reserved_count, session->peer == 0 };
		count++;
	}
	return count;
}

static struct dmonitor_listed_queue describe(const struct dmonitor_core *core, struct queue *queue,
                                             struct dmonitor_holder *holders)
{
	struct dmonitor_listed_queue listed = { .name = queue->name,
		                                .settings = queue_settings(queue),
		                                .items = queue->items,
		                                .holders = holders,
		                                .holder_count = list_holders(queue, holders) };
	const struct item *oldest = item_first_ready(queue);
	const struct queue_wait *wait;
	const struct handle *handle;

	if (oldest != NULL)
		listed.oldest_ms =
		    (int64_t)((queue_now_ns(core, queue) - oldest->ready_ns) / 1000000);
	DL_COUNT(queue->handles, handle, listed.handles);
	DL_COUNT(queue->waits[WAIT_PUT], wait, listed.producers);
	DL_COUNT(queue->waits[WAIT_TAKE], wait, listed.consumers);
	DL_COUNT(queue->waits[WAIT_JOIN], wait, listed.joiners);
	return listed;
}

int queues_list(struct dmonitor_core *core, struct dmonitor_event *event)
{
	const char *name = event->request->queue.name;
	struct dmonitor_reply reply = reply_to(event->request, DMONITOR_STATUS_OK);
	struct queue key = { .id = event->request->queue.first_id }, *page[PAGE];
	struct queue *queue = name != NULL
	                          ? queue_find(core, name)
	                          : skip_discarded(RB_NFIND(queue_tree, &core->queues.by_id, &key));
	struct dmonitor_queue_list *list;
	struct dmonitor_holder *holders;
	size_t count = 0, holder_count = 0;

	while (queue != NULL && count + holder_count < PAGE) {
		page[count++] = queue;
		holder_count += list_holders(queue, NULL);
		queue = name != NULL ? NULL : skip_discarded(RB_NEXT(queue_tree, NULL, queue));
	}
	list = malloc(sizeof(*list) + count * sizeof(list->queues[0]) +
	              holder_count * sizeof(*holders));
	if (list == NULL)
		return ENOMEM;
	list->next_id = queue == NULL ? 0 : queue->id;
	list->count = count;
	holders = (struct dmonitor_holder *)(void *)&list->queues[count];
	for (size_t i = 0; i < count; i++) {
		list->queues[i] = describe(core, page[i], holders);
		holders += list->queues[i].holder_count;
	}
	reply.queues = list;
	core_emit(core, event->peer, &reply);
	return 0;
}

void queues_report(const struct dmonitor_core *core, struct dmonitor_status_report *report)
{
	report->queues = HASH_COUNT(core->queues.by_name);
	report->items = core->queues.items;
}

const char *queue_awaited(const struct session *session)
{
	const struct handle *handle = session->queues.wait.handle;

	return handle == NULL ? NULL : handle->queue->name;
}

int64_t queues_reserved_by(const struct session *session)
{
	const struct handle *handle;
	int64_t count = 0;

	DL_FOREACH2 (session->queues.handles, handle, session_next)
		count += handle->reserved_count;
	return count;
}
