/* column.c: maps the headings of printed tables to the names of CSV columns. */
#include "column.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/base/units.h"

const struct unit_definition column_units[] = {
	[UNIT_NONE] = { .name = "" },          [UNIT_ITEMS] = { .name = "items" },
	[UNIT_PERCENT] = { .name = "%" },      [UNIT_BYTES] = { "bytes", .bytes = 1 },
	[UNIT_KIB] = { "KiB", .bytes = 1024 }, [UNIT_PER_S] = { .name = "1/s" },
	[UNIT_NS] = { "ns", .ns = 1 },         [UNIT_MS] = { "ms", .ns = 1e6 },
	[UNIT_S] = { "s", .ns = 1e9 },         [UNIT_OF_ROW] = { .name = "as `unit`" },
};

/* Table headings, in lower case and with underscores for spaces, and their columns. */
static const char *const aliases[][2] = {
	{ "throughput", "ops_per_second" },
	{ "ops/s", "ops_per_second" },
	{ "op/s", "ops_per_second" },
	{ "operations/s", "ops_per_second" },
	{ "item_rate", "items_per_second" },
	{ "items/s", "items_per_second" },
	{ "msg/op", "messages_per_operation" },
	{ "messages/op", "messages_per_operation" },
	{ "futile/op", "futile_wakeups_per_operation" },
	{ "cpu/op", "cpu_per_operation_ns" },
	{ "server_cpu/op", "server_cpu_per_operation_ns" },
	{ "workers_cpu/op", "workers_cpu_per_operation_ns" },
	{ "backlog", "backlog_mean" },
	{ "recovery", "gone_on_median_ns" },
	{ "longest_recovery", "gone_on_max_ns" },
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

/* The metrics that are computed from other columns (analysis/metrics.c), and not stored. */
static const struct column computed_columns[] = {
	{ "workers_cpu_per_operation_ns", COLUMN_REAL, QUANTITY_CPU_TIME, UNIT_NS,
	  .computed = true },
	{ "cpu_per_operation_ns", COLUMN_REAL, QUANTITY_CPU_TIME, UNIT_NS, .computed = true },
};
static const struct column_table computed = { computed_columns, sizeof(computed_columns) /
	                                                            sizeof(*computed_columns) };

/* If ${name} ends with a percentile such as "_p99_5" plus ${ending}, point to it; else NULL. */
static const char *find_percentile(const char *name, const char *ending)
{
	const char *p = strrchr(name, 'p');
	if (p == NULL || p == name || p[-1] != '_' || !isdigit((unsigned char)p[1]))
		return NULL;
	return strcmp(p + 1 + strspn(p + 1, "0123456789_"), ending) == 0 ? p - 1 : NULL;
}

/* Convert a suffix such as "_p99_5_ns" to its quantile, 0.995. Returns 0 if it is invalid. */
static double quantile_of(const char *percentile)
{
	char whole[3] = "", decimals[5] = "", percent[UNITS_TEXT_BYTES];
	int end = 0;
	int64_t ppm = 0;
	(void)sscanf(percentile, "_p%2[0-9]%n_%4[0-9]%n", whole, &end, decimals, &end);
	sentence(percent, sizeof(percent), "%s.%s0 %%", whole, decimals);
	(void)units_read_percent(percent, &ppm);
	return strcmp(percentile + end, "_ns") == 0 ? (double)ppm / 1e6 : 0;
}

const char *column_canonical(const char *printed, char name[COLUMN_NAME_BYTES])
{
	static const char *const endings[] = { "_mean", "_max", "50", "99" };
	char statistic[COLUMN_NAME_BYTES];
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
	const char *tail = find_percentile(name, "");
	for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]) && tail == NULL; i++) {
		const size_t bytes = strlen(endings[i]);
		if (length > bytes && strcmp(name + length - bytes, endings[i]) == 0)
			tail = name + length - bytes;
	}
	if (tail == NULL)
		return name;
	sentence(statistic, sizeof(statistic), "%s%s", *tail == '_' ? "" : "_p", tail);
	name[tail - name] = '\0';
	const bool flow = strcmp(name, "item") == 0 || strcmp(name, "job") == 0;
	sentence_append(name, COLUMN_NAME_BYTES, "%s%s_ns", flow ? "_latency" : "", statistic);
	return name;
}

static const struct column *find(const struct column_table *table, const char *name)
{
	for (const struct column *at = table->columns; at < table->columns + table->count; at++) {
		if (*at->name == *name && strcmp(at->name, name) == 0)
			return at;
	}
	return NULL;
}

/* Find or create a column for a percentile that the CSV file lacks, such as put_p97_ns. Its values
 * come from a histogram. Every latency with a histogram has a p90 column, so use that as the
 * template, and return NULL if there is none. */
static const struct column *derive(const struct column_table *table, const char *name)
{
	static struct derived {
		struct column column;
		char name[COLUMN_NAME_BYTES];
		struct derived *next;
	} * all;
	for (const struct derived *at = all; at != NULL; at = at->next) {
		if (strcmp(at->name, name) == 0)
			return &at->column;
	}
	char p90[COLUMN_NAME_BYTES] = "";
	const char *percentile = find_percentile(name, "ns");
	if (percentile != NULL && quantile_of(percentile) > 0)
		sentence(p90, sizeof(p90), "%.*s_p90_ns", (int)(percentile - name), name);
	const struct column *stored = find(table, p90);
	struct derived *added = stored != NULL ? malloc(sizeof(*added)) : NULL;
	if (added == NULL)
		return NULL;
	*added = (struct derived){ .column = *stored, .next = all };
	added->column.name = strcpy(added->name, name);
	added->column.quantile = quantile_of(percentile);
	added->column.stored = stored;
	all = added;
	return &added->column;
}

const struct column *column_find_printed(const struct column_table *table, const char *printed)
{
	char room[COLUMN_NAME_BYTES];
	const struct column *column = find(table, printed);
	if (column != NULL)
		return column;

	const char *name = column_canonical(printed, room);
	column = find(table, name);
	if (column == NULL)
		column = find(&computed, name);
	return column != NULL ? column : derive(table, name);
}

int column_check_percentile(const char *printed, char *error, size_t room)
{
	char name[COLUMN_NAME_BYTES];
	const char *percentile = find_percentile(column_canonical(printed, name), "ns");
	if (percentile == NULL || quantile_of(percentile) > 0)
		return 0;
	return sentence(error, room,
	                "invalid percentile in \"%s\": it must be above 0 and below 100, with up "
	                "to 4 decimals; write p99_9 for 99.9 %%, or max for the maximum",
	                printed);
}
