/*
 * core_variables.c: a monitor's own variables: what one owner wrote, for the next ones to read.
 *
 * They stand in one list by version, which is the token of the ownership that wrote them, so what
 * has changed since a token is the end of that list, and a grant costs what changed. Those that
 * were unset stay in it, as they must be told of too, until they would bring the monitor above its
 * limits. What is written is staged before anything changes, so that writing cannot fail.
 *
 * A deletion that exceeds the limits becomes a spare deletion, so that a full monitor can still
 * report changes. Spare deletions have separate limits. They are omitted from the journal, whose
 * deleted names must be within the variable limits when it is loaded.
 */
#include "core_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* JSON adds at most 27 bytes to a variable's name and value, and 3 to a deleted name. */
_Static_assert(DMONITOR_VARIABLE_BYTES + DMONITOR_VARIABLES * 27 +
                       DMONITOR_SPARE_DELETIONS * (DMONITOR_NAME_BYTES + 3) + 4096 <=
                   DMONITOR_FRAME_BYTES,
               "the envelope of a grant must fit in one frame");

struct staged_value {
	struct variable *variable;
	void *bytes;
};

static struct variable *find(const struct monitor *monitor, const char *name)
{
	struct variable *variable;

	HASH_FIND_STR(monitor->variables, name, variable);
	return variable;
}

static bool has_value(const struct variable *variable)
{
	return variable != NULL && variable->bytes != NULL;
}

static int64_t bytes_of(const struct variable *variable)
{
	return (int64_t)(strlen(variable->name) + variable->change.size_bytes);
}

/* Count ${variable} in (${sign} 1) or out (-1). */
static void count(struct dmonitor_core *core, struct monitor *monitor,
                  const struct variable *variable, int sign)
{
	const int64_t bytes = sign * bytes_of(variable);

	if (variable->row.omitted) {
		monitor->spare_count += sign;
		core->spare_count += sign;
		return;
	}
	if (variable->bytes != NULL) {
		monitor->variable_count += sign;
		monitor->variable_bytes += bytes;
	} else {
		monitor->unset_count += sign;
		monitor->unset_bytes += bytes;
	}
	core->variable_bytes += bytes + sign * DMONITOR_VARIABLE_COST;
	if (variable->bytes == NULL)
		core->unset_bytes += bytes + sign * DMONITOR_VARIABLE_COST;
}

/* See that ${request} leaves the monitor, and all together, within limits: 0 or ENOSPC. */
static int check_limits(struct dmonitor_core *core, const struct monitor *monitor,
                        const struct dmonitor_request *request)
{
	const struct dmonitor_limits *limits = &core->options.limits;
	int64_t more = 0, more_bytes = 0, all_more;

	for (const struct dmonitor_variable *change = request->changes; change != NULL;
	     change = change->next) {
		const struct variable *old = find(monitor, change->name);

		if (has_value(old)) {
			more--;
			more_bytes -= bytes_of(old);
		}
		if (!change->unset) {
			more++;
			more_bytes += (int64_t)(strlen(change->name) + change->size_bytes);
		}
	}
	if (monitor->variable_count + more > limits->variables)
		return core_limit(core, "variables per monitor", limits->variables);
	if (monitor->variable_bytes + more_bytes > limits->variable_bytes)
		return core_limit(core, "bytes of variables per monitor", limits->variable_bytes);
	/* What only makes less is always allowed, and what was unset stands in nobody's way. */
	all_more = more_bytes + more * DMONITOR_VARIABLE_COST;
	if (all_more > 0 &&
	    core->variable_bytes - core->unset_bytes + all_more > limits->all_variable_bytes)
		return core_limit(core, "bytes of variables in all monitors",
		                  limits->all_variable_bytes);
	if (all_more > 0 && request->shortage != NULL)
		return core_limit(core, request->shortage, -1);
	return 0;
}

/* One of that name, in the table and not yet in the list; NULL: out of memory. */
static struct variable *variable_new(struct monitor *monitor, const char *name)
{
	struct variable *variable = calloc(1, sizeof(*variable) + strlen(name) + 1);

	if (variable == NULL)
		return NULL;
	strcpy(variable->name, name);
	variable->monitor = monitor;
	variable->change = (struct dmonitor_variable){ .name = variable->name, .unset = true };
	HASH_ADD_KEYPTR(hh, monitor->variables, variable->name, strlen(name), variable);
	if (variable->hh.tbl == NULL) {
		free(variable);
		return NULL;
	}
	return variable;
}

