/* metrics.c: see metrics.h. */
#include "metrics.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../clock.h"

/* Prometheus asks every 15 s, unless it is told otherwise. */
#define EACH_NS (15 * DMONITOR_NS_PER_S)

static const struct metric {
	const char *field, *name, *type, *help;
} metrics[] = {
	{ "sessions", "sessions", "gauge", "Number of client sessions" },
	{ "monitors", "monitors", "gauge", "Number of monitors in use" },
	{ "queues", "queues", "gauge", "Number of queues" },
	{ "queue_bytes", "queue_bytes", "gauge",
	  "Bytes in all queues, as --max-queue-bytes counts them" },
	{ "items_blocked", "items_blocked", "gauge",
	  "Number of items that wait for space in a queue" },
	{ "items_ready", "items_ready", "gauge", "Number of items that wait for a consumer" },
	{ "items_reserved", "items_reserved", "gauge",
	  "Number of items that were delivered and not yet acknowledged" },
	{ "items_failed", "items_failed", "gauge",
	  "Number of items that reached their delivery limit" },
	{ "grants", "grants_total", "counter",
	  "Number of times a monitor was granted to a new owner" },
	{ "abandonments", "abandonments_total", "counter",
	  "Number of monitors abandoned because the owner's session ended while it held them" },
	{ "resumed", "resumed_total", "counter",
	  "Number of times a client reconnected and resumed its session" },
	{ "loans", "loans_total", "counter",
	  "Number of times a monitor was lent to a client (client-side lock caching)" },
	{ "recalls", "recalls_total", "counter", "Number of times a lent monitor was recalled" },
};

/* Of these, the type is the name of their label. */
static const struct metric groups[] = {
	{ "received", "received_total", "action",
	  "Number of messages received from clients, by action" },
	{ "sent", "sent_total", "status", "Number of replies sent, by status" },
	{ "errors", "errors_total", "code", "Number of requests rejected, by error code" },
};

static double number_of(const cJSON *status, const char *field)
{
	const cJSON *number = cJSON_GetObjectItemCaseSensitive(status, field);

	return cJSON_IsNumber(number) ? number->valuedouble : 0;
}

static void print_head(FILE *file, const struct metric *metric, const char *type)
{
	fprintf(file, "# HELP dmonitor_%s %s.\n# TYPE dmonitor_%s %s\n", metric->name, metric->help,
	        metric->name, type);
}

void metrics_print(FILE *file, const cJSON *status)
{
	fprintf(file,
	        "# HELP dmonitor_uptime_seconds Time in seconds since the server started.\n# TYPE "
	        "dmonitor_uptime_seconds gauge\ndmonitor_uptime_seconds %.3f\n",
	        number_of(status, "uptime_ms") / 1000);
	for (size_t i = 0; i < sizeof(metrics) / sizeof(*metrics); i++) {
		print_head(file, &metrics[i], metrics[i].type);
		fprintf(file, "dmonitor_%s %.0f\n", metrics[i].name,
		        number_of(status, metrics[i].field));
	}
	for (size_t i = 0; i < sizeof(groups) / sizeof(*groups); i++) {
		const cJSON *entry;

		print_head(file, &groups[i], "counter");
		cJSON_ArrayForEach (entry,
		                    cJSON_GetObjectItemCaseSensitive(status, groups[i].field))
			fprintf(file, "dmonitor_%s{%s=\"%s\"} %.0f\n", groups[i].name,
			        groups[i].type, entry->string, entry->valuedouble);
	}
}

/* The answer to STATUS; NULL: out of memory. */
static cJSON *ask(const struct dmonitor_core *core, int64_t now_ns)
{
	const struct dmonitor_request request = { .action = DMONITOR_ACTION_STATUS };
	struct dmonitor_reply reply = { .status = DMONITOR_STATUS_OK };
	char *text = NULL;
	cJSON *status;

	if (dmonitor_core_status(core, &request, now_ns, &reply.report) == 0)
		text = dmonitor_reply_encode(&reply);
	status = text == NULL ? NULL : cJSON_Parse(text);
	free(text);
	free(reply.report);
	return status;
}

/* 0 or an errno value. */
static int write_to(const char *path, const cJSON *status)
{
	char aside[4096];
	FILE *file;
	int result = 0;

	if (status == NULL)
		return ENOMEM;
	if ((size_t)snprintf(aside, sizeof(aside), "%s.new", path) >= sizeof(aside))
		return ENAMETOOLONG;
	file = fopen(aside, "we");
	if (file == NULL)
		return errno;
	metrics_print(file, status);
	if (fclose(file) != 0 || rename(aside, path) != 0) {
		result = errno;
		unlink(aside);
	}
	return result;
}

void metrics_file_keep(struct metrics_file *file, const struct dmonitor_core *core, int64_t now_ns)
{
	cJSON *status;
	int result;

	if (file->path == NULL || now_ns < file->due_ns)
		return;
	status = ask(core, now_ns);
	result = write_to(file->path, status);
	cJSON_Delete(status);
	if (result != 0 && !file->faulty)
		fprintf(stderr, "monitor_server: cannot write %s: %s; will retry\n", file->path,
		        strerror(result));
	file->faulty = result != 0;
	file->due_ns = now_ns + EACH_NS;
}

void metrics_file_remove(const struct metrics_file *file)
{
	if (file->due_ns != 0)
		unlink(file->path);
}
