/* test_trace_file.c: logs as people export them, and the errors for those that are ambiguous. */
#include <errno.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "perf/base/encoding.h"
#include "perf/trace/trace_cell.h"
#include "perf/trace/trace_file.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define MS           DMONITOR_NS_PER_MS

/* The rows of ${bytes} as "TIME/WORK ..." in ms, or the error. */
static const char *parse(const char *bytes, size_t length, const char *time, const char *work)
{
	static char result[TRACE_ERROR_BYTES];
	char wrong[KEYS_SENTENCE_BYTES];
	struct trace_column columns[TRACE_ROLES] = { { .unit = 0 } };
	struct csv_text text = { .bytes = NULL };
	struct trace *trace = NULL;
	assert_int_equal(trace_column_read(TRACE_TIME, time, &columns[TRACE_TIME], wrong), 0);
	assert_int_equal(trace_column_read(TRACE_WORK, work, &columns[TRACE_WORK], wrong), 0);
	assert_int_equal(encoding_to_utf8(bytes, length, &text.bytes, &text.length), 0);
	result[0] = '\0';
	const int failure = trace_file_parse("log", text, columns, &trace, result);
	for (size_t i = 0; failure == 0 && i < trace->count; i++) {
		const size_t used = strlen(result);
		sentence(result + used, sizeof(result) - used, "%s%.15g/%.15g", i > 0 ? " " : "",
		         (double)trace->rows[i].time_ns / MS, (double)trace->rows[i].work_ns / MS);
	}
	free(trace);
	free(text.bytes);
	return result;
}

static const char *parse_numbers(const char *text)
{
	return parse(text, strlen(text), "t * 1 s", "work time * 1 ms");
}

static void exports_are_read(void **state)
{
	static const char *const files[] = {
		"t,work time\n10,1.5\n12.25,2000\n",
		"t,work time\r\n10,1.5\r\n12.25,2000",
		"t,work time\r10,1.5\r12.25,2000\r",
		"\xef\xbb\xbft;work time\n10;1,5\n12,25;2.000\n",
		"sep=;\nt;work time\n10;1,5\n12,25;2 000\n",
		"t\twork time\n10\t1,5\n12,25\t2000\n",
		" t | work time \n 10 | 1.5 \n 12.25 | 2e3 \n",
		"t \"work time\"\n10   1.5\n12.25 2000\n",
		"\"t\",\"work time\"\n\"10\",\"1.5\"\n\"12.25\",\"2,000\"\n",
		"t,work time\n\"10\",\"1,5\"\n\"12,25\",2000\n",
		"Log of t and work time\nfrom,to,by\n\nT,Work Time\n10,1.5\n12.25,2000\n",
		"# t,work time\n1.000000000000000000e+01,1.5\n# restart, at noon\n1.225e1,2E+03\n",
		"x,t,work time\n\"a\nb\",10,1.5\n,12.25,2000\n",
		"t,work time,x\n10.0,1.5,\"IN\n101,2,3\n(4,5,6)\"\n12.25,2000,\n",
		"work time,t\n2000,12.25\n1.5,10\n",
		"t,work time\n-1,1.5\n1.25,2000\n",
		",t,work time,\n0,10,1.5,\n,,,\n\n1,12.25,2000,\n",
		"t,work time\n10,1.5\n\xef\xbb\xbft,work time\n12.25,2000\n",
		"t,x,x,work time\n10,\"a,\"\"b\"\"\nc\",caf\xe9,1.5\n12.25,,,2000\n",
		"t,x,work time\n10,5\" disk,1.5\n12.25,{\"a\":1},2000\n",
		"t,work time\n1700000000.999999999,1.5\n1700000003.249999999,2000\n",
		("t,work "
		 "time\n10.000000000000000000000000000000000000000000000000000000000000000000001,"
		 "1.5\n12.25,2000\n"),
	};
	static const char utf16[] = "\xff\xfet\0\n\0"
	                            "1\0\n\0"
	                            "3\0";
	(void)state;
	for (size_t i = 0; i < COUNT(files); i++)
		assert_string_equal(parse_numbers(files[i]), "0/1.5 2250/2000");
	assert_string_equal(parse(utf16, sizeof(utf16) - 1, "t * 1 ms", "none"), "0/0 2/0");
	assert_string_equal(parse("t\n0,5\n1,750\n", 12, "\"t\" * 1 s", "none"), "0/0 1250/0");
	assert_string_equal(parse_numbers("t,work time\n2,3\n1,9\n2,1\n2,3\n1,4\n"),
	                    "0/9 0/4 1000/3 1000/1 1000/3");
}

