/*
 * chart_polling.c: the data of plots/polling.gp: latency and messages an operation, against the
 * poll interval. A family is what differs in nothing but the interval, or whether it polls: its
 * polling points make a line over the interval, and its pushing point the level to compare with.
 */
#include "chart_against.h"

#include <math.h>
#include <string.h>

#include "chart_metric.h"

/* What the pushing point of a family has in common with its polling points. */
static const factor_set families_differ_in =
    FACTOR_BIT(FACTOR_WORKLOAD) | FACTOR_BIT(FACTOR_WORKERS) | FACTOR_BIT(FACTOR_CAPACITY) |
    FACTOR_BIT(FACTOR_PAYLOAD) | FACTOR_BIT(FACTOR_MONITORS) | FACTOR_BIT(FACTOR_BUILD) |
    FACTOR_BIT(FACTOR_BATCH) | FACTOR_BIT(FACTOR_ACK);

struct latency {
	const char *operation;
	struct spread p50_ns; /* of the runs */
	double p99_ns;        /* NAN: unknown */
};

/* Of a put, or of what the workload does in its place. Without any p50.count is 0. The p99 is that
 * of all operations together, which may be enough where those of one run are not; else the median
 * of what each run says. */
static struct latency latency_of(const struct run_set *results, const struct run_set_point *point)
{
	static const char *const operations[] = { "put", "enter", "wake", "broadcast" };
	struct latency latency = { .p99_ns = NAN };

	if (free_metric_is_open(point) && chart_metric_latency(point)) {
		const struct spread p99 = chart_metric_quantile(point, 0.99);

		return (struct latency){ chart_metric_latency(point)->operation,
			                 chart_metric_quantile(point, 0.5),
			                 p99.count ? p99.median : NAN };
	}
	for (size_t i = 0; i < sizeof(operations) / sizeof(*operations); i++) {
		char column[64];

		snprintf(column, sizeof(column), "%s_p50_ns", operations[i]);
		latency.p50_ns = run_set_column(results, point, column);
		if (latency.p50_ns.count == 0)
			continue;
		snprintf(column, sizeof(column), "%s_p99_ns", operations[i]);
		latency.operation = operations[i];
		latency.p99_ns =
		    pooled_ns(pooled_find(point, operations[i], OPERATION_SERVICE), 0.99);
		if (!(latency.p99_ns > 0))
			latency.p99_ns = run_set_column(results, point, column).median;
		break;
	}
	return latency;
}

/* A queue never polls, so an engine that is paired with it has no push mode to compare with. Nor
 * has another system under faults. */
static bool is_shown(const struct run_set *results, const struct run_set_point *point)
{
	return !(run_set_column(results, point, "faults_done").count > 0 &&
	         !run_set_is_dmonitor(point->factors[FACTOR_ENGINE].text)) &&
	       point->factors[FACTOR_POLL].number > 0 &&
	       strcmp(point->factors[FACTOR_STORAGE].text, "server") != 0 &&
	       latency_of(results, point).p50_ns.count > 0;
}

/* The factors that polling points of one line agree in: all but the interval, and the numbers of
 * items unless a scenario sweeps them independently. */
static factor_set line_factors(const struct run_set_point *point)
{
	const factor_set lengths = FACTOR_BIT(FACTOR_ITEMS) |
	                           FACTOR_BIT(factor_of_key(keys_find(KEY_OF_SCENARIO, "warmup")));

	return factor_rest(FACTOR_BIT(FACTOR_POLL) | (lengths & ~point->scope->telling));
}

static bool is_same_family(const struct chart_against *chart, const struct run_set_point *a,
                           const struct run_set_point *b)
{
	(void)chart;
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
	const struct run_set_point *poll = chart_against_first(chart, family)->point, *push = NULL;

	for (size_t i = 0; i < chart->results->count; i++) {
		const struct run_set_point *point = &chart->results->points[i];

		if (strcmp(point->factors[FACTOR_ENGINE].text, "monitor") == 0 &&
		    point->factors[FACTOR_POLL].number <= 0 && point->throughput.count > 0 &&
		    run_set_agree(poll, point, families_differ_in) &&
		    (!push || likeness(poll, point) > likeness(poll, push)))
			push = point;
	}
	return push;
}

/* Range and ticks of the latency, which spans powers of ten; messages count from 0. Returns the ns
 * of the axis' unit. */
