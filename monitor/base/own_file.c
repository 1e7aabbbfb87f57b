/* own_file.c: see own_file.h. */
#include "own_file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#ifndef ENGINEDIR
#define ENGINEDIR "share/dmonitor/engines"
#endif

/* Look for ${name} in ${places}, seen from the folder of the running program; NULL ends them. */
static int find(const char *const *places, const char *name, char *path, size_t room_bytes)
{
	char own[PATH_MAX] = "";
	ssize_t length = readlink("/proc/self/exe", own, sizeof(own) - 1);
	char *slash = length > 0 ? strrchr(own, '/') : NULL;
	if (slash == NULL)
		return ENOENT;
	*slash = '\0';
	for (; *places != NULL; places++) {
		int needed = snprintf(path, room_bytes, "%s/%s/%s", own, *places, name);
		if (needed > 0 && (size_t)needed < room_bytes && access(path, R_OK) == 0)
			return 0;
	}
	return ENOENT;
}

int own_file_of_engine(const char *name, char *path, size_t room_bytes)
{
	/* Seen from build/, from build/perf/test/ and from PREFIX/bin. */
	static const char *const places[] = { ".",
		                              "engines",
		                              "../perf/engines/servers",
		                              "../..",
		                              "../../engines",
		                              "../../../perf/engines/servers",
		                              ("../" ENGINEDIR),
		                              NULL };
	return find(places, name, path, room_bytes);
}

int own_file_of_scenarios(const char *name, char *path, size_t room_bytes)
{
	static const char *const places[] = { "..", "../share/dmonitor", NULL };
	if (strncmp(name, "configs/", strlen("configs/")) != 0)
		return ENOENT;
	return find(places, name, path, room_bytes);
}
