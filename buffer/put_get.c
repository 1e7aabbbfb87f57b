/*
 * put_get.c: put and get over the two conditions of a monitor. Where the items lie is the
 * storage's business.
 *
 * No wake-up is lost. Whoever is awakened on a condition either does its operation, which uses the
 * wake-up, or finds that an earlier one in the line was faster, and then there is nothing left to
 * be awakened for; or it leaves for another reason, such as an item too large for its room, and
 * then passes the wake-up on before it leaves. Where the server refuses to write what the operation
 * has done, it is owed to the others, and is given in an ownership of its own. That a waiter is
 * killed is seen to by the server, which passes on what was not used, and awakens all if an owner
 * dies.
 *
 * A wait that says ETIMEDOUT has used no wake-up: who was signalled before its deadline counts as
 * signalled, and gets 0. So to leave after a time-out with the buffer still full (or empty) robs
 * nobody. But the buffer is looked at once more: the time it took to come back inside may have
 * changed it, and who holds the monitor and can go on should.
 */
#include "queue.h"

#include <errno.h>

#include "monitor/base/clock.h"
#include "monitor/client/explain.h"
#include "monitor/client/ownership.h"

/* Even a call with a shorter timeout waits this long for the monitor, because a busy monitor does
 * not mean that the buffer is full or empty. */
enum { ENTRY_MS_MIN = 100 };

/* One put or get: what it is about, and how it goes. */
struct operation {
	bool put;          /* else get */
	const void *given; /* the item to put, of size_bytes */
	void *room;        /* for the item to get, whose size goes to size_bytes */
	size_t room_bytes;
	size_t size_bytes;
	size_t length; /* of the buffer, before it moves, as far as that was looked for */
	bool done;     /* the item has moved */
};

/* The monitor is ours. What we did in an earlier ownership is confirmed by that. */
static void tell_inside(struct bounded_buffer *buffer)
{
	tell(&buffer->watch->owned, dmonitor_latest_token(buffer->access.monitor));
	tell(&buffer->watch->phase, BOUNDED_BUFFER_INSIDE);
}

static const char *awaited_by(const struct operation *operation)
{
	return operation->put ? NOT_FULL : NOT_EMPTY;
}

/* Awaken others, who will find ${length} items. While the monitor is ours as a loan, that waits
 * until we give it back: all have their turns then, as far as there is something to do. Else there
 * is a signal on ${condition} for the one item that moved; NULL: none did. */
static int awaken_others(struct bounded_buffer *buffer, size_t length, const char *condition)
{
	const char *names[2];
	size_t count = 0;
	int error;

	if (length > 0)
		names[count++] = NOT_EMPTY;
	if (length < buffer->capacity)
		names[count++] = NOT_FULL;
	error = dmonitor_give_turns(buffer->access.monitor, names, count);
	if (error != ENOTSUP)
		return error;
	return condition == NULL ? 0 : dmonitor_signal(buffer->access.monitor, condition);
}

/* Wait until there is room for the operation's item, or an item for its room. Returns ETIMEDOUT
 * only if there still is none. */
static int await_turn(struct bounded_buffer *buffer, struct operation *operation,
                      int64_t deadline_ns)
{
	struct bounded_buffer_watch *watch = buffer->watch;
	const size_t enough = operation->put ? buffer->capacity : 2;
	bool woken = false;
	int waited = 0;

	for (;;) {
		int error = handle_look(buffer, enough, &operation->length);

		if (error != 0)
			return error;
		if (operation->put ? operation->length < enough : operation->length > 0)
			return 0;
		if (waited != 0)
			return dmonitor_explain(buffer->session, waited,
			                        "timed out: buffer %s is still %s", buffer->name,
			                        operation->put ? "full" : "empty");
		if (woken)
			tell(&watch->futile, watch->futile + 1);
		if ((error = awaken_others(buffer, operation->length, NULL)) != 0)
			return error;
		tell(&watch->phase, BOUNDED_BUFFER_WAITING);
		const int64_t left_ms = access_left_ms(deadline_ns);
		waited = left_ms == 0 ? ETIMEDOUT
		                      : dmonitor_wait_for(buffer->access.monitor,
		                                          awaited_by(operation), left_ms);
		if (waited != 0 && waited != ETIMEDOUT)
			return waited;
		tell_inside(buffer);
		if ((woken = waited == 0))
			tell(&watch->waits, watch->waits + 1);
	}
}

/* Move the item. The other side is signalled before: that takes effect only when we leave, and if
 * there is no memory for it, nothing has happened yet. */
static int move(struct bounded_buffer *buffer, struct operation *operation)
{
	struct bounded_buffer_watch *watch = buffer->watch;
	const uint64_t token = dmonitor_latest_token(buffer->access.monitor);
	int error;

	error = operation->put ? awaken_others(buffer, operation->length + 1, NOT_EMPTY)
	                       : awaken_others(buffer, operation->length - 1, NOT_FULL);
	if (error != 0)
		return error;
	tell(&watch->token, token);
	tell(&watch->begun, watch->begun + 1);
	if (operation->put)
		error =
		    buffer->storage->put(buffer->state, operation->given, operation->size_bytes);
	else
		error = buffer->storage->get(buffer->state, operation->room, operation->room_bytes,
		                             &operation->size_bytes);
	if (error != 0) {
		tell(&watch->begun, watch->begun - 1);
		return explain_use(buffer->session, buffer->name, error);
	}
	if (!buffer->storage->with_exit)
		tell(&watch->moved, watch->moved + 1);
	operation->done = true;
	buffer->token = token;
	return 0;
}

