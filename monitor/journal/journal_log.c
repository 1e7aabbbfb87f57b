/* journal_log.c: appends commits to a journal's -log file, and replays them for recovery. */
#include "journal_log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "journal_guard.h"

enum { PAGE_BYTES = 4096, GROWTH_BYTES = 256 << 10, KEPT_BUFFER_BYTES = 1 << 20 };
enum { WINDOW_BYTES = 64 << 10 };

#define MAGIC   "dmonlog1"
#define DELETED UINT32_MAX

struct header {
	char magic[sizeof(MAGIC) - 1];
	uint64_t generation;
};

/* The header of one commit in the log. Its rows follow; ${size_bytes} includes the header. */
struct record_head {
	uint64_t sum, generation, size_bytes;
	int64_t record_bytes;
};

/* The header of one row in the log. The NUL-terminated key follows, and then the value. */
struct row_head {
	uint32_t key_bytes, value_bytes;
};

static uint64_t sum_of(const char *record, size_t size_bytes, size_t offset)
{
	return dmonitor_digest(offset, record + sizeof(uint64_t), size_bytes - sizeof(uint64_t));
}

/* ----- Reading ----- */

/* Treat an all-zero header as a missing log: a power failure just after creation can leave one. */
int log_open(const char *path, int *descriptor, uint64_t *generation)
{
	const struct header zeros = { .generation = 0 };
	struct header header = zeros;
	ssize_t length;

	*descriptor = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (*descriptor < 0 || (length = pread(*descriptor, &header, sizeof(header), 0)) < 0)
		return errno;
	*generation = header.generation;
	if (length == 0 ||
	    (length == sizeof(header) && memcmp(&header, &zeros, sizeof(header)) == 0))
		return ENOENT;
	return memcmp(header.magic, MAGIC, sizeof(header.magic)) == 0 ? 0 : EEXIST;
}

/* The part of a log file that is buffered. The whole file might exceed the memory limit. */
struct window {
	int descriptor, error;
	size_t file_bytes;
	char *bytes;
	size_t start, end; /* offsets in the file */
};

/* Read ${size_bytes} at offset ${at}. After a short read, read on to tell EOF from an error. */
static int fill(struct window *window, size_t at, size_t size_bytes)
{
	ssize_t length = 1;

	free(window->bytes);
	window->bytes = malloc(size_bytes);
	if (window->bytes == NULL)
		return ENOMEM;
	window->start = window->end = at;
	while (length > 0 && window->end < at + size_bytes) {
		length = pread(window->descriptor, window->bytes + (window->end - at),
		               at + size_bytes - window->end, (off_t)window->end);
		if (length < 0)
			return errno;
		window->end += (size_t)length;
	}
	return 0;
}

/* Return the ${size_bytes} at offset ${at}, reading them if needed; NULL at EOF or on an error. */
static const char *view(struct window *window, size_t at, size_t size_bytes)
{
	if (window->error != 0 || at > window->file_bytes || size_bytes > window->file_bytes - at)
		return NULL;
	if (at < window->start || at + size_bytes > window->end)
		window->error =
		    fill(window, at, MIN(MAX(size_bytes, WINDOW_BYTES), window->file_bytes - at));
	if (window->error != 0 || at + size_bytes > window->end)
		return NULL;
	return window->bytes + (at - window->start);
}

/* Return the record at offset ${at}, or NULL unless it is valid and belongs to ${generation}. */
static const char *view_record(struct window *window, size_t at, uint64_t generation,
                               struct record_head *head)
{
	const char *record = view(window, at, sizeof(*head));

	if (record == NULL)
		return NULL;
	memcpy(head, record, sizeof(*head));
	if (head->generation != generation || head->size_bytes < sizeof(*head) ||
	    head->size_bytes > LOG_MAX_BYTES)
		return NULL;
	record = view(window, at, head->size_bytes);
	return record != NULL && head->sum == sum_of(record, head->size_bytes, at) ? record : NULL;
}

static bool find_record(struct window *window, size_t at, uint64_t generation)
{
	struct record_head head;

	for (const char *start; (start = view(window, at, sizeof(head))) != NULL;) {
		const size_t length = window->end - at - sizeof(head.sum);
		const char *field = start + sizeof(head.sum);
		const char *found = memmem(field, length, &generation, sizeof(generation));

		at += found == NULL ? length - sizeof(generation) : (size_t)(found - field);
		if (found != NULL && view_record(window, at, generation, &head) != NULL)
			return true;
		at++;
	}
	return false;
}

static int replay_rows(const char *at, const char *end, dmonitor_row_function *take, void *context)
{
	int result = 0;

	while (result == 0 && at < end) {
		struct row_head head;
		struct dmonitor_row row;

		if ((size_t)(end - at) < sizeof(head))
			return EINVAL;
		memcpy(&head, at, sizeof(head));
		row.key = at + sizeof(head);
		row.value_bytes = head.value_bytes == DELETED ? 0 : head.value_bytes;
		if (head.key_bytes == 0 ||
		    (uint64_t)head.key_bytes + row.value_bytes > (size_t)(end - row.key) ||
		    row.key[head.key_bytes - 1] != '\0')
			return EINVAL;
		row.value = head.value_bytes == DELETED ? NULL : row.key + head.key_bytes;
		at = row.key + head.key_bytes + row.value_bytes;
		result = take(context, &row);
	}
	return result;
}

