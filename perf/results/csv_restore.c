/* csv_restore.c: converts each cell according to its column's type. Unknown columns and names that
 * the user chose stay unchanged. */
#include "csv_restore.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "perf/base/decimal.h"
#include "perf/base/csv_value.h"

/* These columns hold names that the user chose, so "NA" is not a missing value there. */
static const char *const name_columns[] = { "suite", "scenario", "point", NULL };

/* These columns hold the harness's keywords, which are all lower case. */
static const char *const keyword_columns[] = { "status",  "audit",     "engine",    "transport",
	                                       "storage", "exit_mode", "quality",   "workload",
	                                       "mode",    "arrival",   "operation", "clock",
	                                       "verdict", "metric",    "unit",      NULL };

static bool is_one_of(const char *column, const char *const *names)
{
	while (*names != NULL && strcmp(column, *names) != 0)
		names++;
	return *names != NULL;
}

static struct csv_marks learn_marks(const struct csv_shape *shape)
{
	struct csv_marks marks = { false, false };
	for (size_t i = 0; i < shape->chosen_row_count; i++) {
		for (size_t k = 0; k < shape->chosen_column_count; k++) {
			const size_t column = shape->chosen_columns[k];
			if (csv_shape_is_numeric(shape->types[column]))
				csv_value_learn(
				    csv_shape_cell(shape, shape->chosen_rows[i], column), &marks);
		}
	}
	return marks;
}

/* Return ${cell} in the harness's format; the result may point to ${buffer}. An invalid number is
 * returned unchanged rather than rejected, because its column may never be read. */
static const char *restore(const struct column *type, const char *cell,
                           const struct csv_marks *marks, char buffer[CSV_VALUE_BYTES])
{
	if (csv_shape_is_numeric(type)) {
		double value;
		if (cell[strspn(cell, "0123456789")] == '\0')
			return cell;
		/* Do not reformat a valid number, or merging files could change its digits. */
		if (type->type == COLUMN_REAL && !marks->comma && decimal_read(cell, &value) == 0)
			return cell;
		if (csv_value_is_missing(cell))
			return "";
		return csv_value_number(cell, marks, buffer) ? buffer : cell;
	}
	if (is_one_of(type->name, name_columns))
		return cell;
	/* pandas turns the engine name "null" into a missing value. Every run has an engine, so
	 * restore that name. */
	if (csv_value_is_missing(cell))
		return strcmp(type->name, "engine") == 0 ? "null" : "";
	const size_t length = strlen(cell);
	if (length >= CSV_VALUE_BYTES || !is_one_of(type->name, keyword_columns))
		return cell;
	for (size_t i = 0; i <= length; i++)
		buffer[i] = (char)tolower((unsigned char)cell[i]);
	return strcmp(buffer, cell) != 0 ? buffer : cell;
}

/* Whether the cell names an external engine. Users choose such names, so their case is kept. */
static bool is_external_engine(const struct csv_shape *shape, size_t row, const struct column *type)
{
	for (size_t k = 0; strcmp(type->name, "engine") == 0 && k < shape->chosen_column_count;
	     k++) {
		const size_t column = shape->chosen_columns[k];
		if (shape->types[column] != NULL &&
		    strcmp(shape->types[column]->name, "engine_digest") == 0)
			return !csv_value_is_missing(csv_shape_cell(shape, row, column));
	}
	return false;
}

static int add_cell(const struct csv_shape *shape, size_t row, size_t column,
                    const struct csv_marks *marks, size_t *at)
{
	struct csv_rows *rows = shape->rows;
	const struct column *type = shape->types[column];
	const char *cell = csv_shape_cell(shape, row, column);
	char buffer[CSV_VALUE_BYTES];
	const char *restored = type != NULL && !is_external_engine(shape, row, type)
	                           ? restore(type, cell, marks, buffer)
	                           : cell;
	if (restored != cell || *cell == '\0')
		return csv_split_add_text(rows, restored, strlen(restored), at);
	*at = (size_t)(cell - rows->text);
	return 0;
}

int csv_restore(const struct csv_shape *shape, struct csv_table *table)
{
	struct csv_rows *rows = shape->rows;
	const struct csv_marks marks = learn_marks(shape);
	const size_t columns = shape->chosen_column_count;
	table->columns = columns;
	table->rows = shape->chosen_row_count;
	table->cells = calloc((table->rows + 1) * columns + 1, sizeof(*table->cells));
	table->lines = calloc(table->rows + 1, sizeof(*table->lines));
	if (table->cells == NULL || table->lines == NULL)
		return ENOMEM;

	for (size_t k = 0; k < columns; k++)
		table->cells[k] = rows->cells[rows->rows[0].first + shape->chosen_columns[k]];
	table->lines[0] = rows->rows[0].line;
	for (size_t i = 0; i < table->rows; i++) {
		const size_t row = shape->chosen_rows[i];
		table->lines[i + 1] = rows->rows[row].line;
		for (size_t k = 0; k < columns; k++) {
			if (add_cell(shape, row, shape->chosen_columns[k], &marks,
			             &table->cells[(i + 1) * columns + k]) != 0)
				return ENOMEM;
		}
	}
	table->text = rows->text;
	rows->text = NULL;
	return 0;
}
