/*
 * traits.h: the properties of a run on which it depends whether a key applies. A key lists the
 * traits that it needs in keys_table.c; everything here follows from that list and the factors.
 */
#ifndef PERF_TRAITS_H
#define PERF_TRAITS_H

#include <stdbool.h>
#include <stdint.h>

#include "keys.h"

enum trait {
#define ROW(trait, ...) TRAIT_##trait,
#include "traits_table.h"
#undef ROW
	TRAITS
};

/* Sets of traits are uint64_t: TRAIT(BUFFER) | TRAIT(CLOSED). */
#define TRAIT(name) (UINT64_C(1) << TRAIT_##name)

/* The traits of a run. They are the same before and after traits_settle(). */
uint64_t traits_of(const struct factors *run);

/* Whether a run with ${factors} uses ${key}. */
bool traits_apply(const struct key *key, const struct factors *factors);

/* Whether a run with ${factors} and ${traits} depends on its seed. */
bool traits_is_random(const struct factors *factors, uint64_t traits);

/* Reset the keys that the run does not use, so that they cannot distinguish two points. */
void traits_settle(struct factors *factors);

/* Whether ${value} is the idle value of ${key}, which asks for nothing that could be ignored. */
bool traits_is_idle(const struct key *key, const struct key_value *value);

/* The runs that have all of ${traits}: "runs with a buffer (...) and `mode = closed`". */
void traits_describe(uint64_t traits, char text[KEYS_SENTENCE_BYTES]);

/* The first of ${lacking}, which is not empty, as a set of one trait. */
uint64_t traits_first(uint64_t lacking);

/* The first of ${lacking} in words: "`mode = open`". */
const char *traits_name(uint64_t lacking);

#endif
