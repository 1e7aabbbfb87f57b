/*
 * test_live.c: buffers on a real server, over tcp and ipc: what each call promises, with all in one
 * process. test_processes.c has what takes several.
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "buffer/bounded_buffer.h"
#include "buffer/segment.h"
#include "buffer/test/support/live.h"

enum { CAPACITY = 2, ITEM_MAX = 8 };

/* A session with a buffer, as most tests use. */
struct user {
	dmonitor_session *session;
	bounded_buffer *buffer;
};

static struct user user_of(const char *name)
{
	struct user user = { .session = live_connect() };

	user.buffer = live_open(user.session, name, CAPACITY, ITEM_MAX);
	return user;
}

static void end(struct user *user)
{
	assert_int_equal(bounded_buffer_close(&user->buffer), 0);
	assert_null(user->buffer);
	assert_int_equal(dmonitor_disconnect(&user->session), 0);
}

static void put(const struct user *user, const char *item)
{
	assert_int_equal(bounded_buffer_put(user->buffer, item, strlen(item)), 0);
}

static void assert_get(const struct user *user, const char *expected)
{
	char item[ITEM_MAX];
	size_t size = SIZE_MAX;

	assert_int_equal(bounded_buffer_get(user->buffer, item, sizeof(item), &size), 0);
	assert_int_equal(size, strlen(expected));
	assert_memory_equal(item, expected, size);
}

static void items_come_out_as_they_went_in(void **state)
{
	struct user user = user_of("order");
	size_t length = SIZE_MAX;

	(void)state;
	assert_int_equal(bounded_buffer_capacity(user.buffer), CAPACITY);
	for (int round = 0; round < 3; round++) {
		put(&user, "one");
		put(&user, "");
		assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
		assert_int_equal(length, 2);
		assert_get(&user, "one");
		put(&user, "12345678");
		assert_get(&user, "");
		assert_get(&user, "12345678");
	}
	assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
	assert_int_equal(length, 0);
	end(&user);
}

static void token_is_that_of_the_last_operation(void **state)
{
	struct user user = user_of("token");
	uint64_t first;
	size_t length;
	char item[1];

	(void)state;
	assert_true(bounded_buffer_token(user.buffer) == 0);
	put(&user, "x");
	first = bounded_buffer_token(user.buffer);
	assert_true(first > 0);
	assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
	assert_true(bounded_buffer_token(user.buffer) == first);
	assert_get(&user, "x");
	assert_true(bounded_buffer_token(user.buffer) > first);
	first = bounded_buffer_token(user.buffer);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, 1, &length, 0), ETIMEDOUT);
	assert_true(bounded_buffer_token(user.buffer) == first);
	end(&user);
}

/* Messages in both directions. Beats are the lease's. */
struct messages {
	long enter, granted, wait, granted_after_wait, exit, success, all;
};

static struct messages count_messages(void)
{
	return (struct messages){
		.enter = live_received("ENTER"),
		.granted = live_sent("granted"),
		.wait = live_received("WAIT"),
		.granted_after_wait = live_sent("granted_after_wait"),
		.exit = live_received("EXIT"),
		.success = live_sent("success"),
		.all = live_received(NULL) + live_sent(NULL),
	};
}

/* So many operations, of which so many have waited once, were all since ${before}. */
static void assert_cost(const struct messages *before, long operations, long waits, bool confirmed)
{
	struct messages now;

	/* An exit that is not confirmed may be under way. */
	while (live_received("EXIT") < before->exit + operations)
		continue;
	now = count_messages();
	assert_int_equal(now.enter - before->enter, operations);
	assert_int_equal(now.granted - before->granted, operations);
	assert_int_equal(now.wait - before->wait, waits);
	assert_int_equal(now.granted_after_wait - before->granted_after_wait, waits);
	assert_int_equal(now.exit - before->exit, operations);
	assert_int_equal(now.success - before->success, confirmed ? operations : 0);
	assert_int_equal(now.all - before->all, (confirmed ? 4 : 3) * operations + 2 * waits);
}

/* Without loans, exactly ENTER, its grant and EXIT, confirmed or not: the EXIT carries the signal
 * and the items. A client that waits also sends a WAIT and receives another grant. */
