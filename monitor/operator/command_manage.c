/* command_manage.c: the subcommands that make one call on a queue: retry, join and discard. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "take.h"

uint64_t take_read_id(const char *text)
{
	errno = 0;
	const uint64_t id = strtoull(text, NULL, 10);
	if (id != 0 && errno == 0 && text[strspn(text, "0123456789")] == '\0')
		return id;
	report(0, "invalid item ID \"%s\": expected a positive integer", text);
	return 0;
}

static int retry(struct queue_client *client)
{
	const char *name = client->line->words[0], *id = client->line->words[1];
	size_t count;
	int error;

	time_limit_arm(&client->limit, TIME_LIMIT_UNCONFIRMED, EXIT_NO_SERVER);
	error = bounded_buffer_retry(client->queue, id == NULL ? 0 : take_read_id(id), &count);
	time_limit_disarm();
	if (error == 0 && id != NULL && count == 0)
		return report(EXIT_NO,
		              "%s has no failed item %s; 'dmonitor take %s --failed --peek' "
		              "lists the IDs; for a delayed item, add --delayed",
		              name, id, name);
	if (error == 0 || count > 0)
		printf("Made %zu failed item%s of %s ready\n", count, sentence_s(count), name);
	return queue_client_status(client, error);
}

int command_retry(const struct command_line *line)
{
	if (line->delayed)
		return take_delayed(line, line->words[1], false);
	if (line->count > 1 && take_read_id(line->words[1]) == 0)
		return EXIT_BAD_USAGE;
	return queue_client_run(line, NULL, retry);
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
