/*
 * test_torture.c: what is known of a worker that was killed, wherever that was; and whole runs with
 * faults, live.
 */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "../../monitor/clock.h"
#include "../scenario/matrix.h"
#include "../campaign/one_run.h"
#include "../torture/torture_faults.h"
#include "../torture/torture_self.h"
#include "support.h"

enum { PRODUCER = 0, CONSUMER = 1 };

/* One producer, one consumer, each after two operations that are logged. */
struct fixture {
	struct factors factors;
	struct torture torture;
	struct torture_slot *slots;
	struct audit_result audited;
};

static void add(struct fixture *fixture, size_t index, const struct audit_entry *entry,
                enum audit_doubt doubt)
{
	assert_int_equal(audit_log_add(&fixture->slots[index].log, entry, doubt), 0);
	torture_logged(&fixture->torture, index);
}

static void log_one(struct fixture *fixture, size_t index, uint64_t token, uint32_t number)
{
	struct torture_slot *slot = &fixture->slots[index];
	struct audit_entry entry = { token, PRODUCER, number };
	slot->watch.token = slot->watch.owned = token;
	slot->watch.begun++;
	slot->watch.moved++;
	add(fixture, index, &entry, AUDIT_CERTAIN);
}

static void set_up_with(struct fixture *fixture, const char *keys)
{
	char text[256];
	snprintf(text, sizeof(text), "producers = 1\nconsumers = 1\nduration = 1 s\n%s", keys);
	fixture->factors = support_factors(text);
	assert_int_equal(torture_shared_init(&fixture->torture, &fixture->factors), 0);
	fixture->slots = fixture->torture.slots;
	log_one(fixture, PRODUCER, 1, 0);
	log_one(fixture, PRODUCER, 2, 1);
	log_one(fixture, CONSUMER, 3, 0);
	log_one(fixture, CONSUMER, 4, 1);
}

static void set_up(struct fixture *fixture)
{
	set_up_with(fixture, "");
}

static const struct audit_result *audit(struct fixture *fixture)
{
	assert_int_equal(torture_audit(&fixture->torture, &fixture->audited), 0);
	return &fixture->audited;
}

/* A put or get whose worker was killed somewhere: its begin and its move as the watch tells. */
static int die(struct fixture *fixture, size_t index, uint64_t token, bool begun, bool moved)
{
	struct torture_slot *slot = &fixture->slots[index];
	slot->watch.token = slot->watch.owned = token;
	slot->watch.begun += begun;
	slot->watch.moved += moved;
	return torture_settle(&fixture->torture, index);
}

static void hold_item(struct fixture *fixture, uint32_t producer, uint32_t number)
{
	struct item item = { producer, number };
	item_write(&item, torture_item(&fixture->torture, CONSUMER),
	           (size_t)fixture->factors.payload_bytes);
}

static void who_dies_before_moving_has_done_nothing(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	assert_int_equal(die(&fixture, PRODUCER, 5, false, false), 0);
	assert_int_equal(die(&fixture, CONSUMER, 6, false, false), 0);
	assert_true(audit_ok(audit(&fixture)));
	assert_int_equal(fixture.audited.produced + fixture.audited.consumed, 4);
	assert_int_equal(fixture.audited.unknown, 0);
	torture_shared_fini(&fixture.torture);
}

static void who_dies_after_moving_has_moved(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	hold_item(&fixture, PRODUCER, 2);
	assert_int_equal(die(&fixture, PRODUCER, 5, true, true), 0);
	assert_int_equal(die(&fixture, CONSUMER, 6, true, true), 0);
	assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0); /* once is enough */
	assert_true(audit_ok(audit(&fixture)));
	assert_int_equal(fixture.audited.produced, 3);
	assert_int_equal(fixture.audited.consumed, 3);
	assert_int_equal(fixture.audited.unknown, 0);
	torture_shared_fini(&fixture.torture);
}

