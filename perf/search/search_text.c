/* search_text.c: see search_text.h. */
#include "search_text.h"

#include <errno.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/base/units.h"
#include "perf/results/columns.h"
#include "perf/results/csv_write.h"
#include "perf/results/file_names.h"

const char *search_text_value(const struct probe_result *probe, char text[KEYS_TEXT_BYTES])
{
	const struct scenario *scenario = probe->point->scenario;
	const struct key_value value = search_value(scenario, probe->point->probe.rank);
	keys_print(scenario->search.key, &value, text);
	return text;
}

const char *search_text_outcome(const struct probe_result *probe)
{
	static const char *const words[] = { "pending", "pass", "fail", "undecided" };
	return words[probe->outcome];
}

static bool is_other_axis(const struct scenario *scenario, const struct key *key)
{
	return key != scenario->search.key && scenario_axis(scenario, key->name)->value_count > 1;
}

/* The scenario and the values of its other axes: "sizing, rate = 500/s". */
static void write_name(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES])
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
		sentence_append(text, SEARCH_TEXT_BYTES, ", %s = %s", keys[i].name, printed);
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
	const bool plural = strcmp(search_text_value(probe, value), "1") != 0 && counted;
	if (!named)
		sentence_append(text, SEARCH_TEXT_BYTES, "%s", value);
	else if (plural)
		sentence_append(text, SEARCH_TEXT_BYTES, "%s %s", value, key->name);
	else
		sentence_append(text, SEARCH_TEXT_BYTES, "%s = %s", key->name, value);
	sentence_append(text, SEARCH_TEXT_BYTES, " %s%s", passed ? "pass" : "fail",
	                plural   ? ""
	                : passed ? "es"
	                         : "s");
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
	write_name(answer, text);
	sentence_append(text, SEARCH_TEXT_BYTES, ": ");
	if (passing == NULL)
		sentence_append(text, SEARCH_TEXT_BYTES, "no %s%s",
		                is_complete(answer) ? "value passes" : "answer",
		                failing != NULL ? ": " : "");
	else if (failing == NULL || !is_complete(answer) || blames_generator(answer))
		sentence_append(text, SEARCH_TEXT_BYTES, "at %s %s: ",
		                answer->first->scenario->search.highest ? "least" : "most",
		                search_text_value(passing, value));
	if (passing != NULL)
		add_neighbour(passing, true, text);
	if (passing != NULL && failing != NULL)
		sentence_append(text, SEARCH_TEXT_BYTES, ", ");
	if (failing != NULL)
		add_neighbour(failing, passing == NULL, text);
	if (is_complete(answer) && (passing == NULL || failing == NULL))
		sentence_append(text, SEARCH_TEXT_BYTES, " at the end of the axis");
	if (blames_generator(answer))
		sentence_append(
		    text, SEARCH_TEXT_BYTES, " because the load generator was the limit (add %s)",
		    failing->point->factors.producers > 0 ? "producers" : "processes and monitors");
}

/* What ${probe} measured, or how it was overloaded. */
static const char *evidence_of(const struct probe_result *probe, char text[SEARCH_TEXT_BYTES])
{
	const struct expect_verdict *verdict = &probe->verdict;
	char measured[COLUMNS_CELL_BYTES];
	text[0] = '\0';
	if (probe->overload != NULL || verdict->cell == NULL)
		return probe->overload != NULL ? probe->overload : "";
	if (probe->point->scenario->expectations.count > 1)
		sentence_append(text, SEARCH_TEXT_BYTES,
		                "%s: ", verdict->expectation->column->name);
	expect_table_name(verdict, measured, sizeof(measured));
	sentence_append(text, SEARCH_TEXT_BYTES, "%s", measured);
	return text;
}

/* Whether the limit lies in the histogram bucket that gave the percentile of ${probe}. */
static bool is_too_close(const struct probe_result *probe)
{
	const struct expect_verdict *verdict = probe != NULL ? &probe->verdict : NULL;
	if (verdict == NULL || verdict->cell == NULL || probe->overload != NULL)
		return false;
	const double quantile = verdict->expectation->column->quantile;
	const double measured = strtod(verdict->cell, NULL), limit = verdict->expectation->bound;
	return quantile > 0 && quantile < 1 && fmin(measured, limit) > 0 &&
	       fmax(measured, limit) < 0x1p52 &&
	       histogram_bucket((int64_t)measured) == histogram_bucket((int64_t)limit);
}

