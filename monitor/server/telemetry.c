/* telemetry.c: exports health and metrics. The main loop periodically publishes a sample of the
 * metrics, which is also its heartbeat. One thread serves HTTP and another writes the --metrics
 * file. They read only that sample and the server's health, so they keep working while the main
 * loop is blocked, and never block it. */
#include "telemetry.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <unistd.h>

#include "monitor/client/client_thread.h"
#include "monitor/base/clock.h"
#include "monitor/transport/server_log.h"
#include "http_port.h"
#include "metrics_file.h"
#include "outputs.h"

#define PERIOD_NS (100 * DMONITOR_NS_PER_MS)
/* The sampling period while a scan of the core is unfinished, or /metrics was just requested. */
#define SHORT_PERIOD_NS (10 * DMONITOR_NS_PER_MS)
#define FILE_CHECK_MS   500
#define STALLED_NS      (3 * DMONITOR_NS_PER_S)
/* If periodic sampling is off, the minimum interval between on-demand scans of the whole core. */
#define FULL_SCAN_NS (5 * DMONITOR_NS_PER_S)

struct telemetry {
	const struct server_health *health;
	const struct server_keys *keys;
	const struct dmonitor_transport *transport;
	bool has_journal;
	int64_t start_ns;
	int stop; /* becomes readable when the threads must exit */
	struct http_port port;
	const char *file_path;
	/* Only for the main thread. */
	pthread_t threads[2];
	size_t thread_count;
	struct metrics_sample current;
	struct dmonitor_scan scan;
	int64_t due_ns, full_scan_due_ns;
	/* Shared between the threads. */
	pthread_mutex_t lock; /* guards the published sample */
	struct metrics_sample published;
	_Atomic int64_t published_ns, scraped_ns;
	_Atomic bool file_checked;
	/* The last time at which the main loop was allowed to block, for example on an unavailable
	 * journal. Only the time since then can count as a stall. */
	_Atomic int64_t excused_ns;
};

struct verdict {
	enum server_role role;
	enum journal_state journal;
	bool stalled, ready;
};

static struct verdict judge(struct telemetry *telemetry)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	struct verdict verdict = { .role = telemetry->health->role,
		                   .journal = telemetry->health->journal.state };

	if (verdict.journal != JOURNAL_AVAILABLE ||
	    (verdict.role != SERVER_ACTIVE && verdict.role != SERVER_STANDBY)) {
		telemetry->excused_ns = now_ns;
		return verdict;
	}
	verdict.stalled = now_ns - MAX(telemetry->published_ns, telemetry->excused_ns) > STALLED_NS;
	verdict.ready = verdict.role == SERVER_ACTIVE && !verdict.stalled;
	return verdict;
}

static int64_t value_if(bool known, int64_t value)
{
	return known ? value : METRICS_ABSENT;
}

/* Set the values that change even while the main loop is blocked. */
static void add_health(struct telemetry *telemetry, struct metrics_sample *sample)
{
	const struct journal_health *journal = &telemetry->health->journal;
	const struct verdict verdict = judge(telemetry);
	const int64_t now_ns = dmonitor_clock_now_ns();
	const int64_t delay_ns = now_ns - telemetry->published_ns - PERIOD_NS;

	sample->role = verdict.role;
	sample->ready = verdict.ready;
	sample->uptime_ns = now_ns - telemetry->start_ns;
	sample->loop_delay_ns = MAX(delay_ns, 0);
	sample->dropped_lines = outputs_dropped_lines();
	sample->journal_available =
	    value_if(telemetry->has_journal, verdict.journal == JOURNAL_AVAILABLE);
	sample->journal_full = value_if(telemetry->has_journal, verdict.journal == JOURNAL_FULL);
	sample->compaction_fails = value_if(telemetry->has_journal, journal->compaction_fails);
	sample->journal_bytes = value_if(journal->size_bytes > 0, journal->size_bytes);
	sample->journal_quota_bytes = value_if(journal->quota_bytes > 0, journal->quota_bytes);
}

/* ----- The background threads ----- */

static void read_sample(struct telemetry *telemetry, struct metrics_sample *sample)
{
	pthread_mutex_lock(&telemetry->lock);
	*sample = telemetry->published;
	pthread_mutex_unlock(&telemetry->lock);
	add_health(telemetry, sample);
}

