/*
 * logbook.h: entries of an audit's log as bytes that mean the same on every machine. Pure.
 */
#ifndef SIM_LOGBOOK_H
#define SIM_LOGBOOK_H

#include <stddef.h>

#include "audit.h"

enum { LOGBOOK_ENTRY_BYTES = 16 };

/* Write ${count} entries into ${bytes}, which has room for LOGBOOK_ENTRY_BYTES each. */
void logbook_write(const struct audit_entry *entries, size_t count, unsigned char *bytes);

/* Read entries back, to the end of ${log}. Errors: EPROTO: these bytes are not whole entries, or
 * more than there is room for. */
int logbook_read(const unsigned char *bytes, size_t size_bytes, struct audit_log *log);

#endif
