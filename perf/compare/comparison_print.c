/* comparison_print.c: the table for people, and the same for programs. Words carry the verdict. */
#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "../results/point_name.h"
#include "comparison.h"
#include "../results/columns.h"
#include "../results/csv_write.h"
#include "../base/sentence.h"
#include "../base/text_table.h"
#include "../statistics/statistics.h"
#include "../base/units.h"

enum { SHORT_ID = 12 };

static const struct run_set_point *point_of(const struct comparison_row *row)
{
	return row->base != NULL ? row->base : row->new;
}

/* In the unit that fits: 4.83 ms, 5100/s, 12.4k/s; "-" without a value. */
static void print_value(const struct metric *metric, double value, char text[POINT_NAME_BYTES])
{
	const char *per = metric->unit[0] == '1' ? metric->unit + 1 : "";
	char time[UNITS_TEXT_BYTES];
	if (!isfinite(value)) {
		sentence(text, POINT_NAME_BYTES, "-");
	} else if (strcmp(metric->unit, "ns") == 0 && value >= 0) {
		units_print_time(value, time);
		sentence(text, POINT_NAME_BYTES, "%s", time);
	} else if (value >= 9999.5) { /* which four digits would make 1e+04 */
		sentence(text, POINT_NAME_BYTES, "%.4gk%s", value / 1000, per);
	} else {
		sentence(text, POINT_NAME_BYTES, "%.4g%s", value, per);
	}
}

/* In capitals what somebody should look at. */
static void add_verdict(struct text_table *table, const struct comparison_row *row)
{
	char word[POINT_NAME_BYTES];
	sentence(word, sizeof(word), "%s", verdict_word(row->verdict));
	for (char *at = word; row->verdict == VERDICT_REGRESSED && *at != '\0'; at++)
		*at = (char)toupper((unsigned char)*at);
	text_table_format_cell(table, "%s%s%s", word, row->reason[0] != '\0' ? ": " : "",
	                       row->reason);
}

static void add_row(struct text_table *table, const struct comparison_row *row)
{
	const struct evidence *evidence = &row->evidence;
	char point[POINT_NAME_BYTES];
	char base[POINT_NAME_BYTES] = "";
	char new[POINT_NAME_BYTES] = "";
	point_name_join(point_of(row)->scenario, point_of(row)->title, point);
	if (row->metric != NULL) {
		print_value(row->metric, evidence->base_median, base);
		print_value(row->metric, evidence->new_median, new);
	}
	text_table_cell(table, point);
	text_table_cell(table, row->metric != NULL ? row->metric->label : "");
	text_table_cell(table, base);
	text_table_cell(table, new);
	if (isfinite(evidence->change))
		text_table_format_cell(table, "%+.1f %%", 100 * evidence->change);
	else
		text_table_cell(table, "");
	if (!isnan(evidence->low))
		text_table_format_cell(table, "[%+.1f, %+.1f]", 100 * evidence->low,
		                       100 * evidence->high);
	else
		text_table_cell(table, "");
	add_verdict(table, row);
}

static void print_rows(const struct comparison *comparison, FILE *out)
{
	static const char *const headings[] = { "point",  "metric",  "base",   "new",
		                                "change", "95 % CI", "verdict" };
	struct text_table table = { .roomy = true };
	for (size_t i = 0; i < sizeof(headings) / sizeof(headings[0]); i++)
		text_table_heading(&table, headings[i], i < 2 || i == 6);
	for (size_t i = 0; i < comparison->count; i++)
		add_row(&table, &comparison->rows[i]);
	if (text_table_print(&table, TEXT_TABLE_TEXT, out) != 0)
		fputs("cannot print the table: out of memory\n", out);
	text_table_free(&table);
}

