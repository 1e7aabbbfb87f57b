/* trace_rules.h: the duration, drain time and load that follow from the trace of a run. Pure. */
#ifndef PERF_TRACE_RULES_H
#define PERF_TRACE_RULES_H

#include "keys.h"

/* Replace `drain = auto` and `max_lag = auto`, and with a trace also `duration = 0`. */
void trace_rules_settle(struct factors *factors);

/* Restore the automatic duration and drain, so that a point_id does not depend on their values. */
void trace_rules_unsettle(struct factors *factors);

/* The work that the average consumer gets from the rows between these times; 0 without a trace. */
double trace_rules_work_ns(const struct factors *factors, int64_t from_ns, int64_t until_ns);

/* Whether the trace brings more work than the consumers can do in the measured window. A burst at
 * the end does not count, nor does a window that is shorter than ten jobs. */
bool trace_rules_overloads(const struct factors *factors);

#endif
