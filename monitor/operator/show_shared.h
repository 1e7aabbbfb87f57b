/* show_shared.h: what semaphores and barriers have in their variables, for `dmonitor show`. */
#ifndef DMONITOR_SHOW_SHARED_H
#define DMONITOR_SHOW_SHARED_H

#include "scene.h"

/* Print the permit holders of "semaphore:NAME" or the parties of "barrier:NAME", whichever ${line}
 * names. ${status} is the reply to STATUS with `names`. False: the monitor is neither, or its
 * variables cannot be read and the error has been printed. */
bool show_shared(const struct command_line *line, struct scene *scene, const cJSON *status);

#endif
