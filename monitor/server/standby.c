/* standby.c: see standby.h. */
#include "standby.h"

#include <errno.h>

int standby_await_takeover(struct server *server)
{
	char sentence[SERVER_SENTENCE_BYTES];
	int result;

	while ((result = journal_acquire(server->journal, sentence)) == EAGAIN) {
		server->health.role = SERVER_STANDBY;
		telemetry_update(server->telemetry, NULL, 0);
		if (journal_is_to_end())
			return ECANCELED;
	}
	server->health.role = SERVER_STARTING;
	if (result != 0)
		fprintf(stderr, "monitor_server: %s\n", sentence);
	return result;
}
