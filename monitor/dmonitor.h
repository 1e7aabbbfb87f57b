/*
 * dmonitor.h: monitors for processes that share no memory.
 *
 * A monitor_server owns named monitors, each a lock with any number of named condition variables.
 * A process opens a session to the server, opens monitors through it, and uses them as it would
 * use a pthread mutex with its condition variables.
 *
 * For every function here, unless its own comment says otherwise:
 *
 * Result   0, or a positive errno value. On failure the outputs are untouched.
 * Thread   handles of one session belong to one thread at a time; different sessions are
 *          independent. After fork() the child's calls on inherited handles give EINVAL, except
 *          that closing and disconnecting just null the caller's pointer. No call is a
 *          cancellation point: a thread that is cancelled in one ends after it.
 * Errors   EINVAL     an argument is NULL or out of range, or the handle was inherited by fork()
 *          ENOMEM     out of memory
 *          ESTALE     the session is lost, and with it all that it owned; only
 *                     dmonitor_disconnect() is of use now. Any call ends so when the server has
 *                     not answered a beat for a whole lease
 *          EPROTO     the server's answer makes no sense to this library
 *          ENOSPC     the server refused for a limit of its own
 * Names    of monitors, conditions and variables: 1 to 128 bytes of A-Z a-z 0-9 . _ : / @ -
 *          (else EINVAL; longer ones ENAMETOOLONG).
 * Time     time-outs are in milliseconds; a negative one means no limit.
 *
 * The library never prints, exits or aborts on what the network sends. A session is one socket.
 * While a process has sessions there is one thread of the library's, with all signals blocked: it
 * keeps their leases alive while the program is away in its own code, and makes lost connections
 * anew. What was under way then is said again, and done once; until the server has confirmed that
 * the session lives, nothing is claimed to be owned. A name that has to be looked up takes another
 * thread meanwhile. The library reads and writes messages by cJSON, in that thread too: what the
 * program gives cJSON_InitHooks() must stand being called by several threads.
 *
 * A session with poll_interval_ms has no such thread and no lease: it lives while its connection
 * does. Where that is lost, it goes on if its next question reaches the server within the
 * probation; else the next call on what it owned, or waits for, gives ESTALE. A call gives up a
 * server that is silent for five seconds.
 */
#ifndef DMONITOR_H
#define DMONITOR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DMONITOR_VERSION "0.3.0"

#if defined(__GNUC__)
#define DMONITOR_API __attribute__((visibility("default")))
#else
#define DMONITOR_API
#endif

