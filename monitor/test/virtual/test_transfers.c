/* test_transfers.c: long messages on slow links, in virtual time. Client and server both use the
 * real code that splits messages into parts. Each step of the core is checked against the reference
 * model. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "monitor/client/supervision.h"
#include "monitor/dmonitor_binding.h"
#include "monitor/reference/reference.h"
#include "monitor/virtual/virtual.h"

#define MS               DMONITOR_NS_PER_MS
#define FAST_BYTES_PER_S INT64_C(1000000000)
#define UP               VIRTUAL_TO_SERVER
#define DOWN             VIRTUAL_TO_CLIENT

enum {
	MBIT = 125000, /* bytes per second */
	MIB = 1 << 20,
	LEASE_MS = 2000,
	LONG_LEASE_MS = 30000,
	GRACE_MS = 1000, /* the reconnect grace period */
	MEDIUM = 400000, /* a message size whose transfer outlasts the lease and reply timeout */
	EARLY_BYTES = 100000, /* faults are injected after this many bytes of a transfer */
	CLIENTS_MAX = 20
};

struct client;
typedef void script(struct client *client);

/* A process whose session has the monitor "m" and, unless it polls, the queue "q". */
struct client {
	struct virtual_client process;
	script *run;
	struct dmonitor_options options;
	dmonitor_session *session;
	dmonitor *monitor;
	bounded_buffer *queue;
};

static struct world {
	struct virtual_model model;
	struct dmonitor_reference *reference;
	struct virtual_path slow, fast;
	struct client clients[CLIENTS_MAX];
	size_t client_count;
	int64_t delay_ns;
	unsigned connections; /* the number of connections opened on the slow path */
	bool loses_heartbeats;
	const char *loses_once; /* drop the next message that contains this text */
	/* Called once to inject a fault, when fault_bytes have been sent in fault_direction. */
	void (*fault)(struct virtual_link *link);
	enum virtual_direction fault_direction;
	size_t fault_bytes;
	int64_t fault_ns;
	int64_t received_ns; /* when the core last heard from a client on the slow path */
} world;

static unsigned char data[MIB];

/* ----- The network ----- */

static int64_t delay_ns(const struct virtual_link *link, enum virtual_packet_kind kind)
{
	(void)kind;
	return link->path == &world.slow ? world.delay_ns : MS / 100;
}

static void opened(struct virtual_link *link)
{
	world.connections += link->path == &world.slow;
}

static bool contains(struct dmonitor_frame message, const char *text)
{
	return memmem(message.bytes, message.size_bytes, text, strlen(text)) != NULL;
}

static unsigned copies(struct virtual_link *link, struct dmonitor_frame message)
{
	void (*fault)(struct virtual_link *) = world.fault;

	if (link->path != &world.slow)
		return 1;
	if (fault != NULL && world.slow.sent_bytes[world.fault_direction] >= world.fault_bytes) {
		world.fault = NULL;
		world.fault_ns = virtual_now_ns();
		fault(link);
	}
	if (world.loses_once != NULL && contains(message, world.loses_once)) {
		world.loses_once = NULL;
		return 0;
	}
	return !world.loses_heartbeats || !contains(message, "\"BEAT\"");
}

static void strike_early(enum virtual_direction direction, void (*fault)(struct virtual_link *link))
{
	world.fault = fault;
	world.fault_direction = direction;
	world.fault_bytes = world.slow.sent_bytes[direction] + EARLY_BYTES;
}

static int checked_step(struct dmonitor_core *core, struct dmonitor_event *event,
                        struct dmonitor_outbox *outbox)
{
	const struct virtual_link *link = virtual_link_of(event->peer);
	const char *fault;

	if (link != NULL && link->path == &world.slow)
		world.received_ns = event->now_ns;
	assert_int_equal(dmonitor_reference_expect(world.reference, event), 0);
	assert_int_equal(dmonitor_core_step(core, event, outbox), 0);
	fault = dmonitor_reference_compare(world.reference, outbox);
	if (fault != NULL)
		fail_msg("%s", fault);
	return 0;
}

