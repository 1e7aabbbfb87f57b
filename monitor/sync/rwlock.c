/*
 * rwlock.c: many read, or one writes.
 *
 * Who writes owns the shared monitor for as long. Who reads enters it too, so that all go in one
 * line, but leaves it at once, owning a monitor of its own, NAME/NUMBER, while it reads. Who is to
 * write then enters each of these once: so it waits for all who read, and for nobody who has died.
 * Meanwhile it is inside, and who comes later waits behind it.
 *
 * The variable "readers" tells up to which number there may be readers, and whether somebody is
 * still to be told that a writer died. It keeps the monitor on the server, so a handle that closes
 * removes it if the lock is idle. It exists whenever the lock is held: a client of 0.2.0 that has
 * to create it overlooks that a writer died.
 */
#include <errno.h>
#include <stdlib.h>

#include "monitor/client/client_write.h"
#include "monitor/dmonitor_sync.h"
#include "shared.h"

/* The numbers of "readers". */
enum { COUNT, WRITER_DIED, LENGTH };

enum use { NONE, READING, WRITING };

struct dmonitor_rwlock {
	struct shared shared;
	dmonitor *reader; /* ours while we read, and tried first the next time */
	uint64_t number;  /* its number; 0: we have not read yet */
	enum use use;
	bool abandoned;
	bool requested; /* the lock, at least once: closing must clean up */
};

/* Read "readers", and create it if it is missing. shared_write() is the last resort, because other
 * clients can overtake the caller during it. */
static int get_readers(const dmonitor_rwlock *lock, uint64_t *readers)
{
	const struct shared *shared = &lock->shared;
	int error;

	while ((error = shared_get(shared, "readers", readers, LENGTH)) == ENOENT) {
		const uint64_t first[LENGTH] = { [WRITER_DIED] =
			                             dmonitor_abandoned(shared->monitor) };

		if ((error = shared_set(shared, "readers", first, LENGTH)) == 0 &&
		    (error = dmonitor_write_now(shared->monitor)) == ENOTSUP)
			error = shared_write(shared);
		if (error != 0)
			break;
	}
	return error;
}

/* The highest reader's monitor that may exist. A client that crashed in the shared monitor may have
 * entered a new one without recording it. */
static uint64_t highest_reader(const dmonitor_rwlock *lock, const uint64_t *readers)
{
	return readers[COUNT] + dmonitor_abandoned(lock->shared.monitor);
}

/* Become the owner of the reader's monitor ${number}. EBUSY: somebody else reads by it, or another
 * handle of this session. */
static int read_by(dmonitor_rwlock *lock, uint64_t number, int64_t timeout_ms)
{
	int error = 0;

	if (number != lock->number || lock->reader == NULL) {
		dmonitor_close(&lock->reader);
		error = shared_open_numbered(&lock->shared, number, &lock->reader);
	}
	if (error != 0)
		return error;
	lock->number = number;
	error = dmonitor_enter_for(lock->reader, timeout_ms);
	return error == EDEADLK ? EBUSY : error;
}

/* Read by a monitor of its own. Numbers of those who have ended are used again. */
static int begin_to_read(dmonitor_rwlock *lock, uint64_t *count)
{
	uint64_t number = lock->number;
	int error = EBUSY;

	if (number == 0 && *count > 0)
		number = 1 + dmonitor_token(lock->shared.monitor) % *count;
	if (number > 0 && number <= *count)
		error = read_by(lock, number, 0);
	return error == EBUSY ? read_by(lock, ++*count, -1) : error;
}

/* See that this session has not entered ${monitor}: it would wait for itself. Outside, a check
 * gives EPERM and asks nobody. */
static int check_outside(const dmonitor_rwlock *lock, dmonitor *monitor)
{
	const int error = dmonitor_check(monitor);

	if (error == 0)
		return dmonitor_explain(lock->shared.session, EDEADLK,
		                        "this session already holds %s for reading or writing",
		                        lock->shared.name);
	return error == EPERM ? 0 : error;
}

/* Wait until nobody reads by the monitor ${number}. */
static int outlast(const dmonitor_rwlock *lock, uint64_t number, int64_t deadline_ns)
{
	dmonitor *reader;
	int error = shared_open_numbered(&lock->shared, number, &reader);

	if (error != 0)
		return error;
	if ((error = check_outside(lock, reader)) == 0 &&
	    (error = dmonitor_enter_for(reader, shared_left_ms(deadline_ns))) == 0)
		error = shared_leave(reader);
	dmonitor_close(&reader);
	return error;
}

/* Wait until nobody reads any more. */
static int begin_to_write(const dmonitor_rwlock *lock, uint64_t *count, int64_t deadline_ns)
{
	int error = 0;

	while (*count > 0 && (error = outlast(lock, *count, deadline_ns)) == 0)
		--*count;
	return error;
}

/* Begin, inside. Who fails leaves it to the next to be told that a writer died. */
static int begin(dmonitor_rwlock *lock, enum use use, int64_t deadline_ns)
{
	uint64_t before[LENGTH], now[LENGTH];
	int error = get_readers(lock, before), set = 0;

	if (error != 0)
		return error;
	now[COUNT] = highest_reader(lock, before);
	lock->abandoned = before[WRITER_DIED] != 0 || dmonitor_abandoned(lock->shared.monitor);
	error = use == READING ? begin_to_read(lock, &now[COUNT])
	                       : begin_to_write(lock, &now[COUNT], deadline_ns);
	now[WRITER_DIED] = error != 0 && lock->abandoned;
	if (now[COUNT] != before[COUNT] || now[WRITER_DIED] != before[WRITER_DIED])
		set = shared_set(&lock->shared, "readers", now, LENGTH);
	if (error == 0 && set != 0 && use == READING)
		shared_leave(lock->reader);
	return error != 0 ? error : set;
}

