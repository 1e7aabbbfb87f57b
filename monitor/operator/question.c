/* question.c: see question.h. */
#include "question.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zmq.h>

#include "monitor/client/zeromq_socket.h"
#include "monitor/base/clock.h"
#include "monitor/dmonitor.h"
#include "monitor/wire/endpoint.h"
#include "monitor/wire/keys.h"
#include "commands.h"
#include "show_text.h"

enum { AGAIN_MS = 20 };

struct question {
	const char *server;
	void *context;
	void *socket;
	int status; /* as question_close() returns it */
	bool hides_refusal;
	struct time_limit limit;
	/* The frames of the last reply: its envelope, and then any values. */
	struct dmonitor_frame *frames;
	size_t frame_count;
};

struct question *question_open(const struct command_line *line)
{
	struct question *question = calloc(1, sizeof(*question));
	const int no_time = 0;

	if (question == NULL)
		return NULL;
	question->server = line->server;
	question->limit = time_limit_start(line);
	question->context = zmq_ctx_new();
	question->socket =
	    question->context == NULL ? NULL : zmq_socket(question->context, ZMQ_REQ);
	if (question->socket == NULL) {
		question_close(&question);
		return NULL;
	}
	zmq_setsockopt(question->socket, ZMQ_LINGER, &no_time, sizeof(no_time));
	return question;
}

int question_status(const struct question *question)
{
	return question->status;
}

const struct time_limit *question_limit(const struct question *question)
{
	return &question->limit;
}

static void drop_frames(struct question *question)
{
	while (question->frame_count > 0)
		free((void *)(uintptr_t)question->frames[--question->frame_count].bytes);
}

int question_close(struct question **question)
{
	int status;

	if (*question == NULL)
		return EXIT_NO;
	status = (*question)->status;
	if ((*question)->socket != NULL)
		zmq_close((*question)->socket);
	if ((*question)->context != NULL)
		zmq_ctx_term((*question)->context);
	drop_frames(*question);
	free((*question)->frames);
	free(*question);
	*question = NULL;
	return status;
}

/* Cut the file of keys off ${address}, and have what is said encrypted, if it asks for that. */
static bool set_keys(struct question *question, char *address)
{
	const char *path = dmonitor_keys_of(address, question->server);
	char fault[KEY_FAULT_BYTES];
	struct keys keys;

	if (!endpoint_is_encrypted(address))
		return true;
	if (path == NULL) {
		fprintf(stderr,
		        "dmonitor: %s needs a key file; append ?keys=FILE or set DMONITOR_KEYS\n",
		        question->server);
		return false;
	}
	if (dmonitor_keys_read(path, &keys, fault) != 0) {
		fprintf(stderr, "dmonitor: %s\n", fault);
		return false;
	}
	dmonitor_zeromq_set_keys(question->socket, &keys);
	dmonitor_keys_fini(&keys);
	return true;
}

/* Whether it could be connected to ${address}, if only later. */
static bool connect_to(struct question *question, char *address)
{
	const char *over_zeromq = endpoint_over_zeromq(address);
	int error;

	question->status = EXIT_NO;
	if (!set_keys(question, address))
		return false;
	error = dmonitor_zeromq_connect_all(question->socket,
	                                    over_zeromq == NULL ? address : over_zeromq);
	if (error == 0)
		return true;
	question->status = EXIT_BAD_USAGE;
	if (strncmp(address, "tcp://", 6) == 0 && strstr(address, "?keys="))
		fprintf(stderr, "dmonitor: ?keys= requires an encrypted endpoint; use curve+%s\n",
		        address);
	else
		fprintf(stderr,
		        "dmonitor: invalid endpoint \"%s\": %s; expected, for example, "
		        "tcp://HOST:5555\n",
		        address, zmq_strerror(error));
	return false;
}

/* Connect with the first question: so a wrong address is told by who asks. Of several servers only
 * one listens, and it is asked. */
static bool connect_to_all(struct question *question)
{
	char *list = strdup(question->server), *rest = list, *address;
	bool result = list != NULL;

	while (result && (address = endpoint_cut(&rest)) != NULL)
		result = connect_to(question, address);
	free(list);
	return result;
}

/* Nobody has answered. The library finds out why. */
static void explain(struct question *question)
{
	const struct dmonitor_options options = { .connect_timeout_ms = 300 };
	dmonitor_session *session;
	const int error = dmonitor_connect(question->server, &options, &session);

	if (error != 0) {
		fprintf(stderr, "dmonitor: %s\n", dmonitor_error(NULL));
		question->status = exit_status_of(error);
		return;
	}
	dmonitor_disconnect(&session);
	fprintf(stderr, "dmonitor: %s did not reply within %g s\n", question->server,
	        (double)time_limit_server_ms(&question->limit) / 1000);
}