static void who_dies_in_moving_may_have_moved_or_not(void **state)
{
	(void)state;
	for (int taken = 0; taken < 2; taken++) {
		struct fixture fixture;
		set_up(&fixture);
		log_one(&fixture, PRODUCER, 5, 2);
		assert_int_equal(die(&fixture, CONSUMER, 6, true, false), 0);
		assert_int_equal(die(&fixture, PRODUCER, 7, true, false), 0);
		/* The watch is as if nothing were open, so that the next one can go on. */
		assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
		assert_int_equal(fixture.slots[PRODUCER].log.count, 3 + 1);
		if (taken == 0)
			log_one(&fixture, CONSUMER, 8, 2);
		log_one(&fixture, PRODUCER, 9, 4); /* the number in doubt is used up */
		log_one(&fixture, CONSUMER, 10, 4);
		assert_true(audit_ok(audit(&fixture)));
		assert_int_equal(fixture.audited.unknown, 2);
		assert_int_equal(fixture.audited.taken, taken);
		torture_shared_fini(&fixture.torture);
	}
}

static void mark_that_a_dead_consumer_took_is_no_item(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	hold_item(&fixture, ITEM_MARK, 0);
	assert_int_equal(die(&fixture, CONSUMER, 6, true, true), 0);
	assert_int_equal(fixture.slots[CONSUMER].log.marks, 1);
	assert_true(audit_ok(audit(&fixture)));
	assert_int_equal(fixture.audited.consumed, 2);
	memset(torture_item(&fixture.torture, CONSUMER), 7, 20);
	assert_int_equal(die(&fixture, CONSUMER, 8, true, true), EPROTO);
	torture_shared_fini(&fixture.torture);
}

/* In variables an item has moved once the exit is confirmed; and an exit that nobody waits for is
 * by the next grant. */
static void exit_that_nobody_confirmed_may_have_moved_or_not(void **state)
{
	(void)state;
	for (int lost = 0; lost < 2; lost++) {
		struct fixture fixture;
		set_up_with(&fixture, "storage = variables\nexit = async\n");
		log_one(&fixture, PRODUCER, 5, 2);
		if (lost == 1)
			torture_log_lost(&fixture.torture, PRODUCER);
		else
			assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
		assert_true(audit_ok(audit(&fixture)));
		assert_int_equal(fixture.audited.unknown, 1);
		torture_shared_fini(&fixture.torture);
		/* With a grant since, or an exit that was waited for, it has moved; so it is lost.
		 */
		set_up_with(&fixture, "storage = variables\nexit = async\n");
		log_one(&fixture, PRODUCER, 5, 2);
		fixture.slots[PRODUCER].watch.owned = 6;
		torture_log_lost(&fixture.torture, PRODUCER);
		assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
		assert_int_equal(audit(&fixture)->lost, 1);
		assert_int_equal(fixture.audited.unknown, 0);
		torture_shared_fini(&fixture.torture);
		set_up_with(&fixture, "storage = variables\nexit = confirmed\n");
		log_one(&fixture, PRODUCER, 5, 2);
		torture_log_lost(&fixture.torture, PRODUCER);
		assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
		assert_int_equal(audit(&fixture)->lost, 1);
		torture_shared_fini(&fixture.torture);
	}
}

