/* access.c: see access.h. */
#include "access.h"

#include <stdio.h>
#include <string.h>

/* Whether ${client} may end the client ${id}: whatever that holds must be in its reach. */
static bool may_evict(const struct key_client *client, const char *id,
                      const struct dmonitor_core *core)
{
	const char *monitor;

	if (client->patterns[KEY_EVICT] == NULL)
		return false;
	for (size_t i = 0; (monitor = dmonitor_core_held(core, id, i)) != NULL; i++)
		if (!dmonitor_key_client_may(client, KEY_EVICT, monitor))
			return false;
	return true;
}

static bool may(const struct key_client *client, const struct dmonitor_request *request,
                const struct dmonitor_core *core)
{
	switch (request->action) {
	case DMONITOR_ACTION_STOP_SERVER:
		return client->may_stop;
	case DMONITOR_ACTION_EVICT:
		return may_evict(client, request->process_id, core);
	case DMONITOR_ACTION_LIST: /* what it may not see is taken out of the answer */
		return client->patterns[KEY_SEE] != NULL;
	case DMONITOR_ACTION_STATUS: /* whether there is a server may be asked by all */
		if (request->values_of != NULL)
			return dmonitor_key_client_may(client, KEY_USE, request->values_of);
		return request->monitor_name == NULL ||
		       dmonitor_key_client_may(client, KEY_SEE, request->monitor_name);
	case DMONITOR_ACTION_ENTER:
		return dmonitor_key_client_may(client, KEY_USE, request->monitor_name);
	default: /* who is inside has been let in, and is to get out whatever the list says now */
		return true;
	}
}

const char *access_fault(const struct keys *keys, const char *key,
                         const struct dmonitor_request *request, const struct dmonitor_core *core,
                         char fault[ACCESS_FAULT_BYTES])
{
	const struct key_client *client;

	if (!dmonitor_keys_concern(keys, key) || request->error != DMONITOR_CODE_NONE)
		return NULL;
	client = dmonitor_keys_find(keys, key);
	if (client == NULL && strchr(key, ' ') == NULL)
		return "The client's key has been removed from the server's key file";
	if (client == NULL) {
		snprintf(fault, ACCESS_FAULT_BYTES,
		         "The server's key file lists neither %.*s nor %s", (int)strcspn(key, " "),
		         key, strchr(key, ' ') + 1);
		return fault;
	}
	if (may(client, request, core))
		return NULL;
	snprintf(fault, ACCESS_FAULT_BYTES, "Client %s has no permission for %s%s%.64s",
	         client->name, dmonitor_action_word(request->action),
	         request->monitor_name == NULL ? "" : " on ",
	         request->monitor_name == NULL ? "" : request->monitor_name);
	return fault;
}

void access_trim(const struct keys *keys, const char *key, struct dmonitor_list *list)
{
	const struct key_client *client;
	size_t kept = 0;

	if (!dmonitor_keys_concern(keys, key))
		return;
	client = dmonitor_keys_find(keys, key);
	for (size_t i = 0; i < list->count; i++)
		if (client != NULL &&
		    dmonitor_key_client_may(client, KEY_SEE, list->monitors[i].name))
			list->monitors[kept++] = list->monitors[i];
	list->count = kept;
}