void search_text_sentence(const struct search_answer *answer, char text[SEARCH_TEXT_BYTES])
{
	const struct expectations *limits = &answer->first->scenario->expectations;
	const struct probe_result *undecided = answer->undecided;
	const char *separator = " (";
	char part[SEARCH_TEXT_BYTES];
	search_text_answer(answer, text);
	sentence_append(text, SEARCH_TEXT_BYTES, "; the limit is %s",
	                limits->count == 0 ? "a sustained load" : "");
	for (size_t i = 0; i < limits->count; i++) {
		expect_name(&limits->all[i], part);
		sentence_append(text, SEARCH_TEXT_BYTES, "%s%s", i > 0 ? " and " : "", part);
	}
	for (size_t i = 0; i < 2; i++) {
		const struct probe_result *probe = i == 0 ? answer->passing : answer->failing;
		char value[KEYS_TEXT_BYTES];
		if (probe == NULL || *evidence_of(probe, part) == '\0')
			continue;
		sentence_append(text, SEARCH_TEXT_BYTES, "%s%s at %s", separator,
		                evidence_of(probe, part), search_text_value(probe, value));
		separator = ", ";
	}
	sentence_append(text, SEARCH_TEXT_BYTES, *separator == ',' ? ")" : "");
	if (is_too_close(answer->passing) || is_too_close(answer->failing))
		sentence_append(
		    text, SEARCH_TEXT_BYTES,
		    "; a percentile is within its resolution of the limit, so the answer is "
		    "approximate");
	if (answer->next >= 0)
		sentence_append(text, SEARCH_TEXT_BYTES,
		                "; the search is incomplete (continue it with run --resume)");
	else if (undecided != NULL && undecided->error != NULL)
		sentence_append(text, SEARCH_TEXT_BYTES, "; %s is undecided, because a run %s: %s",
		                search_text_value(undecided, part),
		                undecided->unsupported ? "is not supported" : "failed",
		                undecided->error);
	else if (undecided != NULL)
		sentence_append(
		    text, SEARCH_TEXT_BYTES,
		    "; %s is undecided, because %s is empty (a p99 needs 1,000 operations per run)",
		    search_text_value(undecided, part),
		    undecided->verdict.expectation->column->name);
	sentence_append(text, SEARCH_TEXT_BYTES, ".");
}

const char *search_text_assumptions(const struct search_table *table)
{
	for (size_t i = 0; i < table->count; i++) {
		if (table->answers[i].first->factors.clock == RUN_CLOCK_VIRTUAL)
			return "Bisection assumes monotonic results. Simulated answers describe "
			       "dmonitor's queue.";
	}
	return "Bisection assumes monotonic results.";
}

void search_text_print(const char *folder, const char *prefix, FILE *out)
{
	struct search_table table;
	char text[SEARCH_TEXT_BYTES];
	(void)search_table_read(folder, &table, text);
	for (size_t i = 0; i < table.count; i++) {
		search_text_sentence(&table.answers[i], text);
		fprintf(out, "%s%s\n", prefix, text);
	}
	if (table.count > 0)
		fprintf(out, "%s\n\n", search_text_assumptions(&table));
	search_table_free(&table);
}

void search_text_probes(const char *folder, struct text_table *probes)
{
	static const char *const headings[] = { "search", "probe", "result", "evidence" };
	struct search_table table;
	char text[SEARCH_TEXT_BYTES];
	(void)search_table_read(folder, &table, text);
	for (size_t i = 0; i < 4; i++)
		text_table_heading(probes, headings[i], i != 1);
	for (size_t i = 0; i < table.count; i++) {
		for (size_t k = 0; k < table.answers[i].count; k++) {
			const struct probe_result *probe = &table.answers[i].probes[k];
			write_name(&table.answers[i], text);
			text_table_cell(probes, text);
			text_table_cell(probes, search_text_value(probe, text));
			text_table_cell(probes, search_text_outcome(probe));
			text_table_cell(probes, evidence_of(probe, text));
		}
	}
	search_table_free(&table);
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
	if (failure != ENOMEM)
		failure = 0; /* without a usable resolved.ini, there is no search */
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
