/* heed_points.c: warnings about single points, which other points of the scenario do not excuse. */
#include "heed.h"

#include <math.h>
#include <stdarg.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "sim/distribution.h"
#include "sim/fault.h"
#include "monitor/base/sentence.h"
#include "perf/base/units.h"
#include "perf/engines/engine.h"
#include "perf/scenario/rules/obstacle.h"
#include "plan.h"
#include "perf/scenario/profile.h"
#include "perf/scenario/simulated.h"
#include "perf/scenario/server_key.h"
#include "perf/scenario/traits.h"
#include "perf/scenario/workload.h"

/* As in monitor/client/client_tenure.c. */
enum { RTT_PER_TENURE = 4 };

struct finding {
	const char *key;
	double severity; /* the warning describes the point with the highest value */
	char headline[2 * KEYS_SENTENCE_BYTES];
	char advice[2 * KEYS_SENTENCE_BYTES];
};

/* Returns whether ${point} needs a warning, which is then in *${finding}. */
typedef bool check(const struct point *point, struct finding *finding);

/* Fill in *${finding} with the formatted headline, and return true. */
__attribute__((format(printf, 4, 5))) static bool found(struct finding *finding, const char *key,
                                                        const char *advice, const char *format, ...)
{
	va_list arguments;
	finding->key = key;
	sentence(finding->advice, sizeof(finding->advice), "%s", advice);
	va_start(arguments, format);
	vsnprintf(finding->headline, sizeof(finding->headline), format, arguments);
	va_end(arguments);
	return true;
}

static bool applies(const char *name, const struct point *point)
{
	return traits_apply(keys_find(KEY_OF_SCENARIO, name), &point->factors);
}

/* An absent engine is no fault of the scenario; the plan and the results report it. */
static bool cannot_run(const struct point *point, struct finding *finding)
{
	struct obstacle obstacle;
	char title[MATRIX_TITLE_BYTES];
	char advice[2 * KEYS_SENTENCE_BYTES];
	const enum obstacle_kind kind = obstacle_find(&point->factors, &obstacle);
	if (kind == OBSTACLE_NONE || kind == OBSTACLE_ABSENT)
		return false;
	matrix_title(point, title);
	sentence(advice, sizeof(advice),
	         "The runs of \"%s\" will %s. Change the scenario, or omit the point with `skip`.",
	         title, kind == OBSTACLE_UNSUPPORTED ? "be reported as not supported" : "fail");
	return found(finding, obstacle.key, advice, "%s: a point of scenario %s cannot run: %s",
	             obstacle.key, point->scenario->name, obstacle.why);
}

static bool may_time_out(const struct point *point, struct finding *finding)
{
	struct obstacle obstacle;
	char title[MATRIX_TITLE_BYTES];
	char needed[32];
	/* The estimate may be wrong by a factor of two. */
	if (!plan_times_out(&point->factors) ||
	    plan_needed_ns(&point->factors) < 2 * (double)point->factors.timeout_ns ||
	    obstacle_find(&point->factors, &obstacle) != OBSTACLE_NONE)
		return false;
	finding->severity = plan_needed_ns(&point->factors);
	plan_print_time((int64_t)fmin(finding->severity, 1e18), needed);
	matrix_title(point, title);
	return found(finding, "timeout", "Raise `timeout`, or reduce `items`.",
	             "timeout is probably too short: \"%s\" needs about %s", title, needed);
}

static bool outlasts_window(const struct point *point, struct finding *finding)
{
	static const char *const names[] = { "hold", "think", "produce_time", "consume_time" };
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		struct key_value value;
		struct distribution work;
		char wrong[KEYS_SENTENCE_BYTES];
		if (point->factors.duration_ns == 0 || !applies(names[i], point))
			continue;
		keys_load(keys_find(KEY_OF_SCENARIO, names[i]), &point->factors, &value);
		if (distribution_parse(value.text, &work, wrong, sizeof(wrong)) == 0 &&
		    distribution_mean_ns(&work) > point->factors.duration_ns)
			return found(finding, names[i],
			             "A worker completes about one operation at most, so the "
			             "throughput means nothing. Raise `duration`.",
			             "%s = %s is longer than duration in scenario %s", names[i],
			             value.text, point->scenario->name);
	}
	return false;
}

