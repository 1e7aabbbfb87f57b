/* reference_session.c: the reference model's clients, deferred requests and cached replies. */
#include "reference_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct reference_client *reference_client(struct dmonitor_reference *reference, uint64_t number)
{
	for (size_t i = 0; i < reference->client_count; i++)
		if (reference->clients[i].number == number)
			return &reference->clients[i];
	return NULL;
}

struct reference_client *reference_client_by_id(struct dmonitor_reference *reference,
                                                const char *id)
{
	for (size_t i = 0; i < reference->client_count; i++)
		if (strcmp(reference->clients[i].id, id) == 0)
			return &reference->clients[i];
	return NULL;
}

struct reference_client *reference_client_by_session(struct dmonitor_reference *reference,
                                                     const char *session)
{
	for (size_t i = 0; i < reference->client_count; i++)
		if (reference->clients[i].session[0] != '\0' &&
		    strcmp(reference->clients[i].session, session) == 0)
			return &reference->clients[i];
	return NULL;
}

struct reference_client *reference_client_new(struct dmonitor_reference *reference, const char *id)
{
	struct reference_client *client;

	if (!reference_grow(reference, (void **)&reference->clients, reference->client_count,
	                    &reference->client_room, sizeof(reference->clients[0])))
		return NULL;
	client = &reference->clients[reference->client_count++];
	*client = (struct reference_client){ .number = ++reference->last_client_number };
	snprintf(client->id, sizeof(client->id), "%s", id);
	reference->counts.clients++;
	return client;
}

void reference_renew(struct dmonitor_reference *reference, struct reference_client *client)
{
	client->lease_end_ns = reference_later(reference, client->lease_ms);
	if (client->expiry.due_ns == 0)
		reference_timer_set(reference, &client->expiry, client->lease_end_ns);
}

static void forget(struct dmonitor_reference *reference, struct reference_client *client)
{
	const size_t index = (size_t)(client - reference->clients);

	memmove(client, client + 1, (--reference->client_count - index) * sizeof(*client));
}

void reference_end(struct dmonitor_reference *reference, uint64_t number, bool died)
{
	struct reference_client *client = reference_client(reference, number);

	snprintf(reference->ended, sizeof(reference->ended), "%s", client->id);
	reference_fail_tries(reference, client);
	forget(reference, client);
	reference_leave(reference, number, NULL, died);
	reference_close_handles(reference, number);
}

static bool is_idle(const struct dmonitor_reference *reference, uint64_t number)
{
	for (size_t i = 0; i < reference->place_count; i++)
		if (reference->places[i].client == number)
			return false;
	return true;
}

/* Remove a polling client if it has no state in any monitor. Returns whether it was removed. */
bool reference_forget_idle(struct dmonitor_reference *reference, uint64_t number)
{
	if (!is_idle(reference, number))
		return false;
	forget(reference, reference_client(reference, number));
	return true;
}

/* Whether the connection ${peer} may have another client. At the limit, this removes the
 * connection's oldest idle polling client to make room. */
bool reference_has_room(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	const int64_t limit = reference->options.limits.ids;
	const struct reference_client *idle = NULL;
	int64_t count = 0;

	for (size_t i = 0; i < reference->client_count; i++) {
		const struct reference_client *client = &reference->clients[i];

		if (client->peer != peer)
			continue;
		count++;
		if (client->session[0] == '\0' && is_idle(reference, client->number) &&
		    (idle == NULL || client->attached < idle->attached))
			idle = client;
	}
	reference_note_limit(reference, limit, "clients per connection");
	if (count >= limit && idle != NULL)
		reference_forget_idle(reference, idle->number);
	return count < limit || idle != NULL;
}

void reference_attach(struct dmonitor_reference *reference, struct reference_client *client,
                      dmonitor_peer peer)
{
	client->peer = peer;
	client->try_ticket = 0;
	client->silent_holder = false;
	client->attached = ++reference->serial;
	client->expiry.due_ns = 0;
	if (client->session[0] != '\0')
		reference_renew(reference, client);
}

static const char *copy(char **to, const char *text)
{
	const char *copied = *to;

	if (text == NULL)
		return NULL;
	strcpy(*to, text);
	*to += strlen(text) + 1;
	return copied;
}

