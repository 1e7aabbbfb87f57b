/* suspects.c: see suspects.h. */
#include "suspects.h"

#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

/* Count one reason. Returns how many kinds there are then. */
static size_t add(struct suspect suspects[SUSPECTS_MAX], size_t count, const char *reason)
{
	char kind[SUSPECTS_KIND_BYTES];
	size_t i = 0;

	sentence(kind, sizeof(kind), "%.*s", (int)strcspn(reason, ":;"), reason);
	while (i < count && strcmp(suspects[i].kind, kind) != 0)
		i++;
	if (i == SUSPECTS_MAX)
		return count;
	if (i == count) {
		suspects[count++] = (struct suspect){ .example = reason };
		sentence(suspects[i].kind, SUSPECTS_KIND_BYTES, "%s", kind);
	}
	suspects[i].runs++;
	return count;
}

static int compare(const void *left, const void *right)
{
	const struct suspect *a = left, *b = right;

	return a->runs == b->runs ? strcmp(a->kind, b->kind) : a->runs < b->runs ? 1 : -1;
}

size_t suspects_count(const struct run_set *results, struct suspect suspects[SUSPECTS_MAX])
{
	return suspects_add(results, suspects, 0);
}

size_t suspects_add(const struct run_set *results, struct suspect suspects[SUSPECTS_MAX],
                    size_t count)
{
	const struct csv_table *table = &results->table;
	int quality = csv_read_column(table, "quality");
	int reasons = csv_read_column(table, "quality_reasons");

	for (size_t row = 0; row < table->rows; row++) {
		const char *reason = csv_read_text(table, row, reasons);

		if (!results->run[row].good || results->run[row].excused ||
		    strcmp(csv_read_text(table, row, quality), "suspect") != 0)
			continue;
		while (*reason != '\0') {
			count = add(suspects, count, reason);
			reason += strcspn(reason, ";");
			reason += strspn(reason, "; ");
		}
	}
	qsort(suspects, count, sizeof(*suspects), compare);
	return count;
}
