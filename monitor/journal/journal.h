/* journal.h: persists the server's state, as the rows of core.h, across shutdowns and crashes. A
 * journal is in a file, or in etcd, where a server on another machine can take over. */
#ifndef DMONITOR_JOURNAL_H
#define DMONITOR_JOURNAL_H

#include <stddef.h>
#include <stdint.h>

#include "monitor/core/core.h"
#include "monitor/base/sentence.h"

struct journal;

enum journal_state { JOURNAL_AVAILABLE, JOURNAL_UNAVAILABLE, JOURNAL_FULL };

/* The journal's status. Any thread may read it, even while a write blocks the main thread. */
struct journal_health {
	_Atomic enum journal_state state;
	_Atomic int64_t size_bytes, quota_bytes; /* space used and space allowed; 0: unknown */
	_Atomic bool compaction_fails;
};

/* The commits to a file that survive a power failure, and not only a crash of the server: all,
 * none, or those that change items or variables. The names are also stored in the file. */
enum journal_sync { JOURNAL_SYNC_FULL, JOURNAL_SYNC_PROCESS, JOURNAL_SYNC_DATA };
extern const char *const journal_sync_names[];

struct journal_wishes {
	enum journal_sync sync;
	bool standby;   /* wait if another server has the file; with etcd, all servers wait */
	bool one_mount; /* all servers use the same mount, so locks work even on FUSE */
	bool no_quota;  /* the data of a journal file may fill its volume */
	struct journal_health *health; /* must outlive the journal */
	/* Called before the journal calls _exit(), so that the server can flush its log. */
	void (*on_fatal_error)(void);
	/* Called when this server can no longer confirm that it is the active one, and when it can
	 * again. NULL for the commands that serve no clients. */
	void (*suspend)(void *context, bool suspended);
	void *context;
};

/**
 * journal_open(place, wishes, journal, sentence):
 * Create a handle for the journal at ${place}: a file, or etcd://HOST:PORT,HOST:PORT/NAME. This
 * neither locks nor changes the journal.
 * Errors   an errno value, with the cause and the remedy in ${sentence}
 */
int journal_open(const char *place, const struct journal_wishes *wishes, struct journal **journal,
                 char *sentence);
void journal_close(struct journal **journal);

/* Try to become the journal's only writer, and create it if necessary. Returns 0, an error with a
 * message in ${sentence}, or EAGAIN after a short wait: the caller is a standby and must retry. */
int journal_acquire(struct journal *journal, char *sentence);

/* Whether SIGTERM or SIGINT is pending. For loops that block the main loop's signal handling. */
bool journal_stop_requested(void);

/* Whether the journal address ${place} names an etcd cluster rather than a file. */
bool journal_place_is_shared(const char *place);

/* Whether servers on several machines share the journal. Their clocks then differ, and the previous
 * server may still be replying to a client that cannot reach this one. */
bool journal_is_shared(const struct journal *journal);

/* Copy the server's identity to ${text}. It survives restarts, and with etcd also reboots. */
void journal_identity(const struct journal *journal, char *text, size_t room_bytes);

/* Whether the journal may lack acknowledged changes, as after a restore or a power failure. */
bool journal_is_old(const struct journal *journal);

/* Return why journal_is_old() is true, as a phrase for a message, such as "was overwritten with a
 * copy". Return NULL if it is false, or if the cause is a deliberate --restore. */
const char *journal_stale_reason(const struct journal *journal);

/* Read all rows into ${core}. Returns 0, or an errno value with a message in ${sentence}. */
int journal_read(struct journal *journal, struct dmonitor_core *core, char *sentence);

int journal_load_row(void *core, const struct dmonitor_row *row);

/* Terminate all sessions of a ${core} that was loaded from a snapshot, and continue its fencing
 * tokens from ${token}. If it ${holds_off}, the next server waits out their leases. Returns NULL,
 * or a message that says why the state is unusable. */
const char *journal_end_sessions(struct dmonitor_core *core, uint64_t token, bool holds_off);

/* The size of the --record file at the journal's last commit, or 0 if there was no such file. A
 * standby gets -1 while the journal is empty. */
int64_t journal_record_bytes(const struct journal *journal);

/* Commit the changes of ${core} and the size of the --record file, and check that this server still
 * owns the journal. Blocks while the disk is full or etcd is unreachable. Any other error
 * terminates the process, because no client may learn of an unwritten change. */
void journal_write(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes);

/* Reserve space for the items or variables in ${request}. Returns 0, ENOSPC, or EAGAIN: call
 * journal_check_soon() and journal_write(), which measure the space, and then try again. */
int journal_admit(struct journal *journal, struct dmonitor_core *core,
                  const struct dmonitor_request *request);

/* Make the next journal_write() check the journal even if nothing has changed. */
void journal_check_soon(struct journal *journal);

/* Return when journal_write() must next be called, even with no reply to send; INT64_MAX: never. A
 * change to ${core} is due COMMIT_DELAY_NS after the first call that sees it. */
int64_t journal_due_ns(struct journal *journal, const struct dmonitor_core *core);

/* ----- Operators' commands. They do not follow journal_acquire(), and fail instead of retrying for
 * ever. Each returns 0, or an errno value and a ${sentence}. ----- */

/* Pass a consistent snapshot to ${take}, whether or not a server is active, and set its ${format}.
 * Rows come in any order; a later row replaces or deletes an earlier one with the same key. An
 * error from ${take} is returned without a sentence. ENOENT: there is no such journal. */
int journal_dump(struct journal *journal, dmonitor_row_function *take, void *context, int *format,
                 char *sentence);

/* Replace all rows with dmonitor_core_changes() of ${core}. The journal may be missing or corrupt.
 * EBUSY: a server is active. No server ever serves the partial result of an interrupted call. */
int journal_replace(struct journal *journal, const struct dmonitor_core *core, char *sentence);

/* Make the active server of a shared journal hand over, and print the outcome to stdout. */
int journal_step_down(struct journal *journal, char *sentence);

#endif
