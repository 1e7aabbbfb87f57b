/* compare.h: which runs are held against which, by which rules, and where the verdicts go. */
#ifndef PERF_COMPARE_H
#define PERF_COMPARE_H

#include <stdbool.h>

#include "perf/compare/comparison.h"

#define COMPARE_NOISE_FILE "results/" NOISE_NAME

enum { COMPARE_METRICS_MAX = 128 };

struct compare_request {
	const char *program; /* for complaints */
	struct comparison_options rules;
	const struct metric *metrics[COMPARE_METRICS_MAX + 1];
	const char *noise_file; /* NULL: COMPARE_NOISE_FILE, if it is there */
	const char *base_build, *new_build;
	const char *output; /* for the CSV; NULL: COMPARISON_NAME in the folder of the new runs */
	bool with_suspect, strict, csv;
	bool quiet;           /* the caller prints the findings and writes the report */
	bool plots;           /* draw COMPARISON_NAME, in a folder of charts beside it */
	const char *paths[2]; /* the second one NULL: two builds of the first */
};

/* The rules that hold where nobody says others; no paths yet. */
struct compare_request compare_request_of(const char *program);

/* Compare, and print the verdicts on stdout. Returns the exit code, with a sentence on stderr where
 * something is amiss. */
int compare_carry_out(struct compare_request *request);

#endif
