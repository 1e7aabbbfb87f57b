/* actor.c: one operation. Nothing here allocates, prints or locks, but for what the port does: that
 * is what is measured. */
#include "actor.h"

#include <errno.h>

#include "monitor/base/clock.h"
#include "actor_batch.h"

static int port_put(void *context, const void *item, size_t size_bytes)
{
	return bounded_buffer_put(context, item, size_bytes);
}

static int port_get(void *context, void *item, size_t room_bytes, size_t *size_bytes)
{
	return bounded_buffer_get(context, item, room_bytes, size_bytes);
}

static uint64_t port_token(void *context)
{
	return bounded_buffer_token(context);
}

struct actor_port actor_port(bounded_buffer *buffer)
{
	return (struct actor_port){
		.context = buffer, .put = port_put, .get = port_get, .token = port_token
	};
}

static void make(struct actor *actor, uint32_t producer, uint64_t number, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		actor->item =
		    (struct item){ .producer = producer, .number = (uint32_t)(number + i) };
		item_write(&actor->item, actor->bytes + i * actor->item_bytes, actor->item_bytes);
	}
	actor->count = count;
}

void actor_make_many(struct actor *actor, size_t count)
{
	make(actor, actor->number, actor->log->first_number + actor->log->count, count);
}

void actor_make_mark(struct actor *actor, uint32_t number)
{
	make(actor, ITEM_MARK, number, 1);
}

bool actor_marked(const struct actor *actor)
{
	return actor->item.producer == ITEM_MARK;
}

/* Whether an operation that ended with ${error} is to be logged. */
static bool counts(const struct actor *actor, int error)
{
	return error == 0 || (error == ECONNABORTED && actor->unconfirmed != AUDIT_CERTAIN);
}

static int note(struct actor *actor, int error)
{
	struct audit_entry entry = { .producer = actor->item.producer,
		                     .number = actor->item.number };

	if (actor_marked(actor)) {
		actor->log->marks++;
		return 0;
	}
	entry.token = actor->port.token(actor->port.context);
	return audit_log_add(actor->log, &entry, error == 0 ? AUDIT_CERTAIN : actor->unconfirmed);
}

int actor_put(struct actor *actor)
{
	if (actor->items != NULL)
		return actor_batch_put(actor);
	const int error = actor->port.put(actor->port.context, actor->bytes, actor->item_bytes);

	actor->end_ns = dmonitor_clock_now_ns();
	return counts(actor, error) ? note(actor, error) : error;
}

int actor_get_many(struct actor *actor, size_t max_count)
{
	if (actor->items != NULL)
		return actor_batch_get(actor, max_count);
	size_t size_bytes = 0;
	const int error =
	    actor->port.get(actor->port.context, actor->bytes, actor->item_bytes, &size_bytes);

	actor->end_ns = dmonitor_clock_now_ns();
	if (!counts(actor, error))
		return error;
	if (size_bytes != actor->item_bytes ||
	    item_read(actor->bytes, size_bytes, &actor->item) != 0)
		return EPROTO;
	actor->count = !actor_marked(actor);
	actor->ends = actor_marked(actor) && actor->item.number == actor->end_mark;
	return note(actor, error);
}

void actor_work(const struct distribution *work_ns, struct distribution_random *random)
{
	const int64_t duration_ns = distribution_draw(work_ns, random);

	if (duration_ns > 0)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + duration_ns);
}

uint64_t actor_share(uint64_t items, size_t workers, size_t number)
{
	return items / workers + (number < items % workers ? 1 : 0);
}
