/* server_liveness.c: checks whether the process that a server ID names has exited. */
#include "server_liveness.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { BOOT_ID_LENGTH = 36 };

/* The process that a server ID names. Namespaces are inode numbers, or 0 if unknown. */
struct process {
	uint64_t number;
	uint64_t start_ticks;
	uint64_t pid_namespace;
	uint64_t time_namespace;
};

/* Read a file of at most ${room_bytes} - 1 bytes, or its beginning, as a string. */
static bool read_text(const char *path, char *text, size_t room_bytes)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t length;

	if (fd == -1)
		return false;
	length = read(fd, text, room_bytes - 1);
	close(fd);
	if (length <= 0)
		return false;
	text[length] = '\0';
	return true;
}

static bool read_number(const char **text, char end, uint64_t *number)
{
	char *rest;

	if (**text < '0' || **text > '9')
		return false;
	errno = 0;
	*number = strtoull(*text, &rest, 10);
	*text = rest + 1;
	return errno == 0 && *rest == end;
}

/* Parse the process's part of a server ID. This fails for older IDs, which have no namespaces. */
static bool read_process(const char *text, struct process *process)
{
	return read_number(&text, '/', &process->number) &&
	       read_number(&text, '-', &process->start_ticks) &&
	       read_number(&text, '-', &process->pid_namespace) &&
	       read_number(&text, '/', &process->time_namespace) && process->number > 0 &&
	       process->number <= INT32_MAX;
}

static uint64_t namespace_at(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 ? status.st_ino : 0;
}

/* Whether /proc belongs to our PID namespace. If not, our status file has several NSpid values. */
static bool proc_is_ours(void)
{
	char status[4096];
	const char *numbers;
	int second;

	return read_text("/proc/self/status", status, sizeof(status)) &&
	       (numbers = strstr(status, "\nNSpid:")) != NULL &&
	       sscanf(numbers, "\nNSpid: %*d %d", &second) == 0;
}

/* Whether ${process} is a zombie, or its PID has been reused. In /proc/PID/stat, the name may
 * contain any character and ends at the last parenthesis. The state follows as field 3. */
static bool is_dead_or_replaced(const struct process *process)
{
	char path[64], stat[1024];
	const char *at;
	char state;
	uint64_t start_ticks;

	snprintf(path, sizeof(path), "/proc/%" PRIu64 "/stat", process->number);
	if (!proc_is_ours() || !read_text(path, stat, sizeof(stat)) ||
	    (at = strrchr(stat, ')')) == NULL ||
	    sscanf(at + 1,
	           " %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s"
	           " %" SCNu64,
	           &state, &start_ticks) != 2)
		return false;
	/* Start times are comparable only within one time namespace. */
	return state == 'Z' || state == 'X' ||
	       (start_ticks != process->start_ticks &&
	        process->time_namespace == namespace_at("/proc/self/ns/time"));
}

/* Whether ${process} has certainly exited. Its PID is meaningful only in its own PID namespace, so
 * that must be ours. Ours may merely have reused the inode number of a destroyed namespace, but
 * then the process has exited anyway, so true is never a wrong answer. */
static bool has_ended(const struct process *process)
{
	if (process->pid_namespace == 0 ||
	    process->pid_namespace != namespace_at("/proc/self/ns/pid"))
		return false;
	/* Unlike /proc, kill() also finds processes that hidepid conceals. */
	return (kill((pid_t)process->number, 0) != 0 && errno == ESRCH) ||
	       is_dead_or_replaced(process);
}

/* The ID is HOST/BOOTID/PID/STARTTIME/RANDOM. BOOTID is shorter if the server could not read it. */
bool server_is_gone(const char *id)
{
	char host[HOST_NAME_MAX + 1], boot[BOOT_ID_LENGTH + 1];
	char our_host[HOST_NAME_MAX + 1] = "", our_boot[BOOT_ID_LENGTH + 1];
	struct process process;
	int length = 0;

	if (sscanf(id, "%64[^/]/%36[^/]/%n", host, boot, &length) != 2 || length == 0 ||
	    strlen(boot) != BOOT_ID_LENGTH || gethostname(our_host, sizeof(our_host) - 1) != 0 ||
	    strcmp(host, our_host) != 0 ||
	    !read_text("/proc/sys/kernel/random/boot_id", our_boot, sizeof(our_boot)))
		return false;
	if (strcmp(boot, our_boot) != 0)
		return true;
	return read_process(id + length, &process) && has_ended(&process);
}
