/* client LANE ENDPOINT FIRST: report what the server has recovered, and then write values that are
 * numbered from FIRST. Each report is a line "@LANE EVENT NUMBER TOKEN ." on the console. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "buffer/bounded_buffer.h"

enum { ROUNDS = 80, BATCH = 100, SMALL_WORDS = 100, LARGE_WORDS = 5000 };

static const char *lane;
static dmonitor_session *session;
static dmonitor *monitor;
static bounded_buffer *queue;
static uint64_t value[LARGE_WORDS];

static void report(const char *event, uint64_t number, uint64_t token)
{
	dprintf(STDOUT_FILENO, "@%s %s %" PRIu64 " %" PRIu64 " .\n", lane, event, number, token);
}

static void check(int error)
{
	if (error == 0)
		return;
	fprintf(stderr, "%s: %s: %s\n", lane, strerror(error), dmonitor_error(session));
	report("error", 0, 0);
	exit(1);
}

/* Generate the value with ${number}, and return its size in bytes. Some span several pages. */
static size_t generate(uint64_t number)
{
	const size_t count =
	    1 + number * 2654435761U % (number % 7 == 0 ? LARGE_WORDS : SMALL_WORDS);

	for (size_t i = 0; i < count; i++)
		value[i] = number + i * 0x9e3779b97f4a7c15U;
	return count * sizeof(*value);
}

/* Return the number of a value that the server has sent, and verify its other bytes. */
static uint64_t verify(const void *bytes, size_t size_bytes)
{
	uint64_t number = 0;

	if (size_bytes >= sizeof(number))
		memcpy(&number, bytes, sizeof(number));
	if (generate(number) != size_bytes || memcmp(value, bytes, size_bytes) != 0)
		report("damaged", number, 0);
	return number;
}

/* Return the number in a variable, or 0 if it is unset. */
static uint64_t read_variable(const char *name)
{
	const void *bytes;
	size_t size_bytes;

	return dmonitor_get(monitor, name, &bytes, &size_bytes) == 0 ? verify(bytes, size_bytes)
	                                                             : 0;
}

/* Reserve and acknowledge up to ${max_count} items. Return whether there were any. */
static bool consume(size_t max_count)
{
	struct bounded_buffer_item items[BATCH];
	uint64_t numbers[BATCH];
	size_t count;
	const int error = bounded_buffer_reserve(queue, items, max_count, 0, 1000, &count);

	if (error == ETIMEDOUT)
		return false;
	check(error);
	for (size_t i = 0; i < count; i++) {
		numbers[i] = verify(items[i].bytes, items[i].size_bytes);
		report("reserved", numbers[i], (uint64_t)items[i].token);
	}
	/* The host must hear of an item before it is deleted, or would count it as lost. */
	tcdrain(STDOUT_FILENO);
	check(bounded_buffer_ack(queue, items, count));
	for (size_t i = 0; i < count; i++)
		report("deleted", numbers[i], 0);
	return true;
}

static void read_recovered_state(void)
{
	uint64_t number;

	check(dmonitor_enter(monitor));
	number = read_variable("a");
	if (number != read_variable("b"))
		report("damaged", number, 0);
	report("found", number, (uint64_t)dmonitor_token(monitor));
	check(dmonitor_exit(monitor));
	/* The previous boot's client keeps its reserved items until its lease expires. */
	while (consume(BATCH) || bounded_buffer_join(queue, 0) != 0)
		continue;
	report("drained", 0, 0);
}

static void write_round(uint64_t number)
{
	struct bounded_buffer_item item = { .bytes = value, .size_bytes = generate(number) };
	size_t added;

	check(bounded_buffer_put_many(queue, &item, 1, -1, &added));
	report("put", number, 0);
	check(dmonitor_enter(monitor));
	report("entered", 0, (uint64_t)dmonitor_token(monitor));
	check(dmonitor_set(monitor, "a", value, generate(number)));
	check(dmonitor_set(monitor, "b", value, generate(number)));
	check(dmonitor_exit(monitor));
	report("set", number, 0);
	if (number % 3 == 0)
		consume(1);
}

int main(int argc, char **argv)
{
	const struct dmonitor_options options = { .connect_timeout_ms = 600000, .lease_ms = 10000 };

	if (argc != 4)
		return 2;
	lane = argv[1];
	check(dmonitor_connect(argv[2], &options, &session));
	bounded_buffer_extend_reply_timeout(session, 60000); /* a busy host delays the disk */
	check(dmonitor_open(session, "m", 0, &monitor));
	check(bounded_buffer_open_queue(session, "q", 0, 0, 1000, &queue));
	read_recovered_state();
	for (uint64_t i = 0; i < ROUNDS; i++)
		write_round(strtoull(argv[3], NULL, 10) + i);
	report("finished", 0, 0);
	return 0;
}
