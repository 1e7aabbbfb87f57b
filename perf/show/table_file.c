/* table_file.c: see table_file.h. Each function fills its columns for all points, so the order of
 * the calls is that of the columns. */
#include "table_file.h"

#include <errno.h>
#include <math.h>
#include <string.h>

#include "monitor/base/files.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/answer_metrics.h"
#include "perf/base/decimal.h"
#include "perf/quality/quality.h"
#include "perf/results/columns.h"
#include "perf/results/csv_write.h"
#include "perf/results/lower_bounds.h"
#include "perf/scenario/traits.h"
#include "perf/search/search_text.h"
#include "perf/analysis/point_figure.h"
#include "sheet.h"
#include "perf/compare/failures.h"

enum { FIGURE_DIGITS = 6, EXACT_DIGITS = 15, NS_PER_US = 1000 };

static const char *cell_of(const struct run_set_point *point, const struct key *key)
{
	const char *cell = run_set_cell(point, key);
	return cell != NULL ? cell : "";
}

/* Whether a scenario sweeps ${key}, or the points differ in it. That it applies to only some of
 * them counts only if nothing else distinguishes them. */
static bool is_listed(const struct run_set *results, const struct key *key)
{
	const enum factor factor = factor_of_key(key);
	const factor_set whole = FACTOR_BIT(factor_whole(factor));
	const char *seen = NULL;
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		const char *cell = cell_of(point, key);
		/* Without a plan, any difference within a scenario may be deliberate. */
		const factor_set swept =
		    point->planned != NULL ? point->scope->swept : point->scope->differing;
		if (swept & FACTOR_BIT(factor))
			return true;
		if (*cell == '\0' && !(point->scope->telling & whole))
			continue;
		if (seen != NULL && strcmp(seen, cell) != 0 && (results->all.varying & whole))
			return true;
		seen = cell;
	}
	return false;
}

static const char *unit_of(const struct key *key)
{
	switch (key->type) {
	case KEY_TIME:
	case KEY_DISTRIBUTION:
		return "_us";
	case KEY_SIZE:
		return "_bytes";
	case KEY_RATE:
		return "_per_second";
	case KEY_PERCENT:
		return "_percent";
	default:
		return "";
	}
}

/* The value of a numeric key in its unit, or NAN. A distribution has its mean. */
static double number_of(const struct run_set_point *point, const struct key *key)
{
	const char *cell = cell_of(point, key);
	double number = NAN;
	if (key->or_none && *cell == '\0')
		return 0;
	if (key->type == KEY_DISTRIBUTION)
		number = point->factors[factor_of_key(key)].number;
	else if (decimal_read(cell, &number) != 0)
		return NAN;
	if (number < 0 || (number == 0 && key->minimum > 0))
		return NAN;
	return key->type == KEY_TIME || key->type == KEY_DISTRIBUTION ? number / NS_PER_US : number;
}

/* The word or distribution of a numeric key; "" for a plain number. */
static const char *kind_of(const struct run_set_point *point, const struct key *key)
{
	if (key->or_none && *cell_of(point, key) == '\0')
		return "none";
	return point->factors[factor_of_key(key)].text;
}

/* A numeric key gets a second column if a number does not say everything, as for exp(1 ms). */
static void add_key(struct sheet *sheet, const struct run_set *results, const struct key *key)
{
	char name[SHEET_NAME_BYTES], kind[SHEET_NAME_BYTES];
	bool has_kinds = false;
	sentence(name, sizeof(name), "%s%s", key->name, unit_of(key));
	sentence(kind, sizeof(kind), "%s_kind", key->name);
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		if (!keys_is_numeric(key)) {
			sheet_text(sheet, i, name, cell_of(point, key));
			continue;
		}
		sheet_number(sheet, i, name, number_of(point, key), EXACT_DIGITS);
		has_kinds |= *kind_of(point, key) != '\0';
	}
	for (size_t i = 0; i < results->count && has_kinds; i++) {
		const struct run_set_point *point = &results->points[i];
		const char *text = kind_of(point, key);
		if (*text == '\0' && !isnan(number_of(point, key)))
			text = "constant";
		sheet_text(sheet, i, kind, text);
	}
}

