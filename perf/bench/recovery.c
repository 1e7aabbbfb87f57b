/*
 * recovery.c: a benchmark of dying: how long until the others go on after a process is killed while
 * it holds, queues, waits, or has been signalled; our monitors over tcp and ipc next to a robust
 * pthread mutex with its condition variable in shared memory, interleaved in one run.
 * perf/bench/README.md has the formulas.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/options.h"
#include "perf/recovery/recovery_attempt.h"
#include "perf/statistics/statistics.h"
#include "sim/process/interrupt.h"
#include "sim/process/server_process.h"
#include "recovery_observe.h"
#include "monitor/base/standard_output.h"

enum { RECOVERY_KILLS_MAX = 1000 };

/* All attempts of one fault under one system. */
struct recovery_cell {
	double first_ms[RECOVERY_KILLS_MAX]; /* of those where the others went on */
	size_t went_on;
	size_t kills;
	size_t signals, lost, blocked, early, unnoticed, disturbed;
};

/* What is aimed at on an idle machine. */
#define MEDIAN_AIM_MS  100.0
#define WORST_AIM_MS   500.0
#define STOPPED_AIM_MS (RECOVERY_LEASE_MS + 250.0)

static struct recovery_system systems[] = {
	{ .name = "monitor, tcp", .verifies_lease = true, .observe = recovery_observe_server },
	{ .name = "monitor, ipc", .verifies_lease = true, .observe = recovery_observe_server },
	{ .name = "pthread", .observe = recovery_observe_futex },
};

enum { SYSTEMS = sizeof(systems) / sizeof(systems[0]) };

/* Of each system's server. NULL: the system is the engine `local`. */
static const char *const transports[SYSTEMS] = { "tcp", "ipc", NULL };

struct options {
	size_t kills;
	int64_t limit_ms;
	const char *csv;
};

struct campaign {
	int stop_fd; /* readable after Ctrl-C; the attempt then removes its shared memory */
	const struct options *options;
	char prefix[64];
	struct factors factors[SYSTEMS];
	struct server_process *servers[SYSTEMS];
	struct route *routes[SYSTEMS];
	FILE *csv;
	struct recovery_cell cells[RECOVERY_FAULTS][SYSTEMS];
};

static void recovery_cell_add(struct recovery_cell *cell, const struct recovery_outcome *outcome)
{
	if (outcome->first_ns >= 0)
		cell->first_ms[cell->went_on++] =
		    (double)outcome->first_ns / (double)DMONITOR_NS_PER_MS;
	cell->kills++;
	cell->signals += (size_t)outcome->signals;
	cell->lost += (size_t)outcome->lost;
	cell->blocked += outcome->blocked;
	cell->early += outcome->early;
	cell->unnoticed += outcome->unnoticed;
	cell->disturbed += outcome->disturbed;
}

/* What a system of ours promises whatever the machine does: the others go on, no signal is lost,
 * nobody blocks, a lease is neither cut short nor ignored. */
static bool recovery_cell_kept(const struct recovery_cell *cell)
{
	return cell->went_on == cell->kills && cell->lost == 0 && cell->blocked == 0 &&
	       cell->early == 0 && cell->unnoticed == 0 && cell->disturbed == 0;
}

static const char *verdict(enum recovery_fault fault, const struct recovery_cell *cell,
                           double median_ms, double worst_ms)
{
	const bool reached = fault == RECOVERY_HOLDER_STOPPED
	                         ? worst_ms <= STOPPED_AIM_MS
	                         : median_ms <= MEDIAN_AIM_MS && worst_ms <= WORST_AIM_MS;

	if (!recovery_cell_kept(cell))
		return "  BROKEN";
	return reached ? "  reached" : "  MISSED";
}

static void recovery_print_row(FILE *file, const struct recovery_system *system,
                               enum recovery_fault fault, struct recovery_cell *cell)
{
	/* Which sorts them, too. */
	const double median_ms = statistics_median(cell->first_ms, cell->went_on);
	const double worst_ms = cell->went_on == 0 ? 0 : cell->first_ms[cell->went_on - 1];