static void operation_costs_enter_grant_and_exit(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		const bool confirmed = i == 0;
		const struct dmonitor_options options = {
			.flags = DMONITOR_NO_LEND | (confirmed ? 0 : DMONITOR_ASYNC_EXIT)
		};
		struct messages before;
		struct user user;
		char item[ITEM_MAX];
		size_t size;

		assert_int_equal(dmonitor_connect(live_endpoint(), &options, &user.session), 0);
		user.buffer = live_open(user.session, "cost", CAPACITY, ITEM_MAX);
		while (live_received("EXIT") < live_received("ENTER"))
			continue;
		before = count_messages();
		for (int k = 0; k < 10; k++) {
			put(&user, "x");
			assert_get(&user, "x");
		}
		assert_cost(&before, 20, 0, confirmed);
		before = count_messages();
		/* Long enough that the deadline cannot pass before the WAIT is sent. */
		assert_int_equal(
		    bounded_buffer_get_for(user.buffer, item, sizeof(item), &size, 500), ETIMEDOUT);
		assert_cost(&before, 1, 1, confirmed);
		end(&user);
	}
}

static void full_and_empty_buffers_time_out(void **state)
{
	static const int64_t timeouts_ms[] = { 0, 1, 30 };
	struct user user = user_of("time");
	char item[ITEM_MAX] = "before";
	size_t size = 77, length;

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		const int64_t begin_ns = dmonitor_clock_now_ns();

		assert_int_equal(
		    bounded_buffer_get_for(user.buffer, item, sizeof(item), &size, timeouts_ms[i]),
		    ETIMEDOUT);
		assert_true(dmonitor_clock_now_ns() - begin_ns >=
		            timeouts_ms[i] * DMONITOR_NS_PER_MS);
	}
	assert_int_equal(size, 77);
	assert_string_equal(item, "before");
	put(&user, "1");
	put(&user, "2");
	for (size_t i = 0; i < 3; i++) {
		const int64_t begin_ns = dmonitor_clock_now_ns();

		assert_int_equal(bounded_buffer_put_for(user.buffer, "3", 1, timeouts_ms[i]),
		                 ETIMEDOUT);
		assert_true(dmonitor_clock_now_ns() - begin_ns >=
		            timeouts_ms[i] * DMONITOR_NS_PER_MS);
	}
	/* The monitor was left each time, and nothing was put. */
	assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
	assert_int_equal(length, 2);
	assert_get(&user, "1");
	assert_int_equal(bounded_buffer_put_for(user.buffer, "3", 1, 0), 0);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, 8, &size, INT64_MAX), 0);
	assert_get(&user, "3");
	end(&user);
}

static void owned_monitor_is_busy_or_times_out(void **state)
{
	struct user user = user_of("busy");
	dmonitor_session *other = live_connect();
	dmonitor *monitor;
	char item[1];
	size_t size;

	(void)state;
	assert_int_equal(dmonitor_open(other, "busy", 0, &monitor), 0);
	assert_int_equal(dmonitor_enter(monitor), 0);
	assert_int_equal(bounded_buffer_put_for(user.buffer, "x", 1, 0), EBUSY);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, 1, &size, 0), EBUSY);
	assert_int_equal(bounded_buffer_put_for(user.buffer, "x", 1, 20), ETIMEDOUT);
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, 1, &size, 20), ETIMEDOUT);
	assert_int_equal(dmonitor_exit(monitor), 0);
	assert_int_equal(bounded_buffer_put_for(user.buffer, "x", 1, 0), 0);
	assert_get(&user, "x");
	end(&user);
	assert_int_equal(dmonitor_disconnect(&other), 0);
}

static void sizes_are_checked_on_both_sides_and_the_item_stays(void **state)
{
	struct user user = user_of("size");
	char item[ITEM_MAX];
	size_t size = 77, length;

	(void)state;
	assert_int_equal(bounded_buffer_put(user.buffer, "123456789", 9), EMSGSIZE);
	put(&user, "12345");
	assert_int_equal(bounded_buffer_get(user.buffer, item, 4, &size), EMSGSIZE);
	assert_int_equal(size, 77);
	assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
	assert_int_equal(length, 1);
	assert_get(&user, "12345");
	end(&user);
}

