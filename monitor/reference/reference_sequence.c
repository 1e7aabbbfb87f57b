/* reference_sequence.c: the reference model of a session's sequenced requests, and of CANCEL. */
#include "reference_internal.h"

/* Reply to a sequenced request. An asynchronous request (`reply: false`) gets a reply only if it is
 * refused, and the session's next reply then repeats the error. */
static void send_reply(struct dmonitor_reference *reference, struct reference_client *client,
                       const struct dmonitor_request *request, const struct dmonitor_reply *reply)
{
	if (request->unanswered && reply->code == DMONITOR_CODE_NONE) {
		client->pending = false;
		return;
	}
	reference_complete(reference, client, reply);
	if (request->unanswered) {
		client->failed_seq = request->seq;
		client->failed_code = reply->code;
	}
}

static void execute(struct dmonitor_reference *reference, struct reference_client *client,
                    const struct dmonitor_request *request)
{
	const uint64_t number = client->number;
	enum dmonitor_code code = request->error;
	struct dmonitor_reply reply;

	reference_confirm(reference, client->number);
	client->last_seq = request->seq;
	client->last_digest = request->digest;
	client->reply.status = DMONITOR_STATUS_NONE;
	if (code == DMONITOR_CODE_NONE && request->queue.name != NULL) {
		client->pending = true;
		reply = reference_queue_request(reference, number, request);
		if (reply.status != DMONITOR_STATUS_NONE)
			send_reply(reference, client, request, &reply);
		return;
	}
	if (code == DMONITOR_CODE_NONE && request->action == DMONITOR_ACTION_EXIT &&
	    request->fenced && reference_place(reference, number, request->monitor_name) == NULL) {
		reply = reference_reply_to(request, DMONITOR_STATUS_SUCCESS);
		send_reply(reference, client, request, &reply);
		return;
	}
	if (code == DMONITOR_CODE_NONE)
		code = reference_fault_of(reference, number, request);
	if (code != DMONITOR_CODE_NONE) {
		reply = reference_refuse(reference, number, request, code);
		send_reply(reference, reference_client(reference, number), request, &reply);
		return;
	}
	client->pending = true;
	if (request->action == DMONITOR_ACTION_ENTER) {
		reference_enter(reference, number, request);
		return;
	}
	reply = reference_act_as_owner(reference, number, request);
	if (request->action != DMONITOR_ACTION_WAIT)
		send_reply(reference, client, request, &reply);
}

void reference_sequenced(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                         struct reference_client *client)
{
	const struct dmonitor_request *request = event->request;

	if (request->seq < client->last_seq)
		reference->ignored++;
	else if (request->seq == client->last_seq && request->digest != client->last_digest)
		reference_send_error(reference, event, DMONITOR_CODE_SEQ_REUSED);
	else if (request->seq == client->last_seq && client->pending)
		return; /* a duplicate of the pending request, whose reply will follow */
	else if (request->seq == client->last_seq && request->error == DMONITOR_CODE_LIMIT)
		reference->ignored++; /* a rate-limited duplicate gets no second reply */
	else if (request->seq == client->last_seq && client->reply.status == DMONITOR_STATUS_NONE)
		return; /* a duplicate of a successful asynchronous request */
	else if (request->seq == client->last_seq)
		reference_send_cached(reference, client);
	else if (client->pending)
		reference_send_error(reference, event, DMONITOR_CODE_BUSY);
	else if (request->seq > client->last_seq + 1)
		reference_send_error(reference, event, DMONITOR_CODE_SEQ_GAP);
	else
		execute(reference, client, request);
}

void reference_cancel(struct dmonitor_reference *reference, const struct dmonitor_event *event,
                      struct reference_client *client)
{
	struct reference_place *place =
	    client->pending ? reference_pending_place(reference, client) : NULL;
	const enum dmonitor_status last = client->reply.status;

	if (event->request->cancel_seq != client->last_seq) {
		reference_send_error(reference, event, DMONITOR_CODE_NOT_WAITING);
	} else if (client->awaits != NULL) {
		reference_send_status(reference, event, DMONITOR_STATUS_CANCELLED);
		reference_end_pending(reference, client->awaits, DMONITOR_STATUS_CANCELLED);
	} else if (place == NULL && last != DMONITOR_STATUS_GRANTED &&
	           last != DMONITOR_STATUS_GRANTED_AFTER_WAIT) {
		reference_send_error(reference, event, DMONITOR_CODE_NOT_WAITING);
	} else if (place == NULL || place->state == REFERENCE_WOKEN) {
		reference_send_status(reference, event, DMONITOR_STATUS_TOO_LATE);
	} else {
		reference_send_status(reference, event, DMONITOR_STATUS_CANCELLED);
		reference_end_early(reference, place, DMONITOR_STATUS_CANCELLED);
	}
}
