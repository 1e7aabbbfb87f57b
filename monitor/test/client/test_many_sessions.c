/* test_many_sessions.c: a process can have many sessions, and serving one of them does not access
 * the memory of the others. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/client/client.h"
#include "monitor/base/clock.h"
#include "monitor/test/support/live.h"

enum { SESSIONS = 400 };

static const struct dmonitor_options idle = { .lease_ms = 3600000, .connect_timeout_ms = 60000 };

/* While this is set, each new session is allocated in its own shared mapping, so that the test can
 * detect accesses to it. MADV_DONTNEED removes the pages from the page table but keeps their
 * contents. A page that is present again later must have been accessed. */
static thread_local bool mapping;
static dmonitor_session *mapped[SESSIONS];

void *__real_calloc(size_t count, size_t size_bytes);
void __real_free(void *block);
void *__wrap_calloc(size_t count, size_t size_bytes);
void __wrap_free(void *block);

void *__wrap_calloc(size_t count, size_t size_bytes)
{
	return mapping && count * size_bytes == sizeof(dmonitor_session)
	           ? live_shared(sizeof(dmonitor_session))
	           : __real_calloc(count, size_bytes);
}

void __wrap_free(void *block)
{
	for (int i = 0; mapping && block != NULL && i < SESSIONS; i++)
		if (block == mapped[i]) {
			munmap(block, sizeof(dmonitor_session));
			mapped[i] = NULL;
			return;
		}
	__real_free(block);
}

static int count_accessed(int pagemap)
{
	int count = 0;

	for (int i = 0; i < SESSIONS; i++) {
		const uintptr_t page = (uintptr_t)&mapped[i]->kept / (uintptr_t)getpagesize();
		uint64_t entry;

		assert_int_equal(
		    pread(pagemap, &entry, sizeof(entry), (off_t)(page * sizeof(entry))),
		    sizeof(entry));
		count += (int)(entry >> 63);
	}
	return count;
}

/* Open a session, wait for the background thread to send a heartbeat for it, and close it. Return
 * false if there was none, which can happen if this process is starved for a whole lease. */
static bool live_through_a_heartbeat(const char *endpoint)
{
	const struct dmonitor_options brief = { .lease_ms = 300, .connect_timeout_ms = 60000 };
	const int64_t before = live_received(endpoint, "BEAT");
	dmonitor_session *session = live_connect(endpoint, &brief);
	const int64_t due_ns = dmonitor_clock_now_ns() + 2 * DMONITOR_NS_PER_S;
	bool sent = false;

	while (!sent && dmonitor_clock_now_ns() < due_ns) {
		usleep(20000);
		sent = live_received(endpoint, "BEAT") > before;
	}
	dmonitor_disconnect(&session);
	return sent;
}

static void the_life_of_one_session_touches_few_others(void **state)
{
	const int pagemap = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
	int accessed = -1;

	if (pagemap < 0)
		skip();
	mapping = true;
	for (int i = 0; i < SESSIONS; i++)
		mapped[i] = live_connect(*state, &idle);
	mapping = false;
	/* Do not count an attempt that makes the hash table grow, which accesses every session. */
	for (int attempt = 0; attempt < 5 && accessed < 0; attempt++) {
		const UT_hash_table *table = mapped[0]->kept.hh.tbl;
		const unsigned buckets = table->num_buckets;

		for (int i = 0; i < SESSIONS; i++)
			madvise(mapped[i], sizeof(dmonitor_session), MADV_DONTNEED);
		if (live_through_a_heartbeat(*state) && table->num_buckets == buckets)
			accessed = count_accessed(pagemap);
	}
	mapping = true;
	for (int i = 0; i < SESSIONS; i++) {
		dmonitor_session *session = mapped[i];

		dmonitor_disconnect(&session);
	}
	mapping = false;
	close(pagemap);
	assert_in_range(accessed, 0, SESSIONS / 4);
}

/* By default libzmq has enough sockets for only 341 sessions. */
static void libzmq_carries_many_sessions(void **state)
{
	static dmonitor_session *sessions[SESSIONS];
	struct rlimit limit;
	char endpoint[256];

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	if (limit.rlim_max < 5 * SESSIONS)
		skip();
	limit.rlim_cur = limit.rlim_max;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
	snprintf(endpoint, sizeof(endpoint), "zeromq+%s", (const char *)*state);
	for (int i = 0; i < SESSIONS; i++)
		assert_int_equal(dmonitor_connect(endpoint, &idle, &sessions[i]), 0);
	for (int i = 0; i < SESSIONS; i++)
		dmonitor_disconnect(&sessions[i]);
}

static void the_schedule_always_yields_the_earliest(void **state)
{
	enum { COUNT = 50 };
	static struct dmonitor_appointment appointments[COUNT];
	struct dmonitor_schedule schedule = { .count = 0 };
	bool added[COUNT] = { false };
	unsigned seed = 1;

	(void)state;
	for (int step = 0; step < 20000; step++) {
		const int at = rand_r(&seed) % COUNT;
		const struct dmonitor_appointment *first;

		if (!added[at]) {
			assert_int_equal(dmonitor_schedule_add(&schedule, &appointments[at]), 0);
			added[at] = true;
		} else if (rand_r(&seed) % 4 == 0) {
			dmonitor_schedule_remove(&schedule, &appointments[at]);
			added[at] = false;
		} else {
			dmonitor_schedule_move(&schedule, &appointments[at],
			                       step + rand_r(&seed) % 200);
		}
		first = dmonitor_schedule_first(&schedule);
		assert_true(first == NULL || added[first - appointments]);
		for (int i = 0; i < COUNT; i++)
			assert_true(!added[i] ||
			            (first != NULL && first->due_ns <= appointments[i].due_ns));
	}
	dmonitor_schedule_fini(&schedule);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(the_life_of_one_session_touches_few_others,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(libzmq_carries_many_sessions, live_start_tcp,
		                                live_stop),
		cmocka_unit_test(the_schedule_always_yields_the_earliest),
	};

	return cmocka_run_group_tests_name("many sessions", tests, NULL, NULL);
}
