/*
 * test_server_process.c: servers that start, do not, will not stop, and die with their parent.
 * Scripts stand in for a server that misbehaves.
 */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/process/interrupt.h"
#include "sim/process/process_tree.h"
#include "sim/process/server_process.h"
#include "sim/test/support/orphan.h"
#include "monitor/test/support/temporary.h"

static char folder[TEMPORARY_PATH_BYTES];
static char script[TEMPORARY_PATH_BYTES + 32];
static char sentence[512];

static int make_folder(void **state)
{
	(void)state;
	if (!temporary_directory(folder))
		return 1;
	snprintf(script, sizeof(script), "%s/server", folder);
	return 0;
}

static int remove_folder(void **state)
{
	(void)state;
	unlink(script);
	return rmdir(folder);
}

static int check_nobody_left(void **state)
{
	(void)state;
	return !orphan_none();
}

static void write_script(const char *body)
{
	FILE *file = fopen(script, "w");

	assert_non_null(file);
	assert_true(fprintf(file, "#!/bin/sh\n%s\n", body) > 0);
	assert_int_equal(fclose(file), 0);
	assert_int_equal(chmod(script, 0700), 0);
}

static int start(struct server_process **server, int64_t timeout_ns)
{
	const struct server_process_options options = { .program = script,
		                                        .timeout_ns = timeout_ns };

	sentence[0] = '\0';
	return server_process_start(&options, server, sentence, sizeof(sentence));
}

static void server_starts_tells_where_and_stops(void **state)
{
	const char *const transports[] = { "tcp", "ipc" };

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		char bind[128];
		const struct server_process_options options = { .bind = bind };
		struct server_process *server = NULL;

		assert_int_equal(server_process_endpoint_for(transports[i], bind, sizeof(bind)), 0);
		if (server_process_start(&options, &server, sentence, sizeof(sentence)) != 0)
			fail_msg("%s", sentence);
		assert_memory_equal(server_process_endpoint(server), transports[i], 3);
		assert_null(strchr(server_process_endpoint(server), '*'));
		assert_true(server_process_pid(server) > 0);
		assert_true(server_process_cpu_ns(server) > 0);
		if (server_process_stop(&server, sentence, sizeof(sentence)) != 0)
			fail_msg("%s", sentence);
		assert_null(server);
	}
	assert_int_equal(server_process_endpoint_for("udp", sentence, sizeof(sentence)), EINVAL);
}

static void program_that_is_not_there_is_named(void **state)
{
	const struct server_process_options options = { .program = "/nowhere/monitor_server" };
	struct server_process *server = NULL;
	char path[64];

	(void)state;
	assert_int_equal(server_process_start(&options, &server, sentence, sizeof(sentence)),
	                 ENOENT);
	assert_string_equal(sentence, "cannot find the program /nowhere/monitor_server");
	assert_int_equal(server_process_find("/bin/sh", path, sizeof(path)), 0);
	assert_string_equal(path, "/bin/sh");
	assert_int_equal(server_process_find("/bin/sh", path, 7), ENAMETOOLONG);
}

static void what_cannot_be_executed_is_told(void **state)
{
	struct server_process *server = NULL;

	(void)state;
	write_script("");
	assert_int_equal(truncate(script, 0), 0);
	assert_int_equal(start(&server, 0), ENOEXEC);
	assert_non_null(strstr(sentence, "cannot start "));
	assert_non_null(strstr(sentence, ": Exec format error"));
}

static void server_that_ends_at_once_is_told(void **state)
{
	struct server_process *server = NULL;

	(void)state;
	write_script("exit 3");
	assert_int_equal(start(&server, 0), EPIPE);
	assert_non_null(strstr(sentence, "exited before it started listening"));
}

static void program_that_says_something_else_is_no_server(void **state)
{
	struct server_process *server = NULL;

	(void)state;
	write_script("echo hello; exec sleep 1000");
	assert_int_equal(start(&server, 0), EPROTO);
	assert_non_null(strstr(sentence, "is not a monitor_server"));
	write_script("exec head -c 100000 /dev/zero");
	assert_int_equal(start(&server, 0), EPROTO);
}

