/* tracer.c: a preloaded library for test_hot_path.py. It appends a line to the file $TRACE before
 * each sync, yield and reply. For a reply, the line is the reply's status. If $STOPPED_CLOCK is
 * set, the monotonic clock stands still. */
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static void trace(const char *word)
{
	const char *path = getenv("TRACE");
	const int file = path == NULL ? -1 : open(path, O_WRONLY | O_APPEND);

	dprintf(file, "%.*s\n", (int)strcspn(word, "\""), word);
	close(file);
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
	static struct timespec first;

	if (clock != CLOCK_MONOTONIC || getenv("STOPPED_CLOCK") == NULL)
		return (int)syscall(SYS_clock_gettime, clock, time);
	if (first.tv_sec == 0)
		syscall(SYS_clock_gettime, clock, &first);
	*time = first;
	return 0;
}

int fsync(int file)
{
	trace("sync");
	return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file)
{
	return fsync(file);
}

int sched_yield(void)
{
	trace("yield");
	return (int)syscall(SYS_sched_yield);
}

ssize_t send(int socket, const void *bytes, size_t size_bytes, int flags)
{
	static const char key[] = "{\"status\":\"";
	const char *status = memmem(bytes, size_bytes, key, strlen(key));

	if (status != NULL)
		trace(status + strlen(key));
	return sendto(socket, bytes, size_bytes, flags, NULL, 0);
}
