/* redis_place.h: the keys of a buffer or a lock in a Redis server. */
#ifndef PERF_ENGINES_REDIS_PLACE_H
#define PERF_ENGINES_REDIS_PLACE_H

#include <stdint.h>

#include "perf/engines/engine.h"
#include "redis_link.h"

enum { REDIS_PLACE_NAME_BYTES = KEYS_TEXT_BYTES + 32 };

/* The names of its keys, which all begin with its own. */
struct redis_place {
	char index[REDIS_PLACE_NAME_BYTES]; /* a hash whose fields name all further keys */
	char slots[REDIS_PLACE_NAME_BYTES];
	char items[REDIS_PLACE_NAME_BYTES];
	/* of a lock that expires: */
	char lock[REDIS_PLACE_NAME_BYTES];
	char owners[REDIS_PLACE_NAME_BYTES];  /* how many there have been */
	char waiting[REDIS_PLACE_NAME_BYTES]; /* how many are, on each condition; or waiting puts */
};

/* Name the keys of the setup's ${number}th place. */
void redis_place_name(struct redis_place *place, const struct engine_setup *setup, size_t number);

/* Create the list of free slots if the place is new. With ${recount}, correct its length. */
int redis_place_create(redisContext *link, const struct redis_place *place, int64_t slots,
                       bool recount);

/* ENOTSUP, with the cause in the setup's error, if the run could reach the server's maxmemory. */
int redis_place_check_memory(redisContext *link, const struct engine_setup *setup);

/* The engines' remove. */
int redis_place_remove(const struct engine_setup *setup);

#endif
