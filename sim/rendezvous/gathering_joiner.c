/* gathering_joiner.c: the joiner's side: a place is found, and kept while the work lasts. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "gathering.h"
#include "gathering_internal.h"
#include "sim/audit/logbook.h"

/* How it went with a place: taken; of a dead organiser; not to be had (yet). */
enum chance { TAKEN, DEAD, NONE_YET, NONE };

/* Who has watched a dead organiser, or looks after one, may hold its monitor for so long. */
enum { PASSING_MS = 1000 };

/* Whether the organiser of place ${index} lives: it holds its monitor for ${patience_ms}. */
static int organiser_lives(dmonitor_session *session, const char *instance, size_t index,
                           int64_t patience_ms, bool *alive)
{
	dmonitor *organiser;
	int error = gathering_open(session, instance, "organiser", index, 0, &organiser);

	if (error != 0)
		return error;
	error = gathering_try_enter(organiser, patience_ms);
	dmonitor_close(&organiser);
	*alive = error == EBUSY;
	return *alive ? 0 : error;
}

/* All places were taken, which means nothing if their organiser is dead. */
static int all_taken(struct gathering_place *place, const struct gathering_plan *plan, size_t first,
                     enum chance *chance)
{
	bool alive = false;
	const int error =
	    organiser_lives(place->session, plan->instance, first, PASSING_MS, &alive);

	*chance = alive ? NONE : DEAD;
	return error;
}

static size_t slots_of(const struct gathering_plan *plan, enum gathering_role role)
{
	return role == GATHERING_PRODUCER   ? plan->producers
	       : role == GATHERING_CONSUMER ? plan->consumers
	                                    : plan->lockers;
}

/* Inside the gathering: find a free place of that role. */
static int look(struct gathering_place *place, const struct gathering_plan *plan,
                enum gathering_role role, enum chance *chance)
{
	const size_t count = slots_of(plan, role);
	size_t first = 0; /* stays 0 for a role without slots: all_taken() needs one that exists */
	bool alive = false;

	for (enum gathering_role before = 0; count > 0 && before < role; before++)
		first += slots_of(plan, before);
	*chance = NONE;
	for (size_t i = first; i < first + count; i++) {
		char variable[GATHERING_VARIABLE_BYTES];
		const void *value;
		size_t size_bytes;
		int error;

		gathering_place_variable(i, variable);
		error = dmonitor_get(place->gathering, variable, &value, &size_bytes);
		if (error == ENOENT)
			*chance = NONE_YET;
		else if (error != 0)
			return error;
		else if (size_bytes == 0) {
			place->index = i;
			error = organiser_lives(place->session, plan->instance, i, 0, &alive);
			*chance = alive ? TAKEN : DEAD;
			return error;
		}
	}
	return *chance == NONE ? all_taken(place, plan, first, chance) : 0;
}

/* Inside the gathering: take the place that was found. */
static int take(struct gathering_place *place, const struct gathering_found *found)
{
	const struct gathering_plan *plan = &found->plan;
	char description[GATHERING_WHO_BYTES + sizeof(DMONITOR_VERSION)];
	char variable[GATHERING_VARIABLE_BYTES], condition[GATHERING_VARIABLE_BYTES];
	char host[HOST_NAME_MAX + 1] = "";
	int error;

	gethostname(host, sizeof(host));
	snprintf(place->who, sizeof(place->who), "pid %ld on %s", (long)getpid(), host);
	const int size =
	    snprintf(description, sizeof(description), "%s%c" DMONITOR_VERSION, place->who, '\0');
	memcpy(place->peer_release, found->release, sizeof(place->peer_release));
	snprintf(place->instance, sizeof(place->instance), "%s", plan->instance);
	gathering_place_variable(place->index, variable);
	gathering_joined_condition(place->index, condition);
	/* The organiser, and the server with it, may be gone once we have left: who waited for the
	 * answer would wait for a lease. */
	error = gathering_open(place->session, plan->instance, "worker", place->index,
	                       DMONITOR_ASYNC_EXIT, &place->worker);
	if (error == 0)
		error = dmonitor_enter(place->worker);
	if (error == 0)
		error = dmonitor_set(place->gathering, variable, description, (size_t)size);
	if (error == 0)
		error = dmonitor_signal(place->gathering, condition);
	place->turns = (struct turns){ .monitor = place->worker, .side = 'w' };
	return error;
}

/* Inside the gathering: get a place, waiting for the offer. */
static int find_place(struct gathering_place *place, enum gathering_role role,
                      gathering_wait *waiting, void *context, struct gathering_found *found)
{
	enum chance chance, before = NONE_YET;
	int error;

	for (;;) {
		chance = DEAD;
		if ((error = gathering_read_plan(place->gathering, found)) == 0)
			error = look(place, &found->plan, role, &chance);
		if (error != 0 && error != ENOENT)
			return error;
		if (chance == TAKEN)
			return take(place, found);
		if (chance == NONE && !found->plan.more)
			return EUSERS;
		free(found->text);
		found->text = NULL;
		if (chance != NONE_YET && chance != before)
			waiting(context, chance == NONE);
		before = chance;
		if ((error = dmonitor_wait(place->gathering, GATHERING_NEWS)) != 0)
			return error;
	}
}

