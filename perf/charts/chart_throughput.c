/*
 * chart_throughput.c: the data of plots/throughput.gp. The points of a series (see chart_series.h)
 * are joined by lines only where the axis has an order: as many consumers as producers everywhere.
 * Otherwise each combination has its own position on the axis, sorted by the number of workers.
 */
#include "chart_against.h"

#include <math.h>
#include <string.h>

#include "../results/influence.h"
#include "chart_series.h"

/* Where the fastest is so many times as fast as the slowest, a linear axis would hide the slow
 * ones. */
enum { LINEAR_MOST = 50 };

/* What all that is drawn has in common. */
struct layout {
	bool ordered;
	bool paired, alone; /* all are producers and consumers; all are processes of one kind */
	bool logarithmic;
	double unit; /* operations a second to one on the axis */
	size_t per_panel;
};

static bool is_shown(const struct run_set *results, const struct run_set_point *point)
{
	(void)results;
	return point->throughput.count > 0;
}

static struct layout lay_out(const struct chart_against *chart)
{
	struct layout layout = { .ordered = true, .paired = true, .alone = true };
	double most = 0, least = INFINITY;

	for (size_t i = 0; i < chart->count; i++) {
		const struct run_set_point *point = chart->marks[i].point;

		layout.ordered &= chart->marks[i].x > 0 && point->producers == point->consumers;
		layout.paired &= point->producers >= 0;
		layout.alone &= point->producers < 0;
		most = fmax(most, point->throughput.bar_high);
		if (point->throughput.bar_low > 0)
			least = fmin(least, point->throughput.bar_low);
	}
	layout.ordered &= layout.paired || layout.alone;
	layout.unit = most >= 3000 ? 1000 : 1;
	layout.logarithmic = most > LINEAR_MOST * least;
	chart_page_number(chart->page, "logarithmic", layout.logarithmic);
	if (layout.logarithmic) {
		chart_page_log_axis(chart->page, "y", least / layout.unit, most / layout.unit);
	} else {
		chart_page_number(chart->page, "y_low", 0);
		chart_page_number(chart->page, "y_high", most * 1.05 / layout.unit);
	}
	return layout;
}

/* Ticks, and each mark's x. Neighbours of an ordered axis are log2 of their numbers apart. */
static void lay_out_axis(const struct chart_against *chart, const struct layout *layout)
{
	size_t ticks = 0;

	for (size_t i = 0; i < chart->count; i++) {
		struct chart_mark *mark = &chart->marks[i];
		char name[POINT_NAME_BYTES];

		if (i > 0 && run_set_same(mark[-1].point, mark->point, FACTOR_WORKERS)) {
			mark->x = mark[-1].x;
			continue;
		}
		mark->x = !layout->ordered ? (double)ticks
		          : layout->paired ? log2((double)mark->point->producers)
		                           : log2((double)mark->point->processes);
		point_name_factors(mark->point, 1u << FACTOR_WORKERS, name);
		name[strcspn(name, " ")] = '\0'; /* the axis says what they are */
		ticks++;
		chart_page_element(chart->page, "tick_at", ticks, mark->x);
		chart_page_entry(chart->page, "tick_name", ticks, name);
	}
	chart_page_text(chart->page, "x_label",
	                layout->paired  ? "producers x consumers"
	                : layout->alone ? "processes"
	                                : "processes, or producers x consumers");
	chart_page_number(chart->page, "ticks", (double)ticks);
	chart_page_number(chart->page, "x_low", chart->marks[0].x - 0.5);
	chart_page_number(chart->page, "x_high", chart->marks[chart->count - 1].x + 0.5);
}

/* How far to set a mark aside, so that bars at one place of a panel do not cover each other: by all
 * together not so far that they seem to belong to the next tick. */
static double aside(const struct chart_against *chart, const struct layout *layout, size_t index)
{
	size_t panel = chart->marks[index].line / layout->per_panel, before = 0, all = 0;

	for (size_t i = 0; i < chart->count; i++) {
		if (chart->marks[i].x != chart->marks[index].x ||
		    chart->marks[i].line / layout->per_panel != panel)
			continue;
		before += i < index;
		all++;
	}
	return all < 2 ? 0
	               : ((double)before - (double)(all - 1) / 2) *
	                     fmin(0.07, 0.25 / (double)(all - 1));
}

static void write_series(const struct chart_against *chart, const struct layout *layout,
                         size_t series)
{
	const struct run_set_point *first = chart_against_first(chart, series)->point;
	char factors[POINT_NAME_BYTES], name[POINT_NAME_BYTES];

	chart_series_factors(chart->results, first, factors);
	point_name_join(first->scenario, factors, name);
	chart_page_block(chart->page, name, "x,median,low,high,runs,producers,consumers");
	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread *spread = &mark->point->throughput;

		if (mark->line == series)
			fprintf(chart->page->data, "%.10g,%.10g,%.10g,%.10g,%zu,%lld,%lld\n",
			        mark->x + aside(chart, layout, i), spread->median / layout->unit,
			        spread->bar_low / layout->unit, spread->bar_high / layout->unit,
			        spread->count, mark->point->producers, mark->point->consumers);
	}
}

static void write_chart(struct chart_against *chart)
{
	struct layout layout = lay_out(chart);
	char untold[INFLUENCE_BYTES];

	lay_out_axis(chart, &layout);
	layout.per_panel = chart_against_legends(chart, true);
	chart_page_number(chart->page, "joined",
	                  layout.ordered && chart->marks[chart->count - 1].x > chart->marks[0].x);
	influence_name_untold(chart->results, untold);
	chart_page_text(chart->page, "untold", untold);
	chart_page_text(chart->page, "y_unit",
	                layout.unit > 1 ? "thousand operations/s" : "operations/s");
	for (size_t series = 0; series < chart->lines; series++)
		write_series(chart, &layout, series);
}

const struct chart_kind chart_throughput = {
	.axis = FACTOR_WORKERS,
	.by_series = true,
	.shown = is_shown,
	.write = write_chart,
	.nothing = "no successful run has a throughput value",
};
