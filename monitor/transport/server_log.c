/* server_log.c: see server_log.h. */
#include "server_log.h"

#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "monitor/base/clock.h"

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

void server_log_notify(const char *message)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	if (path == NULL || path[0] == '\0')
		return;
	const int sender = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	const size_t length = strnlen(path, sizeof(address.sun_path)), abstract = path[0] == '@';

	memcpy(address.sun_path + abstract, path + abstract, length - abstract);
	setsockopt(sender, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){ .tv_usec = 250000 },
	           sizeof(struct timeval));
	if (sendto(sender, message, strlen(message), 0, (const struct sockaddr *)&address,
	           (socklen_t)(sizeof(address.sun_family) + length)) < 0)
		perror("monitor_server: warning: cannot send to NOTIFY_SOCKET");
	close(sender);
}

/* Count a line against the rate limit. */
static bool is_suppressed(enum log_level level)
{
	static int64_t second_ns;
	static int lines, left_out;
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (now_ns - second_ns >= DMONITOR_NS_PER_S) {
		const int untold = left_out;

		second_ns = now_ns;
		lines = left_out = 0;
		if (untold > 0)
			server_log(level, "%d more log messages were suppressed", untold);
	}
	if (level != LOG_NOTES && lines++ >= LINES_A_SECOND) {
		left_out++;
		return true;
	}
	return false;
}

/* Locks stderr until the caller has completed the line. */
static void begin_line(enum log_level level)
{
	flockfile(stderr);
	if (has_journal)
		fprintf(stderr, "<%d>", level);
	fputs("monitor_server: ", stderr);
}

void server_log(enum log_level level, const char *format, ...)
{
	va_list values;

	if (!is_wanted || is_suppressed(level))
		return;
	begin_line(level);
	va_start(values, format);
	vfprintf(stderr, format, values);
	va_end(values);
	fputc('\n', stderr);
	funlockfile(stderr);
}

enum { ORIGIN_BYTES = 256 };

static void describe(const char *prefix, const struct dmonitor_origin *origin,
                     char text[ORIGIN_BYTES])
{
	const char *address = origin->address[0] == '\0' ? "an unknown address" : origin->address;

	if (origin->key_name[0] != '\0')
		snprintf(text, ORIGIN_BYTES, "%s %s (key %s)", prefix, address, origin->key_name);
	else if (origin->user[0] != '\0')
		snprintf(text, ORIGIN_BYTES, "%s %s (user %s)", prefix, address, origin->user);
	else
		snprintf(text, ORIGIN_BYTES, "%s %s", prefix, address);
}

static void log_end(const struct dmonitor_end *end, const struct dmonitor_origin *sender)
{
	static const char *const how[] = {
		[DMONITOR_END_GONE] = "disconnected and did not reconnect in time",
		[DMONITOR_END_SILENT] = "sent no heartbeat before its lease expired",
		[DMONITOR_END_EVICTED] = "was evicted",
		[DMONITOR_END_HELD] = "exceeded --max-hold-ms and was evicted",
	};
	const bool evicted = end->kind == DMONITOR_END_EVICTED || end->kind == DMONITOR_END_HELD;
	char more[64] = "", items[64] = "", by[ORIGIN_BYTES] = "", from[ORIGIN_BYTES] = "";

	if (!evicted && ((end->held == 0 && end->reserved == 0) || is_suppressed(LOG_WARNS)))
		return;
	if (end->held > 1)
		snprintf(more, sizeof(more), " and %zu more", end->held - 1);
	if (end->reserved > 0)
		snprintf(items, sizeof(items), "; it had reserved %lld item%s",
		         (long long)end->reserved, end->reserved == 1 ? "" : "s");
	if (end->kind == DMONITOR_END_EVICTED && sender != NULL)
		describe(" by", sender, by);
	else if (end->kind == DMONITOR_END_EVICTED)
		snprintf(by, sizeof(by), " by the server because it lost a use= permission");
	if (evicted)
		describe("; it connected from", &end->origin, from);
	begin_line(LOG_WARNS);
	fprintf(stderr, "%s%s%s %s%s%s%s%s%s%s\n", end->id, end->label[0] == '\0' ? "" : ", ",
	        end->label, how[end->kind], by, end->held == 0 ? "" : "; it held ",
	        end->monitor_name, more, items, from);
	funlockfile(stderr);
}

void server_log_ends(const struct dmonitor_outbox *outbox, const struct dmonitor_origin *sender)
{
	for (size_t i = 0; i < outbox->end_count && is_wanted; i++)
		log_end(&outbox->ends[i], sender);
}
