/* show.c: see show.h. */
#include "show.h"

#include <errno.h>
#include <locale.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "perf/charts/chart.h"
#include "perf/analysis/point_name.h"
#include "perf/analysis/run_set.h"
#include "monitor/base/paragraph.h"
#include "monitor/base/sentence.h"
#include "perf/search/search_text.h"
#include "show_comparison.h"
#include "show_faults.h"
#include "show_metrics.h"
#include "show_notes.h"
#include "show_points.h"
#include "show_systems.h"

enum { ERROR_BYTES = 1024 };

/* Parameter columns that are wider than this leave too little room for the measurements. */
enum { KEYS_WIDTH_MAX = 50 };

/* The metric of --by. Crash recovery workloads have a recovery time but no throughput. */
static const char *metric_by(const struct run_set *results, const struct show_choice *choice)
{
	bool rates = false, recoveries = false;

	if (choice->metrics)
		return choice->metrics;
	for (size_t i = 0; i < results->count; i++) {
		rates |= results->points[i].throughput.count > 0;
		recoveries |= results->points[i].gone_on_ns.count > 0;
	}
	return recoveries && !rates ? "gone_on_median_ns" : "ops_per_second";
}

/* The table of metrics that was asked for. Returns 0, or an errno value with a sentence. */
static int fill_metrics(const struct run_set *results, const struct show_choice *choice,
                        struct text_table *table, char error[RUN_SET_ERROR_BYTES])
{
	bool for_people =
	    choice->format == TEXT_TABLE_TEXT || choice->format == TEXT_TABLE_MARKDOWN;

	if (choice->by) {
		const enum factor axis = run_set_find_axis(results, choice->by, error);

		if (axis == FACTOR_NONE)
			return EINVAL;
		return show_metrics_by(results, axis, metric_by(results, choice), for_people, table,
		                       error);
	}
	return show_metrics(results, choice->metrics, for_people, table, error);
}

static int fill_systems(const struct run_set *results, struct text_table *table,
                        char error[RUN_SET_ERROR_BYTES])
{
	if (show_systems(results, table))
		return 0;
	snprintf(error, RUN_SET_ERROR_BYTES,
	         "%s: --systems needs a scenario that ran with more than one engine",
	         results->table.path);
	return EINVAL;
}

static int fill_faults(const struct run_set *results, bool for_people, struct text_table *table,
                       char error[RUN_SET_ERROR_BYTES])
{
	show_faults(results, for_people, table);
	if (table->count > table->columns || table->failed)
		return 0;
	return sentence(error, RUN_SET_ERROR_BYTES,
	                "%s: --faults needs a scenario with producers and the key `faults`",
	                results->table.path);
}

/* What the cells of a text table mean, unless it is the table of points. */
static const char *explanation(const struct show_choice *choice)
{
	if (choice->faults)
		return SHOW_FAULTS_NOTE;
	if (choice->systems)
		return "Cells show operations per second (median of the runs) and the 99th "
		       "percentile of "
		       "the latency; for a lock, that is the latency of enter. After a kill or "
		       "stop, they "
		       "show the time until another process made progress.";
	if (choice->by)
		return "Median of the runs [its 95 % confidence interval, given 6 or more runs].";
	return "ci_low, ci_high: 95 % confidence interval of the median, given 6 or more runs.";
}

