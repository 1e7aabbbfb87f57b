/*
 * chart_polling.c: the data of plots/polling.gp: latency and messages an operation, against the
 * poll interval. A family is what differs in nothing but the interval, or whether it polls: its
 * polling points make a line over the interval, and its pushing point the level to compare with.
 */
#include "chart_against.h"

#include <math.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "chart_extremes.h"
#include "chart_metric.h"
#include "chart_series.h"

/* What the pushing point of a family has in common with its polling points. */
static const factor_set families_differ_in =
    FACTOR_BIT(FACTOR_WORKLOAD) | FACTOR_BIT(FACTOR_WORKERS) | FACTOR_BIT(FACTOR_CAPACITY) |
    FACTOR_BIT(FACTOR_PAYLOAD) | FACTOR_BIT(FACTOR_MONITORS) | FACTOR_BIT(FACTOR_BUILD) |
    FACTOR_BIT(FACTOR_BATCH) | FACTOR_BIT(FACTOR_ACK);

enum { P50, P99, MESSAGES, MEASURES };

/* Measure a put, or what the workload does in its place, and return its name; NULL without any. The
 * p99 is that of all operations together, which may be enough where those of one run are not; else
 * the median of what each run says. */
static const char *latency_of(const struct run_set *results, const struct run_set_point *point,
                              struct spread *y)
{
	static const char *const operations[] = { "put", "enter", "wake", "broadcast" };
	const struct pooled_operation *latency = chart_metric_latency(point);

	y[MESSAGES] = point->messages;
	if (free_metric_is_open(point) && latency) {
		y[P50] = chart_metric_quantile(results, point, latency, 0.5);
		y[P99] = chart_metric_quantile(results, point, latency, 0.99);
		return latency->operation;
	}
	for (size_t i = 0; i < sizeof(operations) / sizeof(*operations); i++) {
		double p99_ns =
		    pooled_ns(pooled_find(point, operations[i], OPERATION_SERVICE), 0.99);
		char column[64];

		snprintf(column, sizeof(column), "%s_p50_ns", operations[i]);
		y[P50] = run_set_column(results, point, column);
		if (y[P50].count == 0)
			continue;
		snprintf(column, sizeof(column), "%s_p99_ns", operations[i]);
		if (!(p99_ns > 0))
			p99_ns = run_set_column(results, point, column).median;
		y[P99] = (struct spread){ .count = p99_ns >= 0, .median = p99_ns };
		return operations[i];
	}
	return NULL;
}

/* A queue never polls, so an engine that is paired with it has no push mode to compare with. Nor
 * has another system under faults. */
static bool measure(const struct run_set *results, const struct run_set_point *point,
                    struct spread *y)
{
	return !(run_set_column(results, point, "faults_done").count > 0 &&
	         !run_set_is_dmonitor(point->factors[FACTOR_ENGINE].text)) &&
	       point->factors[FACTOR_POLL].number > 0 &&
	       strcmp(point->factors[FACTOR_STORAGE].text, "server") != 0 &&
	       latency_of(results, point, y) && y[P50].count > 0;
}

/* The factors that polling points of one line agree in: all but the interval, and the numbers of
 * items unless a scenario sweeps them independently. */
static factor_set line_factors(const struct run_set_point *point)
{
	const factor_set lengths =
	    FACTOR_BIT(FACTOR_ITEMS) | FACTOR_BIT(factor_of_key(keys_named("warmup")));

	return factor_rest(FACTOR_BIT(FACTOR_POLL) | (lengths & ~point->scope->telling));
}

static bool is_same_family(const struct run_set_point *a, const struct run_set_point *b)
{
	return run_set_agree(a, b, line_factors(a) | line_factors(b));
}

/* In how many factors two points agree. */
static size_t likeness(const struct run_set_point *a, const struct run_set_point *b)
{
	size_t count = 0;

	for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++)
		count += run_set_same(a, b, factor);
	return count;
}

/* The pushing point of a family; the most similar one, if there are several; or NULL. */
static const struct run_set_point *find_push(const struct chart_against *chart, size_t family)
{
	const struct run_set_point *poll = chart_against_first(chart, family), *push = NULL;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];

		if (strcmp(point->factors[FACTOR_ENGINE].text, "monitor") == 0 &&
		    point->factors[FACTOR_POLL].number <= 0 && point->count > 0 &&
		    free_metric_is_open(poll) == free_metric_is_open(point) &&
		    run_set_agree(poll, point, families_differ_in) &&
		    (!push || likeness(poll, point) > likeness(poll, push)))
			push = point;
	}
	return push;
}

/* The operation whose latency all marks show, or "operation" if they differ. */
static const char *operation_of(const struct chart_against *chart)
{
	const char *operation = NULL;

	for (size_t i = 0; i < chart->count; i++) {
		struct spread ignored[MEASURES];
		const char *own = latency_of(chart->results, chart->marks[i].point, ignored);

		operation = !operation || strcmp(operation, own) == 0 ? own : "operation";
	}
	return operation;
}

/* The title relates the p50 latency to that of ${pushes}, or gives its range without any. */
static void state_finding(const struct chart_against *chart, const struct chart_mark *pushes)
{
	struct chart_extremes latencies = { 0 };
	struct chart_range ratios = { 0 };
	char subject[POINT_NAME_BYTES];

	for (size_t i = 0; i < chart->count; i++) {
		const struct chart_mark *mark = &chart->marks[i];
		const struct spread *own = &mark->y[P50], *push = &pushes[mark->line].y[P50];
		const bool exact = !(own->ceiling.median > 0) && !(push->ceiling.median > 0);

		chart_extremes_add(&latencies, mark->point, own->median, own->ceiling.median > 0);
		if (push->median > 0 && exact)
			chart_range_add(&ratios, own->median / push->median);
	}

	sentence(subject, sizeof(subject), "With polling, the p50 %s latency", operation_of(chart));
	if (ratios.high > 0)
		chart_extremes_ratio(chart->page, subject, ratios, "that with push");
	else
		chart_extremes_title(chart->page, &latencies, subject, CHART_TIME_NS);
}

