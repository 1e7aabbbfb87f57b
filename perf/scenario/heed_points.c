/* heed_points.c: warnings about single points, which other points of the scenario do not excuse. */
#include "heed.h"

#include <string.h>

#include "../../sim/fault.h"
#include "../base/sentence.h"
#include "obstacle.h"
#include "traits.h"

struct finding {
	const char *key;
	char headline[2 * KEYS_SENTENCE_BYTES];
	char advice[2 * KEYS_SENTENCE_BYTES];
};

/* Returns whether ${point} needs a warning, which is then in *${finding}. */
typedef bool check(const struct point *point, struct finding *finding);

/* An absent engine is no fault of the scenario; the plan and the results report it. */
static bool cannot_run(const struct point *point, struct finding *finding)
{
	struct obstacle obstacle;
	char title[MATRIX_TITLE_BYTES];
	const enum obstacle_kind kind = obstacle_find(&point->factors, &obstacle);
	if (kind == OBSTACLE_NONE || kind == OBSTACLE_ABSENT)
		return false;
	matrix_title(point, title);
	finding->key = obstacle.key;
	sentence(finding->headline, sizeof(finding->headline), "%s: scenario %s cannot run: %s",
	         obstacle.key, point->scenario->name, obstacle.why);
	sentence(finding->advice, sizeof(finding->advice),
	         "The first such point is \"%s\". Its runs will %s. Change the scenario, or omit "
	         "the point with `skip`.",
	         title, kind == OBSTACLE_UNSUPPORTED ? "be reported as not supported" : "fail");
	return true;
}

static bool injects_nothing(const struct point *point, struct finding *finding)
{
	const struct key *key = keys_find(KEY_OF_SCENARIO, "faults");
	const uint64_t traits = traits_of(&point->factors);
	char runs[KEYS_SENTENCE_BYTES];
	if (!(traits & TRAIT(INJECTS)) || (key->needs & ~traits) == 0)
		return false;
	traits_describe(key->needs, runs);
	finding->key = key->name;
	sentence(finding->headline, sizeof(finding->headline),
	         "faults is ignored: scenario %s has runs in which no fault is injected",
	         point->scenario->name);
	sentence(finding->advice, sizeof(finding->advice),
	         "It applies only to %s. %s, or set `faults = none` for those runs.", runs,
	         traits & TRAIT(KILLS) ? "Choose another `workload`"
	                               : traits_remedy(key->needs & ~traits));
	return true;
}

static bool spares_server(const struct point *point, struct finding *finding)
{
	const uint64_t traits = traits_of(&point->factors);
	char kinds[KEYS_TEXT_BYTES] = "";
	char wrong[KEYS_TEXT_BYTES];
	fault_set faults = 0;
	if (!(traits & TRAIT(FAULT_RUN)) || !(traits & TRAIT(SERVER)) ||
	    (traits & TRAIT(SPAWNED)) ||
	    fault_parse(point->factors.faults, &faults, wrong, sizeof(wrong)) != 0)
		return false;
	for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
		const size_t used = strlen(kinds);
		if ((faults >> kind & 1) != 0 && fault_of_server(kind))
			sentence(kinds + used, sizeof(kinds) - used, "%s%s", used > 0 ? "+" : "",
			         fault_name(kind));
	}
	finding->key = "faults";
	sentence(finding->headline, sizeof(finding->headline),
	         "faults = %s is ignored: scenario %s uses an existing server", kinds,
	         point->scenario->name);
	sentence(finding->advice, sizeof(finding->advice),
	         "The harness stops and kills only servers that it started. Set `server = spawn`, "
	         "or choose other kinds of fault.");
	return kinds[0] != '\0';
}

static bool ends_before_fault(const struct point *point, struct finding *finding)
{
	const struct factors *factors = &point->factors;
	if (!traits_apply(keys_find(KEY_OF_SCENARIO, "fault_interval"), factors) ||
	    factors->fault_interval_ns <= factors->duration_ns)
		return false;
	finding->key = "faults";
	sentence(finding->headline, sizeof(finding->headline),
	         "faults may have no effect: in scenario %s, fault_interval exceeds duration",
	         point->scenario->name);
	sentence(finding->advice, sizeof(finding->advice),
	         "A run may end before its first fault. Reduce `fault_interval`, or raise "
	         "`duration`.");
	return true;
}

static bool stays_unencrypted(const struct point *point, struct finding *finding)
{
	const struct factors *factors = &point->factors;
	if (factors->link != LINK_CURVE || (traits_of(factors) & TRAIT(SPAWNED)) ||
	    strncmp(factors->server, "curve+", strlen("curve+")) == 0)
		return false;
	finding->key = "link";
	sentence(finding->headline, sizeof(finding->headline),
	         "link = curve is ignored: scenario %s uses an unencrypted existing server",
	         point->scenario->name);
	sentence(finding->advice, sizeof(finding->advice),
	         "Set `server = spawn` or a `curve+` endpoint, or choose another `link`.");
	return true;
}

/* resolved.ini prints the default, `none`, so only --set or a shorter scenario asks for it. */
static bool gains_journal(const struct point *point, struct finding *finding)
{
	const struct axis *axis = scenario_axis(point->scenario, "journal");
	const bool asked =
	    axis->place.overridden || (axis->place.line > 0 && !heed_is_complete(point->scenario));
	if (!asked || axis->value_count != 1 || axis->values[0].number == point->factors.journal ||
	    point->factors.journal == JOURNAL_NONE)
		return false;
	finding->key = "journal";
	sentence(finding->headline, sizeof(finding->headline),
	         "journal = none is ignored: scenario %s restarts its server",
	         point->scenario->name);
	sentence(finding->advice, sizeof(finding->advice),
	         "`faults = server` needs a journal, so the runs use `journal = process`. Set that "
	         "value, or remove `journal`.");
	return true;
}

/* One warning for each key that ${find} blames in the ${count} points of one scenario. */
static void warn_of_scenario(struct warnings *warnings, const struct point *points, size_t count,
                             check *find)
{
	const struct scenario *scenario = points->scenario;
	bool warned[SCENARIO_KEYS_MAX] = { false };
	for (size_t i = 0; i < count; i++) {
		struct finding finding;
		if (!find(&points[i], &finding))
			continue;
		const struct axis *axis = scenario_axis(scenario, finding.key);
		const bool is_set = axis->place.line > 0 || axis->place.overridden;
		if (!warned[axis - scenario->axes])
			warning_print(warnings,
			              is_set ? axis->place
			                     : (struct place){ .line = scenario->line },
			              finding.advice, "%s", finding.headline);
		warned[axis - scenario->axes] = true;
	}
}

void heed_points(struct warnings *warnings, const struct matrix *matrix)
{
	static check *const checks[] = { injects_nothing,   spares_server, ends_before_fault,
		                         stays_unencrypted, gains_journal, cannot_run };
	for (size_t first = 0, end = 0; first < matrix->point_count; first = end) {
		while (end < matrix->point_count &&
		       matrix->points[end].scenario == matrix->points[first].scenario)
			end++;
		for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++)
			warn_of_scenario(warnings, &matrix->points[first], end - first, checks[i]);
	}
}