int gathering_join(const char *endpoint, const char *name, enum gathering_role role,
                   gathering_wait *waiting, void *context, struct gathering_place *place,
                   struct gathering_found *found, char *error)
{
	const char *const wanted = gathering_role_name(role);
	int failure;

	*place = (struct gathering_place){ .index = 0 };
	*found = (struct gathering_found){ .text = NULL };
	if ((failure = gathering_connect(endpoint, wanted, &place->session, error)) != 0)
		return failure;
	if ((failure = dmonitor_open(place->session, name, 0, &place->gathering)) == 0 &&
	    (failure = dmonitor_enter(place->gathering)) == 0 &&
	    (failure = find_place(place, role, waiting, context, found)) == 0)
		failure = dmonitor_exit(place->gathering);
	if (failure == 0)
		return 0;
	if (failure == EUSERS && slots_of(&found->plan, role) == 0)
		snprintf(error, GATHERING_ERROR_BYTES,
		         "cannot join: the run has no %s; use --role %s", wanted,
		         role == GATHERING_LOCKER ? "producer or --role consumer" : "locker");
	else if (failure == EUSERS)
		snprintf(error, GATHERING_ERROR_BYTES,
		         "cannot join: the coordinator has no free %s slot", wanted);
	else
		gathering_explain(error, failure, "cannot join", place->session);
	dmonitor_disconnect(&place->session);
	return failure;
}

/* What has become of a turn, as a sentence. */
static int judge(const struct gathering_place *place, int failure, char *error)
{
	if (failure == EOWNERDEAD)
		snprintf(error, GATHERING_ERROR_BYTES,
		         "the coordinator has exited or is unreachable");
	else if (failure != 0)
		gathering_explain(error, failure, "cannot communicate with the coordinator",
		                  place->session);
	return failure;
}

int gathering_tell(struct gathering_place *place, const char *word, const void *bytes,
                   size_t size_bytes, char *error)
{
	struct turn said = { .bytes = bytes, .size_bytes = size_bytes }, heard;

	snprintf(said.word, sizeof(said.word), "%s", word);
	return judge(place, turns_speak(&place->turns, &said, &heard), error);
}

int gathering_tell_log(struct gathering_place *place, const struct audit_log *log, uint64_t *told,
                       char *error)
{
	enum { ENTRIES_A_TURN = TURNS_BYTES_MAX / LOGBOOK_ENTRY_BYTES };
	static unsigned char bytes[ENTRIES_A_TURN * LOGBOOK_ENTRY_BYTES];
	int failure = 0;

	while (failure == 0 && *told < log->count) {
		const uint64_t left = log->count - *told;
		const size_t count = left < ENTRIES_A_TURN ? (size_t)left : ENTRIES_A_TURN;

		logbook_write(log->entries + *told, count, bytes);
		failure = gathering_tell(place, "log", bytes, count * LOGBOOK_ENTRY_BYTES, error);
		*told += count;
	}
	return failure;
}

int gathering_await_reply(struct gathering_place *place, const struct turn *said,
                          struct turn *heard, char *error)
{
	int failure;

	do {
		failure = place->begun ? turns_speak(&place->turns, said, heard)
		                       : turns_begin(&place->turns, said, heard);
		failure = judge(place, failure, error);
		place->begun = true;
	} while (failure == 0 && strcmp(heard->word, "wait") == 0);
	return failure;
}

int gathering_await_go(struct gathering_place *place, const char *word, char *error)
{
	struct turn said = { .size_bytes = 0 }, heard = said;

	snprintf(said.word, sizeof(said.word), "%s", word);
	return gathering_await_reply(place, &said, &heard, error);
}

void gathering_fail(struct gathering_place *place, const char *why)
{
	char bytes[GATHERING_ERROR_BYTES + 3];
	const int size = snprintf(bytes, sizeof(bytes), "%.*s%c%c", GATHERING_ERROR_BYTES, why,
	                          '\0', (int)place->unsupported);
	const struct turn failed = { .word = "failed", .bytes = bytes, .size_bytes = (size_t)size };

	if (turns_end(&place->turns, &failed) == 0)
		dmonitor_disconnect(&place->session);
}

void gathering_leave(struct gathering_place *place)
{
	turns_end(&place->turns, NULL);
	dmonitor_disconnect(&place->session);
}

int gathering_watch(const char *endpoint, const char *instance, size_t index, char *error)
{
	dmonitor_session *session;
	dmonitor *organiser;
	int failure = gathering_connect(endpoint, "watcher", &session, error);

	if (failure != 0)
		return failure;
	if ((failure = gathering_open(session, instance, "organiser", index, 0, &organiser)) == 0 &&
	    (failure = dmonitor_enter(organiser)) == 0)
		failure = EOWNERDEAD;
	if (failure == EOWNERDEAD)
		snprintf(error, GATHERING_ERROR_BYTES,
		         "the coordinator has exited or is unreachable");
	else if (failure != 0)
		gathering_explain(error, failure, "cannot check that the coordinator is running",
		                  session);
	dmonitor_disconnect(&session);
	return failure;
}
