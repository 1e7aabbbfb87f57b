/* actor_batch.h: actor_put() and actor_get_many() for an actor with batches. */
#ifndef SIM_ACTOR_BATCH_H
#define SIM_ACTOR_BATCH_H

#include "actor.h"

int actor_batch_put(struct actor *actor);
int actor_batch_get(struct actor *actor, size_t max_count);

#endif