/* Copy a request. Returns the allocation that holds its strings and name lists, or NULL. */
static char *copy_request(const struct dmonitor_request *from, struct dmonitor_request *to)
{
	const char *const texts[] = { from->process_id, from->monitor_name, from->condition_name,
		                      from->session,    from->label,        from->ref,
		                      from->address };
	const size_t names = from->signal.count + from->broadcast.count;
	size_t bytes = names * sizeof(char *) + 1;
	const char **list;
	char *made, *end;

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		bytes += texts[i] == NULL ? 0 : strlen(texts[i]) + 1;
	for (size_t i = 0; i < from->signal.count; i++)
		bytes += strlen(from->signal.names[i]) + 1;
	for (size_t i = 0; i < from->broadcast.count; i++)
		bytes += strlen(from->broadcast.names[i]) + 1;
	made = malloc(bytes);
	if (made == NULL)
		return NULL;
	list = (const char **)(void *)made;
	end = made + names * sizeof(char *);
	*to = *from;
	to->tree = NULL;
	to->process_id = copy(&end, from->process_id);
	to->monitor_name = copy(&end, from->monitor_name);
	to->condition_name = copy(&end, from->condition_name);
	to->session = copy(&end, from->session);
	to->label = copy(&end, from->label);
	to->ref = copy(&end, from->ref);
	to->address = copy(&end, from->address);
	to->signal.names = list;
	for (size_t i = 0; i < from->signal.count; i++)
		*list++ = copy(&end, from->signal.names[i]);
	to->broadcast.names = list;
	for (size_t i = 0; i < from->broadcast.count; i++)
		*list++ = copy(&end, from->broadcast.names[i]);
	return made;
}

void reference_defer(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	struct reference_deferred *deferred;

	if (!reference_grow(reference, (void **)&reference->deferred, reference->deferred_count,
	                    &reference->deferred_room, sizeof(reference->deferred[0])))
		return;
	deferred = &reference->deferred[reference->deferred_count];
	deferred->texts = copy_request(event->request, &deferred->request);
	if (deferred->texts == NULL) {
		reference->out_of_memory = true;
		return;
	}
	deferred->event = *event;
	deferred->request.changes = reference_copy_changes(reference, event->request->changes);
	reference_timer_set(reference, &deferred->timer,
	                    reference_later(reference, reference->options.resume_ms));
	reference->deferred_count++;
}

void reference_remove_deferred(struct dmonitor_reference *reference, size_t index)
{
	free(reference->deferred[index].request.changes);
	free(reference->deferred[index].texts);
	memmove(&reference->deferred[index], &reference->deferred[index + 1],
	        (--reference->deferred_count - index) * sizeof(reference->deferred[0]));
}

/* Cache the reply to the client's last request for duplicates, and send it if the client is
 * connected. The reply also reports an earlier asynchronous request that was refused. */
void reference_complete(struct dmonitor_reference *reference, struct reference_client *client,
                        const struct dmonitor_reply *reply)
{
	client->pending = false;
	client->reply = *reply;
	client->reply.seq = client->last_seq;
	client->reply.failed_seq = client->failed_seq;
	client->reply.failed_code = client->failed_code;
	client->failed_seq = 0;
	client->failed_code = DMONITOR_CODE_NONE;
	/* Variables and items are not cached; each send attaches them again. */
	client->reply.memory = NULL;
	client->reply.changes = NULL;
	free(reply->memory);
	if (client->peer != 0)
		reference_send_cached(reference, client);
}

void reference_send_cached(struct dmonitor_reference *reference,
                           const struct reference_client *client)
{
	struct dmonitor_reply reply = client->reply;
	struct reference_place *place =
	    reference_place(reference, client->number, reply.monitor_name);

	if (reply.status == DMONITOR_STATUS_DELIVERED &&
	    !reference_attach_items(reference, client->number, &reply))
		return;
	if (reply.tokens > 0)
		reference_describe_loan(reference, place, &reply);
	if (reply.carried != DMONITOR_CARRIED_NONE)
		reference_tell(reference, place, place->variables_since, &reply);
	reference_say(reference, client->peer, &reply);
}
