/* core_place.c: clients at monitors: how a place comes and goes, its monitor with it, and what it
 * is told. */
#include "core_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct place *place_find(const struct session *session, const char *name)
{
	struct place *place;

	HASH_FIND_STR(session->places, name, place);
	return place;
}

struct monitor *monitor_make(struct dmonitor_core *core, const char *name)
{
	struct monitor *monitor = calloc(1, sizeof(*monitor));

	if (monitor == NULL)
		return NULL;
	strcpy(monitor->name, name);
	RB_INIT(&monitor->line);
	monitor->forgotten = core->token;
	HASH_ADD_STR(core->monitors, name, monitor);
	if (monitor->hh.tbl == NULL) {
		free(monitor);
		return NULL;
	}
	row_init(&monitor->row, core->kept, ROW_MONITOR);
	return monitor;
}

/* Inside, in line and waiting. Only ENTER makes them more. */
static int64_t monitor_clients(const struct monitor *monitor)
{
	return (int64_t)(monitor->line_length + monitor->waiters_length) + (monitor->owner != NULL);
}

void monitor_drop_if_unused(struct dmonitor_core *core, struct monitor *monitor)
{
	if (monitor->owner != NULL || monitor->line_length > 0 || monitor->waiters_length > 0 ||
	    monitor->abandoned || monitor->variable_count > 0)
		return;
	variables_free(core, monitor);
	HASH_DEL(core->monitors, monitor);
	row_free(&monitor->row, monitor);
}

struct place *place_new(struct session *session, const char *name)
{
	struct place *place = calloc(1, sizeof(*place));

	if (place == NULL)
		return NULL;
	strcpy(place->name, name);
	place->session = session;
	place->deadline = (struct timer){ .kind = TIMER_DEADLINE, .of = place };
	HASH_ADD_STR(session->places, name, place);
	if (place->hh.tbl == NULL) {
		free(place);
		return NULL;
	}
	row_init(&place->row, session->row.rows, ROW_PLACE);
	return place;
}

int place_make(struct dmonitor_core *core, struct session *session, const char *name,
               struct place **made)
{
	const struct dmonitor_limits *limits = &core->options.limits;
	struct place *place = place_find(session, name);
	struct monitor *monitor;

	HASH_FIND_STR(core->monitors, name, monitor);
	if (monitor == NULL && HASH_COUNT(core->monitors) >= limits->monitors)
		return core_limit(core, "monitors", limits->monitors);
	if (place == NULL && HASH_COUNT(session->places) >= limits->places)
		return core_limit(core, "monitors per client", limits->places);
	if (monitor != NULL && monitor_clients(monitor) >= limits->clients)
		return core_limit(core, "clients per monitor", limits->clients);
	if (place == NULL)
		place = place_new(session, name);
	if (place != NULL && monitor == NULL)
		monitor = monitor_make(core, name);
	if (place == NULL || monitor == NULL) {
		if (place != NULL && place->outcome == DMONITOR_STATUS_NONE)
			place_drop(core, place);
		return ENOMEM;
	}
	row_changed(&place->row);
	place->monitor = monitor;
	place->outcome = DMONITOR_STATUS_NONE;
	place->condition_name[0] = '\0';
	place->timed_out = place->cancelled = place->by_signal = place->tries = false;
	*made = place;
	return 0;
}

void place_drop(struct dmonitor_core *core, struct place *place)
{
	core_timer_clear(core, &place->deadline);
	if (place->monitor != NULL)
		monitor_drop_if_unused(core, place->monitor);
	HASH_DEL(place->session->places, place);
	row_free(&place->row, place);
}

void place_want(struct place *place, const struct dmonitor_request *request)
{
	row_changed(&place->row);
	place->wants_variables = request->wants_variables;
	place->variables_since = request->variables_since;
	place->lend = request->lend;
}

void place_tell(struct place *place, struct dmonitor_reply *reply)
{
	place->untold = false;
	reply->token = place->token;
	loan_tell(place, reply);
	reply->abandoned = place->abandoned;
	if (place->wants_variables)
		variables_tell(place->monitor, place->variables_since, place->token, reply);
}

void place_answer(struct dmonitor_core *core, struct place *place, enum dmonitor_status status)
{
	struct session *session = place->session;
	struct dmonitor_reply reply = { .status = status, .seq = session->seq };

	session->pending = NULL;
	row_changed(&place->row);
	strcpy(reply.monitor_name, place->name);
	if (status == DMONITOR_STATUS_GRANTED || status == DMONITOR_STATUS_GRANTED_AFTER_WAIT) {
		place_tell(place, &reply);
		strcpy(reply.condition_name, place->condition_name);
		reply.timed_out = place->timed_out;
		reply.cancelled = place->cancelled;
	}
	if (status == DMONITOR_STATUS_GRANTED_AFTER_WAIT) {
		reply.tells_woken = place->tells_woken;
		reply.woken_processes = place->woken_processes;
	}
	session_answer(core, session, &reply);
}