/* Its watch tells a move that has come to no end for ever: that is one doubt and no more. */
static void move_that_ended_unknown_is_counted_once(void **state)
{
	(void)state;
	struct fixture fixture;
	struct audit_entry entry = { 5, PRODUCER, 2 };
	set_up_with(&fixture, "storage = variables\nexit = confirmed\n");
	/* It was logged by who did it ... */
	fixture.slots[PRODUCER].watch.begun++;
	fixture.slots[PRODUCER].watch.unknown++;
	add(&fixture, PRODUCER, &entry, torture_unconfirmed(&fixture.torture));
	assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
	log_one(&fixture, PRODUCER, 6, 3);
	assert_int_equal(torture_settle(&fixture.torture, PRODUCER), 0);
	assert_int_equal(fixture.slots[PRODUCER].log.count, 4);
	/* ... or it was not, as that one was killed before. */
	hold_item(&fixture, PRODUCER, 3);
	fixture.slots[CONSUMER].watch.begun++;
	fixture.slots[CONSUMER].watch.unknown++;
	fixture.slots[CONSUMER].watch.token = 7;
	assert_int_equal(torture_settle(&fixture.torture, CONSUMER), 0);
	assert_int_equal(torture_settle(&fixture.torture, CONSUMER), 0);
	assert_int_equal(fixture.slots[CONSUMER].log.count, 3);
	assert_true(audit_ok(audit(&fixture)));
	assert_int_equal(fixture.audited.unknown, 2);
	assert_int_equal(fixture.audited.taken, 1);
	torture_shared_fini(&fixture.torture);
}

/* An item that is got after its getter's ownership has ended is a limit of shared memory; in
 * variables it would be a fault of the server. */
static void late_move_in_variables_is_no_excuse(void **state)
{
	(void)state;
	static const char *const storages[] = { "storage = shared_memory\n",
		                                "storage = variables\n" };
	for (int variables = 0; variables < 2; variables++) {
		struct fixture fixture;
		set_up_with(&fixture, storages[variables]);
		struct audit_entry late = { 6, PRODUCER, 2 };
		add(&fixture, CONSUMER, &late, torture_unconfirmed(&fixture.torture));
		log_one(&fixture, PRODUCER, 7, 2);
		assert_int_equal(audit_ok(audit(&fixture)), !variables);
		assert_int_equal(fixture.audited.stale, !variables);
		torture_shared_fini(&fixture.torture);
	}
}

static void rounds_are_audited_one_by_one(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	assert_true(audit_ok(audit(&fixture)));
	assert_int_equal(fixture.audited.produced, 2);
	log_one(&fixture, PRODUCER, 5, 2);
	assert_int_equal(audit(&fixture)->lost, 1);
	assert_int_equal(fixture.audited.produced, 1);
	log_one(&fixture, PRODUCER, 6, 3);
	log_one(&fixture, CONSUMER, 7, 2); /* of the round before */
	assert_int_equal(audit(&fixture)->invented, 1);
	torture_shared_fini(&fixture.torture);
}

static void full_log_is_told_before_it_is_full(void **state)
{
	(void)state;
	struct fixture fixture;
	struct audit_entry entry = { 9, PRODUCER, 2 };
	set_up(&fixture);
	for (size_t i = 2; i < TORTURE_LOG_ENTRIES; i++) {
		assert_int_equal(fixture.torture.shared->full, i > TORTURE_LOG_FULL);
		add(&fixture, PRODUCER, &entry, AUDIT_CERTAIN);
	}
	assert_int_equal(audit_log_add(&fixture.slots[PRODUCER].log, &entry, AUDIT_CERTAIN),
	                 EOVERFLOW);
	torture_shared_fini(&fixture.torture);
}

static int rest(void *context, size_t index, struct worker *self)
{
	(void)context;
	(void)index;
	worker_ready(self);
	return 0;
}

/* A fault of the moment in which a log gets full: nobody puts any more, and nobody can go on. */
static void full_log_ends_the_wait_for_who_goes_on(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	struct torture_fault fault = { .kind = FAULT_CONTROL, .gone_on_ns = -1 };
	struct bout bouts[3] = { { .lasts = false } };
	struct run_request request = { .factors = &fixture.factors, .stop_fd = -1 };
	static struct run_result result;
	struct run run = { .request = &request, .result = &result, .factors = &fixture.factors };
	struct torment torment = { .run = &run,
		                   .torture = fixture.torture,
		                   .bouts = bouts,
		                   .waited_for = &fault,
		                   .struck_at_ns = dmonitor_clock_now_ns() };
	const struct workers_plan plan = { .count = 2, .run = rest, .stop_fd = -1 };
	assert_int_equal(workers_start(&plan, &run.workers), 0);
	atomic_store(&torment.torture.shared->armed, 1);
	atomic_store(&torment.torture.shared->full, 1);
	assert_int_equal(torment_endure(&torment, INT64_MAX), 0);
	assert_int_equal(fault.gone_on_ns, -1);
	assert_int_equal(atomic_load(&torment.torture.shared->armed), 0);
	assert_null(torment.waited_for);
	workers_free(&run.workers);
	torture_shared_fini(&fixture.torture);
}

