/* own_folder.h: a folder for as long as a run lasts. */
#ifndef SIM_OWN_FOLDER_H
#define SIM_OWN_FOLDER_H

#include <stddef.h>

/* Make one below TMPDIR, or below ${otherwise}, whose name begins with ${name}, and write its path
 * to ${path}. Errors: ENAMETOOLONG, those of mkdtemp(3). */
int own_folder_make(const char *otherwise, const char *name, char *path, size_t room_bytes);

/* Remove it, and the files in it; "" is none. */
void own_folder_remove(const char *path);

#endif
