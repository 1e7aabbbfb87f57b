/* reference_status.c: the expected reply to STATUS. */
#include "reference_queue.h"

#include <stdlib.h>
#include <string.h>

static int by_ticket(const void *a, const void *b)
{
	const struct reference_place *const *first = a, *const *second = b;

	return ((*first)->ticket > (*second)->ticket) - ((*first)->ticket < (*second)->ticket);
}

static int by_condition(const void *a, const void *b)
{
	const struct reference_place *const *first = a, *const *second = b;
	const int order = strcmp((*first)->condition, (*second)->condition);

	return order != 0 ? order : by_ticket(a, b);
}

static void describe(struct dmonitor_reference *reference, const struct reference_place *place,
                     struct dmonitor_report_client *to)
{
	const struct reference_client *client = reference_client(reference, place->client);

	strcpy(to->id, client->id);
	strcpy(to->label, client->label);
	to->since_ms = (reference->now_ns - place->since_ns) / REFERENCE_NS_PER_MS;
	to->lent = place->state == REFERENCE_OWNER && place->tokens > 0;
	to->release = reference_rule(reference, client);
	to->disconnected = client->absent;
	if (place->state == REFERENCE_WAITING)
		strcpy(to->condition_name, place->condition);
}

/* Fill ${places} with the entry queue of the monitor ${name}, or if ${waiting}, with its waiters
 * grouped by condition. The order is FIFO. Returns the number of entries. */
static size_t list(struct dmonitor_reference *reference, const char *name, bool waiting,
                   const struct reference_place **places)
{
	size_t count = 0;

	for (size_t i = 0; i < reference->place_count; i++)
		if (reference_is_blocked(&reference->places[i], name, waiting))
			places[count++] = &reference->places[i];
	qsort(places, count, sizeof(places[0]), waiting ? by_condition : by_ticket);
	return count;
}

static void describe_monitor(struct dmonitor_reference *reference, const char *name,
                             struct dmonitor_status_report *report,
                             const struct reference_place **places)
{
	const struct reference_place *owner = reference_owner(reference, name);
	const struct reference_monitor *monitor = reference_monitor(reference, name);

	report->has_monitor = true;
	report->abandoned = monitor != NULL && monitor->abandoned;
	report->has_owner = owner != NULL;
	if (owner != NULL)
		describe(reference, owner, &report->owner);
	report->line_length = list(reference, name, false, places);
	for (size_t i = 0; i < report->line_length && i < DMONITOR_REPORT_CLIENTS; i++)
		describe(reference, places[i], &report->clients[report->client_count++]);
	report->line_count = report->client_count;
	report->waiters_length = list(reference, name, true, places);
	/* Also store the waiters beyond the reply's limit. The core may list the conditions in any
	 * order, so its reply can contain any of them. */
	for (size_t i = 0; i < report->waiters_length; i++) {
		describe(reference, places[i], &report->clients[report->line_count + i]);
		report->client_count += i < DMONITOR_REPORT_CLIENTS;
	}
}

static struct dmonitor_status_report *make_report(struct dmonitor_reference *reference,
                                                  const char *name)
{
	const size_t room = reference->place_count * sizeof(struct dmonitor_report_client);
	struct dmonitor_status_report *report = calloc(1, sizeof(*report) + room);
	const struct reference_place **places = calloc(reference->place_count + 1, sizeof(*places));

	if (report == NULL || places == NULL) {
		reference->out_of_memory = true;
		free(report);
		free(places);
		return NULL;
	}
	report->uptime_ms = (reference->now_ns - reference->start_ns) / REFERENCE_NS_PER_MS;
	report->grants = reference->counts.grants - reference->earlier_grants;
	report->sessions = reference->client_count;
	report->monitors = HASH_COUNT(reference->monitors);
	report->queues = HASH_COUNT(reference->queues);
	report->items = dmonitor_reference_items(reference);
	report->ignored = reference->ignored;
	report->loans = reference->loans;
	report->recalls = reference->recalls;
	memcpy(report->received, reference->received, sizeof(report->received));
	memcpy(report->sent, reference->sent, sizeof(report->sent));
	memcpy(report->errors, reference->errors, sizeof(report->errors));
	if (name != NULL)
		describe_monitor(reference, name, report, places);
	free(places);
	return report;
}

struct dmonitor_reply reference_status(struct dmonitor_reference *reference,
                                       const struct dmonitor_request *request)
{
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_OK);

	strcpy(reply.server, reference->server);
	if (request->values_of == NULL) {
		reply.report = make_report(reference, request->monitor_name);
	} else {
		strcpy(reply.monitor_name, request->values_of);
		reference_tell_since(reference, request->values_of, 0, &reply);
	}
	return reply;
}