static bool injects_nothing(const struct point *point, struct finding *finding)
{
	const uint64_t traits = traits_of(&point->factors);
	const uint64_t lacking = keys_find(KEY_OF_SCENARIO, "faults")->needs & ~traits;
	char advice[KEYS_SENTENCE_BYTES];
	if (!(traits & TRAIT(INJECTS)) || lacking == 0)
		return false;
	sentence(advice, sizeof(advice),
	         "It requires %s. Change the scenario, or set `faults = none`.",
	         traits_name(lacking));
	return found(finding, "faults", advice,
	             "faults is ignored: scenario %s has runs in which no fault is injected",
	             point->scenario->name);
}

static bool spares_server(const struct point *point, struct finding *finding)
{
	const uint64_t traits = traits_of(&point->factors);
	char kinds[KEYS_TEXT_BYTES] = "";
	char wrong[KEYS_TEXT_BYTES];
	fault_set faults = 0;
	if (!(traits & TRAIT(FAULT_RUN)) || workload_of_jobs(&point->factors) ||
	    (traits & TRAIT(SPAWNED)))
		return false;
	const struct axis *axis =
	    scenario_values(point->scenario, keys_find(KEY_OF_SCENARIO, "faults"));
	for (size_t i = 0; i < axis->value_count; i++) {
		fault_set more = 0;
		(void)fault_parse(axis->values[i].text, &more, wrong, sizeof(wrong));
		faults |= more;
	}
	for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
		if ((faults >> kind & 1) != 0 && fault_of_server(kind))
			sentence_append(kinds, sizeof(kinds), "%s%s", *kinds ? "+" : "",
			                fault_name(kind));
	}
	return kinds[0] != '\0' &&
	       found(finding, "faults", "Set `server = spawn`, or choose other kinds of fault.",
	             "faults = %s is ignored: scenario %s uses an existing server", kinds,
	             point->scenario->name);
}

static bool ends_before_fault(const struct point *point, struct finding *finding)
{
	return applies("fault_interval", point) &&
	       point->factors.fault_interval_ns > point->factors.duration_ns &&
	       found(finding, "faults", "Reduce `fault_interval`, or raise `duration`.",
	             "faults may have no effect: in scenario %s, fault_interval exceeds duration",
	             point->scenario->name);
}

/* `plain` is the default, and asks for nothing. */
static bool changes_link(const struct point *point, struct finding *finding)
{
	const struct key *key = keys_find(KEY_OF_SCENARIO, "link");
	const struct axis *links = scenario_values(point->scenario, key);
	const int64_t used = point->factors.link;
	const bool encrypted = server_key_encryption(used) != LINK_PLAIN;
	if (!applies("link", point) || (traits_of(&point->factors) & TRAIT(SPAWNED)))
		return false;
	for (size_t i = 0; i < links->value_count; i++) {
		const int64_t asked = links->values[i].number;
		if (asked != LINK_PLAIN &&
		    server_key_encryption(asked) != server_key_encryption(used))
			return found(
			    finding, "link",
			    "The prefix `curve+` or `tls+` of `server` selects encryption. Change "
			    "`server`, or remove `link`.",
			    "link = %s is ignored: the server of scenario %s is %s%s",
			    key->words[asked], point->scenario->name,
			    encrypted ? "encrypted with " : "not encrypted",
			    encrypted ? key->words[used] : "");
	}
	return false;
}

static bool gains_journal(const struct point *point, struct finding *finding)
{
	const struct axis *axis = scenario_axis(point->scenario, "journal");
	struct factors without = point->factors;
	bool listed = false;
	for (size_t i = 0; i < axis->value_count; i++)
		listed |= axis->values[i].number == JOURNAL_NONE;
	without.journal = JOURNAL_NONE;
	if (!listed || skip_matches(&point->scenario->skips, &without))
		return false;
	matrix_settle(&without);
	return without.journal != JOURNAL_NONE && heed_is_asked(point->scenario, "journal") &&
	       found(finding, "journal",
	             "`faults = server` replaces `none` with `process`. Remove `none`, or remove "
	             "`journal`.",
	             "journal = none is ignored: scenario %s restarts its server",
	             point->scenario->name);
}

static bool raises_lease(const struct point *point, struct finding *finding)
{
	const struct axis *axis =
	    scenario_values(point->scenario, keys_find(KEY_OF_SCENARIO, "lease"));
	struct factors said = point->factors;
	for (size_t i = 0; i < axis->value_count && heed_is_asked(point->scenario, "lease"); i++) {
		said.lease_ns = axis->values[i].number;
		if (simulated_lease_ns(&said) != said.lease_ns)
			return found(finding, "lease",
			             "It uses 1 h, to save heartbeats. Remove `lease`, or set "
			             "another value.",
			             "lease = 5 s is ignored: scenario %s simulates a trace or "
			             "more than 24 h",
			             point->scenario->name);
	}
	return false;
}

