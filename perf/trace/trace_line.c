/* trace_line.c: splits one row of a log, delimited text or JSON, into fields. */
#include "trace_line.h"

#include <ctype.h>
#include <string.h>

enum { JSON_DEPTH_MAX = 100 };

static struct trace_field fields[TRACE_FIELDS_MAX];
static char json[3 * TRACE_JSON_BYTES_MAX + 1];

/* Find the quote or bracket that closes the field at ${at}, or return NULL. A quote in mid-field
 * normally counts as text. Once the row has crossed a line end (${line}->joined), such a quote
 * makes the search fail, because an unclosed field may be swallowing the following rows. */
static const char *find_close(struct trace_line *line, const char *at, const char *ends,
                              const char *blanks, enum trace_quoting quoting)
{
	const char *stops = *at == '[' ? "]\r\n" : quoting == TRACE_LOG ? "\"\\\r\n" : "\"\r\n";
	for (at++; *(at += strcspn(at, stops)) != '\0'; at++) {
		if (*at == '\r' || *at == '\n')
			line->joined = true;
		else if (*at == '\\' || (*at == '"' && at[1] == '"'))
			at += at[1] == '"' || at[1] == '\\';
		else if (*at == ']' || strchr(ends, at[1 + strspn(at + 1, blanks)]) != NULL)
			return at;
		else if (line->joined)
			break;
		else
			line->stray_quote = true;
		if (line->joined && quoting != TRACE_MANY_LINES)
			break;
	}
	return NULL;
}

/* Whether a quote at the start of the field at ${at} encloses the field. */
static bool is_quoted(const char *at, const char *ends, enum trace_quoting quoting)
{
	if (*at != '"' || quoting != TRACE_LITERAL)
		return *at == '"';
	const size_t length = strcspn(at, ends);
	return length > 1 && memchr(at + 1, '"', length - 1) == at + length - 1;
}

void trace_line_split(struct trace_line *line, const char *text, char separator,
                      enum trace_quoting quoting)
{
	const char ends[] = { separator, '\r', '\n', quoting == TRACE_LOG ? '\t' : '\0', '\0' };
	const char *blanks = quoting == TRACE_LOG ? ""
	                     : separator == ' '   ? "\t"
	                     : separator == '\t'  ? " "
	                                          : " \t";
	*line = (struct trace_line){ .fields = fields };
	do {
		text += *text <= ' ' ? strspn(text, blanks) : 0;
		const bool opens =
		    is_quoted(text, ends, quoting) || (*text == '[' && quoting == TRACE_LOG);
		const char *close = opens ? find_close(line, text, ends, blanks, quoting) : NULL;
		if (opens && close == NULL)
			line->defect = "a quoted field is not closed properly; double each "
			               "quotation mark inside it";
		else if (line->count == TRACE_FIELDS_MAX - 1)
			line->defect = "the line has too many fields";
		line->end = close != NULL ? close : text;
		line->end += strcspn(line->end, line->defect != NULL ? "\r\n" : ends);
		const size_t length = (size_t)((close != NULL ? close : line->end) - text) - opens;
		if (length > 0 || opens || separator != ' ')
			line->fields[line->count++] = (struct trace_field){ text + opens, length };
		line->filled = length > 0 ? line->count : line->filled;
		text = line->end + 1;
	} while (*line->end == separator || *line->end == '\t');
}

size_t trace_line_cell(const struct trace_line *line, size_t index, char cell[TRACE_CELL_BYTES])
{
	const char *field = index < line->count ? line->fields[index].text : "";
	size_t length = index < line->count ? line->fields[index].length : 0;
	while (length > 0 && (field[length - 1] == ' ' || field[length - 1] == '\t'))
		length--;
	for (; length > 0 && (*field == ' ' || *field == '\t'); length--)
		field++;
	size_t used = 0;
	size_t decimals = 0; /* 1 at a decimal separator, +1 per digit after it; otherwise 0 */
	for (size_t i = 0; i < length && used < TRACE_CELL_BYTES - 1; i++) {
		const bool digit = field[i] >= '0' && field[i] <= '9';
		decimals = field[i] == '.' || field[i] == ',' ? 1
		           : digit && decimals > 0            ? decimals + 1
		                                              : 0;
		if (decimals <= 30)
			cell[used++] = field[i];
		i += field[i] == '"' && field[i + 1] == '"';
	}
	cell[used] = '\0';
	if (used == TRACE_CELL_BYTES - 1)
		memcpy(cell + used - 3, "...", 3);
	return used;
}

/* Whether the field consists of ${characters}, and is not quoted. */
static bool consists_of(const struct trace_field *field, const char *characters)
{
	return field->length > 0 && strspn(field->text, characters) >= field->length &&
	       field->text[field->length] != '"';
}

/* Whether the field ends in "-" or in three decimals, apart from a comma. */
static bool is_entry(const struct trace_field *field)
{
	const size_t length =
	    field->length - (field->length > 0 && field->text[field->length - 1] == ',');
	const char *end = field->text + length;
	return (length > 0 && end[-1] == '-') ||
	       (length > 4 && end[-4] == '.' && strspn(end - 3, "0123456789") == 3 &&
	        memchr(field->text, ':', length) == NULL);
}