static void lock_holders_under_two_owners_are_a_violation(void **state)
{
	(void)state;
	struct fixture fixture;
	set_up(&fixture);
	atomic_store(&fixture.torture.shared->two_holders, 1);
	assert_int_equal(audit(&fixture)->two_owners, 1);
	/* Each round is counted by itself. */
	assert_int_equal(audit(&fixture)->two_owners, 0);
	torture_shared_fini(&fixture.torture);
}

static const struct torture *current;

int __real_torture_shared_init(struct torture *torture, const struct factors *factors);
int __wrap_torture_shared_init(struct torture *torture, const struct factors *factors);
int __real_workers_kill(struct workers *workers, size_t index, int signal_number);
int __wrap_workers_kill(struct workers *workers, size_t index, int signal_number);

int __wrap_torture_shared_init(struct torture *torture, const struct factors *factors)
{
	current = torture;
	return __real_torture_shared_init(torture, factors);
}

/* Wait until worker ${index} has stopped, and tell whether it was filling a slot. */
static bool stopped_while_filling(const struct workers *workers, size_t index)
{
	const struct bounded_buffer_watch *watch = &current->slots[index].watch;
	siginfo_t info;
	return index < current->producers &&
	       current->factors->storage != BOUNDED_BUFFER_VARIABLES &&
	       waitid(P_PID, (id_t)workers_pid(workers, index), &info,
	              WSTOPPED | WEXITED | WNOWAIT) == 0 &&
	       info.si_code == CLD_STOPPED && watch->begun > watch->moved + watch->unknown;
}

/* A producer that is stopped while it fills a slot in shared memory may overwrite another item
 * later (see "Limits" in buffer/DESIGN.md). The tests stop it just after the transfer instead. */
int __wrap_workers_kill(struct workers *workers, size_t index, int signal_number)
{
	int result = __real_workers_kill(workers, index, signal_number);
	while (signal_number == SIGSTOP && stopped_while_filling(workers, index)) {
		__real_workers_kill(workers, index, SIGCONT);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS / 10);
		result = __real_workers_kill(workers, index, SIGSTOP);
	}
	return result;
}

/* Run ${keys}; whatever comes of it, nobody is left. */
static struct run_result *run(const char *keys)
{
	struct factors factors = support_factors(keys);
	struct run_request request = { .factors = &factors, .seed = 1, .stop_fd = -1 };
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_true(support_has_no_child());
	return result;
}

static void free_result(struct run_result *result)
{
	run_result_fini(result);
	free(result);
}

static void assert_ok(const struct run_result *result)
{
	const struct audit_result *audited = &result->audited;
	if (result->status != RUN_OK)
		fail_msg("%s", result->reason);
	assert_int_equal(result->audit, RUN_AUDIT_OK);
	assert_true(audited->history_checked);
	assert_true(audited->produced > 0);
	assert_int_equal(result->operations, audited->produced + audited->consumed);
	assert_true(audited->consumed <= audited->produced + audited->unknown);
	assert_true(result->torture.rounds > 0);
	assert_true(result->duration_ns > 0);
	for (size_t i = 0; i < result->torture.fault_count; i++)
		assert_true(result->torture.faults[i].gone_on_ns >= 0);
}

/* In variables nobody moves an item who is not the owner. */
static void assert_strictly_ok(const struct run_result *result)
{
	assert_ok(result);
	assert_int_equal(result->torture.stale, 0);
}

#define WORKERS "producers = 2\nconsumers = 3\nholders = 1\nhold_time = exp(200 us)\n"

