/*
 * test_storm.c: thousands of random schedules of clients that enter, wait, signal, cancel, repeat,
 * use queues, die and come back, on one core; the invariants are checked after every step, and the
 * reference must expect what the core says. A failure prints its seed; `test_storm SEED [COUNT]`
 * plays that one again, and those after it; `make check-long` has 10000.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <cmocka.h>
#include <uthash.h>

#include "monitor/core/core_kept.h"
#include "monitor/reference/reference.h"
#include "monitor/wire/wire_actions.h"

enum { VARIABLES = 4, VALUE_BYTES = 24, HANDLES = 3 };
enum { CLIENTS = 10, POLLING = 4, MONITORS = 3, CONDITIONS = 2, STEPS = 600, SEEDS = 850 };

static uint64_t first_seed = 1;
static uint64_t seeds = SEEDS;

static const char *const monitor_names[MONITORS] = { "m0", "m1", "m2" };
static const char *const condition_names[CONDITIONS] = { "c0", "c1" };

static const char *const variable_names[VARIABLES] = { "v0", "v1", "v2", "a-longer-name" };

struct storm_client {
	char id[8];
	bool polls;
	dmonitor_peer peer; /* 0: not connected */
	char secret[DMONITOR_SECRET_BYTES + 1];
	int64_t seq;
	bool pending;                 /* a push request is unanswered */
	bool inside[MONITORS];        /* by what it was told */
	struct dmonitor_request last; /* for repeating */
	const char *last_signals[2];
	struct dmonitor_variable last_changes[VARIABLES];
	char last_values[VARIABLES][VALUE_BYTES];
	uint64_t token;              /* of its last grant whose values it heard */
	uint64_t granted[MONITORS];  /* of the last one that it heard at all */
	uint64_t handles[HANDLES];   /* 0: not open */
	int slot;                    /* the index of the handle that it used last */
	uint64_t delivered[HANDLES]; /* the first token of the last delivery */
};

struct storm {
	char position[48]; /* of the delayed item that was listed last */
	const char *positions[1];
	uint64_t random;
	uint64_t seed;
	int64_t now_ns;
	struct dmonitor_core *core;
	struct dmonitor_reference *reference;
	struct dmonitor_outbox outbox;
	struct storm_client clients[CLIENTS];
	dmonitor_peer last_peer;
	uint64_t seizures;
	uint64_t last_token;
	uint64_t digest;
	int owner[MONITORS]; /* by what clients were told; -1: nobody, or unknown */
	bool ends_holds;     /* of who is inside for long */
	bool uses_queues;
	struct dmonitor_kept_row *kept, *folded; /* by all commits; by the folds alone */
};

static uint64_t draw(struct storm *storm, uint64_t below)
{
	storm->random ^= storm->random << 13;
	storm->random ^= storm->random >> 7;
	storm->random ^= storm->random << 17;
	return storm->random % below;
}

