/*
 * etcd_line.h: what the locks and the buffer of the etcd engine have in common: lines in which
 * workers wait for the same, each with a key of its lease.
 */
#ifndef PERF_ENGINES_ETCD_LINE_H
#define PERF_ENGINES_ETCD_LINE_H

#include "etcd_gateway.h"
#include "etcd_quota.h"

enum { PART_BYTES = 4 * ETCD_KEY_BYTES, REQUEST_BYTES = 8 * PART_BYTES }; /* without an item */

/* What the lines of a buffer are for. */
enum { PUT, GET, SIDES };

/* Of those who wait for the same, first come first. */
struct etcd_line {
	int64_t place; /* revision at which the own key was made; 0: not in line */
	int64_t next;  /* (buffer) number of the item that is likely to be moved next */
};

struct etcd_connection {
	struct etcd_gateway gateway;
	struct etcd_lease lease;
	struct etcd_watch *watch;
	struct etcd_quota quota;
	char *error; /* of the setup */
	size_t error_bytes;
	char name[KEYS_TEXT_BYTES];
	char puts[ETCD_KEY_BYTES];
	int64_t capacity;
	int64_t token;               /* revision of the last put or get */
	char locked[ETCD_KEY_BYTES]; /* the key of the lock that etcd's service has given */
	char *request;
	size_t request_bytes;
	struct engine_monitors monitors;
	struct etcd_line lines[];
};

/* Send the connection's request, which may write, if the quota allows it. A failure gets a message.
 */
int etcd_request(struct etcd_connection *etcd, const char *path, cJSON **answer);

/* What the range that was operation ${number} of ${transaction} has found first; NULL: nothing. */
const cJSON *etcd_found(const cJSON *transaction, int number);

int64_t etcd_revision(const cJSON *answer);

/* The worker's own key in ${line}. */
void etcd_own_key(const struct etcd_connection *etcd, size_t line, char key[ETCD_KEY_BYTES]);

/* Write two operations of a transaction: look who is before the own key, and make that, or look
 * whether it is still there. */
void etcd_line_up(const struct etcd_connection *etcd, size_t line, char text[PART_BYTES]);

/* Learn from their answer, also which key is before the own one; "": none. Errors: ESTALE: the
 * lease is lost, and the place with it. */
int etcd_lined_up(struct etcd_line *line, const cJSON *transaction, int64_t revision,
                  char before[ETCD_KEY_BYTES]);

int etcd_put(void *connection, const void *item, size_t size_bytes);
int etcd_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes);

#endif
