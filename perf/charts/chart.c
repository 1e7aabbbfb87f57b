/*
 * chart.c: see chart.h. One chart at a time: a writer (chart_throughput.c and the like) fills a
 * page, the page and the script of the same name become NAME.gp, gnuplot draws it, and what it
 * drew is looked at before it is called drawn.
 */
#include "chart.h"

#include <errno.h>
#include <limits.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>

#include "chart_axis.h"
#include "chart_caption.h"
#include "chart_files.h"
#include "chart_gnuplot.h"
#include "chart_list.h"
#include "chart_page.h"
#include "chart_series.h"
#include "chart_systems.h"
#include "sim/process/own_folder.h"
#include "perf/analysis/run_set.h"
#include "monitor/base/files.h"
#include "monitor/base/sentence.h"

enum { SENTENCE_BYTES = 1024, WORDS = 6, WORDS_BYTES = 2048 };

/* In the order in which a reader asks. */
static const struct chart {
	const char *name;
	chart_writer *write;
	const struct chart_kind *against; /* or a factor */
	const char *script;               /* NULL: the script has the name of the chart */
	bool per_scenario;                /* a page for each scenario that ran on several engines */
} charts[] = {
	{ "search", .write = chart_search },
	{ "comparison", .write = chart_comparison },
	{ "jobs", .write = chart_jobs },
	{ "engines", .write = chart_engines, .per_scenario = true },
	{ "throughput", .against = &chart_throughput },
	{ "network", .against = &chart_network, .script = "measures" },
	{ "load", .against = &chart_load },
	{ "items", .against = &chart_items, .script = "measures" },
	{ "backlog", .write = chart_backlog },
	{ "percentiles", .write = chart_percentiles },
	{ "histogram", .write = chart_histogram },
	{ "heatmap", .write = chart_heatmap },
	{ "polling", .against = &chart_polling },
	{ "loans", .against = &chart_loans },
	{ "storage", .write = chart_storage },
	{ "faults", .write = chart_faults },
	{ "timeline", .write = chart_timeline },
	{ "fairness", .write = chart_fairness },
	{ "breakdown", .write = chart_breakdown },
	{ "repetitions", .write = chart_repetitions },
};

enum { CHARTS = sizeof(charts) / sizeof(*charts) };

/* One call of chart_draw() or chart_draw_bare(). */
struct drawing {
	const struct findings *findings;
	size_t *series; /* the series number of each point */
	const struct chart_choice *choice;
	enum factor axis; /* of the charts that can have any */
	const char *folder;
	char scripts[PATH_MAX];
	FILE *report;
	size_t columns;       /* of a chart as text */
	chart_visitor *visit; /* then it is drawn bare */
	void *context;
	size_t drawn, failed;
	bool listing; /* a terse line of what was drawn has begun */
	bool full;    /* the disk is: no other chart would fare better */
};

static bool has_any_axis(const struct chart *chart)
{
	return chart->against && chart->against->axis == FACTOR_NONE;
}

static int check_axis(const struct chart_choice *choice, char *error, size_t room)
{
	char wrong[RUN_SET_ERROR_BYTES];

	if (point_name_find(choice->x, wrong) == FACTOR_NONE)
		return sentence(error, room, "--x: %s", wrong);
	for (size_t i = 0; i < CHARTS; i++) {
		if (has_any_axis(&charts[i]) && chart_list_has(charts[i].name, choice->charts))
			return 0;
	}
	return sentence(error, room, "--x has no effect; add throughput or items to --chart");
}

int chart_check(const struct chart_choice *choice, char *error, size_t room)
{
	static const char *const formats[] = { "svg", "png", NULL };
	const char *names[CHARTS + 1] = { NULL };
	int failure;

	for (size_t i = 0; i < CHARTS; i++)
		names[i] = charts[i].name;
	failure = chart_list_check(choice->charts, "chart", names, error, room);
	if (!failure && choice->x)
		failure = check_axis(choice, error, room);
	return failure ? failure
	               : chart_list_check(choice->formats, "format", formats, error, room);
}

/* The formats in which this drawing is done, with spaces between. */
static const char *formats_of(const struct drawing *drawing)
{
	bool svg = chart_list_has("svg", drawing->choice->formats);
	bool png = chart_list_has("png", drawing->choice->formats);

	if (drawing->visit)
		return drawing->columns ? "txt" : "svg";
	return svg && png ? "svg png" : svg ? "svg" : "png";
}

