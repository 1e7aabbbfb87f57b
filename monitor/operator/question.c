/* question.c: see question.h. */
#include "question.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/dmonitor.h"
#include "commands.h"
#include "show_text.h"

enum { AGAIN_MS = 20 };

struct question question_open(const struct command_line *line)
{
	return (struct question){ .requester.endpoints = line->server,
		                  .limit = time_limit_start(line) };
}

static void drop_frames(struct question *question)
{
	while (question->frame_count > 0)
		free((void *)(uintptr_t)question->frames[--question->frame_count].bytes);
}

int question_close(struct question *question)
{
	requester_close(&question->requester);
	drop_frames(question);
	free(question->frames);
	return question->status;
}

/* Nobody has answered. The library finds out why. */
static void explain(struct question *question)
{
	const struct dmonitor_options options = { .connect_timeout_ms = 300 };
	dmonitor_session *session;
	const int error = dmonitor_connect(question->requester.endpoints, &options, &session);

	if (error != 0) {
		question->status = report(exit_status_of(error), "%s", dmonitor_error(NULL));
		return;
	}
	dmonitor_disconnect(&session);
	report(0, "%s did not reply within %g s", question->requester.endpoints,
	       (double)time_limit_server_ms(&question->limit) / 1000);
}

/* Returns 0, ENOMEM, or EPROTO if the reply has more frames than a server ever sends. */
static int keep_frame(struct question *question, zmq_msg_t *message)
{
	enum { MAX_FRAMES = 1 + DMONITOR_VARIABLES };
	const size_t size_bytes = zmq_msg_size(message);
	void *bytes;

	if (question->frame_count == MAX_FRAMES)
		return EPROTO;
	if (question->frames == NULL)
		question->frames = malloc(MAX_FRAMES * sizeof(*question->frames));
	if (question->frames == NULL || (bytes = malloc(size_bytes + 1)) == NULL)
		return ENOMEM;
	memcpy(bytes, zmq_msg_data(message), size_bytes);
	question->frames[question->frame_count++] = (struct dmonitor_frame){ bytes, size_bytes };
	return 0;
}

/* Send ${envelope} and store the frames of its reply. Errors: of requester_ask() and keep_frame().
 */
static int exchange(struct question *question, const char *envelope, int64_t due_ns)
{
	zmq_msg_t message;
	int error;

	drop_frames(question);
	zmq_msg_init(&message);
	error = requester_ask(&question->requester, envelope, due_ns, &message);
	while (error == 0 && (error = keep_frame(question, &message)) == 0)
		error = requester_next(&question->requester, &message);
	zmq_msg_close(&message);
	return error == ENOENT ? 0 : error;
}

void question_fail(struct question *question, int error)
{
	question->status = error == ENOMEM ? EXIT_NO : EXIT_NO_SERVER;
	if (error == ETIMEDOUT)
		explain(question);
	else if (error == ENOMEM)
		report(0, "%s", strerror(error));
	else
		report(0, "invalid reply from %s; the endpoint is not a monitor_server",
		       question->requester.endpoints);
}

static cJSON *ask_once(struct question *question, const cJSON *request, int64_t due_ns)
{
	char *envelope = cJSON_PrintUnformatted(request);
	const int error = envelope == NULL ? ENOMEM : exchange(question, envelope, due_ns);
	cJSON *answer = error != 0 ? NULL
	                           : cJSON_ParseWithLength(question->frames[0].bytes,
	                                                   question->frames[0].size_bytes);

	free(envelope);
	if (error == EINVAL || error == ENOKEY) {
		report(0, "%s", question->requester.fault);
		question->status = error == EINVAL ? EXIT_BAD_USAGE : EXIT_NO;
	} else if (answer == NULL) {
		question_fail(question, error != 0 ? error : EPROTO);
	}
	return answer;
}

/* Tell why the server has refused it. */
static void tell_refusal(struct question *question, const cJSON *answer, const cJSON *asked)
{
	const char *code = answer_text(answer, "code"), *action = answer_text(asked, "action");
	const char *monitor = answer_text(asked, "values_of");

	question->status = strcmp(code, "bad_name") == 0 ? EXIT_BAD_USAGE : EXIT_NO;
	if (strcmp(code, "unknown_client") == 0)
		report(0, "unknown client %s; 'dmonitor list --held' shows the owners' IDs",
		       SHOW_FIELD(asked, "process_id", 256));
	else if (strcmp(code, "unknown_action") == 0 && strcmp(action, "QUEUES") == 0)
		report(0, "the server does not support queues: upgrade it to 0.3.0 or later");
	else if (strcmp(code, "unknown_action") == 0 && strcmp(action, "CONFIGURE") == 0)
		report(0, "'configure' needs a server of version 0.4.0 or later");
	else if (strcmp(code, "unknown_action") == 0 && strcmp(action, "DELAYED") == 0)
		report(0, "the server is too old for --delayed: upgrade it to 0.5.0 or later");
	else if (strcmp(code, "unknown_queue") == 0)
		report(0,
		       "unknown queue %s: the server forgets a queue that has no items and no "
		       "clients; pass the settings to 'put' or 'take'",
		       answer_text(asked, "queue_name"));
	else if (strcmp(code, "forbidden") == 0 && monitor[0] != '\0')
		report(0, "%s; reading the variables of %s requires use=",
		       SHOW_FIELD(answer, "message", 256), monitor);
	else
		report(0, "%s", SHOW_FIELD(answer, "message", 256));
}