static void add_keys(struct sheet *sheet, const struct run_set *results)
{
	const bool builds = results->all.varying & FACTOR_BIT(FACTOR_BUILD);
	for (size_t i = 0; i < results->count; i++)
		sheet_text(sheet, i, "scenario", results->points[i].scenario);
	KEYS_FOREACH (key) {
		if (key->sweepable && is_listed(results, key))
			add_key(sheet, results, key);
	}
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		sheet_text(sheet, i, "variant", point->others);
		if (builds) {
			sheet_text(sheet, i, "build_id", point->build);
			sheet_text(sheet, i, "git_commit", point->commit);
		}
	}
}

static bool differs(const struct run_set *results, const struct key *key)
{
	const struct run_set_point *first = &results->points[0];
	for (size_t i = 1; i < results->count; i++) {
		const struct run_set_point *other = &results->points[i];
		if (key->sweepable ? !run_set_same(first, other, factor_of_key(key))
		                   : strcmp(cell_of(first, key), cell_of(other, key)) != 0)
			return true;
	}
	return false;
}

static bool has_cells(const struct run_set *results, const struct key *key)
{
	return results->count > 0 && run_set_cell(results->points, key) != NULL;
}

static const char *planned_text(const struct run_set_point *point, const struct key *key,
                                char text[KEYS_TEXT_BYTES])
{
	const struct point *plan = point->planned;
	return plan != NULL && traits_apply(key, &plan->factors)
	           ? keys_text(key, &plan->factors, text)
	           : "";
}

/* Add a key that only resolved.ini records, such as worker_cpus, if the points differ in it. */
static void add_planned_key(struct sheet *sheet, const struct run_set *results,
                            const struct key *key)
{
	char first_text[KEYS_TEXT_BYTES], text[KEYS_TEXT_BYTES];
	bool varies = false;
	for (size_t i = 1; i < results->count; i++)
		varies |= strcmp(planned_text(&results->points[0], key, first_text),
		                 planned_text(&results->points[i], key, text)) != 0;
	for (size_t i = 0; i < results->count && varies; i++)
		sheet_text(sheet, i, key->name, planned_text(&results->points[i], key, text));
}

/* Scripts may select the earlier columns by position, so these keys follow the figures. */
static void add_further_keys(struct sheet *sheet, const struct run_set *results)
{
	KEYS_FOREACH (key) {
		if (key->not_factor || (key->sweepable && is_listed(results, key)))
			continue;
		/* The times without a column, timeout and interval, change no figure. */
		if (differs(results, key))
			add_key(sheet, results, key);
		else if (!key->sweepable && !has_cells(results, key) && key->type != KEY_TIME)
			add_planned_key(sheet, results, key);
	}
}

/* Set the cell of ${metric} with ${suffix}, converting nanoseconds to microseconds. */
static void put_figure(struct sheet *sheet, size_t row, const char *metric, const char *suffix,
                       double value, bool at_least)
{
	char name[SHEET_NAME_BYTES];
	if (isnan(value))
		return;
	if (strcmp(metric, "gone_on_median_ns") == 0)
		metric = "recovery_ns";
	else if (strcmp(metric, "backlog_mean") == 0)
		metric = "backlog_mean_items";
	const char *unit = strrchr(metric, '_');
	if (unit != NULL && strcmp(unit, "_ns") == 0) {
		sentence(name, sizeof(name), "%.*s_us%s", (int)(unit - metric), metric, suffix);
		value /= NS_PER_US;
	} else {
		sentence(name, sizeof(name), "%s%s", metric, suffix);
	}
	sheet_number(sheet, row, name, value, FIGURE_DIGITS);
	if (at_least)
		sheet_text(sheet, row, LOWER_BOUNDS_COLUMN, name);
}

static void add_figure(struct sheet *sheet, const struct run_set *results,
                       const struct point_figure *figure)
{
	/* After faults, no lost job is a result. */
	bool wanted = !figure->unless_zero;
	for (size_t i = 0; i < results->count && !wanted; i++) {
		const struct run_set_point *point = &results->points[i];
		wanted = point_figure_value(results, point, figure).value > 0 ||
		         run_set_sum(results, point, "faults_done") > 0;
	}
	for (size_t i = 0; i < results->count && wanted; i++) {
		const struct point_value own =
		    point_figure_value(results, &results->points[i], figure);
		put_figure(sheet, i, figure->metric, "", own.value, own.at_least);
	}
}

