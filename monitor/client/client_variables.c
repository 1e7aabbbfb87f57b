/* client_variables.c: the public calls on a monitor's variables. client_values.c caches them. */
#include "client.h"

#include <errno.h>
#include <string.h>

/* Return 0 if the caller may use ${variable} now, or an errno value. Calls on variables work on the
 * local cache, and are not recorded in the history. */
static int check_access(dmonitor *monitor, const char *variable)
{
	int result = dmonitor_name_fault(monitor->session, "variable", variable);

	if (result == 0)
		result = dmonitor_not_inside(monitor);
	if (result == 0 && monitor->values.fault != 0)
		result = dmonitor_fail(monitor->session, monitor->values.fault,
		                       "out of memory while receiving the variables of monitor %s: "
		                       "exit and enter again to reload them",
		                       monitor->name);
	return result;
}

static int end_variable(dmonitor *monitor, int result)
{
	if (result == ESTALE)
		dmonitor_explained(monitor, result);
	monitor->last_result = result;
	dmonitor_session_end(monitor->session);
	return result;
}

static int write_variable(dmonitor *monitor, const char *variable, const void *value,
                          size_t size_bytes)
{
	const struct dmonitor_limits *limits = &monitor->session->conversation.limits;
	const size_t names_bytes = dmonitor_names_bytes(monitor);
	int result = dmonitor_values_stage(&monitor->values, limits, names_bytes, variable, value,
	                                   size_bytes);

	/* The value may fit into a message once the deferred writes have been sent. */
	if (result == EMSGSIZE && monitor->values.owed != NULL) {
		result = dmonitor_write_owed(monitor);
		if (result != 0)
			return result;
		result = dmonitor_values_stage(&monitor->values, limits, names_bytes, variable,
		                               value, size_bytes);
	}
	if (result == ENOMEM)
		return dmonitor_fail(monitor->session, ENOMEM,
		                     "out of memory while writing variable %s of monitor %s",
		                     variable, monitor->name);
	if (result == EMSGSIZE)
		return dmonitor_fail(
		    monitor->session, EMSGSIZE,
		    "cannot write variable %s of monitor %s (%zu bytes): the value is too large, "
		    "or too many variables were changed for one exit or wait",
		    variable, monitor->name, size_bytes);
	if (result == ENOSPC)
		return dmonitor_fail(monitor->session, ENOSPC,
		                     "variable limit exceeded: a monitor can store at most %lld "
		                     "variables and %lld bytes of names and values",
		                     (long long)limits->variables,
		                     (long long)limits->variable_bytes);
	return result;
}

int dmonitor_set(dmonitor *monitor, const char *variable, const void *value, size_t size_bytes)
{
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	result = check_access(monitor, variable);
	if (value == NULL && size_bytes > 0)
		result = dmonitor_fail(monitor->session, EINVAL,
		                       "dmonitor_set: the value is NULL but its size is not 0");
	if (result == 0)
		result = write_variable(monitor, variable, value == NULL ? "" : value, size_bytes);
	return end_variable(monitor, result);
}

/* Programs often read missing variables, so build the message without the cost of printf(). */
static int no_variable(const dmonitor *monitor, const char *variable)
{
	static const char has_none[] = " has no variable ";
	char *at = monitor->session->error;

	static_assert(sizeof(monitor->session->error) > 2 * DMONITOR_NAME_BYTES + sizeof(has_none),
	              "there is room for two names");
	at = stpcpy(stpcpy(at, monitor->name), has_none);
	strcpy(at, variable);
	return ENOENT;
}

int dmonitor_get(dmonitor *monitor, const char *variable, const void **value, size_t *size_bytes)
{
	const void *found;
	size_t found_bytes = 0;
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	result = check_access(monitor, variable);
	if (value == NULL || size_bytes == NULL)
		result = dmonitor_fail(monitor->session, EINVAL,
		                       "dmonitor_get: an output pointer is NULL");
	if (result != 0)
		return end_variable(monitor, result);
	found = dmonitor_value_now(dmonitor_values_find(&monitor->values, variable), &found_bytes);
	if (found == NULL)
		return end_variable(monitor, no_variable(monitor, variable));
	*value = found;
	*size_bytes = found_bytes;
	return end_variable(monitor, 0);
}

int dmonitor_next(dmonitor *monitor, const char *variable, const char **next)
{
	const struct dmonitor_value *value = NULL;
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	result = check_access(monitor, variable == NULL ? "any" : variable);
	if (next == NULL)
		result = dmonitor_fail(monitor->session, EINVAL,
		                       "dmonitor_next: the output pointer is NULL");
	if (result != 0)
		return end_variable(monitor, result);
	if (variable != NULL) {
		value = dmonitor_values_find(&monitor->values, variable);
		if (value == NULL)
			return end_variable(monitor, no_variable(monitor, variable));
	}
	value = dmonitor_value_after(&monitor->values, value);
	if (value != NULL)
		*next = value->name;
	return end_variable(monitor, value != NULL ? 0 : ENOENT);
}

int dmonitor_unset(dmonitor *monitor, const char *variable)
{
	int result = dmonitor_monitor_begin(monitor);

	if (result != 0)
		return result;
	result = check_access(monitor, variable);
	if (result == 0)
		result = write_variable(monitor, variable, NULL, 0);
	return end_variable(monitor, result);
}
