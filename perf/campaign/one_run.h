/* one_run.h: one run, of whatever kind, from the start of its server to the end. */
#ifndef PERF_ONE_RUN_H
#define PERF_ONE_RUN_H

#include "perf/run/run.h"

/**
 * run_once(request, result):
 * Do one run and fill in *${result}, whatever comes. When it returns no process that it started is
 * left, and it must be called before this process has any ZeroMQ context. *${result} is to be given
 * to run_result_fini().
 *
 * Blocks   at most the factors' timeout, or their duration and what healing takes, and some seconds
 *          for the server to stop.
 */
void run_once(const struct run_request *request, struct run_result *result);

#endif