static void other_sizes_are_another_buffer_of_that_name(void **state)
{
	struct user user = user_of("sizes");
	bounded_buffer *other = NULL, *same;

	(void)state;
	assert_int_equal(bounded_buffer_open(user.session, "sizes", CAPACITY + 1, ITEM_MAX,
	                                     live_storage(), &other),
	                 EEXIST);
	assert_int_equal(bounded_buffer_open(user.session, "sizes", CAPACITY, ITEM_MAX + 1,
	                                     live_storage(), &other),
	                 EEXIST);
	assert_null(other);
	/* The failed ones have left the monitor, and removed nothing. */
	same = live_open(user.session, "sizes", CAPACITY, ITEM_MAX);
	put(&user, "x");
	assert_int_equal(bounded_buffer_close(&same), 0);
	assert_get(&user, "x");
	assert_int_equal(bounded_buffer_discard(user.buffer), 0);
	end(&user);
	/* Once there is none, any size will do. */
	user.session = live_connect();
	user.buffer = live_open(user.session, "sizes", CAPACITY + 1, ITEM_MAX + 1);
	end(&user);
}

/* Who waits at either would wait on the same conditions. */
static void one_name_is_one_buffer_in_one_storage(void **state)
{
	const enum bounded_buffer_storage here = live_storage();
	const enum bounded_buffer_storage there = here == BOUNDED_BUFFER_VARIABLES
	                                              ? BOUNDED_BUFFER_SHARED_MEMORY
	                                              : BOUNDED_BUFFER_VARIABLES;
	struct user user = user_of("either");
	dmonitor_session *session = live_connect();
	bounded_buffer *other = NULL;

	(void)state;
	put(&user, "x");
	assert_int_equal(bounded_buffer_open(session, "either", CAPACITY, ITEM_MAX, there, &other),
	                 EEXIST);
	assert_null(other);
	assert_get(&user, "x");
	/* Its end makes room for the other. */
	if (here == BOUNDED_BUFFER_VARIABLES)
		assert_int_equal(bounded_buffer_discard(user.buffer), 0);
	end(&user);
	assert_int_equal(bounded_buffer_open(session, "either", CAPACITY, ITEM_MAX, there, &other),
	                 0);
	assert_int_equal(bounded_buffer_put_for(other, "y", 1, 0), 0);
	assert_int_equal(bounded_buffer_discard(other), 0);
	assert_int_equal(bounded_buffer_close(&other), 0);
	assert_int_equal(dmonitor_disconnect(&session), 0);
	user = user_of("either");
	end(&user);
}

static void arguments_are_checked(void **state)
{
	struct user user = user_of("arguments");
	const enum bounded_buffer_storage here = live_storage();
	bounded_buffer *none = NULL;
	char item[1];
	size_t size;

	(void)state;
	assert_int_equal(bounded_buffer_open(user.session, "x", 0, 1, here, &none), EINVAL);
	assert_int_equal(bounded_buffer_open(user.session, "x", 1, 0, here, &none), EINVAL);
	assert_int_equal(
	    bounded_buffer_open(user.session, "x", BOUNDED_BUFFER_CAPACITY_MAX + 1, 1, here, &none),
	    EINVAL);
	assert_int_equal(bounded_buffer_open(user.session, "x", 1,
	                                     BOUNDED_BUFFER_ITEM_BYTES_MAX + 1, here, &none),
	                 EINVAL);
	assert_int_equal(bounded_buffer_open(user.session, "", 1, 1, here, &none), EINVAL);
	assert_int_equal(bounded_buffer_open(NULL, "x", 1, 1, here, &none), EINVAL);
	assert_int_equal(bounded_buffer_open(user.session, "x", 1, 1, 77, &none), ENOTSUP);
	assert_null(none);
	assert_int_equal(bounded_buffer_put(NULL, "x", 1), EINVAL);
	assert_int_equal(bounded_buffer_put(user.buffer, NULL, 1), EINVAL);
	assert_int_equal(bounded_buffer_get(user.buffer, item, 1, NULL), EINVAL);
	assert_int_equal(bounded_buffer_get(user.buffer, NULL, 1, &size), EINVAL);
	assert_int_equal(bounded_buffer_length(user.buffer, NULL), EINVAL);
	assert_int_equal(bounded_buffer_close(NULL), EINVAL);
	assert_int_equal(bounded_buffer_close(&none), 0);
	end(&user);
}

