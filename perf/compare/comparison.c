/* comparison.c: from pairs of points to evidence, and, when all of it is there, to verdicts. */
#include "comparison.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "comparison_pairs.h"
#include "../base/sentence.h"
#include "../statistics/statistics.h"

/* A difference below this many pairs of clock readings is not told from their cost. */
enum { CLOCK_PAIRS = 5 };

/* The values of one metric on one side, in rising order. */
struct sample {
	double *values;
	size_t count;
};

struct maker {
	struct comparison *comparison;
	size_t room;
	struct sample base, new; /* room for those of any point */
	char *error;
};

static struct comparison_row *add_row(struct maker *maker, const struct pair *pair,
                                      const struct metric *metric, enum verdict verdict)
{
	struct comparison *comparison = maker->comparison;
	if (comparison->count == maker->room) {
		const size_t room = maker->room == 0 ? 64 : 2 * maker->room;
		struct comparison_row *rows = reallocarray(comparison->rows, room, sizeof(*rows));
		if (rows == NULL)
			return NULL;
		comparison->rows = rows;
		maker->room = room;
	}
	struct comparison_row *row = &comparison->rows[comparison->count++];
	*row = (struct comparison_row){
		.base = pair->base, .new = pair->new, .metric = metric, .verdict = verdict
	};
	row->evidence = (struct evidence){ .base_median = NAN,
		                           .new_median = NAN,
		                           .change = NAN,
		                           .low = NAN,
		                           .high = NAN,
		                           .p = NAN,
		                           .p_corrected = NAN,
		                           .noise_floor = NAN,
		                           .clock_floor = NAN };
	return row;
}

static int take_sample(struct maker *maker, const struct comparison_side *side,
                       const struct run_set_point *point, const struct metric *metric,
                       struct sample *sample)
{
	int failure =
	    run_set_values(side->set, point, metric, sample->values, &sample->count, maker->error);
	statistics_sort(sample->values, sample->count);
	return failure;
}

/* What two readings of the clock cost, at most, in the runs of a point; NAN where none tells. */
static double clock_cost_ns(const struct comparison_side *side, const struct run_set_point *point)
{
	const int column = csv_read_column(&side->set->table, "timer_pair_p50_ns");
	char error[RUN_SET_ERROR_BYTES];
	double greatest = NAN;
	for (size_t i = 0; i < point->count; i++) {
		double value;
		if (csv_read_number(&side->set->table, point->rows[i], column, &value, error,
		                    sizeof(error)) == 0)
			greatest = fmax(greatest, value);
	}
	return greatest;
}

/* The bootstrap of each row has a stream of its own, so that no row depends on the others. */
static uint64_t seed_of(uint64_t seed, const char *id, const char *metric)
{
	uint64_t hash = UINT64_C(14695981039346656037) ^ seed;
	for (; *id != '\0'; id++)
		hash = (hash ^ (unsigned char)*id) * UINT64_C(1099511628211);
	for (; *metric != '\0'; metric++)
		hash = (hash ^ (unsigned char)*metric) * UINT64_C(1099511628211);
	return hash;
}

/* Where both medians are 0 nothing changed; where only the base's is, no ratio tells how much. */
static int weigh(struct maker *maker, const struct pair *pair, const struct metric *metric,
                 struct evidence *evidence)
{
	const struct comparison *comparison = maker->comparison;
	const struct comparison_options *options = comparison->options;
	const struct sample *base = &maker->base;
	const struct sample *new = &maker->new;
	double low;
	double high;
	evidence->change = evidence->new_median == evidence->base_median
	                       ? 0.0
	                       : evidence->new_median / evidence->base_median - 1.0;
	int failure = statistics_ratio_interval(
	    base->values, base->count, new->values, new->count, STATISTICS_LEVEL,
	    seed_of(options->seed, pair->base->id, metric->name), &low, &high);
	if (failure == 0)
		failure = statistics_rank_test(base->values, base->count, new->values, new->count,
		                               &evidence->p);
	if (failure != 0)
		return failure;
	evidence->low = low - 1.0;
	evidence->high = high - 1.0;
	evidence->p_corrected = evidence->p;
	if (options->noise != NULL)
		evidence->noise_floor = noise_find(options->noise, pair->base->id, metric);
	if (strcmp(metric->unit, "ns") == 0)
		evidence->clock_floor = CLOCK_PAIRS *
		                        fmax(clock_cost_ns(&comparison->base, pair->base),
		                             clock_cost_ns(&comparison->new, pair->new)) /
		                        evidence->base_median;
	return 0;
}

static void refuse(struct comparison_row *row, const struct sample *base, const struct sample *new)
{
	if (base->count == 0 || new->count == 0) {
		row->verdict = VERDICT_MISSING;
		sentence(row->reason, sizeof(row->reason), "no value in the %s runs",
		         base->count == 0 ? "base" : "new");
	} else if (base->count < STATISTICS_RUNS_MIN || new->count < STATISTICS_RUNS_MIN) {
		sentence(row->reason, sizeof(row->reason),
		         "%zu base and %zu new runs are valid; a verdict needs %d of each",
		         base->count, new->count, STATISTICS_RUNS_MIN);
	} else {
		sentence(row->reason, sizeof(row->reason),
		         "the base median is 0, so the ratio is undefined");
	}
}

