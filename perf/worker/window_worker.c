/* window_worker.c: a worker's life around its windows, and how it comes to its next operation. */
#include "window_worker.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "perf/base/cpus.h"
#include "monitor/base/sentence.h"
#include "perf/run/recording.h"
#include "perf/run/route.h"
#include "item_count.h"
#include "item_gate.h"
#include "item_rows.h"
#include "joined_gate.h"

static void name_seat(struct workload_seat seat, char *text, size_t room_bytes)
{
	sentence(text, room_bytes, "%s %zu", workload_role_name(seat.role), seat.number + 1);
}

void window_worker_name(void *context, size_t index, char *text, size_t room_bytes)
{
	const struct window *window = context;
	name_seat(workload_seat(window->factors, index), text, room_bytes);
}

/* Think for ${count} drawn times, or finish the think time that an earlier round or a killed
 * predecessor began. Returns false if the window or the round ends first. */
static bool think(struct player *player, size_t count, int64_t *now_ns)
{
	const struct rounds *rounds = player->window->rounds;
	int64_t *resume_ns = &player->own->rounds.resume_ns;
	int64_t until_ns = *now_ns;
	if (distribution_mean_ns(&player->think) > 0 && *resume_ns == 0) {
		for (size_t i = 0; i < count && until_ns < PLAYER_ENDLESS_NS; i++)
			until_ns += distribution_draw(&player->think, &player->random);
	}
	if (rounds != NULL) {
		if (*resume_ns == 0)
			*resume_ns = until_ns - rounds->paused_ns;
		if (!rounds_await_arrival(player->window,
		                          MAX(*resume_ns + rounds->paused_ns, *now_ns)))
			return false;
		*resume_ns = 0;
		*now_ns = dmonitor_clock_now_ns();
	} else if ((until_ns = MIN(until_ns, player->tally->end_ns)) > *now_ns) {
		dmonitor_clock_sleep_until(until_ns);
		tally_spend(player->tally, *now_ns, until_ns);
		*now_ns = dmonitor_clock_now_ns();
	}
	return *now_ns < player->tally->end_ns;
}

int64_t player_pending_arrival(struct player *player)
{
	const struct rounds *rounds = player->window->rounds;
	for (; player->drawn <= player->own->rounds.arrivals; player->drawn++) {
		player->pending_ns = arrivals_next(&player->arrivals);
		if (player->warming_up && player->pending_ns >= player->tally->start_ns) {
			player->warming_up = false;
			window_arrivals(player->window, player->index, false,
			                player->tally->start_ns, &player->arrivals);
			player->pending_ns = arrivals_next(&player->arrivals);
		}
	}
	return player->pending_ns + (rounds != NULL ? rounds->paused_ns : 0);
}

/* Wait for the next arrival that is to be begun. */
static bool arrive(struct player *player, int64_t *due_ns, int64_t *begin_ns)
{
	struct tally *tally = player->tally;
	int64_t max_lag_ns = player->window->factors->max_lag_ns;
	bool was_late;
	do {
		*due_ns = player_pending_arrival(player);
		*begin_ns = dmonitor_clock_now_ns();
		was_late = *begin_ns > *due_ns;
		if (player->window->rounds != NULL &&
		    !rounds_await_arrival(player->window, *due_ns))
			return false;
		if (*due_ns >= tally->end_ns) {
			/* The time after the last arrival is part of the window. */
			dmonitor_clock_sleep_until(tally->end_ns);
			tally_extend(tally);
			return false;
		}
		if (!was_late) {
			if (player->window->rounds == NULL)
				dmonitor_clock_sleep_until(*due_ns);
			*begin_ns = dmonitor_clock_now_ns();
		}
		player->own->rounds.arrivals = player->drawn;
	} while (!tally_arrive(tally, *due_ns, *begin_ns, was_late, max_lag_ns));
	return true;
}

bool player_next(struct player *player, size_t count, int64_t *due_ns, int64_t *begin_ns)
{
	if (player->left == 0)
		return false;
	player->left -= count;
	if (player->tally->open)
		return arrive(player, due_ns, begin_ns);
	*begin_ns = dmonitor_clock_now_ns();
	const bool begins = think(player, count, begin_ns);
	*due_ns = *begin_ns;
	return begins;
}

/* Until the end of play(), the worker's counters of the window hold their values at its start. */
static void note_start(struct player *player, int64_t now_ns)
{
	struct window_worker *own = player->own;
	own->waits_of_window = own->waits + own->watch.waits;
	own->futile_of_window = own->futile + own->watch.futile;
	/* A system call after every operation would change the load. */
	if (now_ns - player->cpu_read_ns < DMONITOR_NS_PER_MS)
		return;
	player->cpu_read_ns = now_ns;
	own->cpu_ns = dmonitor_clock_cpu_ns(getpid());
}

