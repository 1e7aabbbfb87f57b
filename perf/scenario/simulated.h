/* simulated.h: time limits and resource estimates for simulated runs (clock = virtual). */
#ifndef PERF_SIMULATED_H
#define PERF_SIMULATED_H

#include "perf/base/factors.h"

/* The limit on the workers of each role, and on the monitors. */
enum { SIMULATED_MAX = 1000000 };

/* The approximate simulated time of one uncontended request and its reply. */
double simulated_request_ns(const struct factors *factors);

/* The time that a simulated run adds to its timeouts; 0 for a real run. A phase ends only when
 * every queued worker has had its turn, which takes long if thousands share a monitor. */
int64_t simulated_slack_ns(const struct factors *factors);

/* A run that simulates a trace or more than a day replaces the default lease with a longer one,
 * because simulating days of heartbeats takes minutes. */
bool simulated_is_long(const struct factors *factors);
int64_t simulated_lease_ns(const struct factors *factors);

/* Rough estimates of the simulator's real time, of the part of it that heartbeats and polls take,
 * and of its memory. They affect no result. */
double simulated_real_ns(const struct factors *factors);
double simulated_idle_ns(const struct factors *factors);
double simulated_memory_bytes(const struct factors *factors);

#endif
