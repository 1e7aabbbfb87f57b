/* chart_scale.c: see chart_scale.h. */
#include "chart_scale.h"

#include <math.h>
#include <string.h>

#include "monitor/base/sentence.h"

enum { TICKS_MIN = 4, TICKS_MAX = 9, CANDIDATES_MAX = 160, SECONDS_PER_HOUR = 3600 };

static const double minute_ns = 60e9;

static void print_grouped(double number, char text[UNITS_TEXT_BYTES])
{
	char digits[UNITS_TEXT_BYTES];

	if (number < 999.5 || number >= 1e15) {
		sentence(text, UNITS_TEXT_BYTES, "%.3g", number);
		return;
	}
	const double last_digit = pow(10, floor(log10(number)) - 2);

	sentence(digits, sizeof(digits), "%.0f", round(number / last_digit) * last_digit);
	text[0] = '\0';
	for (const char *at = digits; *at; at++)
		sentence_append(text, UNITS_TEXT_BYTES, "%s%c",
		                at > digits && strlen(at) % 3 == 0 ? "," : "", *at);
}

static void print_time(double ns, double typical_ns, char text[UNITS_TEXT_BYTES])
{
	double unit_ns;
	const char *unit = chart_page_unit_of(typical_ns, &unit_ns);

	print_grouped(ns / unit_ns, text);
	if (ns > 0)
		sentence_append(text, UNITS_TEXT_BYTES, " %s", unit);
}

const char *chart_scale_print(const struct chart_scale *scale, double value,
                              char text[UNITS_TEXT_BYTES])
{
	if (scale->unit == CHART_TIME)
		print_time(value, value, text);
	else if (scale->unit == CHART_PERCENT)
		sentence(text, UNITS_TEXT_BYTES, "%.3g %%", 100 * value);
	else
		print_grouped(scale->unit == CHART_PER_HOUR ? value * SECONDS_PER_HOUR : value,
		              text);
	return text;
}

double chart_scale_share(const struct chart_scale *scale, double value)
{
	if (!scale->logarithmic)
		return value / scale->high;
	return log(fmax(value, scale->low) / scale->low) / log(scale->high / scale->low);
}

/* The value of which the ticks near ${value} are round multiples. */
static double unit_at(const struct chart_scale *scale, double value)
{
	double unit = scale->unit == CHART_PER_HOUR ? 1.0 / SECONDS_PER_HOUR : 1;

	if (scale->unit != CHART_TIME)
		return unit;
	if (value >= minute_ns)
		return value >= 60 * minute_ns ? 60 * minute_ns : minute_ns;
	(void)chart_page_unit_of(value, &unit);
	return unit;
}

static void write_tick(struct chart_page *page, const struct chart_scale *scale, size_t number,
                       double value, double unit)
{
	char text[UNITS_TEXT_BYTES];

	if (scale->unit == CHART_TIME)
		print_time(value, 2 * unit, text);
	else if (scale->unit != CHART_PERCENT && value >= 1e6) /* too wide for the margin */
		sentence(text, sizeof(text), "%gM", value / 1e6);
	else
		chart_scale_print(scale, value, text);
	chart_page_element(page, "y_tick", number, value);
	chart_page_entry(page, "y_text", number, text);
}

static size_t write_linear(struct chart_page *page, const struct chart_scale *scale)
{
	const double unit = unit_at(scale, scale->high / 2);
	const double step = chart_page_step(scale->high / unit * 0.7) * unit;
	size_t count = 0;

	for (; (double)count * step <= scale->high; count++)
		write_tick(page, scale, count + 1, (double)count * step, unit);
	return count;
}

/* List the values on the axis that are 1, 2, 5, 3 or 7 times a power of ten in their own unit, such
 * as 20 s or 5 min. Only the first ${multiples} of those factors count. */
static size_t find_round(const struct chart_scale *scale, size_t multiples,
                         double ticks[CANDIDATES_MAX])
{
	static const double factors[] = { 1, 2, 5, 3, 7 };
	size_t count = 0;

	for (double from = scale->low; from < scale->high && count < CANDIDATES_MAX; from *= 1.1) {
		const double unit = unit_at(scale, from * 1.1);
		const double power = unit * pow(10, floor(log10(from * 1.1 / unit)));

		for (size_t i = 0; i < multiples; i++) {
			const double tick = factors[i] * power;
			const bool is_next = count == 0 || tick > 1.35 * ticks[count - 1];

			if (is_next && tick >= from && tick < fmin(from * 1.1, scale->high))
				ticks[count++] = tick;
		}
	}
	return count;
}

static size_t write_logarithmic(struct chart_page *page, const struct chart_scale *scale)
{
	double ticks[CANDIDATES_MAX];
	size_t found = find_round(scale, 3, ticks), count = 0;

	if (found > TICKS_MAX)
		found = find_round(scale, 1, ticks);
	else if (found < TICKS_MIN)
		found = find_round(scale, 5, ticks);
	for (size_t i = 0; i < found; i += (found + TICKS_MAX - 1) / TICKS_MAX)
		write_tick(page, scale, ++count, ticks[i], unit_at(scale, ticks[i] * 1.01));
	return count;
}

struct chart_scale chart_scale_lay_out(struct chart_page *page, enum chart_unit unit,
                                       struct chart_range range, bool logarithmic)
{
	struct chart_scale scale = { unit, logarithmic && range.high > 0, 0,
		                     range.high > 0 ? 1.1 * range.high : 1 };
	double unit_s;

	(void)units_of_rate(range.high, &unit_s);
	if (unit == CHART_RATE && unit_s > 1)
		scale.unit = CHART_PER_HOUR;
	if (scale.logarithmic) {
		/* Span at least a factor of 6, so that noise does not look like an effect. */
		const double span = range.high / range.low;
		const double margin = fmax(pow(span, 0.08), sqrt(6 / span));

		scale.low = range.low / margin;
		scale.high = range.high * margin;
	}

	const size_t ticks =
	    scale.logarithmic ? write_logarithmic(page, &scale) : write_linear(page, &scale);

	chart_page_number(page, "logarithmic", scale.logarithmic);
	chart_page_number(page, "y_low", scale.low);
	chart_page_number(page, "y_high", scale.high);
	chart_page_number(page, "y_ticks", (double)ticks);
	return scale;
}
