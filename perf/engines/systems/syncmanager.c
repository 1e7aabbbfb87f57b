/*
 * syncmanager.c: Conditions and a Queue of Python's multiprocessing.managers.SyncManager, called as
 * its users do, from Python: the interpreter runs in the worker itself, so that nothing but a
 * function call lies between the harness and the operation. What is called is in
 * servers/syncmanager_client.py.
 */
#include "perf/engines/external/python.h"

#include "perf/engines/engines.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

/* Bound methods, which are looked up once. */
enum method { PUT, GET, ENTER = 0, EXIT, WAIT, SIGNAL, BROADCAST, METHODS };

static const char *const buffer_methods[METHODS] = { [PUT] = "put", [GET] = "get" };
static const char *const monitor_methods[METHODS] = { [ENTER] = "enter",
	                                              [EXIT] = "exit",
	                                              [WAIT] = "wait",
	                                              [SIGNAL] = "signal",
	                                              [BROADCAST] = "broadcast" };

struct syncmanager_connection {
	size_t count; /* of monitors; the buffer is one */
	struct {
		PyObject *methods[METHODS];
	} objects[];
};

/* Take the exception that was raised. Its text goes to ${text}, which may be NULL. */
static int failure_of_exception(char *text, size_t room_bytes)
{
	PyObject *type, *value, *trace;
	PyErr_Fetch(&type, &value, &trace);
	PyErr_NormalizeException(&type, &value, &trace);
	int failure = EPROTO;
	if (PyErr_GivenExceptionMatches(type, PyExc_EOFError))
		failure = ECONNRESET;
	else if (PyErr_GivenExceptionMatches(type, PyExc_MemoryError))
		failure = ENOMEM;
	PyObject *number = PyErr_GivenExceptionMatches(type, PyExc_OSError)
	                       ? PyObject_GetAttrString(value, "errno")
	                       : NULL;
	if (number != NULL && PyLong_Check(number) && PyLong_AsLong(number) > 0)
		failure = (int)PyLong_AsLong(number);
	PyObject *said = text != NULL ? PyObject_Str(value) : NULL;
	const char *words = said != NULL ? PyUnicode_AsUTF8(said) : NULL;
	if (text != NULL)
		sentence(text, room_bytes, "%s",
		         words != NULL && *words != '\0' ? words : strerror(failure));
	Py_XDECREF(said);
	Py_XDECREF(number);
	Py_XDECREF(type);
	Py_XDECREF(value);
	Py_XDECREF(trace);
	PyErr_Clear();
	return failure;
}

/* A list of the monitors, or of the buffer; NULL: an exception was raised. */
static PyObject *open_objects(const struct engine_setup *setup)
{
	const struct engine_monitors *asked = &setup->monitors;
	PyObject *client = python_import("syncmanager_client.py");
	if (client == NULL)
		return NULL;
	PyObject *objects;
	if (asked->step == 0)
		objects =
		    PyObject_CallMethod(client, "open_buffer", "ssL", setup->endpoint,
		                        setup->buffer_name, (long long)setup->factors->capacity);
	else
		objects = PyObject_CallMethod(client, "open_monitors", "ssnnn", setup->endpoint,
		                              setup->buffer_name, (Py_ssize_t)asked->first,
		                              (Py_ssize_t)asked->count, (Py_ssize_t)asked->step);
	Py_DECREF(client);
	return objects;
}

static int syncmanager_close(void *connection)
{
	struct syncmanager_connection *manager = connection;
	/* The last reference to an object gives it back to the server. */
	for (size_t i = 0; i < manager->count; i++)
		for (enum method method = 0; method < METHODS; method++)
			Py_XDECREF(manager->objects[i].methods[method]);
	free(manager);
	return 0;
}

/* Look the methods up; NULL: an exception was raised. */
static struct syncmanager_connection *look_up(PyObject *objects, const char *const names[METHODS])
{
	size_t count = (size_t)PyList_Size(objects);
	struct syncmanager_connection *manager =
	    calloc(1, sizeof(*manager) + count * sizeof(manager->objects[0]));
	if (manager == NULL) {
		PyErr_NoMemory();
		return NULL;
	}
	manager->count = count;
	for (size_t i = 0; i < count; i++) {
		PyObject *object = PyList_GetItem(objects, (Py_ssize_t)i);
		for (enum method method = 0; method < METHODS && names[method] != NULL; method++) {
			PyObject *found = PyObject_GetAttrString(object, names[method]);
			manager->objects[i].methods[method] = found;
			if (found == NULL)
				goto err0;
		}
	}
	return manager;

err0:
	syncmanager_close(manager);
	return NULL;
}

