/*
 * microbenchmark.c: what an enter, an exit, a put or a get costs, in ZeroMQ round trips: over plain
 * sockets and over libzmq, on one processor and on all.
 *
 * Each repetition takes its own REQ/REP round trip R as its unit, because machines differ.
 * perf/bench/README.md says what the figures mean.
 */
#include <errno.h>
#include <getopt.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "monitor/base/clock.h"
#include "sim/process/server_process.h"
#include "sim/process/workers.h"
#include "microbenchmark.h"
#include "perf/statistics/statistics.h"

enum { CAPACITY = 10, REPETITIONS_MAX = 100 };

#define SHARED_MEMORY(capacity)                                                                    \
	PER_OPERATION, 2, capacity, DMONITOR_ASYNC_EXIT, 0, work_storage,                          \
	    BOUNDED_BUFFER_SHARED_MEMORY
#define VARIABLES(capacity)                                                                        \
	PER_OPERATION, 2, capacity, DMONITOR_ASYNC_EXIT, 0, work_storage, BOUNDED_BUFFER_VARIABLES
#define OVER(measure, bar) RATIO, 0, measure, 0, bar, NULL, BOUNDED_BUFFER_SHARED_MEMORY

/* The first one is the unit of the others; a ratio is that of the one before it. */
static const struct measure measures[] = {
	{ "REQ/REP round trip (R)", PER_OPERATION, 2, 0, 0, 0, work_round_trip, 0 },
	{ "enter+exit, asynchronous", PER_OPERATION, 1, 1, DMONITOR_ASYNC_EXIT, 0.45, work_pair,
	  0 },
	{ "enter+exit, 1,000 monitors", PER_OPERATION, 1, MICROBENCHMARK_MONITORS_MAX,
	  DMONITOR_ASYNC_EXIT, 0, work_pair, 0 },
	{ "enter+exit, confirmed", PER_OPERATION, 1, 1, 0, 0.8, work_pair, 0 },
	{ "handovers, 2 workers", RATE, 2, 1, DMONITOR_ASYNC_EXIT, 0, work_contended, 0 },
	{ "handovers, 8 workers", RATE, 8, 1, DMONITOR_ASYNC_EXIT, 0, work_contended, 0 },
	{ "handovers, 64 workers", RATE, 64, 1, DMONITOR_ASYNC_EXIT, 0, work_contended, 0 },
	{ "signal to wakeup", PER_OPERATION, 2, 1, DMONITOR_ASYNC_EXIT, 0, work_signal, 0 },
	{ "buffer of 10, 1x1", RATE, 2, 1, DMONITOR_ASYNC_EXIT, 0, work_buffer, 0 },
	{ "buffer of 10, 4x4", RATE, 8, 1, DMONITOR_ASYNC_EXIT, 0, work_buffer, 0 },
	{ "buffer of 10, 32x32", RATE, 64, 1, DMONITOR_ASYNC_EXIT, 0, work_buffer, 0 },
	{ "min / max ops, 32 workers", EVENNESS, 32, 1, DMONITOR_ASYNC_EXIT, 0.95, work_contended,
	  0 },
	{ "put+get, shared memory, 10", SHARED_MEMORY(CAPACITY) },
	{ "put+get, variables, 10", VARIABLES(CAPACITY) },
	{ "variables / shared memory", OVER(12, 1.05) },
	{ "put+get, variables, 1", VARIABLES(1) },
	{ "put+get, variables, 100", VARIABLES(100) },
	{ "put+get, variables, 1,000", VARIABLES(1000) },
	{ "put+get, variables, 10,000", VARIABLES(10000) },
	{ "capacity 10,000 / 1", OVER(15, 1.20) },
	{ "enter+exit, lent", PER_OPERATION, 1, 1, DMONITOR_ASYNC_EXIT | DMONITOR_LEND, 0,
	  work_pair, 0 },
	{ "enters, 8 workers, lent", RATE, 8, 1, DMONITOR_ASYNC_EXIT | DMONITOR_LEND, 0,
	  work_contended, 0 },
	{ "buffer of 10, 1x1, lent", RATE, 2, 1, DMONITOR_ASYNC_EXIT | DMONITOR_LEND, 0,
	  work_buffer, 0 },
	{ "buffer of 10, 4x4, lent", RATE, 8, 1, DMONITOR_ASYNC_EXIT | DMONITOR_LEND, 0,
	  work_buffer, 0 },
};

