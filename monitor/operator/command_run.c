/*
 * command_run.c: a command that runs while a monitor is held: a lock for shell scripts.
 *
 * There are two processes of ours, so that no kill -9 leaves a command without its monitor. The
 * guard is the one that was started. Its child, the holder, has the session, and the command as a
 * child of its own. If one of them is killed the other ends the command, with all that this has
 * started; the holder gives the monitor back after that. All stay in one process group, so a
 * terminal treats them as it would the command alone.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../dmonitor.h"
#include "../wire/wire.h"
#include "commands.h"
#include "descendants.h"
#include "time_limit.h"

/* So often the server is asked whether the monitor is still ours. */
enum { CHECK_S = 1 };

/* In the environment of a command: the monitors that are held for it, each as " NAME,SERVER,PID"
 * with the holder's number. */
static const char held_variable[] = "DMONITOR_HELD";

static const char *held_before(void)
{
	const char *held = getenv(held_variable);

	return held == NULL ? "" : held;
}

/* Whether we run under a command for which the monitor is held: it would wait for us, and we for
 * it. What such a command has left behind is not under it any more. */
static bool is_held_for_us(const dmonitor_session *session, const char *name)
{
	const char *at = held_before();
	char *wanted;
	bool found = false;

	if (asprintf(&wanted, " %s,%s,", name, dmonitor_server_id(session)) < 0)
		return false;
	while (!found && (at = strstr(at, wanted)) != NULL) {
		at += strlen(wanted);
		found = descendants_have_us((pid_t)strtol(at, NULL, 10));
	}
	free(wanted);
	return found;
}

