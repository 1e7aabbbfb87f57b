/*
 * recovery_engine.c: no system tells alike who waits in it, so that is told apart here by what all
 * have in common: who waits on a condition has let others in.
 */
#include "recovery_engine.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "perf/scenario/network.h"

/* Who has begun to enter is taken to be in line after so long. It need not be: then it comes there
 * a little after the fault, and is not served earlier for it. */
#define ENTRY_NS (20 * DMONITOR_NS_PER_MS)

enum { MEMBERS_MAX = 8, NAME_BYTES = 128 };

#define CONDITION "item"

/* What the processes of an attempt tell each other. */
struct board {
	_Atomic int64_t enters_since_ns[MEMBERS_MAX]; /* 0: it does not */
	_Atomic bool waits[MEMBERS_MAX];              /* or is about to, inside */
	char error[KEYS_SENTENCE_BYTES];
	char trace[NAME_BYTES]; /* by which the engine finds what the dead have left */
};

struct engine_site {
	const struct engine *engine;
	const struct factors *factors;
	const struct route *route;
	const char *name;
	unsigned attempt;
	struct board *board;
};

struct engine_member {
	const struct engine_site *site;
	void *connection;
	int index;
};

int recovery_engine_open(const struct engine *engine, const struct factors *factors,
                         const struct route *route, const char *name, void **site)
{
	struct engine_site *made = calloc(1, sizeof(*made));
	struct board *board =
	    mmap(NULL, sizeof(*board), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (made == NULL || board == MAP_FAILED) {
		free(made);
		if (board != MAP_FAILED)
			munmap(board, sizeof(*board));
		return ENOMEM;
	}
	*made = (struct engine_site){
		.engine = engine, .factors = factors, .route = route, .name = name, .board = board
	};
	*site = made;
	return 0;
}

const char *recovery_engine_error(const void *site)
{
	return ((const struct engine_site *)site)->board->error;
}

static int freshen(void *site)
{
	struct engine_site *own = site;
	own->attempt++;
	memset(own->board, 0, sizeof(*own->board));
	return 0;
}

static int close_site(void **site)
{
	struct engine_site *own = *site;
	*site = NULL;
	if (own == NULL)
		return 0;
	if (own->engine->remove != NULL && own->board->trace[0] != '\0')
		own->engine->remove(own->board->trace, own->name);
	munmap(own->board, sizeof(*own->board));
	free(own);
	return 0;
}

static int join(void *site, const struct recovery_role *role, void **member)
{
	const struct engine_site *own = site;
	char name[NAME_BYTES], label[32];
	struct engine_member *made = calloc(1, sizeof(*made));
	if (made == NULL)
		return ENOMEM;
	made->site = own;
	made->index = role->index;
	sentence(name, sizeof(name), "%s.%u", own->name, own->attempt);
	sentence(label, sizeof(label), "process %d", role->index);
	struct engine_setup setup = { .endpoint = route_endpoint(own->route, (size_t)role->index),
		                      .label = label,
		                      .buffer_name = name,
		                      .factors = own->factors,
		                      .error = own->board->error,
		                      .error_bytes = sizeof(own->board->error),
		                      .monitors = { .first = 0, .step = 1, .count = 1 },
		                      .trace = own->board->trace,
		                      .trace_bytes = sizeof(own->board->trace) };
	int failure = own->engine->open(&setup, &made->connection);
	if (failure == 0)
		*member = made;
	else
		free(made);
	return failure;
}

static int enter(void *member)
{
	struct engine_member *own = member;
	own->site->board->enters_since_ns[own->index] = dmonitor_clock_now_ns();
	int failure = own->site->engine->enter(own->connection, 0);
	own->site->board->enters_since_ns[own->index] = 0;
	return failure;
}

static int leave(void *member)
{
	struct engine_member *own = member;
	return own->site->engine->exit(own->connection, 0);
}

static int wait_on(void *member)
{
	struct engine_member *own = member;
	own->site->board->waits[own->index] = true;
	int failure = own->site->engine->wait(own->connection, 0, CONDITION);
	own->site->board->waits[own->index] = false;
	return failure;
}

static int signal_one(void *member)
{
	struct engine_member *own = member;
	return own->site->engine->signal(own->connection, 0, CONDITION);
}

static int signal_all(void *member)
{
	struct engine_member *own = member;
	return own->site->engine->broadcast(own->connection, 0, CONDITION);
}

static bool stands(void *member, pid_t pid, int index, enum recovery_stand where)
{
	struct engine_member *own = member;
	const struct board *board = own->site->board;
	(void)pid;
	if (where == RECOVERY_IN_LINE) {
		int64_t since_ns = board->enters_since_ns[index];
		return since_ns > 0 && dmonitor_clock_now_ns() - since_ns >=
		                           ENTRY_NS + network_trips_ns(own->site->factors, 2);
	}
	return board->waits[index] && enter(member) == 0 && leave(member) == 0;
}

const struct recovery_system recovery_engine = {
	.name = "engine",
	.freshen = freshen,
	.close = close_site,
	.join = join,
	.enter = enter,
	.exit = leave,
	.wait = wait_on,
	.signal = signal_one,
	.broadcast = signal_all,
	.stands = stands,
};
