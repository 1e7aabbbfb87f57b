/* live.c: a real server for the tests of this folder. */
#include "live.h"

#include <dirent.h>
#include <errno.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cjson/cJSON.h>
#include <cmocka.h>

#include "sim/process/server_process.h"
#include "monitor/base/clock.h"
#include "status.h"

static struct server_process *server;
static bool killed; /* by live_kill_server() */

/* What endpoints begin with where both ends go over libzmq. */
static const char *way(void)
{
	return getenv("WAY") == NULL ? "" : getenv("WAY");
}

static int start(void **state, const char *transport, const char *const *arguments)
{
	char bind[160], sentence[512];
	const struct server_process_options options = { .bind = bind, .arguments = arguments };

	killed = false;
	strcpy(bind, way());
	assert_int_equal(server_process_endpoint_for(transport, bind + strlen(bind), 128), 0);
	if (server_process_start(&options, &server, sentence, sizeof(sentence)) != 0)
		fail_msg("%s", sentence);
	*state = strdup(server_process_endpoint(server) + strlen(way()));
	return 0;
}

int live_start_tcp(void **state)
{
	return start(state, "tcp", NULL);
}

int live_start_with(void **state, const char *const *arguments)
{
	return start(state, "tcp", arguments);
}

int live_start_ipc(void **state)
{
	return start(state, "ipc", NULL);
}

int live_stop(void **state)
{
	char sentence[512];

	free(*state);
	if (server_process_stop(&server, sentence, sizeof(sentence)) != 0 && !killed)
		fail_msg("%s", sentence);
	return 0;
}

void live_kill_server(void)
{
	assert_int_equal(kill(live_server(), SIGKILL), 0);
	killed = true;
}

pid_t live_server(void)
{
	return server_process_pid(server);
}

void live_restart(void)
{
	char error[512];

	killed = false;
	if (server_process_restart(server, error, sizeof(error)) != 0)
		fail_msg("%s", error);
}

dmonitor_session *live_connect(const char *endpoint, const struct dmonitor_options *options)
{
	dmonitor_session *session = NULL;
	char whole[256];

	snprintf(whole, sizeof(whole), "%s%s", way(), endpoint);
	if (dmonitor_connect(whole, options, &session) != 0)
		fail_msg("%s", dmonitor_error(NULL));
	return session;
}

dmonitor *live_open(dmonitor_session *session, const char *name, unsigned flags)
{
	dmonitor *monitor = NULL;

	assert_int_equal(dmonitor_open(session, name, flags, &monitor), 0);
	return monitor;
}

dmonitor *live_hold_briefly(const char *endpoint, int lease_ms, const char *name,
                            dmonitor_session **session)
{
	const struct dmonitor_options options = { .lease_ms = lease_ms };

	for (int attempt = 0; attempt < 20; attempt++) {
		dmonitor *monitor;
		int result;

		*session = live_connect(endpoint, &options);
		result = dmonitor_open(*session, name, 0, &monitor);
		if (result == 0)
			result = dmonitor_enter(monitor);
		if (result == 0)
			return monitor;
		assert_int_equal(result, ESTALE);
		dmonitor_disconnect(session);
	}
	fail_msg("no session with a lease of %d ms could enter %s", lease_ms, name);
	return NULL;
}

int64_t live_received(const char *endpoint, const char *action)
{
	return counted(endpoint, "received", action, "BEAT", "STATUS");
}

int64_t live_sent(const char *endpoint, const char *status)
{
	return counted(endpoint, "sent", status, "alive", "ok");
}

int64_t live_length(const char *endpoint, const char *monitor, const char *which)
{
	cJSON *status = ask_status(endpoint, monitor);
	const cJSON *length = cJSON_GetObjectItemCaseSensitive(status, which);
	const int64_t value = cJSON_IsNumber(length) ? (int64_t)length->valuedouble : -1;

	cJSON_Delete(status);
	return value;
}

void live_await_line(const char *endpoint, const char *monitor, int64_t length)
{
	while (live_length(endpoint, monitor, "line_length") != length)
		usleep(1000);
}

void live_await_waiters(const char *endpoint, const char *monitor, int64_t length)
{
	while (live_length(endpoint, monitor, "waiters_length") != length)
		usleep(1000);
}

pid_t live_fork_beside_threads(const char *endpoint, live_body *body, void *argument)
{
	const pid_t parent = getpid();
	const pid_t process = fork();

	assert_true(process >= 0);
	if (process > 0)
		return process;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(1);
	_exit(body(endpoint, argument));
}

/* The thread sanitizer has one of its own. */
#ifdef __SANITIZE_THREAD__
enum { THREADS_OF_ONE = 2 };
#else
enum { THREADS_OF_ONE = 1 };
#endif

static int count_threads(void)
{
	DIR *tasks = opendir("/proc/self/task");
	int count = 0;

	assert_non_null(tasks);
	for (const struct dirent *task = readdir(tasks); task != NULL; task = readdir(tasks))
		count += task->d_name[0] != '.';
	closedir(tasks);
	return count;
}

/* A thread that was joined may be seen for a moment yet; one of a session stays. */
static void check_that_there_are_no_threads(void)
{
	const int64_t due_ns = dmonitor_clock_now_ns() + 5 * DMONITOR_NS_PER_S;

	while (count_threads() > THREADS_OF_ONE) {
		if (dmonitor_clock_now_ns() > due_ns)
			fail_msg("this process has a session, and so threads, and cannot fork");
		sched_yield();
	}
}

pid_t live_fork(const char *endpoint, live_body *body, void *argument)
{
	check_that_there_are_no_threads();
	return live_fork_beside_threads(endpoint, body, argument);
}

int live_wait(const char *endpoint, void *argument)
{
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor *monitor = live_open(session, "m", 0);

	(void)argument;
	return dmonitor_enter(monitor) != 0 || dmonitor_wait(monitor, "c") != 0 ||
	       dmonitor_exit(monitor) != 0 || dmonitor_disconnect(&session) != 0;
}

void live_join(pid_t process)
{
	int status;

	while (waitpid(process, &status, 0) < 0)
		assert_int_equal(errno, EINTR);
	if (!WIFEXITED(status) || WEXITSTATUS(status) != 0)
		fail_msg("a process ended with wait status 0x%x", (unsigned)status);
}

void live_kill(pid_t process)
{
	int status;

	assert_int_equal(kill(process, SIGKILL), 0);
	assert_int_equal(waitpid(process, &status, 0), process);
	assert_true(WIFSIGNALED(status));
}

void live_run(const char *endpoint, live_body *body, void *argument, int count)
{
	pid_t processes[64];

	assert_in_range(count, 1, 64);
	for (int i = 0; i < count; i++)
		processes[i] = live_fork(endpoint, body, argument);
	for (int i = 0; i < count; i++)
		live_join(processes[i]);
}

void *live_shared(size_t size_bytes)
{
	void *memory =
	    mmap(NULL, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	assert_true(memory != MAP_FAILED);
	return memory;
}