#define MUST(storm, holds)                                                                         \
	do {                                                                                       \
		if (!(holds))                                                                      \
			fail_msg("seed %llu: %s", (unsigned long long)(storm)->seed, #holds);      \
	} while (0)

static struct storm_client *client_at(struct storm *storm, dmonitor_peer peer)
{
	for (int i = 0; i < CLIENTS; i++)
		if (storm->clients[i].peer == peer)
			return &storm->clients[i];
	return NULL;
}

static int monitor_index(const char *name)
{
	return name[1] - '0';
}

/* A grant: tokens rise, and nobody else is inside, unless the server has told that it died. */
static void note_grant(struct storm *storm, struct storm_client *client,
                       const struct dmonitor_reply *reply)
{
	const int monitor = monitor_index(reply->monitor_name);

	if (reply->token <= storm->last_token)
		return; /* an old answer, asked for again */
	storm->last_token = reply->token;
	client->granted[monitor] = reply->token;
	if (reply->carried != DMONITOR_CARRIED_NONE)
		client->token = reply->token;
	MUST(storm, storm->owner[monitor] == -1 || reply->abandoned);
	storm->owner[monitor] = (int)(client - storm->clients);
	client->inside[monitor] = true;
}

static void note_release(struct storm *storm, struct storm_client *client, int monitor)
{
	if (storm->owner[monitor] == (int)(client - storm->clients))
		storm->owner[monitor] = -1;
	client->inside[monitor] = false;
}

static void note_end(struct storm *storm, struct storm_client *client)
{
	for (int monitor = 0; monitor < MONITORS; monitor++)
		note_release(storm, client, monitor);
	client->pending = false;
}

/* A seizure is the only way in which a live client loses a monitor without asking. */
static void note_seizure(struct storm *storm)
{
	const uint64_t seizures = dmonitor_reference_counts(storm->reference)->seizures;
	size_t count;
	const struct dmonitor_effect *effects =
	    dmonitor_reference_effects(storm->reference, &count);

	if (seizures == storm->seizures)
		return;
	storm->seizures = seizures;
	storm->owner[monitor_index(effects->monitor)] = -1;
}

static void note_replies(struct storm *storm)
{
	note_seizure(storm);
	for (size_t i = 0; i < storm->outbox.count; i++) {
		const struct dmonitor_reply *reply = &storm->outbox.deliveries[i].reply;
		struct storm_client *client = client_at(storm, storm->outbox.deliveries[i].to);

		if (client == NULL)
			continue;
		if (reply->status == DMONITOR_STATUS_WELCOME) {
			strcpy(client->secret, reply->session);
			client->seq = reply->last_seq;
		}
		if (reply->queue.handle != 0 || reply->code == DMONITOR_CODE_NOT_OPEN ||
		    (reply->code == DMONITOR_CODE_DISCARDED && draw(storm, 2) == 0))
			client->handles[client->slot] = reply->queue.handle;
		if (reply->queue.run_count > 0 && reply->queue.runs->due != 0)
			sprintf(storm->position, "%llu:%llu",
			        (unsigned long long)reply->queue.runs->due,
			        (unsigned long long)reply->queue.runs->id);
		else if (reply->status == DMONITOR_STATUS_DELIVERED)
			client->delivered[client->slot] = reply->token;
		if (reply->code == DMONITOR_CODE_BUSY) {
			/* The number was not used; what was pending still is. */
			client->seq = reply->seq - 1;
			client->last.seq = 0;
		} else if (reply->seq != 0 && reply->seq == client->seq) {
			client->pending = false;
		}
		if (reply->code == DMONITOR_CODE_SESSION_LOST)
			note_end(storm, client);
		if (reply->code == DMONITOR_CODE_SESSION_LOST && storm->uses_queues)
			client->secret[0] = '\0';
		if (reply->token != 0 && (reply->status == DMONITOR_STATUS_GRANTED ||
		                          reply->status == DMONITOR_STATUS_GRANTED_AFTER_WAIT))
			note_grant(storm, client, reply);
	}
}

/* ----- What is kept over a restart ----- */

/* An item's first row is written once, and a ready_ns in its second row replaces its fields. */
static bool is_same_row(const struct dmonitor_kept_row *kept, const struct dmonitor_kept_row *a,
                        const struct dmonitor_kept_row *b)
{
	const char *from_a = a->value, *from_b = b->value;
	const struct dmonitor_kept_row *second;
	char key[256];

	snprintf(key, sizeof(key), "%s\tdelivery", a->key);
	HASH_FIND_STR(kept, key, second);
	if (second != NULL && second->value != NULL &&
	    memmem(second->value, second->value_bytes, "ready_ns=", 9) != NULL) {
		from_a = memchr(from_a, '\n', a->value_bytes);
		from_b = memchr(from_b, '\n', b->value_bytes);
	}
	const size_t size_bytes = a->value_bytes - (size_t)(from_a - (const char *)a->value);

	return size_bytes == b->value_bytes - (size_t)(from_b - (const char *)b->value) &&
	       memcmp(from_a, from_b, size_bytes) == 0;
}

/* All rows of ${core}, which are those that ${kept} has. */
static void check_rows(struct storm *storm, struct dmonitor_core *core,
                       const struct dmonitor_kept_row *kept)
{
	struct dmonitor_kept_row *all = NULL;
	unsigned count = 0;

	dmonitor_core_change_all(core);
	MUST(storm, dmonitor_core_changes(core, dmonitor_kept_take, &all) == 0);
	dmonitor_core_written(core);
	for (const struct dmonitor_kept_row *row = kept; row != NULL; row = row->hh.next) {
		struct dmonitor_kept_row *found;

		if (row->value == NULL)
			continue;
		count++;
		HASH_FIND_STR(all, row->key, found);
		if (strcmp(row->key, "core") != 0 &&
		    (found == NULL || !is_same_row(kept, row, found)))
			fail_msg("seed %llu: the row of %s is %.*s, and should be %.*s",
			         (unsigned long long)storm->seed, row->key, (int)row->value_bytes,
			         (const char *)row->value,
			         found == NULL ? 4 : (int)found->value_bytes,
			         found == NULL ? "gone" : (const char *)found->value);
	}
	MUST(storm, HASH_COUNT(all) == count || kept == NULL);
	dmonitor_kept_forget(&all);
}

static void fold(struct storm *storm)
{
	dmonitor_core_unlog(storm->core);
	MUST(storm, dmonitor_core_changes(storm->core, dmonitor_kept_take, &storm->folded) == 0);
	dmonitor_core_written(storm->core);
}

/* Write what has changed, if not everything each time. */
static void write_rows(struct storm *storm)
{
	if (draw(storm, 4) == 0 || !dmonitor_core_changed(storm->core))
		return;
	MUST(storm, dmonitor_core_changes(storm->core, dmonitor_kept_take, &storm->kept) == 0);
	if (draw(storm, 20) != 0) {
		dmonitor_core_logged(storm->core);
		return;
	}
	fold(storm);
	check_rows(storm, storm->core, storm->kept);
	check_rows(storm, storm->core, storm->folded);
}

static void step(struct storm *storm, struct dmonitor_event *event)
{
	const char *fault;

	event->now_ns = storm->now_ns;
	MUST(storm, dmonitor_reference_expect(storm->reference, event) == 0);
	MUST(storm, dmonitor_core_step(storm->core, event, &storm->outbox) == 0);
	fault = dmonitor_core_check(storm->core);
	if (fault == NULL)
		fault = dmonitor_reference_compare(storm->reference, &storm->outbox);
	if (fault != NULL)
		fail_msg("seed %llu: %s", (unsigned long long)storm->seed, fault);
	note_replies(storm);
	write_rows(storm);
}

/* Another server goes on, by what is written. */
static void restart(struct storm *storm, const struct dmonitor_core_options *options)
{
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START,
		                        .server = "storm",
		                        .token =
		                            dmonitor_core_token(storm->core) + draw(storm, 1000),
		                        .grace_ms = (int64_t)draw(storm, 100),
		                        .old = draw(storm, 8) == 0,
		                        .whole_leases = draw(storm, 4) == 0 };

	start.stale = start.old && start.grace_ms % 3 != 0;
	if (storm->uses_queues)
		start.downtime_ns = (int64_t)draw(storm, 3) * 20000000;
	MUST(storm, dmonitor_core_changes(storm->core, dmonitor_kept_take, &storm->kept) == 0);
	fold(storm);
	dmonitor_core_free(&storm->core);
	storm->core = dmonitor_core_new(options);
	dmonitor_core_keep(storm->core);
	MUST(storm, dmonitor_kept_read(&storm->kept, storm->core) == 0);
	storm->now_ns = 1 + (int64_t)draw(storm, 1000000000);
	for (int i = 0; i < CLIENTS; i++) {
		storm->clients[i].peer = 0;
		note_end(storm, &storm->clients[i]);
	}
	step(storm, &start);
}

