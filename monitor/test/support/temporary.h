/* temporary.h: temporary directories and files for tests. Unlike tmpfile(3), they obey TMPDIR. */
#ifndef TEST_TEMPORARY_H
#define TEST_TEMPORARY_H

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

enum { TEMPORARY_PATH_BYTES = 128 };

static inline const char *temporary_parent(void)
{
	const char *parent = getenv("TMPDIR");
	return parent != NULL && parent[0] != '\0' ? parent : "/tmp";
}

/* Create a directory, and write its path to ${path}. */
static inline bool temporary_directory(char path[TEMPORARY_PATH_BYTES])
{
	snprintf(path, TEMPORARY_PATH_BYTES, "%s/dmonitor-test-XXXXXX", temporary_parent());
	return mkdtemp(path) != NULL;
}

/* An empty file that disappears when it is closed. NULL on failure. */
static inline FILE *temporary_file(void)
{
	return fdopen(memfd_create("test", 0), "w+");
}

#endif
