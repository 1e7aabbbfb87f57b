/*
 * test_namespaces.c: items in shared memory survive until the server exits, even if clients cannot
 * see its process or see another one with its PID. This happens in containers that share /dev/shm
 * and the host name. Cases are skipped if the system does not permit their namespaces.
 */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "sim/process/server_process.h"
#include "buffer/bounded_buffer.h"
#include "buffer/segment.h"
#include "buffer/test/support/live.h"

enum { CAPACITY = 2, ITEM_MAX = 8, NOBODY = 65534, NOT_ALLOWED = 100 };

/* The isolation of a test process. */
struct container {
	int namespaces;           /* for unshare(2) */
	const char *proc_options; /* mount options for a new /proc; NULL: keep the old one */
	const char *clock;        /* the text for timens_offsets; may be NULL */
	uid_t user;               /* the user and group ID; 0: unchanged */
};

static const struct container here = { .namespaces = 0 };

/* The server's endpoint, which the clients inherit through fork(). */
static char endpoint[128];

static int shift_clock(const char *shift)
{
	const int fd = open("/proc/self/timens_offsets", O_WRONLY | O_CLOEXEC);
	const ssize_t written = write(fd, shift, strlen(shift));

	close(fd);
	return written == (ssize_t)strlen(shift) ? 0 : -1;
}

/* Create the namespaces. Only the caller's children join a new PID or time namespace. */
static bool unshare_namespaces(const struct container *container)
{
	const int user = geteuid() == 0 ? 0 : CLONE_NEWUSER;

	return container->namespaces == 0 ||
	       (unshare(user | container->namespaces) == 0 &&
	        (container->clock == NULL || shift_clock(container->clock) == 0));
}

/* Switch to ${user}, unless it is 0. Drop the groups too, because a /proc mounted with hidepid
 * still shows all processes to the group root. */
static bool switch_user(uid_t user)
{
	return user == 0 || (setgroups(0, NULL) == 0 && setresgid(user, user, user) == 0 &&
	                     setresuid(user, user, user) == 0);
}

/* Mount /proc and switch the user. Call this inside the new namespaces. */
static bool set_up_container(const struct container *container)
{
	return (container->proc_options == NULL ||
	        (mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
	         mount("proc", "/proc", "proc", 0, container->proc_options) == 0)) &&
	       switch_user(container->user);
}

/* Wait for ${child}, and return its exit status, or -1 if it did not exit normally. */
static int status_of(pid_t child)
{
	int wait_status;

	if (child == -1 || waitpid(child, &wait_status, 0) != child || !WIFEXITED(wait_status))
		return -1;
	return WEXITSTATUS(wait_status);
}

/* Run ${act} in a process in ${container}, which exits without closing anything. Return the result
 * of ${act}, or NOT_ALLOWED if the container cannot be created. */
static int run(const struct container *container, int (*act)(void))
{
	const pid_t outer = fork();
	pid_t inner;

	if (outer != 0)
		return status_of(outer);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (!unshare_namespaces(container))
		_exit(NOT_ALLOWED);
	if ((inner = fork()) != 0)
		_exit(status_of(inner));
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	_exit(set_up_container(container) ? act() : NOT_ALLOWED);
}

static int open_buffer(dmonitor_session **session, bounded_buffer **buffer)
{
	const int error = dmonitor_connect(endpoint, NULL, session);

	return error != 0 ? error
	                  : bounded_buffer_open(*session, "items", CAPACITY, ITEM_MAX,
	                                        BOUNDED_BUFFER_SHARED_MEMORY, buffer);
}

static int leave_an_item(void)
{
	dmonitor_session *session;
	bounded_buffer *buffer;
	const int error = open_buffer(&session, &buffer);

	return error != 0 ? error : bounded_buffer_put(buffer, "x", 1);
}

static int take_the_item(void)
{
	dmonitor_session *session;
	bounded_buffer *buffer;
	char item[ITEM_MAX];
	size_t size;
	const int error = open_buffer(&session, &buffer);

	return error != 0 ? error : bounded_buffer_get_for(buffer, item, sizeof(item), &size, 0);
}

/* Remove stale segments, as a client of another server does when it opens a buffer. */
static int clean(void)
{
	segment_clean("");
	return 0;
}

/* Assert that items pass between clients inside and outside ${container}, although a cleanup runs
 * in the container in between. The server runs outside. */