	fprintf(file, "%-25s %-13s %5zu ", recovery_fault_name(fault), system->name, cell->kills);
	if (cell->went_on == 0)
		fprintf(file, "%11s %11s %11s", "-", "-", "-");
	else
		fprintf(file, "%11.2f %11.2f %11.2f", cell->first_ms[0], median_ms, worst_ms);
	fprintf(file, " %6zu", cell->kills - cell->went_on);
	if (cell->signals == 0)
		fprintf(file, " %8s %5s %8s", "-", "-", "-");
	else
		fprintf(file, " %8zu %5zu %8zu", cell->signals, cell->lost, cell->blocked);
	if (system->verifies_lease)
		fputs(verdict(fault, cell, median_ms, worst_ms), file);
	fputc('\n', file);
	if (cell->early + cell->unnoticed + cell->disturbed > 0)
		fprintf(file,
		        "  takeovers before the lease expired: %zu; late exits without ESTALE: "
		        "%zu; next owner disturbed: %zu\n",
		        cell->early, cell->unnoticed, cell->disturbed);
}

static void recovery_csv_row(FILE *file, const struct recovery_system *system,
                             enum recovery_fault fault, size_t attempt,
                             const struct recovery_outcome *outcome)
{
	fprintf(file, "\"%s\",\"%s\",%zu,", recovery_fault_name(fault), system->name, attempt);
	if (outcome->first_ns >= 0)
		fprintf(file, "%" PRId64, outcome->first_ns);
	fprintf(file, ",%" PRId64 ",%" PRId64 ",%d,%d,%d,%d\n", outcome->signals, outcome->lost,
	        outcome->blocked, outcome->early, outcome->unnoticed, outcome->disturbed);
	fflush(file);
}

/* Without a lease a stopped holder holds as long as it is stopped; there is nothing to time. */
static bool applies(const struct recovery_system *system, enum recovery_fault fault)
{
	return fault != RECOVERY_HOLDER_STOPPED || system->verifies_lease;
}

static int open_system(struct campaign *campaign, size_t s, char *error, size_t room_bytes)
{
	struct factors *factors = &campaign->factors[s];
	char bind[128];
	int result;

	factors->engine = transports[s] != NULL ? ENGINE_MONITOR : ENGINE_LOCAL;
	factors->exit_mode = EXIT_CONFIRMED;
	systems[s].engine = engine_of(factors->engine);
	systems[s].factors = factors;
	systems[s].prefix = campaign->prefix;
	if (transports[s] == NULL)
		return 0;
	result = server_process_endpoint_for(transports[s], bind, sizeof(bind));
	if (result == 0 && server_process_start(&(struct server_process_options){ .bind = bind },
	                                        &campaign->servers[s], error, room_bytes) != 0)
		return 1;
	if (result == 0)
		result = route_open_direct(factors, server_process_endpoint(campaign->servers[s]),
		                           &campaign->routes[s]);
	systems[s].route = campaign->routes[s];
	snprintf(error, room_bytes, "%s", strerror(result));
	return result;
}

static int open_all(struct campaign *campaign)
{
	char error[512];

	snprintf(campaign->prefix, sizeof(campaign->prefix), "recovery-%ld-bench", (long)getpid());
	for (size_t s = 0; s < SYSTEMS; s++) {
		if (open_system(campaign, s, error, sizeof(error)) == 0)
			continue;
		fprintf(stderr, "recovery: %s: %s\n", systems[s].name, error);
		return 1;
	}
	if (campaign->options->csv == NULL)
		return 0;
	campaign->csv = strcmp(campaign->options->csv, "-") == 0
	                    ? standard_output_take()
	                    : fopen(campaign->options->csv, "w");
	if (campaign->csv == NULL) {
		fprintf(stderr, "recovery: %s: %s\n", campaign->options->csv, strerror(errno));
		return 2;
	}
	fputs("fault,system,attempt,first_progress_ns,signals,lost_signals,signaller_blocked,"
	      "before_lease,late_exit_unnoticed,next_owner_disturbed\n",
	      campaign->csv);
	return 0;
}

/* 0, or 1 where what was written is not complete, or a system has ended badly. */
static int close_all(struct campaign *campaign)
{
	const bool faulty = campaign->csv != NULL && ferror(campaign->csv) != 0;
	const bool unclosed = campaign->csv != NULL && fclose(campaign->csv) != 0;
	int result = faulty || unclosed;
	char error[256];

	for (size_t s = 0; s < SYSTEMS; s++) {
		route_close(&campaign->routes[s]);
		if (server_process_stop(&campaign->servers[s], error, sizeof(error)) != 0) {
			fprintf(stderr, "recovery: %s\n", error);
			result = 1;
		}
	}
	if (faulty || unclosed)
		fprintf(stderr, "recovery: cannot write %s\n", campaign->options->csv);
	return result;
}

