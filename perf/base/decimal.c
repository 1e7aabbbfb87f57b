/* decimal.c: strtod(3) in the C locale, less what it also takes. */
#include "decimal.h"

#include <errno.h>
#include <float.h>
#include <locale.h>
#include <math.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* Most cells of the results are integers that a double holds exactly. */
static bool read_small_integer(const char *text, double *value)
{
	int64_t sum = 0;
	size_t digits = 0;
	for (; digits < DBL_DIG && text[digits] >= '0' && text[digits] <= '9'; digits++)
		sum = 10 * sum + (text[digits] - '0');
	if (digits == 0 || text[digits] != '\0')
		return false;

	*value = (double)sum;
	return true;
}

int decimal_read(const char *text, double *value)
{
	if (read_small_integer(text, value))
		return 0;

	char *end;
	/* strtod also takes spaces, "nan", "infinity" and hexadecimal digits. */
	if (*text == '\0' || text[strspn(text, "0123456789+-.eE")] != '\0')
		return EINVAL;
	locale_t c_locale = newlocale(LC_ALL_MASK, "C", (locale_t)0);
	if (c_locale == (locale_t)0)
		return ENOMEM;
	double read = strtod_l(text, &end, c_locale);
	freelocale(c_locale);
	if (*end != '\0' || !isfinite(read))
		return EINVAL;
	*value = read;
	return 0;
}
