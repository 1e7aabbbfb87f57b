/* journal_file.c: a journal in a file of this machine, an SQLite database. */
#include "journal_way.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "monitor/base/sentence.h"
#include "journal_copy.h"
#include "journal_guard.h"
#include "server_identity.h"

/* How soon to try again where the disk is full. */
#define AGAIN_NS (100 * DMONITOR_NS_PER_MS)

/* How often an idle server checks its files. */
#define CHECK_NS DMONITOR_NS_PER_S

/* Memory that is set aside for a commit, because connections free none until it has succeeded. */
enum { SPARE_BYTES = 4 << 20 };
static void *spare = MAP_FAILED;

struct file {
	struct journal journal;
	int lock; /* the file itself; it stays open, as a close(2) would end SQLite's locks on it */
	struct database database;
	struct guard guard;
	sqlite3_stmt *begin, *commit, *read_sum;
	int64_t committed_sum;   /* of the row "core"; -1: there is none yet */
	unsigned data_version;   /* after the last commit */
	char number[NOTE_BYTES]; /* random, of the server */
	bool stale; /* the file is marked as old until a commit has terminated its sessions */
	char path[];
};

/* ----- Opening ----- */

/* Whether memory that is mapped there is another one on each machine. */
static bool is_remote(int file)
{
	static const unsigned long kinds[] = { 0x6969, 0x517b, 0xff534d42, 0xfe534d42 };
	struct statfs status;

	if (fstatfs(file, &status) != 0)
		return false;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (((unsigned long)status.f_type & 0xffffffff) == kinds[i])
			return true;
	return false;
}

static void interrupt(int signal_number)
{
	(void)signal_number;
}

/* flock(2) has no timeout, and polling would delay the takeover. */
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

/* Whether a server has not yet noticed that its journal was deleted. It will rewrite the file. */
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

/**
 * journal_lock(path, wait, descriptor, sentence):
 * Lock the file, and create it if necessary. *${descriptor} is -1 or the result of an earlier call,
 * and the caller closes it even after an error. With ${wait}, the call blocks for up to 0.1 s.
 * Errors   EBUSY   another process has the lock
 *          others  with a ${sentence}
 */
static int journal_lock(const char *path, bool wait, int *descriptor, char *sentence)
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
		if (is_remote(*descriptor))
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

/* Why the file may lack changes that clients have seen; NULL: it has all. */
static const char *find_stale_reason(struct file *file, const char *boot)
{
	struct database *database = &file->database;
	char note[NOTE_BYTES];

	if (strcmp(database_note(database, "file", note), file->guard.inode) != 0)
		return "is on another device or has another inode than at the last start";
	if (!guard_is_stamped(&file->guard) && !database_has_old_layout(database))
		return "was overwritten with a copy";
	if (database_note(database, "sync", note)[0] != 'f' &&
	    strcmp(database_note(database, "boot", note), boot) != 0)
		return "was written with --sync process before a reboot";
	return database_note(database, "stale", note)[0] != '\0' ? "was stale at the last start"
	                                                         : NULL;
}

/* Only --restore writes a file that is neither a backup nor has been served. */
static bool is_restored(struct database *database)
{
	char note[NOTE_BYTES];

	return strcmp(database_note(database, "stale", note), "restored") == 0 ||
	       (database_note(database, "file", note)[0] == '\0' &&
	        database_note(database, "backup", note)[0] == '\0');
}

/* Read the notes of the previous start, and write those for the next one. */
static bool exchange_notes(struct file *file, bool is_new)
{
	struct database *database = &file->database;
	char boot[NOTE_BYTES], record[NOTE_BYTES];
	const bool restored = is_restored(database);
	const char *reason;
	uint64_t random;

	server_boot(boot, sizeof(boot));
	reason = is_new ? NULL : find_stale_reason(file, boot);
	file->stale = file->journal.is_old = reason != NULL;
	file->journal.stale_reason = restored ? NULL : reason;
	file->journal.record_bytes = strtoll(database_note(database, "record", record), NULL, 10);
	if (database_note(database, "number", file->number)[0] == '\0') {
		sqlite3_randomness(sizeof(random), &random);
		snprintf(file->number, sizeof(file->number), "%016" PRIx64, random);
	}
	return database_run(database,
	                    "BEGIN; DELETE FROM server WHERE name IN ('backup', 'rows')") &&
	       database_set_note(database, "boot", boot) &&
	       database_set_note(database, "file", file->guard.inode) &&
	       database_set_note(database, "stale",
	                         !file->stale ? ""
	                         : restored   ? "restored"
	                                      : "yes") &&
	       database_set_note(database, "sync",
	                         file->journal.wishes.sync ? "full" : "process") &&
	       database_set_note(database, "number", file->number) &&
	       (guard_is_stamped(&file->guard) || guard_stamp(database)) &&
	       database_run(database, "COMMIT");
}

