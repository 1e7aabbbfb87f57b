/*
 * drift.h: whether something went on at the same pace from beginning to end: a straight line
 * through the rates of its intervals, by least squares. Holds sums only, so it may be as long as it
 * likes. Pure.
 */
#ifndef PERF_DRIFT_H
#define PERF_DRIFT_H

#include <stdbool.h>
#include <stdint.h>

/* Fewer intervals than this tell no slope from chance. */
enum { DRIFT_INTERVALS_MIN = 10 };

struct drift {
	bool begun;
	int64_t began_ns;
	int64_t last_ns;
	uint64_t last_done;
	double intervals;
	double sum_s; /* middles of the intervals, since it began */
	double sum_rate;
	double sum_s_s;
	double sum_s_rate;
	double sum_rate_rate;
};

/* By now so much has been done in all. The first call begins; *${drift} was zero. */
void drift_add(struct drift *drift, int64_t now_ns, uint64_t done);

struct drift_line {
	double slope_per_s; /* change of the rate in a second, relative to the mean rate */
	double change;      /* the same from beginning to end */
	double t;           /* the slope in units of its standard error */
};

/* False where there are too few intervals, or nothing was done. */
bool drift_line(const struct drift *drift, struct drift_line *line);

#endif
