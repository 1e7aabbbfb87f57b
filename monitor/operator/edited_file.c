/* edited_file.c: locks a file, and appends to it or replaces it atomically. */
#include "edited_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <linux/limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "monitor/base/descriptors.h"

int edited_file_open(struct edited_file *file, const char *path, int flags)
{
	struct stat locked, named;

	*file = (struct edited_file){ .descriptor = -1, .next = -1 };
	/* Repeat if another process replaced or removed the file while we waited for its lock. */
	do {
		if (file->descriptor >= 0)
			close(file->descriptor);
		file->created = stat(path, &named) != 0;
		file->descriptor =
		    open(path, O_RDWR | O_APPEND | O_NOCTTY | O_CLOEXEC | flags, 0600);
		if (file->descriptor < 0 || flock(file->descriptor, LOCK_EX) != 0 ||
		    fstat(file->descriptor, &locked) != 0)
			return errno;
		if (!S_ISREG(locked.st_mode))
			return ESPIPE;
	} while (!descriptors_is_same_file(path, file->descriptor));
	file->path = realpath(path, NULL);
	return file->path == NULL ? errno : 0;
}

static int write_all(int descriptor, const char *text)
{
	return dprintf(descriptor, "%s", text) >= 0 && fsync(descriptor) == 0 ? 0 : errno;
}

int edited_file_append(struct edited_file *file, const char *text)
{
	const off_t before = lseek(file->descriptor, 0, SEEK_END);
	const int result = write_all(file->descriptor, text);

	return result != 0 && ftruncate(file->descriptor, before) != 0 ? errno : result;
}

/* Copy the extended attributes, such as the ACL and security labels. Only a failure to copy the ACL
 * is an error, because without the ACL the group's mode bits would grant different access. */
static int copy_attributes(int from, int to)
{
	static const char acl[] = "system.posix_acl_access";
	static char names[XATTR_LIST_MAX], value[XATTR_SIZE_MAX];
	const ssize_t length = flistxattr(from, names, sizeof(names));

	fremovexattr(to, acl); /* drop any ACL inherited from the directory */
	for (ssize_t at = 0; at < length; at += (ssize_t)strlen(names + at) + 1) {
		const ssize_t size = fgetxattr(from, names + at, value, sizeof(value));

		if ((size < 0 || fsetxattr(to, names + at, value, (size_t)size, 0) != 0) &&
		    strcmp(names + at, acl) == 0)
			return errno;
	}
	return 0;
}

int edited_file_prepare(struct edited_file *file, const char *text)
{
	struct stat status;
	char *path;
	int result;

	if (fstat(file->descriptor, &status) != 0 || asprintf(&path, "%s.XXXXXX", file->path) < 0)
		return errno;
	file->next = mkostemp(path, O_CLOEXEC);
	if (file->next < 0) {
		result = errno;
		free(path);
		return result;
	}
	file->next_path = path;
	/* Lock the new file too. After the rename, other processes will lock it instead of the old
	 * one, and they must still wait: the caller may have a second file to update. */
	if (flock(file->next, LOCK_EX) != 0 ||
	    fchown(file->next, status.st_uid, status.st_gid) != 0)
		return errno;
	result = copy_attributes(file->descriptor, file->next);
	if (result == 0 && fchmod(file->next, status.st_mode & ALLPERMS) != 0)
		result = errno;
	return result != 0 ? result : write_all(file->next, text);
}

int edited_file_commit(struct edited_file *file)
{
	int directory;

	if (rename(file->next_path, file->path) != 0)
		return errno;
	/* Sync the rename, so that a power failure cannot bring back a revoked key. */
	directory = open(dirname(file->next_path), O_RDONLY | O_CLOEXEC);
	if (directory >= 0) {
		fsync(directory);
		close(directory);
	}
	free(file->next_path);
	file->next_path = NULL;
	file->created = false;
	return 0;
}

void edited_file_close(struct edited_file *file)
{
	if (file->next_path != NULL)
		unlink(file->next_path);
	if (file->path != NULL && file->created && lseek(file->descriptor, 0, SEEK_END) == 0)
		unlink(file->path);
	if (file->next >= 0)
		close(file->next);
	if (file->descriptor >= 0)
		close(file->descriptor);
	free(file->next_path);
	free(file->path);
}
