/* dmonitor.c: the program for operators and scripts: who holds what, who waits, and a lock for
 * shell scripts. */
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../descriptors.h"
#include "../dmonitor.h"
#include "../standard_output.h"
#include "commands.h"

static const struct command {
	const char *name;
	command_function *does;
	int least, most; /* words behind it; -1: any number */
	const char *words, *help;
} commands[] = {
	{ "ping", command_ping, 0, 0, "", "check that the server responds, and how fast" },
	{ "list", command_list, 0, -1, "[PATTERN...]", "list monitors and their owners" },
	{ "show", command_show, 1, 1, "MONITOR",
	  "show the owner, waiters and variables;\nexit status 1 if the monitor is not in use" },
	{ "top", command_top, 0, 0, "", "show the longest holds and waits, every second" },
	{ "deadlocks", command_deadlocks, 0, 0, "",
	  "list deadlocked clients;\nexit status 1 if there are any" },
	{ "evict", command_evict, 1, -1, "ID...",
	  "terminate client sessions and release their\nmonitors, as after a client crash" },
	{ "run", command_run, 2, -1, "MONITOR -- COMMAND...",
	  "run COMMAND while holding the monitor" },
	{ "get", command_get, 1, 2, "MONITOR [VARIABLE]",
	  "print a variable's value, or list all names" },
	{ "set", command_set, 2, 3, "MONITOR VARIABLE [VALUE]",
	  "set a variable to VALUE (default: read stdin)" },
	{ "unset", command_unset, 2, -1, "MONITOR VARIABLE...", "delete variables" },
	{ "metrics", command_metrics, 0, 0, "", "print the server's counters for Prometheus" },
	{ "keygen", command_keygen, 1, -1, "FILE [NAME [PERM...]]",
	  "create the server's key file; with NAME, create\nand authorise a client key, saved in "
	  "NAME.keys" },
};

enum { COMMANDS = sizeof(commands) / sizeof(*commands) };

static const char purpose_text[] =
    "usage: dmonitor SUBCOMMAND [ARGUMENT]...\n"
    "\n"
    "Inspects a running monitor_server, evicts clients that hold a monitor for too\n"
    "long, and provides a distributed lock for shell scripts. Options may appear\n"
    "anywhere before \"--\" or the COMMAND of 'run'.\n"
    "\n";

static const char options_text[] =
    "\n"
    "  --server ENDPOINT              server address (default: $DMONITOR_SERVER if\n"
    "                                 set, otherwise tcp://127.0.0.1:5555)\n"
    "  --json                         list, show, deadlocks, ping: print JSON\n"
    "  --sort KEY                     list: sort by name, held (hold time), line\n"
    "                                 (entry queue length) or waiting (number of\n"
    "                                 condition waiters)\n"
    "  --held                         list: show only monitors that have an owner\n"
    "  --try                          run: fail immediately if the monitor is held\n"
    "  --timeout SECONDS              run: maximum time to wait for the monitor\n"
    "  --busy-status N                run: exit status if --try or --timeout fails\n"
    "                                 to acquire the monitor (default 1)\n"
    "  --help                         print this help\n"
    "  --version                      print the version\n"
    "\n"
    "'run' passes the fencing token to COMMAND in the environment variable\n"
    "DMONITOR_TOKEN, and exits with the status of COMMAND. If the monitor is lost or\n"
    "dmonitor is killed, COMMAND and all its descendants are terminated.\n"
    "\n"
    "Each PERM of 'keygen' is a permission: use=PATTERN (enter matching monitors),\n"
    "see=PATTERN (inspect them), evict=PATTERN (evict clients that hold only\n"
    "matching monitors) or stop (stop the server). PATTERN is a comma-separated list\n"
    "of shell wildcard patterns, as in use=stock/*,door. A client without any PERM\n"
    "gets use=* and see=*.\n"
    "\n"
    "Exit status: 0 success, 1 request refused or negative result, 2 usage error, 3\n"
    "server unreachable.\n";

static int help(void)
{
	fputs(purpose_text, stdout);
	for (int i = 0; i < COMMANDS; i++) {
		char usage[64];

		snprintf(usage, sizeof(usage), "%s %s", commands[i].name, commands[i].words);
		printf("  %-30s ", usage);
		for (const char *at = commands[i].help; *at != '\0'; at++)
			if (*at == '\n')
				printf("\n%33s", "");
			else
				putchar(*at);
		putchar('\n');
	}
	fputs(options_text, stdout);
	return 0;
}

static int usage(const char *what, const char *word)
{
	fprintf(stderr, "dmonitor: %s%s\nTry 'dmonitor --help' for more information.\n", what,
	        word);
	return EXIT_BAD_USAGE;
}

