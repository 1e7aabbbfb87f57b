/* telemetry.c: see telemetry.h. */
#include "telemetry.h"

#include <errno.h>
#include <stdlib.h>

#include "../clock.h"
#include "metrics.h"

struct telemetry {
	struct metrics_file file;
	int64_t ahead_ns;
};

int telemetry_open(const struct server_options *options, const struct server_health *health,
                   struct dmonitor_transport *transport, struct telemetry **telemetry)
{
	(void)health, (void)transport;
	*telemetry = calloc(1, sizeof(**telemetry));
	if (*telemetry == NULL)
		return ENOMEM;
	(*telemetry)->file.path = options->metrics_path;
	return 0;
}

void telemetry_close(struct telemetry **telemetry)
{
	if (*telemetry != NULL)
		metrics_file_remove(&(*telemetry)->file);
	free(*telemetry);
	*telemetry = NULL;
}

int64_t telemetry_due_ns(const struct telemetry *telemetry)
{
	return telemetry->file.path == NULL ? INT64_MAX
	                                    : telemetry->file.due_ns - telemetry->ahead_ns;
}

void telemetry_update(struct telemetry *telemetry, const struct dmonitor_core *core,
                      int64_t core_now_ns)
{
	if (core == NULL)
		return;
	telemetry->ahead_ns = core_now_ns - dmonitor_clock_now_ns();
	metrics_file_keep(&telemetry->file, core, core_now_ns);
}

void telemetry_note_commit(struct telemetry *telemetry, int64_t duration_ns)
{
	(void)telemetry, (void)duration_ns;
}
