/* chart_page.c: see chart_page.h. Numbers are printed in the C locale, which chart_draw() sets. */
#include "chart_page.h"

#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "chart_text.h"
#include "monitor/base/sentence.h"
#include "perf/analysis/point_name.h"
#include "monitor/base/utf8.h"

struct chart_owned {
	struct chart_owned *next;
	struct csv_table table;
	max_align_t memory[];
};

void *chart_page_alloc(struct chart_page *page, size_t count, size_t size)
{
	struct chart_owned *owned = calloc(1, sizeof(*owned) + count * size);

	if (!owned) {
		chart_page_skip(page, "out of memory");
		return NULL;
	}
	owned->next = page->owned;
	page->owned = owned;
	return owned->memory;
}

const struct csv_table *chart_page_read(struct chart_page *page, const char *name)
{
	char path[PATH_MAX];

	if (access(run_set_beside(page->results, name, path), F_OK) != 0)
		sentence(page->reason, sizeof(page->reason), "the results have no %s", name);
	else if (chart_page_alloc(page, 0, 0) &&
	         csv_read(path, &page->owned->table, page->reason, sizeof(page->reason)) == 0)
		return &page->owned->table;
	return NULL;
}

void chart_range_add(struct chart_range *range, double value)
{
	if (!(value > 0))
		return;
	range->low = range->low > 0 ? fmin(range->low, value) : value;
	range->high = fmax(range->high, value);
}

static void print_value(struct chart_page *page, FILE *file, const char *text)
{
	page->lacks_font |= chart_text_quote(file, text, page->needs_fonts);
	fputc('\n', file);
}

void chart_page_number(struct chart_page *page, const char *name, double value)
{
	fprintf(page->variables, "%s = %.10g\n", name, value);
}

void chart_page_text(struct chart_page *page, const char *name, const char *text)
{
	fprintf(page->variables, "%s = ", name);
	print_value(page, page->variables, text);
}

void chart_page_title(struct chart_page *page, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(page->finding, sizeof(page->finding), format, arguments);
	va_end(arguments);
}

/* Begin to set an element of an array, which is then as long as need be. */
static FILE *element_of(struct chart_page *page, const char *name, size_t index)
{
	size_t i = 0;

	while (i < page->array_count && strcmp(page->arrays[i].name, name) != 0)
		i++;
	if (i == page->array_count && i < CHART_ARRAYS_MAX)
		sentence(page->arrays[page->array_count++].name, sizeof(page->arrays[i].name), "%s",
		         name);
	if (i < CHART_ARRAYS_MAX && index > page->arrays[i].elements)
		page->arrays[i].elements = index;
	fprintf(page->elements, "%s[%zu] = ", name, index);
	return page->elements;
}

void chart_page_element(struct chart_page *page, const char *name, size_t index, double value)
{
	fprintf(element_of(page, name, index), "%.10g\n", value);
}

void chart_page_entry(struct chart_page *page, const char *name, size_t index, const char *text)
{
	print_value(page, element_of(page, name, index), text);
}

void chart_page_name(struct chart_page *page, const char *array, size_t index, const char *name)
{
	if (utf8_width(name) > page->longest)
		page->longest = utf8_width(name);
	chart_page_entry(page, array, index, name);
}

void chart_page_series(struct chart_page *page, size_t index, const char *name, size_t colour,
                       size_t mark)
{
	char line[POINT_NAME_BYTES + 8];
	size_t used = strlen(page->legend);

	chart_page_name(page, "series_name", index, name);
	snprintf(line, sizeof(line), "%zu%zu %s\n", colour, mark, name);
	for (char *at = line; (at = strchr(at, '\n')) != NULL && at[1] != '\0';)
		*at = ' ';
	/* Panels that have the same series need only one legend. */
	if (!strstr(page->legend, line) && used + strlen(line) < sizeof(page->legend))
		strcpy(page->legend + used, line);
}

void chart_page_draws(struct chart_page *page, const struct run_set_point *point,
                      const char *column)
{
	size_t runs = 0;

	for (size_t i = 0; i < point->count; i++) {
		if (column && isnan(csv_read_value(&page->results->table, point->rows[i], column)))
			continue;
		page->drawn[point->rows[i]] = true;
		runs++;
	}
	chart_range_add(&page->runs, (double)runs);
}

void chart_page_draws_id(struct chart_page *page, const char *id)
{
	for (size_t i = 0; i < page->results->count; i++) {
		if (strcmp(page->results->points[i].id, id) == 0)
			chart_page_draws(page, &page->results->points[i], NULL);
	}
}

void chart_page_draws_run(struct chart_page *page, size_t row)
{
	const struct run_set *results = page->results;

	page->drawn[row] = true;
	chart_range_add(&page->runs, (double)results->points[results->run[row].point].count);
}

