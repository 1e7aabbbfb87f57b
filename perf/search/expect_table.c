/* expect_table.c: resolved.ini says what is expected of which points, the CSV what came of it. */
#include "expect_table.h"

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "perf/results/columns.h"
#include "perf/results/csv_index.h"
#include "perf/base/decimal.h"
#include "perf/results/quota.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/point_figure.h"
#include "perf/analysis/precision.h"
#include "perf/analysis/superseded.h"
#include "perf/results/figure.h"
#include "perf/results/stored_quality.h"
#include "perf/results/pairing.h"

struct expect_cell {
	struct expect_cell *next;
	char text[UNITS_TEXT_BYTES];
};

/* Whether cell ${a} is further from what is wanted than the cell of ${than}, or that has none. */
static bool is_worse(const char *a, bool undecided, const struct expect_verdict *than)
{
	const struct expectation *expectation = than->expectation;
	const char *b = than->cell;
	double first, second;
	if (b == NULL)
		return true;
	bool a_holds = !undecided && expect_holds(expectation, a);
	bool b_holds = !than->undecided && expect_holds(expectation, b);
	if (a_holds != b_holds)
		return b_holds;
	if (decimal_read(a, &first) != 0)
		return b[0] != '\0' && a[0] == '\0';
	if (decimal_read(b, &second) != 0)
		return false;
	if (expectation->relation == EXPECT_LE || expectation->relation == EXPECT_LT)
		return first > second;
	return (expectation->relation == EXPECT_GE || expectation->relation == EXPECT_GT) &&
	       first < second;
}

/* Whether a value up to ${ceiling} could break an ${expectation} that the lower bound meets. */
static bool could_break(const struct expectation *expectation, const char *cell, double ceiling)
{
	double value;
	if (ceiling == 0 || expectation->relation == EXPECT_GE ||
	    expectation->relation == EXPECT_GT)
		return false;
	if (expectation->relation == EXPECT_NE && decimal_read(cell, &value) == 0 &&
	    value > expectation->bound)
		return false;
	return ceiling > expectation->bound;
}

/* Whether the run met a lower limit on a rate only because its puts filled the buffer. */
static bool only_fills(const struct run_set *set, size_t row, const struct expect_verdict *verdict)
{
	const struct csv_table *results = &set->table;
	const struct run_set_point *point = &set->points[set->run[row].point];
	const struct expectation *limit = verdict->expectation;
	if ((limit->relation != EXPECT_GE && limit->relation != EXPECT_GT) ||
	    verdict->point->factors.processes > 0)
		return false;
	if (strcmp(limit->column->name, "rate_achieved_ratio") == 0)
		return point_figure_will_block(point) &&
		       1 / csv_read_value(results, row, "demand_ratio") < limit->bound;
	return limit->column->quantity == QUANTITY_OPERATION_RATE &&
	       2 * csv_read_value(results, row, "items_per_second") < limit->bound &&
	       (stored_quality_codes(results, row) & QUALITY_ANY_BACKLOG);
}

/* Whether the scenario fixes the fairness index, or --quick left too short a window for a rate. */
static bool is_waived(const struct csv_table *results, size_t row,
                      const struct expect_verdict *verdict)
{
	const struct column *column = verdict->expectation->column;
	const uint64_t shortened = QUALITY_BIT(QUALITY_QUICK) | QUALITY_BIT(QUALITY_FEW_CYCLES);
	if (column->quantity == QUANTITY_OPERATION_RATE || column->quantity == QUANTITY_ITEM_RATE)
		return !verdict->point->factors.is_probe &&
		       (stored_quality_codes(results, row) & shortened) == shortened;
	return strcmp(column->name, QUOTA_COLUMN) == 0 &&
	       quota_free_roles_of_row(results, row) == 0;
}

