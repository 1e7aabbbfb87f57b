/* quality.c: reasons, and the rules that find them. */
#include "quality.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void quality_suspect(struct quality *quality, const char *format, ...)
{
	char reason[QUALITY_REASONS_BYTES];
	size_t used = strlen(quality->reasons);
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(reason, sizeof(reason), format, arguments);
	va_end(arguments);
	for (char *at = reason; (at = strchr(at, ';')) != NULL;)
		*at = ',';
	/* half a reason would be a riddle */
	if (used + strlen("; ") + strlen(reason) < sizeof(quality->reasons))
		snprintf(quality->reasons + used, sizeof(quality->reasons) - used, "%s%s",
		         used > 0 ? "; " : "", reason);
}

bool quality_is_suspect(const struct quality *quality)
{
	return quality->reasons[0] != '\0';
}

void quality_facts_init(struct quality_facts *facts)
{
	*facts = (struct quality_facts){ .host_steal_ratio = NAN,
		                         .others_cpu_ratio = NAN,
		                         .harness_cpu_ratio = NAN,
		                         .rate_achieved_ratio = NAN,
		                         .littles_law_ratio = NAN,
		                         .drift_change = NAN,
		                         .drift_t = NAN,
		                         .online_cpus = NAN,
		                         .cpus = NAN,
		                         .workers = -1,
		                         .throttled_ns = -1,
		                         .timer_pair_p50_ns = -1 };
}

/* Was the machine quiet, and was it ours? Comparisons with NAN are false. */
static void judge_machine(const struct quality_facts *facts, struct quality *quality)
{
	if (facts->host_steal_ratio > QUALITY_STEAL_MAX)
		quality_suspect(quality, "steal: the hypervisor took %.1f %% of the CPU time",
		                100 * facts->host_steal_ratio);
	if (facts->others_cpu_ratio * facts->online_cpus > QUALITY_OTHERS_CPUS_MAX)
		quality_suspect(quality, "load: other programs used %.0f %% of the CPU time",
		                100 * facts->others_cpu_ratio);
	if (facts->throttled_ns > QUALITY_THROTTLED_MAX_NS)
		quality_suspect(quality,
		                "quota: the cgroup CPU quota throttled processes for %.3g ms",
		                (double)facts->throttled_ns / 1e6);
	if (facts->timer_pair_p50_ns > QUALITY_TIMER_MAX_NS)
		quality_suspect(quality, "clock: two consecutive clock reads take %lld ns",
		                (long long)facts->timer_pair_p50_ns);
}

/* Was the load the one that was wanted? */
static void judge_load(const struct quality_facts *facts, struct quality *quality)
{
	if ((double)facts->workers > QUALITY_WORKERS_PER_CPU_MAX * facts->cpus)
		quality_suspect(quality, "oversubscription: %lld workers on %.3g CPUs",
		                (long long)facts->workers, facts->cpus);
	if (facts->rate_achieved_ratio < QUALITY_RATE_MIN)
		quality_suspect(quality, "rate: only %.3g %% of the target rate was achieved",
		                100 * facts->rate_achieved_ratio);
	if (fabs(facts->littles_law_ratio - 1) > QUALITY_LITTLE_MAX)
		quality_suspect(quality,
		                "generator: operations, hold time and think time account for %.3g "
		                "%% of the workers' time",
		                100 * facts->littles_law_ratio);
	if (facts->harness_cpu_ratio > QUALITY_HARNESS_MAX)
		quality_suspect(quality, "harness: the harness process used %.0f %% of one CPU",
		                100 * facts->harness_cpu_ratio);
	if (fabs(facts->drift_change) > QUALITY_DRIFT_MAX &&
	    fabs(facts->drift_t) > QUALITY_DRIFT_T_MIN)
		quality_suspect(quality,
		                "drift: throughput changed by %+.0f %% during the measurement",
		                100 * facts->drift_change);
}

/* Random arrivals move the backlog by about the square root of their number. They also move it in
 * both directions, as does a burst that drains. */
static bool backlog_grows(const struct quality_items *items)
{
	const double growth = items->last - items->first;
	const double in_one_half = fmin(items->middle - items->first, items->last - items->middle);
	const double share =
	    in_one_half > growth / 4 ? QUALITY_STEADY_GROWTH_MAX : QUALITY_GROWTH_MAX;
	return growth > QUALITY_GROWTH_ITEMS_MAX && growth > sqrt(items->arrived) &&
	       growth > 2 * items->fall && growth > share * items->arrived;
}

/* Was the buffer in a steady state? Only the first reason that applies is given. */
static void judge_items(const struct quality_items *items, struct quality *quality)
{
	/* In an open loop, a surplus of puts is the offered load and not a distortion. */
	const double imbalance =
	    items->open ? items->gets - items->puts : fabs(items->puts - items->gets);
	const double passage_s =
	    items->delivered > 0 ? items->backlog_mean * items->window_s / items->delivered : 0;
	if (backlog_grows(items))
		quality_suspect(quality,
		                "backlog: grew from %.0f to %.0f items, because %.0f items/s "
		                "arrived and %.0f items/s were delivered (%s)",
		                items->first, items->last, items->arrived / items->window_s,
		                items->delivered / items->window_s,
		                items->open
		                    ? "add consumers or lower the rate"
		                    : "the buffer was still filling, which inflates "
		                      "ops_per_second: raise warmup_time or lower capacity");
	else if (imbalance > 2 && imbalance > QUALITY_IMBALANCE_MAX * items->operations)
		quality_suspect(quality,
		                "backlog: ops_per_second counts %.0f puts but %.0f gets, so it is "
		                "not a sustained rate (raise warmup_time or duration)",
		                items->puts, items->gets);
	else if (!items->open && passage_s > items->warmup_s &&
	         items->latency_mean_s < QUALITY_ITEM_AGE_MIN * passage_s)
		quality_suspect(quality,
		                "item latency: understated, because an item needs %.3g s to pass "
		                "through the buffer (raise warmup_time above that)",
		                passage_s);
	else if (!items->open && passage_s > QUALITY_LITTLE_ERROR_MAX * items->window_s &&
	         fabs(items->latency_mean_s - passage_s) > QUALITY_LITTLE_ERROR_MAX * passage_s)
		quality_suspect(
		    quality,
		    "item latency: the run is too short for a steady state, because an item "
		    "needs %.3g s to pass through the buffer (raise duration to 20 times that)",
		    passage_s);
}

void quality_judge(const struct quality_facts *facts, struct quality *quality)
{
	if (facts->build_warning != NULL)
		quality_suspect(quality, "build: %s", facts->build_warning);
	else if (facts->sanitized)
		quality_suspect(quality, "build: the server was built with a sanitizer");
	judge_machine(facts, quality);
	judge_items(&facts->items, quality);
	judge_load(facts, quality);
}
