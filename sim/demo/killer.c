/* killer.c: periodically kills and restarts the demo's server and consumers. */
#include "killer.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/clock.h"

static bool is_due(const struct killer_schedule *schedule)
{
	return schedule->interval_ns > 0 &&
	       dmonitor_clock_now_ns() - schedule->last_ns >= schedule->interval_ns;
}

static void count_kill(struct killer_schedule *schedule)
{
	schedule->last_ns = dmonitor_clock_now_ns();
	schedule->kills++;
}

void killer_start(struct killer *killer)
{
	killer->of_server.last_ns = killer->of_consumers.last_ns = dmonitor_clock_now_ns();
}

int killer_strike(struct killer *killer, struct workers *workers, struct crew *crew,
                  struct picture *picture)
{
	struct picture_kill victim;

	if (is_due(&killer->of_server)) {
		if (server_process_restart(killer->server, killer->trouble,
		                           sizeof(killer->trouble)) != 0)
			return EHOSTDOWN;
		/* The next interval starts after the restart, which may be slow. */
		count_kill(&killer->of_server);
	}
	if (!is_due(&killer->of_consumers) || !crew_choose_victim(crew, &victim))
		return 0;
	count_kill(&killer->of_consumers);
	picture_apply_kill(picture, &victim);
	const int error = workers_replace(workers, picture->producers + victim.consumer);

	if (error == 0)
		return 0;
	snprintf(killer->trouble, sizeof(killer->trouble), "cannot restart consumer %zu: %s",
	         victim.consumer + 1, strerror(error));
	return EHOSTDOWN;
}

void killer_report(const struct killer *killer)
{
	if (killer->of_server.kills > 0)
		printf("the server was killed %" PRIu64 " times\n", killer->of_server.kills);
	if (killer->of_consumers.interval_ns > 0)
		printf("consumers killed: %" PRIu64 "\n", killer->of_consumers.kills);
}