/* A cell with ${value}, which lives as long as ${table}. */
static const char *make_cell(struct expect_table *table, double value,
                             struct expect_verdict *verdict)
{
	if (isnan(value))
		return "";
	struct expect_cell *cell = malloc(sizeof(*cell));
	if (cell == NULL) {
		verdict->unreadable = "out of memory";
		return "";
	}
	cell->next = table->cells;
	table->cells = cell;
	sentence(cell->text, sizeof(cell->text),
	         verdict->expectation->column->unit == UNIT_NS ? "%.0f" : "%.9g", value);
	return cell->text;
}

/* The cell of a percentile or CPU time that is not stored. */
static const char *compute_cell(struct expect_table *table, size_t row,
                                struct expect_verdict *verdict, double *ceiling)
{
	const struct column *column = verdict->expectation->column;
	double value_ns;
	if (column->computed)
		value_ns = run_set_value(table->results, row, metrics_find(column->name));
	else if (!ceilings_percentile(&table->results->ceilings, row, column, &value_ns, ceiling))
		verdict->unreadable = CEILINGS_NO_HISTOGRAM;
	return make_cell(table, value_ns, verdict);
}

/* The figure that the table shows, which for a percentile may differ from the ${median}. */
static double figure_of(const struct run_set *results, const struct run_set_point *point,
                        const struct column *column, double median)
{
	if (metrics_find(column->name) == NULL)
		return median;
	const struct point_value shown =
	    point_figure_value(results, point, &(struct point_figure){ .metric = column->name });
	return shown.pooled && !shown.at_least ? shown.value : median;
}

static bool is_upper(const struct expectation *limit)
{
	return limit->relation == EXPECT_LE || limit->relation == EXPECT_LT;
}

/* With automatic lengths, a limit on the throughput or a wait judges the point's figure. Failed
 * runs and lower bounds keep the verdict of the worst run. */
static void judge_point(struct expect_table *table, const struct run_set_point *point,
                        struct expect_verdict *verdict)
{
	const struct expectation *limit = verdict->expectation;
	if (!(verdict->point->factors.automatic & AUTOMATIC_DURATION) || verdict->failed_runs > 0 ||
	    verdict->inflated || verdict->waived > 0)
		return;

	const struct spread spread = run_set_column(table->results, point, limit->column->name);
	if (precision_aim(limit->column) > 0 && 2 * spread.count > point->count &&
	    spread.ceiling.median == 0) {
		verdict->of_point = true;
		verdict->cell = make_cell(
		    table, figure_of(table->results, point, limit->column, spread.median), verdict);
		verdict->at_least = verdict->undecided = false;
		verdict->met = expect_holds(limit, verdict->cell) ? verdict->runs : 0;
		verdict->close = spread.bar_low < limit->bound && limit->bound < spread.bar_high &&
		                 !point_figure_diverges(point);
	}
	verdict->overloaded = is_upper(limit) && point_figure_is_unbounded(point, limit->column);
	if (verdict->overloaded)
		verdict->met = 0;
}

/* Whether ${column} describes the puts, which will wait once the overloaded buffer is full. */
static bool awaits_full_buffer(const struct run_set *results, const struct run_set_point *point,
                               const struct column *column)
{
	const bool of_puts = strncmp(column->name, "put", strlen("put")) == 0 ||
	                     strncmp(column->name, "producer_", strlen("producer_")) == 0;
	const double capacity = point->factors[FACTOR_CAPACITY].number;
	return of_puts && point_figure_will_block(point) &&
	       run_set_column(results, point, "backlog_max").median < capacity;
}

/* --quick only shows that a scenario runs. */
static bool is_unsettled(const struct expect_table *table, const struct run_set_point *point,
                         const struct column *column)
{
	return point->limit.unsteady != BUDGET_STEADY &&
	       point_limit_unsteady_column(&point->limit, column) != BUDGET_STEADY &&
	       table->results->plan->settings.quick == QUICK_NO;
}

