/* csv_value.c: first strips a number to digits, points, commas and an exponent. The positions of
 * the points and commas then distinguish thousands separators from the decimal separator. */
#include "csv_value.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

#include "decimal.h"
#include "monitor/base/sentence.h"

/* The decimal separator that a number's notation implies. */
enum mark { NO_MARK, POINT, COMMA, POINT_OR_THOUSANDS, COMMA_OR_THOUSANDS, NO_NUMBER };

/* Separators of digit groups: a space, two no-break spaces, and the Swiss apostrophes. */
static const char *const group_spaces[] = { " ", "\xc2\xa0", "\xe2\x80\xaf", "'", "\xe2\x80\x99" };

bool csv_value_is_missing(const char *cell)
{
	static const char *const words[] = { "",    "NA",  "N/A", "n/a",  "#N/A", "<NA>",
		                             "#NV", "NaN", "nan", "NULL", "None", "null" };
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (*cell == *words[i] && strcmp(cell, words[i]) == 0)
			return true;
	}
	return false;
}

/* The length of the digit group separator at ${text}, or 0 if there is none. */
static size_t group_space(const char *text)
{
	if (*text >= '+' && *text <= '9')
		return 0;
	for (size_t i = 0; i < sizeof(group_spaces) / sizeof(group_spaces[0]); i++) {
		size_t length = strlen(group_spaces[i]);
		if (strncmp(text, group_spaces[i], length) == 0)
			return length;
	}
	return 0;
}

/* Copy ${cell} without spaces around it, and without those between groups of three digits. */
static bool strip(const char *cell, char plain[CSV_VALUE_BYTES])
{
	size_t used = 0;
	size_t length;
	while ((length = group_space(cell)) > 0 && *cell != '\'')
		cell += length;
	for (; *cell != '\0'; cell++) {
		while ((length = group_space(cell)) > 0) {
			const char *next = cell + length;
			bool end = next[strspn(next, " ")] == '\0';
			if (!end && (used == 0 || !isdigit((unsigned char)plain[used - 1]) ||
			             strspn(next, "0123456789") != 3))
				return false;
			cell = next;
		}
		if (*cell == '\0')
			break;
		if ((!isdigit((unsigned char)*cell) && strchr("+-.,eE", *cell) == NULL) ||
		    used + 1 == CSV_VALUE_BYTES)
			return false;
		plain[used++] = *cell;
	}
	plain[used] = '\0';
	return used > 0;
}

/* Whether ${digits}, up to ${end}, are groups of three with ${separator} between them. */
static bool is_grouped(const char *digits, const char *end, char separator)
{
	size_t length = strspn(digits, "0123456789");
	if (length == 0 || length > 3 || digits[0] == '0')
		return false;
	for (digits += length; digits < end; digits += 4) {
		if (*digits != separator || strspn(digits + 1, "0123456789") != 3)
			return false;
	}
	return digits == end;
}

/* Determine the decimal separator of ${plain}, a result of strip(). */
static enum mark find_mark(const char *plain)
{
	const char *digits = plain + strspn(plain, "+-");
	const char *end = digits + strspn(digits, "0123456789.,");
	const char *point = memchr(digits, '.', (size_t)(end - digits));
	const char *comma = memchr(digits, ',', (size_t)(end - digits));
	const char *last = end;
	if (point == NULL && comma == NULL)
		return NO_MARK;
	while (*last != '.' && *last != ',')
		last--;
	const char first = point == NULL || (comma != NULL && comma < point) ? ',' : '.';
	if (*last != first) /* both separators occur, as in 1.234,5 */
		return !is_grouped(digits, last, first) ? NO_NUMBER : *last == '.' ? POINT : COMMA;
	if (last != (first == '.' ? point : comma)) /* one repeats, as in 1.234.567 */
		return !is_grouped(digits, end, first) ? NO_NUMBER : first == '.' ? COMMA : POINT;
	if (*end == '\0' && is_grouped(digits, end, first))
		return first == '.' ? POINT_OR_THOUSANDS : COMMA_OR_THOUSANDS;
	return first == '.' ? POINT : COMMA;
}

