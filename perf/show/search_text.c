/* search_text.c: see search_text.h. */
#include "search_text.h"

#include <stdarg.h>
#include <string.h>

#include "html_internal.h"
#include "monitor/base/paragraph.h"
#include "monitor/base/sentence.h"
#include "perf/base/units.h"
#include "perf/results/columns.h"
#include "perf/results/csv_write.h"

__attribute__((format(printf, 2, 3))) static void add(char text[SEARCH_TEXT_BYTES],
                                                      const char *format, ...)
{
	const size_t used = strlen(text);
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(text + used, SEARCH_TEXT_BYTES - used, format, arguments);
	va_end(arguments);
}

static const char *value_of(const struct probe_result *probe, char text[KEYS_TEXT_BYTES])
{
	const struct scenario *scenario = probe->point->scenario;
	const struct key_value value = search_value(scenario, probe->point->probe.rank);
	keys_print(scenario->search.key, &value, text);
	return text;
}

static bool is_other_axis(const struct scenario *scenario, const struct key *key)
{
	return key != scenario->search.key && scenario_axis(scenario, key->name)->value_count > 1;
}

void search_text_name(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES])
{
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	sentence(text, SEARCH_TEXT_BYTES, "%s", answer->first->scenario->name);
	for (size_t i = 0; i < count; i++) {
		struct key_value value;
		char printed[KEYS_TEXT_BYTES];
		if (!is_other_axis(answer->first->scenario, &keys[i]))
			continue;
		keys_load(&keys[i], &answer->first->factors, &value);
		keys_print(&keys[i], &value, printed);
		add(text, ", %s = %s", keys[i].name, printed);
	}
}

/* "22 consumers pass" or "rate = 830/s passes"; unless ${named}, "21 fail" or "840/s fails". */
static void add_neighbour(const struct probe_result *probe, bool named,
                          char text[SEARCH_TEXT_BYTES])
{
	const struct key *key = probe->point->scenario->search.key;
	const bool passed = probe->outcome == PROBE_PASSED;
	const bool counted = key->type == KEY_COUNT && key->name[strlen(key->name) - 1] == 's';
	char value[KEYS_TEXT_BYTES];
	const bool plural = strcmp(value_of(probe, value), "1") != 0 && counted;
	if (!named)
		add(text, "%s", value);
	else if (plural)
		add(text, "%s %s", value, key->name);
	else
		add(text, "%s = %s", key->name, value);
	add(text, " %s%s", passed ? "pass" : "fail", plural ? "" : passed ? "es" : "s");
}

/* More producers or processes are the remedy for a slow generator, so they may be searched. */
static bool blames_generator(const struct search_answer *answer)
{
	const char *key = answer->first->scenario->search.key->name;
	return answer->failing != NULL && answer->failing->generator &&
	       strcmp(key, "producers") != 0 && strcmp(key, "processes") != 0;
}

static bool is_complete(const struct search_answer *answer)
{
	return answer->next < 0 && answer->undecided == NULL;
}

void search_text_answer(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES])
{
	const struct probe_result *passing = answer->passing, *failing = answer->failing;
	char value[KEYS_TEXT_BYTES];
	text[0] = '\0';
	if (passing == NULL)
		add(text, is_complete(answer) ? "no value passes" : "no answer");
	else if (failing == NULL || !is_complete(answer) || blames_generator(answer))
		add(text, "at %s %s", answer->first->scenario->search.highest ? "least" : "most",
		    value_of(passing, value));
	if (text[0] != '\0' && (passing != NULL || failing != NULL))
		add(text, ": ");
	if (passing != NULL)
		add_neighbour(passing, true, text);
	if (passing != NULL && failing != NULL)
		add(text, ", ");
	if (failing != NULL)
		add_neighbour(failing, passing == NULL, text);
	if (is_complete(answer) && (passing == NULL || failing == NULL))
		add(text, " at the end of the axis");
	if (blames_generator(answer))
		add(text, " because the load generator was the limit (add %s)",
		    failing->point->factors.producers > 0 ? "producers" : "processes and monitors");
}

/* What ${probe} measured: "1.01 s at 21". */
static void add_evidence(const struct probe_result *probe, const char **separator,
                         char text[SEARCH_TEXT_BYTES])
{
	char value[KEYS_TEXT_BYTES], measured[COLUMNS_CELL_BYTES];
	if (probe == NULL)
		return;
	const struct expect_verdict *verdict = &probe->verdict;
	const bool several = probe->point->scenario->expectations.count > 1;
	if (probe->overload != NULL) {
		add(text, "%s%s", *separator, probe->overload);
	} else if (verdict->cell != NULL && !(several && verdict->passed)) {
		expect_table_name(verdict, measured, sizeof(measured));
		add(text, "%s%s%s%s", *separator, several ? verdict->expectation->column->name : "",
		    several ? " is " : "", measured);
	} else {
		return;
	}
	add(text, " at %s", value_of(probe, value));
	*separator = ", ";
}

static void write_sentence(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES])
{
	const struct expectations *limits = &answer->first->scenario->expectations;
	const struct probe_result *undecided = answer->undecided;
	const char *separator = " (";
	char part[SEARCH_TEXT_BYTES];
	search_text_name(answer, text);
	search_text_answer(answer, part);
	add(text, ": %s; the limit is %s", part, limits->count == 0 ? "a sustained load" : "");
	for (size_t i = 0; i < limits->count; i++) {
		expect_name(&limits->all[i], part);
		add(text, "%s%s", i > 0 ? " and " : "", part);
	}
	add_evidence(answer->passing, &separator, text);
	add_evidence(answer->failing, &separator, text);
	add(text, *separator == ',' ? ")" : "");
	if (answer->next >= 0)
		add(text, "; the search is incomplete (continue it with run --resume)");
	else if (undecided != NULL && undecided->error != NULL)
		add(text, "; %s is undecided, because a run %s: %s", value_of(undecided, part),
		    undecided->unsupported ? "is not supported" : "failed", undecided->error);
	else if (undecided != NULL)
		add(text,
		    "; %s is undecided, because %s is empty (a p99 needs 1,000 operations per run)",
		    value_of(undecided, part), undecided->verdict.expectation->column->name);
	add(text, ".");
}