static void without_faults_nothing_happens_for_a_time(void **state)
{
	(void)state;
	struct run_result *result = run(WORKERS "duration = 500 ms\n");
	assert_ok(result);
	assert_int_equal(result->torture.fault_total, 0);
	assert_int_equal(result->torture.unknown, 0);
	assert_true(result->duration_ns > 400000000);
	assert_true(result->wakeups > 0);
	free_result(result);
}

static void nothing_is_lost_when_workers_are_killed(void **state)
{
	(void)state;
	struct run_result *result =
	    run(WORKERS "duration = 2 s\nfaults = kill\nfault_interval = 5 ms\ntransport = ipc\n");
	size_t places[FAULT_PLACES] = { 0 };
	assert_ok(result);
	assert_true(result->torture.fault_total >= 5);
	assert_int_equal(result->torture.by_kind[FAULT_KILL], result->torture.fault_total);
	assert_int_equal(result->torture.fault_count, result->torture.fault_total);
	assert_true(result->torture.abandonments > 0);
	for (size_t i = 0; i < result->torture.fault_count; i++)
		places[result->torture.faults[i].place]++;
	assert_true(places[FAULT_QUEUED] + places[FAULT_WAITING] + places[FAULT_HOLDING] > 0);
	free_result(result);
}

/* With one of each and room for one, a wake-up that dies with its sender is missed by nobody else.
 */
static void no_wake_up_dies_with_its_sender(void **state)
{
	(void)state;
	struct run_result *result =
	    run("producers = 1\nconsumers = 1\ncapacity = 1\nduration = 2 s\nfaults = kill\n"
	        "fault_interval = 5 ms\nproduce_time = exp(200 us)\nconsume_time = exp(200 us)\n");
	assert_ok(result);
	assert_true(result->torture.fault_total >= 5);
	free_result(result);
}

static void nothing_is_lost_whatever_happens(void **state)
{
	(void)state;
	struct run_result *result = run(WORKERS "duration = 4 s\nfaults = all\nfault_interval = 10 "
	                                        "ms\nlease = 300 ms\npayload = 200 B\n");
	int64_t done = 0;
	assert_ok(result);
	for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++)
		done += result->torture.by_kind[kind];
	assert_int_equal(done,
	                 result->torture.fault_total + result->torture.by_kind[FAULT_CONTROL]);
	assert_true(done >= 10);
	free_result(result);
}

/* Killed in leaving, it may have put or got or not; and nothing else is in doubt. */
static void nothing_is_lost_in_variables_when_workers_are_killed(void **state)
{
	(void)state;
	static const char *const exits[] = { "async", "confirmed" };
	for (size_t i = 0; i < 2; i++) {
		char keys[256];
		snprintf(keys, sizeof(keys),
		         WORKERS "duration = 2 s\nfaults = kill\nfault_interval = 5 ms\n"
		                 "transport = ipc\nstorage = variables\nexit = %s\n",
		         exits[i]);
		struct run_result *result = run(keys);
		assert_strictly_ok(result);
		assert_true(result->torture.fault_total >= 5);
		assert_true(result->torture.unknown <= result->torture.fault_total);
		free_result(result);
	}
}

static void nothing_is_lost_in_variables_whatever_happens(void **state)
{
	(void)state;
	struct run_result *result = run(WORKERS "duration = 4 s\nfaults = all\nfault_interval = 10 "
	                                        "ms\nlease = 300 ms\npayload = 200 B\n"
	                                        "storage = variables\n");
	assert_strictly_ok(result);
	assert_true(result->torture.fault_total >= 10);
	free_result(result);
}

/* monitor_check looks at what server and workers wrote, and finds all rules kept. */
static void recorded_run_is_checked(void **state)
{
	(void)state;
	struct run_result *result =
	    run(WORKERS "duration = 1 s\nfaults = all\nfault_interval = 10 ms\nlease = 300 ms\n"
	                "record = yes\n");
	assert_ok(result);
	free_result(result);
	result = run(WORKERS "duration = 1 s\nfaults = all\nfault_interval = 10 ms\n"
	                     "lease = 300 ms\nrecord = yes\nstorage = variables\n");
	assert_strictly_ok(result);
	free_result(result);
}

