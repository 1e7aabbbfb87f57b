/*
 * test_classics.c: the classic problems as their user has them: what they tell, that the living go
 * on when others are killed, and that nothing outlives them. That they notice a broken invariant is
 * test_classics_edited.py's; test_classics_killed.py kills at random.
 */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "sim/process/server_process.h"
#include "sim/test/support/orphan.h"
#include "sim/test/support/program.h"

enum { KILLED_MAX = 4, PROCESSES_MAX = 16 };

#define HELD "the invariant held at all "

static struct program program;

/* Long enough to be met in the midst of it; and without an end, unless those who are killed make
 * one. */
#define LONG(rounds)    "--" rounds, "100", "--pace", "3 ms"
#define ENDLESS(rounds) "--" rounds, "1000000"

/* For a program whose server is the test's child, which program_assert_exit() takes for an orphan.
 */
static void assert_succeeds(const struct program *started)
{
	int wait_status;

	assert_int_equal(waitpid(started->pid, &wait_status, 0), started->pid);
	assert_int_equal(wait_status, 0);
}

/* One that runs to its end. */
static void runs(const char *name, const char *const *arguments)
{
	char path[64];

	snprintf(path, sizeof(path), "classics/%s", name);
	program_start(&program, path, arguments, false);
	program_assert_exit(&program, 0);
	assert_int_equal(program_count(&program, HELD), 1);
	assert_int_equal(program_count(&program, "died"), 0);
}

static void tells(const char *sentence)
{
	if (program_count(&program, sentence) != 1)
		fail_msg("it does not tell once '%s': %s", sentence, program.output);
}

#define RUNS(name, ...) runs(name, (const char *const[]){ __VA_ARGS__, NULL })

static void every_philosopher_eats(void **state)
{
	(void)state;
	RUNS("dining_philosophers", "--meals", "30", "--pace", "0");
	for (int i = 1; i <= 5; i++) {
		char sentence[64];

		snprintf(sentence, sizeof(sentence), "philosopher %d ate 30 times\n", i);
		tells(sentence);
	}
	RUNS("dining_philosophers", "--philosophers", "2");
	tells("at most 1 philosophers ate at once, and never two neighbours\n");
}

static void readers_and_writers_all_come_to_their_end(void **state)
{
	(void)state;
	RUNS("readers_writers", "--readers", "4", "--writers", "3", "--pace", "0");
	tells("80 reads, at most ");
	tells(" at once; 60 writes, each exclusive\n");
	RUNS("readers_writers", "--prefer", "writers");
	tells("100 reads, at most ");
	RUNS("readers_writers", "--readers", "1", "--writers", "1", "--prefer", "writers");
	tells("20 reads, at most 1 at once; 20 writes, each exclusive\n");
}

static void every_visit_to_the_barber_has_an_end(void **state)
{
	(void)state;
	RUNS("sleeping_barber", "--pace", "0");
	tells("120 visits; ");
	RUNS("sleeping_barber", "--barbers", "1", "--chairs", "0", "--customers", "8");
	tells("160 visits; ");
	assert_int_equal(program_count(&program, " 0 found the waiting room full"), 0);
	RUNS("sleeping_barber", "--barbers", "3", "--customers", "3", "--chairs", "0");
	tells("60 visits; 0 found the waiting room full\n");
}

static void barrier_opens_once_a_round(void **state)
{
	(void)state;
	RUNS("cyclic_barrier", "--rounds", "50", "--pace", "0");
	tells("the barrier opened 50 times for 5 parties\n");
	RUNS("cyclic_barrier", "--parties", "1");
	tells("the barrier opened 20 times for 1 parties\n");
}

static void latch_opens_when_all_is_done(void **state)
{
	(void)state;
	RUNS("countdown_latch", "--workers", "3", "--waiters", "5", "--tasks", "10");
	tells("worker 3 completed 10 tasks\n");
	tells("waiters passed the latch 10 times, ");
}