static void print_answers(const struct run_set *results, const char *prefix, bool html, FILE *out)
{
	struct search_table table;
	char text[SEARCH_TEXT_BYTES];
	bool simulated = false;
	if (search_table_read(results->folder, &table, text) != 0) {
		fputs(html ? "<li>" : "", out);
		fputs("The searches cannot be evaluated: ", out);
		html ? text_table_escape(out, text) : (void)fputs(text, out);
		fputs(html ? "</li>\n" : "\n", out);
	}
	for (size_t i = 0; i < table.count; i++) {
		const struct search_answer *answer = &table.answers[i];
		simulated |= answer->first->factors.clock == RUN_CLOCK_VIRTUAL;
		write_sentence(answer, text);
		if (html) {
			html_begin_line(out,
			                answer->passing == NULL ? "bad"
			                : is_complete(answer)   ? "good"
			                                        : "odd",
			                search_direction(&answer->first->scenario->search));
			text_table_escape(out, text);
			fputs("</li>\n", out);
		} else {
			fprintf(out, "%s%s\n", prefix, text);
		}
	}
	fputs(html ? "</ul>\n<p class=\"note\">" : "", out);
	paragraph_print(out, "", 0, "Bisection assumes monotonic results.%s",
	                simulated ? " A simulated answer describes dmonitor's queue." : "");
	fputs(html ? "</p>\n" : "\n", out);
	search_table_free(&table);
}

void search_text_print(const struct run_set *results, const char *prefix, FILE *out)
{
	if (search_table_applies(results->plan))
		print_answers(results, prefix, false, out);
}

void search_text_html(const struct run_set *results, FILE *page)
{
	if (!search_table_applies(results->plan))
		return;
	fputs("<section id=\"search\">\n<h2>Answer</h2>\n<ul class=\"verdicts\">\n", page);
	print_answers(results, "", true, page);
	fputs("</section>\n", page);
}

/* Times in ns, sizes in bytes, rates per second, percentages in percent; other values as text. */
static void write_value(const struct key *key, const struct key_value *value, FILE *file)
{
	const int64_t number = axis_number(key, value);
	char text[KEYS_TEXT_BYTES];
	keys_print(key, value, text);
	if (number >= 0 && (keys_is_quantity(key) || key->type == KEY_DISTRIBUTION))
		sentence(text, sizeof(text), "%.16g",
		         key->type == KEY_RATE      ? units_rate_per_s(number)
		         : key->type == KEY_PERCENT ? (double)number / UNITS_PPM_PER_PERCENT
		                                    : (double)number);
	csv_write_text(file, text);
}

static void write_neighbour(const struct probe_result *probe, FILE *file)
{
	if (probe == NULL) {
		csv_write_text(file, "");
		return;
	}
	const struct scenario *scenario = probe->point->scenario;
	const struct key_value value = search_value(scenario, probe->point->probe.rank);
	write_value(scenario->search.key, &value, file);
}

static int write_rows(FILE *file, void *context, char *error, size_t room)
{
	const struct search_table *table = context;
	const struct column_file fixed = columns_file_find(SEARCH_NAME);
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	bool listed[SCENARIO_KEYS_MAX] = { false };
	(void)error;
	(void)room;
	for (size_t i = 0; i < fixed.count; i++)
		csv_write_cell(file, i == 0, fixed.columns[i].name);
	for (size_t k = 0; k < count; k++) {
		for (size_t i = 0; i < table->count; i++)
			listed[k] |= is_other_axis(table->answers[i].first->scenario, &keys[k]);
		if (listed[k])
			csv_write_text(file, keys[k].name);
	}
	csv_write_end(file);
	for (size_t i = 0; i < table->count; i++) {
		const struct search_answer *answer = &table->answers[i];
		const struct scenario *scenario = answer->first->scenario;
		csv_write_first(file, scenario->name);
		csv_write_text(file, scenario->search.key->name);
		write_neighbour(answer->passing, file);
		write_neighbour(is_complete(answer) ? answer->failing : NULL, file);
		for (size_t k = 0; k < count; k++) {
			struct key_value value;
			keys_load(&keys[k], &answer->first->factors, &value);
			if (listed[k] && scenario_values(scenario, &keys[k]) ==
			                     scenario_values(scenario, scenario->search.key))
				csv_write_text(file, "");
			else if (listed[k])
				write_value(&keys[k], &value, file);
		}
		csv_write_end(file);
	}
	return 0;
}

int search_text_write(const char *folder, size_t *unmet, char error[EXPECT_TABLE_ERROR_BYTES])
{
	struct search_table table;
	char path[PATH_MAX];
	int failure = search_table_read(folder, &table, error);
	*unmet = 0;
	for (size_t i = 0; i < table.count; i++) {
		const struct search_answer *answer = &table.answers[i];
		*unmet += answer->passing == NULL &&
		          !(answer->failing == NULL && answer->probes->unsupported);
	}
	sentence(path, sizeof(path), "%s/" SEARCH_NAME, folder);
	if (table.count > 0)
		failure =
		    csv_write_whole(path, write_rows, &table, error, EXPECT_TABLE_ERROR_BYTES);
	search_table_free(&table);
	return failure;
}