static void silent_program_is_not_waited_for_longer_than_asked(void **state)
{
	struct server_process *server = NULL;

	(void)state;
	write_script("exec sleep 1000");
	assert_int_equal(start(&server, 30 * DMONITOR_NS_PER_MS), ETIMEDOUT);
	assert_non_null(strstr(sentence, "timed out waiting for"));
}

static void line_may_come_in_pieces_and_arguments_arrive(void **state)
{
	const char *const further[] = { "--state", "file", NULL };
	const struct server_process_options options = { .program = script,
		                                        .bind = "tcp://x:*",
		                                        .arguments = further };
	struct server_process *server = NULL;

	(void)state;
	write_script("printf listen; printf 'ing %s' \"$1.$2.$3.$4\"; echo; exec sleep 1000");
	assert_int_equal(server_process_start(&options, &server, sentence, sizeof(sentence)), 0);
	assert_string_equal(server_process_endpoint(server), "--bind.tcp://x:*.--state.file");
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), EIO);
	assert_string_equal(sentence, "the server was killed by signal 15 (Terminated)");
}

static void server_that_will_not_stop_is_killed(void **state)
{
	struct server_process *server = NULL;

	(void)state;
	write_script("trap '' TERM; echo listening x; exec sleep 1000");
	assert_int_equal(start(&server, 0), 0);
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), EIO);
	assert_string_equal(sentence, "the server did not shut down in time and was killed");
}

static void server_that_ended_by_itself_is_told(void **state)
{
	struct server_process *server = NULL;
	siginfo_t info;

	(void)state;
	write_script("echo listening x; exit 0");
	assert_int_equal(start(&server, 0), 0);
	/* See it end without reaping it. */
	assert_int_equal(waitid(P_PID, (id_t)server_process_pid(server), &info, WEXITED | WNOWAIT),
	                 0);
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), EIO);
	assert_string_equal(sentence, "the server exited unexpectedly with status 0");
}

static void check_death_with_parent(bool stalled)
{
	struct server_process *server = NULL;
	int ends[2];
	pid_t parent, orphan = 0;

	write_script("trap exit TERM; echo listening $$; while :; do :; done");
	assert_int_equal(pipe(ends), 0);
	if ((parent = fork()) == 0) {
		if (start(&server, 0) == 0) {
			siginfo_t info;

			orphan = atoi(server_process_endpoint(server));
			server_process_stall(server, stalled);
			if (stalled)
				waitid(P_PID, (id_t)orphan, &info, WSTOPPED);
			if (write(ends[1], &orphan, sizeof(orphan)) != sizeof(orphan))
				_exit(1);
		}
		raise(SIGKILL);
	}
	close(ends[1]);
	assert_int_equal(read(ends[0], &orphan, sizeof(orphan)), sizeof(orphan));
	close(ends[0]);
	assert_int_equal(waitpid(parent, NULL, 0), parent);
	assert_true(orphan_ends(orphan));
}

static void server_dies_with_its_parent(void **state)
{
	(void)state;
	check_death_with_parent(false);
	check_death_with_parent(true);
}

static struct server_process *start_script(const char *body)
{
	const struct server_process_options options = { .program = script,
		                                        .timeout_ns = 600 * DMONITOR_NS_PER_S,
		                                        .is_script = true };
	struct server_process *server = NULL;

	write_script(body);
	assert_int_equal(server_process_start(&options, &server, sentence, sizeof(sentence)), 0);
	return server;
}

