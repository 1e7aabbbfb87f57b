/*
 * chart_storage.c: the data of plots/storage.gp. Points that differ in nothing but where their
 * items lie make a pair; a panel shows the pairs that differ from each other in nothing but one
 * factor, the capacity or the payload: what an operation costs in either storage, and the ratio.
 */
#include "chart_against.h"

#include <math.h>
#include <string.h>

#include "chart_extremes.h"

enum { PANELS = 2, STORAGES = 2, TICK_BYTES = 32 };

static const char *const storages[STORAGES] = { "shared_memory", "variables" };

static bool has_cost(const struct run_set_point *point, size_t storage)
{
	return point->cpu_ns.count > 0 &&
	       strcmp(point->factors[FACTOR_STORAGE].text, storages[storage]) == 0;
}

/* The point in variables that ${point} is compared with: of its own scenario, if there are several.
 */
static const struct run_set_point *other_of(const struct run_set *results,
                                            const struct run_set_point *point)
{
	const struct run_set_point *found = NULL;

	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *other = &results->points[i];

		if (has_cost(other, 1) && run_set_alike(point, other, FACTOR_BIT(FACTOR_STORAGE)) &&
		    (!found || other->scope == point->scope))
			found = other;
	}
	return found;
}

static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	const struct run_set_point *other = has_cost(point, 0) ? other_of(results, point) : NULL;

	if (other) {
		y[0] = point->cpu_ns;
		y[1] = other->cpu_ns;
	}
	return other != NULL;
}

static const struct panel {
	struct chart_kind kind;
	const char *label;
	factor_set
	    fixed; /* what all pairs of a panel share, of the two factors that panels are about */
} panels[PANELS] = {
	{ { .axis = FACTOR_CAPACITY, .measure = measure },
	  "buffer capacity [items, log scale]",
	  FACTOR_BIT(FACTOR_PAYLOAD) },
	{ { .axis = FACTOR_PAYLOAD, .measure = measure },
	  "payload size [bytes, log scale]",
	  FACTOR_BIT(FACTOR_CAPACITY) },
};

/* Keep the longest row of pairs, if there are two of them at least. */
static void keep_longest(struct chart_against *chart)
{
	size_t longest = 0, most = 1, kept = 0;

	for (size_t line = 0; line < chart->lines; line++) {
		size_t count = 0;

		for (size_t i = 0; i < chart->count; i++)
			count += chart->marks[i].line == line;
		if (count > most) {
			most = count;
			longest = line;
		}
	}
	for (size_t i = 0; i < chart->count && most > 1; i++) {
		if (chart->marks[i].line == longest)
			chart->marks[kept++] = chart->marks[i];
	}
	chart->count = kept;
}

static double ratio(const struct chart_mark *mark)
{
	return mark->y[1].median / mark->y[0].median;
}

/* "8", "512", "2K": what has room below an axis. */
static void name_tick(double value, enum factor axis, char text[TICK_BYTES])
{
	bool thousands = axis == FACTOR_PAYLOAD && value >= 1024 && fmod(value, 1024) == 0;

	snprintf(text, TICK_BYTES, "%.15g%s", thousands ? value / 1024 : value,
	         thousands ? "K" : "");
}

/* The axes of panel ${index}: its ticks are arrays of their own, tick_1, tick_2. */
static void lay_out(const struct chart_against *chart, size_t index, const char *fixed)
{
	const struct panel *panel = (const struct panel *)(const void *)chart->kind;
	const double low = chart->marks[0].x, high = chart->marks[chart->count - 1].x;
	char at[32], name[32], text[TICK_BYTES];

	chart_page_element(chart->page, "x_low", index, low / pow(high / low, 0.06));
	chart_page_element(chart->page, "x_high", index, high * pow(high / low, 0.06));
	chart_page_entry(chart->page, "x_label", index, panel->label);
	chart_page_entry(chart->page, "fixed", index, fixed);
	chart_page_element(chart->page, "ticks", index, (double)chart->count);
	snprintf(at, sizeof(at), "tick_at_%zu", index);
	snprintf(name, sizeof(name), "tick_name_%zu", index);
	for (size_t i = 0; i < chart->count; i++) {
		chart_page_element(chart->page, at, i + 1, chart->marks[i].x);
		name_tick(chart->marks[i].x, panel->kind.axis, text);
		chart_page_entry(chart->page, name, i + 1, text);
	}
}

