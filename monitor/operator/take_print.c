/* take_print.c: the output of `dmonitor take`. */
#include "take.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/client/supervision.h"
#include "monitor/wire/wire_text.h"
#include "show_text.h"

enum { PREVIEW_BYTES = 200 };

/* IDs and tokens are strings, as in the protocol, because they exceed the precision of a double. */
static void format_json(struct dmonitor_text *text, const struct bounded_buffer_item *item)
{
	size_t length;

	dmonitor_text_print(
	    text, "{\"id\":\"%" PRIu64 "\",\"token\":\"%" PRIu64 "\",\"deliveries\":%" PRIu64,
	    item->id, item->token, item->deliveries);
	length = text->length;
	dmonitor_text_print(text, ",\"text\":");
	if (!dmonitor_text_add_string(text, item->bytes, item->size_bytes)) {
		text->length = length;
		dmonitor_text_print(text, ",\"hex\":");
		dmonitor_text_add_hex(text, item->bytes, item->size_bytes);
	}
	dmonitor_text_add(text, "}", 1);
}

static void format_preview(struct dmonitor_text *text, const struct bounded_buffer_item *item)
{
	const char *bytes = item->bytes;
	char start[PREVIEW_BYTES + 1] = "", shown[sizeof(start)];

	for (size_t i = 0; i < item->size_bytes && i < PREVIEW_BYTES; i++)
		start[i] = (char)(bytes[i] == '\0' ? '?' : bytes[i]);
	dmonitor_text_print(text, "%" PRIu64 "  %s%s", item->id,
	                    show_text(start, shown, sizeof(shown)),
	                    item->size_bytes > PREVIEW_BYTES ? "..." : "");
}

static void format_item(struct dmonitor_text *text, const struct command_line *line,
                        const struct bounded_buffer_item *item)
{
	if (line->json)
		format_json(text, item);
	else if (line->peek)
		format_preview(text, item);
	else if (item->size_bytes > 0)
		dmonitor_text_add(text, item->bytes, item->size_bytes);
	if (line->json || line->peek || line->lines || line->items > 0 || line->all || line->follow)
		dmonitor_text_add(text, "\n", 1);
}

/* Store the number of bytes that are safe in *${written}, even on failure. Some file systems report
 * a full disk only when the file is synchronised. */
static int write_out(const char *text, size_t size_bytes, size_t *written)
{
	int error = 0;

	while (error == 0 && *written < size_bytes) {
		const ssize_t length = write(STDOUT_FILENO, text + *written, size_bytes - *written);

		if (length < 0)
			error = errno;
		else
			*written += (size_t)length;
	}
	if (fdatasync(STDOUT_FILENO) == 0 || errno == EINVAL)
		return error;
	*written = 0;
	return errno;
}

int take_print(const struct queue_client *client, const struct bounded_buffer_item *items,
               size_t count)
{
	size_t ends[BOUNDED_BUFFER_BATCH_MAX], written = 0, done = 0;
	struct dmonitor_text text = { 0 };
	int fault, error;

	for (size_t i = 0; i < count; i++) {
		format_item(&text, client->line, &items[i]);
		ends[i] = text.length;
	}
	fault = text.failed ? ENOMEM : write_out(text.bytes, text.length, &written);
	dmonitor_text_fini(&text);
	while (done < count && (fault == 0 || (written > 0 && ends[done] <= written)))
		done++;
	if (fault != 0 && fault != EPIPE && fault != EINTR)
		fprintf(stderr,
		        "dmonitor: cannot write to stdout: %s; the unwritten items stay in %s\n",
		        strerror(fault), client->line->words[0]);
	error = bounded_buffer_ack(client->queue, items, done);
	if (error == 0 && done < count)
		error = bounded_buffer_unget(client->queue);
	return error == 0 && fault != 0 ? EXIT_NO : queue_client_status(client, error);
}

/* Format up to ${left} failed items. They stay reserved until the end, so that none is repeated.
 * When a handle reaches its limit of reservations, another one continues. */
static int peek(const struct queue_client *client, struct dmonitor_text *text, size_t left)
{
	static struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	bounded_buffer *queue;
	size_t count;
	int error =
	    bounded_buffer_open_queue(client->session, client->line->words[0], 0, 0, 0, &queue);
	int status = 0;

	if (error != 0)
		return queue_client_status(client, error);
	for (; error == 0 && left > 0; left -= count) {
		error =
		    bounded_buffer_reserve(queue, items, left, BOUNDED_BUFFER_FAILED, -1, &count);
		for (size_t i = 0; i < count; i++)
			format_item(text, client->line, &items[i]);
	}
	if (error == ENOSPC)
		status = peek(client, text, left);
	else if (error != ETIMEDOUT || dmonitor_met_holdoff(client->session))
		status = queue_client_status(client, error);
	bounded_buffer_close(&queue);
	return status;
}

/* The items are back before the output starts, so that its reader can retry them. */
int take_peek(struct queue_client *client)
{
	struct dmonitor_text text = { 0 };
	int status;

	time_limit_arm(&client->limit,
	               "dmonitor: the server did not send the items within --timeout\n",
	               EXIT_NO_SERVER);
	status = peek(client, &text, client->line->items > 0 ? client->line->items : SIZE_MAX);
	time_limit_disarm();
	if (text.failed) {
		status = report(EXIT_NO, "out of memory; list fewer items with --count");
	} else if (text.length > 0) {
		fwrite(text.bytes, 1, text.length, stdout);
	}
	dmonitor_text_fini(&text);
	return status;
}