/* The spread of the runs describes their median, so a pooled percentile has none. */
static void add_with_spread(struct sheet *sheet, const struct run_set *results,
                            const struct metric *metric)
{
	const struct point_figure figure = point_figure_of(metric);
	const char *name = metric->name;
	add_figure(sheet, results, &figure);
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		const struct point_value value = point_figure_value(results, point, &figure);
		const struct spread own = run_set_metric(results, point, metric);
		if (isnan(value.value) || value.pooled || own.count < 2)
			continue;
		if (own.interval) {
			put_figure(sheet, i, name, "_ci_low", own.bar_low, own.ceiling.bar_low > 0);
			put_figure(sheet, i, name, "_ci_high", own.bar_high,
			           own.ceiling.bar_high > 0);
		}
		put_figure(sheet, i, name, "_min", own.low, own.ceiling.low > 0);
		put_figure(sheet, i, name, "_max", own.high, own.ceiling.high > 0);
	}
}

/* The metrics that come first, each with its spread. */
struct main_metrics {
	const struct metric *all[POINT_FIGURES + ANSWER_TOPICS_MAX];
	size_t count;
};

static bool is_main(const struct main_metrics *metrics, const char *name)
{
	for (size_t i = 0; i < metrics->count; i++) {
		if (strcmp(metrics->all[i]->name, name) == 0)
			return true;
	}
	return false;
}

static void make_main(struct main_metrics *metrics, const struct metric *metric)
{
	if (!is_main(metrics, metric->name))
		metrics->all[metrics->count++] = metric;
}

static void add_figures(struct sheet *sheet, const struct run_set *results)
{
	const struct answer_metrics answer = answer_metrics_of(results, &results->all);
	struct main_metrics first = { .count = 0 };
	for (size_t i = 0; i < answer.count && answer.named; i++)
		make_main(&first, answer.topics[i][0]);
	for (size_t i = 0; i < results->count; i++)
		make_main(&first, results->points[i].free_metric);
	make_main(&first, metrics_find("ops_per_second"));
	for (size_t i = 0; i < first.count; i++)
		add_with_spread(sheet, results, first.all[i]);
	for (size_t i = 0; i < POINT_FIGURES; i++) {
		const struct point_figure *figure = &point_figures[i];
		if (!is_main(&first, figure->metric) && figure->kind != POINT_FIGURE_OF_ITEMS)
			add_figure(sheet, results, figure);
	}
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		put_figure(sheet, i, "faults_done", "", run_set_sum(results, point, "faults_done"),
		           false);
		if (point->stuck.count > 0)
			put_figure(sheet, i, "no_recovery_ratio", "", point->stuck.median, false);
	}
}

/* A search prints the outcome of each probe, and the worst run's value of the deciding limit. */
static void add_probes(struct sheet *sheet, const struct run_set *results,
                       const struct search_answer *answer)
{
	for (size_t i = 0; i < answer->count; i++) {
		const struct probe_result *probe = &answer->probes[i];
		const struct expect_verdict *verdict = &probe->verdict;
		size_t *rows;
		double worst;
		if (csv_index_find(&results->by_point, probe->point->id, &rows) == 0)
			continue;
		const size_t row = results->run[rows[0]].point;
		sheet_text(sheet, row, "search_result", search_text_outcome(probe));
		if (verdict->cell != NULL && decimal_read(verdict->cell, &worst) == 0)
			put_figure(sheet, row, verdict->expectation->column->name, "_worst", worst,
			           verdict->at_least);
	}
}

static void add_runs(struct sheet *sheet, const struct run_set *results)
{
	for (size_t i = 0; i < results->count; i++) {
		const struct run_set_point *point = &results->points[i];
		sheet_number(sheet, i, "runs", (double)point->runs, EXACT_DIGITS);
		sheet_number(sheet, i, "runs_ok", (double)point->count, EXACT_DIGITS);
		sheet_number(sheet, i, "runs_suspect", (double)point->suspect, EXACT_DIGITS);
		if (point->audit != NULL)
			sheet_text(sheet, i, "audit", point->audit);
	}
}