/* Limit the socket's next send or receive, as selected by ${option}, to end at ${due_ns}. */
static void set_deadline(struct question *question, int option, int64_t due_ns)
{
	const int64_t left_ms = time_limit_ms_until(due_ns);
	const int wait_ms = left_ms < INT_MAX ? (int)left_ms : INT_MAX;

	zmq_setsockopt(question->socket, option, &wait_ms, sizeof(wait_ms));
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

/* Send ${envelope} and receive the frames of its reply: 0, ETIMEDOUT, or as keep_frame(). */
static int exchange(struct question *question, const char *envelope, int64_t due_ns)
{
	zmq_msg_t message;
	int error;

	drop_frames(question);
	set_deadline(question, ZMQ_SNDTIMEO, due_ns);
	if (zmq_send(question->socket, envelope, strlen(envelope), 0) < 0)
		return ETIMEDOUT;
	set_deadline(question, ZMQ_RCVTIMEO, due_ns);
	zmq_msg_init(&message);
	do
		error = zmq_msg_recv(&message, question->socket, 0) < 0
		            ? ETIMEDOUT
		            : keep_frame(question, &message);
	while (error == 0 && zmq_msg_more(&message));
	zmq_msg_close(&message);
	return error;
}

void question_fail(struct question *question, int error)
{
	question->status = error == ENOMEM ? EXIT_NO : EXIT_NO_SERVER;
	if (error == ETIMEDOUT)
		explain(question);
	else if (error == ENOMEM)
		fprintf(stderr, "dmonitor: %s\n", strerror(error));
	else
		fprintf(stderr,
		        "dmonitor: invalid reply from %s; the endpoint is not a monitor_server\n",
		        question->server);
}

static cJSON *ask_once(struct question *question, const cJSON *request, int64_t due_ns)
{
	char *envelope = cJSON_PrintUnformatted(request);
	const int error = envelope == NULL ? ENOMEM : exchange(question, envelope, due_ns);
	cJSON *answer = error != 0 ? NULL
	                           : cJSON_ParseWithLength(question->frames[0].bytes,
	                                                   question->frames[0].size_bytes);

	free(envelope);
	if (answer == NULL)
		question_fail(question, error != 0 ? error : EPROTO);
	return answer;
}

/* Who asks much has to wait now and then: the server has its time for others. */
static bool is_to_wait(const cJSON *answer, int64_t due_ns)
{
	return strcmp(answer_text(answer, "code"), "limit") == 0 &&
	       time_limit_ms_until(due_ns) > 2 * AGAIN_MS;
}

/* Tell why the server has refused it. */
static void tell_refusal(struct question *question, const cJSON *answer, const cJSON *asked)
{
	const char *code = answer_text(answer, "code");
	const char *monitor = answer_text(asked, "values_of");
	char text[256];

	question->status = strcmp(code, "bad_name") == 0 ? EXIT_BAD_USAGE : EXIT_NO;
	if (strcmp(code, "unknown_client") == 0)
		fprintf(
		    stderr,
		    "dmonitor: unknown client %s; 'dmonitor list --held' shows the owners' IDs\n",
		    show_text(answer_text(asked, "process_id"), text, sizeof(text)));
	else if (strcmp(code, "unknown_action") == 0 &&
	         strcmp(answer_text(asked, "action"), "QUEUES") == 0)
		fputs(
		    "dmonitor: the server does not support queues: upgrade it to 0.3.0 or later\n",
		    stderr);
	else if (strcmp(code, "forbidden") == 0 && monitor[0] != '\0')
		fprintf(stderr, "dmonitor: %s; reading the variables of %s requires use=\n",
		        show_text(answer_text(answer, "message"), text, sizeof(text)), monitor);
	else
		fprintf(stderr, "dmonitor: %s\n",
		        show_text(answer_text(answer, "message"), text, sizeof(text)));
}

cJSON *question_ask(struct question *question, const cJSON *request)
{
	const int64_t due_ns = time_limit_reply_due_ns(&question->limit);
	cJSON *answer = NULL;
	char endpoint[256];

	/* After a lost reply, the socket cannot send again. */
	if (question->status == EXIT_NO_SERVER)
		return NULL;
	if (zmq_getsockopt(question->socket, ZMQ_LAST_ENDPOINT, endpoint,
	                   &(size_t){ sizeof(endpoint) }) != 0 ||
	    (endpoint[0] == '\0' && !connect_to_all(question)))
		return NULL;
	do {
		if (answer != NULL) {
			cJSON_Delete(answer);
			dmonitor_clock_sleep_until(dmonitor_clock_now_ns() +
			                           AGAIN_MS * DMONITOR_NS_PER_MS);
		}
		answer = ask_once(question, request, due_ns);
		if (answer == NULL)
			return NULL;
	} while (is_to_wait(answer, due_ns));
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

bool question_ask_values(struct question *question, const char *monitor,
                         struct dmonitor_reply *reply)
{
	cJSON *answer = question_ask_of(question, "STATUS", "values_of", monitor);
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