/* A copy of a value, which is never NULL, though it be empty; NULL: out of memory. */
static void *copy_value(const struct dmonitor_variable *change)
{
	void *bytes = malloc(change->size_bytes + 1);

	if (bytes != NULL && change->size_bytes > 0)
		memcpy(bytes, change->bytes, change->size_bytes);
	return bytes;
}

int variables_stage(struct dmonitor_core *core, struct monitor *monitor,
                    const struct dmonitor_request *request, struct staged *staged)
{
	const struct dmonitor_variable *const changes = request->changes, *change;
	size_t wanted = 0;
	int result;

	*staged = (struct staged){ .count = 0 };
	if (changes == NULL)
		return 0;
	result = check_limits(core, monitor, request);
	if (result != 0)
		return result;
	for (change = dmonitor_variable_set(changes); change != NULL;
	     change = dmonitor_variable_set(change->next))
		wanted++;
	staged->values = malloc((wanted + 1) * sizeof(*staged->values));
	if (staged->values == NULL)
		return ENOMEM;
	for (change = dmonitor_variable_set(changes); change != NULL;
	     change = dmonitor_variable_set(change->next)) {
		struct staged_value *value = &staged->values[staged->count];

		value->variable = find(monitor, change->name);
		if (value->variable == NULL)
			value->variable = variable_new(monitor, change->name);
		value->bytes = value->variable == NULL ? NULL : copy_value(change);
		staged->count += value->variable != NULL;
		if (value->bytes == NULL) {
			variables_discard(monitor, staged);
			return ENOMEM;
		}
	}
	return 0;
}

void variables_discard(struct monitor *monitor, struct staged *staged)
{
	for (size_t i = 0; i < staged->count; i++) {
		struct variable *variable = staged->values[i].variable;

		free(staged->values[i].bytes);
		if (variable->version != 0)
			continue;
		HASH_DEL(monitor->variables, variable);
		free(variable);
	}
	free(staged->values);
}

static void unlink_unset(struct dmonitor_core *core, struct variable *variable)
{
	if (variable->row.omitted) {
		DL_DELETE(variable->monitor->spare, variable);
		DL_DELETE2(core->spare, variable, all_prev, all_next);
		return;
	}
	DL_DELETE(variable->monitor->unset, variable);
	DL_DELETE2(core->unset, variable, all_prev, all_next);
}

static void forget(struct dmonitor_core *core, struct monitor *monitor, struct variable *variable)
{
	count(core, monitor, variable, -1);
	DL_DELETE(monitor->changes, &variable->change);
	if (variable->bytes == NULL)
		unlink_unset(core, variable);
	HASH_DEL(monitor->variables, variable);
	free(variable->bytes);
	row_free(&variable->row, variable);
}

/* Give ${variable} a value, which is taken over, or none. */
static void write_value(struct dmonitor_core *core, struct monitor *monitor,
                        struct variable *variable, void *bytes, size_t size_bytes, uint64_t version)
{
	if (variable->version != 0) {
		count(core, monitor, variable, -1);
		DL_DELETE(monitor->changes, &variable->change);
		if (variable->bytes == NULL)
			unlink_unset(core, variable);
		row_changed(&variable->row);
		variable->row.omitted = false;
	} else {
		row_init(&variable->row, core->kept, ROW_VARIABLE);
	}
	free(variable->bytes);
	variable->bytes = bytes;
	variable->change.bytes = bytes;
	variable->change.size_bytes = size_bytes;
	variable->change.unset = bytes == NULL;
	variable->version = version;
	variable->order = ++core->written;
	count(core, monitor, variable, 1);
	DL_APPEND(monitor->changes, &variable->change);
	if (bytes == NULL) {
		DL_APPEND(monitor->unset, variable);
		DL_APPEND2(core->unset, variable, all_prev, all_next);
	}
}

/* Nobody can be told any more that ${variable} was unset: who has not seen it is told all. */
static void forget_unset_one(struct dmonitor_core *core, struct variable *variable)
{
	/* Restoring an outdated state raises it above the versions of all restored deletions. */
	if (variable->monitor->forgotten < variable->version)
		variable->monitor->forgotten = variable->version;
	row_changed(&variable->monitor->row);
	forget(core, variable->monitor, variable);
}