static void add_notes(struct sheet *sheet, const struct run_set *results, size_t row)
{
	const struct run_set_point *point = &results->points[row];
	const struct failures done = failures_count(results, point);
	const bool has_target =
	    point->planned != NULL && *point->pairing == '\0' && point->lacking == 0;
	const struct {
		const char *word;
		bool applies;
	} notes[] = {
		{ "simulated", point->simulated },
		{ "quick", run_set_runs_with(results, point, QUALITY_BIT(QUALITY_QUICK)) > 0 },
		{ "unsupported", point->runs == 0 },
		{ "failed", done.failed > 0 },
		{ "incomplete",
		  has_target && (int64_t)done.runs < point->planned->factors.repetitions },
		{ "unsustainable", run_set_unsteady(results, point) },
		{ "unsteady", point->limit.unsteady != BUDGET_STEADY },
		{ "oversubscribed",
		  run_set_runs_with(results, point, QUALITY_BIT(QUALITY_OVERSUBSCRIPTION)) > 0 },
	};
	for (size_t i = 0; i < sizeof(notes) / sizeof(*notes); i++) {
		if (notes[i].applies)
			sheet_text(sheet, row, "notes", notes[i].word);
	}
}

static void add_limits(struct sheet *sheet, const struct run_set *results)
{
	if (csv_read_column(&results->table, "limited_by") >= 0)
		sheet_add_column(sheet, "limited_by");
	for (size_t i = 0; i < results->count; i++) {
		const struct point_limit *limit = &results->points[i].limit;
		char names[BUDGET_TEXT_BYTES];
		sheet_text(sheet, i, "limited_by", budget_print_limits(limit->resources, names));
		sheet_number(sheet, i, "limit_busy_ratio", limit->busy, FIGURE_DIGITS);
	}
}

static void add_figures_of_items(struct sheet *sheet, const struct run_set *results)
{
	for (const struct point_figure *figure = point_figures;
	     figure < point_figures + POINT_FIGURES; figure++) {
		if (figure->kind != POINT_FIGURE_OF_ITEMS)
			continue;
		const double unit_ns = column_units[point_figure_column(figure)->unit].ns;
		const int stem = (int)(strrchr(figure->metric, '_') - figure->metric);
		char name[SHEET_NAME_BYTES];
		sentence(name, sizeof(name), "%.*s_us", stem, figure->metric);

		for (size_t i = 0; i < results->count; i++) {
			const struct point_value own =
			    point_figure_value(results, &results->points[i], figure);
			sheet_number(sheet, i, name, own.value * unit_ns / NS_PER_US,
			             FIGURE_DIGITS);
		}
	}
}

/* The answer may start with a mean latency, which has no column yet. */
static void add_answer_figures(struct sheet *sheet, const struct run_set *results)
{
	for (size_t i = 0; i < results->scope_count; i++) {
		const struct metric *metric = answer_metrics_main(results, &results->scopes[i]);
		const struct point_figure figure = point_figure_of(metric);
		if (metric->quantile == 0 && metrics_column(metric)->unit == UNIT_NS &&
		    figure.kind == POINT_FIGURE_METRIC)
			add_figure(sheet, results, &figure);
	}
}

int table_file_print(const struct findings *findings, FILE *out)
{
	const struct run_set *results = &findings->results;
	struct sheet sheet = { .rows = results->count };
	add_keys(&sheet, results);
	for (size_t i = 0; i < findings->searches.count; i++)
		add_probes(&sheet, results, &findings->searches.answers[i]);
	add_figures(&sheet, results);
	add_runs(&sheet, results);
	for (size_t row = 0; row < results->count; row++)
		add_notes(&sheet, results, row);
	sheet_move_last(&sheet, LOWER_BOUNDS_COLUMN);
	add_limits(&sheet, results);
	add_figures_of_items(&sheet, results);
	add_further_keys(&sheet, results);
	add_answer_figures(&sheet, results);
	const int failure = sheet_print(&sheet, out);
	sheet_fini(&sheet);
	return failure;
}

static int write_rows(FILE *file, void *context, char *error)
{
	const struct findings *const *findings = context;
	return files_explain(table_file_print(*findings, file), TABLE_NAME, error,
	                     RUN_SET_ERROR_BYTES);
}

int table_file_write(const struct findings *findings, FILE *errors)
{
	char path[PATH_MAX], error[RUN_SET_ERROR_BYTES];
	run_set_beside(&findings->results, TABLE_NAME, path);
	const int failure = csv_write_whole(path, write_rows, &findings, error, sizeof(error));
	if (failure != 0)
		fprintf(errors, "cannot write %s\n", error);
	return failure;
}
