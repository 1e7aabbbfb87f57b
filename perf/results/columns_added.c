/* columns_added.c: the columns added since schema 8. A column is only ever added at the end. */
#include <assert.h>
#include <string.h>

#include "columns_macros.h"
#include "offered.h"
#include "samples_file.h"

static const struct column added[] = {
	/* Items */
	{ "items_per_second", COLUMN_REAL, "1/s",
	  "items delivered to consumers per second of the measurement window, or of "
	  "total_duration_s if the run has none; empty if the engine transfers no items",
	  .print = cells_items_per_second },
	{ "item_latency_mean_ns", COLUMN_INTEGER, "ns",
	  "mean item latency: the time from the intended start of the put until the get returns. "
	  "Item latency and backlog are empty with workers = joined",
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
	  "latency. If this is not 0, the item latencies are lower bounds",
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
	  "open loop: highest target arrival rate in the measurement window",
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
	{ "link", COLUMN_TEXT, "", "connection type of a dmonitor engine: plain, zeromq or curve",
	  KEY("link") },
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
};

const struct column *columns_all(size_t *count)
{
	enum { RELEASED = 178, ADDED = sizeof(added) / sizeof(added[0]) };
	static struct column all[RELEASED + ADDED];
	if (all[0].name == NULL) {
		const struct column *released = columns_released(count);
		assert(*count == RELEASED);
		memcpy(all, released, RELEASED * sizeof(all[0]));
		memcpy(all + RELEASED, added, sizeof(added));
	}
	*count = RELEASED + ADDED;
	return all;
}
