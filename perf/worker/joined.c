/* joined.c: the harness's side of a run whose workers join: the plan and the task. */
#include "joined.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "joined_internal.h"
#include "window_shared.h"
#include "monitor/base/sentence.h"
#include "perf/engines/external/declared.h"
#include "perf/scenario/profile.h"

/* Released workers refuse keys that they do not know, so newer keys are sent only if they are
 * used. A worker has its own endpoint, and need not learn where the harness keeps its keys. */
static bool is_sent(const struct key *key, const char *value)
{
	return key->type != KEY_SERVER &&
	       !((key->later || key->not_factor) && strcmp(value, key->fallback) == 0);
}

/* Every key of a scenario that matters in a line of its own, behind the seed: one that the engine
 * ignores is 0, which may be no value that it takes. */
static char *write_task(const struct run *run)
{
	char *text = NULL;
	size_t length, count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	const struct declaration *declared = declared_of(run->factors->engine);
	FILE *out = open_memstream(&text, &length);
	if (out == NULL)
		return NULL;
	fprintf(out, "%s\n%" PRId64 "\n", joined_protocol(run->factors), run->request->seed);
	if (declared != NULL)
		fprintf(out, JOINED_DECLARED " = %s %s %s\n", declared->name, declared->digest,
		        declared->features);
	for (size_t i = 0; i < count; i++) {
		struct key_value value;
		char printed[KEYS_TEXT_BYTES], ignored[KEYS_SENTENCE_BYTES];
		keys_load(&keys[i], run->factors, &value);
		keys_print(&keys[i], &value, printed);
		if (is_sent(&keys[i], printed) &&
		    keys_read(&keys[i], printed, &value, ignored) == 0)
			fprintf(out, "%s = %s\n", keys[i].name, profile_text(printed));
	}
	if (workload_meets_apart(run->factors))
		fprintf(out, "server = %s\n" JOINED_ENDPOINT " = %s\n", run->factors->server,
		        run->endpoint);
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
	struct gathering_plan made = { .endpoint = run->host->endpoint,
		                       .name = name != NULL ? name : JOINED_GATHERING,
		                       .producers = (size_t)factors->producers,
		                       .consumers = (size_t)factors->consumers,
		                       .lockers = workload_count(factors, ROLE_LOCKER),
		                       .buffer = run->buffer_name,
		                       .buffers = workload_monitors(factors, ROLE_PRODUCER),
		                       .capacity = (size_t)factors->capacity,
		                       .item_bytes = (size_t)factors->payload_bytes,
		                       .queue = workload_has_queue(factors),
		                       .more = run->request->more,
		                       .tell = run->request->tell };
	if (workload_meets_apart(factors))
		made.capacity = 0;
	int failure = gathering_name(&made);
	if (failure != 0)
		return failure;
	made.task = write_task(run);
	if (made.task == NULL)
		return ENOMEM;
	*plan = made;
	return 0;
}

void joined_sweep(struct run *run)
{
	/* A private server disappears anyway, but after a failure the workers must first learn that
	 * it was not the cause. */
	if (run->host->server != NULL &&
	    (run->result->status == RUN_OK || server_process_ended(run->host->server)))
		return;
	const int failure = gathering_sweep(run->gathering);
	if (failure != 0)
		run_fail(run, "cannot remove the rendezvous from the server: %s",
		         strerror(failure));
}

bool joined_missing(const void *context, char text[KEYS_TEXT_BYTES])
{
	const struct window *window = context;
	size_t present[WORKLOAD_ROLES] = { 0 };
	for (size_t i = 0; i < window->workers; i++)
		present[workload_seat(window->factors, i).role] +=
		    __atomic_load_n(&window->own[i].present, __ATOMIC_RELAXED);
	const size_t lockers = workload_count(window->factors, ROLE_LOCKER);
	text[0] = '\0';
	if (lockers < window->workers)
		sentence_append(text, KEYS_TEXT_BYTES,
		                "%zu of %" PRId64 " producers%s %zu of %" PRId64 " consumers%s",
		                present[ROLE_PRODUCER], window->factors->producers,
		                lockers > 0 ? "," : " and", present[ROLE_CONSUMER],
		                window->factors->consumers, lockers > 0 ? " and " : "");
	if (lockers > 0)
		sentence_append(text, KEYS_TEXT_BYTES, "%zu of %zu lockers", present[ROLE_LOCKER],
		                lockers);
	sentence_append(text, KEYS_TEXT_BYTES, " have joined");
	return present[ROLE_PRODUCER] + present[ROLE_CONSUMER] + present[ROLE_LOCKER] <
	       window->workers;
}
