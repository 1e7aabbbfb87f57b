/* server_log.c: the server's rate-limited log, and its notifications to systemd. */
#include "server_log.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "monitor/base/clock.h"

enum { LINES_PER_SECOND = 10 };

static bool enabled;

bool server_log_is_journald(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	unsigned long long device, inode;
	struct stat status;

	return stream != NULL && sscanf(stream, "%llu:%llu", &device, &inode) == 2 &&
	       fstat(2, &status) == 0 && status.st_dev == device && status.st_ino == inode;
}

/* The write callback of stderr: start each line with its message's priority, or <3> (error). */
static ssize_t add_priorities(void *stream, const char *text, size_t size_bytes)
{
	static char level, last = '\n';
	const bool marked = last == '\n' && size_bytes == 3 && text[0] == '<' && text[2] == '>';

	if (last == '\n')
		level = (char)(marked ? text[1] : '3');
	for (size_t i = 0; i < size_bytes; i++) {
		if (last == '\n' && !marked)
			fprintf(stream, "<%c>", level);
		last = text[i];
		fputc(last, stream);
	}
	return (ssize_t)size_bytes;
}

void server_log_wrap_stderr(void)
{
	const cookie_io_functions_t functions = { .write = add_priorities };
	FILE *stream = server_log_is_journald() ? fopencookie(stderr, "w", functions) : NULL;

	if (stream != NULL && setvbuf(stream, NULL, _IONBF, 0) == 0)
		stderr = stream;
}

void server_log_begin(bool wanted)
{
	enabled = wanted || server_log_is_journald();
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
		server_print(LOG_WARNS, "warning: cannot send to NOTIFY_SOCKET: %s",
		             strerror(errno));
	close(sender);
}

bool server_log_admits(enum log_level level)
{
	static int64_t second_ns;
	static int lines, suppressed;
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (!enabled)
		return false;
	if (now_ns - second_ns >= DMONITOR_NS_PER_S) {
		const int count = suppressed;

		second_ns = now_ns;
		lines = suppressed = 0;
		if (count > 0)
			server_log(level, "%d more log messages were suppressed", count);
	}
	if (level == LOG_NOTES || lines++ < LINES_PER_SECOND)
		return true;
	suppressed++;
	return false;
}

/* This function must keep no state, because the etcd module links a second copy of it. */
void server_print(enum log_level level, const char *format, ...)
{
	va_list values;

	flockfile(stderr);
	if (server_log_is_journald())
		fprintf(stderr, "<%d>", level);
	fputs("monitor_server: ", stderr);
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

	if (!evicted && ((end->held == 0 && end->reserved == 0) || !server_log_admits(LOG_WARNS)))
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
	server_print(LOG_WARNS, "%s%s%s %s%s%s%s%s%s%s", end->id, end->label[0] == '\0' ? "" : ", ",
	             end->label, how[end->kind], by, end->held == 0 ? "" : "; it held ",
	             end->monitor_name, more, items, from);
}

void server_log_ends(const struct dmonitor_outbox *outbox, const struct dmonitor_origin *sender)
{
	for (size_t i = 0; i < outbox->end_count && enabled; i++)
		log_end(&outbox->ends[i], sender);
}
