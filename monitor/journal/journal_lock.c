/* journal_lock.c: keeps two servers from writing to one journal file. */
#include "journal_file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "monitor/base/descriptors.h"
#include "monitor/base/kernel_files.h"
#include "monitor/transport/server_log.h"
#include "server_identity.h"

/* File systems on which a lock taken through one mount may be invisible through another. `refused`:
 * no journal is allowed there, as machines would not share SQLite's -shm memory. */
static const struct file_system {
	const char *name;
	uint32_t magic;
	bool refused;
} file_systems[] = { { "NFS", 0x6969, true },
	             { "SMB", 0x517b, true },
	             { "SMB", 0xff534d42, true },
	             { "SMB", 0xfe534d42, true },
	             { "FUSE", 0x65735546, false },
	             { "9p", 0x01021997, false },
	             { "vboxsf", 0x786f4256, false },
	             { "Lustre", 0x0bd00bd0, false },
	             { NULL, 0, false } };

static uint32_t magic_of(int descriptor)
{
	struct statfs status = { .f_type = 0 };

	fstatfs(descriptor, &status);
	return (uint32_t)status.f_type;
}

static const struct file_system *file_system_of(int descriptor)
{
	const struct file_system *system = file_systems;
	const uint32_t magic = magic_of(descriptor);

	while (system->name != NULL && system->magic != magic)
		system++;
	return system;
}

bool journal_is_local(const char *directory)
{
	/* AFS (two drivers), BeeGFS, Ceph, GFS2, GPFS, OCFS2 and PanFS */
	static const uint32_t cluster_magics[] = { 0x5346414f, 0x6b414653, 0x19830326, 0x00c36400,
		                                   0x01161970, 0x47504653, 0x7461636f, 0xaad7aaea };
	const int descriptor = open(directory, O_PATH | O_CLOEXEC);
	const uint32_t magic = magic_of(descriptor);
	bool is_local = file_system_of(descriptor)->name == NULL;

	for (size_t i = 0; i < sizeof(cluster_magics) / sizeof(*cluster_magics); i++)
		is_local &= magic != cluster_magics[i];
	if (descriptor >= 0)
		close(descriptor);
	return is_local;
}

static void interrupt(int signal_number)
{
	(void)signal_number;
}

/* Wait in flock(2) until SIGALRM interrupts it after 0.1 s. Polling would delay a takeover. */
static int lock_with_timeout(int descriptor)
{
	const struct itimerval repeating = { { .tv_usec = 100000 }, { .tv_usec = 100000 } };
	const struct itimerval off = { .it_value.tv_usec = 0 };
	struct sigaction action = { .sa_handler = interrupt };
	int result;

	sigaddset(&action.sa_mask, SIGALRM);
	sigaction(SIGALRM, &action, NULL);
	pthread_sigmask(SIG_UNBLOCK, &action.sa_mask, NULL);
	setitimer(ITIMER_REAL, &repeating, NULL);
	result = flock(descriptor, LOCK_EX);
	setitimer(ITIMER_REAL, &off, NULL);
	return result;
}

/* Whether the journal was deleted while a server still has it open, and so will recreate it. */
static bool is_deleted_but_open(const char *path)
{
	struct flock query = { .l_type = F_WRLCK };
	char name[PATH_MAX];
	bool locked;
	int shared;

	snprintf(name, sizeof(name), "%s-shm", path);
	if (access(path, F_OK) == 0 || (shared = open(name, O_RDONLY | O_CLOEXEC)) < 0)
		return false;
	locked = fcntl(shared, F_GETLK, &query) == 0 && query.l_type != F_UNLCK;
	close(shared);
	return locked;
}

int journal_lock(const char *path, bool wait, int *descriptor, char *sentence)
{
	if (!wait && is_deleted_but_open(path))
		return EBUSY;
	for (;;) {
		if (*descriptor < 0)
			*descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
		if (*descriptor < 0)
			return server_say(sentence, errno,
			                  "cannot write journal %s: %s; its directory must exist, "
			                  "and this user needs write access to both",
			                  path, strerror(errno));
		if (file_system_of(*descriptor)->refused)
			return server_say(sentence, EINVAL,
			                  "journal %s is on a network file system, where two "
			                  "servers could write to it at once; use a local file",
			                  path);
		if ((wait ? lock_with_timeout(*descriptor)
		          : flock(*descriptor, LOCK_EX | LOCK_NB)) != 0)
			return errno == EINTR || errno == EWOULDBLOCK
			           ? EBUSY
			           : server_say(sentence, errno, "cannot lock journal %s: %s", path,
			                        strerror(errno));
		/* The previous holder may have replaced the file. */
		if (descriptors_is_same_file(path, *descriptor))
			return 0;
		close(*descriptor);
		*descriptor = -1;
	}
}

