/* keys_table.h: initialisers for the rows of keys_table.c and keys_suite.c. */
#ifndef PERF_KEYS_TABLE_H
#define PERF_KEYS_TABLE_H

#include "monitor/base/clock.h"
#include "perf/base/units.h"
#include "keys.h"

#define SUITE(field)     KEY_OF_SUITE, .offset = offsetof(struct suite_settings, field)
#define SCENARIO(field)  KEY_OF_SCENARIO, .offset = offsetof(struct factors, field)
#define COUNT(low, high) .type = KEY_COUNT, .minimum = (low), .maximum = (high)
#define TIME(low, high)  .type = KEY_TIME, .minimum = (low), .maximum = (high)
#define SIZE(low, high)  .type = KEY_SIZE, .minimum = (low), .maximum = (high)
#define RATE(low, high)  .type = KEY_RATE, .minimum = (low), .maximum = (high)
#define PERCENT(high)    .type = KEY_PERCENT, .maximum = (high)*UNITS_PPM_PER_PERCENT
#define WORD(list)       .type = KEY_WORD, .words = (list)
/* For a key whose value was released as part of the point_id even where it does not apply. */
#define UNSETTLED(traits) .needs = (traits), .kept_without = (traits)
#define COST(field, low, text)                                                                     \
	SCENARIO(costs.field), TIME(low, DMONITOR_NS_PER_S),                                       \
	    .fallback = (text), .sweepable = true, .later = true, .needs = TRAIT(VIRTUAL)

/* Other files use keys_of(). */
extern const struct key keys_scenario[];
extern const size_t keys_scenario_count;

#endif
