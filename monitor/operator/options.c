/* options.c: see options.h. To add an option, add a member to struct command_line, a row to the
 * table, and a default unless that is zero. */
#include "options.h"

#include <getopt.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The member of a FLAG is a bool, of TEXT a string, of SECONDS a double, of STATUS an int, and of
 * COUNT a size_t. */
enum kind { FLAG, TEXT, SECONDS, STATUS, COUNT, HELP, VERSION };

#define MEMBER(name) offsetof(struct command_line, name), sizeof((struct command_line){ 0 }.name)

#define ALL_BUT "all but "

static const struct row {
	const char *name;
	const char *argument; /* NULL: it takes none */
	enum kind kind;
	size_t offset, size_bytes;
	const char *subcommands; /* those that obey it, as --help lists them; NULL: all */
	const char *help;
} rows[] = {
	{ "server", "ENDPOINT", TEXT, MEMBER(server), ALL_BUT "keygen",
	  "server address (default: $DMONITOR_SERVER if set, otherwise tcp://127.0.0.1:5555)" },
	{ "json", NULL, FLAG, MEMBER(json), "list, show, clients, deadlocks, ping, queues, take",
	  "print JSON" },
	{ "sort", "KEY", TEXT, MEMBER(sort), "list",
	  "sort by name, held (hold time), line (entry queue length) or waiting (number of "
	  "condition waiters)" },
	{ "held", NULL, FLAG, MEMBER(held), "list", "show only monitors that have an owner" },
	{ "try", NULL, FLAG, MEMBER(try_only), "run, get, set, unset, put, take, join",
	  "never wait for the monitor or queue" },
	{ "timeout", "SECONDS", SECONDS, MEMBER(timeout_s), ALL_BUT "top, keygen",
	  "maximum total time to wait for the server (which gets at least 1 s) and for the "
	  "monitor or queue; put and take apply it to each wait" },
	{ "busy-status", "N", STATUS, MEMBER(busy_status), "run, set, unset, put, take, join",
	  "exit status if --try or --timeout gives up on the monitor or queue (default 1)" },
	{ "lease", "SECONDS", SECONDS, MEMBER(lease_s), "run, take",
	  "how long the server keeps the monitor or item for an unreachable dmonitor (default "
	  "20)" },
	{ "kill-after", "SECONDS", SECONDS, MEMBER(kill_after_s), "run, take",
	  "time from SIGTERM to SIGKILL when COMMAND is terminated (default 5)" },
	{ "lines", NULL, FLAG, MEMBER(lines), "put, take",
	  "read one item per line, or print a newline after the item" },
	{ "count", "N", COUNT, MEMBER(items), "take",
	  "take N items; like --all and --follow, this implies --lines" },
	{ "all", NULL, FLAG, MEMBER(all), "take", "take items until none is ready" },
	{ "follow", NULL, FLAG, MEMBER(follow), "take", "keep waiting for items, as a worker" },
	{ "failed", NULL, FLAG, MEMBER(failed), "take", "take failed items instead of ready ones" },
	{ "peek", NULL, FLAG, MEMBER(peek), "take",
	  "with --failed, list the items and their IDs without removing them" },
	{ "capacity", "N", COUNT, MEMBER(capacity), "put, take",
	  "number of ready items at which puts wait (default: no limit)" },
	{ "item-max-bytes", "N", COUNT, MEMBER(item_max_bytes), "put, take",
	  "maximum item size (default and maximum 1048576)" },
	{ "max-deliveries", "N", COUNT, MEMBER(max_deliveries), "put, take",
	  "number of deliveries after which an item fails (default 5)" },
	{ "replace", NULL, FLAG, MEMBER(replace), "keygen",
	  "give client NAME a new key; it keeps its permissions unless PERMs are given" },
	{ "revoke", NULL, FLAG, MEMBER(revoke), "keygen",
	  "remove the clients whose names or public keys follow FILE" },
	{ "help", NULL, HELP, 0, 0, NULL, "print this help" },
	{ "version", NULL, VERSION, 0, 0, NULL, "print the version" },
};

enum { ROWS = sizeof(rows) / sizeof(*rows) };

_Static_assert(ROWS <= 32, "command_line.given has one bit for each row");

static struct command_line defaults(void)
{
	const char *server = getenv("DMONITOR_SERVER");

	return (struct command_line){
		.server = server != NULL && server[0] != '\0' ? server : "tcp://127.0.0.1:5555",
		.timeout_s = -1,
		.lease_s = 20,
		.kill_after_s = -1,
		.busy_status = EXIT_NO,
	};
}

/* ----- Parsing ----- */

enum { WORD = 1, FIRST_ROW = 256 }; /* results of getopt_long() */

static bool read_number(const char *text, double max, double *number)
{
	char *end;

	*number = strtod(text, &end);
	return end != text && *end == '\0' && *number >= 0 && *number <= max;
}

static enum options_result refuse(const struct row *row, const char *expected, const char *text)
{
	fprintf(stderr, "dmonitor: --%s must be %s, not %s\n", row->name, expected, text);
	return OPTIONS_INVALID;
}

static enum options_result read_option(const struct row *row, const char *text,
                                       struct command_line *line)
{
	void *member = (char *)line + row->offset;
	double number;

