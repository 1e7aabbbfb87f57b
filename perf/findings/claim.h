/* claim.h: the data behind a finding, which answer.json stores. Pure. */
#ifndef PERF_CLAIM_H
#define PERF_CLAIM_H

#include "perf/compare/comparison.h"

enum claim_kind {
	CLAIM_EFFECT,  /* a value of a key, compared with the reference */
	CLAIM_PLATEAU, /* a higher value, compared with the one at which the gains end */
	CLAIM_RANGE,   /* the highest point, compared with the lowest */
	CLAIM_SEARCH,
	CLAIM_OVERLOAD,
	CLAIM_SETTING, /* an effect at one setting of the other keys */
	CLAIM_CURVE,   /* the shape of a curve, and its extreme points */
	CLAIM_LIMIT    /* what limits one point */
};

/* Each array has the reference first. What does not apply is NULL, "" or NAN. */
struct claim {
	enum claim_kind kind;
	size_t finding; /* the serial number of the finding that states it; 0: none yet */
	const char *scenario;
	const struct key *key;
	char values[2][KEYS_TEXT_BYTES];
	struct claim_points {
		const char *ids[2];
	} * points; /* with several pairs, the ratio is their geometric mean */
	size_t point_count;
	const struct point_limit *limit;
	const char *shape, *turn;    /* of a curve: see shape_word(); the ID of its turning point */
	const struct metric *metric; /* without one, the remaining members are unused */
	double medians[2];
	bool at_least[2];
	double ratio, low, high;
	enum verdict verdict;
};

/* The claim that ${row} makes, without any points. */
struct claim claim_of_row(enum claim_kind kind, const struct key *key,
                          const struct comparison_row *row);

/* Append a number such as "33.7" or "0.0333" between ${before} and ${after}. */
void claim_print_number(char *text, size_t room, const char *before, double ratio,
                        const char *after);

/* Append the ratio and its confidence interval, such as "33.7x [18.6, 71.3]". */
void claim_print_ratio(const struct claim *claim, char *text, size_t room);

/* "gain", "cost", "equivalent" or "inconclusive" */
const char *claim_verdict(const struct claim *claim);

#endif
