/*
 * chart_engines.c: the data of plots/engines.gp: one scenario on several systems. Each measure has
 * a panel, the main measure first, and each system a line, the best system first. Other parameters
 * that vary, such as the number of workers, form the series.
 */
#include "chart_systems.h"

#include <float.h>
#include <math.h>
#include <string.h>

#include "perf/analysis/waited.h"
#include "perf/recovery/recovery_attempt.h"
#include "perf/scenario/workload.h"
#include "monitor/base/sentence.h"
#include "monitor/base/utf8.h"
#include "chart_extremes.h"
#include "chart_metric.h"
#include "chart_series.h"

enum measure { LATENCY, RATE, P99, CPU, MESSAGES, GONE_ON, STUCK, LOST, MEASURES };

enum {
	TICKS_MAX = 8,     /* in the main panel; the others have room for half as many */
	LINEAR_RATIO = 20, /* a wider range of values gets a logarithmic axis */
};

static const struct title {
	const char *text;
	bool time;
	bool share; /* from 0 to 100 % */
} titles[MEASURES] = {
	[LATENCY] = { "mean latency", .time = true },
	[RATE] = { .text = "throughput" },
	[P99] = { "p99 latency", .time = true },
	[CPU] = { "CPU time per operation", .time = true },
	[MESSAGES] = { .text = "messages per operation" },
	[GONE_ON] = { "recovery time", .time = true },
	[STUCK] = { "no recovery [% of faults]", .share = true },
	[LOST] = { "signals lost [%]", .share = true },
};

struct engines {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_systems systems;
	struct chart_systems_row row;
	size_t lines[CHART_SYSTEMS_MAX]; /* of each system, from 1; 0: none */
	size_t panels;
	const struct metric *latency; /* the main measure of an open loop; otherwise NULL */
	bool by_mean;                 /* some runs are too short for that percentile */
};

static struct spread spread_of(const struct engines *chart, size_t index, enum measure measure)
{
	const struct run_set *results = chart->results;
	const struct run_set_point *point = &results->points[index];
	struct spread spread = { 0 };
	const bool of_waiters = workload_kills_waiter(point->factors[FACTOR_WORKLOAD].text);
	const struct metric lost = { .column = "signals_lost", .over = "faults_kill" };
	double value;
	bool at_least;

	switch (measure) {
	case LATENCY:
		if (chart->by_mean)
			return chart_metric_mean(results, point);
		return chart->latency ? run_set_column(results, point, chart->latency->column)
		                      : spread;
	case RATE:
		return chart_metric_throughput(results, point);
	case P99:
		if (chart->latency)
			return spread;
		value = chart_systems_p99_ns(&chart->systems, point, &at_least);
		return (struct spread){ value >= 0, value, .bar_low = value, .bar_high = value,
			                .ceiling.median = at_least ? INFINITY : 0 };
	case CPU:
		return point->throughput.count > 0 ? point->cpu_ns : spread;
	case MESSAGES:
		return point->messages;
	case GONE_ON:
		return point->gone_on_ns;
	case STUCK: /* where signals are given, it is those that count */
		return of_waiters ? spread : point->stuck;
	default:
		if (of_waiters)
			spread = run_set_metric(results, point, &lost);
		return chart_metric_scale(spread, 1.0 / RECOVERY_SIGNALS);
	}
}

/* The value that a panel shows for point ${index}. The count is 0 if the point is not there. */
static struct spread mark_of(const struct engines *chart, size_t index, enum measure measure)
{
	const struct run_set_point *point = &chart->results->points[index];
	struct spread spread = { 0 };

	if (point->scope == chart->page->scenario->scope &&
	    chart_systems_place(&chart->systems, point) < chart->systems.count &&
	    chart_systems_series(&chart->row, point) < chart->row.series_count)
		spread = spread_of(chart, index, measure);
	return titles[measure].share || spread.median > 0 ? spread : (struct spread){ 0 };
}

