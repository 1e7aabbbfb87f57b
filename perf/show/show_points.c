/* show_points.c: see show_points.h. A table of columns: what each says, and where it is needed. */
#include "show_points.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "perf/base/units.h"
#include "show_metrics.h"

/* "10 ms" as "10ms". */
static void print_dense(const char *time, char *text, size_t room)
{
	const char *space = strchr(time, ' ');

	snprintf(text, room, "%.*s%s", space ? (int)(space - time) : UNITS_TEXT_BYTES, time,
	         space ? space + 1 : "");
}

void show_time(double duration_ns, char *text, size_t room)
{
	char time[UNITS_TEXT_BYTES] = "-";

	if (duration_ns >= 0)
		units_print_time(duration_ns, time);
	print_dense(time, text, room);
}

void show_time_marked(double duration_ns, bool at_least, char *text, size_t room)
{
	*text = '>';
	show_time(duration_ns, text + at_least, room - at_least);
}

/* Where a column is needed. */
enum need {
	ALWAYS,
	ITEMS,
	FLOW,
	FLOW_DETAIL,
	WORK,
	LOSSES,
	REPEATS,
	OTHERS,
	FAULTS,
	SUSPECTS,
	INTERVALS,
	SIMULATED,
	RANGES,
	NEEDS
};

/* Print what ${column} says of ${point}; "" where it has nothing. */
struct column_shown;
typedef void print_cell(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES]);

struct column_shown {
	const char *heading;
	bool left; /* flush left, as words are */
	print_cell *print;
	enum need need;
	double quantile;
	const char *operation;
	enum factor factor;
	const char *metric;
	const struct run_set *results;
};

static void print_name(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	(void)column;
	point_name_whole(point, cell);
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
		print_dense(time, cell, POINT_NAME_BYTES);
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
	if (column->need == SUSPECTS)
		snprintf(cell, POINT_NAME_BYTES, "%zu", point->suspect);
	else
		snprintf(cell, POINT_NAME_BYTES, "%zu/%zu", point->count, point->runs);
}

static void print_rate(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	show_metrics_marked(column->results, point, "ops_per_second", point->throughput.median,
	                    false, true, cell);
}

