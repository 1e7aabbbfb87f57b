/* options.c: parses dmonitor's options. To add one, add a member to struct command_line and a row
 * to the table below. A row's `scope` lists the subcommands that use it (default: all). */
#include "options.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/dmonitor.h"
#include "monitor/base/secret.h"

static bool read_number(const char *text, double max, double *number)
{
	char *end;

	*number = strtod(text, &end);
	return end != text && *end == '\0' && *number >= 0 && *number <= max;
}

static int read_seconds(struct option_parser *parser)
{
	return read_number(parser->value, 1e9, parser->member)
	           ? OPTIONS_CONTINUE
	           : options_expect(parser, "a number of seconds");
}

/* Like option_integer, but also accepts forms such as 1e3. */
static int read_integer(struct option_parser *parser)
{
	double number;

	if (read_number(parser->value, (double)parser->row->max, &number) &&
	    number >= (double)parser->row->min && number <= (double)(int64_t)number)
		return options_store(parser, (uint64_t)number);
	return option_integer(parser);
}

/* Parse a queue limit. The user's 0 means unlimited, but a stored 0 means "not given". So store
 * BOUNDED_BUFFER_NONE instead, or INT32_MAX for a capacity. */
static int read_limit(struct option_parser *parser)
{
	const int status = read_integer(parser);
	int64_t *limit = parser->member;

	if (*limit == 0)
		*limit = parser->row->max == INT32_MAX ? INT32_MAX : BOUNDED_BUFFER_NONE;
	return status;
}

/* Parse a delay in seconds. Round it up to milliseconds, so that no item is delivered early. */
static int read_delay(struct option_parser *parser)
{
	double seconds;

	if (!read_number(parser->value, 1e9, &seconds))
		return options_expect(parser, "a number of seconds from 0 to 1000000000");
	int64_t ms = (int64_t)(seconds * 1000);
	ms += (double)ms / 1000 < seconds;
	return options_store(parser, (uint64_t)(ms > 0 ? ms : BOUNDED_BUFFER_NONE));
}

static int print_version(struct option_parser *parser)
{
	printf("%s %s\n", parser->program, DMONITOR_VERSION);
	return 0;
}

#define MEMBER(name)  OPTION_MEMBER(struct command_line, name)
#define FLAG(name)    NULL, option_on, MEMBER(name)
#define SECONDS(name) "SECONDS", read_seconds, MEMBER(name)
#define COUNT(name)   "N", read_integer, MEMBER(name), 1, INT32_MAX
#define SETTING       .scope = "put, take, configure"
#define ALL_BUT       "all but "

static const struct option_row rows[] = {
	{ "--server", "ENDPOINT", option_text, MEMBER(server), .scope = ALL_BUT "keygen",
	  .is_endpoint = true,
	  .help =
	      "server address (default: $DMONITOR_SERVER if set, otherwise tcp://127.0.0.1:5555)" },
	{ "--json", FLAG(json),
	  .scope = "list, show, clients, deadlocks, ping, queues, take, configure",
	  .help = "print JSON" },
	{ "--sort", "KEY", option_text, MEMBER(sort), .scope = "list",
	  .help = "sort by name, held (hold time), line (entry queue length) or waiting (number of "
	          "condition waiters)" },
	{ "--held", FLAG(held), .scope = "list", .help = "show only monitors that have an owner" },
	{ "--try", FLAG(try_only), .scope = "run, get, set, unset, put, take, join",
	  .help = "never wait for the monitor or queue" },
	{ "--timeout", SECONDS(timeout_s), .scope = ALL_BUT "top, keygen",
	  .help = "maximum total time to wait for the server (which gets at least 1 s) and for the "
	          "monitor or queue; put and take apply it to each wait" },
	{ "--busy-status", "N", read_integer, MEMBER(busy_status), 0, 255, .initial = "1",
	  .scope = "run, set, unset, put, take, join",
	  .help = "exit status if --try or --timeout gives up on the monitor or queue" },
	{ "--lease", SECONDS(lease_s), .initial = "20", .scope = "run, take",
	  .help = "how long the server keeps the monitor or item for an unreachable dmonitor" },
	{ "--kill-after", SECONDS(kill_after_s), .scope = "run, take",
	  .help = "time from SIGTERM to SIGKILL when COMMAND is terminated (default: 5)" },
	{ "--lines", FLAG(lines), .scope = "put, take",
	  .help = "read one item per line, or print a newline after the item" },
	{ "--count", COUNT(items), .scope = "take",
	  .help = "take N items; like --all and --follow, this implies --lines" },
	{ "--all", FLAG(all), .scope = "take", .help = "take items until none is ready" },
	{ "--follow", FLAG(follow), .scope = "take",
	  .help = "keep waiting for items, as a worker" },
	{ "--failed", FLAG(failed), .scope = "take",
	  .help = "take failed items instead of ready ones" },
	{ "--delayed", FLAG(delayed), .scope = "take, retry",
	  .help =
	      "select delayed items, including those that await a retry, in order of due time" },
	{ "--id", "ID", option_text, MEMBER(id), .scope = "take",
	  .help = "with --delayed, take only this item" },
	{ "--peek", FLAG(peek), .scope = "take",
	  .help =
	      "with --failed or --delayed, list the items and their IDs without removing them" },
	{ "--delay", "SECONDS", read_delay, MEMBER(delay_ms), .scope = "put, take",
	  .help = "time until the items are ready; for take, after COMMAND fails" },
	{ "--capacity", "N", read_limit, MEMBER(settings.capacity), 0, INT32_MAX, SETTING,
	  .help = "number of ready items at which puts wait (default: 0, no limit)" },
	{ "--item-max-bytes", "N", read_integer, MEMBER(settings.item_max_bytes), 1,
	  BOUNDED_BUFFER_ITEM_BYTES_MAX, SETTING, .default_help = "the maximum",
	  .help = "maximum item size in bytes" },
	{ "--max-deliveries", COUNT(settings.max_deliveries), SETTING,
	  .help = "number of deliveries after which an item fails (default: 5)" },
	{ "--max-bytes", "N", read_limit, MEMBER(settings.max_bytes), 0, (uint64_t)1e15, SETTING,
	  .help = "total size of the items beyond which puts fail (default: 0, no limit)" },
	{ "--retry-delay", "SECONDS", read_delay, MEMBER(settings.retry_delay_ms), SETTING,
	  .help = "time until the first redelivery; doubles with each further one (default: 1, but "
	          "0 after a first crash)" },
	{ "--max-retry-delay", "SECONDS", read_delay, MEMBER(settings.max_retry_delay_ms), SETTING,
	  .help = "upper limit of the doubled retry delay (default: 3600)" },
	{ "--replace", FLAG(replace), .scope = "keygen",
	  .help = "give client NAME a new key; it keeps its permissions unless PERMs are given" },
	{ "--revoke", FLAG(revoke), .scope = "keygen",
	  .help = "remove the clients whose names or public keys follow FILE" },
	{ "--help", NULL, print_help, .help = "print this help" },
	{ "--version", NULL, print_version, .help = "print the version" },
	{ .help = NULL },
};