/* A block for one series. On an engine's line, the marks of all series are beside each other. */
static void write_marks(const struct engines *chart, size_t series, enum measure measure,
                        double unit)
{
	const double aside = 0.8 * (((double)series + 0.5) / (double)chart->row.series_count - 0.5);

	chart_page_block(chart->page, titles[measure].text, "y,median,low,high,lower_bound");
	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];
		const struct spread mark = mark_of(chart, i, measure);

		if (mark.count == 0 || chart_systems_series(&chart->row, point) != series)
			continue;
		chart_page_draws(chart->page, point, measure == RATE ? "ops_per_second" : NULL);
		chart_page_feature(chart->page, "ring", mark.ceiling.median > 0);
		fprintf(chart->page->data, "%.3f,%.6g,%.6g,%.6g,%d\n",
		        (double)chart->lines[chart_systems_place(&chart->systems, point)] + aside,
		        mark.median / unit, mark.bar_low / unit, mark.bar_high / unit,
		        mark.ceiling.median > 0);
	}
}

/* An operation of a lock is an enter and its exit, of which one may have to wait. */
static bool is_of_locks(const struct chart_systems_row *row)
{
	return strcmp(row->series[0]->factors[FACTOR_WORKLOAD].text, "lock") == 0;
}

static void add_tick(const struct engines *chart, size_t *count, double value)
{
	chart_page_element(chart->page, "tick_at", (chart->panels - 1) * TICKS_MAX + ++*count,
	                   value);
}

/* Ticks at 1, 2 and 5 times a power of ten; if those are too many, at 1 and 3, or at powers only.
 * Returns their number. */
static size_t write_log_ticks(const struct engines *chart, double low, double high, size_t most)
{
	static const double multiples[][3] = { { 1 }, { 1, 3 }, { 1, 2, 5 } };
	const double decades = log10(high / low), room = ((double)most - 0.5) / decades;
	const size_t per_decade = (size_t)fmax(1, fmin(3, room));
	const int stride = (int)ceil(decades / (double)most);
	size_t count = 0;

	for (int power = (int)floor(log10(low)); power <= (int)log10(high); power++) {
		for (size_t i = 0; i < per_decade && power % stride == 0; i++) {
			const double value = multiples[per_decade - 1][i] * pow(10, power);

			if (value >= low && value <= high && count < TICKS_MAX)
				add_tick(chart, &count, value);
		}
	}
	return count;
}

/* Fit the axis of the current panel to the values from ${low} to ${high}. */
static void write_axis(const struct engines *chart, bool share, double low, double high)
{
	const bool is_main = chart->panels == 1;
	const bool logarithmic =
	    !share && low > 0 && high > LINEAR_RATIO * low && isfinite(high / low);
	const double label_room = is_main ? 0.11 : 0.05; /* the main panel prints the values */
	size_t ticks = 0;

	if (logarithmic) {
		const double ratio = high / low;

		low /= pow(ratio, 0.05);
		high *= pow(ratio, label_room);
		ticks = write_log_ticks(chart, low, high, is_main ? TICKS_MAX : TICKS_MAX / 2);
	} else {
		high = (share ? 100 : high) * (1 + label_room);
		low = share ? -5 : 0;
		const double step = chart_page_step(is_main ? high * 0.6 : high);

		while (ticks < TICKS_MAX && (double)ticks * step <= high)
			add_tick(chart, &ticks, (double)ticks * step);
	}
	chart_page_element(chart->page, "logarithmic", chart->panels, logarithmic);
	chart_page_element(chart->page, "ticks", chart->panels, (double)ticks);
	chart_page_element(chart->page, "x_low", chart->panels, low);
	chart_page_element(chart->page, "x_high", chart->panels, high);
}

/* The measure by which the systems are ordered. */
static enum measure main_measure(const struct engines *chart)
{
	if (chart->row.of_kills)
		return GONE_ON;
	return chart->latency ? LATENCY : RATE;
}

static const char *name_measure(const struct engines *chart, enum measure measure)
{
	return measure == LATENCY && !chart->by_mean ? chart->latency->label : titles[measure].text;
}

