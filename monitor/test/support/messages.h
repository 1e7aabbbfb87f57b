/* messages.h: whether two messages say the same. All of it stands here, for fuzz targets too. */
#ifndef DMONITOR_TEST_MESSAGES_H
#define DMONITOR_TEST_MESSAGES_H

#include <stdlib.h>
#include <string.h>

#include "monitor/wire/wire.h"

/* Make the values that ${text} names, as long as it says, of at most 64 bytes; ${frames} has room
 * for ${room} of them. How many there are. Names with size_bytes in them mislead it. */
static inline size_t make_frames(const char *text, struct dmonitor_frame *frames, size_t room)
{
	static const char pattern[65] =
	    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+-";
	static const char key[] = "\"size_bytes\":";
	size_t count = 0;

	while (count < room && (text = strstr(text, key)) != NULL) {
		unsigned long size;

		text += sizeof(key) - 1;
		size = strtoul(text, NULL, 10);
		frames[count++] = (struct dmonitor_frame){ pattern, size > 64 ? 64 : size };
	}
	return count;
}

#define MUST_EQUAL(member)                                                                         \
	do {                                                                                       \
		if (a->member != b->member)                                                        \
			return #member;                                                            \
	} while (0)

#define MUST_READ_ALIKE(member)                                                                    \
	do {                                                                                       \
		if (!same_text(a->member, b->member))                                              \
			return #member;                                                            \
	} while (0)

