/*
 * workers.c: worker processes that are forked, started at one instant, watched and reaped together.
 *
 * A worker says that it is ready by its own counter in shared memory and then waits on the common
 * round counter with a futex. The parent polls one descriptor for each worker's end, one for news
 * of readiness and one that interrupts it, so that it neither sleeps nor asks in turns.
 */
#include "workers.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "monitor/base/clock.h"
#include "interrupt.h"
#include "temp_dir.h"
#include "process_tree.h"
#include "workers_gate.h"

struct child {
	pid_t pid;    /* 0: not forked */
	pid_t worker; /* differs from pid if that is its guardian */
	int life_fd; /* a pipe that only it could write to: hangs up when it ends; -1 once reaped */
	int wait_status;
	bool wanted; /* it was killed on purpose */
};

struct workers {
	struct workers_plan plan;
	struct gate *gate;
	size_t gate_bytes;
	int news_fd;
	struct child *children;
	struct pollfd *polled;    /* scratch: stop, news, and one for each child */
	struct temp_dir *scratch; /* of guarded workers, or NULL */
	char error[256];
	char late[64];
};

/* What a wait is for. */
enum goal { ALL_READY, ALL_ENDED };

static void name_of(const struct workers *workers, size_t index, char *text, size_t room_bytes)
{
	if (workers->plan.name != NULL)
		workers->plan.name(workers->plan.context, index, text, room_bytes);
	else
		snprintf(text, room_bytes, "worker %zu", index);
}

static void explain_end(struct workers *workers, size_t index)
{
	const int status = workers->children[index].wait_status;
	char name[64];

	name_of(workers, index, name, sizeof(name));
	if (WIFSIGNALED(status))
		snprintf(workers->error, sizeof(workers->error), "%s was killed by signal %d (%s)",
		         name, WTERMSIG(status), strsignal(WTERMSIG(status)));
	else if (WEXITSTATUS(status) != 0)
		snprintf(workers->error, sizeof(workers->error), "%s failed: %s (exit status %d)",
		         name, strerror(WEXITSTATUS(status)), WEXITSTATUS(status));
	else
		snprintf(workers->error, sizeof(workers->error),
		         "%s exited before the other workers were ready", name);
}

/* The worker's side. Everything that this process still has of its siblings is closed; the
 * signal that ends it with its parent is asked for before anything can go wrong. One byte on
 * ${life_fd}, which is never read, confirms that to may_be_stopped(). A guarded worker sends its
 * pid before that byte. */
static _Noreturn void be_worker(struct workers *workers, size_t index, int life_fd)
{
	struct worker self = { .gate = workers->gate, .index = index, .news_fd = workers->news_fd };
	int status;

	if (workers->plan.guarded) {
		process_tree_guard();
		setenv("DMONITOR_SCRATCH", workers->scratch != NULL ? workers->scratch->path : "",
		       1);
		if (write(life_fd, &(pid_t){ getpid() }, sizeof(pid_t)) == -1)
			_exit(EOWNERDEAD);
	}
	if (write(life_fd, "", 1) != 1)
		_exit(EOWNERDEAD);
	interrupt_leave_to_parent();
	for (size_t i = 0; i < workers->plan.count; i++)
		if (workers->children[i].life_fd != -1)
			close(workers->children[i].life_fd);
	status = workers->plan.run(workers->plan.context, index, &self);
	fflush(NULL);
	_exit(status);
}

static int fork_worker(struct workers *workers, size_t index)
{
	struct child *child = &workers->children[index];
	int life[2], error = 0;

	if (pipe2(life, O_CLOEXEC) != 0)
		return errno;
	/* What is buffered would be written twice otherwise. */
	fflush(NULL);
	if ((child->pid = child_fork(SIGKILL)) == 0) {
		close(life[0]);
		be_worker(workers, index, life[1]);
	}
	if (child->pid == -1) {
		error = errno;
		child->pid = 0;
		close(life[0]);
		life[0] = -1;
	}
	/* It must be the worker's alone, also when the next one is forked. */
	close(life[1]);
	child->life_fd = life[0];
	child->worker = child->pid;
	while (error == 0 && workers->plan.guarded &&
	       read(life[0], &child->worker, sizeof(pid_t)) == -1 && errno == EINTR)
		continue;
	return error;
}

