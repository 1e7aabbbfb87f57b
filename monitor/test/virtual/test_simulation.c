/*
 * test_simulation.c: the core and six clients' libraries in virtual time, over a network that
 * delays, loses, doubles and cuts, while clients and server die and stand still. First chaos, then
 * a healed phase in which everybody gets on, and every queue drains. All along, each owner must see
 * the variables as the last one that left had left them. A failure prints its seed;
 * `test_simulation SEED [COUNT]` plays that one, and those after it; `make check-long`
 * has 2000.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/client/ownership.h"
#include "monitor/test/virtual/simulation/simulation.h"

#define MS INT64_C(1000000)

enum { SEEDS = 60, PROCESSES = 2, MONITORS = 2, CAPACITY = 2, CALLS = 2000, LONG_BYTES = 20000 };

static uint64_t first_seed = 1, seeds = SEEDS;

/* What a monitor guards: a buffer that counts, and the highest token that was shown to it. */
struct guarded {
	int count;
	uint64_t token;
};

/* All variables of a monitor in one number: each a number of its own in 16 bits, 0 for none. */
enum { VARIABLES = 4 };
typedef uint64_t contents;

/* What the variables of a monitor may be: as the last owner known of found or as it left them, as
 * long as it is not known whether what it wrote arrived. Uses of a loan that are told of together
 * count as one. */
struct kept {
	contents found, left;
	uint64_t token; /* of that owner; 0: there has been none */
};

/* A client, as its program sees itself. */
struct player {
	dmonitor_session *session;
	dmonitor *monitors[MONITORS];
	bool inside[MONITORS]; /* by what the library has said */
	uint64_t tokens[MONITORS];
	int64_t certain_ns[MONITORS]; /* while inside: until when, by dmonitor_remaining_ms() */
	contents view[MONITORS];      /* while inside: what it found, and did to it */
	uint64_t calls;
	uint64_t done; /* puts and gets */
	int lives;
	bool asynchronous; /* an exit that gives 0 need not have arrived */
};

static struct game {
	struct guarded guarded[MONITORS];
	struct kept kept[MONITORS];
	struct player players[SIMULATION_CLIENTS];
	bool closing;
	bool long_values;
	uint64_t calls;
	uint64_t lost_sessions;
	uint64_t stale_writes;
	uint64_t views, sets;
} game;

static const char *const monitor_names[MONITORS] = { "a", "b" };
static const char *const variable_names[VARIABLES] = { "v0", "v1", "v2", "v3" };

static struct player *me(int client)
{
	return &game.players[client];
}

/* The result of a call of ${client}: whether it is one that is promised. What ends the session is
 * not told here. */
static int called(struct simulation *simulation, int client, const char *call, int result,
                  int also_1, int also_2, int also_3)
{
	game.calls++;
	me(client)->calls++;
	if (result != 0 && result != ESTALE && result != also_1 && result != also_2 &&
	    result != also_3 && !simulation_crashed(simulation, client))
		simulation_blame(simulation, "client %d: %s gave %s: %s", client, call,
		                 strerror(result), dmonitor_error(me(client)->session));
	return result;
}

/* ----- Variables ----- */

static contents with(contents contents_of_all, int variable, uint64_t number)
{
	return (contents_of_all & ~(UINT64_C(0xffff) << 16 * variable)) | number << 16 * variable;
}

/* What ${client} reads now; false: it cannot, as it has lost its session, or its life. */
static bool read_all(struct simulation *simulation, int client, int m, contents *all)
{
	*all = 0;
	for (int i = 0; i < VARIABLES; i++) {
		const void *value = "";
		size_t size = 0;
		char text[32] = "";
		const int result =
		    dmonitor_get(me(client)->monitors[m], variable_names[i], &value, &size);

		if (result != 0 && result != ENOENT) {
			if (result != ESTALE && !simulation_crashed(simulation, client))
				simulation_blame(simulation, "client %d: get gave %s", client,
				                 strerror(result));
			return false;
		}
		memcpy(text, value, size < sizeof(text) ? size : sizeof(text) - 1);
		*all = with(*all, i, strtoull(text, NULL, 10));
	}
	return true;
}

