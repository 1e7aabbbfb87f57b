/* superseded.c: see superseded.h. */
#include "superseded.h"

#include <string.h>

/* Whether the run of ${other} began after that of ${row}. Rows stand in this order unless somebody
 * has sorted them. */
static bool is_later(const struct csv_table *runs, size_t other, size_t row)
{
	const int started = csv_read_column(runs, "started_at_utc");
	const char *ours = csv_read_text(runs, row, started);
	const char *theirs = csv_read_text(runs, other, started);
	/* A spreadsheet may have written the day first. */
	const bool sortable = strcspn(ours, "-") == 4 && strcspn(theirs, "-") == 4;
	const int order = sortable ? strcmp(theirs, ours) : 0;
	return order != 0 ? order > 0 : other > row;
}

bool superseded(const struct csv_table *runs, const size_t *rows, size_t count, size_t row)
{
	const int repetition = csv_read_column(runs, "repetition");
	const int build = csv_read_column(runs, "build_id");
	if (repetition < 0 || csv_read_column(runs, "point_id") < 0)
		return false;
	for (size_t i = 0; i < count; i++) {
		if (strcmp(csv_read_text(runs, rows[i], repetition),
		           csv_read_text(runs, row, repetition)) == 0 &&
		    strcmp(csv_read_text(runs, rows[i], build), csv_read_text(runs, row, build)) ==
		        0 &&
		    is_later(runs, rows[i], row))
			return true;
	}
	return false;
}
