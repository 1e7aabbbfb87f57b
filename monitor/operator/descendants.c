/* descendants.c: see descendants.h. */
#include "descendants.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <unistd.h>

/* Placeholders for /proc and for one of its files. */
static int reserved[2] = { -1, -1 };

void descendants_reserve(void)
{
	for (size_t i = 0; i < sizeof(reserved) / sizeof(*reserved); i++)
		reserved[i] = eventfd(0, EFD_CLOEXEC);
}

static void free_reserved(void)
{
	for (size_t i = 0; i < sizeof(reserved) / sizeof(*reserved); i++)
		if (reserved[i] >= 0)
			close(reserved[i]);
}

void descendants_adopt(void)
{
	prctl(PR_SET_CHILD_SUBREAPER, 1);
}

/* NSpid lists our ID in each namespace from that of /proc down to ours. Kernels without it are
 * judged by Pid, which comes earlier. */
bool descendants_are_visible(void)
{
	FILE *file = fopen("/proc/self/status", "re");
	char line[256], *end;
	bool visible = false;

	if (file == NULL)
		return false;
	while (fgets(line, sizeof(line), file) != NULL)
		if (strncmp(line, "Pid:", 4) == 0 || strncmp(line, "NSpid:", 6) == 0)
			visible =
			    strtol(strchr(line, ':') + 1, &end, 10) == getpid() && *end == '\n';
	fclose(file);
	return visible;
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
	if (!descendants_are_visible())
		return ancestor > 0 && kill(ancestor, 0) == 0;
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
void descendants_signal(int number, pid_t first, const pid_t *spared, size_t spared_count)
{
	enum { BATCH = 4096 };
	const pid_t self = getpid();
	DIR *processes;
	const struct dirent *entry = NULL;
	pid_t found[BATCH];
	size_t count = 0;

	free_reserved();
	processes = descendants_are_visible() ? opendir("/proc") : NULL;
	if (first != 0)
		found[count++] = first;
	do {
		while (processes != NULL && count < BATCH && (entry = readdir(processes)) != NULL) {
			const pid_t process = (pid_t)strtol(entry->d_name, NULL, 10);

			if (process != self && process != first &&
			    !is_among(process, spared, spared_count) && is_below(process, self))
				found[count++] = process;
		}
		for (size_t i = 0; i < count; i++)
			kill(found[i], number);
		count = 0;
	} while (entry != NULL);
	if (processes != NULL)
		closedir(processes);
	descendants_reserve();
}
