/*
 * run_job.h: what the three processes of `dmonitor run` share.
 *
 *   guard         the process that the user started; reports the exit status (command_run.c)
 *     holder      owns the session; leaves the guard's process group (run_holder.c)
 *       starter   stays in the guard's process group; forwards signals (run_starter.c)
 *         command
 *
 * Each of the three adopts orphans, so any survivor can terminate the command and its descendants.
 * They share one descriptor table, so the server sees the connection close only when the last of
 * them has exited. The holder survives a signal to the process group. The starter receives such a
 * signal together with the command, and so knows not to forward it again.
 */
#ifndef DMONITOR_RUN_JOB_H
#define DMONITOR_RUN_JOB_H

#include <signal.h>
#include <stdatomic.h>
#include <time.h>

#include "monitor/client/supervision.h"
#include "monitor/wire/wire.h"
#include "commands.h"
#include "descendants.h"

enum run_role { RUN_GUARD, RUN_HOLDER, RUN_STARTER, RUN_ROLES };

enum run_cause { RUN_NO_CAUSE, RUN_KILLED, RUN_LOST, RUN_EXPIRING };

/* The state that the processes of `dmonitor run` share in memory. Times are from run_now_ns(). */
struct run_job {
	const struct command_line *line;
	int64_t lease_ns, kill_after_ns;
	int64_t notice_ns;      /* how long before the deadline SIGTERM is sent */
	sigset_t mask, ignored; /* the inherited signal state, restored for the command */
	pid_t processes[RUN_ROLES];
	bool shares_descriptors;
	/* the job is for a queue item (`dmonitor take`): no monitor or signal relay */
	bool for_item;
	/* PIDs, so that these two can be signalled without /proc. 0: not started, or reaped. */
	_Atomic pid_t starter, command;

	/* The holder process sets the next three members before it first sets deadline_ns. */
	struct dmonitor_grant grant;
	atomic_bool counts_suspend; /* run_now_ns() includes time in system suspend */
	char server_id[DMONITOR_ID_BYTES + 1];
	_Atomic int64_t deadline_ns; /* the command must exit by then; 0: monitor not held yet */

	_Atomic enum run_cause cause;
	_Atomic int64_t kill_ns; /* when --kill-after ends; 0: not terminating */

	atomic_bool started;                     /* the command was executed */
	atomic_int status;                       /* the command's wait status; -1 until it exits */
	atomic_int end_signal;                   /* if not 0, dmonitor dies of this signal */
	struct process_facts reaped[REAPED_MAX]; /* for `take`: [0] the command; others: orphans */
};

/* The next two functions print an error message if they fail. */
bool run_has_valid_lease(const struct command_line *line);
struct run_job *run_job_new(const struct command_line *line);
void run_job_free(struct run_job *job);

/* The command's exit status as a shell reports it, or 1 if dmonitor terminated the command. */
int run_exit_status(struct run_job *job);

/* Block the signals that run_wait() receives, and note the inherited state in ${job}. */
void run_take_signals(struct run_job *job);
void run_restore_signals(const struct run_job *job);

/* As fork(), for the process of ${role}. The caller must have only one thread. */
pid_t run_spawn(struct run_job *job, enum run_role role);

/* As waitpid() for any child, with WNOHANG. */
pid_t run_reap(struct run_job *job, int *status);

/* Make run_wait() return in ${process}, unless that is stopped. */
void run_wake(pid_t process);

int64_t run_now_ns(const struct run_job *job);

struct run_signal {
	int number;          /* the signal to forward to the command; 0: none */
	enum run_role first; /* the process that received it from outside */
	bool from_terminal;
};

/* Wait for a signal, for the parent or a child to exit, or until ${due_ns}. */
struct run_signal run_wait(const struct run_job *job, enum run_role role, int64_t due_ns);

/* Pass ${received} on to ${child}, whose run_wait() returns it. */
void run_relay(pid_t child, struct run_signal received);

/* Send SIGTERM to the command and its descendants, unless a process has already done so. */
void run_terminate(struct run_job *job, enum run_cause cause);

/* Send the SIGTERM or SIGKILL that is due, and return when to call again. */
int64_t run_enforce(struct run_job *job, enum run_role role);

int run_holder(struct run_job *job);
int run_starter(struct run_job *job);

#endif