static bool simulates_heartbeats(const struct point *point, struct finding *finding)
{
	char time[UNITS_TEXT_BYTES];
	if (point->factors.clock == RUN_CLOCK_REAL || point->factors.engine != ENGINE_MONITOR)
		return false;
	finding->severity = simulated_idle_ns(&point->factors);
	units_print_time(finding->severity, time);
	return finding->severity >
	           fmax(20.0 * DMONITOR_NS_PER_S, simulated_real_ns(&point->factors) / 2) &&
	       found(finding, "lease", "Raise `lease`, up to 1 h, to simulate fewer of them.",
	             "lease is short for scenario %s: simulating heartbeats takes about %s per run",
	             point->scenario->name, time);
}

static bool raises_tenure(const struct point *point, struct finding *finding)
{
	const struct factors *factors = &point->factors;
	char rtt[UNITS_TEXT_BYTES];
	if (!applies("tenure", point) || factors->tenure_ns == 0 ||
	    factors->tenure_ns >= factors->rtt_ns / RTT_PER_TENURE ||
	    !heed_is_asked(point->scenario, "tenure"))
		return false;
	units_print_set_time((double)factors->rtt_ns, rtt);
	return found(finding, "tenure",
	             "The library raises a tenure above 0 to a quarter of the round-trip time. "
	             "Raise `tenure`, or remove it.",
	             "tenure is ignored: in scenario %s, it is below a quarter of rtt = %s",
	             point->scenario->name, rtt);
}

static bool cuts_profile(const struct point *point, struct finding *finding)
{
	struct profile profile;
	char length[UNITS_TEXT_BYTES];
	char duration[UNITS_TEXT_BYTES];
	profile_of(&point->factors, &profile);
	if (profile.count == 0 || profile.length_ns < point->factors.duration_ns ||
	    (profile.length_ns == point->factors.duration_ns && profile_repeats(&profile)))
		return false;
	units_print_set_time((double)profile.length_ns, length);
	units_print_set_time((double)point->factors.duration_ns, duration);
	return found(finding, "rate_profile",
	             "The rest of the profile is ignored. Shorten it, or raise `duration`.",
	             "rate_profile lasts %s%s, but duration is %s in scenario %s", length,
	             profile_repeats(&profile) ? "" : " before its last step", duration,
	             point->scenario->name);
}

/* Usually the result of separating steps by commas. */
static bool has_constant_profile(const struct point *point, struct finding *finding)
{
	struct profile profile;
	profile_of(&point->factors, &profile);
	return profile.count == 1 && profile_repeats(&profile) &&
	       profile.steps[0].from_per_s == profile.steps[0].to_per_s &&
	       found(finding, "rate_profile",
	             "Join steps with `then`; a comma starts another profile.",
	             "rate_profile = %s is a constant rate in scenario %s",
	             point->factors.rate_profile, point->scenario->name);
}

static bool has_no_arrival(const struct point *point, struct finding *finding)
{
	struct profile profile;
	profile_of(&point->factors, &profile);
	if (profile.count == 0)
		return false;
	const double arrivals = profile_arrivals(&profile, point->factors.duration_ns);
	const char *key = profile_applies(&point->factors) ? "rate_profile" : "rate";
	const double empty = point->factors.arrival == ARRIVAL_POISSON ? exp(-arrivals) : 0;
	char title[MATRIX_TITLE_BYTES];
	char chance[64] = "";
	if (arrivals >= 0.999 && empty < 0.01)
		return false;
	if (empty > 0)
		sentence(chance, sizeof(chance), ", and none in %.0f %% of the runs", 100 * empty);
	matrix_title(point, title);
	finding->severity = -arrivals;
	return found(
	    finding, key, "A run without an operation fails. Raise the rate or `duration`.",
	    "%s gives only %.2g arrivals per run of \"%s\"%s", key, arrivals, title, chance);
}

/* heed_warn() reports it if no run of the scenario has a warm-up. */
static bool lacks_warmup(const struct point *point, struct finding *finding)
{
	const struct scenario *scenario = point->scenario;
	const struct axis *warmups =
	    scenario_values(scenario, keys_find(KEY_OF_SCENARIO, "warmup_time"));
	const struct axis *faults = scenario_values(scenario, keys_find(KEY_OF_SCENARIO, "faults"));
	bool calm = false;
	for (size_t i = 0; i < faults->value_count; i++)
		calm |= strcmp(faults->values[i].text, "none") == 0;
	return (traits_of(&point->factors) & TRAIT(INJECTS)) &&
	       heed_is_asked(scenario, "warmup_time") &&
	       (warmups->value_count > 1 || warmups->values[0].number > 0) && calm &&
	       found(finding, "warmup_time",
	             "They start without a backlog. To compare them with the others, set "
	             "`warmup_time = 0`.",
	             "warmup_time is ignored in the runs of scenario %s that have faults",
	             scenario->name);
}

