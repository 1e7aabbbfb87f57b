/* record_legacy.h: hides the protocol features that are newer than a record (a server's event log),
 * so that replaying the record gives the same replies as the older server did. */
#ifndef DMONITOR_RECORD_LEGACY_H
#define DMONITOR_RECORD_LEGACY_H

#include "monitor/wire/wire_text.h"

/* Rename, in place, the actions and fields of ${request} that a server writing record ${version}
 * did not know. The decoder then refuses or ignores them, as that server did. */
void record_legacy_request(int64_t version, char *request, size_t size_bytes);

/* Remove from encoded ${replies} the fields that are newer than record version ${version}. */
void record_legacy_replies(int64_t version, struct dmonitor_text *replies);

#endif
