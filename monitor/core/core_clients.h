/* core_clients.h: read-only views of the clients, for operators and permission checks. Pointers in
 * a view are valid until the core processes its next event. */
#ifndef DMONITOR_CORE_CLIENTS_H
#define DMONITOR_CORE_CLIENTS_H

#include "core.h"

/* Store in ${origin} where ${peer} connects from, or leave it unchanged if that is unknown. */
typedef void dmonitor_origin_function(void *context, dmonitor_peer peer,
                                      struct dmonitor_origin *origin);

/* Call ${find} for each connected client now, and later for each client that connects. */
void dmonitor_core_track_origins(struct dmonitor_core *core, dmonitor_origin_function *find,
                                 void *context);

struct dmonitor_client_view {
	const char *id, *label;
	const struct dmonitor_origin *origin;
	bool connected;
};

typedef void dmonitor_client_function(void *context, const struct dmonitor_client_view *client);

/* Call ${visit} for the client ${id} or, if that is NULL, for one page of clients from ${cursor}
 * (initially 0). Returns the next cursor, or 0 at the end. A client may appear on two pages. */
int64_t dmonitor_core_clients(const struct dmonitor_core *core, const char *id, int64_t cursor,
                              dmonitor_client_function *visit, void *context);

enum dmonitor_use_kind { DMONITOR_USE_HOLD, DMONITOR_USE_WAIT, DMONITOR_USE_OPEN };

/* A monitor that a client holds or waits for, or a queue that it has open or waits for. */
struct dmonitor_use {
	enum dmonitor_use_kind kind;
	const char *name;
	bool is_queue;
	/* Only for a monitor: */
	bool lent;
	int64_t since_ms;
	const char *condition_name; /* NULL unless the client waits on a condition */
	/* Only for a queue: */
	int64_t reserved;            /* HOLD: the number of items */
	enum dmonitor_action action; /* WAIT: the pending request */
};

/* Returns true to stop the iteration. */
typedef bool dmonitor_use_function(void *context, const struct dmonitor_use *use);

/* Call ${visit} for each monitor, then each queue, of the client ${id}. True: it stopped early. */
bool dmonitor_core_uses(const struct dmonitor_core *core, const char *id,
                        dmonitor_use_function *visit, void *context);

#endif
