/* core_fields.c: the names and types of the fields in each kind of journal row. */
#include "core_fields.h"

static const char *state_word(int state)
{
	static const char *const words[PLACE_STATES] = { "out", "in_line", "inside", "waiting",
		                                         "awakened" };

	return words[state];
}

static const char *status_word(int status)
{
	return dmonitor_status_word((enum dmonitor_status)status);
}

static const char *code_word(int code)
{
	return dmonitor_code_word((enum dmonitor_code)code);
}

static const char *wait_word(int kind)
{
	static const char *const words[WAIT_KINDS] = { "put", "take", "join" };

	return words[kind];
}

static const char *item_word(int state)
{
	static const char *const words[] = { "blocked", "ready",   "reserved",
		                             "failed",  "delayed", "removed" };

	return words[state];
}

#define TEXT(type, member)                                                                         \
	.kind = CORE_TEXT, .offset = offsetof(struct type, member),                                \
	.room_bytes = sizeof(((struct type *)0)->member)
#define NUMBER(type, member) .kind = CORE_NUMBER, .offset = offsetof(struct type, member)
#define FLAG(type, member)   .kind = CORE_FLAG, .offset = offsetof(struct type, member)
#define WORD(type, member, function, count)                                                        \
	.kind = CORE_WORD, .offset = offsetof(struct type, member), .word = function, .words = count

const struct core_field core_core_fields[] = {
	{ "now_ns", NUMBER(dmonitor_core, now_ns) },
	{ "token", NUMBER(dmonitor_core, token) },
	{ "ticket", NUMBER(dmonitor_core, ticket) },
	{ "written", NUMBER(dmonitor_core, written) },
	{ "timer", NUMBER(dmonitor_core, timer_serial) },
	{ "wall_ahead_ns", NUMBER(dmonitor_core, queues.wall_ahead_ns) },
	{ "holdoff_due_ns", NUMBER(dmonitor_core, holdoff.due_ns), .section = 1 },
	{ "reserve_base_bytes", NUMBER(dmonitor_core, queues.reserve_base_bytes), .section = 3 },
	{ .name = NULL },
};

const struct core_field core_client_fields[] = {
	{ "label", TEXT(session, label) },
	{ "secret", TEXT(session, secret) },
	{ "principal", NUMBER(session, principal), .section = 1 },
	{ "addressed", FLAG(session, addressed), .section = 1 },
	{ "lease_ns", NUMBER(session, lease_ns) },
	{ "seq", NUMBER(session, seq) },
	{ "digest", NUMBER(session, digest) },
	{ "failed_seq", NUMBER(session, failed_seq) },
	{ "failed_code", WORD(session, failed_code, code_word, DMONITOR_CODE_COUNT) },
	{ "wait", WORD(session, queues.wait.kind, wait_word, WAIT_KINDS) },
	{ "wait_handle", NUMBER(session, queues.wait.handle_id) },
	{ "wait_ticket", NUMBER(session, queues.wait.ticket) },
	{ "wait_due_ns", NUMBER(session, queues.wait.deadline.due_ns) },
	{ "wait_timer", NUMBER(session, queues.wait.deadline.serial) },
	{ "wait_count", NUMBER(session, queues.wait.count) },
	{ "wait_first_id", NUMBER(session, queues.wait.first_id) },
	{ "wait_max_bytes", NUMBER(session, queues.wait.max_bytes) },
	{ "wait_reserve", FLAG(session, queues.wait.reserve) },
	{ "take_handle", NUMBER(session, queues.last.handle_id) },
	{ "take_token", NUMBER(session, queues.last.token) },
	{ "take_count", NUMBER(session, queues.last.count) },
	{ "fingerprint", NUMBER(session, fingerprint), .section = 2 },
	{ .name = NULL },
};

const struct core_field core_monitor_fields[] = {
	{ "abandoned", FLAG(monitor, abandoned) },
	{ "forgotten", NUMBER(monitor, forgotten) },
	{ "remnant_since", NUMBER(monitor, remnant_since), .section = 1 },
	{ "has_turns", FLAG(monitor, has_turns) },
	{ .name = NULL },
};

const struct core_field core_place_fields[] = {
	{ "state", WORD(place, state, state_word, PLACE_STATES) },
	{ "outcome", WORD(place, outcome, status_word, DMONITOR_STATUS_COUNT) },
	{ "reported", FLAG(place, reported), .section = 1 },
	{ "ticket", NUMBER(place, ticket) },
	{ "since_ns", NUMBER(place, since_ns) },
	{ "due_ns", NUMBER(place, deadline.due_ns) },
	{ "timer", NUMBER(place, deadline.serial) },
	{ "lend", FLAG(place, lend) },
	{ "tries", FLAG(place, tries) },
	{ "wants_variables", FLAG(place, wants_variables) },
	{ "variables_since", NUMBER(place, variables_since) },
	{ "token", NUMBER(place, token) },
	{ "tokens", NUMBER(place, tokens) },
	{ "recalled", FLAG(place, recalled) },
	{ "abandoned", FLAG(place, abandoned) },
	{ "condition", TEXT(place, condition_name) },
	{ "tells_woken", FLAG(place, tells_woken) },
	{ "woken", NUMBER(place, woken_processes) },
	{ "by_signal", FLAG(place, by_signal) },
	{ "timed_out", FLAG(place, timed_out) },
	{ "cancelled", FLAG(place, cancelled) },
	{ .name = NULL },
};

const struct core_field core_variable_fields[] = {
	{ "version", NUMBER(variable, version) },
	{ "order", NUMBER(variable, order) },
	{ .name = NULL },
};

#define FORMER(setting)                                                                            \
	{ "former_min_" #setting, NUMBER(queue, former_min.setting), .section = 1 },               \
	{                                                                                          \
		"former_max_" #setting, NUMBER(queue, former_max.setting), .section = 1            \
	}

const struct core_field core_queue_fields[] = {
	{ "name", TEXT(queue, name) },
	{ "capacity", NUMBER(queue, specified.capacity) },
	{ "item_max_bytes", NUMBER(queue, specified.item_max_bytes) },
	{ "max_deliveries", NUMBER(queue, specified.max_deliveries) },
	{ "max_bytes", NUMBER(queue, specified.max_bytes), .section = 1 },
	{ "retry_delay_ms", NUMBER(queue, specified.retry_delay_ms), .section = 1 },
	{ "max_retry_delay_ms", NUMBER(queue, specified.max_retry_delay_ms), .section = 1 },
	FORMER(capacity),
	FORMER(item_max_bytes),
	FORMER(max_deliveries),
	FORMER(max_bytes),
	FORMER(retry_delay_ms),
	FORMER(max_retry_delay_ms),
	{ "shift_ns", NUMBER(queue, shift_ns) },
	{ "discarded", FLAG(queue, discarded) },
	{ .name = NULL },
};

const struct core_field core_item_fields[] = {
	{ "put_ns", NUMBER(item_row, ready_ns) },
	{ "timed", FLAG(item_row, timed) },
	{ .name = NULL },
};

const struct core_field core_delivery_fields[] = {
	{ "state", WORD(delivery_row, state, item_word, ITEM_REMOVED + 1) },
	{ "holder", NUMBER(delivery_row, holder) },
	{ "token", NUMBER(delivery_row, token) },
	{ "deliveries", NUMBER(delivery_row, deliveries) },
	{ "ready_ns", NUMBER(delivery_row, ready_ns) },
	{ "was_failed", FLAG(delivery_row, was_failed) },
	{ .name = NULL },
};
