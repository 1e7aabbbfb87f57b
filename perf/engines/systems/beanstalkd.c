/* beanstalkd.c: implements the buffer as a beanstalkd tube (queue). A tube is unbounded, so a put
 * never waits. A batch is a pipeline of single commands. A job must be reserved and then deleted,
 * so each get deletes the jobs of the previous get, with or without `ack`. */
#include "perf/engines/engines.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "refusal.h"
#include "statistic.h"
#include "text_link.h"

static const struct refusal refusals[] = {
	{ "TIMED_OUT", 0, "" },     /* no job is ready */
	{ "DEADLINE_SOON", 0, "" }, /* no job is ready, and a reserved one expires in 1 s */
	{ "NOT_FOUND", 0, "" },     /* the job is deleted, or another consumer has it */
	{ "OUT_OF_MEMORY", ENOTSUP, "; reduce the backlog or the payload" },
	{ "", EPROTO, "" },
};

struct tube {
	struct engine_setup setup;
	struct text_link *server;
	char name[KEYS_TEXT_BYTES];
	char reply[TEXT_LINK_LINE_BYTES]; /* the last line received */
	size_t reserved;                  /* the number of jobs in ids and bodies */
	uint64_t ids[BOUNDED_BUFFER_BATCH_MAX];
	uint64_t epoch; /* changes when a server without a binlog restarts, and so reuses ids */
	size_t item_bytes;
	bool removing; /* the tube is being emptied, so gets must not block */
	int64_t ttr_s; /* a job's time to run, after which it is delivered again */
	char bodies[];
};

/* Read a reply. Fail unless it starts with ${word} or refusals[] lists it as harmless. */
static int expect(struct tube *tube, const char *word)
{
	int failure = text_link_read_line(tube->server, tube->reply);
	return failure == 0 && strncmp(tube->reply, word, strlen(word)) != 0
	           ? refusal_explain(&tube->setup, refusals, tube->reply)
	           : failure;
}

static int read_statistics(struct tube *tube, const char *command, const char **body)
{
	text_link_print(tube->server, "%s", command);
	const int failure = expect(tube, "OK ");
	const size_t size_bytes = strtoul(tube->reply + strlen("OK "), NULL, 10);
	return failure != 0 ? failure : text_link_read_body(tube->server, size_bytes, body);
}

static int tube_put_many(void *connection, struct bounded_buffer_item *items, size_t count,
                         size_t *added)
{
	struct tube *tube = connection;
	for (size_t i = 0; i < count; i++) {
		text_link_print(tube->server, "put 0 0 %" PRId64 " %zu", tube->ttr_s,
		                items[i].size_bytes);
		text_link_write(tube->server, items[i].bytes, items[i].size_bytes);
	}
	for (*added = 0; *added < count; ++*added) {
		int failure = expect(tube, "INSERTED ");
		if (failure != 0)
			return failure;
	}
	return 0;
}

/* Read the reply to a reserve, and append its job, if it has one, to ${items}. */
static int read_job(struct tube *tube, struct bounded_buffer_item *items)
{
	const char *body;
	char *size;
	int failure = expect(tube, "RESERVED ");
	if (failure != 0 || strncmp(tube->reply, "RESERVED ", strlen("RESERVED ")) != 0)
		return failure;
	tube->ids[tube->reserved] = strtoull(tube->reply + strlen("RESERVED "), &size, 10);
	const size_t size_bytes = strtoul(size, NULL, 10);
	failure = size_bytes > tube->item_bytes
	              ? EMSGSIZE
	              : text_link_read_body(tube->server, size_bytes, &body);
	if (failure != 0)
		return failure;
	char *copy = memcpy(tube->bodies + tube->reserved * tube->item_bytes, body, size_bytes);
	items[tube->reserved++] =
	    (struct bounded_buffer_item){ .bytes = copy, .size_bytes = size_bytes };
	return 0;
}

/* Delete the jobs of the previous get, and reserve up to ${max_count} more, which may be 0. */
static int tube_get_many(void *connection, struct bounded_buffer_item *items, size_t max_count,
                         size_t *count)
{
	struct tube *tube = connection;
	int failure = 0;
	for (size_t i = 0; i < tube->reserved; i++)
		text_link_print(tube->server, "delete %" PRIu64, tube->ids[i]);
	for (size_t i = 0; i < max_count; i++)
		text_link_print(tube->server,
		                i == 0 && !tube->removing ? "reserve" : "reserve-with-timeout 0");
	for (size_t i = 0; i < tube->reserved && failure == 0; i++)
		failure = expect(tube, "DELETED");
	*count = 0;
	if (failure != 0)
		return failure;
	tube->reserved = 0;
	for (size_t i = 0; i < max_count && failure == 0; i++)
		failure = read_job(tube, items);
	*count = tube->reserved = failure == 0 ? tube->reserved : 0;
	return failure;
}

static int tube_ack(void *connection, const struct bounded_buffer_item *items, size_t count)
{
	(void)items;
	return tube_get_many(connection, NULL, 0, &count);
}

/* The server has released the jobs of ${lost}, but any client may delete a job that is ready. */
static void tube_inherit(void *connection, void *lost)
{
	struct tube *tube = connection, *old = lost;
	tube->reserved = tube->epoch == old->epoch ? old->reserved : 0;
	memcpy(tube->ids, old->ids, sizeof(tube->ids));
	old->reserved = 0;
}

static int tube_put(void *connection, const void *item, size_t size_bytes)
{
	struct bounded_buffer_item job = { .bytes = item, .size_bytes = size_bytes };
	size_t added;
	return tube_put_many(connection, &job, 1, &added);
}

