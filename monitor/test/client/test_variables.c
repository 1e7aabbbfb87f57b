/* test_variables.c: a monitor's own variables, through the library and a real server. */
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "monitor/wire/wire.h"
#include "monitor/test/support/variables.h"

struct pair {
	dmonitor_session *sessions[2];
	dmonitor *monitors[2];
};

static struct pair pair_open(const char *endpoint, const char *name,
                             const struct dmonitor_options *first,
                             const struct dmonitor_options *second)
{
	struct pair pair;

	pair.sessions[0] = live_connect(endpoint, first);
	pair.sessions[1] = live_connect(endpoint, second);
	pair.monitors[0] = live_open(pair.sessions[0], name, 0);
	pair.monitors[1] = live_open(pair.sessions[1], name, 0);
	return pair;
}

static void pair_close(struct pair *pair)
{
	assert_int_equal(dmonitor_disconnect(&pair->sessions[0]), 0);
	assert_int_equal(dmonitor_disconnect(&pair->sessions[1]), 0);
}

static void the_next_owner_reads_what_the_last_one_wrote(void **state)
{
	for (int i = 0; i < 4; i++) {
		struct pair pair = pair_open(*state, "next", ways[i / 2], ways[i % 2]);
		dmonitor *ann = pair.monitors[0], *bob = pair.monitors[1];

		enters(ann);
		holds(ann, "a", NULL);
		sets(ann, "a", "one");
		sets(ann, "empty", "");
		holds(ann, "a", "one");
		exits(ann);
		enters(bob);
		holds(bob, "a", "one");
		holds(bob, "empty", "");
		sets(bob, "a", "two");
		assert_int_equal(dmonitor_unset(bob, "empty"), 0);
		holds(bob, "empty", NULL);
		exits(bob);
		enters(ann);
		holds(ann, "a", "two");
		holds(ann, "empty", NULL);
		assert_int_equal(dmonitor_unset(ann, "a"), 0);
		assert_int_equal(dmonitor_unset(ann, "never"), 0);
		exits(ann);
		pair_close(&pair);
	}
}

/* The names of all variables there are now, in the order in which one comes to them; each is unset
 * on the way if ${unset} says so. */
static size_t go_through(dmonitor *monitor, bool unset, char *names)
{
	const char *name = NULL;
	size_t count = 0;
	int error;

	*names = '\0';
	while ((error = dmonitor_next(monitor, name, &name)) == 0) {
		strcat(names, name);
		count++;
		if (unset)
			assert_int_equal(dmonitor_unset(monitor, name), 0);
	}
	assert_int_equal(error, ENOENT);
	return count;
}

static void one_can_go_through_them(void **state)
{
	struct pair pair = pair_open(*state, "through", NULL, NULL);
	dmonitor *ann = pair.monitors[0], *bob = pair.monitors[1];
	const char *name = "untouched";
	char names[64];

	assert_int_equal(dmonitor_next(ann, NULL, &name), EPERM);
	enters(ann);
	assert_int_equal(go_through(ann, false, names), 0);
	sets(ann, "a", "1");
	sets(ann, "b", "2");
	sets(ann, "c", "");
	assert_int_equal(dmonitor_unset(ann, "b"), 0);
	assert_int_equal(go_through(ann, false, names), 2);
	assert_string_equal(names, "ac");
	exits(ann);
	enters(bob);
	assert_int_equal(go_through(bob, true, names), 2);
	assert_string_equal(names, "ac");
	assert_int_equal(go_through(bob, true, names), 0);
	assert_int_equal(dmonitor_next(bob, "never", &name), ENOENT);
	assert_int_equal(dmonitor_next(bob, NULL, NULL), EINVAL);
	exits(bob);
	enters(ann);
	assert_int_equal(go_through(ann, false, names), 0);
	exits(ann);
	pair_close(&pair);
}

/* What a process does that is killed inside: where it stood is told by a pipe. */
struct victim {
	const struct dmonitor_options *options;
	int ready; /* a pipe's end */
	bool waits;
};

