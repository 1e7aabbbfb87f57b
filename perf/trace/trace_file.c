/* trace_file.c: a first pass counts the rows and finds out how the file writes its numbers; a
 * second pass converts them. */
#include "trace_file.h"

#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "sim/audit/item.h"
#include "sim/distribution.h"
#include "perf/base/digest.h"
#include "perf/base/units.h"
#include "trace_cell.h"

#define DAY_NS    (86400 * DMONITOR_NS_PER_S)
#define LATEST_NS (DAY_NS * 365 * 285)
#define SOURCE    "# has_dates first_ns resolution_ns skipped:"
#define SHORTEN   "remove the rows or columns that you do not need"

const char *const trace_keys[TRACE_ROLES] = { "trace_time", "trace_work", "trace_size" };
const char *const trace_written_columns[TRACE_ROLES] = { "time_ns * 1 ns", "work_ns * 1 ns",
	                                                 "size_bytes * 1 B" };

static bool read_unit(enum trace_role role, const char *text, int64_t *unit)
{
	char ignored[KEYS_SENTENCE_BYTES];
	text += strspn(text, " \t");
	const int failure = role == TRACE_SIZE
	                        ? units_read_size(text, unit)
	                        : distribution_parse_duration(text, unit, ignored, sizeof(ignored));
	return failure == 0 && *unit > 0 && *unit <= TRACE_DAYS_MAX * DAY_NS;
}

int trace_column_read(enum trace_role role, const char *text, struct trace_column *column,
                      char wrong[KEYS_SENTENCE_BYTES])
{
	static const char *const forms[TRACE_ROLES] = {
		"a COLUMN of dates and times, or COLUMN * UNIT, such as timestamp * 1 ms",
		"COLUMN * UNIT, such as duration * 1 ms", "COLUMN * UNIT, such as length * 1 B"
	};
	const char *name = text;
	const char *star = strrchr(text, '*');
	size_t length = star != NULL ? (size_t)(star - text) : strlen(text);
	*column = (struct trace_column){ .unit = 0 };
	if (role != TRACE_TIME && strcmp(text, TRACE_NONE) == 0)
		return 0;
	while (length > 0 && (name[length - 1] == ' ' || name[length - 1] == '\t'))
		length--;
	if (length > 2 && name[0] == '"' && name[length - 1] == '"') {
		name++;
		length -= 2;
	}
	sentence(column->name, sizeof(column->name), "%.*s", (int)length, name);
	if (length > 0 && (star != NULL ? read_unit(role, star + 1, &column->unit)
	                                : role == TRACE_TIME && strcmp(text, TRACE_NONE) != 0))
		return 0;
	return sentence(wrong, KEYS_SENTENCE_BYTES, "%s is \"%s\"; with a trace, it must be %s",
	                trace_keys[role], text, forms[role]);
}

struct reader {
	struct trace_table table;
	const struct trace_column *columns;
	size_t count;
	struct csv_marks marks[TRACE_ROLES];
	bool has_whole[TRACE_ROLES];      /* a number of the column has neither point nor comma */
	bool assumes_points[TRACE_ROLES]; /* 1.234 is a fraction, although no number shows it */
	enum trace_order order;           /* as a number above 12 has shown */
	int first_date[2];
	bool several_dates;
	struct trace_zone zone; /* of the latest row */
	int64_t first_stamp_ns, earliest_ns;
	struct trace *trace;
};

static void survey_date(struct reader *reader, const char *cell)
{
	int date[2];
	if (!trace_cell_has_order(cell, date))
		return;
	if (reader->count == 0)
		memcpy(reader->first_date, date, sizeof(date));
	reader->several_dates |= memcmp(reader->first_date, date, sizeof(date)) != 0;
	if (reader->order == TRACE_ORDER_UNKNOWN && (date[0] > 12 || date[1] > 12))
		reader->order = date[0] > 12 ? TRACE_DAY_FIRST : TRACE_MONTH_FIRST;
}

