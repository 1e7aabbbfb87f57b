/* reference_revoke.c: the reference model of REVOKE, which withdraws a client's access. */
#include "reference_internal.h"

#include <string.h>

static void revoke_place(struct dmonitor_reference *reference, struct reference_client *client,
                         const struct reference_place *place, const char *name)
{
	const enum dmonitor_status last = client->reply.status;
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_ERROR,
		                        .code = place->waited ? DMONITOR_CODE_SESSION_LOST
		                                              : DMONITOR_CODE_FORBIDDEN,
		                        .message = DMONITOR_REVOKED_SENTENCE,
		                        .seq = client->last_seq };

	strcpy(reply.monitor_name, name);
	if (client->session[0] != '\0' && place->state != REFERENCE_OWNER)
		reference_complete(reference, client, &reply);
	else if ((last == DMONITOR_STATUS_GRANTED || last == DMONITOR_STATUS_GRANTED_AFTER_WAIT) &&
	         strcmp(client->reply.monitor_name, name) == 0)
		client->reply = reply;
	reference_leave(reference, client->number, name, true);
}

void reference_revoke(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	struct reference_client *client = reference_client_by_id(reference, event->process_id);
	struct reference_place *place;

	if (client == NULL)
		return;
	if (event->monitor_name == NULL) {
		reference->counts.ended_evicted++;
		reference_end(reference, client->number, true);
		return;
	}
	if (!event->monitor_only)
		reference_revoke_queue(reference, client, event->monitor_name);
	place = reference_place(reference, client->number, event->monitor_name);
	if (place == NULL || place->state == REFERENCE_OUT)
		return;
	if (place->state == REFERENCE_OWNER && !event->release) {
		if (place->tokens > 0)
			reference_send_recall(reference, place);
	} else if (client->session[0] == '\0' && place->tries) {
		reference_fail_enter(reference, place, DMONITOR_STATUS_TIMEOUT);
	} else {
		revoke_place(reference, client, place, event->monitor_name);
	}
}
