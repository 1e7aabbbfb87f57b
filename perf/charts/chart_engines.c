/*
 * chart_engines.c: the data of plots/engines.gp: the same work on several systems. A row of panels
 * for each scenario, a panel for each measure, a line for each system that has played it, the best
 * one first; what else differs, such as how many contend, are the series.
 */
#include "chart_systems.h"

#include <float.h>
#include <math.h>
#include <string.h>

#include "../recovery/recovery_attempt.h"
#include "../base/utf8.h"

enum measure { RATE, P99, CPU, MESSAGES, GONE_ON, STUCK, LOST, MEASURES };

static const struct title {
	const char *text;
	double unit;
	const char *ticks; /* as gnuplot formats them */
	bool linear;       /* a share, from 0 to 100 % */
} titles[MEASURES] = {
	[RATE] = { "throughput [operations/s]", 1, "%.0s%c", false },
	[P99] = { "p99 latency", 1e9, "%.0s%cs", false },
	[CPU] = { "CPU time per operation", 1e9, "%.0s%cs", false },
	[MESSAGES] = { "messages per operation", 1, "%g", false },
	[GONE_ON] = { "recovery time", 1e9, "%.0s%cs", false },
	[STUCK] = { "no recovery [% of faults]", 0.01, "%g", true },
	[LOST] = { "signals lost [%]", 0.01, "%g", true },
};

struct engines {
	const struct run_set *results;
	struct chart_page *page;
	struct chart_systems systems;
	size_t lines[CHART_SYSTEMS_MAX]; /* of each system in the present row, from 1; 0: none */
	size_t panels;
};

static struct spread spread_of(const struct engines *chart, size_t index, enum measure measure)
{
	const struct run_set *results = chart->results;
	const struct run_set_point *point = &results->points[index];
	struct spread spread = { 0 };
	const bool of_waiters = strcmp(point->factors[FACTOR_WORKLOAD].text, "killed_waiter") == 0;
	const struct metric lost = { .column = "signals_lost", .over = "faults_kill" };
	char error[RUN_SET_ERROR_BYTES];
	double value;

	switch (measure) {
	case RATE:
		return point->throughput;
	case P99:
		value = chart_systems_p99_ns(&chart->systems, point);
		return (struct spread){ value >= 0, value, value, value, false, value, value };
	case CPU:
		return point->throughput.count > 0 ? point->cpu_ns : spread;
	case MESSAGES:
		return point->messages;
	case GONE_ON:
		return point->gone_on_ns;
	case STUCK: /* where signals are given, it is those that count */
		return of_waiters ? spread : point->stuck;
	default:
		if (!of_waiters || run_set_spread(results, point, &lost, &spread, error) != 0)
			return (struct spread){ 0 };
		spread.median /= RECOVERY_SIGNALS;
		spread.bar_low /= RECOVERY_SIGNALS;
		spread.bar_high /= RECOVERY_SIGNALS;
		return spread;
	}
}

/* Where one point is seen in a panel. */
struct mark {
	size_t series;
	double y; /* on its engine's line, those of all series beside each other */
	struct spread spread;
};

/* False: it is not there. */
static bool mark_of(const struct engines *chart, const struct chart_systems_row *row,
                    enum measure measure, size_t index, struct mark *mark)
{
	const struct run_set_point *point = &chart->results->points[index];
	const size_t system = chart_systems_place(&chart->systems, point);

	if (strcmp(point->scenario, row->scenario) != 0 || system == chart->systems.count ||
	    chart->lines[system] == 0)
		return false;
	mark->series = chart_systems_series(row, point);
	mark->y = (double)chart->lines[system] +
	          0.7 * (((double)mark->series + 0.5) / (double)row->series_count - 0.5);
	mark->spread = spread_of(chart, index, measure);
	return mark->series < row->series_count && mark->spread.count > 0 &&
	       (titles[measure].linear || mark->spread.median > 0);
}

/* From the least to the greatest of a panel; false: there is nothing in it. */
static bool find_range(const struct engines *chart, const struct chart_systems_row *row,
                       enum measure measure, double *low, double *high)
{
	struct mark mark;

	*low = INFINITY;
	*high = 0;
	for (size_t i = 0; i < chart->results->count; i++) {
		if (!mark_of(chart, row, measure, i, &mark))
			continue;
		*low = fmin(*low, mark.spread.bar_low / titles[measure].unit);
		*high = fmax(*high, mark.spread.bar_high / titles[measure].unit);
	}
	return *low <= *high;
}

/* A block for each series. */
static void write_marks(const struct engines *chart, const struct chart_systems_row *row,
                        enum measure measure)
{
	const double unit = titles[measure].unit;
	struct mark mark;

	for (size_t series = 0; series < row->series_count; series++) {
		chart_page_block(chart->page, titles[measure].text, "y,median,low,high");
		for (size_t i = 0; i < chart->results->count; i++) {
			if (!mark_of(chart, row, measure, i, &mark) || mark.series != series)
				continue;
			fprintf(chart->page->data, "%.3f,%.6g,%.6g,%.6g\n", mark.y,
			        mark.spread.median / unit, mark.spread.bar_low / unit,
			        mark.spread.bar_high / unit);
		}
	}
}

/* An operation of a lock is an enter and its exit, of which one may have to wait. */
static bool is_of_locks(const struct chart_systems_row *row)
{
	return strcmp(row->series[0]->factors[FACTOR_WORKLOAD].text, "lock") == 0;
}