static void permits_are_all_given_back(void **state)
{
	(void)state;
	RUNS("counting_semaphore", "--rounds", "30", "--pace", "0");
	tells("permits were granted 180 times; at most ");
	RUNS("counting_semaphore", "--permits", "1", "--rounds", "10");
	tells("permits were granted 60 times; at most 1 of 1 were held at once\n");
}

static void every_client_collects_all_results(void **state)
{
	(void)state;
	RUNS("work_queue", "--clients", "2", "--jobs", "50", "--pace", "0");
	tells("client 1 submitted 50 jobs and collected 50 results\n");
	tells("client 2 submitted 50 jobs and collected 50 results\n");
	RUNS("work_queue", "--length", "1", "--workers", "1");
	tells("worker 1 completed 60 jobs\n");
}

/* The processes that it has named, in order; how many. */
static size_t read_processes(pid_t *processes, size_t lines)
{
	const char *at = program.output;
	size_t count = 0;

	for (size_t i = 0; i < lines; i++) {
		const char *end;

		program_read_until(&program, " processes:");
		at = strchr(strstr(at, " processes:"), ':') + 1;
		while ((end = strchr(at, '\n')) == NULL) {
			const size_t offset = (size_t)(at - program.output);

			program_read_until(&program, "\n");
			at = program.output + offset;
		}
		while (at < end) {
			char *next;

			processes[count++] = (pid_t)strtol(at, &next, 10);
			at = next;
		}
	}
	return count;
}

/* Some of its processes are killed at once, in the midst of it. */
static const struct death {
	const char *name;
	const char *arguments[PROGRAM_ARGUMENTS_MAX];
	size_t roles;
	size_t killed[KILLED_MAX]; /* process numbers from 1, over all roles; ended by 0 */
	int status;
	const char *sentence;
} deaths[] = {
	{ "dining_philosophers",
	  { LONG("meals") },
	  1,
	  { 1, 2, 4, 5 },
	  0,
	  "philosopher 3 ate 100 times\n" },
	{ "readers_writers", { LONG("rounds") }, 2, { 1, 2, 3, 6 }, 0, "writer 1 died\n" },
	{ "counting_semaphore", { LONG("rounds") }, 1, { 1, 2, 3, 4 }, 0, "taker 4 died\n" },
	{ "work_queue",
	  { LONG("jobs") },
	  2,
	  { 1, 4 },
	  0,
	  "client 2 submitted 100 jobs and collected 100 results\n" },
	{ "sleeping_barber",
	  { LONG("visits") },
	  2,
	  { 1, 2 },
	  1,
	  "some customers were not served: no barber is alive\n" },
	{ "cyclic_barrier",
	  { ENDLESS("rounds") },
	  1,
	  { 5 },
	  1,
	  "the barrier is broken: a party died before finishing\n" },
	{ "countdown_latch",
	  { ENDLESS("tasks") },
	  2,
	  { 1, 2, 3, 4 },
	  1,
	  "the latch cannot open: no worker is alive\n" },
	{ "work_queue",
	  { ENDLESS("jobs") },
	  2,
	  { 4, 5, 6, 7 },
	  1,
	  "some jobs were not completed: no worker is alive\n" },
};

static void living_go_on_or_are_told_when_others_are_killed(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(deaths) / sizeof(deaths[0]); i++) {
		const struct death *death = &deaths[i];
		pid_t processes[PROCESSES_MAX];
		size_t killed = 0;
		char path[64];

		snprintf(path, sizeof(path), "classics/%s", death->name);
		program_start(&program, path, death->arguments, false);
		read_processes(processes, death->roles);
		while (killed < KILLED_MAX && death->killed[killed] != 0) {
			const pid_t victim = processes[death->killed[killed++] - 1];

			assert_int_equal(kill(victim, SIGKILL), 0);
		}
		program_assert_exit(&program, death->status);
		tells(death->sentence);
		tells(HELD);
		assert_int_equal(program_count(&program, " died\n"), killed);
	}
}

static const char *const names[] = { "dining_philosophers", "readers_writers", "sleeping_barber",
	                             "cyclic_barrier",      "countdown_latch", "counting_semaphore",
	                             "work_queue" };