/* A server that writes its record, beside a checker that likes none. */
static void broken_rule_fails_the_run_and_the_record_stays(void **state)
{
	(void)state;
	char *folder = support_make_folder();
	char script[1024];
	char server[512];
	snprintf(script, sizeof(script), "#!/bin/sh\nexec %s \"$@\"\n",
	         support_program("monitor_server"));
	snprintf(server, sizeof(server), "%s", support_path(folder, "monitor_server"));
	support_write_file(server, script);
	support_write_file(support_path(folder, "monitor_check"),
	                   "#!/bin/sh\ntest -s \"$1\" && ls ${2#--history=} >/dev/null || exit 2\n"
	                   "echo rule 7 is broken\necho at event 5\nexit 1\n");
	assert_int_equal(chmod(server, 0700), 0);
	assert_int_equal(chmod(support_path(folder, "monitor_check"), 0700), 0);
	struct factors factors = support_factors(WORKERS "duration = 200 ms\nrecord = yes\n");
	struct run_request request = {
		.factors = &factors, .seed = 1, .stop_fd = -1, .server_program = server
	};
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	setenv("TMPDIR", folder, 1);
	run_once(&request, result);
	unsetenv("TMPDIR");
	assert_int_equal(result->status, RUN_FAILED);
	assert_int_equal(result->audit, RUN_AUDIT_OK);
	assert_non_null(strstr(result->reason, "at event 5"));
	char kept[512];
	assert_int_equal(sscanf(result->reason, "monitor_check failed on %500[^:]", kept), 1);
	assert_int_equal(access(support_path(kept, "record"), R_OK), 0);
	assert_int_equal(remove(support_path(folder, "monitor_check")), 0);
	free_result(result);
	result = malloc(sizeof(*result));
	assert_non_null(result);
	setenv("TMPDIR", folder, 1);
	run_once(&request, result);
	unsetenv("TMPDIR");
	assert_int_equal(result->status, RUN_FAILED);
	assert_non_null(
	    strstr(result->reason, "cannot run monitor_check from the server's directory"));
	free_result(result);
	support_remove_folder(folder);
}

static void only_monitors_can_be_run_with_faults(void **state)
{
	(void)state;
	struct run_result *result = run("engine = null\nduration = 1 s\nfaults = kill\n");
	assert_int_equal(result->status, RUN_FAILED);
	assert_non_null(strstr(result->reason, "fault injection requires engine = monitor"));
	free_result(result);
}

static void run_with_faults_can_be_interrupted(void **state)
{
	(void)state;
	struct factors factors = support_factors(WORKERS "duration = 40 s\nfaults = all\n");
	int ends[2];
	assert_int_equal(pipe(ends), 0);
	assert_int_equal(write(ends[1], "x", 1), 1);
	struct run_request request = { .factors = &factors, .seed = 1, .stop_fd = ends[0] };
	struct run_result *result = malloc(sizeof(*result));
	assert_non_null(result);
	run_once(&request, result);
	assert_int_equal(result->status, RUN_INTERRUPTED);
	assert_true(support_has_no_child());
	free_result(result);
	close(ends[0]);
	close(ends[1]);
}

/* While this is set, the proxy refuses connections from each grant until the next check, and the
 * grant ends the round. */
static struct {
	struct proxy *proxy;
	struct torture_shared *shared;
} outage;

int __real_dmonitor_enter(dmonitor *monitor);
int __wrap_dmonitor_enter(dmonitor *monitor);
int __real_dmonitor_check(dmonitor *monitor);
int __wrap_dmonitor_check(dmonitor *monitor);