	line->given |= 1u << (row - rows);
	switch (row->kind) {
	case FLAG:
		*(bool *)member = true;
		break;
	case TEXT:
		*(const char **)member = text;
		break;
	case SECONDS:
		if (!read_number(text, 1e9, member))
			return refuse(row, "a number of seconds", text);
		break;
	case STATUS:
		if (!read_number(text, 255, &number) || number > (int)number)
			return refuse(row, "an integer from 0 to 255", text);
		*(int *)member = (int)number;
		break;
	case COUNT:
		if (!read_number(text, INT32_MAX, &number) || number < 1 || number > (int)number)
			return refuse(row, "an integer from 1 to 2147483647", text);
		*(size_t *)member = (size_t)number;
		break;
	case HELP:
		return OPTIONS_HELP;
	case VERSION:
		return OPTIONS_VERSION;
	}
	return OPTIONS_VALID;
}

/* getopt_long() has printed the error. There are no short options, so one such as -5 was probably
 * meant as an argument. */
static enum options_result refuse_unknown(void)
{
	if (optopt != 0 && optopt < FIRST_ROW)
		fputs("dmonitor: put \"--\" before an argument that starts with \"-\"\n", stderr);
	return OPTIONS_INVALID;
}

/* Whether the last word is the COMMAND of `run` or `take`, to which all later options belong. */
static bool is_at_command(const struct command_line *line)
{
	return line->count == 3 &&
	       (strcmp(line->words[0], "run") == 0 || strcmp(line->words[0], "take") == 0);
}

enum options_result options_read(int argc, char **argv, struct command_line *line)
{
	struct option options[ROWS + 1] = { { NULL, 0, NULL, 0 } };
	enum options_result result = OPTIONS_VALID;
	int value;

	for (int i = 0; i < ROWS; i++)
		options[i] =
		    (struct option){ rows[i].name,
			             rows[i].argument == NULL ? no_argument : required_argument,
			             NULL, FIRST_ROW + i };
	*line = defaults();
	if (argc <= 1)
		return OPTIONS_VALID;
	line->words = argv + 1;
	while (result == OPTIONS_VALID && !is_at_command(line) &&
	       (value = getopt_long(argc, argv, "-", options, NULL)) != -1)
		if (value == WORD)
			line->words[line->count++] = optarg;
		else if (value >= FIRST_ROW)
			result = read_option(&rows[value - FIRST_ROW], optarg, line);
		else
			result = refuse_unknown();
	line->ends_with_dashes = strcmp(argv[argc - 1], "--") == 0;
	while (optind < argc)
		line->words[line->count++] = argv[optind++];
	line->words[line->count] = NULL;
	if (line->count > 0) {
		line->subcommand = *line->words++;
		line->count--;
	}
	return result;
}

/* ----- Warnings ----- */

static bool lists_exceptions(const struct row *row)
{
	return row->subcommands == NULL || strncmp(row->subcommands, ALL_BUT, strlen(ALL_BUT)) == 0;
}

static bool applies(const struct row *row, const char *subcommand)
{
	const char *at = row->subcommands;
	const bool excludes = lists_exceptions(row);

	for (; at != NULL && *at != '\0'; at += strspn(at, ", ")) {
		const size_t length = strcspn(at, ", ");

		if (length == strlen(subcommand) && strncmp(at, subcommand, length) == 0)
			return !excludes;
		at += length;
	}
	return excludes;
}

static bool is_given(const struct command_line *line, const char *name)
{
	for (int i = 0; i < ROWS; i++)
		if (strcmp(rows[i].name, name) == 0)
			return (line->given & 1u << i) != 0;
	return false;
}

void options_drop_inapplicable(struct command_line *line)
{
	const struct command_line initial = defaults();

	for (const struct row *row = rows; row < rows + ROWS; row++) {
		if (!is_given(line, row->name) || applies(row, line->subcommand))
			continue;
		fprintf(stderr, "dmonitor: warning: '%s' ignores --%s", line->subcommand,
		        row->name);
		if (!lists_exceptions(row))
			fprintf(stderr, ", which applies to %s", row->subcommands);
		fputc('\n', stderr);
		memcpy((char *)line + row->offset, (const char *)&initial + row->offset,
		       row->size_bytes);
		line->given &= ~(1u << (row - rows));
	}
	if (is_given(line, "busy-status") && (line->all || line->follow || line->peek))
		fputs("dmonitor: warning: --busy-status has no effect with --all, --follow or "
		      "--peek\n",
		      stderr);
	else if (is_given(line, "busy-status") && !line->failed && !line->try_only &&
	         line->timeout_s < 0)
		fputs("dmonitor: warning: --busy-status has no effect without --try or --timeout\n",
		      stderr);
	if (line->try_only && line->timeout_s > 0)
		fputs("dmonitor: warning: with --try, --timeout limits only the wait for the "
		      "server\n",
		      stderr);
}

/* ----- Help ----- */

enum { HELP_COLUMN = 33, HELP_WIDTH = 80 };

/* Print the words of ${text} from ${column} on, wrapping lines; returns the new column. */
static int print_words(const char *text, int column)
{
	for (; *text != '\0'; text += strspn(text, " ")) {
		const int length = (int)strcspn(text, " ");

		if (column + 1 + length >= HELP_WIDTH)
			column = printf("\n%*s", HELP_COLUMN - 1, "") - 1;
		column += printf(" %.*s", length, text);
		text += length;
	}
	return column;
}

void options_print_help(void)
{
	for (const struct row *row = rows; row < rows + ROWS; row++) {
		char usage[64];
		int column;

		snprintf(usage, sizeof(usage), "  --%s %s", row->name,
		         row->argument == NULL ? "" : row->argument);
		column = printf("%-*s", HELP_COLUMN - 1, usage);
		if (row->subcommands != NULL) {
			column = print_words(row->subcommands, column);
			column += printf(":");
		}
		print_words(row->help, column);
		putchar('\n');
	}
}
