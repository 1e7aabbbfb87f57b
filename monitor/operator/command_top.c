/* command_top.c: `dmonitor top`, which shows the longest holds and waits every second. */
#include <stdio.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "commands.h"
#include "snapshot.h"
#include "show_text.h"

enum { REFRESH_MS = 1000, SHOWN = 10 };

static int64_t since_of(const cJSON *client)
{
	return cJSON_IsObject(client) ? reply_number(client, "since_ms") : -1;
}

static const cJSON *first_of(const cJSON *monitor)
{
	return cJSON_GetArrayItem(reply_member(monitor, "line"), 0);
}

static int64_t waited_ms(const cJSON *monitor)
{
	return since_of(first_of(monitor));
}

static void print_longest(const struct snapshot *snapshot, const char *title,
                          int64_t (*order)(const cJSON *monitor),
                          const cJSON *(*client_of)(const cJSON *monitor))
{
	printf("\n%s\n", title);
	snapshot_sort(snapshot, order);
	for (size_t i = 0; i < snapshot->monitors.count && i < SHOWN; i++) {
		const cJSON *client = client_of(snapshot->monitors.entries[i]);
		char span[SHOWN_NUMBER];

		if (!cJSON_IsObject(client))
			break;
		printf("%10s  %-40s  %s\n", show_span(since_of(client), span),
		       SHOW_FIELD(snapshot->monitors.entries[i], "name", 41),
		       SHOW_FIELD(client, "id", 64));
	}
}

static void print_all(const struct command_line *line, const cJSON *status, int64_t grants,
                      const struct snapshot *snapshot)
{
	/* Move the cursor home and clear the screen. */
	if (isatty(STDOUT_FILENO))
		fputs("\033[H\033[2J", stdout);
	printf("%s: %lld monitors, %lld clients; %lld grants per second\n", line->server,
	       (long long)reply_number(status, "monitors"),
	       (long long)reply_number(status, "sessions"), (long long)grants);
	print_longest(snapshot, "  HELD FOR  MONITOR, AND BY WHOM", snapshot_held_ms,
	              snapshot_owner);
	print_longest(snapshot, " WAITS FOR  MONITOR, AND WHO IS FIRST IN LINE", waited_ms,
	              first_of);
	fflush(stdout);
}

int command_top(const struct command_line *line)
{
	struct query query = query_open(line);
	int64_t grants = -1, previous_ns = 0;

	for (;;) {
		cJSON *status = query_send_action(&query, "STATUS", "", NULL);
		const int64_t now_ns = dmonitor_clock_now_ns();
		const int64_t total = reply_number(status, "grants");
		struct snapshot snapshot;

		if (status == NULL || !snapshot_fetch(&query, NULL, 0, &snapshot)) {
			cJSON_Delete(status);
			break;
		}
		print_all(
		    line, status,
		    grants < 0 ? 0 : (total - grants) * DMONITOR_NS_PER_S / (now_ns - previous_ns),
		    &snapshot);
		grants = total;
		previous_ns = now_ns;
		snapshot_fini(&snapshot);
		cJSON_Delete(status);
		if (feof(stdout) || ferror(stdout))
			break;
		dmonitor_clock_sleep_until(now_ns + REFRESH_MS * DMONITOR_NS_PER_MS);
	}
	return query_close(&query);
}
