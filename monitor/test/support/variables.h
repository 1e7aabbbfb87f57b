/* variables.h: steps of the tests of variables, each of which must succeed. */
#ifndef DMONITOR_TEST_VARIABLES_H
#define DMONITOR_TEST_VARIABLES_H

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "live.h"

/* The two ways to talk, for tests that are about both. */
static const struct dmonitor_options push = { .lease_ms = 2000 };
static const struct dmonitor_options polling = { .poll_interval_ms = 1 };
static const struct dmonitor_options *const ways[] = { &push, &polling };

static inline void sets(dmonitor *monitor, const char *variable, const char *text)
{
	assert_int_equal(dmonitor_set(monitor, variable, text, strlen(text)), 0);
}

/* ${text} NULL: there is no such variable. */
static inline void holds(dmonitor *monitor, const char *variable, const char *text)
{
	const void *value = monitor;
	size_t size_bytes = 12345;
	const int result = dmonitor_get(monitor, variable, &value, &size_bytes);

	if (text == NULL) {
		assert_int_equal(result, ENOENT);
		assert_ptr_equal(value, monitor);
		assert_int_equal(size_bytes, 12345);
		return;
	}
	assert_int_equal(result, 0);
	assert_int_equal(size_bytes, strlen(text));
	assert_non_null(value);
	assert_memory_equal(value, text, size_bytes);
}

static inline void enters(dmonitor *monitor)
{
	assert_int_equal(dmonitor_enter(monitor), 0);
}

static inline void exits(dmonitor *monitor)
{
	assert_int_equal(dmonitor_exit(monitor), 0);
}

#endif
