/* check_replay.c: replays a record through the core and the reference. */
#include "check_replay.h"

#include <stdio.h>
#include <string.h>

#include "monitor/record/record_legacy.h"

static const char no_memory[] = "out of memory during the replay";

static const char *unusable(struct replay *replay, const char *fault)
{
	replay->unusable = true;
	return fault;
}

/* Another server goes on by what this one has kept. */
static const char *restart(struct replay *replay, const struct record_line *line)
{
	struct dmonitor_core *core = dmonitor_core_copy(replay->core, &line->options);

	if (core == NULL)
		return unusable(replay, no_memory);
	dmonitor_core_free(&replay->core);
	replay->core = core;
	dmonitor_reference_set_options(replay->reference, &line->options);
	replay->last_ns = line->event.now_ns;
	return NULL;
}

static const char *begin(struct replay *replay, const struct record_line *line)
{
	if (replay->core != NULL)
		return line->event.kind == DMONITOR_EVENT_START ? restart(replay, line) : NULL;
	if (line->event.kind != DMONITOR_EVENT_START)
		return unusable(replay, "the record does not begin with a START event");
	replay->core = dmonitor_core_new(&line->options);
	replay->reference = dmonitor_reference_new(&line->options);
	if (replay->core != NULL)
		dmonitor_core_keep(replay->core);
	if (replay->reference != NULL)
		dmonitor_reference_allow_rewording(replay->reference);
	replay->first_ns = line->event.now_ns;
	snprintf(replay->server, sizeof(replay->server), "%s", line->event.server);
	return replay->core == NULL || replay->reference == NULL ? unusable(replay, no_memory)
	                                                         : NULL;
}

/* Copy the recorded error messages into the replayed replies, so that a comparison of their bytes
 * ignores the wording. The record may come from a release that worded them differently. */
static void adopt_wording(struct dmonitor_outbox *replayed, const struct dmonitor_outbox *recorded)
{
	for (size_t i = 0; i < replayed->count && i < recorded->count; i++) {
		struct dmonitor_reply *reply = &replayed->deliveries[i].reply;

		if (dmonitor_reference_is_rewording(&recorded->deliveries[i].reply, reply))
			strcpy(reply->message, recorded->deliveries[i].reply.message);
	}
}

/* The check visits the whole state, so the larger that is, the less often it runs. */
static const char *check_core(struct replay *replay)
{
	enum { OBJECTS_PER_EVENT = 32 };

	if (replay->events < replay->next_check)
		return NULL;
	replay->next_check =
	    replay->events + dmonitor_reference_size(replay->reference) / OBJECTS_PER_EVENT;
	return dmonitor_core_check(replay->core);
}

/* Ask the core once more. */
static const char *ask_core(struct replay *replay, struct record_line *line)
{
	const char *fault;
	size_t length;

	if (dmonitor_core_step(replay->core, &line->event, &replay->said) != 0)
		return unusable(replay, no_memory);
	/* Should there be a restart, it is copied as a whole. */
	dmonitor_core_written(replay->core);
	fault = check_core(replay);
	if (fault != NULL) {
		snprintf(replay->sentence, sizeof(replay->sentence),
		         "an invariant of the server's state machine is violated: %s", fault);
		return replay->sentence;
	}
	adopt_wording(&replay->said, &line->said);
	dmonitor_record_said(&replay->text, &replay->said);
	dmonitor_text_print(&replay->text, "\n");
	if (replay->text.failed)
		return unusable(replay, no_memory);
	record_legacy_replies(line->version, &replay->text);
	length = line->length - line->said_at;
	if (length != replay->text.length ||
	    memcmp(replay->text.bytes, line->text + line->said_at, length) != 0)
		return "the replayed replies differ from the recorded replies (I19: the same "
		       "events produce the same replies)";
	return NULL;
}

const char *replay_step(struct replay *replay, struct record_line *line)
{
	const char *fault = begin(replay, line);

	if (fault != NULL)
		return fault;
	if (replay->events > 0 && line->event.now_ns < replay->last_ns)
		return "the timestamp is earlier than that of the previous event (I19: events are "
		       "recorded in order)";
	replay->events++;
	replay->last_ns = line->event.now_ns;
	replay->text.length = 0;
	if (dmonitor_reference_expect(replay->reference, &line->event) != 0)
		return unusable(replay, no_memory);
	fault = dmonitor_reference_compare(replay->reference, &line->said);
	return fault != NULL ? fault : ask_core(replay, line);
}

const char *replay_expected(struct replay *replay)
{
	replay->text.length = 0;
	if (replay->reference != NULL)
		dmonitor_record_said(&replay->text, dmonitor_reference_expected(replay->reference));
	return replay->text.bytes == NULL || replay->text.failed ? "" : replay->text.bytes;
}

void replay_fini(struct replay *replay)
{
	dmonitor_outbox_fini(&replay->said);
	dmonitor_core_free(&replay->core);
	dmonitor_reference_free(&replay->reference);
	dmonitor_text_fini(&replay->text);
}
