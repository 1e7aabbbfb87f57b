/*
 * rwlock.c: many read, or one writes.
 *
 * Who writes owns the shared monitor for as long. Who reads enters it too, so that all go in one
 * line, but leaves it at once, owning a monitor of its own, NAME/NUMBER, while it reads. Who is to
 * write then enters each of these once: so it waits for all who read, and for nobody who has died.
 * Meanwhile it is inside, and who comes later waits behind it.
 *
 * The variable "readers" tells up to which number there may be readers, and whether somebody is
 * still to be told that a writer died.
 */
#include <errno.h>
#include <stdlib.h>

#include "../dmonitor_sync.h"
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
};

/* What stands there, which the first one writes. */
static int get_readers(const dmonitor_rwlock *lock, uint64_t *readers)
{
	static const uint64_t none[LENGTH];
	int error;

	while ((error = shared_get(&lock->shared, "readers", readers, LENGTH)) == ENOENT)
		if ((error = shared_set(&lock->shared, "readers", none, LENGTH)) != 0 ||
		    (error = shared_write(&lock->shared)) != 0)
			break;
	return error;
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
	now[COUNT] = before[COUNT];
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
	dmonitor_close(&lock->shared.monitor);
	free(lock);
	/* Only a handle that was inherited by fork() gives that. */
	return error == EINVAL ? 0 : error;
}