enum { MEASURES = sizeof(measures) / sizeof(measures[0]) };

/* Each measure is taken in each way. */
static const struct way {
	const char *name;
	bool pinned;          /* to one processor */
	const char *endpoint; /* what its endpoints begin with */
} ways[] = {
	{ "plain sockets", true, "" },
	{ "libzmq", true, "zeromq+" },
	{ "plain sockets", false, "" },
	{ "libzmq", false, "zeromq+" },
};
enum { WAYS = sizeof(ways) / sizeof(ways[0]) };

static double figures[WAYS][MEASURES][REPETITIONS_MAX];

static int run_worker(void *context, size_t index, struct worker *self)
{
	struct board *board = context;

	return board->measure->work(board, index, self);
}

static double figure_of(const struct board *board, double unit_ns)
{
	const size_t workers = board->measure->workers;
	int64_t begin_ns = board->begin_ns[0], end_ns = board->end_ns[0];
	int64_t least = board->operations[0], most = board->operations[0], sum = 0;

	if (board->measure->kind == PER_OPERATION)
		return board->median_ns / unit_ns;
	for (size_t i = 0; i < workers; i++) {
		begin_ns = board->begin_ns[i] < begin_ns ? board->begin_ns[i] : begin_ns;
		end_ns = board->end_ns[i] > end_ns ? board->end_ns[i] : end_ns;
		least = board->operations[i] < least ? board->operations[i] : least;
		most = board->operations[i] > most ? board->operations[i] : most;
		sum += board->operations[i];
	}
	if (board->measure->kind == EVENNESS)
		return (double)least / (double)most;
	return (double)sum / ((double)(end_ns - begin_ns) / unit_ns);
}

/* Run the workers of one measurement against a server of its own. */
static int run_workers(struct board *board)
{
	const struct workers_plan plan = {
		.count = board->measure->workers, .run = run_worker, .context = board, .stop_fd = -1
	};
	struct workers *workers;
	int result = workers_start(&plan, &workers);

	if (result != 0)
		return result;
	result = workers_await_ready(workers, 10 * DMONITOR_NS_PER_S);
	if (result == 0) {
		workers_go(workers, dmonitor_clock_now_ns() + 20 * DMONITOR_NS_PER_MS);
		result = workers_await_end(workers, 60 * DMONITOR_NS_PER_S);
	}
	if (result != 0)
		fprintf(stderr, "microbenchmark: %s: %s\n", board->measure->name,
		        workers_error(workers));
	workers_free(&workers);
	return result;
}

static int take(struct board *board, const struct measure *measure, const struct way *way)
{
	struct server_process *server = NULL;
	char bind[64], error[256];
	const struct server_process_options options = { .bind = bind };
	int result = 0;

	memset(board, 0, sizeof(*board));
	board->measure = measure;
	if (measure != &measures[0]) {
		snprintf(bind, sizeof(bind), "%stcp://127.0.0.1:*", way->endpoint);
		result = server_process_start(&options, &server, error, sizeof(error));
		if (result != 0) {
			fprintf(stderr, "microbenchmark: %s\n", error);
			return result;
		}
		snprintf(board->endpoint, sizeof(board->endpoint), "%s",
		         server_process_endpoint(server));
	}
	result = run_workers(board);
	if (server_process_stop(&server, error, sizeof(error)) != 0)
		fprintf(stderr, "microbenchmark: %s\n", error);
	return result;
}

/* The median and the extremes, for which they are sorted. */
static double print_figures(const struct measure *measure, double *values, size_t count)
{
	const double median = statistics_median(values, count);
	const double scale = measure == &measures[0] ? 1000 : 1;
	const int digits = measure == &measures[0] ? 1 : 3;

	printf(" %9.*f (%.*f .. %.*f)", digits, median / scale, digits, values[0] / scale, digits,
	       values[count - 1] / scale);
	return median;
}

/* Two ways side by side, of which the first is to reach the bars. */
static void print_ways(size_t first, bool has_bars, size_t repetitions)
{
	static const char *const units[] = { "R", "per R", "", "" };

	printf("\n%-34s %-28s %s\n", ways[first].pinned ? "on one CPU" : "on all CPUs",
	       ways[first].name, ways[first + 1].name);
	for (int m = 0; m < MEASURES; m++) {
		const struct measure *measure = &measures[m];
		const bool less = measure->kind == PER_OPERATION || measure->kind == RATIO;
		double median;

		printf("%-26s %-6s", measure->name, m == 0 ? "us" : units[measure->kind]);
		median = print_figures(measure, figures[first][m], repetitions);
		printf("%*s", 2, "");
		print_figures(measure, figures[first + 1][m], repetitions);
		if (has_bars && measure->bar != 0)
			printf("  %s %.2f %s", less ? "<=" : ">=", measure->bar,
			       (less ? median <= measure->bar : median >= measure->bar) ? "reached"
			                                                                : "MISSED");
		printf("\n");
	}
}