static inline bool same_text(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static inline bool same_names(const struct dmonitor_names *a, const struct dmonitor_names *b)
{
	if (a->count != b->count)
		return false;
	for (size_t i = 0; i < a->count; i++)
		if (strcmp(a->names[i], b->names[i]) != 0)
			return false;
	return true;
}

/* Whether both set, or else unset, the same variables in the same order. */
static inline bool same_changes(const struct dmonitor_variable *a,
                                const struct dmonitor_variable *b, bool unset)
{
	for (;;) {
		while (a != NULL && a->unset != unset)
			a = a->next;
		while (b != NULL && b->unset != unset)
			b = b->next;
		if (a == NULL || b == NULL)
			return a == b;
		if (!same_text(a->name, b->name) || a->size_bytes != b->size_bytes ||
		    (a->size_bytes > 0 && memcmp(a->bytes, b->bytes, a->size_bytes) != 0))
			return false;
		a = a->next;
		b = b->next;
	}
}

static inline const char *queue_request_difference(const struct dmonitor_queue_request *a,
                                                   const struct dmonitor_queue_request *b)
{
	MUST_READ_ALIKE(name);
	MUST_EQUAL(handle);
	MUST_EQUAL(settings.capacity);
	MUST_EQUAL(settings.item_max_bytes);
	MUST_EQUAL(settings.max_deliveries);
	MUST_EQUAL(settings.max_bytes);
	MUST_EQUAL(settings.retry_delay_ms);
	MUST_EQUAL(settings.max_retry_delay_ms);
	MUST_EQUAL(delay_ms);
	MUST_EQUAL(reserve);
	MUST_EQUAL(failed);
	MUST_EQUAL(ack_token);
	MUST_EQUAL(first_id);
	MUST_EQUAL(last_id);
	if (a->name == NULL)
		return NULL; /* the decoder fills in the remaining fields for any action */
	MUST_EQUAL(count);
	MUST_EQUAL(max_bytes);
	MUST_EQUAL(ack_count);
	return NULL;
}

/* NULL, or the name of the first member in which the two differ. The digest is not compared. */
static inline const char *request_difference(const struct dmonitor_request *a,
                                             const struct dmonitor_request *b)
{
	MUST_EQUAL(action);
	MUST_EQUAL(error);
	MUST_READ_ALIKE(error_text);
	MUST_READ_ALIKE(process_id);
	MUST_READ_ALIKE(monitor_name);
	MUST_READ_ALIKE(condition_name);
	MUST_READ_ALIKE(session);
	MUST_READ_ALIKE(label);
	MUST_READ_ALIKE(values_of);
	MUST_READ_ALIKE(peek);
	MUST_EQUAL(query);
	MUST_READ_ALIKE(view);
	MUST_READ_ALIKE(client_id);
	MUST_READ_ALIKE(ref);
	MUST_EQUAL(seq);
	MUST_EQUAL(cancel_seq);
	MUST_EQUAL(timeout_ms);
	MUST_EQUAL(lease_ms);
	MUST_EQUAL(attempt);
	MUST_EQUAL(protocol);
	MUST_EQUAL(token);
	MUST_EQUAL(unanswered);
	MUST_EQUAL(abandoned);
	MUST_EQUAL(leave);
	MUST_EQUAL(lend);
	if (!same_names(&a->signal, &b->signal))
		return "signal";
	if (!same_names(&a->broadcast, &b->broadcast))
		return "broadcast";
	if (!same_names(&a->monitor_names, &b->monitor_names))
		return "monitor_names";
	MUST_EQUAL(wants_variables);
	MUST_EQUAL(variables_since);
	if (!same_changes(a->changes, b->changes, false))
		return "set";
	if (!same_changes(a->changes, b->changes, true))
		return "unset";
	return queue_request_difference(&a->queue, &b->queue);
}

/* The same. What is not decoded of a reply (the limits, the report) is not compared. */
static inline const char *reply_difference(const struct dmonitor_reply *a,
                                           const struct dmonitor_reply *b)
{
	MUST_EQUAL(status);
	MUST_EQUAL(code);
	MUST_READ_ALIKE(message);
	MUST_READ_ALIKE(monitor_name);
	MUST_READ_ALIKE(condition_name);
	MUST_READ_ALIKE(ref);
	MUST_EQUAL(seq);
	MUST_EQUAL(cancel_seq);
	MUST_EQUAL(token);
	MUST_EQUAL(tokens);
	MUST_EQUAL(wanted);
	MUST_EQUAL(waiting);
	MUST_EQUAL(asks);
	MUST_EQUAL(abandoned);
	MUST_EQUAL(timed_out);
	MUST_EQUAL(cancelled);
	MUST_EQUAL(tells_next);
	MUST_READ_ALIKE(next_granted_to);
	MUST_EQUAL(tells_woken);
	MUST_EQUAL(woken_processes);
	MUST_EQUAL(failed_seq);
	MUST_EQUAL(failed_code);
	MUST_EQUAL(protocol);
	MUST_EQUAL(lease_ms);
	MUST_EQUAL(last_seq);
	MUST_EQUAL(resumed);
	MUST_EQUAL(lends);
	MUST_EQUAL(tenure_us);
	MUST_EQUAL(outage_ms);
	MUST_READ_ALIKE(session);
	MUST_READ_ALIKE(server);
	MUST_EQUAL(namesake);
	MUST_EQUAL(locked);
	MUST_EQUAL(oversized);
	MUST_EQUAL(queue.handle);
	MUST_EQUAL(queue.id);
	MUST_EQUAL(queue.count);
	MUST_EQUAL(queue.settings.capacity);
	MUST_EQUAL(queue.settings.item_max_bytes);
	MUST_EQUAL(queue.settings.max_deliveries);
	MUST_EQUAL(queue.settings.max_bytes);
	MUST_EQUAL(queue.settings.retry_delay_ms);
	MUST_EQUAL(queue.settings.max_retry_delay_ms);
	MUST_EQUAL(queue.receipt);
	MUST_EQUAL(queue.run_count);
	for (size_t i = 0; i < a->queue.run_count; i++) {
		MUST_EQUAL(queue.runs[i].id);
		MUST_EQUAL(queue.runs[i].count);
		MUST_EQUAL(queue.runs[i].deliveries);
	}
	MUST_EQUAL(carried);
	if (!same_changes(a->changes, b->changes, false))
		return "set";
	if (a->carried == DMONITOR_CARRIED_CHANGES && !same_changes(a->changes, b->changes, true))
		return "unset";
	return NULL;
}

#undef MUST_EQUAL
#undef MUST_READ_ALIKE

#endif
