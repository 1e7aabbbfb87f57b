/* files.c: helpers that read, create and sync files. */
#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sentence.h"

const char *files_path(const char *directory, const char *name, char path[PATH_MAX])
{
	if (snprintf(path, PATH_MAX, "%s/%s", directory, name) >= PATH_MAX)
		path[0] = '\0';
	return path;
}

int files_explain(int failure, const char *path, char *error, size_t room)
{
	if (failure != 0)
		sentence(error, room, "%s: %s", path, strerror(failure));
	return failure;
}

int files_create(const char *directory, const char *name, const char *text, char *error,
                 size_t room)
{
	char path[PATH_MAX];
	FILE *file = fopen(files_path(directory, name, path), "wxe");
	if (file == NULL)
		return files_explain(errno, path, error, room);
	const int failure = fputs(text, file) < 0 ? errno : 0;
	const int unsaved = files_close(file);
	return files_explain(failure != 0 ? failure : unsaved, path, error, room);
}

ssize_t files_read_until(FILE *file, int delimiter, size_t max_bytes, char **text, size_t *room)
{
	size_t length = 0;
	int byte = EOF;

	while (byte != delimiter && (byte = getc_unlocked(file)) != EOF) {
		if (length == max_bytes) {
			errno = EFBIG;
			return -1;
		}
		if (length + 2 > *room) {
			const size_t larger_room = MIN(2 * *room + BUFSIZ, max_bytes + 1);
			char *larger = realloc(*text, larger_room);

			if (larger == NULL)
				return -1;
			*text = larger;
			*room = larger_room;
		}
		(*text)[length++] = (char)byte;
	}

	if (length > 0)
		(*text)[length] = '\0';
	return ferror(file) ? -1 : (ssize_t)length;
}

char *files_read(const char *path)
{
	enum { MAX_BYTES = 256 << 20 };
	char *text = NULL;
	size_t room = 0;
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return NULL;
	const ssize_t length = files_read_until(file, '\0', MAX_BYTES, &text, &room);
	const int failure = length < 0 ? errno : EPROTO;
	fclose(file);
	if (length > 0)
		return text;
	free(text);
	errno = failure;
	return NULL;
}

int files_make_folder(const char *path)
{
	char part[PATH_MAX];
	struct stat status;

	if (snprintf(part, sizeof(part), "%s", path) >= (int)sizeof(part))
		return ENAMETOOLONG;
	for (char *slash = strchr(part + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		if (mkdir(part, 0777) != 0 && errno != EEXIST)
			return errno;
		*slash = '/';
	}
	if (mkdir(part, 0777) != 0 && errno != EEXIST)
		return errno;
	if (stat(part, &status) != 0)
		return errno;
	return S_ISDIR(status.st_mode) ? 0 : ENOTDIR;
}

int files_sync(FILE *file)
{
	errno = 0;
	/* After a failed write, stdio discards its buffer and does not record the cause. Add a
	 * byte, so that another write fails and sets errno. */
	if (ferror(file))
		fputc('\n', file);
	/* A pipe or a terminal cannot be synced, and need not be. */
	if (fflush(file) != 0 || ferror(file) ||
	    (fsync(fileno(file)) != 0 && errno != EINVAL && errno != EROFS))
		return errno != 0 ? errno : EIO;
	return 0;
}

int files_sync_folder(const char *path)
{
	const int folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (folder < 0)
		return errno;
	const int failure = fsync(folder) == 0 ? 0 : errno;
	close(folder);
	return failure;
}

int files_close(FILE *file)
{
	const int failure = files_sync(file);
	return fclose(file) != 0 && failure == 0 ? errno : failure;
}