/* Who has come to own finds what the last one left. */
static void see(struct simulation *simulation, int client, int m)
{
	struct kept *kept = &game.kept[m];
	const uint64_t token = simulation_last_token(me(client)->monitors[m]);
	contents *view = &me(client)->view[m];

	if (!read_all(simulation, client, m, view))
		return;
	if (!simulation_is_current(simulation, kept->token))
		*kept = (struct kept){ .token = 0 };
	/* Whose grant was from a server that is no more, or has been followed by others', is late.
	 */
	if (!simulation_is_current(simulation, token) || token < kept->token)
		return;
	game.views++;
	if (*view != kept->found && *view != kept->left)
		simulation_blame(
		    simulation,
		    "%d found %llx in %s by token %llu; %llu had found %llx and left %llx", client,
		    (unsigned long long)*view, monitor_names[m], (unsigned long long)token,
		    (unsigned long long)kept->token, (unsigned long long)kept->found,
		    (unsigned long long)kept->left);
	if (!simulation_owes(me(client)->monitors[m]))
		kept->found = *view;
	kept->left = *view;
	kept->token = token;
}

/* Set or unset some, and read them again. */
static void scribble(struct simulation *simulation, int client, int m)
{
	dmonitor *monitor = me(client)->monitors[m];
	const int i = (int)simulation_draw(simulation, VARIABLES);
	const uint64_t number = game.closing || simulation_draw(simulation, 4) == 0
	                            ? 0
	                            : 1 + simulation_draw(simulation, 0xffff);
	const uint64_t padding = number % (game.long_values && number % 4 == 1 ? LONG_BYTES : 20);
	static char text[LONG_BYTES + 32];
	contents read;
	int result;

	/* Of several lengths, as spaces after a number do no harm. */
	snprintf(text, sizeof(text), "%llu%*s", (unsigned long long)number, (int)padding, "");
	result = number == 0 ? dmonitor_unset(monitor, variable_names[i])
	                     : dmonitor_set(monitor, variable_names[i], text, strlen(text));
	if (result == 0)
		me(client)->view[m] = with(me(client)->view[m], i, number);
	game.sets++;
	called(simulation, client, "set", result, 0, 0, 0);
	if (read_all(simulation, client, m, &read) && read != me(client)->view[m])
		simulation_blame(simulation, "%d does not read what it wrote in %s", client,
		                 monitor_names[m]);
}

/* ${client} is about to leave: from now on the next one may find what it leaves. */
static void begin_to_leave(int client, int m)
{
	struct kept *kept = &game.kept[m];

	if (kept->token == simulation_last_token(me(client)->monitors[m]))
		kept->left = me(client)->view[m];
}

/* It has left by ${token}, and knows that: the next one must find that. */
static void note_left(int client, int m, uint64_t token)
{
	struct kept *kept = &game.kept[m];

	if (kept->token == token)
		kept->found = kept->left = me(client)->view[m];
}

/* The client's clock may run half a percent fast, which the library allows for. */
static void note_remaining(struct simulation *simulation, int client, int m)
{
	const int64_t remaining_ms = dmonitor_remaining_ms(me(client)->monitors[m]);

	me(client)->certain_ns[m] = simulation_now_ns(simulation) + remaining_ms * MS;
}

static bool is_certain(struct simulation *simulation, int client, int m)
{
	return simulation_claims(simulation, client, me(client)->session) ||
	       (!simulation_crashed(simulation, client) &&
	        simulation_now_ns(simulation) < me(client)->certain_ns[m]);
}

/* The library says that ${client} is inside now. Whoever else claims the same is wrong, or it is;
 * and as long as it may be claimed, the token has risen. But when the server has restarted with
 * empty memory, owners of before find out only when their connection or their lease ends, and until
 * then it is their token that tells them apart. */
