/*
 * reference_variables.c: the reference's variables: all of all monitors in one array, in the order
 * in which they were last written; what was unset stays in it for as long as docs/protocol.md has
 * it.
 */
#include "reference_internal.h"

#include <stdlib.h>
#include <string.h>

static struct reference_variable *find(struct dmonitor_reference *reference, const char *monitor,
                                       const char *name)
{
	for (size_t i = 0; i < reference->variable_count; i++)
		if (strcmp(reference->variables[i].monitor, monitor) == 0 &&
		    strcmp(reference->variables[i].name, name) == 0)
			return &reference->variables[i];
	return NULL;
}

static void drop(struct dmonitor_reference *reference, struct reference_variable *variable)
{
	const size_t index = (size_t)(variable - reference->variables);

	free(variable->bytes);
	memmove(variable, variable + 1, (--reference->variable_count - index) * sizeof(*variable));
}

/* What ${monitor} has, or all monitors (NULL) have: those with a value, or also those without. */
static struct reference_sum sum_of(const struct dmonitor_reference *reference, const char *monitor,
                                   bool unset_too)
{
	struct reference_sum sum = { 0, 0 };

	for (size_t i = 0; i < reference->variable_count; i++) {
		const struct reference_variable *variable = &reference->variables[i];

		if ((monitor != NULL && strcmp(variable->monitor, monitor) != 0) ||
		    (variable->unset && !unset_too) || variable->spare != 0)
			continue;
		sum.count++;
		sum.bytes += (int64_t)(strlen(variable->name) + variable->size_bytes);
	}
	return sum;
}

bool reference_has_variables(const struct dmonitor_reference *reference, const char *monitor)
{
	return sum_of(reference, monitor, false).count > 0;
}

/* How ${change} changes what ${monitor} has. */
static struct reference_sum difference_of(struct dmonitor_reference *reference, const char *monitor,
                                          const struct dmonitor_variable *change)
{
	const struct reference_variable *old = find(reference, monitor, change->name);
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
	const char *monitor = request->monitor_name;
	struct reference_sum sum = sum_of(reference, monitor, false);
	const struct reference_sum everywhere = sum_of(reference, NULL, false);
	struct reference_sum more = { 0, 0 };

	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next) {
		const struct reference_sum difference = difference_of(reference, monitor, change);

		more.count += difference.count;
		more.bytes += difference.bytes;
	}
	sum.count += more.count;
	sum.bytes += more.bytes;
	if (request->changes == NULL)
		return false;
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
	if (cost_of(everywhere) + cost_of(more) > limits->all_variable_bytes)
		return cost_of(more) > 0;
	reference_note_limit(reference, -1, request->shortage);
	return cost_of(more) > 0 && request->shortage != NULL;
}

static void write_one(struct dmonitor_reference *reference, const char *monitor, uint64_t version,
                      const struct dmonitor_variable *change)
{
	struct reference_variable *old = find(reference, monitor, change->name);
	struct reference_variable *variable;
	void *bytes;

	if (change->unset && (old == NULL || old->unset))
		return;
	if (old != NULL)
		drop(reference, old);
	bytes = malloc(change->size_bytes + 1);
	if (bytes == NULL ||
	    !reference_grow(reference, (void **)&reference->variables, reference->variable_count,
	                    &reference->variable_room, sizeof(*variable))) {
		reference->out_of_memory = true;
		free(bytes);
		return;
	}
	if (change->size_bytes > 0)
		memcpy(bytes, change->bytes, change->size_bytes);
	variable = &reference->variables[reference->variable_count++];
	*variable = (struct reference_variable){ .version = version,
		                                 .unset = change->unset,
		                                 .bytes = bytes,
		                                 .size_bytes = change->size_bytes };
	strcpy(variable->monitor, monitor);
	strcpy(variable->name, change->name);
}

/* Forget the first spare deletion of ${monitor}, or of all (NULL), if there are more than ${limit}.
 */
static void limit_spares(struct dmonitor_reference *reference, const char *monitor, int64_t limit)
{
	struct reference_variable *first = NULL;
	int64_t count = 0;

	for (size_t i = 0; i < reference->variable_count; i++) {
		struct reference_variable *variable = &reference->variables[i];

		if (variable->spare == 0 ||
		    (monitor != NULL && strcmp(variable->monitor, monitor) != 0))
			continue;
		count++;
		if (first == NULL || variable->spare < first->spare)
			first = variable;
	}
	if (first != NULL && count > limit) {
		if (reference_monitor(reference, first->monitor)->forgotten < first->version)
			reference_monitor(reference, first->monitor)->forgotten = first->version;
		drop(reference, first);
	}
}

/* Make the oldest deletion of ${monitor}, or of all (NULL), spare; false: there is none. */
static bool make_spare(struct dmonitor_reference *reference, const char *monitor)
{
	const int64_t limit = reference->options.limits.spare_deletions;

	for (size_t i = 0; i < reference->variable_count; i++) {
		struct reference_variable *variable = &reference->variables[i];

		if (!variable->unset || variable->spare != 0 ||
		    (monitor != NULL && strcmp(variable->monitor, monitor) != 0))
			continue;
		variable->spare = ++reference->last_spare;
		reference_monitor(reference, variable->monitor)->spare_version = variable->version;
		limit_spares(reference, variable->monitor, limit);
		limit_spares(reference, NULL, limit * DMONITOR_SPARE_FACTOR);
		return true;
	}
	return false;
}

void reference_forget_spares(struct dmonitor_reference *reference)
{
	for (size_t i = reference->variable_count; i-- > 0;)
		if (reference->variables[i].spare != 0)
			drop(reference, &reference->variables[i]);
	for (size_t i = 0; i < reference->monitor_count; i++)
		if (reference->monitors[i].forgotten < reference->monitors[i].spare_version)
			reference->monitors[i].forgotten = reference->monitors[i].spare_version;
}

void reference_write(struct dmonitor_reference *reference, const char *monitor, uint64_t version,
                     const struct dmonitor_variable *changes)
{
	const struct dmonitor_limits *limits = &reference->options.limits;
	struct reference_sum sum;

	for (; changes != NULL; changes = changes->next)
		write_one(reference, monitor, version, changes);
	do
		sum = sum_of(reference, monitor, true);
	while ((sum.count > limits->variables || sum.bytes > limits->variable_bytes) &&
	       make_spare(reference, monitor));
	while (cost_of(sum_of(reference, NULL, true)) > limits->all_variable_bytes &&
	       make_spare(reference, NULL))
		continue;
}

void reference_forget_variables(struct dmonitor_reference *reference, const char *monitor)
{
	for (size_t i = reference->variable_count; i-- > 0;)
		if (strcmp(reference->variables[i].monitor, monitor) == 0)
			drop(reference, &reference->variables[i]);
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

void reference_tell_since(struct dmonitor_reference *reference, const char *monitor, uint64_t since,
                          struct dmonitor_reply *reply)
{
	const bool all = since == 0;
	struct dmonitor_variable *list;
	size_t count = 0;

	reply->carried = all ? DMONITOR_CARRIED_ALL : DMONITOR_CARRIED_CHANGES;
	list = calloc(reference->variable_count + 1, sizeof(*list));
	if (list == NULL) {
		reference->out_of_memory = true;
		return;
	}
	for (size_t i = 0; i < reference->variable_count; i++) {
		const struct reference_variable *variable = &reference->variables[i];

		if (strcmp(variable->monitor, monitor) != 0 ||
		    (all ? variable->unset : variable->version <= since))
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
	    request->peek == NULL ? NULL : find(reference, request->monitor_name, request->peek);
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
