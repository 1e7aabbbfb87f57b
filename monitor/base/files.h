/* files.h: files read as a whole, and folders made with those above them. */
#ifndef PERF_FILES_H
#define PERF_FILES_H

/* The whole text of ${path}, to be freed; NULL with errno set, EPROTO of a file without any. */
char *files_read(const char *path);

/* Make the folder ${path} and those above it that are missing. Returns 0 or an errno value. */
int files_make_folder(const char *path);

#endif
