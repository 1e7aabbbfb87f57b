/* core_status.c: the reply to STATUS: the counters, and one monitor's clients or variables. */
#include "core_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

size_t status_most(size_t count)
{
	return count < DMONITOR_REPORT_CLIENTS ? count : DMONITOR_REPORT_CLIENTS;
}

void status_describe(const struct dmonitor_core *core, const struct place *place,
                     struct dmonitor_report_client *client)
{
	strcpy(client->id, place->session->id);
	strcpy(client->label, place->session->label);
	client->since_ms = (core->now_ns - place->since_ns) / 1000000;
	client->lent = place->tokens > 0;
	client->release = session_release(core, place->session);
	client->disconnected = place->session->absence != ABSENCE_NONE;
	client->condition_name[0] = '\0';
	if (place->state == PLACE_WAITING)
		strcpy(client->condition_name, place->condition_name);
}

size_t status_clients(const struct dmonitor_core *core, struct monitor *monitor,
                      struct dmonitor_report_client *clients)
{
	const size_t in_line = status_most(monitor->line_length);
	const size_t room = in_line + status_most(monitor->waiters_length);
	struct condition *condition, *next;
	struct place *place;
	size_t count = 0;

	RB_FOREACH (place, line, &monitor->line) {
		if (count == in_line)
			break;
		status_describe(core, place, &clients[count++]);
	}
	HASH_ITER (hh, monitor->conditions, condition, next) {
		DL_FOREACH (condition->waiters, place) {
			if (count == room)
				return count;
			status_describe(core, place, &clients[count++]);
		}
	}
	return count;
}

void status_values(const struct dmonitor_core *core, const char *name, struct dmonitor_reply *reply)
{
	const struct monitor *monitor;

	HASH_FIND_STR(core->monitors, name, monitor);
	strcpy(reply->monitor_name, name);
	reply->carried = DMONITOR_CARRIED_ALL;
	reply->changes = monitor == NULL ? NULL : monitor->changes;
}

void status_query(struct dmonitor_core *core, const struct monitor *monitor, const char *peek,
                  struct dmonitor_reply *reply)
{
	const struct variable *variable = NULL;

	reply->status = DMONITOR_STATUS_OK;
	reply->locked = (monitor != NULL && monitor->owner != NULL) || core_holds_off(core);
	if (monitor != NULL && peek != NULL)
		HASH_FIND_STR(monitor->variables, peek, variable);
	if (variable == NULL || variable->change.unset)
		return;
	reply->oversized = variable->change.size_bytes > DMONITOR_PEEK_BYTES;
	if (reply->oversized)
		return;
	core->peeked = variable->change;
	core->peeked.next = NULL;
	reply->carried = DMONITOR_CARRIED_ALL;
	reply->changes = &core->peeked;
}

int dmonitor_core_status(const struct dmonitor_core *core, const struct dmonitor_request *request,
                         int64_t now_ns, struct dmonitor_status_report **report)
{
	const char *monitor_name = request->monitor_name;
	struct monitor *monitor = NULL;
	struct dmonitor_status_report *made;
	size_t line, waiters;

	if (monitor_name != NULL)
		HASH_FIND_STR(core->monitors, monitor_name, monitor);
	line = monitor == NULL ? 0 : status_most(monitor->line_length);
	waiters = monitor == NULL ? 0 : status_most(monitor->waiters_length);
	made = calloc(1, sizeof(*made) + (line + waiters) * sizeof(made->clients[0]));
	if (made == NULL)
		return ENOMEM;
	made->uptime_ms = (now_ns - core->start_ns) / 1000000;
	made->grants = core->grants;
	made->sessions = HASH_COUNT(core->sessions);
	made->monitors = HASH_COUNT(core->monitors);
	made->ignored = core->ignored;
	made->passed_on = core->passed_on;
	made->abandonments = core->abandonments;
	made->resumed = core->resumed;
	made->loans = core->loans;
	made->recalls = core->recalls;
	memcpy(made->received, core->received, sizeof(made->received));
	memcpy(made->sent, core->sent, sizeof(made->sent));
	memcpy(made->errors, core->errors, sizeof(made->errors));
	queues_report(core, made);
	made->has_monitor = monitor_name != NULL;
	made->tells_variables = request->names;
	if (monitor != NULL) {
		made->abandoned = monitor->abandoned;
		made->line_length = monitor->line_length;
		made->waiters_length = monitor->waiters_length;
		made->line_count = line;
		made->has_owner = monitor->owner != NULL;
		if (made->has_owner)
			status_describe(core, monitor->owner, &made->owner);
		made->client_count = status_clients(core, monitor, made->clients);
		made->variables = monitor->changes;
		made->variables_length = monitor->variable_count;
	}
	*report = made;
	return 0;
}