/* A row is open, as INCONCLUSIVE, until all p values are there. */
static int add_metric(struct maker *maker, const struct pair *pair, const struct metric *metric)
{
	struct sample *base = &maker->base;
	struct sample *new = &maker->new;
	int failure = take_sample(maker, &maker->comparison->base, pair->base, metric, base);
	if (failure == 0)
		failure = take_sample(maker, &maker->comparison->new, pair->new, metric, new);
	if (failure != 0 || base->count + new->count == 0)
		return failure;
	struct comparison_row *row = add_row(maker, pair, metric, VERDICT_NOT_COMPARABLE);
	if (row == NULL)
		return ENOMEM;
	struct evidence *evidence = &row->evidence;
	evidence->base_n = base->count;
	evidence->new_n = new->count;
	evidence->base_median = statistics_median(base->values, base->count);
	evidence->new_median = statistics_median(new->values, new->count);
	if (base->count < STATISTICS_RUNS_MIN || new->count < STATISTICS_RUNS_MIN ||
	    (evidence->base_median == 0.0 && evidence->new_median != 0.0)) {
		refuse(row, base, new);
		return 0;
	}
	row->verdict = VERDICT_INCONCLUSIVE;
	memcpy(row->reason, pair->remark, sizeof(row->reason));
	return weigh(maker, pair, metric, evidence);
}

/* A point that is not compared has one row, for all of its metrics, with a reason if it is there.
 */
static int add_refused(struct maker *maker, const struct pair *pair, const char *why)
{
	const bool missing = pair->base == NULL || pair->new == NULL;
	struct comparison_row *row =
	    add_row(maker, pair, NULL, missing ? VERDICT_MISSING : VERDICT_NOT_COMPARABLE);
	if (row == NULL)
		return ENOMEM;
	row->evidence.base_n = pair->base != NULL ? pair->base->count : 0;
	row->evidence.new_n = pair->new != NULL ? pair->new->count : 0;
	if (missing)
		sentence(row->reason, sizeof(row->reason), "the point exists only in the %s runs",
		         pair->new == NULL ? "base" : "new");
	else
		sentence(row->reason, sizeof(row->reason), "%s", why);
	return 0;
}

static int add_pair(struct maker *maker, const struct pair *pair)
{
	size_t count;
	const struct metric *all = metrics_all(&count);
	const struct metric *const *wanted = maker->comparison->options->metrics;
	int failure = 0;
	const size_t before = maker->comparison->count;
	if (pair->base == NULL || pair->new == NULL || pair->refusal[0] != '\0')
		return add_refused(maker, pair, pair->refusal);
	for (size_t i = 0; wanted != NULL && wanted[i] != NULL && failure == 0; i++)
		failure = add_metric(maker, pair, wanted[i]);
	for (size_t i = 0; wanted == NULL && i < count && failure == 0; i++) {
		if (all[i].usual)
			failure = add_metric(maker, pair, &all[i]);
	}
	if (failure == 0 && maker->comparison->count == before)
		failure =
		    add_refused(maker, pair, "neither side has a value for the selected metrics");
	return failure;
}

/* Holm's correction is over all rows: one false alarm among them is one too many. */
static int correct(struct comparison *comparison)
{
	double *p = calloc(comparison->count + 1, sizeof(*p));
	if (p == NULL)
		return ENOMEM;
	for (size_t i = 0; i < comparison->count; i++) {
		p[i] = comparison->rows[i].evidence.p;
		comparison->tests += isnan(p[i]) ? 0 : 1;
	}
	int failure = statistics_holm(p, comparison->count);
	for (size_t i = 0; i < comparison->count && failure == 0; i++)
		comparison->rows[i].evidence.p_corrected = p[i];
	free(p);
	return failure;
}

static void judge(struct comparison *comparison)
{
	for (size_t i = 0; i < comparison->count; i++) {
		struct comparison_row *row = &comparison->rows[i];
		char reason[VERDICT_REASON_BYTES];
		if (row->verdict == VERDICT_INCONCLUSIVE) {
			row->verdict =
			    verdict_judge(&row->evidence, row->metric->better,
			                  &comparison->options->rules, comparison->tests, reason);
			size_t used = strlen(row->reason);
			sentence(row->reason + used, sizeof(row->reason) - used, "%s%s",
			         used > 0 && reason[0] != '\0' ? "; " : "", reason);
		}
		comparison->verdicts[row->verdict]++;
	}
}

int comparison_make(const struct comparison_side *base, const struct comparison_side *new,
                    const struct comparison_options *options, struct comparison *comparison,
                    char error[RUN_SET_ERROR_BYTES])
{
	struct pair *pairs = NULL;
	size_t pair_count = 0;
	struct maker maker = { .comparison = comparison, .error = error };
	*comparison = (struct comparison){ .base = *base, .new = *new, .options = options };
	sentence(error, RUN_SET_ERROR_BYTES, "out of memory");
	maker.base.values = calloc(base->set->runs, sizeof(double));
	maker.new.values = calloc(new->set->runs, sizeof(double));
	int failure = maker.base.values != NULL && maker.new.values != NULL ? 0 : ENOMEM;
	if (failure == 0)
		failure = comparison_pairs(base, new, options->cross_machine, &pairs, &pair_count);
	for (size_t i = 0; i < pair_count && failure == 0; i++)
		failure = add_pair(&maker, &pairs[i]);
	if (failure == 0)
		failure = correct(comparison);
	if (failure == 0)
		judge(comparison);
	else
		comparison_free(comparison);
	free(maker.base.values);
	free(maker.new.values);
	free(pairs);
	return failure;
}

void comparison_free(struct comparison *comparison)
{
	free(comparison->rows);
	comparison->rows = NULL;
	comparison->count = 0;
}
