/* columns_macros.h: initialisers that bind each column in columns_table.c to its data. */
#ifndef PERF_COLUMNS_MACROS_H
#define PERF_COLUMNS_MACROS_H

#include "cells.h"

#define TORTURE(field)          .print = cells_result, .offset = offsetof(struct run_result, torture.field)
#define RESULT(field)           .print = cells_result, .offset = offsetof(struct run_result, field)
#define RATIO(field)            .print = cells_ratio, .offset = offsetof(struct run_result, field)
#define KEY(name)               .print = cells_key, .key = name
#define KEY_IF(name, condition) KEY(name), .when = condition
#define PUT(share)              .print = cells_latency, .quantile = share, .operation = OPERATION_PUT
#define GET(share)              .print = cells_latency, .quantile = share, .operation = OPERATION_GET
#define LATENCY(text, share, which, by, what)                                                      \
	{                                                                                          \
		text, COLUMN_INTEGER, "ns", what, .print = cells_latency, .quantile = share,       \
		                                  .operation = which, .clock = by                  \
	}
#define LATENCIES(text, which, by, what, definition)                                               \
	LATENCY(text "_mean_ns", CELLS_LATENCY_MEAN, which, by, "mean " what ": " definition),     \
	    LATENCY(text "_p50_ns", 0.5, which, by, "median " what),                               \
	    LATENCY(text "_p90_ns", 0.9, which, by, "90th percentile of " what),                   \
	    LATENCY(text "_p99_ns", 0.99, which, by, "99th percentile of " what),                  \
	    LATENCY(text "_p99_9_ns", 0.999, which, by, "99.9th percentile of " what),             \
	    LATENCY(text "_max_ns", CELLS_LATENCY_MAX, which, by, "maximum " what)
#define RESPONSE_TIME "the time from the scheduled start to completion, in open-loop mode"
#define FAULTS(kind)                                                                               \
	.print = cells_torture,                                                                    \
	.offset = offsetof(struct run_result, torture.by_kind) + (kind) * sizeof(int64_t)

/* The columns of schema 8, with which columns_all() begins. */
const struct column *columns_released(size_t *count);

#endif
