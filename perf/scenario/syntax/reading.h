/*
 * reading.h: values as people type them. What is refused as it stands is read once more as what it
 * looks like, and the sentence that refuses it then tells how to write a number that is grouped.
 */
#ifndef PERF_READING_H
#define PERF_READING_H

#include "expand.h"
#include "scenario.h"

/* As scenario_say(). ${text} is what was read afterwards. */
int reading_say(struct scenario *scenario, const struct key *key, char text[EXPAND_BYTES],
                const struct scenario_terms *terms, struct place place,
                char wrong[KEYS_SENTENCE_BYTES]);

/* The same of a key of [suite], which goes into ${settings}. */
int reading_set(struct suite_settings *settings, const struct key *key, char text[EXPAND_BYTES],
                char wrong[KEYS_SENTENCE_BYTES]);

#endif
