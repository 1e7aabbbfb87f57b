/*
 * gate.h: which connections may stay: how many there are, which have said nothing valid yet, which
 * only say what is refused, and which send without waiting for answers. Pure.
 */
#ifndef DMONITOR_GATE_H
#define DMONITOR_GATE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct gate_limits {
	int64_t connections; /* at a time */
	int64_t silent_ms;   /* that a connection may take until it says something valid */
	int64_t refused;     /* messages in a row that are refused */
	int64_t unread_kib;  /* received of a connection, and not yet a whole message */
};

/* What is known of one connection. All zero before it is open. */
struct gate_entry {
	struct gate_entry *prev, *next; /* among those that have not spoken */
	int64_t since_ns;
	bool spoken;       /* it has said something valid */
	int64_t refused;   /* messages in a row */
	unsigned messages; /* since it was last looked at */
	size_t long_bytes; /* of the longest of late; earlier ones count for less and less */
	unsigned bursts;   /* looks in a row that found it flooding */
	int64_t last_pause_ns;
};

struct gate {
	struct gate_limits limits;
	struct gate_entry *silent; /* the longest first */
	int64_t open;
};

/* A connection has come. The one that must go since there are too many, or NULL: it is the longest
 * silent one, so that who speaks finds a place; else ${entry} itself. */
struct gate_entry *gate_open(struct gate *gate, struct gate_entry *entry, int64_t now_ns);
void gate_close(struct gate *gate, struct gate_entry *entry);

/* A message of ${size_bytes} was read, and is ${valid}. Whether it is time to look at how much the
 * connection has under way. */
bool gate_heard(struct gate *gate, struct gate_entry *entry, size_t size_bytes, bool valid);

/* It was answered, and ${refused}. Whether the connection must go. */
bool gate_answered(const struct gate *gate, struct gate_entry *entry, bool refused);

/* The connection that has been silent for too long, or NULL. */
struct gate_entry *gate_silent_too_long(const struct gate *gate, int64_t now_ns);

/* ${waiting_bytes} have come and were not read yet: 0, or how long to hold the connection up, as
 * who waits for answers has no more than a message or two under way; longer each time. */
int64_t gate_pause_ns(struct gate_entry *entry, size_t waiting_bytes, int64_t now_ns);

#endif