void expect_table_judge(struct expect_table *table, struct expect_verdict *verdict)
{
	const struct csv_index *by_point = &table->by_point;
	const struct csv_table *results = by_point->table;
	int status = csv_read_column(results, "status");
	const struct column *limited = verdict->expectation->column;
	int column = csv_read_column(results, limited->name);
	size_t *rows;
	const size_t count = csv_index_find(by_point, verdict->point->id, &rows);
	for (size_t i = 0; i < count; i++) {
		const size_t row = rows[i];
		const char *word = csv_read_text(results, row, status);
		const char *cell = csv_read_text(results, row, column);
		bool good = strcmp(word, columns_status(RUN_OK)) == 0;
		if (strcmp(word, columns_status(RUN_INTERRUPTED)) == 0 ||
		    pairing_is(csv_read_cell(results, row, "build_id"), PAIRING_BASE))
			continue;
		verdict->lacking |= strcmp(word, columns_status(RUN_NOT_SUPPORTED)) == 0;
		if (!good && superseded(results, rows, count, row))
			continue;
		verdict->runs++;
		verdict->failed_runs += strcmp(word, columns_status(RUN_FAILED)) == 0;
		if (good && is_waived(results, row, verdict)) {
			verdict->met++;
			verdict->waived++;
			continue;
		}
		double ceiling = good ? ceilings_get(&table->results->ceilings, row, column) : 0;
		if (column < 0 && (limited->stored != NULL || limited->computed))
			cell = compute_cell(table, row, verdict, &ceiling);
		const bool holds = good && expect_holds(verdict->expectation, cell);
		const bool undecided = holds && could_break(verdict->expectation, cell, ceiling);
		const bool inflated = holds && only_fills(table->results, row, verdict);
		verdict->inflated |= inflated;
		verdict->met += holds && !undecided && !inflated;
		if (is_worse(cell, undecided, verdict)) {
			verdict->cell = cell;
			verdict->row = row;
			verdict->at_least = ceiling > 0 && cell[0] != '\0';
			verdict->undecided = undecided;
		}
	}
	if (verdict->cell == NULL) {
		verdict->passed = verdict->runs > 0 && verdict->met == verdict->runs;
		return;
	}

	const struct run_set *set = table->results;
	const struct run_set_point *point = &set->points[set->run[verdict->row].point];
	judge_point(table, point, verdict);
	const bool is_met = verdict->met == verdict->runs;
	verdict->unfilled = is_met && awaits_full_buffer(set, point, limited);
	verdict->unsettled = verdict->unfilled || (is_met && is_unsettled(table, point, limited));
	verdict->passed = is_met && !verdict->unsettled;
}

static int judge_all(struct expect_table *table)
{
	const struct matrix *matrix = table->results->matrix;
	size_t most = 0;
	for (size_t i = 0; i < matrix->point_count; i++)
		most += matrix->points[i].scenario->expectations.count;
	table->verdicts = calloc(most + 1, sizeof(*table->verdicts));
	table->by_point =
	    (struct csv_index){ .table = &table->results->table,
		                .columns = { csv_read_column(&table->results->table, "point_id") },
		                .count = 1 };
	if (table->verdicts == NULL || csv_index_make(&table->by_point) != 0)
		return ENOMEM;
	for (size_t s = 0; s < table->results->plan->scenario_count; s++) {
		const struct scenario *scenario = &table->results->plan->scenarios[s];
		for (size_t e = 0; e < scenario->expectations.count; e++) {
			for (size_t i = 0; i < matrix->point_count; i++) {
				if (matrix->points[i].scenario != scenario ||
				    scenario->search.key != NULL)
					continue;
				struct expect_verdict *verdict = &table->verdicts[table->count++];
				*verdict =
				    (struct expect_verdict){ .point = &matrix->points[i],
					                     .expectation =
					                         &scenario->expectations.all[e] };
				expect_table_judge(table, verdict);
				/* Nothing is expected of what an engine does not have. */
				table->count -= verdict->lacking;
				table->failed +=
				    !verdict->passed && !verdict->unsettled && !verdict->lacking;
			}
		}
	}
	return 0;
}

int expect_table_make(const struct run_set *results, struct expect_table **table)
{
	*table = calloc(1, sizeof(**table));
	if (*table == NULL)
		return ENOMEM;
	(*table)->results = results;
	return results->matrix != NULL ? judge_all(*table) : 0;
}