static void send_request(struct storm *storm, struct storm_client *client,
                         struct dmonitor_request request)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_MESSAGE,
		                        .peer = client->peer,
		                        .request = &request };

	event.direct = request.address != NULL && draw(storm, 2) == 0;
	event.fingerprint = draw(storm, 30) == 0 ? draw(storm, 4) : 1;
	event.principal = event.fingerprint == 3 ? 1 : event.fingerprint; /* 3 collides with 1 */
	for (size_t i = 0; i < sizeof(event.random); i++)
		event.random[i] = (uint8_t)draw(storm, 256);
	step(storm, &event);
}

static void hello(struct storm *storm, struct storm_client *client, bool resume)
{
	client->peer = ++storm->last_peer;
	send_request(storm, client,
	             (struct dmonitor_request){ .action = DMONITOR_ACTION_HELLO,
	                                        .process_id = client->id,
	                                        .protocol = DMONITOR_PROTOCOL,
	                                        .lease_ms = 300,
	                                        .receipts = client->peer % 3 != 0,
	                                        .address = draw(storm, 4) != 0 ? "a" : NULL,
	                                        .session = resume ? client->secret : NULL,
	                                        .timeout_ms = -1 });
}

static void connect_client(struct storm *storm, struct storm_client *client)
{
	if (client->polls)
		client->peer = ++storm->last_peer;
	else
		hello(storm, client,
		      (storm->uses_queues || draw(storm, 2) == 0) && client->secret[0] != '\0');
}

static void disconnect_client(struct storm *storm, struct storm_client *client)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_CLOSED,
		                        .peer = client->peer,
		                        .cause = (enum dmonitor_close)draw(storm, 3) };

	client->peer = 0;
	/* It may come back in time or not; until it is heard of again, nothing is known of it. */
	note_end(storm, client);
	step(storm, &event);
}

