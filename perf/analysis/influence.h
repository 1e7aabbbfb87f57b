/* influence.h: what each factor does to the throughput, and what cannot be told because the runs of
 * one point differ as much. */
#ifndef PERF_INFLUENCE_H
#define PERF_INFLUENCE_H

#include "run_set.h"

enum { INFLUENCE_BYTES = 512 };

/* A factor by which points differ that are alike otherwise. */
struct influence {
	enum factor factor;
	double times; /* from the slowest of its values to the fastest, in the mean */
	bool told;    /* somewhere their intervals do not overlap */
};

/* Find them, the strongest first. Only points with an interval count, which takes six runs. Returns
 * how many there are. */
size_t influence_find(const struct run_set *results, struct influence found[FACTORS]);

/* Name those of which no difference can be told: "capacity, payload"; "": there are none. */
void influence_name_untold(const struct run_set *results, char names[INFLUENCE_BYTES]);

#endif
