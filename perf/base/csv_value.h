/* csv_value.h: parses CSV cells that other programs have written: NA for a missing value, and
 * numbers such as 1,2E+05, 1.234,5 and 100.0. Whether an ambiguous comma or point is a decimal or a
 * thousands separator is inferred from the file's other numbers. */
#ifndef PERF_CSV_VALUE_H
#define PERF_CSV_VALUE_H

/* The decimal separators (marks) that have been seen in a file. */
struct csv_marks {
	bool point, comma;
};

/* Whether the cell is empty, or has a word for a missing value, such as NA, NaN or null. */
bool csv_value_is_missing(const char *cell);

/* Whether ${cell} is a number in any supported notation. */
bool csv_value_is_number(const char *cell);

/* Whether ${cell} has only digits and at most one point. */
bool csv_value_is_plain(const char *cell);

/* If ${cell} shows which decimal separator it uses, record that separator in ${marks}. */
void csv_value_learn(const char *cell, struct csv_marks *marks);

enum { CSV_VALUE_BYTES = 64 };

/* Write ${cell} to ${plain} as digits with a decimal point. Returns false if the cell is not a
 * number, or is ambiguous, as "1,234" is unless ${marks} shows what the comma means. */
bool csv_value_number(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES]);

/* Like csv_value_number(), but keeps all digits and any exponent, and does not validate them. */
bool csv_value_digits(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES]);

/* Return advice to append to the error message for the invalid number ${cell}, or "". */
const char *csv_value_hint(const char *cell);

#endif
