/* test_logbook.c: entries of a log are the same after a journey as bytes; what is no log is
 * refused. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sim/audit/logbook.h"

static const struct audit_entry entries[] = {
	{ .token = 0, .producer = 0, .number = 0 },
	{ .token = UINT64_MAX, .producer = UINT32_MAX, .number = UINT32_MAX },
	{ .token = 0x0102030405060708, .producer = 0x090a0b0c, .number = 0x0d0e0f10 },
};

enum { ENTRIES = sizeof(entries) / sizeof(entries[0]) };

static void bytes_are_the_same_on_every_machine(void **state)
{
	unsigned char bytes[ENTRIES * LOGBOOK_ENTRY_BYTES];

	(void)state;
	logbook_write(entries, ENTRIES, bytes);
	for (size_t i = 0; i < LOGBOOK_ENTRY_BYTES; i++)
		assert_int_equal(bytes[2 * LOGBOOK_ENTRY_BYTES + i], i + 1);
}

static void what_was_written_is_read_back(void **state)
{
	unsigned char bytes[ENTRIES * LOGBOOK_ENTRY_BYTES + 1];
	struct audit_entry read[ENTRIES];
	struct audit_log log = { .entries = read, .room = ENTRIES };

	(void)state;
	logbook_write(entries, ENTRIES, bytes + 1); /* at any address */
	assert_int_equal(logbook_read(bytes + 1, sizeof(bytes) - 1, &log), 0);
	assert_int_equal(log.count, ENTRIES);
	for (size_t i = 0; i < ENTRIES; i++) {
		assert_int_equal(read[i].token, entries[i].token);
		assert_int_equal(read[i].producer, entries[i].producer);
		assert_int_equal(read[i].number, entries[i].number);
	}
	assert_int_equal(logbook_read(bytes, 0, &log), 0);
	assert_int_equal(log.count, ENTRIES);
}

static void what_is_no_log_is_refused(void **state)
{
	unsigned char bytes[ENTRIES * LOGBOOK_ENTRY_BYTES] = { 0 };
	struct audit_entry read[ENTRIES];
	struct audit_log log = { .entries = read, .room = ENTRIES };

	(void)state;
	assert_int_equal(logbook_read(bytes, LOGBOOK_ENTRY_BYTES + 1, &log), EPROTO);
	log.count = 1;
	assert_int_equal(logbook_read(bytes, sizeof(bytes), &log), EPROTO);
	assert_int_equal(log.count, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(bytes_are_the_same_on_every_machine),
		cmocka_unit_test(what_was_written_is_read_back),
		cmocka_unit_test(what_is_no_log_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
