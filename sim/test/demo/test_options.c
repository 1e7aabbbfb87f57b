/* test_options.c: what the command line may say, and the sentences about what it may not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "sim/demo/options.h"

enum { WORDS = 5 };

static char printed[8192];

/* Parse a command line of at most that many, and capture stdout and stderr in printed. */
static int parse(const char *const words[WORDS], struct options *options)
{
	FILE *const real_out = stdout, *const real_err = stderr;
	static char copies[WORDS + 1][64];
	char *arguments[WORDS + 2] = { copies[0] };
	int count = 1;

	strcpy(copies[0], "producer_consumer");
	for (; count <= WORDS && words[count - 1] != NULL; count++) {
		strcpy(copies[count], words[count - 1]);
		arguments[count] = copies[count];
	}
	stdout = stderr = fmemopen(printed, sizeof(printed), "w");
	const int status = options_parse(count, arguments, options);
	fclose(stdout);
	stdout = real_out;
	stderr = real_err;
	return status;
}

static void nothing_said_is_the_demo(void **state)
{
	static const char *const nothing[WORDS] = { NULL };
	struct options options;

	(void)state;
	assert_int_equal(parse(nothing, &options), -1);
	assert_int_equal(options.producers, 2);
	assert_int_equal(options.consumers, 5);
	assert_int_equal(options.items, 20);
	assert_int_equal(options.capacity, 5);
	assert_int_equal(options.produce.kind, DISTRIBUTION_UNIFORM);
	assert_int_equal(options.consume.kind, DISTRIBUTION_UNIFORM);
	assert_null(options.server);
	assert_string_equal(options.transport, "tcp");
	assert_int_equal(options.storage, BOUNDED_BUFFER_SHARED_MEMORY);
	assert_null(options.gathering);
	assert_false(options.seeded || options.plain || options.help || options.version);
}

static void what_is_said_is_taken(void **state)
{
	static const char *const numbers[WORDS] = { "--producers=3", "--seed", "0", "--plain" };
	static const char *const others[WORDS] = { "--produce-time", "exp(1 ms)", "--transport",
		                                   "ipc" };
	static const char *const polling[WORDS] = { "--poll-interval", "100 ms", "--server",
		                                    "tcp://x:1" };
	static const char *const gathering[WORDS] = { "--gather", "--storage", "variables" };
	static const char *const stored[WORDS] = { "--storage", "variables", "--capacity",
		                                   "16383" };
	struct options options;

	(void)state;
	assert_int_equal(parse(stored, &options), -1);
	assert_int_equal(options.storage, BOUNDED_BUFFER_VARIABLES);
	assert_int_equal(options.capacity, 16383);
	assert_int_equal(parse(gathering, &options), -1);
	assert_int_equal(options.storage, BOUNDED_BUFFER_VARIABLES);
	assert_string_equal(options.gathering, OPTIONS_GATHERING);
	assert_int_equal(parse(numbers, &options), -1);
	assert_int_equal(options.producers, 3);
	assert_true(options.seeded && options.seed == 0 && options.plain);
	assert_int_equal(parse(others, &options), -1);
	assert_int_equal(options.produce.kind, DISTRIBUTION_EXPONENTIAL);
	assert_string_equal(options.transport, "ipc");
	assert_int_equal(parse(polling, &options), -1);
	assert_int_equal(options.poll_interval_ms, 100);
	assert_string_equal(options.server, "tcp://x:1");
}

