/*
 * findings.h: the conclusions from one set of results, worst first. The terminal output, the report
 * and the captions of the charts print this list, and conclude nothing themselves. Only
 * findings_load.c reads files.
 */
#ifndef PERF_FINDINGS_H
#define PERF_FINDINGS_H

#include "perf/analysis/run_set.h"
#include "perf/search/periods.h"

/* The kinds before FINDING_PASS are problems. */
enum finding_kind {
	FINDING_FAIL,      /* a run, an audit, an expectation or a search */
	FINDING_REGRESSED, /* compared with a base */
	FINDING_LOST,      /* jobs */
	FINDING_UNDECIDED, /* runs are missing, or a comparison could not be made */
	FINDING_PASS,
	FINDING_ANSWER,
	FINDING_CONDITION, /* an assumption that decides an answer */
	FINDING_FIGURE,    /* a figure that supports the answers */
	FINDING_CAVEAT,
	FINDING_DETAIL /* a caveat that is too minor for the terminal */
};

enum { FINDING_BYTES = 2048, FINDINGS_ALERT_BYTES = 100, FINDINGS_PERIODS_MAX = 12 };

struct finding {
	enum finding_kind kind;
	char *text;
	double size; /* orders the findings of one kind, largest first */
};

struct comparison;

/* Its members point to each other, so it must not be moved. */
struct findings {
	struct run_set results;
	struct search_table searches; /* includes the expectations */
	struct periods *periods[FINDINGS_PERIODS_MAX];
	size_t period_count;
	struct finding *all;
	size_t count;
	char question[FINDING_BYTES];
	/* The worst problem in one short line, "FAIL: 2 of 12 runs failed"; "" if there is none. */
	char alert[FINDINGS_ALERT_BYTES];
	bool no_memory;
};

/* Load ${path} as run_set_load_measured() does, with its stored comparison, and draw all
 * conclusions but the effects. Returns 0, or 1 with a message on ${errors}; then nothing needs to
 * be freed. */
int findings_load(const char *path, struct findings *findings, FILE *errors);

/* Add the effects of the swept keys, which take time and are never problems. */
void findings_add_effects(struct findings *findings);

/* For `compare`, whose new side is the loaded ${findings}->results: conclude from ${comparison}. */
void findings_of_comparison(struct findings *findings, const struct comparison *comparison);

/* Before the runs: add the estimate that chose ${probe}, and optionally its ${conditions}. */
void findings_of_estimate(struct findings *findings, const struct suite *suite,
                          const struct point *probe, bool conditions);

/* Add a finding after the others of its kind, unless it repeats a condition or caveat. A failure
 * sets no_memory. */
void findings_add(struct findings *findings, enum finding_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The word that introduces finding ${index}, such as "FAIL", or "". No "PASS" follows a problem. */
const char *findings_label(const struct findings *findings, size_t index);

/* Whether finding ${index} belongs above the evidence. Long lists continue below it. */
bool findings_leads(const struct findings *findings, size_t index);

void findings_free(struct findings *findings);

#endif
