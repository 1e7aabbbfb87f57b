/* findings.c: see findings.h. */
#include "findings.h"

#include "monitor/base/sentence.h"

int findings_load(const char *path, struct findings *findings, FILE *errors)
{
	char error[RUN_SET_ERROR_BYTES];
	const struct run_set *results = &findings->results;
	*findings = (struct findings){ .count = 0 };
	if (run_set_load_measured(path, &findings->results, error) != 0) {
		fprintf(errors, "%s\n", error);
		return 1;
	}
	if (search_table_applies(results->plan))
		(void)search_table_read(results->folder, &findings->searches, error);
	if (results->runs_ok < results->runs)
		sentence(findings->alert, sizeof(findings->alert), "FAIL: %zu of %zu runs failed",
		         results->runs - results->runs_ok, results->runs);
	return 0;
}

void findings_free(struct findings *findings)
{
	search_table_free(&findings->searches);
	run_set_free(&findings->results);
}

const char *findings_alert(const struct findings *findings)
{
	return findings->alert;
}
