/* trace_rules.h: the duration, drain time and load that follow from the trace of a run. Pure. */
#ifndef PERF_TRACE_RULES_H
#define PERF_TRACE_RULES_H

#include "keys.h"

/* Compute the times for `drain = auto`, `max_lag = auto` and, with a trace, `duration = 0`. */
void trace_rules_settle(struct factors *factors);

/* Reset a computed duration and drain to 0 and `auto`, so that they do not affect the point_id. */
void trace_rules_unsettle(struct factors *factors);

/* Whether the trace brings more work than the consumers can do in the run's duration. The first 90
 * % must be overloaded too, to rule out a final burst. False if the duration is less than ten times
 * a job's mean work time. */
bool trace_rules_overloads(const struct factors *factors);

#endif
