/* chart_chosen.h: the chart metric-NAME, which draws any metric against the swept key. */
#ifndef PERF_CHART_CHOSEN_H
#define PERF_CHART_CHOSEN_H

#include "chart_against.h"

/* Its page must have a `metric`. */
extern const struct chart_kind chart_chosen;

/* Look up the argument of --y: a metric, or a numeric column of the main CSV file. Returns 0, or
 * EINVAL with a message in ${error}. */
int chart_chosen_find(const char *name, struct metric *metric, char *error, size_t room);

/* The metric that answers the suite's question, if no other chart draws it against the swept key;
 * otherwise NULL. */
const struct metric *chart_chosen_default(const struct run_set *results, enum factor axis);

#endif