static enum dmonitor_action draw_action(struct storm *storm, const struct storm_client *client,
                                        int monitor)
{
	static const enum dmonitor_action inside[] = {
		DMONITOR_ACTION_EXIT,   DMONITOR_ACTION_EXIT,      DMONITOR_ACTION_WAIT,
		DMONITOR_ACTION_SIGNAL, DMONITOR_ACTION_BROADCAST, DMONITOR_ACTION_WRITE
	};
	static const enum dmonitor_action polling[] = { DMONITOR_ACTION_CHECK_GRANT,
		                                        DMONITOR_ACTION_CHECK_AWAKENED };

	if (draw(storm, 20) == 0)
		return (enum dmonitor_action)(1 + draw(storm, 5)); /* out of place */
	if (client->inside[monitor])
		return inside[draw(storm, 6)];
	if (client->polls && draw(storm, 2) == 0)
		return polling[draw(storm, 2)];
	return DMONITOR_ACTION_ENTER;
}

/* Let ${request} set some variables and unset others, in any order. */
static void write_variables(struct storm *storm, struct storm_client *client,
                            struct dmonitor_request *request)
{
	const uint64_t first = draw(storm, VARIABLES), count = draw(storm, VARIABLES + 1);

	for (uint64_t i = 0; i < count; i++) {
		struct dmonitor_variable *change = &client->last_changes[i];

		*change = (struct dmonitor_variable){
			.name = variable_names[(first + i) % VARIABLES],
			.bytes = client->last_values[i],
			.size_bytes = draw(storm, VALUE_BYTES + 1),
			.unset = draw(storm, 3) == 0,
			.next = i + 1 < count ? change + 1 : NULL,
		};
		memset(client->last_values[i], (int)draw(storm, 256), VALUE_BYTES);
		if (change->unset) {
			change->bytes = NULL;
			change->size_bytes = 0;
		}
		request->changes = client->last_changes;
	}
}

static void ask(struct storm *storm, struct storm_client *client)
{
	const int monitor = (int)draw(storm, MONITORS);
	struct dmonitor_request request = { .action = draw_action(storm, client, monitor),
		                            .monitor_name = monitor_names[monitor],
		                            .timeout_ms = -1,
		                            .digest = ++storm->digest };
	const bool releases =
	    request.action == DMONITOR_ACTION_EXIT || request.action == DMONITOR_ACTION_WAIT;

	if (request.action != DMONITOR_ACTION_ENTER && request.action != DMONITOR_ACTION_EXIT &&
	    request.action != DMONITOR_ACTION_WRITE &&
	    request.action != DMONITOR_ACTION_CHECK_GRANT)
		request.condition_name = condition_names[draw(storm, CONDITIONS)];
	if (!releases && request.action != DMONITOR_ACTION_ENTER) {
		request.timeout_ms = -1;
	} else if (draw(storm, 3) == 0) {
		request.timeout_ms = draw(storm, 3) == 0 ? 0 : (int64_t)draw(storm, 60);
	}
	request.lend =
	    (request.action == DMONITOR_ACTION_ENTER || request.action == DMONITOR_ACTION_WAIT) &&
	    draw(storm, 2) == 0;
	request.fenced =
	    (releases || request.action == DMONITOR_ACTION_ENTER) && draw(storm, 2) == 0;
	request.again = request.action == DMONITOR_ACTION_WAIT && draw(storm, 3) == 0;
	if (releases && draw(storm, 2) == 0) {
		client->last_signals[0] = condition_names[draw(storm, CONDITIONS)];
		request.signal.names = client->last_signals;
		request.signal.count = 1;
		if (draw(storm, 4) == 0) {
			request.broadcast = request.signal;
			request.signal.count = 0;
			request.in_turn = draw(storm, 4) != 0;
		}
	}
	if (releases || request.action == DMONITOR_ACTION_WRITE)
		write_variables(storm, client, &request);
	request.leave = request.action == DMONITOR_ACTION_EXIT && draw(storm, 2) == 0;
	if (request.action != DMONITOR_ACTION_EXIT && draw(storm, 4) != 0) {
		const uint64_t since[] = { 0, client->token, draw(storm, storm->last_token + 3) };

		request.wants_variables = true;
		request.variables_since = since[draw(storm, 3)];
	}
	if (client->polls) {
		request.process_id = client->id;
	} else {
		request.session = client->secret;
		request.seq = ++client->seq;
		request.unanswered = request.action == DMONITOR_ACTION_EXIT && draw(storm, 2) == 0;
		request.abandoned = request.unanswered && draw(storm, 2) == 0;
		client->pending = !request.unanswered;
		client->last = request;
	}
	/* Accepted or not, who leaves does not claim to be inside; the core's own check knows. */
	if (releases)
		note_release(storm, client, monitor);
	send_request(storm, client, request);
}