enum { NAMES = sizeof(names) / sizeof(names[0]) };

static void start_long(size_t i, bool on_terminal)
{
	const char *const slow[] = { "--pace", "1 s", NULL };
	char path[64];

	snprintf(path, sizeof(path), "classics/%s", names[i]);
	program_start(&program, path, slow, on_terminal);
	program_read_until(&program, " processes:");
}

/* As a terminal sends it: to the whole foreground process group. */
static void ctrl_c_leaves_nothing(void **state)
{
	(void)state;
	for (size_t i = 0; i < NAMES; i++) {
		start_long(i, true);
		assert_int_equal(write(program.output_fd, "\003", 1), 1);
		program_assert_exit(&program, 130);
		assert_int_equal(program_count(&program, names[i]), 0);
	}
}

static void nothing_outlives_a_killed_one(void **state)
{
	pid_t processes[PROCESSES_MAX];

	(void)state;
	start_long(0, false);
	assert_int_equal(read_processes(processes, 1), 5);
	assert_int_equal(kill(program.pid, SIGKILL), 0);
	assert_int_equal(waitpid(program.pid, NULL, 0), program.pid);
	for (size_t i = 0; i < 5; i++)
		assert_true(orphan_ends(processes[i]));
	/* The server and the witness. */
	while (!orphan_none())
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
	close(program.output_fd);
}

static void server_that_is_named_is_used_and_left_alone(void **state)
{
	struct server_process *server;
	char sentence[256];

	(void)state;
	assert_int_equal(server_process_start(NULL, &server, sentence, sizeof(sentence)), 0);
	for (size_t i = 0; i < NAMES; i++) {
		const char *const there[] = { "--pace", "0", "--server",
			                      server_process_endpoint(server), NULL };
		char path[64];

		snprintf(path, sizeof(path), "classics/%s", names[i]);
		program_start(&program, path, there, false);
		program_read_until(&program, HELD);
		assert_succeeds(&program);
		close(program.output_fd);
		assert_false(server_process_ended(server));
	}
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
}

#define TEN "0123456789"

/* The example to copy and start from. Whoever is first, and whatever was left of the last time. */
static void first_steps_are_by_turns(void **state)
{
	static struct program other;
	static const char *const nobody[] = { "ipc://@nobody", NULL };
	struct server_process *server;
	char sentence[256];

	(void)state;
	assert_int_equal(server_process_start(NULL, &server, sentence, sizeof(sentence)), 0);
	for (int i = 0; i < 2; i++) {
		const char *const odd[] = { server_process_endpoint(server), "odd", NULL };
		const char *const even[] = { server_process_endpoint(server), "even", NULL };

		program_start(&program, "classics/first_steps", i == 0 ? even : odd, false);
		program_start(&other, "classics/first_steps", i == 0 ? odd : even, false);
		program_read_until(&program, i == 0 ? "2\n4\n6\n8\n10\n" : "1\n3\n5\n7\n9\n");
		program_read_until(&other, i == 0 ? "1\n3\n5\n7\n9\n" : "2\n4\n6\n8\n10\n");
		assert_succeeds(&program);
		assert_succeeds(&other);
		close(program.output_fd);
		close(other.output_fd);
	}
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
	program_start(&program, "classics/first_steps", nobody, false);
	program_assert_exit(&program, 2);
	tells("usage: first_steps ENDPOINT odd|even\n");
}

static void run_may_have_a_name_of_64_bytes(void **state)
{
	(void)state;
	RUNS("dining_philosophers", "--philosophers", "32", "--meals", "1", "--run",
	     TEN TEN TEN TEN TEN TEN "1234");
	tells("philosopher 32 ate 1 times\n");
}

