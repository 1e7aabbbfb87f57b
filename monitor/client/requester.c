/* requester.c: see requester.h. */
#include "requester.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "monitor/wire/endpoint.h"
#include "zeromq_socket.h"

static void set_option(struct requester *requester, int option, int value)
{
	zmq_setsockopt(requester->socket, option, &value, sizeof(value));
}

static int set_keys(struct requester *requester, const char *path)
{
	struct keys keys;

	if (path == NULL) {
		sentence(requester->fault, sizeof(requester->fault),
		         "%s needs a key file; append ?keys=FILE or set DMONITOR_KEYS",
		         requester->endpoints);
		return ENOKEY;
	}
	if (dmonitor_keys_read(path, &keys, requester->fault) != 0)
		return ENOKEY;
	dmonitor_zeromq_set_keys(requester->socket, &keys);
	dmonitor_keys_fini(&keys);
	return 0;
}

static int connect_to(struct requester *requester, char *address)
{
	const char *over_zeromq = endpoint_over_zeromq(address);
	const char *path = dmonitor_keys_of(address, requester->endpoints);

	if (endpoint_is_encrypted(address) && set_keys(requester, path) != 0)
		return ENOKEY;
	const int error = dmonitor_zeromq_connect_all(requester->socket,
	                                              over_zeromq != NULL ? over_zeromq : address);
	if (error == 0)
		return 0;
	if (strncmp(address, "tcp://", 6) == 0 && strstr(address, "?keys="))
		return sentence(requester->fault, sizeof(requester->fault),
		                "?keys= requires an encrypted endpoint; use curve+%s", address);
	return sentence(requester->fault, sizeof(requester->fault),
	                "invalid endpoint \"%s\": %s; expected, for example, tcp://HOST:5555",
	                address, zmq_strerror(error));
}

static int open_socket(struct requester *requester)
{
	if (requester->context == NULL && (requester->context = zmq_ctx_new()) == NULL)
		return ENOMEM;
	if ((requester->socket = zmq_socket(requester->context, ZMQ_REQ)) == NULL)
		return ENOMEM;
	set_option(requester, ZMQ_LINGER, 0);
	if (requester->reconnect_ms > 0)
		set_option(requester, ZMQ_RECONNECT_IVL, requester->reconnect_ms);

	char *list = strdup(requester->endpoints), *rest = list, *address;
	int error = list == NULL ? ENOMEM : 0;
	while (error == 0 && (address = endpoint_cut(&rest)) != NULL)
		error = connect_to(requester, address);
	free(list);
	return error;
}

static void close_socket(struct requester *requester)
{
	if (requester->socket != NULL)
		zmq_close(requester->socket);
	requester->socket = NULL;
}

static int exchange(struct requester *requester, const char *request, int64_t due_ns,
                    zmq_msg_t *reply)
{
	set_option(requester, ZMQ_SNDTIMEO, dmonitor_clock_milliseconds_to(due_ns));
	if (zmq_send(requester->socket, request, strlen(request), 0) < 0)
		return ETIMEDOUT;
	set_option(requester, ZMQ_RCVTIMEO, dmonitor_clock_milliseconds_to(due_ns));
	return zmq_msg_recv(reply, requester->socket, 0) < 0 ? ETIMEDOUT : 0;
}

int requester_ask(struct requester *requester, const char *request, int64_t due_ns,
                  zmq_msg_t *reply)
{
	int error = requester->socket == NULL ? open_socket(requester) : 0;

	if (error == 0)
		error = exchange(requester, request, due_ns, reply);
	/* A REQ socket cannot send again after a lost reply. */
	if (error != 0)
		close_socket(requester);
	return error;
}

void requester_close(struct requester *requester)
{
	close_socket(requester);
	if (requester->context != NULL)
		zmq_ctx_term(requester->context);
	requester->context = NULL;
}