enum { NAME_BYTES = PATH_MAX + 8, HOLDER_BYTES = 128 };

static const char *auxiliary(const struct file *file, const char *suffix, char name[NAME_BYTES])
{
	char path[PATH_MAX];

	snprintf(name, NAME_BYTES, "%s%s", realpath(file->path, path) ? path : file->path, suffix);
	return name;
}

/* Write "BOOT-ID PID-NAMESPACE ", which identifies the scope of our process IDs. */
static bool pid_scope(char scope[HOLDER_BYTES])
{
	struct stat status = { .st_ino = 0 };
	const bool known = stat("/proc/self/ns/pid", &status) == 0;
	char boot[64];

	server_boot(boot, sizeof(boot));
	snprintf(scope, HOLDER_BYTES, "%s %ju ", boot, (uintmax_t)status.st_ino);
	return known;
}

/* Whether the process that ${marker} names ran on this machine, and has exited. */
static bool holder_has_exited(const char *marker)
{
	char holder[HOLDER_BYTES], scope[HOLDER_BYTES];

	if (!pid_scope(scope) || !kernel_files_line("", marker, scope, holder, sizeof(holder)))
		return false;
	return kill((pid_t)strtol(holder, NULL, 10), 0) != 0 && errno == ESRCH;
}

/* Two servers miss each other's locks if one opens the journal through a mount such as FUSE and the
 * other opens it directly. Only the first can see the risk, so it creates the file PATH-shared to
 * warn the second. A flag in the database could not be read safely, because SQLite's locks fail in
 * the same way. */
void journal_note_holder(const struct file *file)
{
	const int create = file_system_of(file->lock)->name != NULL ? O_CREAT : 0;
	char name[NAME_BYTES], scope[HOLDER_BYTES];
	const int marker = open(auxiliary(file, "-shared", name),
	                        O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC | create, 0600);

	if (marker < 0)
		return;
	if (pid_scope(scope))
		dprintf(marker, "%s%ld\n", scope, (long)getpid());
	close(marker);
}

bool journal_check_lock(const struct file *file, bool takes_over, char *sentence)
{
	const char *system = file_system_of(file->lock)->name;
	char marker[NAME_BYTES], log[NAME_BYTES], cause[SERVER_SENTENCE_BYTES];
	const bool is_marked = access(auxiliary(file, "-shared", marker), F_OK) == 0;

	if (file->journal.wishes.one_mount || (system == NULL && !is_marked))
		return true;
	if (system != NULL)
		server_say(cause, 0, "is on a %s file system", system);
	else
		server_say(cause, 0,
		           "is also used through FUSE or a similar file system (if not, delete %s)",
		           marker);
	/* Only a running or crashed server leaves a -log file. */
	if (takes_over && access(auxiliary(file, "-log", log), F_OK) == 0 &&
	    !holder_has_exited(marker)) {
		server_say(sentence, EINVAL,
		           "journal %s %s, and its last server has either crashed or is running on "
		           "another mount, so --standby is refused; pass --assume-one-mount if all "
		           "servers use the same mount, or else use an etcd journal",
		           file->path, cause);
		return false;
	}
	server_print(
	    LOG_WARNS,
	    "warning: journal %s %s, where a server on another mount can miss the lock and "
	    "corrupt it; pass --assume-one-mount if all servers use the same mount, or else use "
	    "an etcd journal",
	    file->path, cause);
	return true;
}

bool journal_has_rival(const struct file *file)
{
	uint64_t generation = 0;
	int log;
	const int result = log_open(file->log.path, &log, &generation);

	if (log >= 0)
		close(log);
	return result == 0 && file->log.generation - generation > UINT32_MAX &&
	       file_system_of(file->lock)->name != NULL;
}
