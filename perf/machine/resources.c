/* resources.c: two readings and their difference. */
#include "resources.h"

#include <math.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "machine.h"
#include "neighbours.h"
#include "timer.h"

static bool add_ours(const struct resources_watch *watch, struct process_usage *usage)
{
	bool good = watch->workers != NULL;
	if (watch->server > 0)
		good &= process_usage_add(watch->server, usage);
	for (size_t i = 0; i < watch->worker_count && good; i++)
		good = process_usage_add(workers_pid(watch->workers, i), usage);
	return good;
}

void resources_init(struct resources *resources)
{
	*resources = (struct resources){ .host_steal_ratio = NAN,
		                         .others_cpu_ratio = NAN,
		                         .cpu_wait_ratio = NAN,
		                         .harness_cpu_ratio = NAN,
		                         .load_avg_1m = NAN,
		                         .window_slope_per_s = NAN,
		                         .drift_change = NAN,
		                         .drift_t = NAN,
		                         .harness_cpu_ns = -1,
		                         .throttled_ns = -1,
		                         .involuntary_switches = -1,
		                         .server_max_rss_kib = -1,
		                         .timer_pair_p50_ns = -1 };
}

void resources_begin(struct resources_watch *watch, pid_t server, const struct workers *workers,
                     size_t worker_count, struct resources *resources)
{
	struct timer_cost timer;
	timer_cost_measure(&timer);
	resources->load_avg_1m = machine_load_average("");
	resources->timer_pair_p50_ns = timer.pair_p50_ns;
	*watch = (struct resources_watch){ .server = server,
		                           .workers = workers,
		                           .worker_count = worker_count };
	cgroup_look("", &watch->cgroup);
	watch->throttled_ns = cgroup_throttled_ns("", &watch->cgroup);
	watch->ours_known = add_ours(watch, &watch->ours);
	neighbours_note();
	watch->harness_cpu_ns = dmonitor_clock_cpu_ns(getpid());
	watch->began_ns = dmonitor_clock_now_ns();
}

void resources_look(struct resources_watch *watch, uint64_t done)
{
	int64_t now_ns = dmonitor_clock_now_ns();
	if (watch->workers != NULL && (watch->drift_end_ns == 0 || now_ns <= watch->drift_end_ns))
		drift_add(&watch->drift, now_ns, done);
}

/* What server and workers had, and waited for. */
static void tell_ours(const struct resources_watch *watch, const struct process_usage *ours,
                      struct resources *resources)
{
	double ran = (double)(ours->ran_ns - watch->ours.ran_ns);
	double waited = (double)(ours->waited_ns - watch->ours.waited_ns);
	resources->involuntary_switches =
	    ours->involuntary_switches - watch->ours.involuntary_switches;
	if (ran + waited > 0)
		resources->cpu_wait_ratio = waited / (ran + waited);
}

void resources_end(const struct resources_watch *watch, struct resources *resources)
{
	if (watch->began_ns == 0)
		return;
	struct process_usage ours = { .ran_ns = 0 };
	int64_t length_ns = dmonitor_clock_now_ns() - watch->began_ns;
	resources->harness_cpu_ns = dmonitor_clock_cpu_ns(getpid()) - watch->harness_cpu_ns;
	if (length_ns > 0)
		resources->harness_cpu_ratio =
		    (double)resources->harness_cpu_ns / (double)length_ns;
	int64_t throttled_ns = cgroup_throttled_ns("", &watch->cgroup);
	if (throttled_ns >= 0 && watch->throttled_ns >= 0)
		resources->throttled_ns = throttled_ns - watch->throttled_ns;
	struct neighbours neighbours;
	neighbours_look(&neighbours);
	resources->host_steal_ratio = neighbours.steal_ratio;
	resources->others_cpu_ratio = neighbours.others_ratio;
	if (watch->ours_known && add_ours(watch, &ours))
		tell_ours(watch, &ours, resources);
	struct drift_line line;
	if (drift_line(&watch->drift, &line)) {
		resources->window_slope_per_s = line.slope_per_s;
		resources->drift_change = line.change;
		resources->drift_t = line.t;
	}
	if (watch->server > 0)
		resources->server_max_rss_kib = process_usage_max_rss_kib(watch->server);
}
