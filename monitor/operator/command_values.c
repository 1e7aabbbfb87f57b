/* command_values.c: a monitor's variables, read and written. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../dmonitor.h"
#include "commands.h"

/* What is done while the monitor ${monitor} is held. */
typedef int act_function(dmonitor *monitor, const struct command_line *line);

static int inside(const struct command_line *line, act_function *act)
{
	dmonitor_session *session = NULL;
	dmonitor *monitor = NULL;
	int error = dmonitor_connect(line->server, NULL, &session);

	if (error == 0)
		error = dmonitor_open(session, line->words[0], 0, &monitor);
	if (error == 0)
		error = dmonitor_enter(monitor);
	if (error == 0)
		error = act(monitor, line);
	if (error == 0)
		error = dmonitor_exit(monitor);
	if (error != 0)
		fprintf(stderr, "dmonitor: %s\n", dmonitor_error(session));
	dmonitor_disconnect(&session);
	return error == 0 ? 0 : exit_status_of(error);
}

static int print_names(dmonitor *monitor)
{
	const char *name = NULL;
	int error;

	while ((error = dmonitor_next(monitor, name, &name)) == 0)
		puts(name);
	return error == ENOENT ? 0 : error;
}

static int get(dmonitor *monitor, const struct command_line *line)
{
	const void *value;
	size_t size;
	int error;

	if (line->count == 1)
		return print_names(monitor);
	error = dmonitor_get(monitor, line->words[1], &value, &size);
	if (error == 0)
		fwrite(value, 1, size, stdout);
	return error;
}

int command_get(const struct command_line *line)
{
	return inside(line, get);
}

/* All of stdin; NULL: it cannot be read, or not be kept. */
static char *read_input(size_t *size)
{
	char *bytes = NULL, part[4096];
	FILE *kept = open_memstream(&bytes, size);
	size_t length;

	if (kept == NULL)
		return NULL;
	while ((length = fread(part, 1, sizeof(part), stdin)) > 0)
		fwrite(part, 1, length, kept);
	if (fclose(kept) != 0 || ferror(stdin)) {
		free(bytes);
		return NULL;
	}
	return bytes;
}

/* The value is read before the monitor is entered: others are not to wait for who types it. */
static struct {
	const char *bytes;
	size_t size;
} value;

static int set(dmonitor *monitor, const struct command_line *line)
{
	return dmonitor_set(monitor, line->words[1], value.bytes, value.size);
}

int command_set(const struct command_line *line)
{
	char *input = NULL;
	int status;

	if (line->count == 3) {
		value.bytes = line->words[2];
		value.size = strlen(value.bytes);
	} else {
		value.bytes = input = read_input(&value.size);
		if (input == NULL) {
			fprintf(stderr, "dmonitor: cannot read stdin: %s\n", strerror(errno));
			return EXIT_NO;
		}
	}
	status = inside(line, set);
	free(input);
	return status;
}

static int unset(dmonitor *monitor, const struct command_line *line)
{
	int error = 0;

	for (int i = 1; i < line->count && error == 0; i++)
		error = dmonitor_unset(monitor, line->words[i]);
	return error;
}

int command_unset(const struct command_line *line)
{
	return inside(line, unset);
}
