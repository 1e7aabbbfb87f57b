/*
 * core_check.c: the invariants, looked at from scratch. Called after every step of every test, so
 * that a broken one is seen where it breaks.
 */
#include "core_internal.h"

#include <string.h>

static const char *check_line(const struct dmonitor_core *core, struct monitor *monitor)
{
	struct place *place;
	uint64_t ticket = 0;
	size_t length = 0;

	RB_FOREACH (place, line, &monitor->line) {
		MUST(place->monitor == monitor,
		     "an entry queue contains an entry of another monitor");
		MUST(place->state == PLACE_IN_LINE || place->state == PLACE_AWAKENED,
		     "a client in an entry queue is neither queued nor woken");
		MUST(place->ticket > ticket, "an entry queue is not in FIFO order");
		ticket = place->ticket;
		length++;
	}
	MUST(length == monitor->line_length, "the stored length of an entry queue is wrong");
	place = line_first(monitor);
	MUST(monitor->owner != NULL || place == NULL || place->session->absence == ABSENCE_SHORT ||
	         core_holds_off(core),
	     "a free monitor has a non-empty entry queue");
	MUST(monitor->owner == NULL || !core_holds_off(core), "a monitor is held in a hold-off");
	return NULL;
}

static const char *check_conditions(const struct monitor *monitor)
{
	const struct condition *condition;
	size_t length = 0;

	for (condition = monitor->conditions; condition != NULL; condition = condition->hh.next) {
		const struct place *place;
		uint64_t ticket = 0;
		size_t users = 0;

		MUST(condition->waiters != NULL, "a condition exists that has no waiters");
		DL_FOREACH (condition->waiters, place) {
			MUST(place->monitor == monitor && place->condition == condition,
			     "a condition lists a waiter of another condition");
			MUST(place->state == PLACE_WAITING,
			     "a condition lists a client that is not in the waiting state");
			MUST(place->ticket > ticket,
			     "the waiters of a condition are not in FIFO order");
			ticket = place->ticket;
			users++;
		}
		MUST(users == condition->users, "the stored waiter count of a condition is wrong");
		MUST(condition->waiters->ticket > condition->turns_to ||
		         (monitor->has_turns && (monitor->owner != NULL || monitor->turn != NULL)),
		     "a waiter is due a deferred wakeup that no owner will deliver");
		length += users;
	}
	MUST(length == monitor->waiters_length, "the stored waiter count of a monitor is wrong");
	return NULL;
}

/* What there must be, counted from scratch. */
struct sums {
	int64_t count, bytes;             /* of variables with a value */
	int64_t unset_count, unset_bytes; /* and without */
	int64_t spare_count;
};

static const char *check_variables(const struct dmonitor_core *core, const struct monitor *monitor,
                                   struct sums *all)
{
	const struct dmonitor_limits *limits = &core->options.limits;
	const struct variable *found, *unset = monitor->unset, *spare = monitor->spare;
	const struct dmonitor_variable *change;
	struct sums sums = { 0 };
	uint64_t version = 0;

