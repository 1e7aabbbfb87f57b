/* take.h: what `dmonitor take` does with reserved items. Each function returns an exit status. */
#ifndef DMONITOR_TAKE_H
#define DMONITOR_TAKE_H

#include "queue_client.h"

/* Print ${items}, acknowledge those that were written, and put the others back. */
int take_print(const struct queue_client *client, const struct bounded_buffer_item *items,
               size_t count);

/* Print the failed items, and leave them in the queue. */
int take_peek(struct queue_client *client);

/* Run the command on ${item}, and end the reservation. If the command fails, store its exit status
 * in *${failure}. The result is 0 if the worker can continue. */
int take_execute(const struct queue_client *client, const struct bounded_buffer_item *item,
                 int *failure);

#endif
