/* errand.c: see errand.h. The child leaves by _exit, so it need not give back what it holds. */
#include "errand.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* Wait for ${child}. Returns what it has, or ECHILD. */
static int result_of(pid_t child)
{
	int wait_status;

	while (waitpid(child, &wait_status, 0) < 0)
		if (errno != EINTR)
			return errno;
	return WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : ECHILD;
}

int errand_run(int (*go)(void *context), void *context, size_t context_bytes)
{
	const pid_t parent = getpid();
	pid_t child;
	void *shared;
	int error;

	shared =
	    mmap(NULL, context_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		return errno;
	memcpy(shared, context, context_bytes);
	child = fork();
	if (child == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		_exit(getppid() == parent ? go(shared) : EOWNERDEAD);
	}
	error = child < 0 ? errno : result_of(child);
	if (error == 0)
		memcpy(context, shared, context_bytes);
	munmap(shared, context_bytes);
	return error;
}