	DL_FOREACH (monitor->changes, change) {
		const struct variable *variable = (const struct variable *)change;
		const int64_t bytes = (int64_t)(strlen(change->name) + change->size_bytes);

		HASH_FIND_STR(monitor->variables, change->name, found);
		MUST(found == variable, "a variable cannot be looked up by its name");
		MUST(variable->version >= version,
		     "the variables of a monitor are not sorted by version");
		MUST(variable->version <= core->token,
		     "a variable's version is a fencing token that has not been issued");
		MUST(change->unset == (variable->bytes == NULL) && change->bytes == variable->bytes,
		     "a variable's unset flag does not match its value");
		MUST(variable->monitor == monitor, "a monitor lists a variable of another monitor");
		version = variable->version;
		if (variable->row.omitted) {
			MUST(change->unset && spare == variable &&
			         version <= monitor->spare_version,
			     "a monitor's list of spare deletions does not match its variables");
			spare = spare->next;
			sums.spare_count++;
			continue;
		}
		MUST(!change->unset || unset == variable,
		     "a monitor's list of unset variables does not match its variables");
		unset = change->unset ? unset->next : unset;
		*(change->unset ? &sums.unset_count : &sums.count) += 1;
		*(change->unset ? &sums.unset_bytes : &sums.bytes) += bytes;
	}
	all->count += sums.count;
	all->bytes += sums.bytes + sums.count * DMONITOR_VARIABLE_COST;
	all->unset_count += sums.unset_count;
	all->unset_bytes += sums.unset_bytes + sums.unset_count * DMONITOR_VARIABLE_COST;
	all->spare_count += sums.spare_count;
	MUST(spare == NULL && sums.spare_count == monitor->spare_count &&
	         sums.spare_count <= limits->spare_deletions,
	     "a monitor's number of spare deletions is wrong or exceeds the limit");
	MUST(unset == NULL, "a monitor's list of unset variables has extra entries");
	MUST(sums.count + sums.unset_count + sums.spare_count == HASH_COUNT(monitor->variables),
	     "a variable is missing from its monitor's variable list");
	MUST(sums.count == monitor->variable_count && sums.bytes == monitor->variable_bytes &&
	         sums.unset_count == monitor->unset_count &&
	         sums.unset_bytes == monitor->unset_bytes,
	     "the stored count or size of a monitor's variables is wrong");
	MUST(sums.count <= limits->variables && sums.bytes <= limits->variable_bytes,
	     "a monitor exceeds --max-variables or --max-variable-bytes");
	MUST(sums.unset_count == 0 || (sums.count + sums.unset_count <= limits->variables &&
	                               sums.bytes + sums.unset_bytes <= limits->variable_bytes),
	     "a monitor's set and unset variables together exceed --max-variables or "
	     "--max-variable-bytes");
	return NULL;
}

/* What all monitors have together is ${sums}. */
static const char *check_all_variables(const struct dmonitor_core *core, const struct sums *sums)
{
	const struct variable *unset;
	int64_t unset_count = 0, spare_count = 0;

	MUST(sums->bytes + sums->unset_bytes == core->variable_bytes &&
	         sums->unset_bytes == core->unset_bytes,
	     "the stored total size of all variables is wrong");
	DL_FOREACH2 (core->unset, unset, all_next)
		unset_count += unset->bytes == NULL;
	MUST(unset_count == sums->unset_count,
	     "the global list of unset variables does not match the monitors' lists");
	DL_FOREACH2 (core->spare, unset, all_next)
		spare_count += unset->row.omitted;
	MUST(spare_count == sums->spare_count && spare_count == core->spare_count &&
	         spare_count <= core->options.limits.spare_deletions * DMONITOR_SPARE_FACTOR,
	     "the total number of spare deletions is wrong or exceeds the limit");
	return NULL;
}

static const char *check_monitors(const struct dmonitor_core *core)
{
	struct sums sums = { 0 };

	for (struct monitor *monitor = core->monitors; monitor != NULL;
	     monitor = monitor->hh.next) {
		const char *fault = check_line(core, monitor);

		if (fault == NULL)
			fault = check_conditions(monitor);
		if (fault == NULL)
			fault = check_variables(core, monitor, &sums);
		if (fault != NULL)
			return fault;
		MUST(monitor->owner == NULL || (monitor->owner->state == PLACE_INSIDE &&
		                                monitor->owner->monitor == monitor),
		     "a monitor's owner is not marked as holding it");
		MUST(monitor->owner == NULL || monitor->owner->token + monitor->owner->tokens <=
		                                   core->token + (monitor->owner->tokens > 0),
		     "an owner's fencing token is greater than the last token issued");
		MUST(monitor->owner == NULL || monitor->owner->tokens == 0 ||
		         monitor->owner->recalled || monitor->line_length == 0,
		     "a lent monitor has queued clients but has not been recalled");
		MUST(monitor->stall.due_ns == 0 ||
		         (monitor->owner != NULL && monitor->owner->tokens > 0),
		     "a monitor that is not lent has the timer of a loan");
		MUST(monitor->owner != NULL || monitor->line_length > 0 ||
		         monitor->waiters_length > 0 || monitor->abandoned ||
		         monitor->variable_count > 0,
		     "an unused monitor has not been deleted");
	}
	return check_all_variables(core, &sums);
}

