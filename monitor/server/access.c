/* access.c: checks each request against the permissions of its client's key. */
#include "access.h"

#include <stdio.h>
#include <string.h>

#include "monitor/core/core_claims.h"
#include "monitor/core/core_clients.h"
#include "monitor/wire/wire_actions.h"

static bool prevents_eviction(void *context, const struct dmonitor_use *use)
{
	const struct key_client *const *client = context;

	return !dmonitor_key_client_may(*client, KEY_EVICT, use->name);
}

/* Whether ${client} may evict the client ${id}, and so remove it from all of its monitors. */
static bool may_evict(const struct key_client *client, const char *id,
                      const struct dmonitor_core *core)
{
	return client->patterns[KEY_EVICT] != NULL &&
	       !dmonitor_core_uses(core, id, prevents_eviction, &client);
}

/* Whether ${event} polls for the end of a WAIT, from a client that does not hold the monitor. This
 * needs no permission, so that the core can reply not_waiting. After a permission error, the client
 * library would wrongly assume that it holds the monitor again. */
static bool ends_revoked_wait(const struct dmonitor_event *event, const struct dmonitor_core *core)
{
	return event->request->action == DMONITOR_ACTION_CHECK_AWAKENED &&
	       dmonitor_core_polls_outside(core, event);
}

static const char *name_of(const struct dmonitor_request *request)
{
	return request->queue.name != NULL ? request->queue.name : request->monitor_name;
}

static bool is_listing(const struct dmonitor_request *request)
{
	return request->view != NULL && !dmonitor_request_views(request, "metrics");
}

static bool may(const struct key_client *client, const struct dmonitor_event *event,
                const struct dmonitor_core *core)
{
	const struct dmonitor_request *request = event->request;
	const char *monitor = name_of(request);

	switch (dmonitor_action_rules[request->action].right) {
	case RIGHT_LISTED:
		return true;
	case RIGHT_USE:
		return dmonitor_key_client_may(client, KEY_USE, monitor) ||
		       ends_revoked_wait(event, core);
	case RIGHT_PUT:
		return dmonitor_key_client_may(client, KEY_USE, monitor) ||
		       (dmonitor_key_client_may(client, KEY_PUT, monitor) &&
		        (request->action != DMONITOR_ACTION_OPEN ||
		         !dmonitor_core_would_specify(core, request)));
	case RIGHT_LEAVE:
		return (request->changes == NULL &&
		        request->signal.count + request->broadcast.count == 0) ||
		       dmonitor_key_client_may(client, KEY_USE, monitor);
	case RIGHT_INSPECT:
		if (request->peek != NULL)
			return dmonitor_key_client_may(client, KEY_USE, monitor);
		return dmonitor_key_client_may(client, KEY_USE, monitor) ||
		       dmonitor_key_client_may(client, KEY_SEE, monitor);
	case RIGHT_SEE:
		if (is_listing(request))
			return client->patterns[KEY_SEE] != NULL;
		if (request->values_of != NULL)
			return dmonitor_key_client_may(client, KEY_USE, request->values_of);
		return monitor == NULL || dmonitor_key_client_may(client, KEY_SEE, monitor);
	case RIGHT_SEE_ANY:
		return monitor == NULL ? client->patterns[KEY_SEE] != NULL
		                       : dmonitor_key_client_may(client, KEY_SEE, monitor);
	case RIGHT_EVICT:
		return may_evict(client, request->process_id, core);
	case RIGHT_STOP:
		return client->may_stop;
	case RIGHT_REFUSED:
		break;
	}
	return false;
}

const char *access_fault(const struct keys *keys, const char *key,
                         const struct dmonitor_event *event, const struct dmonitor_core *core,
                         char fault[ACCESS_FAULT_BYTES])
{
	const struct dmonitor_request *request = event->request;
	const struct key_client *client;

	if (request->error != DMONITOR_CODE_NONE)
		return NULL;
	if (dmonitor_action_rules[request->action].right == RIGHT_REFUSED)
		return "The server permits this action to no client";
	if (!dmonitor_keys_concern(keys, key))
		return NULL;
	client = dmonitor_keys_find(keys, key);
	if (client == NULL && strchr(key, ' ') == NULL)
		return "The client's key has been removed from the server's key file";
	if (client != NULL && may(client, event, core))
		return NULL;
	if (client == NULL)
		snprintf(fault, ACCESS_FAULT_BYTES,
		         "The server's key file lists neither %.*s nor %s", (int)strcspn(key, " "),
		         key, strchr(key, ' ') + 1);
	else if (is_listing(request))
		snprintf(fault, ACCESS_FAULT_BYTES,
		         "Client %.63s has no permission to list %s, which requires see=",
		         client->name, request->view);
	else if (request->action == DMONITOR_ACTION_OPEN &&
	         dmonitor_key_client_may(client, KEY_PUT, request->queue.name))
		snprintf(fault, ACCESS_FAULT_BYTES,
		         "Client %.32s may only put into %.64s; omit the queue's settings, or set "
		         "them first with a use= key",
		         client->name, request->queue.name);
	else
		snprintf(fault, ACCESS_FAULT_BYTES, "Client %.63s has no permission for %s%s%.64s",
		         client->name, dmonitor_action_word(request->action),
		         name_of(request) == NULL ? "" : " on ",
		         name_of(request) == NULL ? "" : name_of(request));
	return fault;
}

bool access_may(const struct keys *keys, const char *key, enum key_right right, const char *monitor)
{
	const struct key_client *client;

	if (!dmonitor_keys_concern(keys, key))
		return true;
	client = dmonitor_keys_find(keys, key);
	return client != NULL && dmonitor_key_client_may(client, right, monitor);
}

static bool may_see(const struct key_client *client, const char *name)
{
	return client != NULL && dmonitor_key_client_may(client, KEY_SEE, name);
}

void access_trim(const struct keys *keys, const char *key, const struct dmonitor_request *request,
                 struct dmonitor_reply *reply)
{
	struct dmonitor_queue_list *queues = reply->queues;
	struct dmonitor_list *list = reply->list;
	const struct key_client *client;
	size_t kept = 0;

	/* reply->namesake tells a client that a monitor has the same name as the queue it opens.
	 * The client then reads that monitor, so clear the flag if it has no permission to. */
	if (reply->namesake && request != NULL && request->action == DMONITOR_ACTION_OPEN)
		reply->namesake = access_may(keys, key, KEY_USE, request->queue.name);
	if ((list == NULL && queues == NULL) || !dmonitor_keys_concern(keys, key))
		return;
	client = dmonitor_keys_find(keys, key);
	if (list != NULL) {
		for (size_t i = 0; i < list->count; i++)
			if (may_see(client, list->monitors[i].name))
				list->monitors[kept++] = list->monitors[i];
		list->count = kept;
	} else {
		for (size_t i = 0; i < queues->count; i++)
			if (may_see(client, queues->queues[i].name))
				queues->queues[kept++] = queues->queues[i];
		queues->count = kept;
	}
}
