/* gate.c: see gate.h. */
#include "gate.h"

#include <utlist.h>

#define NS_PER_MS INT64_C(1000000)

/* After so many messages it is looked at how much more is under way; a beat may be, which came just
 * before. */
enum { MESSAGES_BETWEEN_LOOKS = 16, BACKLOG_BYTES = 4096 };

/* Of messages this long a few take a while to be read. */
enum { LONG_BYTES = 32 << 10, LONG_ONES = 8 };

/* The first pause, and how often it is doubled. After so long without one all is forgotten. */
enum { FIRST_PAUSE_MS = 400, DOUBLINGS = 5 };
#define FORGIVE_NS (30000 * NS_PER_MS)

struct gate_entry *gate_open(struct gate *gate, struct gate_entry *entry, int64_t now_ns)
{
	entry->since_ns = now_ns;
	DL_APPEND(gate->silent, entry);
	return ++gate->open > gate->limits.connections ? gate->silent : NULL;
}

void gate_close(struct gate *gate, struct gate_entry *entry)
{
	if (!entry->spoken)
		DL_DELETE(gate->silent, entry);
	gate->open--;
}

bool gate_heard(struct gate *gate, struct gate_entry *entry, size_t size_bytes, bool valid)
{
	if (valid && !entry->spoken) {
		entry->spoken = true;
		DL_DELETE(gate->silent, entry);
	}
	if (size_bytes > entry->long_bytes)
		entry->long_bytes = size_bytes;
	return ++entry->messages >= MESSAGES_BETWEEN_LOOKS;
}

bool gate_answered(const struct gate *gate, struct gate_entry *entry, bool refused)
{
	entry->refused = refused ? entry->refused + 1 : 0;
	return entry->refused >= gate->limits.refused;
}

struct gate_entry *gate_silent_too_long(const struct gate *gate, int64_t now_ns)
{
	struct gate_entry *first = gate->silent;

	return first == NULL || now_ns - first->since_ns < gate->limits.silent_ms * NS_PER_MS
	           ? NULL
	           : first;
}

int64_t gate_pause_ns(struct gate_entry *entry, size_t waiting_bytes, int64_t now_ns)
{
	const size_t allowed_bytes =
	    BACKLOG_BYTES + entry->long_bytes * (entry->long_bytes > LONG_BYTES ? LONG_ONES : 1);
	unsigned doublings;

	entry->messages = 0;
	entry->long_bytes /= 2;
	if (waiting_bytes <= allowed_bytes)
		return 0;
	if (now_ns - entry->last_pause_ns > FORGIVE_NS)
		entry->bursts = 0;
	entry->last_pause_ns = now_ns;
	doublings = entry->bursts < DOUBLINGS ? entry->bursts : DOUBLINGS;
	entry->bursts++;
	return (FIRST_PAUSE_MS * NS_PER_MS) << doublings;
}