static bool has_producers(const struct run_set *results)
{
	for (size_t i = 0; i < results->count; i++) {
		if (results->points[i].producers > 0)
			return true;
	}
	return false;
}

static void set_common(const struct drawing *drawing, struct chart_page *page)
{
	const struct run_set *results = &drawing->findings->results;
	char caption[CHART_CAPTION_BYTES];

	chart_files_write_heading(page->variables, page->name);
	chart_page_text(page, "name", page->name);
	chart_page_text(page, "formats", formats_of(drawing));
	chart_page_number(page, "on_paper", drawing->choice->print);
	chart_page_number(page, "bare", drawing->visit != NULL);
	chart_page_number(page, "columns", (double)drawing->columns);
	chart_page_text(page, "suite", chart_caption_suite(results, caption));
	chart_page_characters(page, results->suite);
	chart_page_number(page, "has_producers", has_producers(results));
	chart_caption_runs(results, caption);
	chart_page_text(page, "runs", caption);
	chart_caption_bars(results, caption);
	chart_page_text(page, "bar", caption);
	chart_caption_machine(results, caption);
	chart_page_text(page, "machine", caption);
}

/* Write NAME.gp and NAME.dat. Returns 1 if the chart applies, 0 if not, -1 if a file cannot be
 * written. */
static int make_page(const struct drawing *drawing, const struct chart *chart,
                     struct chart_page *page)
{
	const char *script = chart->script ? chart->script : chart->name;
	int made = -1;

	page->findings = drawing->findings;
	page->data = chart_files_open(drawing->folder, page->name, ".dat", "we");
	page->variables = chart_files_open(drawing->folder, page->name, ".gp", "we");
	if (page->data && page->variables && chart_page_begin(page)) {
		set_common(drawing, page);
		made = chart->write
		           ? chart->write(&drawing->findings->results, page)
		           : chart_against(&drawing->findings->results, page, chart->against);
		chart_page_number(page, "longest", (double)page->longest);
		chart_page_text(page, "left_out", made ? page->reason : "");
		if (!chart_page_end(page) ||
		    (made == 1 &&
		     !chart_files_copy_script(drawing->scripts, script, page->variables)) ||
		    ferror(page->variables))
			made = -1;
	}
	if (page->data && fclose(page->data) != 0)
		made = -1;
	if (page->variables && fclose(page->variables) != 0)
		made = -1;
	return made;
}

/* Whether gnuplot has left something in every format. */
static bool is_whole(const struct drawing *drawing, const char *name)
{
	const char *formats = formats_of(drawing);

	for (const char *format = formats; *format; format += strspn(format, " ")) {
		char ending[8];
		size_t length = strcspn(format, " ");

		snprintf(ending, sizeof(ending), "%.*s", (int)length, format);
		if (!chart_files_is_drawn(drawing->folder, name, ending))
			return false;
		format += length;
	}
	return true;
}

static void report_drawn(struct drawing *drawing, const struct chart_page *page)
{
	const char *formats = formats_of(drawing), *second = strchr(formats, ' ');

	if (drawing->choice->unlisted)
		return;
	if (drawing->choice->terse) {
		fprintf(drawing->report, "%s%s", drawing->listing ? ", " : "charts: ", page->name);
		drawing->listing = true;
		return;
	}
	fprintf(drawing->report, "%s: %s/%s.%.*s%s%s%s%s\n", page->name, drawing->folder,
	        page->name, (int)strcspn(formats, " "), formats, second ? " and ." : "",
	        second ? second + 1 : "", *page->reason ? "; " : "", page->reason);
}

/* Show a chart that was drawn bare, with the words that its script has left. */
static void visit_drawn(const struct drawing *drawing, const struct chart_page *page)
{
	char text[WORDS_BYTES] = "", picture[PATH_MAX], *next = text;
	const char *words[WORDS];
	FILE *file = chart_files_open(drawing->folder, page->name, ".words", "re");
	size_t length = file ? fread(text, 1, sizeof(text) - 1, file) : 0;

	text[length] = '\0';
	if (file)
		fclose(file);
	for (size_t i = 0; i < WORDS; i++) {
		words[i] = next;
		next += strcspn(next, "\n");
		if (*next)
			*next++ = '\0';
	}
	sentence(picture, sizeof(picture), "%s/%s.%s", drawing->folder, page->name,
	         formats_of(drawing));
	drawing->visit(&(struct chart_bare){ page->name, picture, words[0], words[1], words[2],
	                                     words[3], words[4], words[5], page->legend,
	                                     drawing->drawn == 1 },
	               drawing->context);
}

