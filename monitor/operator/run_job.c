/* run_job.c: process creation, signals and deadlines for the processes of `dmonitor run`. */
#include "run_job.h"

#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "descendants.h"

/* SIGKILL is repeated at this interval, to catch a child forked just before the last kill. */
enum { RETRY_MS = 20 };

enum { KILL_AFTER_S = 5 };

bool run_has_valid_lease(const struct command_line *line)
{
	if (line->lease_s >= 0.2 && line->lease_s <= 3600)
		return true;
	report(0, "--lease must be from 0.2 to 3600 seconds, not %g", line->lease_s);
	return false;
}

struct run_job *run_job_new(const struct command_line *line)
{
	const double kill_after_s = line->kill_after_s < 0 ? KILL_AFTER_S : line->kill_after_s;
	struct run_job *job =
	    mmap(NULL, sizeof(*job), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (job == MAP_FAILED) {
		report(0, "cannot allocate shared memory: %s", strerror(errno));
		return NULL;
	}
	job->line = line;
	job->kill_after_ns = (int64_t)(kill_after_s * 1000 + 0.5) * DMONITOR_NS_PER_MS;
	job->status = -1;
	return job;
}

void run_job_free(struct run_job *job)
{
	munmap(job, sizeof(*job));
}

int run_exit_status(struct run_job *job)
{
	const int status = job->status;

	if (job->cause != RUN_NO_CAUSE || status == -1)
		return EXIT_NO;
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	/* Die of SIGINT as the command did, because only then does a calling shell script stop. */
	if (WTERMSIG(status) == SIGINT)
		job->end_signal = SIGINT;
	return 128 + WTERMSIG(status);
}

/* The signals that run_wait() receives. All but SIGCHLD and SIGCONT are passed to the command. */
static const int awaited_numbers[] = { SIGHUP,  SIGINT,  SIGQUIT, SIGTERM,
	                               SIGUSR1, SIGUSR2, SIGCHLD, SIGCONT };

static sigset_t awaited(void)
{
	sigset_t signals;

	sigemptyset(&signals);
	for (size_t i = 0; i < sizeof(awaited_numbers) / sizeof(*awaited_numbers); i++)
		sigaddset(&signals, awaited_numbers[i]);
	sigaddset(&signals, SIGRTMIN); /* sent by run_relay() */
	return signals;
}

void run_take_signals(struct run_job *job)
{
	const sigset_t signals = awaited();
	sigset_t blocked = signals;

	sigaddset(&blocked, SIGPIPE); /* stderr may be a closed pipe */
	sigprocmask(SIG_BLOCK, &blocked, &job->mask);
	sigemptyset(&job->ignored);
	for (int number = 1; number < NSIG; number++)
		if (sigismember(&signals, number) == 1 && signal(number, SIG_DFL) == SIG_IGN)
			sigaddset(&job->ignored, number);
}

void run_restore_signals(const struct run_job *job)
{
	for (int number = 1; number < NSIG; number++)
		if (sigismember(&job->ignored, number) == 1)
			signal(number, SIG_IGN);
	sigprocmask(SIG_SETMASK, &job->mask, NULL);
}

/* Like fork(), but share the descriptor table. Return -1 under Valgrind, which would abort. */
static pid_t fork_sharing(void)
{
	const char *preloaded = getenv("LD_PRELOAD");

	if (preloaded != NULL && strstr(preloaded, "vgpreload") != NULL)
		return -1;
#ifdef __s390__
	return (pid_t)syscall(SYS_clone, 0L, (long)(CLONE_FILES | SIGCHLD), 0L, 0L, 0L);
#else
	return (pid_t)syscall(SYS_clone, (long)(CLONE_FILES | SIGCHLD), 0L, 0L, 0L, 0L);
#endif
}

pid_t run_spawn(struct run_job *job, enum run_role role)
{
	pid_t child = fork_sharing();

	if (child < 0) {
		job->shares_descriptors = false;
		child = fork();
	}
	if (child == 0) {
		descendants_adopt();
		descendants_reserve();
		prctl(PR_SET_PDEATHSIG, SIGCHLD);
	}
	if (child >= 0)
		job->processes[role] = child == 0 ? getpid() : child;
	if (child > 0 && role == RUN_STARTER)
		job->starter = child;
	return child;
}

/* Clear a child's PID in ${job} before reaping it, so that no process signals a reused PID. */
pid_t run_reap(struct run_job *job, int *status)
{
	siginfo_t info = { 0 };

	if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0)
		return -1;
	if (info.si_pid == 0)
		return 0;
	if (job->for_item && info.si_pid != job->starter)
		job->reaped[info.si_pid == job->command ? 0 : 1 + info.si_pid % (REAPED_MAX - 1)] =
		    descendants_inspect(info.si_pid);
	if (info.si_pid == job->command)
		job->command = 0;
	if (info.si_pid == job->starter)
		job->starter = 0;
	return waitpid(info.si_pid, status, 0);
}

void run_wake(pid_t process)
{
	kill(process, SIGCHLD);
}