static void last_close_removes_the_items_and_no_earlier_one(void **state)
{
	struct user first = user_of("last"), second = user_of("last");
	char id[256];

	(void)state;
	strcpy(id, dmonitor_server_id(first.session));
	put(&first, "x");
	end(&first);
	assert_true(live_has_segment(id, "last"));
	assert_get(&second, "x");
	put(&second, "y");
	end(&second);
	assert_false(live_has_segment(id, "last"));
	first = user_of("last");
	assert_int_equal(bounded_buffer_put_for(first.buffer, "1", 1, 0), 0);
	assert_int_equal(bounded_buffer_put_for(first.buffer, "2", 1, 0), 0);
	end(&first);
}

/* What lies under a buffer's name may be another one's, if their hashes are the same. */
static void another_buffer_under_the_same_name_is_noticed(void **state)
{
	struct user user = user_of("hash");
	const char *id = dmonitor_server_id(user.session);
	char name[SEGMENT_NAME_BYTES], other_name[SEGMENT_NAME_BYTES], path[2][80];
	bounded_buffer *other = NULL;

	(void)state;
	segment_name(id, "hash", name);
	segment_name(id, "hash2", other_name);
	snprintf(path[0], sizeof(path[0]), "/dev/shm%s", name);
	snprintf(path[1], sizeof(path[1]), "/dev/shm%s", other_name);
	assert_int_equal(link(path[0], path[1]), 0);
	assert_int_equal(
	    bounded_buffer_open(user.session, "hash2", CAPACITY, ITEM_MAX, live_storage(), &other),
	    EEXIST);
	assert_null(other);
	assert_int_equal(unlink(path[1]), 0);
	put(&user, "x");
	assert_get(&user, "x");
	end(&user);
}

/* A maker that was killed half way has left a segment that only the next open can finish. */
static void half_made_segment_is_made_anew(void **state)
{
	struct user user = { .session = live_connect() };
	char name[SEGMENT_NAME_BYTES];
	int fd;

	(void)state;
	segment_name(dmonitor_server_id(user.session), "half", name);
	for (off_t size = 0; size <= 4096; size += 2048) {
		fd = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
		assert_true(fd >= 0);
		assert_int_equal(ftruncate(fd, size), 0);
		/* In use, so that it is not just cleaned away before. */
		assert_int_equal(flock(fd, LOCK_SH), 0);
		user.buffer = live_open(user.session, "half", CAPACITY, ITEM_MAX);
		assert_false(segment_linked(fd));
		close(fd);
		put(&user, "x");
		assert_get(&user, "x");
		assert_int_equal(bounded_buffer_close(&user.buffer), 0);
	}
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
}

static void removed_buffer_goes_on_for_those_who_have_it(void **state)
{
	struct user user = user_of("removed");
	char id[256];

	(void)state;
	strcpy(id, dmonitor_server_id(user.session));
	assert_int_equal(bounded_buffer_remove(id, "removed"), 0);
	assert_false(live_has_segment(id, "removed"));
	put(&user, "x");
	assert_get(&user, "x");
	end(&user);
	assert_int_equal(bounded_buffer_remove(id, "removed"), ENOENT);
}

static void forked_child_has_no_part_in_it(void **state)
{
	struct user user = user_of("fork");
	char item[1];
	size_t size;
	int wait_status;
	pid_t child;

	(void)state;
	if ((child = fork()) == 0) {
		int wrong = bounded_buffer_put(user.buffer, "x", 1) != EINVAL;

		wrong += bounded_buffer_get(user.buffer, item, 1, &size) != EINVAL;
		wrong += bounded_buffer_length(user.buffer, &size) != EINVAL;
		bounded_buffer_close(&user.buffer);
		wrong += user.buffer != NULL;
		_exit(wrong);
	}
	assert_int_equal(waitpid(child, &wait_status, 0), child);
	assert_int_equal(wait_status, 0);
	assert_true(live_storage() != BOUNDED_BUFFER_SHARED_MEMORY ||
	            live_has_segment(dmonitor_server_id(user.session), "fork"));
	put(&user, "x");
	assert_get(&user, "x");
	end(&user);
}

