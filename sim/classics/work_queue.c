/*
 * work_queue.c: clients submit jobs to a queue of limited length; workers do them in the order of
 * their coming, and each client collects the results of its own.
 *
 * The jobs lie in as many slots as the queue is long, each of them free, kept for a client who has
 * asked for one, queued, taken by a worker, or done. Whoever changes something hands on: free slots
 * to those who have asked, queued jobs to workers who are idle. A job is a number; its result, how
 * many steps it takes to reach 1 by halving it if it is even, else trebling it and adding 1
 * (Collatz).
 *
 * The invariant:
 *   - for each client, as many jobs are under way as it has submitted and not collected: none is
 *     lost or doubled;
 *   - each worker has one job at most;
 *   - no worker is idle while a job is queued, and no client asks for a slot while one is free;
 *   - jobs are taken in the order of their submission;
 *   - each result is right.
 *
 * If a worker is killed its job is the next one again: done perhaps twice, collected once. If a
 * client is killed its jobs are dropped. If no worker is left, the clients give up; the exit status
 * is 1. Who is killed inside has handed in or taken nothing: that the monitor was abandoned says
 * only that somebody's jobs are to be begun again, or dropped.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

enum { CLIENT, WORKER }; /* roles */
enum { QUEUE_MAX = 64, NOTHING = QUEUE_MAX };

static uint64_t clients = 3, workers = 4, jobs = 20, length = 8;

enum state { FREE, KEPT, QUEUED, TAKEN, DONE };

struct slot {
	enum state state;
	size_t client;   /* of those not free */
	size_t worker;   /* of those taken */
	uint64_t ticket; /* lower ones were submitted earlier */
	uint64_t job;
	uint64_t result;
};

/* What the monitor guards. */
static struct slot slots[QUEUE_MAX];
static uint64_t tickets;
static uint64_t asked[CLASSIC_ROLE_MAX];     /* when each client asked for a slot; 0: it has not */
static bool at_work[CLASSIC_ROLE_MAX];       /* each worker, until it is gone */
static uint64_t submitted[CLASSIC_ROLE_MAX]; /* by each client */
static uint64_t collected[CLASSIC_ROLE_MAX];
static uint64_t dropped[CLASSIC_ROLE_MAX]; /* as the client died */
static uint64_t done[CLASSIC_ROLE_MAX];    /* by each worker */
static uint64_t again;                     /* jobs whose worker died */
static bool out_of_turn;                   /* a job was taken before an earlier one */
static bool given_up;                      /* by a client, as no worker was left */

static const struct guarded variables[] = {
	GUARDED_EACH(slots, length),
	GUARDED(tickets),
	GUARDED_EACH(asked, clients),
	GUARDED_EACH(at_work, workers),
	GUARDED_EACH(submitted, clients),
	GUARDED_EACH(collected, clients),
	GUARDED_EACH(dropped, clients),
	GUARDED_EACH(done, workers),
	GUARDED(again),
	GUARDED(out_of_turn),
	GUARDED(given_up),
	{ .name = NULL },
};

static uint64_t steps_to_one(uint64_t number)
{
	uint64_t steps = 0;

	for (; number > 1; steps++)
		number = number % 2 == 0 ? number / 2 : 3 * number + 1;
	return steps;
}

/* The earliest slot in ${state}, of ${client} if that is one; NOTHING: there is none. */
static size_t earliest(enum state state, size_t client)
{
	size_t found = NOTHING;

	for (size_t i = 0; i < length; i++) {
		const struct slot *slot = &slots[i];

		if (slot->state == state && (client == clients || slot->client == client) &&
		    (found == NOTHING || slot->ticket < slots[found].ticket))
			found = i;
	}
	return found;
}

/* Which client has asked for a slot before the others; NOTHING: none has. */
static size_t first_asking(void)
{
	size_t first = NOTHING;

	for (size_t i = 0; i < clients; i++)
		if (asked[i] > 0 && (first == NOTHING || asked[i] < asked[first]))
			first = i;
	return first;
}

/* The slot of the job that the worker has; NOTHING: it is idle. */
static size_t job_of(size_t worker)
{
	for (size_t i = 0; i < length; i++)
		if (slots[i].state == TAKEN && slots[i].worker == worker)
			return i;
	return NOTHING;
}

static size_t idle(void)
{
	size_t found = 0;

	for (size_t i = 0; i < workers; i++)
		found += at_work[i] && job_of(i) == NOTHING ? 1 : 0;
	return found;
}

static void keep(struct participant *self, size_t slot, size_t client)
{
	slots[slot] = (struct slot){ .state = KEPT, .client = client };
	asked[client] = 0;
	participant_signal(self, "client/%zu", client);
}

static void take(struct participant *self, size_t slot, size_t worker)
{
	for (size_t i = 0; i < length; i++)
		if (slots[i].state == QUEUED && slots[i].ticket < slots[slot].ticket)
			out_of_turn = true;
	slots[slot].state = TAKEN;
	slots[slot].worker = worker;
	participant_signal(self, "worker/%zu", worker);
}

static void hand_on(struct participant *self)
{
	size_t slot, client;

	while ((slot = earliest(FREE, clients)) != NOTHING && (client = first_asking()) != NOTHING)
		keep(self, slot, client);
	for (size_t i = 0; i < workers; i++)
		if (at_work[i] && job_of(i) == NOTHING &&
		    (slot = earliest(QUEUED, clients)) != NOTHING)
			take(self, slot, i);
}

static void ask(struct participant *self, size_t client)
{
	asked[client] = ++tickets;
	hand_on(self);
}

