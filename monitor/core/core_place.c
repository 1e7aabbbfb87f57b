/* core_place.c: creates and removes monitors and places, and builds the replies for a place. A
 * place is the state of one client in one monitor. */
#include "core_internal.h"
#include "core_lending.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A polling client may lose a reply and ask again, so keep this many of its past results. */
enum { REPORTED_MAX = 64 };

static int remnant_order(const struct monitor *a, const struct monitor *b)
{
	if (a->remnant_since != b->remnant_since)
		return a->remnant_since < b->remnant_since ? -1 : 1;
	return strcmp(a->name, b->name);
}

RB_GENERATE(remnants, monitor, remnant_node, remnant_order)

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

/* Count the owner, the queued clients and the waiters. Only ENTER increases this number. */
static int64_t monitor_clients(const struct monitor *monitor)
{
	return (int64_t)(monitor->line_length + monitor->waiters_length) + (monitor->owner != NULL);
}

static bool monitor_in_use(const struct monitor *monitor)
{
	return monitor_clients(monitor) > 0 || monitor->variable_count > 0;
}

static void remnant_add(struct dmonitor_core *core, struct monitor *monitor)
{
	monitor->is_remnant = true;
	RB_INSERT(remnants, &core->remnants, monitor);
	core->remnant_count++;
}

static void remnant_remove(struct dmonitor_core *core, struct monitor *monitor)
{
	if (!monitor->is_remnant)
		return;
	RB_REMOVE(remnants, &core->remnants, monitor);
	core->remnant_count--;
	monitor->is_remnant = false;
	monitor->remnant_since = 0;
	row_changed(&monitor->row);
}

static void monitor_drop(struct dmonitor_core *core, struct monitor *monitor)
{
	remnant_remove(core, monitor);
	variables_free(core, monitor);
	HASH_DEL(core->monitors, monitor);
	row_free(&monitor->row, monitor);
}

void monitor_drop_if_unused(struct dmonitor_core *core, struct monitor *monitor)
{
	if (monitor_in_use(monitor))
		return;
	if (!monitor->abandoned) {
		monitor_drop(core, monitor);
	} else if (core->options.forgets) {
		monitor->remnant_since = core->token;
		row_changed(&monitor->row);
		remnant_add(core, monitor);
	}
}

void monitor_restored(struct dmonitor_core *core, struct monitor *monitor)
{
	if (core->options.forgets && !monitor_in_use(monitor))
		remnant_add(core, monitor);
}

int place_restored(struct place *place)
{
	struct session *session = place->session;

	if (!place->reported)
		return 0;
	if (place->state != PLACE_OUT || RB_INSERT(line, &session->reported, place) != NULL)
		return EINVAL;
	session->reported_count++;
	return 0;
}

void place_reported(const struct dmonitor_core *core, struct place *place)
{
	if (!core->options.forgets || place->reported)
		return;
	place->reported = true;
	row_changed(&place->row);
	RB_INSERT(line, &place->session->reported, place);
	place->session->reported_count++;
}

static void reported_remove(struct place *place)
{
	if (!place->reported)
		return;
	RB_REMOVE(line, &place->session->reported, place);
	place->session->reported_count--;
	place->reported = false;
}

/* Limit two kinds of leftover state, dropping the oldest: unused monitors kept only to report that
 * their owner crashed (remnants), and results kept in case a polling client asks again. Both would
 * grow for ever if a program used a new monitor name each time. */
static void forget_oldest(struct dmonitor_core *core, struct session *session)
{
	while (core->remnant_count > core->options.limits.monitors)
		monitor_drop(core, RB_MIN(remnants, &core->remnants));
	while (session->reported_count > REPORTED_MAX)
		place_drop(core, RB_MIN(line, &session->reported));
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
	if (monitor == NULL && HASH_COUNT(core->monitors) - core->remnant_count >= limits->monitors)
		return core_limit(core, "monitors", limits->monitors);
	if ((place == NULL || place->reported) &&
	    HASH_COUNT(session->places) - session->reported_count >= limits->places)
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
	remnant_remove(core, monitor);
	reported_remove(place);
	forget_oldest(core, session);
	row_changed(&place->row);
	place->monitor = monitor;
	place->outcome = DMONITOR_STATUS_NONE;
	place->ticket = 0;
	place->condition_name[0] = '\0';
	place->timed_out = place->cancelled = place->by_signal = place->tries = false;
	*made = place;
	return 0;
}

void place_drop(struct dmonitor_core *core, struct place *place)
{
	core_timer_clear(core, &place->deadline);
	reported_remove(place);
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
	place->fenced = request->fenced && place->session->secret[0] != '\0';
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