static bool page_is_stale(void *context, const char *path, int64_t arrival_ns)
{
	struct telemetry *telemetry = context;

	/* Delay the reply: the server prints "listening" just before its role becomes active. */
	if (telemetry->health->role == SERVER_STARTING)
		return true;
	if (strcmp(path, "/metrics") != 0)
		return false;
	telemetry->scraped_ns = arrival_ns;
	return judge(telemetry).ready && telemetry->published_ns < arrival_ns;
}

static unsigned print_page(void *telemetry, const char *path, FILE *body)
{
	static const char *const problems[] = { [JOURNAL_AVAILABLE] = "",
		                                [JOURNAL_UNAVAILABLE] = ": journal unavailable",
		                                [JOURNAL_FULL] = ": journal full" };
	const struct verdict verdict = judge(telemetry);
	const bool asks_ready = strcmp(path, "/ready") == 0;
	struct metrics_sample sample;

	if (strcmp(path, "/metrics") == 0) {
		read_sample(telemetry, &sample);
		metrics_print_sample(body, &sample);
		return 200;
	}
	if (!asks_ready && strcmp(path, "/health") != 0) {
		fputs("not found; use /metrics, /health or /ready\n", body);
		return 404;
	}
	fprintf(body, "%s%s\n", server_role_words[verdict.role],
	        verdict.stalled ? ": main loop stalled" : problems[verdict.journal]);
	return (asks_ready ? verdict.ready : !verdict.stalled) ? 200 : 503;
}

/* Returns false as soon as the thread must exit. */
static bool sleep_until(const struct telemetry *telemetry, int64_t due_ns)
{
	struct pollfd stop = { .fd = telemetry->stop, .events = POLLIN };

	return poll(&stop, 1, dmonitor_clock_milliseconds_to(due_ns)) <= 0;
}

static void *run_http(void *context)
{
	struct telemetry *telemetry = context;
	int64_t due_ns = 0;

	while (sleep_until(telemetry, due_ns)) {
		due_ns = dmonitor_clock_now_ns() + PERIOD_NS;
		/* Call judge() even without requests: it notes when the main loop may block. */
		http_port_update(&telemetry->port, judge(telemetry).role == SERVER_ACTIVE);
		if (telemetry->port.http != NULL)
			http_serve(telemetry->port.http, due_ns, telemetry->stop);
	}
	return NULL;
}

static void *run_file(void *context)
{
	struct telemetry *telemetry = context;
	struct metrics_sample sample;
	struct metrics_file file;

	metrics_file_init(&file, telemetry->file_path);
	telemetry->file_checked = true;
	while (sleep_until(telemetry, dmonitor_clock_now_ns() + PERIOD_NS)) {
		read_sample(telemetry, &sample);
		metrics_file_update(&file, &sample);
	}
	metrics_file_fini(&file);
	return NULL;
}

/* ----- The main thread ----- */

static int start_thread(struct telemetry *telemetry, void *(*run)(void *))
{
	int result;

	if (telemetry->stop < 0)
		telemetry->stop = eventfd(0, EFD_CLOEXEC);
	result = telemetry->stop < 0
	             ? errno
	             : dmonitor_thread_start(&telemetry->threads[telemetry->thread_count], NULL,
	                                     run, telemetry);
	if (result == 0)
		telemetry->thread_count++;
	else
		fprintf(stderr, "monitor_server: cannot start a thread for metrics: %s\n",
		        strerror(result));
	return result;
}

int telemetry_open(const struct server_options *options, const struct server_health *health,
                   struct dmonitor_transport *transport, const struct server_keys *keys,
                   struct telemetry **telemetry)
{
	struct telemetry *made = malloc(sizeof(*made));
	const struct http_pages pages = { page_is_stale, print_page, made };
	int result = 0;

