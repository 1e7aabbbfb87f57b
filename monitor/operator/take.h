/* take.h: what `dmonitor take` does with reserved items. Each function returns an exit status. */
#ifndef DMONITOR_TAKE_H
#define DMONITOR_TAKE_H

#include "queue_client.h"

/* Print ${items}, acknowledge those that have arrived, and put the others back. */
int take_print(const struct queue_client *client, const struct bounded_buffer_item *items,
               size_t count);

/* Print the failed items, and leave them in the queue. */
int take_peek(struct queue_client *client);

/* Act on the items that are still waiting out a delay: print and remove them if ${takes}, or else
 * make them available to consumers now. A non-NULL ${id} selects a single item. */
int take_delayed(const struct command_line *line, const char *id, bool takes);

/* Returns the item ID in ${text}, or 0 after printing an error. */
uint64_t take_read_id(const char *text);

/* Run the user's command on ${item}, then acknowledge the item or put it back. If the command
 * fails, store its exit status in *${failure}. Returns 0 if the caller may take further items. */
int take_execute(const struct queue_client *client, const struct bounded_buffer_item *item,
                 int *failure);

#endif