static int survey_row(void *context, size_t line, char cells[TRACE_ROLES][TRACE_CELL_BYTES])
{
	struct reader *reader = context;
	if (reader->columns[TRACE_TIME].unit == 0)
		survey_date(reader, cells[TRACE_TIME]);
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		if (reader->columns[role].unit == 0)
			continue;
		csv_value_learn(cells[role], &reader->marks[role]);
		reader->has_whole[role] |=
		    strpbrk(cells[role], ".,") == NULL && strcmp(cells[role], "0") != 0;
	}
	if (++reader->count <= TRACE_ROWS_MAX)
		return 0;
	return trace_table_fail(&reader->table, line,
	                        "a trace can have at most 10,000,000 rows; " SHORTEN);
}

/* A column whose own numbers do not show the decimal separator follows the other columns. */
static void share_marks(struct reader *reader)
{
	struct csv_marks all = { false, false };
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		all.point |= reader->marks[role].point;
		all.comma |= reader->marks[role].comma;
	}
	/* Locales in which 1.234 is a whole number do not separate fields by commas. They use
	 * semicolons, or tabs in a spreadsheet's UTF-16, and write 800 next to 1.234. */
	const char separator = reader->table.separator;
	const bool localised = separator == ';' || reader->table.text.converted;
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		reader->assumes_points[role] =
		    !all.point && !all.comma &&
		    (separator == ',' || !(localised || reader->has_whole[role]));
		if (!reader->marks[role].point && !reader->marks[role].comma)
			reader->marks[role] = all;
	}
}

static const char *read_number(const struct reader *reader, enum trace_role role, const char *cell,
                               int64_t *value)
{
	static const struct csv_marks point = { .point = true }, comma = { .comma = true };
	const struct csv_marks *marks = &reader->marks[role];
	const int64_t unit = reader->columns[role].unit;
	char one[CSV_VALUE_BYTES], other[CSV_VALUE_BYTES];
	struct trace_zone zone;
	if (marks->point == marks->comma &&
	    strpbrk(cell, reader->assumes_points[role] ? "," : ",.") != NULL &&
	    csv_value_digits(cell, &point, one) && csv_value_digits(cell, &comma, other) &&
	    strcmp(one, other) != 0)
		return "is ambiguous: it may have a decimal or a thousands separator; export "
		       "numbers "
		       "without thousands separators, and with other than three decimals";
	const char *cause = trace_cell_number(cell, marks, unit, value);
	if (cause != NULL && role == TRACE_TIME &&
	    trace_cell_timestamp(cell, TRACE_DAY_FIRST, value, &zone) == NULL)
		return "is a date and time, which needs no unit; remove the unit from trace_time";
	if (cause == NULL && *value > TRACE_DAYS_MAX * DAY_NS && strstr(cell, "E+") != NULL &&
	    strlen(cell) <= strlen("1.23456E+12"))
		return "was rounded by a spreadsheet; format the column as a number, and export it "
		       "again";
	if (cause == NULL && role != TRACE_TIME && *value < 0)
		return "is negative; correct or remove the row";
	if (cause == NULL && role == TRACE_WORK && *value > DISTRIBUTION_MAX_NS)
		return "is too long for a work time; check the unit of trace_work";
	return cause;
}

static const char *read_timestamp(struct reader *reader, const char *cell, int64_t *time_ns)
{
	struct trace_zone zone;
	/* Within one day, the order does not matter. */
	const bool any_order = reader->order == TRACE_ORDER_UNKNOWN && !reader->several_dates;
	const char *cause =
	    trace_cell_timestamp(cell, any_order ? TRACE_DAY_FIRST : reader->order, time_ns, &zone);
	if (cause != NULL &&
	    trace_cell_number(cell, &reader->marks[TRACE_TIME], 1, time_ns) == NULL)
		return "is a number, so trace_time needs its unit: append * 1 s, * 1 ms, * 1 us or "
		       "* 1 ns";
	if (cause != NULL)
		return cause;
	const bool related = reader->trace->count == 0 || strcmp(reader->zone.name, zone.name) == 0;
	reader->zone = zone;
	if (related)
		return NULL;
	return "is ambiguous: its time zone cannot be related to that of the first row; give every "
	       "time an offset such as +01:00";
}