int log_replay(int descriptor, uint64_t generation, dmonitor_row_function *take, void *context,
               int64_t *record_bytes)
{
	struct window window = { .descriptor = descriptor };
	struct record_head head;
	struct stat status;
	size_t at = sizeof(struct header);
	const char *record;
	int result = 0;

	if (fstat(descriptor, &status) != 0)
		return errno;
	window.file_bytes = (size_t)MIN(status.st_size, LOG_MAX_BYTES);
	while (result == 0 && (record = view_record(&window, at, generation, &head)) != NULL) {
		result =
		    replay_rows(record + sizeof(head), record + head.size_bytes, take, context);
		if (result == 0)
			*record_bytes = head.record_bytes;
		at += head.size_bytes;
	}
	if (result == 0)
		result = find_record(&window, at + 1, generation) ? ENODATA : window.error;
	free(window.bytes);
	return result;
}

/* ----- Writing ----- */

static bool write_at(const struct log *log, const void *bytes, size_t size_bytes, size_t offset)
{
	return pwrite(log->descriptor, bytes, size_bytes, (off_t)offset) == (ssize_t)size_bytes;
}

static bool write_header(struct log *log, uint64_t generation)
{
	struct header header = { .generation = generation };

	memcpy(header.magic, MAGIC, sizeof(header.magic));
	log->end = sizeof(header);
	log->generation = generation;
	return write_at(log, &header, sizeof(header), 0);
}

/* Ignore a write error: recovery also accepts a header with the previous generation number. */
void log_restart(struct log *log)
{
	write_header(log, log->generation + 1);
}

int log_create(struct log *log, const char *path, int journal, uint64_t generation)
{
	int earlier;
	const int found = log_open(path, &earlier, &log->generation);

	if (earlier >= 0)
		close(earlier);
	if (found != 0 && found != ENOENT)
		return found;
	unlink(path); /* do not truncate: PATH.replaced-N-log may be a hard link to the old log */
	log->path = path;
	log->descriptor = open(path, O_RDWR | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (log->descriptor < 0)
		return errno;
	guard_copy_owner(journal, log->descriptor);
	log->inode = guard_status(path).inode;
	log->size_bytes = sizeof(struct header);
	if (!write_header(log, generation) || fsync(log->descriptor) != 0)
		return errno;
	return guard_sync_directory(path, log->descriptor);
}

void log_close(struct log *log)
{
	if (log->descriptor >= 0)
		close(log->descriptor);
	dmonitor_text_fini(&log->record);
	*log = (struct log){ .descriptor = -1 };
}

bool log_is_empty(const struct log *log)
{
	return log->end == sizeof(struct header);
}

bool log_is_intact(const struct log *log)
{
	const struct file_status status = guard_status(log->path);

	return status.inode == log->inode && status.size_bytes >= log->size_bytes;
}

void log_trim(struct log *log)
{
	if (ftruncate(log->descriptor, (off_t)log->end) == 0)
		log->size_bytes = log->end;
}

/* Extend the log past ${end} with zeros, so that appends do not change the file's size and sync
 * faster. Write page by page: Linux would cache one large write as a unit, and rewrite all of it at
 * each sync. Also reserve as much space again, for log_trim() to free on a full disk. */
static bool grow(struct log *log, size_t end)
{
	static const char zeros[PAGE_BYTES];
	const size_t goal =
	    end + GROWTH_BYTES < log->max_bytes ? end + GROWTH_BYTES : log->max_bytes;

	if (fallocate(log->descriptor, FALLOC_FL_KEEP_SIZE, (off_t)log->size_bytes,
	              (off_t)(2 * goal - log->size_bytes)) != 0 &&
	    errno != EOPNOTSUPP)
		return false;
	while (log->size_bytes < goal) {
		const size_t step_bytes = PAGE_BYTES - log->size_bytes % PAGE_BYTES;

		if (!write_at(log, zeros, step_bytes, log->size_bytes))
			return false;
		log->size_bytes += step_bytes;
	}
	return true;
}

static int add_row(void *context, const struct dmonitor_row *row)
{
	struct log *log = context;
	const struct row_head head = { (uint32_t)strlen(row->key) + 1,
		                       row->value == NULL ? DELETED : (uint32_t)row->value_bytes };
	const size_t size_bytes = sizeof(head) + head.key_bytes + row->value_bytes;
	char *to;

	if (log->end + log->record.length + size_bytes > log->max_bytes)
		return ENOSPC;
	to = dmonitor_text_extend(&log->record, size_bytes);
	if (to == NULL)
		return ENOMEM;
	to = mempcpy(mempcpy(to, &head, sizeof(head)), row->key, head.key_bytes);
	if (row->value != NULL)
		memcpy(to, row->value, row->value_bytes);
	return 0;
}

static bool write_record(struct log *log, int64_t record_bytes)
{
	const struct dmonitor_text *record = &log->record;
	struct record_head head = { 0, log->generation, record->length, record_bytes };
	const size_t end = log->end + record->length;

	memcpy(record->bytes, &head, sizeof(head));
	head.sum = sum_of(record->bytes, record->length, log->end);
	memcpy(record->bytes, &head.sum, sizeof(head.sum));
	if ((end > log->size_bytes && !grow(log, end)) ||
	    !write_at(log, record->bytes, record->length, log->end))
		return false;
	log->end = end;
	return true;
}

bool log_append(struct log *log, const struct dmonitor_core *core, int64_t record_bytes)
{
	bool done;

	log->record.length = 0;
	done = dmonitor_text_extend(&log->record, sizeof(struct record_head)) != NULL &&
	       dmonitor_core_changes(core, add_row, log) == 0 && write_record(log, record_bytes);
	if (!done || log->record.room > KEPT_BUFFER_BYTES)
		dmonitor_text_fini(&log->record);
	return done;
}
