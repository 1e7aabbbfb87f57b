/* suite_trace.h: the trace files of a suite: reading them, and storing them with its results. */
#ifndef PERF_SUITE_TRACE_H
#define PERF_SUITE_TRACE_H

#include "suite.h"

/**
 * suite_trace_load(suite, error):
 * Read the trace of each selected scenario, and give the keys that the scenario does not set the
 * defaults of a trace. Afterwards the trace keys describe the stored copy, "trace-DIGEST/NAME", so
 * that resolved.ini repeats the suite without the user's file.
 *
 * Errors   EINVAL, ENOMEM, or why a file cannot be read; with a message in ${error}
 */
int suite_trace_load(struct suite *suite, char error[SUITE_ERROR_BYTES]);

/* Write the stored copy of the trace of ${scenario}, if it has one, below ${folder}. An existing
 * copy is kept. Returns 0, or an errno value with a message in ${error}. */
int suite_trace_save(const struct scenario *scenario, const char *folder,
                     char error[SUITE_ERROR_BYTES]);

#endif