static void script_restarts_its_server_or_reports_the_cause(void **state)
{
	struct server_process *server =
	    start_script("trap 'trap \"echo failed no disk; exit 1\" USR1; echo listening y' USR1\n"
	                 "trap exit TERM; echo listening x; while :; do :; done");

	(void)state;
	assert_int_equal(server_process_restart(server, sentence, sizeof(sentence)), 0);
	assert_string_equal(server_process_endpoint(server), "y");
	assert_int_equal(server_process_restart(server, sentence, sizeof(sentence)), ESRCH);
	assert_string_equal(sentence, "no disk");
	(void)server_process_stop(&server, sentence, sizeof(sentence));

	server = start_script("sleep 1000 & echo listening x; wait; echo failed it exited");
	kill(server_process_pid(server), SIGKILL);
	while (!server_process_ended(server))
		continue;
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), EIO);
	assert_string_equal(sentence, "it exited");
}

static void interrupt_ends_a_slow_restart(void **state)
{
	struct server_process *server =
	    start_script("trap '' USR1; echo listening x; exec sleep 1000");
	int fd;

	(void)state;
	assert_int_equal(interrupt_open(&fd), 0);
	raise(SIGINT);
	assert_int_equal(server_process_restart(server, sentence, sizeof(sentence)), EINTR);
	(void)server_process_stop(&server, sentence, sizeof(sentence));
	signal(SIGINT, SIG_IGN); /* discards the pending signal */
	interrupt_release();
	close(fd);
}

static char state_of(pid_t process)
{
	char path[64], letter = '?';
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/stat", (int)process);
	assert_non_null(file = fopen(path, "r"));
	assert_int_equal(fscanf(file, "%*d %*s %c", &letter), 1);
	fclose(file);
	return letter;
}

static void await_state(pid_t process, char letter)
{
	const int64_t deadline_ns = dmonitor_clock_now_ns() + 30 * DMONITOR_NS_PER_S;

	while (state_of(process) != letter)
		assert_true(dmonitor_clock_now_ns() < deadline_ns);
}

/* A second thread of the server starts a child, which uses 0.2 s of CPU time. The script's
 * latest child is not the server. */
static void stall_and_cpu_time_cover_the_whole_tree(void **state)
{
	struct server_process *server = start_script(
	    "trap : TERM; python3 -c 'import os, threading, time\n"
	    "def start():\n"
	    "    if os.fork() != 0: os.wait(); return\n"
	    "    while time.process_time() < 0.2: pass\n"
	    "    print(\"listening\", os.getpid(), flush=True); time.sleep(1000)\n"
	    "threading.Thread(target=start).start()' & sleep 1000 & wait; kill $!; wait");
	const pid_t grandchild = atoi(server_process_endpoint(server));

	(void)state;
	assert_true(server_process_cpu_ns(server) >= 200 * DMONITOR_NS_PER_MS);
	server_process_stall(server, true);
	await_state(grandchild, 'T');
	await_state(server_process_pid(server), 'T');
	assert_int_equal(process_tree_child(server_process_pid(server)), grandchild);
	server_process_stall(server, false);
	await_state(grandchild, 'S');
	kill(grandchild, SIGKILL);
	(void)server_process_stop(&server, sentence, sizeof(sentence));
}

#define TEST(name) cmocka_unit_test_teardown(name, check_nobody_left)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(server_starts_tells_where_and_stops),
		TEST(program_that_is_not_there_is_named),
		TEST(what_cannot_be_executed_is_told),
		TEST(server_that_ends_at_once_is_told),
		TEST(program_that_says_something_else_is_no_server),
		TEST(silent_program_is_not_waited_for_longer_than_asked),
		TEST(line_may_come_in_pieces_and_arguments_arrive),
		TEST(server_that_will_not_stop_is_killed),
		TEST(server_that_ended_by_itself_is_told),
		TEST(server_dies_with_its_parent),
		TEST(script_restarts_its_server_or_reports_the_cause),
		TEST(interrupt_ends_a_slow_restart),
		TEST(stall_and_cpu_time_cover_the_whole_tree),
	};

	orphan_adopt();
	return cmocka_run_group_tests(tests, make_folder, remove_folder);
}