static bool drains_briefly(const struct point *point, struct finding *finding)
{
	const struct factors *factors = &point->factors;
	return factors->is_probe && factors->mode == MODE_OPEN && applies("drain", point) &&
	       !heed_is_asked(point->scenario, "drain") &&
	       10 * fmax(workload_mean_ns(factors->consume_time), workload_mean_ns(factors->hold)) >
	           (double)factors->drain_ns &&
	       found(finding, "drain",
	             "A probe fails if anything is still waiting then. Set `drain` to a time that "
	             "no wait should exceed.",
	             "drain is short for the search in scenario %s: it lasts fewer than ten jobs",
	             point->scenario->name);
}

static bool floods(const struct point *point, struct finding *finding)
{
	const uint64_t traits = traits_of(&point->factors);
	const uint64_t wanted = TRAIT(BUFFER) | TRAIT(TIMED) | TRAIT(CLOSED);
	return (traits & (wanted | TRAIT(BOUNDED))) == wanted &&
	       ((traits & TRAIT(EXTERNAL)) || !(traits & TRAIT(SPAWNED))) &&
	       found(finding, "duration",
	             "If producers are faster than consumers, the queue grows without limit. Set "
	             "`mode = open` and a `rate`, or use `items`.",
	             "duration: scenario %s is a closed loop, but the engine %s is not bounded",
	             point->scenario->name, engine_names[point->factors.engine]);
}

static bool cuts_sizes(const struct point *point, struct finding *finding)
{
	const size_t cut = replay_sizes_cut(&point->factors);
	char payload[UNITS_TEXT_BYTES];
	if (cut == 0)
		return false;
	units_print_size(point->factors.payload_bytes, payload);
	finding->severity = (double)cut;
	return found(finding, "trace_size",
	             point->factors.payload_bytes < BOUNDED_BUFFER_ITEM_BYTES_MAX
	                 ? "Raise `payload`, or remove it to get the largest size."
	                 : "No item can be larger. Check the unit of `trace_size`.",
	             "trace_size exceeds payload in scenario %s: %zu item%s will be cut to %s",
	             point->scenario->name, cut, sentence_s(cut), payload);
}

/* One warning for each key that ${find} blames in the ${count} points of one scenario. */
static void warn_of_scenario(struct warnings *warnings, const struct point *points, size_t count,
                             check *find)
{
	const struct scenario *scenario = points->scenario;
	bool warned[SCENARIO_KEYS_MAX] = { false };
	for (size_t i = 0; i < count; i++) {
		struct finding finding = { .severity = 0 };
		if (!find(&points[i], &finding))
			continue;
		const struct axis *axis = scenario_axis(scenario, finding.key);
		if (warned[axis - scenario->axes])
			continue;
		for (size_t j = i + 1; j < count; j++) {
			struct finding other = { .severity = 0 };
			if (find(&points[j], &other) && strcmp(other.key, finding.key) == 0 &&
			    other.severity > finding.severity)
				finding = other;
		}
		const bool is_set = axis->place.line > 0 || axis->place.overridden;
		warning_print(warnings,
		              is_set ? axis->place : (struct place){ .line = scenario->line },
		              finding.advice, "%s", finding.headline);
		warned[axis - scenario->axes] = true;
	}
}

void heed_points(struct warnings *warnings, const struct matrix *matrix)
{
	static check *const checks[] = {
		injects_nothing, spares_server, ends_before_fault,    changes_link,
		gains_journal,   raises_tenure, cuts_profile,         has_constant_profile,
		has_no_arrival,  raises_lease,  simulates_heartbeats, outlasts_window,
		may_time_out,    cuts_sizes,    lacks_warmup,         drains_briefly,
		floods,          cannot_run
	};
	for (size_t first = 0, end = 0; first < matrix->point_count; first = end) {
		while (end < matrix->point_count &&
		       matrix->points[end].scenario == matrix->points[first].scenario)
			end++;
		for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++)
			warn_of_scenario(warnings, &matrix->points[first], end - first, checks[i]);
	}
}
