/*
 * client_values.c: a session's copy of a monitor's variables. Grants bring what others changed;
 * what this program changes is staged beside it until an exit or a wait has written it, so that it
 * can be taken back.
 */
#include "client_rollback.h"

#include <errno.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <utlist.h>

struct dmonitor_value *dmonitor_values_find(const struct dmonitor_values *values, const char *name)
{
	struct dmonitor_value *value;

	HASH_FIND_STR(values->all, name, value);
	return value;
}

const void *dmonitor_value_now(const struct dmonitor_value *value, size_t *size_bytes)
{
	if (value == NULL)
		return NULL;
	*size_bytes = value->staged ? value->change.size_bytes : value->size_bytes;
	return value->staged ? value->change.bytes : value->bytes;
}

const struct dmonitor_value *dmonitor_value_after(const struct dmonitor_values *values,
                                                  const struct dmonitor_value *value)
{
	size_t size_bytes;

	do
		value = value == NULL ? values->all : value->hh.next;
	while (value != NULL && dmonitor_value_now(value, &size_bytes) == NULL);
	return value;
}

/* One of that name, without a value; NULL: out of memory. */
static struct dmonitor_value *make(struct dmonitor_values *values, const char *name)
{
	struct dmonitor_value *value = dmonitor_values_find(values, name);

	if (value != NULL)
		return value;
	value = calloc(1, sizeof(*value) + strlen(name) + 1);
	if (value == NULL)
		return NULL;
	strcpy(value->name, name);
	value->change.name = value->name;
	HASH_ADD_KEYPTR(hh, values->all, value->name, strlen(name), value);
	if (value->hh.tbl == NULL) {
		free(value);
		return NULL;
	}
	return value;
}

/* Count what ${value} is now in (${sign} 1) or out (-1). */
static void count(struct dmonitor_values *values, const struct dmonitor_value *value, int sign)
{
	size_t size_bytes;

	if (dmonitor_value_now(value, &size_bytes) == NULL)
		return;
	values->count += sign;
	values->bytes += sign * (int64_t)(strlen(value->name) + size_bytes);
}

/* What ${change} takes in the envelope, at most. */
static size_t change_bytes(const struct dmonitor_variable *change)
{
	return strlen(change->name) + (change->unset
	                                   ? strlen("\"\",")
	                                   : strlen("{\"name\":\"\",\"size_bytes\":1234567},"));
}

/* What has no value and no change is not kept. */
static void drop_if_void(struct dmonitor_values *values, struct dmonitor_value *value)
{
	if (value->staged || value->owes || value->bytes != NULL)
		return;
	HASH_DEL(values->all, value);
	free(value);
}

/* Take ${value} out of what is staged. Its bytes are the caller's. */
static void unstage(struct dmonitor_values *values, struct dmonitor_value *value)
{
	values->changes_bytes -= change_bytes(&value->change);
	DL_DELETE(values->changes, &value->change);
	value->staged = false;
}

static void *copy(const void *bytes, size_t size_bytes)
{
	void *copied = malloc(size_bytes + 1);

	if (copied != NULL && size_bytes > 0)
		memcpy(copied, bytes, size_bytes);
	return copied;
}

/* ----- What others wrote ----- */

static bool take_one(struct dmonitor_values *values, const struct dmonitor_variable *change)
{
	struct dmonitor_value *value = make(values, change->name);
	void *bytes = NULL;

	if (value == NULL)
		return false;
	/* Most values keep their size. */
	if (!change->unset && value->bytes != NULL && change->size_bytes == value->size_bytes) {
		memcpy(value->bytes, change->bytes, change->size_bytes);
		return true;
	}
	if (!change->unset && (bytes = copy(change->bytes, change->size_bytes)) == NULL) {
		drop_if_void(values, value);
		return false;
	}
	count(values, value, -1);
	free(value->bytes);
	value->bytes = bytes;
	value->size_bytes = change->size_bytes;
	count(values, value, 1);
	drop_if_void(values, value);
	return true;
}

/* Let nothing be staged of ${value}. */
static void take_back(struct dmonitor_values *values, struct dmonitor_value *value)
{
	count(values, value, -1);
	unstage(values, value);
	count(values, value, 1);
}

/* The staged bytes of ${value}, unless a savepoint owns them. */
static void *unsaved_bytes(const struct dmonitor_value *value)
{
	return value->staged && !value->saved ? (void *)(uintptr_t)value->change.bytes : NULL;
}

