/* temp_dir.c: creates, locks and removes temporary directories. */
#include "temp_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "monitor/base/files.h"

#define NEW_MARKER ".owner"

enum {
	OPEN_DIRECTORY = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC,
	OPEN_MARKER = O_RDWR | O_NOFOLLOW | O_NONBLOCK, /* NFS locks need write access */
	PASSES_MAX = 10 /* a child that is still running may add files during a pass */
};

static const int fatal_signals[] = { SIGHUP, SIGINT, SIGTERM };

/* For the signal handler. Signals are blocked while the list changes. */
static struct temp_dir *folders;

const char *temp_dir_parent(const char *fallback)
{
	const char *parent = getenv("TMPDIR");

	return parent == NULL || parent[0] == '\0' ? fallback : parent;
}

static void remove_entries(int directory, const char *except);

static void remove_entry(int directory, dev_t device, const char *name)
{
	struct stat status;

	if (unlinkat(directory, name, 0) == 0 ||
	    fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW) != 0 ||
	    !S_ISDIR(status.st_mode) || status.st_dev != device)
		return;
	if ((status.st_mode & S_IRWXU) != S_IRWXU) /* a build may leave read-only directories */
		(void)fchmodat(directory, name, S_IRWXU, AT_SYMLINK_NOFOLLOW);

	const int inner = openat(directory, name, OPEN_DIRECTORY);
	if (inner >= 0) {
		remove_entries(inner, "");
		close(inner);
	}
	(void)unlinkat(directory, name, AT_REMOVEDIR);
}

/* The signal handler calls this, so it cannot use readdir(), which allocates memory. */
static void remove_entries(int directory, const char *except)
{
	struct dirent64 buffer[4];
	struct stat status;
	ssize_t length;

	if (fstat(directory, &status) != 0 || lseek(directory, 0, SEEK_SET) != 0)
		return;
	while ((length = getdents64(directory, buffer, sizeof(buffer))) > 0) {
		for (ssize_t offset = 0; offset < length;) {
			const struct dirent64 *entry = (void *)((char *)buffer + offset);
			const char *name = entry->d_name;

			offset += entry->d_reclen;
			if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
			    strcmp(name, except) != 0)
				remove_entry(directory, status.st_dev, name);
		}
	}
}

/* Remove the open ${directory}, and close it and its ${lock}, which may be -1. The marker goes
 * last, so that a sweep can finish an interrupted removal. NFS cannot delete it while it is open.
 */
static void remove_opened(const char *path, int directory, const char *marker, int lock)
{
	remove_entries(directory, marker);
	if (lock >= 0)
		close(lock);
	for (int pass = 0; pass < PASSES_MAX; pass++) {
		remove_entries(directory, "");
		if (rmdir(path) == 0 || errno != ENOTEMPTY)
			break;
	}
	if (directory >= 0)
		close(directory);
}

static void remove_folder(const struct temp_dir *folder, int lock)
{
	remove_opened(folder->path, open(folder->path, OPEN_DIRECTORY), folder->marker, lock);
}

void temp_dir_remove_tree(const char *path)
{
	remove_opened(path, open(path, OPEN_DIRECTORY), "", -1);
}

/* The marker's name identifies the host, because some shared file systems lock only within a host.
 * It also identifies the directory, so that it is not valid in a copy or after a rename. Returns
 * false if ${directory} belongs to another user. */
static bool name_marker(int directory, const char *name, char marker[NAME_MAX + 1])
{
	struct utsname system;
	struct stat status;

	if (uname(&system) != 0 || fstat(directory, &status) != 0)
		return false;
	snprintf(marker, NAME_MAX + 1, NEW_MARKER "-%s-%ju-%.128s", system.nodename,
	         (uintmax_t)status.st_ino, name);
	return status.st_uid == geteuid();
}

static void remove_if_abandoned(const char *path)
{
	char marker[NAME_MAX + 1];
	const int directory = open(path, OPEN_DIRECTORY);
	int lock = -1;

	if (directory < 0)
		return;
	if (name_marker(directory, basename(path), marker))
		lock = openat(directory, marker, OPEN_MARKER | O_CLOEXEC);
	/* The owner may have deleted the marker since we opened it, to keep the directory. */
	if (lock >= 0 && flock(lock, LOCK_EX | LOCK_NB) == 0 &&
	    faccessat(directory, marker, F_OK, 0) == 0) {
		remove_opened(path, directory, marker, lock);
		return;
	}
	if (lock >= 0)
		close(lock);
	close(directory);
}

