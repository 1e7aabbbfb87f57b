/* columns_table.c: the columns of the results file, in a fixed order. Add new ones at the end. */
#include "cells.h"
#include "lower_bounds.h"
#include "offered.h"
#include "samples_file.h"

#define TORTURE(field)          .print = cells_result, .offset = offsetof(struct run_result, torture.field)
#define RESULT(field)           .print = cells_result, .offset = offsetof(struct run_result, field)
#define RATIO(field)            .print = cells_ratio, .offset = offsetof(struct run_result, field)
#define KEY(name)               .print = cells_key, .key = name
#define KEY_IF(name, condition) KEY(name), .when = condition
#define PUT(share)              .print = cells_latency, .quantile = share, .operation = OPERATION_PUT
#define GET(share)              .print = cells_latency, .quantile = share, .operation = OPERATION_GET
#define LATENCY(text, share, which, by, what)                                                      \
	{                                                                                          \
		text, COLUMN_INTEGER, "ns", what, .print = cells_latency, .quantile = share,       \
		                                  .operation = which, .clock = by                  \
	}
#define LATENCIES(text, which, by, what, definition)                                               \
	LATENCY(text "_mean_ns", CELLS_LATENCY_MEAN, which, by, "mean " what ": " definition),     \
	    LATENCY(text "_p50_ns", 0.5, which, by, "median " what),                               \
	    LATENCY(text "_p90_ns", 0.9, which, by, "90th percentile of " what),                   \
	    LATENCY(text "_p99_ns", 0.99, which, by, "99th percentile of " what),                  \
	    LATENCY(text "_p99_9_ns", 0.999, which, by, "99.9th percentile of " what),             \
	    LATENCY(text "_max_ns", CELLS_LATENCY_MAX, which, by, "maximum " what)
#define RESPONSE_TIME "the time from the scheduled start to completion, in open-loop mode"
#define FAULTS(kind)                                                                               \
	.print = cells_torture,                                                                    \
	.offset = offsetof(struct run_result, torture.by_kind) + (kind) * sizeof(int64_t)

