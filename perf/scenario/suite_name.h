/*
 * suite_name.h: what a suite may be called. Its name goes into the names of folders, CSV cells and
 * titles of charts, and tells files from each other there, in the alphabet of whoever named them.
 * Pure.
 */
#ifndef PERF_SUITE_NAME_H
#define PERF_SUITE_NAME_H

#include <stdbool.h>

/* In bytes it is what leaves room for date and number in the run_id of results. */
enum { SUITE_NAME_CHARACTERS = 63, SUITE_NAME_BYTES = 96 };

/* For sentences: what suite_name_is_good() wants. */
#define SUITE_NAME_RULE                                                                            \
	"1 to 63 letters, digits or . _ - (at most 96 bytes), starting with a letter or digit"

bool suite_name_is_good(const char *name);

/* The name of ${file} without folders and .ini: what cannot stand in it becomes a -, a byte that is
 * not UTF-8 two hexadecimal digits. One that is too long loses its middle. */
void suite_name_of_file(const char *file, char name[SUITE_NAME_BYTES + 1]);

/* Put ${suffix} behind ${name}. */
void suite_name_append(char name[SUITE_NAME_BYTES + 1], const char *suffix);

#endif
