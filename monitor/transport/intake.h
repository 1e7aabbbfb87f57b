/*
 * intake.h: from a message to a request. Requests that cost much, long messages and STATUS, have a
 * share of the server's time; beyond it they become ones to be refused.
 */
#ifndef DMONITOR_INTAKE_H
#define DMONITOR_INTAKE_H

#include <stdbool.h>
#include <stdint.h>

#include "monitor/wire/wire_envelope.h"
#include "budget.h"
#include "stream.h"

struct intake {
	struct budget heavy;    /* of all connections */
	int64_t heavy_since_ns; /* when reading of the last began, if it costs much; else 0 */
};

/* Read what came on ${stream}, whose heavy requests are put down to ${heavy}: ${envelope}, from
 * which ${request} lends. 0, or ENOMEM. */
int intake_read(struct intake *intake, struct stream *stream, const struct budget *heavy,
                struct dmonitor_envelope *envelope, struct dmonitor_request *request);

/* Whether what was read last costs much; then this is wanted once it has been served. ${heavy} is
 * NULL where its connection is gone. */
bool intake_is_heavy(const struct intake *intake);
void intake_charge(struct intake *intake, struct budget *heavy);

#endif
