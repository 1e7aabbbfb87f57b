/* joined_stand_in.c: the process of the harness that represents one remote worker. It relays the
 * common starts, accesses the shared memory for the worker, and receives its results. */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "sim/audit/logbook.h"
#include "monitor/base/sentence.h"
#include "joined.h"
#include "joined_internal.h"
#include "joined_result.h"
#include "joined_timed.h"
#include "window_shared.h"

struct stand_in {
	const struct window *window;
	struct window_worker *own;
	struct gathering_place place;
	struct turn heard;
	int64_t measured_start_ns; /* the common start before the last one, which is for closing */
	unsigned char *parts;      /* of a timed result, so far */
	size_t parts_bytes;
	char error[GATHERING_ERROR_BYTES];
};

static bool has_heard(const struct stand_in *stand_in, const char *word)
{
	return strcmp(stand_in->heard.word, word) == 0;
}

static int say_number(struct stand_in *stand_in, const char *word, int64_t number)
{
	const uint64_t packed = htobe64((uint64_t)number);
	struct turn said = { .bytes = &packed, .size_bytes = sizeof(packed) };
	sentence(said.word, sizeof(said.word), "%s", word);
	return gathering_say(&stand_in->place, &said, &stand_in->heard, stand_in->error);
}

/* The first common start has just come. All stand-ins use the time that the first of them reads. */
static int64_t agree_on_first_start(const struct window *window)
{
	int64_t agreed_ns = 0;
	const int64_t now_ns = dmonitor_clock_now_ns();
	return __atomic_compare_exchange_n(&window->own[0].joined.first_start_ns, &agreed_ns,
	                                   now_ns, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED)
	           ? now_ns
	           : agreed_ns;
}

/* The most distant stand-in may have to finish one turn before it can send the start, which then
 * takes half a round trip. */
int64_t joined_lead_ns(const struct window *window)
{
	int64_t longest_ns = 0;
	for (size_t i = 0; i < window->workers; i++) {
		const int64_t round_trip_ns =
		    __atomic_load_n(&window->own[i].joined.round_trip_ns, __ATOMIC_RELAXED);
		longest_ns = round_trip_ns > longest_ns ? round_trip_ns : longest_ns;
	}
	return RUN_START_LEAD_NS + 2 * longest_ns;
}

bool joined_pauses(const struct window *window)
{
	for (size_t i = 0; i < window->workers && window->factors->warmup_ns > 0; i++) {
		if (strcmp(window->own[i].joined.greeting, JOINED_STEADY) != 0)
			return true;
	}
	return false;
}

/* Start the worker's next round. Near and distant workers of a timed run start together. */
static int start_round(struct stand_in *stand_in, int64_t start_ns)
{
	const struct window *window = stand_in->window;
	if (!joined_is_timed(window->factors))
		return gathering_ask(&stand_in->place, JOINED_GO, &stand_in->heard,
		                     stand_in->error);
	const int64_t arrival_ns =
	    dmonitor_clock_now_ns() + stand_in->own->joined.round_trip_ns / 2;
	const bool steady = window->factors->warmup_ns > 0 && !joined_pauses(window);
	return say_number(stand_in, steady ? JOINED_STEADY : JOINED_GO,
	                  start_ns + joined_lead_ns(window) - arrival_ns);
}

/* Whether the worker has asked for counts of its buffer. */
static bool has_asked(const struct stand_in *stand_in)
{
	return has_heard(stand_in, JOINED_RESTING) || has_heard(stand_in, JOINED_PEEK) ||
	       (has_heard(stand_in, JOINED_ITEMS) &&
	        stand_in->heard.size_bytes == sizeof(struct item_totals));
}

static int send_counts(struct stand_in *stand_in)
{
	const struct window *window = stand_in->window;
	const struct workload_seat seat = workload_seat(window->factors, stand_in->place.index);
	const size_t buffer = seat.number % workload_monitors(window->factors, ROLE_PRODUCER);
	struct item_totals count;
	if (!has_heard(stand_in, JOINED_ITEMS)) {
		const struct worker_counts resting =
		    window_finished(window, buffer, seat.role, has_heard(stand_in, JOINED_RESTING));
		return say_number(stand_in, JOINED_COUNT,
		                  resting.producers + resting.consumers * JOINED_CONSUMER_UNIT);
	}
	memcpy(&count, stand_in->heard.bytes, sizeof(count));
	count =
	    window_count(window, buffer,
	                 (struct item_totals){ be64toh(count.produced), be64toh(count.balance) });
	const uint64_t packed[] = { htobe64(count.produced), htobe64(count.balance) };
	const struct turn said = { .word = JOINED_COUNT,
		                   .bytes = packed,
		                   .size_bytes = sizeof(packed) };
	return gathering_say(&stand_in->place, &said, &stand_in->heard, stand_in->error);
}

