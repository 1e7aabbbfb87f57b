/* crew.c: the demo's producers and consumers as processes. */
#include "crew.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "crew_internal.h"
#include "sim/audit/discard.h"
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
	const size_t items = plan->items * plan->producers;
	/* Kills at most double the consumers' logs, which then have delivery counts and doubts. */
	const size_t detailed = plan->consumers_die ? 2 * items : 0;
	const size_t entries = (plan->consumers_die ? 3 : 2) * items;
	uint32_t *deliveries;
	uint8_t *doubts;
	struct audit_entry *next;
	struct crew *crew;
	int error;

	if ((crew = calloc(1, sizeof(*crew))) == NULL)
		return ENOMEM;
	crew->plan = *plan;
	crew->workers = workers;
	crew->shared_bytes = workers * (sizeof(*crew->boards) + sizeof(*crew->logs)) +
	                     entries * sizeof(*next) +
	                     detailed * (sizeof(*deliveries) + sizeof(*doubts));
	crew->shared = mmap(NULL, crew->shared_bytes, PROT_READ | PROT_WRITE,
	                    MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (crew->shared == MAP_FAILED) {
		error = errno;
		free(crew);
		return error;
	}
	/* In order of decreasing alignment. */
	crew->logs = crew->shared;
	next = (struct audit_entry *)(void *)(crew->logs + workers);
	crew->boards = (void *)(next + entries);
	deliveries = (void *)(crew->boards + workers);
	doubts = (void *)(deliveries + detailed);
	crew->histories = calloc(workers, sizeof(*crew->histories));
	crew->drawn = calloc(workers, sizeof(*crew->drawn));
	crew->cells = calloc(plan->capacity, sizeof(*crew->cells));
	if (crew->histories == NULL || crew->drawn == NULL || crew->cells == NULL) {
		crew_free(&crew);
		return ENOMEM;
	}
	for (size_t i = 0; i < workers; i++) {
		struct audit_log *log = &crew->logs[i];

		*log = (struct audit_log){ .entries = next, .room = crew_items_of(plan, i) };
		if (plan->consumers_die && i >= plan->producers) {
			log->room *= 2;
			log->deliveries = deliveries;
			log->doubts = doubts;
			deliveries += log->room;
			doubts += log->room;
		}
		next += log->room;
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
	const struct dmonitor_options options = {
		.label = label,
		.process_id = plan->poll_interval_ms > 0 ? id : NULL,
		.poll_interval_ms = plan->poll_interval_ms,
		.flags = plan->lend ? DMONITOR_LEND : DMONITOR_NO_LEND
	};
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
	struct board *board = &crew->boards[local->index];

	/* The replacement of a killed consumer starts at once. */
	if (board->forfeited == 0)
		worker_ready(local->self);
	return crew_act(&crew->plan, local->index, buffer, board, &crew->logs[local->index], NULL,
	                NULL);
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
	*history = (struct history){ .queue = plan->storage == BOUNDED_BUFFER_SERVER,
		                     .capacity = plan->capacity,
		                     .producers = plan->producers,
		                     .consumers = plan->consumers,
		                     .puts = crew->histories,
		                     .gets = crew->histories + plan->producers };
	*picture = (struct picture){ .queue = history->queue,
		                     .kills = plan->consumers_die,
		                     .capacity = plan->capacity,
		                     .items = crew->cells,
		                     .producers = plan->producers,
		                     .producer = crew->drawn,
		                     .consumers = plan->consumers,
		                     .consumer = crew->drawn + plan->producers };
}

void crew_name_waiters(const struct crew *crew, struct snapshot *snapshot)
{
	struct snapshot_queue callers[SNAPSHOT_CONDITIONS] = { { .length = 0 } };

	for (size_t i = 0; i < crew->workers; i++) {
		struct snapshot_queue *role = &callers[i >= crew->plan.producers];

		if (__atomic_load_n(&crew->boards[i].watch.phase, __ATOMIC_RELAXED) !=
		    BOUNDED_BUFFER_WAITING)
			continue;
		if (role->length < SNAPSHOT_NAMES)
			gathering_worker_name(crew->plan.producers, i, role->names[role->length],
			                      SNAPSHOT_NAME_BYTES);
		role->length++;
	}
	for (size_t i = 0; i < SNAPSHOT_CONDITIONS; i++)
		if (callers[i].length == snapshot->waiters[i].length)
			snapshot->waiters[i] = callers[i];
}

int crew_audit(const struct crew *crew, struct audit_result *result)
{
	const struct audit_input input = { .queue = crew->plan.storage == BOUNDED_BUFFER_SERVER,
		                           .ack = crew->plan.ack,
		                           .batch = crew->plan.batch,
		                           .capacity = crew->plan.capacity,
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
