/*
 * findings.h: the conclusions from one set of results, worst first. The terminal output, the report
 * and the captions of the charts print this list, and conclude nothing themselves.
 */
#ifndef PERF_FINDINGS_H
#define PERF_FINDINGS_H

#include "perf/analysis/run_set.h"
#include "perf/search/search_table.h"

/* The kinds before FINDING_PASS are problems. */
enum finding_kind {
	FINDING_FAIL,      /* a run, an audit, an expectation or a search */
	FINDING_REGRESSED, /* compared with a base */
	FINDING_LOST,      /* jobs */
	FINDING_UNDECIDED, /* runs are missing, or a comparison could not be made */
	FINDING_PASS,
	FINDING_ANSWER,
	FINDING_CAVEAT,
	FINDING_DETAIL /* a caveat that is too minor for the terminal */
};

enum { FINDING_BYTES = 2048, FINDINGS_ALERT_BYTES = 100 };

struct finding {
	enum finding_kind kind;
	char *text;
};

/* Its members point to each other, so it must not be moved. */
struct findings {
	struct run_set results;
	struct search_table searches; /* includes the expectations */
	struct finding *all;
	size_t count;
	char alert[FINDINGS_ALERT_BYTES];
	bool no_memory;
};

/* Load ${path} as run_set_load_measured() does, with its stored comparison, and draw all
 * conclusions. Returns 0, or 1 with a message on ${errors}; then nothing needs to be freed. */
int findings_load(const char *path, struct findings *findings, FILE *errors);

void findings_free(struct findings *findings);

/* The worst problem in one short line, "FAIL: 2 of 12 runs failed"; "" if there is none. */
const char *findings_alert(const struct findings *findings);

#endif
