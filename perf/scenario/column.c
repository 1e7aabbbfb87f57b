/* column.c: translates the names that tables print into the names of columns. */
#include "column.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

#include "monitor/base/sentence.h"

/* In lower case, with underscores for spaces. Latencies follow a rule instead. */
static const char *const aliases[][2] = {
	{ "throughput", "ops_per_second" },
	{ "ops/s", "ops_per_second" },
	{ "op/s", "ops_per_second" },
	{ "item_rate", "items_per_second" },
	{ "items/s", "items_per_second" },
	{ "msg/op", "messages_per_operation" },
	{ "messages/op", "messages_per_operation" },
	{ "futile/op", "futile_wakeups_per_operation" },
	{ "server_cpu/op", "server_cpu_per_operation_ns" },
	{ "workers_cpu/op", "workers_cpu_per_operation_ns" },
	{ "backlog", "backlog_mean" },
	{ "recovery", "gone_on_median_ns" },
	{ "longest_wait", "longest_wait_ns" },
	{ "lost", "jobs_lost" },
	{ "repeated", "jobs_repeated" },
	{ "consumers_busy", "consumer_busy_ratio" },
	{ "working", "consumer_busy_ratio" },
	{ "server_busy", "server_busy_ratio" },
	{ "busy", "server_busy_ratio" },
	{ "cap", "capacity" },
	{ "bytes", "payload_bytes" },
	{ "poll", "poll_interval_ns" },
};

const char *column_canonical(const char *printed, char name[COLUMN_NAME_BYTES])
{
	static const char *const statistics[][2] = { { "_p50", "p50" },   { "_p90", "p90" },
		                                     { "_p99", "p99" },   { "_p99_9", "p99_9" },
		                                     { "_mean", "mean" }, { "_max", "max" },
		                                     { "50", "p50" },     { "99", "p99" } };
	size_t length = 0;
	for (printed += strspn(printed, " "); *printed && length + 1 < COLUMN_NAME_BYTES; printed++)
		name[length++] =
		    strchr(" .", *printed) ? '_' : (char)tolower((unsigned char)*printed);
	while (length > 0 && *--printed == ' ')
		length--;
	name[length] = '\0';
	for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
		if (strcmp(aliases[i][0], name) == 0)
			return aliases[i][1];
	}
	if (strncmp(name, "backlog", strlen("backlog")) == 0) /* a count, not a latency */
		return name;
	for (size_t i = 0; i < sizeof(statistics) / sizeof(statistics[0]); i++) {
		const size_t tail = strlen(statistics[i][0]);
		if (length <= tail || strcmp(name + length - tail, statistics[i][0]) != 0)
			continue;
		name[length - tail] = '\0';
		const bool flow = strcmp(name, "item") == 0 || strcmp(name, "job") == 0;
		sentence_append(name, COLUMN_NAME_BYTES, "%s_%s_ns", flow ? "_latency" : "",
		                statistics[i][1]);
		break;
	}
	return name;
}

const struct column *column_find_printed(const struct column_table *table, const char *printed)
{
	char room[COLUMN_NAME_BYTES];
	const char *name = column_canonical(printed, room);
	for (const struct column *at = table->columns; at < table->columns + table->count; at++) {
		if (strcmp(at->name, printed) == 0 || strcmp(at->name, name) == 0)
			return at;
	}
	return NULL;
}
