/* trace_table.c: libcsv is fed line by line, so that every error can name a line. */
#include "trace_table.h"

#include <csv.h>
#include <errno.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "monitor/base/sentence.h"
#include "monitor/base/utf8.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

enum { TITLE_LINES_MAX = 100, LISTED_BYTES = 400 };

enum match { MATCH_NONE, MATCH_BUT_CASE, MATCH_EXACT };

int trace_table_fail(const struct trace_table *table, size_t line, const char *format, ...)
{
	va_list arguments;
	char *error = table->error;
	sentence(error, TRACE_ERROR_BYTES, "%s:%zu: ", table->path, line);
	const size_t used = strlen(error);
	va_start(arguments, format);
	vsnprintf(error + used, TRACE_ERROR_BYTES - used, format, arguments);
	va_end(arguments);
	for (size_t at = 0, length = strlen(error); at < length;) {
		uint32_t character;
		const size_t size = utf8_character(error + at, length - at, &character);
		if (size == 0 || character < ' ' || (character >= 0x7f && character < 0xa0))
			error[at++] = '?';
		else
			at += size;
	}
	return EINVAL;
}

static const char *next_line(const struct trace_table *table, const char *line)
{
	const char *end = table->text.bytes + table->text.length;
	const char *found = memchr(line, table->line_end, (size_t)(end - line));
	return found != NULL ? found + 1 : end;
}

/* Copy a field without the blanks around it. */
static void copy_cell(const char *field, size_t length, char cell[TRACE_CELL_BYTES])
{
	while (length > 0 && (field[length - 1] == ' ' || field[length - 1] == '\t'))
		length--;
	for (; length > 0 && (*field == ' ' || *field == '\t'); length--)
		field++;
	size_t used = 0;
	size_t decimals = 0; /* 1 + the digits since a point or comma */
	for (size_t i = 0; i < length && used < TRACE_CELL_BYTES - 1; i++) {
		const bool digit = field[i] >= '0' && field[i] <= '9';
		decimals = field[i] == '.' || field[i] == ',' ? 1
		           : digit && decimals > 0            ? decimals + 1
		                                              : 0;
		if (decimals <= 30)
			cell[used++] = (char)(field[i] != '\0' ? field[i] : '?');
	}
	cell[used] = '\0';
	if (used == TRACE_CELL_BYTES - 1)
		memcpy(cell + used - 3, "...", 3);
}

/* Programs such as NumPy write their header as a comment. */
static enum match match_name(const char *cell, const char *name)
{
	if (strcmp(cell, name) == 0)
		return MATCH_EXACT;
	cell += strspn(cell, "# ");
	return strcasecmp(cell, name) == 0 ? MATCH_BUT_CASE : MATCH_NONE;
}

/* One line, read as a header with one separator. */
struct candidate {
	const struct trace_table *table;
	char separator;
	size_t line;
	const char *body;
	size_t fields, named_fields, found;
	enum match matches[TRACE_ROLES];
	size_t indices[TRACE_ROLES];
	bool repeated[TRACE_ROLES];
	char listed[LISTED_BYTES];
};

static void take_name(void *field, size_t length, void *context)
{
	struct candidate *candidate = context;
	char cell[TRACE_CELL_BYTES];
	copy_cell(field, length, cell);
	if (cell[0] == '\0') {
		candidate->fields += candidate->separator != ' ';
		return;
	}
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		const char *name = candidate->table->names[role];
		const enum match match = name != NULL ? match_name(cell, name) : MATCH_NONE;
		if (match == MATCH_NONE || match < candidate->matches[role])
			continue;
		candidate->found += candidate->matches[role] == MATCH_NONE;
		candidate->repeated[role] = match == candidate->matches[role];
		candidate->matches[role] = match;
		candidate->indices[role] = candidate->fields;
	}
	sentence_append(candidate->listed, LISTED_BYTES, "%s\"%s\"", *candidate->listed ? ", " : "",
	                cell);
	candidate->named_fields = ++candidate->fields;
}

/* Replace *${best} by a line that has more of the names, or as many names and more fields, if one
 * of ${separators} splits it. Stops at the first line that has all ${wanted} names. */
