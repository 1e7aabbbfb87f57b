/* own_folder.c: creates and removes a temporary directory. */
#include "own_folder.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

const char *own_folder_parent(const char *fallback)
{
	const char *parent = getenv("TMPDIR");

	return parent == NULL || parent[0] == '\0' ? fallback : parent;
}

int own_folder_make(const char *fallback, const char *name, char *path, size_t room_bytes)
{
	const int length =
	    snprintf(path, room_bytes, "%s/%s-XXXXXX", own_folder_parent(fallback), name);

	if (length < 0 || (size_t)length >= room_bytes)
		return ENAMETOOLONG;
	return mkdtemp(path) == NULL ? errno : 0;
}

void own_folder_remove(const char *path)
{
	DIR *files = path[0] == '\0' ? NULL : opendir(path);
	const struct dirent *file;

	if (files == NULL)
		return;
	while ((file = readdir(files)) != NULL)
		unlinkat(dirfd(files), file->d_name, 0); /* fails harmlessly for . and .. */
	closedir(files);
	rmdir(path);
}
