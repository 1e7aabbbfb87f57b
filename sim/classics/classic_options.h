/*
 * classic_options.h: what a classic problem can be told on its command line: its own options, and
 * those that all have.
 */
#ifndef SIM_CLASSICS_CLASSIC_OPTIONS_H
#define SIM_CLASSICS_CLASSIC_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "classic.h"

/* Those that all have. */
struct classic_options {
	int64_t pace_ns;    /* what is done outside the monitor takes at most so long */
	const char *server; /* endpoint; NULL: start one */
	const char *run;    /* its name on the server; NULL: one that nobody else has */
	const char *part;   /* "philosopher/3": be only that one; NULL: all */
	bool help;
	bool version;
	uint64_t own[CLASSIC_OPTIONS_MAX]; /* the values of the problem's own options */
};

/* Fill in ${options}, and the values of ${classic}'s own. Returns -1 to continue, or the exit
 * status after printing the help, the version or a usage error. */
int classic_options_parse(const struct classic *classic, int argc, char *argv[],
                          struct classic_options *options);

/* The value as the command line has it: a word, or a number written into ${room}. */
enum { CLASSIC_OPTION_ROOM = 24 };
const char *classic_option_text(const struct classic_option *option, uint64_t value, char *room);

#endif
