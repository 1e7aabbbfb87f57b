/*
 * picture.h: the buffer and its workers as lines of text, 80 columns wide. Pure: it only writes a
 * string; where that is shown is up to the caller.
 *
 *     producer 1  [############........]  12 of 20
 *     producer 2  [##########..........]  10 of 20
 *
 *         buffer  [ 1.12 | 2.9  | 2.10 |      |      ]  3 of 5
 *
 *     consumer 1  [########............]   3 of 8
 *
 *  monitor owner  producer 1
 *    entry queue  producer 2
 *       not_full  no waiters
 *      not_empty  no waiters
 */
#ifndef SIM_PICTURE_H
#define SIM_PICTURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "history.h"
#include "snapshot.h"

/* The smallest ${max_lines} that a picture with a monitor or a queue fits into. */
enum { PICTURE_MONITOR_MIN_LINES = 12 };

/* An item as the picture names it: producer and number, from 0. */
struct picture_item {
	uint32_t producer;
	uint32_t number;
};

/* How far a worker is. */
struct picture_worker {
	uint64_t done;
	uint64_t items;
};

/* A killed consumer, and the items that it had reserved. */
struct picture_kill {
	size_t consumer;
	size_t items; /* 0: there was no kill */
	struct picture_item first;
};

struct picture {
	size_t capacity;
	struct picture_item *items; /* room for ${capacity}; borrowed, as are the next two */
	size_t length;              /* of items in the buffer, the oldest first */
	size_t producers;
	struct picture_worker *producer;
	size_t consumers;
	struct picture_worker *consumer;
	const struct snapshot *monitor; /* borrowed; NULL: the monitor is not shown */
	bool queue; /* the snapshot is of a queue, and is drawn in place of the buffer */
	bool kills; /* the next two are shown */
	struct picture_kill kill;        /* the latest one */
	struct history_event redelivery; /* of its first item; again is false until then */
};

/* Bring the picture up to date with an operation. */
void picture_apply(struct picture *picture, const struct history_event *event);
void picture_apply_kill(struct picture *picture, const struct picture_kill *kill);

/**
 * picture_render(picture, max_lines, text, room_bytes):
 * Write the picture into ${text}, each line ended by a newline. Where the workers do not fit into
 * ${max_lines}, the rest of them is one line. Returns the number of lines.
 */
size_t picture_render(const struct picture *picture, size_t max_lines, char *text,
                      size_t room_bytes);

/* Write an operation as one line, without a newline: "producer 1 put item 1.4, 3 of 5 in the
 * buffer". People count from 1. A ${capacity} of 0 omits the buffer. */
void picture_describe(const struct history_event *event, size_t capacity, char *text,
                      size_t room_bytes);

/* Write a snapshot as one line, without a newline: "monitor: owner: producer 1; entry queue: empty;
 * not_full: no waiters; not_empty: consumer 1, consumer 2". */
void picture_describe_monitor(const struct snapshot *monitor, char *text, size_t room_bytes);

/* Likewise: "queue: 0 of 5 ready; reserved: 1 by consumer 2; waiting to put: none; waiting to get:
 * consumer 1". */
void picture_describe_queue(const struct picture *picture, char *text, size_t room_bytes);

/* Likewise: "killed consumer 2, holding item 1.4". Empty if there was no kill. */
void picture_describe_kill(const struct picture_kill *kill, char *text, size_t room_bytes);

#endif
