/* show_points.c: see show_points.h. A table of columns: what each says, and where it is needed. */
#include "show_points.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <errno.h>
#include <stdlib.h>

#include "perf/analysis/answer_metrics.h"
#include "perf/analysis/waited.h"
#include "perf/results/figure.h"
#include "monitor/base/paragraph.h"
#include "monitor/base/sentence.h"
#include "monitor/base/utf8.h"
#include "perf/analysis/free_metric.h"
#include "perf/quality/quality.h"
#include "show_notes.h"
#include "perf/analysis/point_figure.h"

void show_dense(const char *time, char *text, size_t room)
{
	const char *space = strchr(time, ' ');

	snprintf(text, room, "%.*s%s", space ? (int)(space - time) : UNITS_TEXT_BYTES, time,
	         space ? space + 1 : "");
}

static void show_time(double duration_ns, char *text, size_t room)
{
	char time[UNITS_TEXT_BYTES] = "-";

	if (duration_ns >= 0)
		units_print_time(duration_ns, time);
	show_dense(time, text, room);
}

void show_time_marked(double duration_ns, bool at_least, char *text, size_t room)
{
	*text = '>';
	show_time(duration_ns, text + at_least, room - at_least);
}

/* Wider parameter columns leave too little room for the figures, so one name replaces them. */
enum { KEYS_WIDTH_MAX = 44 };

/* Print what ${column} says of ${point}; "" where it has nothing. */
struct column_shown;
typedef void print_cell(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES]);

struct column_shown {
	const char *heading;
	print_cell *print;
	struct point_figure figure;
	bool left;      /* flush left, as words are */
	double highest; /* median, which decides the unit of all its rates */
	enum factor factor;
	const struct run_set *results;
};

static void print_name(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	char settings[POINT_NAME_BYTES];

	point_name_factors(point, point->scope->telling | point->scope->marked, settings);
	point_name_join(column->results->scope_count > 1 ? point->scenario : "", settings, cell);
}

static void print_scenario(const struct run_set_point *point, const struct column_shown *column,
                           char cell[POINT_NAME_BYTES])
{
	(void)column;
	snprintf(cell, POINT_NAME_BYTES, "%s", point->scenario);
}

/* The factors whose full names would repeat the heading, as in "rtt 1 ms" or "async exit". */
static const factor_set named_by_heading =
    FACTOR_BIT(FACTOR_RTT) | FACTOR_BIT(FACTOR_JITTER) | FACTOR_BIT(FACTOR_EXIT) |
    FACTOR_BIT(FACTOR_LEND) | FACTOR_BIT(FACTOR_TENURE) | FACTOR_BIT(FACTOR_HOLD) |
    FACTOR_BIT(FACTOR_THINK) | FACTOR_BIT(FACTOR_BATCH) | FACTOR_BIT(FACTOR_ACK);

/* Under a heading that says what they are numbers need no word. */
static void print_factor(const struct run_set_point *point, const struct column_shown *column,
                         char cell[POINT_NAME_BYTES])
{
	const enum factor factor = column->factor;
	const double number = point->factors[factor].number;
	char time[UNITS_TEXT_BYTES] = "-";

	if (factor == FACTOR_POLL) {
		if (number >= 0)
			units_print_set_time(number, time);
		show_dense(time, cell, POINT_NAME_BYTES);
	} else if (factor == FACTOR_BUILD && *point->commit_label) {
		sentence(cell, POINT_NAME_BYTES, "%.8s (commit %.*s)", point->build,
		         (int)strcspn(point->commit_label, " "), point->commit_label);
	} else if (factor_minor() & FACTOR_BIT(factor) || factor_whole(factor) != factor) {
		point_name_value(point, factor, cell);
	} else if (named_by_heading & FACTOR_BIT(factor)) {
		point_name_value(point, factor, cell);
		if (!factor_key(factor)->or_none && strcmp(cell, "none") == 0)
			*cell = '\0'; /* the key does not apply */
	} else if (factor != FACTOR_ITEMS && factor != FACTOR_CAPACITY &&
	           !(factor == FACTOR_WORKERS && point->producers < 0)) {
		point_name_factors(point, FACTOR_BIT(factor), cell);
	} else if (number >= 0) {
		snprintf(cell, POINT_NAME_BYTES, "%.15g", number);
	}
}

static void print_runs(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	(void)column;
	snprintf(cell, POINT_NAME_BYTES, "%zu/%zu", point->count, point->runs);
}

