/* status.h: STATUS requests, for the server fixtures of the library's and the buffer's tests. */
#ifndef DMONITOR_TEST_STATUS_H
#define DMONITOR_TEST_STATUS_H

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cjson/cJSON.h>
#include <cmocka.h>
#include <zmq.h>

/* Request STATUS, of ${monitor} unless it is NULL. The caller deletes the reply. */
static inline cJSON *ask_status(const char *endpoint, const char *monitor)
{
	void *context = zmq_ctx_new();
	void *socket = zmq_socket(context, ZMQ_REQ);
	const int linger = 0, limit_ms = 10000;
	char request[256];
	zmq_msg_t reply;
	cJSON *decoded;
	sigset_t alarm, before;

	/* Block SIGALRM: a test's timer would make libzmq's calls fail with EINTR, and an
	 * interrupted zmq_ctx_term() leaves libzmq's threads running. */
	sigemptyset(&alarm);
	sigaddset(&alarm, SIGALRM);
	pthread_sigmask(SIG_BLOCK, &alarm, &before);
	snprintf(request, sizeof(request), "{\"action\":\"STATUS\"%s%s%s}",
	         monitor == NULL ? "" : ",\"monitor_name\":\"", monitor == NULL ? "" : monitor,
	         monitor == NULL ? "" : "\"");
	zmq_setsockopt(socket, ZMQ_LINGER, &linger, sizeof(linger));
	zmq_setsockopt(socket, ZMQ_RCVTIMEO, &limit_ms, sizeof(limit_ms));
	assert_int_equal(zmq_connect(socket, endpoint), 0);
	assert_true(zmq_send(socket, request, strlen(request), 0) > 0);
	zmq_msg_init(&reply);
	assert_true(zmq_msg_recv(&reply, socket, 0) > 0);
	decoded = cJSON_ParseWithLength(zmq_msg_data(&reply), zmq_msg_size(&reply));
	zmq_msg_close(&reply);
	zmq_close(socket);
	zmq_ctx_term(context);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	assert_non_null(decoded);
	return decoded;
}

/* Return the counter ${word} in the object ${group} of the STATUS reply. If ${word} is NULL, return
 * the sum of the group's counters except ${left_out} and ${and_out}. */
static inline int64_t counted(const char *endpoint, const char *group, const char *word,
                              const char *left_out, const char *and_out)
{
	cJSON *status = ask_status(endpoint, NULL);
	const cJSON *counters = cJSON_GetObjectItemCaseSensitive(status, group), *counter;
	int64_t sum = 0;

	assert_non_null(counters);
	cJSON_ArrayForEach (counter, counters) {
		if (word == NULL ? strcmp(counter->string, left_out) != 0 &&
		                       strcmp(counter->string, and_out) != 0
		                 : strcmp(counter->string, word) == 0)
			sum += (int64_t)counter->valuedouble;
	}
	cJSON_Delete(status);
	return sum;
}

#endif
