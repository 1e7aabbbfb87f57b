/* trace_advice.c: suggests trace_time and trace_work settings, based on a typical row of a log. */
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "trace_cell.h"
#include "trace_table.h"

enum { COLUMNS_MAX = 200, LISTED_MAX = 50, TERM_BYTES = 3 * TRACE_CELL_BYTES };

struct sample {
	size_t count;
	struct field {
		char name[TRACE_CELL_BYTES], value[TRACE_CELL_BYTES];
		char term[TERM_BYTES];
		int as_time, as_work; /* suitability as trace_time, trace_work; 0: unusable */
	} fields[COLUMNS_MAX + 1];
	struct trace_table table;
};

/* NOLINTNEXTLINE(misc-no-recursion): trace_line_json() limits the depth. */
static void add_members(struct sample *sample, const cJSON *object, const char *prefix)
{
	char path[TRACE_CELL_BYTES];
	for (const cJSON *item = cJSON_IsObject(object) ? object->child : NULL; item != NULL;
	     item = item->next) {
		sentence(path, sizeof(path), "%s%s%s", prefix, *prefix ? "." : "", item->string);
		add_members(sample, item, path);
		size_t i = 0;
		while (i < sample->count && strcmp(sample->fields[i].name, path) != 0)
			i++;
		if (i < sample->count || i == COLUMNS_MAX || item->valuestring == NULL)
			continue;
		memcpy(sample->fields[sample->count++].name, path, sizeof(path));
		sentence(sample->fields[i].value, TRACE_CELL_BYTES, "%s", item->valuestring);
	}
}

static void take_sample(struct sample *sample)
{
	struct trace_table *table = &sample->table;
	const char *row = trace_table_guess(table), *text = table->request->text.bytes;
	for (size_t i = 0; table->layout.json && i < TRACE_TITLE_LINES_MAX; i++) {
		cJSON *object = trace_line_json(&table->line, text + strspn(text, "\r\n"), NULL, 0);
		add_members(sample, object, "");
		cJSON_Delete(object);
		text = table->line.end;
	}
	if (table->layout.json || *row == '\0' || csv_text_other_format(text) != NULL)
		return;
	trace_table_split(table, row);
	for (size_t i = 0; i < table->line.count && i < COLUMNS_MAX; sample->count = ++i) {
		trace_line_cell(&table->line, i, sample->fields[i].value);
		char *value = sample->fields[i].value, *equals = strchr(value, '=');
		if (table->layout.numbered && equals != NULL && strpbrk(value, " /") == NULL &&
		    trace_cell_kind(equals + 1) != TRACE_TEXT)
			memmove(value, equals + 1, strlen(equals));
		const bool last =
		    i > 1 && i + 1 == table->line.count && table->layout.separator == ' ';
		sentence(sample->fields[i].name, TRACE_CELL_BYTES, "column %d",
		         last ? -1 : (int)i + 1);
	}
	trace_table_split(table, table->layout.numbered ? "" : table->layout.header);
	for (size_t i = 0; i < sample->count && !table->layout.numbered; i++)
		trace_line_cell(&table->line, i, sample->fields[i].name);
}

static bool matches(const char *text, const char *pattern)
{
	regex_t compiled;
	if (regcomp(&compiled, pattern, REG_EXTENDED | REG_ICASE | REG_NOSUB) != 0)
		return false;
	const bool found = regexec(&compiled, text, 0, NULL, 0) == 0;
	regfree(&compiled);
	return found;
}

