/* keys_suite.c: the keys of [suite], and those that combine and check scenarios. */
#include "keys_table.h"

static const char *const orders[] = { "interleaved", "sequential", "random", NULL };
static const char *const quicks[] = { "no", "yes", NULL };

static const struct key suite_keys[] = {
	{ "schema", SUITE(schema), COUNT(1, 1), .fallback = "1",
	  .help = "Version of the scenario file syntax. A program that does not support the given "
	          "version rejects the file." },
	{ "name", SUITE(name), .type = KEY_NAME, .fallback = "",
	  .help = "Name of the suite, used for its run directory and in the results. The default "
	          "is the file name without `.ini`." },
	{ "description", SUITE(description), .type = KEY_TEXT, .fallback = "",
	  .help = "One line that describes what the suite measures." },
	{ "order", SUITE(order), WORD(orders), .fallback = "interleaved",
	  .help = "Order of the runs. `interleaved` runs every point once, then every point again, "
	          "so that changes in the machine's speed affect all points equally. `random` does "
	          "the same, but shuffles the points in each round, using `seed`. `sequential` "
	          "runs all repetitions of a point before the next point." },
	{ "seed", SUITE(seed), COUNT(0, INT64_MAX), .fallback = "1",
	  .help = "Seed for everything that is chosen at random: work times, arrivals, faults and "
	          "the `random` order. Each run derives its own seed from this value." },
	{ "repetitions", SUITE(repetitions), COUNT(1, 1000), .fallback = "3",
	  .help = "Number of runs of each point, for scenarios that do not set `repetitions` "
	          "themselves." },
	{ "max_repetitions", SUITE(max_repetitions), COUNT(0, 1000), .fallback = "0",
	  .help = "Maximum number of runs of a point that misses its `ci_target`, for scenarios "
	          "that do not set `max_repetitions` themselves." },
	{ "ci_target", SUITE(ci_target_ppm), PERCENT(100), .fallback = "0",
	  .help = "Target precision of each point's median throughput, for scenarios that do not "
	          "set `ci_target` themselves." },
	{ "cooldown", SUITE(cooldown_ns), TIME(0, 3600 * DMONITOR_NS_PER_S), .fallback = "0",
	  .help = "Idle time before each run except the first, for scenarios that do not set "
	          "`cooldown` themselves." },
	{ "max_total", SUITE(max_total_ns), TIME(0, 30 * 86400 * DMONITOR_NS_PER_S),
	  .fallback = "0",
	  .help = "Time limit for the whole suite; 0 means no limit. The suite does not start if "
	          "its estimated duration exceeds the limit, and no further run starts once the "
	          "limit has passed. `run --yes` ignores the limit." },
	{ "quick", SUITE(quick), WORD(quicks), .fallback = "no",
	  .help = "`yes` has the same effect as `run --quick`: each point runs once, the runs are "
	          "shortened, and every result row is marked as quick." },
};

static const struct key rule_keys[] = {
	{ "extends", KEY_OF_RULES, KEY_SCENARIO, .fallback = "",
	  .help = "Starts this scenario as a copy of the named scenario instead of `[defaults]`. "
	          "Keys in this section, including `skip` and `expect`, replace the copied values. "
	          "Allowed only in `[scenario NAME]`." },
	{ "include", KEY_OF_RULES, KEY_FILES, .fallback = "",
	  .help =
	      "Adds the keys in these files to the current section, which may also be `[suite]`. "
	      "The files must not contain sections. Keys that the section sets itself take "
	      "precedence. A relative path is resolved from the directory of the scenario file." },
	{ "skip", KEY_OF_RULES, KEY_SKIPS, .fallback = "none",
	  .help = "Omits every point that matches all `KEY=VALUE` pairs of a group. Spaces "
	          "separate the pairs and commas separate the groups. Each pair names one value of "
	          "an axis. For example, `skip = producers=8 capacity=1, payload=1 KiB` omits the "
	          "points with 8 producers and capacity 1, and all points with 1 KiB items." },
	{ "expect", KEY_OF_RULES, KEY_EXPECTATIONS, .fallback = "none",
	  .help = "Conditions that every run must meet, separated by commas, for example `expect = "
	          "audit = ok, put_p99_ns <= 50 ms`. Each condition names a result column (see "
	          "`performance_test help columns`). The name of a text column alone means `COLUMN "
	          "= ok`. An empty cell fails its condition: a p99 needs 1,000 operations per run, "
	          "and a p99.9 needs 10,000. `run` prints PASS or FAIL for each condition, and "
	          "exits with status 3 if any condition fails." },
};

const struct key *keys_of(enum key_section section, size_t *count)
{
	switch (section) {
	case KEY_OF_SUITE:
		*count = sizeof(suite_keys) / sizeof(suite_keys[0]);
		return suite_keys;
	case KEY_OF_RULES:
		*count = sizeof(rule_keys) / sizeof(rule_keys[0]);
		return rule_keys;
	default:
		*count = keys_scenario_count;
		return keys_scenario;
	}
}