static void discard_unsaved(struct dmonitor_values *values)
{
	struct dmonitor_variable *change, *next;

	DL_FOREACH_SAFE (values->changes, change, next) {
		struct dmonitor_value *value = (struct dmonitor_value *)change;
		void *staged = unsaved_bytes(value);

		if (value->saved)
			continue;
		take_back(values, value);
		free(staged);
		drop_if_void(values, value);
	}
}

void dmonitor_values_forget(struct dmonitor_values *values)
{
	struct dmonitor_value *value, *next;

	dmonitor_values_restore(values, NULL);
	HASH_ITER (hh, values->all, value, next) {
		HASH_DEL(values->all, value);
		free(value->bytes);
		free(value);
	}
	*values = (struct dmonitor_values){ .token = 0 };
}

void dmonitor_values_lack(struct dmonitor_values *values)
{
	dmonitor_values_forget(values);
	values->fault = ENOMEM;
}

void dmonitor_values_take(struct dmonitor_values *values, const struct dmonitor_reply *answer)
{
	const struct dmonitor_variable *change = answer->changes;

	if (answer->carried == DMONITOR_CARRIED_ALL)
		dmonitor_values_forget(values);
	values->fault = 0;
	values->token = answer->token;
	while (change != NULL && take_one(values, change))
		change = change->next;
	if (change != NULL)
		dmonitor_values_lack(values);
}

/* ----- What we write ----- */

/* Whether what is staged would be too much: 0, EMSGSIZE or ENOSPC. */
static int fault_of(const struct dmonitor_values *values, const struct dmonitor_limits *limits,
                    size_t riders_bytes)
{
	if (values->changes_bytes + values->owed_bytes + riders_bytes > DMONITOR_NAMES_BYTES)
		return EMSGSIZE;
	return values->count > limits->variables || values->bytes > limits->variable_bytes ? ENOSPC
	                                                                                   : 0;
}

/* Let ${change} be what is staged of ${value}; its bytes are taken over. */
static void put(struct dmonitor_values *values, struct dmonitor_value *value,
                struct dmonitor_variable change)
{
	count(values, value, -1);
	if (value->staged)
		unstage(values, value);
	change.name = value->name;
	value->change = change;
	value->staged = true;
	values->changes_bytes += change_bytes(&value->change);
	DL_APPEND(values->changes, &value->change);
	count(values, value, 1);
}

int dmonitor_values_stage(struct dmonitor_values *values, const struct dmonitor_limits *limits,
                          size_t riders_bytes, const char *name, const void *bytes,
                          size_t size_bytes)
{
	struct dmonitor_variable change = { .size_bytes = size_bytes, .unset = bytes == NULL };
	struct dmonitor_variable before;
	struct dmonitor_value *value;
	void *copied = NULL, *replaced;
	bool was_staged;
	int result;

	if (bytes == NULL &&
	    dmonitor_value_now(dmonitor_values_find(values, name), &size_bytes) == NULL)
		return 0;
	if (bytes != NULL && (size_bytes > (size_t)limits->variable_bytes ||
	                      (int64_t)(size_bytes + strlen(name)) > limits->variable_bytes))
		return limits->variable_bytes == 0 ? ENOSPC : EMSGSIZE;
	value = make(values, name);
	if (value == NULL)
		return ENOMEM;
	if (bytes != NULL && (copied = copy(bytes, size_bytes)) == NULL) {
		drop_if_void(values, value);
		return ENOMEM;
	}
	change.bytes = copied;
	was_staged = value->staged;
	before = value->change;
	replaced = unsaved_bytes(value);
	put(values, value, change);
	result = fault_of(values, limits, riders_bytes);
	if (result != 0 && was_staged)
		put(values, value, before);
	else if (result != 0)
		take_back(values, value);
	else
		value->saved = false;
	free(result != 0 ? copied : replaced);
	drop_if_void(values, value);
	return result;
}

/* ----- What is written, now or later ----- */

/* ${value} need not be written as it was. */
static void release(struct dmonitor_values *values, struct dmonitor_value *value)
{
	if (!value->owes)
		return;
	values->owed_bytes -= change_bytes(&value->owed);
	DL_DELETE(values->owed, &value->owed);
	value->owes = false;
}

static void owe(struct dmonitor_values *values, struct dmonitor_value *value)
{
	value->owed = (struct dmonitor_variable){ .name = value->name,
		                                  .bytes = value->bytes,
		                                  .size_bytes = value->size_bytes,
		                                  .unset = value->bytes == NULL };
	value->owes = true;
	values->owed_bytes += change_bytes(&value->owed);
	DL_APPEND(values->owed, &value->owed);
}

