/* findings_checks.c: the findings of a comparison with a base. Pure. */
#include "findings_internal.h"

#include <math.h>
#include <string.h>

/* Return ${change} with its sign chosen so that a positive value means worse. */
static double badness(const struct check *check, double change)
{
	return check->metric != NULL && check->metric->better == METRIC_MORE ? -change : change;
}

static double worst_case(const struct check *check)
{
	/* comparison.csv stores an infinite bound as an empty cell. */
	const double high = isnan(check->high) ? INFINITY : check->high;
	return isnan(check->low) ? INFINITY
	                         : fmax(badness(check, check->low), badness(check, high));
}

/* Whether to list ${check} under ${verdict}. An inconclusive check is listed only if its whole
 * confidence interval is worse than the threshold. */
static bool is_reported(const struct check *check, enum verdict verdict)
{
	return check->verdict == verdict &&
	       (verdict != VERDICT_INCONCLUSIVE ||
	        fmin(badness(check, check->low), badness(check, check->high)) > check->threshold);
}

/* Format a check, such as "2x2: throughput 15.4k -> 7.7k ops/s, -50 % [-58, -42]". */
static void describe(const struct check *check, char text[FINDING_BYTES])
{
	char medians[2][POINT_NAME_BYTES];
	const int decimals = fabs(check->change) < 0.1;
	if (check->metric == NULL || isnan(check->change)) {
		sentence(text, FINDING_BYTES, "%s: %s", check->point, check->reason);
		return;
	}
	findings_print_pair(check->metric, check->medians, check->at_least, medians);
	sentence(text, FINDING_BYTES, "%s: %s %s -> %s, %+.*f %% [%+.*f, %+.*f]", check->point,
	         check->metric->label, medians[0], medians[1], decimals, 100 * check->change,
	         decimals, 100 * check->low, decimals,
	         isnan(check->high) ? INFINITY : 100 * check->high);
	if (*check->reason != '\0')
		sentence_append(text, FINDING_BYTES, " (%s)", check->reason);
}

/* Add a finding for each point that has checks with ${verdict}, and return the number of checks. */
static size_t add_points(struct findings *findings, const struct check *checks, size_t count,
                         enum verdict verdict, const char *prefix)
{
	size_t total = 0;
	for (size_t i = 0; i < count;) {
		const char *point = checks[i].point;
		char text[FINDING_BYTES];
		size_t found = 0;
		double size = 0;
		bool grave = false; /* a change is over 1.5-fold at both ends of its interval */
		for (; i < count && strcmp(checks[i].point, point) == 0; i++) {
			if (!is_reported(&checks[i], verdict))
				continue;
			grave |= fmin(fabs(log1p(checks[i].low)), fabs(log1p(checks[i].high))) >
			         log(1.5);
			if (found == 0)
				size = isnan(checks[i].change) ? INFINITY
				                               : fabs(log1p(checks[i].change));
			if (found++ == 0)
				describe(&checks[i], text);
			else if (checks[i].metric != NULL)
				sentence_append(text, sizeof(text), "%s%s",
				                found == 2 ? "; also " : ", ",
				                checks[i].metric->label);
		}
		if (found > 0)
			findings_add(findings,
			             verdict == VERDICT_REGRESSED               ? FINDING_REGRESSED
			             : verdict == VERDICT_INCONCLUSIVE && grave ? FINDING_UNDECIDED
			                                                        : FINDING_ANSWER,
			             "%s%s", prefix, text);
		if (found > 0 && verdict == VERDICT_REGRESSED)
			findings_rank(findings, FINDING_REGRESSED, size);
		total += found;
	}
	return total;
}

/* Whether ${check} failed to test for a regression: the sides are not comparable, or the new value
 * is only a lower bound, which could hide a regression of any size. */
static bool is_unchecked(const struct check *check)
{
	return check->verdict >= VERDICT_NOT_COMPARABLE ||
	       (check->verdict == VERDICT_INCONCLUSIVE && check->at_least[1]);
}

static bool share_reason(const struct check *check, const struct check *model)
{
	return is_unchecked(check) && strcmp(check->reason, model->reason) == 0;
}

/* Report the checks that could not be made, with one finding per reason. The finding has ${kind},
 * or FINDING_UNDECIDED if a median is worse by more than the threshold. */
static void add_unchecked(struct findings *findings, const struct check *checks, size_t count,
                          enum finding_kind kind)
{
	for (size_t i = 0; i < count; i++) {
		struct point_list points = { .count = 0 };
		const char *previous = NULL;
		size_t first = 0, found = 0, worse = 0;
		if (!is_unchecked(&checks[i]))
			continue;
		while (!share_reason(&checks[first], &checks[i]))
			first++;
		if (first < i)
			continue;
		for (const struct check *check = &checks[i]; check < checks + count; check++) {
			if (!share_reason(check, &checks[i]))
				continue;
			if (previous == NULL || strcmp(previous, check->point) != 0)
				point_list_add(&points, check->point);
			previous = check->point;
			worse += badness(check, check->change) > check->threshold;
			found++;
		}
		char looks[POINT_NAME_BYTES] = "", figure[POINT_NAME_BYTES] = "";
		if (checks[i].metric != NULL)
			sentence(figure, sizeof(figure), ", %s the %s",
			         found > 1 ? "such as" : "namely", checks[i].metric->label);
		if (worse > 0)
			sentence(looks, sizeof(looks),
			         " In %zu of them, the median is worse by more than %g %%.", worse,
			         100 * checks[i].threshold);
		findings_add(findings, worse > 0 ? FINDING_UNDECIDED : kind,
		             "%zu %s%s could not be checked for a regression (%s)%s: %s.%s", found,
		             checks[i].metric != NULL ? "figure" : "point", sentence_s(found),
		             point_list_end(&points), figure, checks[i].reason, looks);
	}
}

void findings_add_checks(struct findings *findings, const struct check *checks, size_t count)
{
	const size_t regressed = add_points(findings, checks, count, VERDICT_REGRESSED, "");
	const struct check *weakest[2] = { NULL, NULL }; /* indexed by enum metric_better */
	char missed[FINDING_BYTES] = "";
	size_t passed = 0;
	for (const struct check *check = checks; check < checks + count; check++) {
		if (check->verdict == VERDICT_REGRESSED || is_unchecked(check) ||
		    check->metric == NULL)
			continue;
		const struct check **slot = &weakest[check->metric->better];
		passed++;
		if (worst_case(check) > (*slot != NULL ? worst_case(*slot) : check->threshold))
			*slot = check;
	}
	for (size_t i = 0; i < 2; i++) {
		if (weakest[i] != NULL)
			sentence_append(missed, sizeof(missed), "%sa %s of up to %.0f %% (%s)",
			                *missed ? " or " : "", i == METRIC_MORE ? "drop" : "rise",
			                ceil(100 * worst_case(weakest[i])),
			                weakest[i]->metric->label);
	}
	if (passed > 0 && *missed == '\0')
		sentence(missed, sizeof(missed), "changes of up to %g %%", 100 * checks->threshold);
	if (passed > 0)
		findings_add(findings, FINDING_PASS,
		             "No regression was found in %zu %scheck%s; %s could have been missed.",
		             passed, regressed > 0 ? "other " : "", sentence_s(passed), missed);
	add_unchecked(findings, checks, count,
	              passed + regressed == 0 ? FINDING_UNDECIDED : FINDING_ANSWER);
	add_points(findings, checks, count, VERDICT_INCONCLUSIVE, "Possibly worse at ");
	add_points(findings, checks, count, VERDICT_IMPROVED, "Improved at ");
}
