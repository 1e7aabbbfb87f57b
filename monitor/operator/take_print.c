/* take_print.c: the output of `dmonitor take`. */
#include "take.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "monitor/client/supervision.h"
#include "monitor/wire/wire_text.h"
#include "query.h"
#include "show_text.h"
#include "take_output.h"

enum { PREVIEW_BYTES = 200 };

/* IDs and tokens are strings, as in the protocol, because they exceed the precision of a double. */
static void format_json(struct dmonitor_text *text, const struct bounded_buffer_item *item,
                        const char *due)
{
	size_t length;

	dmonitor_text_print(text, "{\"id\":\"%" PRIu64 "\",", item->id);
	if (due != NULL)
		dmonitor_text_print(text, "\"due\":\"%s\"", due);
	else
		dmonitor_text_print(text, "\"token\":\"%" PRIu64 "\"", item->token);
	dmonitor_text_print(text, ",\"deliveries\":%" PRIu64, item->deliveries);
	length = text->length;
	dmonitor_text_print(text, ",\"text\":");
	if (!dmonitor_text_add_string(text, item->bytes, item->size_bytes)) {
		text->length = length;
		dmonitor_text_print(text, ",\"hex\":");
		dmonitor_text_add_hex(text, item->bytes, item->size_bytes);
	}
	dmonitor_text_add(text, "}", 1);
}

static void format_preview(struct dmonitor_text *text, const struct bounded_buffer_item *item,
                           const char *due)
{
	const char *bytes = item->bytes;
	char start[PREVIEW_BYTES + 1] = "", shown[sizeof(start)];

	for (size_t i = 0; i < item->size_bytes && i < PREVIEW_BYTES; i++)
		start[i] = (char)(bytes[i] == '\0' ? '?' : bytes[i]);
	dmonitor_text_print(text, "%" PRIu64 "  %s%s%s%s", item->id, due ? due : "",
	                    due ? "  " : "", show_text(start, shown, sizeof(shown)),
	                    item->size_bytes > PREVIEW_BYTES ? "..." : "");
}

static void format_item(struct dmonitor_text *text, const struct command_line *line,
                        const struct bounded_buffer_item *item, const char *due)
{
	if (line->json)
		format_json(text, item, due);
	else if (line->peek)
		format_preview(text, item, due);
	else if (item->size_bytes > 0)
		dmonitor_text_add(text, item->bytes, item->size_bytes);
	if (line->json || line->peek || line->lines || line->items > 0 || line->all || line->follow)
		dmonitor_text_add(text, "\n", 1);
}

int take_print(const struct queue_client *client, const struct bounded_buffer_item *items,
               size_t count)
{
	size_t ends[BOUNDED_BUFFER_BATCH_MAX], written = 0, done = 0;
	struct dmonitor_text text = { 0 };
	int fault, error;

	dmonitor_text_add(&text, "", 0);
	for (size_t i = 0; i < count; i++) {
		format_item(&text, client->line, &items[i], NULL);
		ends[i] = text.length;
	}
	fault = text.failed ? ENOMEM : 0;
	/* A reader gets one item at a time, or it could buffer items that it never processes. */
	while (fault == 0 && done < count) {
		const size_t last = take_output_has_reader() ? done : count - 1;
		size_t arrived;

		fault = take_output_write(text.bytes + written, ends[last] - written, &arrived);
		written += arrived;
		while (done <= last && (fault == 0 || (arrived > 0 && ends[done] <= written)))
			done++;
	}
	dmonitor_text_fini(&text);
	if (fault != 0 && fault != EPIPE && fault != EINTR)
		report(0, "cannot write to stdout: %s; the unwritten items stay in %s",
		       strerror(fault), client->line->words[0]);
	error = bounded_buffer_ack(client->queue, items, done);
	if (error == 0 && done < count)
		error = bounded_buffer_unget(client->queue);
	return error == 0 && fault != 0 ? EXIT_NO : queue_client_status(client, error);
}

/* Append up to ${left} failed items to ${text}. Reading an item reserves it, and it stays reserved
 * so that the next read skips it. At the per-handle reservation limit, recurse for a new handle. */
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
			format_item(text, client->line, &items[i], NULL);
	}
	if (error == ENOSPC)
		status = peek(client, text, left);
	else if (error != ETIMEDOUT || dmonitor_met_holdoff(client->session))
		status = queue_client_status(client, error);
	bounded_buffer_close(&queue);
	return status;
}

/* The items are released before they are printed, so that a script can retry them at once. */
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

/* ----- Delayed items ----- */

/* The delayed items to act on. All are collected before any is changed, so that an item is not
 * selected twice if a worker delays it again. */
struct selection {
	struct query query;
	uint64_t id; /* the ID of the wanted item; 0 selects any */
	size_t count, max_count;
	struct dmonitor_text runs; /* an array of struct dmonitor_run */
	struct dmonitor_text output;
};

