/* telemetry.h: the server's health and metrics, for --metrics and --http. */
#ifndef DMONITOR_TELEMETRY_H
#define DMONITOR_TELEMETRY_H

#include <stdio.h>

#include "monitor/journal/journal.h"
#include "endpoints.h"
#include "metrics.h"
#include "server_options.h"
#include "monitor/transport/transport.h"

/* The main thread writes this, and any thread may read it. */
struct server_health {
	_Atomic enum server_role role;
	struct journal_health journal;
};

struct telemetry;

/* Returns 0, or an error that has been reported. SIGTERM, SIGINT and SIGHUP are already blocked. */
int telemetry_open(const struct server_options *options, const struct server_health *health,
                   struct dmonitor_transport *transport, const struct server_keys *keys,
                   struct telemetry **telemetry);
void telemetry_close(struct telemetry **telemetry);

/* When telemetry_update() is due, by the monotonic clock; INT64_MAX: never. */
int64_t telemetry_due_ns(const struct telemetry *telemetry);

/* Publish the metrics if they are due. A standby calls this repeatedly, with a NULL ${core}. */
void telemetry_update(struct telemetry *telemetry, const struct dmonitor_core *core,
                      int64_t core_now_ns);

void telemetry_note_commit(struct telemetry *telemetry, int64_t duration_ns);

void telemetry_print(struct telemetry *telemetry, const struct dmonitor_core *core,
                     int64_t core_now_ns, FILE *file);

#endif
