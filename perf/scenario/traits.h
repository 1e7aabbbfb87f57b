/*
 * traits.h: the properties of a run on which it depends whether a key applies. A key lists the
 * traits that it needs in keys_table.c; everything here follows from that list and the factors.
 */
#ifndef PERF_TRAITS_H
#define PERF_TRAITS_H

#include <stdbool.h>
#include <stdint.h>

#include "keys.h"

/* A warning explains the first trait that a run lacks, so the more fundamental ones come first.
 * traits.c describes each one. */
enum trait {
	TRAIT_ANY, /* every run has it */
	/* of the workload */
	TRAIT_KILLS,
	TRAIT_LOAD,
	TRAIT_BUFFER,
	TRAIT_PROCESSES,
	TRAIT_HOLDS,
	TRAIT_THINKS,
	/* of the engine and its server */
	TRAIT_SERVER,
	TRAIT_DMONITOR,
	TRAIT_EXTERNAL,
	TRAIT_AUDITED,
	TRAIT_BOUNDED,
	TRAIT_STORES,
	TRAIT_EXITS,
	TRAIT_LENDS,
	TRAIT_NO_QUEUE,
	TRAIT_SINGLE_CALLS,
	TRAIT_POLLS,
	TRAIT_POLLS_HERE,
	TRAIT_LEASED,
	TRAIT_DURABLE,
	TRAIT_SETS_DURABILITY,
	TRAIT_SPAWNED,
	TRAIT_IPC,
	TRAIT_UNENCRYPTED,
	TRAIT_NETWORK,
	TRAIT_LENT,
	/* of the kind of run */
	TRAIT_REAL,
	TRAIT_VIRTUAL,
	TRAIT_COUNTED,
	TRAIT_TIMED,
	TRAIT_WINDOW,
	TRAIT_DRAINS,
	TRAIT_FAULT_RUN,
	TRAIT_NO_FAULT_RUN,
	TRAIT_INJECTS,
	TRAIT_HOLDERS,
	TRAIT_ACKED,
	TRAIT_OPEN,
	TRAIT_CLOSED,
	TRAIT_TRACE,
	TRAIT_NO_TRACE,
	TRAIT_NO_TRACE_WORK,
	TRAIT_NO_PROFILE,
	TRAIT_ROOMY,
	TRAIT_TARGET,
	TRAIT_FORKED,
	TRAIT_SAMPLED,
	TRAITS
};

/* Sets of traits are uint64_t: TRAIT(BUFFER) | TRAIT(CLOSED). */
#define TRAIT(name) (UINT64_C(1) << TRAIT_##name)

/* The traits of a run. They are the same before and after traits_settle(). */
uint64_t traits_of(const struct factors *factors);

/* Whether a run with ${factors} uses ${key}. */
bool traits_apply(const struct key *key, const struct factors *factors);

/* Whether a run with ${factors} and ${traits} depends on its seed. */
bool traits_is_random(const struct factors *factors, uint64_t traits);

/* Reset the keys that the run does not use, so that they cannot distinguish two points. */
void traits_settle(struct factors *factors);

/* Whether ${value} is the idle value of ${key}, which asks for nothing that could be ignored. */
bool traits_is_idle(const struct key *key, const struct key_value *value);

/* The first key whose value a run with ${factors} refuses instead of ignoring it, or NULL. */
const struct key *traits_refused(const struct factors *factors);

/* The runs that have all of ${traits}: "runs with a buffer (...) and `mode = closed`". */
void traits_describe(uint64_t traits, char text[KEYS_SENTENCE_BYTES]);

/* The first of ${lacking}, which is not empty, as a set of one trait. */
uint64_t traits_first(uint64_t lacking);

/* The first of ${lacking} in words: "`mode = open`". */
const char *traits_name(uint64_t lacking);

#endif
