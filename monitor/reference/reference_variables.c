/* reference_variables.c: the reference model's variables. The record of a deletion stays for as
 * long as docs/protocol.md specifies. */
#include "reference_internal.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static struct reference_variable *find(const struct reference_monitor *monitor, const char *name)
{
	struct reference_variable *variable = NULL;

	if (monitor != NULL)
		HASH_FIND_STR(monitor->variables, name, variable);
	return variable;
}

static void add_to(struct reference_sums *sums, const struct reference_variable *variable, int sign)
{
	struct reference_sum *sum = variable->unset ? &sums->unset : &sums->set;

	if (variable->spare != 0)
		sum = &sums->spare;
	sum->count += sign;
	sum->bytes += sign * (int64_t)(strlen(variable->name) + variable->size_bytes);
}

/* Add ${variable} to the sums, or subtract it if ${sign} is -1. */
static void account(struct dmonitor_reference *reference, const struct reference_variable *variable,
                    int sign)
{
	add_to(&reference->sums, variable, sign);
	add_to(&variable->monitor->sums, variable, sign);
}

static void drop(struct dmonitor_reference *reference, struct reference_variable *variable)
{
	account(reference, variable, -1);
	HASH_DEL(variable->monitor->variables, variable);
	if (variable->unset)
		DL_DELETE(reference->deletions, variable);
	free(variable);
}

static struct reference_sum plus(struct reference_sum a, struct reference_sum b)
{
	return (struct reference_sum){ a.count + b.count, a.bytes + b.bytes };
}

/* How ${change} changes what ${monitor} has. */
static struct reference_sum difference_of(const struct reference_monitor *monitor,
                                          const struct dmonitor_variable *change)
{
	const struct reference_variable *old = find(monitor, change->name);
	const int64_t name_bytes = (int64_t)strlen(change->name);
	struct reference_sum sum = { 0, 0 };

	if (old != NULL && !old->unset) {
		sum.count--;
		sum.bytes -= name_bytes + (int64_t)old->size_bytes;
	}
	if (!change->unset) {
		sum.count++;
		sum.bytes += name_bytes + (int64_t)change->size_bytes;
	}
	return sum;
}

/* What that counts for the server. */
static int64_t cost_of(struct reference_sum sum)
{
	return sum.bytes + sum.count * DMONITOR_VARIABLE_COST;
}

bool reference_variables_at_limit(struct dmonitor_reference *reference,
                                  const struct dmonitor_request *request)
{
	const struct dmonitor_limits *limits = &reference->options.limits;
	const struct reference_monitor *monitor =
	    reference_monitor(reference, request->monitor_name);
	struct reference_sum more = { 0, 0 };

	if (request->changes == NULL)
		return false;
	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next)
		more = plus(more, difference_of(monitor, change));

	const struct reference_sum sum = plus(monitor->sums.set, more);

	if (sum.count > limits->variables) {
		reference_note_limit(reference, limits->variables, "variables per monitor");
		return true;
	}
	if (sum.bytes > limits->variable_bytes) {
		reference_note_limit(reference, limits->variable_bytes,
		                     "bytes of variables per monitor");
		return true;
	}
	reference_note_limit(reference, limits->all_variable_bytes,
	                     "bytes of variables in all monitors");
	if (cost_of(reference->sums.set) + cost_of(more) > limits->all_variable_bytes)
		return cost_of(more) > 0;
	reference_note_limit(reference, -1, request->shortage);
	return cost_of(more) > 0 && request->shortage != NULL;
}

