/* server_log.c: see server_log.h. */
#include "server_log.h"

#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "../clock.h"

enum { LINES_A_SECOND = 10 };

static bool is_wanted, has_journal;

/* Whether stderr is journald's socket, which takes the level from the line. */
static bool is_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	unsigned long long device, inode;
	struct stat status;

	return stream != NULL && sscanf(stream, "%llu:%llu", &device, &inode) == 2 &&
	       fstat(2, &status) == 0 && status.st_dev == device && status.st_ino == inode;
}

void server_log_begin(bool wanted)
{
	has_journal = is_journal();
	is_wanted = wanted || has_journal;
}

void server_log(enum log_level level, const char *format, ...)
{
	static int64_t second_ns;
	static int lines, left_out;
	const int64_t now_ns = dmonitor_clock_now_ns();
	va_list values;

	if (!is_wanted)
		return;
	if (now_ns - second_ns >= DMONITOR_NS_PER_S) {
		const int untold = left_out;

		second_ns = now_ns;
		lines = left_out = 0;
		if (untold > 0)
			server_log(level, "%d more log messages were suppressed", untold);
	}
	if (level != LOG_NOTES && lines++ >= LINES_A_SECOND) {
		left_out++;
		return;
	}
	if (has_journal)
		fprintf(stderr, "<%d>", level);
	fputs("monitor_server: ", stderr);
	va_start(values, format);
	vfprintf(stderr, format, values);
	va_end(values);
	fputc('\n', stderr);
}

void server_log_ends(const struct dmonitor_outbox *outbox)
{
	static const char *const how[] = {
		[DMONITOR_END_GONE] = "disconnected and did not reconnect in time",
		[DMONITOR_END_SILENT] = "sent no heartbeat before its lease expired",
		[DMONITOR_END_EVICTED] = "was evicted",
		[DMONITOR_END_HELD] = "exceeded --max-hold-ms and was evicted",
	};

	for (size_t i = 0; i < outbox->end_count; i++) {
		const struct dmonitor_end *end = &outbox->ends[i];
		char more[64] = "", items[64] = "";

		if (end->held == 0 && end->reserved == 0 && end->kind != DMONITOR_END_EVICTED)
			continue;
		if (end->held > 1)
			snprintf(more, sizeof(more), " and %zu more", end->held - 1);
		if (end->reserved > 0)
			snprintf(items, sizeof(items), "; it had reserved %lld item%s",
			         (long long)end->reserved, end->reserved == 1 ? "" : "s");
		server_log(LOG_WARNS, "%s%s%s %s%s%s%s%s", end->id,
		           end->label[0] == '\0' ? "" : ", ", end->label, how[end->kind],
		           end->held == 0 ? "" : "; it held ", end->monitor_name, more, items);
	}
}
