/* spreadsheet.h: recognises long numbers that a spreadsheet has rounded. It keeps 15 digits, and
 * may save only those that it shows, as in 1.23457E+18. Pure. */
#ifndef PERF_SPREADSHEET_H
#define PERF_SPREADSHEET_H

#include "csv_read.h"

/* Whether the cells ${a} and ${b} are equal, or one can be the other with fewer digits. */
bool spreadsheet_agree(const char *a, const char *b);

/* Check that the seeds in ${runs} still identify the simulated runs, if it has that column. Errors:
 * EINVAL, with a message in ${error}. */
int spreadsheet_check_seeds(const struct csv_table *runs, char *error, size_t room);

#endif
