/*
 * journal_way.h: what a journal does, wherever it is kept: in a file, or in etcd. For journal*.c;
 * all others call journal.h.
 */
#ifndef DMONITOR_JOURNAL_WAY_H
#define DMONITOR_JOURNAL_WAY_H

#include <unistd.h>

#include "journal.h"

/* Each as its function in journal.h. */
struct journal_way {
	int (*open)(const char *place, const struct journal_wishes *wishes,
	            struct journal **journal, char *sentence);
	void (*close)(struct journal *journal);
	int (*acquire)(struct journal *journal, char *sentence);
	void (*identity)(const struct journal *journal, char *text, size_t room_bytes);
	int (*read)(struct journal *journal, struct dmonitor_core *core, char *sentence);
	void (*write)(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes);
	int (*admit)(struct journal *journal, const struct dmonitor_core *core,
	             const struct dmonitor_request *request); /* NULL: admits all */
	int (*dump)(struct journal *journal, dmonitor_row_function *take, void *context,
	            int *format, char *sentence);
	int (*replace)(struct journal *journal, const struct dmonitor_core *core, char *sentence);
	int (*step_down)(struct journal *journal, char *sentence);
};

extern const struct journal_way journal_file_way; /* journal_file.c */

/* Each way's own begins with this. */
struct journal {
	const struct journal_way *way;
	struct journal_wishes wishes;
	int64_t record_bytes;
	int64_t due_ns;    /* INT64_MAX: never */
	int64_t commit_ns; /* the deadline for unwritten changes; 0: there are none */
	const char *stale_reason;
	bool is_old;
	bool is_shared;
};

/* Exit after a fatal error. A normal shutdown would send the replies to unwritten changes. */
static inline _Noreturn void journal_exit(const struct journal *journal)
{
	journal->wishes.on_fatal_error();
	_exit(1);
}

#endif
