/* own_file.c: see own_file.h. */
#include "own_file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

#ifndef ENGINEDIR
#define ENGINEDIR "share/dmonitor/engines"
#endif

bool own_file_is_run_by_loader(void)
{
	return getauxval(AT_BASE) == 0 && program_invocation_name[0] == '/';
}

const char *own_file_program(void)
{
	return own_file_is_run_by_loader() ? program_invocation_name : "/proc/self/exe";
}

int own_file_folder(char folder[PATH_MAX])
{
	memset(folder, 0, PATH_MAX);
	const bool found = own_file_is_run_by_loader()
	                       ? realpath(own_file_program(), folder) != NULL
	                       : readlink(own_file_program(), folder, PATH_MAX - 1) > 0;
	if (!found)
		return errno;
	*strrchr(folder, '/') = '\0';
	return 0;
}

/* Look for ${name} in ${places}, seen from the folder of the running program; NULL ends them. */
static int find(const char *const *places, const char *name, char *path, size_t room_bytes)
{
	char own[PATH_MAX];
	if (own_file_folder(own) != 0)
		return ENOENT;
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
