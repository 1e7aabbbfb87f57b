/* core_fields.c: see core_fields.h. */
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
	{ .name = NULL },
};

const struct core_field core_client_fields[] = {
	{ "label", TEXT(session, label) },
	{ "secret", TEXT(session, secret) },
	{ "principal", NUMBER(session, principal) },
	{ "addressed", FLAG(session, addressed) },
	{ "lease_ns", NUMBER(session, lease_ns) },
	{ "seq", NUMBER(session, seq) },
	{ "digest", NUMBER(session, digest) },
	{ "failed_seq", NUMBER(session, failed_seq) },
	{ "failed_code", WORD(session, failed_code, code_word, DMONITOR_CODE_COUNT) },
	{ .name = NULL },
};

const struct core_field core_monitor_fields[] = {
	{ "abandoned", FLAG(monitor, abandoned) },
	{ "forgotten", NUMBER(monitor, forgotten) },
	{ "remnant_since", NUMBER(monitor, remnant_since) },
	{ "has_turns", FLAG(monitor, has_turns) },
	{ .name = NULL },
};

const struct core_field core_place_fields[] = {
	{ "state", WORD(place, state, state_word, PLACE_STATES) },
	{ "outcome", WORD(place, outcome, status_word, DMONITOR_STATUS_COUNT) },
	{ "reported", FLAG(place, reported) },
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
