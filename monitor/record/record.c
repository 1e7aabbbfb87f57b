/* record.c: the lines of a record. */
#include "record.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define AT(member) offsetof(struct dmonitor_core_options, member)

const struct dmonitor_record_option dmonitor_record_options[] = {
	{ "lease_ms", AT(lease_ms), 2 },
	{ "resume_ms", AT(resume_ms), 2 },
	{ "sessions", AT(limits.sessions), 2 },
	{ "monitors", AT(limits.monitors), 2 },
	{ "conditions", AT(limits.conditions), 2 },
	{ "variables", AT(limits.variables), 2 },
	{ "variable_bytes", AT(limits.variable_bytes), 2 },
	{ "all_variable_bytes", AT(limits.all_variable_bytes), 2 },
	{ "places", AT(limits.places), 2 },
	{ "clients", AT(limits.clients), 2 },
	{ "ids", AT(limits.ids), 2 },
	{ "tenure_us", AT(tenure_us), 3 },
	{ "max_hold_ms", AT(max_hold_ms), 4 },
	{ "outage_ms", AT(outage_ms), 5 },
	{ "queue_bytes", AT(limits.queue_bytes), 7 },
	{ "spare_deletions", AT(limits.spare_deletions), 7 },
	{ "delay_ms", AT(limits.delay_ms), 9 },
	{ "retry_delay_ms", AT(retry_delay_ms), 12 },
	{ NULL, 0, 0 },
};

const char *const dmonitor_record_events[] = { "START",  "MESSAGE", "CLOSED",   "TICK", "STALLED",
	                                       "REVOKE", "GRACE",   "PROGRESS", NULL };
const char *const dmonitor_record_causes[] = { "unclear", "eof", "local", NULL };

void dmonitor_record_header(struct dmonitor_text *text)
{
	dmonitor_text_print(text, "{\"record\":\"monitor_server\",\"version\":%d}\n",
	                    DMONITOR_RECORD_VERSION);
}

static void add_start(struct dmonitor_text *text, const struct dmonitor_event *event,
                      const struct dmonitor_core_options *options)
{
	/* A newer server may continue the record after a restart. */
	dmonitor_text_print(text, ",\"version\":%d,\"server\":", DMONITOR_RECORD_VERSION);
	dmonitor_text_add_string(text, event->server, strlen(event->server));
	dmonitor_text_print(text, ",\"token\":\"%" PRIu64 "\",\"allow_stop\":%s", event->token,
	                    options->allow_stop ? "true" : "false");
	dmonitor_text_print(text, ",\"grace_ms\":%" PRId64 ",\"old\":%s", event->grace_ms,
	                    event->old ? "true" : "false");
	if (event->stale)
		dmonitor_text_print(text, ",\"stale\":true");
	if (event->downtime_ns != 0)
		dmonitor_text_print(text, ",\"downtime_ns\":%" PRId64, event->downtime_ns);
	dmonitor_text_print(text, ",\"fixed_grace\":%s,\"lease_only\":%s",
	                    options->fixed_grace ? "true" : "false",
	                    options->lease_only ? "true" : "false");
	dmonitor_text_print(text, ",\"forgets\":%s", options->forgets ? "true" : "false");
	for (const struct dmonitor_record_option *option = dmonitor_record_options;
	     option->key != NULL; option++)
		dmonitor_text_print(
		    text, ",\"%s\":%" PRId64, option->key,
		    *(const int64_t *)(const void *)((const char *)options + option->offset));
}

/* Whether nothing depends on what it says. */
static bool is_unread(const struct dmonitor_envelope *envelope)
{
	return envelope->over_budget && envelope->size_bytes > DMONITOR_LIGHT_BYTES;
}

size_t dmonitor_record_values(const struct dmonitor_envelope *envelope)
{
	const size_t count = envelope->frames < 2 ? 0 : envelope->frames - 1;

	return count > DMONITOR_FRAMES ? DMONITOR_FRAMES : count;
}

/* Values are opaque: they stand there as hexadecimal digits. */
static void add_value(struct dmonitor_text *text, bool first, const void *bytes, size_t size_bytes)
{
	dmonitor_text_print(text, first ? ",\"values\":[" : ",");
	dmonitor_text_add_hex(text, bytes, size_bytes);
}

static void add_values(struct dmonitor_text *text, const struct dmonitor_envelope *envelope)
{
	const size_t count = dmonitor_record_values(envelope);

	for (size_t i = 0; i < count; i++)
		add_value(text, i == 0, envelope->values[i].bytes, envelope->values[i].size_bytes);
	if (count > 0)
		dmonitor_text_print(text, "]");
}

