/* commands.h: the subcommands of dmonitor. Each returns the program's exit status. */
#ifndef DMONITOR_COMMANDS_H
#define DMONITOR_COMMANDS_H

#include <stddef.h>

#include "buffer/bounded_buffer.h"
#include "monitor/base/options.h"

enum { EXIT_NO = 1, EXIT_BAD_USAGE = 2, EXIT_NO_SERVER = 3 };

/* The parsed command line. options.c defines the options and the subcommands that accept them. */
struct command_line {
	struct option_parser parser;
	const char *subcommand; /* NULL: none was given */
	bool ends_with_dashes;  /* the last argument is -- */
	const char *server;
	bool json;
	const char *sort;
	bool held;
	bool try_only;
	double timeout_s; /* negative: none */
	int busy_status;
	bool replace, revoke;
	double lease_s;
	double kill_after_s; /* negative: the default */
	bool lines, all, follow, failed, delayed, peek;
	const char *id;
	size_t items; /* 0: not given */
	struct bounded_buffer_settings settings;
	int64_t delay_ms; /* 0: not given; BOUNDED_BUFFER_NONE: given as 0 */
	int count;        /* the number of operands in ${words} */
	char **words;
};

int exit_status_of(int error);

/* Print a line on stderr after the program's name, and return ${status}. */
int report(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));

typedef int command_function(const struct command_line *line);

command_function command_ping, command_list, command_show, command_deadlocks, command_evict,
    command_run, command_get, command_set, command_unset, command_top, command_metrics,
    command_keygen, command_queues, command_put, command_take, command_retry, command_join,
    command_discard, command_configure, command_clients;

#endif