/* Returns -1 if the row "core" does not exist, and the last committed sum if it cannot be read. */
static int64_t read_sum(struct file *file)
{
	const int step = sqlite3_step(file->read_sum);
	const int64_t sum = step == SQLITE_ROW ? sqlite3_column_int64(file->read_sum, 0) : -1;

	sqlite3_reset(file->read_sum);
	return step == SQLITE_BUSY || step == SQLITE_NOMEM ? file->committed_sum : sum;
}

static bool prepare(struct file *file, const char *text, sqlite3_stmt **statement)
{
	return sqlite3_prepare_v2(file->database.sql, text, -1, statement, NULL) == SQLITE_OK;
}

static int open_database(struct file *file, char *sentence)
{
	struct database *database = &file->database;
	const int result = database_open(database, file->path, DATABASE_WRITE, sentence);
	const bool is_new = database->format == 0;

	if (result != 0)
		return result;
	guard_init(&file->guard, file->path, file->lock);
	if (!guard_is_stamped(&file->guard) && !database_has_old_layout(database))
		fchmod(file->lock, 0600); /* another program may have created the file */
	/* The checkpoint also rewrites what a failed sync left only in the machine's memory. */
	if (!database_run(database, "PRAGMA synchronous = FULL") || !database_prepare(database) ||
	    !exchange_notes(file, is_new) ||
	    !database_run(database, "PRAGMA journal_mode = WAL; PRAGMA wal_checkpoint(TRUNCATE)") ||
	    !prepare(file, "BEGIN IMMEDIATE", &file->begin) ||
	    !prepare(file, "COMMIT", &file->commit) ||
	    !prepare(file, "SELECT sum FROM rows WHERE key = 'core'", &file->read_sum))
		return database_explain(database, sentence);
	/* Without a sync each turn those of the log are felt: it may grow to 40 MB. */
	if (!file->journal.wishes.sync &&
	    !database_run(database,
	                  "PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 10000"))
		return database_explain(database, sentence);
	file->committed_sum = read_sum(file);
	guard_init(&file->guard, file->path, file->lock);
	return 0;
}

static void close_database(struct file *file)
{
	sqlite3_finalize(file->begin);
	sqlite3_finalize(file->commit);
	sqlite3_finalize(file->read_sum);
	file->begin = file->commit = file->read_sum = NULL;
	database_close(&file->database);
}

static void close_file(struct journal *journal)
{
	struct file *file = (struct file *)journal;

	if (file->read_sum != NULL && guard_check(&file->guard, &file->database) == NULL)
		sqlite3_db_config(file->database.sql, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, NULL);
	close_database(file);
	if (file->lock >= 0)
		close(file->lock);
	free(file);
}

static int open_file(const char *path, const struct journal_wishes *wishes,
                     struct journal **journal, char *sentence)
{
	const size_t size_bytes = strlen(path) + 1;
	struct file *made = calloc(1, sizeof(*made) + size_bytes);

	if (made == NULL)
		return server_say(sentence, ENOMEM, "out of memory");
	made->journal = (struct journal){ .way = &journal_file_way, .wishes = *wishes };
	made->lock = -1;
	memcpy(made->path, path, size_bytes);
	*journal = &made->journal;
	return 0;
}

/* Read the server's number and the record's length without the lock. Fails only for a file that
 * this release must not touch. */
static int peek(struct file *file, char *sentence)
{
	struct database database;
	const int result = database_open(&database, file->path, DATABASE_READ_IDLE, sentence);

	file->journal.record_bytes = -1;
	if (result == 0)
		database_note(&database, "number", file->number);
	if (result == 0 && database_number(&database, "SELECT 1 FROM rows") == 1)
		file->journal.record_bytes = database_number(
		    &database, "SELECT total(value) FROM server WHERE name = 'record'");
	database_close(&database);
	return result == EEXIST || result == ENOTSUP || result == ESPIPE ? result : 0;
}

static int acquire(struct journal *journal, char *sentence)
{
	struct file *file = (struct file *)journal;
	const bool waiting = file->lock >= 0;
	const int result = journal_lock(file->path, waiting, &file->lock, sentence);

	if (result != EBUSY)
		return result != 0 ? result : open_database(file, sentence);
	if (journal->wishes.standby && file->lock >= 0)
		return waiting || peek(file, sentence) == 0 ? EAGAIN : EINVAL;
	return server_say(
	    sentence, EBUSY,
	    "journal %s is in use by another server; choose a different --journal, stop "
	    "that server, or pass --standby to wait until it exits",
	    file->path);
}

static void identify(const struct journal *journal, char *text, size_t room_bytes)
{
	char boot[64];

	server_boot(boot, sizeof(boot));
	/* Where others have a host's name; so no library takes it for a process that has ended. */
	snprintf(text, room_bytes, "kept/%s/%s", boot, ((const struct file *)journal)->number);
}

