/* files.h: reading and replacing whole files, and creating directories with their parents. */
#ifndef PERF_FILES_H
#define PERF_FILES_H

#include <limits.h>
#include <stdio.h>

/* Write "${folder}/${name}" to ${path}, and return it. A path that is too long becomes "", so that
 * it cannot name another file. */
const char *files_path(const char *folder, const char *name, char path[PATH_MAX]);

/* Describe the errno value ${failure} of ${path} in ${error}, unless it is 0. Returns it. */
int files_explain(int failure, const char *path, char *error, size_t room);

/* Write ${text} to the new file ${name} in ${folder}. Returns as files_explain(). */
int files_create(const char *folder, const char *name, const char *text, char *error, size_t room);

/* The whole text of ${path}, to be freed; NULL with errno set, EPROTO of a file without any. */
char *files_read(const char *path);

/* Make the folder ${path} and those above it that are missing. Returns 0 or an errno value. */
int files_make_folder(const char *path);

/* Flush ${file} to the disk; and also close it. Return 0, or an errno value if any write failed. */
int files_sync(FILE *file);
int files_close(FILE *file);

/* A temporary file that replaces another one atomically when it is complete. */
struct files_draft {
	FILE *file;
	const char *target;
	char path[PATH_MAX];
};

/* Open ${target} with ${suffix} appended, as fopen() does. Returns 0 or an errno value. */
int files_open_draft(struct files_draft *draft, const char *target, const char *suffix,
                     const char *mode);

/* Close ${draft} and rename it to its target. Returns 0, or an errno value after removing it. */
int files_commit_draft(struct files_draft *draft);

/* Close and remove ${draft}. */
void files_discard_draft(struct files_draft *draft);

#endif
