/* findings_load.c: loads results and stored comparisons, and collects the findings on them. */
#include "findings_internal.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "perf/results/lower_bounds.h"
#include "perf/results/manifest.h"
#include "perf/compare/conditions.h"

static void read_check(const struct csv_table *table, size_t row, struct check *check)
{
	static const char *const sides[] = { "base_median", "new_median" };
	*check = (struct check){ .metric = metrics_find(csv_read_cell(table, row, "metric")),
		                 .change = csv_read_value(table, row, "change_ratio") - 1,
		                 .low = csv_read_value(table, row, "ci_low") - 1,
		                 .high = csv_read_value(table, row, "ci_high") - 1,
		                 .threshold = csv_read_value(table, row, "threshold_ratio"),
		                 .reason = csv_read_cell(table, row, "reason") };
	point_name_join(csv_read_cell(table, row, "scenario"), csv_read_cell(table, row, "point"),
	                check->point);
	while (check->verdict < VERDICT_MISSING &&
	       strcmp(verdict_word(check->verdict), csv_read_cell(table, row, "verdict")) != 0)
		check->verdict++;
	if (strcmp(csv_read_cell(table, row, "verdict"), VERDICT_NOT_SLOWER) == 0)
		check->verdict = VERDICT_EQUIVALENT;
	for (size_t i = 0; i < 2; i++) {
		check->medians[i] = csv_read_value(table, row, sides[i]);
		check->at_least[i] =
		    lower_bounds_lists(csv_read_cell(table, row, LOWER_BOUNDS_COLUMN), sides[i]);
	}
}

static void add_stored_comparison(struct findings *findings)
{
	char path[PATH_MAX], error[RUN_SET_ERROR_BYTES];
	struct csv_table table;
	if (access(run_set_beside(&findings->results, COMPARISON_NAME, path), F_OK) != 0) {
		if (run_set_is_against(&findings->results) && findings->results.runs_ok > 0)
			findings_add(findings, FINDING_UNDECIDED,
			             "No verdict is stored; use `compare`, or continue with `run "
			             "--resume`.");
		return;
	}
	if (csv_read(path, &table, error, sizeof(error)) != 0) {
		findings_add(findings, FINDING_UNDECIDED, "Cannot read the stored comparison: %s",
		             error);
		return;
	}
	struct check *checks = calloc(table.rows + 1, sizeof(*checks));
	findings->no_memory |= checks == NULL;
	if (checks != NULL && table.rows > 0 && *csv_read_cell(&table, 0, "by_key") == '\0') {
		for (size_t row = 0; row < table.rows; row++)
			read_check(&table, row, &checks[row]);
		findings_add_checks(findings, checks, table.rows);
	}
	free(checks);
	csv_read_free(&table);
}

static void add_warning(const char *name, const char *value, void *findings)
{
	if (strcmp(name, "warnings") == 0)
		findings_add(findings, FINDING_DETAIL, "%s", value);
}

static void add_mixed_cpus(struct findings *findings, const struct run_set *results,
                           const char *side)
{
	const struct cpu_range cpus = conditions_cpus(results);
	if (cpus.low < cpus.high && results->simulated < results->count)
		findings_add(findings, FINDING_LIMIT,
		             "The %sfigures combine runs that were allowed from %g to %g CPUs.",
		             side, cpus.low, cpus.high);
}

static void add_separate_suites(struct findings *findings, const struct comparison *comparison)
{
	const double *cpus = comparison->cpus;
	if (comparison->unmatched > 0)
		findings_add(
		    findings, FINDING_ANSWER,
		    "%zu probe%s could not be checked, because only one side tried that value.",
		    comparison->unmatched, sentence_s(comparison->unmatched));
	if (comparison_count_method(comparison, METHOD_UNPAIRED) == 0 ||
	    findings->results.simulated == findings->results.count)
		return;
	if (islessgreater(cpus[0], cpus[1]))
		findings_add(findings, FINDING_LIMIT,
		             "The base was allowed %g CPU%s, and the new runs %g.", cpus[0],
		             cpus[0] == 1 ? "" : "s", cpus[1]);
	add_mixed_cpus(findings, comparison->base.set, "base's ");
	add_mixed_cpus(findings, comparison->new.set, "new ");
	findings_add(findings, FINDING_LIMIT,
	             "The intervals exclude drift: a change in the machine's speed between the "
	             "suites looks like a real one. Use run --against to avoid that.");
}

int findings_load(const char *path, struct findings *findings, FILE *errors)
{
	char text[PATH_MAX];
	const struct run_set *results = &findings->results;
	*findings = (struct findings){ .count = 0 };
	if (run_set_load_measured(path, &findings->results, text) != 0) {
		fprintf(errors, "%s\n", text);
		return 1;
	}
	findings_add_problems(findings);
	findings_add_summary(findings);
	add_stored_comparison(findings);
	add_mixed_cpus(findings, results, "");
	findings_add_caveats(findings);
	(void)manifest_visit(run_set_beside(results, MANIFEST_NAME, text), add_warning, findings);
	if (!findings->no_memory)
		return 0;
	fprintf(errors, "%s: out of memory\n", path);
	findings_free(findings);
	return 1;
}

void findings_of_comparison(struct findings *findings, const struct comparison *comparison)
{
	findings_add_problems(findings);
	if (comparison->options->by.key != NULL) {
		findings_add_effects_of(findings, comparison);
		add_stored_comparison(findings);
		return;
	}
	struct check *checks = calloc(comparison->count + 1, sizeof(*checks));
	findings->no_memory |= checks == NULL;
	if (checks == NULL)
		return;
	for (size_t i = 0; i < comparison->count; i++) {
		const struct comparison_row *row = &comparison->rows[i];
		const struct evidence *evidence = &row->evidence;
		checks[i] =
		    (struct check){ .metric = row->metric,
			            .verdict = row->verdict,
			            .medians = { evidence->base_median, evidence->new_median },
			            .at_least = { row->spreads[0].ceiling.median > 0,
			                          row->spreads[1].ceiling.median > 0 },
			            .change = evidence->change,
			            .low = evidence->low,
			            .high = evidence->high,
			            .threshold = comparison->options->rules.threshold,
			            .reason = row->reason };
		point_name_join(comparison_point(row->pair)->scenario, row->pair->title,
		                checks[i].point);
	}
	findings_add_checks(findings, checks, comparison->count);
	if (comparison->separate)
		add_separate_suites(findings, comparison);
	free(checks);
}

void findings_free(struct findings *findings)
{
	for (size_t i = 0; i < findings->count; i++)
		free(findings->all[i].text);
	for (size_t i = 0; i < findings->period_count; i++)
		free(findings->periods[i]);
	for (size_t i = 0; i < findings->claim_count; i++)
		free(findings->claims[i].points);
	free(findings->claims);
	free(findings->statements);
	free(findings->all);
	search_table_free(&findings->searches);
	run_set_free(&findings->results);
}
