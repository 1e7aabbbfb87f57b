/* files.c: see files.h. */
#include "files.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

char *files_read(const char *path)
{
	char *text = NULL;
	size_t room = 0;
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return NULL;
	const ssize_t length = getdelim(&text, &room, '\0', file); /* there is none in a text */
	fclose(file);
	if (length > 0)
		return text;
	free(text);
	errno = EPROTO;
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