static void note_time(struct reader *reader, int64_t stamp_ns, int64_t arrival_ns)
{
	struct trace_source *source = &reader->trace->source;
	if (reader->trace->count == 0)
		reader->first_stamp_ns = stamp_ns;
	if (reader->trace->count == 0 || arrival_ns < reader->earliest_ns) {
		reader->earliest_ns = arrival_ns;
		source->first_ns = arrival_ns + reader->zone.offset_ns;
	}
	uint64_t gap = (uint64_t)MAX(stamp_ns, reader->first_stamp_ns) -
	               (uint64_t)MIN(stamp_ns, reader->first_stamp_ns);
	for (uint64_t divisor = (uint64_t)source->resolution_ns, rest; divisor > 0;
	     divisor = rest) {
		rest = gap % divisor;
		gap = divisor;
	}
	source->resolution_ns = (int64_t)gap;
}

/* A stored copy describes its log in a comment. */
static void read_source(const char *text, struct trace_source *source)
{
	int64_t numbers[4];
	if (strncmp(text, SOURCE, strlen(SOURCE)) != 0)
		return;
	text += strlen(SOURCE);
	for (size_t i = 0; i < 4; i++) {
		char *end;
		numbers[i] = strtoll(text, &end, 10);
		if (end == text || numbers[i] > LATEST_NS || numbers[i] < (i == 1 ? -LATEST_NS : 0))
			return;
		text = end;
	}
	*source =
	    (struct trace_source){ numbers[0] != 0, numbers[1], numbers[2], (size_t)numbers[3] };
}

static int convert_row(void *context, size_t line, char cells[TRACE_ROLES][TRACE_CELL_BYTES])
{
	struct reader *reader = context;
	int64_t values[TRACE_ROLES] = { 0 };
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		const struct trace_column *column = &reader->columns[role];
		const char *cell = cells[role];
		if (column->name[0] == '\0')
			continue;
		const char *cause = column->unit > 0
		                        ? read_number(reader, role, cell, &values[role])
		                        : read_timestamp(reader, cell, &values[role]);
		if (cause != NULL && csv_value_is_missing(cell))
			cause = "is a missing value; fill it in or remove the row";
		if (cause != NULL)
			return trace_table_fail(&reader->table, line, "column \"%s\": \"%.80s\" %s",
			                        column->name, cell, cause);
	}
	note_time(reader, values[TRACE_TIME], values[TRACE_TIME]);
	const int64_t size = values[TRACE_SIZE];
	reader->trace->rows[reader->trace->count++] =
	    (struct trace_row){ .time_ns = values[TRACE_TIME],
		                .work_ns = values[TRACE_WORK],
		                .size_bytes = size < (int64_t)sizeof(struct item)
		                                  ? sizeof(struct item)
		                              : size > UINT32_MAX ? UINT32_MAX
		                                                  : (uint32_t)size,
		                .line = (uint32_t)line };
	return 0;
}

/* The digest must not depend on the machine's byte order. */
static uint64_t digest_number(uint64_t digest, int64_t number)
{
	const uint64_t bytes = htole64((uint64_t)number);
	return digest_bytes(digest, &bytes, sizeof(bytes));
}

/* Sort the rows, start them at 0, and compute the totals. */
static int complete(const struct reader *reader)
{
	struct trace *trace = reader->trace;
	if (trace_sort(trace) != 0)
		return ENOMEM;
	const struct trace_row first = trace->rows[0], last = trace->rows[trace->count - 1];
	if ((uint64_t)last.time_ns - (uint64_t)first.time_ns > TRACE_DAYS_MAX * DAY_NS)
		return trace_table_fail(
		    &reader->table, last.line,
		    "this time is more than %d days after that of line %" PRIu32
		    "; check both lines%s",
		    TRACE_DAYS_MAX, first.line,
		    reader->columns[TRACE_TIME].unit > 0 ? " and the unit of trace_time" : "");
	/* Numbers count as epoch times from 1990 to 2100. */
	const int64_t year = 1970 + first.time_ns / (365 * DAY_NS);
	trace->source.has_dates =
	    reader->columns[TRACE_TIME].unit == 0 || (year >= 1990 && year < 2100);
	read_source(reader->table.text.bytes, &trace->source);
	trace->has_work = reader->columns[TRACE_WORK].name[0] != '\0';
	trace->has_size = reader->columns[TRACE_SIZE].name[0] != '\0';
	trace->digest = digest_number(DIGEST_START, 2 * trace->has_work + trace->has_size);
	for (struct trace_row *row = trace->rows; row < trace->rows + trace->count; row++) {
		row->time_ns -= first.time_ns;
		if (row->work_ns > trace->max_work_ns)
			trace->max_work_ns = row->work_ns;
		if (trace->has_size && row->size_bytes > trace->max_size_bytes)
			trace->max_size_bytes = row->size_bytes;
		trace->digest = digest_number(trace->digest, row->time_ns);
		trace->digest = digest_number(trace->digest, row->work_ns);
		trace->digest = digest_number(trace->digest, row->size_bytes);
	}
	return 0;
}