static void write_one(struct dmonitor_reference *reference, struct reference_monitor *monitor,
                      uint64_t version, const struct dmonitor_variable *change)
{
	struct reference_variable *old = find(monitor, change->name);

	if (change->unset && (old == NULL || old->unset))
		return;
	if (old != NULL)
		drop(reference, old);

	struct reference_variable *variable = calloc(1, sizeof(*variable) + change->size_bytes);

	if (variable != NULL) {
		strcpy(variable->name, change->name);
		HASH_ADD_STR(monitor->variables, name, variable);
	}
	if (variable == NULL || variable->hh.tbl == NULL) {
		reference->out_of_memory = true;
		free(variable);
		return;
	}
	variable->monitor = monitor;
	variable->version = version;
	variable->unset = change->unset;
	variable->size_bytes = change->size_bytes;
	if (change->size_bytes > 0)
		memcpy(variable->bytes, change->bytes, change->size_bytes);
	if (change->unset)
		DL_APPEND(reference->deletions, variable);
	account(reference, variable, 1);
}

/* Forget the first spare deletion of ${monitor}, or of all (NULL). */
static void forget_spare(struct dmonitor_reference *reference,
                         const struct reference_monitor *monitor)
{
	struct reference_variable *variable, *first = NULL;

	DL_FOREACH (reference->deletions, variable)
		if (variable->spare != 0 && (monitor == NULL || variable->monitor == monitor) &&
		    (first == NULL || variable->spare < first->spare))
			first = variable;
	if (first == NULL)
		return;
	first->monitor->forgotten = MAX(first->monitor->forgotten, first->version);
	drop(reference, first);
}

/* Make the oldest deletion of ${monitor}, or of all (NULL), spare; false: there is none. */
static bool make_spare(struct dmonitor_reference *reference,
                       const struct reference_monitor *monitor)
{
	const int64_t limit = reference->options.limits.spare_deletions;
	struct reference_variable *variable;

	DL_FOREACH (reference->deletions, variable)
		if (variable->spare == 0 && (monitor == NULL || variable->monitor == monitor))
			break;
	if (variable == NULL)
		return false;
	account(reference, variable, -1);
	variable->spare = ++reference->last_spare;
	account(reference, variable, 1);
	variable->monitor->spare_version = variable->version;
	if (variable->monitor->sums.spare.count > limit)
		forget_spare(reference, variable->monitor);
	if (reference->sums.spare.count > limit * DMONITOR_SPARE_FACTOR)
		forget_spare(reference, NULL);
	return true;
}

void reference_forget_spares(struct dmonitor_reference *reference)
{
	struct reference_variable *variable, *next;

	DL_FOREACH_SAFE (reference->deletions, variable, next)
		if (variable->spare != 0)
			drop(reference, variable);
	for (struct reference_monitor *at = reference->monitors; at != NULL; at = at->hh.next)
		at->forgotten = MAX(at->forgotten, at->spare_version);
}

void reference_write(struct dmonitor_reference *reference, const char *name, uint64_t version,
                     const struct dmonitor_variable *changes)
{
	const struct dmonitor_limits *limits = &reference->options.limits;
	struct reference_monitor *monitor = reference_monitor(reference, name);
	struct reference_sum sum;

	for (; changes != NULL; changes = changes->next)
		write_one(reference, monitor, version, changes);
	do
		sum = plus(monitor->sums.set, monitor->sums.unset);
	while ((sum.count > limits->variables || sum.bytes > limits->variable_bytes) &&
	       make_spare(reference, monitor));
	do
		sum = plus(reference->sums.set, reference->sums.unset);
	while (cost_of(sum) > limits->all_variable_bytes && make_spare(reference, NULL));
}

void reference_forget_variables(struct dmonitor_reference *reference,
                                struct reference_monitor *monitor)
{
	struct reference_variable *variable, *next;

	HASH_ITER (hh, monitor->variables, variable, next)
		drop(reference, variable);
}

/* Copy ${from} to ${to}, its name and value to *${texts}, which is moved behind them. */
static void copy_one(const struct dmonitor_variable *from, struct dmonitor_variable *to,
                     char **texts)
{
	*to = *from;
	to->prev = to->next = NULL;
	to->name = strcpy(*texts, from->name);
	*texts += strlen(from->name) + 1;
	to->bytes = *texts;
	if (from->size_bytes > 0)
		memcpy(*texts, from->bytes, from->size_bytes);
	*texts += from->size_bytes;
}

