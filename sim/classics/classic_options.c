/* classic_options.c: what a classic problem can be told on its command line. */
#include "classic_options.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "sim/distribution.h"

enum {
	HELP_COLUMN = 20,
	RUN_MAX = 64 /* bytes: names on the server have 128, and more stands in them than this */
};

/* Behind the numbers of the program's own options. */
enum common { PACE = CLASSIC_OPTIONS_MAX, SERVER, RUN, PART, HELP, VERSION };

static const struct option common_options[] = {
	{ .name = "pace", .has_arg = required_argument, .val = PACE },
	{ .name = "server", .has_arg = required_argument, .val = SERVER },
	{ .name = "run", .has_arg = required_argument, .val = RUN },
	{ .name = "part", .has_arg = required_argument, .val = PART },
	{ .name = "help", .has_arg = no_argument, .val = HELP },
	{ .name = "version", .has_arg = no_argument, .val = VERSION },
};

enum { COMMON = sizeof(common_options) / sizeof(common_options[0]) };

const char *classic_option_text(const struct classic_option *option, uint64_t value, char *room)
{
	for (uint64_t i = 0; option->words != NULL && option->words[i] != NULL; i++)
		if (i == value)
			return option->words[i];
	snprintf(room, CLASSIC_OPTION_ROOM, "%" PRIu64, value);
	return room;
}

void classic_options_help(const struct classic *classic, FILE *out)
{
	fprintf(out, "usage: %s [OPTION]...\n%s\nDefaults are in parentheses.\n\n", classic->name,
	        classic->purpose);
	for (const struct classic_option *own = classic->options; own->name != NULL; own++) {
		char name[64], value[CLASSIC_OPTION_ROOM];

		snprintf(name, sizeof(name), "--%s %s", own->name,
		         own->words == NULL ? "N" : "WORD");
		fprintf(out, "  %-*s  %s (%s)\n", HELP_COLUMN, name, own->meaning,
		        classic_option_text(own, *own->value, value));
	}
	fprintf(out,
	        "  %-*s  maximum duration of each step outside the monitor (1 ms)\n"
	        "  %-*s  use this running server (start a private server)\n"
	        "  %-*s  run only one participant, such as %s/1, or\n  %-*s  \"witness\", the "
	        "process that prints the final report\n"
	        "  %-*s  name of the run; give all its participants the same\n  %-*s  --run, "
	        "--server and problem parameters\n"
	        "  %-*s  print this help or the version, and exit\n\n"
	        "Exit status: 0 success, 1 invariant violated or run failed, 2 usage error,\n129, "
	        "130 or 143 interrupted by a signal, 141 broken pipe on stdout.\n",
	        HELP_COLUMN, "--pace TIME", HELP_COLUMN, "--server ENDPOINT", HELP_COLUMN,
	        "--part PARTICIPANT", classic->roles[0].name, HELP_COLUMN, "", HELP_COLUMN,
	        "--run NAME", HELP_COLUMN, "", HELP_COLUMN, "--help, --version");
}

static int read_word(const struct classic_option *own, const char *text, char *error,
                     size_t room_bytes)
{
	for (uint64_t i = 0; own->words[i] != NULL; i++)
		if (strcmp(own->words[i], text) == 0) {
			*own->value = i;
			return 0;
		}
	snprintf(error, room_bytes, "--%s: '%s' is not valid; expected %s or %s", own->name, text,
	         own->words[0], own->words[1]);
	return EINVAL;
}

static int read_own(const struct classic_option *own, const char *text, char *error,
                    size_t room_bytes)
{
	uint64_t value;
	char *end;

	if (own->words != NULL)
		return read_word(own, text, error, room_bytes);
	errno = 0;
	value = strtoull(text, &end, 10);
	if (text[0] < '0' || text[0] > '9' || *end != '\0')
		snprintf(error, room_bytes, "--%s: '%s' is not a whole number", own->name, text);
	else if (errno == ERANGE || value < own->lowest || value > own->highest)
		snprintf(error, room_bytes, "--%s: %s is outside the range %" PRIu64 " to %" PRIu64,
		         own->name, text, own->lowest, own->highest);
	else {
		*own->value = value;
		return 0;
	}
	return EINVAL;
}

/* It becomes part of names on the server, in which a / separates it from what follows. */
static int read_run(const char *text, const char **run, char *error, size_t room_bytes)
{
	const size_t spelt = strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	                                  "0123456789._:@-");

	if (spelt > 0 && spelt <= RUN_MAX && text[spelt] == '\0') {
		*run = text;
		return 0;
	}
	snprintf(error, room_bytes,
	         "--run: the name must be 1 to %d characters from A-Z a-z 0-9 . _ : @ -", RUN_MAX);
	return EINVAL;
}

static int read_common(enum common which, const char *text, struct classic_options *options,
                       char *error, size_t room_bytes)
{
	char why[128];

	switch (which) {
	case PACE:
		if (distribution_parse_duration(text, &options->pace_ns, why, sizeof(why)) == 0)
			return 0;
		snprintf(error, room_bytes, "--pace: %s", why);
		return EINVAL;
	case SERVER:
		options->server = text;
		return 0;
	case RUN:
		return read_run(text, &options->run, error, room_bytes);
	case PART:
		options->part = text;
		return 0;
	case HELP:
		options->help = true;
		return 0;
	case VERSION:
		options->version = true;
		return 0;
	}
	return EINVAL;
}

int classic_options_parse(const struct classic *classic, int argc, char *argv[],
                          struct classic_options *options, char *error, size_t room_bytes)
{
	struct option known[CLASSIC_OPTIONS_MAX + COMMON + 1] = { { .name = NULL } };
	size_t own = 0;
	int which;

	*options = (struct classic_options){ .pace_ns = DMONITOR_NS_PER_MS };
	for (; own < CLASSIC_OPTIONS_MAX && classic->options[own].name != NULL; own++)
		known[own] = (struct option){ .name = classic->options[own].name,
			                      .has_arg = required_argument,
			                      .val = (int)own };
	memcpy(known + own, common_options, sizeof(common_options));
	opterr = 0;
	while ((which = getopt_long(argc, argv, ":", known, NULL)) != -1) {
		int wrong = EINVAL;

		if (which == ':')
			snprintf(error, room_bytes, "%s: this option requires a value",
			         argv[optind - 1]);
		else if (which == '?')
			snprintf(error, room_bytes, "%s: unknown option", argv[optind - 1]);
		else if (which < CLASSIC_OPTIONS_MAX)
			wrong = read_own(&classic->options[which], optarg, error, room_bytes);
		else
			wrong = read_common((enum common)which, optarg, options, error, room_bytes);
		if (wrong != 0)
			return wrong;
	}
	if (optind < argc) {
		snprintf(error, room_bytes, "%s: unexpected argument; options begin with --",
		         argv[optind]);
		return EINVAL;
	}
	if (options->part != NULL && (options->server == NULL || options->run == NULL)) {
		snprintf(error, room_bytes, "--part requires --server and --run");
		return EINVAL;
	}
	return 0;
}
