/* journal_guard.c: detects that a journal's files were replaced, truncated or deleted. */
#include "journal_guard.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* A stamp is a random ID for a journal file, stored as its SQLite schema version. SQLite adds 1 to
 * that version at each schema change or VACUUM, so stamps are spaced STAMP_STEP apart. */
enum { STAMP_MIN = 1 << 30, STAMP_STEP = 1 << 16, STAMPS = STAMP_MIN / STAMP_STEP };

/* Use statx(2) without timestamps: reading them makes Linux update the inode at the next write. */
struct file_status guard_status(const char *path)
{
	struct statx status;

	if (statx(AT_FDCWD, path, 0, STATX_INO | STATX_SIZE, &status) != 0)
		return (struct file_status){ .inode = 0 };
	return (struct file_status){ makedev(status.stx_dev_major, status.stx_dev_minor),
		                     status.stx_ino, status.stx_size };
}

int guard_sync_directory(const char *path, int descriptor)
{
	char name[PATH_MAX + 4];
	int directory, result;

	snprintf(name, sizeof(name), "%s", path);
	directory = open(dirname(name), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0) /* the directory may be write-only, so sync the whole file system */
		return syncfs(descriptor) == 0 ? 0 : errno;
	result = fsync(directory) == 0 || errno == EINVAL ? 0 : errno;
	close(directory);
	return result;
}

void guard_copy_owner(int from, int to)
{
	struct stat owner;

	if (fstat(from, &owner) == 0 &&
	    fchown(to, geteuid() == 0 ? owner.st_uid : (uid_t)-1, owner.st_gid) == 0)
		fchmod(to, owner.st_mode & 0666);
}

static uint32_t version_of(int descriptor)
{
	enum { MODE_OFFSET = 18, WAL_MODE = 2, VERSION_OFFSET = 40 };
	uint32_t version;
	unsigned char header[VERSION_OFFSET + sizeof(version)];

	if (pread(descriptor, header, sizeof(header), 0) != sizeof(header) ||
	    header[MODE_OFFSET] != WAL_MODE)
		return 0;
	memcpy(&version, header + VERSION_OFFSET, sizeof(version));
	return ntohl(version);
}

int guard_init(struct guard *guard, const char *path, int descriptor)
{
	struct stat status;
	int result;

	*guard = (struct guard){ .path = path, .descriptor = descriptor };
	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		return ESPIPE;
	if (realpath(path, guard->real_path) == NULL)
		return errno;
	if (descriptor < 0)
		descriptor = open(path, O_RDONLY | O_CLOEXEC);
	if (descriptor < 0)
		return errno;
	snprintf(guard->wal_path, sizeof(guard->wal_path), "%s-wal", guard->real_path);
	guard->main = guard_status(path);
	guard->wal = guard_status(guard->wal_path);
	errno = 0;
	guard->version = version_of(descriptor);
	result = errno;
	snprintf(guard->inode, sizeof(guard->inode), "%" PRIu64 ":%" PRIu64, guard->main.device,
	         guard->main.inode);
	if (guard->descriptor < 0)
		close(descriptor);
	return result;
}

bool guard_is_stamped(const struct guard *guard)
{
	return guard->version >= STAMP_MIN;
}

bool guard_stamp(struct database *database)
{
	unsigned random;

	sqlite3_randomness(sizeof(random), &random);
	return database_run(database, "PRAGMA schema_version = %u",
	                    STAMP_MIN + random % STAMPS * STAMP_STEP);
}

bool guard_has_foreign_wal(const struct guard *guard, struct database *database)
{
	char note[NOTE_BYTES];

	if (guard->wal.size_bytes == 0 || guard_is_stamped(guard))
		return false;
	if (guard->version == 0)
		return true;
	/* Servers stamp every new-layout file with an ID, so this one without it is a copy. The
	 * -wal file belongs to it only if a server has since started on the copy. That server would
	 * have set the metadata "stale", and "file" to the copy's inode. */
	if (!database_has_old_layout(database))
		return database_note(database, "stale", note)[0] == '\0' ||
		       strcmp(database_note(database, "file", note), guard->inode) != 0;
	/* Release 0.2.0 wrote no ID. Recognise a copy by a changed inode together with schema
	 * version 1, which sqlite3's .backup sets. */
	return guard->version == 1 &&
	       strcmp(database_note(database, "file", note), guard->inode) != 0;
}

/* Run SQLite's integrity check, to tell a truncated file from one that a checkpoint or VACUUM
 * shrank. Pass no error limit, because SQLite 3.46 mistakes that argument for a table name. */
static bool is_intact(struct database *database)
{
	sqlite3_db_release_memory(database->sql);
	return database_number(database, "SELECT quick_check = 'ok' FROM pragma_quick_check") == 1;
}

const char *guard_check(struct guard *guard, struct database *database)
{
	const struct file_status file = guard_status(guard->path),
	                         wal = guard_status(guard->wal_path);
	const uint32_t version = version_of(guard->descriptor);

	if (file.inode == 0)
		return "was deleted or moved";
	if (file.inode != guard->main.inode || file.device != guard->main.device)
		return "was replaced";
	if (wal.inode != guard->wal.inode)
		return "lost its -wal file";
	if (version == 0 ||
	    (guard_is_stamped(guard) && version / STAMP_STEP != guard->version / STAMP_STEP))
		return "was truncated, overwritten or unreadable";
	if ((file.size_bytes < guard->main.size_bytes || wal.size_bytes < guard->wal.size_bytes) &&
	    !is_intact(database))
		return "or its -wal file was truncated";
	guard->main = file;
	guard->wal = wal;
	guard->version = version;
	return NULL;
}

void guard_note_commit(struct guard *guard)
{
	const uint64_t size_bytes = guard_status(guard->wal_path).size_bytes;

	if (guard->wal.size_bytes < size_bytes)
		guard->wal.size_bytes = size_bytes;
}
