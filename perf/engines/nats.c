/*
 * nats.c: a bounded buffer as a stream of NATS JetStream: a work queue, from which an item is gone
 * when who got it has acknowledged that, and which refuses more items than the buffer holds.
 *
 * NATS tells nobody when there is room, so who finds none offers its item every poll_interval.
 */
#include "engines.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../monitor/clock.h"
#include "../base/sentence.h"
#include "nats_link.h"

enum { REQUEST_BYTES = 1024 + KEYS_TEXT_BYTES };

/* What JetStream's refusals mean, by their numbers. */
#define FULL    "\"err_code\":10077"
#define OVERLAP "\"err_code\":10065" /* another worker is just making the stream */

struct nats_buffer {
	struct nats_link *server;
	bool confirms; /* that an item is gone */
	int64_t poll_interval_ns;
	char name[KEYS_TEXT_BYTES]; /* of the stream, and of its only subject */
	char next[KEYS_TEXT_BYTES + 64];
};

/* Ask JetStream to do ${what} with the stream. EPROTO: it refuses. */
static int manage(struct nats_buffer *buffer, const char *what, const char *request)
{
	char subject[KEYS_TEXT_BYTES + 64];
	struct nats_message answer;
	sentence(subject, sizeof(subject), "$JS.API.%s", what);
	int failure = nats_link_ask(buffer->server, subject, request, strlen(request), &answer);
	if (failure != 0 || strstr(answer.text, "\"error\"") == NULL ||
	    strstr(answer.text, OVERLAP) != NULL)
		return failure;
	return EPROTO;
}

/* All ask for the same stream, which the first one makes, and for the same consumer of it: a work
 * queue has only one. */
static int open_stream(struct nats_buffer *buffer, const struct factors *factors)
{
	char request[REQUEST_BYTES];
	char subject[KEYS_TEXT_BYTES + 64];
	snprintf(request, sizeof(request),
	         "{\"name\":\"%s\",\"subjects\":[\"%s\"],\"retention\":\"workqueue\","
	         "\"discard\":\"new\",\"max_msgs\":%lld,\"storage\":\"%s\"}",
	         buffer->name, buffer->name, (long long)factors->capacity,
	         factors->durability == DURABILITY_RELAXED ? "memory" : "file");
	sentence(subject, sizeof(subject), "STREAM.CREATE.%s", buffer->name);
	int failure = manage(buffer, subject, request);
	if (failure != 0)
		return failure;
	snprintf(request, sizeof(request),
	         "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"all\","
	         "\"ack_policy\":\"explicit\"}}",
	         buffer->name);
	sentence(subject, sizeof(subject), "CONSUMER.DURABLE.CREATE.%s.all", buffer->name);
	return manage(buffer, subject, request);
}

/* Workers close when all have done their work, so whoever comes first removes the stream. */
static int nats_close(void **connection)
{
	struct nats_buffer *buffer = *connection;
	char subject[KEYS_TEXT_BYTES + 64];
	*connection = NULL;
	if (buffer == NULL)
		return 0;
	sentence(subject, sizeof(subject), "STREAM.DELETE.%s", buffer->name);
	if (buffer->server != NULL)
		(void)manage(buffer, subject, "");
	nats_link_close(buffer->server);
	free(buffer);
	return 0;
}

static int nats_open(const struct engine_setup *setup, void **connection)
{
	void *opened = calloc(1, sizeof(struct nats_buffer));
	struct nats_buffer *buffer = opened;
	if (buffer == NULL)
		return ENOMEM;
	buffer->confirms = setup->factors->exit_mode == EXIT_CONFIRMED;
	buffer->poll_interval_ns = setup->factors->poll_interval_ns;
	sentence(buffer->name, sizeof(buffer->name), "%s", setup->buffer_name);
	/* These have a meaning in names of streams. */
	for (char *at = buffer->name; (at = strpbrk(at, "./ *>")) != NULL;)
		*at = '-';
	sentence(buffer->next, sizeof(buffer->next), "$JS.API.CONSUMER.MSG.NEXT.%s.all",
	         buffer->name);
	int failure = nats_link_open(setup->endpoint, &buffer->server);
	if (failure == 0)
		failure = open_stream(buffer, setup->factors);
	if (failure == 0) {
		*connection = buffer;
		return 0;
	}
	sentence(setup->error, setup->error_bytes, "cannot use NATS at %s: %s", setup->endpoint,
	         strerror(failure));
	nats_close(&opened);
	return failure;
}

static int nats_put(void *connection, const void *item, size_t size_bytes)
{
	struct nats_buffer *buffer = connection;
	for (;;) {
		struct nats_message answer;
		int failure =
		    nats_link_ask(buffer->server, buffer->name, item, size_bytes, &answer);
		if (failure != 0 || strstr(answer.text, "\"error\"") == NULL)
			return failure;
		if (strstr(answer.text, FULL) == NULL)
			return EPROTO;
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + buffer->poll_interval_ns);
	}
}

static int nats_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct nats_buffer *buffer = connection;
	struct nats_message got;
	struct nats_message confirmed;
	int failure = nats_link_ask(buffer->server, buffer->next, "1", 1, &got);
	if (failure != 0)
		return failure;
	*size_bytes = got.size_bytes;
	if (got.size_bytes > room_bytes)
		return EMSGSIZE;
	memcpy(item, got.text, got.size_bytes);
	return nats_link_ask(buffer->server, got.answer, "+ACK", 4,
	                     buffer->confirms ? &confirmed : NULL);
}

static uint64_t nats_token(void *connection)
{
	(void)connection;
	return 0;
}

static int nats_look(void *connection)
{
	(void)connection;
	return 0;
}

const struct engine engine_nats = {
	.name = "nats",
	.help = "a NATS JetStream work queue that rejects new items when it is full",
	.needs_server = true,
	.server = "nats.py",
	.audited = true,
	.traits = ENGINE_DURABLE | ENGINE_CLIENT_DURABILITY | ENGINE_TCP_ONLY | ENGINE_POLLS |
	          ENGINE_EXITS,
	.promises = { .machines = true },
	.open = nats_open,
	.put = nats_put,
	.get = nats_get,
	.token = nats_token,
	.look = nats_look,
	.close = nats_close,
};
