/* take_output.c: see take_output.h. */
#include "take_output.h"

#include <errno.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

/* The kernel reports no event for an empty pipe. So yield to a quick reader this often, and then
 * poll at intervals that grow up to MAX_PAUSE_MS. */
enum { YIELDS = 200, MAX_PAUSE_MS = 20 };

static mode_t output_type(void)
{
	struct stat status;

	return fstat(STDOUT_FILENO, &status) == 0 ? status.st_mode : 0;
}

bool take_output_has_reader(void)
{
	const mode_t type = output_type();

	return S_ISFIFO(type) || S_ISSOCK(type);
}

/* A pipe keeps its unread bytes when the reader exits. A socket discards them, and has an error. */
static int await_reader(void)
{
	const bool is_socket = S_ISSOCK(output_type());
	struct pollfd output = { .fd = STDOUT_FILENO };

	for (int attempt = 0;; attempt += attempt < YIELDS + MAX_PAUSE_MS) {
		const bool was_closed = output.revents != 0;
		int unread;

		if (ioctl(STDOUT_FILENO, is_socket ? SIOCOUTQ : FIONREAD, &unread) != 0)
			return errno;
		if (unread == 0)
			return is_socket && poll(&output, 1, 0) > 0 && (output.revents & POLLERR)
			           ? EPIPE
			           : 0;
		if (was_closed)
			return EPIPE;
		if (attempt < YIELDS)
			sched_yield();
		else if (poll(&output, 1, attempt - YIELDS) < 0)
			return errno;
	}
}

/* Some file systems report a full disk only on sync. */
int take_output_write(const char *text, size_t size_bytes, size_t *arrived)
{
	size_t written = 0;
	int error = 0;

	*arrived = 0;
	while (error == 0 && written < size_bytes) {
		const ssize_t length = write(STDOUT_FILENO, text + written, size_bytes - written);

		if (length < 0)
			error = errno;
		else
			written += (size_t)length;
	}
	if (take_output_has_reader()) {
		if (error != 0 || (error = await_reader()) != 0)
			return error;
	} else if (fdatasync(STDOUT_FILENO) != 0 && errno != EINVAL) {
		return errno;
	}
	*arrived = written;
	return error;
}