/* Returns whether there is one. */
static bool write_panel(struct engines *chart, size_t row, size_t place, enum measure measure)
{
	const struct title *title = &titles[measure];
	double low, high;

	if (!find_range(chart, &chart->systems.rows[row], measure, &low, &high))
		return false;
	write_marks(chart, &chart->systems.rows[row], measure);
	chart->panels++;
	chart_page_element(chart->page, "panel_row", chart->panels, (double)row + 1);
	chart_page_element(chart->page, "panel_place", chart->panels, (double)place);
	chart_page_entry(chart->page, "panel_title", chart->panels,
	                 measure == P99 && is_of_locks(&chart->systems.rows[row])
	                     ? "p99 latency of enter"
	                     : title->text);
	chart_page_entry(chart->page, "panel_ticks", chart->panels, title->ticks);
	chart_page_element(chart->page, "linear", chart->panels, title->linear);
	chart_page_element(chart->page, "x_low", chart->panels,
	                   title->linear ? 0 : pow(10, floor(log10(low * 0.95))));
	chart_page_element(chart->page, "x_high", chart->panels,
	                   title->linear ? 105 : pow(10, ceil(log10(high * 1.05))));
	return true;
}

/* How good system ${place} is at best in ${row}: the more, the better. -INFINITY: it is not there.
 */
static double rate(const struct engines *chart, const struct chart_systems_row *row, size_t place)
{
	double best = -INFINITY;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];

		if (strcmp(point->scenario, row->scenario) != 0 || point->count == 0 ||
		    chart_systems_place(&chart->systems, point) != place)
			continue;
		if (!row->of_kills)
			best = fmax(best, point->throughput.median);
		else
			best = fmax(best, point->gone_on_ns.count > 0 ? -point->gone_on_ns.median
			                                              : -DBL_MAX);
	}
	return best;
}

/* Give each system of ${row} its line; how many there are. */
static size_t rank(struct engines *chart, const struct chart_systems_row *row)
{
	double rates[CHART_SYSTEMS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < chart->systems.count; i++)
		rates[i] = rate(chart, row, i);
	for (size_t i = 0; i < chart->systems.count; i++) {
		chart->lines[i] = rates[i] > -INFINITY;
		for (size_t k = 0; k < chart->systems.count && chart->lines[i] > 0; k++)
			chart->lines[i] += rates[k] > rates[i] || (rates[k] == rates[i] && k < i);
		count += chart->lines[i] > 0;
	}
	return count;
}

/* ${before} lines are in the rows above. */
static void name_row(const struct engines *chart, size_t index, size_t lines, size_t before)
{
	chart_page_entry(chart->page, "row_name", index + 1, chart->systems.rows[index].scenario);
	chart_page_element(chart->page, "row_lines", index + 1, (double)lines);
	chart_page_element(chart->page, "lines_before", index + 1, (double)before);
	for (size_t line = 1; line <= lines; line++) {
		size_t system = 0;

		while (chart->lines[system] != line)
			system++;
		chart_page_entry(chart->page, "line_name", before + line,
		                 chart->systems.engines[system]);
	}
}

/* Returns how many lines it has. */
static size_t write_row(struct engines *chart, size_t index, size_t before)
{
	const struct chart_systems_row *row = &chart->systems.rows[index];
	const size_t lines = rank(chart, row);
	const enum measure first = row->of_kills ? GONE_ON : RATE;
	const enum measure last = row->of_kills ? LOST : MESSAGES;
	size_t place = 1;

	name_row(chart, index, lines, before);
	chart_page_element(chart->page, "row_series", index + 1, (double)row->series_count);
	for (size_t i = 0; i < row->series_count; i++) {
		char name[POINT_NAME_BYTES];

		chart_systems_name(row, i, name);
		chart_page_series(chart->page, index * CHART_SERIES_MAX + i + 1, name, i + 1,
		                  i + 1);
	}
	for (enum measure measure = first; measure <= last; measure++)
		place += write_panel(chart, index, place, measure);
	return lines;
}

static size_t longest_name(const struct chart_systems *systems)
{
	size_t longest = 0;

	for (size_t i = 0; i < systems->count; i++) {
		if (utf8_width(systems->engines[i]) > longest)
			longest = utf8_width(systems->engines[i]);
	}
	return longest;
}

bool chart_engines(const struct run_set *results, struct chart_page *page)
{
	struct engines chart = { .results = results, .page = page };
	size_t lines = 0, most = 0;

	if (!(results->all.varying & FACTOR_BIT(FACTOR_ENGINE)))
		return chart_page_skip(page, "the results have only one engine");
	chart_systems_find(results, &chart.systems);
	if (chart.systems.row_count == 0) {
		chart_systems_free(&chart.systems);
		return chart_page_skip(page, "no scenario was run on more than one engine");
	}
	if (chart.systems.series_omitted)
		snprintf(page->reason, sizeof(page->reason),
		         "only the first %d series of a scenario are shown", CHART_SERIES_MAX);
	chart_page_crop(page, chart.systems.count, chart.systems.all, "systems");
	chart_page_number(page, "name_width", (double)longest_name(&chart.systems));
	chart_page_number(page, "rows", (double)chart.systems.row_count);
	chart_page_number(page, "series_max", CHART_SERIES_MAX);
	for (size_t row = 0; row < chart.systems.row_count; row++) {
		if (chart.systems.rows[row].series_count > most)
			most = chart.systems.rows[row].series_count;
	}
	chart_page_number(page, "series_most", (double)most);
	for (size_t row = 0; row < chart.systems.row_count; row++)
		lines += write_row(&chart, row, lines);
	chart_page_number(page, "lines", (double)lines);
	chart_systems_free(&chart.systems);
	chart_page_number(page, "panels", (double)chart.panels);
	return true;
}