static int read_rows(struct journal *journal, struct dmonitor_core *core, char *sentence)
{
	struct file *file = (struct file *)journal;
	const int result = database_read(&file->database, journal_load_row, core, sentence);

	if (result == ENOMEM)
		return server_say(sentence, result, "out of memory while loading journal %s",
		                  file->path);
	/* A reader can delay the stamp, and without it a converted file would pass for a copy. */
	if (result == 0 && guard_is_stamped(&file->guard) &&
	    database_has_old_layout(&file->database))
		database_migrate(&file->database);
	return result;
}

/* ----- Whole journals ----- */

static int dump(struct journal *journal, dmonitor_row_function *take, void *context, int *format,
                char *sentence)
{
	const struct file *file = (struct file *)journal;
	struct database database;
	int lock = -1, result = database_open(&database, file->path, DATABASE_READ, sentence);

	/* On a full or read-only disk, SQLite cannot create the -shm file of an unused journal. */
	if (result == EIO && (lock = open(file->path, O_RDONLY | O_CLOEXEC)) >= 0 &&
	    flock(lock, LOCK_SH | LOCK_NB) == 0) {
		database_close(&database);
		result = database_open(&database, file->path, DATABASE_READ_ALONE, sentence);
	}
	/* The format and the rows come from one transaction. */
	if (result == 0 && !database_run(&database, "BEGIN"))
		result = database_explain(&database, sentence);
	if (result == 0)
		result = database_read(&database, take, context, sentence);
	if (result == 0)
		*format = (int)database_number(&database, "PRAGMA user_version");
	database_close(&database);
	if (lock >= 0)
		close(lock);
	return result;
}

/* Replace the file with a new one that holds the changes of ${core}, and keep the new one locked.
 */
static int install(struct file *file, const struct dmonitor_core *core, bool keep_wal,
                   char *sentence)
{
	struct copy copy;
	int result = copy_open(&copy, file->path, sentence);

	if (result == 0) {
		result = dmonitor_core_changes(core, database_put, &copy.database);
		if (result == ENOMEM)
			server_say(sentence, result, "out of memory");
		else if (result != 0 || !database_set_note(&copy.database, "number", file->number))
			result = database_explain(&copy.database, sentence);
	}
	if (result == 0)
		result = copy_finish(&copy, dmonitor_core_format(core), sentence);
	if (result == 0)
		result = copy_keep_previous(&copy, keep_wal, sentence);
	if (result == 0)
		result = copy_publish(&copy, sentence);
	if (result == 0) {
		const int previous = file->lock;

		file->lock = copy.lock;
		copy.lock = previous;
	}
	copy_close(&copy);
	return result;
}

static int replace(struct journal *journal, const struct dmonitor_core *core, char *sentence)
{
	struct file *file = (struct file *)journal;
	const bool existed = access(file->path, F_OK) == 0;
	int result = journal_lock(file->path, false, &file->lock, sentence);

	if (result == EBUSY)
		return server_say(sentence, result,
		                  "journal %s is in use by a server; stop all standbys and then "
		                  "the active server",
		                  file->path);
	if (result != 0)
		return result;
	result = peek(file, sentence);
	if (result == 0 || result == ENOTSUP)
		result = install(file, core, true, sentence);
	if (result != 0 && !existed)
		unlink(file->path);
	return result;
}

/* Only the server's memory still has the whole state. Exiting would lose it, and a restarted server
 * or a standby would serve whatever file is there now. */
static void rewrite(struct file *file, struct dmonitor_core *core, const char *damage)
{
	char sentence[SERVER_SENTENCE_BYTES];
	int other = -1, result = 0;

	fprintf(stderr,
	        "monitor_server: journal %s %s while in use; rewriting it from memory. To restore "
	        "a backup, stop all servers and use --restore\n",
	        file->path, damage);
	close_database(file);
	dmonitor_core_change_all(core);
	if (!descriptors_is_same_file(file->path, file->lock) &&
	    journal_lock(file->path, true, &other, sentence) == EBUSY)
		result = server_say(sentence, EBUSY, "another process has locked the new file");
	if (result == 0)
		result = install(file, core, false, sentence);
	if (other >= 0)
		close(other);
	if (result == 0)
		result = open_database(file, sentence);
	if (result != 0) {
		fprintf(stderr, "monitor_server: cannot rewrite the journal; exiting: %s\n",
		        sentence);
		_exit(1);
	}
	dmonitor_core_written(core);
}

/* ----- Commits ----- */

/* This changes with every commit of any process. */
static unsigned data_version(const struct file *file)
{
	unsigned version = 0;

	sqlite3_file_control(file->database.sql, NULL, SQLITE_FCNTL_DATA_VERSION, &version);
	return version;
}

