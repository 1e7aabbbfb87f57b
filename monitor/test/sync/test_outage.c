/* test_outage.c: while the server is unreachable, every call with a timeout returns, reports the
 * outage, and leaves no request behind. A call that ignored its timeout would block until the
 * session expired, and fail the test with ESTALE. Each call has its own thread and session, so that
 * one outage tests them all. */
#include <errno.h>
#include <ftw.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "buffer/bounded_buffer.h"
#include "monitor/dmonitor_binding.h"
#include "monitor/dmonitor_sync.h"
#include "monitor/test/support/live.h"
#include "monitor/test/support/temporary.h"

#define OK(call) assert_int_equal(call, 0)

enum { TIMEOUT_MS = 300, LONG_WAIT_MS = 20000 };

/* The calls under test. PUT and GET are tested with each bounded_buffer_storage. */
enum kind { PUT, GET, ENTER, ACQUIRE, MEET, READ, WRITE, NESTED, KINDS };

enum { STORAGES = BOUNDED_BUFFER_SERVER + 1, CALLS = KINDS + 2 * (STORAGES - 1) };

struct objects {
	dmonitor_session *session;
	dmonitor *monitor;
	dmonitor_semaphore *semaphore;
	dmonitor_barrier *barrier;
	dmonitor_rwlock *lock;
	bounded_buffer *buffer;
};

/* One blocking call. It cannot succeed until the peer session unblocks it. */
static struct call {
	enum kind kind;
	enum bounded_buffer_storage storage;
	char name[8];
	struct objects caller, peer;
	pthread_t thread;
	atomic_int returns;
	int result;
} calls[CALLS];

static atomic_bool outage;

static void open_objects(const char *endpoint, const struct call *call, struct objects *objects,
                         unsigned flags)
{
	const struct dmonitor_options options = { .lease_ms = LONG_WAIT_MS, .flags = flags };
	dmonitor_session *session = objects->session = live_connect(endpoint, &options);

	if (call->kind <= GET)
		OK(bounded_buffer_open(session, call->name, 1, 1, call->storage, &objects->buffer));
	else if (call->kind == ENTER)
		objects->monitor = live_open(session, call->name, 0);
	else if (call->kind == ACQUIRE)
		OK(dmonitor_semaphore_open(session, call->name, 1, &objects->semaphore));
	else if (call->kind == MEET)
		OK(dmonitor_barrier_open(session, call->name, 2, &objects->barrier));
	else
		OK(dmonitor_rwlock_open(session, call->name, &objects->lock));
}

static void close_objects(struct objects *objects)
{
	OK(bounded_buffer_close(&objects->buffer));
	OK(dmonitor_semaphore_close(&objects->semaphore));
	OK(dmonitor_barrier_close(&objects->barrier));
	OK(dmonitor_rwlock_close(&objects->lock));
	OK(dmonitor_disconnect(&objects->session));
}

static int perform(enum kind kind, const struct objects *objects, int64_t timeout_ms)
{
	size_t size_bytes;
	char item;

	switch (kind) {
	case PUT:
		return bounded_buffer_put_for(objects->buffer, "x", 1, timeout_ms);
	case GET:
		return bounded_buffer_get_for(objects->buffer, &item, 1, &size_bytes, timeout_ms);
	case ENTER:
		return dmonitor_enter_for(objects->monitor, timeout_ms);
	case ACQUIRE:
		return dmonitor_semaphore_acquire_for(objects->semaphore, 1, timeout_ms);
	case MEET:
		return dmonitor_barrier_wait_for(objects->barrier, timeout_ms);
	case READ:
		return dmonitor_rwlock_read_for(objects->lock, timeout_ms);
	default:
		return dmonitor_rwlock_write_for(objects->lock, timeout_ms);
	}
}

static void prepare(const char *endpoint, unsigned flags)
{
	outage = false;
	for (unsigned i = 0; i < CALLS; i++) {
		struct call *call = &calls[i];

		*call = (struct call){ .kind = i < KINDS ? i : (i - KINDS) % 2,
			               .storage = i < KINDS ? 0 : 1 + (i - KINDS) / 2 };
		snprintf(call->name, sizeof(call->name), "c%d", i);
		open_objects(endpoint, call, &call->caller, flags);
		open_objects(endpoint, call, &call->peer, 0);
		if (call->kind == NESTED)
			OK(perform(WRITE, &call->caller, -1));
		else if (call->kind == READ || call->kind == WRITE)
			OK(perform(call->kind == READ ? WRITE : READ, &call->peer, -1));
		else if (call->kind != GET && call->kind != MEET)
			OK(perform(call->kind, &call->peer, -1));
	}
}

