/* nesting.c: detects a wait for a monitor that an enclosing `dmonitor run` holds: a deadlock. */
#include "nesting.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands.h"
#include "descendants.h"

const char *nesting_held(void)
{
	const char *held = getenv(NESTING_VARIABLE);

	return held == NULL ? "" : held;
}

bool nesting_refuse(const dmonitor_session *session, const char *name)
{
	const char *at = nesting_held();
	char *wanted;
	bool found = false;

	if (asprintf(&wanted, " %s,%s,", name, dmonitor_server_id(session)) < 0)
		return false;
	while (!found && (at = strstr(at, wanted)) != NULL) {
		at += strlen(wanted);
		found = descendants_contain_self((pid_t)strtol(at, NULL, 10));
	}
	free(wanted);
	if (found)
		report(
		    0,
		    "an enclosing 'dmonitor run' already holds %s; waiting for it would deadlock",
		    name);
	return found;
}