static void format_delayed(struct dmonitor_text *text, const struct command_line *line,
                           const struct dmonitor_run *run, const struct dmonitor_variable *frame)
{
	const time_t due_s = (dmonitor_clock_wall_ns() / DMONITOR_NS_PER_MS + run->delay_ms) / 1000;
	const struct bounded_buffer_item item = { .id = run->id,
		                                  .deliveries = (uint64_t)run->deliveries,
		                                  .bytes = frame->bytes,
		                                  .size_bytes = frame->size_bytes };
	char due[32];

	strftime(due, sizeof(due), "%FT%TZ", gmtime(&due_s));
	format_item(text, line, &item, due);
}

static void select_delayed(struct selection *selection, const struct command_line *line,
                           bool prints)
{
	struct dmonitor_request request = { .action = DMONITOR_ACTION_DELAYED,
		                            .queue = { .name = line->words[0],
		                                       .count = DMONITOR_BATCH_ITEMS } };
	struct query *query = &selection->query;
	struct dmonitor_reply reply;
	bool more = true;

	while (more && query_decode(query, query_send(query, &request), &reply)) {
		const struct dmonitor_variable *frame = reply.changes;

		more = reply.queue.run_count > 0;
		for (size_t i = 0; more && i < reply.queue.run_count; i++, frame = frame->next) {
			const struct dmonitor_run *run = &reply.queue.runs[i];

			request.queue.due = run->due;
			request.queue.first_id = run->id + 1;
			if (selection->id != 0 && selection->id != run->id)
				continue;
			if (prints)
				format_delayed(&selection->output, line, run, frame);
			dmonitor_text_add(&selection->runs, (const char *)run, sizeof(*run));
			more = ++selection->count < selection->max_count;
		}
		dmonitor_reply_fini(&reply);
	}
}

/* Remove the selected items, or make them ready. Returns the exit status. */
static int end_delays(struct selection *selection, const char *name, bool remove)
{
	const struct dmonitor_run *runs = (const void *)selection->runs.bytes;
	size_t done = 0;

	for (size_t i = 0; i < selection->count;) {
		char texts[DMONITOR_BATCH_ITEMS][2 * SHOWN_NUMBER];
		const char *names[DMONITOR_BATCH_ITEMS];
		const struct dmonitor_request request = {
			.action = DMONITOR_ACTION_DELAYED,
			.queue = { .name = name, .remove = remove },
			.positions = { names, MIN(selection->count - i, DMONITOR_BATCH_ITEMS) }
		};

		for (size_t j = 0; j < request.positions.count; j++, i++) {
			sprintf(texts[j], "%" PRIu64 ":%" PRIu64, runs[i].due, runs[i].id);
			names[j] = texts[j];
		}
		cJSON *reply = query_send(&selection->query, &request);
		if (reply == NULL)
			return report(selection->query.status,
			              "the server confirmed the change of only %zu of %zu items",
			              done, selection->count);
		done += (size_t)reply_number(reply, "count");
		cJSON_Delete(reply);
	}
	if (!remove)
		printf("Made %zu delayed item%s of %s ready\n", done, sentence_s(done), name);
	else if (done < selection->count)
		return report(
		    EXIT_NO,
		    "removed only %zu of the %zu printed items; the others were no longer delayed",
		    done, selection->count);
	return 0;
}

int take_delayed(const struct command_line *line, const char *id, bool takes)
{
	const char *name = line->words[0];
	const bool all = id == NULL && (!takes || line->all || line->peek);
	struct selection selection = { .query = query_open(line),
		                       .id = id == NULL ? 0 : take_read_id(id),
		                       .max_count = line->items > 0 ? line->items
		                                    : all           ? SIZE_MAX
		                                                    : 1 };
	int status, fault;

	if (id != NULL && selection.id == 0)
		return EXIT_BAD_USAGE;
	select_delayed(&selection, line, takes);
	status = selection.query.status;
	if (selection.output.failed || selection.runs.failed)
		status = report(EXIT_NO, "out of memory; take fewer items with --count");
	if (status == 0 && id != NULL && selection.count == 0)
		status = report(
		    line->busy_status,
		    "%s has no delayed item %s; 'dmonitor take %s --delayed --peek' lists the IDs",
		    name, id, name);
	if (status == 0 &&
	    (fault = take_output_write(selection.output.bytes, selection.output.length,
	                               &(size_t){ 0 })) != 0)
		status = report(EXIT_NO, "cannot write to stdout: %s; all items stay in %s",
		                strerror(fault), name);
	if (status == 0 && !line->peek)
		status = end_delays(&selection, name, takes);
	query_close(&selection.query);
	dmonitor_text_fini(&selection.output);
	dmonitor_text_fini(&selection.runs);
	return status == 0 && !all && selection.count < selection.max_count ? line->busy_status
	                                                                    : status;
}
