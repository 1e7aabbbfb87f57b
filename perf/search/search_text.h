/* search_text.h: the answers of searches, as sentences and as search.csv. */
#ifndef PERF_SEARCH_TEXT_H
#define PERF_SEARCH_TEXT_H

#include "perf/base/text_table.h"
#include "search_table.h"

enum { SEARCH_TEXT_BYTES = 2048 };

/* The answer with both neighbours: "sizing, rate = 500/s: 22 consumers pass, 21 fail". */
void search_text_answer(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES]);

/* The same with the limit and the evidence, as one sentence. */
void search_text_sentence(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES]);

/* The candidate of ${probe}: "830/s". Returns ${text}. */
const char *search_text_value(const struct probe_result *probe, char text[KEYS_TEXT_BYTES]);

const char *search_text_outcome(const struct probe_result *probe);
const char *search_text_assumptions(const struct search_table *table);

/* Print the sentence of each search in ${folder} after ${prefix}, and then the assumptions. Prints
 * nothing if there is no search, or no readable run directory. */
void search_text_print(const char *folder, const char *prefix, FILE *out);

/* Fill the empty table ${probes} with a row for each probe in ${folder}. */
void search_text_probes(const char *folder, struct text_table *probes);

/* Write search.csv if ${folder} has a search; *${unmet} counts those without a passing point.
 * Errors: any errno value, with a message in ${error}. */
int search_text_write(const char *folder, size_t *unmet, char error[EXPECT_TABLE_ERROR_BYTES]);

#endif
