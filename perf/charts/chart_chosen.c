/* chart_chosen.c: see chart_chosen.h. */
#include "chart_chosen.h"

#include <ctype.h>
#include <string.h>

#include "chart_curves.h"
#include "chart_metric.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/answer_metrics.h"
#include "perf/results/columns.h"

int chart_chosen_find(const char *name, struct metric *metric, char *error, size_t room)
{
	const struct metric *known = metrics_find(name);
	const struct column *column = columns_find_printed(name);
	const char *meant = metrics_suggest(name);

	if (known != NULL)
		*metric = *known;
	else if (column != NULL && (column->type == COLUMN_INTEGER || column->type == COLUMN_REAL))
		*metric =
		    (struct metric){ column->name, column->name, column->name, .usual = false };
	else if (column != NULL)
		return sentence(error, room, "--y: the column %s holds no numbers", column->name);
	else if (meant != NULL)
		return sentence(error, room, "--y: unknown metric \"%s\"; did you mean %s?", name,
		                meant);
	else
		return sentence(error, room,
		                "--y: unknown metric \"%s\"; see `performance_test help metrics`",
		                name);
	return 0;
}

/* Whether `throughput`, `items` or `load` draws ${metric} against ${axis}. */
static bool has_own_chart(const struct metric *metric, enum factor axis)
{
	const enum column_quantity quantity = metrics_column(metric)->quantity;
	const bool is_usual_percentile = metric->quantile == 0.5 || metric->quantile == 0.99;

	if (quantity == QUANTITY_OPERATION_RATE || quantity == QUANTITY_ITEM_RATE)
		return true;
	if (quantity == QUANTITY_ITEM_LATENCY)
		return is_usual_percentile;
	return axis == FACTOR_RATE && quantity == QUANTITY_CALL_LATENCY && is_usual_percentile &&
	       metric->clock == OPERATION_RESPONSE;
}

/* Whoever runs a batch of items for minutes asks how long it takes. */
static bool is_long_batch(const struct run_set *results)
{
	bool is_long = true;

	for (size_t i = 0; i < results->count; i++)
		is_long &=
		    run_set_metric(results, &results->points[i], &answer_total_time).median >= 60;
	return is_long && answer_metrics_same_items(results);
}

const struct metric *chart_chosen_default(const struct run_set *results, enum factor axis)
{
	if (results->count < 2 || run_set_is_probe(&results->points[0]))
		return NULL;

	const struct answer_metrics answer = answer_metrics_of(results, &results->all);
	const struct metric *metric = answer_metrics_main(results, &results->all);

	if (!answer.named && metric->better == METRIC_MORE && is_long_batch(results))
		return &answer_total_time;
	if (has_own_chart(metric, axis))
		return NULL;
	return answer.named || metric != metrics_find("recovery") ? metric : NULL;
}

/* The factor that converts a value of ${column} to the unit *${unit}. */
static double find_unit(const struct column *column, enum chart_unit *unit)
{
	const double ns = column_units[column->unit].ns;

	*unit = CHART_NUMBER;
	if (ns > 0)
		*unit = CHART_TIME;
	else if (column->unit == UNIT_PER_S)
		*unit = CHART_RATE;
	else if (column->quantity == QUANTITY_RATIO && strstr(column->name, "_ratio") != NULL)
		*unit = CHART_PERCENT;
	return ns > 0 ? ns : 1;
}

static void write_chart(struct chart_against *chart)
{
	const struct metric *metric = chart->page->metric;
	const struct column *column = metrics_column(metric);
	char subject[POINT_NAME_BYTES], quantity[POINT_NAME_BYTES], name[POINT_NAME_BYTES];
	struct chart_curves curves = { subject, quantity, metrics_find(metric->name), .blocks = 1,
		                       .columns = "value low high" };

	if (strcmp(metric->name, answer_total_time.name) == 0)
		curves.metric = &answer_total_time;
	curves.data_unit = find_unit(column, &curves.unit);
	for (size_t i = 0; i < chart->count; i++)
		chart->marks[i].y[0] = chart_metric_scale(chart->marks[i].y[0], curves.data_unit);

	sentence(subject, sizeof(subject), "%s", metric->label);
	if (curves.metric != NULL)
		subject[0] = (char)toupper((unsigned char)subject[0]);
	sentence(quantity, sizeof(quantity), "%s%s", subject, curves.unit == CHART_RATE ? "," : "");
	if (curves.unit == CHART_NUMBER && *column_units[column->unit].name)
		sentence_append(quantity, sizeof(quantity), " [%s]",
		                column_units[column->unit].name);
	chart_page_feature(chart->page, "percentile", metric->quantile > 0);
	chart_curves_write(chart, &curves);

	for (size_t line = 0; line < chart->lines; line++) {
		chart_against_name(chart, line, true, name);
		chart_against_block(chart, line, 0, curves.data_unit, name,
		                    "x,value,low,high,runs,lower_bound");
	}
	chart_against_note_omitted(chart, "a value");
	chart->page->answers = true;
	chart->page->without_latency |= curves.unit != CHART_TIME;
}

const struct chart_kind chart_chosen = {
	.axis = FACTOR_NONE,
	.lines_max = CHART_LINES_MAX,
	.write = write_chart,
	.nothing = "no successful run has a value of this metric",
};
