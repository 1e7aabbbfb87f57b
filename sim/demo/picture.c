/* picture.c: the buffer and its workers as lines of text. */
#include "picture.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum {
	NAME_COLUMNS = 14,
	BAR_COLUMNS = 40, /* of a bar, or of the buffer's cells */
	CELL_MIN_COLUMNS = 8,
	QUEUE_COLUMNS = 54, /* of a list of names */
	MONITOR_LINES = 3 + SNAPSHOT_CONDITIONS,
	QUEUE_ROWS = 1 + SNAPSHOT_CONDITIONS
};

#define NO_STATUS "unknown (no status from the server)"

/* Text being put together, cut to its room. */
struct page {
	char *text;
	size_t room_bytes;
	size_t length;
	size_t lines;
};

__attribute__((format(printf, 2, 3))) static void add(struct page *page, const char *format, ...)
{
	const size_t left = page->room_bytes - page->length;
	va_list arguments;
	int length;

	va_start(arguments, format);
	length = vsnprintf(page->text + page->length, left, format, arguments);
	va_end(arguments);
	if (length > 0)
		page->length += (size_t)length < left ? (size_t)length : left - 1;
}

static void end_line(struct page *page)
{
	add(page, "\n");
	page->lines++;
}

/* A bar of which the part ${done} of ${all} is filled; all of it only where nothing is left. */
static void add_bar(struct page *page, uint64_t done, uint64_t all)
{
	const uint64_t filled = all == 0 || done >= all
	                            ? BAR_COLUMNS
	                            : (uint64_t)((double)done / (double)all * BAR_COLUMNS);
	char bar[BAR_COLUMNS + 1];

	memset(bar, '.', BAR_COLUMNS);
	memset(bar, '#', filled);
	bar[BAR_COLUMNS] = '\0';
	add(page, "[%s]", bar);
}

static void add_worker(struct page *page, const char *name, uint64_t done, uint64_t items)
{
	add(page, "%*s  ", NAME_COLUMNS, name);
	add_bar(page, done, items);
	add(page, "  %" PRIu64 " of %" PRIu64, done, items);
	end_line(page);
}

/* ${count} workers in at most ${max_lines} lines, the last of which stands for all that are left.
 */
static void add_workers(struct page *page, const char *role, const struct picture_worker *workers,
                        size_t count, size_t max_lines)
{
	const size_t shown = count <= max_lines ? count : max_lines - 1;
	uint64_t done = 0, items = 0;
	char name[64];

	for (size_t i = 0; i < shown; i++) {
		snprintf(name, sizeof(name), "%s %zu", role, i + 1);
		add_worker(page, name, workers[i].done, workers[i].items);
	}
	if (shown == count)
		return;
	for (size_t i = shown; i < count; i++) {
		done += workers[i].done;
		items += workers[i].items;
	}
	snprintf(name, sizeof(name), "%zu more", count - shown);
	add_worker(page, name, done, items);
}

/* The buffer as cells, the oldest item on the left; as a bar where there is no room for cells. */
static void add_buffer(struct page *page, const struct picture *picture)
{
	end_line(page);
	add(page, "%*s  ", NAME_COLUMNS, "buffer");
	if (picture->capacity * CELL_MIN_COLUMNS > BAR_COLUMNS) {
		add_bar(page, picture->length, picture->capacity);
	} else {
		const int columns = BAR_COLUMNS / (int)picture->capacity - 1;

		for (size_t i = 0; i < picture->capacity; i++) {
			const struct picture_item *item = &picture->items[i];
			char name[32] = "";

			if (i < picture->length)
				snprintf(name, sizeof(name), "%" PRIu32 ".%" PRIu32,
				         item->producer + 1, item->number + 1);
			add(page, "%c%-*.*s", i == 0 ? '[' : '|', columns, columns, name);
		}
		add(page, "]");
	}
	add(page, "  %zu of %zu", picture->length, picture->capacity);
	end_line(page);
}

static void add_owner(struct page *page, const struct snapshot *monitor)
{
	add(page, "%s%s", monitor->owner[0] != '\0' ? monitor->owner : "none",
	    monitor->lent ? " (lent: in use or only cached)" : "");
}