/* A measure without values has no panel. */
static void write_panel(struct engines *chart, enum measure measure)
{
	const struct title *title = &titles[measure];
	double low = INFINITY, high = 0, unit = title->share ? 0.01 : 1;
	char text[POINT_NAME_BYTES];

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct spread mark = mark_of(chart, i, measure);

		low = mark.count > 0 ? fmin(low, mark.bar_low) : low;
		high = fmax(high, mark.bar_high);
	}
	if (low > high)
		return;
	sentence(text, sizeof(text), "%s%s", name_measure(chart, measure),
	         measure == P99 && is_of_locks(&chart->row) ? " of enter" : "");
	if (title->time) {
		sentence_append(text, sizeof(text), " [%s]",
		                chart_page_unit_of(fmax(sqrt(low * high), high / 100), &unit));
	} else if (measure == RATE) {
		sentence_append(text, sizeof(text), " [operations%s]", units_of_rate(high, &unit));
		unit = 1 / unit;
	}
	const double stored = title->time ? 1e9 : title->share ? 0.01 : 1; /* the data's unit */

	for (size_t series = 0; series < chart->row.series_count; series++)
		write_marks(chart, series, measure, stored);
	chart_page_feature(chart->page, "order", measure == main_measure(chart));
	chart_page_feature(chart->page, "p99", measure == P99);
	chart_page_entry(chart->page, "panel_title", ++chart->panels, text);
	chart_page_element(chart->page, "x_scale", chart->panels, stored / unit);
	chart_page_element(chart->page, "is_time", chart->panels, title->time);
	write_axis(chart, title->share, low / unit, high / unit);
}

/* How good system ${place} is at best: the more, the better. -INFINITY: it is not there. */
static double rate(const struct engines *chart, size_t place)
{
	double best = -INFINITY;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];

		if (point->scope != chart->page->scenario->scope || point->count == 0 ||
		    chart_systems_place(&chart->systems, point) != place)
			continue;
		const enum measure main = main_measure(chart);
		const struct spread value = spread_of(chart, i, main);

		best = fmax(best, value.count == 0 ? -DBL_MAX
		                  : main == RATE   ? value.median
		                                   : -value.median);
	}
	return best;
}

/* Give each system its line; how many there are. */
static size_t rank(struct engines *chart)
{
	double rates[CHART_SYSTEMS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < chart->systems.count; i++)
		rates[i] = rate(chart, i);
	for (size_t i = 0; i < chart->systems.count; i++) {
		chart->lines[i] = rates[i] > -INFINITY;
		for (size_t k = 0; k < chart->systems.count && chart->lines[i] > 0; k++)
			chart->lines[i] += rates[k] > rates[i] || (rates[k] == rates[i] && k < i);
		count += chart->lines[i] > 0;
	}
	return count;
}

static void name_system(const char *engine, char name[POINT_NAME_BYTES])
{
	sentence(name, POINT_NAME_BYTES, "%s%s", run_set_is_dmonitor(engine) ? "d" : "", engine);
}

/* The best value that system ${place} has drawn in the main panel; its point is NULL without any.
 */
static struct chart_extreme best_of(const struct engines *chart, size_t place)
{
	const enum measure main = main_measure(chart);
	struct chart_extremes own = { 0 };

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];
		const struct spread mark = mark_of(chart, i, main);

		if (mark.count > 0 && chart_systems_place(&chart->systems, point) == place)
			chart_extremes_add(&own, point, mark.median, mark.ceiling.median > 0);
	}
	if (main == RATE)
		return own.high;
	return own.steady_low.point ? own.steady_low : own.low;
}

/* The title states the range of the systems' best values in the main panel. */
static void state_range(const struct engines *chart)
{
	const enum measure main = main_measure(chart);
	struct chart_page *page = chart->page;
	struct chart_extremes systems = { 0 };
	struct chart_extreme *const named[] = { &systems.low, &systems.high, &systems.steady_low,
		                                &systems.steady_high };
	char subject[POINT_NAME_BYTES], names[sizeof(named) / sizeof(*named)][POINT_NAME_BYTES];
	size_t stuck = 0;

	for (size_t place = 0; place < chart->systems.count; place++) {
		const struct chart_extreme best = best_of(chart, place);

		if (best.point)
			chart_extremes_add(&systems, best.point, best.value, best.at_least);
		stuck += chart->row.of_kills && rate(chart, place) == -DBL_MAX;
	}
	if (!systems.low.point)
		return;

	for (size_t i = 0; i < sizeof(named) / sizeof(*named) && named[i]->point; i++) {
		name_system(named[i]->point->factors[FACTOR_ENGINE].text, names[i]);
		named[i]->name = names[i];
	}
	sentence(subject, sizeof(subject), "The %s%s", chart->row.series_count > 1 ? "best " : "",
	         name_measure(chart, main));
	chart_extremes_title(page, &systems, subject,
	                     main == RATE ? CHART_OPERATIONS_PER_S : CHART_TIME_NS);
	if (stuck > 0)
		sentence_append(page->finding, sizeof(page->finding),
		                "; %zu system%s did not recover in time", stuck, sentence_s(stuck));
}

