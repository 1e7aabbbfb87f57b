/*
 * etcd_store.h: what keeps a journal in etcd going: its lease, its room, and patience in trouble.
 * These functions retry after temporary errors. store_explain() describes the errors that remain.
 */
#ifndef DMONITOR_ETCD_STORE_H
#define DMONITOR_ETCD_STORE_H

#include "monitor/journal/journal_way.h"
#include "etcd_leader.h"

/* The format of a journal during a restore. Every release refuses it. */
enum { STORE_RESTORING = 9999 };

struct store {
	struct journal journal;
	struct etcd_leader leader;
	char *place, *name;
	char number[17]; /* random, of the server */
	int format;
	int row_halvings, byte_halvings; /* of the transaction size, to fit etcd's limits */
	int renewal_result, failed_compactions;
	int64_t renewal_due_ns, compaction_due_ns, audit_due_ns;
	int64_t confirmed_ns; /* when the last successful turn was first sent */
	int64_t failing_ns;   /* since when a request has been failing; 0: it has not */
	int64_t denied_ns;    /* since when etcd has been denying access, or 0 */
	int trouble;          /* the kind of error that was logged last */
	char remedies[4096];  /* those logged since etcd last worked */
	bool checked;         /* etcd has accepted our credentials for writing */
	bool renewing, suspended, nearly_full;
};

/* Write a ${sentence} for ${result}, and return that. */
int store_explain(const struct store *store, int result, char *sentence);

/* Log a temporary error or, with 0, the recovery, and update the journal's health. */
void store_report(struct store *store, int result);

/* Whether ${result} indicates a wrong address, wrong credentials or an unsuitable etcd. */
bool store_is_misconfigured(const struct store *store, int result);

/* Whether to repeat the request that returned *${result}; if so, after a pause. */
bool store_retry(struct store *store, int *result);

/* Sleep for the interval at which a process polls etcd. */
void store_pause(void);

/* If ${context}, a store, leads: renew its lease when due, and suspend the server while it has
 * lapsed. */
void store_renew(void *context);

/* Confirm the leadership when due. After success, the server may reply to clients. */
int store_keep_leading(struct store *store);

/* As etcd_take_turn(). Frees ${operations}, which may be NULL. */
int store_take_turn(struct store *store, struct dmonitor_text *operations);

/* Pass all keys under ${prefix} to ${take}, in order. They are valid only if a later turn succeeds.
 */
int store_read(struct store *store, const char *prefix, dmonitor_row_function *take, void *context);

int store_count_rows(struct store *store, int64_t *count);

/* Take the format and identity from the key ${server}: 0, or EINVAL and a ${sentence}. */
int store_read_format(struct store *store, const struct etcd_key *server, char *sentence);

/* Write the format, with a new identity if there is none yet. */
int store_write_format(struct store *store, int format);

/* Refuse to create a journal among the rows or pieces of another: 0, or EINVAL and a ${sentence}.
 */
int store_check_name(const struct store *store, char *sentence);

/* etcd keeps all changes until it is told to forget them; a few seconds' are of use to nobody. */
void store_compact(struct store *store);

#endif