/* The first ${shown} names in ${queue}, and the number of remaining clients. */
static void add_names(struct page *page, const struct snapshot_queue *queue, size_t shown)
{
	for (size_t i = 0; i < shown; i++)
		add(page, "%s%s", i == 0 ? "" : ", ", queue->names[i]);
	if (shown < queue->length)
		add(page, " and %s%zu more", queue->incomplete ? "at least " : "",
		    queue->length - shown);
	else if (queue->incomplete)
		add(page, " and possibly more");
}

/* As many names as fit into QUEUE_COLUMNS; ${if_empty} if the queue is known to be empty. */
static void add_queue(struct page *page, const struct snapshot_queue *queue, const char *if_empty)
{
	size_t shown = queue->length < SNAPSHOT_NAMES ? queue->length : SNAPSHOT_NAMES;
	char text[2 * QUEUE_COLUMNS];
	struct page names;

	if (shown == 0) {
		add(page, "%s",
		    queue->incomplete ? "unknown (too many waiters to list)" : if_empty);
		return;
	}
	do {
		names = (struct page){ .text = text, .room_bytes = sizeof(text) };
		add_names(&names, queue, shown);
	} while (names.length > QUEUE_COLUMNS && --shown > 0);
	add(page, "%s", text);
}

/* Always MONITOR_LINES lines, so that each frame overwrites the whole previous frame. */
static void add_monitor(struct page *page, const struct snapshot *monitor)
{
	const char *unknown = monitor->known ? NULL : "unknown";

	end_line(page);
	add(page, "%*s  ", NAME_COLUMNS, "monitor owner");
	if (monitor->known)
		add_owner(page, monitor);
	else
		add(page, NO_STATUS);
	end_line(page);
	add(page, "%*s  ", NAME_COLUMNS, "entry queue");
	add_queue(page, &monitor->entry_queue, unknown != NULL ? unknown : "empty");
	end_line(page);
	for (size_t i = 0; i < SNAPSHOT_CONDITIONS; i++) {
		add(page, "%*s  %s", NAME_COLUMNS, snapshot_condition_name(i),
		    monitor->waiters[i].length > 0 ? "waiting: " : "");
		add_queue(page, &monitor->waiters[i], unknown != NULL ? unknown : "no waiters");
		end_line(page);
	}
}

static const char *const queue_rows[QUEUE_ROWS] = { "reserved", "waiting to put",
	                                            "waiting to get" };

static void add_queue_row(struct page *page, const struct snapshot *queue, size_t row)
{
	const struct snapshot_queue *clients =
	    row == 0 ? &queue->holders : &queue->waiters[row - 1];

	if (row == 0 && queue->reserved > 0)
		add(page, "%zu by ", queue->reserved);
	if (clients->length > 0 && clients->names[0][0] == '\0')
		add(page, "%zu %s%s", clients->length, row == 1 ? "producer" : "consumer",
		    clients->length == 1 ? "" : "s");
	else
		add_queue(page, clients, queue->known ? "none" : "unknown");
}

static void add_server_queue(struct page *page, const struct picture *picture)
{
	const struct snapshot *queue = picture->monitor;

	end_line(page);
	if (queue->known) {
		add_worker(page, "ready", queue->ready, picture->capacity);
	} else {
		add(page, "%*s  " NO_STATUS, NAME_COLUMNS, "ready");
		end_line(page);
	}
	for (size_t row = 0; row < QUEUE_ROWS; row++) {
		add(page, "%*s  ", NAME_COLUMNS, queue_rows[row]);
		add_queue_row(page, queue, row);
		end_line(page);
	}
}

static void add_kill(struct page *page, const struct picture_kill *kill)
{
	add(page, "consumer %zu, holding item %" PRIu32 ".%" PRIu32, kill->consumer + 1,
	    kill->first.producer + 1, kill->first.number + 1);
	if (kill->items > 1)
		add(page, " and %zu more", kill->items - 1);
}

static void add_last_kill(struct page *page, const struct picture *picture)
{
	const struct history_event *get = &picture->redelivery;

	add(page, "%*s  ", NAME_COLUMNS, "last killed");
	if (picture->kill.items > 0)
		add_kill(page, &picture->kill);
	else
		add(page, "none");
	end_line(page);
	add(page, "%*s  ", NAME_COLUMNS, "redelivered");
	if (get->again)
		add(page, "item %" PRIu32 ".%" PRIu32 " to consumer %zu", get->producer + 1,
		    get->number + 1, get->worker + 1);
	else
		add(page, "not yet");
	end_line(page);
}

