/* join_command.c: prints the commands that start remote workers. */
#include "join_command.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/process/shell_word.h"

/* If ${endpoint}, without a prefix such as "curve+", begins with one of ${starts}, return the
 * length up to the end of the match. Otherwise return 0. */
static size_t match(const char *endpoint, const char *const starts[])
{
	const size_t word = strcspn(endpoint, "+:");
	const size_t prefix = endpoint[word] == '+' ? word + 1 : 0;

	for (; *starts != NULL; starts++) {
		if (strncmp(endpoint + prefix, *starts, strlen(*starts)) == 0)
			return prefix + strlen(*starts);
	}
	return 0;
}

bool join_command_is_local(const char *endpoint)
{
	static const char *const local[] = { "ipc:", "tcp://127.",
		                             "tcp://localhost:", "tcp://[::1]", NULL };

	return match(endpoint, local) > 0;
}

void join_command_print_endpoint(const char *endpoint, FILE *out)
{
	/* A server reports its address in numeric form, however --bind spelled it. */
	static const char *const wildcards[] = { "tcp://0.0.0.0:", "tcp://[::]:",
		                                 "tcp://[::ffff:0.0.0.0]:", NULL };
	const size_t port_at = match(endpoint, wildcards);
	const int scheme_length = (int)strcspn(endpoint, ":");
	char host[HOST_NAME_MAX + 1], *named;

	if (port_at == 0 || gethostname(host, sizeof(host)) != 0 ||
	    asprintf(&named, "%.*s://%s:%s", scheme_length, endpoint, host, endpoint + port_at) <
	        0) {
		shell_word_print(out, endpoint);
		return;
	}
	shell_word_print(out, named);
	free(named);
}

void join_command_print_heading(const struct join_command *command, FILE *out)
{
	if (join_command_is_local(command->endpoint))
		fputs("waiting for workers; start them on this machine (for others, see --bind):\n",
		      out);
	else
		fputs("waiting for workers; start them on any machine that can reach the server:\n",
		      out);
}

void join_command_print(const struct join_command *command, const char *role, size_t count,
                        FILE *out)
{
	fprintf(out, "%6zu %-5s  ", count, count == 1 ? "time" : "times");
	shell_word_print_program(out);
	fprintf(out, " %s ", command->verb);
	join_command_print_endpoint(command->endpoint, out);
	fprintf(out, " --role %s", role);
	if (command->gathering != NULL)
		fprintf(out, " --gathering %s", command->gathering);
}
