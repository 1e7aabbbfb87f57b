/*
 * crew_act.c: a worker's puts and gets, and when a consumer may be killed.
 *
 * A consumer is killed only while it works on items that were delivered for the first time. No item
 * therefore reaches the delivery limit, no acknowledgement is in doubt, and the run terminates.
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "crew_internal.h"

static int put_many(void *buffer, struct bounded_buffer_item *items, size_t count, size_t *added)
{
	return bounded_buffer_put_many(buffer, items, count, -1, added);
}

static int get_many(void *buffer, struct bounded_buffer_item *items, size_t max_count,
                    size_t *count)
{
	return bounded_buffer_get_many(buffer, items, max_count, -1, count);
}

static int reserve(void *buffer, struct bounded_buffer_item *items, size_t max_count, size_t *count)
{
	return bounded_buffer_reserve(buffer, items, max_count, BOUNDED_BUFFER_ACK_PREVIOUS, -1,
	                              count);
}

static int ack(void *buffer, const struct bounded_buffer_item *items, size_t count)
{
	return bounded_buffer_ack(buffer, items, count);
}

struct shift {
	const struct crew_plan *plan;
	struct board *board;
	struct actor actor;
	struct distribution_random random;
	uint64_t share; /* the number of items to put or get */
};

static int produce(struct shift *shift, size_t count)
{
	for (size_t i = 0; i < count; i++)
		actor_work(&shift->plan->produce, &shift->random);
	actor_make_many(&shift->actor, count);
	return actor_put(&shift->actor);
}

static void consume(struct shift *shift)
{
	const struct actor *actor = &shift->actor;
	struct board *board = shift->board;
	/* Allow a kill only if the redelivered items will fit in the log (2 * share entries). */
	bool killable =
	    shift->plan->consumers_die && board->forfeited + actor->count <= shift->share;

	for (size_t i = 0; killable && i < actor->count; i++)
		killable = actor->items[i].deliveries == 1;
	if (killable) {
		board->reserved = actor->count;
		__atomic_store_n(&board->killable_at, actor->log->count, __ATOMIC_RELEASE);
	}
	for (size_t i = 0; i < actor->count; i++)
		actor_work(&shift->plan->consume, &shift->random);
	if (killable && __atomic_exchange_n(&board->killable_at, 0, __ATOMIC_ACQ_REL) == 0)
		for (;;)
			pause(); /* the parent has chosen this worker, and will kill it */
}

bool crew_choose_victim(struct crew *crew, struct picture_kill *victim)
{
	const struct crew_plan *plan = &crew->plan;

	for (size_t i = 0; i < plan->consumers; i++) {
		const size_t consumer = crew->candidate++ % plan->consumers;
		const size_t index = plan->producers + consumer;
		struct board *board = &crew->boards[index];
		uint64_t shown = crew->histories[index].told;

		if (shown == 0 ||
		    !__atomic_compare_exchange_n(&board->killable_at, &shown, 0, false,
		                                 __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE))
			continue;
		const struct audit_entry *first =
		    &crew->logs[index].entries[shown - board->reserved];

		board->forfeited += board->reserved;
		*victim = (struct picture_kill){ consumer,
			                         board->reserved,
			                         { first->producer, first->number } };
		return true;
	}
	return false;
}

int crew_act(const struct crew_plan *plan, size_t index, bounded_buffer *buffer,
             struct board *board, struct audit_log *log,
             int (*observe)(void *observer, int64_t now_ns), void *observer)
{
	const bool producer = index < plan->producers;
	struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	struct shift shift = { .plan = plan, .board = board, .share = crew_items_of(plan, index) };
	struct actor *actor = &shift.actor;
	int error = 0;

	*actor = (struct actor){ .port = actor_port(buffer),
		                 .number = (uint32_t)(producer ? index : index - plan->producers),
		                 .item_bytes = plan->item_bytes,
		                 .bytes = calloc(producer ? plan->batch : 1, plan->item_bytes),
		                 .log = log,
		                 .items = plan->storage == BOUNDED_BUFFER_SERVER ? items : NULL,
		                 .acks = plan->ack };
	if (actor->bytes == NULL)
		return ENOMEM;
	actor->port.put_many = put_many;
	actor->port.get_many = plan->ack ? reserve : get_many;
	actor->port.ack = ack;
	bounded_buffer_watch(buffer, &board->watch);
	distribution_seed(&shift.random, plan->seed, (uint64_t)actor->number << 1 | !producer);
	for (uint64_t left = shift.share + board->forfeited - log->count; error == 0 && left > 0;
	     left -= actor->count) {
		const size_t count = left < plan->batch ? left : plan->batch;

		error = producer ? produce(&shift, count) : actor_get_many(actor, count);
		if (error == 0 && actor->count == 0)
			error = ESTALE; /* the session was lost, which is fatal in the demo */
		if (error == 0 && observe != NULL)
			error = observe(observer, actor->end_ns);
		if (error == 0 && !producer)
			consume(&shift);
	}
	if (error == 0)
		error = actor_ack(actor);
	free(actor->bytes);
	return error;
}
