/*
 * torture_worker.c: a producer or a consumer that goes on whatever happens. Nothing is logged but
 * what has happened, or may have. Waits have no time limit: if a wake-up is lost, nobody goes on,
 * and the harness sees it.
 */
#include "torture_self.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/prctl.h>

#include "../../monitor/clock.h"
#include "../base/cpus.h"
#include "../base/sentence.h"

void torture_worker_name(void *context, size_t index, char *text, size_t room_bytes)
{
	const struct torture_work *work = context;
	size_t producers = work->torture->producers;
	size_t consumers = work->torture->consumers;
	if (index < producers)
		sentence(text, room_bytes, "producer %zu", index + 1);
	else if (index < producers + consumers)
		sentence(text, room_bytes, "consumer %zu", index - producers + 1);
	else
		sentence(text, room_bytes, "lock-holder %zu", index - producers - consumers + 1);
}

/* Put what was made, or get, and again where nothing came of it. What nobody has confirmed is
 * logged as such. */
static int operate(struct torture_self *self, int (*operation)(struct actor *), const char *what)
{
	struct actor *actor = &self->actor;
	for (;;) {
		int64_t begin_ns = dmonitor_clock_now_ns();
		int failure = operation(actor);
		if (failure == 0) {
			torture_logged(self->torture, self->index);
			if (actor_marked(actor))
				return 0;
			histogram_add(&self->slot->latency, actor->end_ns - begin_ns);
			torture_note_progress(self, actor->port.token(actor->port.context));
			return 0;
		}
		if (failure == ESTALE && (failure = torture_connect_again(self)) != 0)
			return failure;
		if (failure == EPROTO)
			return torture_give_up(
			    self, failure, "get returned a corrupt item that no producer wrote");
		if (failure != 0 && failure != ETIMEDOUT) /* no answer, and nothing moved */
			return torture_give_up(self, failure, what);
	}
}

/* Wait until the exits before are confirmed, if they were not waited for and that matters.
 * *${confirmed} becomes false if they may not be: the session was lost. */
static int confirm(struct torture_self *self, bool *confirmed)
{
	const struct factors *factors = self->torture->factors;
	size_t ignored;
	int failure = 0;
	if (factors->storage != BOUNDED_BUFFER_VARIABLES || factors->exit_mode != EXIT_ASYNC)
		return 0;
	do
		failure = bounded_buffer_length(self->connection.buffer, &ignored);
	while (failure == ECONNABORTED || failure == ETIMEDOUT);
	if (failure == ESTALE) {
		*confirmed = false;
		return torture_connect_again(self);
	}
	return failure == 0 ? 0
	                    : torture_give_up(self, failure,
	                                      "cannot confirm the preceding asynchronous exits");
}

/* One at least: of which it is not known whether it is there, another one is put. */
static int put_mark(struct torture_self *self)
{
	bool confirmed = false;
	int failure = 0;
	actor_make_mark(&self->actor, atomic_load(&self->torture->shared->round));
	while (failure == 0 && !confirmed) {
		uint64_t unknown = self->slot->watch.unknown;
		failure = operate(self, actor_put, "put failed");
		confirmed = self->slot->watch.unknown == unknown;
		if (failure == 0)
			failure = confirm(self, &confirmed);
	}
	return failure;
}

static bool round_ends(const struct torture_self *self)
{
	return torture_phase(self) != TORTURE_RUN || atomic_load(&self->torture->shared->full) != 0;
}

/* Put until the round ends. Who is the last to rest gives every consumer its mark. */
static int produce(struct torture_self *self)
{
	struct torture_shared *shared = self->torture->shared;
	int failure = 0;
	while (failure == 0 && !round_ends(self)) {
		actor_work(&self->work_ns, &self->random);
		actor_make(&self->actor);
		failure = operate(self, actor_put, "put failed");
	}
	while (torture_phase(self) ==
	       TORTURE_RUN) /* a log was full: no marks while there may be faults */
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	bool ignored = true;
	if (failure == 0)
		failure = confirm(self, &ignored);
	if (failure == 0 && atomic_fetch_add(&shared->resting, 1) + 1 == self->torture->producers)
		for (size_t i = 0; failure == 0 && i < self->torture->consumers; i++)
			failure = put_mark(self);
	return failure;
}

/* Get until this round's mark. */
static int consume(struct torture_self *self)
{
	for (;;) {
		int failure = operate(self, actor_get, "get failed");
		if (failure != 0)
			return failure;
		if (!actor_marked(&self->actor))
			actor_work(&self->work_ns, &self->random);
		else if (self->actor.item.number == atomic_load(&self->torture->shared->round))
			return 0;
	}
}

static int play(struct torture_self *self)
{
	if (torture_is_holder(self))
		return torture_hold_and_rest(self);
	return self->index < self->torture->producers ? produce(self) : consume(self);
}

/* What work takes: by the key of this worker's kind. */
static void read_work(struct torture_self *self)
{
	const struct factors *factors = self->torture->factors;
	const char *text = torture_is_holder(self)                  ? factors->hold_time
	                   : self->index < self->torture->producers ? factors->produce_time
	                                                            : factors->consume_time;
	char ignored[KEYS_TEXT_BYTES]; /* the text was checked when the scenario was read */
	(void)distribution_parse(text, &self->work_ns, ignored, sizeof(ignored));
}

static int live(struct torture_self *self, struct worker *worker)
{
	int failure = torture_connect(self);
	/* Who replaces another comes into the midst of the load. */
	if (failure == 0 && self->slot->replaced == 0)
		worker_ready(worker);
	while (failure == 0 && torture_phase(self) != TORTURE_END) {
		failure = play(self);
		if (failure == 0)
			worker_ready(worker);
	}
	torture_disconnect(&self->connection);
	torture_tell_place(self, BOUNDED_BUFFER_OUTSIDE);
	return failure;
}

int torture_worker(void *context, size_t index, struct worker *worker)
{
	const struct torture_work *work_to_do = context;
	const struct torture *torture = work_to_do->torture;
	char label[64];
	torture_worker_name(context, index, label, sizeof(label));
	struct torture_self self = { .run = work_to_do->run,
		                     .torture = torture,
		                     .endpoint = work_to_do->endpoints[index],
		                     .index = index,
		                     .label = label,
		                     .slot = &torture->slots[index] };
	prctl(PR_SET_TIMERSLACK, 1UL);
	int failure = cpus_stay_on(torture->factors->worker_cpus, NULL);
	if (failure != 0)
		return torture_give_up(&self, failure, "cannot set the CPU affinity");
	distribution_seed(&self.random, (uint64_t)work_to_do->run->request->seed,
	                  (uint64_t)index << 32 | self.slot->replaced);
	read_work(&self);
	/* What it gets is in shared memory: should it be killed, it is known what it had. */
	self.actor = (struct actor){ .number = (uint32_t)index,
		                     .item_bytes = (size_t)torture->factors->payload_bytes,
		                     .bytes = torture_item(torture, index),
		                     .log = &self.slot->log,
		                     .unconfirmed = torture_unconfirmed(torture) };
	self.seen = calloc(torture->workers, sizeof(*self.seen));
	failure = self.seen == NULL ? torture_give_up(&self, ENOMEM, "cannot initialise the worker")
	                            : live(&self, worker);
	free(self.seen);
	return failure;
}
