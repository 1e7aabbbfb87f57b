/* search_text.h: the answers of searches, as sentences and as search.csv. */
#ifndef PERF_SEARCH_TEXT_H
#define PERF_SEARCH_TEXT_H

#include "perf/analysis/run_set.h"
#include "search_table.h"

enum { SEARCH_TEXT_BYTES = 2048 };

/* The scenario and the values of its other axes: "sizing, rate = 500/s". */
void search_text_name(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES]);

/* The answer with both neighbours: "22 consumers pass, 21 fail". */
void search_text_answer(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES]);

/* Print a sentence on each search of ${results}, each after ${prefix}, and then their assumptions;
 * nothing if there is no search. search_text_html() prints a section of the report instead. */
void search_text_print(const struct run_set *results, const char *prefix, FILE *out);
void search_text_html(const struct run_set *results, FILE *page);

/* Write search.csv if ${folder} has a search; *${unmet} counts those without a passing point.
 * Errors: any errno value, with a message in ${error}. */
int search_text_write(const char *folder, size_t *unmet, char error[EXPECT_TABLE_ERROR_BYTES]);

#endif
