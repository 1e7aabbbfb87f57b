/* own_file.h: finds the files shipped with this program, in the source tree or the installation. */
#ifndef DMONITOR_OWN_FILE_H
#define DMONITOR_OWN_FILE_H

#include <limits.h>
#include <stddef.h>

/* Whether this process was started as `ld.so PROGRAM`, with an absolute path. */
bool own_file_is_run_by_loader(void);

/* A path that leads to the running program, possibly through a symbolic link. */
const char *own_file_program(void);

/* Store the program's directory in ${folder}. Returns 0 or an errno value. */
int own_file_folder(char folder[PATH_MAX]);

/* Store in ${path} the location of ${name}, a library or server program that an engine needs at run
 * time. Returns 0 or ENOENT. */
int own_file_of_engine(const char *name, char *path, size_t room_bytes);

/* Store in ${path} the location of the shipped scenario file ${name}. Returns 0 or ENOENT. */
int own_file_of_scenarios(const char *name, char *path, size_t room_bytes);

#endif