/* What guard and holder wait for, instead of dying of it. What was ignored stays so. */
static void block_signals(sigset_t *awaited, sigset_t *before)
{
	static const int numbers[] = { SIGINT, SIGQUIT, SIGTERM, SIGHUP };
	struct sigaction action;

	sigemptyset(awaited);
	sigaddset(awaited, SIGCHLD);
	for (size_t i = 0; i < sizeof(numbers) / sizeof(*numbers); i++)
		if (sigaction(numbers[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
			sigaddset(awaited, numbers[i]);
	sigprocmask(SIG_BLOCK, awaited, before);
}

/* Wait for a signal, and pass it on to ${child}; but a terminal, which is the kernel's, sends its
 * own to that as well. */
static bool pass_signal(pid_t child, const sigset_t *awaited)
{
	const struct timespec pause = { .tv_sec = CHECK_S };
	siginfo_t sent;
	const int number = sigtimedwait(awaited, &sent, &pause);

	return number > 0 && number != SIGCHLD && sent.si_code != SI_KERNEL &&
	       kill(child, number) == 0;
}

/* End as who was ended by the signal ${number}: a shell script that is interrupted goes by that. */
static int end_by(int number)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, number);
	signal(number, SIG_DFL);
	raise(number);
	sigprocmask(SIG_UNBLOCK, &signals, NULL);
	return 128 + number;
}

/* ----- the holder ----- */

static _Noreturn void become(char **words, const sigset_t *signals, const char *token,
                             const char *held)
{
	prctl(PR_SET_PDEATHSIG, SIGTERM); /* if guard and holder are killed at once */
	setenv("DMONITOR_TOKEN", token, 1);
	setenv(held_variable, held, 1);
	sigprocmask(SIG_SETMASK, signals, NULL);
	execvp(words[0], words);
	fprintf(stderr, "dmonitor: %s: %s\n", words[0], strerror(errno));
	_exit(errno == ENOENT ? 127 : 126);
}

static bool is_lost(dmonitor *monitor)
{
	const int error = dmonitor_check(monitor);

	return error == ESTALE || error == EPERM;
}

/* Until the command has ended: how, as waitpid() has it. -1: it was ended, as the monitor is lost,
 * or the ${guard}. */
static int attend(pid_t command, pid_t guard, dmonitor *monitor, const char *name,
                  const sigset_t *awaited)
{
	bool told = false;
	int status;
	pid_t ended;

	while ((ended = waitpid(-1, &status, WNOHANG)) != command) {
		const bool lost = ended == 0 && is_lost(monitor);

		if (lost)
			fprintf(stderr,
			        "dmonitor: lost monitor %s; terminating the command (this client "
			        "was evicted or exceeded --max-hold-ms, or the server was "
			        "unreachable or restarted)\n",
			        name);
		if (lost || getppid() != guard) {
			descendants_end();
			return -1;
		}
		if (ended == 0)
			told = pass_signal(command, awaited) || told;
	}
	/* What it leaves behind by itself may go on. */
	if (told || WIFSIGNALED(status))
		descendants_end();
	return status;
}

static int run(dmonitor *monitor, const dmonitor_session *session, const struct command_line *line,
               pid_t guard)
{
	const char *name = line->words[0];
	sigset_t awaited, before;
	char token[24], *held;
	int status = -1;
	pid_t command = -1;

	snprintf(token, sizeof(token), "%" PRIu64, dmonitor_token(monitor));
	block_signals(&awaited, &before);
	if (asprintf(&held, "%s %s,%s,%d", held_before(), name, dmonitor_server_id(session),
	             (int)getpid()) >= 0) {
		command = fork();
		if (command == 0)
			become(line->words + 1, &before, token, held);
		free(held);
	}
	if (command < 0)
		fprintf(stderr, "dmonitor: cannot create a process: %s\n", strerror(errno));
	else
		status = attend(command, guard, monitor, name, &awaited);
	return status;
}

static int hold(const struct command_line *line, pid_t guard)
{
	const struct time_limit limit = time_limit_start(line);
	const char *name = line->words[0], *label = basename(line->words[1]);
	const struct dmonitor_options options = {
		.label = dmonitor_id_valid(label) ? label : NULL,
		.connect_timeout_ms = time_limit_connect_ms(&limit),
	};
	dmonitor_session *session = NULL;
	dmonitor *monitor = NULL;
	int status, error;

	if ((error = dmonitor_connect(line->server, &options, &session)) == 0 &&
	    (error = dmonitor_open(session, name, 0, &monitor)) == 0) {
		const int64_t timeout_ms = time_limit_enter_ms(&limit);

		if (timeout_ms < 0 && is_held_for_us(session, name)) {
			fprintf(stderr,
			        "dmonitor: an enclosing 'dmonitor run' already holds %s; waiting "
			        "for it would deadlock\n",
			        name);
			dmonitor_disconnect(&session);
			return EXIT_NO;
		}
		error = dmonitor_enter_for(monitor, timeout_ms);
	}
	if (error != 0) {
		if (error != EBUSY && error != ETIMEDOUT)
			fprintf(stderr, "dmonitor: %s\n", dmonitor_error(session));
		dmonitor_disconnect(&session);
		return error == EBUSY || error == ETIMEDOUT ? line->busy_status
		                                            : exit_status_of(error);
	}
	status = run(monitor, session, line, guard);
	dmonitor_disconnect(&session);
	if (status == -1)
		return EXIT_NO;
	if (WIFSIGNALED(status))
		return WTERMSIG(status) == SIGINT ? end_by(SIGINT) : 128 + WTERMSIG(status);
	return WEXITSTATUS(status);
}

/* ----- the guard ----- */

int command_run(const struct command_line *line)
{
	const pid_t guard = getpid();
	sigset_t awaited, before;
	int status;
	pid_t holder;

	block_signals(&awaited, &before);
	descendants_adopt();
	holder = fork();
	if (holder < 0) {
		fprintf(stderr, "dmonitor: fork: %s\n", strerror(errno));
		return EXIT_NO;
	}
	if (holder == 0) {
		descendants_adopt();
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		sigprocmask(SIG_SETMASK, &before, NULL);
		return getppid() == guard ? hold(line, guard) : EXIT_NO;
	}
	while (waitpid(holder, &status, WNOHANG) == 0)
		pass_signal(holder, &awaited);
	if (!WIFSIGNALED(status))
		return WEXITSTATUS(status);
	descendants_end();
	return end_by(WTERMSIG(status));
}
