/* question.h: questions to a server and their answers, as docs/protocol.md has them. */
#ifndef DMONITOR_QUESTION_H
#define DMONITOR_QUESTION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "monitor/client/requester.h"
#include "monitor/wire/wire.h"
#include "time_limit.h"

struct question {
	struct requester requester;
	int status; /* as question_close() returns it */
	bool hides_refusal, reported_holdoff;
	struct time_limit limit;
	/* The frames of the last reply: its envelope, and then any values. */
	struct dmonitor_frame *frames;
	size_t frame_count;
};

/* Prepare to query the server of ${line}, and start its --timeout. */
struct question question_open(const struct command_line *line);

/* Returns the exit status: 0, or that of the last question without an answer. */
int question_close(struct question *question);

/* Print ${error}, which is ENOMEM, ETIMEDOUT or EPROTO, and set the exit status. */
void question_fail(struct question *question, int error);

/* A new request with ${action}, and with ${key} and ${value} unless the value is NULL. */
cJSON *question_request(const char *action, const char *key, const char *value);

/* Send ${request}. NULL: no answer, or an error, which has been told on stderr. The answer is the
 * caller's. */
cJSON *question_ask(struct question *question, const cJSON *request);
cJSON *question_send(struct question *question, const struct dmonitor_request *request);

/* Both in one call. */
cJSON *question_ask_of(struct question *question, const char *action, const char *key,
                       const char *value);

/* Free ${answer}, the latest one, and decode it with its values. False: it is NULL or invalid, and
 * the error has been printed. Otherwise the caller must pass ${reply} to dmonitor_reply_fini(). */
bool question_decode(struct question *question, cJSON *answer, struct dmonitor_reply *reply);

/* Whether the queue ${name} exists, or any queue if ${name} is NULL. This is only for hints, so a
 * refusal is not printed. */
bool question_finds_queue(struct question *question, const char *name);

/* What ${object} has under ${key}: NULL, "", 0 or false where it has no such thing. */
cJSON *answer_member(const cJSON *object, const char *key);
const char *answer_text(const cJSON *object, const char *key);
int64_t answer_number(const cJSON *object, const char *key);
bool answer_flag(const cJSON *object, const char *key);

/* Print ${json} as one line, and return the exit status. */
int answer_print(const cJSON *json);

#endif
