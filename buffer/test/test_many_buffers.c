/* test_many_buffers.c: an open does not inspect the shared memory of every other buffer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include <cmocka.h>
#include <dirent.h>

#include "buffer/test/support/live.h"

enum { BUFFERS = 400 };

static int scans;

DIR *__real_opendir(const char *path);
DIR *__wrap_opendir(const char *path);

DIR *__wrap_opendir(const char *path)
{
	scans++;
	return __real_opendir(path);
}

static void scans_become_rarer_but_do_not_stop(void **state)
{
	static const struct live_place place = { "ipc", BOUNDED_BUFFER_SHARED_MEMORY, NULL };
	static bounded_buffer *buffers[BUFFERS];
	dmonitor_session *session;
	int late_scans;

	(void)state;
	live_start(&place);
	session = live_connect();
	for (int i = 0; i < BUFFERS; i++) {
		char name[16];

		if (i == BUFFERS / 2)
			scans = 0;
		snprintf(name, sizeof(name), "row%d", i);
		buffers[i] = live_open(session, name, 1, 1);
	}
	late_scans = scans;
	for (int i = 0; i < BUFFERS; i++)
		assert_int_equal(bounded_buffer_close(&buffers[i]), 0);
	dmonitor_disconnect(&session);
	live_stop();
	assert_in_range(late_scans, 1, BUFFERS / 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(scans_become_rarer_but_do_not_stop) };

	return cmocka_run_group_tests_name("many buffers", tests, NULL, NULL);
}