static int find_candidate(const struct trace_table *table, const char *separators, size_t wanted,
                          struct candidate *best)
{
	const char *line = table->text.bytes;
	for (size_t number = 1; number <= TITLE_LINES_MAX && best->found < wanted; number++) {
		const char *next = next_line(table, line);
		for (const char *separator = separators; *separator != '\0'; separator++) {
			struct candidate candidate = { table, *separator, number, .body = next };
			struct csv_parser parser;
			if (csv_init(&parser, 0) != 0)
				return ENOMEM;
			csv_set_delim(&parser, (unsigned char)*separator);
			const size_t length = (size_t)(next - line);
			const bool parsed =
			    csv_parse(&parser, line, length, take_name, NULL, &candidate) == length;
			(void)csv_fini(&parser, take_name, NULL, &candidate);
			csv_free(&parser);
			if (!parsed)
				return ENOMEM;
			/* Data may contain more separators than its header does. */
			const bool comparable = best->line == number || best->named_fields < 2;
			if (candidate.found > best->found ||
			    (candidate.found == best->found && comparable &&
			     candidate.named_fields > best->named_fields))
				*best = candidate;
		}
		line = next;
	}
	return 0;
}

int trace_table_find_header(struct trace_table *table)
{
	struct candidate best = { .line = 1 };
	struct candidate spaced = { .line = 1 };
	size_t wanted = 0;
	for (enum trace_role role = 0; role < TRACE_ROLES; role++)
		wanted += table->names[role] != NULL;
	table->line_end = memchr(table->text.bytes, '\n', table->text.length) != NULL ? '\n' : '\r';
	/* A file with one column gets the tab, which leaves its decimal commas alone. Spaces come
	 * last, because they would split a title into words. */
	if (find_candidate(table, "\t,;|", wanted, &best) != 0 ||
	    (best.found == 0 && find_candidate(table, " ", wanted, &spaced) != 0))
		return ENOMEM;
	if (spaced.found == wanted && best.named_fields < 2)
		best = spaced;
	if (best.named_fields == 0)
		return trace_table_fail(table, 1, "the file is empty");
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		const char *name = table->names[role];
		if (name != NULL && best.matches[role] == MATCH_NONE && strstr(name, " + ") != NULL)
			return trace_table_fail(
			    table, best.line,
			    "\"%s\" is not a column, and sums are not supported; "
			    "add a column with the result to the file",
			    name);
		if (name != NULL && best.matches[role] == MATCH_NONE)
			return trace_table_fail(
			    table, best.line,
			    "no header line has the column \"%s\"; this line has %s", name,
			    best.listed);
		if (best.repeated[role])
			return trace_table_fail(table, best.line,
			                        "two columns are called \"%s\"; rename one", name);
		table->indices[role] = name != NULL ? best.indices[role] : SIZE_MAX;
	}
	table->separator = best.separator;
	table->header_line = best.line;
	table->body = best.body;
	table->fields = best.fields;
	table->named_fields = best.named_fields;
	return 0;
}

struct visit {
	const struct trace_table *table;
	trace_visitor *visitor;
	void *context;
	int failure;
	size_t first_line, first_fields; /* of the first row of data */
	/* The current row. */
	bool open;
	const char *time; /* as find_time() gives it for its first line */
	bool commented;   /* it begins with "# "; a spreadsheet's #N/A is no comment */
	size_t line, fields;
	size_t filled_fields; /* without empty ones at the end */
	char cells[TRACE_ROLES][TRACE_CELL_BYTES];
};

static void take_field(void *field, size_t length, void *context)
{
	struct visit *visit = context;
	if (length == 0 && visit->table->separator == ' ')
		return;
	for (enum trace_role role = 0; role < TRACE_ROLES; role++) {
		if (visit->table->indices[role] == visit->fields)
			copy_cell(field, length, visit->cells[role]);
	}
	visit->fields++;
	visit->filled_fields = length > 0 ? visit->fields : visit->filled_fields;
}

/* An unquoted decimal comma adds a field, which an empty last column would otherwise hide. */
static int check_fields(struct visit *visit)
{
	const struct trace_table *table = visit->table;
	const bool fits =
	    visit->fields >= table->named_fields && visit->filled_fields <= table->fields;
	if (visit->first_line == 0) {
		visit->first_line = visit->line;
		visit->first_fields = visit->fields;
	}
	if (fits && visit->fields == visit->first_fields)
		return 0;
	return trace_table_fail(
	    table, visit->line,
	    "the line has %zu field%s, but line %zu has %zu; complete or remove "
	    "the line, and quote each field that contains the separator",
	    visit->fields, sentence_s(visit->fields), fits ? visit->first_line : table->header_line,
	    fits ? visit->first_fields : table->fields);
}

