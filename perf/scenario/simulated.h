/* simulated.h: which runs can be simulated (clock = virtual), and what the simulation needs. */
#ifndef PERF_SIMULATED_H
#define PERF_SIMULATED_H

#include "perf/base/factors.h"

/* The limit on the workers of each role, and on the monitors. */
enum { SIMULATED_MAX = 1000000 };

/* The key whose value is too large for real processes, or NULL. */
const char *simulated_only(const struct factors *factors);

/* The key whose value the run's clock does not support, with the reason in ${why}; or NULL. */
const char *simulated_obstacle(const struct factors *factors, char why[KEYS_SENTENCE_BYTES]);

/* The approximate simulated time of one uncontended request and its reply. */
double simulated_request_ns(const struct factors *factors);

/* What a simulated run adds to its timeouts; 0 for a real run. A phase ends only when every queued
 * worker has had its turn, which takes long if thousands share a monitor. */
int64_t simulated_slack_ns(const struct factors *factors);

/* The lease that a run uses. Simulating days of the default lease's heartbeats takes minutes. */
int64_t simulated_lease_ns(const struct factors *factors);

/* Rough estimates of the simulator's real time, of the part of it that heartbeats and polls take,
 * and of its memory. They affect no result. */
double simulated_real_ns(const struct factors *factors);
double simulated_idle_ns(const struct factors *factors);
double simulated_memory_bytes(const struct factors *factors);

#endif