/* From the first common start, which has come, until the worker begins to send its results. */
static int relay_rounds(struct stand_in *stand_in, struct worker *self)
{
	struct window_worker *own = stand_in->own;
	const int64_t first_start_ns = agree_on_first_start(stand_in->window);
	for (int64_t start_ns = first_start_ns;; start_ns = worker_ready(self)) {
		int failure = start_round(stand_in, start_ns);
		while (failure == 0 && has_asked(stand_in))
			failure = send_counts(stand_in);
		if (failure != 0 || !has_heard(stand_in, JOINED_READY))
			return failure;
		/* A timed result replaces this with the time that the worker measured. */
		own->tally.last_end_ns = dmonitor_clock_now_ns();
		own->joined.elapsed_ns = own->tally.last_end_ns - first_start_ns;
		stand_in->measured_start_ns = start_ns;
	}
}

static int take_part(struct stand_in *stand_in)
{
	/* The encoding takes at most 16 bytes for a bucket of 4. */
	const size_t most_bytes = 4 * stand_in->window->bytes;
	const struct turn *heard = &stand_in->heard;
	if (heard->size_bytes == 0 || heard->size_bytes > most_bytes - stand_in->parts_bytes)
		return EPROTO;
	unsigned char *parts = realloc(stand_in->parts, stand_in->parts_bytes + heard->size_bytes);
	if (parts == NULL)
		return ENOMEM;
	memcpy(parts + stand_in->parts_bytes, heard->bytes, heard->size_bytes);
	stand_in->parts = parts;
	stand_in->parts_bytes += heard->size_bytes;
	return 0;
}

static int take_message(struct stand_in *stand_in)
{
	const struct turn *heard = &stand_in->heard;
	if (has_heard(stand_in, JOINED_RESULT))
		return joined_result_read(heard->bytes, heard->size_bytes, stand_in->own);
	if (has_heard(stand_in, JOINED_LOG))
		return logbook_read(heard->bytes, heard->size_bytes, &stand_in->own->log);
	return has_heard(stand_in, JOINED_PART) ? take_part(stand_in) : EPROTO;
}

static int refuse_results(struct stand_in *stand_in, int failure)
{
	sentence(stand_in->error, sizeof(stand_in->error), "%s (%s)",
	         failure == ENOMEM ? "out of memory for the remote worker's results"
	                           : "the remote worker sent malformed results",
	         stand_in->place.who);
	return failure;
}

static int take_results(struct stand_in *stand_in)
{
	struct window_worker *own = stand_in->own;
	int failure = 0;
	while (!has_heard(stand_in, JOINED_DONE)) {
		if ((failure = take_message(stand_in)) != 0)
			return refuse_results(stand_in, failure);
		failure =
		    gathering_ask(&stand_in->place, "more", &stand_in->heard, stand_in->error);
		if (failure != 0)
			return failure;
	}
	if (joined_is_timed(stand_in->window->factors) &&
	    (failure = joined_timed_read(stand_in->parts, stand_in->parts_bytes,
	                                 stand_in->measured_start_ns, own)) != 0)
		return refuse_results(stand_in, failure);
	if (!window_of_items(stand_in->window) || own->joined.external ||
	    own->log.count == own->log.room)
		return 0;
	sentence(stand_in->error, sizeof(stand_in->error),
	         "the remote worker's audit log does not have one entry per operation");
	return EPROTO;
}

int joined_stand_in(void *context, size_t index, struct worker *self)
{
	const struct window *window = context;
	struct window_worker *own = &window->own[index];
	struct stand_in stand_in = { .window = window, .own = own };
	tally_clear(&own->tally);
	own->lateness_ns = -1; /* unknown without a shared clock */
	int failure = gathering_offer(window->gathering, index, &stand_in.place, stand_in.error);
	stand_in.place.greeting = own->joined.greeting;
	if (joined_is_timed(window->factors))
		stand_in.place.round_trip_ns = &own->joined.round_trip_ns;
	if (failure == 0)
		failure = gathering_start(&stand_in.place, self, &own->present, stand_in.error);
	if (failure == 0) {
		sentence(own->joined.host, sizeof(own->joined.host), "%s", stand_in.place.host);
		failure = relay_rounds(&stand_in, self);
	}
	if (failure == 0)
		failure = take_results(&stand_in);
	/* The workers leave together, so that none waits for the next run while others drain. */
	if (failure == 0) {
		worker_ready(self);
		failure = gathering_release(&stand_in.place, stand_in.error);
	}
	if (failure != 0)
		sentence(own->error, sizeof(own->error), "%s", stand_in.error);
	free(stand_in.parts);
	return stand_in.place.unsupported ? ENOTSUP : failure;
}
