/* test_errors.c: each failed call sets its own error message, which replaces the previous one. */
#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/test/support/live.h"

/* The options of a push session and of a polling session. */
static const struct dmonitor_options kinds[] = { { .lease_ms = 60000 }, { .poll_interval_ms = 1 } };
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

/* Assert that ${result} is ${expected}, and that the session's error message contains ${words}. */
static void explained(const dmonitor_session *session, int result, int expected, const char *words)
{
	const char *text = dmonitor_error(session);

	assert_int_equal(result, expected);
	if (strstr(text, words) == NULL)
		fail_msg("\"%s\" says nothing of \"%s\"", text, words);
}

static void refused_names_are_explained(dmonitor_session *session)
{
	static const char too_long[] =
	    "0123456789012345678901234567890123456789012345678901234567890"
	    "01234567890123456789012345678901234567890123456789012345678901234567";
	dmonitor *door = live_open(session, "door", 0), *other;
	const void *value;
	size_t size_bytes;

	explained(session, dmonitor_open(session, "", 0, &other), EINVAL,
	          "name: it is NULL or empty");
	explained(session, dmonitor_open(session, NULL, 0, &other), EINVAL, "invalid monitor name");
	explained(session, dmonitor_open(session, "new", 1u << 30, &other), EINVAL, "flag");
	explained(session, dmonitor_open(session, "new", 0, NULL), EINVAL, "output pointer");
	explained(session, dmonitor_open(session, "door", DMONITOR_RECURSIVE, &other), EINVAL,
	          "different flags");
	assert_int_equal(dmonitor_enter(door), 0);
	explained(session, dmonitor_wait_for(door, "", 0), EINVAL, "invalid condition name");
	explained(session, dmonitor_unset(door, "\033[2J"), EINVAL,
	          "name (too long or unprintable):");
	explained(session, dmonitor_unset(door, too_long), ENAMETOOLONG, too_long);
	explained(session, dmonitor_broadcast(door, NULL), EINVAL, "invalid condition name");
	explained(session, dmonitor_get(door, "x", &value, &size_bytes), ENOENT, "no variable x");
	explained(session, dmonitor_get(door, "my value", &value, &size_bytes), EINVAL,
	          "invalid variable name \"my value\"");
	explained(session, dmonitor_get(door, "x", NULL, &size_bytes), EINVAL, "output pointer");
	explained(session, dmonitor_set(door, "x", NULL, 1), EINVAL, "value is NULL");
	explained(session, dmonitor_unset(door, "x y"), EINVAL, "\"x y\"");
	assert_int_equal(dmonitor_exit(door), 0);
}

static void misuse_is_explained(dmonitor_session *session)
{
	dmonitor *door = live_open(session, "door", 0);
	dmonitor *other = live_open(session, "other", 0);

	explained(session, dmonitor_exit(door), EPERM, "does not hold monitor door");
	explained(session, dmonitor_signal(other, "c"), EPERM, "does not hold monitor other");
	explained(session, dmonitor_set(door, "v", "", 0), EPERM, "does not hold monitor door");
	assert_int_equal(dmonitor_enter(door), 0);
	explained(session, dmonitor_enter(door), EDEADLK, "already holds monitor door");
	explained(session, dmonitor_wait_for(door, "c", 1), ETIMEDOUT,
	          "timed out waiting on condition c of monitor door");
	assert_int_equal(dmonitor_exit(door), 0);
}

static void contention_is_explained(const char *endpoint, dmonitor_session *session)
{
	dmonitor_session *owner = live_connect(endpoint, NULL);
	dmonitor *taken = live_open(owner, "door", 0), *door = live_open(session, "door", 0);

	assert_int_equal(dmonitor_enter(taken), 0);
	explained(session, dmonitor_enter_for(door, 0), EBUSY, "door is held by another client");
	explained(session, dmonitor_enter_for(door, 1), ETIMEDOUT,
	          "timed out waiting to enter monitor door");
	assert_int_equal(dmonitor_disconnect(&owner), 0);
}

