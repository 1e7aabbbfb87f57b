/* descendants.c: see descendants.h. */
#include "descendants.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

void descendants_adopt(void)
{
	prctl(PR_SET_CHILD_SUBREAPER, 1);
}

/* 0: there is no such process, or it has none. */
static pid_t parent_of(pid_t process)
{
	char path[32], text[256] = "";
	const char *behind_name;
	int parent = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/stat", (int)process);
	file = fopen(path, "re");
	if (file == NULL)
		return 0;
	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	fclose(file);
	behind_name = strrchr(text, ')'); /* which may have others in it */
	if (behind_name != NULL && strlen(behind_name) > 4)
		parent = (int)strtol(behind_name + 4, NULL, 10); /* ") S 4711" */
	return parent;
}

static bool is_below(pid_t process, pid_t ancestor)
{
	while (process > 0 && process != ancestor)
		process = parent_of(process);
	return process > 0;
}

bool descendants_have_us(pid_t ancestor)
{
	return is_below(getppid(), ancestor);
}

static bool is_among(pid_t process, const pid_t *processes, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (processes[i] == process)
			return true;
	return false;
}

/* Listing them first spares the processes that a signal handler starts in order to clean up. */
void descendants_signal(int number, const pid_t *spared, size_t spared_count)
{
	enum { BATCH = 4096 };
	const pid_t self = getpid();
	DIR *processes = opendir("/proc");
	const struct dirent *entry;
	pid_t found[BATCH];

	if (processes == NULL)
		return;
	do {
		size_t count = 0;

		while (count < BATCH && (entry = readdir(processes)) != NULL) {
			const pid_t process = (pid_t)strtol(entry->d_name, NULL, 10);

			if (process != self && !is_among(process, spared, spared_count) &&
			    is_below(process, self))
				found[count++] = process;
		}
		for (size_t i = 0; i < count; i++)
			kill(found[i], number);
	} while (entry != NULL);
	closedir(processes);
}
