/* journal_copy.c: see journal_copy.h. */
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

#include "monitor/base/descriptors.h"

enum { NAME_BYTES = PATH_MAX + 32 };

static int fail(const struct copy *copy, char *sentence)
{
	return server_say(sentence, errno, "cannot write %s: %s", copy->path, strerror(errno));
}

/* Delete the file of an interrupted run, unless that run is still writing it. */
static void remove_leftover(const struct copy *copy)
{
	const int leftover = open(copy->partial, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (leftover < 0)
		return;
	if (flock(leftover, LOCK_EX | LOCK_NB) == 0 &&
	    descriptors_is_same_file(copy->partial, leftover))
		unlink(copy->partial);
	close(leftover);
}

int copy_open(struct copy *copy, const char *path, char *sentence)
{
	int result;

	*copy = (struct copy){ .lock = -1 };
	if (realpath(path, copy->path) == NULL)
		snprintf(copy->path, sizeof(copy->path), "%s", path);
	snprintf(copy->partial, sizeof(copy->partial), "%s.partial", copy->path);
	remove_leftover(copy);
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
	    !database_prepare(&copy->database) || !database_run(&copy->database, "BEGIN"))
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

static const char *directory_of(const struct copy *copy, char name[NAME_BYTES])
{
	snprintf(name, NAME_BYTES, "%s", copy->path);
	return dirname(name);
}

/* A crash after the rename leaves a -wal file that servers recognise as foreign. In the opposite
 * order, they would serve the previous journal without its latest changes. */
int copy_publish(struct copy *copy, char *sentence)
{
	static const char *const suffixes[] = { "-wal", "-shm" };
	char name[NAME_BYTES];
	int directory, result;

	if (rename(copy->partial, copy->path) != 0)
		return fail(copy, sentence);
	for (size_t i = 0; i < sizeof(suffixes) / sizeof(*suffixes); i++) {
		snprintf(name, sizeof(name), "%s%s", copy->path, suffixes[i]);
		if (unlink(name) != 0 && errno != ENOENT)
			return server_say(sentence, errno, "cannot delete %s: %s", name,
			                  strerror(errno));
	}
	directory = open(directory_of(copy, name), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0) /* a drop directory may be unreadable */
		return syncfs(copy->lock) == 0 ? 0 : fail(copy, sentence);
	result = fsync(directory) == 0 || errno == EINVAL ? 0 : fail(copy, sentence);
	close(directory);
	return result;
}

int copy_keep_previous(struct copy *copy, bool with_wal, char *sentence)
{
	char name[NAME_BYTES], wal[NAME_BYTES], kept_wal[NAME_BYTES + 4];
	struct stat owner;
	const bool exists = stat(copy->path, &owner) == 0 && owner.st_size > 0;
	int number = 0;

	/* Otherwise a service could not open a journal that root has restored. */
	if (geteuid() == 0 && (exists || stat(directory_of(copy, name), &owner) == 0) &&
	    fchown(copy->lock, owner.st_uid, owner.st_gid) != 0)
		fprintf(stderr, "monitor_server: warning: cannot set the owner of %s: %s\n",
		        copy->path, strerror(errno));
	if (!exists)
		return 0;
	do {
		snprintf(name, sizeof(name), "%s.replaced-%d", copy->path, ++number);
		snprintf(kept_wal, sizeof(kept_wal), "%s-wal", name);
	} while (access(name, F_OK) == 0 || access(kept_wal, F_OK) == 0);
	snprintf(wal, sizeof(wal), "%s-wal", copy->path);
	with_wal = with_wal && stat(wal, &owner) == 0 && owner.st_size > 0;
	/* A user may rename another user's file in the directory, but may not link to it. */
	if ((with_wal && link(wal, kept_wal) != 0) ||
	    (link(copy->path, name) != 0 && rename(copy->path, name) != 0))
		return server_say(sentence, errno, "cannot keep the previous file as %s: %s", name,
		                  strerror(errno));
	fprintf(stderr, "monitor_server: kept the previous file as %s\n", name);
	return 0;
}
