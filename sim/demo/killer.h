/* killer.h: --kill-server and --kill-consumer, which show that a crash loses no item. */
#ifndef SIM_KILLER_H
#define SIM_KILLER_H

#include "crew.h"
#include "sim/process/server_process.h"

struct killer_schedule {
	int64_t interval_ns; /* 0: never */
	int64_t last_ns;
	uint64_t kills;
};

struct killer {
	struct server_process *server;
	struct killer_schedule of_server;
	struct killer_schedule of_consumers;
	char trouble[512]; /* why a process could not be restarted */
};

/* Start the timers for the first server kill and the first consumer kill. */
void killer_start(struct killer *killer);

/* Kill and restart the server or a consumer if its interval has elapsed, and show a killed consumer
 * in ${picture}. Errors: EHOSTDOWN, with a message in ${killer}->trouble. */
int killer_strike(struct killer *killer, struct workers *workers, struct crew *crew,
                  struct picture *picture);

void killer_report(const struct killer *killer);

#endif
