/* options.h: the command line of dmonitor. One table drives parsing, help and warnings. */
#ifndef DMONITOR_OPTIONS_H
#define DMONITOR_OPTIONS_H

#include "commands.h"

/* Parse ${argv}, which is reordered, into ${line}. Returns a status, as options_read() does. */
int options_read_line(int argc, char **argv, struct command_line *line);

/* Warn about each option that has no effect on the subcommand, and restore its default. */
void options_drop_inapplicable(struct command_line *line);

/* Handles --help. It is defined in dmonitor.c. */
option_reader print_help;

#endif