static void rate(struct field *field, bool after_date)
{
	static const char *const units[] = { "s", "ms", "us", "ns" };
	static const char *const suffixes[] = { "[^a-z]s\\W?$|sec", "ms\\W?$|milli|msec",
		                                "[^t]us\\W?$|micro|usec",
		                                "[^eo]ns\\W?$|nano|nsec" };
	const enum trace_kind kind = trace_cell_kind(field->value);
	const char *name = field->name, *quote = matches(name, " [-+] ") ? "\"" : "";
	const bool epoch = matches(field->value, "^[12]([0-9]{3}){3,6}([.,][0-9]*)?$");
	const bool fraction = strpbrk(field->value, ".,") != NULL;
	if (kind == TRACE_TEXT || after_date || field->value[0] == '-' ||
	    matches(name, "^$|(^| )[#;]|[$]") ||
	    (kind == TRACE_DATE && !matches(field[1].value, "^[0-9]+:")))
		return;
	size_t unit = fraction ? 0 : 1;
	for (size_t i = 0; i < 4; i++)
		unit =
		    (epoch ? strcspn(field->value, ".,") == 10 + 3 * i : matches(name, suffixes[i]))
		        ? i
		        : unit;
	sentence(field->term, TERM_BYTES, "%s%s%s%s%s", quote, name, quote,
	         kind == TRACE_NUMBER ? " * 1 "
	         : kind == TRACE_DATE ? " + "
	                              : "",
	         kind == TRACE_NUMBER ? units[unit]
	         : kind == TRACE_DATE ? field[1].name
	                              : "");
	if (kind != TRACE_DURATION)
		field->as_time = (kind != TRACE_NUMBER ? 11
		                  : epoch              ? 10
		                                       : 1) +
		                 matches(name, "^(t|ts|at|time)$|stamp") +
		                 2 * matches(name, "arriv|submit|creat|queued|receiv") +
		                 matches(name, "start|begin");
	if (field->as_time < 10 && !matches(name, "status|code|port|bytes|size|id$"))
		field->as_work = 1 + fraction * (1 + matches(field->value, "[1-9]")) +
		                 4 * (kind == TRACE_DURATION) +
		                 2 * matches(name, "time|sec|(^|[^a-z])[mun]?s\\W?$") +
		                 4 * matches(name, "dur|elapsed|latency|taken|took|work|run") +
		                 matches(name, "^(elapsed|duration)$");
}

static void suggest(const struct sample *sample, char *advice, size_t room)
{
	const struct field *const none = &sample->fields[sample->count];
	const struct field *time = none, *work = none, *start = none, *end = none;
	for (const struct field *field = sample->fields; field < none; field++) {
		time = field->as_time > time->as_time ? field : time;
		start = field->as_time >= 10 && matches(field->name, "start|begin") ? field : start;
		end = field->as_time >= 10 && matches(field->name, "end|finish|complet|stop|done")
		          ? field
		          : end;
	}
	for (const struct field *field = sample->fields; field < none; field++)
		work = field != time && field->as_work > 0 && field->as_work >= work->as_work
		           ? field
		           : work;
	if (time == none)
		return;
	sentence_append(advice, room,
	                "Try these lines. The columns and units are guesses, so check them:\n  "
	                "trace_time = %s\n",
	                time->term);
	if (end != none && end != time && work->as_work < 5)
		sentence_append(advice, room, "  trace_work = %s - %s\n", end->term,
		                (start != none ? start : time)->term);
	else if (work != none)
		sentence_append(
		    advice, room,
		    "  trace_work = %s\nThis guesses that the time is a request's arrival. Most "
		    "web servers log its completion; then write:\n  ; trace_time = %s - %s\n",
		    work->term, time->term, work->term);
	else
		sentence_append(advice, room,
		                "No column looks like a duration; set trace_work yourself, or set "
		                "trace_work = none and a consume_time.\n");
	sentence_append(
	    advice, room,
	    "docs/logs.md has the exact lines for Apache (in us), nginx, SWF and other formats.\n");
}

void trace_file_advise(const struct trace_request *request, char *advice, size_t room)
{
	struct sample *sample = calloc(1, sizeof(*sample));
	if (sample == NULL)
		return;
	sample->table.request = request;
	take_sample(sample);
	for (size_t i = 0; i < sample->count; i++) {
		struct field *field = &sample->fields[i];
		char line[100];
		trace_table_clean(field->name);
		trace_table_clean(field[1].name);
		rate(field, i > 0 && trace_cell_kind(field[-1].value) == TRACE_DATE &&
		                trace_cell_kind(field->value) == TRACE_DURATION);
		/* Do not suggest an access log's integer as the work time: it is usually the HTTP
		 * status or the response size. */
		if (field->as_work == 1 && sample->table.layout.numbered && sample->count > 5 &&
		    (i + 1 < sample->count ||
		     matches(field[-1].value, "^(20[0-6]|30[1-8]|40[0-4]|50[0-4])$")))
			field->as_work = 0;
		sentence(line, sizeof(line), "%-24s %s", field->name, field->value);
		trace_table_clean(line);
		if (i <= LISTED_MAX)
			sentence_append(advice, room, "%s  %s\n",
			                i == 0 ? "The log has these columns:\n" : "",
			                i < LISTED_MAX ? line : "...");
	}
	suggest(sample, advice, room);
	free(sample);
}
