/* journal_backend.h: the interface of the file and etcd back ends. Other code uses journal.h. */
#ifndef DMONITOR_JOURNAL_BACKEND_H
#define DMONITOR_JOURNAL_BACKEND_H

#include <unistd.h>

#include "journal.h"

/* Each member implements the function of the same name in journal.h. */
struct journal_backend {
	int (*open)(const char *place, const struct journal_wishes *wishes,
	            struct journal **journal, char *sentence);
	void (*close)(struct journal *journal);
	int (*acquire)(struct journal *journal, char *sentence);
	void (*identity)(const struct journal *journal, char *text, size_t room_bytes);
	int (*read)(struct journal *journal, struct dmonitor_core *core, char *sentence);
	void (*write)(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes);
	int (*admit)(struct journal *journal, struct dmonitor_core *core,
	             const struct dmonitor_request *request); /* NULL: no space check */
	int (*dump)(struct journal *journal, dmonitor_row_function *take, void *context,
	            int *format, char *sentence);
	int (*replace)(struct journal *journal, const struct dmonitor_core *core, char *sentence);
	int (*step_down)(struct journal *journal, char *sentence);
};

extern const struct journal_backend journal_file_backend; /* journal_file.c */

/* The first member of each back end's own structure. */
struct journal {
	const struct journal_backend *backend;
	struct journal_wishes wishes;
	int64_t record_bytes;
	int64_t due_ns;    /* INT64_MAX: never */
	int64_t commit_ns; /* the deadline for unwritten changes; 0: there are none */
	const char *stale_reason;
	bool is_old;
	bool is_shared;
};

/* Exit at once. A normal shutdown would send queued replies, confirming unwritten changes. */
[[noreturn]] static inline void journal_exit(const struct journal *journal)
{
	journal->wishes.on_fatal_error();
	_exit(1);
}

#endif
