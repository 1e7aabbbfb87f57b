/*
 * readers_writers.c: any number may read at once, but who writes is alone. (Courtois, Heymans and
 * Parnas 1971)
 *
 * Whoever changes something admits those who may begin now. Where readers are preferred they wait
 * only for a writer who writes; where writers are preferred no reader begins while a writer waits.
 * Either can keep the others waiting for as long as it comes: that is what it is to be preferred.
 *
 * The invariant:
 *   - who writes is alone;
 *   - nobody waits while nobody reads or writes;
 *   - readers preferred: no reader waits unless somebody writes;
 *     writers preferred: while a writer waits, no reader begins;
 *   - who reads finds the same version from beginning to end, and it is finished (even).
 *
 * Who is killed while it reads or writes is over with it, and what it wrote is undone: outside the
 * monitor that takes somebody who notices. Inside, nothing has been written at all, and that the
 * monitor was abandoned says only that a reader or writer is to be taken off the list.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

enum { READER, WRITER }; /* roles */
enum { READERS_FIRST, WRITERS_FIRST };

static uint64_t readers = 5, writers = 2, rounds = 20, prefer = READERS_FIRST;

enum state { AWAY, WAITING, INSIDE };

/* What the monitor guards. */
static enum state state[2][CLASSIC_ROLE_MAX]; /* of each reader and writer */
static size_t last_writer;                    /* the next one in the round goes first */
static uint64_t version;                      /* odd while somebody writes */
static bool reader_overtook;                  /* one has begun while a preferred writer waited */
static uint64_t readings;
static uint64_t writings;
static size_t most_readers;

static const struct guarded variables[] = {
	{ "reading", state[READER], sizeof(state[READER][0]), &readers },
	{ "writing", state[WRITER], sizeof(state[WRITER][0]), &writers },
	GUARDED(last_writer),
	GUARDED(version),
	GUARDED(reader_overtook),
	GUARDED(readings),
	GUARDED(writings),
	GUARDED(most_readers),
	{ .name = NULL },
};

static size_t count(int role, enum state wanted)
{
	const uint64_t of_role = role == READER ? readers : writers;
	size_t found = 0;

	for (size_t i = 0; i < of_role; i++)
		found += state[role][i] == wanted ? 1 : 0;
	return found;
}

static bool may_read(void)
{
	return count(WRITER, INSIDE) == 0 &&
	       (prefer == READERS_FIRST || count(WRITER, WAITING) == 0);
}

static bool may_write(void)
{
	return count(WRITER, INSIDE) == 0 && count(READER, INSIDE) == 0 &&
	       (prefer == WRITERS_FIRST || count(READER, WAITING) == 0);
}

static void begin_to_read(struct participant *self, size_t number)
{
	if (prefer == WRITERS_FIRST && count(WRITER, WAITING) > 0)
		reader_overtook = true;
	state[READER][number] = INSIDE;
	readings++;
	if (count(READER, INSIDE) > most_readers)
		most_readers = count(READER, INSIDE);
	participant_signal(self, "read/%zu", number);
}

static void begin_to_write(struct participant *self, size_t number)
{
	state[WRITER][number] = INSIDE;
	last_writer = number;
	version++;
	writings++;
	participant_signal(self, "write/%zu", number);
}

static void admit(struct participant *self)
{
	for (size_t i = 0; i < readers; i++)
		if (state[READER][i] == WAITING && may_read())
			begin_to_read(self, i);
	for (size_t i = 1; i <= writers; i++) {
		const size_t next = (last_writer + i) % writers;

		if (state[WRITER][next] == WAITING && may_write())
			begin_to_write(self, next);
	}
}

static void read_rounds(struct participant *self, size_t number)
{
	enum state *mine = &state[READER][number];

	for (uint64_t round = 0; round < rounds; round++) {
		uint64_t found;

		participant_pause(self);
		participant_enter(self);
		*mine = WAITING;
		admit(self);
		while (*mine != INSIDE)
			participant_wait(self, "read/%zu", number);
		found = version;
		participant_exit(self);
		participant_pause(self); /* reads */
		participant_enter(self);
		participant_insist(self, found % 2 == 0, "a reader saw a partial write");
		participant_insist(self, version == found, "the version changed during a read");
		*mine = AWAY;
		admit(self);
		participant_exit(self);
	}
}

static void write_rounds(struct participant *self, size_t number)
{
	enum state *mine = &state[WRITER][number];

	for (uint64_t round = 0; round < rounds; round++) {
		participant_pause(self);
		participant_enter(self);
		*mine = WAITING;
		admit(self);
		while (*mine != INSIDE)
			participant_wait(self, "write/%zu", number);
		participant_exit(self);
		participant_pause(self); /* writes */
		participant_enter(self);
		version++;
		*mine = AWAY;
		admit(self);
		participant_exit(self);
	}
}

static void reader_gone(struct participant *self, size_t number)
{
	state[READER][number] = AWAY;
	admit(self);
}

static void writer_gone(struct participant *self, size_t number)
{
	if (state[WRITER][number] == INSIDE)
		version--;
	state[WRITER][number] = AWAY;
	admit(self);
}

static const char *broken(void)
{
	const size_t reading = count(READER, INSIDE);
	const size_t writing = count(WRITER, INSIDE);

	if (writing > 1 || (writing == 1 && reading > 0))
		return "a writer does not have exclusive access";
	if (prefer == READERS_FIRST && count(READER, WAITING) > 0 && writing == 0)
		return "a reader is waiting although no writer is active";
	if (reading + writing == 0 && count(READER, WAITING) + count(WRITER, WAITING) > 0)
		return "a process is waiting although no reader or writer is active";
	if (reader_overtook)
		return "a reader started while a writer was waiting";
	return NULL;
}

static const char *tell(void)
{
	printf("%" PRIu64 " reads, at most %zu at once; %" PRIu64 " writes, each exclusive\n",
	       readings, most_readers, writings);
	return NULL;
}

static const char *const preferences[] = { "readers", "writers", NULL };

static const struct classic_option options[] = {
	{ "readers", "number of readers", &readers, 1, CLASSIC_ROLE_MAX, NULL },
	{ "writers", "number of writers", &writers, 1, CLASSIC_ROLE_MAX, NULL },
	{ "rounds", "number of reads or writes per process", &rounds, 1, 1000000, NULL },
	{ "prefer", "role that has priority: readers or writers", &prefer, 0, 0, preferences },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic readers_writers = {
		.name = "readers_writers",
		.purpose = "Run readers that share access and writers that need exclusive access.",
		.options = options,
		.roles = { { "reader", &readers, read_rounds, reader_gone },
		           { "writer", &writers, write_rounds, writer_gone } },
		.variables = variables,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&readers_writers, argc, argv);
}
