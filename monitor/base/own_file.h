/* own_file.h: files that came with this program: in the sources, or installed beside it. */
#ifndef DMONITOR_OWN_FILE_H
#define DMONITOR_OWN_FILE_H

#include <stddef.h>

/* Find what an engine needs when it runs: a library, or the program that is its server, called
 * ${name}. Errors: ENOENT. */
int own_file_of_engine(const char *name, char *path, size_t room_bytes);

/* Find the scenarios that are called ${name}, as in configs/demo.ini. Errors: ENOENT. */
int own_file_of_scenarios(const char *name, char *path, size_t room_bytes);

#endif