static void print_suspects(const struct run_set_point *point, const struct column_shown *column,
                           char cell[POINT_NAME_BYTES])
{
	(void)column;
	snprintf(cell, POINT_NAME_BYTES, "%zu", point->suspect);
}

static void print_value(const struct column_shown *column, double value, bool at_least,
                        char cell[POINT_NAME_BYTES])
{
	const struct column *source = metrics_column(metrics_find(column->figure.metric));
	const double typical = source->unit == UNIT_PER_S ? column->highest : value;
	char text[UNITS_TEXT_BYTES];

	sentence_append(cell, POINT_NAME_BYTES, "%s%s", at_least ? ">" : "",
	                figure_print(source, value, typical, FIGURE_CELL, text));
}

static void print_range(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	const struct spread own = run_set_column(column->results, point, column->figure.metric);

	if (own.count < 2)
		return;
	print_value(column, own.low, own.ceiling.low > 0, cell);
	sentence_append(cell, POINT_NAME_BYTES, "..");
	print_value(column, own.high, own.ceiling.high > 0, cell);
}

static void print_interval(const struct run_set_point *point, const struct column_shown *column,
                           char cell[POINT_NAME_BYTES])
{
	const struct spread own = run_set_column(column->results, point, column->figure.metric);

	if (!own.interval)
		return;
	print_value(column, own.bar_low, own.ceiling.bar_low > 0, cell);
	sentence_append(cell, POINT_NAME_BYTES, "..");
	print_value(column, own.bar_high, own.ceiling.bar_high > 0, cell);
}