static void leave_out(const struct drawing *drawing, const struct chart_page *page)
{
	chart_files_remove(drawing->folder, page->name);
	if (drawing->visit)
		drawing->visit(&(struct chart_bare){ .name = page->name, .left_out = page->reason },
		               drawing->context);
	else if (!drawing->choice->terse)
		fprintf(drawing->report, "%s: left out: %s\n", page->name, page->reason);
}

static void end_list(struct drawing *drawing)
{
	if (drawing->listing)
		fputs("\n", drawing->report);
	drawing->listing = false;
}

/* Say why a chart could not be drawn, on a line of its own. */
static void report_failure(struct drawing *drawing, const char *name, const char *why)
{
	drawing->full = chart_files_is_full(drawing->folder);
	drawing->failed++;
	end_list(drawing);
	if (drawing->full) {
		fprintf(drawing->report, "%s: %s: %s\n", name, drawing->folder, strerror(ENOSPC));
		chart_files_remove(drawing->folder, name);
	} else {
		fprintf(drawing->report, "%s: %s\n", name, why);
	}
}

/* What an earlier call has left goes first: a picture of other results would be a lie. */
static void draw_page(struct drawing *drawing, const struct chart *chart, struct chart_page *page)
{
	char script[NAME_MAX], said[SENTENCE_BYTES];
	int made;

	chart_files_remove(drawing->folder, page->name);
	made = make_page(drawing, chart, page);
	snprintf(script, sizeof(script), "%s.gp", page->name);
	if (made == 0) {
		leave_out(drawing, page);
	} else if (made < 0) {
		sentence(said, sizeof(said), "cannot generate %s/%s from %s/%s.gp: %s",
		         drawing->folder, script, drawing->scripts,
		         chart->script ? chart->script : chart->name, strerror(errno));
		report_failure(drawing, page->name, said);
	} else if (chart_gnuplot_run(drawing->folder, script, said, sizeof(said)) != 0) {
		report_failure(drawing, page->name, said);
	} else if (!is_whole(drawing, page->name)) {
		report_failure(drawing, page->name, "gnuplot produced no output");
	} else {
		drawing->drawn++;
		if (drawing->visit)
			visit_drawn(drawing, page);
		else
			report_drawn(drawing, page);
	}
}

/* Draw the main page, and then a page NAME-KEY for each key that other scenarios sweep instead,
 * or a page NAME-SCENARIO for each further scenario. */
static void draw_chart(struct drawing *drawing, const struct chart *chart)
{
	const struct run_set *results = &drawing->findings->results;
	const bool paged = has_any_axis(chart) && !drawing->choice->x;
	const factor_set further = paged ? chart_axis_further(results, drawing->axis) : 0;
	const struct run_set_point *scenario =
	    chart->per_scenario ? chart_systems_next(results, NULL) : NULL;
	char name[CHART_FILES_NAME_BYTES];
	struct chart_page page = { .name = chart->name,
		                   .series = drawing->series,
		                   .axis = drawing->axis,
		                   .scenario = scenario };

	if (has_any_axis(chart) || chart->per_scenario)
		chart_files_remove_pages(drawing->folder, chart->name);
	if (paged && drawing->axis != FACTOR_WORKERS)
		page.main = drawing->axis;
	draw_page(drawing, chart, &page);
	for (enum factor axis = FACTOR_NONE + 1; axis < FACTORS && !drawing->full; axis++) {
		if (!(further & FACTOR_BIT(axis)))
			continue;
		chart_files_name_page(chart->name, point_name_axis(axis), axis, name);
		page = (struct chart_page){
			.name = name, .series = drawing->series, .axis = axis, .main = drawing->axis
		};
		draw_page(drawing, chart, &page);
	}
	for (size_t number = 2; scenario && !drawing->full; number++) {
		scenario = chart_systems_next(results, scenario);
		if (!scenario)
			break;
		chart_files_name_page(chart->name, scenario->scenario, number, name);
		page = (struct chart_page){ .name = name, .scenario = scenario };
		draw_page(drawing, chart, &page);
	}
}

