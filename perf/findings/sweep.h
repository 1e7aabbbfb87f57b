/* sweep.h: the shapes of all curves along one key, for one metric. Pure. */
#ifndef PERF_SWEEP_H
#define PERF_SWEEP_H

#include "shape.h"

/* Comparing the points of a larger scenario would take too long. */
enum { SWEEP_POINTS_MAX = 400 };

struct sweep {
	struct shape *shapes;
	size_t count;
};

/* Append a copy of ${model} without its points. Returns it, or NULL if memory runs out. */
struct shape *sweep_add(struct sweep *sweep, const struct shape *model);

/* Append the curves of ${scope} along ${axis}, with their shapes. Errors: ENOMEM. */
int sweep_add_curves(struct sweep *sweep, const struct run_set *results,
                     const struct run_set_scope *scope, enum factor axis,
                     const struct metric *metric);

/* Append a comparison of the scenarios that have only one point, and whose main metric is
 * ${metric} unless ${any}. Errors: ENOMEM. */
int sweep_add_scenarios(struct sweep *sweep, const struct run_set *results,
                        const struct metric *metric, bool any);

void sweep_fini(struct sweep *sweep);

/* The points of ${shape} with another metric. The caller calls shape_fini(); if memory runs out,
 * the shape has fewer points. */
struct shape sweep_reshape(const struct shape *shape, const struct run_set *results,
                           const struct metric *metric);

/* Whether curves describe ${scope}. They do not describe a search, or a huge scenario. */
bool sweep_applies(const struct run_set *results, const struct run_set_scope *scope);

/* Whether the same words describe the change of two shapes. */
bool sweep_changes_alike(const struct shape *a, const struct shape *b);

/* Append "throughput peaks at 2 consumers: ..." without a full stop. The first letter is a capital
 * if ${text} is empty or ends a sentence. */
void sweep_print(const struct shape *shape, bool brief, char text[FINDING_BYTES]);

/* Add a finding, once, if more runs would decide ${shape}. */
void sweep_add_doubt(struct findings *findings, const struct shape *shape);

/* Append a few words, after a space, if readers could misunderstand the metric of ${shape}. */
void sweep_print_meaning(const struct shape *shape, char text[FINDING_BYTES]);

/* Append the label of ${metric}, with a capital as in sweep_print(). */
void sweep_print_metric(const struct metric *metric, char text[FINDING_BYTES]);

#endif