static void add_message(struct dmonitor_text *text, const struct dmonitor_event *event,
                        const struct dmonitor_envelope *envelope)
{
	static const uint8_t none[sizeof(event->random)];

	dmonitor_text_print(text, ",\"peer\":%" PRIu64 ",\"local\":%s,\"frames\":%zu", event->peer,
	                    event->local ? "true" : "false", envelope->frames);
	if (event->direct)
		dmonitor_text_print(text, ",\"direct\":true");
	if (event->principal != 0)
		dmonitor_text_print(text, ",\"principal\":\"%" PRIu64 "\"", event->principal);
	if (event->fingerprint != 0)
		dmonitor_text_print(text, ",\"fingerprint\":\"%" PRIu64 "\"", event->fingerprint);
	if (envelope->over_budget)
		dmonitor_text_print(text, ",\"over_budget\":%zu", envelope->size_bytes);
	if (envelope->out_of_memory)
		dmonitor_text_print(text, ",\"out_of_memory\":true");
	if (envelope->uses_reserve)
		dmonitor_text_print(text, ",\"uses_reserve\":true");
	if (envelope->forbidden != NULL) {
		dmonitor_text_print(text, ",\"forbidden\":");
		dmonitor_text_add_string(text, envelope->forbidden, strlen(envelope->forbidden));
	}
	if (envelope->frames > 0 && !is_unread(envelope)) {
		const size_t before = text->length;

		dmonitor_text_print(text, ",\"envelope\":");
		if (!dmonitor_text_add_string(text, envelope->bytes, envelope->size_bytes)) {
			text->length = before;
			dmonitor_text_print(text, ",\"envelope_hex\":");
			dmonitor_text_add_hex(text, envelope->bytes, envelope->size_bytes);
		}
		add_values(text, envelope);
	}
	if (memcmp(event->random, none, sizeof(none)) != 0) {
		dmonitor_text_print(text, ",\"random\":");
		dmonitor_text_add_hex(text, event->random, sizeof(event->random));
	}
}

static void add_revoke(struct dmonitor_text *text, const struct dmonitor_event *event)
{
	dmonitor_text_print(text, ",\"process_id\":");
	dmonitor_text_add_string(text, event->process_id, strlen(event->process_id));
	if (event->monitor_name != NULL)
		dmonitor_text_print(text, ",\"monitor_name\":\"%s\",\"release\":%s",
		                    event->monitor_name, event->release ? "true" : "false");
	if (event->monitor_only)
		dmonitor_text_print(text, ",\"monitor_only\":true");
}

static void add_carried(struct dmonitor_text *text, const struct dmonitor_variable *variables)
{
	const struct dmonitor_variable *first = dmonitor_variable_set(variables);

	for (const struct dmonitor_variable *value = first; value != NULL;
	     value = dmonitor_variable_set(value->next))
		add_value(text, value == first, value->bytes, value->size_bytes);
	if (first != NULL)
		dmonitor_text_print(text, "]");
}

void dmonitor_record_said(struct dmonitor_text *text, const struct dmonitor_outbox *said)
{
	dmonitor_text_print(text, "\"said\":[");
	for (size_t i = 0; i < said->count; i++) {
		char *reply = dmonitor_reply_encode(&said->deliveries[i].reply);

		text->failed = text->failed || reply == NULL;
		dmonitor_text_print(text, "%s{\"to\":%" PRIu64 ",\"reply\":", i > 0 ? "," : "",
		                    said->deliveries[i].to);
		if (reply != NULL)
			dmonitor_text_add(text, reply, strlen(reply));
		add_carried(text, said->deliveries[i].reply.changes);
		dmonitor_text_print(text, "}");
		free(reply);
	}
	dmonitor_text_print(text, "]%s}", said->stop ? ",\"stop\":true" : "");
}

void dmonitor_record_event(struct dmonitor_text *text, const struct dmonitor_event *event,
                           const struct dmonitor_core_options *options,
                           const struct dmonitor_envelope *envelope,
                           const struct dmonitor_outbox *said)
{
	dmonitor_text_print(text, "{\"event\":\"%s\",\"now_ns\":%" PRId64,
	                    dmonitor_record_events[event->kind], event->now_ns);
	switch (event->kind) {
	case DMONITOR_EVENT_START:
		add_start(text, event, options);
		break;
	case DMONITOR_EVENT_MESSAGE:
		add_message(text, event, envelope);
		break;
	case DMONITOR_EVENT_CLOSED:
		dmonitor_text_print(text, ",\"peer\":%" PRIu64 ",\"cause\":\"%s\"", event->peer,
		                    dmonitor_record_causes[event->cause]);
		break;
	case DMONITOR_EVENT_TICK:
		if (event->limit > 0)
			dmonitor_text_print(text, ",\"limit\":%" PRIu64, event->limit);
		break;
	case DMONITOR_EVENT_REVOKE:
		add_revoke(text, event);
		break;
	case DMONITOR_EVENT_GRACE:
		dmonitor_text_print(text, ",\"grace_ms\":%" PRId64 "%s", event->grace_ms,
		                    event->of_holders ? ",\"of_holders\":true" : "");
		break;
	case DMONITOR_EVENT_PROGRESS:
		dmonitor_text_print(text, ",\"peer\":%" PRIu64, event->peer);
		break;
	case DMONITOR_EVENT_STALLED:
		break;
	}
	dmonitor_text_print(text, ",");
	dmonitor_record_said(text, said);
	dmonitor_text_print(text, "\n");
}

void dmonitor_record_end(struct dmonitor_text *text, int64_t now_ns, uint64_t events)
{
	dmonitor_text_print(text,
	                    "{\"end\":\"clean\",\"now_ns\":%" PRId64 ",\"events\":%" PRIu64 "}\n",
	                    now_ns, events);
}
