/*
 * quota.h: decides to which workers Jain's fairness index applies. The index compares operation
 * counts, so it is meaningless if the scenario gives each worker a fixed count (a quota). Pure.
 */
#ifndef PERF_QUOTA_H
#define PERF_QUOTA_H

#include "perf/scenario/workload.h"
#include "csv_read.h"

#define QUOTA_COLUMN "jain_index"
#define QUOTA_REASON "the scenario fixes each worker's share of the operations"

/* Return the roles whose workers compete for operations, as a mask of 1 << role. Workers with an
 * arrival schedule compete only if the run was ${overloaded} (left arrivals uncompleted). */
unsigned quota_free_roles(const struct factors *factors, bool overloaded);

/* Like quota_free_roles(), for a stored run. Returns all roles if columns are missing. */
unsigned quota_free_roles_of_row(const struct csv_table *results, size_t row);

/* Clear the fairness indices that earlier versions stored for runs in which no workers compete. */
void quota_clear_stored(struct csv_table *results);

#endif
