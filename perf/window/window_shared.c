/* window_shared.c: where everything lies in the mapping, and what it says in the end. */
#include "window_shared.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "../../monitor/clock.h"
#include "../../sim/actor.h"
#include "../base/sentence.h"
#include "window_samples.h"

/* More operations than a worker can do in a second with a server; and more than all may do in a
 * run, which then fails: 1 GiB. Room in a log costs no memory until it is written. */
#define LOG_ENTRIES_PER_S       100000
#define LOG_ENTRIES_PER_S_LOCAL 1000000 /* without a server, or with a queue */
#define LOG_ENTRIES_LEAST       65536
#define LOG_ENTRIES_MOST        (64 << 20)

static size_t ceiling(int64_t duration_ns, int64_t part_ns)
{
	return part_ns > 0 ? (size_t)((duration_ns + part_ns - 1) / part_ns) : 0;
}

/* How many intervals the warm-up has, and the window with what may end after it; and both of them
 * in turn. */
static size_t warmup_intervals(const struct window *window)
{
	const struct factors *factors = window->factors;
	return ceiling(factors->warmup_ns, factors->interval_ns);
}

static size_t window_intervals(const struct window *window)
{
	const struct factors *factors = window->factors;
	return ceiling(factors->duration_ns + factors->drain_ns, factors->interval_ns);
}

static size_t intervals_at_once(const struct window *window)
{
	size_t warmup = warmup_intervals(window);
	size_t measured = window_intervals(window);
	return warmup > measured ? warmup : measured;
}

static size_t intervals_of_clock(const struct window *window)
{
	return warmup_intervals(window) + intervals_at_once(window);
}

static struct series deal_series(const struct window *window, size_t count,
                                 struct series_interval **next)
{
	struct series series = { .interval_ns = window->factors->interval_ns,
		                 .count = count,
		                 .intervals = *next };
	*next += count;
	return series;
}

/* Give each worker its intervals: of service times, and in mode open of response times. */
static void deal_intervals(struct window *window)
{
	struct series_interval *next = window->intervals;
	for (size_t i = 0; i < window->workers; i++) {
		struct window_worker *own = &window->own[i];
		bool measured = workload_seat(window->factors, i).role != ROLE_HOLDER;
		own->joined.batches = window->factors->batch > 1;
		for (enum operation_clock clock = 0; clock < window->clocks; clock++) {
			own->warmup[clock] = deal_series(window, warmup_intervals(window), &next);
			own->tally.series[clock] =
			    deal_series(window, measured ? intervals_at_once(window) : 0, &next);
		}
	}
}

/* The next ${bytes} of the mapping, as far as that is there. */
static void *take(struct window *window, size_t bytes)
{
	char *memory = (char *)window->own;
	size_t at = window->bytes;
	window->bytes += (bytes + 63) / 64 * 64;
	return memory != NULL ? memory + at : NULL;
}

bool window_of_items(const struct window *window)
{
	return window->factors->duration_ns == 0;
}

bool window_has_warmup(const struct window *window)
{
	return window_of_items(window) ? window->factors->warmup > 0
	                               : window->factors->warmup_ns > 0;
}

void window_arrivals(const struct window *window, size_t index, bool warmup, int64_t start_ns,
                     struct arrivals *arrivals)
{
	const struct factors *factors = window->factors;
	const struct workload_seat seat = workload_seat(factors, index);
	const size_t producers = workload_count(factors, ROLE_PRODUCER);
	const size_t sharers = producers + workload_count(factors, ROLE_LOCKER) +
	                       workload_count(factors, ROLE_BROADCASTER);
	const uint64_t phase_number = !warmup && window_has_warmup(window) ? 2 : 1;
	arrivals_init(arrivals, factors, sharers,
	              seat.number + (seat.role == ROLE_PRODUCER ? 0 : producers),
	              (uint64_t)window->seed + phase_number, start_ns);
	if (warmup)
		arrivals_hold(arrivals, factors->duration_ns);
}

static uint64_t share(const struct window *window, uint64_t items, size_t index)
{
	struct workload_seat seat = workload_seat(window->factors, index);
	return actor_share(items, workload_count(window->factors, seat.role), seat.number);
}

uint64_t window_share(const struct window *window, int64_t items, size_t index)
{
	return share(window, (uint64_t)(items * window->factors->producers), index);
}

uint64_t window_prefill(const struct window *window, size_t index)
{
	bool half = window->factors->prefill == PREFILL_HALF;
	return half ? share(window, (uint64_t)window->factors->capacity / 2, index) : 0;
}

size_t window_loggers(const struct window *window)
{
	return workload_count(window->factors, ROLE_PRODUCER) +
	       workload_count(window->factors, ROLE_CONSUMER);
}