/* Empty rows, comments and the headers of concatenated files are not data. */
static bool is_data(const struct visit *visit)
{
	const char *time = visit->cells[TRACE_TIME];
	const bool lone = visit->fields == 1 || time[0] == '#';
	return visit->filled_fields > 0 && !(visit->commented && lone) &&
	       match_name(time, visit->table->names[TRACE_TIME]) == MATCH_NONE;
}

static void take_row(int terminator, void *context)
{
	struct visit *visit = context;
	(void)terminator;
	if (visit->failure == 0 && is_data(visit) && (visit->failure = check_fields(visit)) == 0)
		visit->failure = visit->visitor(visit->context, visit->line, visit->cells);
	visit->open = false;
	visit->fields = visit->filled_fields = 0;
	visit->cells[TRACE_TIME][0] = '\0';
}

static bool is_blank(const char *line, size_t length)
{
	while (length > 0 && line[length - 1] != '\0' &&
	       strchr(" \t\r\n", line[length - 1]) != NULL)
		length--;
	return length == 0;
}

/* The start of the time in ${line} if, with its quotation marks ignored, it has all fields. */
static const char *find_time(const struct trace_table *table, const char *line, size_t length)
{
	const char *time = line;
	size_t field = 0;
	for (size_t i = 0; i < length; i++) {
		if (line[i] == table->separator && ++field == table->indices[TRACE_TIME])
			time = line + i + 1;
	}
	return field + 1 >= table->named_fields ? time : NULL;
}

/* Whether ${line} looks like a row, as the first line of the current one does. */
static bool looks_like_row(const struct visit *visit, const char *line, size_t length)
{
	const char *time = visit->time != NULL ? find_time(visit->table, line, length) : NULL;
	const char ends[] = { visit->table->separator, '\r', '\n', '\0' };
	return time != NULL && time[0] >= '0' && time[0] <= '9' &&
	       2 * strcspn(time, ends) >= strcspn(visit->time, ends);
}

/* A stray quotation mark within a line is harmless. One that joins lines would hide rows, so the
 * rest of such a row must be strictly valid, and its last line must not look like another row. */
static int feed(struct visit *visit, struct csv_parser *parser, const char *line, size_t length,
                size_t number)
{
	(void)csv_set_opts(parser, visit->open ? CSV_STRICT : 0);
	if (!visit->open) {
		const size_t mark = strncmp(line, BYTE_ORDER_MARK, 3) == 0 ? 3 : 0;
		line += mark;
		length -= mark;
		if (is_blank(line, length))
			return 0;
		visit->open = true;
		visit->line = number;
		visit->commented = strncmp(line, "# ", 2) == 0;
	}
	if (csv_parse(parser, line, length, take_field, take_row, visit) != length)
		return csv_error(parser) == CSV_EPARSE ? EILSEQ : ENOMEM;
	if (visit->open && visit->line == number)
		visit->time = find_time(visit->table, line, length);
	if (!visit->open && visit->line < number && looks_like_row(visit, line, length))
		return trace_table_fail(
		    visit->table, visit->line,
		    "a quotation mark opens a field that would swallow the rows up to line %zu; "
		    "remove the mark, or export the file with quoted fields",
		    number);
	return visit->failure;
}

int trace_table_visit(const struct trace_table *table, trace_visitor *visitor, void *context)
{
	struct visit visit = { .table = table, .visitor = visitor, .context = context };
	const char *end = table->text.bytes + table->text.length;
	size_t number = table->header_line;
	struct csv_parser parser;
	int failure = 0;
	if (csv_init(&parser, 0) != 0)
		return ENOMEM;
	csv_set_delim(&parser, (unsigned char)table->separator);
	for (const char *line = table->body, *next; line < end && failure == 0; line = next) {
		next = next_line(table, line);
		failure = feed(&visit, &parser, line, (size_t)(next - line), ++number);
	}
	if (failure == 0 && visit.open) /* the last line may have no end */
		failure = feed(&visit, &parser, "\n", 1, number);
	csv_free(&parser);
	if (failure == EILSEQ || (failure == 0 && visit.open))
		return trace_table_fail(table, visit.line,
		                        "a quoted field is not closed properly; double each "
		                        "quotation mark inside it");
	return failure;
}