static int tube_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct bounded_buffer_item job = { .bytes = "" };
	size_t count;
	int failure = tube_get_many(connection, &job, 1, &count);
	if (failure != 0 || job.size_bytes > room_bytes)
		return failure != 0 ? failure : EMSGSIZE;
	memcpy(item, job.bytes, job.size_bytes);
	*size_bytes = job.size_bytes;
	return 0;
}

/* Disconnect. Without `ack`, first delete the last get's jobs, or the server would requeue them. */
static int tube_close(void *connection)
{
	struct tube *tube = connection;
	int failure = tube->setup.factors->ack == ACK_NO ? tube_ack(tube, NULL, 0) : 0;
	text_link_close(tube->server);
	free(tube);
	return failure;
}

static int select_tube(struct tube *tube, const char *buffer_name)
{
	char *name = tube->name;
	sentence(name, sizeof(tube->name), "%s", buffer_name);
	for (char *at = name; *at != '\0'; at++)
		if (!isalnum((unsigned char)*at))
			*at = '_';
	text_link_print(tube->server, "use %s\r\nwatch %s\r\nignore default", name, name);
	int failure = expect(tube, "USING ");
	if (failure == 0)
		failure = expect(tube, "WATCHING 2");
	return failure != 0 ? failure : expect(tube, "WATCHING 1");
}

static int tube_open(const struct engine_setup *setup, void **connection)
{
	const size_t item_bytes = (size_t)setup->factors->payload_bytes;
	struct tube *tube =
	    calloc(1, sizeof(struct tube) + engine_batch(setup->factors) * item_bytes);
	*connection = tube;
	if (tube == NULL)
		return ENOMEM;
	tube->setup = *setup;
	tube->item_bytes = item_bytes;
	tube->ttr_s = (engine_reservation_ns(setup->factors) - 1) / DMONITOR_NS_PER_S + 1;
	const char *stats = "";
	int failure = text_link_open(setup->endpoint, &tube->server);
	if (failure == 0)
		failure = select_tube(tube, setup->buffer_name);
	if (failure == 0)
		failure = read_statistics(tube, "stats", &stats);
	const char *id = strstr(stats, "\nid: ");
	if (id != NULL && statistic_of(stats, "binlog-current-index:") == 0)
		tube->epoch = strtoull(id + strlen("\nid: "), NULL, 16);
	const long max_bytes = (long)statistic_of(stats, "max-job-size:");
	if (failure == 0 && setup->factors->payload_bytes > max_bytes) {
		sentence(setup->error, setup->error_bytes,
		         "the payload exceeds the server's maximum job size of %ld bytes; raise it "
		         "with beanstalkd -z",
		         max_bytes);
		failure = ENOTSUP;
	}
	return refusal_default(setup, "beanstalkd", failure);
}

/* Delete all unreserved jobs. The command "kick" makes buried and delayed jobs available to get. */
static int empty_tube(struct tube *tube)
{
	struct bounded_buffer_item items[BOUNDED_BUFFER_BATCH_MAX];
	for (;;) {
		size_t count;
		text_link_print(tube->server, "kick 1000");
		int failure = expect(tube, "KICKED ");
		if (failure == 0)
			failure =
			    tube_get_many(tube, items, engine_batch(tube->setup.factors), &count);
		if (failure != 0 || count == 0)
			return failure;
	}
}

/* Empty the tube, so that the server deletes it. Wait for all other clients to disconnect, because
 * only then does the server release the jobs that a killed worker had reserved. */
static int tube_remove(const struct engine_setup *setup)
{
	struct factors factors = *setup->factors;
	struct engine_setup own = *setup;
	char command[KEYS_TEXT_BYTES + 16];
	void *opened = NULL;
	if (engine_is_private(setup)) /* the harness is about to stop this server anyway */
		return 0;
	factors.batch = MIN(BOUNDED_BUFFER_BATCH_MAX, 1 + (1 << 22) / factors.payload_bytes);
	own.factors = &factors;
	int failure = engine_open(&engine_beanstalkd, &own, &opened);
	if (failure != 0)
		return failure;
	struct tube *tube = opened;
	tube->removing = true;
	sentence(command, sizeof(command), "stats-tube %s", tube->name);
	for (long clients = 0; failure == 0 && clients != 1;) {
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + DMONITOR_NS_PER_MS);
		const char *stats = "";
		failure = read_statistics(tube, command, &stats);
		clients = (long)statistic_of(stats, "current-watching:");
		if (failure == 0)
			failure = empty_tube(tube);
	}
	tube_close(tube);
	return failure;
}

const struct engine engine_beanstalkd = {
	.name = "beanstalkd",
	.help = "a beanstalkd tube, which is unbounded whatever the capacity; a batch is a "
	        "pipeline, and each get deletes the jobs of the previous get",
	.needs_server = true,
	.server = "beanstalkd.py",
	.audited = true,
	.traits = ENGINE_TCP_ONLY | ENGINE_BATCHES | ENGINE_ACKS | ENGINE_UNBOUNDED |
	          ENGINE_RESERVES | ENGINE_ONE_THREAD,
	.promises = { .machines = true },
	.open = tube_open,
	.put = tube_put,
	.get = tube_get,
	.put_many = tube_put_many,
	.get_many = tube_get_many,
	.ack = tube_ack,
	.inherit = tube_inherit,
	.token = engine_no_token,
	.look = engine_no_look,
	.close = tube_close,
	.remove = tube_remove,
};
