/* reference.c: the reference model's entry points, timers and storage. */
#include "reference_queue.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

struct dmonitor_reference *dmonitor_reference_new(const struct dmonitor_core_options *options)
{
	struct dmonitor_reference *reference = calloc(1, sizeof(*reference));

	if (reference != NULL)
		reference->options = *options;
	return reference;
}

void dmonitor_reference_set_options(struct dmonitor_reference *reference,
                                    const struct dmonitor_core_options *options)
{
	reference->options = *options;
}

void dmonitor_reference_allow_rewording(struct dmonitor_reference *reference)
{
	reference->allows_rewording = true;
}

static void clear_expected(struct dmonitor_reference *reference)
{
	for (size_t i = 0; i < reference->expected.count; i++) {
		free(reference->expected.deliveries[i].reply.report);
		dmonitor_reply_fini(&reference->expected.deliveries[i].reply);
	}
	reference->expected.count = 0;
	reference->expected.stop = false;
}

void dmonitor_reference_free(struct dmonitor_reference **reference)
{
	struct dmonitor_reference *freed = *reference;
	struct reference_monitor *monitor, *next;

	if (freed == NULL)
		return;
	clear_expected(freed);
	reference_free_queues(freed);
	while (freed->deferred_count > 0)
		reference_remove_deferred(freed, 0);
	free(freed->expected.deliveries);
	free(freed->clients);
	free(freed->places);
	HASH_ITER (hh, freed->monitors, monitor, next)
		reference_drop_monitor(freed, monitor);
	free(freed->deferred);
	free(freed->effects);
	free(freed);
	*reference = NULL;
}

bool reference_grow(struct dmonitor_reference *reference, void **array, size_t count, size_t *room,
                    size_t item_bytes)
{
	void *grown;

	if (count < *room)
		return true;
	grown = realloc(*array, (*room * 2 + 16) * item_bytes);
	if (grown == NULL) {
		reference->out_of_memory = true;
		return false;
	}
	*array = grown;
	*room = *room * 2 + 16;
	return true;
}

void reference_effect(struct dmonitor_reference *reference, enum dmonitor_effect_kind kind,
                      const struct reference_place *place, const char *condition)
{
	const struct reference_client *client = reference_client(reference, place->client);
	struct dmonitor_effect *effect;

	if (!reference_grow(reference, (void **)&reference->effects, reference->effect_count,
	                    &reference->effect_room, sizeof(*effect)))
		return;
	effect = &reference->effects[reference->effect_count++];
	*effect = (struct dmonitor_effect){ .kind = kind,
		                            .token = place->token,
		                            .tokens = place->tokens };
	strcpy(effect->client, client == NULL ? reference->ended : client->id);
	strcpy(effect->monitor, place->monitor);
	strcpy(effect->condition, condition);
}

void reference_timer_set(struct dmonitor_reference *reference, struct reference_timer *timer,
                         int64_t due_ns)
{
	/* A due time of INT64_MAX means never, and clears the timer. */
	timer->due_ns = due_ns == INT64_MAX ? 0 : due_ns > 0 ? due_ns : 1;
	timer->serial = ++reference->serial;
}

int64_t reference_later(const struct dmonitor_reference *reference, int64_t span_ms)
{
	if (span_ms > (INT64_MAX - reference->now_ns) / REFERENCE_NS_PER_MS)
		return INT64_MAX;
	return reference->now_ns + span_ms * REFERENCE_NS_PER_MS;
}

void reference_say(struct dmonitor_reference *reference, dmonitor_peer to,
                   const struct dmonitor_reply *reply)
{
	struct dmonitor_outbox *outbox = &reference->expected;

	if (!reference_grow(reference, (void **)&outbox->deliveries, outbox->count, &outbox->room,
	                    sizeof(*outbox->deliveries))) {
		free(reply->report);
		free(reply->memory);
		return;
	}
	outbox->deliveries[outbox->count++] = (struct dmonitor_delivery){ to, *reply };
	if (reply->status == DMONITOR_STATUS_GRANTED)
		outbox->deliveries[outbox->count - 1].reply.namesake =
		    reference_queue(reference, reply->monitor_name) != NULL;
	if (reference->holdoff.due_ns != 0 &&
	    (reply->status == DMONITOR_STATUS_TIMEOUT || reply->status == DMONITOR_STATUS_OK))
		outbox->deliveries[outbox->count - 1].reply.holdoff_ms =
		    MAX(1, (reference->holdoff.due_ns - reference->now_ns) / REFERENCE_NS_PER_MS);
	reference->sent[reply->status]++;
	if (reply->code != DMONITOR_CODE_NONE) {
		reference->errors[reply->code]++;
		reference->counts.errors++;
	}
}