static int begin(void **state)
{
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START,
		                        .server = "server",
		                        .token = 1 };
	struct dmonitor_core_options options = dmonitor_core_defaults;

	(void)state;
	options.resume_ms = GRACE_MS;
	world = (struct world){
		.model = { .delay_ns = delay_ns,
		           .copies = copies,
		           .opened = opened,
		           .step = checked_step },
		.reference = dmonitor_reference_new(&options),
		.slow.bytes_per_second = MBIT,
		.fast.bytes_per_second = FAST_BYTES_PER_S,
		.delay_ns = MS,
	};
	virtual_begin(&world.model);
	virtual_server_start(options, &start, false);
	return 0;
}

static int end(void **state)
{
	(void)state;
	for (size_t i = 0; i < world.client_count; i++)
		virtual_client_kill(&world.clients[i].process);
	virtual_server_stop();
	virtual_end();
	dmonitor_reference_free(&world.reference);
	return 0;
}

/* ----- Clients ----- */

static void run_client(void *argument)
{
	struct client *client = argument;

	assert_int_equal(dmonitor_connect(VIRTUAL_ENDPOINT, &client->options, &client->session), 0);
	assert_int_equal(dmonitor_open(client->session, "m", 0, &client->monitor), 0);
	if (client->options.poll_interval_ms == 0)
		assert_int_equal(bounded_buffer_open_queue(client->session, "q",
		                                           BOUNDED_BUFFER_BATCH_MAX, 0, 0,
		                                           &client->queue),
		                 0);
	client->run(client);
	(void)bounded_buffer_close(&client->queue);
	(void)dmonitor_disconnect(&client->session);
}

/* Create a client that connects over ${path} and calls ${run}. It starts only when virtual time
 * advances, so the caller can still change its options. */
static struct client *start(struct virtual_path *path, script *run)
{
	struct client *client = &world.clients[world.client_count++];

	*client = (struct client){ .run = run, .options.lease_ms = LEASE_MS };
	virtual_client_start(&client->process, run_client, client, virtual_now_ns());
	client->process.path = path;
	return client;
}

static void finish(struct client *client)
{
	const int64_t limit_ns = virtual_now_ns() + 100 * DMONITOR_NS_PER_S;

	while (!fiber_ended(client->process.fiber))
		assert_true(virtual_step(limit_ns));
}

static void finish_polling(struct client *client)
{
	client->options = (struct dmonitor_options){ .poll_interval_ms = 10 };
	finish(client);
}

static void finish_with_long_lease(struct client *client)
{
	client->options.lease_ms = LONG_LEASE_MS;
	finish(client);
}

static void finish_asynchronous(struct client *client)
{
	client->options.flags = DMONITOR_ASYNC_EXIT;
	finish(client);
}

static void sleep_ms(int64_t span_ms)
{
	dmonitor_clock_sleep_until(virtual_now_ns() + span_ms * MS);
}

static int64_t ms_since(int64_t begin_ns)
{
	return (virtual_now_ns() - begin_ns) / MS;
}

/* What a test transfers: ${count} items or variables, each with ${size_bytes} from data[]. */
static struct load {
	size_t count, size_bytes;
} load;

static int put(struct client *client, int64_t timeout_ms)
{
	static struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	size_t added;

	for (size_t i = 0; i < load.count; i++)
		items[i] = (struct bounded_buffer_item){ .bytes = data + i * load.size_bytes,
			                                 .size_bytes = load.size_bytes };
	return bounded_buffer_put_many(client->queue, items, load.count, timeout_ms, &added);
}

static int get(struct client *client, int64_t timeout_ms)
{
	static struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	size_t count;
	const int result = bounded_buffer_get_many(client->queue, items, BOUNDED_BUFFER_BATCH_MAX,
	                                           timeout_ms, &count);

	if (result != 0)
		return result;
	assert_int_equal(count, load.count);
	for (size_t i = 0; i < count; i++) {
		assert_int_equal(items[i].size_bytes, load.size_bytes);
		assert_int_equal(
		    memcmp(items[i].bytes, data + i * load.size_bytes, load.size_bytes), 0);
	}
	return 0;
}

