/*
 * test_barrier.c: the guarantees of the barrier in dmonitor_sync.h, with a real server and client
 * processes, some of which are killed. The tests wait for conditions instead of sleeping.
 */
#include <errno.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/dmonitor_sync.h"
#include "monitor/test/support/live.h"

#define MONITOR "barrier:b"

enum { PARTIES = 3, CROWD = 6, ROUNDS = 300 };

/* The commands that the test gives to a party's process, which sets DONE after each. */
enum order { DONE, ARRIVE, RESET, LEAVE };

struct party {
	volatile enum order order;
	volatile int result;
	pid_t process;
};

static dmonitor_barrier *open_b(dmonitor_session *session, unsigned parties)
{
	dmonitor_barrier *barrier = NULL;

	if (dmonitor_barrier_open(session, "b", parties, &barrier) != 0)
		fail_msg("%s", dmonitor_error(session));
	return barrier;
}

static int run_party(const char *endpoint, void *argument)
{
	struct party *party = argument;
	dmonitor_session *session = live_connect(endpoint, NULL);
	dmonitor_barrier *barrier = open_b(session, PARTIES);

	for (;;) {
		party->order = DONE;
		while (party->order == DONE)
			sched_yield();
		if (party->order == LEAVE)
			return dmonitor_barrier_close(&barrier) != 0 ||
			       dmonitor_disconnect(&session) != 0;
		party->result = party->order == ARRIVE ? dmonitor_barrier_wait(barrier)
		                                       : dmonitor_barrier_reset(barrier);
	}
}

static void await(const struct party *party, int result)
{
	while (party->order != DONE)
		sched_yield();
	assert_int_equal(party->result, result);
}

static void start(const char *endpoint, struct party *party)
{
	party->order = ARRIVE;
	party->process = live_fork(endpoint, run_party, party);
	await(party, party->result);
}

static void leave(struct party *party)
{
	party->order = LEAVE;
	live_join(party->process);
}

static struct party *start_all(const char *endpoint)
{
	/* The extra element is for a replacement party. */
	struct party *parties = live_shared((PARTIES + 1) * sizeof(*parties));

	for (int i = 0; i < PARTIES; i++)
		start(endpoint, &parties[i]);
	return parties;
}

/* Make all parties arrive at the barrier, and assert that they pass it. */
static void meet(struct party *const *parties)
{
	for (int i = 0; i < PARTIES; i++)
		parties[i]->order = ARRIVE;
	for (int i = 0; i < PARTIES; i++)
		await(parties[i], 0);
}

/* Kill a party before it arrives or while it is ${waiting}. Current and later waits fail with
 * EOWNERDEAD until the barrier is reset. A new party then replaces the killed one. */
static void break_and_reset(const char *endpoint, bool waiting)
{
	struct party *parties = start_all(endpoint), *victim = &parties[1], *heir = &parties[3];

	meet((struct party *[]){ &parties[0], victim, &parties[2] });
	parties[0].order = ARRIVE;
	if (waiting)
		victim->order = ARRIVE;
	live_await_waiters(endpoint, MONITOR, waiting ? 2 : 1);
	live_kill(victim->process);
	await(&parties[0], EOWNERDEAD);
	parties[2].order = ARRIVE;
	await(&parties[2], EOWNERDEAD);
	start(endpoint, heir);
	heir->order = ARRIVE;
	await(heir, EOWNERDEAD);
	parties[2].order = RESET;
	await(&parties[2], 0);
	meet((struct party *[]){ &parties[0], heir, &parties[2] });
	leave(&parties[0]);
	leave(&parties[2]);
	leave(heir);
}

static void a_crash_before_arrival_breaks_the_barrier(void **state)
{
	break_and_reset(*state, false);
}

static void a_crash_while_waiting_breaks_the_barrier(void **state)
{
	break_and_reset(*state, true);
}

