/* journal_lock.c: see journal_lock.h. */
#include "journal_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "monitor/base/descriptors.h"
#include "monitor/base/sentence.h"

/* Whether memory that is mapped there is another one on each machine. */
static bool is_remote(int file)
{
	static const unsigned long kinds[] = { 0x6969, 0x517b, 0xff534d42, 0xfe534d42 };
	struct statfs status;

	if (fstatfs(file, &status) != 0)
		return false;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (((unsigned long)status.f_type & 0xffffffff) == kinds[i])
			return true;
	return false;
}

static void interrupt(int signal_number)
{
	(void)signal_number;
}

/* flock(2) has no timeout, and polling would delay the takeover. */
static int lock_with_timeout(int descriptor)
{
	const struct itimerval repeating = { { .tv_usec = 100000 }, { .tv_usec = 100000 } };
	const struct itimerval off = { .it_value.tv_usec = 0 };
	struct sigaction action = { .sa_handler = interrupt };
	int result;

	sigaddset(&action.sa_mask, SIGALRM);
	sigaction(SIGALRM, &action, NULL);
	pthread_sigmask(SIG_UNBLOCK, &action.sa_mask, NULL);
	setitimer(ITIMER_REAL, &repeating, NULL);
	result = flock(descriptor, LOCK_EX);
	setitimer(ITIMER_REAL, &off, NULL);
	return result;
}

/* Whether a server has not yet noticed that its journal was deleted. It will rewrite the file. */
static bool is_deleted_but_open(const char *path)
{
	struct flock query = { .l_type = F_WRLCK };
	char name[PATH_MAX];
	bool locked;
	int shared;

	snprintf(name, sizeof(name), "%s-shm", path);
	if (access(path, F_OK) == 0 || (shared = open(name, O_RDONLY | O_CLOEXEC)) < 0)
		return false;
	locked = fcntl(shared, F_GETLK, &query) == 0 && query.l_type != F_UNLCK;
	close(shared);
	return locked;
}

int journal_lock(const char *path, bool wait, int *descriptor, char *sentence)
{
	if (!wait && is_deleted_but_open(path))
		return EBUSY;
	for (;;) {
		if (*descriptor < 0)
			*descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		if (*descriptor < 0)
			return server_say(sentence, errno,
			                  "cannot write journal %s: %s; its directory must exist, "
			                  "and this user needs write access to both",
			                  path, strerror(errno));
		if (is_remote(*descriptor))
			return server_say(sentence, EINVAL,
			                  "journal %s is on a network file system, where two "
			                  "servers could write to it at once; use a local file",
			                  path);
		if ((wait ? lock_with_timeout(*descriptor)
		          : flock(*descriptor, LOCK_EX | LOCK_NB)) != 0)
			return errno == EINTR || errno == EWOULDBLOCK
			           ? EBUSY
			           : server_say(sentence, errno, "cannot lock journal %s: %s", path,
			                        strerror(errno));
		/* The previous holder may have replaced the file. */
		if (descriptors_is_same_file(path, *descriptor))
			return 0;
		close(*descriptor);
		*descriptor = -1;
	}
}