static void put_items(struct client *client)
{
	assert_int_equal(put(client, 0), 0);
}

static void get_items(struct client *client)
{
	assert_int_equal(get(client, 0), 0);
	assert_int_equal(get(client, 0), ETIMEDOUT);
}

/* Return the name of variable ${number}. With several variables, each name has 58 digits, so that
 * 16384 variables with 6-byte values total exactly 1 MiB, a monitor's size limit. */
static const char *variable_name(size_t number)
{
	static char name[64];

	snprintf(name, sizeof(name), "%0*zu", load.count == 1 ? 1 : 58, number);
	return name;
}

/* Write the variables that `load` describes, in batches that each fit into one exit request. */
static void write_variables(struct client *client)
{
	enum { PER_EXIT = 600 };

	for (size_t first = 0; first < load.count; first += PER_EXIT) {
		assert_int_equal(dmonitor_enter(client->monitor), 0);
		for (size_t i = first; i < MIN(first + PER_EXIT, load.count); i++)
			assert_int_equal(dmonitor_set(client->monitor, variable_name(i),
			                              data + i * load.size_bytes, load.size_bytes),
			                 0);
		assert_int_equal(dmonitor_exit(client->monitor), 0);
	}
}

static void read_variables(struct client *client)
{
	const void *value;
	size_t size_bytes;

	assert_int_equal(dmonitor_enter_for(client->monitor, 0), 0);
	for (size_t i = 0; i < load.count; i++) {
		assert_int_equal(
		    dmonitor_get(client->monitor, variable_name(i), &value, &size_bytes), 0);
		assert_int_equal(size_bytes, load.size_bytes);
		assert_int_equal(memcmp(value, data + i * size_bytes, size_bytes), 0);
	}
	assert_int_equal(dmonitor_exit(client->monitor), 0);
}

static dmonitor *enter_other(struct client *client)
{
	dmonitor *other;

	assert_int_equal(dmonitor_open(client->session, "other", 0, &other), 0);
	assert_int_equal(dmonitor_enter(other), 0);
	return other;
}

/* ----- Transfers without faults ----- */

/* Assert that ${size_bytes} were sent only once, allowing 5% for protocol overhead. */
static void assert_crossed_once(enum virtual_direction direction, size_t size_bytes)
{
	assert_in_range(world.slow.sent_bytes[direction], size_bytes, size_bytes + size_bytes / 20);
}

/* Upload ${size_bytes} and download them again. Each transfer must send the data only once, and
 * take little more time than the link's bandwidth requires. */
static void cross_once(script *upload, script *download, size_t size_bytes,
                       void (*complete)(struct client *client))
{
	script *const scripts[] = { [UP] = upload, [DOWN] = download };
	const int64_t wire_ms = (int64_t)size_bytes * 1000 / MBIT;

	for (enum virtual_direction direction = UP; direction <= DOWN; direction++) {
		const int64_t begin_ns = virtual_now_ns();

		world.slow.sent_bytes[direction] = 0;
		complete(start(&world.slow, scripts[direction]));
		assert_crossed_once(direction, size_bytes);
		assert_in_range(ms_since(begin_ns), wire_ms, wire_ms + wire_ms / 15);
	}
	assert_int_equal(world.connections, 2);
}

static void the_largest_item_crosses_once(void **state)
{
	(void)state;
	load = (struct load){ 1, MIB };
	cross_once(put_items, get_items, MIB, finish);
}

static void the_largest_batch_crosses_once(void **state)
{
	(void)state;
	load = (struct load){ BOUNDED_BUFFER_BATCH_MAX, MIB / BOUNDED_BUFFER_BATCH_MAX };
	cross_once(put_items, get_items, load.count * load.size_bytes, finish);
}

static void the_largest_variable_crosses_once(void **state)
{
	(void)state;
	load = (struct load){ 1, MIB - 1 };
	cross_once(write_variables, read_variables, MIB, finish);
}