cJSON *question_ask(struct question *question, const cJSON *request)
{
	const int64_t due_ns = time_limit_reply_due_ns(&question->limit);
	cJSON *answer;

	/* Report an unreachable server only once. */
	if (question->status == EXIT_NO_SERVER)
		return NULL;
	/* The server limits the rate of inspection requests, so retry until the deadline. */
	while ((answer = ask_once(question, request, due_ns)) != NULL &&
	       strcmp(answer_text(answer, "code"), "limit") == 0 &&
	       time_limit_ms_until(due_ns) > 2 * AGAIN_MS) {
		cJSON_Delete(answer);
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + AGAIN_MS * DMONITOR_NS_PER_MS);
	}
	if (answer == NULL)
		return NULL;
	if (answer_number(answer, "holdoff_ms") != 0 && !question->reported_holdoff) {
		fprintf(stderr, "dmonitor: " DMONITOR_HOLDOFF_FORMAT "\n",
		        (double)answer_number(answer, "holdoff_ms") / 1000);
		question->reported_holdoff = true;
	}
	if (strcmp(answer_text(answer, "status"), "error") != 0) {
		question->status = 0;
		return answer;
	}
	if (!question->hides_refusal)
		tell_refusal(question, answer, request);
	cJSON_Delete(answer);
	return NULL;
}

cJSON *question_request(const char *action, const char *key, const char *value)
{
	cJSON *request = cJSON_CreateObject();

	cJSON_AddStringToObject(request, "action", action);
	if (value != NULL)
		cJSON_AddStringToObject(request, key, value);
	return request;
}

cJSON *question_ask_of(struct question *question, const char *action, const char *key,
                       const char *value)
{
	cJSON *request = question_request(action, key, value);
	cJSON *answer = question_ask(question, request);

	cJSON_Delete(request);
	return answer;
}

cJSON *question_send(struct question *question, const struct dmonitor_request *request)
{
	char *text = dmonitor_request_encode(request);
	cJSON *object = cJSON_Parse(text), *answer = question_ask(question, object);

	cJSON_Delete(object);
	free(text);
	return answer;
}

bool question_decode(struct question *question, cJSON *answer, struct dmonitor_reply *reply)
{
	int error;

	if (answer == NULL)
		return false;
	cJSON_Delete(answer);
	error = dmonitor_reply_decode(question->frames[0].bytes, question->frames[0].size_bytes,
	                              question->frames + 1, question->frame_count - 1, reply);
	if (error != 0)
		question_fail(question, error);
	return error == 0;
}

bool question_finds_queue(struct question *question, const char *name)
{
	cJSON *answer;
	bool found;

	question->hides_refusal = true;
	answer = question_ask_of(question, "QUEUES", "queue_name", name);
	question->hides_refusal = false;
	found = cJSON_GetArraySize(cJSON_GetObjectItemCaseSensitive(answer, "queues")) > 0 ||
	        answer_text(answer, "next_id")[0] != '\0';
	cJSON_Delete(answer);
	return found;
}

cJSON *answer_member(const cJSON *object, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(object, key);
}

const char *answer_text(const cJSON *object, const char *key)
{
	const cJSON *item = cJSON_GetObjectItemCaseSensitive(object, key);

	return cJSON_IsString(item) ? item->valuestring : "";
}

int64_t answer_number(const cJSON *object, const char *key)
{
	const cJSON *item = cJSON_GetObjectItemCaseSensitive(object, key);

	return cJSON_IsNumber(item) ? (int64_t)item->valuedouble : 0;
}

bool answer_flag(const cJSON *object, const char *key)
{
	return cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(object, key));
}

int answer_print(const cJSON *json)
{
	char *text = cJSON_PrintUnformatted(json);

	if (text == NULL)
		return EXIT_NO;
	puts(text);
	free(text);
	return 0;
}
