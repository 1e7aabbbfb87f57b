/*
 * test_barrier.c: each promise of the barrier in dmonitor_sync.h, with processes on a real server,
 * some of which are killed. What is awaited are conditions.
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

/* What a party is told to do, and how it went. */
enum order { DONE, COME, RESET, LEAVE };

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

static int obey(const char *endpoint, void *argument)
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
		party->result = party->order == COME ? dmonitor_barrier_wait(barrier)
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
	party->order = COME;
	party->process = live_fork(endpoint, obey, party);
	await(party, party->result);
}

static void leave(struct party *party)
{
	party->order = LEAVE;
	live_join(party->process);
}

static struct party *start_all(const char *endpoint)
{
	/* And room for another one. */
	struct party *parties = live_shared((PARTIES + 1) * sizeof(*parties));

	for (int i = 0; i < PARTIES; i++)
		start(endpoint, &parties[i]);
	return parties;
}

/* All come, and go on. */
static void meet(struct party *const *parties)
{
	for (int i = 0; i < PARTIES; i++)
		parties[i]->order = COME;
	for (int i = 0; i < PARTIES; i++)
		await(parties[i], 0);
}

/* A party dies, on its way or waiting: who waits and who comes are told, until it is reset. Another
 * one takes its place. */
static void break_and_mend(const char *endpoint, bool waiting)
{
	struct party *parties = start_all(endpoint), *victim = &parties[1], *heir = &parties[3];

	meet((struct party *[]){ &parties[0], victim, &parties[2] });
	parties[0].order = COME;
	if (waiting)
		victim->order = COME;
	live_await_waiters(endpoint, MONITOR, waiting ? 2 : 1);
	live_kill(victim->process);
	await(&parties[0], EOWNERDEAD);
	parties[2].order = COME;
	await(&parties[2], EOWNERDEAD);
	start(endpoint, heir);
	heir->order = COME;
	await(heir, EOWNERDEAD);
	parties[2].order = RESET;
	await(&parties[2], 0);
	meet((struct party *[]){ &parties[0], heir, &parties[2] });
	leave(&parties[0]);
	leave(&parties[2]);
	leave(heir);
}

static void who_dies_on_its_way_breaks_it(void **state)
{
	break_and_mend(*state, false);
}

static void who_dies_waiting_breaks_it(void **state)
{
	break_and_mend(*state, true);
}

static void who_waits_is_told_of_a_reset(void **state)
{
	struct party *parties = start_all(*state);

	parties[0].order = COME;
	parties[1].order = COME;
	live_await_waiters(*state, MONITOR, 2);
	parties[2].order = RESET;
	await(&parties[0], ECANCELED);
	await(&parties[1], ECANCELED);
	await(&parties[2], 0);
	meet((struct party *[]){ &parties[0], &parties[1], &parties[2] });
	for (int i = 0; i < PARTIES; i++)
		leave(&parties[i]);
}

/* Who closes leaves its place, and breaks nothing. */
static void places_can_be_handed_on(void **state)
{
	struct party *parties = start_all(*state);

	parties[0].order = COME;
	live_await_waiters(*state, MONITOR, 1);
	leave(&parties[1]);
	start(*state, &parties[3]);
	meet((struct party *[]){ &parties[0], &parties[2], &parties[3] });
	leave(&parties[0]);
	leave(&parties[2]);
	leave(&parties[3]);
}

/* A name whose whole group was killed can be used again at once. */
static void a_new_group_begins_anew(void **state)
{
	struct party *parties = start_all(*state);
	dmonitor_session *session;
	dmonitor_barrier *barrier = NULL;
	int error;

	parties[0].order = COME;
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

static void times_and_tries(void **state)
{
	dmonitor_session *sessions[2];
	dmonitor_barrier *barriers[2];

	for (int i = 0; i < 2; i++) {
		sessions[i] = live_connect(*state, NULL);
		barriers[i] = open_b(sessions[i], 2);
	}
	/* Who gave up has not come, however often. */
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
	/* Where nobody takes part any more, it is another one. */
	barrier = open_b(session, 2);
	assert_int_equal(dmonitor_barrier_close(&barrier), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Sessions of all kinds together. */
static const struct dmonitor_options kinds[CROWD] = {
	{ .flags = 0 },
	{ .flags = DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_LEND },
	{ .flags = DMONITOR_LEND | DMONITOR_ASYNC_EXIT },
	{ .flags = DMONITOR_RECURSIVE },
	{ .poll_interval_ms = 1 },
};

struct crowd {
	atomic_int comers;
	atomic_int done[CROWD];
};

static int come_often(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->comers, 1);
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

static void nobody_passes_before_all_have_come(void **state)
{
	live_run(*state, come_often, live_shared(sizeof(struct crowd)), CROWD);
}

/* Come until the barrier breaks. A signal ends the first in the midst of whatever it does. */
static int come_until_a_death(const char *endpoint, void *argument)
{
	struct crowd *crowd = argument;
	const int self = atomic_fetch_add(&crowd->comers, 1) % CROWD;
	dmonitor_session *session = live_connect(endpoint, &kinds[self]);
	dmonitor_barrier *barrier = open_b(session, CROWD);
	int error = 0;

	crowd->done[self] = getpid();
	for (int round = 0; error == 0; round++) {
		if (self == 0 && round == 3)
			ualarm(1 + 997 * (unsigned)crowd->comers % 5000, 0);
		error = dmonitor_barrier_wait(barrier);
	}
	return error != EOWNERDEAD || dmonitor_barrier_close(&barrier) != 0 ||
	       dmonitor_disconnect(&session) != 0;
}

static void whoever_dies_the_others_are_told(void **state)
{
	struct crowd *crowd = live_shared(sizeof(*crowd));

	for (int i = 0; i < 5; i++) {
		pid_t processes[CROWD];
		int status;

		for (int j = 0; j < CROWD; j++)
			processes[j] = live_fork(*state, come_until_a_death, crowd);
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
		TEST(who_dies_on_its_way_breaks_it),
		TEST(who_dies_waiting_breaks_it),
		TEST(who_waits_is_told_of_a_reset),
		TEST(places_can_be_handed_on),
		TEST(a_new_group_begins_anew),
		TEST(times_and_tries),
		TEST(wrong_uses_are_explained),
		TEST(nobody_passes_before_all_have_come),
		TEST(whoever_dies_the_others_are_told),
		TEST(the_last_party_removes_what_a_crash_left),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