static void asynchronous_exits_work_as_well(void **state)
{
	const struct dmonitor_options options = { .flags = DMONITOR_ASYNC_EXIT };
	struct user user;

	(void)state;
	assert_int_equal(dmonitor_connect(live_endpoint(), &options, &user.session), 0);
	user.buffer = live_open(user.session, "async", CAPACITY, ITEM_MAX);
	for (int i = 0; i < 50; i++) {
		put(&user, "x");
		assert_get(&user, "x");
	}
	end(&user);
}

static void polling_works_as_well(void **state)
{
	const struct dmonitor_options options = { .poll_interval_ms = 1 };
	struct user user;
	char item[1];
	size_t size;

	(void)state;
	assert_int_equal(dmonitor_connect(live_endpoint(), &options, &user.session), 0);
	user.buffer = live_open(user.session, "poll", CAPACITY, ITEM_MAX);
	for (int i = 0; i < 5; i++) {
		put(&user, "x");
		assert_get(&user, "x");
	}
	assert_int_equal(bounded_buffer_get_for(user.buffer, item, 1, &size, 20), ETIMEDOUT);
	end(&user);
}

/* Have a process die that has the buffer ${name} open, with an item in it. */
static void leave_an_item(const char *name)
{
	int wait_status;
	const pid_t child = fork();

	if (child == 0) {
		struct user user;

		_exit(dmonitor_connect(live_endpoint(), NULL, &user.session) != 0 ||
		      bounded_buffer_open(user.session, name, CAPACITY, ITEM_MAX, live_storage(),
		                          &user.buffer) != 0 ||
		      bounded_buffer_put(user.buffer, "x", 1) != 0);
	}
	assert_int_equal(waitpid(child, &wait_status, 0), child);
	assert_int_equal(wait_status, 0);
}

/* What somebody has open stays as long as that, although its session is lost with the server. */
static void segments_of_a_killed_server_go_when_nobody_uses_them(void **state)
{
	struct user lost, next;
	char id[256];

	(void)state;
	leave_an_item("left");
	lost = user_of("lost");
	strcpy(id, dmonitor_server_id(lost.session));
	put(&lost, "x");
	assert_true(live_has_segment(id, "left"));
	live_kill();
	live_start(*state);
	next = user_of("lost");
	/* Perhaps not with the first open, if another program is just at it. */
	for (int i = 0; i < 1000 && live_has_segment(id, "left"); i++) {
		end(&next);
		next = user_of("lost");
	}
	assert_false(live_has_segment(id, "left"));
	assert_true(live_has_segment(id, "lost"));
	assert_int_equal(bounded_buffer_put_for(next.buffer, "1", 1, 0), 0);
	assert_int_equal(bounded_buffer_put_for(next.buffer, "2", 1, 0), 0);
	end(&next);
	bounded_buffer_close(&lost.buffer);
	assert_null(lost.buffer);
	assert_false(live_has_segment(id, "lost"));
	dmonitor_disconnect(&lost.session);
}

/* Who has seen more items than the new one has does not take them for its. */
static void another_buffer_of_that_name_is_seen_as_it_is(void **state)
{
	struct user old = user_of("anew"), other = user_of("anew");
	size_t length;

	(void)state;
	put(&old, "a");
	put(&old, "b");
	assert_get(&old, "a");
	assert_int_equal(bounded_buffer_length(old.buffer, &length), 0);
	assert_int_equal(length, 1);
	assert_int_equal(bounded_buffer_discard(other.buffer), 0);
	end(&other);
	other = user_of("anew");
	put(&other, "d");
	assert_get(&other, "d");
	assert_int_equal(bounded_buffer_length(old.buffer, &length), 0);
	assert_int_equal(length, 0);
	put(&old, "e");
	assert_get(&other, "e");
	end(&other);
	end(&old);
}