static enum dmonitor_action draw_queue_action(struct storm *storm,
                                              const struct storm_client *client)
{
	static const enum dmonitor_action rare[] = {
		DMONITOR_ACTION_UNDO,    DMONITOR_ACTION_UNDO,   DMONITOR_ACTION_JOIN,
		DMONITOR_ACTION_RETRY,   DMONITOR_ACTION_LENGTH, DMONITOR_ACTION_CLOSE,
		DMONITOR_ACTION_QUEUES,  DMONITOR_ACTION_STATUS, DMONITOR_ACTION_CONFIGURE,
		DMONITOR_ACTION_DELAYED, DMONITOR_ACTION_DELAYED
	};
	const uint64_t what = draw(storm, 100);

	if (client->handles[client->slot] == 0)
		return DMONITOR_ACTION_OPEN;
	if (what < 18 || (client->pending && what < 90))
		return what % 3 == 0 ? DMONITOR_ACTION_ACK : DMONITOR_ACTION_RELEASE;
	if (what < 70)
		return what < 40 ? DMONITOR_ACTION_PUT : DMONITOR_ACTION_TAKE;
	return what == 70 ? DMONITOR_ACTION_DISCARD : rare[draw(storm, 11)];
}

/* ${value} once in ${times}, and otherwise 0. */
static int64_t sometimes(struct storm *storm, uint64_t times, uint64_t value)
{
	return draw(storm, times) == 0 ? (int64_t)value : 0;
}

/* Absent, an explicit 0, or a multiple of ${unit}. Every third schedule has only the first two. */
static int64_t draw_amount(struct storm *storm, uint64_t times, int64_t unit)
{
	const int64_t amount = storm->seed % 3 == 0 ? 0 : unit * (int64_t)draw(storm, 4);

	return draw(storm, times) != 0 ? 0 : amount == 0 ? DMONITOR_ZERO : amount;
}

/* The fields of all queue actions. Queues have the names of monitors. */
static struct dmonitor_queue_request draw_queue_fields(struct storm *storm,
                                                       const struct storm_client *client)
{
	struct dmonitor_queue_request queue = { .handle = client->handles[client->slot] };

	queue.name = monitor_names[client->slot / 2 + sometimes(storm, 40, 1)];
	queue.settings.capacity = sometimes(storm, 2, 1 + storm->seed % 3 + (draw(storm, 20) == 0));
	queue.settings.item_max_bytes = sometimes(storm, 8, VALUE_BYTES - draw(storm, 2));
	queue.settings.max_deliveries = sometimes(storm, 4, 1 + draw(storm, 3));
	queue.settings.max_bytes = draw_amount(storm, 8, 500);
	queue.settings.retry_delay_ms = draw_amount(storm, 4, 10);
	queue.settings.max_retry_delay_ms = draw_amount(storm, 8, 15);
	queue.delay_ms = draw_amount(storm, 3, 20);
	queue.count = 1 + (int64_t)draw(storm, VARIABLES);
	queue.max_bytes = (int64_t)draw(storm, 6 * VALUE_BYTES);
	queue.reserve = draw(storm, 3) != 0;
	queue.failed = draw(storm, 6) == 0;
	queue.ack_token = (uint64_t)sometimes(storm, 3, client->delivered[client->slot]);
	queue.ack_count = 1 + (int64_t)draw(storm, VARIABLES);
	queue.first_id = (uint64_t)sometimes(storm, 4, queue.handle + draw(storm, 20));
	queue.last_id = (uint64_t)sometimes(storm, 4, queue.handle + draw(storm, 20));
	return queue;
}

static void draw_items(struct storm *storm, struct storm_client *client,
                       struct dmonitor_request *request)
{
	for (int64_t i = 0; i < request->queue.count; i++) {
		memset(client->last_values[i], (int)draw(storm, 256), VALUE_BYTES);
		client->last_changes[i] =
		    (struct dmonitor_variable){ .bytes = client->last_values[i],
			                        .size_bytes = draw(storm, VALUE_BYTES + 1),
			                        .next = request->changes };
		request->changes = &client->last_changes[i];
	}
}

