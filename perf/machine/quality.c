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

void quality_judge(const struct quality_facts *facts, struct quality *quality)
{
	if (facts->build_warning != NULL)
		quality_suspect(quality, "build: %s", facts->build_warning);
	else if (facts->sanitized)
		quality_suspect(quality, "build: the server was built with a sanitizer");
	judge_machine(facts, quality);
	judge_load(facts, quality);
}