/* Lay out the y axes for the polling points and their ${pushes}. The latency spans powers of ten;
 * messages count from 0. Returns the ns of the latency's unit. */
static double lay_out(const struct chart_against *chart, const struct chart_against *pushes)
{
	struct chart_range ns = chart_against_range(chart, P50, P99);
	const double messages = fmax(chart_against_range(chart, MESSAGES, MESSAGES).high,
	                             chart_against_range(pushes, MESSAGES, MESSAGES).high);

	chart_range_add(&ns, chart_against_range(pushes, P50, P99).low);
	chart_range_add(&ns, chart_against_range(pushes, P50, P99).high);
	chart_page_feature(chart->page, "p99", chart_against_range(chart, P99, P99).high > 0);
	chart_page_feature(chart->page, "push",
	                   chart_against_range(pushes, P50, MESSAGES).high > 0);
	chart_page_feature(chart->page, "push p99", chart_against_range(pushes, P99, P99).high > 0);
	chart_page_text(chart->page, "operation", operation_of(chart));
	chart_page_number(chart->page, "has_messages", messages > 0);
	chart_page_number(chart->page, "messages_high", messages > 0 ? 1.1 * messages : 1);
	return chart_page_time_axis(chart->page, "y", ns);
}

/* For each measure, a block and the level of ${push}; the script does not draw a level of -1. */
static void write_family(const struct chart_against *chart, size_t family, const char *name,
                         const struct spread *push, double unit_ns)
{
	static const char *const levels[MEASURES] = { "p50_push", "p99_push", "messages_push" };

	for (size_t i = 0; i < MEASURES; i++) {
		const double unit = i == MESSAGES ? 1 : unit_ns;

		chart_against_block(chart, family, i, unit, name,
		                    i == P99 ? "interval,p99" : "interval,median,low,high,runs");
		chart_page_element(chart->page, levels[i], family + 1,
		                   push[i].count > 0 ? push[i].median / unit : -1);
	}
}

/* What to name of them: what makes a difference among those of one workload. */
static factor_set names_of_families(const struct chart_against *chart, size_t families)
{
	const struct run_set_point *a = chart_against_first(chart, 0);
	factor_set named = 0;

	for (size_t i = 1; i < families; i++) {
		const struct run_set_point *b = chart_against_first(chart, i);

		for (enum factor factor = FACTOR_NONE + 1; factor < FACTORS; factor++) {
			if ((line_factors(a) | line_factors(b)) & FACTOR_BIT(factor) &&
			    !run_set_same(a, b, factor) &&
			    (factor == FACTOR_WORKLOAD || run_set_same(a, b, FACTOR_WORKLOAD)))
				named |= FACTOR_BIT(factor);
		}
	}
	return named;
}

static void write_chart(struct chart_against *chart)
{
	const size_t families = chart->lines;
	const factor_set named = names_of_families(chart, families);
	const factor_set size = FACTOR_BIT(FACTOR_WORKERS) | FACTOR_BIT(FACTOR_CAPACITY);
	const double interval_unit_ns = chart_page_unit(chart->page, "x", chart->marks[0].x);
	struct chart_mark pushes[CHART_SERIES_MAX] = { 0 };

	for (size_t i = 0; i < chart->count; i++)
		chart->marks[i].x /= interval_unit_ns;
	for (size_t i = 0; i < families; i++) {
		pushes[i].point = find_push(chart, i);
		if (!pushes[i].point)
			continue;
		latency_of(chart->results, pushes[i].point, pushes[i].y);
		chart_page_draws(chart->page, pushes[i].point, NULL);
	}
	const double unit_ns =
	    lay_out(chart, &(struct chart_against){ .marks = pushes, .count = families });

	chart_against_ticks(chart, 1.4);
	state_finding(chart, pushes);
	chart->page->answers = chart->count >= 3 * families;
	if (chart->marks[0].x == chart->marks[chart->count - 1].x)
		chart->page->dull = "all runs that poll have the same interval";
	chart_page_number(chart->page, "series", (double)families);
	for (size_t i = 0; i < families; i++) {
		char name[POINT_NAME_BYTES];
		const struct run_set_point *first = chart_against_first(chart, i);
		const bool own = run_set_is_dmonitor(first->factors[FACTOR_ENGINE].text);

		point_name_factors(pushes[i].point ? pushes[i].point : first,
		                   named & ~FACTOR_BIT(FACTOR_ENGINE), name);
		chart_page_entry(chart->page, "push_name", i + 1, name);
		point_name_factors(first, named | (own ? 0 : FACTOR_BIT(FACTOR_ENGINE)), name);
		chart_page_series(chart->page, i + 1, name, chart_series_colour(i), i + 1);
		point_name_factors(first, named | size | (own ? 0 : FACTOR_BIT(FACTOR_ENGINE)),
		                   name);
		write_family(chart, i, name, pushes[i].y, unit_ns);
	}
}

const struct chart_kind chart_polling = {
	.axis = FACTOR_POLL,
	.lines_max = CHART_SERIES_MAX,
	.measure = measure,
	.joined = is_same_family,
	.write = write_chart,
	.nothing = "needs the latency of a successful run that uses polling and no queue",
};
