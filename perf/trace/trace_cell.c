/* trace_cell.c: parses timestamps, numbers and durations. It uses only integers, because a double
 * cannot hold an epoch time in nanoseconds. */
#include "trace_cell.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "monitor/base/clock.h"

__extension__ typedef __int128 wide;

#define SECOND    DMONITOR_NS_PER_S
#define DIGITS    "0123456789"
#define CAPITALS  "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define USE_ISO   "; write times as in 2026-01-31T14:05:59.25Z"
#define TOO_LARGE "is too large; check the unit"

/* Digits beyond this many change the result by less than a nanosecond. */
enum { SIGNIFICANT_DIGITS = 21 };

struct moment {
	int year, month, day, hour, minute, second, offset_hours, offset_minutes;
};

static bool read_digits(const char **at, size_t min, size_t max, int *value)
{
	size_t count = 0;
	for (*value = 0; count < max && isdigit((unsigned char)**at); count++)
		*value = *value * 10 + (*(*at)++ - '0');
	return count >= min;
}

static bool read_month_name(const char **at, int *month)
{
	static const char names[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
	for (size_t i = 0; i < 12; i++) {
		if (strncasecmp(*at, names + 3 * i, 3) == 0) {
			*at += 3;
			*month = (int)i + 1;
			return true;
		}
	}
	return false;
}

/* Match ${pattern} at *${text}; on success, advance *${text} and update *${moment}. Y, m, d, h, i
 * and s stand for year to second, b for a month name, and o and p for the UTC offset's hours and
 * minutes. M, D and H are like m, d and h, but also accept a single digit. */
static bool match(const char **text, const char *pattern, struct moment *moment)
{
	static const unsigned char numbers[128] = {
		['Y'] = 1, ['M'] = 2, ['m'] = 2, ['D'] = 3, ['d'] = 3, ['H'] = 4,
		['h'] = 4, ['i'] = 5, ['s'] = 6, ['o'] = 7, ['p'] = 8
	};
	const char *at = *text;
	struct moment read = *moment;
	int *const fields[] = {
		&read.year,   &read.month,  &read.day,          &read.hour,
		&read.minute, &read.second, &read.offset_hours, &read.offset_minutes
	};
	for (bool good = true; *pattern != '\0'; pattern++) {
		const size_t field = numbers[(unsigned char)*pattern];
		const size_t max = *pattern == 'Y' ? 4 : 2;
		if (field > 0)
			good = read_digits(&at, *pattern < 'Y' ? 1 : max, max, fields[field - 1]);
		else
			good =
			    *pattern == 'b' ? read_month_name(&at, &read.month) : *at++ == *pattern;
		if (!good)
			return false;
	}
	*text = at;
	*moment = read;
	return true;
}

static bool match_any(const char **text, const char *const *patterns, struct moment *moment)
{
	while (*patterns != NULL && !match(text, *patterns, moment))
		patterns++;
	return *patterns != NULL;
}

static int64_t read_fraction_ns(const char **at)
{
	int64_t fraction_ns = 0;
	if ((**at != '.' && **at != ',') || !isdigit((unsigned char)(*at)[1]))
		return 0;
	int64_t weight_ns = DMONITOR_NS_PER_S / 10;
	for (++*at; isdigit((unsigned char)**at); weight_ns /= 10)
		fraction_ns += weight_ns * (*(*at)++ - '0');
	return fraction_ns;
}

static void read_half_of_day(const char **at, struct moment *moment)
{
	/* Skip the space before AM or PM. JavaScript writes U+202F (narrow no-break space). */
	const char *word = *at + (strncmp(*at, "\xe2\x80\xaf", 3) == 0 ? 3 : strspn(*at, " "));
	const bool afternoon = strncasecmp(word, "PM", 2) == 0;
	if ((!afternoon && strncasecmp(word, "AM", 2) != 0) || isalpha((unsigned char)word[2]))
		return;
	moment->hour = moment->hour > 12 ? -1 : moment->hour % 12 + (afternoon ? 12 : 0);
	*at = word + 2;
}

/* Read "Z", " UTC", "+01:00", " +0100 CET", " GMT+1", "+01:00[Europe/Paris]", " CET" or nothing.
 * Returns the sign of the offset. */
static int read_zone(const char **at, struct moment *moment, char zone[TRACE_ZONE_BYTES])
{
	static const char *const offsets[] = { "o:p", "op", "o", NULL };
	*at += strspn(*at, " ");
	const size_t letters = **at == 'z' ? 1 : strspn(*at, CAPITALS);
	memset(zone, 0, TRACE_ZONE_BYTES);
	if (letters >= TRACE_ZONE_BYTES)
		return 0;
	memcpy(zone, *at, letters);
	*at += letters;
	if (strcasecmp(zone, "Z") == 0 || strcmp(zone, "GMT") == 0)
		memcpy(zone, "UTC", sizeof("UTC"));
	const char *offset = *at + 1;
	const int sign = **at == '+' ? 1 : **at == '-' ? -1 : 0;
	if (sign == 0 || (letters > 0 && strcmp(zone, "UTC") != 0) ||
	    !(match_any(&offset, offsets, moment) ||
	      read_digits(&offset, 1, 1, &moment->offset_hours)))
		return 0;
	memcpy(zone, "UTC", sizeof("UTC"));
	offset += strspn(offset, " ");
	*at = offset + (*offset == '[' ? strcspn(offset, "]") : strspn(offset, CAPITALS));
	return sign;
}

static bool is_valid(const struct moment *m)
{
	static const int days[] = { 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
	const bool leap = m->year % 4 == 0 && (m->year % 100 != 0 || m->year % 400 == 0);
	return m->month >= 1 && m->month <= 12 && m->day >= 1 &&
	       m->day <= days[m->month - 1] - (m->month == 2 && !leap) && m->hour >= 0 &&
	       (m->hour < 24 || (m->hour == 24 && m->minute + m->second == 0)) && m->minute < 60 &&
	       m->second <= 60 && m->offset_hours < 24 && m->offset_minutes < 60;
}

/* The years of this calculation begin in March, so that a leap day is their last day. */
static int64_t days_since_1970(const struct moment *moment)
{
	const int64_t year = moment->year - (moment->month < 3);
	const int64_t month = (moment->month + 9) % 12;
	const int64_t days_to_1970 = 719469;
	return 365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 +
	       moment->day - days_to_1970;
}

/* Date patterns in which the day may come first. read_date() swaps the fields if it does. */
static const char *const unordered_dates[] = { "M/D/Y", "M-D-Y", NULL };

bool trace_cell_has_order(const char *cell, int numbers[2])
{
	struct moment moment = { 0 };
	cell += cell[0] == '[';
	const bool found = match_any(&cell, unordered_dates, &moment);
	numbers[0] = moment.month;
	numbers[1] = moment.day;
	return found;
}

bool trace_cell_is_dotted(const char *cell, int numbers[2])
{
	struct moment moment = { 0 };
	cell += cell[0] == '[';
	const bool found = match(&cell, "D.M.Y", &moment);
	numbers[0] = moment.day;
	numbers[1] = moment.month;
	return found;
}

static const char *read_date(const char **at, enum trace_order order, struct moment *moment)
{
	static const char *const dates[] = { "Y-M-D",  "Y/M/D", "D/b/Y", "D-b-Y",
		                             "b D, Y", "YmdT",  NULL };
	if (match_any(at, dates, moment))
		return NULL;
	if (match(at, order == TRACE_MONTH_FIRST ? "M.D.Y" : "D.M.Y", moment))
		return NULL;
	if (!match_any(at, unordered_dates, moment))
		return match(at, "H:i", moment) ? "has no date" USE_ISO
		                                : "is not a date and time" USE_ISO;
	if (order == TRACE_ORDER_UNKNOWN)
		return "is ambiguous: no row shows whether the day or the month comes "
		       "first" USE_ISO;
	if (order == TRACE_DAY_FIRST) {
		const int day = moment->month;
		moment->month = moment->day;
		moment->day = day;
	}
	return NULL;
}

/* Whether ${text} is what Celery writes after the time, as in ": INFO/MainProcess". */
static bool is_log_level(const char *text)
{
	if (strncmp(text, ": ", 2) != 0)
		return false;
	const size_t letters = strspn(text + 2, CAPITALS);
	return letters > 0 && text[2 + letters] == '/' && strpbrk(text + 2, " \t,;|") == NULL;
}

const char *trace_cell_timestamp(const char *cell, enum trace_order order, int64_t *time_ns,
                                 struct trace_zone *zone)
{
	static const char *const times[] = { "H:i:s", "H:i", "his", NULL };
	struct moment moment = { .second = -1 };
	const char *at = cell + (cell[0] == '[');
	const char *cause = read_date(&at, order, &moment);
	if (cause != NULL)
		return cause;
	at += strspn(at, "Tt :@,_");
	if (*at == '\0')
		return "has no time of day" USE_ISO;
	if (!match_any(&at, times, &moment))
		return "has an invalid time of day" USE_ISO;
	const int64_t fraction_ns = moment.second >= 0 ? read_fraction_ns(&at) : 0;
	moment.second = moment.second < 0 ? 0 : moment.second;
	read_half_of_day(&at, &moment);
	const int sign = read_zone(&at, &moment, zone->name);
	if (at[*at == ']'] != '\0' && !is_log_level(at))
		return "has unexpected text after the time" USE_ISO;
	if (!is_valid(&moment))
		return "is not a valid date and time";
	if (moment.year < 1700 || moment.year > 2250)
		return "is not in the years 1700 to 2250";
	const int offset = sign * (moment.offset_hours * 60 + moment.offset_minutes);
	const int minutes = moment.hour * 60 + moment.minute - offset;
	zone->offset_ns = DMONITOR_NS_PER_S * 60 * offset;
	const int64_t seconds = (days_since_1970(&moment) * 24 * 60 + minutes) * 60 + moment.second;
	*time_ns = seconds * DMONITOR_NS_PER_S + fraction_ns;
	return NULL;
}

/* Split ${plain} into digits * 10^exponent. */
static bool read_decimal(const char *plain, wide *digits, long *exponent)
{
	const char *at = plain + (*plain == '+' || *plain == '-');
	size_t seen = 0, significant = 0;
	*digits = 0;
	*exponent = 0;
	for (bool point = false; isdigit((unsigned char)*at) || (*at == '.' && !point); at++) {
		point |= *at == '.';
		if (*at == '.')
			continue;
		seen++;
		if (significant < SIGNIFICANT_DIGITS) {
			*digits = *digits * 10 + (*at - '0');
			significant += *digits > 0;
			*exponent -= point;
		} else {
			*exponent += !point;
		}
	}
	if (*at == 'e' || *at == 'E') {
		const char *power = at + 1 + (at[1] == '+' || at[1] == '-');
		const size_t length = strspn(power, DIGITS);
		if (length == 0 || length > 3)
			return false;
		*exponent += strtol(at + 1, NULL, 10);
		at = power + length;
	}
	return seen > 0 && *at == '\0';
}

const char *trace_cell_number(const char *cell, const struct csv_marks *marks, int64_t unit,
                              int64_t *value)
{
	char plain[CSV_VALUE_BYTES];
	wide product;
	long exponent;
	const char *digits = !marks->comma && csv_value_is_plain(cell) ? cell : plain;
	if ((digits == plain && !csv_value_digits(cell, marks, plain)) ||
	    !read_decimal(digits, &product, &exponent))
		return "is not a number";
	product *= unit;
	for (; exponent < -1; exponent++)
		product /= 10;
	if (exponent == -1)
		product = (product + 5) / 10;
	for (; exponent > 0 && product <= INT64_MAX; exponent--)
		product *= 10;
	if (product > INT64_MAX)
		return TOO_LARGE;
	*value = digits[0] == '-' ? -(int64_t)product : (int64_t)product;
	return NULL;
}

/* Add H:MM:SS, D-HH:MM:SS or MM:SS.F to *${sum_ns}. Plain MM:SS is rejected: it could be HH:MM. */
static bool read_clock(const char *at, wide *sum_ns)
{
	struct moment m = { 0 };
	if (!read_digits(&at, 1, 6, &m.hour))
		return false;
	const int first = m.hour;
	if (match(&at, "-H:i:s", &m))
		m.hour += 24 * first;
	else if (!match(&at, ":i:s", &m)) {
		m = (struct moment){ .minute = first };
		if (!match(&at, ":s", &m) || *at != '.')
			return false;
	}
	*sum_ns +=
	    (((wide)m.hour * 60 + m.minute) * 60 + m.second) * SECOND + read_fraction_ns(&at);
	return *at == '\0' && m.minute < 60 && m.second < 60;
}

const char *trace_cell_duration(const char *cell, int64_t *duration_ns)
{
	static const struct {
		const char *name;
		int64_t ns;
	} units[] = { { "ns", 1 },
		      { "us", 1000 },
		      { "\xc2\xb5s", 1000 },
		      { "\xce\xbcs", 1000 },
		      { "ms", 1000000 },
		      { "s", SECOND },
		      { "min", 60 * SECOND },
		      { "m", 60 * SECOND },
		      { "h", 3600 * SECOND },
		      { "days", 86400 * SECOND },
		      { "day", 86400 * SECOND },
		      { "d", 86400 * SECOND },
		      { "", 0 } };
	const char *at = cell + (cell[0] == '-');
	wide sum_ns = 0;
	do {
		char number[CSV_VALUE_BYTES] = "";
		const size_t length = strspn(at, DIGITS ".");
		const char *name = at + length + (at[length] == ' ');
		size_t i = 0;
		while (strncmp(name, units[i].name, strlen(units[i].name)) != 0)
			i++;
		if (units[i].ns == 0 && read_clock(at, &sum_ns))
			break;
		if (units[i].ns == 0 || length >= sizeof(number) ||
		    trace_cell_number(memcpy(number, at, length),
		                      &(struct csv_marks){ .point = true }, units[i].ns,
		                      duration_ns) != NULL)
			return "is not a duration such as 45ms, 1m30.5s, 00:12:58 or 1-02:03:04";
		sum_ns += *duration_ns;
		at = name + strlen(units[i].name);
		at += strspn(at, ", ");
	} while (at[*at == ':'] != '\0'); /* as in "succeeded in 0.3s: None" */
	*duration_ns = (int64_t)(cell[0] == '-' ? -sum_ns : sum_ns);
	return sum_ns > INT64_MAX ? TOO_LARGE : NULL;
}

enum trace_kind trace_cell_kind(const char *cell)
{
	struct trace_zone zone;
	int64_t value;
	if (trace_cell_number(cell, &(struct csv_marks){ .comma = true }, 0, &value) == NULL)
		return strchr(cell, ' ') == NULL ? TRACE_NUMBER : TRACE_TEXT;
	if (trace_cell_duration(cell, &value) == NULL)
		return TRACE_DURATION;
	if (trace_cell_timestamp(cell, TRACE_DAY_FIRST, &value, &zone) == NULL ||
	    trace_cell_timestamp(cell, TRACE_MONTH_FIRST, &value, &zone) == NULL)
		return TRACE_TIMESTAMP;
	return read_date(&cell, TRACE_DAY_FIRST, &(struct moment){ 0 }) == NULL && *cell == '\0'
	           ? TRACE_DATE
	           : TRACE_TEXT;
}
