/* command_manage.c: the subcommands that make one call on a queue: retry, join and discard. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "queue_client.h"

/* 0: ${text} is not an item ID. */
static uint64_t id_of(const char *text)
{
	uint64_t id;

	errno = 0;
	id = strtoull(text, NULL, 10);
	return errno == 0 && text[strspn(text, "0123456789")] == '\0' ? id : 0;
}

static int retry(struct queue_client *client)
{
	const char *name = client->line->words[0], *id = client->line->words[1];
	size_t count;
	int error;

	time_limit_arm(&client->limit, TIME_LIMIT_UNCONFIRMED, EXIT_NO_SERVER);
	error = bounded_buffer_retry(client->queue, id == NULL ? 0 : id_of(id), &count);
	time_limit_disarm();
	if (error == 0 && id != NULL && count == 0)
		return report(EXIT_NO,
		              "%s has no failed item %s; 'dmonitor take %s --failed --peek' "
		              "lists the IDs",
		              name, id, name);
	if (error == 0 || count > 0)
		printf("Made %zu failed item%s of %s ready\n", count, sentence_s(count), name);
	return queue_client_status(client, error);
}

int command_retry(const struct command_line *line)
{
	if (line->count == 1 || id_of(line->words[1]) != 0)
		return queue_client_run(line, NULL, retry);
	return report(EXIT_BAD_USAGE, "invalid item ID \"%s\": expected a positive integer",
	              line->words[1]);
}

static int join(struct queue_client *client)
{
	return queue_client_status(
	    client, bounded_buffer_join(client->queue, time_limit_enter_ms(&client->limit)));
}

int command_join(const struct command_line *line)
{
	return queue_client_run(line, NULL, join);
}

static int discard(struct queue_client *client)
{
	size_t count;
	int error;

	time_limit_arm(&client->limit, TIME_LIMIT_UNCONFIRMED, EXIT_NO_SERVER);
	error = bounded_buffer_length(client->queue, &count);
	if (error == 0)
		error = bounded_buffer_discard(client->queue);
	time_limit_disarm();
	if (error == 0)
		printf("Discarded %s, which had %zu ready item%s\n", client->line->words[0], count,
		       sentence_s(count));
	return queue_client_status(client, error);
}

int command_discard(const struct command_line *line)
{
	return queue_client_run(line, NULL, discard);
}