static void the_most_variables_cross_once(void **state)
{
	(void)state;
	load = (struct load){ 16384, 6 };
	/* skip the checks against the reference model, which take seconds */
	world.model.step = NULL;
	cross_once(write_variables, read_variables,
	           MIB + load.count * strlen("{\"name\":\"\",\"size_bytes\":0},"), finish);
}

/* Each transfer takes longer than the session's reply timeout of 5 s. */
static void a_polling_session_waits_for_transfers(void **state)
{
	(void)state;
	load = (struct load){ 1, 2 * MEDIUM };
	cross_once(write_variables, read_variables, load.size_bytes, finish_polling);
}

/* Hold a monitor until all other clients have finished. */
static void hold_without_a_lapse(struct client *client)
{
	const dmonitor *other = enter_other(client);

	for (const struct client *busy = world.clients; busy < client; busy++)
		for (; !fiber_ended(busy->process.fiber); sleep_ms(1))
			assert_true(dmonitor_remaining_ms(other) > LEASE_MS / 3);
}

static void sessions_share_a_link(void **state)
{
	enum { SENDERS = 16 };

	(void)state;
	load = (struct load){ 1, MEDIUM / 2 };
	world.slow.bytes_per_second = 4 * MBIT;
	for (int i = 0; i < SENDERS; i++)
		start(&world.slow, put_items);
	finish(start(&world.slow, hold_without_a_lapse));
	assert_crossed_once(UP, SENDERS * load.size_bytes);
	assert_int_equal(world.connections, SENDERS + 1);
}

static void write_in_the_background(struct client *client)
{
	const dmonitor *other = enter_other(client);

	assert_int_equal(dmonitor_enter(client->monitor), 0);
	assert_int_equal(dmonitor_set(client->monitor, variable_name(0), data, MEDIUM), 0);
	const int64_t begin_ns = virtual_now_ns();

	assert_int_equal(dmonitor_exit(client->monitor), 0);
	assert_int_equal(ms_since(begin_ns), 20);
	/* This loop sends nothing itself, so the library's background thread must both finish the
	 * upload and keep the lease renewed. */
	for (; ms_since(begin_ns) < 3400; sleep_ms(1))
		assert_true(dmonitor_remaining_ms(other) > LEASE_MS / 2);
	assert_crossed_once(UP, MEDIUM);
}

static void an_asynchronous_exit_continues_in_the_background(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish_asynchronous(start(&world.slow, write_in_the_background));
	finish(start(&world.fast, read_variables));
}

static void write_and_disconnect(struct client *client)
{
	assert_int_equal(bounded_buffer_close(&client->queue), 0);
	write_variables(client);
	assert_int_equal(dmonitor_disconnect(&client->session), 0);
}

static void a_disconnect_waits_for_an_exit(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish_asynchronous(start(&world.slow, write_and_disconnect));
	finish(start(&world.fast, read_variables));
}

/* Download items while holding a monitor. The lease must not run low, because the replies to
 * heartbeats overtake the long reply. */
static void get_without_a_lapse(struct client *client)
{
	const dmonitor *other = enter_other(client);
	int result;

	dmonitor_suspend_after(client->session, 10);
	while ((result = get(client, -1)) == EINPROGRESS)
		assert_true(dmonitor_remaining_ms(other) > LEASE_MS / 2);
	assert_int_equal(result, 0);
}

static void the_lease_is_confirmed_during_a_download(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.fast, put_items));
	finish(start(&world.slow, get_without_a_lapse));
}

/* ----- Timeouts and slices ----- */

static void try_to_enter(struct client *client)
{
	const int64_t begin_ns = virtual_now_ns();

	assert_int_equal(dmonitor_enter_for(client->monitor, 0), 0);
	assert_int_equal(ms_since(begin_ns), 400);
}

static void a_try_allows_for_a_long_round_trip(void **state)
{
	(void)state;
	world.delay_ns = 200 * MS;
	world.slow.bytes_per_second = FAST_BYTES_PER_S;
	finish_with_long_lease(start(&world.slow, try_to_enter));
}

