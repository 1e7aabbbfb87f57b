/* metrics.c: the table of metrics. The usual ones are few: every further one makes it harder to be
 * sure of any, as the tests are corrected for their number. */
#include "metrics.h"

#include <stdlib.h>
#include <string.h>

#include "monitor/base/suggest.h"
#include "perf/results/columns.h"

#define LATENCY(prefix, words, of, by, statistic, word, is_usual, q)                               \
	{                                                                                          \
		.name = prefix "_" statistic "_ns", .label = words " " word,                       \
		.column = prefix "_" statistic "_ns", .better = METRIC_LESS, .usual = is_usual,    \
		.operation = of, .clock = OPERATION_##by, .quantile = q                            \
	}

/* All that a row says of how long an operation took. */
#define LATENCIES(prefix, words, operation, clock, usual)                                          \
	LATENCY(prefix, words, NULL, SERVICE, "mean", "mean", false, 0),                           \
	    LATENCY(prefix, words, operation, clock, "p50", "p50", usual, 0.5),                    \
	    LATENCY(prefix, words, operation, clock, "p90", "p90", false, 0.9),                    \
	    LATENCY(prefix, words, operation, clock, "p99", "p99", usual, 0.99),                   \
	    LATENCY(prefix, words, operation, clock, "p99_9", "p99.9", false, 0.999),              \
	    LATENCY(prefix, words, NULL, SERVICE, "max", "max", false, 0)

#define FLOW_LATENCIES(of, usual)                                                                  \
	LATENCY(of "_latency", of " latency", NULL, SERVICE, "mean", "mean", false, 0),            \
	    LATENCY(of "_latency", of " latency", of, RESPONSE, "p50", "p50", usual, 0.5),         \
	    LATENCY(of "_latency", of " latency", of, RESPONSE, "p90", "p90", false, 0.9),         \
	    LATENCY(of "_latency", of " latency", of, RESPONSE, "p99", "p99", usual, 0.99),        \
	    LATENCY(of "_latency", of " latency", NULL, SERVICE, "max", "max", false, 0)

/* A number of each run that stands in a column of its own. */
#define COLUMN(column_name, words, ...)                                                            \
	{                                                                                          \
		.name = column_name, .label = words, .column = column_name, .better = __VA_ARGS__  \
	}

const struct metric all_metrics[] = {
	COLUMN("ops_per_second", "throughput", METRIC_MORE, .usual = true),
	LATENCIES("put", "put", "put", SERVICE, true),
	LATENCIES("get", "get", "get", SERVICE, true),
	LATENCIES("enter", "enter", "enter", SERVICE, true),
	LATENCIES("exit", "exit", "exit", SERVICE, false),
	LATENCIES("wake", "wake", "wake", SERVICE, true),
	LATENCIES("broadcast", "broadcast", "broadcast", SERVICE, true),
	LATENCIES("put_response", "put response", "put", RESPONSE, true),
	LATENCIES("enter_response", "enter response", "enter", RESPONSE, true),
	LATENCIES("broadcast_response", "broadcast response", "broadcast", RESPONSE, true),
	COLUMN("items_per_second", "item rate", METRIC_MORE, .usual = true),
	FLOW_LATENCIES("item", true),
	FLOW_LATENCIES("job", false),
	COLUMN("consumer_busy_ratio", "consumers busy", METRIC_LESS),
	COLUMN("backlog_mean", "backlog mean", METRIC_LESS),
	COLUMN("backlog_max", "backlog max", METRIC_LESS),
	COLUMN("gone_on_median_ns", "recovery", METRIC_LESS, .usual = true),
	COLUMN("gone_on_max_ns", "longest recovery", METRIC_LESS, .on_request = true),
	COLUMN("lag_p99_ns", "lag p99", METRIC_LESS),
	COLUMN("jain_index", "Jain index", METRIC_MORE),
	COLUMN("longest_wait_ns", "longest wait", METRIC_LESS),
	COLUMN("futile_wakeups_per_operation", "futile/op", METRIC_LESS),
	COLUMN("messages_per_operation", "messages/op", METRIC_LESS),
	{ .name = "server_cpu_per_operation_ns",
	  .label = "server CPU/op",
	  .column = "server_cpu_ns",
	  .over = "operations",
	  .better = METRIC_LESS },
	{ .name = "workers_cpu_per_operation_ns",
	  .label = "workers CPU/op",
	  .column = "workers_cpu_ns",
	  .over = "operations",
	  .better = METRIC_LESS },
	{ .name = "cpu_per_operation_ns",
	  .label = "CPU/op",
	  .column = "workers_cpu_ns",
	  .more = "server_cpu_ns",
	  .over = "operations",
	  .better = METRIC_LESS,
	  .on_request = true,
	  .parts = { "workers_cpu_per_operation_ns", "server_cpu_per_operation_ns" } },
};