/* That the server does not answer in time is, as long as no item has moved, no unknown outcome. */
static int nothing_moved(int error)
{
	return error == ECONNABORTED ? ETIMEDOUT : error;
}

/* How the operation has ended, if the exit ended with ${left}. The item has moved while we took
 * ourselves for the owner. If the server does not confirm that we were, all that can be said is
 * that we do not know. */
static int outcome(struct bounded_buffer *buffer, struct operation *operation, int left,
                   int64_t deadline_ns)
{
	struct bounded_buffer_watch *watch = buffer->watch;

	/* The server has released the monitor without storing the change or sending the signal. */
	if (left == ENOSPC) {
		operation->done = false;
		tell(&watch->begun, watch->begun - 1);
		access_refused(&buffer->access, deadline_ns);
		return ENOSPC;
	}
	if (buffer->storage->with_exit && left == 0)
		tell(&watch->moved, watch->moved + 1);
	else if (buffer->storage->with_exit)
		tell(&watch->unknown, watch->unknown + 1);
	if (left == 0)
		return 0;
	return dmonitor_explain(buffer->session, ECONNABORTED,
	                        "%.400s; the item may or may not have been transferred",
	                        dmonitor_error(buffer->session));
}

/* All of a put or get. */
static int operate(struct bounded_buffer *buffer, struct operation *operation, int64_t timeout_ms)
{
	const int64_t entry_ms =
	    timeout_ms >= 0 && timeout_ms < ENTRY_MS_MIN ? ENTRY_MS_MIN : timeout_ms;
	const int64_t deadline_ns = dmonitor_deadline_ns(timeout_ms);
	const int64_t entry_deadline_ns = dmonitor_deadline_ns(entry_ms);
	int error, left;

	dmonitor_set_deadline(buffer->session, deadline_ns);
	tell(&buffer->watch->phase, BOUNDED_BUFFER_ENTERING);
	error = access_enter(&buffer->access, entry_ms, entry_deadline_ns);
	if (error == EBUSY || error == ETIMEDOUT)
		return timeout_ms == 0 ? EBUSY : ETIMEDOUT;
	if (error != 0)
		return nothing_moved(error);
	tell_inside(buffer);
	if ((error = await_turn(buffer, operation, deadline_ns)) == 0)
		error = move(buffer, operation);
	/* Whatever awakened us may still be good for somebody else. */
	if (error != 0 && error != ETIMEDOUT)
		dmonitor_signal(buffer->access.monitor, awaited_by(operation));
	/* A transfer waits for its confirmation: giving up would make its outcome unknown. */
	if (operation->done)
		dmonitor_set_deadline(buffer->session, 0);
	left = access_leave(&buffer->access);
	return operation->done ? outcome(buffer, operation, left, entry_deadline_ns)
	                       : nothing_moved(error);
}

static int perform(struct bounded_buffer *buffer, struct operation *operation, int64_t timeout_ms)
{
	const int error = operate(buffer, operation, timeout_ms);

	dmonitor_set_deadline(buffer->session, 0);
	tell(&buffer->watch->phase, BOUNDED_BUFFER_OUTSIDE);
	return error;
}

int handle_check_item(struct bounded_buffer *buffer, const void *item, size_t size_bytes)
{
	if (buffer == NULL || (item == NULL && size_bytes > 0))
		return handle_incomplete(buffer);
	if (size_bytes > buffer->item_max_bytes && size_bytes <= DMONITOR_BATCH_BYTES &&
	    is_queue(buffer))
		queue_refresh(buffer);
	if (size_bytes > buffer->item_max_bytes)
		return dmonitor_explain(
		    buffer->session, EMSGSIZE,
		    "an item of %zu bytes exceeds the maximum of %zu bytes for buffer %s",
		    size_bytes, buffer->item_max_bytes, buffer->name);
	return 0;
}

int bounded_buffer_put_for(bounded_buffer *buffer, const void *item, size_t size_bytes,
                           int64_t timeout_ms)
{
	struct operation operation = { .put = true, .given = item, .size_bytes = size_bytes };
	struct bounded_buffer_item single = { .bytes = item, .size_bytes = size_bytes };
	const int error = handle_check_item(buffer, item, size_bytes);
	size_t added = 0;

	if (error != 0)
		return error;
	return is_queue(buffer) ? queue_put(buffer, &single, 1, 0, timeout_ms, &added)
	                        : perform(buffer, &operation, timeout_ms);
}

int bounded_buffer_put(bounded_buffer *buffer, const void *item, size_t size_bytes)
{
	return bounded_buffer_put_for(buffer, item, size_bytes, -1);
}

int bounded_buffer_get_for(bounded_buffer *buffer, void *item, size_t room_bytes,
                           size_t *size_bytes, int64_t timeout_ms)
{
	struct operation operation = { .room = item, .room_bytes = room_bytes };
	int error;

	if (buffer == NULL || size_bytes == NULL || (item == NULL && room_bytes > 0))
		return handle_incomplete(buffer);
	if (is_queue(buffer))
		return queue_get(buffer, item, room_bytes, size_bytes, timeout_ms);
	error = perform(buffer, &operation, timeout_ms);
	if (operation.done)
		*size_bytes = operation.size_bytes;
	return error;
}

int bounded_buffer_get(bounded_buffer *buffer, void *item, size_t room_bytes, size_t *size_bytes)
{
	return bounded_buffer_get_for(buffer, item, room_bytes, size_bytes, -1);
}