/* The timeout expires during the upload, so the put must fail as soon as the upload ends. */
static void put_into_a_full_queue(struct client *client)
{
	const int64_t begin_ns = virtual_now_ns();

	assert_int_equal(put(client, 2000), ETIMEDOUT);
	assert_int_equal(ms_since(begin_ns) / 100, 32);
	assert_false(dmonitor_unreachable(client->session));
}

static void a_timeout_includes_the_upload(void **state)
{
	(void)state;
	load = (struct load){ BOUNDED_BUFFER_BATCH_MAX, 4 };
	finish(start(&world.fast, put_items));
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.slow, put_into_a_full_queue));
}

static void stall_briefly(struct virtual_link *link)
{
	link->path->busy_until_ns[UP] += (DMONITOR_STALL_MS - 100) * MS;
}

static void a_timed_call_outlasts_a_stall_of_its_transfer(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	strike_early(UP, stall_briefly);
	finish_with_long_lease(start(&world.slow, put_items));
	assert_null(world.fault);
	assert_crossed_once(UP, MEDIUM);
}

static void stall_for_long(struct virtual_link *link)
{
	link->path->busy_until_ns[UP] += 2 * DMONITOR_STALL_MS * MS;
}

static int64_t progress_ns(const struct client *client)
{
	return client->session->progress_ns;
}

static void put_until_it_stalls(struct client *client)
{
	assert_int_equal(put(client, 0), ECONNABORTED);
	assert_int_equal(ms_since(progress_ns(client)), DMONITOR_STALL_MS);
}

static void a_timed_call_ends_after_a_long_stall(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	strike_early(UP, stall_for_long);
	finish_with_long_lease(start(&world.slow, put_until_it_stalls));
}

/* Upload and download with calls that return EINPROGRESS after SLICE_MS and are then repeated. The
 * exception is the second call of put(): the put's timeout expires 50 ms into it and restarts the
 * SLICE_MS timer, so that call takes 150 ms. */
static void transfer_in_slices(struct client *client)
{
	enum { SLICE_MS = 100, TIMEOUT_MS = 150, WIRE_MS = MEDIUM * 1000 / MBIT };

	dmonitor_suspend_after(client->session, SLICE_MS);
	for (enum virtual_direction direction = UP; direction <= DOWN; direction++) {
		int64_t slices = 0, begin_ns = virtual_now_ns();
		int result;

		world.slow.sent_bytes[direction] = 0;
		while ((result = direction == UP ? put(client, TIMEOUT_MS) : get(client, 0)) ==
		       EINPROGRESS) {
			slices++;
			assert_int_equal(ms_since(begin_ns),
			                 direction == UP && slices == 2 ? TIMEOUT_MS : SLICE_MS);
			begin_ns = virtual_now_ns();
		}
		assert_int_equal(result, 0);
		assert_in_range(slices, WIRE_MS / SLICE_MS - 1, WIRE_MS / SLICE_MS);
		assert_crossed_once(direction, MEDIUM);
	}
}

static void a_slice_ends_during_a_transfer(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.slow, transfer_in_slices));
}

static void hold_for_two_seconds(struct client *client)
{
	sleep_ms(10);
	assert_int_equal(dmonitor_enter(client->monitor), 0);
	sleep_ms(2000);
	assert_int_equal(dmonitor_exit(client->monitor), 0);
}

static int wait_a_second(struct client *client)
{
	return dmonitor_wait_or_leave(client->monitor, "c", 1000, false);
}

static void wait_while_another_holds(struct client *client)
{
	assert_int_equal(dmonitor_enter(client->monitor), 0);
	dmonitor_suspend_after(client->session, 20);
	assert_int_equal(wait_a_second(client), EINPROGRESS);
	sleep_ms(1300); /* until the timeout and the extra time allowed for a reply have passed */
	assert_int_equal(wait_a_second(client), EINPROGRESS);
	assert_int_equal(wait_a_second(client), EINPROGRESS);
	sleep_ms(1000);
	assert_int_equal(wait_a_second(client), ECANCELED);
}