/* Store an operand. Return false at the COMMAND of `run` or `take`, to stop parsing options. */
static bool take_word(void *target, char *word)
{
	struct command_line *line = target;

	line->words[line->count++] = word;
	return line->count != 3 ||
	       (strcmp(line->words[0], "run") != 0 && strcmp(line->words[0], "take") != 0);
}

static void set_defaults(struct command_line *line)
{
	const char *server = getenv("DMONITOR_SERVER");

	*line = (struct command_line){
		.parser = { "dmonitor", rows, line, .has_operands = true,
		            .take_operand = take_word },
		.server = server != NULL && server[0] != '\0' ? server : "tcp://127.0.0.1:5555",
		.timeout_s = -1,
		.kill_after_s = -1,
	};
	options_set_defaults(&line->parser);
}

int options_read_line(int argc, char **argv, struct command_line *line)
{
	set_defaults(line);
	if (argc <= 1)
		return OPTIONS_CONTINUE;
	line->words = argv + 1;
	const int status = options_read(&line->parser, argc, argv);
	line->ends_with_dashes = strcmp(argv[argc - 1], "--") == 0;
	for (int i = 0; i < line->parser.operand_count; i++)
		line->words[line->count++] = line->parser.operands[i];
	line->words[line->count] = NULL;
	if (status == OPTIONS_CONTINUE && dmonitor_secret_in_endpoint(line->server))
		return options_refuse(&line->parser, "DMONITOR_SERVER " SECRET_REFUSAL);
	if (line->count > 0) {
		line->subcommand = *line->words++;
		line->count--;
	}
	return status;
}

/* ----- Warnings ----- */

static bool lists_exceptions(const struct option_row *row)
{
	return row->scope == NULL || strncmp(row->scope, ALL_BUT, strlen(ALL_BUT)) == 0;
}

static bool applies(const struct option_row *row, const char *subcommand)
{
	const char *at = row->scope;
	const bool excludes = lists_exceptions(row);

	for (; at != NULL && *at != '\0'; at += strspn(at, ", ")) {
		const size_t length = strcspn(at, ", ");

		if (length == strlen(subcommand) && strncmp(at, subcommand, length) == 0)
			return !excludes;
		at += length;
	}
	return excludes;
}

void options_drop_inapplicable(struct command_line *line)
{
	struct command_line initial;

	set_defaults(&initial);
	for (const struct option_row *row = rows; row->help != NULL; row++) {
		if (!line->parser.given[row - rows] || applies(row, line->subcommand))
			continue;
		fprintf(stderr, "dmonitor: warning: '%s' ignores %s", line->subcommand, row->name);
		if (!lists_exceptions(row))
			fprintf(stderr, ", which applies to %s", row->scope);
		fputc('\n', stderr);
		memcpy((char *)line + row->offset, (const char *)&initial + row->offset,
		       row->size_bytes);
		line->parser.given[row - rows] = false;
	}
	if (options_given(&line->parser, "--busy-status") &&
	    (line->all || line->follow || line->peek))
		report(0, "warning: --busy-status has no effect with --all, --follow or --peek");
	else if (options_given(&line->parser, "--busy-status") && !line->failed && !line->delayed &&
	         !line->try_only && line->timeout_s < 0)
		report(0, "warning: --busy-status has no effect without --try or --timeout");
	if (line->try_only && line->timeout_s > 0)
		report(0, "warning: with --try, --timeout limits only the wait for the server");
}
