#include "journal_reserve.h"

#include <string.h>
#include <sys/param.h>

#include "monitor/core/core_workers.h"

/* The size of a part on a nearly full volume. */
enum { MIN_PART_BYTES = 16 << 10 };

/* The free space that a write must leave, so that the server can still start and delete data.
 * Unlike the parts, these floors are not affected by a restart. More urgent writes have lower
 * floors. */
static const int64_t FLOOR_BYTES[RESERVE_PARTS] = {
	[RESERVE_LOCKS] = 64 << 10,
	[RESERVE_EVENTS] = 112 << 10,
	[RESERVE_RESULTS] = 128 << 10,
	[RESERVE_GENERAL] = 128 << 10,
};
enum { EMPTY_QUEUE_FLOOR_BYTES = 96 << 10 };

/* The highest cost of a small write, which is enough for a value of 1 KiB. */
enum { SMALL_COST_BYTES = 4096 };

/* The lock variables, whose formats are fixed by released clients. The C library's locks have their
 * own monitors. Python's use ordinary ones, so their variables are recognised by name and size. */
static const char *const C_LOCKS[] = { "semaphore:", "barrier:", "rwlock:" };
static const char *const PYTHON_VARIABLES[] = { "value", "round", "broken", "reset" };
enum { LOCK_VALUE_BYTES = 48 };

static bool is_lock_variable(const char *monitor, const struct dmonitor_variable *variable)
{
	/* A semaphore's lists of held permits have no fixed size. */
	if (variable->unset || strcmp(variable->name, "taken") == 0 ||
	    strcmp(variable->name, "claims") == 0)
		return true;
	if (variable->size_bytes > LOCK_VALUE_BYTES)
		return false;
	for (size_t i = 0; i < sizeof(C_LOCKS) / sizeof(*C_LOCKS); i++)
		if (strncmp(monitor, C_LOCKS[i], strlen(C_LOCKS[i])) == 0)
			return true;
	for (size_t i = 0; i < sizeof(PYTHON_VARIABLES) / sizeof(*PYTHON_VARIABLES); i++)
		if (strcmp(variable->name, PYTHON_VARIABLES[i]) == 0)
			return true;
	return false;
}

static bool is_for_a_lock(const struct dmonitor_request *request)
{
	if (request->action == DMONITOR_ACTION_PUT || request->monitor_name == NULL)
		return false;
	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next)
		if (!is_lock_variable(request->monitor_name, change))
			return false;
	return true;
}

static bool is_for_an_event(const struct dmonitor_request *request)
{
	const struct dmonitor_variable *change = request->changes;

	return request->action != DMONITOR_ACTION_PUT && change->next == NULL &&
	       strcmp(change->name, "set") == 0 && change->size_bytes <= LOCK_VALUE_BYTES;
}

/* Refill ${part} from ${freed_bytes}, and return the rest. A negative amount is a charge. */
static int64_t refill(struct reserve *reserve, int part, int64_t freed_bytes)
{
	const int64_t refund_bytes = MIN(freed_bytes, reserve->used_bytes[part]);

	reserve->used_bytes[part] -= refund_bytes;
	return freed_bytes - refund_bytes;
}

/* Charge the data's growth since the latest request to the part that admitted it. If the data has
 * shrunk, refill that part first, because its clients have probably deleted their own data. */
static void settle(struct reserve *reserve, int64_t data_bytes)
{
	int64_t freed_bytes = reserve->data_bytes - data_bytes;

	if (reserve->admitted)
		freed_bytes = refill(reserve, (int)reserve->latest, freed_bytes);
	for (int part = 0; part < RESERVE_PARTS && freed_bytes > 0; part++)
		freed_bytes = refill(reserve, part, freed_bytes);
	reserve->data_bytes = data_bytes;
}

/* The limit for the bytes that ${part} has used. Each restart refills the parts, so the two large
 * ones also keep some space free. */
static int64_t limit_of(enum reserve_part part, const struct reserve_demand *demand)
{
	switch (part) {
	case RESERVE_LOCKS:
	case RESERVE_EVENTS:
		return demand->quota / 32;
	case RESERVE_RESULTS: /* half of what was free, because acknowledgements soon refill it */
		return demand->free - demand->cost - MIN(demand->size / 8, REQUEST_BYTES);
	default:
		return MIN(demand->quota / 8, demand->free - demand->size / 4);
	}
}

static bool has_room(const struct reserve *reserve, enum reserve_part part,
                     const struct reserve_demand *demand)
{
	/* Allow for the data in the -wal file, in the main file, and in the next stage's result. */
	if (demand->free - 3 * demand->cost < FLOOR_BYTES[part])
		return false;
	/* On a nearly full volume, admit one result at a time. */
	if (part == RESERVE_RESULTS && reserve->used_bytes[part] == 0)
		return true;
	return reserve->used_bytes[part] + demand->cost <=
	       MAX(limit_of(part, demand), MIN_PART_BYTES);
}

/* An empty queue accepts a result even if the part is used up. Otherwise a pipeline would deadlock
 * once an early stage has filled the part, because the next stage could not pass any item on. */
static bool has_room_for_result(const struct reserve *reserve, const struct dmonitor_core *core,
                                const struct dmonitor_request *request,
                                const struct reserve_demand *demand)
{
	if (dmonitor_core_puts_into_empty_queue(core, request))
		return demand->free - 2 * demand->cost >= EMPTY_QUEUE_FLOOR_BYTES;
	return has_room(reserve, RESERVE_RESULTS, demand);
}

/* Whether any client may use the general part for this request. It then keeps the queues working in
 * a journal that variables have filled, and small variables in one that items have filled. */
static bool is_small(const struct dmonitor_request *request, const struct reserve_demand *demand)
{
	if (request->action == DMONITOR_ACTION_PUT)
		return demand->items + demand->cost <= limit_of(RESERVE_GENERAL, demand);
	return demand->cost <= SMALL_COST_BYTES;
}

bool reserve_admit(struct reserve *reserve, struct dmonitor_core *core,
                   const struct dmonitor_request *request, const struct reserve_demand *demand)
{
	settle(reserve, demand->items + demand->variables);
	reserve->admitted = true;
	if (has_room(reserve, RESERVE_LOCKS, demand) && is_for_a_lock(request))
		reserve->latest = RESERVE_LOCKS;
	else if (has_room(reserve, RESERVE_EVENTS, demand) && is_for_an_event(request))
		reserve->latest = RESERVE_EVENTS;
	else if (has_room_for_result(reserve, core, request, demand) &&
	         dmonitor_core_spend_credit(core, request, WORKER_DISK))
		reserve->latest = RESERVE_RESULTS;
	else if (has_room(reserve, RESERVE_GENERAL, demand) &&
	         (is_small(request, demand) || dmonitor_core_is_worker(core, request)))
		reserve->latest = RESERVE_GENERAL;
	else
		reserve->admitted = false;
	return reserve->admitted;
}
