/* disk.c: a preloaded library for test_power_loss.py. It logs every change to a file in the
 * directory $DISK, every sync and every reply to the file $TRACE. An entry is a line "KIND NAME
 * OFFSET SIZE" followed by SIZE bytes. Syncs are only logged, not performed. If $BOOT is set, the
 * kernel's boot ID is read from that file instead, to imitate a reboot. */
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static void trace(const char *kind, const char *path, off_t offset, const void *bytes, size_t size)
{
	const char *disk = getenv("DISK"), *name = getenv("TRACE");
	int file;

	if (disk == NULL || name == NULL || (path != NULL && strstr(path, disk) != path))
		return;
	file = (int)syscall(SYS_openat, AT_FDCWD, name, O_WRONLY | O_APPEND);
	dprintf(file, "%s .%s %ld %zu\n", kind, path == NULL ? "" : path + strlen(disk), offset,
	        size);
	syscall(SYS_write, file, bytes, size);
	close(file);
}

static void trace_file(const char *kind, int file, off_t offset, const void *bytes, size_t size)
{
	char link[64], path[PATH_MAX] = "";

	snprintf(link, sizeof(link), "/proc/self/fd/%d", file);
	if (readlink(link, path, sizeof(path) - 1) > 0)
		trace(kind, path, offset, bytes, size);
}

int open(const char *path, int flags, ...)
{
	va_list arguments;
	int file;

	va_start(arguments, flags);
	file = (int)syscall(SYS_openat, AT_FDCWD, path, flags, va_arg(arguments, int));
	va_end(arguments);
	if (file >= 0 && (flags & O_CREAT) != 0)
		trace_file("create", file, 0, "", 0);
	if (file >= 0 && (flags & O_TRUNC) != 0)
		trace_file("truncate", file, 0, "", 0);
	return file;
}

ssize_t pwrite(int file, const void *bytes, size_t size, off_t offset)
{
	trace_file("write", file, offset, bytes, size);
	return syscall(SYS_pwrite64, file, bytes, size, offset);
}

int ftruncate(int file, off_t size)
{
	trace_file("truncate", file, size, "", 0);
	return (int)syscall(SYS_ftruncate, file, size);
}

int unlink(const char *path)
{
	trace("unlink", path, 0, "", 0);
	return unlinkat(AT_FDCWD, path, 0);
}

int fsync(int file)
{
	trace_file("sync", file, 0, "", 0);
	return 0;
}

ssize_t send(int socket, const void *bytes, size_t size, int flags)
{
	trace("reply", NULL, 0, bytes, size);
	return sendto(socket, bytes, size, flags, NULL, 0);
}

FILE *fopen(const char *path, const char *mode)
{
	FILE *(*next)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen");
	const char *boot = getenv("BOOT");

	return next(boot != NULL && strstr(path, "boot_id") != NULL ? boot : path, mode);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));
ssize_t pwrite64(int file, const void *bytes, size_t size, off_t offset)
    __attribute__((alias("pwrite")));
int ftruncate64(int file, off_t size) __attribute__((alias("ftruncate")));
int fdatasync(int file) __attribute__((alias("fsync")));
