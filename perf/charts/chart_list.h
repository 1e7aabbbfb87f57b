/* chart_list.h: the comma-separated lists of chart names and formats. Pure. */
#ifndef PERF_CHART_LIST_H
#define PERF_CHART_LIST_H

#include <stdbool.h>
#include <stddef.h>

/* Whether ${name} is one of ${list}, or the list is NULL. */
bool chart_list_has(const char *name, const char *list);

/* Check that each entry of ${list} is one of ${names}, which NULL ends. Returns 0, or EINVAL with a
 * message that calls the entry a ${what}. */
int chart_list_check(const char *list, const char *what, const char *const *names, char *error,
                     size_t room);

#endif