static const struct column columns[] = {
	{ "producers", COLUMN_INTEGER, "", "number of producer processes",
	  KEY_IF("producers", TRAIT(ANY)) },
	{ "consumers", COLUMN_INTEGER, "", "number of consumer processes",
	  KEY_IF("consumers", TRAIT(ANY)) },
	{ "items_per_producer", COLUMN_INTEGER, "",
	  "items that each producer puts in the measured phase; empty in a timed run",
	  KEY("items") },
	{ "capacity", COLUMN_INTEGER, "items", "maximum number of items in the buffer",
	  KEY_IF("capacity", TRAIT(BUFFER)) },
	{ "total_duration_s", COLUMN_REAL, "s",
	  "time from the common start time to the end of the last operation; in open-loop mode, at "
	  "least the duration of the window",
	  .print = cells_total_duration },
	{ "ops_per_second", COLUMN_REAL, "1/s",
	  "throughput: operations / total_duration_s. A put and a get count as two operations.",
	  .print = cells_throughput },
	{ "avg_latency_ms", COLUMN_REAL, "ms",
	  "mean latency of all operations, puts and gets combined. For enter/exit pairs, the mean "
	  "latency of the enter call",
	  .print = cells_avg_latency },
	{ "schema_version", COLUMN_INTEGER, "",
	  "version of the CSV schema; it changes when a column is added", .print = cells_number },
	{ "suite", COLUMN_TEXT, "", "name of the suite (the scenario file)", .print = cells_text },
	{ "scenario", COLUMN_TEXT, "", "name of the scenario within the suite",
	  .print = cells_text },
	{ "point_id", COLUMN_TEXT, "",
	  "identifier of the point (one parameter combination): a hash of the scenario name and "
	  "all parameters. All repetitions of a point have the same value",
	  .print = cells_text },
	{ "repetition", COLUMN_INTEGER, "", "repetition number within the point, starting at 1",
	  .print = cells_number },
	{ "run_id", COLUMN_TEXT, "",
	  "unique identifier of the run; use it to join this file with histograms.csv and the "
	  "other per-run files",
	  .print = cells_text },
	{ "order_index", COLUMN_INTEGER, "",
	  "position of the run in the execution order, starting at 1", .print = cells_number },
	{ "started_at_utc", COLUMN_TIME, "", "wall-clock time at which the run started",
	  .print = cells_started_at },
	{ "status", COLUMN_TEXT, "",
	  "ok, failed, interrupted, or not supported (the engine lacks a required feature or is "
	  "not installed). Only rows with ok are valid measurements",
	  .print = cells_text },
	{ "status_reason", COLUMN_TEXT, "", "error message that explains a status other than ok",
	  .print = cells_text },
	{ "audit", COLUMN_TEXT, "",
	  "result of the correctness check. ok: every item was consumed exactly once and in order, "
	  "the buffer never exceeded its capacity, only one worker held the monitor at a time, and "
	  "every worker that woke had been signalled. violated: at least one of these checks "
	  "failed. unchecked: the engine transfers no items, the run used a crash recovery "
	  "workload (killed_holder, stopped_holder or killed_waiter), or remote workers used only "
	  "locks without fencing tokens. Empty if the run ended "
	  "before the audit",
	  .print = cells_text },
	{ "engine", COLUMN_TEXT, "",
	  "system under test; `performance_test help engines` lists the engines", KEY("engine") },
	{ "transport", COLUMN_TEXT, "",
	  "transport between the workers and the server. zeromq+tcp and zeromq+ipc use libzmq; "
	  "curve+tcp and tls+tcp are encrypted",
	  .print = cells_transport, .when = TRAIT(SERVER), .key = "transport" },
	{ "storage", COLUMN_TEXT, "",
	  "where the items were stored: shared_memory, variables (monitor variables on the server) "
	  "or server (a dmonitor queue, or the server of another system). Empty if no server "
	  "stores or guards the items. This and the other buffer columns are empty if the workload "
	  "has no "
	  "buffer",
	  .print = cells_storage, .when = TRAIT(BUFFER) | TRAIT(SERVER), .key = "storage" },
	{ "exit_mode", COLUMN_TEXT, "",
	  "confirmed: the exit call waited for the server's reply. async: the call returned "
	  "without waiting",
	  KEY_IF("exit", TRAIT(SERVER)) },
	{ "poll_interval_ns", COLUMN_INTEGER, "ns",
	  "interval at which a worker polled the server; empty if the engine does not poll",
	  KEY_IF("poll_interval", TRAIT(POLLS)) },
	{ "payload_bytes", COLUMN_INTEGER, "bytes", "size of one item", KEY("payload") },
	{ "seed", COLUMN_INTEGER, "", "seed for the randomised work times", .print = cells_number },
	{ "warmup_items", COLUMN_INTEGER, "",
	  "items that each producer put before the measured phase; they are excluded from the "
	  "results",
	  KEY_IF("warmup", TRAIT(BUFFER)) },
	{ "items", COLUMN_INTEGER, "", "total items that the producers put in the measured phase",
	  .print = cells_items },
	{ "operations", COLUMN_INTEGER, "",
	  "number of measured operations: puts and gets or, depending on the workload, enter/exit "
	  "pairs, wakeups or broadcasts",
	  .print = cells_number },
	{ "put_mean_ns", COLUMN_INTEGER, "ns",
	  "mean put latency, including the wait for free space in the buffer",
	  PUT(CELLS_LATENCY_MEAN) },
	{ "put_p50_ns", COLUMN_INTEGER, "ns",
	  "median put latency. Like every latency percentile in this file, it is accurate to 0.8 %",
	  PUT(0.5) },
	{ "put_p90_ns", COLUMN_INTEGER, "ns", "90th percentile of put latency", PUT(0.9) },
	{ "put_p99_ns", COLUMN_INTEGER, "ns",
	  "99th percentile of put latency; empty with fewer than 1,000 puts", PUT(0.99) },
	{ "put_p99_9_ns", COLUMN_INTEGER, "ns",
	  "99.9th percentile of put latency; empty with fewer than 10,000 puts", PUT(0.999) },
	{ "put_max_ns", COLUMN_INTEGER, "ns", "maximum put latency (exact)",
	  PUT(CELLS_LATENCY_MAX) },
	{ "get_mean_ns", COLUMN_INTEGER, "ns", "mean get latency, including the wait for an item",
	  GET(CELLS_LATENCY_MEAN) },
	{ "get_p50_ns", COLUMN_INTEGER, "ns", "median get latency", GET(0.5) },
	{ "get_p90_ns", COLUMN_INTEGER, "ns", "90th percentile of get latency", GET(0.9) },
	{ "get_p99_ns", COLUMN_INTEGER, "ns",
	  "99th percentile of get latency; empty with fewer than 1,000 gets", GET(0.99) },
	{ "get_p99_9_ns", COLUMN_INTEGER, "ns",
	  "99.9th percentile of get latency; empty with fewer than 10,000 gets", GET(0.999) },
	{ "get_max_ns", COLUMN_INTEGER, "ns", "maximum get latency (exact)",
	  GET(CELLS_LATENCY_MAX) },
	{ "histogram_overflow", COLUMN_INTEGER, "",
	  "number of operations beyond the upper limit of the histogram: 104 days, or 73 minutes "
	  "up to schema 10",
	  .print = cells_overflow },
	{ "server_cpu_ns", COLUMN_INTEGER, "ns",
	  "CPU time of a spawned server in the measured phase. With fault injection, it covers the "
	  "whole lifetime of the workers",
	  RESULT(server_cpu_ns) },
	{ "workers_cpu_ns", COLUMN_INTEGER, "ns",
	  "total CPU time of all workers in the measured phase", RESULT(workers_cpu_ns) },
	{ "server_messages", COLUMN_INTEGER, "",
	  "messages that a spawned server received and sent in the measured phase, excluding "
	  "heartbeats (BEAT), STATUS requests and the replies to both",
	  RESULT(server_messages) },
	{ "messages_per_operation", COLUMN_REAL, "", "server_messages / operations",
	  .print = cells_per_operation, .offset = offsetof(struct run_result, server_messages) },
	{ "start_skew_ns", COLUMN_INTEGER, "ns",
	  "delay between the common start time and the actual start of the last worker",
	  RESULT(start_skew_ns) },
	{ "lost_items", COLUMN_INTEGER, "",
	  "items that were put but never consumed; empty if the run had no items or no audit",
	  .print = cells_audited, .offset = offsetof(struct audit_result, lost) },
	{ "doubled_items", COLUMN_INTEGER, "",
	  "duplicates: gets that returned an item that had already been consumed",
	  .print = cells_audited, .offset = offsetof(struct audit_result, doubled) },
	{ "out_of_order_items", COLUMN_INTEGER, "",
	  "gets that returned an item after a later item from the same producer",
	  .print = cells_audited, .offset = offsetof(struct audit_result, out_of_order) },
	{ "faults", COLUMN_TEXT, "",
	  "types of fault that were injected. This column and those up to stale_moves are empty in "
	  "a run without fault injection",
	  KEY_IF("faults", TRAIT(FAULT_RUN)) },
	{ "fault_interval_ns", COLUMN_INTEGER, "ns", "mean time between faults",
	  KEY_IF("fault_interval", TRAIT(FAULT_RUN)) },
	{ "lease_ns", COLUMN_INTEGER, "ns", "lease duration of the workers' sessions",
	  KEY_IF("lease", TRAIT(FAULT_RUN)) },
	{ "resume_ns", COLUMN_INTEGER, "ns",
	  "reconnect grace period: how long the server keeps a session after its connection is "
	  "lost",
	  KEY_IF("resume", TRAIT(FAULT_RUN) | TRAIT(DMONITOR)) },
	{ "lock_holders", COLUMN_INTEGER, "",
	  "number of extra processes that held the monitor without putting or getting items",
	  KEY_IF("holders", TRAIT(FAULT_RUN)) },
	{ "rounds", COLUMN_INTEGER, "",
	  "number of rounds in the run; each round is audited separately", TORTURE(rounds) },
	{ "faults_done", COLUMN_INTEGER, "", "total number of injected faults, excluding controls",
	  TORTURE(fault_total) },
	{ "faults_control", COLUMN_INTEGER, "",
	  "number of controls: the harness injected nothing, and measured the recovery time as a "
	  "baseline",
	  FAULTS(FAULT_CONTROL) },
	{ "faults_kill", COLUMN_INTEGER, "",
	  "number of times that a worker was killed and replaced", FAULTS(FAULT_KILL) },
	{ "faults_pause", COLUMN_INTEGER, "",
	  "number of times that a worker was suspended for less than its lease",
	  FAULTS(FAULT_PAUSE) },
	{ "faults_freeze", COLUMN_INTEGER, "",
	  "number of times that a worker was suspended for longer than its lease",
	  FAULTS(FAULT_FREEZE) },
	{ "faults_cut", COLUMN_INTEGER, "", "number of times that a connection was closed",
	  FAULTS(FAULT_CUT) },
	{ "faults_refuse", COLUMN_INTEGER, "",
	  "number of times that a connection was closed and reconnection was temporarily refused",
	  FAULTS(FAULT_REFUSE) },
	{ "faults_silence", COLUMN_INTEGER, "",
	  "number of times that a connection delivered nothing for less than the lease",
	  FAULTS(FAULT_SILENCE) },
	{ "faults_blackout", COLUMN_INTEGER, "",
	  "number of times that a connection delivered nothing for longer than the lease",
	  FAULTS(FAULT_BLACKOUT) },
	{ "faults_drop", COLUMN_INTEGER, "",
	  "number of periods in which a connection dropped messages", FAULTS(FAULT_DROP) },
	{ "faults_duplicate", COLUMN_INTEGER, "",
	  "number of periods in which a connection duplicated messages", FAULTS(FAULT_DUPLICATE) },
	{ "faults_delay", COLUMN_INTEGER, "",
	  "number of periods in which a connection delayed messages", FAULTS(FAULT_DELAY) },
	{ "faults_stall", COLUMN_INTEGER, "",
	  "number of times that the server was temporarily suspended", FAULTS(FAULT_STALL) },
	{ "gone_on_p50_ns", COLUMN_INTEGER, "ns",
	  "median recovery time: the time from a fault until another process has acquired the "
	  "monitor and completed an operation. Controls are excluded",
	  .print = cells_gone_on, .quantile = 0.5 },
	{ "gone_on_p99_ns", COLUMN_INTEGER, "ns",
	  "99th percentile of recovery time; empty with fewer than 1,000 faults",
	  .print = cells_gone_on, .quantile = 0.99 },
	{ "gone_on_max_ns", COLUMN_INTEGER, "ns", "maximum recovery time (exact)",
	  .print = cells_gone_on, .quantile = CELLS_LATENCY_MAX },
	{ "items_unknown", COLUMN_INTEGER, "",
	  "puts and gets with an unknown outcome because the worker was killed during the call. "
	  "With storage = variables, this includes operations whose exit was not confirmed. With "
	  "storage = server, it includes calls that lost their session, and a get counts as a full "
	  "batch. The audit accepts either outcome",
	  TORTURE(unknown) },
	{ "items_taken", COLUMN_INTEGER, "",
	  "gets counted in items_unknown that did remove an item; the item was lost with the "
	  "consumer",
	  TORTURE(taken) },
	{ "stale_moves", COLUMN_INTEGER, "",
	  "number of operations with an uncertain outcome in those rounds that the audit can only "
	  "explain by a stale owner (a worker that accessed the buffer without knowing that it had "
	  "lost the monitor). Shared memory cannot prevent stale owners. Always 0 with storage = "
	  "variables",
	  TORTURE(stale) },
	{ "wakeups", COLUMN_INTEGER, "",
	  "number of returns from a wait on a condition; counted in timed runs only",
	  RESULT(wakeups) },
	{ "futile_wakeups", COLUMN_INTEGER, "",
	  "wakeups after which the worker had to wait again because the buffer was still full or "
	  "still empty",
	  RESULT(futile_wakeups) },
	{ "signals_passed_on", COLUMN_INTEGER, "",
	  "signals that a spawned server redirected to the next waiter because the session of the "
	  "signalled waiter had ended",
	  TORTURE(passed_on) },
	{ "abandonments", COLUMN_INTEGER, "",
	  "number of times that a session ended while it held the monitor", TORTURE(abandonments) },
	{ "sessions_lost", COLUMN_INTEGER, "",
	  "sessions that ended while their worker was still running; the worker then opened a new "
	  "session",
	  TORTURE(sessions_lost) },
	{ "sessions_resumed", COLUMN_INTEGER, "",
	  "number of times that a session was resumed on a new connection",
	  TORTURE(sessions_resumed) },
	{ "workers", COLUMN_TEXT, "",
	  "forked: the harness started the workers on its own machine. joined: remote workers "
	  "connected with `performance_test join`; the harness's clock then measures durations, "
	  "and each worker's clock measures its latencies",
	  KEY("workers") },
	{ "prefill", COLUMN_TEXT, "",
	  "none or half: the part of the buffer that was filled before the measured phase and "
	  "drained after it",
	  KEY_IF("prefill", TRAIT(COUNTED)) },
	{ "workload", COLUMN_TEXT, "",
	  "workload that the workers ran; `performance_test help workload` lists the workloads",
	  KEY("workload") },
	{ "processes", COLUMN_INTEGER, "",
	  "number of workers that entered and exited a monitor, signalled each other in pairs, or "
	  "waited for broadcasts",
	  KEY_IF("processes", TRAIT(ANY)) },
	{ "monitors", COLUMN_INTEGER, "",
	  "number of monitors over which the workers were distributed",
	  KEY_IF("monitors", TRAIT(ANY)) },
	{ "hold_model", COLUMN_TEXT, "",
	  "probability distribution of the hold time. This column and those up to duration_ns are "
	  "empty in a run without a measurement window",
	  KEY_IF("hold", TRAIT(WINDOW)) },
	{ "hold_mean_ns", COLUMN_INTEGER, "ns",
	  "mean hold time: how long a worker held the monitor", .print = cells_mean_of_key,
	  .when = TRAIT(WINDOW), .key = "hold" },
	{ "think_mean_ns", COLUMN_INTEGER, "ns",
	  "mean think time: the pause before each enter call", .print = cells_mean_of_key,
	  .when = TRAIT(WINDOW), .key = "think" },
	{ "mode", COLUMN_TEXT, "",
	  "closed (closed loop): each worker started an operation when its previous one had "
	  "completed. open (open loop): operations were scheduled at a target rate. Latencies of "
	  "the two modes are not comparable",
	  KEY("mode") },
	{ "arrival", COLUMN_TEXT, "",
	  "arrival process of the operations in open-loop mode; empty in closed-loop mode",
	  KEY("arrival") },
	{ "rate_target_per_s", COLUMN_REAL, "1/s",
	  "constant arrival rate in open-loop mode; empty with a rate profile or in closed-loop "
	  "mode",
	  KEY("rate") },
	{ "warmup_ns", COLUMN_INTEGER, "ns",
	  "duration of the warm-up, which runs the same load and is excluded from the results",
	  KEY("warmup_time") },
	{ "duration_ns", COLUMN_INTEGER, "ns",
	  "length of the measurement window, in which operations start. total_duration_s also "
	  "includes the time until the last operation completes",
	  KEY_IF("duration", TRAIT(WINDOW)) },
	{ "ops_late", COLUMN_INTEGER, "",
	  "open loop: operations that became due before the worker had completed its previous "
	  "operation",
	  RESULT(window.late) },
	{ "ops_skipped", COLUMN_INTEGER, "",
	  "open loop: operations that were skipped because they were more than max_lag behind "
	  "schedule",
	  RESULT(window.skipped) },
	{ "ops_unfinished", COLUMN_INTEGER, "",
	  "operations still in progress at the end of the drain period. Their elapsed time is "
	  "recorded as their latency, which understates it",
	  RESULT(window.unfinished) },
	{ "rate_achieved_ratio", COLUMN_REAL, "",
	  "open loop: operations completed in the window / operations scheduled in the window. A "
	  "value below 0.95 means that the target rate was not reached",
	  RATIO(window.rate_achieved_ratio) },
	LATENCIES("enter", OPERATION_ENTER, OPERATION_SERVICE, "enter latency",
	          "the time until the worker holds the monitor"),
	LATENCIES("exit", OPERATION_EXIT, OPERATION_SERVICE, "exit latency",
	          "the duration of the exit call"),
	LATENCIES("wake", OPERATION_WAKE, OPERATION_SERVICE, "wakeup latency",
	          "the time from a signal or broadcast until the waiter returns"),
	LATENCIES("broadcast", OPERATION_BROADCAST, OPERATION_SERVICE, "broadcast latency",
	          "the time from a broadcast until the last waiter returns"),
	LATENCIES("put_response", OPERATION_PUT, OPERATION_RESPONSE, "put response time",
	          RESPONSE_TIME),
	LATENCIES("enter_response", OPERATION_ENTER, OPERATION_RESPONSE, "enter response time",
	          RESPONSE_TIME),
	LATENCIES("broadcast_response", OPERATION_BROADCAST, OPERATION_RESPONSE,
	          "broadcast response time", RESPONSE_TIME),
	{ "lag_p50_ns", COLUMN_INTEGER, "ns",
	  "open loop: median lag, the delay between the scheduled and the actual start of an "
	  "operation",
	  .print = cells_lag, .quantile = 0.5 },
	{ "lag_p99_ns", COLUMN_INTEGER, "ns", "open loop: 99th percentile of lag",
	  .print = cells_lag, .quantile = 0.99 },
	{ "lag_max_ns", COLUMN_INTEGER, "ns", "open loop: maximum lag", .print = cells_lag,
	  .quantile = CELLS_LATENCY_MAX },
	{ "worker_ops_min", COLUMN_INTEGER, "",
	  "fewest operations completed by one worker, within the role that has the lowest "
	  "jain_index",
	  .print = cells_fairness, .offset = offsetof(struct fairness, operations_min) },
	{ "worker_ops_max", COLUMN_INTEGER, "",
	  "most operations completed by one worker, within the role that has the lowest jain_index",
	  .print = cells_fairness, .offset = offsetof(struct fairness, operations_max) },
	{ "jain_index", COLUMN_REAL, "",
	  "Jain's fairness index, (sum of x)^2 / (n * sum of x^2), where x is the operation count "
	  "of each of the n workers in a role; the lowest value of any role. 1: all workers "
	  "completed the same number. 1/n: one worker completed them all. Empty if the "
	  "scenario fixes each worker's share, as in a run of items",
	  .print = cells_jain },
	{ "longest_wait_ns", COLUMN_INTEGER, "ns",
	  "longest latency of any operation, including unfinished ones; in open-loop mode it is "
	  "measured from the scheduled start",
	  .print = cells_fairness, .offset = offsetof(struct fairness, longest_wait_ns) },
	{ "longest_wait_worker", COLUMN_TEXT, "",
	  "role and index of the worker that had longest_wait_ns; indices start at 0, as in "
	  "workers.csv",
	  .print = cells_longest_waiter },
	{ "futile_wakeups_per_operation", COLUMN_REAL, "", "futile_wakeups / operations",
	  .print = cells_per_operation, .offset = offsetof(struct run_result, futile_wakeups) },
	{ "server_cpu_per_operation_ns", COLUMN_INTEGER, "ns", "server_cpu_ns / operations",
	  .print = cells_per_operation, .offset = offsetof(struct run_result, server_cpu_ns) },
	{ "exclusion_violations", COLUMN_INTEGER, "",
	  "number of times that a worker found another worker holding the monitor, or did not have "
	  "the latest fencing token. Applies to workloads without items",
	  RESULT(window.intrusions) },
	{ "unsignalled_wakeups", COLUMN_INTEGER, "",
	  "number of times that a worker woke without having been signalled",
	  RESULT(window.unsignalled) },
	{ "littles_law_ratio", COLUMN_REAL, "",
	  "closed loop: total operation, hold and think time / (number of concurrent operations * "
	  "total_duration_s). The difference from 1 is the overhead of the harness",
	  RATIO(window.littles_law_ratio) },
	{ "build_id", COLUMN_TEXT, "",
	  "hash of the measured executables (harness and server); empty if unknown",
	  .print = cells_text },
	{ "machine_id", COLUMN_TEXT, "",
	  "hash of the CPU model, CPU count, memory in GiB, virtualisation type and the "
	  "environment variable PERFORMANCE_TEST_MACHINE",
	  .print = cells_text },
	{ "git_commit", COLUMN_TEXT, "",
	  "commit of the Git working tree that contains the harness; empty outside a working tree",
	  .print = cells_text },
	{ "git_dirty", COLUMN_TEXT, "",
	  "yes if the working tree had uncommitted changes, otherwise no", .print = cells_text },
	{ "quality", COLUMN_TEXT, "",
	  "ok, or suspect if the measurements may be unreliable. Empty if the run has no "
	  "measurements",
	  .print = cells_text },
	{ "quality_reasons", COLUMN_TEXT, "",
	  "reasons why the run is suspect, separated by semicolons", .print = cells_text },
	{ "host_steal_ratio", COLUMN_REAL, "",
	  "steal time: fraction of total CPU time that the hypervisor gave to other guests. It "
	  "covers the measured phase, or the last 0.5 s if that phase is shorter",
	  RATIO(resources.host_steal_ratio) },
	{ "others_cpu_ratio", COLUMN_REAL, "",
	  "fraction of total CPU time that other programs used, over the same period as "
	  "host_steal_ratio",
	  RATIO(resources.others_cpu_ratio) },
	{ "cpu_wait_ratio", COLUMN_REAL, "",
	  "fraction of their runnable time that the server and the workers spent waiting for a CPU",
	  RATIO(resources.cpu_wait_ratio) },
	{ "throttled_ns", COLUMN_INTEGER, "ns",
	  "time for which processes were throttled by the CPU quota of their cgroup",
	  RESULT(resources.throttled_ns) },
	{ "load_avg_1m", COLUMN_REAL, "", "1-minute load average before the measured phase",
	  RATIO(resources.load_avg_1m) },
	{ "involuntary_switches", COLUMN_INTEGER, "",
	  "involuntary context switches of the server and the workers in the measured phase",
	  RESULT(resources.involuntary_switches) },
	{ "server_max_rss_kib", COLUMN_INTEGER, "KiB", "peak resident memory of a spawned server",
	  RESULT(resources.server_max_rss_kib) },
	{ "harness_cpu_ns", COLUMN_INTEGER, "ns",
	  "CPU time of the harness process in the measured phase",
	  RESULT(resources.harness_cpu_ns) },
	{ "timer_pair_p50_ns", COLUMN_INTEGER, "ns",
	  "timer overhead: median time between two consecutive clock reads. Every latency includes "
	  "it",
	  RESULT(resources.timer_pair_p50_ns) },
	{ "window_slope_per_s", COLUMN_REAL, "1/s",
	  "throughput drift: change in throughput per second, as a fraction of the mean "
	  "throughput. Empty for runs shorter than 1 s",
	  RATIO(resources.window_slope_per_s) },
	{ "durability", COLUMN_TEXT, "",
	  "persistence setting of a third-party server. default: the server's own defaults. "
	  "relaxed: nothing is synced to disk. process: data survives a server crash. strict: "
	  "data also survives a power failure",
	  KEY("durability") },
	{ "gone_on_median_ns", COLUMN_INTEGER, "ns",
	  "crash recovery workloads: median time from killing or suspending a process until "
	  "another process holds the monitor",
	  TORTURE(gone_on_median_ns) },
	{ "kills_stuck", COLUMN_INTEGER, "",
	  "crash recovery workloads: attempts in which no process made progress within the lease "
	  "plus 2 s (killed_waiter: within 2 s)",
	  TORTURE(stuck) },
	{ "signals_lost", COLUMN_INTEGER, "",
	  "crash recovery workloads: signals that did not wake the surviving waiter. The harness "
	  "sends 4 signals after each waiter is killed",
	  TORTURE(signals_lost) },
	{ "lend", COLUMN_TEXT, "",
	  "yes if lending (client-side lock caching) was enabled, so that a worker kept a monitor "
	  "after exiting until another client requested it; otherwise no",
	  KEY_IF("lend", TRAIT(SERVER)) },
	{ "tenure_ns", COLUMN_INTEGER, "ns",
	  "tenure: how long a worker could keep using a lent monitor while other clients were "
	  "queued for it",
	  KEY("tenure") },
	{ "loans", COLUMN_INTEGER, "", "number of times that a spawned server lent a monitor",
	  RESULT(loans) },
	{ "recalls", COLUMN_INTEGER, "",
	  "number of times that a spawned server recalled a lent monitor because another client "
	  "had joined the entry queue",
	  RESULT(recalls) },
	{ "journal", COLUMN_TEXT, "",
	  "persistence mode of a spawned monitor_server. none: state is in memory only. process: "
	  "state survives a server crash. full: state also survives a power failure. etcd: state "
	  "is stored in a single-member etcd cluster",
	  KEY_IF("journal", TRAIT(SERVER)) },
	{ "faults_server", COLUMN_INTEGER, "",
	  "number of times that the server was killed and restarted", FAULTS(FAULT_SERVER) },

	/* Items */
	{ "items_per_second", COLUMN_REAL, "1/s",
	  "items delivered to consumers per second of the measurement window, or of "
	  "total_duration_s if the run has none; empty if the engine transfers no items",
	  .print = cells_items_per_second },
	{ "item_latency_mean_ns", COLUMN_INTEGER, "ns",
	  "mean item latency: the time from the intended start of the put until a consumer starts "
	  "on the item. Item latency and backlog are empty with workers = joined",
	  .print = cells_item_latency, .quantile = CELLS_LATENCY_MEAN },
	{ "item_latency_p50_ns", COLUMN_INTEGER, "ns", "median item latency",
	  .print = cells_item_latency, .quantile = 0.5 },
	{ "item_latency_p90_ns", COLUMN_INTEGER, "ns", "90th percentile of item latency",
	  .print = cells_item_latency, .quantile = 0.9 },
	{ "item_latency_p99_ns", COLUMN_INTEGER, "ns", "99th percentile of item latency",
	  .print = cells_item_latency, .quantile = 0.99 },
	{ "item_latency_max_ns", COLUMN_INTEGER, "ns", "maximum item latency",
	  .print = cells_item_latency, .quantile = CELLS_LATENCY_MAX },
	{ "items_unfinished", COLUMN_INTEGER, "",
	  "items that were skipped or not delivered in time, and whose age counts as their item "
	  "latency. `lower_bounds` lists the figures that this affects",
	  .print = cells_items_unfinished },
	{ "backlog_mean", COLUMN_REAL, "items",
	  "time average of the backlog: the items in all buffers, plus those that are due but not "
	  "yet put",
	  .print = cells_backlog_mean },
	{ "backlog_max", COLUMN_INTEGER, "items", "largest backlog in the measured phase",
	  .print = cells_backlog_max },

	/* Network */
	{ "rtt_ns", COLUMN_INTEGER, "ns", "requested round-trip time; empty for `rtt = none`",
	  KEY("rtt") },
	{ "jitter_ns", COLUMN_INTEGER, "ns", "requested maximum deviation from `rtt_ns`",
	  KEY("jitter") },
	{ "rtt_measured_ns", COLUMN_INTEGER, "ns",
	  "median round-trip time through the proxy, measured before the workers start",
	  RESULT(route.rtt_measured_ns) },
	{ "proxy_lag_mean_ns", COLUMN_INTEGER, "ns",
	  "mean time by which the proxy forwarded data later than it was due",
	  RESULT(route.proxy_lag_ns) },
	{ "proxy_cpu_ratio", COLUMN_REAL, "", "share of one CPU that the proxy used during traffic",
	  RATIO(route.proxy_cpu_ratio) },

	/* Load */
	{ "rate_profile", COLUMN_TEXT, "",
	  "rate profile in open-loop mode, or none; empty in closed-loop mode",
	  KEY("rate_profile") },
	{ "rate_offered_mean_per_s", COLUMN_REAL, "1/s",
	  "open loop: mean of the target arrival rate over the measurement window",
	  .print = offered_mean_cell },
	{ "rate_offered_peak_per_s", COLUMN_REAL, "1/s",
	  "open loop: highest target arrival rate in the measurement window; with a trace, the "
	  "most arrivals in any second",
	  .print = offered_peak_cell },
	{ "samples", COLUMN_TEXT, "",
	  "operations requested for samples.csv: all or a number; empty if none",
	  .print = samples_file_requested_cell },
	{ "samples_written", COLUMN_INTEGER, "", "number of rows that the run has in samples.csv",
	  .print = samples_file_written_cell },
	{ "samples_dropped", COLUMN_INTEGER, "",
	  "number of requested rows that the size limit kept out of samples.csv. If it is not 0, "
	  "the written rows are a uniform random sample",
	  .print = samples_file_dropped_cell },

	/* Faults */

	/* Joined workers */
	{ "hosts", COLUMN_INTEGER, "", "number of different host names among the workers",
	  .print = cells_hosts },

	/* Keys that earlier schemas did not record */
	{ "link", COLUMN_TEXT, "",
	  "connection type of a dmonitor engine: plain, zeromq, curve or tls", KEY("link") },
	{ "produce_time", COLUMN_TEXT, "",
	  "duration, or distribution of durations, of a producer's work before each put",
	  KEY("produce_time") },
	{ "consume_time", COLUMN_TEXT, "",
	  "duration, or distribution of durations, of a consumer's work after each get",
	  KEY("consume_time") },
	{ "think_model", COLUMN_TEXT, "", "probability distribution of the think time",
	  KEY("think") },
	{ "hold_time", COLUMN_TEXT, "",
	  "duration, or distribution of durations, for which each of the lock_holders held the "
	  "monitor",
	  KEY("hold_time") },
	{ "overlap", COLUMN_TEXT, "",
	  "yes if a fault could be injected while an earlier fault was in effect; otherwise no",
	  KEY("overlap") },
	{ "record", COLUMN_TEXT, "", "yes if the server recorded every event; otherwise no",
	  KEY("record") },
	{ "kills", COLUMN_INTEGER, "",
	  "number of processes that the workloads killed_holder, killed_waiter and stopped_holder "
	  "were to kill or stop",
	  KEY("kills") },
	{ "max_lag_ns", COLUMN_INTEGER, "ns",
	  "open loop: lag beyond which an operation was skipped", KEY("max_lag") },
	{ "drain_ns", COLUMN_INTEGER, "ns",
	  "time for which operations could continue after the measurement window", KEY("drain") },

	/* Queues */
	{ "batch", COLUMN_INTEGER, "items",
	  "maximum number of items in one put or get. Operation counts and throughput count each "
	  "item, whereas put and get latencies are those of whole calls",
	  KEY("batch") },
	{ "ack", COLUMN_TEXT, "",
	  "yes if consumers reserved and acknowledged their items; otherwise no", KEY("ack") },
	{ "redeliveries", COLUMN_INTEGER, "",
	  "number of times that an item was delivered again because its consumer was killed or "
	  "lost its session; empty except in a run with faults and ack = yes",
	  TORTURE(redeliveries) },

	/* Virtual time */
	{ "clock", COLUMN_TEXT, "", "real if the run was measured, virtual if it was simulated",
	  KEY("clock") },
	{ "server_busy_ratio", COLUMN_REAL, "",
	  "simulated runs: share of the time in which the server was working",
	  RATIO(server_busy_ratio) },
	{ "cost_server_message_ns", COLUMN_INTEGER, "ns", "simulated runs: server time per message",
	  KEY("cost_server_message") },
	{ "cost_server_kib_ns", COLUMN_INTEGER, "ns",
	  "simulated runs: server time per KiB of a message", KEY("cost_server_kib") },
	{ "cost_client_call_ns", COLUMN_INTEGER, "ns", "simulated runs: client time per call",
	  KEY("cost_client_call") },
	{ "cost_client_message_ns", COLUMN_INTEGER, "ns", "simulated runs: client time per message",
	  KEY("cost_client_message") },
	{ "cost_wakeup_ns", COLUMN_INTEGER, "ns",
	  "simulated runs: time to wake the receiver of a message", KEY("cost_wakeup") },
	{ "cost_commit_ns", COLUMN_INTEGER, "ns", "simulated runs: server time per journal commit",
	  KEY("cost_commit") },
	{ "cost_commit_change_ns", COLUMN_INTEGER, "ns",
	  "simulated runs: server time per changed object in a commit", KEY("cost_commit_change") },
	{ "cost_sync_ns", COLUMN_INTEGER, "ns",
	  "simulated runs: additional time per commit with journal = full", KEY("cost_sync") },

	/* Jobs */
	{ "job_latency_mean_ns", COLUMN_INTEGER, "ns",
	  "mean job latency: the item latency plus the consumer's work on that item",
	  .print = cells_job_latency, .quantile = CELLS_LATENCY_MEAN },
	{ "job_latency_p50_ns", COLUMN_INTEGER, "ns", "median job latency",
	  .print = cells_job_latency, .quantile = 0.5 },
	{ "job_latency_p90_ns", COLUMN_INTEGER, "ns", "90th percentile of job latency",
	  .print = cells_job_latency, .quantile = 0.9 },
	{ "job_latency_p99_ns", COLUMN_INTEGER, "ns", "99th percentile of job latency",
	  .print = cells_job_latency, .quantile = 0.99 },
	{ "job_latency_max_ns", COLUMN_INTEGER, "ns", "maximum job latency",
	  .print = cells_job_latency, .quantile = CELLS_LATENCY_MAX },
	{ "consumer_busy_ratio", COLUMN_REAL, "",
	  "share of the measured phase in which the average consumer worked on items, without its "
	  "gets; empty with workers = joined",
	  .print = cells_consumer_busy },
	{ "jobs_lost", COLUMN_INTEGER, "",
	  "jobs whose put was confirmed, but whose work no consumer finished. They have no job "
	  "latency. Without faults, a lost or repeated job fails the run",
	  .print = cells_jobs_lost },

	{ LOWER_BOUNDS_COLUMN, COLUMN_TEXT, "",
	  "names of the columns, separated by spaces, whose values are only lower bounds because "
	  "operations or items were skipped or did not finish; empty if all are exact",
	  .print = lower_bounds_print },

	/* Traces */
	{ "trace", COLUMN_TEXT, "", "name of the trace file", .print = offered_trace_cell },
	{ "trace_digest", COLUMN_TEXT, "", "digest of the times, work and sizes in the trace",
	  .print = offered_trace_digest_cell },
	{ "trace_start_ns", COLUMN_INTEGER, "ns", "time in the trace at which the window started",
	  KEY("trace_start") },
	{ "trace_speed_percent", COLUMN_REAL, "%", "speed of the replay", KEY("trace_speed") },
	{ "trace_sizes_cut", COLUMN_INTEGER, "",
	  "number of rows in the window whose trace_size exceeded the payload",
	  .print = offered_sizes_cut_cell },

	/* Other systems */
	{ "jobs_repeated", COLUMN_INTEGER, "",
	  "number of times that a consumer finished a job that was finished before",
	  .print = cells_jobs_repeated },
	{ "corrupt_items", COLUMN_INTEGER, "",
	  "deliveries of an external engine whose bytes no producer wrote", .print = cells_audited,
	  .offset = offsetof(struct audit_result, corrupt) },
	{ "engine_options", COLUMN_TEXT, "", "options of an external engine",
	  KEY("engine_options") },
	{ "engine_digest", COLUMN_TEXT, "", "digest of an external engine's file",
	  .print = cells_engine_digest },
};

const struct column *columns_all(size_t *count)
{
	*count = sizeof(columns) / sizeof(columns[0]);
	return columns;
}