static void an_overdue_wait_can_be_suspended(void **state)
{
	struct client *owner = start(&world.fast, hold_for_two_seconds);

	(void)state;
	finish(start(&world.fast, wait_while_another_holds));
	finish(owner);
}

/* ----- Broken connections ----- */

static void reset(struct virtual_link *link)
{
	virtual_link_cut(link, DMONITOR_CLOSE_UNCLEAR);
}

static void transfer_across_resets(struct client *client)
{
	strike_early(UP, reset);
	put_items(client);
	assert_crossed_once(UP, EARLY_BYTES + MEDIUM);
	world.slow.sent_bytes[DOWN] = 0;
	strike_early(DOWN, reset);
	get_items(client);
	assert_crossed_once(DOWN, EARLY_BYTES + MEDIUM);
}

static void a_transfer_starts_again_after_a_reconnect(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.slow, transfer_across_resets));
	assert_int_equal(world.connections, 3);
}

static void transfer_without_last_parts(struct client *client)
{
	world.loses_once = "LAST ";
	assert_int_equal(put(client, -1), 0);
	world.loses_once = "LAST ";
	assert_int_equal(get(client, -1), 0);
	assert_int_equal(get(client, 0), ETIMEDOUT);
}

/* If the last part of a message is lost, no later part reveals the gap. The next heartbeat must
 * reveal it, and cause a reconnect. */
static void a_lost_last_part_is_noticed(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.slow, transfer_without_last_parts));
	assert_int_equal(world.connections, 3);
}

static void exit_after_a_reset(struct client *client)
{
	assert_int_equal(dmonitor_enter(client->monitor), 0);
	assert_int_equal(dmonitor_set(client->monitor, variable_name(0), data, load.size_bytes), 0);
	reset(client->process.links);
	assert_int_equal(dmonitor_exit(client->monitor), 0);
	assert_true(client->process.links->base.parts.sender.sent > load.size_bytes);
}

/* The transfer takes longer than the reconnect grace period and the reply timeout. */
static void a_polling_session_uses_parts_after_a_reconnect(void **state)
{
	(void)state;
	load = (struct load){ 1, 2 * MEDIUM };
	finish_polling(start(&world.slow, exit_after_a_reset));
	assert_int_equal(world.connections, 2);
	finish(start(&world.fast, read_variables));
}

static void reset_again_and_again(struct virtual_link *link)
{
	reset(link);
	strike_early(UP, reset_again_and_again);
}

/* Put an item while the network cuts off every upload partway. Each retry makes some progress, and
 * progress extends the call's deadline. Only the first four attempts may extend it, or the call
 * would never return. */
static void put_in_vain(struct client *client)
{
	const int64_t begin_ns = virtual_now_ns(),
	              attempt_ns = EARLY_BYTES * DMONITOR_NS_PER_S / MBIT;

	assert_int_equal(put(client, 0), ECONNABORTED);
	assert_int_equal(ms_since(progress_ns(client)), DMONITOR_STALL_MS);
	assert_int_equal((progress_ns(client) - begin_ns + attempt_ns / 2) / attempt_ns, 4);
	world.fault = NULL;
}

static void a_timed_call_ends_if_every_transfer_breaks(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	strike_early(UP, reset_again_and_again);
	finish(start(&world.slow, put_in_vain));
}

/* ----- Stopped peers ----- */

/* Assert that the last bytes arrived, at ${last_ns}, soon after the fault: at most one flow-control
 * window may have been in transit. */
static void assert_little_in_transit(enum virtual_direction direction, int64_t last_ns)
{
	enum { WINDOW_BYTES = 16 << 10 };

	assert_in_range(last_ns - world.fault_ns, 0, WINDOW_BYTES * DMONITOR_NS_PER_S / MBIT);
	assert_in_range(world.slow.sent_bytes[direction], EARLY_BYTES, EARLY_BYTES + WINDOW_BYTES);
}