void show_gone_on(const struct run_set_point *point, char cell[POINT_NAME_BYTES])
{
	char time[UNITS_TEXT_BYTES], waited[WAITED_BYTES];
	double stuck = point->stuck.count > 0 ? point->stuck.median : 0;

	*cell = '\0';
	show_time(point->gone_on_ns.count > 0 ? point->gone_on_ns.median : -1, time, sizeof(time));
	if (stuck >= 1)
		snprintf(cell, POINT_NAME_BYTES, "never (waited %s)",
		         waited_for_recovery(point, waited));
	else if (stuck > 0)
		snprintf(cell, POINT_NAME_BYTES, "%s, %.0f%% never (waited %s)", time, 100 * stuck,
		         waited_for_recovery(point, waited));
	else if (point->gone_on_ns.count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%s", time);
}

static void print_figure(const struct run_set_point *point, const struct column_shown *column,
                         char cell[POINT_NAME_BYTES])
{
	const enum point_figure_kind kind = column->figure.kind;
	const struct point_value own = point_figure_value(column->results, point, &column->figure);

	if (kind == POINT_FIGURE_RECOVERY)
		show_gone_on(point, cell);
	else if (isnan(own.value))
		return;
	else if (kind == POINT_FIGURE_BUSY)
		snprintf(cell, POINT_NAME_BYTES, "%.0f%%", 100 * own.value);
	else if (kind == POINT_FIGURE_SUM)
		snprintf(cell, POINT_NAME_BYTES, "%.0f", own.value);
	else
		print_value(column, own.value, own.at_least, cell);
	if (kind == POINT_FIGURE_RATE && run_set_unsteady(column->results, point))
		sentence_append(cell, POINT_NAME_BYTES, "!");
	if (own.unsteady)
		sentence_append(cell, POINT_NAME_BYTES, "~");
}

static void print_limit(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	const struct point_limit *limit = &point->limit;
	char names[BUDGET_TEXT_BYTES];

	(void)column;
	sentence(cell, POINT_NAME_BYTES, "%s", budget_print_limits(limit->resources, names));
	if (!isnan(limit->busy) && limit->resources != RESOURCE_BIT(RESOURCE_RATE))
		sentence_append(cell, POINT_NAME_BYTES, " %.0f%%", 100 * point_limit_share(limit));
}

static struct column_shown column_of(struct point_figure figure)
{
	return (struct column_shown){ figure.heading, print_figure, .figure = figure };
}

static void print_audit(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	(void)column;
	snprintf(cell, POINT_NAME_BYTES, "%s", point->audit ? point->audit : "");
}

/* The rows and columns of one table. */
struct layout {
	const struct run_set *results;
	const struct run_set_point **points;
	size_t rows;
	struct column_shown columns[FACTORS + POINT_FIGURES + ANSWER_TOPICS_MAX + 8];
	size_t count, keys, width;
	factor_set shown;
};

/* The first cell of a row carries the mark of oversubscription. Returns whether this one does. */
static bool print_at(const struct run_set_point *point, const struct column_shown *column,
                     bool first, char cell[POINT_NAME_BYTES])
{
	const bool crowded = first && run_set_runs_with(column->results, point,
	                                                QUALITY_BIT(QUALITY_OVERSUBSCRIPTION)) > 0;

	cell[0] = '\0';
	column->print(point, column, cell);
	if (crowded)
		sentence_append(cell, POINT_NAME_BYTES, " *");
	return crowded;
}

/* Add ${column}, unless it is a duplicate, is empty or would make the table wider than ${room}.
 * With limited room, a column that has one value in many rows is omitted too, unless it is the
 * first figure. */
static bool add_column(struct layout *layout, struct column_shown column, size_t room)
{
	char first[POINT_NAME_BYTES], other[POINT_NAME_BYTES];
	size_t width = strlen(column.heading);
	bool filled = false, constant = room != SIZE_MAX && layout->rows > 2 && column.figure.loads;

	for (size_t i = 0; i < layout->count && column.figure.metric; i++) {
		if (strcmp(layout->columns[i].heading, column.heading) == 0)
			return false;
	}
	for (size_t i = 0; i < layout->rows && column.figure.metric; i++)
		column.highest =
		    fmax(column.highest,
		         run_set_column(layout->results, layout->points[i], column.figure.metric)
		             .median);
	column.results = layout->results;
	column.left |= layout->count == 0;
	for (size_t i = 0; i < layout->rows; i++) {
		char *cell = i == 0 ? first : other;

		print_at(layout->points[i], &column, layout->count == 0, cell);
		filled |= *cell && !(column.figure.unless_zero && *cell == '0');
		constant &= strcmp(cell, first) == 0;
		width = utf8_width(cell) > width ? utf8_width(cell) : width;
	}
	if (!filled || (constant && layout->count > layout->keys) || layout->width + width > room)
		return false;
	layout->columns[layout->count++] = column;
	layout->width += width + 2;
	return true;
}

static bool varies(const struct layout *layout, factor_set factors)
{
	for (size_t i = 1; i < layout->rows; i++) {
		if (!run_set_agree(layout->points[0], layout->points[i], factors))
			return true;
	}
	return false;
}

/* Of a compound such as transport and link, only the part that varies is shown. */
static void add_factor(struct layout *layout, enum factor whole)
{
	const enum factor part = run_set_narrow(layout->results, &layout->results->all, whole);
	const enum factor factor =
	    varies(layout, factor_parts(whole) & ~FACTOR_BIT(part)) ? whole : part;
	struct column_shown column = { point_name_heading(factor), print_factor, .factor = factor,
		                       .left =
		                           factor == FACTOR_POLL || !point_name_is_number(factor) };

	for (size_t i = 0; i < layout->rows && factor == FACTOR_WORKERS; i++) {
		if (layout->points[i]->producers < 0)
			column.heading = "workers";
	}
	add_column(layout, column, SIZE_MAX);
	layout->shown |= FACTOR_BIT(factor);
}

/* The scenario, the factors that a scenario sweeps, and those of ${more} that vary. */
static void add_keys(struct layout *layout, factor_set more)
{
	factor_set swept = 0;

	layout->count = layout->width = 0;
	layout->shown = 0;
	for (size_t i = 0; i < layout->rows; i++) {
		const struct run_set_scope *scope = layout->points[i]->scope;

		swept |= scope->telling | scope->marked;
		if (layout->points[i]->planned == NULL) /* merged parts may differ in any key */
			swept |= scope->differing & factor_minor();
	}
	if (layout->results->scope_count > 1 || swept == 0)
		add_column(layout,
		           (struct column_shown){ "scenario", print_scenario, .left = true },
		           SIZE_MAX);
	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
		if (swept & FACTOR_BIT(factor) ||
		    (more & FACTOR_BIT(factor) && varies(layout, FACTOR_BIT(factor))))
			add_factor(layout, factor);
	}
}

static void choose_keys(struct layout *layout, bool all)
{
	add_keys(layout,
	         layout->results->all.telling | POINT_NAME_SIZE | FACTOR_BIT(FACTOR_ENGINE));
	if (layout->width > KEYS_WIDTH_MAX && !all)
		add_keys(layout, 0);
	struct layout named = { layout->results, layout->points, .rows = layout->rows };
	if (layout->width > KEYS_WIDTH_MAX &&
	    add_column(&named, (struct column_shown){ "point", print_name, .left = true },
	               layout->width - 3))
		*layout = named;
	layout->keys = layout->count;
}

