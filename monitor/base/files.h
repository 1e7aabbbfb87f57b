/* files.h: reading and creating whole files, and creating directories with their parents. */
#ifndef DMONITOR_FILES_H
#define DMONITOR_FILES_H

#include <limits.h>
#include <stdio.h>
#include <sys/types.h>

/* Write "${directory}/${name}" to ${path}, and return it. A path that is too long becomes "", so
 * that it cannot name another file. */
const char *files_path(const char *directory, const char *name, char path[PATH_MAX]);

/* If the errno value ${failure} is not 0, write "PATH: REASON" to ${error}. Returns ${failure}. */
int files_explain(int failure, const char *path, char *error, size_t room);

/* Create ${directory}/${name} with ${text}, and flush it to disk. Returns 0, or an errno with a
 * message in ${error}. */
int files_create(const char *directory, const char *name, const char *text, char *error,
                 size_t room);

/* Like getdelim(3), but return 0 at the end of ${file}, and fail with EFBIG instead of reading more
 * than ${max_bytes}. */
ssize_t files_read_until(FILE *file, int delimiter, size_t max_bytes, char **text, size_t *room);

/* Read a text file into a string that the caller frees. NULL with errno set: EPROTO if the file is
 * empty, and EFBIG if it exceeds 256 MiB. */
char *files_read(const char *path);

/* Create the directory ${path} and any missing parents. Returns 0 or an errno value. */
int files_make_folder(const char *path);

/* Flush ${file} to disk; files_close() also closes it. Return 0, or an errno if a write failed. */
int files_sync(FILE *file);
int files_close(FILE *file);

/* Flush the entries of the directory ${path} to disk. Returns 0 or an errno value. */
int files_sync_folder(const char *path);

#endif