void picture_apply_kill(struct picture *picture, const struct picture_kill *kill)
{
	picture->consumer[kill->consumer].done -= kill->items;
	picture->kill = *kill;
	picture->redelivery.again = false;
}

void picture_apply(struct picture *picture, const struct history_event *event)
{
	if (event->put) {
		picture->producer[event->worker].done++;
		if (!picture->queue && picture->length < picture->capacity)
			picture->items[picture->length++] =
			    (struct picture_item){ event->producer, event->number };
		return;
	}
	picture->consumer[event->worker].done++;
	if (event->producer == picture->kill.first.producer &&
	    event->number == picture->kill.first.number)
		picture->redelivery = *event;
	if (picture->length > 0)
		memmove(picture->items, picture->items + 1,
		        --picture->length * sizeof(*picture->items));
}

size_t picture_render(const struct picture *picture, size_t max_lines, char *text,
                      size_t room_bytes)
{
	struct page page = { .text = text, .room_bytes = room_bytes };
	/* The buffer's part takes three lines. A queue takes no more than a buffer and its monitor.
	 */
	const size_t fixed = 3 + (picture->monitor != NULL ? MONITOR_LINES : 0);
	const size_t left = max_lines < fixed + 4 ? 4 : max_lines - fixed;
	size_t producers = left / 2, consumers = left - producers;

	/* Who needs less than half leaves the rest to the others. */
	if (picture->producers < producers)
		consumers = left - picture->producers;
	else if (picture->consumers < consumers)
		producers = left - picture->consumers;
	text[0] = '\0';
	add_workers(&page, "producer", picture->producer, picture->producers, producers);
	if (picture->queue)
		add_server_queue(&page, picture);
	else
		add_buffer(&page, picture);
	if (picture->kills)
		add_last_kill(&page, picture);
	end_line(&page);
	add_workers(&page, "consumer", picture->consumer, picture->consumers, consumers);
	if (picture->monitor != NULL && !picture->queue)
		add_monitor(&page, picture->monitor);
	return page.lines;
}

void picture_describe(const struct history_event *event, size_t capacity, char *text,
                      size_t room_bytes)
{
	struct page page = { .text = text, .room_bytes = room_bytes };

	add(&page, "%s %zu %s item %" PRIu32 ".%" PRIu32 "%s", event->put ? "producer" : "consumer",
	    event->worker + 1, event->put ? "put" : "got", event->producer + 1, event->number + 1,
	    event->again ? " again" : "");
	if (capacity > 0)
		add(&page, ", %" PRIu64 " of %zu in the buffer", event->items, capacity);
}

void picture_describe_kill(const struct picture_kill *kill, char *text, size_t room_bytes)
{
	struct page page = { .text = text, .room_bytes = room_bytes };

	text[0] = '\0';
	if (kill->items == 0)
		return;
	add(&page, "killed ");
	add_kill(&page, kill);
}

void picture_describe_queue(const struct picture *picture, char *text, size_t room_bytes)
{
	struct page page = { .text = text, .room_bytes = room_bytes };

	if (!picture->monitor->known) {
		add(&page, "queue: " NO_STATUS);
		return;
	}
	add(&page, "queue: %zu of %zu ready", picture->monitor->ready, picture->capacity);
	for (size_t row = 0; row < QUEUE_ROWS; row++) {
		add(&page, "; %s: ", queue_rows[row]);
		add_queue_row(&page, picture->monitor, row);
	}
}

void picture_describe_monitor(const struct snapshot *monitor, char *text, size_t room_bytes)
{
	struct page page = { .text = text, .room_bytes = room_bytes };

	if (!monitor->known) {
		add(&page, "monitor: " NO_STATUS);
		return;
	}
	add(&page, "monitor: owner: ");
	add_owner(&page, monitor);
	add(&page, "; entry queue: ");
	add_queue(&page, &monitor->entry_queue, "empty");
	for (size_t i = 0; i < SNAPSHOT_CONDITIONS; i++) {
		add(&page, "; %s: ", snapshot_condition_name(i));
		add_queue(&page, &monitor->waiters[i], "no waiters");
	}
}
