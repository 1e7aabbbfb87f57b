/* refusal.c: maps a server's error replies to errno values and messages. */
#include "refusal.h"

#include <string.h>

#include "monitor/base/sentence.h"

int refusal_explain(const struct engine_setup *setup, const struct refusal *table,
                    const char *reply)
{
	while (strstr(reply, table->text) == NULL)
		table++;
	if (table->failure != 0)
		sentence(setup->error, setup->error_bytes, "the server replied \"%.300s\"%s", reply,
		         table->remedy);
	return table->failure;
}

int refusal_default(const struct engine_setup *setup, const char *system, int failure)
{
	if (failure != 0 && setup->error_bytes > 0 && setup->error[0] == '\0')
		sentence(setup->error, setup->error_bytes, "cannot use %s at %s: %s", system,
		         setup->endpoint, strerror(failure));
	return failure;
}
