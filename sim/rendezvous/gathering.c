/* gathering.c: names, connections and the plan, as both sides of a gathering need them. */
#include "gathering.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "gathering_internal.h"

bool gathering_is_name(const char *name)
{
	const size_t length = strlen(name);

	return length > 0 && length <= GATHERING_NAME_MAX &&
	       strspn(name,
	              "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:/@-") ==
	           length;
}

const char *gathering_role_name(enum gathering_role role)
{
	static const char *const names[GATHERING_ROLES] = { "producer", "consumer", "locker" };

	return names[role];
}

size_t gathering_slots(const struct gathering_plan *plan)
{
	return plan->producers + plan->consumers + plan->lockers;
}

/* The library waits for the server's reply only 250 ms longer than the timeout. On a slower link,
 * a refusal therefore never arrives in time, and a grant does only if the timeout covers the round
 * trip. So a short attempt is repeated with a long timeout, and no grant by then means "held". */
int gathering_try_enter(dmonitor *monitor, int64_t timeout_ms)
{
	enum { SLOW_LINK_MS = 1000 };
	int error = dmonitor_enter_for(monitor, timeout_ms);

	if (error == ECONNABORTED && timeout_ms < SLOW_LINK_MS)
		error = dmonitor_enter_for(monitor, SLOW_LINK_MS);
	return error == ETIMEDOUT || error == ECONNABORTED ? EBUSY : error;
}

int gathering_name(struct gathering_plan *plan)
{
	uint64_t number;

	if (getrandom(&number, sizeof(number), 0) != sizeof(number))
		return EIO;
	if (strlen(plan->name) > GATHERING_NAME_MAX)
		return ENAMETOOLONG;
	snprintf(plan->instance, sizeof(plan->instance), "%s/%016" PRIx64, plan->name, number);
	return 0;
}

void gathering_worker_name(size_t producers, size_t index, char *text, size_t room_bytes)
{
	if (index < producers)
		snprintf(text, room_bytes, "producer %zu", index + 1);
	else
		snprintf(text, room_bytes, "consumer %zu", index - producers + 1);
}

void gathering_place_variable(size_t index, char text[GATHERING_VARIABLE_BYTES])
{
	snprintf(text, GATHERING_VARIABLE_BYTES, "place.%zu", index);
}

void gathering_joined_condition(size_t index, char text[GATHERING_VARIABLE_BYTES])
{
	snprintf(text, GATHERING_VARIABLE_BYTES, "joined.%zu", index);
}

int gathering_explain(char *error, int failure, const char *what, const dmonitor_session *session)
{
	const char *more = session != NULL ? dmonitor_error(session) : "";

	snprintf(error, GATHERING_ERROR_BYTES, "%s: %s%s%s", what, strerror(failure),
	         more[0] != '\0' ? ": " : "", more);
	return failure;
}

int gathering_check_release(const struct gathering_place *place, const char *own, const char *peer,
                            char *error)
{
	const int order = strverscmp(place->peer_release, DMONITOR_VERSION);

	if (order == 0)
		return 0;
	if (order < 0)
		snprintf(error, GATHERING_ERROR_BYTES,
		         "the %s is of an older release than the %s: upgrade the %s to %s", peer,
		         own, peer, DMONITOR_VERSION);
	else
		snprintf(error, GATHERING_ERROR_BYTES,
		         "the %s is of an older release than the %s: upgrade the %s to %s", own,
		         peer, own, place->peer_release);
	return EPROTO;
}

int gathering_connect(const char *endpoint, const char *label, dmonitor_session **session,
                      char *error)
{
	const struct dmonitor_options options = { .label = label, .lease_ms = GATHERING_LEASE_MS };
	const int failure = dmonitor_connect(endpoint, &options, session);

	if (failure != 0)
		snprintf(error, GATHERING_ERROR_BYTES, "cannot connect to %s: %s", endpoint,
		         dmonitor_error(NULL));
	return failure;
}

int gathering_open(dmonitor_session *session, const char *instance, const char *side, size_t index,
                   unsigned flags, dmonitor **monitor)
{
	char name[GATHERING_MONITOR_BYTES];

	snprintf(name, sizeof(name), "%s/%s.%zu", instance, side, index);
	return dmonitor_open(session, name, flags, monitor);
}

/* The instance in a line of its own, then numbers and the buffer's name, then the task. After a
 * NUL come more numbers and the release. Keep this layout: a worker of another release must get as
 * far as its slot, so that the coordinator can report which side to upgrade. */
int gathering_write_plan(dmonitor *gathering, const struct gathering_plan *plan)
{
	char *text;
	const int length = asprintf(
	    &text, "%s\n%zu %zu %zu %zu %d %s\n%s%c%zu %zu %d " DMONITOR_VERSION, plan->instance,
	    plan->producers, plan->consumers, plan->capacity, plan->item_bytes, plan->more,
	    plan->buffer, plan->task, '\0', plan->lockers, plan->buffers, plan->queue);
	int error;

	if (length < 0)
		return ENOMEM;
	error = dmonitor_set(gathering, GATHERING_PLAN, text, (size_t)length + 1);
	free(text);
	return error;
}

/* Cut ${text} into the fields of ${plan}, whose strings then lie in it. */
static int parse_plan(char *text, struct gathering_plan *plan)
{
	char *const numbers = strchr(text, '\n');
	char *buffer, *task;
	int more, used = 0;

	if (numbers == NULL || (size_t)(numbers - text) >= sizeof(plan->instance))
		return EPROTO;
	*numbers = '\0';
	if (sscanf(numbers + 1, "%zu %zu %zu %zu %d %n", &plan->producers, &plan->consumers,
	           &plan->capacity, &plan->item_bytes, &more, &used) != 5 ||
	    used == 0 || (task = strchr(buffer = numbers + 1 + used, '\n')) == NULL)
		return EPROTO;
	*task = '\0';
	strcpy(plan->instance, text);
	plan->more = more != 0;
	plan->buffer = buffer;
	plan->task = task + 1;
	return 0;
}

int gathering_read_plan(dmonitor *gathering, struct gathering_found *found)
{
	struct gathering_found read = { .text = NULL };
	const void *value;
	size_t size_bytes, length;
	int queue = 0;
	int error = dmonitor_get(gathering, GATHERING_PLAN, &value, &size_bytes);

	if (error != 0)
		return error;
	if (size_bytes == 0 || ((const char *)value)[size_bytes - 1] != '\0')
		return EPROTO;
	length = strlen(value);
	if (length + 1 < size_bytes &&
	    sscanf((const char *)value + length + 1, "%zu %zu %d %31[0-9.]", &read.plan.lockers,
	           &read.plan.buffers, &queue, read.release) < 2)
		return EPROTO;
	read.plan.queue = queue != 0;
	if ((read.text = strdup(value)) == NULL)
		return ENOMEM;
	if ((error = parse_plan(read.text, &read.plan)) != 0) {
		free(read.text);
		return error;
	}
	*found = read;
	return 0;
}