/* Three significant digits, or as many as distinguish ${value} from ${limit}. */
static void print_beside_limit(double value, double limit, char text[UNITS_TEXT_BYTES])
{
	const double size = value != limit ? fmin(fabs(value) / 100, fabs(value - limit)) : 1e-6;
	const int decimals = value != 0 ? (int)fmin(fmax(ceil(-log10(size)), 0), 12) : 0;
	sentence(text, UNITS_TEXT_BYTES, "%.*f", decimals, value);
	size_t length = strlen(text);
	while (decimals > 0 && text[length - 1] == '0')
		length--;
	text[length - (text[length - 1] == '.')] = '\0';
}

/* "6 s" is clearer than "0.00167 h", but a search keeps one unit for as long as it can. */
static bool suits_unit(const struct expect_verdict *verdict, double in_unit)
{
	return in_unit == 0 ||
	       in_unit >= (verdict->point->scenario->search.key != NULL ? 1e-3 : 0.01);
}

void expect_table_name(const struct expect_verdict *verdict, char *text, size_t room_bytes)
{
	const struct column *column = verdict->expectation->column;
	const char *at_least = verdict->at_least ? "at least " : "";
	char time[UNITS_TEXT_BYTES];
	double value;
	char *unit;
	const double limit = strtod(verdict->expectation->text, &unit);
	if (verdict->cell == NULL) {
		sentence(text, room_bytes, "no run");
	} else if (verdict->overloaded) {
		sentence(text, room_bytes, "unbounded");
	} else if (verdict->cell[0] == '\0') {
		sentence(text, room_bytes, "no value");
	} else if (column->type == COLUMN_TEXT || decimal_read(verdict->cell, &value) != 0) {
		sentence(text, room_bytes, "%s", verdict->cell);
	} else if (limit > 0 && *unit != '\0' &&
	           suits_unit(verdict, value / verdict->expectation->bound * limit)) {
		print_beside_limit(value / verdict->expectation->bound * limit, limit, time);
		sentence(text, room_bytes, "%s%s%s", at_least, time, unit);
	} else {
		sentence(text, room_bytes, "%s%s", at_least,
		         figure_print(column, value, value, FIGURE_PRECISE, time));
	}
}

const char *expect_table_why_empty(const struct expect_verdict *verdict,
                                   char text[STATISTICS_NEED_BYTES])
{
	const double quantile = verdict->expectation->column->quantile;
	if (verdict->unreadable != NULL)
		return verdict->unreadable;
	return quantile > 0 && quantile < 1 ? statistics_need(quantile, text) : "not measured";
}

bool expect_table_next(const struct expect_table *table, struct expect_group *group)
{
	const struct expect_verdict *end = table->verdicts + table->count;
	const struct expect_verdict *first =
	    group->verdicts == NULL ? table->verdicts : group->verdicts + group->count;
	if (first == end)
		return false;
	*group = (struct expect_group){ .verdicts = first, .worst = first };
	for (const struct expect_verdict *verdict = first;
	     verdict < end && verdict->expectation == first->expectation; verdict++) {
		group->count++;
		group->passed += verdict->passed;
		group->failed += verdict->met < verdict->runs;
		group->unsettled += verdict->unsettled;
		group->close += verdict->close;
		group->unfilled += verdict->unfilled;
		group->waived += verdict->waived > 0;
		if (verdict->cell == NULL || group->worst->overloaded)
			continue;
		if (verdict->overloaded ||
		    is_worse(verdict->cell, verdict->undecided, group->worst))
			group->worst = verdict;
	}
	return true;
}

void expect_table_free(struct expect_table **table)
{
	if (*table == NULL)
		return;
	for (struct expect_cell *cell; (cell = (*table)->cells) != NULL; free(cell))
		(*table)->cells = cell->next;
	free((*table)->by_point.rows);
	free((*table)->verdicts);
	free(*table);
	*table = NULL;
}