void chart_page_feature(struct chart_page *page, const char *name, bool drawn)
{
	char entry[32];

	sentence(entry, sizeof(entry), "[%s]", name);
	if (drawn && !strstr(page->features, entry))
		sentence_append(page->features, sizeof(page->features), "%s", entry);
}

bool chart_page_skip(struct chart_page *page, const char *reason)
{
	snprintf(page->reason, sizeof(page->reason), "%s", reason);
	return false;
}

void chart_page_crop(struct chart_page *page, size_t drawn, size_t all, const char *what)
{
	if (drawn < all)
		snprintf(page->reason, sizeof(page->reason), "Only %zu of %zu %s are shown.", drawn,
		         all, what);
}

void chart_page_keep(struct chart_page *page, size_t *needs, size_t room, const char *what)
{
	size_t drawn = 0, all = 0;

	for (size_t i = 0; i < page->results->count; i++) {
		all += needs[page->ranked[i]];
		if (all > room)
			needs[page->ranked[i]] = 0;
		else
			drawn = all;
	}
	chart_page_crop(page, drawn, all, what);
}

void chart_page_row(struct chart_page *page, int digits, const double *values)
{
	for (size_t i = 0; i < page->block_columns; i++) {
		if (!values || isnan(values[i]))
			fputs("NaN", page->data);
		else
			fprintf(page->data, "%.*g", digits, values[i]);
		fputc(i + 1 < page->block_columns ? ',' : '\n', page->data);
	}
}

void chart_page_cell(struct chart_page *page, const char *text)
{
	fputs(",\"", page->data);
	chart_text_write_data(page->data, text);
	fputc('"', page->data);
}

static void end_block(struct chart_page *page)
{
	if (page->block_begin > 0 && ftell(page->data) == page->block_begin)
		chart_page_row(page, 0, NULL);
}

void chart_page_block(struct chart_page *page, const char *title, const char *header)
{
	end_block(page);
	if (ftell(page->data) > 0)
		fputs("\n\n", page->data); /* gnuplot's mark between blocks */
	fputs("# ", page->data);
	chart_text_write_data(page->data, title);
	fprintf(page->data, "\n%s\n", header);
	page->block_begin = ftell(page->data);
	page->block_columns = 1;
	for (; *header; header++)
		page->block_columns += *header == ',';
}

bool chart_page_begin(struct chart_page *page)
{
	page->elements = open_memstream(&page->elements_text, &page->elements_bytes);
	if (!page->elements)
		return false;
	page->drawn = chart_page_alloc(page, page->results->table.rows, sizeof(*page->drawn));
	if (!page->drawn)
		chart_page_end(page);
	return page->drawn != NULL;
}

bool chart_page_end(struct chart_page *page)
{
	const bool kept = fclose(page->elements) == 0;

	end_block(page);
	for (size_t i = 0; i < page->array_count; i++)
		fprintf(page->variables, "array %s[%zu]\n", page->arrays[i].name,
		        page->arrays[i].elements);
	if (kept)
		fwrite(page->elements_text, 1, page->elements_bytes, page->variables);
	free(page->elements_text);
	for (struct chart_owned *owned; (owned = page->owned); free(owned)) {
		page->owned = owned->next;
		csv_read_free(&owned->table);
	}
	return kept && !ferror(page->data) && !ferror(page->variables);
}

const char *chart_page_variable(const char *name, const char *ending, char text[32])
{
	sentence(text, 32, "%s_%s", name, ending);
	return text;
}

const char *chart_page_unit_of(double duration_ns, double *unit_ns)
{
	const char *unit = units_of_time(duration_ns, unit_ns);
	return strcmp(unit, "us") == 0 ? "µs" : unit;
}

/* The name of a unit that chart_page_unit_of() has chosen. */
static const char *name_of(double unit_ns)
{
	return chart_page_unit_of(2 * unit_ns, &unit_ns);
}

double chart_page_unit(struct chart_page *page, const char *name, double typical_ns)
{
	double unit_ns;

	chart_page_text(page, CHART_VARIABLE(name, "unit"),
	                chart_page_unit_of(typical_ns, &unit_ns));
	return unit_ns;
}

double chart_page_rate_unit(struct chart_page *page, double high_per_s)
{
	double unit_s;

	chart_page_text(page, "rate_per", units_of_rate(high_per_s, &unit_s));
	chart_page_number(page, "rate_scale", unit_s);
	return unit_s;
}

size_t chart_page_per_panel(size_t series)
{
	const size_t panels = (series + CHART_SERIES_MAX - 1) / CHART_SERIES_MAX;

	return panels > 0 ? (series + panels - 1) / panels : 1;
}

