/* reference_expiry.c: when the reference model ends a session: closed connections, restarts, stalls
 * and leases. */
#include "reference_internal.h"

#include <stdlib.h>
#include <string.h>

/* Once a waiter has been disconnected for this long, the clients behind it go first. */
enum { OVERTAKE_MS = 50 };

enum dmonitor_release reference_rule(const struct dmonitor_reference *reference,
                                     const struct reference_client *client)
{
	if (client->session[0] == '\0')
		return DMONITOR_RELEASE_GRACE;
	if (reference->options.lease_only)
		return DMONITOR_RELEASE_LEASE;
	return reference->options.fixed_grace ? DMONITOR_RELEASE_GRACE : client->rule;
}

struct reference_place *reference_pending_place(struct dmonitor_reference *reference,
                                                const struct reference_client *client)
{
	for (size_t i = 0; i < reference->place_count; i++)
		if (reference->places[i].client == client->number &&
		    reference->places[i].state != REFERENCE_OWNER &&
		    reference->places[i].state != REFERENCE_OUT)
			return &reference->places[i];
	return NULL;
}

static struct reference_client *first_on(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	struct reference_client *first = NULL;

	for (size_t i = 0; i < reference->client_count; i++)
		if (reference->clients[i].peer == peer &&
		    (first == NULL || reference->clients[i].attached < first->attached))
			first = &reference->clients[i];
	return first;
}

static void disconnect(struct dmonitor_reference *reference, struct reference_client *client,
                       enum dmonitor_close cause)
{
	const enum dmonitor_release rule = reference_rule(reference, client);
	const bool direct = rule == DMONITOR_RELEASE_DIRECT;
	int64_t due_ns;

	client->peer = 0;
	if (direct && cause == DMONITOR_CLOSE_EOF) {
		due_ns = reference->now_ns;
	} else if (rule == DMONITOR_RELEASE_GRACE || (direct && cause == DMONITOR_CLOSE_LOCAL)) {
		due_ns = reference_later(reference, reference->options.resume_ms);
	} else {
		client->absent = true;
		due_ns = reference_later(reference, OVERTAKE_MS);
		due_ns = client->lease_end_ns < due_ns ? client->lease_end_ns : due_ns;
	}
	reference_timer_set(reference, &client->expiry, due_ns);
}

void reference_closed(struct dmonitor_reference *reference, dmonitor_peer peer,
                      enum dmonitor_close cause)
{
	struct reference_client *client;

	for (size_t i = reference->deferred_count; i-- > 0;)
		if (reference->deferred[i].event.peer == peer)
			reference_remove_deferred(reference, i);
	while ((client = first_on(reference, peer)) != NULL)
		disconnect(reference, client, cause);
}

void reference_progress(struct dmonitor_reference *reference, dmonitor_peer peer)
{
	for (size_t i = 0; i < reference->client_count && peer != 0; i++)
		if (reference->clients[i].peer == peer && reference->clients[i].session[0] != '\0')
			reference_renew(reference, &reference->clients[i]);
}

static int by_id(const void *a, const void *b)
{
	return strcmp(((const struct reference_client *)a)->id,
	              ((const struct reference_client *)b)->id);
}

static int by_monitor(const void *a, const void *b)
{
	return strcmp(((const struct reference_place *)a)->monitor,
	              ((const struct reference_place *)b)->monitor);
}

static bool holds_any(const struct dmonitor_reference *reference, uint64_t client)
{
	for (size_t i = 0; i < reference->place_count; i++)
		if (reference->places[i].client == client &&
		    reference->places[i].state == REFERENCE_OWNER)
			return true;
	return false;
}

static void restore(struct dmonitor_reference *reference, struct reference_client *client,
                    const struct dmonitor_event *start)
{
	int64_t grace_ms = start->grace_ms;

	if (client->rule == DMONITOR_RELEASE_DIRECT)
		client->rule = DMONITOR_RELEASE_LEASE;
	client->absent = reference_rule(reference, client) == DMONITOR_RELEASE_LEASE;
	client->overtaken = false;
	client->silent_holder = client->session[0] == '\0' && holds_any(reference, client->number);
	client->lease_end_ns = reference_later(reference, client->lease_ms);
	if (!client->absent && start->whole_leases && client->lease_ms > grace_ms)
		grace_ms = client->lease_ms;
	reference_timer_set(reference, &client->expiry, reference_later(reference, grace_ms));
}

/* Timers that are due together fire in the order in which they were set. So set the clients' expiry
 * timers in the real server's order: sorted by id, with the owners of monitors last. */
