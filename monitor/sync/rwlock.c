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
 *
 * NAME/NUMBER is also the shared monitor of the lock of that name, here called a row. The names
 * cannot change, because released programs rely on them. A reader therefore skips a number that is
 * busy or has "readers". A writer may skip a number only if no reader holds it, and a released
 * reader can hold any number. So a row's writer stores its fencing token in the variable "writer":
 * while that token is current, the owner is not a reader.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/client/client_write.h"
#include "monitor/dmonitor_sync.h"
#include "shared.h"

/* The numbers of "readers". */
enum { COUNT, WRITER_DIED, LENGTH };

/* How long a query waits for its reply after the deadline. */
enum { QUERY_GRACE_MS = 250 };

enum use { NONE, READING, WRITING };

/* An acquisition in progress. It outlives a call that is suspended. */
struct attempt {
	enum use use; /* NONE: there is none */
	int64_t timeout_ms, deadline_ns;
	bool withdrawn; /* it may start no further wait */
	bool entered;   /* it holds the shared monitor */
	bool met_row;
	int64_t skip_ns; /* it may skip rows until then */
	uint64_t stored[LENGTH], count;
	dmonitor *awaited; /* the monitor of the reader that a suspended writer waits for */
};

struct dmonitor_rwlock {
	struct shared shared;
	dmonitor *reader; /* ours while we read, and tried first the next time */
	uint64_t number;  /* its number; 0: we have not read yet */
	enum use use;
	bool abandoned;
	bool is_row;    /* its name ends in a slash and a number */
	bool marked;    /* this handle has set "writer" */
	bool requested; /* the lock, at least once: closing must clean up */
	struct attempt attempt;
};

/* If the caller is about to write a row, set "writer", and return whether this call has done so.
 * Entering a lent monitor again must stay free of messages. */
static bool mark(dmonitor_rwlock *lock)
{
	if (!lock->is_row || lock->attempt.use != WRITING || lock->marked)
		return false;
	const uint64_t token = dmonitor_token(lock->shared.monitor);

	lock->marked = token != 0 && token == dmonitor_loan(lock->shared.monitor) &&
	               shared_set(&lock->shared, "writer", &token, 1) == 0;
	return lock->marked;
}

static void unmark(dmonitor_rwlock *lock)
{
	if (lock->marked)
		dmonitor_unset(lock->shared.monitor, "writer");
	lock->marked = false;
}

/* Read "readers", and create it if it is missing. shared_write() is the last resort, because other
 * clients can overtake the caller during it. */
static int get_readers(dmonitor_rwlock *lock, uint64_t *readers)
{
	const struct shared *shared = &lock->shared;
	int error;

	while ((error = shared_get(shared, "readers", readers, LENGTH)) == ENOENT) {
		const uint64_t first[LENGTH] = { [WRITER_DIED] =
			                             dmonitor_abandoned(shared->monitor) };

		if ((error = shared_set(shared, "readers", first, LENGTH)) != 0)
			break;
		mark(lock); /* in the same message */
		if ((error = dmonitor_write_now(shared->monitor)) == ENOTSUP)
			error = shared_write(shared);
		if (error != 0)
			break;
	}
	if (error != 0 || !mark(lock) || (error = dmonitor_write_now(shared->monitor)) == 0)
		return error;
	unmark(lock);
	return error == ENOSPC || error == ENOTSUP ? 0 : error;
}

/* Whether ${monitor}, which the caller holds, belongs to a row. */
static bool is_row(dmonitor *monitor)
{
	const void *value;
	size_t size_bytes;

	return dmonitor_get(monitor, "readers", &value, &size_bytes) == 0;
}

/* Exit a numbered monitor. A row's next holder must still learn that its writer died. */
static int pass(dmonitor_rwlock *lock, dmonitor *monitor)
{
	const bool row = is_row(monitor), kept = dmonitor_keep_abandoned(monitor, row);
	const int error = shared_leave(monitor);

	dmonitor_keep_abandoned(monitor, kept);
	lock->attempt.met_row |= row;
	return error;
}