enum { METRICS = sizeof(all_metrics) / sizeof(all_metrics[0]) };
const size_t all_metric_count = METRICS;

/* The metric of a percentile without a stored column. Equal names give equal pointers. */
static const struct metric *derive(const struct metric *stored, const struct column *column)
{
	static struct derived {
		struct metric metric;
		char label[COLUMN_NAME_BYTES];
		struct derived *next;
	} * all;
	for (const struct derived *at = all; at != NULL; at = at->next) {
		if (at->metric.name == column->name)
			return &at->metric;
	}
	struct derived *added = malloc(sizeof(*added));
	if (added == NULL)
		return NULL;
	*added = (struct derived){ .metric = *stored, .next = all };
	snprintf(added->label, sizeof(added->label), "%.*sp%g",
	         (int)(strlen(stored->label) - strlen("p90")), stored->label,
	         100 * column->quantile);
	added->metric.name = added->metric.column = column->name;
	added->metric.label = added->label;
	added->metric.quantile = column->quantile;
	added->metric.stored = stored;
	all = added;
	return &added->metric;
}

const struct metric *metrics_find(const char *name)
{
	char room[COLUMN_NAME_BYTES];
	const struct column *column = columns_find_printed(name);
	const bool derived = column != NULL && column->stored != NULL;
	name = derived ? column->stored->name : column_canonical(name, room);
	for (size_t i = 0; i < METRICS; i++) {
		if (strcmp(all_metrics[i].name, name) == 0)
			return derived ? derive(&all_metrics[i], column) : &all_metrics[i];
	}
	return NULL;
}

const char *metrics_suggest(const char *name)
{
	const char *names[METRICS + 1] = { NULL };
	for (size_t i = 0; i < METRICS; i++)
		names[i] = all_metrics[i].name;
	return suggest(name, names);
}

const struct column *metrics_column(const struct metric *metric)
{
	return columns_find_printed(metric->column);
}

const char *metrics_unit(const struct metric *metric)
{
	const enum column_unit unit = metrics_column(metric)->unit;
	return unit == UNIT_ITEMS ? "" : column_units[unit].name;
}

const char *metrics_better(const struct metric *metric)
{
	return metric->better == METRIC_MORE ? "more" : "less";
}

void metrics_help(FILE *out)
{
	for (size_t i = 0; i < METRICS; i++) {
		const struct metric *metric = &all_metrics[i];
		fprintf(out, "  %c %-29s %-4s %s is better: %s\n", metric->usual ? '*' : ' ',
		        metric->name, metrics_unit(metric),
		        metric->better == METRIC_MORE ? "higher" : "lower", metric->label);
	}
	fputs("\n"
	      "expect and --metric also accept the names on the right, and those in tables:\n"
	      "  ops/s, items/s  operations of all workers, and delivered items, per second\n"
	      "  put p50, p99    median and 99th percentile of the named operation's latency\n"
	      "  item p99        time from an item's arrival until a consumer starts on it\n"
	      "  job p99         the same until its work is finished\n"
	      "  item p95        any percentile of a latency, such as job_latency_p99_5_ns\n"
	      "  backlog         mean number of items in a buffer or waiting to be put\n"
	      "  msg/op          messages between client and server per operation\n"
	      "  recovery        time from a fault until another worker makes progress\n"
	      "  lost, repeated  jobs that faults left unfinished, or repeated\n"
	      "  consumers busy  share of the time spent working; likewise server busy\n"
	      "\n"
	      "A run of items also shows its total time (total_duration_s), and the mean\n"
	      "latency of its puts and gets (avg_latency_ms).\n"
	      "\n"
	      "Keys in tables: PxC is producers x consumers; items, the items per producer;\n"
	      "cap, the capacity; bytes, the payload; and poll, the poll_interval.\n"
	      "\n"
	      "Marks: - not measured, or too few samples for the percentile; > a lower bound;\n"
	      "! a rate that is not sustainable, because the backlog was not steady; ~ a\n"
	      "latency that is not that of a steady state; * more than two workers per CPU.\n"
	      "`limited by` names the busiest resource, with its utilisation or demand.\n",
	      out);
}