static void name_lines(const struct engines *chart, size_t lines)
{
	size_t longest = 0;

	for (size_t i = 0; i < chart->systems.count; i++) {
		const char *engine = chart->systems.engines[i];
		const size_t line = chart->lines[i];
		const bool own = run_set_is_dmonitor(engine);
		char name[POINT_NAME_BYTES];

		if (line == 0)
			continue;
		name_system(engine, name);
		chart_page_entry(chart->page, "line_name", line, name);
		chart_page_element(chart->page, "is_dmonitor", line, own);
		chart_page_element(chart->page, "never_recovered", line,
		                   chart->row.of_kills && rate(chart, i) == -DBL_MAX);
		if (utf8_width(name) > longest)
			longest = utf8_width(name);
	}
	chart_page_number(chart->page, "lines", (double)lines);
	chart_page_number(chart->page, "name_width", (double)longest);
}

static const struct question {
	const char *workload, *text;
} questions[] = {
	{ "producer_consumer",
	  "How fast does each system pass items from producers to consumers?" },
	{ "lock", "How fast does each system acquire and release a lock?" },
	{ "ping_pong", "How fast does each system wake a waiting process?" },
	{ "broadcast", "How fast does each system wake all waiting processes?" },
	{ "mixed", "How fast is each system with a mix of buffer and lock operations?" },
	{ "killed_holder", "How soon is a lock available again after its owner is killed?" },
	{ "stopped_holder", "How soon is a lock available again after its owner is stopped?" },
	{ "killed_waiter",
	  "Do signals reach the remaining waiters after a waiter is killed, and how soon?" },
	{ "killed_queued", "How soon does a lock pass a process that is killed in its queue?" },
	{ "killed_signalled",
	  "Does a signal pass to another waiter if its receiver is killed, and how soon?" },
	{ "killed_listener",
	  "Do broadcasts reach the remaining waiters after a waiter is killed, and how soon?" },
};

static const char *question_of(const struct chart_systems_row *row)
{
	const char *workload = row->series[0]->factors[FACTOR_WORKLOAD].text;
	const bool several = row->varying & FACTOR_BIT(FACTOR_WORKLOAD);

	for (size_t i = 0; i < sizeof(questions) / sizeof(*questions) && !several; i++) {
		if (strcmp(questions[i].workload, workload) == 0)
			return questions[i].text;
	}
	return "How does each system perform on the same workload?";
}

/* Find the first point of ${row} that ran on ${engine} (NULL: any), and reduce ${set} to the
 * factors in which all such points agree. Returns NULL if there is no such point. */
static const struct run_set_point *find_shared(const struct run_set *results,
                                               const struct chart_systems_row *row,
                                               const char *engine, factor_set *set)
{
	const struct run_set_point *first = NULL;

	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];

		if (strcmp(point->scenario, row->scenario) != 0 || point->runs == 0 ||
		    (engine && strcmp(point->factors[FACTOR_ENGINE].text, engine) != 0))
			continue;
		first = first ? first : point;
		for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
			if (!run_set_same(first, point, factor))
				*set &= ~FACTOR_BIT(factor);
		}
	}
	return first;
}

/* Name the settings that all points of ${row} share, and then those of the engine `monitor` that
 * other engines lack or set differently. */
static void name_settings(const struct run_set *results, const struct chart_systems_row *row,
                          char text[POINT_NAME_BYTES])
{
	static const enum factor named[] = {
		FACTOR_WORKLOAD, FACTOR_OPTIONS, FACTOR_RTT,  FACTOR_STORAGE,    FACTOR_BATCH,
		FACTOR_ACK,      FACTOR_EXIT,    FACTOR_LEND, FACTOR_DURABILITY, FACTOR_WORKERS,
		FACTOR_CAPACITY, FACTOR_PAYLOAD, FACTOR_RATE,
	};
	char common[POINT_NAME_BYTES], special[POINT_NAME_BYTES] = "";
	factor_set shared = 0;

	for (size_t i = 0; i < sizeof(named) / sizeof(*named); i++)
		shared |= FACTOR_BIT(named[i]);
	factor_set own = shared;
	const struct run_set_point *any = find_shared(results, row, NULL, &shared);
	const struct run_set_point *monitor = find_shared(results, row, "monitor", &own);

	point_name_factors(any, shared, common);
	if (monitor)
		point_name_factors(monitor, own & ~shared, special);
	sentence(text, POINT_NAME_BYTES, "%s%s%s%s", common, *common && *special ? "; " : "",
	         *special ? "dmonitor: " : "", special);
}

