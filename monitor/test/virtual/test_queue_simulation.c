/* test_queue_simulation.c: the library's queue calls against the real core, in virtual time and
 * over a faulty network. Each call's result must match what really happened to the items. Usage:
 * test_queue_simulation [FIRST_SEED COUNT] */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "monitor/test/virtual/simulation/simulation.h"

#define MS INT64_C(1000000)

enum { JOBS = 20000, BATCH = 3, PRODUCERS = 2, LONG_BYTES = 20000 };

struct client {
	dmonitor_session *session;
	bounded_buffer *queue;
};

/* What the clients' calls have reported about one item. */
struct job {
	enum { UNKNOWN, CONFIRMED, REFUSED } put;
	uint64_t id;
	uint64_t last_token;  /* the highest fencing token with which it was delivered */
	uint64_t final_token; /* the token of the delivery that certainly removed the item */
	bool maybe_removed;
};

static struct game {
	struct simulation_faults faults;
	struct job jobs[JOBS];
	uint32_t job_count;
	int lives;
	bool plain; /* consumers remove items at once, instead of reserving and acknowledging */
	bool long_items;
	int aborted_gets, lost_sessions;
	bool closing, draining;
} game;

static uint64_t first_seed = 1, seeds = 30, redeliveries;

static int open_client(struct client *client, int64_t lease_ms, unsigned flags)
{
	char id[16];
	const struct dmonitor_options options = { .process_id = id,
		                                  .lease_ms = lease_ms,
		                                  .flags = flags };
	/* Delayed items must return before the audit. */
	const struct bounded_buffer_settings settings = { .capacity = 4,
		                                          .item_max_bytes = LONG_BYTES,
		                                          .max_deliveries = 1000,
		                                          .retry_delay_ms = 10,
		                                          .max_retry_delay_ms = 100 };
	int error;

	snprintf(id, sizeof(id), "%d", game.lives++);
	*client = (struct client){ .session = NULL };
	error = dmonitor_connect("ipc://simulated", &options, &client->session);
	return error != 0 ? error
	                  : bounded_buffer_open_queue_with(client->session, "q", &settings,
	                                                   &client->queue);
}

static void close_client(struct client *client)
{
	bounded_buffer_close(&client->queue);
	dmonitor_disconnect(&client->session);
}

/* ----- Random schedules ----- */

static int64_t draw_timeout(struct simulation *simulation)
{
	return (int64_t)simulation_draw(simulation, 4) * 15;
}

/* Return an item's length in words. Each word holds the item's number. */
static size_t words_of(uint32_t number)
{
	return game.long_items && number % 3 == 0 ? 1 + number * 997 % (LONG_BYTES / sizeof(number))
	                                          : 1;
}

static int produce(struct simulation *simulation, bounded_buffer *queue)
{
	const size_t count = 1 + simulation_draw(simulation, BATCH);
	struct bounded_buffer_item items[BATCH];
	uint32_t words[BATCH][LONG_BYTES / sizeof(uint32_t)];
	size_t added;
	int error;

	for (size_t i = 0; i < count; i++) {
		const uint32_t number = game.job_count++;

		for (size_t word = 0; word < words_of(number); word++)
			words[i][word] = number;
		items[i] =
		    (struct bounded_buffer_item){ .bytes = words[i],
			                          .size_bytes = words_of(number) * sizeof(number) };
	}
	assert_true(game.job_count < JOBS);
	error = bounded_buffer_put_many(queue, items, count, draw_timeout(simulation), &added);
	for (size_t i = 0; i < count; i++)
		game.jobs[words[i][0]].put = i < added               ? CONFIRMED
		                             : error == ECONNABORTED ? UNKNOWN
		                                                     : REFUSED;
	return error;
}

static struct job *job_of(const struct bounded_buffer_item *item)
{
	uint32_t number;

	memcpy(&number, item->bytes, sizeof(number));
	assert_int_equal(item->size_bytes, words_of(number) * sizeof(number));
	assert_int_equal(memcmp(item->bytes, (const char *)item->bytes + sizeof(number),
	                        item->size_bytes - sizeof(number)),
	                 0);
	return &game.jobs[number];
}

static void note_removal(struct simulation *simulation, const struct bounded_buffer_item *item,
                         int error)
{
	struct job *job = job_of(item);

	job->maybe_removed |= error == ECONNABORTED;
	if (error == 0 && job->final_token != 0)
		simulation_blame(simulation, "an item was removed twice");
	if (error == 0)
		job->final_token = item->token;
}

