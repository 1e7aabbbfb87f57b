/* obstacle.h: why a point can never give a result on this machine. `plan` and `run` both ask here,
 * so they give the same reason. */
#ifndef PERF_OBSTACLE_H
#define PERF_OBSTACLE_H

#include "perf/scenario/keys.h"

enum obstacle_kind {
	OBSTACLE_NONE,
	OBSTACLE_ABSENT,      /* this build does not have the engine: the run is not supported */
	OBSTACLE_UNSUPPORTED, /* the engine cannot do this work, or not at this rtt: likewise */
	OBSTACLE_FAILS,       /* the run fails before it starts */
	OBSTACLE_TIMEOUT      /* the run starts, but its work takes longer than its timeout */
};

struct obstacle {
	const char *key; /* the key to change */
	char why[KEYS_SENTENCE_BYTES];
};

/* What prevents a run with the settled ${factors}; fills in *${obstacle} unless nothing does. */
enum obstacle_kind obstacle_find(const struct factors *factors, struct obstacle *obstacle);

#endif