static void note_inside(struct simulation *simulation, int client, int m)
{
	struct player *player = me(client);
	const uint64_t token = dmonitor_token(player->monitors[m]);

	if (simulation_crashed(simulation, client))
		return;
	player->inside[m] = true;
	player->tokens[m] = token;
	note_remaining(simulation, client, m);
	see(simulation, client, m);
	if (token == 0)
		return; /* granted, and the connection lost at the same time */
	for (int other = 0; other < SIMULATION_CLIENTS; other++)
		if (other != client && me(other)->inside[m] &&
		    simulation_same_server(token, me(other)->tokens[m]) &&
		    is_certain(simulation, other, m))
			simulation_blame(simulation, "%d and %d both claim %s at %lld ns", other,
			                 client, monitor_names[m],
			                 (long long)simulation_now_ns(simulation));
	if (token <= game.guarded[m].token && simulation_same_server(token, game.guarded[m].token))
		simulation_blame(simulation, "%d owns %s by token %llu, after %llu had", client,
		                 monitor_names[m], (unsigned long long)token,
		                 (unsigned long long)game.guarded[m].token);
}

static int enter(struct simulation *simulation, int client, int m)
{
	static const int64_t limits_ms[] = { -1, -1, -1, 0, 5, 100 };
	const int64_t limit_ms = limits_ms[simulation_draw(simulation, 6)];
	const int result =
	    called(simulation, client, "enter",
	           dmonitor_enter_for(me(client)->monitors[m], limit_ms), limit_ms == 0 ? EBUSY : 0,
	           limit_ms > 0 ? ETIMEDOUT : 0, limit_ms >= 0 ? ECONNABORTED : 0);

	if (result == 0)
		note_inside(simulation, client, m);
	return result;
}

static int leave(struct simulation *simulation, int client, int m)
{
	dmonitor *monitor = me(client)->monitors[m];
	const uint64_t token = simulation_last_token(monitor);
	int result;

	if (simulation_draw(simulation, 2) == 0)
		scribble(simulation, client, m);
	begin_to_leave(client, m);
	me(client)->inside[m] = false;
	result = dmonitor_exit(monitor);
	if (result == 0 && !me(client)->asynchronous)
		note_left(client, m, token);
	return called(simulation, client, "exit", result, EPERM, 0, 0);
}

/* Each buffer has one producer and one consumer of its own. The others, who go from one to the
 * other, do not wait for ever: all producers could wait at one buffer, and all consumers at the
 * other. */
static bool is_resident(int client)
{
	return client < 2 * MONITORS;
}

static int wait_on(struct simulation *simulation, int client, int m, const char *condition)
{
	const int64_t limit_ms = !is_resident(client) || simulation_draw(simulation, 4) == 0
	                             ? (int64_t)simulation_draw(simulation, 50)
	                             : -1;
	const uint64_t token = simulation_last_token(me(client)->monitors[m]);
	int result;

	if (simulation_draw(simulation, 4) == 0)
		scribble(simulation, client, m);
	begin_to_leave(client, m);
	me(client)->inside[m] = false;
	result = called(simulation, client, "wait",
	                dmonitor_wait_for(me(client)->monitors[m], condition, limit_ms),
	                limit_ms >= 0 ? ETIMEDOUT : 0, 0, 0);
	if (result == 0 || result == ETIMEDOUT) {
		note_left(client, m, token);
		note_inside(simulation, client, m);
	}
	return result == ETIMEDOUT ? 0 : result;
}

/* Put or get: change what is guarded, under the token. Who knows that it may own nothing does not
 * write, and who does not know is refused by its token. */
static void change(struct simulation *simulation, int client, int m, int by)
{
	struct guarded *guarded = &game.guarded[m];
	const uint64_t token = dmonitor_token(me(client)->monitors[m]);

	if (simulation_crashed(simulation, client) || token == 0)
		return;
	if (token < guarded->token) {
		game.stale_writes++;
		return;
	}
	guarded->token = token;
	guarded->count += by;
	if (guarded->count < 0 || guarded->count > CAPACITY)
		simulation_blame(simulation, "%s holds %d", monitor_names[m], guarded->count);
	me(client)->done++;
}