/* Add the metrics that the suite names, except ${lead}, which follows with its interval. */
static void add_named(struct layout *layout, const char *lead)
{
	const struct answer_metrics metrics =
	    answer_metrics_of(layout->results, &layout->results->all);

	for (size_t i = 0; i < metrics.count && metrics.named; i++) {
		const struct metric *metric = metrics.topics[i][0];

		if (strcmp(metric->name, lead) != 0)
			add_column(layout, column_of(point_figure_of(metric)), SIZE_MAX);
	}
}

static void choose_figures(struct layout *layout, bool all)
{
	const char *lead = layout->points[0]->free_metric->name;
	const int load =
	    free_metric_is_open(layout->points[0]) ? POINT_FIGURE_OPEN : POINT_FIGURE_CLOSED;
	const size_t room = all ? SIZE_MAX : PARAGRAPH_WIDTH;
	size_t first = 0;

	while (strcmp(point_figures[first].metric, lead) != 0)
		first++;
	if (all || layout->results->runs_ok < layout->results->runs)
		add_column(layout, (struct column_shown){ "runs", .print = print_runs }, SIZE_MAX);
	add_named(layout, lead);
	add_column(layout, column_of(point_figures[first]), SIZE_MAX);

	/* The limit comes after the figures, but takes its room before them. */
	const struct column_shown limit = { "limited by", print_limit, .left = true };
	const bool has_limit = add_column(layout, limit, SIZE_MAX);
	const struct column_shown last = layout->columns[layout->count - 1];
	layout->count -= has_limit;

	if (!add_column(layout,
	                (struct column_shown){ "95 % CI", print_interval, .figure.metric = lead },
	                room) ||
	    all)
		add_column(layout,
		           (struct column_shown){ "min..max", print_range, .figure.metric = lead },
		           room);
	for (size_t i = 0; i < POINT_FIGURES; i++) {
		/* Without items, the rate that an open loop reached is that of its operations. */
		const bool rate = i == 0 && layout->points[0]->producers <= 0;

		if (i != first && (all || rate || point_figures[i].loads & load))
			add_column(layout, column_of(point_figures[i]), room);
	}
	if (has_limit)
		layout->columns[layout->count++] = last;
	if (!all)
		return;
	add_column(layout,
	           (struct column_shown){ "suspect", print_suspects, .figure.unless_zero = true },
	           room);
	add_column(layout, (struct column_shown){ "audit", .print = print_audit }, room);
}

/* Print the table, and add its marks to *${marks}. */
static int print_layout(const struct layout *layout, enum text_table_format format, unsigned *marks,
                        FILE *out)
{
	struct text_table table = { .keys = layout->keys };

	for (size_t k = 0; k < layout->count; k++)
		text_table_heading(&table, layout->columns[k].heading, layout->columns[k].left);
	for (size_t i = 0; i < layout->rows * layout->count; i++) {
		const struct column_shown *column = &layout->columns[i % layout->count];
		char cell[POINT_NAME_BYTES] = "";

		if (print_at(layout->points[i / layout->count], column, column == layout->columns,
		             cell))
			*marks |= SHOW_MARK_CROWDED;
		text_table_cell(&table, cell);
	}
	fputs(format == TEXT_TABLE_TEXT ? "\n" : "", out);
	const int failure = layout->count > 0 ? text_table_print(&table, format, out) : 0;
	*marks |= show_notes_marks(&table);
	text_table_free(&table);
	return failure;
}

int show_points(const struct run_set *results, bool all, enum text_table_format format, FILE *out)
{
	struct layout layout = { results, .points = calloc(results->count + 1,
		                                           sizeof(struct run_set_point *)) };
	factor_set shown = 0, omitted = 0;
	unsigned marks = 0;
	int failure = layout.points ? 0 : ENOMEM;

	for (size_t k = 0; k < (all ? 1 : 2 * all_metric_count) && !failure; k++) {
		layout.rows = 0;
		for (size_t i = 0; i < results->count; i++) {
			const struct run_set_point *point = &results->points[i];

			if (point->runs > 0 && (all || (point->free_metric == &all_metrics[k / 2] &&
			                                (point->producers > 0) == (k % 2 == 0) &&
			                                !run_set_is_probe(point))))
				layout.points[layout.rows++] = point;
		}
		if (layout.rows == 0)
			continue;
		choose_keys(&layout, all);
		choose_figures(&layout, all);
		failure = print_layout(&layout, format, &marks, out);
		shown |= layout.shown;
		omitted |= ~layout.shown;
	}
	show_notes_footnotes(marks, format, out);
	show_notes_settings(results, shown & ~omitted, format, out);
	free(layout.points);
	return failure;
}
