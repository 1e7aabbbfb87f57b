/* obstacle.c: see obstacle.h. Only what is certain counts; an estimate of speed does not. */
#include "obstacle.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/distribution.h"
#include "perf/base/cpus.h"
#include "monitor/base/sentence.h"
#include "perf/engines/engine.h"
#include "perf/base/units.h"
#include "perf/scenario/network.h"
#include "perf/scenario/server_key.h"
#include "perf/scenario/simulated.h"
#include "perf/scenario/traits.h"
#include "perf/scenario/workload.h"

static bool has_cpus(const char *text)
{
	cpu_set_t before;
	if (strcmp(text, KEYS_ANY_CPU) == 0)
		return true;
	if (cpus_stay_on(text, &before) != 0)
		return false;
	cpus_go_back(&before);
	return true;
}

/* The key that makes the run fail before it starts, or NULL. */
static const char *find_failure(const struct factors *factors, char why[KEYS_SENTENCE_BYTES])
{
	const struct engine *engine = engine_of(factors->engine);
	const uint64_t traits = traits_of(factors);
	const bool joined = factors->workers == WORKERS_JOINED;
	const char *unusable = server_key_obstacle(factors);
	if (unusable != NULL) {
		sentence(why, KEYS_SENTENCE_BYTES, "server = %s: %s", factors->server, unusable);
		return "server";
	}
	if (joined && (traits & TRAIT(KILLS))) {
		sentence(why, KEYS_SENTENCE_BYTES,
		         "workload = %s cannot use remote workers; set workers = forked",
		         workload_names[factors->workload]);
		return "workers";
	}
	if (engine->capacity_max > 0 && factors->capacity > engine->capacity_max) {
		sentence(why, KEYS_SENTENCE_BYTES,
		         "%s supports a capacity of at most %" PRId64 "; reduce capacity",
		         engine->name, engine->capacity_max);
		return "capacity";
	}
	if (!has_cpus(factors->server_cpu)) {
		sentence(why, KEYS_SENTENCE_BYTES,
		         "this machine has no CPU %s for the server; change server_cpu",
		         factors->server_cpu);
		return "server_cpu";
	}
	if (!joined && (traits & TRAIT(LOAD)) && !has_cpus(factors->worker_cpus)) {
		sentence(why, KEYS_SENTENCE_BYTES,
		         "cannot set the CPU affinity to %s: this machine has no such CPU; change "
		         "worker_cpus",
		         factors->worker_cpus);
		return "worker_cpus";
	}
	return NULL;
}

/* A lower bound on the sum of ${count} work times. The sum of 100 or more exponential times is
 * below half of its mean with a probability under 1e-8. */
static double least_work_ns(const char *work_time, int64_t count)
{
	struct distribution work;
	char error[KEYS_SENTENCE_BYTES];
	if (distribution_parse(work_time, &work, error, sizeof(error)) != 0)
		return 0;
	if (work.kind == DISTRIBUTION_LOGNORMAL) /* its mean may rest on rare values */
		return 0;
	double each_ns = work.kind == DISTRIBUTION_EXPONENTIAL ? 0 : (double)work.low_ns;
	const double half_mean_ns = (double)distribution_mean_ns(&work) / 2;
	if (count >= 100 && half_mean_ns > each_ns)
		each_ns = half_mean_ns;
	return each_ns * (double)count;
}

static bool exceeds_timeout(const struct factors *factors, char why[KEYS_SENTENCE_BYTES])
{
	if (workload_run_kind(factors) != RUN_OF_ITEMS)
		return false;
	const int64_t puts = factors->items + factors->warmup;
	const double put_ns = least_work_ns(factors->produce_time, puts);
	const double get_ns =
	    least_work_ns(factors->consume_time, puts * factors->producers / factors->consumers);
	const double trips_ns = network_least_ns(factors);
	const double work_ns = fmax(fmax(put_ns, get_ns), trips_ns);
	if (work_ns <=
	    (double)(factors->timeout_ns + network_trips_ns(factors, NETWORK_SETUP_TRIPS)))
		return false;
	char timeout[UNITS_TEXT_BYTES], work[UNITS_TEXT_BYTES];
	units_print_set_time((double)factors->timeout_ns, timeout);
	units_print_time(work_ns, work);
	sentence(why, KEYS_SENTENCE_BYTES,
	         "the run will exceed its timeout of %s, because %s alone takes at least %s; "
	         "raise the scenario's timeout key or reduce items",
	         timeout,
	         trips_ns >= work_ns ? "rtt"
	         : put_ns > get_ns   ? "produce_time"
	                             : "consume_time",
	         work);
	return true;
}

enum obstacle_kind obstacle_find(const struct factors *factors, struct obstacle *obstacle)
{
	obstacle->key = simulated_obstacle(factors, obstacle->why);
	if (obstacle->key != NULL)
		return OBSTACLE_UNSUPPORTED;
	obstacle->key = "engine";
	if (workload_lacks(factors, obstacle->why))
		return engine_of(factors->engine)->absent != NULL ? OBSTACLE_ABSENT
		                                                  : OBSTACLE_UNSUPPORTED;
	obstacle->key = network_obstacle(factors, obstacle->why);
	if (obstacle->key != NULL)
		return OBSTACLE_UNSUPPORTED;
	obstacle->key = find_failure(factors, obstacle->why);
	if (obstacle->key != NULL)
		return OBSTACLE_FAILS;
	obstacle->key = "timeout";
	return exceeds_timeout(factors, obstacle->why) ? OBSTACLE_TIMEOUT : OBSTACLE_NONE;
}
