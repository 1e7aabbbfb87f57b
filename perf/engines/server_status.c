/* server_status.c: a short-lived child with a REQ socket. */
#include "server_status.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>
#include <zmq.h>

#include "monitor/client/zeromq_socket.h"
#include "monitor/base/clock.h"
#include "monitor/base/child.h"
#include "monitor_keys.h"

static const char encrypted[] = "curve+";

#define REQUEST "{\"action\":\"STATUS\"}"

enum {
	ANSWER_BYTES_MAX = 1 << 20,
	ANSWER_TIMEOUT_MS = 2000, /* for one answer */
	PATIENCE_MS = 2000        /* for the last exits to arrive */
};

/* The sum of all numbers of ${counters} but those called ${skip_1} and ${skip_2}. */
static int64_t sum(const cJSON *counters, const char *skip_1, const char *skip_2)
{
	double total = 0;
	const cJSON *counter;
	cJSON_ArrayForEach (counter, counters) {
		if (strcmp(counter->string, skip_1) != 0 && strcmp(counter->string, skip_2) != 0)
			total += cJSON_GetNumberValue(counter);
	}
	return (int64_t)total;
}

static int64_t counted(const cJSON *counters, const char *name)
{
	const cJSON *counter = cJSON_GetObjectItemCaseSensitive(counters, name);
	return cJSON_IsNumber(counter) ? (int64_t)counter->valuedouble : 0;
}

/* What a child finds out for its parent. */
struct findings {
	const char *endpoint;
	struct engine_messages messages;
	struct server_events events;
	bool complete; /* wanted: every ENTER has had its EXIT */
};

/* Read an answer. EAGAIN if somebody's EXIT is still missing. */
static int read_answer(const char *answer, size_t length, struct findings *findings)
{
	cJSON *status = cJSON_ParseWithLength(answer, length);
	const cJSON *received = cJSON_GetObjectItemCaseSensitive(status, "received");
	const cJSON *sent = cJSON_GetObjectItemCaseSensitive(status, "sent");
	int failure = EPROTO;
	if (cJSON_IsObject(received) && cJSON_IsObject(sent)) {
		findings->messages.received = sum(received, "BEAT", "STATUS");
		findings->messages.sent = sum(sent, "alive", "ok");
		findings->messages.loans = counted(status, "loans");
		findings->messages.recalls = counted(status, "recalls");
		findings->events.passed_on = counted(status, "passed_on");
		findings->events.abandonments = counted(status, "abandonments");
		findings->events.resumed = counted(status, "resumed");
		bool missing = counted(received, "ENTER") != counted(received, "EXIT");
		failure = findings->complete && missing ? EAGAIN : 0;
	}
	cJSON_Delete(status);
	return failure;
}

static int ask(void *socket, char *answer, struct findings *findings)
{
	if (zmq_send(socket, REQUEST, strlen(REQUEST), 0) < 0)
		return ETIMEDOUT;
	int length = zmq_recv(socket, answer, ANSWER_BYTES_MAX, 0);
	if (length < 0)
		return ETIMEDOUT;
	if (length > ANSWER_BYTES_MAX)
		return EPROTO;
	return read_answer(answer, (size_t)length, findings);
}

/* The child's life. It leaves by _exit, so nothing here is given back. */
static int ask_until_found(void *wanted)
{
	struct findings *findings = wanted;
	void *context = zmq_ctx_new();
	void *socket = context != NULL ? zmq_socket(context, ZMQ_REQ) : NULL;
	char *answer = malloc(ANSWER_BYTES_MAX);
	int timeout_ms = ANSWER_TIMEOUT_MS;
	if (socket == NULL || answer == NULL)
		return ENOMEM;
	zmq_setsockopt(socket, ZMQ_RCVTIMEO, &timeout_ms, sizeof(timeout_ms));
	zmq_setsockopt(socket, ZMQ_SNDTIMEO, &timeout_ms, sizeof(timeout_ms));
	const char *endpoint = findings->endpoint;
	if (strncmp(endpoint, encrypted, strlen(encrypted)) == 0) {
		monitor_keys_use(socket);
		endpoint += strlen(encrypted);
	}
	int failure = dmonitor_zeromq_connect_all(socket, endpoint);
	if (failure != 0)
		return failure;
	int64_t deadline_ns = dmonitor_clock_now_ns() + PATIENCE_MS * DMONITOR_NS_PER_MS;
	while ((failure = ask(socket, answer, findings)) == EAGAIN) {
		int64_t now_ns = dmonitor_clock_now_ns();
		if (now_ns > deadline_ns)
			return ETIMEDOUT;
		dmonitor_clock_sleep_until(now_ns + DMONITOR_NS_PER_MS);
	}
	return failure;
}

int server_status_messages(const char *endpoint, struct engine_messages *messages)
{
	struct findings findings = { .endpoint = endpoint, .complete = true };
	int failure = child_call(ask_until_found, &findings, sizeof(findings));
	if (failure == 0)
		*messages = findings.messages;
	return failure;
}

int server_status_events(const char *endpoint, struct server_events *events)
{
	struct findings findings = { .endpoint = endpoint };
	int failure = child_call(ask_until_found, &findings, sizeof(findings));
	if (failure == 0)
		*events = findings.events;
	return failure;
}