static int set_and_be_killed(const char *endpoint, void *argument)
{
	const struct victim *victim = argument;
	dmonitor_session *session = live_connect(endpoint, victim->options);
	dmonitor *monitor = live_open(session, "killed", 0);

	enters(monitor);
	sets(monitor, "a", "as it was");
	exits(monitor);
	enters(monitor);
	sets(monitor, "a", "by one who");
	if (victim->waits) {
		/* What was written at a wait stays, whatever comes after it. */
		assert_int_equal(dmonitor_wait_for(monitor, "never", 0), ETIMEDOUT);
		sets(monitor, "b", "died");
		assert_int_equal(dmonitor_unset(monitor, "a"), 0);
	}
	holds(monitor, "a", victim->waits ? NULL : "by one who");
	if (write(victim->ready, "x", 1) != 1)
		return 1;
	pause();
	return 1;
}

static void who_dies_inside_leaves_what_it_found(void **state)
{
	for (int i = 0; i < 4; i++) {
		struct victim victim = { .options = ways[i % 2], .waits = i >= 2 };
		int pipe_ends[2], status;
		dmonitor_session *session;
		dmonitor *monitor;
		pid_t process;
		char byte;

		assert_int_equal(pipe(pipe_ends), 0);
		victim.ready = pipe_ends[1];
		process = live_fork(*state, set_and_be_killed, &victim);
		assert_int_equal(read(pipe_ends[0], &byte, 1), 1);
		session = live_connect(*state, ways[i % 2]);
		monitor = live_open(session, "killed", 0);
		kill(process, SIGKILL);
		assert_int_equal(waitpid(process, &status, 0), process);
		enters(monitor);
		assert_true(dmonitor_abandoned(monitor));
		holds(monitor, "a", victim.waits ? "by one who" : "as it was");
		holds(monitor, "b", NULL);
		assert_int_equal(dmonitor_unset(monitor, "a"), 0);
		exits(monitor);
		close(pipe_ends[0]);
		close(pipe_ends[1]);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

/* Of a second session in the same process: a thread, as it must come while the first one waits. */
static void *set_while_others_wait(void *argument)
{
	dmonitor *monitor = argument;

	enters(monitor);
	holds(monitor, "mine", "before");
	sets(monitor, "theirs", "after");
	assert_int_equal(dmonitor_signal(monitor, "c"), 0);
	exits(monitor);
	return NULL;
}

static void a_wait_writes_and_brings_what_changed(void **state)
{
	for (int i = 0; i < 4; i++) {
		struct pair pair = pair_open(*state, "waited", ways[i / 2], ways[i % 2]);
		dmonitor *monitor = pair.monitors[0];
		pthread_t other;

		enters(monitor);
		sets(monitor, "mine", "before");
		assert_int_equal(
		    pthread_create(&other, NULL, set_while_others_wait, pair.monitors[1]), 0);
		assert_int_equal(dmonitor_wait(monitor, "c"), 0);
		pthread_join(other, NULL);
		holds(monitor, "theirs", "after");
		holds(monitor, "mine", "before");
		assert_int_equal(dmonitor_unset(monitor, "theirs"), 0);
		exits(monitor);
		pair_close(&pair);
	}
}

static void only_the_owner_may_and_arguments_are_looked_at(void **state)
{
	static const char long_name[] =
	    "0123456789012345678901234567890123456789012345678901234567890123"
	    "01234567890123456789012345678901234567890123456789012345678901234";
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "mine", 0);
	const void *value = NULL;
	size_t size = 0;

	assert_int_equal(dmonitor_set(monitor, "a", "1", 1), EPERM);
	assert_int_equal(dmonitor_get(monitor, "a", &value, &size), EPERM);
	assert_int_equal(dmonitor_unset(monitor, "a"), EPERM);
	assert_int_equal(dmonitor_last_result(monitor), EPERM);
	enters(monitor);
	assert_int_equal(dmonitor_set(monitor, "not a name", "1", 1), EINVAL);
	assert_int_equal(dmonitor_set(monitor, "", "1", 1), EINVAL);
	assert_int_equal(dmonitor_set(monitor, NULL, "1", 1), EINVAL);
	assert_int_equal(dmonitor_set(monitor, long_name, "1", 1), ENAMETOOLONG);
	assert_int_equal(dmonitor_set(monitor, "a", NULL, 1), EINVAL);
	assert_int_equal(dmonitor_set(NULL, "a", "1", 1), EINVAL);
	assert_int_equal(dmonitor_get(monitor, "a", NULL, &size), EINVAL);
	assert_int_equal(dmonitor_get(monitor, "a", &value, NULL), EINVAL);
	assert_int_equal(dmonitor_unset(NULL, "a"), EINVAL);
	assert_int_equal(dmonitor_get(monitor, "a", &value, &size), ENOENT);
	assert_non_null(strstr(dmonitor_error(session), "has no variable a"));
	assert_int_equal(dmonitor_set(monitor, "a", NULL, 0), 0);
	holds(monitor, "a", "");
	assert_null(value);
	exits(monitor);
	assert_int_equal(dmonitor_get(monitor, "a", &value, &size), EPERM);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void handles_of_one_name_share_one_state(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *one = live_open(session, "shared", DMONITOR_RECURSIVE);
	dmonitor *other = live_open(session, "shared", DMONITOR_RECURSIVE);

	enters(one);
	sets(one, "a", "1");
	enters(other);
	holds(other, "a", "1");
	sets(other, "a", "2");
	/* An inner exit writes nothing, and takes nothing back. */
	exits(other);
	holds(one, "a", "2");
	exits(one);
	enters(other);
	holds(one, "a", "2");
	exits(other);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void what_stays_as_it_was_is_what_the_limits_forbid(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "limits", 0);
	char *huge = calloc(1, DMONITOR_VARIABLE_BYTES + 1);
	const void *value;
	size_t size;
	char name[32];
	int result = 0, count = 0;

	enters(monitor);
	/* With its one letter of a name it is too long. */
	assert_int_equal(dmonitor_set(monitor, "a", huge, DMONITOR_VARIABLE_BYTES), EMSGSIZE);
	assert_int_equal(dmonitor_set(monitor, "a", huge, SIZE_MAX), EMSGSIZE);
	assert_int_equal(dmonitor_set(monitor, "a", huge, SIZE_MAX - 8), EMSGSIZE);
	assert_int_equal(dmonitor_set(monitor, "a", huge, DMONITOR_VARIABLE_BYTES - 1), 0);
	assert_int_equal(dmonitor_set(monitor, "b", "", 0), ENOSPC);
	assert_non_null(strstr(dmonitor_error(session), "1048576"));
	assert_int_equal(dmonitor_get(monitor, "b", &value, &size), ENOENT);
	/* What was there before goes on being there when its change is refused. */
	assert_int_equal(dmonitor_set(monitor, "a", "small", 5), 0);
	assert_int_equal(dmonitor_set(monitor, "b", "small", 5), 0);
	assert_int_equal(dmonitor_set(monitor, "b", huge, DMONITOR_VARIABLE_BYTES - 6), ENOSPC);
	holds(monitor, "b", "small");
	assert_int_equal(dmonitor_set(monitor, "a", huge, DMONITOR_VARIABLE_BYTES - 7), 0);
	exits(monitor);
	enters(monitor);
	assert_int_equal(dmonitor_get(monitor, "a", &value, &size), 0);
	assert_int_equal(size, DMONITOR_VARIABLE_BYTES - 7);
	assert_int_equal(dmonitor_unset(monitor, "a"), 0);
	assert_int_equal(dmonitor_unset(monitor, "b"), 0);
	/* What no longer fits the envelope is refused when it is set, and all before it is written.
	 */
	while (result == 0) {
		snprintf(name, sizeof(name), "variable-%05d", count++);
		result = dmonitor_set(monitor, name, "v", 1);
	}
	assert_int_equal(result, EMSGSIZE);
	assert_int_equal(dmonitor_unset(monitor, "variable-00000"), 0);
	assert_in_range(count, 1000, 2500);
	exits(monitor);
	free(huge);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* All that a monitor may hold, by several exits, comes to a new client with one grant. */
static void as_many_variables_as_there_may_be(void **state)
{
	const struct dmonitor_options slow = { .poll_interval_ms = 1 };
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "many", 0);
	char name[16], value[16];
	int written = 0;

	while (written < DMONITOR_VARIABLES) {
		enters(monitor);
		for (int i = 0; i < 1000 && written < DMONITOR_VARIABLES; i++) {
			snprintf(name, sizeof(name), "%d", written);
			snprintf(value, sizeof(value), "v%d", written++);
			sets(monitor, name, value);
		}
		exits(monitor);
	}
	enters(monitor);
	assert_int_equal(dmonitor_set(monitor, "one-more", "", 0), ENOSPC);
	assert_int_equal(dmonitor_unset(monitor, "17"), 0);
	sets(monitor, "one-more", "");
	exits(monitor);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	for (int way = 0; way < 2; way++) {
		session = live_connect(*state, way == 0 ? NULL : &slow);
		monitor = live_open(session, "many", 0);
		enters(monitor);
		for (int i = 0; i < DMONITOR_VARIABLES; i++) {
			snprintf(name, sizeof(name), "%d", i);
			snprintf(value, sizeof(value), "v%d", i);
			holds(monitor, name, i == 17 ? NULL : value);
		}
		holds(monitor, "one-more", "");
		exits(monitor);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

enum { TIMES = 20 };

static int64_t messages(const char *endpoint)
{
	return live_received(endpoint, NULL) + live_sent(endpoint, NULL);
}

static void variables_cost_no_message_of_their_own(void **state)
{
	static const unsigned flags[] = { DMONITOR_ASYNC_EXIT, 0 };

	for (int64_t cost = 3; cost <= 4; cost++) {
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor *monitor = live_open(session, "cost", flags[cost - 3]);
		const int64_t before = messages(*state),
		              exits_before = live_received(*state, "EXIT");

		for (int i = 0; i < TIMES; i++) {
			enters(monitor);
			sets(monitor, "a", i % 2 ? "odd" : "even");
			sets(monitor, "b", "b");
			assert_int_equal(dmonitor_signal(monitor, "c"), 0);
			exits(monitor);
		}
		while (live_received(*state, "EXIT") < exits_before + TIMES)
			continue;
		assert_int_equal(messages(*state) - before, cost * TIMES);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

/* What all connections of this process have brought. */
static int64_t bytes_received(void)
{
	int64_t sum = 0;

	for (int descriptor = 0; descriptor < 1024; descriptor++) {
		struct tcp_info info = { .tcpi_bytes_received = 0 };
		socklen_t size = sizeof(info);

		if (getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) == 0)
			sum += (int64_t)info.tcpi_bytes_received;
	}
	return sum;
}

/* Neither by who wrote it nor by who has been told of it, with an enter or at a wait. */
static void what_nobody_changed_is_not_sent_again(void **state)
{
	static char much[500000];

	for (int i = 0; i < 4; i++) {
		struct pair pair = pair_open(*state, "unchanged", ways[i / 2], ways[i % 2]);
		int64_t before;

		enters(pair.monitors[0]);
		assert_int_equal(dmonitor_set(pair.monitors[0], "much", much, sizeof(much)), 0);
		exits(pair.monitors[0]);
		before = bytes_received();
		enters(pair.monitors[1]);
		exits(pair.monitors[1]);
		assert_true(bytes_received() - before > (int64_t)sizeof(much));
		before = bytes_received();
		for (int turn = 0; turn < TIMES; turn++) {
			dmonitor *monitor = pair.monitors[turn % 2];

			enters(monitor);
			sets(monitor, "little", turn % 4 < 2 ? "a" : "longer");
			assert_int_equal(dmonitor_wait_for(monitor, "c", 0), ETIMEDOUT);
			exits(monitor);
		}
		assert_true(bytes_received() - before < (int64_t)sizeof(much));
		pair_close(&pair);
	}
}

/* To end the use of a monitor, or of the session, is to leave it. */
static void what_was_set_is_written_by_closing_too(void **state)
{
	static const unsigned flags[] = { 0, DMONITOR_ASYNC_EXIT };

	for (int i = 0; i < 8; i++) {
		const bool closes = i < 4;
		struct pair pair = pair_open(*state, "other", ways[i % 2], ways[i % 2]);
		dmonitor *monitor = live_open(pair.sessions[0], "closed", flags[i / 2 % 2]);
		dmonitor *after = live_open(pair.sessions[1], "closed", 0);
		char text[2] = { (char)('0' + i), '\0' };

		enters(monitor);
		sets(monitor, "a", text);
		if (closes)
			assert_int_equal(dmonitor_close(&monitor), 0);
		else
			assert_int_equal(dmonitor_disconnect(&pair.sessions[0]), 0);
		enters(after);
		holds(after, "a", text);
		exits(after);
		pair_close(&pair);
	}
}

static int start_with_little_room(void **state)
{
	static const char *const arguments[] = { "--max-all-variable-bytes", "600", NULL };

	return live_start_with(state, arguments);
}

/* Two variables of 256 and a few bytes fit, a third does not: only the server knows. */
static void what_the_whole_server_has_no_room_for_is_not_written(void **state)
{
	for (int i = 0; i < 3; i++) {
		const unsigned flags = i == 1 ? DMONITOR_ASYNC_EXIT : 0;
		dmonitor_session *sessions[2] = { live_connect(*state, i == 2 ? &polling : &push),
			                          live_connect(*state, NULL) };
		dmonitor *monitor = live_open(sessions[0], "a", flags);
		dmonitor *others = live_open(sessions[1], "a", 0);

		enters(monitor);
		sets(monitor, "x", "1");
		sets(monitor, "y", "1");
		exits(monitor);
		enters(monitor);
		sets(monitor, "x", "2");
		sets(monitor, "z", "2");
		/* At a wait the caller stays inside, with what it wrote. */
		assert_int_equal(dmonitor_wait_for(monitor, "c", 0), ENOSPC);
		assert_true(dmonitor_entered(monitor));
		holds(monitor, "z", "2");
		assert_int_equal(dmonitor_exit(monitor), flags == 0 ? ENOSPC : 0);
		assert_false(dmonitor_entered(monitor));
		/* It was given up without that, and others get in. */
		enters(others);
		assert_false(dmonitor_abandoned(others));
		holds(others, "x", "1");
		holds(others, "z", NULL);
		exits(others);
		if (flags != 0)
			assert_int_equal(dmonitor_enter(monitor), ENOSPC);
		enters(monitor);
		holds(monitor, "x", "1");
		holds(monitor, "z", NULL);
		/* What makes less is always allowed. */
		assert_int_equal(dmonitor_unset(monitor, "x"), 0);
		assert_int_equal(dmonitor_unset(monitor, "y"), 0);
		exits(monitor);
		assert_int_equal(dmonitor_disconnect(&sessions[0]), 0);
		assert_int_equal(dmonitor_disconnect(&sessions[1]), 0);
	}
}

/* An exit that is refused, and an enter that was said before that was heard of. */
static void an_enter_that_follows_a_refused_exit_tells_of_it(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "a", DMONITOR_ASYNC_EXIT);

	for (int i = 0; i < TIMES; i++) {
		enters(monitor);
		sets(monitor, "x", "1");
		sets(monitor, "y", "1");
		sets(monitor, "z", "1");
		exits(monitor);
		assert_int_equal(dmonitor_enter(monitor), ENOSPC);
		assert_false(dmonitor_entered(monitor));
	}
	enters(monitor);
	holds(monitor, "x", NULL);
	exits(monitor);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* Set more than the server has room for, in ${monitor}, which becomes entered. */
static void set_too_much(dmonitor *monitor)
{
	enters(monitor);
	sets(monitor, "x", "1");
	sets(monitor, "y", "1");
	sets(monitor, "z", "1");
}

/* That nobody is inside ${monitor}, and nothing of that has been written. */
static void is_free_and_empty(dmonitor *monitor)
{
	assert_int_equal(dmonitor_enter_for(monitor, 10000), 0);
	assert_false(dmonitor_abandoned(monitor));
	holds(monitor, "x", NULL);
	exits(monitor);
}

/* Whether or not the refusal has been heard by then, the monitor is free, and it is told once. */
static void a_refused_exit_keeps_no_monitor_that_is_closed(void **state)
{
	for (int i = 0; i < TIMES; i++) {
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor_session *other = live_connect(*state, NULL);
		dmonitor *monitor = live_open(session, "a", DMONITOR_ASYNC_EXIT);
		int result;

		set_too_much(monitor);
		if (i % 2 == 0)
			exits(monitor);
		result = dmonitor_close(&monitor);
		assert_true(result == 0 || (result == ENOSPC && i % 2 == 0));
		is_free_and_empty(live_open(other, "a", 0));
		is_free_and_empty(live_open(session, "a", DMONITOR_ASYNC_EXIT));
		assert_int_equal(dmonitor_disconnect(&session), result == 0 ? ENOSPC : 0);
		assert_int_equal(dmonitor_disconnect(&other), 0);
	}
}

/* What the close has told, neither the next answer, which repeats it, nor the end tells again. */
static void a_refused_exit_is_told_once(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *other = live_open(session, "b", 0);
	dmonitor *monitor = live_open(session, "a", DMONITOR_ASYNC_EXIT);

	enters(other);
	set_too_much(monitor);
	exits(monitor);
	/* Its answer comes after the refusal. */
	assert_int_equal(dmonitor_check(other), 0);
	assert_int_equal(dmonitor_close(&monitor), ENOSPC);
	exits(other);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

struct elsewhere {
	dmonitor *refused;
	dmonitor *other;
	bool waits;
};

/* Leave the one monitor, and at once be long in getting on at the other. */
static void *be_refused_and_wait_elsewhere(void *argument)
{
	const struct elsewhere *elsewhere = argument;

	set_too_much(elsewhere->refused);
	if (elsewhere->waits)
		enters(elsewhere->other);
	exits(elsewhere->refused);
	if (elsewhere->waits)
		assert_int_equal(dmonitor_wait(elsewhere->other, "c"), 0);
	else
		enters(elsewhere->other);
	exits(elsewhere->other);
	return NULL;
}

static void a_refused_exit_keeps_no_monitor_while_its_client_waits_elsewhere(void **state)
{
	for (int waits = 0; waits < 2; waits++) {
		dmonitor_session *session = live_connect(*state, NULL);
		dmonitor_session *other = live_connect(*state, NULL);
		dmonitor *wanted = live_open(other, "a", 0), *held = live_open(other, "b", 0);
		struct elsewhere elsewhere = { live_open(session, "a", DMONITOR_ASYNC_EXIT),
			                       live_open(session, "b", 0), waits };
		pthread_t thread;

		if (!waits)
			enters(held);
		assert_int_equal(
		    pthread_create(&thread, NULL, be_refused_and_wait_elsewhere, &elsewhere), 0);
		if (waits)
			live_await_waiters(*state, "b", 1);
		else
			live_await_line(*state, "b", 1);
		is_free_and_empty(wanted);
		if (waits) {
			enters(held);
			assert_int_equal(dmonitor_signal(held, "c"), 0);
		}
		exits(held);
		pthread_join(thread, NULL);
		assert_int_equal(dmonitor_enter(elsewhere.refused), ENOSPC);
		is_free_and_empty(elsewhere.refused);
		assert_int_equal(dmonitor_disconnect(&session), 0);
		assert_int_equal(dmonitor_disconnect(&other), 0);
	}
}

static void who_disconnects_is_told_of_a_refused_exit(void **state)
{
	for (int i = 0; i < 3; i++) {
		dmonitor_session *session = live_connect(*state, i == 2 ? &polling : &push);
		dmonitor_session *other = live_connect(*state, NULL);
		dmonitor *before = live_open(session, "b", 0);
		dmonitor *monitor = live_open(session, "a", i == 1 ? DMONITOR_ASYNC_EXIT : 0);
		dmonitor *behind = live_open(session, "c", 0);

		enters(before);
		enters(behind);
		set_too_much(monitor);
		if (i == 1)
			exits(monitor);
		assert_int_equal(dmonitor_disconnect(&session), ENOSPC);
		/* The others were exited, too. */
		is_free_and_empty(live_open(other, "a", 0));
		is_free_and_empty(live_open(other, "b", 0));
		is_free_and_empty(live_open(other, "c", 0));
		assert_int_equal(dmonitor_disconnect(&other), 0);
	}
}

static void with_the_session_what_was_set_is_lost(void **state)
{
	dmonitor_session *session;
	dmonitor *monitor = live_hold_briefly(*state, 200, "lost", &session);
	const void *value;
	size_t size;
	int result;

	while ((result = dmonitor_set(monitor, "a", "1", 1)) == ESTALE) {
		dmonitor_disconnect(&session);
		monitor = live_hold_briefly(*state, 200, "lost", &session);
	}
	assert_int_equal(result, 0);
	live_kill_server();
	while (dmonitor_get(monitor, "a", &value, &size) == 0)
		continue;
	assert_int_equal(dmonitor_last_result(monitor), ESTALE);
	assert_non_null(strstr(dmonitor_error(session), "session lost"));
	assert_int_equal(dmonitor_set(monitor, "a", "2", 1), ESTALE);
	assert_int_equal(dmonitor_exit(monitor), ESTALE);
	assert_int_equal(dmonitor_disconnect(&session), ESTALE);
}

enum { WORKERS = 6, ROUNDS = 150, NAMES = 5 };

/* Each adds one to some of the variables, which are all alike in the end of each round; half of
 * them poll. */
static int count_together(const char *endpoint, void *argument)
{
	const int *number = argument;
	dmonitor_session *session = live_connect(endpoint, ways[*number % 2]);
	dmonitor *monitor = live_open(session, "counted", *number % 3 ? 0 : DMONITOR_ASYNC_EXIT);
	int64_t least = 0; /* that all are together, as each ownership adds one */

	for (int round = 0; round < ROUNDS; round++) {
		int64_t sum = 0;

		enters(monitor);
		for (int i = 0; i < NAMES; i++) {
			char name[2] = { (char)('a' + i), '\0' };
			const void *value = "\0\0\0\0\0\0\0";
			size_t size = 8;
			int64_t number_there;
			const int result = dmonitor_get(monitor, name, &value, &size);

			assert_true(result == 0 || result == ENOENT);
			assert_int_equal(size, 8);
			memcpy(&number_there, value, 8);
			sum += number_there;
			if ((round + *number) % NAMES != i)
				continue;
			number_there++;
			assert_int_equal(dmonitor_set(monitor, name, &number_there, 8), 0);
		}
		assert_true(sum >= least);
		least = sum + 1;
		if (round % 10 == 9)
			assert_int_equal(dmonitor_wait_for(monitor, "c", 0), ETIMEDOUT);
		exits(monitor);
	}
	return dmonitor_disconnect(&session);
}

static void nothing_is_lost_between_owners(void **state)
{
	dmonitor_session *session;
	dmonitor *monitor;
	pid_t processes[WORKERS];
	int numbers[WORKERS];
	int64_t sum = 0;

	for (int i = 0; i < WORKERS; i++) {
		numbers[i] = i;
		processes[i] = live_fork(*state, count_together, &numbers[i]);
	}
	for (int i = 0; i < WORKERS; i++)
		live_join(processes[i]);
	session = live_connect(*state, NULL);
	monitor = live_open(session, "counted", 0);
	enters(monitor);
	for (int i = 0; i < NAMES; i++) {
		const char name[2] = { (char)('a' + i), '\0' };
		int64_t number_there;
		const void *value;
		size_t size;

		assert_int_equal(dmonitor_get(monitor, name, &value, &size), 0);
		memcpy(&number_there, value, 8);
		sum += number_there;
	}
	exits(monitor);
	assert_int_equal(sum, WORKERS * ROUNDS);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

#define TEST(name, start) cmocka_unit_test_setup_teardown(name, start, live_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_next_owner_reads_what_the_last_one_wrote, live_start_tcp),
		TEST(one_can_go_through_them, live_start_tcp),
		TEST(who_dies_inside_leaves_what_it_found, live_start_ipc),
		TEST(a_wait_writes_and_brings_what_changed, live_start_tcp),
		TEST(only_the_owner_may_and_arguments_are_looked_at, live_start_ipc),
		TEST(handles_of_one_name_share_one_state, live_start_tcp),
		TEST(what_stays_as_it_was_is_what_the_limits_forbid, live_start_tcp),
		TEST(as_many_variables_as_there_may_be, live_start_ipc),
		TEST(variables_cost_no_message_of_their_own, live_start_tcp),
		TEST(what_nobody_changed_is_not_sent_again, live_start_tcp),
		TEST(what_was_set_is_written_by_closing_too, live_start_tcp),
		TEST(what_the_whole_server_has_no_room_for_is_not_written, start_with_little_room),
		TEST(an_enter_that_follows_a_refused_exit_tells_of_it, start_with_little_room),
		TEST(a_refused_exit_keeps_no_monitor_that_is_closed, start_with_little_room),
		TEST(a_refused_exit_is_told_once, start_with_little_room),
		TEST(a_refused_exit_keeps_no_monitor_while_its_client_waits_elsewhere,
		     start_with_little_room),
		TEST(who_disconnects_is_told_of_a_refused_exit, start_with_little_room),
		TEST(with_the_session_what_was_set_is_lost, live_start_tcp),
		TEST(nothing_is_lost_between_owners, live_start_ipc),
	};

	return cmocka_run_group_tests_name("variables", tests, NULL, NULL);
}
