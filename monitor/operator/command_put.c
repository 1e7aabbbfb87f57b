/* command_put.c: `dmonitor put`, which adds its arguments or stdin to a queue. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/sentence.h"
#include "queue_client.h"
#include "stop_signal.h"

struct batch {
	const struct queue_client *client;
	struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	size_t count;
	size_t added; /* the number of items that earlier batches have added */
	int error;    /* the first error, after which nothing more is sent */
};

static void send_batch(struct batch *batch)
{
	const struct queue_client *client = batch->client;
	const int64_t delay_ms = client->line->delay_ms > 0 ? client->line->delay_ms : 0;
	size_t added = 0;

	if (batch->error == 0)
		batch->error = stop_signal_count() > 0
		                   ? EINTR
		                   : bounded_buffer_put_delayed(
		                         client->queue, batch->items, batch->count, delay_ms,
		                         queue_client_wait_ms(client), &added);
	batch->added += added;
	batch->count = 0;
}

static void append(struct batch *batch, const char *bytes, size_t size_bytes)
{
	if (batch->count == BOUNDED_BUFFER_BATCH_MAX)
		send_batch(batch);
	batch->items[batch->count++] =
	    (struct bounded_buffer_item){ .bytes = bytes, .size_bytes = size_bytes };
}

/* Send the complete lines of ${input}, move the rest to its start, and return the rest's size. */
static size_t send_lines(struct batch *batch, char *input, size_t size_bytes)
{
	const char *start = input, *newline;

	while ((newline = memchr(start, '\n', size_bytes)) != NULL) {
		append(batch, start, (size_t)(newline - start));
		size_bytes -= (size_t)(newline + 1 - start);
		start = newline + 1;
	}
	send_batch(batch);
	memmove(input, start, size_bytes);
	return size_bytes;
}

/* A batch is what one read() returns, so the lines of a slow pipe are sent as they arrive. */
static void read_input(struct batch *batch, bool lines)
{
	static char input[BOUNDED_BUFFER_ITEM_BYTES_MAX + 1];
	size_t size_bytes = 0;
	ssize_t got;

	while (batch->error == 0 &&
	       (got = read(STDIN_FILENO, input + size_bytes, sizeof(input) - size_bytes)) != 0) {
		if (got < 0) {
			if (errno != EINTR)
				report(0, "cannot read stdin: %s", strerror(errno));
			batch->error = EINTR;
			return;
		}
		size_bytes += (size_t)got;
		if (lines)
			size_bytes = send_lines(batch, input, size_bytes);
		if (size_bytes == sizeof(input)) {
			report(0,
			       "%s exceeds the maximum item size of 1 MiB; store the data "
			       "elsewhere and put its name",
			       lines ? "the next line" : "stdin");
			batch->error = EINTR;
		}
	}
	if (size_bytes > 0 || !lines)
		append(batch, input, size_bytes);
}

static int put(struct queue_client *client)
{
	const struct command_line *line = client->line;
	struct batch batch = { .client = client };
	int status;

	stop_signal_catch();
	for (int i = 1; i < line->count; i++)
		append(&batch, line->words[i], strlen(line->words[i]));
	if (line->count == 1)
		read_input(&batch, line->lines);
	send_batch(&batch);
	status = queue_client_status(client, batch.error);
	if (batch.error != 0)
		report(0, "added %s%zu item%s to %s",
		       batch.error == ECONNABORTED ? "at least " : "", batch.added,
		       sentence_s(batch.added), line->words[0]);
	return status;
}

int command_put(const struct command_line *line)
{
	if (line->lines && line->count > 1)
		return report(EXIT_BAD_USAGE,
		              "--lines reads stdin, so it cannot be combined with ITEM arguments");
	return queue_client_run(line, NULL, put);
}