static void stop_server(struct virtual_link *link)
{
	(void)link;
	virtual_server_stall(virtual_now_ns() + LONG_LEASE_MS * MS);
}

static void get_from_a_stopping_server(struct client *client)
{
	assert_int_equal(get(client, -1), ECONNABORTED);
	assert_little_in_transit(DOWN, progress_ns(client));
	assert_in_range(ms_since(progress_ns(client)), LEASE_MS * 9 / 10, LEASE_MS);
}

static void a_stopped_server_is_noticed_before_the_transfer_would_end(void **state)
{
	(void)state;
	load = (struct load){ 1, MIB };
	finish(start(&world.fast, put_items));
	strike_early(DOWN, stop_server);
	finish(start(&world.slow, get_from_a_stopping_server));
}

static void stop_client(struct virtual_link *link)
{
	link->client->stopped_until_ns = virtual_now_ns() + LONG_LEASE_MS * MS;
}

/* Get the monitor when the lease of the client on the slow path expires. */
static void inherit(struct client *client)
{
	sleep_ms(100);
	assert_int_equal(dmonitor_enter(client->monitor), 0);
	assert_true(dmonitor_abandoned(client->monitor));
	assert_int_equal(ms_since(world.received_ns), LEASE_MS);
}

static void write_until_stopped(struct client *client)
{
	assert_int_equal(dmonitor_enter(client->monitor), 0);
	assert_int_equal(dmonitor_set(client->monitor, "v", data, MIB - 1), 0);
	assert_int_equal(dmonitor_exit(client->monitor), ESTALE);
}

static void a_stopped_client_is_noticed_before_the_transfer_would_end(void **state)
{
	struct client *stopped = start(&world.slow, write_until_stopped);

	(void)state;
	strike_early(UP, stop_client);
	finish(start(&world.fast, inherit));
	assert_little_in_transit(UP, world.received_ns);
	finish(stopped);
}

/* ----- Progress and the lease ----- */

static void write_without_heartbeats(struct client *client)
{
	dmonitor *other = enter_other(client);

	world.loses_heartbeats = true;
	write_variables(client);
	sleep_ms(LEASE_MS);
	assert_int_equal(dmonitor_remaining_ms(other), 0);
	assert_int_equal(dmonitor_token(other), 0);
	sleep_ms(LEASE_MS);
	world.loses_heartbeats = false;
	assert_int_equal(dmonitor_check(other), 0);
	assert_int_not_equal(dmonitor_token(other), 0);
}

static void progress_keeps_the_session_but_confirms_nothing(void **state)
{
	(void)state;
	load = (struct load){ 1, 2 * MEDIUM };
	finish_asynchronous(start(&world.slow, write_without_heartbeats));
	assert_int_equal(world.connections, 1);
	finish(start(&world.fast, read_variables));
}

static void enter_without_heartbeats(struct client *client)
{
	world.loses_heartbeats = true;
	assert_int_equal(dmonitor_enter(client->monitor), ESTALE);
	assert_crossed_once(DOWN, MEDIUM);
}

static void a_grant_that_outlasts_the_lease_is_not_reported(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	finish(start(&world.fast, write_variables));
	finish(start(&world.slow, enter_without_heartbeats));
}

/* Send parts with data, which must renew the lease, and then empty parts, which must not. Holding
 * the session's mutex keeps the library from sending heartbeats or reading replies. */
static void send_parts_by_hand(struct client *client)
{
	enum { PERIOD_MS = 50, PARTS = 3 * LEASE_MS / 2 / PERIOD_MS, PART_BYTES = 100 };
	struct dmonitor_link *link = &client->process.links->base;
	int64_t last_bytes_ns = 0;
	char text[32];

	assert_int_equal(dmonitor_enter(client->monitor), 0);
	pthread_mutex_lock(&client->session->lock);
	for (int i = 0; i < 2 * PARTS; i++) {
		const struct dmonitor_variable body = { .bytes = data,
			                                .size_bytes = i < PARTS ? PART_BYTES : 0 };

		snprintf(text, sizeof(text), "PART %d", MIN(i, PARTS) * PART_BYTES);
		assert_int_equal(link->way->send(link, text, &body), 0);
		if (i < PARTS)
			last_bytes_ns = world.slow.busy_until_ns[UP] + world.delay_ns;
		sleep_ms(PERIOD_MS);
	}
	assert_int_equal(world.received_ns, last_bytes_ns);
	assert_true(fiber_ended(world.clients[0].process.fiber));
	pthread_mutex_unlock(&client->session->lock);
}

