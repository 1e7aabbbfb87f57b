/* process_tree.c: the kernel lists the children of each thread. */
#include "process_tree.h"

#include <dirent.h>
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/base/child.h"
#include "monitor/base/clock.h"

#define RETRY_NS (20 * DMONITOR_NS_PER_US)
/* How long a thread may take to stop. In an uninterruptible sleep it may never do so: vfork()
 * waits for the stopped child. Its pending SIGSTOP still keeps it from returning to user code. */
#define STOP_NS            (2 * DMONITOR_NS_PER_S)
#define UNINTERRUPTIBLE_NS (20 * DMONITOR_NS_PER_MS)

enum { CPU_FIELD = 39 }; /* of /proc/PID/stat */

struct task {
	char state;             /* as in ps(1); 'X' if the task does not exist */
	long long reaped_ticks; /* the CPU time of the children that its process has reaped */
	int cpu;                /* on which it ran last, or -1 */
};

static FILE *open_task(pid_t process, pid_t thread, const char *name)
{
	char path[64];

	snprintf(path, sizeof(path), "/proc/%d/task/%d/%s", process, thread, name);
	return fopen(path, "re");
}

static struct task read_task(pid_t process, pid_t thread)
{
	FILE *file = open_task(process, thread, "stat");
	char text[1024] = "", state = 'X';
	long long user = 0, system = 0;

	if (file != NULL) {
		text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
		fclose(file);
	}
	const char *after_name = strrchr(text, ')');
	if (after_name != NULL)
		sscanf(after_name, ") %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %lld %lld",
		       &state, &user, &system);
	const char *field = after_name;
	for (int number = 2; field != NULL && number < CPU_FIELD; number++)
		field = strchr(field + 1, ' ');
	return (struct task){ state, user + system, field != NULL ? atoi(field) : -1 };
}

int process_tree_last_cpu(pid_t process)
{
	return read_task(process, process).cpu;
}

/* Call ${visit_thread}, unless it is NULL, for each thread of ${parent}, and then ${visit} for each
 * child. No descriptor stays open during ${visit}, so a tree can have any depth. */
static void each_child(pid_t parent,
                       void (*visit_thread)(pid_t process, pid_t thread, void *context),
                       void (*visit)(pid_t child, void *context), void *context)
{
	char path[32];
	pid_t *found = NULL, *more, child;
	size_t count = 0;

	snprintf(path, sizeof(path), "/proc/%d/task", parent);
	DIR *threads = opendir(path);
	if (threads == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(threads)) != NULL;) {
		const pid_t thread = atoi(entry->d_name);
		FILE *children = thread > 0 ? open_task(parent, thread, "children") : NULL;

		if (children == NULL)
			continue;
		if (visit_thread != NULL)
			visit_thread(parent, thread, context);
		while (fscanf(children, "%d", &child) == 1 &&
		       (more = reallocarray(found, count + 1, sizeof(*found))) != NULL)
			(found = more)[count++] = child;
		fclose(children);
	}
	closedir(threads);
	while (count > 0) /* youngest first, before it can fork again */
		visit(found[--count], context);
	free(found);
}

static void add_cpu(pid_t process, void *sum_ns)
{
	const int64_t reaped_ns =
	    read_task(process, process).reaped_ticks * (DMONITOR_NS_PER_S / sysconf(_SC_CLK_TCK));
	const int64_t cpu_ns = process_tree_cpu_ns(process);

	*(int64_t *)sum_ns += cpu_ns > 0 ? cpu_ns + reaped_ns : 0;
}

int64_t process_tree_cpu_ns(pid_t root)
{
	int64_t sum_ns = dmonitor_clock_cpu_ns(root);

	if (sum_ns >= 0)
		each_child(root, NULL, add_cpu, &sum_ns);
	return sum_ns;
}

static void note_busiest(pid_t child, void *context)
{
	pid_t *busiest = context;

	if (*busiest == 0 || process_tree_cpu_ns(child) > process_tree_cpu_ns(*busiest))
		*busiest = child;
}

pid_t process_tree_child(pid_t parent)
{
	pid_t child = 0;

	each_child(parent, NULL, note_busiest, &child);
	return child;
}

bool process_tree_has_exited(pid_t process)
{
	return read_task(process, process).state == 'Z' || kill(process, 0) != 0;
}

void process_list_add(struct process_list *list, pid_t process)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->pids[i] == process)
			return;
	pid_t *pids = process > 0 ? reallocarray(list->pids, list->count + 1, sizeof(*pids)) : NULL;

	if (pids == NULL)
		return;
	pids[list->count++] = process;
	list->pids = pids;
}

static void list_tree(pid_t root, void *list)
{
	process_list_add(list, root);
	each_child(root, NULL, list_tree, list);
}

void process_list_add_tree(struct process_list *list, pid_t root)
{
	list_tree(root, list);
}

