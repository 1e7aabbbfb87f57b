/* redis_lease.h: who has a lock that expires, and what keeps it from that while its owner works. */
#ifndef PERF_ENGINES_REDIS_LEASE_H
#define PERF_ENGINES_REDIS_LEASE_H

#include <pthread.h>
#include <stdint.h>

#include "perf/engines/engine.h"
#include "redis_place.h"

enum { REDIS_LEASE_RENEWALS = 3 }; /* per lease duration */

/* Starts as all zero. */
struct redis_lease {
	struct engine_setup setup; /* without room for a message */
	int64_t duration_ms;
	uint64_t random[2]; /* tells this worker's locks from all others' */
	uint64_t locks;     /* so far */
	struct pulse *pulse;
	redisContext *link; /* the pulse's; NULL: no lock has been held for so long */
	pthread_mutex_t mutex;
	char value[64];                   /* of the present lock */
	char key[REDIS_PLACE_NAME_BYTES]; /* of the lock that is renewed; "": none */
};

/* Errors: ENOMEM, those of getrandom(2) and pulse_start(). */
int redis_lease_open(const struct engine_setup *setup, struct redis_lease *lease);

/* What the next lock that this worker takes is to hold: no other has it, at any time. Valid until
 * the next call. */
const char *redis_lease_next(struct redis_lease *lease);

/* Renew the lock at ${key} three times in each duration from now on, or none where it is NULL.
 * Nobody learns what becomes of that: who has lost the lock is told when it leaves. */
void redis_lease_renew(struct redis_lease *lease, const char *key);

/* Does nothing if ${lease} is not open. */
void redis_lease_close(struct redis_lease *lease);

#endif