static int attempt(struct campaign *campaign, enum recovery_fault fault, size_t s, size_t round)
{
	const struct recovery_request request = { .system = &systems[s],
		                                  .fault = fault,
		                                  .limit_ms = campaign->options->limit_ms,
		                                  .stop_fd = campaign->stop_fd };
	struct recovery_outcome outcome;
	char error[512];
	const int result = recovery_attempt(&request, &outcome, error, sizeof(error));

	const struct removal removal = recovery_removal(request.system);
	char ignored[KEYS_SENTENCE_BYTES];
	(void)removal_run(&removal, ignored);
	if (interrupt_pending() != 0)
		return 1;
	if (result != 0) {
		fprintf(stderr, "recovery: %s, %s: %s\n", recovery_fault_name(fault),
		        systems[s].name, error);
		return 1;
	}
	recovery_cell_add(&campaign->cells[fault][s], &outcome);
	if (campaign->csv != NULL)
		recovery_csv_row(campaign->csv, &systems[s], fault, round + 1, &outcome);
	return 0;
}

/* Every kind once, and then every kind again, so that a drift of the machine meets all alike. */
static int attempt_all(struct campaign *campaign)
{
	for (size_t round = 0; round < campaign->options->kills; round++) {
		for (enum recovery_fault fault = 0; fault < RECOVERY_FAULTS; fault++)
			for (size_t s = 0; s < SYSTEMS; s++)
				if (applies(&systems[s], fault) &&
				    attempt(campaign, fault, s, round) != 0)
					return 1;
		fprintf(stderr, "round %zu of %zu done\n", round + 1, campaign->options->kills);
	}
	return 0;
}

/* Whether our own systems kept what they promise. */
static bool print_all(struct campaign *campaign)
{
	bool kept = true;

	printf("%-25s %-13s %5s %11s %11s %11s %6s %8s %5s %8s\n", "fault", "system", "tries",
	       "min ms", "median ms", "max ms", "never", "signals", "lost", "blocked");
	for (enum recovery_fault fault = 0; fault < RECOVERY_FAULTS; fault++)
		for (size_t s = 0; s < SYSTEMS; s++) {
			if (!applies(&systems[s], fault))
				continue;
			recovery_print_row(stdout, &systems[s], fault, &campaign->cells[fault][s]);
			kept = kept && (!systems[s].verifies_lease ||
			                recovery_cell_kept(&campaign->cells[fault][s]));
		}
	return kept;
}

#define MEMBER(name) OPTION_MEMBER(struct options, name)

static const struct option_row rows[] = {
	{ .help =
	      "usage: recovery [--kills N] [--limit-ms N] [--csv FILE]\n\n"
	      "Kills a process that holds a lock, is queued for it, waits on its condition or\n"
	      "has just been signalled, and measures the time until a dependent process makes\n"
	      "progress. It compares dmonitor over tcp and ipc with a robust pthread mutex and\n"
	      "a condition variable in shared memory. After killing a waiter, it sends 4\n"
	      "signals (or broadcasts), each while a surviving process is waiting.\n\n" },
	{ "--kills", "N", option_integer, MEMBER(kills), 1, RECOVERY_KILLS_MAX, .initial = "50",
	  .help = "attempts per fault and system" },
	{ "--limit-ms", "N", option_integer, MEMBER(limit_ms), 100, 60000, .initial = "1000",
	  .help = "time in ms after which a process counts as stuck" },
	{ "--csv", "FILE", option_text, MEMBER(csv), .help = "write one row per attempt to FILE" },
	{ "--help", NULL, option_help, .help = "print this help" },
	{ .help =
	      "\nExit status: 0 on success; 1 if dmonitor lost a signal, was stuck or could not\n"
	      "be measured; 2 for a usage error.\n" },
	{ .help = NULL },
};

int main(int argc, char **argv)
{
	static struct campaign campaign;
	struct options options = { .csv = NULL };
	struct option_parser parser = { "recovery", rows, .target = &options };
	int status = options_read(&parser, argc, argv);

	signal(SIGCHLD, SIG_DFL); /* where it is ignored no child can be waited for */
	if (status >= 0)
		return status;
	campaign.options = &options;
	if ((status = interrupt_open(&campaign.stop_fd)) != 0) {
		fprintf(stderr, "recovery: cannot handle signals: %s\n", strerror(status));
		return 1;
	}
	status = open_all(&campaign);
	if (status == 0)
		status = attempt_all(&campaign);
	if (status == 0)
		status = print_all(&campaign) ? 0 : 1;
	if (close_all(&campaign) != 0)
		status = 1;
	return interrupt_pending() != 0 ? 128 + interrupt_pending() : status;
}