/* Returns 0, or 1 with a sentence in ${error}. */
static int print_chosen(const struct run_set *results, const struct show_choice *choice, FILE *out,
                        char error[RUN_SET_ERROR_BYTES])
{
	const bool as_text = choice->format == TEXT_TABLE_TEXT;
	const bool for_people = as_text || choice->format == TEXT_TABLE_MARKDOWN;
	struct text_table table = { 0 };
	int failure = 0;

	if (choice->faults)
		failure = fill_faults(results, for_people, &table, error);
	else if (results->count == 0)
		failure = show_comparison(results, &table, error);
	else if (choice->systems)
		failure = fill_systems(results, &table, error);
	else if (!choice->by && !choice->metrics && for_people)
		show_points(results, &results->all, SHOW_INTERVALS, &table);
	else
		failure = fill_metrics(results, choice, &table, error);
	if (!failure) {
		if (as_text && results->count > 0) {
			show_notes_heading(results, out);
			fputc('\n', out);
		}
		if (as_text && results->count > 0 && choice->by)
			fprintf(out, "%s by %s:\n", metric_by(results, choice), choice->by);
		failure = choice->systems && results->count > 0 && for_people
		              ? show_systems_apart(results, choice->format, out)
		              : text_table_print(&table, choice->format, out);
		if (failure)
			snprintf(error, RUN_SET_ERROR_BYTES, "out of memory");
	}
	if (!failure && as_text && results->count > 0) {
		fputc('\n', out);
		paragraph_print(out, "", 0, "%s", explanation(choice));
		if (choice->faults)
			show_notes_lacks(results, out);
		else
			show_notes_marks(&table, "", "", out);
		show_notes_bad_runs(results, out);
	} else if (!failure && for_people && choice->faults) {
		fputs("\n" SHOW_FAULTS_NOTE "\n", out);
	} else if (!failure && for_people) {
		show_notes_marks(&table, "\nThe sign ", "", out);
	}
	text_table_free(&table);
	return failure ? 1 : 0;
}

/* Print and free ${table}, and add its legend entries to ${entries}. Returns 0 or ENOMEM. */
static int print_table(struct text_table *table, uint32_t *entries, FILE *out)
{
	const int failure = text_table_print(table, TEXT_TABLE_TEXT, out);

	*entries |= show_notes_entries(table);
	text_table_free(table);
	return failure;
}

static bool has_only_probes(const struct run_set *results)
{
	for (size_t i = 0; i < results->count; i++) {
		if (!run_set_is_probe(&results->points[i]))
			return false;
	}
	return true;
}

/* One table of all points or, if they differ in too many parameters, one for each scenario. */
static int print_suite(const struct run_set *results, enum show_detail detail, uint32_t *entries,
                       FILE *out)
{
	struct text_table table = { 0 };
	int failure = 0;

	if (has_only_probes(results)) {
		if (detail == SHOW_BRIEF)
			return 0;
		search_text_probes(results->folder, &table);
		return print_table(&table, entries, out);
	}
	show_points(results, &results->all, detail, &table);
	if (results->scope_count < 2 || text_table_keys_width(&table) <= KEYS_WIDTH_MAX)
		return print_table(&table, entries, out);
	text_table_free(&table);
	for (size_t i = 0; i < results->scope_count && !failure; i++) {
		const struct run_set_scope *scope = &results->scopes[i];
		const struct run_set_point *point =
		    &results->points[results->members[scope->first]];
		char common[POINT_NAME_BYTES];

		show_notes_settings(point, results->all.varying & ~scope->varying, common);
		fputs(i > 0 ? "\n" : "", out);
		if (*common)
			paragraph_print(out, "", 0, "%s: %s", point->scenario, common);
		show_points(results, scope, detail, &table);
		failure = print_table(&table, entries, out);
	}
	return failure;
}

/* The job tables of those suites that have one, above one note. Returns 0 or ENOMEM. */
static int print_faults(const struct run_set *suites, size_t count, FILE *out)
{
	bool any = false;
	int failure = 0;

	for (size_t i = 0; i < count && !failure; i++) {
		struct text_table table = { 0 };

		if (show_faults(&suites[i], true, &table)) {
			fprintf(out, "\nJobs under faults in suite %s:\n", suites[i].suite);
			failure = text_table_print(&table, TEXT_TABLE_TEXT, out);
			any = true;
		}
		text_table_free(&table);
	}
	if (any)
		paragraph_print(out, "", 0, SHOW_FAULTS_NOTE);
	return failure;
}

