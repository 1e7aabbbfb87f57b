/* question.c: see question.h. */
#include "question.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zmq.h>

#include "../clock.h"
#include "../dmonitor.h"
#include "../wire/endpoint.h"
#include "../wire/keys.h"
#include "commands.h"
#include "show_text.h"

enum { ANSWER_MS = 5000, AGAIN_MS = 20 };

struct question {
	const char *server;
	void *context;
	void *socket;
	int status; /* as question_close() returns it */
};

struct question *question_open(const char *server)
{
	struct question *question = calloc(1, sizeof(*question));
	const int wait_ms = ANSWER_MS, no_time = 0;

	if (question == NULL)
		return NULL;
	question->server = server;
	question->context = zmq_ctx_new();
	question->socket =
	    question->context == NULL ? NULL : zmq_socket(question->context, ZMQ_REQ);
	if (question->socket == NULL) {
		question_close(&question);
		return NULL;
	}
	zmq_setsockopt(question->socket, ZMQ_RCVTIMEO, &wait_ms, sizeof(wait_ms));
	zmq_setsockopt(question->socket, ZMQ_SNDTIMEO, &wait_ms, sizeof(wait_ms));
	zmq_setsockopt(question->socket, ZMQ_LINGER, &no_time, sizeof(no_time));
	return question;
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
	free(*question);
	*question = NULL;
	return status;
}

/* Cut the file of keys off ${address}, and have what is said encrypted, if it asks for that. */
static bool set_keys(struct question *question, char *address)
{
	const char *path = dmonitor_keys_of(address, question->server);
	char fault[KEY_FAULT_BYTES], public_key[KEY_TEXT_BYTES];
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
	zmq_curve_public(public_key, keys.secret);
	zmq_setsockopt(question->socket, ZMQ_CURVE_SERVERKEY, keys.server, sizeof(keys.server));
	zmq_setsockopt(question->socket, ZMQ_CURVE_PUBLICKEY, public_key, sizeof(public_key));
	zmq_setsockopt(question->socket, ZMQ_CURVE_SECRETKEY, keys.secret, sizeof(keys.secret));
	dmonitor_keys_fini(&keys);
	return true;
}

/* Whether it could be connected to ${address}, if only later. */
static bool connect_to(struct question *question, char *address)
{
	const char *over_zeromq = endpoint_over_zeromq(address);

	question->status = EXIT_NO;
	if (!set_keys(question, address))
		return false;
	if (zmq_connect(question->socket, over_zeromq == NULL ? address : over_zeromq) == 0)
		return true;
	question->status = EXIT_BAD_USAGE;
	if (strncmp(address, "tcp://", 6) == 0 && strstr(address, "?keys="))
		fprintf(stderr, "dmonitor: ?keys= requires an encrypted endpoint; use curve+%s\n",
		        address);
	else
		fprintf(stderr,
		        "dmonitor: invalid endpoint \"%s\": %s; expected, for example, "
		        "tcp://HOST:5555\n",
		        address, zmq_strerror(errno));
	return false;
}

/* Connect with the first question: so a wrong address is told by who asks. Of several servers only
 * one listens, and it is asked. */
static bool connect_to_all(struct question *question)
{
	char *list = strdup(question->server), *rest = list, *address;
	const int only_connected = 1;
	bool result = list != NULL;

	zmq_setsockopt(question->socket, ZMQ_IMMEDIATE, &only_connected, sizeof(only_connected));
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
	fprintf(stderr, "dmonitor: %s did not reply within %d s\n", question->server,
	        ANSWER_MS / 1000);
}

static cJSON *receive(struct question *question)
{
	cJSON *answer = NULL;
	zmq_msg_t message;

	question->status = EXIT_NO_SERVER;
	zmq_msg_init(&message);
	if (zmq_msg_recv(&message, question->socket, 0) < 0) {
		explain(question);
	} else {
		answer = cJSON_ParseWithLength(zmq_msg_data(&message), zmq_msg_size(&message));
		if (answer == NULL)
			fprintf(stderr,
			        "dmonitor: invalid reply from %s; the endpoint is not a "
			        "monitor_server\n",
			        question->server);
	}
	zmq_msg_close(&message);
	return answer;
}

/* Who asks much has to wait now and then: the server has its time for others. */
static bool is_to_wait(const cJSON *answer, int64_t since_ns)
{
	return strcmp(answer_text(answer, "code"), "limit") == 0 &&
	       dmonitor_clock_now_ns() - since_ns < ANSWER_MS * DMONITOR_NS_PER_MS;
}

/* Tell why the server has refused it. */
static void tell_refusal(struct question *question, const cJSON *answer, const char *envelope)
{
	const char *code = answer_text(answer, "code");
	cJSON *asked = cJSON_Parse(envelope);
	char text[256];

	question->status = strcmp(code, "bad_name") == 0 ? EXIT_BAD_USAGE : EXIT_NO;
	if (strcmp(code, "unknown_client") == 0)
		fprintf(
		    stderr,
		    "dmonitor: unknown client %s; 'dmonitor list --held' shows the owners' IDs\n",
		    show_text(answer_text(asked, "process_id"), text, sizeof(text)));
	else
		fprintf(stderr, "dmonitor: %s\n",
		        show_text(answer_text(answer, "message"), text, sizeof(text)));
	cJSON_Delete(asked);
}

cJSON *question_ask(struct question *question, const char *envelope)
{
	const int64_t begin_ns = dmonitor_clock_now_ns();
	cJSON *answer = NULL;
	char endpoint[256];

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
		zmq_send(question->socket, envelope, strlen(envelope), 0);
		answer = receive(question);
		if (answer == NULL)
			return NULL;
	} while (is_to_wait(answer, begin_ns));
	if (strcmp(answer_text(answer, "status"), "error") != 0) {
		question->status = 0;
		return answer;
	}
	tell_refusal(question, answer, envelope);
	cJSON_Delete(answer);
	return NULL;
}

cJSON *question_ask_of(struct question *question, const char *action, const char *key,
                       const char *value)
{
	cJSON *envelope = cJSON_CreateObject(), *answer = NULL;
	char *text;

	cJSON_AddStringToObject(envelope, "action", action);
	if (value != NULL)
		cJSON_AddStringToObject(envelope, key, value);
	text = cJSON_PrintUnformatted(envelope);
	if (text != NULL)
		answer = question_ask(question, text);
	free(text);
	cJSON_Delete(envelope);
	return answer;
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