static bool is_sooner(const struct reference_timer *timer, const struct reference_timer *than)
{
	if (timer->due_ns == 0)
		return false;
	if (than == NULL || timer->due_ns != than->due_ns)
		return than == NULL || timer->due_ns < than->due_ns;
	return timer->serial < than->serial;
}

static void retry_deferred(struct dmonitor_reference *reference, size_t index)
{
	struct reference_deferred deferred = reference->deferred[index];

	/* Remove the request before retrying it, or it would conflict with itself. */
	memmove(&reference->deferred[index], &reference->deferred[index + 1],
	        (--reference->deferred_count - index) * sizeof(deferred));
	deferred.event.request = &deferred.request;
	reference_message(reference, &deferred.event, true);
	free(deferred.request.changes);
	free(deferred.texts);
}

/* At a server start, set how long nothing is granted. A stale journal may lack clients that still
 * hold locks, so wait for the longest lease to expire. A wait that the restart interrupted resumes,
 * unless the state is a restored copy (`old`) that is not marked stale. */
static void restart_holdoff(struct dmonitor_reference *reference,
                            const struct dmonitor_event *start, int64_t before_ns)
{
	int64_t *due_ns = &reference->holdoff.due_ns;

	if (start->old && !start->stale)
		*due_ns = 0;
	if (*due_ns != 0)
		*due_ns = reference->now_ns + MAX(1, *due_ns - before_ns);
	if (start->stale)
		*due_ns = MAX(*due_ns, reference_later(reference, reference->options.lease_ms));
	for (size_t i = 0; start->stale && i < reference->client_count; i++)
		*due_ns = MAX(*due_ns, reference_later(reference, reference->clients[i].lease_ms));
}

static int by_name(const struct reference_monitor *a, const struct reference_monitor *b)
{
	return strcmp(a->name, b->name);
}

static void end_holdoff(struct dmonitor_reference *reference)
{
	reference->holdoff.due_ns = 0;
	HASH_SORT(reference->monitors, by_name);
	for (struct reference_monitor *at = reference->monitors; at != NULL; at = at->hh.next)
		reference_hand_over(reference, at->name);
}

/* Fire the earliest timer that is due. Returns false if none can fire in this step. */
static bool next_due(struct dmonitor_reference *reference)
{
	const struct reference_timer *first =
	    is_sooner(&reference->holdoff, NULL) ? &reference->holdoff : NULL;
	struct reference_place *place = NULL;
	struct reference_client *client = NULL;
	size_t deferred = SIZE_MAX;

	for (size_t i = 0; i < reference->place_count; i++)
		if (is_sooner(&reference->places[i].deadline, first)) {
			place = &reference->places[i];
			first = &place->deadline;
		}
	for (size_t i = 0; i < reference->place_count; i++)
		if (is_sooner(&reference->places[i].stall, first)) {
			place = &reference->places[i];
			first = &place->stall;
		}
	for (size_t i = 0; i < reference->client_count; i++)
		if (is_sooner(&reference->clients[i].expiry, first)) {
			client = &reference->clients[i];
			first = &client->expiry;
		}
	for (size_t i = 0; i < reference->client_count; i++)
		if (is_sooner(&reference->clients[i].deadline, first)) {
			client = &reference->clients[i];
			first = &client->deadline;
		}
	for (size_t i = 0; i < reference->deferred_count; i++)
		if (is_sooner(&reference->deferred[i].timer, first)) {
			deferred = i;
			first = &reference->deferred[i].timer;
		}
	if (first == NULL || first->due_ns > reference->now_ns)
		return false;
	/* Retry a postponed request only if the current event has produced no reply yet. */
	if (deferred != SIZE_MAX && reference->expected.count > 0)
		return false;
	if (deferred != SIZE_MAX)
		retry_deferred(reference, deferred);
	else if (first == &reference->holdoff)
		end_holdoff(reference);
	else if (client != NULL && first == &client->expiry)
		reference_check_expiry(reference, client);
	else if (client != NULL)
		reference_end_pending(reference, client->awaits, DMONITOR_STATUS_TIMEOUT);
	else if (first == &place->stall)
		reference_stall(reference, place);
	else if (place->state == REFERENCE_OWNER)
		reference_hold_over(reference, place);
	else
		reference_end_early(reference, place, DMONITOR_STATUS_TIMEOUT);
	return true;
}

