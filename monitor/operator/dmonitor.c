/* dmonitor.c: the main function, subcommand table and help of the dmonitor command. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/name_map.h"
#include "monitor/base/descriptors.h"
#include "monitor/base/paragraph.h"
#include "monitor/base/standard_output.h"
#include "monitor/tls/tls.h"
#include "monitor/wire/endpoint.h"
#include "commands.h"
#include "options.h"

static const struct command {
	const char *name;
	command_function *handler;
	int min_operands, max_operands; /* a maximum of -1 means no limit */
	const char *object; /* the kind of object that the first operand names, or NULL */
	const char *words, *help;
} commands[] = {
	{ "ping", command_ping, 0, 0, NULL, "", "check that the server responds, and how fast" },
	{ "list", command_list, 0, -1, NULL, "[PATTERN...]", "list monitors and their owners" },
	{ "show", command_show, 1, 1, "monitor", "MONITOR",
	  "show the owner, waiters and variables; exit status 1 if the monitor is not in use" },
	{ "clients", command_clients, 0, 1, NULL, "[ID]",
	  "list clients, their addresses and key names, and what they hold and wait for" },
	{ "top", command_top, 0, 0, NULL, "", "show the longest holds and waits, every second" },
	{ "deadlocks", command_deadlocks, 0, 0, NULL, "",
	  "list deadlocked clients; exit status 1 if there are any" },
	{ "evict", command_evict, 1, -1, NULL, "ID...",
	  "terminate client sessions and release their monitors, as after a client crash" },
	{ "run", command_run, 2, -1, "monitor", "MONITOR -- COMMAND...",
	  "run COMMAND while holding the monitor" },
	{ "get", command_get, 1, 2, "monitor", "MONITOR [VARIABLE]",
	  "print a variable's value, or list all names" },
	{ "set", command_set, 2, 3, "monitor", "MONITOR VARIABLE [VALUE]",
	  "set a variable to VALUE (default: read stdin)" },
	{ "unset", command_unset, 2, -1, "monitor", "MONITOR VARIABLE...", "delete variables" },
	{ "queues", command_queues, 0, 1, "queue", "[QUEUE]",
	  "list queues, or show one in detail; exit status 1 if QUEUE is not in use" },
	{ "put", command_put, 1, -1, "queue", "QUEUE [ITEM...]",
	  "add items (default: stdin as one item)" },
	{ "take", command_take, 1, -1, "queue", "QUEUE [-- COMMAND...]",
	  "print an item or pass it to COMMAND, and then remove it" },
	{ "retry", command_retry, 1, 2, "queue", "QUEUE [ID]",
	  "make one or all failed or --delayed items ready" },
	{ "join", command_join, 1, 1, "queue", "QUEUE",
	  "wait until no item is ready, delayed or reserved" },
	{ "configure", command_configure, 1, 1, "queue", "QUEUE",
	  "change the settings of a queue in use" },
	{ "discard", command_discard, 1, 1, "queue", "QUEUE", "delete a queue and its items" },
	{ "metrics", command_metrics, 0, 0, NULL, "", "print the server's metrics for Prometheus" },
	{ "keygen", command_keygen, 1, -1, NULL, "FILE [NAME [PERM...]]",
	  "create the server's key file; with NAME, create and authorise a client key, saved in "
	  "NAME.keys" },
};

enum { COMMANDS = sizeof(commands) / sizeof(*commands) };

static const char purpose_text[] =
    "usage: dmonitor SUBCOMMAND [ARGUMENT]...\n"
    "\n"
    "Inspects a running monitor_server, evicts clients that hold a monitor for too\n"
    "long, and provides a distributed lock and work queues for shell scripts.\n"
    "Options may appear anywhere before \"--\" or a COMMAND.\n"
    "\n";

static const char notes_text[] =
    "\n"
    "MONITOR and QUEUE can be any non-empty text. A name with more than 128 bytes, or\n"
    "with characters other than A-Z a-z 0-9 . _ : / @ -, is printed in a simplified\n"
    "form that ends with @@ and a digest. Both forms name the same object.\n"
    "\n"
    "'run' passes the fencing token to COMMAND in the environment variable\n"
    "DMONITOR_TOKEN, and exits with the status of COMMAND. It sets DMONITOR_ABANDONED\n"
    "to 1 if the previous owner crashed. If the lease runs out, the monitor is lost\n"
    "or dmonitor is killed, COMMAND and all its descendants are terminated.\n"
    "\n"
    "'get' and 'show' read variables without entering the monitor. 'set' and 'unset'\n"
    "enter it, and leave its 'abandoned' flag set for the next owner.\n"
    "\n"
    "'take' passes the item to COMMAND on stdin, and sets DMONITOR_ITEM_ID,\n"
    "DMONITOR_TOKEN and DMONITOR_DELIVERIES. It acknowledges the item if COMMAND\n"
    "exits with status 0, and otherwise releases it for another delivery. After\n"
    "SIGTERM or SIGINT it lets COMMAND finish; a second signal terminates COMMAND.\n"
    "\n"
    "Each PERM of 'keygen' is a permission: use=PATTERN (use matching monitors and\n"
    "queues), put=PATTERN (only add items to matching queues), see=PATTERN (inspect\n"
    "monitors and queues), evict=PATTERN (evict clients that use only matching ones)\n"
    "or stop (stop the server). PATTERN is a comma-separated list of shell wildcard\n"
    "patterns, as in use=stock/*,door. A client without a PERM gets use=* and see=*.\n"
    "\n"
    "Exit status: 0 success, 1 request refused or negative result, 2 usage error, 3\n"
    "server unreachable.\n";