static void bad_files_name_the_line_and_the_cause(void **state)
{
	static const char *const cases[][2] = {
		{ "", "log:1: the file is empty" },
		{ "{\"t\":1}\n", "log:1: the file is JSON" },
		{ "title\nt,work time\n", "log:2: no rows follow" },
		{ "title\nts,work time\n1,2\n", "log:2: no header line has the column \"t\"; this "
		                                "line has \"ts\", \"work time\"" },
		{ "t,t,work time\n1,2,3\n", "log:1: two columns are called \"t\"" },
		{ "t,work time\n1,2\n2,\n",
		  "log:3: column \"work time\": \"\" is a missing value" },
		{ "t,work time\n1,2\n#N/A,3\n",
		  "log:3: column \"t\": \"#N/A\" is a missing value" },
		{ "t,work time\n1,-2\n", "log:2: column \"work time\": \"-2\" is negative" },
		{ "t,work time\n1,2\x1b[0m\xff\n",
		  "log:2: column \"work time\": \"2?[0m?\" is not a" },
		{ "t,work time\n1,1e12\n", "log:2: column \"work time\": \"1e12\" is too long" },
		{ "t,work time\n1e99,1\n", "log:2: column \"t\": \"1e99\" is too large" },
		{ "t,work time\n1,\"1,234\"\n",
		  "log:2: column \"work time\": \"1,234\" is ambiguous" },
		{ "t;work time\n1;9\n2;1.234\n",
		  "log:3: column \"work time\": \"1.234\" is ambiguous" },
		{ "t,work time\n1,2\n2,3,5\n", "log:3: the line has 3 fields, but line 1 has 2" },
		{ "t,work time,x\n1,2,\n2,3,5,\n",
		  "log:3: the line has 4 fields, but line 2 has 3" },
		{ "t,work time,x\n1,2,\"a\nb\"\n2,3",
		  "log:4: the line has 2 fields, but line 1 has 3" },
		{ "t,work time,x\n1,2,\"a\nb\n", "log:2: a quoted field is not closed" },
		{ "t,work time,x\n1,2,\"a\n\"b\"\n", "log:2: a quoted field is not closed" },
		{ "t,work time,x\n1,2,\"a\n2,3,b\"\n", "log:2: a quotation mark opens a field that "
		                                       "would swallow the rows up to line 3" },
		{ "t\twork time\n1\t800\n2\t4.500\n",
		  "log:3: column \"work time\": \"4.500\" is ambiguous" },
		{ "t,work time\n1.76831E+09,1\n",
		  "log:2: column \"t\": \"1.76831E+09\" was rounded" },
		{ "t,work time\n1700000000,1\n0,1\n",
		  "log:2: this time is more than 366 days after that of line 3" },
		{ "t,work time\n2026-01-31 10:00,1\n",
		  "log:2: column \"t\": \"2026-01-31 10:00\" is a date" },
	};
	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		const char *error = parse_numbers(cases[i][0]);
		if (strncmp(error, cases[i][1], strlen(cases[i][1])) != 0)
			fail_msg("expected %s, but got %s", cases[i][1], error);
	}
	assert_non_null(strstr(parse("t,a,b\n1,2,3\n", 12, "t * 1 s", "a * 2 ms + b * 1 ms"),
	                       "sums are not supported"));
}