int workers_start(const struct workers_plan *plan, struct workers **result)
{
	struct workers *workers;
	int error;

	if (plan == NULL || plan->run == NULL || result == NULL || plan->count > UINT16_MAX)
		return EINVAL;
	if ((workers = calloc(1, sizeof(*workers))) == NULL)
		return ENOMEM;
	workers->plan = *plan;
	workers->plan.needed = plan->needed == 0 ? plan->count : plan->needed;
	workers->gate_bytes = sizeof(struct gate) + plan->count * sizeof(_Atomic uint32_t);
	workers->gate = mmap(NULL, workers->gate_bytes, PROT_READ | PROT_WRITE,
	                     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	workers->news_fd =
	    workers->gate == MAP_FAILED ? -1 : eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	error = workers->news_fd == -1 ? errno : 0;
	workers->children = calloc(plan->count + 1, sizeof(*workers->children));
	workers->polled = calloc(plan->count + 2, sizeof(*workers->polled));
	if (error == 0 && (workers->children == NULL || workers->polled == NULL))
		error = ENOMEM;
	if (plan->guarded) /* a worker that needs the directory reports its absence */
		(void)temp_dir_make(temp_dir_parent(TEMP_DIR_SMALL), "dmonitor-scratch",
		                    &workers->scratch);
	for (size_t i = 0; error == 0 && i < plan->count; i++)
		workers->children[i].life_fd = -1;
	for (size_t i = 0; error == 0 && i < plan->count; i++)
		error = fork_worker(workers, i);
	if (error != 0) {
		workers_free(&workers);
		return error;
	}
	*result = workers;
	return 0;
}

void workers_go(struct workers *workers, int64_t start_ns)
{
	workers_gate_open(workers->gate, start_ns);
}

/* A worker that has made itself the leader of a process group takes that group with it. */
static void release(struct child *child)
{
	kill(-child->worker, SIGKILL);
	close(child->life_fd);
	child->life_fd = -1;
}

static void reap(struct child *child)
{
	if (child->life_fd != -1 && waitpid(child->pid, &child->wait_status, WNOHANG) == child->pid)
		release(child);
}

/* How far worker ${index} is: 0 if it has reached ${goal}, or nobody needs it to; EAGAIN if not
 * yet, ECHILD if never. */
static int progress(const struct workers *workers, size_t index, enum goal goal)
{
	const struct child *child = &workers->children[index];
	const struct gate *gate = workers->gate;

	if (child->life_fd == -1) {
		if (child->wanted || (goal == ALL_ENDED && child->wait_status == 0))
			return 0;
		return ECHILD;
	}
	if (goal == ALL_READY &&
	    atomic_load(&gate->arrived[index]) == atomic_load(&gate->round) + 1)
		return 0;
	return goal == ALL_ENDED && index >= workers->plan.needed ? 0 : EAGAIN;
}

/* Look at everybody. 0 if the goal is reached; EAGAIN with the first who keeps it in *${who}. */
static int look(struct workers *workers, enum goal goal, size_t *who)
{
	int result = 0;

	for (size_t i = 0; i < workers->plan.count; i++) {
		int error;

		reap(&workers->children[i]);
		error = progress(workers, i, goal);
		if (error == 0 || (error == EAGAIN && result == EAGAIN))
			continue;
		*who = i;
		if (error == ECHILD)
			return ECHILD;
		result = EAGAIN;
	}
	return result;
}

/* Sleep until something has happened. Returns 0, EINTR by the plan's stop_fd, or ETIMEDOUT. */
static int sleep_until_news(struct workers *workers, int64_t deadline_ns)
{
	struct pollfd *polled = workers->polled;
	const int64_t left_ns = deadline_ns - dmonitor_clock_now_ns();
	const struct timespec left = dmonitor_clock_timespec(left_ns);
	uint64_t news;

	if (left_ns <= 0)
		return ETIMEDOUT;
	polled[0] = (struct pollfd){ .fd = workers->plan.stop_fd, .events = POLLIN };
	polled[1] = (struct pollfd){ .fd = workers->news_fd, .events = POLLIN };
	/* Only POLLHUP matters, and it needs no request. */
	for (size_t i = 0; i < workers->plan.count; i++)
		polled[2 + i] = (struct pollfd){ .fd = workers->children[i].life_fd };
	if (ppoll(polled, workers->plan.count + 2, &left, NULL) == -1)
		return errno == EINTR ? 0 : errno;
	if (polled[0].revents != 0)
		return EINTR;
	(void)eventfd_read(workers->news_fd, &news);
	return 0;
}

static int await(struct workers *workers, int64_t timeout_ns, enum goal goal)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	const int64_t deadline_ns =
	    timeout_ns < 0 || timeout_ns > INT64_MAX - now_ns ? INT64_MAX : now_ns + timeout_ns;
	size_t who = 0;
	int error;

	while ((error = look(workers, goal, &who)) == EAGAIN)
		if ((error = sleep_until_news(workers, deadline_ns)) != 0)
			break;
	switch (error) {
	case 0:
		break;
	case ECHILD:
		explain_end(workers, who);
		break;
	case ETIMEDOUT:
		name_of(workers, who, workers->late, sizeof(workers->late));
		snprintf(workers->error, sizeof(workers->error), "%s %s in time", workers->late,
		         goal == ALL_READY ? "was not ready" : "did not finish");
		break;
	case EINTR:
		snprintf(workers->error, sizeof(workers->error), "interrupted");
		break;
	default:
		snprintf(workers->error, sizeof(workers->error), "cannot wait for workers: %s",
		         strerror(error));
	}
	return error;
}