/* As bounded buffers do: who has a loan says what there is to do, the others give a signal for what
 * they have done; ${condition} is NULL where that is nothing. */
static int awaken_others(int client, int m, const char *condition)
{
	dmonitor *monitor = me(client)->monitors[m];
	const char *names[2];
	size_t count = 0;
	int result;

	if (game.guarded[m].count > 0)
		names[count++] = "not_empty";
	if (game.guarded[m].count < CAPACITY)
		names[count++] = "not_full";
	result = dmonitor_give_turns(monitor, names, count);
	if (result != ENOTSUP)
		return result;
	return condition == NULL ? 0 : dmonitor_signal(monitor, condition);
}

/* A producer puts, a consumer gets: 0, or the session is over. */
static int use_buffer(struct simulation *simulation, int client, int m)
{
	const int by = client % 2 == 0 ? 1 : -1;
	int result = enter(simulation, client, m);

	if (result != 0)
		return result == ESTALE ? ESTALE : 0;
	while (result == 0 && !game.closing && game.guarded[m].count == (by > 0 ? CAPACITY : 0)) {
		result =
		    called(simulation, client, "signal", awaken_others(client, m, NULL), 0, 0, 0);
		if (result == 0)
			result = wait_on(simulation, client, m, by > 0 ? "not_full" : "not_empty");
	}
	if (result == 0 && game.guarded[m].count != (by > 0 ? CAPACITY : 0)) {
		if (simulation_draw(simulation, 4) == 0)
			simulation_sleep(simulation, (int64_t)simulation_draw(simulation, 2 * MS));
		change(simulation, client, m, by);
		result =
		    called(simulation, client, "signal",
		           awaken_others(client, m, by > 0 ? "not_empty" : "not_full"), 0, 0, 0);
	}
	return result == 0 ? leave(simulation, client, m) : result;
}

/* Hold it, perhaps for longer than a lease, and ask whether it is still ours. */
static int hold(struct simulation *simulation, int client, int m)
{
	int result = enter(simulation, client, m);

	if (result != 0)
		return result == ESTALE ? ESTALE : 0;
	simulation_sleep(simulation, (int64_t)simulation_draw(simulation, 600 * MS));
	note_remaining(simulation, client, m);
	result =
	    called(simulation, client, "check", dmonitor_check(me(client)->monitors[m]), 0, 0, 0);
	if (result == 0)
		note_left(client, m, simulation_last_token(me(client)->monitors[m]));
	return result == 0 ? leave(simulation, client, m) : result;
}

static int awaken_all(struct simulation *simulation, int client, int m)
{
	int result = dmonitor_enter(me(client)->monitors[m]);

	if (result == 0)
		note_inside(simulation, client, m);
	if (result == 0)
		result = dmonitor_broadcast(me(client)->monitors[m], "not_full");
	if (result == 0)
		result = dmonitor_broadcast(me(client)->monitors[m], "not_empty");
	/* In the end nothing is left. */
	for (int i = 0; result == 0 && game.closing && i < VARIABLES; i++) {
		result = dmonitor_unset(me(client)->monitors[m], variable_names[i]);
		me(client)->view[m] = with(me(client)->view[m], i, 0);
	}
	return result == 0 ? leave(simulation, client, m) : result;
}

static int act(struct simulation *simulation, int client)
{
	const int m = (int)simulation_draw(simulation, MONITORS);
	const uint64_t what = simulation_draw(simulation, 100);

	if (what < 2 && !game.closing)
		return hold(simulation, client, m);
	if (what < 6)
		return awaken_all(simulation, client, m);
	if (what < 16)
		simulation_sleep(simulation, (int64_t)simulation_draw(simulation, 5 * MS));
	return use_buffer(simulation, client, is_resident(client) ? client / 2 : m);
}

