/*
 * separator.h: numbers with a thousands separator or a decimal comma, as many people write them.
 * Scenario files have neither: a comma separates the values of a list, and a point decimals. Pure.
 */
#ifndef PERF_SEPARATOR_H
#define PERF_SEPARATOR_H

#include <stdbool.h>

#include "perf/scenario/keys.h"

/* Whether ${text}, a good value of ${key}, may be meant otherwise than it was read, or go on in the
 * ${comment} behind it, which may be NULL: then ${doubt} tells how it was read, and how to write
 * either. An ordinary list is in no doubt, with a blank behind each comma or without. */
bool separator_doubt(const struct key *key, const char *text, const char *comment,
                     char doubt[KEYS_SENTENCE_BYTES]);

/* Whether ${text}, which was refused for ${key}, has such a number, or a list without commas:
 * ${advice} tells how to write it. */
bool separator_advise(const struct key *key, const char *text, char advice[KEYS_SENTENCE_BYTES]);

#endif