/* What is staged is the value now, which is to be written later or not. */
static void take_over(struct dmonitor_values *values, bool later)
{
	dmonitor_values_drop_savepoints(values, 0);
	while (values->changes != NULL) {
		struct dmonitor_value *value = (struct dmonitor_value *)values->changes;

		unstage(values, value);
		release(values, value);
		free(value->bytes);
		value->bytes = (void *)(uintptr_t)value->change.bytes;
		value->size_bytes = value->change.size_bytes;
		if (later)
			owe(values, value);
		drop_if_void(values, value);
	}
}

void dmonitor_values_commit(struct dmonitor_values *values)
{
	take_over(values, false);
	dmonitor_values_pay(values);
}

void dmonitor_values_owe(struct dmonitor_values *values)
{
	take_over(values, true);
}

void dmonitor_values_pay(struct dmonitor_values *values)
{
	while (values->owed != NULL) {
		struct dmonitor_value *value =
		    (struct dmonitor_value *)(void *)((char *)values->owed -
		                                      offsetof(struct dmonitor_value, owed));

		release(values, value);
		drop_if_void(values, value);
	}
}

struct dmonitor_variable *dmonitor_values_join(struct dmonitor_values *values)
{
	struct dmonitor_variable *change;

	/* Each is written once: as it is last. */
	DL_FOREACH (values->changes, change) {
		struct dmonitor_value *value = (struct dmonitor_value *)change;

		if (value->owes)
			DL_DELETE(values->owed, &value->owed);
	}
	if (values->owed == NULL)
		return values->changes;
	values->owed->prev->next = values->changes;
	return values->owed;
}

void dmonitor_values_part(struct dmonitor_values *values)
{
	struct dmonitor_variable *change;

	if (values->owed != NULL)
		values->owed->prev->next = NULL;
	/* The request may fail, and a rollback then needs the superseded writes. */
	DL_FOREACH (values->changes, change) {
		struct dmonitor_value *value = (struct dmonitor_value *)change;

		if (value->owes)
			DL_APPEND(values->owed, &value->owed);
	}
}

/* ----- Savepoints ----- */

static void drop_deepest_savepoint(struct dmonitor_values *values)
{
	struct dmonitor_savepoint *savepoint = values->savepoints;

	for (size_t i = 0; i < savepoint->count; i++) {
		const struct dmonitor_saved_change *saved = &savepoint->changes[i];

		if (!saved->owns_bytes)
			continue;
		if (saved->value->change.bytes == saved->change.bytes)
			saved->value->saved = false;
		else
			free((void *)(uintptr_t)saved->change.bytes);
	}
	values->savepoints = savepoint->next;
	free(savepoint);
}

void dmonitor_values_drop_savepoints(struct dmonitor_values *values, unsigned level)
{
	while (values->savepoints != NULL && values->savepoints->level >= level)
		drop_deepest_savepoint(values);
}

struct dmonitor_savepoint *dmonitor_values_save(struct dmonitor_values *values, unsigned level)
{
	struct dmonitor_savepoint *savepoint;
	struct dmonitor_variable *change;
	size_t staged;

	DL_COUNT(values->changes, change, staged);
	savepoint = calloc(1, sizeof(*savepoint) + staged * sizeof(savepoint->changes[0]));
	if (savepoint == NULL)
		return NULL;
	dmonitor_values_drop_savepoints(values, level);
	DL_FOREACH (values->changes, change) {
		struct dmonitor_value *value = (struct dmonitor_value *)change;

		savepoint->changes[savepoint->count++] =
		    (struct dmonitor_saved_change){ value, *change, !value->saved };
		value->saved = true;
	}
	savepoint->level = level;
	LL_PREPEND(values->savepoints, savepoint);
	return savepoint;
}

void dmonitor_values_restore(struct dmonitor_values *values,
                             const struct dmonitor_savepoint *savepoint)
{
	while (values->savepoints != savepoint)
		drop_deepest_savepoint(values);
	for (size_t i = 0; savepoint != NULL && i < savepoint->count; i++) {
		struct dmonitor_value *value = savepoint->changes[i].value;
		void *replaced = unsaved_bytes(value);

		put(values, value, savepoint->changes[i].change);
		value->saved = true;
		free(replaced);
	}
	discard_unsaved(values);
}