static void draw_position(struct storm *storm, struct dmonitor_request *request)
{
	storm->positions[0] = storm->position;
	request->positions.names = storm->positions;
	request->positions.count = storm->position[0] != '\0' && draw(storm, 2) == 0;
	request->queue.remove = draw(storm, 3) == 0;
	request->queue.due = draw(storm, 2) * dmonitor_position_of(storm->position).due;
}

static void use_queue(struct storm *storm, struct storm_client *client)
{
	struct dmonitor_request request = { .timeout_ms = -1, .digest = ++storm->digest };

	if (!client->pending && draw(storm, 5) == 0)
		client->slot = (int)draw(storm, HANDLES);
	request.action = draw_queue_action(storm, client);
	request.queue = draw_queue_fields(storm, client);
	request.token = client->delivered[client->slot] + (draw(storm, 4) == 0);
	request.unanswered = request.action == DMONITOR_ACTION_UNDO && draw(storm, 2) == 0;
	request.queue.fail = request.action == DMONITOR_ACTION_UNDO && draw(storm, 4) == 0;
	if (request.action == DMONITOR_ACTION_PUT)
		draw_items(storm, client, &request);
	if (dmonitor_action_has(request.action, ACTION_WAITS) && draw(storm, 4) != 0)
		request.timeout_ms = 10 * (int64_t)draw(storm, 4);
	if (dmonitor_action_has(request.action, ACTION_NEEDS_SESSION))
		request.session = client->secret;
	else if (request.action == DMONITOR_ACTION_DELAYED)
		draw_position(storm, &request);
	else if (request.action != DMONITOR_ACTION_CONFIGURE && draw(storm, 4) != 0)
		request.queue.name = NULL;
	if (dmonitor_action_is_sequenced(request.action)) {
		request.seq = ++client->seq;
		client->pending = !request.unanswered;
		client->last = request;
	}
	send_request(storm, client, request);
}

static void cancel(struct storm *storm, struct storm_client *client)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_CANCEL, .timeout_ms = -1 };

	if (client->polls) {
		request.process_id = client->id;
		request.monitor_name = monitor_names[draw(storm, MONITORS)];
	} else {
		request.session = client->secret;
		request.cancel_seq = client->seq;
	}
	send_request(storm, client, request);
}

static void beat(struct storm *storm, struct storm_client *client)
{
	if (!client->polls)
		send_request(storm, client,
		             (struct dmonitor_request){ .action = DMONITOR_ACTION_BEAT,
		                                        .pending = storm->now_ns / 1000000 % 3 != 0,
		                                        .session = client->secret,
		                                        .timeout_ms = -1 });
}

/* Report that a loan is in use, or seize some client's loan, whether or not the server has asked.
 */
static void say_using(struct storm *storm, struct storm_client *client)
{
	const int monitor = (int)draw(storm, MONITORS);
	const bool seizes = draw(storm, 2) == 0;
	uint64_t token = client->granted[monitor];

	for (int i = 0; seizes && i < CLIENTS; i++)
		token = MAX(token, storm->clients[i].granted[monitor]);
	if (!client->polls)
		send_request(storm, client,
		             (struct dmonitor_request){ .action = seizes ? DMONITOR_ACTION_SEIZE
		                                                         : DMONITOR_ACTION_USING,
		                                        .session = client->secret,
		                                        .monitor_name = monitor_names[monitor],
		                                        .token = token,
		                                        .timeout_ms = -1 });
}

/* An operator looks around, and sometimes ends somebody, or tries to. */
static void operate(struct storm *storm, struct storm_client *client)
{
	struct storm_client *evicted = &storm->clients[draw(storm, CLIENTS)];
	struct dmonitor_request request = { .action = DMONITOR_ACTION_LIST,
		                            .from = (int64_t)draw(storm, 3) * 16,
		                            .most = (int64_t)draw(storm, 3),
		                            .timeout_ms = -1 };

	if (draw(storm, 2) == 0) {
		request.action = DMONITOR_ACTION_EVICT;
		request.process_id = evicted->id;
		note_end(storm, evicted);
	}
	send_request(storm, client, request);
}

/* A client loses its permission to use a monitor. */
static void revoke_claim(struct storm *storm, struct storm_client *client)
{
	const int monitor = (int)draw(storm, MONITORS);
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_REVOKE,
		                        .process_id = client->id,
		                        .monitor_name = monitor_names[monitor],
		                        .release = draw(storm, 2) == 0 };

	if (draw(storm, 10) == 0) {
		event.monitor_name = NULL;
		note_end(storm, client);
	} else if (event.release) {
		note_release(storm, client, monitor);
	}
	step(storm, &event);
}

