/* draft.h: replaces a file completely or not at all. The new text is written in a temporary
 * directory beside the file, and then renamed. */
#ifndef PERF_DRAFT_H
#define PERF_DRAFT_H

#include <limits.h>
#include <stdio.h>

#include "sim/process/temp_dir.h"

/* For temp_dir_make(): a directory whose contents will be renamed into its parent. */
#define DRAFT_FOLDER_NAME ".dmonitor-draft"

struct draft {
	FILE *file;
	char target[PATH_MAX];
	struct temp_dir *folder; /* NULL: file is the target itself */
};

/* Begin to replace ${target}. A symbolic link is replaced too, because links in results from
 * elsewhere could lead to any file. Returns 0 or an errno value. */
int draft_open(struct draft *draft, const char *target);

/* The same for a path that the user has chosen: a symbolic link is followed, and a pipe or a
 * device is written directly. */
int draft_open_chosen(struct draft *draft, const char *target);

/* Close ${draft}, and replace its target, which keeps its permissions. Returns 0, or an errno value
 * and leaves the target unchanged. */
int draft_commit(struct draft *draft);

void draft_discard(struct draft *draft);

/* Replace ${target} with ${text} and a newline. Returns 0 or an errno value. */
int draft_write_line(const char *target, const char *text);

#endif