int exit_status_of(int error)
{
	switch (error) {
	case EINVAL:
	case ENAMETOOLONG:
		return EXIT_BAD_USAGE;
	case EHOSTUNREACH:
	case EPROTO:
	case ESTALE:
	case ECONNABORTED:
		return EXIT_NO_SERVER;
	default:
		return EXIT_NO;
	}
}

enum { SERVER = 256, JSON, SORT, HELD, TRY, TIMEOUT, BUSY, HELP, VERSION };

static const struct option options[] = {
	{ "server", required_argument, NULL, SERVER },
	{ "json", no_argument, NULL, JSON },
	{ "sort", required_argument, NULL, SORT },
	{ "held", no_argument, NULL, HELD },
	{ "try", no_argument, NULL, TRY },
	{ "timeout", required_argument, NULL, TIMEOUT },
	{ "busy-status", required_argument, NULL, BUSY },
	{ "help", no_argument, NULL, HELP },
	{ "version", no_argument, NULL, VERSION },
	{ NULL, 0, NULL, 0 },
};

/* A number from 0 to ${most}. */
static bool read_number(const char *text, double most, double *number)
{
	char *end;

	*number = strtod(text, &end);
	return end != text && *end == '\0' && *number >= 0 && *number <= most;
}

/* -1: go on; else the exit status. */
static int read_option(int value, struct command_line *line)
{
	double number;

	switch (value) {
	case SERVER:
		line->server = optarg;
		return -1;
	case JSON:
		line->json = true;
		return -1;
	case SORT:
		line->sort = optarg;
		return -1;
	case HELD:
		line->held = true;
		return -1;
	case TRY:
		line->try_only = true;
		return -1;
	case TIMEOUT:
		return read_number(optarg, 1e9, &line->timeout_s)
		           ? -1
		           : usage("--timeout must be a number of seconds, not ", optarg);
	case BUSY:
		if (!read_number(optarg, 255, &number))
			return usage("--busy-status must be a number from 0 to 255, not ", optarg);
		line->busy_status = (int)number;
		return -1;
	case HELP:
		return help();
	case VERSION:
		printf("dmonitor %s\n", DMONITOR_VERSION);
		return 0;
	default: /* getopt_long() has said what is wrong */
		fputs("Try 'dmonitor --help' for more information.\n", stderr);
		return EXIT_BAD_USAGE;
	}
}

static int run(const struct command *command, const struct command_line *line)
{
	if (line->count >= command->least && (command->most < 0 || line->count <= command->most))
		return command->does(line);
	fprintf(stderr, "usage: dmonitor %s%s%s\n", command->name,
	        command->words[0] == '\0' ? "" : " ", command->words);
	return EXIT_BAD_USAGE;
}

/* Whether ${words} end with the first one of the command that is to run: what follows belongs to
 * that. */
static bool is_run(char *const *words, int count)
{
	return count == 3 && strcmp(words[0], "run") == 0;
}

/* Take the options out of ${argv}, and leave the words, in their order: -1, or the exit status. */
static int read_words(int argc, char **argv, struct command_line *line)
{
	int value, status = -1;

	line->words = argv + 1;
	while (status < 0 && !is_run(line->words, line->count) &&
	       (value = getopt_long(argc, argv, "-", options, NULL)) != -1)
		if (value == 1)
			line->words[line->count++] = optarg;
		else
			status = read_option(value, line);
	while (optind < argc)
		line->words[line->count++] = argv[optind++];
	line->words[line->count] = NULL;
	return status;
}

static int run_words(int argc, char **argv)
{
	const char *server = getenv("DMONITOR_SERVER"), *name;
	struct command_line line = { .server = server != NULL && server[0] != '\0'
		                                   ? server
		                                   : "tcp://127.0.0.1:5555",
		                     .timeout_s = -1,
		                     .busy_status = EXIT_NO };
	const int status = argc > 1 ? read_words(argc, argv, &line) : -1;

	if (status >= 0)
		return status;
	if (line.count == 0)
		return help() + EXIT_BAD_USAGE;
	name = *line.words++;
	line.count--;
	for (int i = 0; i < COMMANDS; i++)
		if (strcmp(name, commands[i].name) == 0)
			return run(&commands[i], &line);
	return usage("unknown subcommand ", name);
}

int main(int argc, char **argv)
{
	int status, fault;

	descriptors_keep_standard();
	status = run_words(argc, argv);
	fault = standard_output_flush();
	if (fault != 0 && fault != EPIPE)
		fprintf(stderr, "dmonitor: cannot write to stdout: %s\n", strerror(fault));
	return fault != 0 && status == 0 ? EXIT_NO : status;
}
