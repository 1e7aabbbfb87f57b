/* etcd_store.h: maintains a journal in etcd: its lease, its format and its space. These functions
 * retry after temporary errors. store_explain() describes the errors that remain. */
#ifndef DMONITOR_ETCD_STORE_H
#define DMONITOR_ETCD_STORE_H

#include "monitor/journal/journal_backend.h"
#include "etcd_leader.h"

/* The format version while a restore is running: so high that every server refuses the journal. */
enum { STORE_RESTORING = 9999 };

struct store {
	struct journal journal;
	struct etcd_leader leader;
	char *place, *name;
	char number[17]; /* the random part of the server's identity */
	int format;
	int row_halvings, byte_halvings; /* how often we have halved our transaction limits */
	int renewal_result, failed_compactions;
	int64_t renewal_due_ns, compaction_due_ns, audit_due_ns;
	int64_t confirmed_ns; /* when the last successful write was first sent */
	int64_t failing_ns;   /* when the current request first failed, or 0 */
	int64_t denied_ns;    /* since when etcd has been denying access, or 0 */
	int logged_error;     /* the kind of error that was logged last */
	char remedies[4096];  /* the advice that was logged since etcd last worked */
	bool checked;         /* etcd has accepted our credentials for writing */
	bool renewing, suspended, nearly_full;
};

/* Write the error message for ${result} to ${sentence}, and return the error. */
int store_explain(const struct store *store, int result, char *sentence);

/* Log a temporary error or, with 0, the recovery, and update the journal's health. */
void store_report(struct store *store, int result);

/* Whether ${result} indicates a wrong address, wrong credentials or an unsuitable etcd. */
bool store_is_misconfigured(const struct store *store, int result);

/* Return whether to retry a request that returned *${result}. Sleep briefly before a retry. */
bool store_retry(struct store *store, int *result);

void store_pause(void);

/* Renew the leader's lease when due; suspend the server if it lapses. ${context} is the store. */
void store_renew(void *context);

/* Check with etcd, if a check is due, that we still lead. On success we may reply to clients. */
int store_keep_leading(struct store *store);

/* Call etcd_take_turn() with retries, and free ${operations}, which may be NULL. */
int store_take_turn(struct store *store, struct dmonitor_text *operations);

/* Pass all keys under ${prefix} to ${take} in order. The read is not atomic, so trust it only after
 * a later store_take_turn() has shown that this server is still the leader. */
int store_read(struct store *store, const char *prefix, dmonitor_row_function *take, void *context);

int store_count_rows(struct store *store, int64_t *count);

/* Parse the format version and identity in ${server}. Returns 0, or EINVAL and a message. */
int store_read_format(struct store *store, const struct etcd_key *server, char *sentence);

/* Write the ${format} version and the server's identity, generated if missing, to NAME/server. */
int store_write_format(struct store *store, int format);

/* Return EINVAL and a message if a new journal's keys would be inside another journal's keys. */
int store_check_name(const struct store *store, char *sentence);

/* Compact etcd's history when due, because etcd otherwise keeps every revision. */
void store_compact(struct store *store);

#endif