size_t window_members(const struct window *window, enum workload_role role, size_t number)
{
	size_t monitors = workload_monitors(window->factors, role);
	return (workload_count(window->factors, role) + monitors - 1 - number) / monitors;
}

bool window_at_buffer(const struct window *window, enum workload_role role)
{
	return role == ROLE_PRODUCER || role == ROLE_CONSUMER ||
	       (role == ROLE_HOLDER && window_loggers(window) > 0);
}

bool window_share_monitor(const struct window *window, size_t one, size_t other)
{
	struct workload_seat a = workload_seat(window->factors, one);
	struct workload_seat b = workload_seat(window->factors, other);
	size_t monitors = workload_monitors(window->factors, a.role);
	return window_at_buffer(window, a.role) == window_at_buffer(window, b.role) &&
	       a.number % monitors == b.number % monitors;
}

unsigned char *window_item(const struct window *window, size_t index)
{
	return window->payloads + index * (size_t)window->factors->payload_bytes;
}

static bool has_rounds(const struct window *window)
{
	return workload_run_kind(window->factors) == RUN_WITH_FAULTS;
}

/* How many entries the log of worker ${index} can have. */
static size_t log_room(const struct window *window, size_t index)
{
	const struct factors *factors = window->factors;
	if (window_of_items(window))
		return (size_t)(window_share(window, factors->warmup, index) +
		                window_share(window, factors->items, index) +
		                window_prefill(window, index));
	size_t logs = window_loggers(window);
	if (factors->workers == WORKERS_JOINED)
		logs = window->workers; /* lockers log their fencing tokens */
	if (!window->engine->audited || index >= logs)
		return 0;
	if (has_rounds(window))
		return rounds_log_room(factors);
	int64_t lasts_ns = factors->warmup_ns + factors->duration_ns + factors->drain_ns;
	bool fast = !window->engine->needs_server || workload_has_queue(factors);
	size_t per_s =
	    (size_t)factors->batch * (fast ? LOG_ENTRIES_PER_S_LOCAL : LOG_ENTRIES_PER_S);
	size_t wanted = LOG_ENTRIES_LEAST + ceiling(lasts_ns, DMONITOR_NS_PER_S) * per_s;
	size_t most = LOG_ENTRIES_MOST / logs;
	return wanted < most ? wanted : most;
}

/* Give each worker its log. */
static void deal_logs(struct window *window)
{
	struct audit_entry *next = window->entries;
	for (size_t i = 0; i < window->workers; i++) {
		size_t room = log_room(window, i);
		window->own[i].log =
		    (struct audit_log){ .entries = room > 0 ? next : NULL, .room = room };
		if (window->doubts != NULL) {
			window->own[i].log.doubts = window->doubts + (next - window->entries);
			window->own[i].log.deliveries =
			    window->deliveries + (next - window->entries);
		}
		next += room;
	}
}

static void lay_out(struct window *window)
{
	size_t workers = window->workers;
	size_t entries = 0;
	for (size_t i = 0; i < workers; i++)
		entries += log_room(window, i);
	window->bytes = 0;
	take(window, workers * sizeof(*window->own));
	window->courts = take(window, (window->monitors + 1) * sizeof(*window->courts));
	window->pairs = take(window, workers / 2 * sizeof(*window->pairs));
	window->groups = take(window, window->monitors * sizeof(*window->groups));
	window->resting = take(window, window->monitors * sizeof(*window->resting));
	window->intervals =
	    take(window, workers * window->intervals_each * sizeof(*window->intervals));
	window->samples = take(window, window_samples_bytes(window));
	window->entries = take(window, entries * sizeof(*window->entries));
	window->traces = take(window, item_traces_bytes(window, entries));
	if (!has_rounds(window))
		return;
	window->rounds = take(window, sizeof(*window->rounds));
	window->doubts = take(window, entries * sizeof(*window->doubts));
	window->deliveries = take(window, entries * sizeof(*window->deliveries));
	window->payloads =
	    take(window, window_loggers(window) * (size_t)window->factors->payload_bytes);
}