void player_end(struct player *player, int64_t due_ns, int64_t begin_ns, int64_t end_ns,
                size_t items)
{
	player->own->operations += items;
	tally_end_batch(player->tally, due_ns, begin_ns, end_ns, items);
	if (player->tally->in_warmup && items > 0)
		note_start(player, end_ns);
}

int player_play(struct player *player)
{
	static int (*const parts[])(struct player *) = {
		[ROLE_PRODUCER] = player_produce,      [ROLE_CONSUMER] = player_consume,
		[ROLE_LOCKER] = player_lock,           [ROLE_PLAYER] = player_pass_ball,
		[ROLE_BROADCASTER] = player_broadcast, [ROLE_LISTENER] = player_listen,
	};
	if (player->seat.role == ROLE_HOLDER)
		return player->window->rounds->hold(player);
	return parts[player->seat.role](player);
}

void player_begin(struct player *player, int64_t start_ns, int64_t duration_ns)
{
	const struct window *window = player->window;
	const struct factors *factors = window->factors;
	/* Only who begins operations by itself has any that arrive. */
	bool open = factors->mode == MODE_OPEN &&
	            (player->seat.role == ROLE_PRODUCER || player->seat.role == ROLE_LOCKER ||
	             player->seat.role == ROLE_BROADCASTER);
	tally_begin(player->tally, open, start_ns, duration_ns, factors->drain_ns);
	const int64_t first_ns = start_ns - (player->warming_up ? factors->warmup_ns : 0);
	for (enum operation_clock clock = 0; clock < OPERATION_CLOCKS && player->warming_up;
	     clock++)
		player->tally->warmup[clock].start_ns = first_ns;
	if (open)
		window_arrivals(window, player->index, player->warming_up, first_ns,
		                &player->arrivals);
}

int player_run(struct player *player, int64_t start_ns, int64_t duration_ns)
{
	player->drawn = player->own->rounds.arrivals = 0;
	player_begin(player, start_ns, duration_ns);
	return player_play(player);
}

/* What it thinks, or works, and how long it holds; the texts were checked when they were read. */
static void read_times(struct player *player)
{
	const struct factors *factors = player->window->factors;
	char ignored[KEYS_TEXT_BYTES];
	const char *think = player->seat.role == ROLE_PRODUCER   ? factors->produce_time
	                    : player->seat.role == ROLE_CONSUMER ? factors->consume_time
	                    : player->seat.role == ROLE_HOLDER   ? factors->hold_time
	                                                         : factors->think;
	(void)distribution_parse(think, &player->think, ignored, sizeof(ignored));
	(void)distribution_parse(factors->hold, &player->hold, ignored, sizeof(ignored));
	/* In a run with faults, each replacement of a killed worker has a new stream. */
	uint64_t stream = player->window->rounds == NULL
	                      ? player->index
	                      : (uint64_t)player->index << 32 | player->own->rounds.replaced;
	distribution_seed(&player->random, (uint64_t)player->window->seed, stream);
}

bool player_has_item(const struct player *player)
{
	return player->seat.role == ROLE_PRODUCER || player->seat.role == ROLE_CONSUMER;
}

/* Find its place: pairs and listeners belong to one monitor, who only enters may go round some. */
static void find_place(struct player *player)
{
	const struct factors *factors = player->window->factors;
	size_t monitors = workload_monitors(factors, player->seat.role);
	size_t unit =
	    player->seat.role == ROLE_PLAYER ? player->seat.number / 2 : player->seat.number;
	player->monitor = unit % monitors;
	player->monitors = 1;
	if (player->seat.role == ROLE_LOCKER) {
		size_t lockers = workload_count(factors, ROLE_LOCKER);
		while (player->monitor + player->monitors * lockers < monitors)
			player->monitors++;
	}
}