static void timestamps_are_read(void **state)
{
	/* 2024-02-29 23:05:09 UTC. */
	const int64_t base_ns = 1709247909 * DMONITOR_NS_PER_S;
	static const struct {
		const char *cell;
		int64_t after_ns;
		const char *zone;
	} cases[] = {
		{ "2024-02-29T23:05:09Z", 0, "UTC" },
		{ "2024-02-29 23:05:09", 0, "" },
		{ "2024-02-29t23:05z", -9000 * MS, "UTC" },
		{ "2024-02-29 23:05:09.1234567", 123456700, "" },
		{ "2024-02-29 23:05:09,123456789999999", 123456789, "" },
		{ "2024-03-01T00:05:09.5+01:00", 500 * MS, "UTC" },
		{ "2024-03-01 04:35:09 +0530", 0, "UTC" },
		{ "2024-02-29 15:05:09-08", 0, "UTC" },
		{ "2024-02-29 19:35:09-03:30", 0, "UTC" },
		{ "2024-02-29 23:05:09 UTC", 0, "UTC" },
		{ "2024-03-01 00:05:09 GMT+1", 0, "UTC" },
		{ "2024-03-01 00:05:09 +0100 CET", 0, "UTC" },
		{ "2024-03-01T00:05:09+01:00[Europe/Paris]", 0, "UTC" },
		{ "2024-02-29 23:05:09 AMT", 0, "AMT" },
		{ "20240229T230509Z", 0, "UTC" },
		{ "2024/2/29 11:05:09 PM", 0, "" },
		{ "2024/2/29, 11:05:09\xe2\x80\xafPM", 0, "" },
		{ "2024/3/1 12:05:09 am", 3600000 * MS, "" },
		{ "29.02.2024 23:05:09", 0, "" },
		{ "[29/Feb/2024:23:05:09 +0000]", 0, "UTC" },
		{ "Feb 29, 2024 @ 23:05:09.250", 250 * MS, "" },
	};
	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct trace_zone zone;
		int64_t time_ns;
		const char *cause =
		    trace_cell_timestamp(cases[i].cell, TRACE_ORDER_UNKNOWN, &time_ns, &zone);
		if (cause != NULL || time_ns != base_ns + cases[i].after_ns)
			fail_msg("%s %s", cases[i].cell,
			         cause != NULL ? cause : "has another time");
		assert_string_equal(zone.name, cases[i].zone);
	}
	static const char *const days[] = { "t\n1/12/2026 11:00 PM\n1/13/2026 1:00 AM\n",
		                            "t\n12/01/2026 23:00\n13/01/2026 01:00\n",
		                            "t\n03/04/2026 10:00\n03/04/2026 12:00\n" };
	for (size_t i = 0; i < COUNT(days); i++)
		assert_string_equal(parse(days[i], strlen(days[i]), "t", "none"), "0/0 7200000/0");
	for (time_t time = -4000000000; time < 8000000000; time += 2000003) {
		char cell[64];
		struct trace_zone zone;
		struct tm parts;
		int64_t time_ns;
		assert_true(strftime(cell, sizeof(cell), "%F %T", gmtime_r(&time, &parts)) > 0);
		assert_null(trace_cell_timestamp(cell, TRACE_ORDER_UNKNOWN, &time_ns, &zone));
		assert_int_equal(time_ns, time * DMONITOR_NS_PER_S);
	}
}

static void doubtful_timestamps_are_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "03/04/2026 23:00\n04/04/2026 1:00", "whether the day or the month" },
		{ "13/01/2026 10:00\n01/14/2026 10:00", "log:3: column" },
		{ "10:00:01.5", "has no date" },
		{ "2026-01-31", "has no time of day" },
		{ "2026-02-29 10:00:00", "is not a valid date" },
		{ "2026-01-31 25:00:00", "is not a valid date" },
		{ "2026-01-31 10:00.5", "unexpected text" },
		{ "2026-01-31 10:00:00 and more", "unexpected text" },
		{ "0001-01-01T00:00:00Z", "is not in the years" },
		{ "1769853600", "needs its unit" },
		{ "2026-01-31 10:00:00Z\n2026-01-31 10:00:01", "log:3: column" },
		{ "2026-03-29 01:59:00 CET\n2026-03-29 03:00:00 CEST", "its time zone" },
	};
	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		char text[128];
		sentence(text, sizeof(text), "t\n%s\n", cases[i][0]);
		const char *error = parse(text, strlen(text), "t", "none");
		if (strstr(error, cases[i][1]) == NULL)
			fail_msg("expected %s, but got %s", cases[i][1], error);
	}
	assert_non_null(strstr(parse("t,a,b\n1,2,3\n", 12, "t * 1 s", "a * 2 ms + b * 1 ms"),
	                       "sums are not supported"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(exports_are_read),
		cmocka_unit_test(bad_files_name_the_line_and_the_cause),
		cmocka_unit_test(timestamps_are_read),
		cmocka_unit_test(doubtful_timestamps_are_refused),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
