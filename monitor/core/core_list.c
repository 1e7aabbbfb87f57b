/* core_list.c: the reply to LIST, which reports all monitors in pages. The cursor is a bucket of
 * the hash table, so paging needs no state. The table only grows, by splitting buckets. A client
 * may therefore see a monitor twice, but misses none that exists throughout the listing. */
#include "core_internal.h"

#include <stdlib.h>
#include <string.h>

enum { PAGE = 250 };

static size_t count_clients(const struct monitor *monitor)
{
	return (monitor->owner != NULL) + status_most(monitor->line_length) +
	       status_most(monitor->waiters_length);
}

/* Count the monitors and clients on the page that starts at bucket ${from}. Returns the first
 * bucket of the next page, or 0 if this is the last page. */
static size_t measure(const UT_hash_table *table, size_t from, size_t page_size, size_t *count,
                      size_t *clients)
{
	const size_t buckets = table->num_buckets;

	*count = *clients = 0;
	while (from < buckets && *count + *clients < page_size) {
		for (UT_hash_handle *at = table->buckets[from++].hh_head; at != NULL;
		     at = at->hh_next) {
			++*count;
			*clients += count_clients(ELMT_FROM_HH(table, at));
		}
	}
	return from < buckets ? from : 0;
}

/* Describe ${monitor} in ${listed} and ${clients}. Returns the first unused client element. */
static struct dmonitor_report_client *describe(const struct dmonitor_core *core,
                                               struct monitor *monitor,
                                               struct dmonitor_listed *listed,
                                               struct dmonitor_report_client *clients)
{
	*listed = (struct dmonitor_listed){ .has_owner = monitor->owner != NULL,
		                            .line_length = monitor->line_length,
		                            .waiters_length = monitor->waiters_length,
		                            .variables = monitor->variable_count,
		                            .variable_bytes = monitor->variable_bytes,
		                            .clients = clients,
		                            .line_count = status_most(monitor->line_length),
		                            .client_count = count_clients(monitor) };
	strcpy(listed->name, monitor->name);
	if (monitor->owner != NULL)
		status_describe(core, monitor->owner, clients++);
	return clients + status_clients(core, monitor, clients);
}

static struct dmonitor_list *list_new(size_t count, size_t client_count)
{
	return calloc(1, sizeof(struct dmonitor_list) + count * sizeof(struct dmonitor_listed) +
	                     client_count * sizeof(struct dmonitor_report_client));
}

struct dmonitor_list *dmonitor_core_list_one(const struct dmonitor_core *core, const char *name)
{
	struct dmonitor_list *list;
	struct monitor *monitor;

	HASH_FIND_STR(core->monitors, name, monitor);
	if (monitor == NULL)
		return list_new(0, 0);
	list = list_new(1, count_clients(monitor));
	if (list != NULL)
		describe(core, monitor, &list->monitors[list->count++], (void *)&list->monitors[1]);
	return list;
}

struct dmonitor_list *list_page(const struct dmonitor_core *core,
                                const struct dmonitor_request *request)
{
	const size_t page_size = request->most == 0 ? PAGE : status_most((size_t)request->most);
	size_t bucket = (size_t)request->from, next, count, client_count;
	struct dmonitor_report_client *clients;
	struct dmonitor_list *list;

	if (core->monitors == NULL)
		return list_new(0, 0);
	next = measure(core->monitors->hh.tbl, bucket, page_size, &count, &client_count);
	list = list_new(count, client_count);
	if (list == NULL)
		return NULL;
	list->next = (int64_t)next;
	clients = (struct dmonitor_report_client *)(void *)&list->monitors[count];
	while (list->count < count)
		for (UT_hash_handle *at = core->monitors->hh.tbl->buckets[bucket++].hh_head;
		     at != NULL; at = at->hh_next)
			clients = describe(core, ELMT_FROM_HH(at->tbl, at),
			                   &list->monitors[list->count++], clients);
	return list;
}