/* 0 if a row's writer holds ${monitor}, and EBUSY if a reader may hold it. */
static int check_row_writer(dmonitor_rwlock *lock, dmonitor *monitor, int64_t deadline_ns)
{
	const int64_t left_ms = shared_left_ms(deadline_ns);
	const int64_t timeout_ms = left_ms < 0 ? -1 : left_ms + QUERY_GRACE_MS;
	unsigned char token[sizeof(uint64_t)] = { 0 };
	size_t size_bytes;
	int error =
	    dmonitor_peek_for(monitor, "writer", token, sizeof(token), &size_bytes, timeout_ms);

	if (error == 0)
		error = dmonitor_check_token(monitor, shared_number(token), timeout_ms);
	lock->attempt.met_row |= error == 0;
	return error == 0 || error == EINTR || error == ECONNABORTED || error == ESTALE ? error
	                                                                                : EBUSY;
}

/* Skipping takes time too, and a table can have any number of rows. */
static bool is_late(const dmonitor_rwlock *lock)
{
	return lock->attempt.met_row && dmonitor_clock_now_ns() > lock->attempt.skip_ns;
}

/* The highest reader's monitor that may exist. A client that crashed in the shared monitor may have
 * entered a new one without recording it. */
static uint64_t highest_reader(const dmonitor_rwlock *lock, const uint64_t *readers)
{
	return readers[COUNT] + dmonitor_abandoned(lock->shared.monitor);
}

/* Become the owner of the reader's monitor ${number}. EBUSY: somebody else reads by it, or another
 * handle of this session, or it belongs to a row. */