int player_open(const struct player *player, void **connection)
{
	const struct window *window = player->window;
	const struct engine *engine = window->engine;
	char label[64];
	char name[KEYS_TEXT_BYTES];
	char history[KEYS_TEXT_BYTES];
	struct window_worker *own = player->own;
	name_seat(player->seat, label, sizeof(label));
	struct engine_setup setup = { .endpoint = route_endpoint(window->route, player->index),
		                      .label = label,
		                      .buffer_name = name,
		                      .factors = window->factors,
		                      .error = own->error,
		                      .error_bytes = sizeof(own->error),
		                      .consumes = player->seat.role == ROLE_CONSUMER,
		                      .call = &own->call,
		                      .trace = own->trace,
		                      .trace_bytes = sizeof(own->trace) };
	if (window->recording != NULL) {
		recording_history_file(window->recording, player->index, (size_t)getpid(), history);
		setup.history_path = history;
	}
	if (player_has_item(player)) {
		window_buffer_name(window, player->monitor, name);
		setup.watch = window_of_items(window) ? NULL : &own->watch;
	} else if (window_at_buffer(window, player->seat.role)) {
		window_buffer_name(window, player->monitor, name);
		setup.monitors =
		    (struct engine_monitors){ .step = 1, .count = 1, .of_buffer = true };
	} else {
		size_t step = workload_count(window->factors, ROLE_LOCKER);
		bool round = player->monitors > 1;
		sentence(name, sizeof(name), "%s/monitor", window->name);
		setup.monitors.first = player->monitor;
		setup.monitors.step = round ? step : 1;
		setup.monitors.count = round ? window->monitors : player->monitor + 1;
	}
	const int failure = engine_open(engine, &setup, connection);
	own->present |= failure == 0;
	return failure;
}

void player_use(struct player *player, const struct engine *engine, void *connection)
{
	player->engine = engine;
	player->connection = connection;
	player->actor.port =
	    (struct actor_port){ connection,       engine->put,      engine->get, engine->token,
		                 engine->put_many, engine->get_many, engine->ack };
}

/* Put ${what} before the engine's message, or else before the text of ${failure}. */
static void explain(struct window_worker *own, const char *what, int failure)
{
	char cause[sizeof(own->error)];
	sentence(cause, sizeof(cause), "%s",
	         own->error[0] != '\0' ? own->error : engine_strerror(failure));
	sentence(own->error, sizeof(own->error), "%s: %s", what, cause);
}

/* From the next common start, play the timed warm-up and the window, or else ${items} items. */
static int play(struct player *player, const struct window_line *line, int64_t items)
{
	const struct factors *factors = player->window->factors;
	struct window_worker *own = player->own;
	bool counted = window_of_items(player->window);
	int64_t start_ns;
	const bool shares =
	    counted && (player->seat.role == ROLE_PRODUCER || !item_count_applies(player));
	player->left = shares ? window_share(player->window, items, player->index) : UINT64_MAX;
	tally_clear(player->tally);
	int failure = line->ready(line->context, &start_ns);
	if (failure != 0)
		return failure;
	const int64_t warmup_ns = player->pausing ? 0 : factors->warmup_ns;
	player->warming_up = warmup_ns > 0;
	player->pausing =
	    warmup_ns > 0 && player->window->remote != NULL && player->window->remote->pauses;
	player->cpu_read_ns = 0;
	note_start(player, start_ns);
	own->lateness_ns = dmonitor_clock_now_ns() - start_ns;
	failure = player_run(player, start_ns + warmup_ns,
	                     counted           ? PLAYER_ENDLESS_NS
	                     : player->pausing ? 0
	                                       : factors->duration_ns);
	own->cpu_ns = dmonitor_clock_cpu_ns(getpid()) - own->cpu_ns;
	own->waits_of_window = own->waits + own->watch.waits - own->waits_of_window;
	own->futile_of_window = own->futile + own->watch.futile - own->futile_of_window;
	if (failure == EOVERFLOW) {
		sentence(own->error, sizeof(own->error),
		         "the audit log is full after %zu operations; %s", own->log.room,
		         counted ? "the engine keeps repeating items" : "use a shorter duration");
	} else if (failure != 0) {
		char what[64];
		sentence(what, sizeof(what), "failed after %" PRIu64 " operation%s",
		         own->operations, sentence_s(own->operations));
		explain(own, what, failure);
	}
	return failure;
}

/* Put, or get, what is not measured of the items. */
static int work_through_prefill(struct player *player)
{
	return player_move(player, window_prefill(player->window, player->index) +
	                               item_gate_left_over(player));
}

/* Half of the buffer is filled, and then everybody looks at it: else those who have not put it
 * there would first be told of it in the measured part. */
static int fill(struct player *player, const struct window_line *line)
{
	int64_t ignored_ns;
	int failure = line->ready(line->context, &ignored_ns);
	if (failure == 0 && player->seat.role == ROLE_PRODUCER)
		failure = work_through_prefill(player);
	if (failure == 0)
		failure = line->ready(line->context, &ignored_ns);
	return failure != 0 ? failure : player->engine->look(player->connection);
}

