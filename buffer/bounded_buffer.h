/*
 * bounded_buffer.h: a fixed-capacity queue between processes, protected by a monitor.
 *
 * A put waits on the condition not_full, and a get waits on not_empty. An item is a sequence of 0
 * to item_max_bytes bytes. Items are delivered in FIFO order. All processes that open a buffer must
 * specify the same capacity and item size.
 *
 * The rules in dmonitor.h on results, threads, timeouts and common errors apply, and
 * dmonitor_error() also describes failures of these calls. A handle belongs to the thread that uses
 * its session. After fork(), calls on an inherited handle return EINVAL in the child.
 *
 * A call whose outcome is unknown returns ECONNABORTED: the item was transferred either completely
 * or not at all. A get that may have removed an item has filled its outputs. A call also returns
 * ECONNABORTED if the session is lost while the call exits the monitor; the next call then returns
 * ESTALE.
 *
 * With DMONITOR_ASYNC_EXIT a call does not wait for the server to confirm its exit. If the caller
 * had already lost the monitor, the next call reports the error, and the outcome of the earlier
 * call is unknown although it returned 0. To confirm the last put, call bounded_buffer_length()
 * after it.
 *
 * With the variables storage, any call may return ECANCELED, which means that the call had no
 * effect. There are two causes. Either the server rejected the call at the start because of a
 * limit, or, with DMONITOR_ASYNC_EXIT, the server had no space for the data written by the previous
 * call. In the second case that data (the item of a put, or the buffer created by an open) is lost
 * although the previous call returned 0.
 *
 * With DMONITOR_INTERRUPTIBLE, put and get may return EINTR; no item was transferred in that case.
 */
#ifndef BOUNDED_BUFFER_H
#define BOUNDED_BUFFER_H

#include <stddef.h>
#include <stdint.h>

#include "../monitor/dmonitor.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct bounded_buffer bounded_buffer; /* a handle to a buffer in a session */

enum {
	BOUNDED_BUFFER_CAPACITY_MAX = 1 << 20,  /* the maximum capacity */
	BOUNDED_BUFFER_ITEM_BYTES_MAX = 1 << 20 /* the maximum item size */
};

/* Where the items are stored. */
enum bounded_buffer_storage {
	/* in shared memory, for the processes of one machine. The last close removes the items */
	BOUNDED_BUFFER_SHARED_MEMORY,
	/* in the monitor's variables, for processes on any machine that can reach the server. Items
	 * travel with the grant and the exit, so they need no extra messages. The server applies
	 * each operation atomically, and only for the current owner. Items remain after clients
	 * close the buffer or crash, until a get removes them, the buffer is discarded, or a server
	 * without a journal stops. The items must fit into the variable limits of one monitor: at
	 * most 16,383 items and 1 MiB minus 30 bytes, with an overhead of 20 bytes per item */
	BOUNDED_BUFFER_VARIABLES
};

/* Return the maximum capacity for items of this size in this storage, or 0 if no such buffer can be
 * opened. */
DMONITOR_API size_t bounded_buffer_capacity_max(size_t item_max_bytes,
                                                enum bounded_buffer_storage storage);

/**
 * bounded_buffer_open(session, name, capacity, item_max_bytes, storage, buffer):
 * Open the buffer ${name} on the server of ${session}, and create the buffer if it does not exist.
 * The buffer uses the monitor of the same name, opened with the session's flags. With shared
 * memory, the call also removes segments that killed servers and clients left on this machine, if
 * it is certain that no process can need them; while the server has 16 or more buffers here, only
 * some calls do so. With variables, the call completes an interrupted discard.
 *
 * A name identifies one buffer, in one storage. Shared memory is visible only to one user on one
 * machine: a process on another machine cannot detect such a buffer and must not wait for its
 * items.
 *
 * Owns     on success the caller owns *${buffer} until bounded_buffer_close(), which must be called
 *          before the session is disconnected.
 * Blocks   until the call has entered the monitor once; like bounded_buffer_discard() if it
 *          completes a discard.
 * Errors   EEXIST   the buffer exists with a different capacity or item size, or this machine can
 *                   see it in the other storage; or, with a probability of 1 in 2^64, the name of
 *                   its shared memory segment collides with that of another buffer
 *          EINVAL   ${capacity} or ${item_max_bytes} is 0 or above the maximum
 *          ENOTSUP  ${storage} is not a known storage type
 *          ENOSPC   (variables) the buffer would exceed the variable limits of one monitor; (shared
 *                   memory) /dev/shm is full
 *          others   the errors of dmonitor_open(), dmonitor_enter(), shm_open(3) and mmap(2)
 */