int trace_file_parse(const char *path, struct csv_text text,
                     const struct trace_column columns[TRACE_ROLES], struct trace **trace,
                     char error[TRACE_ERROR_BYTES])
{
	struct reader reader = { .table = { .path = path, .text = text },
		                 .columns = columns,
		                 .order = TRACE_ORDER_UNKNOWN };
	reader.table.error = error;
	for (enum trace_role role = 0; role < TRACE_ROLES; role++)
		reader.table.names[role] =
		    columns[role].name[0] != '\0' ? columns[role].name : NULL;
	if (csv_text_other_format(text.bytes) != NULL)
		return trace_table_fail(&reader.table, 1,
		                        "the file is %s; save it as CSV or extract it first",
		                        csv_text_other_format(text.bytes));
	int failure = trace_table_find_header(&reader.table);
	if (failure == 0)
		failure = trace_table_visit(&reader.table, survey_row, &reader);
	if (failure != 0)
		return failure;
	if (reader.count == 0)
		return trace_table_fail(&reader.table, reader.table.header_line,
		                        "no rows follow the header line");
	share_marks(&reader);
	reader.trace = calloc(1, trace_bytes(reader.count));
	if (reader.trace == NULL)
		return ENOMEM;
	failure = trace_table_visit(&reader.table, convert_row, &reader);
	if (failure == 0)
		failure = complete(&reader);
	if (failure == 0)
		*trace = reader.trace;
	else
		free(reader.trace);
	return failure;
}

int trace_file_read(const char *path, const struct trace_column columns[TRACE_ROLES],
                    struct trace **trace, char error[TRACE_ERROR_BYTES])
{
	struct csv_text text = { .bytes = NULL };
	struct stat status;
	int failure = stat(path, &status) != 0 ? errno
	              : status.st_size > TRACE_FILE_BYTES_MAX
	                  ? EFBIG
	                  : csv_text_read(path, TRACE_FILE_BYTES_MAX, &text);
	if (failure == 0 && text.cut)
		failure = EFBIG;
	if (failure == 0)
		failure = trace_file_parse(path, text, columns, trace, error);
	free(text.bytes);
	if (failure != 0 && failure != EINVAL)
		sentence(error, TRACE_ERROR_BYTES, "%s: cannot read the trace: %s", path,
		         failure == EFBIG    ? "the file is larger than 1 GiB; " SHORTEN
		         : failure == EILSEQ ? "the file is not valid UTF-16; save it as UTF-8"
		                             : strerror(failure));
	return failure;
}

void trace_file_write(const struct trace *trace, FILE *out)
{
	fprintf(out, SOURCE " %d %" PRId64 " %" PRId64 " %zu\n", trace->source.has_dates,
	        trace->source.first_ns, trace->source.resolution_ns, trace->source.skipped);
	fprintf(out, "time_ns%s%s\n", trace->has_work ? ",work_ns" : "",
	        trace->has_size ? ",size_bytes" : "");
	for (const struct trace_row *row = trace->rows; row < trace->rows + trace->count; row++) {
		fprintf(out, "%" PRId64, row->time_ns);
		if (trace->has_work)
			fprintf(out, ",%" PRId64, row->work_ns);
		if (trace->has_size)
			fprintf(out, ",%" PRIu32, row->size_bytes);
		fputc('\n', out);
	}
}
