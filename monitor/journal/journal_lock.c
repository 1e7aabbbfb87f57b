/* journal_lock.c: keeps two servers from writing to one journal file. */
#include "journal_file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "monitor/base/descriptors.h"
#include "monitor/transport/server_log.h"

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

static const struct file_system *file_system_of(int descriptor)
{
	const struct file_system *system = file_systems;
	struct statfs status = { .f_type = 0 };

	fstatfs(descriptor, &status);
	while (system->name != NULL && system->magic != (uint32_t)status.f_type)
		system++;
	return system;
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

/* Two servers miss each other's locks if one opens the journal through a mount such as FUSE and the
 * other opens it directly. Only the first can see the risk, so it creates the file PATH-shared to
 * warn the second. A flag in the database could not be read safely, because SQLite's locks fail in
 * the same way. */
bool journal_check_lock(const struct file *file, char *sentence)
{
	const char *system = file_system_of(file->lock)->name;
	const bool standby = file->journal.wishes.standby;
	char path[PATH_MAX], marker[PATH_MAX + 8], cause[SERVER_SENTENCE_BYTES];
	int created;

	snprintf(marker, sizeof(marker), "%s-shared",
	         realpath(file->path, path) ? path : file->path);
	if (system != NULL)
		server_say(cause, 0, "is on a %s file system", system);
	else if (access(marker, F_OK) == 0)
		server_say(cause, 0,
		           "is also used through FUSE or a similar file system (if not, delete %s)",
		           marker);
	else
		return true;
	server_say(
	    sentence, EINVAL,
	    "journal %s %s, where locks do not exclude a server on another mount, %s; use a local "
	    "file system, or an etcd journal for several machines",
	    file->path, cause,
	    standby ? "so --standby is refused" : "and a second server can corrupt it");
	if (standby)
		return false;
	server_print(LOG_WARNS, "warning: %s", sentence);
	if ((created = open(marker, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) >= 0)
		close(created);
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