DMONITOR_API int bounded_buffer_open(dmonitor_session *session, const char *name, size_t capacity,
                                     size_t item_max_bytes, enum bounded_buffer_storage storage,
                                     bounded_buffer **buffer);

/**
 * bounded_buffer_close(buffer):
 * Free the handle and set *${buffer} to NULL. *${buffer} may already be NULL. With shared memory,
 * the last live process to close the buffer removes the items. If all processes that had the buffer
 * open were killed, the items remain until later users have all closed it, or until any buffer is
 * opened by a process that can tell that the server has exited.
 *
 * Blocks   like dmonitor_close(), so rarely. If the handle still has to pass on a wakeup (see
 *          ENOSPC under bounded_buffer_put()), the call blocks until it has entered the monitor.
 * Errors   the errors of dmonitor_close(); the handle is freed in any case
 */
DMONITOR_API int bounded_buffer_close(bounded_buffer **buffer);

/**
 * bounded_buffer_discard(buffer):
 * Remove the buffer and all its items for every client. The caller must still close ${buffer}. With
 * variables, all later calls on existing handles, and calls that are waiting, return ENOENT. With
 * shared memory, existing handles keep working but are not connected to a buffer that is opened
 * later under the same name. The call returns ENOENT if another client has already discarded the
 * buffer.
 *
 * With variables, the first message makes the discard effective. For a large buffer, further
 * messages delete the remaining items. If a signal or a crash interrupts this cleanup, the next
 * discard or open of the same name completes it.
 *
 * Blocks   until the call has entered the monitor once, plus once for every 4,000 items.
 * Errors   the errors of dmonitor_enter() and dmonitor_exit()
 */
DMONITOR_API int bounded_buffer_discard(bounded_buffer *buffer);

/**
 * bounded_buffer_remove(server_id, name):
 * Remove this machine's shared memory segment for the buffer ${name} on the server ${server_id}
 * (see dmonitor_server_id()). The call needs no session; use it to clean up after killing all users
 * of a buffer. Handles that are still open keep working but are not connected to a buffer that is
 * opened later under the same name.
 *
 * Blocks   never.
 * Errors   ENOENT  the segment does not exist
 *          others  the errors of shm_open(3) and shm_unlink(3)
 */
DMONITOR_API int bounded_buffer_remove(const char *server_id, const char *name);

/* Store the current number of items in *${length}. The call enters the monitor, and its errors are
 * those of bounded_buffer_put(). */
DMONITOR_API int bounded_buffer_length(bounded_buffer *buffer, size_t *length);

/* Return the maximum number of items that the buffer can hold. */
DMONITOR_API size_t bounded_buffer_capacity(const bounded_buffer *buffer);

/* Return the fencing token (see dmonitor_token()) of the critical section in which this handle
 * performed its last put or get, or 0 before the first one. A call that returned ECONNABORTED
 * counts if it reached the transfer of the item. */
DMONITOR_API uint64_t bounded_buffer_token(const bounded_buffer *buffer);

enum bounded_buffer_phase {
	BOUNDED_BUFFER_OUTSIDE,  /* not in a buffer call */
	BOUNDED_BUFFER_ENTERING, /* in the entry queue, or about to join it */
	BOUNDED_BUFFER_INSIDE,   /* holding the monitor */
	BOUNDED_BUFFER_WAITING   /* waiting on a condition, or woken and queued */
};

