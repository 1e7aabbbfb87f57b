/* journal_copy.c: writes a new journal file under a temporary name, and renames it into place. */
#include "journal_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "journal_guard.h"
#include "monitor/base/descriptors.h"
#include "monitor/transport/server_log.h"

enum { NAME_BYTES = PATH_MAX + 32 };

static int fail(const struct copy *copy, char *sentence)
{
	return server_say(sentence, errno, "cannot write %s: %s", copy->path, strerror(errno));
}

void copy_remove_leftover(const char *real_path)
{
	char partial[NAME_BYTES];
	int leftover;

	snprintf(partial, sizeof(partial), "%s.partial", real_path);
	leftover = open(partial, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (leftover < 0)
		return;
	if (flock(leftover, LOCK_EX | LOCK_NB) == 0 && descriptors_is_same_file(partial, leftover))
		unlink(partial);
	close(leftover);
}

int copy_open(struct copy *copy, const char *path, char *sentence)
{
	int result;

	*copy = (struct copy){ .lock = -1 };
	if (realpath(path, copy->path) == NULL)
		snprintf(copy->path, sizeof(copy->path), "%s", path);
	snprintf(copy->partial, sizeof(copy->partial), "%s.partial", copy->path);
	copy_remove_leftover(copy->path);
	copy->lock = open(copy->partial, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (copy->lock < 0 && errno != EEXIST)
		return fail(copy, sentence);
	if (copy->lock < 0 || flock(copy->lock, LOCK_EX | LOCK_NB) != 0 ||
	    !descriptors_is_same_file(copy->partial, copy->lock))
		return server_say(sentence, EBUSY,
		                  "%s is in use or belongs to another user; wait for the other "
		                  "command to finish, or delete that file",
		                  copy->partial);
	result = database_open(&copy->database, copy->partial, DATABASE_WRITE_ALONE, sentence);
	if (result != 0)
		return result;
	if (!database_run(&copy->database, "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF") ||
	    !database_run(&copy->database, "BEGIN") || !database_prepare(&copy->database))
		return database_explain(&copy->database, sentence);
	return 0;
}

void copy_close(struct copy *copy)
{
	database_close(&copy->database);
	if (copy->lock < 0)
		return;
	if (descriptors_is_same_file(copy->partial, copy->lock))
		unlink(copy->partial);
	close(copy->lock);
}

int copy_finish(struct copy *copy, int format, char *sentence)
{
	if (!database_run(&copy->database, "PRAGMA user_version = %d; COMMIT", format))
		return database_explain(&copy->database, sentence);
	database_close(&copy->database);
	return fsync(copy->lock) == 0 ? 0 : fail(copy, sentence);
}

static int remove_auxiliary(const char *real_path, char *sentence)
{
	static const char *const suffixes[] = { "-wal", "-shm" };
	char name[NAME_BYTES];

	for (size_t i = 0; i < sizeof(suffixes) / sizeof(*suffixes); i++) {
		snprintf(name, sizeof(name), "%s%s", real_path, suffixes[i]);
		if (unlink(name) != 0 && errno != ENOENT)
			return server_say(sentence, errno, "cannot delete %s: %s", name,
			                  strerror(errno));
	}
	return 0;
}

int copy_complete_rewrite(const char *path, char *sentence)
{
	char note[NOTE_BYTES];
	struct database database;
	struct guard files;
	int result = guard_init(&files, path, -1);

	if (result == EIO)
		return server_say(sentence, result, "cannot read %s: %s", path, strerror(result));
	if (result != 0 || files.version != 0)
		return 0; /* the later database_open() reports any other error */
	if (database_open(&database, path, DATABASE_READ_MAIN, sentence) == 0 &&
	    strcmp(database_note(&database, "stale", note), "rewritten") == 0)
		result = remove_auxiliary(files.real_path, sentence);
	database_close(&database);
	return result;
}

/* Rename first, and then delete the old -wal file. A crash in between leaves a mismatched -wal
 * file, which the next server detects. In the opposite order, it would leave the old journal
 * without its latest changes, and nothing would notice. */
int copy_publish(struct copy *copy, char *sentence)
{
	const int result = rename(copy->partial, copy->path) != 0
	                       ? fail(copy, sentence)
	                       : remove_auxiliary(copy->path, sentence);

	if (result != 0)
		return result;
	errno = guard_sync_directory(copy->path, copy->lock);
	return errno == 0 ? 0 : fail(copy, sentence);
}

/* Link the file ${path}${suffix} to ${name}${suffix}, unless it is missing or empty. */
static bool keep_auxiliary(const char *path, const char *name, const char *suffix)
{
	char from[NAME_BYTES], to[NAME_BYTES + 4];
	struct stat status;

	snprintf(from, sizeof(from), "%s%s", path, suffix);
	snprintf(to, sizeof(to), "%s%s", name, suffix);
	if (stat(from, &status) != 0)
		return errno == ENOENT;
	return status.st_size == 0 || link(from, to) == 0;
}

static bool exists_with(const char *name, const char *suffix)
{
	char path[NAME_BYTES + 4];

	snprintf(path, sizeof(path), "%s%s", name, suffix);
	return access(path, F_OK) == 0;
}

int copy_keep_previous(struct copy *copy, bool with_logs, char *sentence)
{
	char name[NAME_BYTES];
	struct stat owner = { .st_size = 0 };
	int number = 0;
	bool exists;

	if (stat(copy->path, &owner) != 0 && errno != ENOENT)
		return server_say(sentence, errno, "cannot read %s: %s", copy->path,
		                  strerror(errno));
	exists = owner.st_size > 0;
	/* If we run as root, give the new file to the owner of the old file or of the directory.
	 * Otherwise an unprivileged server could not open the restored journal. */
	snprintf(name, sizeof(name), "%s", copy->path);
	if (geteuid() == 0 && (exists || stat(dirname(name), &owner) == 0) &&
	    fchown(copy->lock, owner.st_uid, owner.st_gid) != 0)
		server_print(LOG_WARNS, "warning: cannot set the owner of %s: %s", copy->path,
		             strerror(errno));
	if (!exists)
		return 0;
	do
		snprintf(name, sizeof(name), "%s.replaced-%d", copy->path, ++number);
	while (exists_with(name, "") || exists_with(name, "-wal") || exists_with(name, "-log"));
	/* Fall back to rename(), because Linux may forbid a hard link to another user's file. */
	if ((with_logs && (!keep_auxiliary(copy->path, name, "-wal") ||
	                   !keep_auxiliary(copy->path, name, "-log"))) ||
	    (link(copy->path, name) != 0 && rename(copy->path, name) != 0))
		return server_say(sentence, errno, "cannot keep the previous file as %s: %s", name,
		                  strerror(errno));
	server_print(LOG_NOTES, "kept the previous file as %s", name);
	return 0;
}
