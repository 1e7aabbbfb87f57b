/* crew.c: the demo's producers and consumers as processes. */
#include "crew.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../monitor/clock.h"
#include "crew_internal.h"
#include "discard.h"
#include "observer.h"
#include "slow_storage.h"

uint64_t crew_items_of(const struct crew_plan *plan, size_t index)
{
	if (index < plan->producers)
		return plan->items;
	return actor_share(plan->items * plan->producers, plan->consumers, index - plan->producers);
}

int crew_new(const struct crew_plan *plan, struct crew **result)
{
	const size_t workers = plan->producers + plan->consumers;
	const size_t entries = 2 * plan->items * plan->producers;
	struct audit_entry *next;
	struct crew *crew;
	int error;

	if ((crew = calloc(1, sizeof(*crew))) == NULL)
		return ENOMEM;
	crew->plan = *plan;
	crew->workers = workers;
	crew->shared_bytes =
	    workers * (sizeof(*crew->boards) + sizeof(*crew->logs)) + entries * sizeof(*next);
	crew->shared = mmap(NULL, crew->shared_bytes, PROT_READ | PROT_WRITE,
	                    MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (crew->shared == MAP_FAILED) {
		error = errno;
		free(crew);
		return error;
	}
	/* The boards come last, as they need no alignment. */
	crew->logs = crew->shared;
	next = (struct audit_entry *)(void *)(crew->logs + workers);
	crew->boards = (void *)(next + entries);
	crew->histories = calloc(workers, sizeof(*crew->histories));
	crew->drawn = calloc(workers, sizeof(*crew->drawn));
	crew->cells = calloc(plan->capacity, sizeof(*crew->cells));
	if (crew->histories == NULL || crew->drawn == NULL || crew->cells == NULL) {
		crew_free(&crew);
		return ENOMEM;
	}
	for (size_t i = 0; i < workers; i++) {
		crew->logs[i] =
		    (struct audit_log){ .entries = next, .room = crew_items_of(plan, i) };
		next += crew->logs[i].room;
	}
	*result = crew;
	return 0;
}

void crew_free(struct crew **address)
{
	struct crew *crew = *address;

	*address = NULL;
	if (crew == NULL)
		return;
	free(crew->cells);
	free(crew->drawn);
	free(crew->histories);
	munmap(crew->shared, crew->shared_bytes);
	free(crew);
}

void crew_name(void *context, size_t index, char *text, size_t room_bytes)
{
	const struct crew *crew = context;

	gathering_worker_name(crew->plan.producers, index, text, room_bytes);
}

int crew_act(const struct crew_plan *plan, size_t index, bounded_buffer *buffer,
             struct audit_log *log, int (*observe)(void *observer, int64_t now_ns), void *observer)
{
	const bool producer = index < plan->producers;
	const struct distribution *work_ns = producer ? &plan->produce : &plan->consume;
	struct actor actor = { .port = actor_port(buffer),
		               .number = (uint32_t)(producer ? index : index - plan->producers),
		               .item_bytes = plan->item_bytes,
		               .bytes = malloc(plan->item_bytes),
		               .log = log };
	struct distribution_random random;
	int error = actor.bytes == NULL ? ENOMEM : 0;

	distribution_seed(&random, plan->seed, (uint64_t)actor.number << 1 | !producer);
	for (uint64_t left = crew_items_of(plan, index); error == 0 && left > 0; left--) {
		if (producer) {
			actor_work(work_ns, &random);
			actor_make(&actor);
		}
		error = producer ? actor_put(&actor) : actor_get(&actor);
		if (error == 0 && observe != NULL)
			error = observe(observer, actor.end_ns);
		if (error == 0 && !producer)
			actor_work(work_ns, &random);
	}
	free(actor.bytes);
	return error;
}

/* Say in ${why} what went wrong, unless it is said already. */
static void explain(char *why, const char *what, const dmonitor_session *session)
{
	if (why[0] == '\0')
		snprintf(why, GATHERING_ERROR_BYTES, "%s: %s", what, dmonitor_error(session));
}

int crew_use_buffer(const struct crew_plan *plan, size_t index, struct board *board,
                    int (*act)(void *context, bounded_buffer *buffer), void *context, char *why)
{
	char label[32], id[96];
	const struct dmonitor_options options = { .label = label,
		                                  .process_id =
		                                      plan->poll_interval_ms > 0 ? id : NULL,
		                                  .poll_interval_ms = plan->poll_interval_ms,
		                                  .flags = plan->lend ? DMONITOR_LEND : 0 };
	dmonitor_session *session;
	bounded_buffer *buffer;
	int error, closed;

	why[0] = '\0';
	gathering_worker_name(plan->producers, index, label, sizeof(label));
	snprintf(id, sizeof(id), "%s" OBSERVER_NAME_END "%ld.%" PRId64, label, (long)getpid(),
	         dmonitor_clock_now_ns());
	if ((error = dmonitor_connect(plan->endpoint, &options, &session)) != 0) {
		explain(why, "cannot connect", NULL);
		return error;
	}
	snprintf(board->server_id, sizeof(board->server_id), "%s", dmonitor_server_id(session));
	error = bounded_buffer_open(session, plan->buffer_name, plan->capacity, plan->item_bytes,
	                            plan->storage, &buffer);
	if (error != 0) {
		explain(why, "cannot open the buffer", session);
		goto err0;
	}
	if (plan->hold_ms > 0)
		slow_storage_install(buffer, plan->hold_ms);
	if ((error = act(context, buffer)) != 0)
		explain(why, index < plan->producers ? "cannot put an item" : "cannot get an item",
		        session);
	closed = bounded_buffer_close(&buffer);
	if (error == 0 && (error = closed) != 0)
		explain(why, "cannot close the buffer", session);

err0:
	closed = dmonitor_disconnect(&session);
	/* A goodbye is heard by nobody while the server is away. The audit tells what was lost. */
	if (closed == ETIMEDOUT && plan->server_dies)
		closed = 0;
	if (error == 0 && (error = closed) != 0)
		explain(why, "cannot disconnect", NULL);
	return error;
}

/* A worker of this machine. */
struct local {
	struct crew *crew;
	size_t index;
	struct worker *self;
};

static int act(void *context, bounded_buffer *buffer)
{
	const struct local *local = context;
	struct crew *crew = local->crew;

	worker_ready(local->self);
	return crew_act(&crew->plan, local->index, buffer, &crew->logs[local->index], NULL, NULL);
}

int crew_run(void *context, size_t index, struct worker *self)
{
	struct crew *crew = context;
	struct board *board = &crew->boards[index];
	struct local local = { .crew = crew, .index = index, .self = self };
	char why[GATHERING_ERROR_BYTES], name[32];
	const int error = crew->plan.gathering != NULL
	                      ? crew_stand_in(crew, index, self, why)
	                      : crew_use_buffer(&crew->plan, index, board, act, &local, why);

	/* For the one who watches. */
	crew_name(crew, index, name, sizeof(name));
	if (error != 0)
		snprintf(board->trouble, sizeof(board->trouble), "%s: %.400s", name, why);
	return error;
}

void crew_follow(struct crew *crew, struct history *history, struct picture *picture)
{
	const struct crew_plan *plan = &crew->plan;

	for (size_t i = 0; i < crew->workers; i++) {
		crew->histories[i] = (struct history_log){ .log = &crew->logs[i] };
		crew->drawn[i] = (struct picture_worker){ .items = crew_items_of(plan, i) };
	}
	*history = (struct history){ .capacity = plan->capacity,
		                     .producers = plan->producers,
		                     .consumers = plan->consumers,
		                     .puts = crew->histories,
		                     .gets = crew->histories + plan->producers };
	*picture = (struct picture){ .capacity = plan->capacity,
		                     .items = crew->cells,
		                     .producers = plan->producers,
		                     .producer = crew->drawn,
		                     .consumers = plan->consumers,
		                     .consumer = crew->drawn + plan->producers };
}

int crew_audit(const struct crew *crew, struct audit_result *result)
{
	const struct audit_input input = { .capacity = crew->plan.capacity,
		                           .producers = crew->plan.producers,
		                           .consumers = crew->plan.consumers,
		                           .puts = crew->logs,
		                           .gets = crew->logs + crew->plan.producers };

	return audit_run(&input, result);
}

const char *crew_trouble(const struct crew *crew)
{
	for (size_t i = 0; i < crew->workers; i++)
		if (crew->boards[i].trouble[0] != '\0')
			return crew->boards[i].trouble;
	return NULL;
}

size_t crew_present(const struct crew *crew, bool producers)
{
	const size_t first = producers ? 0 : crew->plan.producers;
	const size_t end = producers ? crew->plan.producers : crew->workers;
	size_t present = 0;

	for (size_t i = first; i < end; i++)
		present += __atomic_load_n(&crew->boards[i].present, __ATOMIC_RELAXED);
	return present;
}

void crew_remove_buffer(const struct crew *crew)
{
	for (size_t i = 0; i < crew->workers; i++)
		if (crew->boards[i].server_id[0] != '\0') {
			bounded_buffer_remove(crew->boards[i].server_id, crew->plan.buffer_name);
			return;
		}
}

int crew_discard_buffer(const struct crew *crew)
{
	const struct crew_plan *plan = &crew->plan;

	return discard_buffer(plan->endpoint, plan->buffer_name, plan->capacity, plan->item_bytes,
	                      plan->storage);
}