static void what_makes_no_sense_is_refused_with_a_sentence(void **state)
{
	static const struct {
		const char *words[WORDS];
		const char *sentence;
	} rows[] = {
		{ { "--capacity", "0" },
		  "--capacity must be an integer from 1 to 1048576, not \"0\"" },
		{ { "--capacity", "1048577" },
		  "--capacity must be an integer from 1 to 1048576, not \"1048577\"" },
		{ { "--items", "99999999999999999999999" },
		  "--items must be an integer from 1 to 10000000, not "
		  "\"99999999999999999999999\"" },
		{ { "--producers", "-1" },
		  "--producers must be an integer from 1 to 1000, not \"-1\"" },
		{ { "--producers", "two" },
		  "--producers must be an integer from 1 to 1000, not \"two\"" },
		{ { "--producers", "2x" },
		  "--producers must be an integer from 1 to 1000, not \"2x\"" },
		{ { "--producers", "" },
		  "--producers must be an integer from 1 to 1000, not \"\"" },
		{ { "--producers", " 2" },
		  "--producers must be an integer from 1 to 1000, not \" 2\"" },
		{ { "--item-bytes", "7" },
		  "--item-bytes must be an integer from 8 to 1048576, not \"7\"" },
		{ { "--seed", "18446744073709551616" },
		  "--seed must be an integer from 0 to 18446744073709551615, not "
		  "\"18446744073709551616\"" },
		{ { "--produce-time", "5" },
		  "--produce-time: '5' has no unit; use ns, us, ms, s, min or h" },
		{ { "--poll-interval", "0" },
		  "--poll-interval must be a positive whole number of milliseconds, not \"0\"" },
		{ { "--poll-interval", "1.5 ms" },
		  "--poll-interval must be a positive whole number of milliseconds, not \"1.5 "
		  "ms\"" },
		{ { "--storage", "disk" },
		  "--storage must be shared_memory, variables or server, not \"disk\"" },
		{ { "--storage", "variables", "--capacity", "16384" },
		  "--storage variables holds at most 16383 items of 8 bytes; lower --capacity or "
		  "--item-bytes" },
		{ { "--transport", "udp" }, "--transport must be tcp or ipc" },
		{ { "--transport", "ipc", "--server", "x" },
		  "--server-program, --transport, --bind, --allow-plain and --kill-server apply to "
		  "the private server and cannot be used with --server" },
		{ { "--bind", "x", "--transport", "tcp" },
		  "--transport cannot be used with --bind, whose endpoint already selects the "
		  "transport" },
		{ { "--role", "producer" }, "--role requires --join" },
		{ { "--join", "x" }, "--join requires --role producer or --role consumer" },
		{ { "--join", "x", "--role", "consumer", "--plain" },
		  "--join can only be combined with --role and --gathering; pass other options to "
		  "the coordinator (--gather)" },
		{ { "--gather", "--gathering", "" },
		  "--gathering: the name must be 1 to 64 characters from A-Z a-z 0-9 . _ : / @ -" },
		{ { "--gather", "--capacity", "16384" },
		  "--gather: the monitor's variables hold at most 16383 items of 8 bytes; lower "
		  "--capacity or "
		  "--item-bytes" },
		{ { "--gather", "--storage", "shared_memory" },
		  "--gather cannot be used with --storage shared_memory: remote workers share no "
		  "memory" },
		{ { "--gathering", "there" }, "--gathering requires --gather or --join" },
		{ { "--nonsense" }, "unrecognized option '--nonsense'" },
		{ { "-x" }, "invalid option -- 'x'" },
		{ { "-xy" }, "invalid option -- 'x'" },
		{ { "--plain=1" }, "option '--plain' doesn't allow an argument" },
		{ { "--items" }, "option '--items' requires an argument" },
		{ { "more" }, "unexpected argument \"more\"; options begin with --" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct options options;
		char expected[512];

		snprintf(
		    expected, sizeof(expected),
		    "producer_consumer: %s\nTry 'producer_consumer --help' for more information.\n",
		    rows[i].sentence);
		assert_int_equal(parse(rows[i].words, &options), 2);
		assert_string_equal(printed, expected);
	}
}

static void help_names_the_options(void **state)
{
	static const char *const names[] = {
		"--producers",     "--consumers", "--items",          "--capacity",
		"--item-bytes",    "--storage",   "--produce-time",   "--consume-time",
		"--seed",          "--server ",   "--server-program", "--transport",
		"--poll-interval", "--plain",     "--help",           "--bind",
		"--gather ",       "--join",      "--role",           "--gathering",
		"--version",       "--lend ",     "--hold-time",      "--show-monitor"
	};
	struct options options;

	(void)state;
	assert_int_equal(parse((const char *const[WORDS]){ "--help" }, &options), 0);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_non_null(strstr(printed, names[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nothing_said_is_the_demo),
		cmocka_unit_test(what_is_said_is_taken),
		cmocka_unit_test(what_makes_no_sense_is_refused_with_a_sentence),
		cmocka_unit_test(help_names_the_options),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
