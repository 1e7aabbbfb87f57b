/* command_values.c: the subcommands get, set and unset, which access a monitor's variables. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/wire/wire_text.h"
#include "show_text.h"
#include "variables.h"

static int print(const struct variables *variables, const struct command_line *line)
{
	const struct dmonitor_variable *variable;

	if (line->count == 1) {
		for (variable = variables->first; variable != NULL; variable = variable->next)
			puts(variable->name);
		return 0;
	}
	variable = variables_find(variables, line->words[1]);
	if (variable == NULL)
		return report(EXIT_NO, "%s has no variable %s", line->words[0], line->words[1]);
	fwrite(variable->bytes, 1, variable->size_bytes, stdout);
	return 0;
}

/* Validate the variable names among the first ${count} operands, before any wait for the monitor.
 * Returns false after printing an error. */
static bool has_valid_names(const struct command_line *line, int count)
{
	char shown[DMONITOR_NAME_BYTES + 8];

	for (int i = 1; i < count; i++)
		if (!dmonitor_name_valid(line->words[i])) {
			report(0,
			       "invalid variable name \"%s\": expected 1 to %d characters from A-Z "
			       "a-z 0-9 . _ : / @ -",
			       show_text(line->words[i], shown, sizeof(shown)),
			       DMONITOR_NAME_BYTES);
			return false;
		}
	return true;
}

int command_get(const struct command_line *line)
{
	struct query query = query_open(line);
	struct variables variables;
	int status;

	if (!has_valid_names(line, line->count))
		return EXIT_BAD_USAGE;
	status = variables_read(line, &query, &variables);
	query_close(&query);
	if (status != 0)
		return status;
	status = print(&variables, line);
	variables_fini(&variables);
	return status;
}

/* More than any value can have, so that the error for a slightly larger one can give its size. */
enum { MAX_INPUT_BYTES = 2 * DMONITOR_VARIABLE_BYTES };

/* Read stdin before entering the monitor, so that slow input does not block other clients. */
int command_set(const struct command_line *line)
{
	struct dmonitor_variable change = { .name = line->words[1] };
	struct dmonitor_text input = { 0 };
	char part[4096];
	int status;

	if (!has_valid_names(line, 2))
		return EXIT_BAD_USAGE;
	if (line->count == 3) {
		change.bytes = line->words[2];
		change.size_bytes = strlen(line->words[2]);
	} else {
		while (!feof(stdin) && !ferror(stdin) && !input.failed &&
		       input.length <= MAX_INPUT_BYTES)
			dmonitor_text_add(&input, part, fread(part, 1, sizeof(part), stdin));
		change.bytes = input.length > 0 ? input.bytes : "";
		change.size_bytes = input.length;
	}
	if (input.failed || ferror(stdin))
		status = report(EXIT_NO, "cannot read stdin: %s", strerror(errno));
	else if (input.length > MAX_INPUT_BYTES)
		status = report(exit_status_of(EMSGSIZE),
		                "cannot set variable %s of %s: stdin exceeds 1 MiB, the highest "
		                "--max-variable-bytes; store the data elsewhere and set its name",
		                change.name, line->words[0]);
	else
		status = variables_write(line, &change, 1);
	dmonitor_text_fini(&input);
	return status;
}

int command_unset(const struct command_line *line)
{
	const size_t count = (size_t)line->count - 1;
	struct dmonitor_variable *changes;
	int status;

	if (!has_valid_names(line, line->count))
		return EXIT_BAD_USAGE;
	changes = calloc(count, sizeof(*changes));
	if (changes == NULL)
		return report(EXIT_NO, "%s", strerror(ENOMEM));
	for (size_t i = 0; i < count; i++)
		changes[i] =
		    (struct dmonitor_variable){ .name = line->words[i + 1], .unset = true };
	status = variables_write(line, changes, count);
	free(changes);
	return status;
}