int __wrap_dmonitor_enter(dmonitor *monitor)
{
	int result = __real_dmonitor_enter(monitor);
	if (result != 0 || outage.proxy == NULL)
		return result;
	assert_int_equal(proxy_order(outage.proxy, PROXY_REFUSE, 0, 60 * DMONITOR_NS_PER_S), 0);
	while (dmonitor_token(monitor) != 0)
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	atomic_store(&outage.shared->phase, TORTURE_REST);
	return 0;
}

int __wrap_dmonitor_check(dmonitor *monitor)
{
	if (outage.proxy != NULL)
		assert_int_equal(proxy_order(outage.proxy, PROXY_HEAL, 0, 0), 0);
	return __real_dmonitor_check(monitor);
}

static void lock_holder_that_reconnects_is_not_a_second_owner(void **state)
{
	(void)state;
	const char *const arguments[] = { "--resume-ms", "60000", NULL };
	const struct server_process_options options = { .arguments = arguments };
	struct server_process *server;
	struct fixture fixture;
	char error[KEYS_TEXT_BYTES];
	uint64_t seen[2];
	set_up_with(&fixture, "holders = 1\nlease = 30 s\n");
	assert_int_equal(server_process_start(&options, &server, error, sizeof(error)), 0);
	assert_int_equal(
	    proxy_start(server_process_endpoint(server), 1, 1, &outage.proxy, error, sizeof(error)),
	    0);
	const struct run run = { .factors = &fixture.factors, .buffer_name = "held" };
	struct torture_self self = { .run = &run,
		                     .torture = &fixture.torture,
		                     .endpoint = proxy_endpoint(outage.proxy, 0),
		                     .index = 2,
		                     .slot = &fixture.slots[2],
		                     .seen = seen };
	outage.shared = fixture.torture.shared;
	outage.shared->holding = 1; /* the token of an earlier hold */
	assert_int_equal(torture_connect(&self), 0);
	assert_int_equal(torture_hold_and_rest(&self), 0);
	assert_int_equal(proxy_order(outage.proxy, PROXY_HEAL, 0, 0), 0);
	torture_disconnect(&self.connection);
	proxy_stop(&outage.proxy);
	assert_int_equal(server_process_stop(&server, error, sizeof(error)), 0);
	assert_int_equal(self.slot->holds, 1);
	assert_int_equal(audit(&fixture)->two_owners, 0);
	torture_shared_fini(&fixture.torture);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(who_dies_before_moving_has_done_nothing),
		cmocka_unit_test(who_dies_after_moving_has_moved),
		cmocka_unit_test(who_dies_in_moving_may_have_moved_or_not),
		cmocka_unit_test(mark_that_a_dead_consumer_took_is_no_item),
		cmocka_unit_test(exit_that_nobody_confirmed_may_have_moved_or_not),
		cmocka_unit_test(move_that_ended_unknown_is_counted_once),
		cmocka_unit_test(late_move_in_variables_is_no_excuse),
		cmocka_unit_test(rounds_are_audited_one_by_one),
		cmocka_unit_test(full_log_is_told_before_it_is_full),
		cmocka_unit_test(full_log_ends_the_wait_for_who_goes_on),
		cmocka_unit_test(lock_holders_under_two_owners_are_a_violation),
		cmocka_unit_test(lock_holder_that_reconnects_is_not_a_second_owner),
		cmocka_unit_test(without_faults_nothing_happens_for_a_time),
		cmocka_unit_test(nothing_is_lost_when_workers_are_killed),
		cmocka_unit_test(no_wake_up_dies_with_its_sender),
		cmocka_unit_test(nothing_is_lost_whatever_happens),
		cmocka_unit_test(nothing_is_lost_in_variables_when_workers_are_killed),
		cmocka_unit_test(nothing_is_lost_in_variables_whatever_happens),
		cmocka_unit_test(recorded_run_is_checked),
		cmocka_unit_test(broken_rule_fails_the_run_and_the_record_stays),
		cmocka_unit_test(only_monitors_can_be_run_with_faults),
		cmocka_unit_test(run_with_faults_can_be_interrupted),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