void temp_dir_sweep(const char *parent)
{
	char path[PATH_MAX];
	DIR *entries = opendir(parent);

	if (entries == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
		if (fnmatch("*dmonitor-*-??????", entry->d_name, 0) == 0)
			remove_if_abandoned(files_path(parent, entry->d_name, path));
	}
	closedir(entries);
}

void temp_dir_sweep_defaults(void)
{
	temp_dir_sweep(temp_dir_parent(TEMP_DIR_SMALL));
	temp_dir_sweep(temp_dir_parent(TEMP_DIR_DISK));
	temp_dir_sweep(TEMP_DIR_MEMORY);
}

/* The removers keep running, because a child may recreate a directory before it exits. */
static void remove_all_and_exit(int number)
{
	for (const struct temp_dir *folder = folders; folder != NULL; folder = folder->next) {
		if (folder->owner == getpid())
			remove_folder(folder, -1);
	}
	signal(number, SIG_DFL);
	raise(number);
}

/* A signal that the program ignores, handles or blocks keeps its effect. */
static void handle_fatal_signals(void)
{
	struct sigaction action = { .sa_handler = remove_all_and_exit }, current;

	sigfillset(&action.sa_mask);
	for (size_t i = 0; i < sizeof(fatal_signals) / sizeof(*fatal_signals); i++) {
		if (sigaction(fatal_signals[i], NULL, &current) == 0 &&
		    current.sa_handler == SIG_DFL)
			sigaction(fatal_signals[i], &action, NULL);
	}
}

static sigset_t block_signals(void)
{
	sigset_t all, before;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &before);
	return before;
}

/* The remover's body. All signals are blocked, and a separate session hides it from a SIGKILL to
 * the owner's process group. ${marker} is a second descriptor, which does not share the lock. */
[[noreturn]] static void await_exit_and_remove(const struct temp_dir *folder, int marker)
{
	setsid();
	prctl(PR_SET_NAME, "remover");
	dup2(marker, 0);
	closefrom(1);
	if (flock(0, LOCK_EX) == 0)
		remove_folder(folder, 0);
	_exit(0);
}

/* The marker gets its name only when it is locked, so a sweep never takes a new directory for an
 * abandoned one. Without a lock or a remover, the directory is still usable. */
static void protect(struct temp_dir *folder, int directory)
{
	folder->lock = openat(directory, NEW_MARKER, OPEN_MARKER | O_CREAT, 0600);
	if (folder->lock < 0 || flock(folder->lock, LOCK_EX | LOCK_NB) != 0)
		return;

	const int marker = openat(directory, NEW_MARKER, OPEN_MARKER | O_CLOEXEC);
	if (!name_marker(directory, basename(folder->path), folder->marker) ||
	    renameat(directory, NEW_MARKER, directory, folder->marker) != 0)
		strcpy(folder->marker, NEW_MARKER);
	if (marker < 0)
		return;
	folder->remover = fork();
	if (folder->remover == 0)
		await_exit_and_remove(folder, marker);
	close(marker);
}

int temp_dir_make(const char *parent, const char *name, struct temp_dir **folder)
{
	struct temp_dir *made = malloc(sizeof(*made));

	if (made == NULL)
		return ENOMEM;
	*made = (struct temp_dir){ .marker = NEW_MARKER, .owner = getpid(), .next = folders };
	if (snprintf(made->path, PATH_MAX, "%s/%s-XXXXXX", parent, name) >= PATH_MAX) {
		free(made);
		return ENAMETOOLONG;
	}
	temp_dir_sweep(parent);

	const sigset_t before = block_signals();
	const int failure = mkdtemp(made->path) == NULL ? errno : 0;
	if (failure == 0) {
		const int directory = open(made->path, OPEN_DIRECTORY);

		protect(made, directory);
		close(directory);
		handle_fatal_signals();
		*folder = folders = made;
	} else {
		free(made);
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	return failure;
}

static void release(struct temp_dir **address, bool keep)
{
	struct temp_dir *folder = *address, **link = &folders;
	char marker[PATH_MAX];

	if (folder == NULL)
		return;
	const sigset_t before = block_signals();
	if (folder->remover > 0)
		child_stop(folder->remover);
	if (keep) {
		unlink(files_path(folder->path, folder->marker, marker));
		close(folder->lock);
	} else {
		remove_folder(folder, folder->lock);
	}
	while (*link != folder)
		link = &(*link)->next;
	*link = folder->next;
	sigprocmask(SIG_SETMASK, &before, NULL);
	free(folder);
	*address = NULL;
}

void temp_dir_remove(struct temp_dir **folder)
{
	release(folder, false);
}

void temp_dir_keep(struct temp_dir **folder)
{
	release(folder, true);
}