int print_help(struct option_parser *parser)
{
	enum { COLUMN = 33 };

	fputs(purpose_text, stdout);
	for (int i = 0; i < COMMANDS; i++) {
		char usage[64];

		snprintf(usage, sizeof(usage), "  %s %s", commands[i].name, commands[i].words);
		paragraph_print(stdout, usage, COLUMN, "%s", commands[i].help);
	}
	putchar('\n');
	options_print_help(parser->rows, COLUMN);
	fputs(notes_text, stdout);
	return 0;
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

int report(int status, const char *format, ...)
{
	va_list values;

	fputs("dmonitor: ", stderr);
	va_start(values, format);
	vfprintf(stderr, format, values);
	va_end(values);
	fputc('\n', stderr);
	return status;
}

/* Warn about ignored contents of the TLS files of the ${endpoints}, because the library never
 * prints. Errors are left to the connection attempt, which reuses the loaded files. */
static void warn_of_tls_files(const char *endpoints)
{
	char *list = strdup(endpoints), *rest = list, fault[KEY_FAULT_BYTES];
	bool warned = false;

	for (char *endpoint; !warned && (endpoint = endpoint_cut(&rest)) != NULL;) {
		struct dmonitor_tls_context *tls;

		if (!endpoint_is_tls(endpoint) ||
		    dmonitor_tls_context_open(endpoint_cut_tls(endpoint, endpoints), false, &tls,
		                              fault) != 0)
			continue;
		warned = dmonitor_tls_context_status(tls).misplaced[0] != '\0';
		if (warned)
			report(0, "warning: %s", dmonitor_tls_context_status(tls).misplaced);
		dmonitor_tls_context_close(&tls);
	}
	free(list);
}

static int run(const struct command *command, struct command_line *line)
{
	/* Reject options that select items: ignoring them would delete the whole queue. */
	if (command->handler == command_discard && (line->failed || line->items > 0))
		return report(EXIT_BAD_USAGE,
		              "'discard' deletes the whole queue; to delete only some items, "
		              "take them, as in 'dmonitor take QUEUE --failed --all'");
	if (command->handler != command_take &&
	    (line->id != NULL || (line->delayed && command->handler != command_retry)))
		return report(EXIT_BAD_USAGE,
		              "'%s' does not accept %s; use 'take QUEUE --delayed [--id ID]' or "
		              "'retry QUEUE --delayed [ID]'",
		              command->name, line->id != NULL ? "--id" : "--delayed");
	if (line->delayed && line->failed)
		return report(EXIT_BAD_USAGE, "use only one of --delayed and --failed");
	if (line->count < command->min_operands ||
	    (command->max_operands >= 0 && line->count > command->max_operands)) {
		fprintf(stderr, "usage: dmonitor %s%s%s\n", command->name,
		        command->words[0] == '\0' ? "" : " ", command->words);
		return EXIT_BAD_USAGE;
	}
	options_drop_inapplicable(line);
	if (command->object != NULL && line->count > 0) {
		static char wire_name[DMONITOR_NAME_BYTES + 1];

		if (line->words[0][0] == '\0')
			return report(EXIT_BAD_USAGE, "invalid %s name \"\": it must not be empty",
			              command->object);
		if (dmonitor_name_map(line->words[0], wire_name) == wire_name)
			line->words[0] = wire_name;
	}
	warn_of_tls_files(line->server);
	return command->handler(line);
}

static int run_words(int argc, char **argv)
{
	struct command_line line;
	const int status = options_read_line(argc, argv, &line);

	if (status >= 0)
		return status;
	if (line.subcommand == NULL)
		return print_help(&line.parser) + EXIT_BAD_USAGE;
	for (int i = 0; i < COMMANDS; i++)
		if (strcmp(line.subcommand, commands[i].name) == 0)
			return run(&commands[i], &line);
	return options_refuse(&line.parser, "unknown subcommand %s", line.subcommand);
}

int main(int argc, char **argv)
{
	int status, fault;

	descriptors_keep_standard();
	setlinebuf(stderr); /* one write per message, because workers may share a log */
	status = run_words(argc, argv);
	fault = standard_output_flush();
	if (fault != 0 && fault != EPIPE)
		report(0, "cannot write to stdout: %s", strerror(fault));
	return fault != 0 && status == 0 ? EXIT_NO : status;
}