static void tick(struct dmonitor_reference *reference, uint64_t limit)
{
	for (uint64_t served = 0; limit == 0 || served < limit; served++)
		if (!next_due(reference))
			break;
	if (limit == 0)
		reference_promote(reference, 10000);
}

int dmonitor_reference_expect(struct dmonitor_reference *reference,
                              const struct dmonitor_event *event)
{
	const int64_t before_ns = reference->now_ns;

	clear_expected(reference);
	reference->effect_count = 0;
	reference->now_ns = event->now_ns;
	reference->kind = event->kind;
	reference->action = DMONITOR_ACTION_NONE;
	reference->ended[0] = '\0';
	reference->token_before = reference->token;
	reference->counts.events++;
	switch (event->kind) {
	case DMONITOR_EVENT_START:
		reference->start_ns = event->now_ns;
		reference->token = reference->first_token = event->token;
		snprintf(reference->server, sizeof(reference->server), "%s", event->server);
		reference_forget_spares(reference);
		restart_holdoff(reference, event, before_ns);
		reference_restarted(reference, event, event->now_ns - before_ns);
		break;
	case DMONITOR_EVENT_MESSAGE:
		reference->action = event->request->action;
		reference_message(reference, event, false);
		reference->received[reference->action]++;
		break;
	case DMONITOR_EVENT_CLOSED:
		reference_closed(reference, event->peer, event->cause);
		break;
	case DMONITOR_EVENT_TICK:
		tick(reference, event->limit);
		break;
	case DMONITOR_EVENT_STALLED:
		reference_stalled(reference);
		break;
	case DMONITOR_EVENT_GRACE:
		if (event->of_holders)
			reference->holders_grace_ns = reference_later(reference, event->grace_ms);
		else
			reference->grace_ns = reference_later(reference, event->grace_ms);
		break;
	case DMONITOR_EVENT_PROGRESS:
		reference_progress(reference, event->peer);
		break;
	case DMONITOR_EVENT_REVOKE:
		reference_revoke(reference, event);
		break;
	}
	reference_serve_queues(reference);
	reference->counts.monitors_most =
	    MAX(reference->counts.monitors_most, HASH_COUNT(reference->monitors));
	return reference->out_of_memory ? ENOMEM : 0;
}

const struct dmonitor_outbox *dmonitor_reference_expected(
    const struct dmonitor_reference *reference)
{
	return &reference->expected;
}

const struct dmonitor_effect *dmonitor_reference_effects(const struct dmonitor_reference *reference,
                                                         size_t *count)
{
	*count = reference->effect_count;
	return reference->effects;
}

const struct dmonitor_reference_counts *dmonitor_reference_counts(
    const struct dmonitor_reference *reference)
{
	return &reference->counts;
}

uint64_t dmonitor_reference_size(const struct dmonitor_reference *reference)
{
	const struct reference_sums *sums = &reference->sums;
	const struct dmonitor_item_totals items = dmonitor_reference_items(reference);
	uint64_t size = reference->client_count + reference->place_count +
	                HASH_COUNT(reference->monitors) + HASH_COUNT(reference->queues) +
	                (uint64_t)(sums->set.count + sums->unset.count + sums->spare.count);

	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		size += (uint64_t)items.counts[state];
	return size;
}
