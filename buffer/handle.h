/* handle.h: what a process knows of a buffer that it has open. */
#ifndef BUFFER_HANDLE_H
#define BUFFER_HANDLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "monitor/wire/wire.h"
#include "access.h"
#include "bounded_buffer.h"
#include "storage.h"

struct bounded_buffer {
	dmonitor_session *session;
	char name[DMONITOR_NAME_BYTES + 1];
	struct access access;
	const struct storage *storage; /* NULL: it is a queue */
	void *state;                   /* the storage's */
	size_t capacity;
	size_t item_max_bytes;
	uint64_t token; /* of the last put or get */
	struct bounded_buffer_watch *watch;
	struct bounded_buffer_watch unwatched; /* where watch points if nobody wants to see */
	pid_t process;                         /* that opened it */
	void *batch;                           /* the bytes of the last batch that was received */
	uint64_t handle;                       /* of a queue, in the server */
	uint64_t reserved_token;               /* of the first item of the last reserve; 0: none */
	size_t reserved_count;
	int64_t unsettled; /* an upper bound of its reserved items */
};

/* One store, and not before what the program did earlier: a process killed in between leaves what
 * is true. */
static inline void tell(uint64_t *field, uint64_t value)
{
	__atomic_store_n(field, value, __ATOMIC_RELEASE);
}

/* Validate an item to be put: 0, EINVAL or EMSGSIZE. */
int handle_check_item(struct bounded_buffer *buffer, const void *item, size_t size_bytes);

/* Report that the buffer exists in another ${storage}, and return EEXIST. */
int handle_exists_elsewhere(const struct storage_place *place, const char *storage);

/* Say what a call lacks, of which ${buffer} or something else is NULL: returns EINVAL. */
int handle_incomplete(const struct bounded_buffer *buffer);

/* How many items there are, of which ${enough} need to be looked for. */
int handle_look(struct bounded_buffer *buffer, size_t enough, size_t *length);

/* explain.c: set the message for a storage's ${result} from an open or a later operation, and
 * return ${result}. If a call on the monitor caused the error, its message is kept. */
int explain_open(const struct storage *storage, const struct storage_place *place, int result);
int explain_use(dmonitor_session *session, const char *name, int result);

#endif
