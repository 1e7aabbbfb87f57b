/* descendants.c: finds the descendants of this process through /proc, and signals them. */
#include "descendants.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <unistd.h>

/* Spare descriptors, closed before a scan of /proc so that it works at the descriptor limit. */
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

/* /proc belongs to our PID namespace if the NSpid line lists our PID and no other. On kernels
 * without that line, the earlier Pid line decides. */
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

struct process_facts descendants_inspect(pid_t process)
{
	char path[32], text[256] = "", parent[16] = "", child_faults = '0';
	const char *after_name;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/stat", (int)process);
	file = fopen(path, "re");
	if (file == NULL)
		return (struct process_facts){ .id = process };
	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	fclose(file);
	after_name = strrchr(text, ')'); /* the name itself may contain ')' */
	if (after_name != NULL)
		sscanf(after_name, ") %*s %15s %*s %*s %*s %*s %*s %*s %c", parent, &child_faults);
	return (struct process_facts){ process, (pid_t)strtol(parent, NULL, 10),
		                       child_faults != '0' };
}

static bool is_below(pid_t process, pid_t ancestor)
{
	while (process > 0 && process != ancestor)
		process = descendants_inspect(process).parent;
	return process > 0;
}

bool descendants_contain_self(pid_t ancestor)
{
	if (!descendants_are_visible())
		return ancestor > 0 && kill(ancestor, 0) == 0;
	return is_below(getppid(), ancestor);
}

/* If ${process} is gone and not in ${reaped}, Linux cannot tell us its parent, so guess. PIDs are
 * assigned in increasing order, so the likeliest parent among our descendants has the nearest lower
 * PID. Accept that one as the parent if it has ever reaped a child. */
bool descendants_include(pid_t process, const struct process_facts reaped[REAPED_MAX])
{
	const pid_t parent = descendants_inspect(process).parent, self = getpid();
	const bool is_gone = parent == 0 && getpgid(process) < 0;
	struct process_facts last = { 0 };

	if (is_below(parent, self) && descendants_are_visible())
		return true;
	for (pid_t other = process - 1; is_gone && other > 0 && last.id == 0; other--)
		if (getpgid(other) >= 0 && other != self && is_below(other, self))
			last = descendants_inspect(other);
	for (size_t i = 0; i < REAPED_MAX; i++) {
		if (reaped[i].id == process || (parent != 0 && reaped[i].id == parent))
			return true;
		if (reaped[i].id >= last.id && reaped[i].id < process)
			last = reaped[i];
	}
	return is_gone && last.has_reaped;
}

static bool is_among(pid_t process, const pid_t *processes, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (processes[i] == process)
			return true;
	return false;
}

/* List the processes first, so that cleanup commands started by a signal handler are spared. */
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