/* The last of 1 2 5 10 20 50 ... not above ${value}, or the first not below it. */
static double round_step(double value, bool up)
{
	static const double steps[] = { 1, 2, 5, 10 };
	double power = pow(10, floor(log10(value)));
	size_t i = 0;

	while (i < 3 && steps[i] * power < value * (1 - 1e-9))
		i++;
	if (!up && steps[i] * power > value * (1 + 1e-9))
		i--;
	return steps[i] * power;
}

/* Ticks at 1, 2 and 5, but at powers of ten alone where the axis spans more than ${most}. The ticks
 * are labelled in a unit that is ${unit} times that of the data. */
static void lay_log_axis(struct chart_page *page, const char *name, double low, double high,
                         double most, double unit)
{
	size_t count = 0;

	if (!(high > 0))
		high = 1;
	if (!(low > 0) || low > high)
		low = high / 1000; /* what is 0 lies below such an axis */
	low = round_step(low / unit / 1.05, false);
	high = round_step(high / unit * 1.05, true);
	/* gnuplot may miss a tick on the very edge. */
	chart_page_number(page, CHART_VARIABLE(name, "low"), low * unit / 1.02);
	chart_page_number(page, CHART_VARIABLE(name, "high"), high * unit * 1.02);
	const double stride = floor(log10(high / low) / 7) + 1; /* in decades */
	for (double tick = low; tick <= high * 1.01 && count < 64;
	     tick = round_step(tick * 1.5, true)) {
		char text[UNITS_TEXT_BYTES];

		sentence(text, sizeof(text), "%.*f", (int)fmax(0, ceil(-log10(tick) - 1e-9)), tick);
		if (strlen(text) > 7) /* too wide for the margin */
			sentence(text, sizeof(text), "%g", tick);
		if (high / low > most && fabs(remainder(log10(tick), stride)) >= 1e-9)
			continue;
		chart_page_element(page, CHART_VARIABLE(name, "tick"), ++count, tick * unit);
		chart_page_entry(page, CHART_VARIABLE(name, "text"), count, text);
	}
	chart_page_number(page, CHART_VARIABLE(name, "ticks"), (double)count);
}

void chart_page_log_axis(struct chart_page *page, const char *name, double low, double high)
{
	lay_log_axis(page, name, low, high, 500, 1);
}

void chart_page_time_ticks(struct chart_page *page, const char *name, struct chart_range ns,
                           double data_ns, bool small)
{
	double unit_ns = data_ns;

	if (ns.high == 0)
		ns = (struct chart_range){ data_ns / 1000, data_ns };
	if (ns.low / unit_ns < 0.001 || ns.high / unit_ns >= (unit_ns < 1e9 ? 10000 : 200))
		(void)chart_page_unit_of(fmax(fmin(ns.high, 1000 * ns.low), ns.high / 100),
		                         &unit_ns);
	chart_page_text(page, CHART_VARIABLE(name, "unit"), name_of(unit_ns));
	lay_log_axis(page, name, ns.low / data_ns, ns.high / data_ns, small ? 30 : 500,
	             unit_ns / data_ns);
	page->tick_ns = unit_ns;
}

void chart_page_print_number(double number, char text[UNITS_TEXT_BYTES])
{
	if (number > 0 && number < 0.001)
		sentence(text, UNITS_TEXT_BYTES, "<0.001");
	else
		units_print_number(number, text);
}

void chart_page_print_time(const struct chart_page *page, double duration_ns,
                           char text[UNITS_TEXT_BYTES])
{
	chart_page_print_number(duration_ns / page->tick_ns, text);
	sentence_append(text, UNITS_TEXT_BYTES, " %s", name_of(page->tick_ns));
}

double chart_page_time_axis(struct chart_page *page, const char *name, struct chart_range ns)
{
	double unit_ns;

	(void)chart_page_unit_of(sqrt(ns.low * ns.high), &unit_ns);
	chart_page_time_ticks(page, name, ns, unit_ns, false);
	return unit_ns;
}

double chart_page_step(double high)
{
	return high > 0 ? round_step(high / 4, true) : 1;
}

void chart_page_linear_axes(struct chart_page *page, const char *name, const double *highs,
                            size_t count)
{
	struct chart_range range = { 0 };

	for (size_t i = 0; i < count; i++)
		chart_range_add(&range, highs[i]);
	const bool shared = range.high <= 10 * range.low;

	chart_page_number(page, CHART_VARIABLE(name, "shared"), shared);
	for (size_t i = 0; i < count; i++) {
		const double high = shared ? range.high : highs[i];

		chart_page_element(page, CHART_VARIABLE(name, "high"), i + 1,
		                   high > 0 ? 1.05 * high : 1);
		chart_page_element(page, CHART_VARIABLE(name, "step"), i + 1,
		                   chart_page_step(high));
	}
}
