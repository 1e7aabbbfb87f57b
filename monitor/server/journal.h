/*
 * journal.h: the server's state, kept by which the next start goes on where this one ended, however
 * it did: in a file, or in etcd, where a server on another machine can take over. Its rows are
 * those of core.h.
 */
#ifndef DMONITOR_JOURNAL_H
#define DMONITOR_JOURNAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "../core/core.h"
#include "server_sentence.h"

struct journal;

struct journal_wishes {
	bool sync;    /* what is written survives the machine's end too, else only the server's */
	bool standby; /* where another server has it, wait for its end; in etcd all do */
};

/**
 * journal_open(place, wishes, journal, sentence):
 * Open the journal at ${place} for this server alone, or make it: a file, or
 * etcd://HOST:PORT,HOST:PORT/NAME.
 * Errors   an errno value, and what is wrong and what to do in ${sentence}
 */
int journal_open(const char *place, const struct journal_wishes *wishes, struct journal **journal,
                 char *sentence);
void journal_close(struct journal **journal);

/* Whether ${place} is in etcd. */
bool journal_place_is_shared(const char *place);

/* Whether servers on several machines have it in turn. Then each reads a clock of its own, and a
 * client that does not reach this one may still be told things by the one before. */
bool journal_is_shared(const struct journal *journal);

/* Write who the server is, the same at each start until shared memory ends. */
void journal_identity(const struct journal *journal, char *text, size_t room_bytes);

/* Whether it may lack what clients were told: a file was brought back, or the machine ended before
 * all was on disk. */
bool journal_is_old(const struct journal *journal);

/* Read all rows into ${core}: 0, or an errno value and a sentence. */
int journal_read(struct journal *journal, struct dmonitor_core *core, char *sentence);

/* How long the record was with which this state goes together; 0: there was none. */
int64_t journal_record_bytes(const struct journal *journal);

/* Write what has changed, and that the record is ${record_bytes} long then; and see that the
 * journal is still this server's. Where there is no room, or etcd does not answer, wait until there
 * is, or it does. After any other error the process ends at once: nothing may be said that is not
 * written.
 */
void journal_write(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes);

/* When journal_write() is due even if there is no reply to send; INT64_MAX: never. The first call
 * after a change to ${core} starts the delay for that change. */
int64_t journal_due_ns(struct journal *journal, const struct dmonitor_core *core);

#endif