/* The progress of this process's operations on a buffer. Each field is updated with a single store.
 * If the structure is in shared memory, other processes can therefore see how far a killed process
 * got. */
struct bounded_buffer_watch {
	/* a value of enum bounded_buffer_phase */
	uint64_t phase;
	/* the fencing token of the latest critical section of a put or get */
	uint64_t owned;
	/* the fencing token under which the latest item transfer started */
	uint64_t token;
	/* the number of item transfers started, by put or get */
	uint64_t begun;
	/* the number of transfers completed; with variables, those whose exit returned 0 */
	uint64_t moved;
	/* (variables) the number of transfers whose exit returned ECONNABORTED. While moved +
	 * unknown is one less than begun, a transfer is in progress */
	uint64_t unknown;
	/* the number of wakeups from a condition, caused by a signal or by a failed owner */
	uint64_t waits;
	/* the number of wakeups after which the buffer was still full (put) or empty (get) */
	uint64_t futile;
};

/* Update ${watch} from now on. Its counters continue from their current values. The structure must
 * remain valid until bounded_buffer_close(). */
DMONITOR_API void bounded_buffer_watch(bounded_buffer *buffer, struct bounded_buffer_watch *watch);

/**
 * bounded_buffer_put(buffer, item, size_bytes), bounded_buffer_put_for(..., timeout_ms):
 * Append a copy of ${item}, waiting while the buffer is full. ${timeout_ms} limits the whole call
 * (0: do not wait for space; negative: no limit). Even with a timeout below 100 ms, the call waits
 * up to 100 ms to enter the monitor, but it does not use that extra time to wait for space.
 *
 * Errors   EMSGSIZE      ${size_bytes} exceeds item_max_bytes
 *          ETIMEDOUT     the buffer stayed full, the monitor stayed busy, or the server did not
 *                        reply in time; the item was not added
 *          EBUSY         ${timeout_ms} was 0 and the monitor stayed busy for 100 ms; the item was
 *                        not added
 *          ENOENT        the buffer was discarded
 *          ENOSPC        (variables) the item would exceed a server limit and was not added. If the
 *                        call had consumed a wakeup, it passes the wakeup on to other waiters. If
 *                        it cannot enter the monitor in time to do so, the next call on ${buffer}
 *                        does
 *          ECONNABORTED  the outcome is unknown
 */
DMONITOR_API int bounded_buffer_put(bounded_buffer *buffer, const void *item, size_t size_bytes);
DMONITOR_API int bounded_buffer_put_for(bounded_buffer *buffer, const void *item, size_t size_bytes,
                                        int64_t timeout_ms);

/**
 * bounded_buffer_get(buffer, item, room_bytes, size_bytes),
 * bounded_buffer_get_for(..., timeout_ms):
 * Remove the oldest item, copy it to ${item}, and store its size in *${size_bytes}, waiting while
 * the buffer is empty. ${timeout_ms} limits the whole call (0: do not wait for an item; negative:
 * no limit). The call waits for the monitor in the same way as bounded_buffer_put_for().
 *
 * Errors   EMSGSIZE      the item is larger than ${room_bytes}; it stays in the buffer
 *          ETIMEDOUT     the buffer stayed empty, the monitor stayed busy, or the server did not
 *                        reply in time; no item was removed
 *          EBUSY         ${timeout_ms} was 0 and the monitor stayed busy for 100 ms
 *          ENOENT        the buffer was discarded
 *          ECONNABORTED  the server's confirmation was lost; the outputs are filled if the item was
 *                        removed
 */
DMONITOR_API int bounded_buffer_get(bounded_buffer *buffer, void *item, size_t room_bytes,
                                    size_t *size_bytes);
DMONITOR_API int bounded_buffer_get_for(bounded_buffer *buffer, void *item, size_t room_bytes,
                                        size_t *size_bytes, int64_t timeout_ms);

#ifdef __cplusplus
}
#endif

#endif
