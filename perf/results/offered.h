/* offered.h: the load that an open-loop run was to offer, for the result files. */
#ifndef PERF_OFFERED_H
#define PERF_OFFERED_H

#include "perf/scenario/profile.h"
#include "columns.h"

column_print offered_mean_cell;
column_print offered_peak_cell;
column_print offered_trace_cell;
column_print offered_trace_digest_cell;
column_print offered_sizes_cut_cell;

/* The mean rate that ${profile}, the result of profile_of(${factors}), offers of the operation of
 * ${interval} during it; NAN in closed-loop mode. */
double offered_per_s(const struct factors *factors, const struct profile *profile,
                     const struct window_interval *interval);

#endif