static int open_session(struct simulation *simulation, int client)
{
	struct player *player = me(client);
	static const unsigned flags[] = { 0, DMONITOR_ASYNC_EXIT, DMONITOR_LEND,
		                          DMONITOR_ASYNC_EXIT | DMONITOR_LEND };
	char id[32];
	const struct dmonitor_options options = {
		.process_id = id,
		.lease_ms = 200 + (int64_t)simulation_draw(simulation, 300),
		.flags = flags[simulation_draw(simulation, 4)] |
		         (simulation_draw(simulation, 8) == 0 ? DMONITOR_LEASE_ONLY : 0),
	};
	int result;

	player->asynchronous = (options.flags & DMONITOR_ASYNC_EXIT) != 0;
	/* Now the same id as before, whose session may still live, now another. */
	player->lives += simulation_draw(simulation, 2) == 0;
	snprintf(id, sizeof(id), "%d-%d", client, player->lives);
	result = called(simulation, client, "connect",
	                dmonitor_connect("ipc://simulated", &options, &player->session),
	                EHOSTUNREACH, EADDRINUSE, 0);
	for (int m = 0; result == 0 && m < MONITORS; m++)
		result = dmonitor_open(player->session, monitor_names[m], 0, &player->monitors[m]);
	return result;
}

/* What a client does, from session to session. */
static void play(struct simulation *simulation, int client)
{
	struct player *player = me(client);
	bool closed = false;

	while (!closed && !simulation_crashed(simulation, client)) {
		int result = open_session(simulation, client);

		while (result == 0 && !game.closing && !simulation_crashed(simulation, client))
			result = act(simulation, client);
		/* Whoever waits must see that all is over. */
		for (int m = 0; result == 0 && game.closing && m < MONITORS; m++)
			result = awaken_all(simulation, client, m);
		closed = result == 0;
		game.lost_sessions += result == ESTALE;
		memset(player->inside, 0, sizeof(player->inside));
		result = called(simulation, client, "disconnect",
		                dmonitor_disconnect(&player->session), ETIMEDOUT, ECONNABORTED, 0);
		closed = closed && result == 0;
	}
}

static struct simulation_faults draw_faults(uint64_t seed)
{
	/* Each kind strikes not at all, seldom or often: all mixtures come up. */
	static const uint64_t chances[] = { 0, 1, 4 };
	struct simulation_faults faults = { .bytes_per_second = 0 };
	uint64_t random = seed * UINT64_C(0xd1342543de82ef95);
	uint64_t *kind[] = { &faults.lose,   &faults.double_up,   &faults.delay,
		             &faults.cut,    &faults.silent,      &faults.crash,
		             &faults.stop,   &faults.server_stop, &faults.server_restart,
		             &faults.forget, &faults.sleep };

	for (unsigned i = 0; i < sizeof(kind) / sizeof(kind[0]); i++) {
		random = random * UINT64_C(6364136223846793005) + 1442695040888963407U;
		*kind[i] = chances[(random >> 33) % 3] * (i < 3 ? 5 : 1);
	}
	return faults;
}