/* State each time limit after which the harness gave up on a recovery or a signal. */
static void name_limits(const struct engines *chart, char text[POINT_NAME_BYTES])
{
	const struct run_set_scope *scope = chart->page->scenario->scope;
	char waited[WAITED_BYTES], own[POINT_NAME_BYTES];

	*text = '\0';
	for (size_t i = 0; i < scope->count && chart->row.of_kills; i++) {
		const struct run_set_point *point = run_set_member(chart->results, scope, i);

		sentence(own, sizeof(own), " Waited up to %s; %s.",
		         waited_for_recovery(point, waited), waited_remedy(point));
		if (point->stuck.count > 0 && !strstr(text, own))
			sentence_append(text, POINT_NAME_BYTES, "%s", own);
	}
}

static void write_texts(const struct engines *chart)
{
	const struct chart_systems_row *row = &chart->row;
	struct chart_page *page = chart->page;
	char text[POINT_NAME_BYTES];

	chart_page_text(page, "scenario", row->scenario);
	chart_page_text(page, "question", question_of(row));
	name_limits(chart, text);
	chart_page_text(page, "limits", text);
	name_settings(chart->results, row, text);
	chart_page_text(page, "shared_settings", text);
	chart_page_number(page, "series", (double)row->series_count);
	for (size_t i = 0; i < row->series_count; i++) {
		chart_systems_name(row, i, text);
		chart_page_series(page, i + 1, text, chart_series_colour(i), i + 1);
	}
	if (row->series_omitted)
		snprintf(page->reason, sizeof(page->reason), "Only %d series are shown.",
		         CHART_SERIES_MAX);
	chart_page_crop(page, chart->systems.count, chart->systems.all, "systems");
}

bool chart_engines(const struct run_set *results, struct chart_page *page)
{
	struct engines chart = { .results = results, .page = page };

	if (!(results->all.varying & FACTOR_BIT(FACTOR_ENGINE)))
		return chart_page_skip(page, "the results have only one engine");
	if (!page->scenario)
		return chart_page_skip(page, "no scenario was run on more than one engine");
	chart_systems_find(results, &chart.systems);
	chart.row = chart_systems_row_of(results, page->scenario);
	if (chart.row.series_omitted)
		chart_systems_fill(results, page->ranked, &chart.row);
	size_t compared = 0; /* points */

	for (size_t i = 0; i < results->count; i++)
		compared += (results->points[i].scope->varying & FACTOR_BIT(FACTOR_ENGINE)) != 0;
	page->answers = !chart.row.series_omitted && 2 * compared > results->count;
	if (!chart.row.of_kills && page->scenario->free_metric->better == METRIC_LESS)
		chart.latency = page->scenario->free_metric;
	for (size_t i = 0; chart.latency && i < page->scenario->scope->count; i++) {
		const struct run_set_point *point =
		    run_set_member(results, page->scenario->scope, i);

		chart.by_mean |= point->count > 0 &&
		                 run_set_column(results, point, chart.latency->column).count == 0;
	}
	name_lines(&chart, rank(&chart));
	write_texts(&chart);
	state_range(&chart);
	const enum measure last = chart.row.of_kills ? LOST : MESSAGES;

	for (enum measure measure = chart.row.of_kills ? GONE_ON : LATENCY; measure <= last;
	     measure++)
		write_panel(&chart, measure);
	chart_systems_free(&chart.systems);
	chart_page_number(page, "panels", (double)chart.panels);
	chart_page_number(page, "ticks_max", TICKS_MAX);
	return chart.panels > 0 ||
	       chart_page_skip(page, "the scenario has no successful run with a measurement");
}
