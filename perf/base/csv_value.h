/*
 * csv_value.h: cells as other programs write them, read as this one would have written them: NA
 * where there is no value, 1,2E+05 and 1.234,5 and 100.0 for numbers. What a cell can mean depends
 * on its column's type, and a comma's meaning on the other numbers of the file.
 */
#ifndef PERF_CSV_VALUE_H
#define PERF_CSV_VALUE_H

#include <stdbool.h>

/* What separates whole numbers from fractions in a file, as far as its numbers show. */
struct csv_marks {
	bool point, comma;
};

/* Whether the cell is empty, or says so in a word: NA, NaN, null. */
bool csv_value_is_missing(const char *cell);

/* Whether ${cell} is a number in any of its forms. */
bool csv_value_is_number(const char *cell);

/* Whether ${cell} has only digits and at most one point. */
bool csv_value_is_plain(const char *cell);

/* Add to ${marks} what ${cell}, a number, shows. */
void csv_value_learn(const char *cell, struct csv_marks *marks);

enum { CSV_VALUE_BYTES = 64 };

/**
 * csv_value_number(cell, marks, plain):
 * Write ${cell} as digits with a decimal point to ${plain}. False if it is no number, or could be
 * two: "1,234" where nothing shows what the comma is.
 */
bool csv_value_number(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES]);

/* The same without rounding any digit away. The result may have an exponent, and is not checked. */
bool csv_value_digits(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES]);

/* Why ${cell} is no number, as the end of a sentence that says so; or "". */
const char *csv_value_hint(const char *cell);

#endif
