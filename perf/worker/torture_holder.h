/* torture_holder.h: the role of a lock holder, which holds a monitor, checks that no item moves
 * meanwhile, and causes spurious wakeups. */
#ifndef PERF_TORTURE_HOLDER_H
#define PERF_TORTURE_HOLDER_H

#include "player.h"

/* Hold the monitor and pause, in turn, until the round ends. */
int torture_hold_and_rest(struct player *player);

#endif
