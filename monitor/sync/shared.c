/* shared.c: access to the monitor that stores a semaphore's, barrier's or rwlock's state. */
#include "shared.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "monitor/base/clock.h"

enum { NUMBER_BYTES = 8 };

int shared_open(struct shared *shared, dmonitor_session *session, const char *kind,
                const char *name)
{
	char mapped[DMONITOR_SYNC_NAME_BYTES + 1];

	if (session == NULL || name == NULL || name[0] == '\0')
		return dmonitor_explain(session, EINVAL, "dmonitor_%s_open: %s", kind,
		                        session == NULL ? "the session argument is NULL"
		                                        : "the name is NULL or empty");
	dmonitor_name_fit(name, DMONITOR_SYNC_NAME_BYTES, mapped);
	shared->session = session;
	snprintf(shared->name, sizeof(shared->name), "%s:%s", kind, mapped);
	return dmonitor_open(session, shared->name, 0, &shared->monitor);
}

int shared_open_numbered(const struct shared *shared, uint64_t number, dmonitor **monitor)
{
	char name[SHARED_NAME_BYTES + 1 + SHARED_NUMBER_ROOM];

	snprintf(name, sizeof(name), "%s/%" PRIu64, shared->name, number);
	return dmonitor_open(shared->session, name, 0, monitor);
}

int64_t shared_left_ms(int64_t deadline_ns)
{
	return dmonitor_clock_milliseconds_to(deadline_ns);
}

void shared_begin(struct shared *shared, int64_t deadline_ns)
{
	shared->deadline_ns = deadline_ns;
	dmonitor_set_deadline(shared->session, deadline_ns);
}

void shared_end(struct shared *shared)
{
	shared_begin(shared, 0);
}

bool shared_has_given_up(const struct shared *shared)
{
	return shared->deadline_ns != 0 && dmonitor_unreachable(shared->session) &&
	       shared_left_ms(shared->deadline_ns) == 0;
}

int shared_enter(const struct shared *shared, int64_t deadline_ns)
{
	const int64_t left_ms = shared_left_ms(deadline_ns);

	return dmonitor_enter_for(shared->monitor, left_ms >= 0 && left_ms < SHARED_MIN_WAIT_MS
	                                               ? SHARED_MIN_WAIT_MS
	                                               : left_ms);
}

int shared_enter_uninterruptible(const struct shared *shared)
{
	int error;

	dmonitor_ignore_signals(shared->monitor, true);
	do
		error = dmonitor_enter(shared->monitor);
	while (error == ECONNABORTED);
	dmonitor_ignore_signals(shared->monitor, false);
	return error;
}

int shared_leave(dmonitor *monitor)
{
	const int error = dmonitor_exit(monitor);

	return error == ENOMEM ? dmonitor_exit(monitor) : error;
}

int shared_exit(const struct shared *shared, int error)
{
	const int left = shared_leave(shared->monitor);

	return error != 0 ? error : left;
}

uint64_t shared_number(const unsigned char *bytes)
{
	uint64_t number = 0;

	for (size_t i = NUMBER_BYTES; i-- > 0;)
		number = number << 8 | bytes[i];
	return number;
}

int shared_get(const struct shared *shared, const char *name, uint64_t *numbers, size_t count)
{
	const void *value;
	size_t size_bytes;
	const int error = dmonitor_get(shared->monitor, name, &value, &size_bytes);
	const unsigned char *bytes = value;

	if (error != 0)
		return error;
	if (size_bytes != count * NUMBER_BYTES)
		return dmonitor_explain(shared->session, EPROTO,
		                        "variable %s of %s has an unexpected size: another program "
		                        "may be writing to that monitor",
		                        name, shared->name);
	for (size_t i = 0; i < count; i++)
		numbers[i] = shared_number(bytes + i * NUMBER_BYTES);
	return 0;
}

int shared_set(const struct shared *shared, const char *name, const uint64_t *numbers, size_t count)
{
	unsigned char bytes[SHARED_NUMBERS_MAX * NUMBER_BYTES];

	for (size_t i = 0; i < count * NUMBER_BYTES; i++)
		bytes[i] = (unsigned char)(numbers[i / NUMBER_BYTES] >> i % NUMBER_BYTES * 8);
	return dmonitor_set(shared->monitor, name, bytes, count * NUMBER_BYTES);
}

int shared_commit(const struct shared *shared)
{
	int error;

	dmonitor_ignore_signals(shared->monitor, true);
	error = dmonitor_wait_for(shared->monitor, "written", 0);
	dmonitor_ignore_signals(shared->monitor, false);
	return error == ETIMEDOUT ? 0 : error;
}

int shared_explain_timeout(const struct shared *shared, int64_t timeout_ms)
{
	return timeout_ms == 0
	           ? dmonitor_explain(shared->session, EBUSY, "%s is not available without waiting",
	                              shared->name)
	           : dmonitor_explain(shared->session, ETIMEDOUT,
	                              "%s did not become available within %lld ms", shared->name,
	                              (long long)timeout_ms);
}