int workers_await_ready(struct workers *workers, int64_t timeout_ns)
{
	return await(workers, timeout_ns, ALL_READY);
}

int workers_await_end(struct workers *workers, int64_t timeout_ns)
{
	return await(workers, timeout_ns, ALL_ENDED);
}

/* Whether ${child} has set its parent-death signal, or exited, within ${timeout_ms}. A worker that
 * is stopped earlier stays stopped for ever if the parent dies. */
static bool may_be_stopped(const struct child *child, int timeout_ms)
{
	struct pollfd life = { .fd = child->life_fd, .events = POLLIN };
	int ready;

	while ((ready = poll(&life, 1, timeout_ms)) == -1 && errno == EINTR)
		continue;
	return ready == 1;
}

int workers_kill(struct workers *workers, size_t index, int signal_number)
{
	struct child *child;

	if (index >= workers->plan.count)
		return EINVAL;
	child = &workers->children[index];
	if (child->life_fd == -1)
		return 0;
	if (signal_number == SIGSTOP && !may_be_stopped(child, -1))
		return errno;
	if (signal_number != SIGSTOP && signal_number != SIGCONT)
		child->wanted = true;
	if (workers->plan.guarded &&
	    (signal_number == SIGSTOP || signal_number == SIGCONT || signal_number == SIGKILL)) {
		process_tree_signal_descendants(child->pid, signal_number);
		kill(-child->worker, signal_number); /* for kernels that do not list children */
		return 0;
	}
	return kill(child->worker, signal_number) == 0 ? 0 : errno;
}

/* Kill it if it still runs, and reap it. */
static void end(struct child *child)
{
	if (child->pid == 0 || child->life_fd == -1)
		return;
	kill(child->pid, child->pid == child->worker ? SIGKILL : SIGTERM);
	child->wait_status = child_wait(child->pid);
	release(child);
}

int workers_end(struct workers *workers, size_t index)
{
	struct child *child;
	bool unwanted;

	if (index >= workers->plan.count)
		return EINVAL;
	child = &workers->children[index];
	end(child);
	unwanted = !child->wanted && child->pid != 0 && child->wait_status != 0 &&
	           !(WIFSIGNALED(child->wait_status) && WTERMSIG(child->wait_status) == SIGKILL);
	if (unwanted)
		explain_end(workers, index);
	child->wanted = true;
	return unwanted ? ECHILD : 0;
}

int workers_replace(struct workers *workers, size_t index)
{
	if (index >= workers->plan.count)
		return EINVAL;
	workers_end(workers, index);
	workers->children[index] = (struct child){ .life_fd = -1 };
	atomic_store(&workers->gate->arrived[index], 0);
	return fork_worker(workers, index);
}

int workers_check(struct workers *workers)
{
	for (size_t i = 0; i < workers->plan.count; i++) {
		reap(&workers->children[i]);
		if (workers->children[i].life_fd == -1 && !workers->children[i].wanted) {
			explain_end(workers, i);
			return ECHILD;
		}
	}
	return 0;
}

pid_t workers_pid(const struct workers *workers, size_t index)
{
	return workers->children[index].worker;
}

int64_t workers_descendants_cpu_ns(const struct workers *workers, size_t index)
{
	const struct child *child = &workers->children[index];

	if (!workers->plan.guarded || child->life_fd == -1)
		return 0;
	return process_tree_cpu_ns(child->pid) - dmonitor_clock_cpu_ns(child->pid) -
	       dmonitor_clock_cpu_ns(child->worker);
}

bool workers_ended(const struct workers *workers, size_t index, int *wait_status)
{
	if (workers->children[index].life_fd != -1)
		return false;
	*wait_status = workers->children[index].wait_status;
	return true;
}

const char *workers_late(const struct workers *workers)
{
	return workers->late;
}

const char *workers_error(const struct workers *workers)
{
	return workers->error;
}

void workers_free(struct workers **address)
{
	struct workers *workers = *address;

	*address = NULL;
	if (workers == NULL)
		return;
	/* Stop all first, or the later ones would react to the deaths of the earlier ones.
	 * A worker that is still starting holds nothing, so no other worker notices its death. */
	for (size_t i = 0; workers->children != NULL && i < workers->plan.count; i++)
		if (workers->children[i].pid != 0)
			workers_kill(workers, i,
			             may_be_stopped(&workers->children[i], 0) ? SIGSTOP : SIGKILL);
	for (size_t i = 0; workers->children != NULL && i < workers->plan.count; i++)
		end(&workers->children[i]);
	temp_dir_remove(&workers->scratch);
	free(workers->polled);
	free(workers->children);
	close(workers->news_fd);
	munmap(workers->gate, workers->gate_bytes);
	free(workers);
}