#ifdef __cplusplus
extern "C" {
#endif

typedef struct dmonitor_session dmonitor_session; /* one connection to a server */
typedef struct dmonitor dmonitor;                 /* one named monitor, seen through a session */

/* Flags: in dmonitor_options.flags for all monitors of a session, in dmonitor_open() for one. */
enum dmonitor_flags {
	/* enter counts; wait gives up all levels and restores them */
	DMONITOR_RECURSIVE = 1 << 0,
	/* exit does not wait for the server's confirmation; a failure shows at the next enter or
	 * the last close of that monitor, or else when the session is disconnected */
	DMONITOR_ASYNC_EXIT = 1 << 1,
	/* a signal handler that runs ends enter and wait with EINTR (from wait: the lock is held),
	 * and connect if it is one of the session's */
	DMONITOR_INTERRUPTIBLE = 1 << 2,
	/* the monitor may stay with this session after exit, and be entered again without a
	 * message, until somebody else wants it. An exit then confirms nothing unless it has
	 * something to tell. With DMONITOR_ASYNC_EXIT that waits, too: what several exits wrote is
	 * written at once, or lost with the process. Who dies within 10 ms of its last exit counts
	 * as one that died inside; who is stopped then keeps others out for its lease.
	 * dmonitor_check() confirms all uses before the present one, and what they wrote. Of no
	 * effect with poll_interval_ms */
	DMONITOR_LEND = 1 << 3
};

/* What dmonitor_connect() may be told. Zero means the default, for every field. Later versions may
 * have more fields, at the end: initialise all of it. */
struct dmonitor_options {
	const char *process_id; /* unique on the server, 1 to 255 bytes; default host-pid-random */
	const char *label;      /* what operators see; default the program's name */
	int64_t connect_timeout_ms; /* default 5000 */
	int64_t lease_ms;           /* 200 to 3,600,000; default: the server's (5000) */
	int64_t poll_interval_ms; /* > 0: ask every so often instead of being told; no lease then */
	unsigned flags;           /* of enum dmonitor_flags */
	const char *history_path; /* a file that each call is appended to, for monitor_check */
};

/**
 * dmonitor_connect(endpoint, options, session):
 * Open a session to the server at ${endpoint} ("tcp://host:port", "ipc://path" or "ipc://@name").
 * ${options} may be NULL and is not kept. With "zeromq+" before it the session goes over libzmq,
 * which has threads of its own, survives no fork(), and may end a process that lacks descriptors.
 * "curve+tcp://host:port?keys=FILE" does so encrypted, with the keys that `dmonitor keygen` has
 * made; without "?keys=" FILE is what the environment has as DMONITOR_KEYS. Several endpoints may
 * stand between commas, where one server takes over from another: they are tried in turn.
 *
 * Owns     on 0 the caller owns *${session} until dmonitor_disconnect().
 * Blocks   until the server has answered, at most connect_timeout_ms.
 * Errors   EHOSTUNREACH  no server answered in time
 *          EADDRINUSE    another living client uses this process_id
 *          EPROTO        what answered speaks another protocol
 *          EINTR         only with DMONITOR_INTERRUPTIBLE
 *          EMFILE, ENFILE, EAGAIN  too few file descriptors or threads are left for a session
 *          EACCES        one may not connect to the server's socket, or has not the key for it
 *          any of open(2), for history_path
 */
DMONITOR_API int dmonitor_connect(const char *endpoint, const struct dmonitor_options *options,
                                  dmonitor_session **session);

/* For dmonitor_connect() alone, which this header has tell how long ${options} are in it: so they
 * can grow, and older programs go on. */
DMONITOR_API void dmonitor_options_size_(const struct dmonitor_options *options, size_t size_bytes)
    __attribute__((weak));
#if defined(__GNUC__)
extern __inline __attribute__((__gnu_inline__, __always_inline__)) int dmonitor_connect(
    const char *endpoint, const struct dmonitor_options *options, dmonitor_session **session)
{
	int (*connect)(const char *, const struct dmonitor_options *, dmonitor_session **) =
	    dmonitor_connect;

	/* The library's, whatever the compiler may think: its name is that of this one. */
	__asm__("" : "+r"(connect));
	/* A test that has the library's functions played by its own may lack this one. */
	if (dmonitor_options_size_ != NULL)
		dmonitor_options_size_(options, sizeof(*options));
	return connect(endpoint, options, session);
}
#endif

/**
 * dmonitor_disconnect(session):
 * Exit and close all monitors of *${session}, say goodbye, free it and null *${session}, which
 * may be NULL. All its monitors' handles are invalid afterwards. An exit that the server refused,
 * one of these or an unconfirmed one before, and that no call has told of, is told here: the first.
 *
 * Blocks   at most one second, so that exits which were sent are also received.
 * Errors   ESTALE  the session had been lost before; it is freed all the same
 *          ETIMEDOUT  the server did not confirm in time; it is freed all the same
 *          ECONNABORTED  the connection was lost meanwhile, and whether exits that were sent
 *                     unconfirmed had been received is not known; it is freed all the same
 *          ENOSPC     an exit was refused for what had been set: nothing of that was written; the
 *                     session has ended properly
 */
DMONITOR_API int dmonitor_disconnect(dmonitor_session **session);

/**
 * dmonitor_open(session, name, flags, monitor):
 * Get a handle on the monitor ${name}. Nothing is sent: a monitor comes into being at first use.
 * Opening a name again gives the same handle, which then wants closing twice.
 *
 * Owns     on 0 the caller owns *${monitor} until dmonitor_close() or dmonitor_disconnect().
 * Blocks   no.
 * Errors   EINVAL  also: ${name} is open in this session with other flags
 */
DMONITOR_API int dmonitor_open(dmonitor_session *session, const char *name, unsigned flags,
                               dmonitor **monitor);

/**
 * dmonitor_close(monitor):
 * Give the handle back and null *${monitor}, which may be NULL. The last close of a monitor that
 * is entered exits first, on all levels.
 *
 * Blocks   as dmonitor_exit().
 * Errors   those of dmonitor_exit(), or of an unconfirmed exit before; the handle is freed all the
 *          same
 */
DMONITOR_API int dmonitor_close(dmonitor **monitor);

/**
 * dmonitor_enter(monitor), dmonitor_enter_for(monitor, timeout_ms):
 * Become the owner of ${monitor}, after those who have waited longer. Wait at most ${timeout_ms};
 * 0 means try.
 *
 * Owns     on 0 the caller owns the monitor until dmonitor_exit() or dmonitor_wait().
 * Blocks   until the monitor is ours or the time is over.
 * Errors   EDEADLK       the caller is inside already (not with DMONITOR_RECURSIVE)
 *          EBUSY         ${timeout_ms} was 0 and the monitor has an owner
 *          ETIMEDOUT     not granted in time; the caller is not in line any more
 *          EINTR         only with DMONITOR_INTERRUPTIBLE; the caller is not in line any more
 *          ECONNABORTED  the server did not say in time how it went; if the monitor was granted
 *                        after all, the library gives it back by itself. With poll_interval_ms
 *                        the caller enters again, and has kept its place, or disconnects
 */
DMONITOR_API int dmonitor_enter(dmonitor *monitor);
DMONITOR_API int dmonitor_enter_for(dmonitor *monitor, int64_t timeout_ms);

/**
 * dmonitor_exit(monitor):
 * Give up the monitor; who waits longest is its next owner. Signals held back go with it.
 *
 * Blocks   until the server has confirmed; not at all with DMONITOR_ASYNC_EXIT.
 * Errors   EPERM         the caller is not the owner
 *          ECONNABORTED  the server did not confirm; the monitor is given up all the same
 */
DMONITOR_API int dmonitor_exit(dmonitor *monitor);

/**
 * dmonitor_wait(monitor, condition), dmonitor_wait_for(monitor, condition, timeout_ms):
 * Give up the monitor and begin to wait on ${condition}, in one step; return owning the monitor
 * again after a signal or broadcast, or after ${timeout_ms}. Others may have run in between
 * (signal-and-continue): test the predicate again, in a loop.
 *
 * Owns     on 0, ETIMEDOUT and EINTR the caller owns the monitor, with a new token.
 * Blocks   until signalled, and then until the monitor is ours: perhaps longer than ${timeout_ms}.
 * Errors   EPERM      the caller is not the owner
 *          ETIMEDOUT  no signal took effect in time; the monitor is held. A signal takes effect
 *                     when its sender leaves the monitor: one given just before the deadline may
 *                     come too late for this caller, and goes to the next who waits
 *          EINTR      only with DMONITOR_INTERRUPTIBLE; the monitor is held
 */
DMONITOR_API int dmonitor_wait(dmonitor *monitor, const char *condition);
DMONITOR_API int dmonitor_wait_for(dmonitor *monitor, const char *condition, int64_t timeout_ms);

/**
 * dmonitor_signal(monitor, condition), dmonitor_broadcast(monitor, condition):
 * Awaken who has waited longest on ${condition}, or all who wait there now. Without a waiter
 * nothing happens. As nobody can run before the caller leaves, the signal may be held back until
 * its next exit or wait, and costs no message of its own then.
 *
 * Blocks   hardly ever; with poll_interval_ms for one round trip.
 * Errors   EPERM  the caller is not the owner
 *          ECONNABORTED  only with poll_interval_ms: whether it was given is not known
 */
DMONITOR_API int dmonitor_signal(dmonitor *monitor, const char *condition);
DMONITOR_API int dmonitor_broadcast(dmonitor *monitor, const char *condition);

/**
 * dmonitor_set(monitor, variable, value, size_bytes):
 * dmonitor_get(monitor, variable, value, size_bytes):
 * dmonitor_unset(monitor, variable):
 * Write, read and remove a variable of ${monitor}: a name and any bytes, none included, which live
 * on the server from one owner to the next. A grant brings what has changed since this handle last
 * looked; what is written goes back with the next exit or wait, all of it or nothing, and costs no
 * message of its own. So what happens between an enter or wait and the next wait or exit is a
 * transaction: who dies inside leaves the variables as they were when it was granted the monitor.
 * What was written can be read at once. A variable lives until it is unset, or the server ends.
 * To unset one that is not there is no error.
 *
 * Owns     ${value} of set is copied. *${value} of get is the library's, never NULL, and aligned as
 *          malloc() does; valid until that variable is set or unset, the monitor is left by exit,
 *          wait or close, or a call on it gives ESTALE.
 * Blocks   no.
 * Errors   EPERM     the caller is not the owner
 *          ENOENT    (get) there is no such variable
 *          EMSGSIZE  (set, unset) it is longer than a monitor's variables may be together, or
 *                    all that was written since the grant is too much to be named in one message
 *                    (some 1,000 variables)
 *          ENOSPC    (set) the monitor would have too many variables (16,384), or too many bytes
 *                    of names and values (1 MiB), or what less the server allows
 *          ENOMEM    also: there was none for what the last grant brought; the next one brings it
 * What a set would exceed only together with other monitors (a limit of the whole server) shows
 * when it is to be written: wait gives ENOSPC, and the caller is still the owner; exit gives
 * ENOSPC, and the monitor is given up without anything written or signalled.
 */
DMONITOR_API int dmonitor_set(dmonitor *monitor, const char *variable, const void *value,
                              size_t size_bytes);
DMONITOR_API int dmonitor_get(dmonitor *monitor, const char *variable, const void **value,
                              size_t *size_bytes);
DMONITOR_API int dmonitor_unset(dmonitor *monitor, const char *variable);

/**
 * dmonitor_next(monitor, variable, next):
 * Go through the variables of ${monitor}: *${next} is the name of the one after ${variable}, or of
 * the first if that is NULL, in no order that means anything. Those that one has come to may be
 * set and unset on the way.
 *
 * Owns     *${next} is the library's, valid until the monitor is left by exit, wait or close, or a
 *          call on it gives ESTALE.
 * Blocks   no.
 * Errors   EPERM   the caller is not the owner
 *          ENOENT  there are no more, or ${variable} has never been one
 */
DMONITOR_API int dmonitor_next(dmonitor *monitor, const char *variable, const char **next);

/**
 * dmonitor_check(monitor):
 * Ask the server whether the caller owns the monitor, now and by its present token. Good before
 * an effect that cannot be fenced by the token.
 *
 * Blocks   for one round trip.
 * Errors   EPERM  the server does not agree
 *          ECONNABORTED  the server did not answer in time
 */
DMONITOR_API int dmonitor_check(dmonitor *monitor);

/* What the last call on this handle returned, DMONITOR_WITH's exit included. Needs no lock. */
DMONITOR_API int dmonitor_last_result(const dmonitor *monitor);

/* Whether the caller is inside: as far as this library can claim, without asking the server. */
DMONITOR_API bool dmonitor_entered(const dmonitor *monitor);

/* Whether the owner before us died inside, so that what the monitor guards may be half done. */
DMONITOR_API bool dmonitor_abandoned(const dmonitor *monitor);

/* The fencing token of this ownership: it rises at every change of owner, over all monitors of the
 * server. 0 when not inside. */
DMONITOR_API uint64_t dmonitor_token(const dmonitor *monitor);

/* With DMONITOR_LEND: the token of the first use of this monitor since it was lent. What was
 * written since then with DMONITOR_ASYNC_EXIT is there whole, or not at all. Else dmonitor_token().
 */
DMONITOR_API uint64_t dmonitor_loan(const dmonitor *monitor);

/**
 * dmonitor_error(session):
 * A sentence about the session's last failed call, or, with NULL, about this thread's last failed
 * call that had no session or left none, such as dmonitor_connect(). Never NULL; valid until the
 * next call on the session.
 */
DMONITOR_API const char *dmonitor_error(const dmonitor_session *session);

/* The server's identity, HOST/BOOTID/PID/STARTTIME/RANDOM, new at each of its starts, or, where it
 * has a journal, kept/BOOTID/NUMBER, new at each of the machine's, or kept/etcd/NUMBER, never new:
 * for what several clients of one server share elsewhere. Never NULL; valid as long as the session.
 */
DMONITOR_API const char *dmonitor_server_id(const dmonitor_session *session);

/*
 * DMONITOR_WITH(monitor) { ... }
 * enters, runs the block, and exits however the block is left: at its end, by break, continue,
 * return or goto. break and continue leave only the block. Where entering fails the block is
 * skipped; dmonitor_last_result(monitor) tells how entering or exiting went. longjmp and
 * pthread_exit do not exit. For gcc and clang, in C and C++.
 */
#if defined(__GNUC__)
#define DMONITOR_WITH(monitor)                                                                     \
	for (dmonitor * DMONITOR_NAME_(dmonitor_with_, __LINE__) __attribute__((                   \
	                    cleanup(dmonitor_with_exit_))) = dmonitor_with_enter_(monitor);        \
	     DMONITOR_NAME_(dmonitor_with_, __LINE__);                                             \
	     dmonitor_with_exit_(&DMONITOR_NAME_(dmonitor_with_, __LINE__)))
#define DMONITOR_NAME_(prefix, line)  DMONITOR_PASTE_(prefix, line)
#define DMONITOR_PASTE_(prefix, line) prefix##line
#endif

/* For DMONITOR_WITH alone: enter, NULL where that fails; exit unless *${monitor} is NULL, and
 * null it. */
DMONITOR_API dmonitor *dmonitor_with_enter_(dmonitor *monitor);
DMONITOR_API void dmonitor_with_exit_(dmonitor **monitor);

#ifdef __cplusplus
}
#endif

#endif
