/* joined_worker.c: a worker of a run that is somewhere else: what it is told to do it does as a
 * worker of this machine would; then it tells what it has measured. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../monitor/clock.h"
#include "joined.h"
#include "joined_internal.h"
#include "joined_result.h"
#include "window_worker.h"
#include "../base/sentence.h"
#include "../run/route.h"

/* Read one line of the task, "key = value", into ${factors}. */
static int read_line(char *line, struct factors *factors)
{
	char wrong[KEYS_SENTENCE_BYTES];
	struct key_value value;
	char *equals = strstr(line, " = ");
	if (equals == NULL)
		return EPROTO;
	*equals = '\0';
	const struct key *key = keys_find(KEY_OF_SCENARIO, line);
	if (key == NULL || keys_read(key, equals + 3, &value, wrong) != 0)
		return EPROTO;
	keys_store(key, &value, factors);
	return 0;
}

/* EPROTO: another program's task, or another version's. */
static int read_task(const char *task, struct factors *factors, int64_t *seed)
{
	size_t named = strlen(JOINED_TASK "\n");
	int used = 0, failure = 0;
	if (strncmp(task, JOINED_TASK "\n", named) != 0 ||
	    sscanf(task + named, "%" SCNd64 "\n%n", seed, &used) != 1 || used == 0)
		return EPROTO;
	char *text = strdup(task + named + used);
	char *rest = text;
	char *line;
	if (text == NULL)
		return ENOMEM;
	while (failure == 0 && (line = strsep(&rest, "\n")) != NULL && line[0] != '\0')
		failure = read_line(line, factors);
	free(text);
	return failure;
}

/* Where a joined worker waits for the common starts. */
struct line {
	struct gathering_place *place;
	char *error;
	bool failed;
};

static int ready(void *context, int64_t *start_ns)
{
	struct line *line = context;
	int failure = gathering_await_go(line->place, "ready", line->error);
	line->failed = failure != 0;
	*start_ns = dmonitor_clock_now_ns();
	return failure;
}

static int tell(const struct window_worker *own, struct gathering_place *place, char *error)
{
	unsigned char *bytes = malloc(JOINED_RESULT_BYTES_MAX);
	uint64_t told = 0;
	if (bytes == NULL)
		return ENOMEM;
	size_t size = joined_result_write(own, bytes);
	int failure = gathering_tell(place, JOINED_RESULT, bytes, size, error);
	if (failure == 0)
		failure = gathering_tell_log(place, &own->log, &told, error);
	if (failure == 0)
		failure = gathering_tell(place, JOINED_DONE, NULL, 0, error);
	free(bytes);
	return failure;
}

int joined_work(struct gathering_place *place, const struct gathering_plan *plan, char *error)
{
	struct factors factors;
	struct window window = { .factors = &factors, .name = plan->buffer };
	struct line line = { .place = place, .error = error };
	struct window_line at = { .ready = ready, .context = &line };
	memset(&factors, 0, sizeof(factors));
	int failure = read_task(plan->task, &factors, &window.seed);
	if (failure != 0) {
		sentence(error, GATHERING_ERROR_BYTES,
		         "the coordinator is a different program or an incompatible version");
		return failure;
	}
	window.engine = engine_of(factors.engine);
	struct route *route = NULL;
	failure = route_open_direct(&factors, plan->endpoint, &route);
	window.route = route;
	if (failure == 0)
		failure = window_init(&window);
	if (failure != 0) {
		route_close(&route);
		sentence(error, GATHERING_ERROR_BYTES, "cannot allocate memory for the results: %s",
		         strerror(failure));
		return failure;
	}
	failure = window_worker_at(&window, place->index, &at);
	if (failure != 0 && !line.failed)
		sentence(error, GATHERING_ERROR_BYTES, "%s", window.own[place->index].error);
	if (failure == 0)
		failure = tell(&window.own[place->index], place, error);
	window_fini(&window);
	route_close(&route);
	return failure;
}