/* Repeat the call until it reports the outage. Ignore results from before the outage begins,
 * because a server that is short of CPU time can also seem unreachable. */
static void *repeat(void *argument)
{
	struct call *call = argument;
	bool is_busy;

	do {
		call->result = perform(call->kind, &call->caller, TIMEOUT_MS);
		call->returns++;
		is_busy = call->result == EDEADLK || (call->result == ETIMEDOUT &&
		                                      !dmonitor_unreachable(call->caller.session));
		if (call->result == EDEADLK)
			usleep(10000);
	} while (is_busy || !outage);
	return NULL;
}

static void start_calls(void)
{
	for (int i = 0; i < CALLS; i++)
		OK(pthread_create(&calls[i].thread, NULL, repeat, &calls[i]));
}

static void await_timeouts(void)
{
	for (int i = 0; i < CALLS; i++)
		while (calls[i].returns == 0)
			usleep(1000);
}

static void expect_outage(void)
{
	for (int i = 0; i < CALLS; i++)
		OK(pthread_join(calls[i].thread, NULL));
	for (int i = 0; i < CALLS; i++) {
		const struct call *call = &calls[i];
		const bool is_certain = call->kind <= GET && call->storage != BOUNDED_BUFFER_SERVER;

		if ((call->result != ETIMEDOUT && (call->result != ECONNABORTED || is_certain)) ||
		    !dmonitor_unreachable(call->caller.session))
			fail_msg("call %d: %s", i, dmonitor_error(call->caller.session));
	}
}

/* Assert that the failed call has left no lock or request on the server, although its session has
 * made no further call. */
static void expect_no_effect(struct call *call)
{
	const struct objects *peer = &call->peer;

	/* A leftover request would take the item, permit or lock that the peer now frees. */
	if (call->kind <= GET)
		OK(perform(call->kind == PUT ? GET : PUT, peer, LONG_WAIT_MS));
	else if (call->kind == ENTER)
		OK(dmonitor_exit(peer->monitor));
	else if (call->kind == ACQUIRE)
		OK(dmonitor_semaphore_release(peer->semaphore, 1));
	else if (call->kind != MEET)
		OK(dmonitor_rwlock_unlock(call->kind == NESTED ? call->caller.lock : peer->lock));
	if (call->kind == MEET)
		assert_int_equal(perform(MEET, peer, 1), ETIMEDOUT);
	else
		OK(perform(call->kind, peer, LONG_WAIT_MS));
}

static void signal_server(int number)
{
	siginfo_t info;

	OK(kill(live_server(), number));
	OK(waitid(P_PID, (id_t)live_server(), &info, WSTOPPED | WEXITED | WNOWAIT));
	outage = true;
}

/* Make a round trip, so that the session has reconnected and finished all earlier requests. */
static void await_reply(dmonitor_session *session)
{
	dmonitor *other = live_open(session, "other", 0);

	OK(dmonitor_enter(other));
	OK(dmonitor_close(&other));
}

static void recover(void)
{
	for (int i = 0; i < CALLS; i++) {
		await_reply(calls[i].caller.session);
		await_reply(calls[i].peer.session);
		assert_false(dmonitor_unreachable(calls[i].caller.session));
		expect_no_effect(&calls[i]);
		close_objects(&calls[i].peer);
		close_objects(&calls[i].caller);
	}
}

static void a_stopped_server_ends_waiting_calls(void **state)
{
	prepare(*state, 0);
	start_calls();
	await_timeouts();
	signal_server(SIGSTOP);
	expect_outage();
	OK(kill(live_server(), SIGCONT));
	recover();
}

static void a_stopped_server_ends_calls_behind_a_release(void **state)
{
	dmonitor *held[CALLS];

	prepare(*state, DMONITOR_ASYNC_EXIT | DMONITOR_LEND);
	for (int i = 0; i < CALLS; i++) {
		char name[16];

		snprintf(name, sizeof(name), "held%d", i);
		held[i] = live_open(calls[i].caller.session, name, 0);
		OK(dmonitor_enter(held[i]));
	}
	signal_server(SIGSTOP);
	for (int i = 0; i < CALLS; i++)
		OK(dmonitor_exit(held[i]));
	start_calls();
	expect_outage();
	OK(kill(live_server(), SIGCONT));
	recover();
}

