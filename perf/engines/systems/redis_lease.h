/* redis_lease.h: identifies the owner of an expiring Redis lock, and renews the lock. */
#ifndef PERF_ENGINES_REDIS_LEASE_H
#define PERF_ENGINES_REDIS_LEASE_H

#include <pthread.h>
#include <stdint.h>

#include "perf/engines/engine.h"
#include "redis_place.h"

enum { REDIS_LEASE_RENEWALS = 3 }; /* per lease duration */

/* A worker's state for renewing its current lock. Initialise it with zeros. */
struct redis_lease {
	struct engine_setup setup; /* only endpoint and factors are set */
	int64_t duration_ms;
	uint64_t random[2]; /* distinguishes this worker's locks from all others */
	uint64_t locks;     /* the number of lock values generated */
	struct pulse *pulse;
	redisContext *link; /* the renewal thread's connection; NULL until it is needed */
	pthread_mutex_t mutex;
	char value[64];                   /* the value stored in the current lock */
	char key[REDIS_PLACE_NAME_BYTES]; /* the lock that is being renewed, or "" */
};

/* Start the renewal thread. Errors: ENOMEM, those of getrandom(2) and pulse_start(). */
int redis_lease_open(const struct engine_setup *setup, struct redis_lease *lease);

/* Generate a globally unique value for the next lock. It is valid until the next call. */
const char *redis_lease_next(struct redis_lease *lease);

/* Start renewing the lock at ${key}, or stop if ${key} is NULL. A failed renewal is not reported:
 * the owner learns of the loss when it unlocks. */
void redis_lease_renew(struct redis_lease *lease, const char *key);

/* Does nothing if ${lease} is not open. */
void redis_lease_close(struct redis_lease *lease);

#endif
