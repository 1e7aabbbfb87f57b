/* compare.h: runs a comparison: loads the results, selects the builds and writes the verdicts. */
#ifndef PERF_COMPARE_H
#define PERF_COMPARE_H

#include <stdbool.h>
#include <stddef.h>

#include "perf/compare/comparison.h"

#define COMPARE_NOISE_FILE "results/" NOISE_NAME

enum { COMPARE_METRICS_MAX = 128 };

struct compare_request {
	const char *program; /* the prefix of error messages */
	struct comparison_options rules;
	const struct metric *metrics[COMPARE_METRICS_MAX + 1];
	const char *noise_file; /* NULL: use COMPARE_NOISE_FILE if it exists */
	const char *base_build, *new_build;
	const char *output; /* the CSV path; NULL: COMPARISON_NAME in the new run directory */
	bool with_suspect, strict, csv;
	bool quiet;           /* the caller prints the findings and writes the report */
	bool plots;           /* also draw the comparison chart */
	const char *paths[2]; /* base and new; with only one path, compare within it */
};

struct compare_request compare_request_of(const char *program);

/* Compare, and print the verdicts on stdout and any error on stderr. Returns the exit code. */
int compare_carry_out(struct compare_request *request);

#endif