static void pass_time(struct storm *storm)
{
	struct dmonitor_event tick = { .kind = draw(storm, 50) == 0 ? DMONITOR_EVENT_STALLED
		                                                    : DMONITOR_EVENT_TICK };
	const int64_t before_ns = storm->now_ns;

	storm->now_ns += (int64_t)draw(storm, 40) * 1000000;
	/* Whose lease may end is no longer known to be inside. */
	for (int i = 0; i < CLIENTS; i++)
		if (!storm->clients[i].polls && storm->now_ns - before_ns > 0 &&
		    draw(storm, 4) != 0 && storm->clients[i].peer != 0)
			beat(storm, &storm->clients[i]);
	if (tick.kind == DMONITOR_EVENT_STALLED && draw(storm, 2) == 0)
		step(storm, &(struct dmonitor_event){ .kind = DMONITOR_EVENT_GRACE,
		                                      .of_holders = draw(storm, 2) == 0,
		                                      .grace_ms = (int64_t)draw(storm, 400) });
	/* No draw, so that known seeds keep their schedules. */
	if (storm->now_ns / 1000000 % 7 == 0)
		step(storm, &(struct dmonitor_event){
		                .kind = DMONITOR_EVENT_PROGRESS,
		                .peer = storm->clients[storm->now_ns / 7000000 % CLIENTS].peer });
	step(storm, &tick);
	/* Whose hold may have ended neither. */
	for (int i = 0; i < MONITORS && storm->ends_holds; i++)
		storm->owner[i] = -1;
}

static void act(struct storm *storm)
{
	struct storm_client *client = &storm->clients[draw(storm, CLIENTS)];
	const uint64_t what = draw(storm, 100);

	if (storm->uses_queues && !client->polls && client->peer != 0 &&
	    client->secret[0] == '\0' && what >= 50)
		disconnect_client(storm, client);
	else if (storm->uses_queues && !client->polls && client->peer != 0 &&
	         draw(storm, client->pending ? 8 : 4) < 3)
		use_queue(storm, client);
	else if (what < 15)
		pass_time(storm);
	else if (client->peer == 0 && storm->seed % 2 == 0 && what < 85)
		return; /* it stays disconnected for long enough to be overtaken */
	else if (what == 99)
		revoke_claim(storm, client);
	else if (client->peer == 0)
		connect_client(storm, client);
	else if (what < 18 || (what < 24 && client->pending && storm->seed % 2 == 0))
		disconnect_client(storm, client);
	else if (what < 22)
		cancel(storm, client);
	else if (what < 26 && client->last.seq != 0 && client->last.seq == client->seq)
		send_request(storm, client, client->last);
	else if (what < 32)
		say_using(storm, client);
	else if (what < 33)
		operate(storm, client);
	else if (!client->pending || draw(storm, 10) == 0)
		ask(storm, client);
}

/* Enter, unset all variables and exit; false: ENTER was refused. */
static bool visit(struct storm *storm, struct storm_client *client, int monitor)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_ENTER,
		                            .process_id = "last",
		                            .monitor_name = monitor_names[monitor],
		                            .timeout_ms = -1 };
	struct dmonitor_variable nothing[VARIABLES];
	bool granted;

	send_request(storm, client, request);
	granted = storm->outbox.deliveries[0].reply.status == DMONITOR_STATUS_GRANTED;
	request.action = DMONITOR_ACTION_EXIT;
	for (int i = 0; i < VARIABLES; i++)
		nothing[i] = (struct dmonitor_variable){ .name = variable_names[i],
			                                 .unset = true,
			                                 .next = i + 1 < VARIABLES ? &nothing[i + 1]
			                                                           : NULL };
	request.changes = nothing;
	if (granted) {
		note_release(storm, client, monitor);
		send_request(storm, client, request);
	}
	return granted;
}

/* Everybody goes; then there is nothing left but abandonments that somebody must hear of. */
static void heal(struct storm *storm)
{
	struct dmonitor_event tick = { .kind = DMONITOR_EVENT_TICK };
	struct storm_client *last = &storm->clients[0];
	struct dmonitor_request status = { .action = DMONITOR_ACTION_STATUS, .timeout_ms = -1 };

	for (int i = 0; i < CLIENTS; i++)
		if (storm->clients[i].peer != 0)
			disconnect_client(storm, &storm->clients[i]);
	/* Held requests and probations end, those that begin with them too. */
	for (int i = 0; i < 5; i++) {
		storm->now_ns += 5000000000;
		step(storm, &tick);
	}
	last->peer = ++storm->last_peer;
	/* Monitors that owe word of an abandonment count: they make room for the others. */
	for (int i = 0; i < MONITORS; i++)
		visit(storm, last, i);
	for (int i = 0; i < MONITORS; i++)
		MUST(storm, visit(storm, last, i));
	send_request(storm, last, status);
	MUST(storm, storm->outbox.deliveries[0].reply.report->monitors == 0);
	MUST(storm, storm->outbox.deliveries[0].reply.report->sessions == 1);
}

