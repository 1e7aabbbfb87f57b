/* join_command.h: the commands that a coordinator prints, with which the user starts its workers.
 */
#ifndef SIM_JOIN_COMMAND_H
#define SIM_JOIN_COMMAND_H

#include <stdio.h>

struct join_command {
	const char *verb;      /* the subcommand or option that takes the endpoint */
	const char *endpoint;  /* of the server; it may have a wildcard address */
	const char *gathering; /* NULL: the default */
};

/* Whether only this machine can reach ${endpoint}. */
bool join_command_is_local(const char *endpoint);

/* Print ${endpoint} as a shell word, with this host's name in place of a wildcard address. */
void join_command_print_endpoint(const char *endpoint, FILE *out);

/* Print the line that says where to run the commands. */
void join_command_print_heading(const struct join_command *command, FILE *out);

/* Print the command for ${count} workers. The caller may add options, and ends the line. */
void join_command_print(const struct join_command *command, const char *role, size_t count,
                        FILE *out);

#endif