static void each_failure_has_a_message(void **state)
{
	for (size_t i = 0; i < KINDS; i++) {
		dmonitor_session *session = live_connect(*state, &kinds[i]);

		refused_names_are_explained(session);
		misuse_is_explained(session);
		contention_is_explained(*state, session);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
}

static void calls_without_a_session_are_explained(void **state)
{
	const struct dmonitor_options short_lease = { .lease_ms = 1 };
	dmonitor_session *session;
	dmonitor *door;

	explained(NULL, dmonitor_connect(NULL, NULL, &session), EINVAL, "endpoint");
	explained(NULL, dmonitor_connect(*state, NULL, NULL), EINVAL, "output pointer");
	explained(NULL, dmonitor_connect(*state, &short_lease, &session), EINVAL, "lease_ms");
	explained(NULL, dmonitor_connect("door", NULL, &session), EINVAL,
	          "invalid endpoint \"door\": expected, for example, tcp://HOST:5555");
	explained(NULL, dmonitor_open(NULL, "door", 0, &door), EINVAL, "session argument is NULL");
	explained(NULL, dmonitor_enter(NULL), EINVAL, "monitor argument is NULL");
	explained(NULL, dmonitor_set(NULL, "v", "", 0), EINVAL, "monitor argument is NULL");
	explained(NULL, dmonitor_disconnect(NULL), EINVAL, "session argument is NULL");
	explained(NULL, dmonitor_close(NULL), EINVAL, "monitor argument is NULL");
}

/* At any limit on descriptors, connecting either succeeds or reports the shortage. */
static void missing_descriptors_are_explained(void **state)
{
	struct rlimit limit, few;
	int next, result = -1;

	getrlimit(RLIMIT_NOFILE, &limit);
	next = dup(STDIN_FILENO);
	close(next);
	few = limit;
	for (few.rlim_cur = (rlim_t)next; result != 0; few.rlim_cur++) {
		dmonitor_session *session;

		assert_int_equal(setrlimit(RLIMIT_NOFILE, &few), 0);
		if ((result = dmonitor_connect(*state, NULL, &session)) == 0)
			assert_int_equal(dmonitor_disconnect(&session), 0);
		else
			explained(NULL, result, result, "descriptor");
	}
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
}

static int use_inherited_session(const char *endpoint, void *argument)
{
	dmonitor_session *session = argument;
	dmonitor *door;

	(void)endpoint;
	return dmonitor_open(session, "door", 0, &door) != EINVAL ||
	       strstr(dmonitor_error(session), "parent") == NULL;
}

static void an_inherited_session_is_explained(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	const pid_t child = live_fork_beside_threads(*state, use_inherited_session, session);

	live_join(child);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* This case must run last, because it kills the server. */
static void the_loss_of_a_session_is_explained(void **state)
{
	const struct dmonitor_options options = { .lease_ms = 1000 };
	dmonitor_session *session = live_connect(*state, &options);
	dmonitor *door = live_open(session, "door", 0), *closed = live_open(session, "closed", 0);

	assert_int_equal(dmonitor_enter(door), 0);
	assert_int_equal(dmonitor_enter(closed), 0);
	explained(session, dmonitor_enter(door), EDEADLK, "already holds");
	live_kill_server();
	explained(session, dmonitor_close(&closed), ESTALE, "lost while using monitor closed");
	explained(session, dmonitor_exit(door), ESTALE, "lost while using monitor door");
	explained(NULL, dmonitor_disconnect(&session), ESTALE, "lost");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_failure_has_a_message),
		cmocka_unit_test(calls_without_a_session_are_explained),
		cmocka_unit_test(missing_descriptors_are_explained),
		cmocka_unit_test(an_inherited_session_is_explained),
		cmocka_unit_test(the_loss_of_a_session_is_explained),
	};

	return cmocka_run_group_tests(tests, live_start_tcp, live_stop);
}