int window_init(struct window *window)
{
	const struct factors *factors = window->factors;
	window->workers = workload_workers(factors);
	window->monitors = (size_t)factors->monitors;
	window->clocks = factors->mode == MODE_OPEN ? OPERATION_CLOCKS : 1;
	window->intervals_each = window->clocks * intervals_of_clock(window);
	window->own = NULL;
	lay_out(window);
	void *memory = mmap(NULL, window->bytes, PROT_READ | PROT_WRITE,
	                    MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (memory == MAP_FAILED)
		return errno;
	window->own = memory;
	lay_out(window);
	deal_intervals(window);
	deal_logs(window);
	window_samples_deal(window);
	item_traces_deal(window);
	return 0;
}

void window_fini(struct window *window)
{
	munmap(window->own, window->bytes);
	window->own = NULL;
}

void window_begin(struct window *window)
{
	const struct factors *factors = window->factors;
	size_t listeners = workload_count(factors, ROLE_LISTENER);
	memset(window->pairs, 0, window->workers / 2 * sizeof(*window->pairs));
	memset(window->groups, 0, window->monitors * sizeof(*window->groups));
	memset(window->resting, 0, window->monitors * sizeof(*window->resting));
	for (size_t i = 0; i < listeners; i++)
		window->groups[i % window->monitors].listeners++;
}

void window_buffer_name(const struct window *window, size_t number, char text[KEYS_TEXT_BYTES])
{
	if (workload_monitors(window->factors, ROLE_PRODUCER) == 1)
		sentence(text, KEYS_TEXT_BYTES, "%s", window->name);
	else
		sentence(text, KEYS_TEXT_BYTES, "%s.%zu", window->name, number);
}

/* The logs of those of ${role} that belong to buffer ${number}; how many there are. */
static size_t gather(const struct window *window, enum workload_role role, size_t number,
                     struct audit_log *logs)
{
	size_t buffers = workload_monitors(window->factors, role);
	size_t count = workload_count(window->factors, role);
	size_t first = role == ROLE_CONSUMER ? workload_count(window->factors, ROLE_PRODUCER) : 0;
	size_t found = 0;
	for (size_t i = number; i < count; i += buffers)
		logs[found++] = window->own[first + i].log;
	return found;
}

/* The overlaps that lock holders saw at buffer ${number}, with workers numbered as in its logs. */
static size_t gather_overlaps(const struct window *window, size_t number,
                              struct audit_overlap overlaps[ROUNDS_OVERLAPS])
{
	size_t buffers = workload_monitors(window->factors, ROLE_PRODUCER);
	size_t count = atomic_load(&window->rounds->overlap_count);
	size_t found = 0;
	for (size_t i = 0; i < count && i < ROUNDS_OVERLAPS; i++) {
		const struct audit_overlap *seen = &window->rounds->overlaps[i];
		struct workload_seat seat = workload_seat(window->factors, seen->worker);
		size_t first =
		    seat.role == ROLE_CONSUMER ? window_members(window, ROLE_PRODUCER, number) : 0;
		if (seat.number % buffers == number)
			overlaps[found++] =
			    (struct audit_overlap){ first + seat.number / buffers, seen->token };
	}
	return found;
}

static int audit_buffer(const struct window *window, size_t number, struct audit_log *logs,
                        struct audit_result *sum)
{
	struct audit_result result;
	struct audit_input input = { .queue = workload_has_queue(window->factors),
		                     .ack = window->factors->ack == ACK_YES,
		                     .batch = (size_t)window->factors->batch,
		                     .capacity = (size_t)window->factors->capacity };
	input.producers = gather(window, ROLE_PRODUCER, number, logs);
	input.puts = logs;
	input.gets = logs + input.producers;
	input.consumers = gather(window, ROLE_CONSUMER, number, logs + input.producers);
	struct audit_overlap overlaps[ROUNDS_OVERLAPS];
	if (window->rounds != NULL) {
		input.strict = window->factors->storage == BOUNDED_BUFFER_VARIABLES;
		input.overlaps = overlaps;
		input.overlap_count = gather_overlaps(window, number, overlaps);
	}
	int failure = audit_run(&input, &result);
	if (failure == 0)
		audit_add(sum, &result);
	return failure;
}

int window_audit(const struct window *window, struct audit_result *result, uint64_t *intrusions,
                 uint64_t *unsignalled)
{
	uint64_t entries = 0;
	uint64_t counted = 0;
	int failure = 0;
	*result = (struct audit_result){ 0 };
	*intrusions = *unsignalled = 0;
	for (size_t i = 0; i < window->workers; i++) {
		*intrusions += window->own[i].intrusions;
		*unsignalled += window->own[i].unsignalled;
		entries += window->own[i].entries;
	}
	for (size_t i = 0; i < window->monitors; i++)
		counted += window->courts[i].entries;
	*intrusions += entries > counted ? entries - counted : counted - entries;
	if (workload_count(window->factors, ROLE_PRODUCER) == 0)
		return 0;
	struct audit_log *logs = calloc(window->workers, sizeof(*logs));
	if (logs == NULL)
		return ENOMEM;
	size_t buffers = workload_monitors(window->factors, ROLE_PRODUCER);
	for (size_t i = 0; i < buffers && failure == 0; i++)
		failure = audit_buffer(window, i, logs, result);
	free(logs);
	return failure;
}
