/* campaign_internal.h: what the files of a campaign share. */
#ifndef PERF_CAMPAIGN_INTERNAL_H
#define PERF_CAMPAIGN_INTERNAL_H

#include <stdint.h>

#include "campaign.h"
#include "perf/results/manifest.h"
#include "progress.h"
#include "perf/results/report.h"
#include "schedule.h"
#include "warm_server.h"

/* In the run folder. */
#define CAMPAIGN_BASELINE_NAME "manifest-baseline.json"

struct campaign {
	const struct suite *suite;
	struct matrix *matrix; /* searches append their probes */
	const struct campaign_options *options;
	char *scenario_text; /* resolved */
	char *folder;
	struct manifest *manifest;
	struct report *report;
	struct provenance builds[SCHEDULE_BUILDS_MAX];
	struct schedule *schedule;
	struct progress progress;
	size_t reported; /* points before this index have had their progress_probe() */
	struct invitation invitation;
	struct warm_servers warm;
	double cpus;             /* that simulators may use */
	int64_t available_bytes; /* of memory, measured while no simulator existed */
	int64_t began_ns;
	bool unmet;      /* an expectation, or it is not known; or it regressed */
	bool uncompared; /* the comparison with the baseline could not rule out a regression */
	int64_t order;   /* order_index of the last run */
	int64_t ended[RUN_INTERRUPTED + 1]; /* runs of this session, by status */
};

/* On stderr, behind the program's name. */
void campaign_complain(const char *error);

/* campaign_trial.c: wait for the machine to cool down, do one trial, and note it. Errors: what it
 * has measured cannot be kept; it has complained. */
int campaign_trial(struct campaign *campaign, struct trial *trial);

/* campaign_simulate.c: start the simulators of the next trials, as far as CPUs and memory allow,
 * and stop those that are not needed or no longer fit. A failure is left to campaign_trial(). */
void campaign_simulate(struct campaign *campaign);

/* campaign_end.c: finish the manifest; show table, verdicts and charts, and what is missing. */
int campaign_end_manifest(struct campaign *campaign);
void campaign_present(struct campaign *campaign);

#endif