static int syncmanager_open(const struct engine_setup *setup, void **connection)
{
	char reason[256];
	int failure = python_start(true, setup->error, setup->error_bytes);
	if (failure != 0)
		return failure;
	PyObject *objects = open_objects(setup);
	struct syncmanager_connection *manager =
	    objects != NULL
	        ? look_up(objects, setup->monitors.step == 0 ? buffer_methods : monitor_methods)
	        : NULL;
	if (manager == NULL) {
		failure = failure_of_exception(reason, sizeof(reason));
		sentence(setup->error, setup->error_bytes, "cannot use the SyncManager at %s: %s",
		         setup->endpoint, reason);
	}
	Py_XDECREF(objects);
	*connection = manager;
	return failure;
}

/* Call a method with ${argument}, which is given away, or with none if it is NULL. */
static int call(void *connection, size_t object, enum method method, PyObject *argument)
{
	struct syncmanager_connection *manager = connection;
	PyObject *called = manager->objects[object].methods[method];
	PyObject *answer =
	    argument != NULL ? PyObject_CallOneArg(called, argument) : PyObject_CallNoArgs(called);
	Py_XDECREF(argument);
	if (answer == NULL)
		return failure_of_exception(NULL, 0);
	Py_DECREF(answer);
	return 0;
}

static int syncmanager_put(void *connection, const void *item, size_t size_bytes)
{
	PyObject *bytes = PyBytes_FromStringAndSize(item, (Py_ssize_t)size_bytes);
	return bytes != NULL ? call(connection, 0, PUT, bytes) : failure_of_exception(NULL, 0);
}

static int syncmanager_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct syncmanager_connection *manager = connection;
	PyObject *got = PyObject_CallNoArgs(manager->objects[0].methods[GET]);
	if (got == NULL)
		return failure_of_exception(NULL, 0);
	int failure = PyBytes_Check(got) ? 0 : EPROTO;
	if (failure == 0 && (size_t)PyBytes_GET_SIZE(got) > room_bytes)
		failure = EMSGSIZE;
	if (failure == 0) {
		*size_bytes = (size_t)PyBytes_GET_SIZE(got);
		memcpy(item, PyBytes_AS_STRING(got), *size_bytes);
	}
	Py_DECREF(got);
	return failure;
}

static int syncmanager_enter(void *connection, size_t monitor)
{
	return call(connection, monitor, ENTER, NULL);
}

static int syncmanager_exit(void *connection, size_t monitor)
{
	return call(connection, monitor, EXIT, NULL);
}

static int call_condition(void *connection, size_t monitor, enum method method, const char *name)
{
	PyObject *text = PyUnicode_FromString(name);
	return text != NULL ? call(connection, monitor, method, text)
	                    : failure_of_exception(NULL, 0);
}

static int syncmanager_wait(void *connection, size_t monitor, const char *condition)
{
	return call_condition(connection, monitor, WAIT, condition);
}

static int syncmanager_signal(void *connection, size_t monitor, const char *condition)
{
	return call_condition(connection, monitor, SIGNAL, condition);
}

static int syncmanager_broadcast(void *connection, size_t monitor, const char *condition)
{
	return call_condition(connection, monitor, BROADCAST, condition);
}

const struct engine engine_syncmanager = {
	.name = "syncmanager",
	.help = "Condition and Queue objects of Python's SyncManager, over TCP with TCP_NODELAY "
	        "(which SyncManager does not set by default)",
	.needs_server = true,
	.server = "syncmanager.py",
	.secret_variable = "SYNCMANAGER_AUTHKEY",
	.audited = true,
	.traits = ENGINE_TCP_ONLY | ENGINE_ONE_THREAD,
	.promises = { .machines = true },
	.open = syncmanager_open,
	.put = syncmanager_put,
	.get = syncmanager_get,
	.token = engine_no_token,
	.look = engine_no_look,
	.enter = syncmanager_enter,
	.exit = syncmanager_exit,
	.wait = syncmanager_wait,
	.signal = syncmanager_signal,
	.broadcast = syncmanager_broadcast,
	.owner_token = engine_no_owner_token,
	.close = syncmanager_close,
};
