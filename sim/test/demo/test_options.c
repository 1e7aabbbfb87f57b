/* test_options.c: what the command line may say, and the sentences about what it may not. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "sim/demo/options.h"

enum { WORDS = 5 };

/* Parse a command line of at most that many. */
static int parse(const char *const words[WORDS], struct options *options, char sentence[256])
{
	static char copies[WORDS + 1][64];
	char *arguments[WORDS + 2] = { copies[0] };
	int count = 1;

	strcpy(copies[0], "producer_consumer");
	for (; count <= WORDS && words[count - 1] != NULL; count++) {
		strcpy(copies[count], words[count - 1]);
		arguments[count] = copies[count];
	}
	return options_parse(count, arguments, options, sentence, 256);
}

static void nothing_said_is_the_demo(void **state)
{
	static const char *const nothing[WORDS] = { NULL };
	struct options options;
	char sentence[256];

	(void)state;
	assert_int_equal(parse(nothing, &options, sentence), 0);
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
	char sentence[256];

	(void)state;
	assert_int_equal(parse(stored, &options, sentence), 0);
	assert_int_equal(options.storage, BOUNDED_BUFFER_VARIABLES);
	assert_int_equal(options.capacity, 16383);
	assert_int_equal(parse(gathering, &options, sentence), 0);
	assert_int_equal(options.storage, BOUNDED_BUFFER_VARIABLES);
	assert_string_equal(options.gathering, OPTIONS_GATHERING);
	assert_int_equal(parse(numbers, &options, sentence), 0);
	assert_int_equal(options.producers, 3);
	assert_true(options.seeded && options.seed == 0 && options.plain);
	assert_int_equal(parse(others, &options, sentence), 0);
	assert_int_equal(options.produce.kind, DISTRIBUTION_EXPONENTIAL);
	assert_string_equal(options.transport, "ipc");
	assert_int_equal(parse(polling, &options, sentence), 0);
	assert_int_equal(options.poll_interval_ms, 100);
	assert_string_equal(options.server, "tcp://x:1");
}

static void what_makes_no_sense_is_refused_with_a_sentence(void **state)
{
	static const struct {
		const char *words[WORDS];
		const char *sentence;
	} rows[] = {
		{ { "--capacity", "0" }, "--capacity: 0 is below the minimum of 1" },
		{ { "--capacity", "1048577" },
		  "--capacity: 1048577 is above the maximum of 1048576" },
		{ { "--items", "99999999999999999999999" },
		  "--items: 99999999999999999999999 is above the maximum of 10000000" },
		{ { "--producers", "-1" }, "--producers: '-1' is not a whole number" },
		{ { "--producers", "two" }, "--producers: 'two' is not a whole number" },
		{ { "--producers", "2x" }, "--producers: '2x' is not a whole number" },
		{ { "--producers", "" }, "--producers: '' is not a whole number" },
		{ { "--producers", " 2" }, "--producers: ' 2' is not a whole number" },
		{ { "--item-bytes", "7" }, "--item-bytes: 7 is below the minimum of 8" },
		{ { "--seed", "18446744073709551616" },
		  "--seed: 18446744073709551616 is above the maximum of 18446744073709551615" },
		{ { "--produce-time", "5" },
		  "--produce-time: '5' has no unit; use ns, us, ms, s, min or h" },
		{ { "--poll-interval", "0" },
		  "--poll-interval: '0' is not a positive whole number of milliseconds" },
		{ { "--poll-interval", "1.5 ms" },
		  "--poll-interval: '1.5 ms' is not a positive whole number of milliseconds" },
		{ { "--storage", "disk" },
		  "--storage: 'disk' is not valid; expected shared_memory, variables or server" },
		{ { "--storage", "variables", "--capacity", "16384" },
		  "--storage variables holds at most 16383 items of 8 bytes; lower --capacity or "
		  "--item-bytes" },
		{ { "--transport", "udp" }, "--transport must be tcp or ipc" },
		{ { "--transport", "ipc", "--server", "x" },
		  "--server-program, --transport, --bind and --kill-server apply to the private "
		  "server and cannot be used with --server" },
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
		{ { "--nonsense" }, "--nonsense: unknown option" },
		{ { "-x" }, "-x: unknown option" },
		{ { "-xy" }, "-x: unknown option" },
		{ { "--plain=1" }, "--plain=1: this option takes no value" },
		{ { "--items" }, "--items: this option requires a value" },
		{ { "more" }, "more: unexpected argument; options begin with --" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct options options;
		char sentence[256] = "";

		assert_int_equal(parse(rows[i].words, &options, sentence), EINVAL);
		assert_string_equal(sentence, rows[i].sentence);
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

	(void)state;
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_non_null(strstr(options_help(), names[i]));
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