static void items_stay_when_all_have_closed_until_they_are_discarded(void **state)
{
	struct user user = user_of("stay");

	(void)state;
	put(&user, "x");
	end(&user);
	user = user_of("stay");
	put(&user, "y");
	assert_get(&user, "x");
	assert_int_equal(bounded_buffer_discard(user.buffer), 0);
	assert_int_equal(bounded_buffer_put(user.buffer, "z", 1), ENOENT);
	end(&user);
	user = user_of("stay");
	put(&user, "1");
	assert_get(&user, "1");
	end(&user);
}

/* Whether anything lies in a slot: 0 or ENOENT. */
static int find_slot(dmonitor *monitor, size_t capacity)
{
	int found = ENOENT;

	for (size_t slot = 0; slot < capacity && found == ENOENT; slot++) {
		char name[32];
		const void *value;
		size_t size;

		snprintf(name, sizeof(name), "buffer.%zu", slot);
		found = dmonitor_get(monitor, name, &value, &size);
	}
	return found;
}

/* Who has not seen an item need not be told of it once it is taken, unless that costs more. */
static void taken_items_are_not_kept_where_they_come_to_more_than_32_kib(void **state)
{
	static const struct {
		size_t capacity, item_bytes;
		int kept;
	} cases[] = { { 57, 512, 0 }, { 58, 512, ENOENT }, { 585, 1, 0 }, { 586, 1, ENOENT } };
	static unsigned char item[512];
	struct user user = { .session = live_connect() };

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const size_t bytes = cases[i].item_bytes;
		dmonitor *monitor;
		size_t size;

		user.buffer = live_open(user.session, "taken", cases[i].capacity, sizeof(item));
		assert_int_equal(bounded_buffer_put(user.buffer, item, bytes), 0);
		assert_int_equal(bounded_buffer_get(user.buffer, item, bytes, &size), 0);
		assert_int_equal(dmonitor_open(user.session, "taken", 0, &monitor), 0);
		assert_int_equal(dmonitor_enter(monitor), 0);
		assert_int_equal(find_slot(monitor, cases[i].capacity), cases[i].kept);
		assert_int_equal(dmonitor_exit(monitor), 0);
		assert_int_equal(dmonitor_close(&monitor), 0);
		assert_int_equal(bounded_buffer_discard(user.buffer), 0);
		assert_int_equal(bounded_buffer_close(&user.buffer), 0);
	}
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
}

/* As many items of the greatest size as open lets pass can be put, and no more would fit. */
static void what_is_opened_can_be_filled(void **state)
{
	static const struct {
		size_t capacity, item_max_bytes;
	} largest[] = { { 1, 1048526 }, { 100, 10465 }, { 10000, 84 }, { 16383, 44 } };
	static unsigned char item[1 << 20], got[1 << 20];
	struct user user = { .session = live_connect() };
	size_t size;

	(void)state;
	assert_int_equal(
	    bounded_buffer_open(user.session, "full", 16384, 1, live_storage(), &user.buffer),
	    ENOSPC);
	for (size_t i = 0; i < sizeof(largest) / sizeof(largest[0]); i++) {
		const size_t capacity = largest[i].capacity, bytes = largest[i].item_max_bytes;
		size_t length = 0;

		assert_true(bounded_buffer_capacity_max(bytes, live_storage()) >= capacity);
		assert_true(bounded_buffer_capacity_max(bytes + 1, live_storage()) < capacity);
		assert_int_equal(bounded_buffer_open(user.session, "full", capacity, bytes + 1,
		                                     live_storage(), &user.buffer),
		                 ENOSPC);
		user.buffer = live_open(user.session, "full", capacity, bytes);
		for (size_t n = 0; n < capacity; n++) {
			memset(item, (int)(n % 251), bytes);
			assert_int_equal(bounded_buffer_put_for(user.buffer, item, bytes, 60000),
			                 0);
		}
		assert_int_equal(bounded_buffer_put_for(user.buffer, item, bytes, 0), ETIMEDOUT);
		memset(item, 0, bytes);
		assert_int_equal(bounded_buffer_get(user.buffer, got, sizeof(got), &size), 0);
		assert_int_equal(size, bytes);
		assert_memory_equal(got, item, bytes);
		/* Who comes now is told all of it in one grant. */
		end(&user);
		user.session = live_connect();
		user.buffer = live_open(user.session, "full", capacity, bytes);
		assert_int_equal(bounded_buffer_length(user.buffer, &length), 0);
		assert_int_equal(length, capacity - 1);
		assert_int_equal(bounded_buffer_discard(user.buffer), 0);
		assert_int_equal(bounded_buffer_close(&user.buffer), 0);
	}
	assert_int_equal(dmonitor_disconnect(&user.session), 0);
}

