/* own_folder.h: a temporary directory for one run. */
#ifndef SIM_OWN_FOLDER_H
#define SIM_OWN_FOLDER_H

#include <stddef.h>

/* $TMPDIR, or ${fallback} if that is unset or empty. */
const char *own_folder_parent(const char *fallback);

/* Create a directory ${name}-XXXXXX in $TMPDIR, or else in ${fallback}, and write its path to
 * ${path}. Errors: ENAMETOOLONG, and those of mkdtemp(3). */
int own_folder_make(const char *fallback, const char *name, char *path, size_t room_bytes);

/* Remove the directory and its files. Does nothing if ${path} is "". */
void own_folder_remove(const char *path);

#endif
