/* reference_lending.c: the reference model of loans (client-side lock caching) and recalls. */
#include "reference_internal.h"

#include <string.h>

/* docs/protocol.md specifies these values. */
enum { LOAN_TOKENS = 1000000, SHARE = 8, TRY_MS = 50 };

size_t reference_count(const struct dmonitor_reference *reference, const char *name, bool waiting)
{
	size_t found = 0;

	for (size_t i = 0; i < reference->place_count; i++)
		found += reference_is_blocked(&reference->places[i], name, waiting);
	return found;
}

void reference_lend(struct dmonitor_reference *reference, struct reference_place *place)
{
	const int64_t run_ns = reference->now_ns - reference->start_ns;
	const int64_t used = (int64_t)(reference->token - reference->first_token);
	const int64_t more = (run_ns - used) / SHARE;
	const int64_t tenure_us = reference->options.tenure_us;

	place->tokens = 0;
	place->recalled = false;
	if (!place->lend || reference_client(reference, place->client)->session[0] == '\0' ||
	    tenure_us < 0 ||
	    (tenure_us == 0 && reference_count(reference, place->monitor, false) > 0) || more <= 0)
		return;
	place->tokens = more + 1 < LOAN_TOKENS ? (uint64_t)(more + 1) : LOAN_TOKENS;
	reference->token = place->token + place->tokens - 1;
	reference->loans++;
}

void reference_describe_loan(struct dmonitor_reference *reference, struct reference_place *place,
                             struct dmonitor_reply *reply)
{
	reply->tokens = place->tokens;
	reply->wanted = place->tokens > 0 && reference_count(reference, place->monitor, false) > 0;
	reply->waiting = place->tokens > 0 && reference_count(reference, place->monitor, true) > 0;
	place->recalled = place->recalled || reply->wanted;
}

void reference_send_recall(struct dmonitor_reference *reference, struct reference_place *owner)
{
	const struct reference_client *client = reference_client(reference, owner->client);
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_RECALL, .token = owner->token };

	for (size_t i = 0; i < reference->place_count; i++)
		if (strcmp(reference->places[i].monitor, owner->monitor) == 0 &&
		    reference->places[i].tries)
			reply.asks = true;
	strcpy(reply.monitor_name, owner->monitor);
	owner->recalled = true;
	if (client->peer == 0)
		return;
	reference->recalls++;
	reference_say(reference, client->peer, &reply);
}

void reference_recall(struct dmonitor_reference *reference, const char *name)
{
	struct reference_place *owner = reference_owner(reference, name);

	if (owner != NULL && owner->tokens > 0 && !owner->recalled &&
	    reference_count(reference, name, false) > 0)
		reference_send_recall(reference, owner);
}

void reference_recall_again(struct dmonitor_reference *reference, uint64_t client)
{
	for (size_t i = 0; i < reference->place_count; i++) {
		struct reference_place *place = &reference->places[i];

		if (place->client == client && place->state == REFERENCE_OWNER &&
		    place->tokens > 0 && reference_count(reference, place->monitor, false) > 0)
			reference_send_recall(reference, place);
	}
}

bool reference_reply_pending(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	for (size_t i = 0; i < reference->deferred_count; i++)
		if (reference->deferred[i].event.peer == peer)
			return true;
	for (size_t i = 0; i < reference->place_count; i++) {
		const struct reference_client *client =
		    reference_client(reference, reference->places[i].client);

		if (reference->places[i].tries && client->session[0] == '\0' &&
		    client->peer == peer && client->try_ticket == reference->places[i].ticket)
			return true;
	}
	return false;
}

bool reference_try(struct dmonitor_reference *reference, struct reference_place *place)
{
	struct reference_client *client = reference_client(reference, place->client);
	struct reference_place *owner = reference_owner(reference, place->monitor);

	if (owner == NULL || owner->tokens == 0 ||
	    reference_count(reference, place->monitor, false) > 1 ||
	    (client->session[0] == '\0' && reference_reply_pending(reference, client->peer)))
		return false;
	place->tries = true;
	client->try_ticket = place->ticket;
	reference_timer_set(reference, &place->deadline, reference_later(reference, TRY_MS));
	reference_send_recall(reference, owner);
	return true;
}

void reference_finish_try(struct dmonitor_reference *reference, struct reference_place *place,
                          struct dmonitor_reply *reply)
{
	const struct reference_client *client = reference_client(reference, place->client);

	if (!place->tries)
		return;
	place->tries = false;
	if (client->session[0] != '\0' || client->peer == 0)
		return;
	if (client->try_ticket != place->ticket && !reference->options.legacy_try_replies)
		return;
	if (reply->status == DMONITOR_STATUS_GRANTED && place->wants_variables)
		reference_tell(reference, place, place->variables_since, reply);
	reference_say(reference, client->peer, reply);
}

void reference_fail_tries(struct dmonitor_reference *reference,
                          const struct reference_client *client)
{
	if (client->session[0] != '\0' || client->peer == 0 ||
	    reference->options.legacy_try_replies)
		return;
	for (size_t i = 0; i < reference->place_count; i++)
		if (reference->places[i].client == client->number && reference->places[i].tries)
			reference_fail_enter(reference, &reference->places[i],
			                     DMONITOR_STATUS_TIMEOUT);
}

void reference_in_use(struct dmonitor_reference *reference, uint64_t client,
                      const struct dmonitor_request *request)
{
	const struct reference_place *owner =
	    reference_place(reference, client, request->monitor_name);

	if (owner == NULL || owner->state != REFERENCE_OWNER || owner->tokens == 0 ||
	    owner->token != request->token)
		return;
	for (size_t i = 0; i < reference->place_count; i++)
		if (reference->places[i].tries &&
		    strcmp(reference->places[i].monitor, request->monitor_name) == 0) {
			reference_fail_enter(reference, &reference->places[i],
			                     DMONITOR_STATUS_TIMEOUT);
			return;
		}
}

void reference_stall(struct dmonitor_reference *reference, struct reference_place *owner)
{
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_STALLED,
		                        .token = owner->token,
		                        .tokens = owner->tokens };
	const struct reference_place *oldest = NULL;

	owner->stall.due_ns = 0;
	strcpy(reply.monitor_name, owner->monitor);
	for (size_t i = 0; i < reference->place_count; i++) {
		const struct reference_place *place = &reference->places[i];

		if (place != owner && place->fenced &&
		    strcmp(place->monitor, owner->monitor) == 0 &&
		    reference_client(reference, place->client)->peer != 0 &&
		    (oldest == NULL || place->ticket < oldest->ticket))
			oldest = place;
	}
	if (oldest != NULL)
		reference_say(reference, reference_client(reference, oldest->client)->peer, &reply);
	reference_hold_begins(reference, owner);
}

void reference_seize(struct dmonitor_reference *reference, uint64_t client,
                     const struct dmonitor_request *request)
{
	const char *name = request->monitor_name;
	const struct reference_place *place = reference_place(reference, client, name);
	const struct reference_place *owner = reference_owner(reference, name);

	if (place == NULL || !place->fenced || owner == NULL || owner == place || !owner->fenced ||
	    owner->tokens == 0 || owner->token != request->token)
		return;

	struct reference_client *borrower = reference_client(reference, owner->client);

	if (strcmp(borrower->reply.monitor_name, name) == 0)
		borrower->reply = (struct dmonitor_reply){ .status = DMONITOR_STATUS_NONE };
	reference->counts.seizures++;
	reference_leave(reference, owner->client, name, owner->abandoned);
}
