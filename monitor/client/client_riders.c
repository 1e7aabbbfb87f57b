/* client_riders.c: what goes with an EXIT or a WAIT: signals that are held back, and variables. */
#include "client.h"

#include <errno.h>
#include <string.h>

#include "ownership.h"

int dmonitor_riders_say(dmonitor *monitor, struct dmonitor_request *request)
{
	dmonitor_session *session = monitor->session;
	int result;

	request->changes = dmonitor_values_join(&monitor->values);
	request->signal.names = monitor->signals.names;
	request->signal.count = monitor->signals.count;
	request->broadcast.names = monitor->broadcasts.names;
	request->broadcast.count = monitor->broadcasts.count;
	request->in_turn = monitor->in_turn;
	request->abandoned = monitor->keeps_abandoned;
	/* What the server has no room for shall not keep us inside. */
	request->leave = request->action == DMONITOR_ACTION_EXIT && request->changes != NULL;
	result = dmonitor_conversation_say(&session->conversation, request,
	                                   dmonitor_lease_now_ns(session));
	dmonitor_values_part(&monitor->values);
	return result;
}

bool dmonitor_keep_abandoned(dmonitor *monitor, bool keep)
{
	const bool kept = monitor->keeps_abandoned;

	monitor->keeps_abandoned = keep;
	return kept;
}

void dmonitor_riders_heard(dmonitor *monitor)
{
	dmonitor_names_clear(monitor);
	monitor->in_turn = false;
	dmonitor_values_commit(&monitor->values);
}

bool dmonitor_riders_wait(const dmonitor *monitor)
{
	return monitor->signals.count + monitor->broadcasts.count > 0 ||
	       monitor->values.changes != NULL || monitor->values.owed != NULL;
}

/* Hold back ${names} in the place of all that is held back: 0, or ENOMEM and nothing has changed.
 */
static int replace(dmonitor *monitor, const char *const *names, size_t count)
{
	struct dmonitor_held_names *held = &monitor->broadcasts;
	const size_t before = held->count;

	for (size_t i = 0; i < count; i++)
		if (dmonitor_names_hold(monitor, held, names[i]) != 0) {
			held->count = before;
			return ENOMEM;
		}
	memmove(held->names, held->names + before, count * sizeof(*held->names));
	held->count = count;
	monitor->signals.count = 0;
	monitor->in_turn = true;
	return 0;
}

int dmonitor_give_turns(dmonitor *monitor, const char *const *names, size_t count)
{
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	/* In a history each signal is a call. */
	if (monitor->loan.tokens == 0 || monitor->session->history != NULL)
		result = ENOTSUP;
	else if (monitor->loan.waiting)
		result = replace(monitor, names, count);
	monitor->session->quiet = true;
	dmonitor_session_end(monitor->session);
	return result;
}
