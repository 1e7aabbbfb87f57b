/*
 * kernel_files.h: the short texts in which the kernel tells of itself, in /proc and /sys. Before
 * each path stands a root: "", or in tests a folder with a proc and a sys of its own.
 */
#ifndef PERF_KERNEL_FILES_H
#define PERF_KERNEL_FILES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The first line of ${root}${path} that begins with ${prefix}: what follows that, without blanks
 * and colons around it. False, and "", where there is none. */
bool kernel_files_line(const char *root, const char *path, const char *prefix, char *text,
                       size_t room_bytes);

/* The same as a whole number; -1 where there is none. */
int64_t kernel_files_number(const char *root, const char *path, const char *prefix);

#endif