static void only_arriving_bytes_renew_the_lease(void **state)
{
	(void)state;
	start(&world.fast, inherit);
	finish(start(&world.slow, send_parts_by_hand));
}

/* ----- A collapse of the bandwidth ----- */

/* Transfer data over a fast link. Once both ends have measured the high rate, they stop splitting
 * long messages into parts. */
static void speed_up(struct client *client)
{
	world.slow.bytes_per_second = FAST_BYTES_PER_S;
	for (int i = 0; i < 30; i++) {
		put_items(client);
		get_items(client);
	}
}

static void transfer_across_collapses(struct client *client)
{
	const struct dmonitor_parts *parts = &client->process.links->base.parts;

	for (enum virtual_direction direction = UP; direction <= DOWN; direction++) {
		speed_up(client);
		if (direction == DOWN)
			put_items(client);
		const uint64_t bytes_in_parts = parts->sender.sent + parts->receiver.received;

		world.slow.bytes_per_second = MBIT;
		world.slow.sent_bytes[direction] = 0;
		assert_int_equal(direction == UP ? put(client, 0) : get(client, 0), 0);
		assert_int_equal(parts->sender.sent + parts->receiver.received, bytes_in_parts);
		assert_crossed_once(direction, MEDIUM);
		if (direction == UP)
			get_items(client);
	}
}

static void a_whole_message_survives_a_collapse_of_the_bandwidth(void **state)
{
	(void)state;
	load = (struct load){ 1, MEDIUM };
	world.delay_ns = MS / 100;
	finish(start(&world.slow, transfer_across_collapses));
	assert_int_equal(world.connections, 1);
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(the_largest_item_crosses_once),
		CASE(the_largest_batch_crosses_once),
		CASE(the_largest_variable_crosses_once),
		CASE(the_most_variables_cross_once),
		CASE(a_polling_session_waits_for_transfers),
		CASE(sessions_share_a_link),
		CASE(an_asynchronous_exit_continues_in_the_background),
		CASE(a_disconnect_waits_for_an_exit),
		CASE(the_lease_is_confirmed_during_a_download),
		CASE(a_try_allows_for_a_long_round_trip),
		CASE(a_timeout_includes_the_upload),
		CASE(a_timed_call_outlasts_a_stall_of_its_transfer),
		CASE(a_timed_call_ends_after_a_long_stall),
		CASE(a_slice_ends_during_a_transfer),
		CASE(an_overdue_wait_can_be_suspended),
		CASE(a_transfer_starts_again_after_a_reconnect),
		CASE(a_lost_last_part_is_noticed),
		CASE(a_polling_session_uses_parts_after_a_reconnect),
		CASE(a_timed_call_ends_if_every_transfer_breaks),
		CASE(a_stopped_server_is_noticed_before_the_transfer_would_end),
		CASE(a_stopped_client_is_noticed_before_the_transfer_would_end),
		CASE(progress_keeps_the_session_but_confirms_nothing),
		CASE(a_grant_that_outlasts_the_lease_is_not_reported),
		CASE(only_arriving_bytes_renew_the_lease),
		CASE(a_whole_message_survives_a_collapse_of_the_bandwidth),
	};
	uint32_t random = 1;

	for (size_t i = 0; i < sizeof(data); i++) {
		random = random * 1664525 + 1013904223;
		data[i] = (unsigned char)(random >> 24);
	}
	return cmocka_run_group_tests_name("transfers", tests, NULL, NULL);
}
