/*
 * chart_caption.h: what stands below every chart, and on the page of a report: how many runs there
 * are behind a point, what its bar is, where, from which commit and when they were measured. One
 * for all, so that no chart can forget it.
 */
#ifndef PERF_CHART_CAPTION_H
#define PERF_CHART_CAPTION_H

#include "perf/analysis/run_set.h"

enum { CHART_CAPTION_BYTES = 256 };

/* The number of runs per point. */
void chart_caption_runs(const struct run_set *results, char text[CHART_CAPTION_BYTES]);

/* What a bar through a median reaches over: its 95 % interval, where there are runs enough. */
void chart_caption_bars(const struct run_set *results, char text[CHART_CAPTION_BYTES]);

/* Machine, commit and date from the manifest; else the date alone. */
void chart_caption_machine(const struct run_set *results, char text[CHART_CAPTION_BYTES]);

/* The suite's name for a title, with a mark if it is simulated. Returns ${text}. */
const char *chart_caption_suite(const struct run_set *results, char text[CHART_CAPTION_BYTES]);

/* The captions about runs and error bars, for the scenario of ${point} only. Without memory they
 * describe all of ${results}. */
void chart_caption_scenario(const struct run_set *results, const struct run_set_point *point,
                            char runs[CHART_CAPTION_BYTES], char bars[CHART_CAPTION_BYTES]);

#endif