/* 0; or, with nothing written, ENOMEM, EIO for an error of SQLite, or ESTALE if the last commit is
 * no longer in the file. */
static int try_to_write(struct file *file, const struct dmonitor_core *core, int64_t record_bytes)
{
	struct database *database = &file->database;
	const int format = dmonitor_core_format(core);
	char record[24];
	int result = database_step(file->begin);

	if (result != 0)
		return result;
	if (data_version(file) != file->data_version && read_sum(file) != file->committed_sum)
		return ESTALE;
	snprintf(record, sizeof(record), "%" PRId64, record_bytes);
	if ((record_bytes != file->journal.record_bytes &&
	     !database_set_note(database, "record", record)) ||
	    (file->stale && !database_set_note(database, "stale", "")) ||
	    (format > database->format &&
	     !database_run(database, "PRAGMA user_version = %d", format)))
		return EIO;
	result = dmonitor_core_changes(core, database_put, database);
	if (result == 0)
		result = database_step(file->commit);
	if (result != 0)
		return result;
	database->format = format > database->format ? format : database->format;
	file->committed_sum = database->core_sum;
	file->data_version = data_version(file);
	file->journal.record_bytes = record_bytes;
	file->stale = false;
	guard_note_commit(&file->guard);
	return 0;
}

/* Pause after a failed write, or exit if a retry cannot succeed. */
static void await_retry(struct file *file, int result)
{
	struct journal_health *health = file->journal.wishes.health;
	sqlite3 *sql = file->database.sql;
	const int error = sqlite3_errcode(sql) & 0xff, of_system = sqlite3_system_errno(sql);
	const bool full = error == SQLITE_FULL ||
	                  (error == SQLITE_IOERR && (of_system == ENOSPC || of_system == EDQUOT));
	const bool no_memory = result == ENOMEM || error == SQLITE_NOMEM ||
	                       (error == SQLITE_IOERR && of_system == ENOMEM);
	const bool passes = full || no_memory || error == SQLITE_BUSY;

	if (no_memory && spare != MAP_FAILED && munmap(spare, SPARE_BYTES) == 0)
		spare = MAP_FAILED;
	if (health->state == JOURNAL_AVAILABLE || !passes)
		fprintf(stderr, "monitor_server: cannot write %s: %s; %s\n", file->path,
		        result == ENOMEM ? strerror(result) : sqlite3_errmsg(sql),
		        passes
		            ? "retrying; clients get no replies until the write succeeds"
		            : "exiting; the unwritten changes were not acknowledged to any client");
	health->state = full ? JOURNAL_FULL : JOURNAL_UNAVAILABLE;
	database_run(&file->database, "ROLLBACK");
	if (!passes || journal_is_to_end())
		_exit(1);
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + AGAIN_NS);
}

static void note_success(struct file *file, int64_t now_ns)
{
	struct journal_health *health = file->journal.wishes.health;
	struct statvfs disk;

	if (health->state != JOURNAL_AVAILABLE)
		fprintf(stderr, "monitor_server: journal %s is writable again\n", file->path);
	health->state = JOURNAL_AVAILABLE;
	if (spare == MAP_FAILED)
		spare = mmap(NULL, SPARE_BYTES, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	health->size_bytes = (int64_t)(file->guard.main.size_bytes + file->guard.wal.size_bytes);
	if (now_ns < file->journal.due_ns)
		return;
	file->journal.due_ns = now_ns + CHECK_NS;
	if (fstatvfs(file->lock, &disk) == 0)
		health->quota_bytes = health->size_bytes + (int64_t)(disk.f_bavail * disk.f_frsize);
}

static void write_changes(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes)
{
	struct file *file = (struct file *)journal;
	const int64_t now_ns = dmonitor_clock_now_ns();
	int result;

	if (!dmonitor_core_changed(core) && now_ns < journal->due_ns)
		return;
	do {
		const char *damage = guard_check(&file->guard, &file->database);

		if (damage != NULL)
			result = ESTALE;
		else if (dmonitor_core_changed(core) || file->stale)
			result = try_to_write(file, core, record_bytes);
		else
			result = read_sum(file) == file->committed_sum ? 0 : ESTALE;
		if (result == ESTALE)
			rewrite(file, core, damage != NULL ? damage : "was overwritten");
		else if (result != 0)
			await_retry(file, result);
	} while (result != 0);
	dmonitor_core_written(core);
	note_success(file, now_ns);
}

const struct journal_way journal_file_way = { .open = open_file,
	                                      .close = close_file,
	                                      .acquire = acquire,
	                                      .identity = identify,
	                                      .read = read_rows,
	                                      .write = write_changes,
	                                      .dump = dump,
	                                      .replace = replace };
