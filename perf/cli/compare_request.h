/* compare_request.h: what the command line of `performance_test compare` asks for. */
#ifndef PERF_COMPARE_REQUEST_H
#define PERF_COMPARE_REQUEST_H

#include "perf/show/compare.h"

/* Read all of it. Returns -1 to go on, else the exit code, with a sentence on stderr. */
int compare_request_read(int argc, char **argv, struct compare_request *request);

#endif
