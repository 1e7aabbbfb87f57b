/* closing.h: the output that `run --brief` holds back until its last suite has ended, so that all
 * tables appear together and the paths come last. */
#ifndef PERF_CLOSING_H
#define PERF_CLOSING_H

#include <stdio.h>

struct closing_text {
	FILE *stream;
	char *text;
	size_t length;
};

struct closing {
	char **folders; /* the run directories whose tables are shown; owned */
	size_t count;
	struct closing_text verdicts, paths;
};

/* Prepare for up to ${suites} suites. ${closing} must not move afterwards. Errors: ENOMEM. */
int closing_init(struct closing *closing, size_t suites);

/* Print the tables, the verdicts on expectations and the paths; then release everything. */
void closing_print(struct closing *closing, FILE *out, FILE *errors);

#endif
