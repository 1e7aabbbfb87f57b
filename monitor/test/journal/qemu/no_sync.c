/* no_sync.c: a preloaded library that turns every sync into a no-op, for the control lane. */
#include <unistd.h>

int fsync(int descriptor)
{
	(void)descriptor;
	return 0;
}

int fdatasync(int descriptor)
{
	return fsync(descriptor);
}

int syncfs(int descriptor)
{
	return fsync(descriptor);
}