static void a_killed_server_ends_waiting_and_later_calls(void **state)
{
	prepare(*state, 0);
	start_calls();
	await_timeouts();
	signal_server(SIGKILL);
	expect_outage();
	start_calls();
	expect_outage();
	live_restart();
	recover();
}

/* Closing must not wait for the unreachable server; if it did, the session would expire. */
static void idle_handles_close_during_an_outage(void **state)
{
	struct call *queue = &calls[CALLS - 1];

	prepare(*state, 0);
	assert_int_equal(perform(READ, &calls[READ].caller, 1), ETIMEDOUT);
	signal_server(SIGSTOP);
	assert_int_equal(perform(GET, &queue->caller, 1), ECONNABORTED);
	for (int i = 0; i < CALLS; i++) {
		OK(bounded_buffer_close(&calls[i].caller.buffer));
		OK(dmonitor_semaphore_close(&calls[i].caller.semaphore));
		OK(dmonitor_close(&calls[i].caller.monitor));
	}
	OK(dmonitor_rwlock_close(&calls[READ].caller.lock));
	OK(kill(live_server(), SIGCONT));
	recover();
}

/* If set, the wrapper of dmonitor_exit() (see the linker's --wrap) first stops the server. */
static thread_local bool stops_at_exit;

int __real_dmonitor_exit(dmonitor *monitor);
int __wrap_dmonitor_exit(dmonitor *monitor);

int __wrap_dmonitor_exit(dmonitor *monitor)
{
	if (stops_at_exit)
		signal_server(SIGSTOP);
	stops_at_exit = false;
	return __real_dmonitor_exit(monitor);
}

/* Make a call that needs no waiting, but stop the server just before the call's dmonitor_exit(). */
static int perform_unconfirmed(struct call *call)
{
	stops_at_exit = true;
	const int result = perform(call->kind, &call->caller, TIMEOUT_MS);

	OK(kill(live_server(), SIGCONT));
	return result;
}

static void *meet_peer(void *argument)
{
	struct call *call = argument;

	call->result = perform(MEET, &call->peer, -1);
	return NULL;
}

static void an_unconfirmed_exit_ends_a_call(void **state)
{
	struct call *permit = &calls[ACQUIRE], *party = &calls[MEET], *reader = &calls[READ];

	prepare(*state, 0);
	OK(dmonitor_semaphore_release(permit->peer.semaphore, 1));
	OK(perform_unconfirmed(permit));
	OK(dmonitor_semaphore_release(permit->caller.semaphore, 1));

	OK(dmonitor_rwlock_unlock(reader->peer.lock));
	assert_int_equal(perform_unconfirmed(reader), ECONNABORTED);
	OK(perform(WRITE, &reader->peer, LONG_WAIT_MS));

	/* The party's arrival completes the barrier's round, although its call fails. Its retry
	 * must succeed at once, without counting as an arrival in the next round. */
	OK(pthread_create(&party->thread, NULL, meet_peer, party));
	live_await_waiters(*state, "barrier:c4", 1);
	assert_int_equal(perform_unconfirmed(party), ECONNABORTED);
	OK(pthread_join(party->thread, NULL));
	OK(party->result);
	OK(perform(MEET, &party->caller, TIMEOUT_MS));
	assert_int_equal(perform(MEET, &party->caller, 1), ETIMEDOUT);
	for (int i = 0; i < CALLS; i++) {
		close_objects(&calls[i].peer);
		close_objects(&calls[i].caller);
	}
}

static char folder[TEMPORARY_PATH_BYTES];

static int start_with_journal(void **state)
{
	static char journal[sizeof(folder) + 16];
	static const char *const arguments[] = { "--journal", journal, "--sync", "process", NULL };

	assert_true(temporary_directory(folder));
	snprintf(journal, sizeof(journal), "%s/journal", folder);
	return live_start_with(state, arguments);
}

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *walk)
{
	(void)status;
	(void)type;
	(void)walk;
	return remove(path);
}

static int stop_with_journal(void **state)
{
	live_stop(state);
	return nftw(folder, remove_entry, 2, FTW_DEPTH | FTW_PHYS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(idle_handles_close_during_an_outage, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(an_unconfirmed_exit_ends_a_call, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_stopped_server_ends_waiting_calls, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_stopped_server_ends_calls_behind_a_release,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(a_killed_server_ends_waiting_and_later_calls,
		                                start_with_journal, stop_with_journal),
	};

	return cmocka_run_group_tests_name("outage", tests, NULL, NULL);
}
