/* standard_output.c: flushes and redirects stdout, and finds the cause of write errors. */
#include "standard_output.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/statvfs.h>
#include <unistd.h>

/* Find out why an earlier write failed, which stdio does not record. An empty write reveals a
 * closed descriptor or failing device, poll() a broken pipe, and fstatvfs() a full disk. */
static int diagnose_failure(void)
{
	struct pollfd output = { .fd = STDOUT_FILENO, .events = POLLOUT };
	struct statvfs disk;

	if (write(STDOUT_FILENO, "", 0) == -1)
		return errno;
	if (poll(&output, 1, 0) == 1 && (output.revents & POLLERR) != 0)
		return EPIPE;
	return fstatvfs(STDOUT_FILENO, &disk) == 0 && disk.f_bavail == 0 ? ENOSPC : EIO;
}

FILE *standard_output_take(void)
{
	const int fd = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);

	return fd >= 0 && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0 ? fdopen(fd, "w") : NULL;
}

int standard_output_flush(void)
{
	static int failure;

	if (failure != 0)
		return failure;
	errno = 0;
	if (fflush(stdout) != 0 || ferror(stdout))
		failure = errno != 0 ? errno : diagnose_failure();
	return failure;
}