static void a_reset_cancels_the_waiters(void **state)
{
	struct party *parties = start_all(*state);

	parties[0].order = ARRIVE;
	parties[1].order = ARRIVE;
	live_await_waiters(*state, MONITOR, 2);
	parties[2].order = RESET;
	await(&parties[0], ECANCELED);
	await(&parties[1], ECANCELED);
	await(&parties[2], 0);
	meet((struct party *[]){ &parties[0], &parties[1], &parties[2] });
	for (int i = 0; i < PARTIES; i++)
		leave(&parties[i]);
}

/* A party that closes the barrier frees its slot without breaking the barrier. */
static void a_new_party_can_replace_one_that_left(void **state)
{
	struct party *parties = start_all(*state);

	parties[0].order = ARRIVE;
	live_await_waiters(*state, MONITOR, 1);
	leave(&parties[1]);
	start(*state, &parties[3]);
	meet((struct party *[]){ &parties[0], &parties[2], &parties[3] });
	leave(&parties[0]);
	leave(&parties[2]);
	leave(&parties[3]);
}

/* A barrier's name can be reused at once after all its parties were killed. */
static void a_new_group_can_reuse_the_name(void **state)
{
	struct party *parties = start_all(*state);
	dmonitor_session *session;
	dmonitor_barrier *barrier = NULL;
	int error;

	parties[0].order = ARRIVE;
	live_await_waiters(*state, MONITOR, 1);
	for (int i = 0; i < PARTIES; i++)
		live_kill(parties[i].process);
	session = live_connect(*state, NULL);
	while ((error = dmonitor_barrier_open(session, "b", 1, &barrier)) == EEXIST)
		sched_yield();
	assert_int_equal(error, 0);
	assert_int_equal(dmonitor_barrier_wait(barrier), 0);
	assert_int_equal(dmonitor_barrier_close(&barrier), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void timeouts_and_tries(void **state)
{
	dmonitor_session *sessions[2];
	dmonitor_barrier *barriers[2];

	for (int i = 0; i < 2; i++) {
		sessions[i] = live_connect(*state, NULL);
		barriers[i] = open_b(sessions[i], 2);
	}
	/* A party that has timed out does not count as arrived, however often it tries. */
	for (int i = 0; i < 2; i++) {
		assert_int_equal(dmonitor_barrier_wait_for(barriers[i], 0), EBUSY);
		assert_int_equal(dmonitor_barrier_wait_for(barriers[i], 0), EBUSY);
		assert_string_equal(dmonitor_error(sessions[i]),
		                    "only 1 of 2 parties have arrived at " MONITOR);
		assert_int_equal(dmonitor_barrier_wait_for(barriers[i], 1), ETIMEDOUT);
		assert_int_equal(dmonitor_barrier_wait_for(barriers[i], 150), ETIMEDOUT);
		assert_string_equal(dmonitor_error(sessions[i]),
		                    "only 1 of 2 parties arrived at " MONITOR " within 150 ms");
	}
	for (int i = 0; i < 2; i++) {
		assert_int_equal(dmonitor_barrier_close(&barriers[i]), 0);
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
	}
}

static void wrong_uses_are_explained(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor_barrier *barrier = open_b(session, 1), *other = NULL;

	assert_int_equal(dmonitor_barrier_open(session, "b", 2, &other), EEXIST);
	assert_non_null(
	    strstr(dmonitor_error(session), "open with 1 parties; this call specified 2"));
	assert_int_equal(dmonitor_barrier_open(session, "b", 1, &other), EBUSY);
	assert_non_null(strstr(dmonitor_error(session), "all of its 1 parties"));
	assert_int_equal(dmonitor_barrier_open(session, "b", 0, &other), EINVAL);
	assert_int_equal(dmonitor_barrier_open(session, "b", 1001, &other), EINVAL);
	assert_int_equal(dmonitor_barrier_open(session, "", 1, &other), EINVAL);
	assert_null(other);
	assert_int_equal(dmonitor_barrier_wait(NULL), EINVAL);
	assert_int_equal(dmonitor_barrier_reset(NULL), EINVAL);
	assert_int_equal(dmonitor_barrier_close(NULL), EINVAL);
	assert_int_equal(dmonitor_barrier_close(&other), 0);
	assert_int_equal(dmonitor_barrier_close(&barrier), 0);
	/* Once all parties have closed the barrier, it can be opened with another party count. */
	barrier = open_b(session, 2);
	assert_int_equal(dmonitor_barrier_close(&barrier), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Each process uses a different kind of session. */
static const struct dmonitor_options kinds[CROWD] = {
	{ .flags = 0 },
	{ .flags = DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_LEND },
	{ .flags = DMONITOR_LEND | DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_RECURSIVE },
	{ .poll_interval_ms = 1 },
};

struct crowd {
	atomic_int started;
	atomic_int done[CROWD];
};

static int wait_repeatedly(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->started, 1);
	dmonitor_session *session = live_connect(endpoint, &kinds[self]);
	dmonitor_barrier *barrier = open_b(session, CROWD);

	for (int round = 1; round <= ROUNDS; round++) {
		crowd->done[self] = round;
		if (dmonitor_barrier_wait(barrier) != 0)
			return 1;
		for (int i = 0; i < CROWD; i++)
			if (crowd->done[i] < round || crowd->done[i] > round + 1)
				return 2;
	}
	return dmonitor_barrier_close(&barrier) != 0 || dmonitor_disconnect(&session) != 0;
}

static void no_party_passes_before_all_have_arrived(void **state)
{
	live_run(*state, wait_repeatedly, live_shared(sizeof(struct crowd)), CROWD);
}

/* Wait at the barrier until it breaks. SIGALRM kills the first party at an arbitrary point. */
static int wait_until_broken(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->started, 1) % CROWD;
	dmonitor_session *session = live_connect(endpoint, &kinds[self]);
	dmonitor_barrier *barrier = open_b(session, CROWD);
	int error = 0;

	crowd->done[self] = getpid();
	for (int round = 0; error == 0; round++) {
		if (self == 0 && round == 3)
			ualarm(1 + 997 * (unsigned)crowd->started % 5000, 0);
		error = dmonitor_barrier_wait(barrier);
	}
	return error != EOWNERDEAD || dmonitor_barrier_close(&barrier) != 0 ||
	       dmonitor_disconnect(&session) != 0;
}

static void a_crash_at_any_point_is_reported(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));

	for (int i = 0; i < 5; i++) {
		pid_t processes[CROWD];
		int status;

		for (int j = 0; j < CROWD; j++)
			processes[j] = live_fork(*state, wait_until_broken, crowd);
		for (int j = 0; j < CROWD; j++) {
			assert_int_equal(waitpid(processes[j], &status, 0), processes[j]);
			if (processes[j] == crowd->done[0])
				assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM);
			else
				assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 0);
		}
	}
}

static void the_last_party_removes_what_a_crash_left(void **state)
{
	struct party *parties = start_all(*state);

	live_kill(parties[1].process);
	while (live_length(*state, MONITOR, "abandonments") == 0)
		sched_yield();
	leave(&parties[0]);
	leave(&parties[2]);
	assert_int_equal(live_length(*state, MONITOR, "monitors"), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, live_start_tcp, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_crash_before_arrival_breaks_the_barrier),
		TEST(a_crash_while_waiting_breaks_the_barrier),
		TEST(a_reset_cancels_the_waiters),
		TEST(a_new_party_can_replace_one_that_left),
		TEST(a_new_group_can_reuse_the_name),
		TEST(timeouts_and_tries),
		TEST(wrong_uses_are_explained),
		TEST(no_party_passes_before_all_have_arrived),
		TEST(a_crash_at_any_point_is_reported),
		TEST(the_last_party_removes_what_a_crash_left),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
