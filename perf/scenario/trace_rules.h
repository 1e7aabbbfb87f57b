/* trace_rules.h: the keys of a run that follow from its trace, and what a trace rules out. Pure. */
#ifndef PERF_TRACE_RULES_H
#define PERF_TRACE_RULES_H

#include "keys.h"

/* Replace `drain = auto` and `max_lag = auto`, and with a trace also `duration = 0`. */
void trace_rules_settle(struct factors *factors);

/* After trace_rules_settle(): NULL, or the key that prevents the replay, with a message. */
const char *trace_rules_check(const struct factors *factors, char wrong[KEYS_SENTENCE_BYTES]);

/* The work that each consumer gets from a trace's window, on average. */
double trace_rules_work_ns(const struct factors *factors);

#endif