/* Three blocks: a cost of each storage, and the ratio. */
static void write_panel(const struct chart_against *chart, size_t index, double unit_ns)
{
	const struct panel *panel = (const struct panel *)(const void *)chart->kind;
	char title[2 * POINT_NAME_BYTES], fixed[POINT_NAME_BYTES];

	point_name_factors(chart->marks[0].point, panel->fixed, fixed);
	lay_out(chart, index, fixed);
	for (size_t i = 0; i < chart->count; i++) {
		chart_page_draws(chart->page, chart->marks[i].point, NULL);
		chart_page_draws(chart->page, other_of(chart->results, chart->marks[i].point),
		                 NULL);
	}
	for (size_t storage = 0; storage < STORAGES; storage++) {
		snprintf(title, sizeof(title), "%s, %s", storages[storage], fixed);
		chart_against_block(chart, chart->marks->line, storage, unit_ns, title,
		                    "x,median,low,high,runs");
	}
	snprintf(title, sizeof(title), "variables over shared_memory, %s", fixed);
	chart_page_block(chart->page, title, "x,ratio,text");
	for (size_t i = 0; i < chart->count; i++)
		fprintf(chart->page->data, "%.15g,%.4f,%.2f\n", chart->marks[i].x,
		        ratio(&chart->marks[i]), ratio(&chart->marks[i]));
}

/* One range of costs and one of ratios for all panels, so that they can be compared. */
static double lay_out_costs(const struct chart_against *charts, size_t count)
{
	struct chart_page *page = charts->page;
	struct chart_range ratios = { 0 };
	double most_ns = 0, unit_ns;

	for (size_t p = 0; p < count; p++) {
		most_ns = fmax(most_ns, chart_against_range(&charts[p], 0, 1).high);
		for (size_t i = 0; i < charts[p].count; i++)
			chart_range_add(&ratios, ratio(&charts[p].marks[i]));
	}
	chart_extremes_ratio(page, "With variables, the CPU time", ratios,
	                     "that with shared memory");

	const double low = fmin(1, ratios.low), high = fmax(1, ratios.high);

	unit_ns = chart_page_unit(page, "cost", most_ns / 5);
	chart_page_number(page, "cost_high", most_ns / unit_ns * 1.25);
	/* There is room for the figures above the points. */
	chart_page_number(page, "ratio_low", low - (high - low + 0.1) * 0.3);
	chart_page_number(page, "ratio_high", high + (high - low + 0.1) * 0.6);
	return unit_ns;
}

bool chart_storage(const struct run_set *results, struct chart_page *page)
{
	(void)results;
	struct chart_against charts[PANELS];
	size_t count = 0;

	for (size_t i = 0; i < PANELS; i++) {
		charts[count] = chart_against_find(page, &panels[i].kind);
		keep_longest(&charts[count]);
		count += charts[count].count > 0;
	}
	if (count == 0)
		return chart_page_skip(page, "needs runs in shared memory and variables at two or "
		                             "more capacities or payload sizes");
	const double unit_ns = lay_out_costs(charts, count);

	page->answers = true;
	page->unsaid =
	    FACTOR_BIT(FACTOR_CAPACITY) | FACTOR_BIT(FACTOR_PAYLOAD); /* in the headings */
	page->without_latency = true;
	chart_page_number(page, "panels", (double)count);
	for (size_t i = 0; i < count; i++)
		write_panel(&charts[i], i + 1, unit_ns);
	return true;
}
