/* route_result.c: see route_result.h. The thresholds are explained in docs/measuring.md. */
#include "route_result.h"

#include <math.h>
#include "perf/base/units.h"

#define ALLOWANCE_NS  300e3 /* for the proxy's own hops */
#define IDLE_ERROR    0.02
#define LOADED_ERROR  0.1
#define PROXY_CPU_MAX 0.8

void route_result_init(struct route_result *result)
{
	*result = (struct route_result){ .proxy_rtt_ns = -1,
		                         .rtt_measured_ns = -1,
		                         .proxy_lag_ns = -1,
		                         .proxy_cpu_ratio = NAN };
}

void route_result_judge(const struct route_result *result, const struct factors *factors,
                        struct quality *quality)
{
	const double rtt_ns = (double)factors->rtt_ns;
	const double added_ns = 2 * (double)result->proxy_lag_ns;
	char measured[UNITS_TEXT_BYTES], wanted[UNITS_TEXT_BYTES], added[UNITS_TEXT_BYTES];
	if (result->proxy_rtt_ns < 0)
		return;
	units_print_time((double)result->proxy_rtt_ns, measured);
	units_print_set_time(rtt_ns, wanted);
	units_print_time(added_ns, added);
	if (fabs((double)result->proxy_rtt_ns - rtt_ns) >
	    ALLOWANCE_NS + IDLE_ERROR * rtt_ns + (double)factors->jitter_ns)
		quality_suspect(quality, "rtt: measured %s instead of %s", measured, wanted);
	if (result->proxy_cpu_ratio > PROXY_CPU_MAX)
		quality_suspect(quality, "proxy: the proxy used %.0f %% of one CPU",
		                100 * result->proxy_cpu_ratio);
	else if (added_ns > ALLOWANCE_NS + LOADED_ERROR * rtt_ns)
		quality_suspect(quality, "proxy: late forwarding added %s per round trip", added);
}
