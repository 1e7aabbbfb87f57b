/* suite_file.h: a scenario file read on this machine, for results of these columns. */
#ifndef PERF_SUITE_FILE_H
#define PERF_SUITE_FILE_H

#include "perf/scenario/syntax/suite.h"

/* As suite_parse_from() for a text that includes nothing, with ${NAME} from ${environment}. */
int suite_parse(const char *file, const char *text, size_t length, expand_environment *environment,
                struct suite **suite, char error[SUITE_ERROR_BYTES]);

/* The same for the file ${file}; other errno values where it cannot be read. */
int suite_read(const char *file, struct suite **suite, char error[SUITE_ERROR_BYTES]);

/* The factors of the first point of the built-in scenario ${text}. Errors: as suite_parse(). */
int suite_factors(const char *text, struct factors *factors, char error[SUITE_ERROR_BYTES]);

/* Read the resolved.ini of the run directory ${folder}, and its traces. */
int suite_read_resolved(const char *folder, struct suite **suite, char error[SUITE_ERROR_BYTES]);

#endif