/* What was compared, and of which runs nothing is in the numbers. */
static void print_side(const char *name, const struct comparison_side *side, FILE *out)
{
	const char *commit = "";
	size_t counted = 0;
	size_t excluded = 0;
	size_t suspect = 0;
	for (size_t i = 0; i < side->set->count; i++) {
		const struct run_set_point *point = &side->set->points[i];
		if (strcmp(point->build, side->build) != 0)
			continue;
		commit = point->commit;
		counted += point->count;
		excluded += point->excluded;
		suspect += point->suspect;
	}
	fprintf(out, "%-5s %s  build %.*s", name, side->set->path, SHORT_ID,
	        side->build[0] != '\0' ? side->build : "unknown");
	if (commit[0] != '\0')
		fprintf(out, " of commit %.*s", SHORT_ID, commit);
	fprintf(out, "  %zu runs", counted);
	if (suspect > 0)
		fprintf(out, ", %zu of them suspect", suspect);
	if (excluded > 0)
		fprintf(out, "; %zu more excluded (suspect or not ok)", excluded);
	fputc('\n', out);
}

/* Points of other machines are told row by row. */
static const char *machine_word(const struct comparison *comparison)
{
	const char *base = comparison->base.set->points[0].machine;
	const char *new = comparison->new.set->points[0].machine;
	if (strcmp(base, new) != 0)
		return "different machines";
	return base[0] != '\0' ? "same machine" : "unknown machine";
}

/* By which rules; the noise floor of the row that has the greatest. */
static void print_rules(const struct comparison *comparison, FILE *out)
{
	const struct comparison_options *options = comparison->options;
	double floor = NAN;
	for (size_t i = 0; i < comparison->count; i++)
		floor = fmax(floor, comparison->rows[i].evidence.noise_floor);
	fprintf(out, "rules %s, threshold %g %%, alpha %g over %zu tests, noise floor ",
	        machine_word(comparison), 100 * options->rules.threshold, options->rules.alpha,
	        comparison->tests);
	if (isnan(floor))
		fputs("not measured (see `performance_test help noise`)\n\n", out);
	else
		fprintf(out, "up to %.1f %%\n\n", 100 * floor);
}

void comparison_print(const struct comparison *comparison, FILE *out)
{
	print_side("base", &comparison->base, out);
	print_side("new", &comparison->new, out);
	print_rules(comparison, out);
	print_rows(comparison, out);
	fputc('\n', out);
	for (size_t i = 0; i < VERDICTS; i++)
		fprintf(out, "%zu %s%s", comparison->verdicts[i], verdict_word((enum verdict)i),
		        i + 1 < VERDICTS ? ", " : "\n");
	fprintf(out,
	        "change: relative change of the median across runs\n"
	        "95 %% CI: confidence interval of the change, in %% (bootstrap, %d resamples)\n",
	        STATISTICS_RESAMPLES);
}

static void write_row(const struct comparison *comparison, const struct comparison_row *row,
                      FILE *out)
{
	const struct evidence *evidence = &row->evidence;
	const struct run_set_point *point = point_of(row);
	csv_write_first(out, point->scenario);
	csv_write_text(out, point->id);
	csv_write_text(out, point->title);
	csv_write_text(out, row->metric != NULL ? row->metric->name : "");
	csv_write_text(out, row->metric != NULL ? row->metric->unit : "");
	csv_write_count(out, (int64_t)evidence->base_n);
	csv_write_count(out, (int64_t)evidence->new_n);
	csv_write_number(out, evidence->base_median);
	csv_write_number(out, evidence->new_median);
	csv_write_number(out, 1 + evidence->change);
	csv_write_number(out, 1 + evidence->low);
	csv_write_number(out, 1 + evidence->high);
	csv_write_number(out, evidence->p);
	csv_write_number(out, evidence->p_corrected);
	csv_write_number(out, evidence->noise_floor);
	csv_write_number(out, comparison->options->rules.threshold);
	csv_write_text(out, verdict_word(row->verdict));
	csv_write_text(out, row->reason);
	csv_write_end(out);
}

void comparison_write(const struct comparison *comparison, FILE *out)
{
	columns_write_header(COMPARISON_NAME, out);
	for (size_t i = 0; i < comparison->count; i++)
		write_row(comparison, &comparison->rows[i], out);
}