	if (made == NULL)
		return server_fail(ENOMEM, "cannot start: %s", strerror(ENOMEM));
	*made = (struct telemetry){
		.health = health,
		.keys = keys,
		.transport = transport,
		.has_journal = options->journal_path != NULL,
		.start_ns = dmonitor_clock_now_ns(),
		.stop = -1,
		.file_path = options->metrics_path,
		.port.claim = -1,
		.current = { .limits = options->core.limits,
		             .certificate_expiry_s = METRICS_ABSENT,
		             .max_connections = options->gate.connections },
		.lock = PTHREAD_MUTEX_INITIALIZER,
	};
	made->published = made->current;
	made->published_ns = made->start_ns;
	if (options->http_address != NULL &&
	    (result = http_port_init(&made->port, options, &pages)) == 0)
		result = start_thread(made, run_http);
	if (result == 0 && options->metrics_path != NULL) {
		result = start_thread(made, run_file);
		/* Let the thread inspect the metrics file before the journal is opened. If both are
		 * the same file by mistake, closing it later would drop SQLite's locks. */
		for (int i = 0; i < FILE_CHECK_MS && result == 0 && !made->file_checked; i++)
			poll(NULL, 0, 1);
	}
	if (result == 0)
		*telemetry = made;
	else
		telemetry_close(&made);
	return result;
}

void telemetry_close(struct telemetry **address)
{
	struct telemetry *telemetry = *address;

	if (telemetry == NULL)
		return;
	if (telemetry->stop >= 0) {
		eventfd_write(telemetry->stop, 1);
		for (size_t i = 0; i < telemetry->thread_count; i++)
			if (!outputs_join(telemetry->threads[i]))
				return; /* the blocked thread still uses ${telemetry} */
		close(telemetry->stop);
	}
	http_port_fini(&telemetry->port);
	free(telemetry);
	*address = NULL;
}

int64_t telemetry_due_ns(const struct telemetry *telemetry)
{
	return telemetry->thread_count == 0 ? INT64_MAX : telemetry->due_ns;
}

/* Scan the next batch of the core's objects and publish a sample. Returns true after the last. */
static bool publish(struct telemetry *telemetry, const struct dmonitor_core *core,
                    int64_t core_now_ns)
{
	struct metrics_sample *sample = &telemetry->current;
	bool complete = true;

	sample->certificate_expiry_s =
	    value_if(telemetry->keys->has_tls, server_keys_expiry_s(telemetry->keys));
	if (core != NULL) {
		dmonitor_core_totals(core, &sample->totals);
		complete = dmonitor_core_scan(core, core_now_ns, &telemetry->scan, &sample->gauges);
		sample->connections = dmonitor_transport_connections(telemetry->transport);
		sample->busy_ns = (double)dmonitor_transport_busy_ns(telemetry->transport);
	}
	if (pthread_mutex_trylock(&telemetry->lock) == 0) {
		telemetry->published = *sample;
		telemetry->published_ns = dmonitor_clock_now_ns();
		pthread_mutex_unlock(&telemetry->lock);
	}
	return complete;
}

void telemetry_update(struct telemetry *telemetry, const struct dmonitor_core *core,
                      int64_t core_now_ns)
{
	int64_t now_ns;

	if (telemetry->thread_count == 0 || (now_ns = dmonitor_clock_now_ns()) < telemetry->due_ns)
		return;
	if (publish(telemetry, core, core_now_ns) && now_ns - telemetry->scraped_ns > 2 * PERIOD_NS)
		telemetry->due_ns = now_ns + PERIOD_NS;
	else
		telemetry->due_ns = now_ns + SHORT_PERIOD_NS;
}

void telemetry_note_commit(struct telemetry *telemetry, int64_t duration_ns)
{
	metrics_observe(&telemetry->current.commits, duration_ns);
}

void telemetry_print(struct telemetry *telemetry, const struct dmonitor_core *core,
                     int64_t core_now_ns, FILE *file)
{
	const bool on_demand = telemetry->thread_count == 0;

	if (on_demand)
		telemetry->scan = (struct dmonitor_scan){ 0 };
	if (!publish(telemetry, core, core_now_ns) && on_demand &&
	    dmonitor_clock_now_ns() >= telemetry->full_scan_due_ns) {
		while (!publish(telemetry, core, core_now_ns))
			continue;
		telemetry->full_scan_due_ns = dmonitor_clock_now_ns() + FULL_SCAN_NS;
	}
	add_health(telemetry, &telemetry->current);
	metrics_print_sample(file, &telemetry->current);
}
