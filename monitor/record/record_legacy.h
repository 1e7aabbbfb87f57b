/*
 * record_legacy.h: hides what the protocol has gained since a record was written, so that the
 * current core replays the record as the older server ran it.
 */
#ifndef DMONITOR_RECORD_LEGACY_H
#define DMONITOR_RECORD_LEGACY_H

#include "monitor/wire/wire_text.h"

/* Rename, in place, the actions and fields of ${request} that a server writing record ${version}
 * did not know. The decoder then refuses or ignores them, as that server did. */
void record_legacy_request(int64_t version, char *request, size_t size_bytes);

/* Remove from encoded ${replies} the fields that such a server did not report. */
void record_legacy_replies(int64_t version, struct dmonitor_text *replies);

#endif