static int start_server(void **state)
{
	live_start(*state);
	return 0;
}

static int stop_server(void **state)
{
	(void)state;
	live_stop();
	return 0;
}

#define TEST(name, place)                                                                          \
	cmocka_unit_test_prestate_setup_teardown(name, start_server, stop_server, &place)
#define TESTS_OF_ALL(place)                                                                        \
	TEST(items_come_out_as_they_went_in, place),                                               \
	    TEST(token_is_that_of_the_last_operation, place),                                      \
	    TEST(operation_costs_enter_grant_and_exit, place),                                     \
	    TEST(full_and_empty_buffers_time_out, place),                                          \
	    TEST(owned_monitor_is_busy_or_times_out, place),                                       \
	    TEST(sizes_are_checked_on_both_sides_and_the_item_stays, place),                       \
	    TEST(other_sizes_are_another_buffer_of_that_name, place),                              \
	    TEST(one_name_is_one_buffer_in_one_storage, place),                                    \
	    TEST(arguments_are_checked, place), TEST(forked_child_has_no_part_in_it, place),       \
	    TEST(asynchronous_exits_work_as_well, place), TEST(polling_works_as_well, place)
#define TESTS_OF_MEMORY(place)                                                                     \
	TESTS_OF_ALL(place), TEST(last_close_removes_the_items_and_no_earlier_one, place),         \
	    TEST(another_buffer_under_the_same_name_is_noticed, place),                            \
	    TEST(half_made_segment_is_made_anew, place),                                           \
	    TEST(removed_buffer_goes_on_for_those_who_have_it, place),                             \
	    TEST(segments_of_a_killed_server_go_when_nobody_uses_them, place)
#define TESTS_OF_VARIABLES(place)                                                                  \
	TESTS_OF_ALL(place), TEST(another_buffer_of_that_name_is_seen_as_it_is, place),            \
	    TEST(items_stay_when_all_have_closed_until_they_are_discarded, place),                 \
	    TEST(taken_items_are_not_kept_where_they_come_to_more_than_32_kib, place)

int main(void)
{
	static struct live_place memory_tcp = { "tcp", BOUNDED_BUFFER_SHARED_MEMORY, NULL },
	                         memory_ipc = { "ipc", BOUNDED_BUFFER_SHARED_MEMORY, NULL },
	                         variables_tcp = { "tcp", BOUNDED_BUFFER_VARIABLES, NULL },
	                         variables_ipc = { "ipc", BOUNDED_BUFFER_VARIABLES, NULL };
	const struct CMUnitTest in_memory_over_tcp[] = { TESTS_OF_MEMORY(memory_tcp) };
	const struct CMUnitTest in_memory_over_ipc[] = { TESTS_OF_MEMORY(memory_ipc) };
	const struct CMUnitTest in_variables_over_tcp[] = {
		TESTS_OF_VARIABLES(variables_tcp), TEST(what_is_opened_can_be_filled, variables_tcp)
	};
	const struct CMUnitTest in_variables_over_ipc[] = { TESTS_OF_VARIABLES(variables_ipc) };

	return cmocka_run_group_tests(in_memory_over_tcp, NULL, NULL) +
	       cmocka_run_group_tests(in_memory_over_ipc, NULL, NULL) +
	       cmocka_run_group_tests(in_variables_over_tcp, NULL, NULL) +
	       cmocka_run_group_tests(in_variables_over_ipc, NULL, NULL);
}