static int live(struct player *player, const struct window_line *line)
{
	const struct factors *factors = player->window->factors;
	struct window_worker *own = player->own;
	int64_t ignored_ns;
	int failure = player_open(player, &player->connection);
	if (failure != 0)
		return failure;
	player_use(player, player->engine, player->connection);
	if (window_has_warmup_items(player->window)) {
		failure = play(player, line, factors->warmup);
		samples_reset(own->tally.samples);
	}
	if (failure == 0 && factors->prefill == PREFILL_HALF && (failure = fill(player, line)) != 0)
		explain(own, "cannot prefill the buffer", failure);
	if (failure == 0)
		failure = play(player, line, factors->items);
	if (failure == 0 && player->pausing) {
		samples_reset(own->tally.samples);
		failure = play(player, line, factors->items);
	}
	/* Whoever closes early would disturb those who still measure. */
	if (failure == 0)
		failure = line->ready(line->context, &ignored_ns);
	if (failure == 0 && player->seat.role == ROLE_CONSUMER &&
	    ((failure = work_through_prefill(player)) != 0 ||
	     (failure = joined_gate_drain(player)) != 0))
		explain(own, "cannot drain the buffer", failure);
	/* No worker closes its connection until the buffers are drained. */
	if (failure == 0 && player->window->remote == NULL)
		failure = line->ready(line->context, &ignored_ns);
	int close_failure = engine_close(player->engine, &player->connection);
	if (failure == 0 && close_failure != 0)
		explain(own, "cannot close the connection", close_failure);
	return failure != 0 ? failure : close_failure;
}

static size_t size_of(const void *context, struct item item)
{
	const struct player *player = context;
	return item_rows_size_bytes(player->window, player->monitor, item);
}

/* Prepare the actor of a producer or consumer. Returns its memory, which the caller frees, or NULL.
 */
static void *equip(struct player *player)
{
	const struct window *window = player->window;
	const struct factors *factors = window->factors;
	const size_t batch = (size_t)factors->batch, item_bytes = (size_t)factors->payload_bytes;
	const size_t made = player->seat.role == ROLE_PRODUCER ? batch : 1;
	const bool batches = workload_has_batches(factors) || workload_of_jobs(factors);
	struct bounded_buffer_item *items = malloc(batch * sizeof(*items) + made * item_bytes);
	if (items == NULL)
		return NULL;
	player->actor = (struct actor){
		.number =
		    (uint32_t)(player->seat.number / workload_monitors(factors, player->seat.role)),
		.item_bytes = item_bytes,
		.size_of = window->load.replay.has_size ? size_of : NULL,
		.sizes = player,
		.bytes = window->rounds != NULL && !batches ? window_item(window, player->index)
		                                            : (unsigned char *)(items + batch),
		.log = &player->own->log,
		.unconfirmed = window->rounds != NULL ? rounds_unconfirmed(window) : AUDIT_CERTAIN,
		.items = batches ? items : NULL,
		.acks = factors->ack == ACK_YES,
	};
	return items;
}

int window_worker_at(const struct window *window, size_t index, const struct window_line *line)
{
	const struct factors *factors = window->factors;
	struct window_worker *own = &window->own[index];
	struct player player = { .window = window,
		                 .engine = window->engine,
		                 .index = index,
		                 .seat = workload_seat(factors, index),
		                 .own = own,
		                 .tally = &own->tally };
	/* A worker's sleeps are part of the load; by default the kernel may stretch each by 50 us.
	 */
	prctl(PR_SET_TIMERSLACK, 1UL);
	int failure = cpus_stay_on(factors->worker_cpus, NULL);
	if (failure != 0) {
		sentence(own->error, sizeof(own->error), "cannot set the CPU affinity to %s: %s",
		         factors->worker_cpus, strerror(failure));
		return failure;
	}
	read_times(&player);
	/* A replacement must not prolong the outage. */
	if (own->rounds.replaced == 0)
		samples_touch(own->tally.samples);
	find_place(&player);
	void *memory = NULL;
	if (player_has_item(&player) && (memory = equip(&player)) == NULL)
		return ENOMEM;
	/* So that a run of items meets no page in the timed part that is not there yet. */
	if (window_of_items(window) && own->log.room > 0) {
		const size_t used =
		    MIN(own->log.room,
		        2 * window_share(window, factors->warmup + factors->items, index) +
		            window_prefill(window, index));
		memset(own->log.entries, 0, used * sizeof(*own->log.entries));
		item_traces_clear(window, index, used);
	}
	failure = window->rounds != NULL ? rounds_live(&player, line) : live(&player, line);
	free(memory);
	return failure;
}

static int ready_here(void *context, int64_t *start_ns)
{
	*start_ns = worker_ready(context);
	return 0;
}

int window_worker(void *context, size_t index, struct worker *self)
{
	const struct window *window = context;
	const struct window_line line = { .ready = ready_here, .context = self };
	if (window->engine->traits & ENGINE_EXTERNAL) /* so that its children are killed with it */
		(void)setpgid(0, 0);
	return window_worker_at(context, index, &line);
}