static int read_by(dmonitor_rwlock *lock, uint64_t number)
{
	int error = 0;

	if (number != lock->number || lock->reader == NULL) {
		dmonitor_close(&lock->reader);
		error = shared_open_numbered(&lock->shared, number, &lock->reader);
	}
	if (error != 0)
		return error;
	lock->number = number;
	error = dmonitor_enter_for(lock->reader, 0);
	if (error == 0 && is_row(lock->reader) && (error = pass(lock, lock->reader)) == 0)
		return EBUSY;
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
		error = read_by(lock, number);
	while (error == EBUSY && !is_late(lock)) {
		error = read_by(lock, ++*count);
		lock->attempt.met_row = true; /* no reader has a new number */
	}
	return error;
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

/* 0 if no reader holds the numbered ${monitor}, otherwise EBUSY or EDEADLK. */
static int probe(dmonitor_rwlock *lock, dmonitor *monitor, int64_t deadline_ns)
{
	int error = check_outside(lock, monitor);

	if (error != 0)
		return error == EDEADLK && is_row(monitor) ? 0 : error;
	error = dmonitor_enter_for(monitor, 0);
	if (error == EBUSY)
		return check_row_writer(lock, monitor, deadline_ns);
	return error != 0 ? error : pass(lock, monitor);
}

/* Wait until nobody reads by the monitor ${number}. */
static int outlast(dmonitor_rwlock *lock, uint64_t number, int64_t deadline_ns)
{
	dmonitor **reader = &lock->attempt.awaited;
	const bool resumes = *reader != NULL;
	int error = resumes ? EBUSY : shared_open_numbered(&lock->shared, number, reader);

	if (error == 0)
		error = probe(lock, *reader, deadline_ns);
	if (error == EBUSY && (resumes || shared_left_ms(deadline_ns) != 0) &&
	    (error = dmonitor_enter_for(*reader, shared_left_ms(deadline_ns))) == 0)
		error = pass(lock, *reader);
	if (error != EINPROGRESS)
		dmonitor_close(reader);
	return error;
}

/* Wait until nobody reads any more. */
static int begin_to_write(dmonitor_rwlock *lock, uint64_t *count, int64_t deadline_ns)
{
	int error = 0;

	while (*count > 0 && (error = outlast(lock, *count, deadline_ns)) == 0)
		if (--*count > 0 && is_late(lock))
			return EBUSY;
	return error;
}

/* Enter the shared monitor, and read its state. */
static int enter(dmonitor_rwlock *lock)
{
	struct attempt *attempt = &lock->attempt;
	int error = shared_enter(&lock->shared, attempt->deadline_ns);

	if (error != 0)
		return error;
	if ((error = get_readers(lock, attempt->stored)) != 0) {
		unmark(lock);
		return shared_exit(&lock->shared, error);
	}
	attempt->entered = true;
	attempt->skip_ns = dmonitor_deadline_ns(SHARED_LEAST_MS);
	if (attempt->skip_ns < attempt->deadline_ns)
		attempt->skip_ns = attempt->deadline_ns;
	attempt->count = highest_reader(lock, attempt->stored);
	lock->abandoned =
	    attempt->stored[WRITER_DIED] != 0 || dmonitor_abandoned(lock->shared.monitor);
	return 0;
}

/* Record an attempt that has ended with ${error}, and exit the shared monitor unless the caller now
 * writes. After a failure, the next holder is notified that a writer died. */
static int finish(dmonitor_rwlock *lock, int error)
{
	const struct attempt *attempt = &lock->attempt;
	const bool reads = error == 0 && attempt->use == READING;
	uint64_t now[LENGTH] = { [COUNT] = attempt->count };
	int set = 0;

	now[WRITER_DIED] = error != 0 && lock->abandoned;
	if (memcmp(now, attempt->stored, sizeof(now)) != 0)
		set = shared_set(&lock->shared, "readers", now, LENGTH);
	error = error != 0 ? error : set;
	if (error != 0)
		unmark(lock);
	if (error != 0 || reads)
		error = shared_exit(&lock->shared, error);
	if (error != 0 && reads) /* writers may not know of this reader */
		shared_leave(lock->reader);
	return error;
}

/* Start or continue the attempt. */
static int advance(dmonitor_rwlock *lock)
{
	struct attempt *attempt = &lock->attempt;
	int error = attempt->entered ? 0 : enter(lock);

	if (error != 0)
		return error;
	error = attempt->use == READING
	            ? begin_to_read(lock, &attempt->count)
	            : begin_to_write(lock, &attempt->count,
	                             attempt->withdrawn ? 0 : attempt->deadline_ns);
	return error == EINPROGRESS ? error : finish(lock, error);
}

/* 0 if the handle may start an attempt. */
static int check_unused(const dmonitor_rwlock *lock)
{
	dmonitor *held = dmonitor_rwlock_monitor(lock);
	const int error = check_outside(lock, held != NULL ? held : lock->shared.monitor);

	if (error != 0 || held == NULL)
		return error;
	return dmonitor_explain(lock->shared.session, ESTALE, "this handle has lost %s",
	                        lock->shared.name);
}

/* Run a new or a suspended attempt until it ends or is suspended. */
static int run(dmonitor_rwlock *lock, bool is_new)
{
	struct attempt *attempt = &lock->attempt;
	int error;

	shared_begin(&lock->shared, attempt->deadline_ns);
	if ((error = is_new ? check_unused(lock) : 0) == 0) {
		lock->requested = true;
		do
			error = advance(lock);
		while (error == EINPROGRESS && attempt->timeout_ms == 0);
	}
	shared_end(&lock->shared);
	return error;
}

static int use_for(dmonitor_rwlock *lock, enum use use, int64_t timeout_ms)
{
	if (lock == NULL)
		return dmonitor_explain(NULL, EINVAL, "the read-write lock argument is NULL");
	struct attempt *attempt = &lock->attempt;
	const bool is_new = attempt->use == NONE;

	if (is_new)
		*attempt = (struct attempt){ .use = use,
			                     .timeout_ms = timeout_ms,
			                     .deadline_ns = dmonitor_deadline_ns(timeout_ms) };
	else if (attempt->use == use)
		attempt->withdrawn = dmonitor_is_withdrawn(lock->shared.session);
	else
		return dmonitor_explain(lock->shared.session, EALREADY,
		                        "another call on %s is suspended: repeat it first",
		                        lock->shared.name);
	const int error = run(lock, is_new);

	if (error == EINPROGRESS)
		return error;
	attempt->use = NONE;
	if (error == 0)
		lock->use = use;
	if (error == EBUSY && attempt->withdrawn)
		return dmonitor_explain(lock->shared.session, EINTR,
		                        "interrupted by a signal handler while waiting for %s",
		                        lock->shared.name);
	return error == EBUSY || error == ETIMEDOUT
	           ? shared_late(&lock->shared, attempt->timeout_ms)
	           : error;
}

static bool ends_in_number(const char *name)
{
	const char *slash = strrchr(name, '/');

	return slash != NULL && slash[1] >= '1' &&
	       slash[strspn(slash + 1, "0123456789") + 1] == '\0';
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
	lock->is_row = ends_in_number(lock->shared.name);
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

dmonitor *dmonitor_rwlock_monitor(const dmonitor_rwlock *lock)
{
	if (lock == NULL || lock->use == NONE)
		return NULL;
	return lock->use == READING ? lock->reader : lock->shared.monitor;
}

int dmonitor_rwlock_unlock(dmonitor_rwlock *lock)
{
	int error;

	if (lock == NULL)
		return dmonitor_explain(NULL, EINVAL, "the read-write lock argument is NULL");
	if (lock->use == NONE)
		return dmonitor_explain(lock->shared.session, EPERM,
		                        "cannot unlock %s: this handle does not hold it",
		                        lock->shared.name);
	unmark(lock);
	error = shared_leave(dmonitor_rwlock_monitor(lock));
	if (error != EALREADY)
		lock->use = NONE;
	return error;
}

/* Inside the shared monitor, drop the readers that have finished or crashed, and remove "readers"
 * if it has nothing left to report. Returns the number of a reader that still holds the lock, or 0.
 */
static uint64_t drop_readers(dmonitor_rwlock *lock)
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
	/* Remove a crashed writer's mark. On a loan, the removal of this session's own mark must
	 * reach the server before a reader of the session can take this number. */
	if (lock->is_row && (dmonitor_unset(shared->monitor, "writer") != 0 ||
	                     dmonitor_confirm(shared->monitor) != 0))
		return 0;
	if (readers[COUNT] == 0 && readers[WRITER_DIED] == 0)
		dmonitor_unset(shared->monitor, "readers");
	else
		shared_set(shared, "readers", readers, LENGTH);
	return error == EBUSY ? readers[COUNT] : 0;
}

/* Remove an idle lock from the server, without queuing. If a monitor is busy, its owner cleans up
 * when it closes. A reader that closed while this handle was inside has relied on that rule, so
 * the reader is checked again afterwards. */
static void clean_up(dmonitor_rwlock *lock)
{
	uint64_t reader;
	int error;

	if (check_outside(lock, lock->shared.monitor) != 0)
		return;
	lock->attempt.skip_ns = INT64_MAX;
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
	if (lock->attempt.use != NONE) {
		dmonitor_withdraw(lock->shared.session);
		use_for(lock, lock->attempt.use, 0);
	}
	error = lock->use == NONE ? 0 : dmonitor_rwlock_unlock(lock);
	dmonitor_close(&lock->reader);
	if (error == 0 && lock->requested)
		clean_up(lock);
	dmonitor_close(&lock->shared.monitor);
	free(lock);
	/* Only a handle that was inherited by fork() gives that. */
	return error == EINVAL ? 0 : error;
}