static int consume(struct simulation *simulation, bounded_buffer *queue)
{
	const int64_t timeout_ms = draw_timeout(simulation);
	const uint64_t choice = simulation_draw(simulation, 10);
	struct bounded_buffer_item items[BATCH];
	size_t count;
	int error = game.plain ? bounded_buffer_get_many(queue, items, BATCH, timeout_ms, &count)
	                       : bounded_buffer_reserve(queue, items, BATCH, 0, timeout_ms, &count);

	game.aborted_gets += game.plain && error == ECONNABORTED;
	for (size_t i = 0; i < count; i++) {
		struct job *job = job_of(&items[i]);

		if (job->id != 0 && job->id != items[i].id)
			simulation_blame(simulation, "the id of an item has changed");
		job->id = items[i].id;
		if (job->last_token < items[i].token)
			job->last_token = items[i].token;
		redeliveries += items[i].deliveries > 1;
	}
	if (error == 0 && !game.plain) {
		simulation_sleep(simulation, (int64_t)simulation_draw(simulation, 20 * MS));
		error = choice == 0   ? bounded_buffer_unget(queue)
		        : choice == 1 ? bounded_buffer_release(queue, items, count)
		                      : bounded_buffer_ack(queue, items, count);
		/* If the network duplicates a request and loses the first reply, the client sees
		 * the duplicate's EPERM although the request succeeded. */
		if (error == EPERM && game.faults.double_up > 0)
			error = 0;
	}
	for (size_t i = 0; i < count && (game.plain || choice > 1); i++)
		note_removal(simulation, &items[i], error);
	return error;
}

static bool continues(struct simulation *simulation, int number)
{
	return !(number < PRODUCERS ? game.draining : game.closing) &&
	       !simulation_crashed(simulation, number);
}

static void work(struct simulation *simulation, int number)
{
	while (continues(simulation, number)) {
		struct client client;
		int error =
		    open_client(&client, simulation_draw(simulation, 2) == 0 ? 300 : 2500, 0);

		while (client.queue != NULL && error != ESTALE && continues(simulation, number)) {
			simulation_sleep(simulation, (int64_t)simulation_draw(simulation, 20 * MS));
			error = number < PRODUCERS ? produce(simulation, client.queue)
			                           : consume(simulation, client.queue);
			if (error != 0 && error != ETIMEDOUT && error != ECONNABORTED &&
			    error != ESTALE)
				simulation_blame(simulation, "%s", dmonitor_error(client.session));
		}
		game.lost_sessions += error == ESTALE;
		close_client(&client);
	}
}

static void audit(struct simulation *simulation)
{
	int lost = 0;

	for (const struct job *job = game.jobs; job < game.jobs + game.job_count; job++) {
		if (job->put == REFUSED && job->last_token != 0)
			simulation_blame(simulation, "the item of a failed put was delivered");
		if (job->final_token != 0 && job->final_token != job->last_token)
			simulation_blame(simulation, "an item was delivered after its removal");
		lost += job->put == CONFIRMED && job->final_token == 0 && !job->maybe_removed;
	}
	if (lost > game.aborted_gets * BATCH)
		simulation_blame(simulation, "%d items were lost", lost);
}

static void finish(struct simulation *simulation, uint64_t seed)
{
	if (simulation_fault(simulation) != NULL)
		fail_msg("seed %llu: %s", (unsigned long long)seed, simulation_fault(simulation));
	assert_true(simulation_all_ended(simulation));
	simulation_free(&simulation);
}

static void play_seeds(uint64_t count, int64_t bytes_per_second)
{
	int lost_sessions = 0;

	for (uint64_t seed = first_seed; seed < first_seed + count; seed++) {
		struct simulation *simulation;

		memset(&game, 0, sizeof(game));
		game.long_items = bytes_per_second > 0;
		game.plain = seed % 3 == 0;
		game.faults = (struct simulation_faults){ .lose = seed % 2 * 10,
			                                  .double_up = seed / 2 % 2 * 20,
			                                  .delay = 20,
			                                  .cut = 40,
			                                  .silent = 4,
			                                  .crash = seed % 5 * 4,
			                                  .stop = 4,
			                                  .server_stop = 1,
			                                  .forget = 4,
			                                  .bytes_per_second = bytes_per_second };
		simulation = simulation_new(seed, &game.faults, work);
		simulation_run(simulation, simulation_now_ns(simulation) + 8000 * MS);
		simulation_heal(simulation);
		game.draining = true;
		simulation_run(simulation, simulation_now_ns(simulation) + 6000 * MS);
		game.closing = true;
		simulation_run(simulation, simulation_now_ns(simulation) + 5000 * MS);
		audit(simulation);
		finish(simulation, seed);
		lost_sessions += game.lost_sessions;
	}
	assert_true(count < 10 || (lost_sessions > 0 && redeliveries > 0));
}

static void no_item_is_lost_or_duplicated(void **state)
{
	(void)state;
	play_seeds(seeds, 0);
}

/* Long items are sent in several parts, so the network faults also affect single parts and their
 * acknowledgements. */
static void no_long_item_is_lost_or_duplicated(void **state)
{
	(void)state;
	play_seeds((seeds + 2) / 3, 500000);
}

/* ----- Scripts, for clients 0 and 1 ----- */

typedef void script(struct simulation *simulation, const struct client *client, int number);

static script *current_script;