/* The balance that monitor_check prints. No session is left, so no item is reserved. */
static void check_balance(const struct storm *storm)
{
	const struct dmonitor_reference_counts *counts =
	    dmonitor_reference_counts(storm->reference);
	const struct dmonitor_item_totals left = dmonitor_reference_items(storm->reference);

	MUST(storm, counts->items_admitted == counts->items_acknowledged + counts->items_taken +
	                                          counts->items_discarded +
	                                          (uint64_t)(left.counts[DMONITOR_ITEM_READY] +
	                                                     left.counts[DMONITOR_ITEM_DELAYED] +
	                                                     left.counts[DMONITOR_ITEM_FAILED]));
}

/* Each eighth storm meets limits; some servers lend less, or nothing. */
static struct dmonitor_core_options options_of(uint64_t seed)
{
	struct dmonitor_core_options options = dmonitor_core_defaults;

	if (seed % 5 == 0)
		options.tenure_us = (int64_t)(seed % 2) - 1;
	options.lease_ms = seed % 3 == 0 ? 400 : 100; /* every session asks for 300 ms */
	options.lease_only = seed % 11 == 0;
	options.retry_delay_ms = (int64_t)(seed / 2 % 3) * 10;
	if (seed % 7 == 0)
		options.max_hold_ms = 50 + (int64_t)(seed % 200);
	if (seed % 8 == 0)
		options.limits =
		    (struct dmonitor_limits){ .sessions = CLIENTS - 1,
			                      .monitors = MONITORS - 1,
			                      .conditions = CONDITIONS - 1,
			                      .places = MONITORS - 1,
			                      .clients = CLIENTS / 2,
			                      .ids = 1,
			                      .variables = VARIABLES - 1,
			                      .variable_bytes = 3 * VALUE_BYTES,
			                      .queue_bytes = 1000,
			                      .spare_deletions = (int64_t)(seed / 7 % 3),
			                      .all_variable_bytes = 1800 };
	return options;
}

static void play(uint64_t seed, bool uses_queues)
{
	struct dmonitor_core_options options = options_of(seed);
	struct storm storm = { .random = seed * UINT64_C(0x9e3779b97f4a7c15) + 1,
		               .seed = seed,
		               .now_ns = 1,
		               .core = dmonitor_core_new(&options),
		               .reference = dmonitor_reference_new(&options),
		               .ends_holds = options.max_hold_ms > 0,
		               .uses_queues = uses_queues,
		               .owner = { -1, -1, -1 } };
	struct dmonitor_event start = { .kind = DMONITOR_EVENT_START, .server = "storm" };

	dmonitor_core_keep(storm.core);
	step(&storm, &start);
	for (int i = 0; i < CLIENTS; i++) {
		snprintf(storm.clients[i].id, sizeof(storm.clients[i].id), "id%d", i);
		storm.clients[i].polls = i < (uses_queues ? 1 : POLLING);
	}
	for (int i = 0; i < STEPS; i++) {
		if (draw(&storm, 150) == 0) {
			options.fixed_grace = draw(&storm, 4) == 0;
			dmonitor_reference_set_options(storm.reference, &options);
			restart(&storm, &options);
		}
		act(&storm);
	}
	heal(&storm);
	check_balance(&storm);
	dmonitor_outbox_fini(&storm.outbox);
	dmonitor_core_free(&storm.core);
	dmonitor_reference_free(&storm.reference);
	dmonitor_kept_forget(&storm.kept);
	dmonitor_kept_forget(&storm.folded);
}

static void the_invariants_hold_in_every_storm(void **state)
{
	(void)state;
	for (uint64_t seed = first_seed; seed < first_seed + seeds; seed++)
		play(seed, false);
}

static void queues_follow_the_reference_model(void **state)
{
	(void)state;
	for (uint64_t seed = first_seed; seed <= first_seed + seeds / 8; seed++)
		play(seed, true);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(queues_follow_the_reference_model),
		cmocka_unit_test(the_invariants_hold_in_every_storm),
	};

	if (argc > 1) {
		first_seed = strtoull(argv[1], NULL, 10);
		seeds = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
	}
	return cmocka_run_group_tests_name("storm", tests, NULL, NULL);
}
