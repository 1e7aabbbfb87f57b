/* journal_space.c: budgets disk space for a journal's database, -log and -wal files. Deleting data
 * also needs a commit, so room for one must always remain. See "Disk space" in DESIGN.md. */
#include "journal_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/statvfs.h>

#include "monitor/base/clock.h"
#include "monitor/core/core_gauges.h"
#include "monitor/transport/server_log.h"

/* The -log and -wal files may each use 1/SHARES of the spare disk space; the next database write
 * and checkpoint need the rest. OBJECT_BYTES is the space to allow for writing one object. */
enum { SHARES = 8, PAGE_BYTES = 4096, OBJECT_BYTES = 2 * PAGE_BYTES };

/* The estimated disk space of a row without client data. A delivered item has two rows. */
enum { ROW_BYTES = 320 };

enum { MAX_VACUUM_BYTES = 8 << 20, LARGE_WAL_BYTES = 1 << 30 };

/* The minimum interval between warnings, and between attempts to vacuum or move the journal. */
#define REPEAT_NS (60 * DMONITOR_NS_PER_S)

static bool is_due(int64_t *due_ns)
{
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (now_ns < *due_ns)
		return false;
	*due_ns = now_ns + REPEAT_NS;
	return true;
}

bool space_checkpoint(struct file *file, int timeout_ms)
{
	const bool done = database_checkpoint(&file->database, timeout_ms);

	if (done)
		file->guard.wal.size_bytes = 0;
	return done;
}

/* The journal's use of its volume, in bytes. */
struct usage {
	int64_t main, used; /* size of the database with and without its free pages */
	int64_t available;  /* free space, plus the space of the -log and -wal files */
	int64_t max_file;
};

/* Return the free bytes for the journal's files, or -1 if the file system does not report them. Ask
 * the directory too, because Linux reports a project quota only there. */
static int64_t free_bytes(const struct file *file)
{
	char path[PATH_MAX];
	struct statvfs disk;
	int64_t bytes = -1;

	memcpy(path, file->guard.real_path, sizeof(path));
	if (fstatvfs(file->lock, &disk) == 0 && disk.f_blocks > 0)
		bytes = (int64_t)(disk.f_bavail * disk.f_frsize);
	if (statvfs(dirname(path), &disk) == 0 && disk.f_blocks > 0 &&
	    (bytes < 0 || (int64_t)(disk.f_bavail * disk.f_frsize) < bytes))
		bytes = (int64_t)(disk.f_bavail * disk.f_frsize);
	return bytes;
}

static struct usage measure(struct file *file)
{
	struct database *database = &file->database;
	const int64_t page_bytes = database_number(database, "PRAGMA page_size");
	const off_t size_bytes = (off_t)file->guard.main.size_bytes;
	struct usage usage = { .main = database_number(database, "PRAGMA page_count") * page_bytes,
		               .available = INT64_MAX / 8 };
	struct rlimit limit;

	usage.used = usage.main - database_number(database, "PRAGMA freelist_count") * page_bytes;
	/* Preallocate the main file, so that a checkpoint can succeed even on a full disk. */
	if (usage.main > size_bytes)
		fallocate(file->lock, FALLOC_FL_KEEP_SIZE, size_bytes, usage.main - size_bytes);
	const int64_t disk_bytes = free_bytes(file);

	if (disk_bytes >= 0)
		usage.available =
		    disk_bytes + (int64_t)(file->guard.wal.size_bytes + 2 * file->log.size_bytes);
	getrlimit(RLIMIT_FSIZE, &limit);
	usage.max_file = (int64_t)MIN(limit.rlim_cur, INT64_MAX);
	return usage;
}

/* VACUUM the database if it is mostly free pages, and the disk needs the space they occupy. */
static void shrink(struct file *file, struct usage *usage)
{
	if (usage->used > MIN(usage->main / 8, MAX_VACUUM_BYTES) ||
	    usage->main < usage->available / 4 || !space_checkpoint(file, 0) ||
	    !is_due(&file->space.vacuum_ns) ||
	    !database_run(&file->database, "PRAGMA temp_store = MEMORY; VACUUM"))
		return;
	file->space.vacuum_ns = 0;
	guard_note_commit(&file->guard);
	space_checkpoint(file, 0);
	*usage = measure(file);
}

/* The database's free pages count as space for data, unless so little is left outside the database
 * that a commit may not fit. The result is never 0, which means "not measured yet". */
static int64_t quota_of(const struct usage *usage)
{
	int64_t bytes = MIN((usage->main + usage->available) / 5 * 2, usage->max_file / 3 * 2);

	if (usage->available < REQUEST_BYTES)
		bytes = MIN(bytes, usage->available / 3 * 2);
	return bytes + 1;
}