static void lost_server_is_exit_1(void **state)
{
	static const char *const short_lease[] = { "--lease-ms", "500", NULL };
	static const struct server_process_options options = { .arguments = short_lease };
	struct server_process *server;
	char sentence[256];
	int wait_status;

	(void)state;
	assert_int_equal(server_process_start(&options, &server, sentence, sizeof(sentence)), 0);
	const char *const there[] = { "--pace", "1 s", "--server", server_process_endpoint(server),
		                      NULL };
	program_start(&program, "classics/dining_philosophers", there, false);
	program_read_until(&program, " processes:");
	assert_int_equal(server_process_stop(&server, sentence, sizeof(sentence)), 0);
	assert_int_equal(waitpid(program.pid, &wait_status, 0), program.pid);
	assert_true(WIFEXITED(wait_status) && WEXITSTATUS(wait_status) == 1);
	program_read_until(&program, "session");
	close(program.output_fd);
}

static void help_names_every_option_and_its_default(void **state)
{
	const char *const help[] = { "--help", NULL };

	(void)state;
	for (size_t i = 0; i < NAMES; i++) {
		char path[64], usage[64];

		snprintf(path, sizeof(path), "classics/%s", names[i]);
		snprintf(usage, sizeof(usage), "usage: %s [OPTION]...\n", names[i]);
		program_start(&program, path, help, false);
		program_assert_exit(&program, 0);
		tells(usage);
		tells("--server ENDPOINT");
	}
	program_start(&program, "classics/readers_writers", help, false);
	program_assert_exit(&program, 0);
	tells("  --readers N           number of readers (1 to 32; default: 5)\n");
	tells("  --prefer WORD         role that has priority: readers or writers (default:\n"
	      "                        readers)\n");
}

#define RUN_NAMES "--run: the name must be 1 to 64 characters from A-Z a-z 0-9 . _ : @ -\n"

static void wrong_usage_is_exit_2_with_a_sentence(void **state)
{
	static const struct {
		const char *arguments[3];
		const char *sentence;
	} rows[] = {
		{ { "--run", "" }, RUN_NAMES },
		{ { "--run", "first try" }, RUN_NAMES },
		{ { "--run", "a/b" }, RUN_NAMES },
		{ { "--run", TEN TEN TEN TEN TEN TEN "12345" }, RUN_NAMES },
		{ { "--readers", "0" }, "--readers must be an integer from 1 to 32, not \"0\"\n" },
		{ { "--readers", "33" },
		  "--readers must be an integer from 1 to 32, not \"33\"\n" },
		{ { "--rounds", "many" },
		  "--rounds must be an integer from 1 to 1000000, not \"many\"\n" },
		{ { "--prefer", "both" }, "--prefer must be readers or writers, not \"both\"\n" },
		{ { "--pace", "3" }, "--pace: " },
		{ { "--rounds" }, "option '--rounds' requires an argument\n" },
		{ { "--forks", "3" }, "unrecognized option '--forks'\n" },
		{ { "forks" }, "unexpected argument \"forks\"; options begin with --\n" },
		{ { "--part", "reader/1" }, "--part requires --server and --run\n" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		program_start(&program, "classics/readers_writers", rows[i].arguments, false);
		program_assert_exit(&program, 2);
		tells(rows[i].sentence);
		tells("Try 'readers_writers --help' for more information.\n");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_philosopher_eats),
		cmocka_unit_test(readers_and_writers_all_come_to_their_end),
		cmocka_unit_test(every_visit_to_the_barber_has_an_end),
		cmocka_unit_test(barrier_opens_once_a_round),
		cmocka_unit_test(latch_opens_when_all_is_done),
		cmocka_unit_test(permits_are_all_given_back),
		cmocka_unit_test(every_client_collects_all_results),
		cmocka_unit_test(living_go_on_or_are_told_when_others_are_killed),
		cmocka_unit_test(ctrl_c_leaves_nothing),
		cmocka_unit_test(nothing_outlives_a_killed_one),
		cmocka_unit_test(server_that_is_named_is_used_and_left_alone),
		cmocka_unit_test(first_steps_are_by_turns),
		cmocka_unit_test(run_may_have_a_name_of_64_bytes),
		cmocka_unit_test(lost_server_is_exit_1),
		cmocka_unit_test(help_names_every_option_and_its_default),
		cmocka_unit_test(wrong_usage_is_exit_2_with_a_sentence),
	};

	orphan_adopt();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