void reference_restarted(struct dmonitor_reference *reference, const struct dmonitor_event *start,
                         int64_t shift_ns)
{
	memset(reference->received, 0, sizeof(reference->received));
	memset(reference->sent, 0, sizeof(reference->sent));
	memset(reference->errors, 0, sizeof(reference->errors));
	reference->ignored = reference->loans = reference->recalls = 0;
	reference->stalled_ns = reference->grace_ns = reference->holders_grace_ns = 0;
	reference->shift_ns += shift_ns - start->downtime_ns;
	reference_promote(reference, INT64_MAX);
	reference->earlier_grants = reference->counts.grants;
	while (reference->deferred_count > 0)
		reference_remove_deferred(reference, 0);
	if (reference->client_count == 0 && reference->monitors == NULL)
		return;
	for (size_t i = 0; i < reference->place_count; i++) {
		reference->places[i].since_ns += shift_ns;
		reference->places[i].fenced = false;
		reference->places[i].stall.due_ns = 0;
		if (reference->places[i].deadline.due_ns != 0)
			reference->places[i].deadline.due_ns += shift_ns;
	}
	for (size_t i = 0; i < reference->client_count; i++) {
		reference->clients[i].peer = 0;
		reference->clients[i].attempt = 0;
		reference_confirm(reference, reference->clients[i].number);
		reference->clients[i].expiry.due_ns = 0;
		if (reference->clients[i].deadline.due_ns != 0)
			reference->clients[i].deadline.due_ns += shift_ns;
	}
	if (reference->client_count > 0)
		qsort(reference->clients, reference->client_count, sizeof(reference->clients[0]),
		      by_id);
	if (reference->place_count > 0)
		qsort(reference->places, reference->place_count, sizeof(reference->places[0]),
		      by_monitor);
	for (size_t i = 0; i < reference->place_count; i++) {
		struct reference_place *place = &reference->places[i];

		if (place->state == REFERENCE_OWNER && reference->options.max_hold_ms == 0)
			place->deadline.due_ns = 0;
		else if (place->state == REFERENCE_OWNER)
			reference_hold_begins(reference, place);
	}
	for (int inside = 0; inside < 2; inside++)
		for (size_t i = 0; i < reference->client_count; i++)
			if (holds_any(reference, reference->clients[i].number) == inside)
				restore(reference, &reference->clients[i], start);
	for (size_t i = 0; i < reference->place_count; i++)
		reference_hand_over(reference, reference->places[i].monitor);
	reference->stalled_ns = reference->now_ns;
	while (start->old && reference->client_count > 0)
		reference_end(reference, reference->clients[0].number, true);
	for (struct reference_monitor *at = reference->monitors; start->old && at != NULL;
	     at = at->hh.next)
		at->forgotten = reference->token;
}

/* After a server stall, restart every lease and grace period, without shortening any. */
void reference_stalled(struct dmonitor_reference *reference)
{
	reference->stalled_ns = reference->now_ns;
	for (size_t i = 0; i < reference->client_count; i++)
		if (reference->clients[i].absent) {
			reference->clients[i].lease_end_ns =
			    reference_later(reference, reference->clients[i].lease_ms);
		} else if (reference->clients[i].peer == 0) {
			const int64_t due_ns =
			    reference_later(reference, reference->options.resume_ms);

			if (due_ns >= reference->clients[i].expiry.due_ns)
				reference_timer_set(reference, &reference->clients[i].expiry,
				                    due_ns);
		} else if (reference->clients[i].session[0] != '\0')
			reference_renew(reference, &reference->clients[i]);
}

void reference_check_expiry(struct dmonitor_reference *reference, struct reference_client *client)
{
	if (client->peer == 0 && client->expiry.due_ns < reference->grace_ns &&
	    (client->absent || reference_rule(reference, client) != DMONITOR_RELEASE_DIRECT)) {
		reference_timer_set(reference, &client->expiry, reference->grace_ns);
		return;
	}
	if (client->silent_holder && client->expiry.due_ns < reference->holders_grace_ns) {
		reference_timer_set(reference, &client->expiry, reference->holders_grace_ns);
		return;
	}
	if ((client->peer != 0 || client->absent) && client->lease_end_ns > client->expiry.due_ns) {
		reference_timer_set(reference, &client->expiry, client->lease_end_ns);
		if (client->absent && !client->overtaken) {
			client->overtaken = true;
			if (client->pending && client->awaits == NULL)
				reference_overtake(reference,
				                   reference_pending_place(reference, client));
		}
		return;
	}
	if (reference->now_ns - client->expiry.due_ns > reference->counts.late_ns)
		reference->counts.late_ns = reference->now_ns - client->expiry.due_ns;
	reference->counts.ended_lease += client->peer != 0 || client->absent;
	reference->counts.ended_probation += client->peer == 0 && !client->absent;
	reference_end(reference, client->number, true);
}
