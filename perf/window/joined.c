/* joined.c: the harness's side of a run whose workers join: the plan, and who stands in. */
#include "joined.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../monitor/clock.h"
#include "../../sim/logbook.h"
#include "joined_internal.h"
#include "joined_result.h"
#include "window_shared.h"
#include "../base/sentence.h"

/* Every key of a scenario that matters in a line of its own, behind the seed: one that the engine
 * ignores is 0, which may be no value that it takes. */
static char *write_task(const struct run *run)
{
	char *text = NULL;
	size_t length, count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	FILE *out = open_memstream(&text, &length);
	if (out == NULL)
		return NULL;
	fprintf(out, JOINED_TASK "\n%" PRId64 "\n", run->request->seed);
	for (size_t i = 0; i < count; i++) {
		struct key_value value;
		char printed[KEYS_TEXT_BYTES], ignored[KEYS_SENTENCE_BYTES];
		keys_load(&keys[i], run->factors, &value);
		keys_print(&keys[i], &value, printed);
		if (keys_read(&keys[i], printed, &value, ignored) == 0)
			fprintf(out, "%s = %s\n", keys[i].name, printed);
	}
	bool good = !ferror(out);
	if (fclose(out) == 0 && good)
		return text;
	free(text);
	return NULL;
}

int joined_plan(const struct run *run, struct gathering_plan *plan)
{
	const struct factors *factors = run->factors;
	const char *name = run->request->gathering;
	struct gathering_plan made = { .endpoint = run->endpoint,
		                       .name = name != NULL ? name : JOINED_GATHERING,
		                       .producers = (size_t)factors->producers,
		                       .consumers = (size_t)factors->consumers,
		                       .buffer = run->buffer_name,
		                       .capacity = (size_t)factors->capacity,
		                       .item_bytes = (size_t)factors->payload_bytes,
		                       .more = run->request->more,
		                       .tell = run->request->tell };
	int failure = gathering_name(&made);
	if (failure != 0)
		return failure;
	made.task = write_task(run);
	if (made.task == NULL)
		return ENOMEM;
	*plan = made;
	return 0;
}

bool joined_missing(const void *context, char text[KEYS_TEXT_BYTES])
{
	const struct window *window = context;
	size_t present[WORKLOAD_ROLES] = { 0 };
	for (size_t i = 0; i < window->workers; i++)
		present[workload_seat(window->factors, i).role] +=
		    __atomic_load_n(&window->own[i].present, __ATOMIC_RELAXED);
	sentence(text, KEYS_TEXT_BYTES,
	         "%zu of %" PRId64 " producers and %zu of %" PRId64 " consumers have joined",
	         present[ROLE_PRODUCER], window->factors->producers, present[ROLE_CONSUMER],
	         window->factors->consumers);
	return present[ROLE_PRODUCER] + present[ROLE_CONSUMER] < window->workers;
}

/* All that the worker tells after the last round, until it is done. */
static int take_results(struct window_worker *own, struct gathering_place *place,
                        struct turn *heard, char *error)
{
	while (strcmp(heard->word, JOINED_DONE) != 0) {
		int failure = EPROTO;
		if (strcmp(heard->word, JOINED_RESULT) == 0)
			failure = joined_result_read(heard->bytes, heard->size_bytes, own);
		else if (strcmp(heard->word, JOINED_LOG) == 0)
			failure = logbook_read(heard->bytes, heard->size_bytes, &own->log);
		if (failure == 0)
			failure = gathering_ask(place, "more", heard, error);
		else
			sentence(error, GATHERING_ERROR_BYTES,
			         "the remote worker sent malformed results");
		if (failure != 0)
			return failure;
	}
	if (own->log.count == own->log.room)
		return 0;
	sentence(error, GATHERING_ERROR_BYTES,
	         "the remote worker's audit log does not have one entry per operation");
	return EPROTO;
}

/* From the first common start, which has come, to the worker's last word. */
static int play(const struct window *window, struct gathering_place *place, struct worker *self,
                char *error)
{
	const struct factors *factors = window->factors;
	struct window_worker *own = &window->own[place->index];
	struct turn heard;
	int failure = 0;
	int rounds = 1 + (factors->warmup > 0) + 2 * (factors->prefill == PREFILL_HALF);
	for (; rounds > 0; rounds--) {
		failure = gathering_ask(place, "go", &heard, error);
		if (failure != 0)
			return failure;
		/* By the harness's own clock: nobody knows what another machine's means here. */
		own->tally.last_end_ns = dmonitor_clock_now_ns();
		worker_ready(self);
	}
	failure = gathering_ask(place, "go", &heard, error);
	if (failure == 0)
		failure = take_results(own, place, &heard, error);
	if (failure == 0)
		failure = gathering_release(place, error);
	return failure;
}

int joined_stand_in(void *context, size_t index, struct worker *self)
{
	const struct window *window = context;
	struct window_worker *own = &window->own[index];
	struct gathering_place place;
	char error[GATHERING_ERROR_BYTES];
	tally_clear(&own->tally);
	int failure = gathering_offer(window->gathering, index, &place, error);
	if (failure == 0)
		failure = gathering_start(&place, self, &own->present, error);
	if (failure == 0)
		failure = play(window, &place, self, error);
	if (failure != 0)
		sentence(own->error, sizeof(own->error), "%s", error);
	return failure;
}