struct dmonitor_variable *reference_copy_changes(struct dmonitor_reference *reference,
                                                 const struct dmonitor_variable *from)
{
	size_t count = 0, bytes = 0, copied = 0;
	struct dmonitor_variable *made;
	char *texts;

	for (const struct dmonitor_variable *at = from; at != NULL; at = at->next) {
		count++;
		bytes += strlen(at->name) + 1 + at->size_bytes;
	}
	if (count == 0)
		return NULL;
	made = malloc(count * sizeof(*made) + bytes);
	if (made == NULL) {
		reference->out_of_memory = true;
		return NULL;
	}
	texts = (char *)(made + count);
	for (; from != NULL; from = from->next) {
		copy_one(from, &made[copied], &texts);
		if (copied > 0)
			made[copied - 1].next = &made[copied];
		copied++;
	}
	return made;
}

/* The first variable of ${monitor}, in the order of writing, that is newer than ${since}. */
static const struct reference_variable *first_since(const struct reference_monitor *monitor,
                                                    uint64_t since, size_t *count)
{
	const struct reference_variable *first = NULL;

	if (monitor == NULL || monitor->variables == NULL)
		return NULL;

	const UT_hash_table *table = monitor->variables->hh.tbl;

	for (const struct reference_variable *at = ELMT_FROM_HH(table, table->tail);
	     at != NULL && at->version > since; at = at->hh.prev) {
		first = at;
		++*count;
	}
	return first;
}

void reference_tell_since(struct dmonitor_reference *reference, const char *monitor, uint64_t since,
                          struct dmonitor_reply *reply)
{
	const bool all = since == 0;
	size_t room = 1, count = 0;
	const struct reference_variable *variable =
	    first_since(reference_monitor(reference, monitor), since, &room);
	struct dmonitor_variable *list = calloc(room, sizeof(*list));

	reply->carried = all ? DMONITOR_CARRIED_ALL : DMONITOR_CARRIED_CHANGES;
	if (list == NULL) {
		reference->out_of_memory = true;
		return;
	}
	for (; variable != NULL; variable = variable->hh.next) {
		if (all && variable->unset)
			continue;
		list[count] = (struct dmonitor_variable){ .name = variable->name,
			                                  .unset = variable->unset,
			                                  .bytes = variable->bytes,
			                                  .size_bytes = variable->size_bytes };
		if (count > 0)
			list[count - 1].next = &list[count];
		count++;
	}
	reply->memory = reference_copy_changes(reference, count == 0 ? NULL : list);
	reply->changes = reply->memory;
	free(list);
}

void reference_tell(struct dmonitor_reference *reference, const struct reference_place *place,
                    uint64_t since, struct dmonitor_reply *reply)
{
	const uint64_t forgotten = reference_monitor(reference, place->monitor)->forgotten;

	reference_tell_since(reference, place->monitor,
	                     since < forgotten || since > place->token ? 0 : since, reply);
}

void reference_query(struct dmonitor_reference *reference, const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	const struct reference_variable *variable =
	    request->peek == NULL
	        ? NULL
	        : find(reference_monitor(reference, request->monitor_name), request->peek);
	struct dmonitor_reply reply = reference_reply_to(request, DMONITOR_STATUS_OK);

	reply.locked = reference_owner(reference, request->monitor_name) != NULL ||
	               reference->holdoff.due_ns != 0;
	if (variable != NULL && variable->size_bytes > DMONITOR_PEEK_BYTES) {
		reply.oversized = true;
	} else if (variable != NULL && !variable->unset) {
		const struct dmonitor_variable value = { .name = variable->name,
			                                 .bytes = variable->bytes,
			                                 .size_bytes = variable->size_bytes };

		reply.carried = DMONITOR_CARRIED_ALL;
		reply.changes = reply.memory = reference_copy_changes(reference, &value);
	}
	reference_say(reference, event->peer, &reply);
}
