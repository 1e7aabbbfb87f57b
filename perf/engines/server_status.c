/* server_status.c: a short-lived child with a REQ socket. */
#include "server_status.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "monitor/client/requester.h"
#include "monitor/base/clock.h"
#include "monitor/base/child.h"

#define REQUEST         "{\"action\":\"STATUS\"}"
#define METRICS_REQUEST "{\"action\":\"STATUS\",\"view\":\"metrics\"}"

enum {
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

/* The value of the sample whose line follows ${start}, or 0. */
static double sample_of(const char *metrics, const char *start)
{
	const char *line = strstr(metrics, start);
	return line != NULL ? strtod(line + strlen(start), NULL) : 0;
}

static int read_metrics(const char *answer, size_t length, struct findings *findings)
{
	struct engine_messages *messages = &findings->messages;
	cJSON *status = cJSON_ParseWithLength(answer, length);
	const char *text =
	    cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(status, "metrics"));
	if (text != NULL) {
		messages->grants = sample_of(text, "\ndmonitor_grants_total ");
		messages->held_ns = 1e9 * sample_of(text, "\ndmonitor_held_seconds_total ");
		messages->busy_ns = 1e9 * sample_of(text, "\ndmonitor_busy_seconds_total ");
	}
	cJSON_Delete(status);
	return 0;
}

typedef int reply_reader(const char *answer, size_t length, struct findings *findings);

static int ask(struct requester *requester, const char *request, reply_reader *read_reply,
               struct findings *findings)
{
	const int64_t due_ns = dmonitor_clock_now_ns() + ANSWER_TIMEOUT_MS * DMONITOR_NS_PER_MS;
	zmq_msg_t reply;
	zmq_msg_init(&reply);
	int failure = requester_ask(requester, request, due_ns, &reply);
	if (failure == 0)
		failure = read_reply(zmq_msg_data(&reply), zmq_msg_size(&reply), findings);
	zmq_msg_close(&reply);
	return failure;
}

/* Runs in the child. An encrypted server's keys are in DMONITOR_KEYS, as for the workers. */
static int ask_until_found(void *wanted)
{
	struct findings *findings = wanted;
	struct requester requester = { .endpoints = findings->endpoint };
	int failure;
	int64_t deadline_ns = dmonitor_clock_now_ns() + PATIENCE_MS * DMONITOR_NS_PER_MS;
	while ((failure = ask(&requester, REQUEST, read_answer, findings)) == EAGAIN) {
		int64_t now_ns = dmonitor_clock_now_ns();
		if (now_ns > deadline_ns)
			return ETIMEDOUT;
		dmonitor_clock_sleep_until(now_ns + DMONITOR_NS_PER_MS);
	}
	return failure != 0 ? failure : ask(&requester, METRICS_REQUEST, read_metrics, findings);
}

int server_status_messages(const char *endpoint, struct engine_messages *messages)
{
	struct findings findings = { .endpoint = endpoint, .complete = !messages->under_load };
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
