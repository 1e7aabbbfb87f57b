/*
 * journal_log.h: the file JOURNAL-log, which holds the commits not yet merged into the database.
 *
 * The file has a header and one record per commit, each with a generation number. A record is
 * valid only if its generation equals the database's, which is random at each start. Each merge
 * ("fold") increments the database's generation, and so invalidates all records atomically; the
 * file is then overwritten in place. Numbers are in the machine's byte order.
 */
#ifndef DMONITOR_JOURNAL_LOG_H
#define DMONITOR_JOURNAL_LOG_H

#include "monitor/core/core.h"
#include "monitor/wire/wire_text.h"

enum { LOG_MAX_BYTES = 16 << 20 };

struct log {
	const char *path;
	int descriptor; /* -1: closed */
	uint64_t inode;
	size_t size_bytes; /* size of the file */
	size_t end;        /* offset of the end of the last record */
	size_t max_bytes;  /* upper bound on ${end}; the caller sets this */
	uint64_t generation;
	struct dmonitor_text record;
};

/* Replace any earlier log with an empty one that is on disk, and has the owner and mode of the open
 * ${journal}. Returns 0 or an errno value; EEXIST: ${path} is not a log. */
int log_create(struct log *log, const char *path, int journal, uint64_t generation);
void log_close(struct log *log);

/* Empty the log and start its next generation, once its changes are in the database. */
void log_restart(struct log *log);

/* Append the changes of ${core} as one record. False: it does not fit, or a write failed. */
bool log_append(struct log *log, const struct dmonitor_core *core, int64_t record_bytes);

bool log_is_empty(const struct log *log);

/* Whether the file was neither deleted, nor replaced, nor truncated. */
bool log_is_intact(const struct log *log);

/* Free the disk space after the last record. */
void log_trim(struct log *log);

/* Open a log for reading, and get the generation in its header. The caller closes *${descriptor},
 * unless it is -1, even after an error. Returns 0 or an errno value; ENOENT: the log is missing or
 * empty; EEXIST: the file is not a log. */
int log_open(const char *path, int *descriptor, uint64_t *generation);

/* Pass the rows of each commit to ${take}, and set *${record_bytes} to the --record size stored
 * with it. Stop at the first invalid commit, normally a write torn by a crash. If a valid one
 * follows it, the log is corrupt: return ENODATA. Otherwise return 0, an error of ${take} or of
 * reading, or EINVAL for a malformed row. */
int log_replay(int descriptor, uint64_t generation, dmonitor_row_function *take, void *context,
               int64_t *record_bytes);

#endif