static int pin(int cpu)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET((size_t)cpu, &set);
	return sched_setaffinity(0, sizeof(set), &set) == 0 ? 0 : errno;
}

/* All measures in one way, once, in units of an R of their own. */
static int measure_once(struct board *board, size_t way, int repetition)
{
	double unit_ns = 1;

	for (int m = 0; m < MEASURES; m++) {
		double *figure = &figures[way][m][repetition];

		if (measures[m].kind == RATIO) {
			*figure = figures[way][m - 1][repetition] /
			          figures[way][measures[m].monitors][repetition];
			continue;
		}
		if (take(board, &measures[m], &ways[way]) != 0)
			return 1;
		*figure = figure_of(board, unit_ns);
		if (m == 0)
			unit_ns = *figure;
	}
	return 0;
}

static int measure_all(struct board *board, int repetitions, int cpu, const cpu_set_t *all)
{
	for (int i = 0; i < repetitions; i++) {
		for (size_t way = 0; way < WAYS; way++) {
			if (ways[way].pinned ? pin(cpu) != 0
			                     : sched_setaffinity(0, sizeof(*all), all) != 0)
				return 1;
			if (measure_once(board, way, i) != 0)
				return 1;
		}
		fprintf(stderr, "repetition %d of %d done\n", i + 1, repetitions);
	}
	printf("Median (min .. max) of %d repetitions. R is one ZeroMQ REQ/REP round trip:\n"
	       "\"R\" marks a latency in round trips, \"per R\" operations per round trip.\n"
	       "Exits are asynchronous unless marked confirmed. NxM is producers x consumers.\n"
	       "The number after a storage type is the buffer capacity.\n"
	       "On all CPUs, plain sockets are checked against targets for an idle machine.\n",
	       repetitions);
	print_ways(0, false, (size_t)repetitions);
	print_ways(2, true, (size_t)repetitions);
	return 0;
}

static const char help_text[] =
    "usage: microbenchmark [--cpu N] [--repetitions N]\n\n"
    "Measures enter+exit, lock handovers, signals and the bounded buffer, relative\n"
    "to a ZeroMQ REQ/REP round trip over TCP measured in the same run. Each test\n"
    "runs over plain sockets and over libzmq, first on one CPU and then on all CPUs.\n\n"
    "  --cpu N          CPU for the single-CPU tests (default 1, or 0 if the machine\n"
    "                   has only one CPU)\n"
    "  --repetitions N  number of passes over all tests, 1 to 100 (default 5)\n"
    "  --help           print this help\n";

int main(int argc, char **argv)
{
	static const struct option options[] = { { "cpu", required_argument, NULL, 'c' },
		                                 { "repetitions", required_argument, NULL, 'r' },
		                                 { "help", no_argument, NULL, 'h' },
		                                 { NULL, 0, NULL, 0 } };
	struct board *board =
	    mmap(NULL, sizeof(*board), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	cpu_set_t all;
	int repetitions = 5;
	int cpu = -1;
	int option;

	signal(SIGCHLD, SIG_DFL); /* where it is ignored no child can be waited for */
	while ((option = getopt_long(argc, argv, "", options, NULL)) != -1) {
		if (option == 'h')
			return fputs(help_text, stdout) < 0;
		if (option == '?')
			return 2;
		*(option == 'c' ? &cpu : &repetitions) = atoi(optarg);
	}
	if (repetitions < 1 || repetitions > REPETITIONS_MAX || board == MAP_FAILED) {
		fprintf(stderr, "microbenchmark: --repetitions must be from 1 to 100\n");
		return 2;
	}
	sched_getaffinity(0, sizeof(all), &all);
	if (cpu < 0)
		cpu = CPU_ISSET(1, &all) ? 1 : 0;
	if (pin(cpu) != 0) {
		fprintf(stderr, "microbenchmark: cannot run on CPU %d: %s\n", cpu, strerror(errno));
		return 2;
	}
	return measure_all(board, repetitions, cpu, &all);
}
