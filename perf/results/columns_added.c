/* columns_added.c: the columns added since schema 8. A column is only ever added at the end. */
#include <assert.h>
#include <string.h>

#include "columns_macros.h"

static const struct column added[] = {
	/* Items */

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

	/* Faults */

	/* Joined workers */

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
	  "open loop: lag beyond which an operation was skipped",
	  KEY("max_lag") },
	{ "drain_ns", COLUMN_INTEGER, "ns",
	  "time for which operations could continue after the measurement window",
	  KEY("drain") },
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
