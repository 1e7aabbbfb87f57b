/* temp_dir.h: temporary directories that disappear however their owner ends.
 *
 * The owner locks a marker file in the directory. Its descendants inherit the lock, so the lock is
 * free only when all of them have exited. The directory is removed
 *
 *   - by temp_dir_remove(),
 *   - by a handler, before SIGHUP, SIGINT or SIGTERM terminates the owner,
 *   - after any other exit, by a child process that waits for the lock, and
 *   - if that child was killed too, by the next temp_dir_sweep().
 *
 * The last two need a file system with locks. Only one thread may use these functions. */
#ifndef SIM_TEMP_DIR_H
#define SIM_TEMP_DIR_H

#include <limits.h>
#include <sys/types.h>

/* The default parents: for small files, for those that belong on a disk, and for shared memory. */
#define TEMP_DIR_SMALL  "/tmp"
#define TEMP_DIR_DISK   "/var/tmp"
#define TEMP_DIR_MEMORY "/dev/shm"

struct temp_dir {
	char path[PATH_MAX];

	/* Private. */
	char marker[NAME_MAX + 1];
	int lock;
	pid_t owner, remover;
	struct temp_dir *next;
};

/* $TMPDIR, or ${fallback} if that is unset or empty. */
const char *temp_dir_parent(const char *fallback);

/* Sweep ${parent}, and create the directory ${parent}/${name}-XXXXXX. ${name} must contain
 * "dmonitor-". Returns 0 or an errno value. */
int temp_dir_make(const char *parent, const char *name, struct temp_dir **folder);

/* Remove the directory with its contents, or keep it for good. Both free *${folder}, which may be
 * NULL, and set it to NULL. */
void temp_dir_remove(struct temp_dir **folder);
void temp_dir_keep(struct temp_dir **folder);

/* Remove the directories in ${parent} that this user created on this host with temp_dir_make(),
 * and whose processes have all exited. Renamed directories and copies stay. */
void temp_dir_sweep(const char *parent);

/* Sweep $TMPDIR and the default parents. */
void temp_dir_sweep_defaults(void);

/* Remove the contents of the directory ${path}, and then the directory. Follows no symbolic link
 * in it, and does not enter other file systems. */
void temp_dir_remove_tree(const char *path);

#endif