static void run_script(struct simulation *simulation, int number)
{
	struct client client;

	if (number > 1)
		return;
	assert_int_equal(open_client(&client, 0, DMONITOR_LEND), 0);
	simulation_sleep(simulation, 100 * MS);
	current_script(simulation, &client, number);
	close_client(&client);
}

static void play(void **state)
{
	const struct simulation_faults none = { .lose = 0 };

	current_script = *(script **)*state;
	for (uint64_t seed = 1; seed <= 5; seed++) {
		struct simulation *simulation = simulation_new(seed, &none, run_script);

		simulation_run(simulation, 1000000 * MS);
		finish(simulation, seed);
	}
}

static void a_long_job_is_not_redelivered(struct simulation *simulation,
                                          const struct client *client, int number)
{
	struct bounded_buffer_item item;
	size_t count;

	if (number == 0) {
		assert_int_equal(bounded_buffer_put(client->queue, "a", 1), 0);
		assert_int_equal(bounded_buffer_reserve(client->queue, &item, 1, 0, -1, &count), 0);
		simulation_sleep(simulation, 250000 * MS);
		simulation_interrupt(simulation, 2000 * MS);
		simulation_sleep(simulation, 250000 * MS);
		assert_int_equal(bounded_buffer_ack(client->queue, &item, 1), 0);
	} else {
		simulation_sleep(simulation, 100 * MS);
		assert_int_equal(bounded_buffer_reserve(client->queue, &item, 1, 0, 600000, &count),
		                 ETIMEDOUT);
	}
}

/* Client 0's get fails during an outage. Afterwards the library resends the request, and the server
 * delivers an item for which no caller is waiting. The item must return to the queue, and client 1
 * must receive it with a delivery count of 1, not 2. */
static void a_late_delivery_is_undone(struct simulation *simulation, const struct client *client,
                                      int number)
{
	struct bounded_buffer_item item;
	size_t count;

	if (number == 0) {
		assert_int_equal(bounded_buffer_put(client->queue, "a", 1), 0);
		simulation_interrupt(simulation, 2000 * MS);
		assert_int_equal(bounded_buffer_get_many(client->queue, &item, 1, 10, &count),
		                 ECONNABORTED);
		simulation_sleep(simulation, 10000 * MS);
	} else {
		simulation_sleep(simulation, 4000 * MS);
		assert_int_equal(bounded_buffer_reserve(client->queue, &item, 1, 0, 0, &count), 0);
		assert_int_equal(item.deliveries, 1);
	}
}

static void timeouts_hold_while_disconnected(struct simulation *simulation,
                                             const struct client *client, int number)
{
	const int64_t start_ns = simulation_now_ns(simulation);
	struct bounded_buffer_item item;
	size_t count;

	if (number == 1)
		return;
	simulation_interrupt(simulation, 1000 * MS);
	assert_int_equal(bounded_buffer_get_many(client->queue, &item, 1, 2000, &count), ETIMEDOUT);
	assert_in_range((simulation_now_ns(simulation) - start_ns) / MS, 1980, 2050);
	simulation_interrupt(simulation, 2000 * MS);
	simulation_sleep(simulation, 100 * MS);
	assert_int_equal(bounded_buffer_put_for(client->queue, "a", 1, 10), ETIMEDOUT);
	assert_int_equal(bounded_buffer_length(client->queue, &count), 0);
	assert_int_equal(count, 0);
}

static void a_waiting_consumer_keeps_no_loan(struct simulation *simulation,
                                             const struct client *client, int number)
{
	struct bounded_buffer_item item;
	dmonitor *monitor;
	size_t count;

	simulation_sleep(simulation, number * 100 * MS);
	assert_int_equal(dmonitor_open(client->session, "m", 0, &monitor), 0);
	assert_int_equal(dmonitor_enter_for(monitor, 100), 0);
	assert_int_equal(dmonitor_exit(monitor), 0);
	if (number == 0)
		assert_int_equal(bounded_buffer_get_many(client->queue, &item, 1, -1, &count), 0);
	else
		assert_int_equal(bounded_buffer_put(client->queue, "a", 1), 0);
}

#define SCRIPT(body)                                                                               \
	{                                                                                          \
		.name = #body, .test_func = play, .initial_state = (script *[])                    \
		{                                                                                  \
			body                                                                       \
		}                                                                                  \
	}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		SCRIPT(a_long_job_is_not_redelivered),
		SCRIPT(a_late_delivery_is_undone),
		SCRIPT(timeouts_hold_while_disconnected),
		SCRIPT(a_waiting_consumer_keeps_no_loan),
		cmocka_unit_test(no_item_is_lost_or_duplicated),
		cmocka_unit_test(no_long_item_is_lost_or_duplicated),
	};

	if (argc == 3) {
		first_seed = strtoull(argv[1], NULL, 10);
		seeds = strtoull(argv[2], NULL, 10);
	}
	return cmocka_run_group_tests_name("queue simulation", tests, NULL, NULL);
}
