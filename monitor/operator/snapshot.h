/* snapshot.h: a server's monitors at about one instant, and their wait-for graph. */
#ifndef DMONITOR_SNAPSHOT_H
#define DMONITOR_SNAPSHOT_H

#include "listing.h"

struct snapshot {
	struct query *query;
	struct listing monitors; /* entries in the format of a LIST reply */
	bool complete;           /* all monitors have been fetched */
};

/* Fetch those of the ${count} monitors in ${names} that are in use, or all monitors if ${count} is
 * 0. Returns false after printing an error, and then there is nothing to free. */
bool snapshot_fetch(struct query *query, char *const *names, size_t count,
                    struct snapshot *snapshot);
void snapshot_fini(struct snapshot *snapshot);

/* Add monitors. A server older than 0.3.0 can only send all of them. False: the error has been
 * printed. */
bool snapshot_add(struct snapshot *snapshot, char *const *names, size_t count);
bool snapshot_add_all(struct snapshot *snapshot);

/* Returns NULL if the monitor ${name} is not in use or has not been fetched. */
const cJSON *snapshot_find(const struct snapshot *snapshot, const char *name);

/* The owner of ${monitor}, and its hold time; -1 without an owner. */
const cJSON *snapshot_owner(const cJSON *monitor);
int64_t snapshot_held_ms(const cJSON *monitor);

/* Sort the monitors by descending ${value}. snapshot_find() does not work afterwards. */
void snapshot_sort(const struct snapshot *snapshot, int64_t (*value)(const cJSON *monitor));

/* An actor is a client, or a thread whose sessions have the IDs X-HEX and X-HEX+N, where HEX is 16
 * hexadecimal digits and N is a decimal number. */
bool snapshot_is_thread(const char *id);
int snapshot_compare_actors(const char *left_id, const char *right_id);

/* Add and return a monitor that the client ${id} waits for, with its ${condition}, or "" in the
 * entry queue. NULL: there is none, or query->status has an error. Only a complete snapshot
 * includes the waits of the actor's other sessions. */
const cJSON *snapshot_wait(struct snapshot *snapshot, const char *id,
                           char condition[DMONITOR_NAME_BYTES + 1]);

/* Return a new array of cycles, or NULL if memory is short. A cycle is an array of references to
 * monitors, each of whose owners is queued for the next one. */
cJSON *snapshot_deadlocks(const struct snapshot *snapshot);

#endif