/* Everything that is needed before the first chart. Returns 0, or -1 with a sentence. */
static int prepare(struct drawing *drawing, char *error, size_t room)
{
	char here[PATH_MAX], there[PATH_MAX];
	FILE *style;
	bool copied;
	int failure;

	if (chart_gnuplot_scripts(drawing->scripts, sizeof(drawing->scripts), error, room) ||
	    chart_gnuplot_run("/", "/dev/null", error, room))
		return -1;
	drawing->series = chart_series_number(&drawing->findings->results);
	if (!drawing->series) {
		snprintf(error, room, "cannot draw the charts: out of memory");
		return -1;
	}
	failure = files_make_folder(drawing->folder);
	if (failure) {
		snprintf(error, room, "cannot create directory %s: %s", drawing->folder,
		         strerror(failure));
		return -1;
	}
	if (realpath(drawing->scripts, here) && realpath(drawing->folder, there) &&
	    strcmp(here, there) == 0) {
		snprintf(error, room,
		         "%s holds the gnuplot templates; choose another output directory",
		         drawing->folder);
		return -1;
	}
	style = chart_files_open(drawing->folder, "style", ".gp", "we");
	copied = style && chart_files_copy_script(drawing->scripts, "style", style);
	if ((style && fclose(style) != 0) || !copied) {
		snprintf(error, room, "cannot write %s/style.gp%s%s", drawing->folder,
		         chart_files_is_full(drawing->folder) ? ": " : "",
		         chart_files_is_full(drawing->folder) ? strerror(ENOSPC) : "");
		return -1;
	}
	return 0;
}

static int draw_all(struct drawing *drawing)
{
	char error[SENTENCE_BYTES];

	drawing->axis = drawing->choice->x ? run_set_find_axis(&drawing->findings->results,
	                                                       drawing->choice->x, error)
	                                   : chart_axis_main(&drawing->findings->results);
	if (drawing->axis == FACTOR_NONE || prepare(drawing, error, sizeof(error))) {
		fprintf(drawing->report, "%s\n", error);
		drawing->failed++;
	} else {
		for (size_t i = 0; i < CHARTS && !drawing->full; i++) {
			if (chart_list_has(charts[i].name, drawing->choice->charts))
				draw_chart(drawing, &charts[i]);
		}
		end_list(drawing);
	}
	free(drawing->series);
	const bool for_report = drawing->visit && drawing->columns == 0;
	return (drawing->drawn > 0 || for_report) && drawing->failed == 0 ? 0 : 1;
}

/* Numbers in CSV files and scripts have a point, whatever the user's locale. */
static int draw_in_c_locale(struct drawing *drawing)
{
	locale_t c_locale = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	locale_t before = uselocale(c_locale);
	int result = draw_all(drawing);

	uselocale(before);
	freelocale(c_locale);
	return result;
}

static const struct chart_choice everything;

int chart_draw(const struct findings *findings, const char *output_folder,
               const struct chart_choice *choice, FILE *report)
{
	struct drawing drawing = { .findings = findings,
		                   .choice = choice ? choice : &everything,
		                   .folder = output_folder,
		                   .report = report };

	return draw_in_c_locale(&drawing);
}

int chart_draw_path(const char *results, const char *output_folder,
                    const struct chart_choice *choice, FILE *report)
{
	struct findings findings;

	if (findings_load(results, &findings, report) != 0)
		return 1;
	const int result = chart_draw(&findings, output_folder, choice, report);
	findings_free(&findings);
	return result;
}

int chart_draw_bare(const struct findings *findings, const struct chart_choice *choice,
                    size_t columns, chart_visitor *visit, void *context, FILE *report)
{
	char folder[PATH_MAX];
	struct drawing drawing = { .findings = findings,
		                   .choice = choice ? choice : &everything,
		                   .folder = folder,
		                   .report = report,
		                   .columns = columns,
		                   .visit = visit,
		                   .context = context };
	int result;

	result = own_folder_make("/tmp", "charts", folder, sizeof(folder));
	if (result != 0) {
		fprintf(report, "cannot create directory %s: %s\n", folder, strerror(result));
		return 1;
	}
	result = draw_in_c_locale(&drawing);
	own_folder_remove(folder);
	return result;
}