static double lay_out_latency(const struct chart_against *chart, size_t families)
{
	double low_ns = INFINITY, high_ns = 0, messages = 0, unit_ns;
	const char *operation = NULL;

	for (size_t i = 0; i < chart->count + families; i++) {
		const struct run_set_point *point =
		    i < chart->count ? chart->marks[i].point : find_push(chart, i - chart->count);
		struct latency latency = { .operation = NULL };

		if (point)
			latency = latency_of(chart->results, point);
		if (point && point->messages.count > 0)
			messages = fmax(messages, point->messages.bar_high);
		if (!latency.operation)
			continue;
		low_ns = fmin(low_ns, latency.p50_ns.bar_low);
		high_ns = fmax(high_ns, latency.p50_ns.bar_high);
		high_ns = fmax(high_ns, latency.p99_ns); /* NAN does not count */
		if (!operation)
			operation = latency.operation;
		else if (strcmp(operation, latency.operation) != 0)
			operation = "operation";
	}
	unit_ns = chart_page_time_axis(chart->page, "y", low_ns, high_ns);
	chart_page_text(chart->page, "operation", operation);
	chart_page_number(chart->page, "has_messages", messages > 0);
	chart_page_number(chart->page, "messages_high", messages > 0 ? 1.1 * messages : 1);
	return unit_ns;
}

/* The blocks of a family: p50, p99, messages. */
static void write_family(const struct chart_against *chart, size_t family, const char *name,
                         double interval_unit_ns, double unit_ns)
{
	enum { P50, P99, MESSAGES, BLOCKS };

	for (int block = P50; block < BLOCKS; block++) {
		chart_page_block(chart->page, name,
		                 block == P99 ? "interval,p99" : "interval,median,low,high,runs");
		for (size_t i = 0; i < chart->count; i++) {
			const struct chart_mark *mark = &chart->marks[i];
			double interval = mark->x / interval_unit_ns;
			struct latency latency;

			if (mark->line != family)
				continue;
			latency = latency_of(chart->results, mark->point);
			if (block == P50)
				chart_page_spread(chart->page, interval, &latency.p50_ns, unit_ns);
			else if (block == P99)
				fprintf(chart->page->data, "%.8g,%.8g\n", interval,
				        latency.p99_ns / unit_ns);
			else
				chart_page_spread(chart->page, interval, &mark->point->messages, 1);
		}
	}
}

/* The levels of push; -1, which the script does not draw, where there is none. */
static void write_push(const struct chart_against *chart, size_t family, double unit_ns)
{
	const struct run_set_point *push = find_push(chart, family);
	struct latency latency = { .p99_ns = NAN };

	if (push)
		latency = latency_of(chart->results, push);
	chart_page_element(chart->page, "p50_push", family + 1,
	                   latency.p50_ns.count > 0 ? latency.p50_ns.median / unit_ns : -1);
	chart_page_element(chart->page, "p99_push", family + 1,
	                   isnan(latency.p99_ns) ? -1 : latency.p99_ns / unit_ns);
	chart_page_element(chart->page, "messages_push", family + 1,
	                   push && push->messages.count > 0 ? push->messages.median : -1);
}

/* What to name of them: what makes a difference among those of one workload. */
static factor_set names_of_families(const struct chart_against *chart, size_t families)
{
	const struct run_set_point *a = chart_against_first(chart, 0)->point;
	factor_set named = FACTOR_BIT(FACTOR_WORKERS) | FACTOR_BIT(FACTOR_CAPACITY);

	for (size_t i = 1; i < families; i++) {
		const struct run_set_point *b = chart_against_first(chart, i)->point;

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
	const double interval_unit_ns = chart_page_unit(chart->page, "x", chart->marks[0].x);
	double unit_ns;

	chart_against_ticks(chart, interval_unit_ns, 1.4);
	unit_ns = lay_out_latency(chart, families);
	chart->page->answers = chart->count >= 3 * families;
	chart_page_number(chart->page, "series", (double)families);
	for (size_t i = 0; i < families; i++) {
		char name[POINT_NAME_BYTES];

		point_name_factors(chart_against_first(chart, i)->point, named, name);
		chart_page_series(chart->page, i + 1, name, i + 1, i + 1);
		write_push(chart, i, unit_ns);
		write_family(chart, i, name, interval_unit_ns, unit_ns);
	}
}

const struct chart_kind chart_polling = {
	.axis = FACTOR_POLL,
	.lines_max = CHART_SERIES_MAX,
	.shown = is_shown,
	.joined = is_same_family,
	.write = write_chart,
	.nothing = "needs the latency of a successful run that uses polling and no queue",
};