int64_t run_now_ns(const struct run_job *job)
{
	return job->counts_suspend ? dmonitor_clock_boot_ns() : dmonitor_clock_now_ns();
}

/* Arm a timer that wakes run_wait() at ${due_ns}, and repeats in case it is missed. A plain timeout
 * would not count time in system suspend, nor wake a stopped process. The timer can do both: the
 * process that holds the monitor has it send SIGCONT. */
static void set_timer(const struct run_job *job, enum run_role role, int64_t due_ns)
{
	static struct {
		timer_t id;
		bool exists;
	} timers[2];
	const bool boot = job->counts_suspend;
	const struct itimerspec due = { .it_value = dmonitor_clock_timespec(due_ns),
		                        .it_interval = dmonitor_clock_timespec(
		                            RETRY_MS * DMONITOR_NS_PER_MS) };
	struct sigevent event = { .sigev_notify = SIGEV_SIGNAL,
		                  .sigev_signo = role == RUN_HOLDER ? SIGCONT : SIGCHLD };

	if (!timers[boot].exists)
		timers[boot].exists = timer_create(boot ? CLOCK_BOOTTIME : CLOCK_MONOTONIC, &event,
		                                   &timers[boot].id) == 0;
	if (timers[boot].exists)
		timer_settime(timers[boot].id, TIMER_ABSTIME, &due, NULL);
}

/* Wait for a signal until ${due_ns}. The timeout is a fallback in case set_timer() fails. */
static int wait_for_signal(const struct run_job *job, enum run_role role, int64_t due_ns,
                           siginfo_t *info)
{
	const sigset_t signals = awaited();
	const int64_t left_ns = due_ns - run_now_ns(job);
	const struct timespec left =
	    dmonitor_clock_timespec(left_ns < 0                   ? 0
	                            : left_ns < DMONITOR_NS_PER_S ? left_ns
	                                                          : DMONITOR_NS_PER_S);

	if (due_ns == INT64_MAX)
		return sigwaitinfo(&signals, info);
	set_timer(job, role, due_ns);
	return sigtimedwait(&signals, info, &left);
}

struct run_signal run_wait(const struct run_job *job, enum run_role role, int64_t due_ns)
{
	siginfo_t info;
	const int number = wait_for_signal(job, role, due_ns, &info);

	if (number == SIGRTMIN && role != RUN_GUARD && info.si_code == SI_QUEUE &&
	    info.si_pid == getppid())
		return (struct run_signal){ .number = info.si_value.sival_int % NSIG,
			                    .first =
			                        (enum run_role)(info.si_value.sival_int / NSIG) };
	if (number < 0 || number == SIGCHLD || number == SIGCONT || number == SIGRTMIN)
		return (struct run_signal){ 0 };
	return (struct run_signal){ number, role, info.si_code == SI_KERNEL };
}

void run_relay(pid_t child, struct run_signal received)
{
	const union sigval value = { .sival_int = (int)received.first * NSIG + received.number };

	if (received.number != 0 && sigqueue(child, SIGRTMIN, value) != 0)
		kill(child, received.number); /* fallback if RLIMIT_SIGPENDING is reached */
}

/* Send the signal ${number} to the command and its descendants. Then send SIGCONT, so that stopped
 * processes can handle the signal; that also wakes our own helper processes. */
static void signal_command(const struct run_job *job, int number)
{
	pid_t starter;

	descendants_signal(number, job->command, job->processes, RUN_ROLES);
	descendants_signal(SIGCONT, job->command, NULL, 0);
	starter = job->starter;
	if (starter != 0 && starter != getpid())
		kill(starter, SIGCONT);
}

void run_terminate(struct run_job *job, enum run_cause cause)
{
	enum run_cause no_cause = RUN_NO_CAUSE;
	int64_t never = 0;

	atomic_compare_exchange_strong(&job->cause, &no_cause, cause);
	if (!atomic_compare_exchange_strong(&job->kill_ns, &never,
	                                    run_now_ns(job) + job->kill_after_ns))
		return;
	signal_command(job, SIGTERM);
}

int64_t run_enforce(struct run_job *job, enum run_role role)
{
	const int64_t deadline_ns = job->deadline_ns, now_ns = run_now_ns(job);
	int64_t kill_ns;

	if (role != RUN_GUARD && getppid() != job->processes[role - 1])
		run_terminate(job, RUN_KILLED);
	if (deadline_ns != 0 && now_ns >= deadline_ns - job->notice_ns)
		run_terminate(job, RUN_EXPIRING);
	kill_ns = job->kill_ns;
	if (kill_ns == 0 && deadline_ns == 0)
		return INT64_MAX;
	if (kill_ns == 0) {
		set_timer(job, role,
		          deadline_ns - job->notice_ns); /* now, as the command may start next */
		return deadline_ns - job->notice_ns;
	}
	if (deadline_ns != 0 && deadline_ns < kill_ns)
		kill_ns = deadline_ns;
	if (now_ns < kill_ns)
		return kill_ns;
	signal_command(job, SIGKILL);
	return run_now_ns(job) + RETRY_MS * DMONITOR_NS_PER_MS;
}
