/* descriptors.c: file descriptors: the standard three, and how many more a program may have. */
#include "descriptors.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

/* Besides connections: a server's own, and those that are accepted before one is cut for them, of
 * which there are fewer where there are few connections. */
enum { OWN = 32, RESERVE = 256 };

void descriptors_keep_standard(void)
{
	/* Each is opened for what nobody does with it. */
	for (int i = STDIN_FILENO; i <= STDERR_FILENO; i++)
		if (fcntl(i, F_GETFD) == -1 && errno == EBADF)
			open("/dev/null", i == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

int64_t descriptors_raise(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return INT64_MAX;
	limit.rlim_cur = limit.rlim_max;
	setrlimit(RLIMIT_NOFILE, &limit);
	getrlimit(RLIMIT_NOFILE, &limit);
	return limit.rlim_cur > INT64_MAX ? INT64_MAX : (int64_t)limit.rlim_cur;
}

int64_t descriptors_needed(int64_t connections)
{
	const int64_t reserve = OWN + connections / 2;

	return connections + (reserve < RESERVE ? reserve : RESERVE);
}

int64_t descriptors_connections(int64_t limit)
{
	const int64_t few = (limit - OWN) * 2 / 3, many = limit - RESERVE;
	const int64_t most = few > many ? few : many;

	return most > 0 ? most : 0;
}

bool descriptors_is_same_file(const char *path, int descriptor)
{
	struct stat named, opened;

	return stat(path, &named) == 0 && fstat(descriptor, &opened) == 0 &&
	       named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}
