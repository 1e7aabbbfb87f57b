/* columns_added.c: the columns added since schema 8. A column is only ever added at the end. */
#include <assert.h>
#include <string.h>

#include "columns_macros.h"

static const struct column added[] = {
	/* Items */

	/* Network */

	/* Load */

	/* Faults */

	/* Joined workers */

	/* Keys that earlier schemas did not record */
	{ "timeout_ns", COLUMN_INTEGER, "ns", "time limit of the run", KEY("timeout") },
};

const struct column *columns_all(size_t *count)
{
	enum { RELEASED = 178, ADDED = sizeof(added) / sizeof(added[0]) };
	static struct column all[RELEASED + ADDED];
	if (all[0].name == NULL) {
		const struct column *released = columns_released(count);
		assert(*count == RELEASED);
		memcpy(all, released, RELEASED * sizeof(all[0]));
		memcpy(all + RELEASED, added, sizeof(added));
	}
	*count = RELEASED + ADDED;
	return all;
}