static int use_for(dmonitor_rwlock *lock, enum use use, int64_t timeout_ms)
{
	const int64_t deadline_ns = shared_deadline(timeout_ms);
	int error;

	if (lock == NULL)
		return dmonitor_explain(NULL, EINVAL, "the read-write lock argument is NULL");
	error = check_outside(lock, lock->use == READING ? lock->reader : lock->shared.monitor);
	if (error != 0)
		return error;
	lock->requested = true;
	if ((error = shared_enter(&lock->shared, deadline_ns)) == 0) {
		error = begin(lock, use, deadline_ns);
		if (error != 0) {
			shared_exit(&lock->shared, error);
		} else if (use == READING && (error = shared_exit(&lock->shared, 0)) != 0) {
			/* Who writes may not know of us. */
			shared_leave(lock->reader);
		}
	}
	if (error == 0)
		lock->use = use;
	return error == EBUSY || error == ETIMEDOUT ? shared_late(&lock->shared, timeout_ms)
	                                            : error;
}

int dmonitor_rwlock_open(dmonitor_session *session, const char *name, dmonitor_rwlock **result)
{
	dmonitor_rwlock *lock;
	int error;

	if (result == NULL)
		return dmonitor_explain(session, EINVAL,
		                        "dmonitor_rwlock_open: the output pointer is NULL");
	lock = calloc(1, sizeof(*lock));
	if (lock == NULL)
		return dmonitor_explain(session, ENOMEM,
		                        "out of memory while opening a read-write lock");
	error = shared_open(&lock->shared, session, "rwlock", name);
	if (error != 0)
		free(lock);
	else
		*result = lock;
	return error;
}

int dmonitor_rwlock_read_for(dmonitor_rwlock *lock, int64_t timeout_ms)
{
	return use_for(lock, READING, timeout_ms);
}

int dmonitor_rwlock_read(dmonitor_rwlock *lock)
{
	return use_for(lock, READING, -1);
}

int dmonitor_rwlock_write_for(dmonitor_rwlock *lock, int64_t timeout_ms)
{
	return use_for(lock, WRITING, timeout_ms);
}

int dmonitor_rwlock_write(dmonitor_rwlock *lock)
{
	return use_for(lock, WRITING, -1);
}

bool dmonitor_rwlock_abandoned(const dmonitor_rwlock *lock)
{
	return lock != NULL && lock->use != NONE && lock->abandoned;
}

int dmonitor_rwlock_unlock(dmonitor_rwlock *lock)
{
	enum use use;

	if (lock == NULL)
		return dmonitor_explain(NULL, EINVAL, "the read-write lock argument is NULL");
	use = lock->use;
	lock->use = NONE;
	if (use == NONE)
		return dmonitor_explain(lock->shared.session, EPERM,
		                        "cannot unlock %s: this handle does not hold it",
		                        lock->shared.name);
	return shared_leave(use == READING ? lock->reader : lock->shared.monitor);
}

/* Inside the shared monitor, drop the readers that have finished or crashed, and remove "readers"
 * if it has nothing left to report. Returns the number of a reader that still holds the lock, or 0.
 */
static uint64_t drop_readers(const dmonitor_rwlock *lock)
{
	const struct shared *shared = &lock->shared;
	uint64_t readers[LENGTH] = { 0 };
	int error = shared_get(shared, "readers", readers, LENGTH);

	if (error != 0 && error != ENOENT)
		return 0;
	readers[COUNT] = highest_reader(lock, readers);
	readers[WRITER_DIED] |= dmonitor_abandoned(shared->monitor);
	do
		error = begin_to_write(lock, &readers[COUNT], 0);
	while (error == EINTR);
	if (readers[COUNT] == 0 && readers[WRITER_DIED] == 0)
		dmonitor_unset(shared->monitor, "readers");
	else
		shared_set(shared, "readers", readers, LENGTH);
	return error == EBUSY ? readers[COUNT] : 0;
}

/* Remove an idle lock from the server, without queuing. If a monitor is busy, its owner cleans up
 * when it closes. A reader that closed while this handle was inside has relied on that rule, so
 * the reader is checked again afterwards. */
static void clean_up(const dmonitor_rwlock *lock)
{
	uint64_t reader;
	int error;

	if (check_outside(lock, lock->shared.monitor) != 0)
		return;
	do {
		do
			error = dmonitor_enter_for(lock->shared.monitor, 0);
		while (error == EINTR);
		if (error != 0)
			return;
		reader = drop_readers(lock);
	} while (shared_leave(lock->shared.monitor) == 0 && reader != 0 &&
	         outlast(lock, reader, 0) == 0);
}

int dmonitor_rwlock_close(dmonitor_rwlock **address)
{
	dmonitor_rwlock *lock;
	int error;

	if (address == NULL)
		return dmonitor_explain(NULL, EINVAL, "the read-write lock argument is NULL");
	lock = *address;
	*address = NULL;
	if (lock == NULL)
		return 0;
	error = lock->use == NONE ? 0 : dmonitor_rwlock_unlock(lock);
	dmonitor_close(&lock->reader);
	if (error == 0 && lock->requested)
		clean_up(lock);
	dmonitor_close(&lock->shared.monitor);
	free(lock);
	/* Only a handle that was inherited by fork() gives that. */
	return error == EINVAL ? 0 : error;
}
