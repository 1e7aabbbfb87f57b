/* verb_options.h: the options of a verb, as a table: what each is called, and where it leaves what
 * it says. */
#ifndef PERF_VERB_OPTIONS_H
#define PERF_VERB_OPTIONS_H

#include <stdbool.h>

struct verb_option {
	const char *name;  /* NULL ends the table; --help, -h, every verb has */
	char letter;       /* or 0 */
	const char **text; /* gets its argument */
	bool *on, *off;    /* become true and false; then it takes no argument */
	/* Or: take the argument, "" of one that has none. Returns -1 to go on, else the exit code,
	 * with a sentence on stderr. */
	int (*read)(void *context, char *text);
	bool bare; /* for read: there is no argument */
};

/* Read the options of ${argv}, then optind tells where the operands begin. Returns -1 to go on,
 * else the exit code: ${usage} was printed, or what is wrong. */
int verb_options_read(int argc, char **argv, const struct verb_option *options, const char *usage,
                      void *context);

#endif
