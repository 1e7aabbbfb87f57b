/* wire_actions.h: the properties of each action, for the parser, the server and the library. */
#ifndef DMONITOR_WIRE_ACTIONS_H
#define DMONITOR_WIRE_ACTIONS_H

#include "wire.h"

/* The permission that an action requires. server/access.c enforces it. */
enum action_right {
	RIGHT_REFUSED, /* the default: no client may send the action */
	RIGHT_LISTED,  /* any client that is in the key file */
	RIGHT_USE,     /* use= for the monitor or queue */
	RIGHT_PUT,     /* use= or put= for the queue; use= to define a queue setting */
	RIGHT_LEAVE,   /* use= only if the request writes variables or signals */
	RIGHT_INSPECT, /* use= or see= for the monitor */
	RIGHT_SEE,     /* see= for the monitor, if the request names one */
	RIGHT_SEE_ANY, /* see= for the named queue, or any see= if none; reply is filtered */
	RIGHT_EVICT,   /* evict= for every monitor that the target holds or waits for */
	RIGHT_STOP
};

enum action_trait {
	ACTION_SEQUENCED = 1 << 0,     /* has a sequence number, "seq", in a session */
	ACTION_IN_SESSION = 1 << 1,    /* may name a session */
	ACTION_NEEDS_SESSION = 1 << 2, /* must name a session */
	ACTION_POLLS = 1 << 3,         /* asks for the outcome of a polling client's request */
	ACTION_TAKES_REF = 1 << 4,     /* the reply echoes the request's "ref" field */
	ACTION_WRITES_VALUES = 1 << 5, /* may have the fields "set" and "unset" */
	ACTION_READS_VALUES = 1 << 6,  /* may carry variables_since */
	ACTION_COSTLY = 1 << 7,        /* is rate-limited */
	ACTION_ON_MONITOR = 1 << 8,    /* is a sequenced request that must name a monitor */
	ACTION_ON_HANDLE = 1 << 9,     /* must name a queue and a handle */
	ACTION_WAITS = 1 << 10,        /* may carry timeout_ms */
	ACTION_ASYNC = 1 << 11         /* may carry reply: false in a session */
};

struct action_rule {
	const char *word;
	enum action_right right;
	unsigned traits;
};

/* Indexed by action. An action without a row has no word, so the parser reports it as unknown. */
extern const struct action_rule dmonitor_action_rules[DMONITOR_ACTION_COUNT];

static inline bool dmonitor_action_has(enum dmonitor_action action, enum action_trait trait)
{
	return (dmonitor_action_rules[action].traits & trait) != 0;
}

#endif
