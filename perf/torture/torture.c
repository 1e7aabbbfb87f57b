/* torture.c: the rounds, and what is collected from them. What is done to the workers in between
 * is in torture_faults.c. */
#include "torture.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../monitor/clock.h"
#include "../engines/server_status.h"
#include "../base/sentence.h"
#include "torture_faults.h"

#define START_LEAD_NS (30 * DMONITOR_NS_PER_MS)
#define LOOK_NS       (100 * DMONITOR_NS_PER_MS)
/* A round is no longer, so that its logs, and what they need, have a bound. */
#define ROUND_NS (10 * DMONITOR_NS_PER_S)
/* How long healing may take beyond two leases: a worker may be in the midst of connecting. */
#define HEALING_NS (30 * DMONITOR_NS_PER_S)

/* Wait until all workers rest, or fail. */
static int await_rest(struct torment *torment, int64_t limit_ns, const char *what)
{
	int64_t deadline_ns = dmonitor_clock_now_ns() + limit_ns;
	int failure;
	while ((failure = workers_await_ready(torment->run->workers, LOOK_NS)) == ETIMEDOUT) {
		failure = torment_look(torment);
		if (failure != 0)
			return failure;
		if (dmonitor_clock_now_ns() >= deadline_ns)
			return torment_stuck(torment, what);
	}
	return failure == 0 ? 0 : run_fail_by_worker(torment->run);
}

static int audit_round(struct torment *torment)
{
	struct run_result *result = torment->run->result;
	struct audit_result round;
	int failure = torture_audit(&torment->torture, &round);
	if (failure != 0)
		return run_fail(torment->run, "cannot audit the run: %s", strerror(failure));
	audit_add(&result->audited, &round);
	result->audit = audit_ok(&result->audited) ? RUN_AUDIT_OK : RUN_AUDIT_VIOLATED;
	if (audit_ok(&round))
		return 0;
	char what[KEYS_TEXT_BYTES];
	audit_describe(&round, what, sizeof(what));
	return run_fail(torment->run, "audit of round %lld failed: %s",
	                (long long)result->torture.rounds + 1, what);
}

static int64_t last_end(const struct torture *torture)
{
	int64_t latest_ns = 0;
	for (size_t i = 0; i < torture->workers; i++)
		if (torture->slots[i].last_end_ns > latest_ns)
			latest_ns = torture->slots[i].last_end_ns;
	return latest_ns;
}

/* One round, from all at rest to all at rest again. */
static int play_round(struct torment *torment, int64_t start_ns, int64_t end_ns)
{
	struct torture_shared *shared = torment->torture.shared;
	struct run_result *result = torment->run->result;
	workers_go(torment->run->workers, start_ns);
	int failure = torment_endure(torment, end_ns);
	if (failure != 0)
		return failure;
	torment_heal(torment);
	atomic_store(&shared->phase, TORTURE_REST);
	failure = await_rest(torment, 2 * torment->run->factors->lease_ns + HEALING_NS,
	                     "timeout while waiting for the round to finish");
	if (failure != 0)
		return failure;
	int64_t duration_ns = last_end(&torment->torture) - start_ns;
	result->duration_ns = (result->duration_ns > 0 ? result->duration_ns : 0) +
	                      (duration_ns > 0 ? duration_ns : 0);
	atomic_store(&shared->resting, 0);
	atomic_store(&shared->full, 0);
	atomic_fetch_add(&shared->round, 1);
	failure = audit_round(torment);
	result->torture.rounds++;
	return failure;
}

static int play(struct torment *torment)
{
	int64_t left_ns = torment->run->factors->duration_ns;
	int failure =
	    await_rest(torment, HEALING_NS, "timeout while waiting for all workers to connect");
	torment->start_ns = dmonitor_clock_now_ns() + START_LEAD_NS;
	while (failure == 0 && left_ns > 0) {
		int64_t start_ns = dmonitor_clock_now_ns() + START_LEAD_NS;
		atomic_store(&torment->torture.shared->phase, TORTURE_RUN);
		int64_t round_ns = left_ns < ROUND_NS ? left_ns : ROUND_NS;
		failure = play_round(torment, start_ns, start_ns + round_ns);
		left_ns -= dmonitor_clock_now_ns() - start_ns;
	}
	if (failure != 0)
		return failure;
	atomic_store(&torment->torture.shared->phase, TORTURE_END);
	workers_go(torment->run->workers, dmonitor_clock_now_ns());
	failure = workers_await_end(torment->run->workers, HEALING_NS);
	return failure == 0 ? 0 : run_fail_by_worker(torment->run);
}

/* What the slots have gathered. */
static void collect(const struct torture *torture, struct run_result *result)
{
	struct torture_result *sums = &result->torture;
	result->wakeups = result->futile_wakeups = sums->sessions_lost = 0;
	for (size_t i = 0; i < torture->workers; i++) {
		const struct torture_slot *slot = &torture->slots[i];
		result->wakeups += (int64_t)slot->watch.waits;
		result->futile_wakeups += (int64_t)slot->watch.futile;
		sums->sessions_lost += (int64_t)slot->sessions_lost;
		result->operations += slot->earlier + slot->log.count;
		if (i < torture->producers)
			histogram_merge(&result->latency[OPERATION_PUT][OPERATION_SERVICE],
			                &slot->latency);
		else if (i < torture->producers + torture->consumers)
			histogram_merge(&result->latency[OPERATION_GET][OPERATION_SERVICE],
			                &slot->latency);
	}
	sums->unknown = (int64_t)result->audited.unknown;
	sums->taken = (int64_t)result->audited.taken;
	sums->stale = (int64_t)result->audited.stale;
}

/* What the server tells; somebody else's has more to tell than is ours. */
static void ask_server(struct run *run)
{
	struct server_events events;
	if (run->server == NULL)
		return;
	int failure = server_status_events(run->endpoint, &events);
	if (failure != 0) {
		run_fail(run, "cannot read the server's counters: %s", strerror(failure));
		return;
	}
	run->result->torture.passed_on = events.passed_on;
	run->result->torture.abandonments = events.abandonments;
	run->result->torture.sessions_resumed = events.resumed;
}

void torture_run(struct run *run)
{
	struct torment torment = { .run = run };
	int64_t cpu_before = run->server != NULL ? server_process_cpu_ns(run->server) : -1;
	if (run->factors->engine != ENGINE_MONITOR) {
		run_fail(run, "fault injection requires engine = monitor");
		return;
	}
	run_watch_resources(run, NULL); /* who is killed takes its account along */
	run->result->torture.rounds = run->result->torture.fault_total = 0;
	int failure = torment_init(&torment);
	if (failure == 0)
		failure = play(&torment);
	if (torment.torture.shared != NULL)
		collect(&torment.torture, run->result);
	if (failure == 0)
		ask_server(run);
	torment_fini(&torment);
	resources_end(&run->resources, &run->result->resources);
	if (run->server != NULL && cpu_before >= 0 &&
	    run->result->torture.by_kind[FAULT_SERVER] == 0)
		run->result->server_cpu_ns = server_process_cpu_ns(run->server) - cpu_before;
	run_discard_buffer(run, run->buffer_name);
}