static void list_descendants(pid_t root, void *list)
{
	each_child(root, NULL, list_tree, list);
}

void process_list_add_below_children(struct process_list *list)
{
	each_child(getpid(), NULL, list_descendants, list);
}

bool process_tree_contains(pid_t root, pid_t process)
{
	struct process_list list = { 0 };
	bool found = false;

	list_tree(root, &list);
	for (size_t i = 0; i < list.count; i++)
		found |= list.pids[i] == process;
	free(list.pids);
	return found;
}

/* One pass over a tree. */
struct pass {
	int64_t elapsed_ns; /* since the first pass */
	int64_t pid_sum;    /* changes when a process appears or disappears */
	bool running;       /* a thread has yet to stop */
};

/* A signal to the process would leave its other threads running until one thread has taken it. */
static void stop_thread(pid_t process, pid_t thread, void *context)
{
	struct pass *pass = context;
	const char state = read_task(process, thread).state;

	if (strchr("TZX", state) == NULL && syscall(SYS_tgkill, process, thread, SIGSTOP) == 0)
		pass->running |=
		    strchr("Dt", state) == NULL || pass->elapsed_ns < UNINTERRUPTIBLE_NS;
}

static void stop_tree(pid_t root, void *pass)
{
	((struct pass *)pass)->pid_sum += root;
	each_child(root, stop_thread, stop_tree, pass);
}

/* A process can fork or exit during a pass, so repeat until nothing runs and nothing changes. */
static void stop_descendants(pid_t root)
{
	const int64_t start_ns = dmonitor_clock_now_ns();
	struct pass pass = { 0 }, last;

	do {
		if (pass.running)
			dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + RETRY_NS);
		last = pass;
		pass = (struct pass){ .elapsed_ns = dmonitor_clock_now_ns() - start_ns };
		each_child(root, NULL, stop_tree, &pass);
	} while ((pass.running || pass.pid_sum != last.pid_sum) && pass.elapsed_ns < STOP_NS);
}

/* Keep a killed thread from preempting the caller. The rest of the tree would otherwise stay
 * connected for milliseconds, and a broker could send it a job that a crash would not have lost. */
static void prevent_preemption(pid_t process, pid_t thread, void *number)
{
	(void)process;
	if (*(int *)number == SIGKILL)
		sched_setscheduler(thread, SCHED_BATCH, &(struct sched_param){ 0 });
}

/* Children come first: the kernel continues a stopped process group when its parent dies. */
static void signal_tree(pid_t root, void *number)
{
	each_child(root, prevent_preemption, signal_tree, number);
	kill(root, *(int *)number);
}

void process_tree_signal_descendants(pid_t root, int number)
{
	if (number == SIGSTOP || number == SIGKILL)
		stop_descendants(root);
	if (number != SIGSTOP)
		each_child(root, NULL, signal_tree, &number);
}

/* Do not wait for a child that cannot be killed, such as one of another user. */
static void reap_child(pid_t child, void *reaped)
{
	*(bool *)reaped |= kill(child, SIGKILL) == 0 && child_wait(child) != -1;
}

/* The guardian's body. All signals are blocked. */
static _Noreturn void guard(pid_t child, sigset_t *signals)
{
	int status = 0;

	prctl(PR_SET_NAME, "guardian");
	for (pid_t exited; (exited = waitpid(-1, &status, WNOHANG)) != child && exited != -1;)
		if (exited == 0 && sigwaitinfo(signals, NULL) == SIGTERM) {
			process_tree_signal_descendants(getpid(), SIGKILL);
			kill(child, SIGKILL);
		}
	for (bool reaped = true; reaped;) {
		reaped = false;
		process_tree_signal_descendants(getpid(), SIGKILL);
		each_child(getpid(), NULL, reap_child, &reaped);
	}
	kill(-child, SIGKILL); /* for kernels that do not list children */
	if (WIFSIGNALED(status)) {
		prctl(PR_SET_DUMPABLE, 0UL); /* keep the child's core file */
		signal(WTERMSIG(status), SIG_DFL);
		sigdelset(signals, WTERMSIG(status));
		sigprocmask(SIG_SETMASK, signals, NULL);
		raise(WTERMSIG(status));
	}
	_exit(WEXITSTATUS(status));
}

void process_tree_guard(void)
{
	sigset_t all, before;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &before);
	prctl(PR_SET_PDEATHSIG, SIGTERM);
	prctl(PR_SET_CHILD_SUBREAPER, 1UL);
	/* The guardian must survive a SIGKILL to its parent's group, or to its child's. */
	setpgid(0, 0);
	const pid_t child = child_fork(SIGKILL);
	if (child == -1)
		_exit(errno);
	if (child != 0)
		guard(child, &all);
	setpgid(0, 0);
	sigprocmask(SIG_SETMASK, &before, NULL);
}
