/* logbook.c: entries as big-endian numbers: token, producer, number. */
#include "logbook.h"

#include <endian.h>
#include <errno.h>
#include <string.h>

void logbook_write(const struct audit_entry *entries, size_t count, unsigned char *bytes)
{
	for (size_t i = 0; i < count; i++, bytes += LOGBOOK_ENTRY_BYTES) {
		const uint64_t token = htobe64(entries[i].token);
		const uint32_t producer = htobe32(entries[i].producer);
		const uint32_t number = htobe32(entries[i].number);

		memcpy(bytes, &token, sizeof(token));
		memcpy(bytes + 8, &producer, sizeof(producer));
		memcpy(bytes + 12, &number, sizeof(number));
	}
}

int logbook_read(const unsigned char *bytes, size_t size_bytes, struct audit_log *log)
{
	if (size_bytes % LOGBOOK_ENTRY_BYTES != 0 ||
	    size_bytes / LOGBOOK_ENTRY_BYTES > log->room - log->count)
		return EPROTO;
	for (; size_bytes > 0; size_bytes -= LOGBOOK_ENTRY_BYTES, bytes += LOGBOOK_ENTRY_BYTES) {
		struct audit_entry entry;

		memcpy(&entry.token, bytes, sizeof(entry.token));
		memcpy(&entry.producer, bytes + 8, sizeof(entry.producer));
		memcpy(&entry.number, bytes + 12, sizeof(entry.number));
		entry = (struct audit_entry){ .token = be64toh(entry.token),
			                      .producer = be32toh(entry.producer),
			                      .number = be32toh(entry.number) };
		audit_log_add(log, &entry, AUDIT_CERTAIN);
	}
	return 0;
}