static void assert_items_stay(const struct container *container)
{
	const struct container outside = { .user = container->user };
	const int cleaned = run(container, clean);

	if (cleaned == NOT_ALLOWED)
		skip();
	assert_int_equal(cleaned, 0);
	assert_int_equal(run(&outside, leave_an_item), 0);
	assert_int_equal(run(container, clean), 0);
	assert_int_equal(run(container, take_the_item), 0);
	assert_int_equal(run(container, leave_an_item), 0);
	assert_int_equal(run(container, clean), 0);
	assert_int_equal(run(&outside, take_the_item), 0);
}

static void items_stay_in_another_pid_namespace(void **state)
{
	const struct container container = { .namespaces = CLONE_NEWPID | CLONE_NEWNS,
		                             .proc_options = "" };

	(void)state;
	assert_items_stay(&container);
}

static void items_stay_where_proc_hides_the_server(void **state)
{
	const struct container container = { .namespaces = CLONE_NEWNS,
		                             .proc_options = "hidepid=2",
		                             .user = NOBODY };

	(void)state;
	if (geteuid() != 0)
		skip();
	assert_items_stay(&container);
}

static void items_stay_where_the_server_started_at_another_time(void **state)
{
	const struct container container = { .namespaces = CLONE_NEWTIME,
		                             .clock = "boottime 86400 0" };

	(void)state;
	assert_items_stay(&container);
}

/* Open a buffer in a container that has no /dev/shm. */
static int open_without_shared_memory(void)
{
	dmonitor_session *session;
	bounded_buffer *buffer;
	int error;

	if (mount("none", "/dev", "tmpfs", 0, NULL) != 0)
		return NOT_ALLOWED;
	error = open_buffer(&session, &buffer);
	return error == ENOENT && strstr(dmonitor_error(session), "no /dev/shm") != NULL ? 0 : 1;
}

static void missing_shared_memory_is_reported(void **state)
{
	const struct container container = { .namespaces = CLONE_NEWPID | CLONE_NEWNS,
		                             .proc_options = "" };
	const int result = run(&container, open_without_shared_memory);

	(void)state;
	if (result == NOT_ALLOWED)
		skip();
	assert_int_equal(result, 0);
}

/* Run a server and its clients while /proc belongs to an outer PID namespace, so that /proc/PID
 * does not describe their processes. */
static int use_private_server(void)
{
	const struct server_process_options options = { .program = getenv("MONITOR_SERVER") };
	struct server_process *server;
	dmonitor_session *session;
	char sentence[512], id[256];
	int error;

	if (server_process_start(&options, &server, sentence, sizeof(sentence)) != 0)
		return ENOPKG;
	strcpy(endpoint, server_process_endpoint(server));
	if ((error = run(&here, leave_an_item)) != 0 || (error = run(&here, clean)) != 0 ||
	    (error = run(&here, take_the_item)) != 0 ||
	    (error = dmonitor_connect(endpoint, NULL, &session)) != 0)
		return error;
	strcpy(id, dmonitor_server_id(session));
	dmonitor_disconnect(&session);
	if (!live_has_segment(id, "items"))
		return ENOENT;
	/* The cleanup must still detect that the server has exited. */
	server_process_stop(&server, sentence, sizeof(sentence));
	for (int i = 0; i < 10000 && live_has_segment(id, "items"); i++)
		segment_clean("");
	return live_has_segment(id, "items") ? EEXIST : 0;
}

static void segments_go_with_a_server_of_the_same_pid_namespace(void **state)
{
	const struct container container = { .namespaces = CLONE_NEWPID };
	const int result = run(&container, use_private_server);

	(void)state;
	if (result == NOT_ALLOWED)
		skip();
	assert_int_equal(result, 0);
}

static int start_server(void **state)
{
	static const char *const all_users[] = { "--allow-plain", NULL };
	static const struct live_place place = { "tcp", BOUNDED_BUFFER_SHARED_MEMORY, all_users };

	(void)state;
	live_start(&place);
	strcpy(endpoint, live_endpoint());
	return 0;
}

static int stop_server(void **state)
{
	(void)state;
	live_stop();
	segment_clean("");
	return 0;
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start_server, stop_server)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(items_stay_in_another_pid_namespace),
		TEST(items_stay_where_proc_hides_the_server),
		TEST(items_stay_where_the_server_started_at_another_time),
		TEST(missing_shared_memory_is_reported),
		cmocka_unit_test(segments_go_with_a_server_of_the_same_pid_namespace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
