/* limit_group.c: see limit_group.h. */
#include "limit_group.h"

#include <math.h>
#include <string.h>

#include "monitor/base/sentence.h"

#define APPEND(text, ...) sentence_append(text, FINDING_BYTES, __VA_ARGS__)

/* A smaller share of futile entries is not worth a mention. */
#define FUTILE_MIN 0.1

/* Nor is a delay that takes a smaller share of the monitor's time. */
#define DELAY_MIN 0.3

bool limit_group_matches(const struct point_limit *a, const struct point_limit *b)
{
	return a->resources == b->resources && isnan(a->excess) == isnan(b->excess) &&
	       strcmp(a->remedy, b->remedy) == 0;
}

/* Whether only workers limit ${point}, and they spend most of their time in calls. */
static bool is_calling(const struct run_set *results, const struct run_set_point *point)
{
	static const char *const columns[BUDGET_ROLES] = { "producer_call_ratio",
		                                           "consumer_call_ratio",
		                                           "process_call_ratio" };
	unsigned resources = point->limit.resources;
	for (enum resource role = 0; role <= RESOURCE_PROCESSES; role++) {
		if (run_set_column(results, point, columns[role]).median > 0.5)
			resources &= ~RESOURCE_BIT(role);
	}
	return resources == 0;
}

bool limit_group_is_synced(const struct run_set_point *point)
{
	const char *journal = run_set_setting(point, "journal");
	const bool has_data = strcmp(run_set_setting(point, "storage"), "server") == 0 ||
	                      strcmp(run_set_setting(point, "storage"), "variables") == 0;

	return strcmp(journal, "full") == 0 || (strcmp(journal, "data") == 0 && has_data);
}

/* The share of a monitor's time that passes if each operation delays it by ${delay_ns}. */
static double share_of_handovers(const struct run_set *results, const struct run_set_point *point,
                                 double delay_ns)
{
	const double monitors =
	    fmax(point->factors[factor_of_key(keys_named("monitors"))].number, 1);
	return delay_ns / 1e9 * run_set_column(results, point, "ops_per_second").median / monitors;
}

/* Whether round trips take much of a monitor's time. Each operation needs a handover, unless the
 * monitor is lent, and a client that polls has other delays. */
static bool is_distant(const struct run_set *results, const struct run_set_point *point)
{
	if (strcmp(run_set_setting(point, "engine"), "monitor") != 0 ||
	    strcmp(run_set_setting(point, "lend"), "yes") == 0)
		return false;
	return share_of_handovers(results, point, point->factors[FACTOR_RTT].number) >= DELAY_MIN;
}

/* Whether a monitor spends much of its time granted to a client that has not polled yet. That takes
 * half an interval on average. */
static bool is_polled(const struct run_set *results, const struct run_set_point *point)
{
	return share_of_handovers(results, point, point->factors[FACTOR_POLL].number / 2) >=
	       DELAY_MIN;
}

void limit_group_add(struct limit_group *group, const struct run_set *results,
                     const struct run_set_point *point)
{
	if (group->count++ == 0) {
		group->limit = &point->limit;
		group->low = group->high = NAN;
	}
	group->calling += is_calling(results, point);
	group->distant += is_distant(results, point);
	group->polled += is_polled(results, point);
	group->synced += limit_group_is_synced(point);
	group->low = fmin(group->low, point_limit_share(&point->limit));
	group->high = fmax(group->high, point_limit_share(&point->limit));
	group->futile =
	    fmax(group->futile, run_set_column(results, point, "monitor_futile_ratio").median);
}

static void print_resources(unsigned resources, char text[FINDING_BYTES])
{
	const char *separator = "";
	for (enum resource resource = 0; resource < RESOURCES; resource++) {
		if (!(resources & RESOURCE_BIT(resource)))
			continue;
		resources &= ~RESOURCE_BIT(resource);
		APPEND(text, "%s%s", separator, resource_kinds[resource].phrase);
		separator = (resources & (resources - 1)) != 0 ? ", " : " and ";
	}
}

/* Of several resources, only the first to be relieved has a stored utilisation. An overload never
 * reads as 100 %. */
static void print_share(const struct limit_group *group, char text[FINDING_BYTES])
{
	const unsigned resources = group->limit->resources;
	const bool is_demand = !isnan(group->limit->excess);
	const double low = round(100 * group->low), high = round(100 * group->high);
	if (is_demand && high <= 100) {
		APPEND(text, "a demand of just over 100 %%");
		return;
	}

	APPEND(text, "%s", is_demand ? "a demand of " : "");
	if ((resources & (resources - 1)) != 0)
		APPEND(text, "up to ");
	else if (low < high)
		APPEND(text, "%s%.0f to ", is_demand && low <= 100 ? "just over " : "", low);
	APPEND(text, "%.0f %%%s", high, is_demand ? "" : " busy");
	if (!is_demand && group->limit->overloaded && !group->limit->constant_rate)
		APPEND(text, " on average, but not enough for the peaks");
}

static void print_causes(const struct limit_group *group, char text[FINDING_BYTES])
{
	const bool has_monitor = group->limit->resources & RESOURCE_BIT(RESOURCE_MONITOR);
	const bool is_calling = group->calling == group->count;
	if (is_calling)
		APPEND(text, ", mostly with calls rather than work");
	if (has_monitor && group->distant == group->count)
		APPEND(text, "; each handover takes a round trip");
	if (has_monitor && group->polled == group->count)
		APPEND(text, "; each handover waits for a poll");
	if ((is_calling || has_monitor) && group->synced == group->count)
		APPEND(text, "; each change waits for the journal's disk");
	if (has_monitor && group->futile >= FUTILE_MIN)
		APPEND(text, "; %s%.0f %% of the entries find the buffer full or empty",
		       group->count > 1 ? "up to " : "", 100 * group->futile);
}

void limit_group_print(const struct limit_group *group, bool figures, char text[FINDING_BYTES])
{
	const unsigned resources = group->limit->resources;
	print_resources(resources, text);
	if (resources == RESOURCE_BIT(RESOURCE_MONITOR))
		APPEND(text, ", which serves one worker at a time");

	if (figures) {
		APPEND(text, " (");
		print_share(group, text);
		print_causes(group, text);
		APPEND(text, ")");
	} else if (group->synced > 0) {
		APPEND(text, " (synced)");
	}
	APPEND(text, ": %s", group->limit->remedy);
}

void limit_group_print_rate(const struct limit_group *group, char text[FINDING_BYTES])
{
	const bool has_peaks = !group->limit->constant_rate;
	APPEND(text,
	       " %s system keeps up with the arrivals; its busiest resource is %s%.0f %% busy.",
	       has_peaks ? "On average, the" : "The", group->count > 1 ? "up to " : "",
	       100 * group->high);
	if (has_peaks)
		APPEND(text, " For shorter waits in the peaks, %s.", group->limit->remedy);
}