bool csv_value_is_number(const char *cell)
{
	char plain[CSV_VALUE_BYTES];
	return strip(cell, plain) && find_mark(plain) != NO_NUMBER &&
	       strpbrk(plain, "0123456789") != NULL;
}

bool csv_value_is_plain(const char *cell)
{
	size_t points = 0;
	for (; (*cell >= '0' && *cell <= '9') || *cell == '.'; cell++)
		points += *cell == '.';
	return *cell == '\0' && points <= 1;
}

void csv_value_learn(const char *cell, struct csv_marks *marks)
{
	char plain[CSV_VALUE_BYTES];
	if (strpbrk(cell, ".,") == NULL || (marks->point && csv_value_is_plain(cell)) ||
	    !strip(cell, plain))
		return;
	const enum mark mark = find_mark(plain);
	marks->point |= mark == POINT;
	marks->comma |= mark == COMMA;
}

/* Normalise a number to the harness's notation: 100.0 and 1e+02 become 100. */
static void shorten(char plain[CSV_VALUE_BYTES])
{
	double value;
	const size_t length = strlen(plain);
	const bool fraction = strchr(plain, '.') != NULL;
	if (strpbrk(plain, "eE+") == NULL && !(fraction && plain[length - 1] == '0') &&
	    plain[length - 1] != '.')
		return;
	if (decimal_read(plain, &value) != 0)
		return;
	sentence(plain, CSV_VALUE_BYTES,
	         value == floor(value) && fabs(value) < 1e18 ? "%.0f" : "%.15g", value);
}

bool csv_value_digits(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES])
{
	if (!strip(cell, plain))
		return false;
	enum mark mark = find_mark(plain);
	/* "1.234" is ambiguous. Assume a decimal point unless the file has only decimal commas. */
	if (mark == POINT_OR_THOUSANDS)
		mark = marks->comma && !marks->point ? COMMA : POINT;
	if (mark == COMMA_OR_THOUSANDS && marks->comma != marks->point)
		mark = marks->comma ? COMMA : POINT;
	if (mark == COMMA_OR_THOUSANDS || mark == NO_NUMBER)
		return false;
	size_t used = 0;
	for (const char *at = plain; *at != '\0'; at++) {
		if (*at != '.' && *at != ',')
			plain[used++] = *at;
		else if (*at == (mark == COMMA ? ',' : '.'))
			plain[used++] = '.';
	}
	plain[used] = '\0';
	return used > 0;
}

bool csv_value_number(const char *cell, const struct csv_marks *marks, char plain[CSV_VALUE_BYTES])
{
	double value;
	if (!csv_value_digits(cell, marks, plain))
		return false;
	shorten(plain);
	return decimal_read(plain, &value) == 0;
}

/* Whether ${cell} looks like "3. Feb" or "01/03/2026". */
static bool is_date(const char *cell)
{
	size_t letters = 0;
	size_t marks = 0;
	size_t numbers = 0;
	while (*cell != '\0') {
		const size_t digits = strspn(cell, "0123456789");
		if (digits > 4)
			return false;
		numbers += digits > 0 ? 1 : 0;
		cell += digits;
		if (digits > 0 || *cell == '\0')
			continue;
		letters += isalpha((unsigned char)*cell) || (unsigned char)*cell >= 0x80 ? 1 : 0;
		marks += strchr(".-/", *cell) != NULL ? 1 : 0;
		cell++;
	}
	return (numbers > 0 && numbers < 3 && letters >= 3) || (numbers == 3 && marks == 2);
}

const char *csv_value_hint(const char *cell)
{
	char plain[CSV_VALUE_BYTES];
	if (strip(cell, plain) && find_mark(plain) == COMMA_OR_THOUSANDS)
		return "; the comma could be a decimal or a thousands separator, so save numbers "
		       "without thousands separators";
	if (cell[0] == '#') /* "####", or a formula error such as #DIV/0! */
		return cell[strspn(cell, "#")] != '\0'
		           ? ""
		           : "; if the spreadsheet column was too narrow for the value, widen it "
		             "and save again";
	return is_date(cell)
	           ? "; if a spreadsheet converted the value to a date, import the column as text"
	           : "";
}
