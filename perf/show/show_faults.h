/* show_faults.h: the table of lost and repeated jobs by configuration and fault. */
#ifndef PERF_SHOW_FAULTS_H
#define PERF_SHOW_FAULTS_H

#include "perf/analysis/job_grid.h"
#include "perf/base/text_table.h"

#define SHOW_FAULTS_NOTE                                                                           \
	"Cells show jobs lost / jobs repeated (faults injected), summed over the successful "      \
	"runs. " JOB_GRID_CAVEATS

/* Fill ${table} with a grid of configurations by faults if ${for_people}, or else with one row of
 * numbers per grid cell. Returns whether the table is worth showing: jobs were counted, and the
 * grid either compares several engines or is at least one third full. */
bool show_faults(const struct run_set *results, bool for_people, struct text_table *table);

#endif