static const char *check_place(const struct dmonitor_core *core, const struct place *place)
{
	const struct monitor *monitor;
	const bool timed = place->deadline.due_ns != 0;

	HASH_FIND_STR(core->monitors, place->name, monitor);
	MUST(place->state == PLACE_OUT || (monitor != NULL && place->monitor == monitor),
	     "a client refers to a monitor that no longer exists");
	MUST(place->state != PLACE_OUT || (place->monitor == NULL && place->outcome != 0),
	     "a client's finished request has no result");
	MUST(place->state != PLACE_INSIDE || monitor->owner == place,
	     "two clients hold the same monitor");
	MUST((place->state == PLACE_WAITING) == (place->condition != NULL),
	     "a client's waiting state does not match its condition");
	MUST(!timed || place->state == PLACE_IN_LINE || place->state == PLACE_WAITING ||
	         (place->state == PLACE_INSIDE && core->options.max_hold_ms > 0),
	     "a timeout is still set for a wait that has finished");
	MUST(place->state != PLACE_INSIDE || core->options.max_hold_ms == 0 || timed ||
	         (place->tokens > 0 && monitor->line_length == 0),
	     "an owner has no deadline although --max-hold-ms is set");
	MUST(place->tokens == 0 ||
	         (place->state == PLACE_INSIDE && place->session->secret[0] != '\0'),
	     "a monitor is lent to a client that does not hold it or has no session");
	MUST(!place->tries || (place->state == PLACE_IN_LINE && timed && monitor->trying == place),
	     "a pending try-enter is not queued at its monitor with a deadline");
	return NULL;
}

static const char *check_session(const struct dmonitor_core *core, const struct session *session)
{
	const struct connection *connection;
	const struct place *place;
	bool pending_found = session->pending == NULL;

	HASH_FIND(hh, core->connections, &session->peer, sizeof(session->peer), connection);
	MUST(session->peer == 0 || connection != NULL, "a session refers to an unknown connection");
	MUST(session->life.due_ns != 0 || (session->peer != 0 && session->secret[0] == '\0'),
	     "a session has no expiry time");
	MUST(session->pending == NULL || session->secret[0] != '\0',
	     "a polling client has a pending request");
	for (place = session->places; place != NULL; place = place->hh.next) {
		const char *fault = check_place(core, place);

		if (fault != NULL)
			return fault;
		pending_found = pending_found || place == session->pending;
		MUST(session->secret[0] == '\0' || place->state == PLACE_INSIDE ||
		         place == session->pending,
		     "a session is waiting but has no pending request");
	}
	MUST(pending_found, "a pending request refers to none of its session's monitors");
	MUST(session->pending == NULL || session->pending->state != PLACE_INSIDE,
	     "a request was granted but is still pending");
	return NULL;
}

static const char *check_deadline(const struct dmonitor_core *core)
{
	const int64_t told = dmonitor_core_deadline_ns(core);

	for (const struct session *session = core->sessions; session != NULL;
	     session = session->hh.next) {
		MUST(session->life.due_ns == 0 || told <= session->life.due_ns,
		     "the next timer is later than a session's expiry time");
		for (const struct place *place = session->places; place != NULL;
		     place = place->hh.next)
			MUST(place->deadline.due_ns == 0 || told <= place->deadline.due_ns,
			     "the next timer is later than a request's timeout");
	}
	return NULL;
}

static const char *check_connections(const struct dmonitor_core *core)
{
	for (const struct connection *connection = core->connections; connection != NULL;
	     connection = connection->hh.next) {
		const struct session *session;
		int64_t count = 0;

		DL_FOREACH (connection->sessions, session)
			count++;
		MUST(count > 0 || connection->held != NULL,
		     "a connection has neither clients nor a deferred request");
		MUST(count == connection->session_count,
		     "the stored client count of a connection is wrong");
		MUST(count <= core->options.limits.ids, "a connection exceeds --max-ids");
	}
	return NULL;
}

const char *dmonitor_core_check(const struct dmonitor_core *core)
{
	const char *fault = check_monitors(core);

	for (const struct session *session = core->sessions; fault == NULL && session != NULL;
	     session = session->hh.next)
		fault = check_session(core, session);
	if (fault == NULL)
		fault = check_connections(core);
	if (fault == NULL)
		fault = queues_check(core);
	return fault != NULL ? fault : check_deadline(core);
}
