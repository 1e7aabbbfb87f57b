/* files.h: reading and replacing whole files, and creating directories with their parents. */
#ifndef PERF_FILES_H
#define PERF_FILES_H

#include <limits.h>
#include <stdio.h>

/* The whole text of ${path}, to be freed; NULL with errno set, EPROTO of a file without any. */
char *files_read(const char *path);

/* Make the folder ${path} and those above it that are missing. Returns 0 or an errno value. */
int files_make_folder(const char *path);

/* Flush ${file} to the disk and close it. Returns 0, or an errno value if any write failed. */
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