static void submit(struct participant *self, size_t slot, size_t client)
{
	slots[slot] = (struct slot){ .state = QUEUED,
		                     .client = client,
		                     .ticket = ++tickets,
		                     .job = participant_draw(self, 1000000) };
	submitted[client]++;
	hand_on(self);
}

static void collect(struct participant *self, size_t slot, size_t client)
{
	const struct slot *finished = &slots[slot];

	participant_insist(self, finished->result == steps_to_one(finished->job),
	                   "a job has the wrong result");
	collected[client]++;
	slots[slot] = (struct slot){ .state = FREE };
	hand_on(self);
}

static void submit_and_collect(struct participant *self, size_t number)
{
	participant_enter(self);
	while (collected[number] < jobs && !given_up) {
		const size_t kept = earliest(KEPT, number);
		const size_t result = earliest(DONE, number);

		if (participants_here(self, WORKER) == 0) {
			given_up = true;
		} else if (result != NOTHING) {
			collect(self, result, number);
		} else if (kept != NOTHING) {
			submit(self, kept, number);
			participant_exit(self);
			participant_pause(self); /* thinks of another job */
			participant_enter(self);
		} else if (submitted[number] < jobs && asked[number] == 0) {
			ask(self, number);
		} else {
			participant_wait(self, "client/%zu", number);
		}
	}
	participant_exit(self);
}

static void work(struct participant *self, size_t number)
{
	size_t mine;

	participant_enter(self);
	for (;;) {
		struct slot taken;

		while ((mine = job_of(number)) == NOTHING && participants_here(self, CLIENT) > 0)
			participant_wait(self, "worker/%zu", number);
		if (mine == NOTHING)
			break;
		taken = slots[mine];
		participant_exit(self);
		participant_pause(self); /* does it */
		taken.result = steps_to_one(taken.job);
		participant_enter(self);
		done[number]++;
		if (slots[mine].ticket != taken.ticket)
			continue; /* its client has died */
		taken.state = DONE;
		slots[mine] = taken;
		participant_signal(self, "client/%zu", taken.client);
		hand_on(self);
	}
	participant_exit(self);
}

static void client_gone(struct participant *self, size_t number)
{
	asked[number] = 0;
	for (size_t i = 0; i < length; i++) {
		struct slot *slot = &slots[i];

		if (slot->state == FREE || slot->client != number)
			continue;
		if (slot->state != KEPT)
			dropped[number]++;
		*slot = (struct slot){ .state = FREE };
	}
	hand_on(self);
	for (size_t i = 0; participants_here(self, CLIENT) == 0 && i < workers; i++)
		participant_signal(self, "worker/%zu", i);
}

static void worker_gone(struct participant *self, size_t number)
{
	const size_t job = job_of(number);

	at_work[number] = false;
	if (job != NOTHING) {
		slots[job].state = QUEUED;
		again++;
	}
	hand_on(self);
	for (size_t i = 0; participants_here(self, WORKER) == 0 && i < clients; i++)
		participant_signal(self, "client/%zu", i);
}

static void begin(void)
{
	for (size_t i = 0; i < workers; i++)
		at_work[i] = true;
}

static const char *broken(void)
{
	uint64_t under_way[CLASSIC_ROLE_MAX] = { 0 };
	bool busy[CLASSIC_ROLE_MAX] = { false };

	for (size_t i = 0; i < length; i++) {
		const struct slot *slot = &slots[i];

		if (slot->state != FREE && slot->state != KEPT)
			under_way[slot->client]++;
		if (slot->state == TAKEN && busy[slot->worker])
			return "a worker has two jobs";
		if (slot->state == TAKEN)
			busy[slot->worker] = true;
	}
	for (size_t i = 0; i < clients; i++)
		if (collected[i] + dropped[i] + under_way[i] != submitted[i])
			return "a job was lost or duplicated";
	if (idle() > 0 && earliest(QUEUED, clients) != NOTHING)
		return "a worker is idle while a job is queued";
	if (first_asking() != NOTHING && earliest(FREE, clients) != NOTHING)
		return "a client is waiting although a queue slot is free";
	if (out_of_turn)
		return "a job was started out of FIFO order";
	return NULL;
}

static const char *tell(void)
{
	for (size_t i = 0; i < clients; i++)
		printf("client %zu submitted %" PRIu64 " jobs and collected %" PRIu64 " results\n",
		       i + 1, submitted[i], collected[i]);
	for (size_t i = 0; i < workers; i++)
		printf("worker %zu completed %" PRIu64 " jobs\n", i + 1, done[i]);
	if (again > 0)
		printf("jobs restarted: %" PRIu64 "\n", again);
	return given_up ? "some jobs were not completed: no worker is alive" : NULL;
}

static const struct classic_option options[] = {
	{ "clients", "number of processes that submit jobs", &clients, 1, CLASSIC_ROLE_MAX, NULL },
	{ "workers", "number of processes that run jobs", &workers, 1, CLASSIC_ROLE_MAX, NULL },
	{ "jobs", "number of jobs per client", &jobs, 1, 1000000, NULL },
	{ "length", "queue capacity in jobs", &length, 1, QUEUE_MAX, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic work_queue = {
		.name = "work_queue",
		.purpose = "Run clients that submit jobs to a bounded queue and collect the "
		           "results, and\nworkers that run the jobs.",
		.options = options,
		.roles = { { "client", &clients, submit_and_collect, client_gone },
		           { "worker", &workers, work, worker_gone } },
		.variables = variables,
		.begin = begin,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&work_queue, argc, argv);
}
