/* server_options.h: the command line of monitor_server. */
#ifndef DMONITOR_SERVER_OPTIONS_H
#define DMONITOR_SERVER_OPTIONS_H

#include <stddef.h>

#include "monitor/core/core.h"
#include "monitor/journal/journal.h"
#include "monitor/transport/gate.h"

/* The remedy if the default journal cannot be used. */
#define SERVER_OTHER_JOURNAL "pass --journal FILE for another journal, or --in-memory for none"

enum server_command { COMMAND_SERVE, COMMAND_BACKUP, COMMAND_RESTORE, COMMAND_STEP_DOWN };

struct server_options {
	enum server_command command;
	const char *copy_path; /* of --backup or --restore */
	char **endpoints;      /* pointing into argv */
	size_t endpoint_count;
	struct dmonitor_core_options core; /* sessions, and the gate's connections: 0: not said */
	struct gate_limits gate;
	const char *state_path;   /* NULL: tokens are not reserved */
	char *journal_state_path; /* the default for a journal file; otherwise NULL */
	int64_t state_block;      /* tokens reserved at a time */
	const char *record;       /* where to write what happens; NULL: nowhere */
	const char *journal_path; /* what the next start goes on by; NULL: nothing */
	bool standby;             /* where another server has that, wait for its end */
	bool one_mount, no_quota; /* see struct journal_wishes */
	char *default_journal; /* the journal's path if the server has chosen it; otherwise NULL */
	bool in_memory;
	enum journal_sync sync;
	int64_t grace_ms;         /* how long clients may then take to come back */
	const char *metrics_path; /* counters for Prometheus; NULL: nowhere */
	const char *http_address; /* NULL: no HTTP endpoint */
	bool any_renewal;         /* a reload accepts every certificate that loads */
	bool allow_plain;         /* admit every client of an unauthenticated endpoint */
	const char *group;        /* whose local members are admitted; NULL: none */
	bool no_spin;             /* sleep as soon as there is no input */
	bool log;                 /* tell of ends, though journald may not read it */
};

/* Read the command line. Returns -1 to go on, or the status to exit with, all having been said. */
int server_options_read(int argc, char **argv, struct server_options *options);
void server_options_fini(struct server_options *options);

#endif
