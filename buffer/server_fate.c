/* server_fate.c: see server_fate.h. */
#include "server_fate.h"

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

/* A server's process, as its id tells. Its namespaces are inode numbers; 0: not known. */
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

/* Read a number, and move ${*text} behind the ${end} that must follow it. */
static bool read_number(const char **text, char end, uint64_t *number)
{
	char *behind;

	if (**text < '0' || **text > '9')
		return false;
	errno = 0;
	*number = strtoull(*text, &behind, 10);
	*text = behind + 1;
	return errno == 0 && *behind == end;
}

/* False also for an older server, which does not tell its namespaces. */
static bool read_process(const char *text, struct process *process)
{
	return read_number(&text, '/', &process->number) &&
	       read_number(&text, '-', &process->start_ticks) &&
	       read_number(&text, '-', &process->pid_namespace) &&
	       read_number(&text, '/', &process->time_namespace) && process->number > 0 &&
	       process->number <= INT32_MAX;
}

/* The inode number of the namespace at ${path}; 0 if there is none. */
static uint64_t namespace_at(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 ? status.st_ino : 0;
}

/* Whether /proc numbers the processes as we do. That of an outer PID namespace has several numbers
 * for us. */
static bool proc_is_ours(void)
{
	char status[4096];
	const char *numbers;
	int second;

	return read_text("/proc/self/status", status, sizeof(status)) &&
	       (numbers = strstr(status, "\nNSpid:")) != NULL &&
	       sscanf(numbers, "\nNSpid: %*d %d", &second) == 0;
}

/* Whether what has the number of ${process} is another one, or dead. In its stat line the name,
 * which may hold anything, ends with the last parenthesis; the state follows as field 3. */
static bool is_succeeded(const struct process *process)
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
	/* Another time namespace may tell another time for the same start. */
	return state == 'Z' || state == 'X' ||
	       (start_ticks != process->start_ticks &&
	        process->time_namespace == namespace_at("/proc/self/ns/time"));
}

/* A PID namespace's inode number is given to another one only when all its processes have ended. So
 * where ours is that of ${process}, its number counts here, or it has ended anyway. */
static bool has_ended(const struct process *process)
{
	if (process->pid_namespace == 0 ||
	    process->pid_namespace != namespace_at("/proc/self/ns/pid"))
		return false;
	/* Unlike /proc, kill() knows also of those that are hidden from us. */
	return (kill((pid_t)process->number, 0) != 0 && errno == ESRCH) || is_succeeded(process);
}

/* The id is HOST/BOOTID/PID/STARTTIME/RANDOM. A server that could not learn its boot's id has a
 * shorter word there. */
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