static bool play_seed(uint64_t seed, struct simulation_faults faults, bool tell)
{
	struct simulation *simulation;
	uint64_t before[SIMULATION_CLIENTS];
	char text[512];
	bool good;

	game = (struct game){ .long_values = faults.bytes_per_second > 0 };
	simulation = simulation_new(seed, &faults, play);
	while (game.calls < CALLS && simulation_now_ns(simulation) < 60000 * MS &&
	       simulation_fault(simulation) == NULL)
		simulation_run(simulation, simulation_now_ns(simulation) + 100 * MS);
	if (game.calls < CALLS)
		simulation_blame(simulation, "only %llu calls in a minute",
		                 (unsigned long long)game.calls);
	/* What was underway when all was healed has its lease to end. */
	simulation_heal(simulation);
	simulation_run(simulation, simulation_now_ns(simulation) + 3000 * MS);
	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		before[i] = is_resident(i) ? me(i)->done : me(i)->calls;
	simulation_run(simulation, simulation_now_ns(simulation) + 2000 * MS);
	for (int i = 0; i < SIMULATION_CLIENTS; i++)
		if ((is_resident(i) ? me(i)->done : me(i)->calls) == before[i])
			simulation_blame(simulation, "client %d gets nowhere, though all is well",
			                 i);
	game.closing = true;
	simulation_run(simulation, simulation_now_ns(simulation) + 5000 * MS);
	if (!simulation_all_ended(simulation))
		simulation_blame(simulation, "a queue did not drain");
	if (simulation_sessions(simulation) != 0 || simulation_monitors(simulation) != 0)
		simulation_blame(simulation, "the server still holds something of somebody");
	good = simulation_fault(simulation) == NULL;
	simulation_describe(simulation, text, sizeof(text));
	if (tell || !good)
		printf("seed %llu: %s; %llu calls, %llu sessions lost, %llu stale writes, "
		       "%llu views of variables, %llu sets; %s\n",
		       (unsigned long long)seed, good ? "good" : simulation_fault(simulation),
		       (unsigned long long)game.calls, (unsigned long long)game.lost_sessions,
		       (unsigned long long)game.stale_writes, (unsigned long long)game.views,
		       (unsigned long long)game.sets, text);
	simulation_free(&simulation);
	return good;
}

/* Every ${PROCESSES}th seed from ${begin} on. */
static int play_seeds(uint64_t begin)
{
	for (uint64_t seed = begin; seed < first_seed + seeds; seed += PROCESSES)
		if (!play_seed(seed, draw_faults(seed), seeds == 1)) {
			fflush(stdout);
			return 1;
		}
	return 0;
}

static void every_promise_holds_whatever_goes_wrong(void **state)
{
	pid_t processes[PROCESSES];
	int status, failed = 0;

	(void)state;
	fflush(stdout);
	for (unsigned i = 0; i < PROCESSES; i++) {
		processes[i] = fork();
		if (processes[i] == 0)
			exit(play_seeds(first_seed + i));
	}
	for (unsigned i = 0; i < PROCESSES; i++) {
		assert_int_equal(waitpid(processes[i], &status, 0), processes[i]);
		failed += status != 0;
	}
	assert_int_equal(failed, 0);
}

/* The faults also strike parts and their acknowledgements. */
static void every_promise_holds_with_long_messages(void **state)
{
	(void)state;
	for (uint64_t seed = first_seed; seed < first_seed + seeds / 6; seed++) {
		struct simulation_faults faults = draw_faults(seed);

		faults.bytes_per_second = 500000;
		assert_true(play_seed(seed, faults, false));
	}
}

/* What lies between may forget a connection, and tell neither end. */
static void a_forgotten_connection_costs_no_session(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 5; seed++) {
		assert_true(play_seed(seed, (struct simulation_faults){ .forget = 4 }, false));
		assert_int_equal(game.lost_sessions, 0);
	}
}

/* Neither the cut nor the library's handling of it may look like a crash. */
static void a_cut_connection_costs_no_session(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 3; seed++) {
		assert_true(
		    play_seed(seed, (struct simulation_faults){ .cut = 40, .delay = 20 }, false));
		assert_int_equal(game.lost_sessions, 0);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_promise_holds_whatever_goes_wrong),
		cmocka_unit_test(every_promise_holds_with_long_messages),
		cmocka_unit_test(a_forgotten_connection_costs_no_session),
		cmocka_unit_test(a_cut_connection_costs_no_session),
	};

	if (argc > 1) {
		first_seed = strtoull(argv[1], NULL, 10);
		seeds = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
		if (seeds == 1)
			return play_seed(first_seed, draw_faults(first_seed), true) ? 0 : 1;
	}
	return cmocka_run_group_tests_name("simulation", tests, NULL, NULL);
}