static void make_spare(struct dmonitor_core *core, struct variable *variable)
{
	const int64_t limit = core->options.limits.spare_deletions;
	struct monitor *monitor = variable->monitor;

	count(core, monitor, variable, -1);
	unlink_unset(core, variable);
	variable->row.omitted = true;
	count(core, monitor, variable, 1);
	DL_APPEND(monitor->spare, variable);
	DL_APPEND2(core->spare, variable, all_prev, all_next);
	monitor->spare_version = variable->version;
	row_changed(&variable->row);
	row_changed(&monitor->row);
	if (monitor->spare_count > limit)
		forget_unset_one(core, monitor->spare);
	else if (core->spare_count > limit * DMONITOR_SPARE_FACTOR)
		forget_unset_one(core, core->spare);
}

/* Make the oldest deletions spare until the others fit the per-monitor and server-wide limits. */
static void forget_unset(struct dmonitor_core *core, struct monitor *monitor)
{
	const struct dmonitor_limits *limits = &core->options.limits;

	while (monitor->unset != NULL &&
	       (monitor->variable_count + monitor->unset_count > limits->variables ||
	        monitor->variable_bytes + monitor->unset_bytes > limits->variable_bytes))
		make_spare(core, monitor->unset);
	while (core->unset != NULL && core->variable_bytes > limits->all_variable_bytes)
		make_spare(core, core->unset);
}

void variables_commit(struct dmonitor_core *core, struct monitor *monitor,
                      const struct dmonitor_variable *changes, struct staged *staged,
                      uint64_t version)
{
	const struct staged_value *value = staged->values;

	for (const struct dmonitor_variable *change = changes; change != NULL;
	     change = change->next) {
		if (!change->unset) {
			write_value(core, monitor, value->variable, value->bytes,
			            change->size_bytes, version);
			value++;
		} else if (has_value(find(monitor, change->name))) {
			write_value(core, monitor, find(monitor, change->name), NULL, 0, version);
		}
	}
	forget_unset(core, monitor);
	free(staged->values);
}

void variables_tell(const struct monitor *monitor, uint64_t since, uint64_t token,
                    struct dmonitor_reply *reply)
{
	const struct dmonitor_variable *first = monitor->changes;
	const struct dmonitor_variable *at;

	/* A token that is still to come is one of a server before this one. */
	if (since == 0 || since < monitor->forgotten || since > token) {
		reply->carried = DMONITOR_CARRIED_ALL;
		reply->changes = first;
		return;
	}
	reply->carried = DMONITOR_CARRIED_CHANGES;
	reply->changes = NULL;
	/* From the latest one back: the one before the first is the last. */
	for (at = first == NULL ? NULL : first->prev;
	     at != NULL && ((const struct variable *)at)->version > since; at = at->prev) {
		reply->changes = at;
		if (at == first)
			break;
	}
}

void variables_free(struct dmonitor_core *core, struct monitor *monitor)
{
	while (monitor->changes != NULL)
		forget(core, monitor, (struct variable *)monitor->changes);
}

int variables_restore(struct dmonitor_core *core, struct monitor *monitor,
                      const struct variable *read)
{
	struct variable *variable = find(monitor, read->change.name);
	void *bytes = read->change.unset ? NULL : copy_value(&read->change);

	if (bytes == NULL && !read->change.unset)
		return ENOMEM;
	if (variable == NULL)
		variable = variable_new(monitor, read->change.name);
	if (variable == NULL) {
		free(bytes);
		return ENOMEM;
	}
	write_value(core, monitor, variable, bytes, read->change.size_bytes, read->version);
	variable->order = read->order;
	core->written--; /* it tells already how many there have been */
	return 0;
}

static int by_order(const struct variable *a, const struct variable *b)
{
	return (a->order > b->order) - (a->order < b->order);
}

static int changes_by_order(const struct dmonitor_variable *a, const struct dmonitor_variable *b)
{
	return by_order((const struct variable *)a, (const struct variable *)b);
}

void variables_sort(struct monitor *monitor)
{
	DL_SORT(monitor->changes, changes_by_order);
	DL_SORT(monitor->unset, by_order);
}

void variables_sort_all(struct dmonitor_core *core)
{
	DL_SORT2(core->unset, by_order, all_prev, all_next);
}
