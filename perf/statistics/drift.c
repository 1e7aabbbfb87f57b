/* drift.c: linear regression of rate on time. */
#include "drift.h"

#include <math.h>

#include "monitor/base/clock.h"

void drift_add(struct drift *drift, int64_t now_ns, uint64_t done)
{
	if (!drift->begun) {
		drift->begun = true;
		drift->began_ns = now_ns;
	} else if (now_ns > drift->last_ns) {
		double length_s = (double)(now_ns - drift->last_ns) / (double)DMONITOR_NS_PER_S;
		double rate = (double)(done - drift->last_done) / length_s;
		double s =
		    (double)(now_ns - drift->began_ns) / (double)DMONITOR_NS_PER_S - length_s / 2;
		drift->intervals++;
		drift->sum_s += s;
		drift->sum_rate += rate;
		drift->sum_s_s += s * s;
		drift->sum_s_rate += s * rate;
		drift->sum_rate_rate += rate * rate;
	}
	drift->last_ns = now_ns;
	drift->last_done = done;
}

bool drift_line(const struct drift *drift, struct drift_line *line)
{
	double n = drift->intervals;
	if (n < DRIFT_INTERVALS_MIN || !(drift->sum_rate > 0))
		return false;
	double spread_s = drift->sum_s_s - drift->sum_s * drift->sum_s / n;
	double spread_rate = drift->sum_rate_rate - drift->sum_rate * drift->sum_rate / n;
	double together = drift->sum_s_rate - drift->sum_s * drift->sum_rate / n;
	if (!(spread_s > 0))
		return false;
	double slope = together / spread_s;
	/* What the line does not explain; rounding may leave a little less than nothing. */
	double rest = fmax(spread_rate - slope * together, 0);
	double error = sqrt(rest / (n - 2) / spread_s);
	double mean = drift->sum_rate / n;
	double length_s = (double)(drift->last_ns - drift->began_ns) / (double)DMONITOR_NS_PER_S;
	line->slope_per_s = slope / mean;
	line->change = line->slope_per_s * length_s;
	line->t = error > 0 ? slope / error : slope == 0 ? 0 : copysign(HUGE_VAL, slope);
	return true;
}