/* The tables of points of ${count} suites as text, above one footer. Returns 0 or 1. */
static int print_points(const struct run_set *suites, size_t count, enum show_detail detail,
                        FILE *out, char error[RUN_SET_ERROR_BYTES])
{
	uint32_t entries = 0;
	int failure = 0;

	for (size_t i = 0; i < count; i++) {
		if (search_table_applies(suites[i].plan))
			search_text_print(suites[i].folder, "", out);
	}
	for (size_t i = 0; i < count && !failure; i++) {
		fputs(i > 0 ? "\n" : "", out);
		show_notes_heading(&suites[i], out);
		fputs(detail == SHOW_BRIEF ? "" : "\n", out);
		failure = print_suite(&suites[i], detail, &entries, out);
	}
	if (!failure)
		show_notes_footer(suites, count, entries, out);
	failure = failure ? failure : print_faults(suites, count, out);
	if (failure)
		snprintf(error, RUN_SET_ERROR_BYTES, "out of memory");
	return failure ? 1 : 0;
}

/* Numbers have a point, whatever the user's locale. Only tables of points can be several. */
static int show_all(const char *const *paths, size_t count, const struct show_choice *choice,
                    enum show_detail detail, FILE *out, FILE *errors)
{
	struct run_set *suites = calloc(count, sizeof(*suites));
	if (!suites) {
		fputs("out of memory\n", errors);
		return 1;
	}
	locale_t c_locale = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	locale_t before = uselocale(c_locale);
	const bool of_points = choice->format == TEXT_TABLE_TEXT && !choice->by &&
	                       !choice->metrics && !choice->systems && !choice->faults;
	char error[ERROR_BYTES];
	size_t loaded = 0;

	for (size_t i = 0; i < count; i++) {
		if (run_set_load_measured(paths[i], &suites[loaded], error) == 0)
			loaded++;
		else
			fprintf(errors, "%s\n", error);
	}
	const bool failed = loaded > 0 && (of_points && suites->count > 0
	                                       ? print_points(suites, loaded, detail, out, error)
	                                       : print_chosen(suites, choice, out, error));
	if (failed)
		fprintf(errors, "%s\n", error);
	for (size_t i = 0; i < loaded; i++)
		run_set_free(&suites[i]);
	free(suites);
	uselocale(before);
	freelocale(c_locale);
	return failed || loaded < count ? 1 : 0;
}

int show_chosen(const char *results, const struct show_choice *choice, FILE *out, FILE *errors)
{
	return show_all(&results, 1, choice, SHOW_USUAL, out, errors);
}

int show_tables(const char *const *results, size_t count, FILE *out, FILE *errors)
{
	static const struct show_choice points;

	return show_all(results, count, &points, SHOW_BRIEF, out, errors);
}

int show_table(const char *results, FILE *out, FILE *errors)
{
	static const struct show_choice points;

	return show_chosen(results, &points, out, errors);
}

int show_check(const struct show_choice *choice, char error[RUN_SET_ERROR_BYTES])
{
	return choice->by && point_name_find(choice->by, error) == FACTOR_NONE ? EINVAL : 0;
}

struct shown {
	FILE *out, *errors;
};

/* A chart's picture as text, between its words. */
static void print_chart(const struct chart_bare *chart, void *context)
{
	const struct shown *shown = context;
	FILE *picture = chart->picture ? fopen(chart->picture, "re") : NULL;
	int c;

	if (!picture) {
		fprintf(shown->errors, "%s: left out: %s\n", chart->name, chart->left_out);
		return;
	}
	fprintf(shown->out, "%s\n%s\n", chart->title, chart->question);
	while ((c = fgetc(picture)) != EOF)
		if (c != '\f')
			fputc(c, shown->out);
	fclose(picture);
	fprintf(shown->out, "%s\n%s\n%s\n%s%s\n", chart->bars, chart->runs, chart->machine,
	        chart->left_out, *chart->left_out ? "\n" : "");
}

int show_charts(const char *results, const char *charts, size_t columns, FILE *out, FILE *errors)
{
	struct chart_choice choice = { .charts = charts };
	struct shown shown = { out, errors };
	struct findings findings;

	if (findings_load(results, &findings, errors) != 0)
		return 1;
	const int code = chart_draw_bare(&findings, &choice, columns, print_chart, &shown, errors);
	findings_free(&findings);
	return code;
}
