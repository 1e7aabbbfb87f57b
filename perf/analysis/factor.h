/*
 * factor.h: the mapping between scenario keys and the factors by which results are grouped.
 *
 * Every sweepable key has a factor of its own. A key that names none in the key table is assigned
 * one from FACTOR_OF_KEYS on. If several keys name the same factor, such as producers and
 * consumers, that factor is a compound, and each of the keys is also assigned one: a part of the
 * compound. Labels use the compound, unless one of its parts is the axis of a table or chart. Pure.
 */
#ifndef PERF_FACTOR_H
#define PERF_FACTOR_H

#include "perf/scenario/keys.h"

/* A set of factors. */
__extension__ typedef unsigned __int128 factor_set;

#define FACTOR_BIT(factor) ((factor_set)1 << (factor))

/* The factor that represents ${key} alone; FACTOR_NONE if the key cannot be swept. */
enum factor factor_of_key(const struct key *key);

/* The key of ${factor}, or the first key of a compound; NULL if it has none. */
const struct key *factor_key(enum factor factor);

/* The factors that the compound ${factor} combines; empty if it is not a compound. */
factor_set factor_parts(enum factor factor);

/* The compound of which ${factor} is a part; otherwise ${factor} itself. */
enum factor factor_whole(enum factor factor);

/* The automatically assigned factors of minor keys. Scenarios differ in many of these (warm-up,
 * drain, lease and so on), so they appear in labels only if a scenario varies them. */
factor_set factor_minor(void);

/* The factors that describe a parameter combination, without those in ${except}. If ${except} has
 * one part of a compound factor, the other parts replace the compound. */
factor_set factor_rest(factor_set except);

#endif
