/* options.h: the command line of dmonitor. One table drives parsing, help and warnings. */
#ifndef DMONITOR_OPTIONS_H
#define DMONITOR_OPTIONS_H

#include "commands.h"

enum options_result { OPTIONS_VALID, OPTIONS_INVALID, OPTIONS_HELP, OPTIONS_VERSION };

/* Parse ${argv}, which is reordered, into ${line}. Prints the error for OPTIONS_INVALID. */
enum options_result options_read(int argc, char **argv, struct command_line *line);

/* Warn about each option that has no effect on the subcommand, and restore its default. */
void options_drop_inapplicable(struct command_line *line);

void options_print_help(void);

#endif
