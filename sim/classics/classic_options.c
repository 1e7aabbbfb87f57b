/* classic_options.c: what a classic problem can be told on its command line. */
#include "classic_options.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/options.h"
#include "monitor/dmonitor.h"
#include "sim/distribution.h"

enum { RUN_MAX = 64 }; /* bytes: names on the server have 128, and more stands in them than this */

const char *classic_option_text(const struct classic_option *option, uint64_t value, char *room)
{
	for (uint64_t i = 0; option->words != NULL && option->words[i] != NULL; i++)
		if (i == value)
			return option->words[i];
	snprintf(room, CLASSIC_OPTION_ROOM, "%" PRIu64, value);
	return room;
}

static int read_pace(struct option_parser *parser)
{
	char why[128];

	if (distribution_parse_duration(parser->value, parser->member, why, sizeof(why)) != 0)
		return options_refuse(parser, "--pace: %s", why);
	return OPTIONS_CONTINUE;
}

/* It becomes part of names on the server, in which a / separates it from what follows. */
static int read_run(struct option_parser *parser)
{
	const size_t length = strspn(
	    parser->value, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:@-");

	if (length > 0 && length <= RUN_MAX && parser->value[length] == '\0')
		return option_text(parser);
	return options_refuse(
	    parser, "--run: the name must be 1 to %d characters from A-Z a-z 0-9 . _ : @ -",
	    RUN_MAX);
}

#define MEMBER(name) OPTION_MEMBER(struct classic_options, name)

static const struct option_row common_rows[] = {
	{ "--pace", "TIME", read_pace, MEMBER(pace_ns), .initial = "1 ms",
	  .help = "maximum duration of each step outside the monitor" },
	{ "--server", "ENDPOINT", option_text, MEMBER(server), .is_endpoint = true,
	  .help = "use this running server (default: start a private server)" },
	{ "--part", "PARTICIPANT", option_text, MEMBER(part),
	  .help = "run only this participant, or \"witness\", the process that prints the final "
	          "report" },
	{ "--run", "NAME", read_run, MEMBER(run),
	  .help = "name of the run; give all its participants the same --run, --server and problem "
	          "parameters" },
	{ "--help", NULL, option_on, MEMBER(help), .help = "print this help" },
	{ "--version", NULL, option_on, MEMBER(version), .help = "print the version" },
	{ .help = "\nExit status: 0 success, 1 invariant violated or run failed, 2 usage error,\n"
	          "129, 130 or 143 interrupted by a signal, 141 broken pipe on stdout.\n" },
	{ .help = NULL },
};

enum { COMMON_ROWS = sizeof(common_rows) / sizeof(common_rows[0]) };

int classic_options_parse(const struct classic *classic, int argc, char *argv[],
                          struct classic_options *options)
{
	struct option_row rows[CLASSIC_OPTIONS_MAX + COMMON_ROWS];
	struct option_parser parser = { classic->name, rows, .target = options };
	char names[CLASSIC_OPTIONS_MAX][CLASSIC_OPTION_ROOM];
	char defaults[CLASSIC_OPTIONS_MAX][CLASSIC_OPTION_ROOM];
	size_t count = 0;

	for (const struct classic_option *own = classic->options; own->name != NULL;
	     own++, count++) {
		snprintf(names[count], sizeof(names[count]), "--%s", own->name);
		rows[count] =
		    (struct option_row){ names[count],
			                 own->words != NULL ? "WORD" : "N",
			                 own->words != NULL ? option_word : option_integer,
			                 MEMBER(own[count]),
			                 own->lowest,
			                 own->highest,
			                 own->words,
			                 .initial =
			                     classic_option_text(own, *own->value, defaults[count]),
			                 .help = own->meaning };
	}
	memcpy(rows + count, common_rows, sizeof(common_rows));
	*options = (struct classic_options){ .server = NULL };
	const int status = options_read(&parser, argc, argv);
	if (status >= 0)
		return status;
	for (size_t i = 0; i < count; i++)
		*classic->options[i].value = options->own[i];
	if (options->part != NULL && (options->server == NULL || options->run == NULL))
		return options_refuse(&parser, "--part requires --server and --run");
	if (options->help) {
		printf("usage: %s [OPTION]...\n%s\nParticipants have names such as %s/1.\n\n",
		       classic->name, classic->purpose, classic->roles[0].name);
		return option_help(&parser);
	}
	if (options->version)
		printf("%s " DMONITOR_VERSION "\n", classic->name);
	return options->version ? 0 : OPTIONS_CONTINUE;
}
