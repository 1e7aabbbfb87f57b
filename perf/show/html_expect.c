/* html_expect.c: what the scenarios expected, in a report's page. */
#include <unistd.h>

#include "perf/results/quota.h"
#include "perf/search/expect_table.h"
#include "html_internal.h"
#include "perf/search/search_text.h"
#include "monitor/base/sentence.h"
#include "perf/scenario/suite.h"
#include "perf/base/text_table.h"

enum { PATH_BYTES = 4096 };

static void write_group(const struct expect_group *group, FILE *page)
{
	bool passed = group->passed == group->count;
	char name[EXPECT_PRINT_BYTES], worst[COLUMNS_CELL_BYTES];

	expect_name(group->verdicts->expectation, name);
	expect_table_name(group->worst, worst, sizeof(worst));
	if (!passed || group->worst->cell != NULL) {
		html_begin_line(page, passed ? "good" : "bad", passed ? "pass" : "fail");
		text_table_escape(page, group->verdicts->point->scenario->name);
		fputs(": ", page);
		text_table_escape(page, name);
		fprintf(page, " holds at %zu of %zu point%s; worst value: ", group->passed,
		        group->count, sentence_s(group->count));
		text_table_escape(page, worst);
		if (group->worst->at_least)
			fputs(", because operations or items were skipped or unfinished", page);
		fputs("</li>\n", page);
	}
	if (group->waived == 0)
		return;
	html_begin_line(page, "odd", "warning");
	fprintf(page,
	        QUOTA_COLUMN " was not checked at %zu point%s, where " QUOTA_REASON ".</li>\n",
	        group->waived, sentence_s(group->waived));
}

size_t html_expectations(const struct run_set *results, FILE *page)
{
	char path[PATH_BYTES], error[EXPECT_TABLE_ERROR_BYTES];
	struct expect_table *table = NULL;
	struct expect_group group = { .verdicts = NULL };
	size_t unmet = 0;

	sentence(path, sizeof(path), "%s/" SUITE_RESOLVED_NAME, results->folder);
	if (access(path, F_OK) != 0)
		return 0;
	if (expect_table_read(results->folder, &table, error) != 0) {
		html_begin_line(page, "odd", "warning");
		fputs("Cannot evaluate the expectations of the scenarios: ", page);
		text_table_escape(page, error);
		fputs("</li>\n", page);
		return 0;
	}
	while (expect_table_next(table, &group)) {
		write_group(&group, page);
		unmet += group.passed < group.count;
	}
	expect_table_free(&table);
	return unmet;
}

void html_searches(const struct run_set *results, FILE *page)
{
	struct search_table table = { .count = 0 };
	char text[SEARCH_TEXT_BYTES];

	if (search_table_applies(results->plan) &&
	    search_table_read(results->folder, &table, text) == 0) {
		fputs("<section id=\"answer\">\n<h2>Answer</h2>\n<ul class=\"verdicts\">\n", page);
		for (size_t i = 0; i < table.count; i++) {
			const struct search_answer *answer = &table.answers[i];

			html_begin_line(page, answer->passing != NULL ? "good" : "bad",
			                search_direction(&answer->first->scenario->search));
			search_text_sentence(answer, text);
			text_table_escape(page, text);
			fputs("</li>\n", page);
		}
		fprintf(page, "</ul>\n<p class=\"note\">%s</p>\n</section>\n",
		        search_text_assumptions(&table));
	}
	search_table_free(&table);
}