void space_fit(struct file *file, const struct dmonitor_core *core, bool full)
{
	struct journal_health *health = file->journal.wishes.health;
	struct space *space = &file->space;
	struct usage usage = measure(file);
	struct dmonitor_totals totals;
	const int64_t *items = totals.items.counts;

	shrink(file, &usage);
	dmonitor_core_totals(core, &totals);
	health->size_bytes =
	    usage.used + ROW_BYTES * (items[DMONITOR_ITEM_BLOCKED] + items[DMONITOR_ITEM_READY] +
	                              items[DMONITOR_ITEM_DELAYED]);
	space->quota_bytes = file->journal.wishes.no_quota ? INT64_MAX / 8 : quota_of(&usage);
	health->quota_bytes = space->quota_bytes < INT64_MAX / 32 ? space->quota_bytes : 0;
	space->free_bytes = MIN(usage.main + usage.available, usage.max_file) - usage.used;
	space->item_bytes = totals.items.bytes;
	space->variable_bytes = totals.variable_bytes;
	space->admitted_bytes = 0;

	const int64_t spare =
	    MIN(MAX(usage.available - health->size_bytes, usage.available / 8), usage.max_file);

	if (full || (int64_t)file->guard.wal.size_bytes > spare / SHARES)
		space_checkpoint(file, 0);
	const int64_t wal = (int64_t)file->guard.wal.size_bytes;
	const size_t share_bytes = (size_t)MAX(spare - wal, spare / 4) / SHARES;

	space->share_bytes = (int64_t)share_bytes;
	space->copy_fits = usage.available - wal > usage.used;
	space->wal_is_too_large = wal > MAX(spare / SHARES, spare / 4 * 3 - REQUEST_BYTES) ||
	                          wal > LARGE_WAL_BYTES + 4 * usage.used;
	file->log.max_bytes = MIN(share_bytes, LOG_MAX_BYTES);
	file->max_unfolded = MIN(share_bytes / OBJECT_BYTES, DMONITOR_MAX_UNFOLDED);
	if (full || space->wal_is_too_large || file->log.size_bytes > 2 * share_bytes)
		log_trim(&file->log);
}

bool space_is_held_by_reader(struct file *file)
{
	struct space *space = &file->space;
	const bool too_large = space->wal_is_too_large;
	int64_t *due_ns = space->copy_fits ? &space->move_ns : &space->reader_ns;

	space->wal_is_too_large = false;
	if (!too_large || !is_due(due_ns))
		return false;
	if (space_checkpoint(file, DATABASE_TIMEOUT_MS) ||
	    sqlite3_errcode(file->database.sql) != SQLITE_OK) {
		*due_ns = 0;
		return false;
	}
	server_print(LOG_WARNS,
	             "warning: a program that is reading journal %s, such as a paused "
	             "sqlite3 query, makes the -wal file grow; %s",
	             file->path,
	             space->copy_fits ? "moving the journal to a new file, so that read will fail"
	                              : "end that program before the volume is full");
	return space->copy_fits;
}

/* Estimate the disk space of ${items}, without the unused parts of pages. */
static int64_t disk_bytes_of(const struct dmonitor_item_totals *items)
{
	int64_t bytes = items->bytes;

	for (int state = 0; state < DMONITOR_ITEM_STATES; state++)
		bytes += items->counts[state] * (2 * ROW_BYTES - DMONITOR_ITEM_COST);
	return bytes;
}

int space_admit(struct journal *journal, struct dmonitor_core *core,
                const struct dmonitor_request *request)
{
	struct file *file = (struct file *)journal;
	struct space *space = &file->space;
	const int64_t size_bytes = journal->wishes.health->size_bytes;
	int64_t cost_bytes = 0;
	struct dmonitor_totals totals;

	/* Estimate the disk space of each value, including the unused rest of its last page. */
	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next)
		cost_bytes += (int64_t)(change->size_bytes + MIN(change->size_bytes, PAGE_BYTES)) +
		              (int64_t)2 * ROW_BYTES;
	if (space->quota_bytes == 0 ||
	    (space->admitted_bytes > 0 && space->admitted_bytes + cost_bytes > space->share_bytes))
		return EAGAIN;
	if (size_bytes + space->admitted_bytes + cost_bytes <= space->quota_bytes) {
		space->reserve = (struct reserve){ 0 };
		space->admitted_bytes += cost_bytes;
		return 0;
	}
	dmonitor_core_totals(core, &totals);
	const struct reserve_demand demand = { .cost = cost_bytes,
		                               .items = disk_bytes_of(&totals.items),
		                               .variables = totals.variable_bytes,
		                               .quota = space->quota_bytes,
		                               .size = size_bytes,
		                               .free = space->free_bytes - space->admitted_bytes };

	if (reserve_admit(&space->reserve, core, request, &demand)) {
		space->admitted_bytes += cost_bytes;
		return 0;
	}
	/* Refuse only after a measurement of the current data. */
	if (space->admitted_bytes > 0 || totals.items.bytes != space->item_bytes ||
	    totals.variable_bytes != space->variable_bytes)
		return EAGAIN;
	if (is_due(&space->refusal_ns))
		server_print(LOG_WARNS,
		             "warning: journal %s uses %.1f of the %.1f MB that its volume "
		             "allows; refusing items and variables that would exceed that, until "
		             "clients remove data or the volume has more free space",
		             file->path, (double)size_bytes / 1e6,
		             (double)space->quota_bytes / 1e6);
	return ENOSPC;
}