static void print_range(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	const struct spread *rate = &point->throughput;
	const bool interval = column->need == INTERVALS;
	char low[UNITS_TEXT_BYTES], high[UNITS_TEXT_BYTES];

	units_print_throughput(interval ? rate->bar_low : rate->low, low);
	units_print_throughput(interval ? rate->bar_high : rate->high, high);
	if (interval ? rate->interval : rate->count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%s..%s", low, high);
}

/* A percentile of all of the point's operations; of a file without histograms, the median of what
 * its runs say. "-" where too few operations lie beyond it. */
static void print_latency(const struct run_set_point *point, const struct column_shown *column,
                          char cell[POINT_NAME_BYTES])
{
	const struct histogram *all = pooled_find(point, column->operation, OPERATION_SERVICE);
	const struct spread *own =
	    &(*column->operation == 'p' ? point->put_ns : point->get_ns)[column->quantile > 0.5];

	show_time_marked(
	    all              ? pooled_ns(all, column->quantile)
	    : own->count > 0 ? own->median
	                     : -1,
	    all ? pooled_at_least(point, column->operation, OPERATION_SERVICE, column->quantile)
	        : own->ceiling.median > 0,
	    cell, POINT_NAME_BYTES);
}

/* The median of the runs' values; of a percentile, the one over all runs if there is one. */
static void print_metric(const struct run_set_point *point, const struct column_shown *column,
                         char cell[POINT_NAME_BYTES])
{
	const struct metric *metric = metrics_find(column->metric);
	const struct spread own = run_set_column(column->results, point, metric->column);
	bool at_least;
	double value = pooled_metric_ns(point, metric, &at_least);

	if (isnan(value)) {
		value = own.count > 0 ? own.median : -1;
		at_least = own.ceiling.median > 0;
	}
	if (value < 0)
		show_time(value, cell, POINT_NAME_BYTES);
	else
		show_metrics_marked(column->results, point, metric->name, value, at_least, true,
		                    cell);
}

static bool is_other(const struct pooled_operation *pooled)
{
	return pooled->clock == OPERATION_RESPONSE ||
	       (strcmp(pooled->operation, "put") != 0 && strcmp(pooled->operation, "get") != 0);
}

/* Of what is neither a put nor a get, or was timed from a schedule, the one that somebody waits
 * for: by its response time, if it had a schedule; and a broadcast before the wake-ups of which it
 * consists. */
static void print_other(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	const struct pooled_operation *main = NULL;
	int most = -1;

	for (size_t i = 0; i < point->pooled.count; i++) {
		const struct pooled_operation *other = point->pooled.operations[i];
		int weight = 2 * (other->clock == OPERATION_RESPONSE) +
		             (strcmp(other->operation, "broadcast") == 0);

		if (is_other(other) && weight > most) {
			most = weight;
			main = other;
		}
	}
	if (main && column->quantile > 0)
		show_time_marked(
		    pooled_ns(&main->histogram, column->quantile),
		    pooled_at_least(point, main->operation, main->clock, column->quantile), cell,
		    POINT_NAME_BYTES);
	else if (main)
		snprintf(cell, POINT_NAME_BYTES, "%s%s", main->operation,
		         main->clock == OPERATION_RESPONSE ? " response" : "");
}

static void print_messages(const struct run_set_point *point, const struct column_shown *column,
                           char cell[POINT_NAME_BYTES])
{
	(void)column;
	if (point->messages.count > 0 && point->messages.median >= 999)
		units_print_thousands(point->messages.median, cell);
	else if (point->messages.count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%.3g", point->messages.median);
}

void show_gone_on(const struct run_set_point *point, char cell[POINT_NAME_BYTES])
{
	char time[UNITS_TEXT_BYTES];
	double stuck = point->stuck.count > 0 ? point->stuck.median : 0;

	*cell = '\0';
	show_time(point->gone_on_ns.count > 0 ? point->gone_on_ns.median : -1, time, sizeof(time));
	if (stuck >= 1)
		snprintf(cell, POINT_NAME_BYTES, "never");
	else if (stuck > 0)
		snprintf(cell, POINT_NAME_BYTES, "%s, %.0f%% never", time, 100 * stuck);
	else if (point->gone_on_ns.count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%s", time);
}

static void print_gone_on(const struct run_set_point *point, const struct column_shown *column,
                          char cell[POINT_NAME_BYTES])
{
	(void)column;
	show_gone_on(point, cell);
}

static void print_busy(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	const struct spread busy = run_set_column(column->results, point, column->metric);

	if (busy.count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%.0f%%", 100 * busy.median);
}

static void print_most(const struct run_set_point *point, const struct column_shown *column,
                       char cell[POINT_NAME_BYTES])
{
	const struct spread jobs = run_set_column(column->results, point, column->metric);

	if (jobs.count > 0)
		snprintf(cell, POINT_NAME_BYTES, "%.0f", jobs.high);
}

static void print_audit(const struct run_set_point *point, const struct column_shown *column,
                        char cell[POINT_NAME_BYTES])
{
	(void)column;
	snprintf(cell, POINT_NAME_BYTES, "%s", point->audit);
}

/* Behind the factors. */
static const struct column_shown measures[] = {
	{ "runs", .print = print_runs },
	{ "suspect", .print = print_runs, .need = SUSPECTS },
	{ "ops/s", .print = print_rate },
	{ "95 % CI", .print = print_range, .need = INTERVALS },
	{ "min..max", .print = print_range, .need = RANGES },
	{ "items/s", .print = print_metric, FLOW_DETAIL, .metric = "items_per_second" },
	{ "backlog", .print = print_metric, FLOW_DETAIL, .metric = "backlog_mean" },
	{ "item50", .print = print_metric, FLOW, .metric = "item_latency_p50_ns" },
	{ "item99", .print = print_metric, FLOW, .metric = "item_latency_p99_ns" },
	{ "job99", .print = print_metric, WORK, .metric = "job_latency_p99_ns" },
	{ "working", .print = print_busy, WORK, .metric = "consumer_busy_ratio" },
	{ "put50", .print = print_latency, ITEMS, 0.5, "put" },
	{ "put99", .print = print_latency, ITEMS, 0.99, "put" },
	{ "get50", .print = print_latency, ITEMS, 0.5, "get" },
	{ "get99", .print = print_latency, ITEMS, 0.99, "get" },
	{ "operation", true, .print = print_other, OTHERS },
	{ "p50", .print = print_other, OTHERS, 0.5 },
	{ "p99", .print = print_other, OTHERS, 0.99 },
	{ "msg/op", .print = print_messages },
	{ "busy", .print = print_busy, SIMULATED, .metric = "server_busy_ratio" },
	{ "recovery", .print = print_gone_on, .need = FAULTS },
	{ "lost", .print = print_most, LOSSES, .metric = "jobs_lost" },
	{ "repeated", .print = print_most, REPEATS, .metric = "jobs_repeated" },
	{ "audit", true, .print = print_audit },
};

enum { MEASURES = sizeof(measures) / sizeof(*measures) };

static const struct run_set_point *member(const struct run_set *results,
                                          const struct run_set_scope *scope, size_t index)
{
	return &results->points[results->members[scope->first + index]];
}

static void find_needs(const struct run_set *results, const struct run_set_scope *scope,
                       enum show_detail detail, bool needs[NEEDS])
{
	bool items = false;
	bool producers = false;

	needs[ALWAYS] = true;
	needs[SUSPECTS] = results->runs_suspect > 0;
	needs[INTERVALS] = detail == SHOW_INTERVALS;
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = member(results, scope, i);

		for (size_t k = 0; k < point->pooled.count; k++)
			*(is_other(point->pooled.operations[k]) ? &needs[OTHERS] : &items) = true;
		needs[FLOW] |= run_set_column(results, point, "backlog_mean").count > 0;
		needs[WORK] |= detail != SHOW_BRIEF &&
		               run_set_column(results, point, "consumer_busy_ratio").median > 0;
		needs[RANGES] |= detail != SHOW_BRIEF || !point->simulated || point->count > 1;
		needs[LOSSES] |= run_set_column(results, point, "jobs_lost").high > 0;
		needs[REPEATS] |= run_set_column(results, point, "jobs_repeated").high > 0;
		needs[SIMULATED] |= point->simulated;
		producers |= point->producers > 0;
		needs[FAULTS] |= point->gone_on_ns.count + point->stuck.count > 0;
	}
	needs[FLOW_DETAIL] = needs[FLOW] && detail != SHOW_BRIEF;
	needs[ITEMS] = items || (producers && !needs[OTHERS]);
}

static size_t choose_measures(const struct run_set *results, const struct run_set_scope *scope,
                              enum show_detail detail, struct column_shown columns[MEASURES])
{
	bool needs[NEEDS] = { false };
	size_t count = 0;

	find_needs(results, scope, detail, needs);
	for (size_t i = 0; i < MEASURES; i++) {
		if (!needs[measures[i].need])
			continue;
		columns[count] = measures[i];
		columns[count++].results = results;
	}
	return count;
}

/* Workers are producers and consumers only where all points have some. */
static const char *name_workers(const struct run_set *results, const struct run_set_scope *scope)
{
	for (size_t i = 0; i < scope->count; i++) {
		if (member(results, scope, i)->producers < 0)
			return "workers";
	}
	return point_name_heading(FACTOR_WORKERS);
}

/* The only part of a compound that varies, such as journal or link; otherwise ${factor} itself. */
static enum factor narrow(const struct run_set *results, const struct run_set_scope *scope,
                          enum factor factor)
{
	const enum factor part = run_set_narrow(results, scope, factor);

	for (size_t i = 1; i < scope->count; i++) {
		if (!run_set_agree(member(results, scope, 0), member(results, scope, i),
		                   factor_parts(factor) & ~FACTOR_BIT(part)))
			return factor;
	}
	return part;
}

static struct column_shown factor_column(const struct run_set *results,
                                         const struct run_set_scope *scope, enum factor factor)
{
	return (
	    struct column_shown){ .heading = factor == FACTOR_WORKERS ? name_workers(results, scope)
		                                                      : point_name_heading(factor),
		                  .left = factor == FACTOR_POLL || !point_name_is_number(factor),
		                  .print = print_factor,
		                  .factor = factor };
}

/* A factor has no column if all points agree in it, and of the lesser ones only those have one that
 * are needed to tell points apart. Returns how many columns there are. */
static size_t choose_columns(const struct run_set *results, const struct run_set_scope *scope,
                             enum show_detail detail,
                             struct column_shown columns[1 + FACTORS + MEASURES])
{
	factor_set shown = scope->telling | (scope->varying & (factor_set)POINT_NAME_SIZE);
	size_t count = 0;

	/* A swept key has a column even if one of its consequences tells the points apart. */
	for (size_t i = 0; i < scope->count; i++)
		shown |= member(results, scope, i)->scope->telling;
	if (results->simulated > 0)
		shown |= FACTOR_BIT(FACTOR_CLOCK);
	columns[count++] = (struct column_shown){ "scenario", true, .print = print_scenario };
	for (enum factor i = FACTOR_NONE + 1; i <= FACTORS; i++) {
		/* The build is the last one to ask for. */
		const enum factor factor = i == FACTORS ? FACTOR_BUILD : i;

		if ((i != FACTOR_BUILD) && shown & FACTOR_BIT(factor))
			columns[count++] =
			    factor_column(results, scope, narrow(results, scope, factor));
	}
	return count + choose_measures(results, scope, detail, columns + count);
}

static void fill(const struct run_set *results, const struct run_set_scope *scope,
                 const struct column_shown *columns, size_t count, struct text_table *table)
{
	for (size_t i = 0; i < count; i++)
		text_table_heading(table, columns[i].heading, columns[i].left);
	for (size_t i = 0; i < scope->count; i++) {
		const struct run_set_point *point = member(results, scope, i);

		for (size_t k = 0; k < count && (point->runs > 0 || point->lacking == 0); k++) {
			char cell[POINT_NAME_BYTES] = "";

			columns[k].print(point, &columns[k], cell);
			text_table_cell(table, cell);
		}
	}
}

void show_points(const struct run_set *results, const struct run_set_scope *scope,
                 enum show_detail detail, struct text_table *table)
{
	struct column_shown columns[1 + FACTORS + MEASURES];
	const size_t count = choose_columns(results, scope, detail, columns);

	/* As text, a table that is too wide is split into throughput, items and latency. */
	for (size_t i = 0; i < count; i++) {
		if (columns[i].print == print_factor || columns[i].print == print_scenario)
			table->keys = i + 1;
		else if (columns[i].print == print_range)
			table->split = i + 1;
		else if (columns[i].need == FLOW || columns[i].need == WORK)
			*(detail == SHOW_BRIEF ? &table->split : &table->second_split) = i + 1;
	}
	fill(results, scope, columns, count, table);
}

/* Of interval and range it has the one that says more. */
void show_points_named(const struct run_set *results, struct text_table *table)
{
	/* A scenario's name does not have to reveal these, so they get a column if they vary. */
	static const enum factor sizes[] = { FACTOR_WORKERS, FACTOR_ITEMS, FACTOR_CAPACITY };
	struct column_shown columns[1 + FACTORS + MEASURES] = { { "point", true,
		                                                  .print = print_name } };
	bool intervals = false;
	size_t count = 1;

	for (size_t i = 0; i < sizeof(sizes) / sizeof(*sizes); i++) {
		if (results->all.varying & FACTOR_BIT(sizes[i]))
			columns[count++] = factor_column(results, &results->all, sizes[i]);
	}
	for (size_t i = 0; i < results->count; i++)
		intervals |= results->points[i].throughput.interval;
	const size_t all =
	    count + choose_measures(results, &results->all, SHOW_INTERVALS, columns + count);
	for (size_t i = count; i < all; i++) {
		if (columns[i].print != print_range || (columns[i].need == INTERVALS) == intervals)
			columns[count++] = columns[i];
	}
	fill(results, &results->all, columns, count, table);
}