/* Whether field ${index} is an entry that follows another one after ", " or " : ". */
static bool continues_list(const struct trace_line *line, size_t index)
{
	if (index == 0 || index >= line->count)
		return false;
	const struct trace_field *field = &line->fields[index];
	if (!is_entry(field) || !consists_of(field, "0123456789.,-"))
		return false;
	if (index > 1 && consists_of(field - 1, ":"))
		return is_entry(field - 2);
	return is_entry(field - 1) && strncmp(field->text - 2, ", ", 2) == 0;
}

bool trace_line_in_list(const struct trace_line *line, size_t index)
{
	if (index >= line->count)
		return false;
	/* A line with a list of times has other lists too, such as sizes, which shift the columns.
	 */
	const struct trace_field *field = &line->fields[index];
	const bool has_comma = field->length > 0 && field->text[field->length - 1] == ',';
	for (size_t i = 0; has_comma && i < line->count; i++) {
		if (continues_list(line, i))
			return true;
	}
	const bool colon = index + 1 < line->count && consists_of(&line->fields[index + 1], ":");
	return continues_list(line, index) || continues_list(line, index + 1 + colon);
}

struct trace_neighbours trace_line_neighbours(const struct trace_line *line, size_t index)
{
	static const char value[] = "0123456789.,:-";
	struct trace_neighbours found = { 0, 0 };
	if (index >= line->count)
		return found;
	for (size_t i = index; i > 0 && consists_of(&line->fields[i - 1], value); i--)
		found.before++;
	for (size_t i = index + 1; i < line->count && consists_of(&line->fields[i], value); i++)
		found.after += !continues_list(line, i) && !consists_of(&line->fields[i], ":");
	return found;
}

/* The length of the string, number or other character at ${text}. */
static size_t token_bytes(const char *text)
{
	const char *at = text + 1;
	if (*text != '"')
		return isdigit((unsigned char)*text) || *text == '-'
		           ? strspn(text, "0123456789-+.eE")
		           : 1;
	while (*(at += strcspn(at, "\"\\\r\n")) == '\\')
		at += at[1] == '"' || at[1] == '\\' ? 2 : 1;
	return (size_t)(at - text) + (*at == '"');
}

static bool is_unused(const char *key, size_t length, const char *const *paths, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (length == 0 || (strchr(paths[i], *key) != NULL &&
		                    memmem(paths[i], strlen(paths[i]), key, length) != NULL))
			return false;
	}
	return count > 0 && memchr(key, '\\', length) == NULL;
}

/* Copy the JSON object at ${text} to json[] for cJSON to parse. Put numbers in quotes, because
 * cJSON's doubles would round nanosecond timestamps. For speed, drop members that ${paths} does not
 * need. Stop at the closing brace, as another object may follow on the same line. */
static const char *prepare(struct trace_line *line, const char *text, const char *const *paths,
                           size_t count)
{
	char *to = json;
	int depth = 0, unused_depth = 0;
	for (const char *at = text;
	     *at != '\0' && *at != '\n' && *at != '\r' && (at == text || depth > 0);
	     at = line->end) {
		const size_t length = token_bytes(at);
		const size_t number = isdigit((unsigned char)*at) || *at == '-';
		if ((line->end = at + length) - text > TRACE_JSON_BYTES_MAX)
			return "the JSON line is longer than 1 MiB; select its fields with jq -c";
		if ((depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']')) >
		    JSON_DEPTH_MAX)
			return "the JSON is nested more than 100 levels deep";
		if (unused_depth == 0 && *at == '"' && *line->end == ':' &&
		    is_unused(at + 1, length - 2, paths, count))
			unused_depth = depth;
		if (unused_depth > 0 && depth < unused_depth) {
			to -= to[-1] == ',';
			unused_depth = 0;
		}
		if (unused_depth == 0 && *at != ' ' && *at != '\t')
			to = mempcpy(mempcpy(mempcpy(to, "\"", number), at, length), "\"", number);
		else if (*at == ',' && depth == unused_depth)
			unused_depth = 0;
	}
	*to = '\0';
	return NULL;
}

cJSON *trace_line_json(struct trace_line *line, const char *text, const char *const *paths,
                       size_t count)
{
	text += strspn(text, " \t");
	line->fields = fields;
	line->defect = prepare(line, text, paths, count);
	cJSON *object = line->defect == NULL && *text == '{' ? cJSON_Parse(json) : NULL;
	if (object == NULL)
		line->end = text + strcspn(text, "\r\n");
	if (object == NULL && line->defect == NULL)
		line->defect = "the line is not a JSON object; write one object per line, as jq -c "
		               ". does, or jq -c '.[]' for an array";
	return object;
}

static const char *text_of(const cJSON *item)
{
	if (cJSON_IsString(item))
		return item->valuestring;
	if (cJSON_IsBool(item))
		return cJSON_IsTrue(item) ? "true" : "false";
	if (cJSON_IsNull(item))
		return "null";
	return cJSON_IsArray(item) ? "[...]" : "{...}";
}

/* NOLINTNEXTLINE(misc-no-recursion): JSON_DEPTH_MAX is the limit. */
const char *trace_line_member(const cJSON *object, const char *path)
{
	const char *found = NULL;
	for (const cJSON *item = object->child; item != NULL && item->string != NULL;
	     item = item->next) {
		const size_t length = strlen(item->string);
		if (strncmp(path, item->string, length) != 0)
			continue;
		if (path[length] == '\0')
			return text_of(item);
		if (path[length] == '.' && found == NULL)
			found = trace_line_member(item, path + length + 1);
	}
	return found;
}
