/* observer.c: fetches snapshots in a child process, which leaves its cleanup to _exit(). */
#include "observer.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cjson/cJSON.h>

#include "monitor/client/requester.h"
#include "monitor/base/clock.h"
#include "sim/process/workers.h"

enum {
	FETCH_MS = 200,   /* the parent's timeout for a snapshot */
	REPLY_MS = 1000,  /* the child's timeout, after which it reconnects */
	RECONNECT_MS = 20 /* interval between attempts to reach a restarted server */
};

enum { PARENT, CHILD };

struct observer {
	const char *endpoint;
	const char *name;
	bool queue;
	struct workers *child;
	int fds[2];
	uint64_t requests;
};

/* The child's response. It echoes the request number, so the parent can discard late responses. */
struct response {
	uint64_t request;
	struct snapshot snapshot;
};

static const cJSON *field(const cJSON *object, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(object, key);
}

static const char *text_field(const cJSON *object, const char *key)
{
	const char *text = cJSON_GetStringValue(field(object, key));

	return text != NULL ? text : "";
}

/* Copy a client's name, which may be any text, as ASCII, so that each byte fills one column. */
static void copy_name(const cJSON *client, char name[SNAPSHOT_NAME_BYTES])
{
	const char *text = text_field(client, "label");
	size_t length = strlen(text);

	if (length == 0) {
		text = text_field(client, "id");
		length = strcspn(text, OBSERVER_NAME_END);
	}
	name[0] = '?';
	for (size_t i = 0; i < length && i < SNAPSHOT_NAME_BYTES - 1; i++)
		name[i] = text[i] >= ' ' && text[i] <= '~' ? text[i] : '?';
}

static void append(struct snapshot_queue *queue, const cJSON *client)
{
	if (queue->length < SNAPSHOT_NAMES)
		copy_name(client, queue->names[queue->length]);
	queue->length++;
}

static void read_status(const cJSON *status, struct snapshot *snapshot)
{
	const cJSON *owner = field(status, "owner"), *waiters = field(status, "waiters"), *client;
	const double queued = cJSON_GetNumberValue(field(status, "line_length"));
	const double waiting = cJSON_GetNumberValue(field(status, "waiters_length"));

	snapshot->known = true;
	if (cJSON_IsObject(owner)) {
		copy_name(owner, snapshot->owner);
		snapshot->lent = cJSON_IsTrue(field(owner, "lent"));
	}
	cJSON_ArrayForEach (client, field(status, "line"))
		append(&snapshot->entry_queue, client);
	if (queued > (double)snapshot->entry_queue.length)
		snapshot->entry_queue.length = (size_t)queued;
	for (size_t i = 0; i < SNAPSHOT_CONDITIONS; i++) {
		cJSON_ArrayForEach (client, waiters)
			if (strcmp(text_field(client, "condition_name"),
			           snapshot_condition_name(i)) == 0)
				append(&snapshot->waiters[i], client);
		snapshot->waiters[i].incomplete = waiting > cJSON_GetArraySize(waiters);
	}
}

static size_t count_field(const cJSON *object, const char *key)
{
	const cJSON *number = field(object, key);

	return number != NULL && number->valueint > 0 ? (size_t)number->valueint : 0;
}

/* Fill in ${snapshot} from ${queue}, which is NULL if the queue is empty and no longer open. */
static void read_queue(const cJSON *queue, struct snapshot *snapshot)
{
	const cJSON *holder;

	snapshot->known = true;
	snapshot->ready = count_field(queue, "ready");
	snapshot->reserved = count_field(queue, "reserved");
	snapshot->waiters[0].length = count_field(queue, "producers");
	snapshot->waiters[1].length = count_field(queue, "consumers");
	cJSON_ArrayForEach (holder, field(queue, "holders"))
		append(&snapshot->holders, holder);
}

void observer_parse(const char *reply, size_t reply_bytes, struct snapshot *snapshot)
{
	cJSON *status = cJSON_ParseWithLength(reply, reply_bytes);

	memset(snapshot, 0, sizeof(*snapshot));
	if (strcmp(text_field(status, "status"), "ok") == 0 && field(status, "owner") != NULL)
		read_status(status, snapshot);
	else if (cJSON_IsArray(field(status, "queues")))
		read_queue(cJSON_GetArrayItem(field(status, "queues"), 0), snapshot);
	cJSON_Delete(status);
}

static int run_child(void *argument, size_t index, struct worker *self)
{
	const struct observer *observer = argument;
	const int fd = observer->fds[CHILD];
	struct requester requester = { observer->endpoint, .reconnect_ms = RECONNECT_MS };
	cJSON *envelope = cJSON_CreateObject();
	struct response response;
	char *request;

	(void)index;
	(void)self;
	close(observer->fds[PARENT]);
	cJSON_AddStringToObject(envelope, "action", observer->queue ? "QUEUES" : "STATUS");
	cJSON_AddStringToObject(envelope, observer->queue ? "queue_name" : "monitor_name",
	                        observer->name);
	if ((request = cJSON_PrintUnformatted(envelope)) == NULL)
		return ENOMEM;
	while (recv(fd, &response.request, sizeof(response.request), 0) > 0) {
		/* Skip to the latest request; the parent has stopped waiting for earlier ones. */
		while (recv(fd, &response.request, sizeof(response.request), MSG_DONTWAIT) > 0)
			continue;
		/* On an error the reply stays empty, which marks the snapshot as not known. There
		 * is no need to report a bad endpoint here, because the workers do. */
		zmq_msg_t reply;
		zmq_msg_init(&reply);
		requester_ask(&requester, request,
		              dmonitor_clock_now_ns() + REPLY_MS * DMONITOR_NS_PER_MS, &reply);
		observer_parse(zmq_msg_data(&reply), zmq_msg_size(&reply), &response.snapshot);
		zmq_msg_close(&reply);
		send(fd, &response, sizeof(response), MSG_NOSIGNAL);
	}
	return 0;
}

int observer_start(const char *endpoint, const char *name, bool queue, struct observer **result)
{
	struct observer *observer = calloc(1, sizeof(*observer));
	const struct workers_plan plan = {
		.count = 1, .run = run_child, .context = observer, .stop_fd = -1
	};
	int error;

	if (observer == NULL)
		return ENOMEM;
	*observer = (struct observer){ .endpoint = endpoint, .name = name, .queue = queue };
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, observer->fds) != 0) {
		error = errno;
		free(observer);
		return error;
	}
	error = workers_start(&plan, &observer->child);
	close(observer->fds[CHILD]);
	if (error != 0)
		observer_stop(&observer);
	else
		*result = observer;
	return error;
}

void observer_fetch(struct observer *observer, struct snapshot *snapshot)
{
	const int64_t deadline_ns = dmonitor_clock_now_ns() + FETCH_MS * DMONITOR_NS_PER_MS;
	const uint64_t request = ++observer->requests;
	struct pollfd polled = { .fd = observer->fds[PARENT], .events = POLLIN };
	struct response response;
	int64_t left_ns;

	memset(snapshot, 0, sizeof(*snapshot));
	send(polled.fd, &request, sizeof(request), MSG_NOSIGNAL | MSG_DONTWAIT);
	while ((left_ns = deadline_ns - dmonitor_clock_now_ns()) > 0 &&
	       poll(&polled, 1, (int)(left_ns / DMONITOR_NS_PER_MS)) > 0 &&
	       recv(polled.fd, &response, sizeof(response), 0) == sizeof(response))
		if (response.request == request) {
			memcpy(snapshot, &response.snapshot, sizeof(*snapshot));
			return;
		}
}

void observer_stop(struct observer **address)
{
	struct observer *observer = *address;

	*address = NULL;
	if (observer == NULL)
		return;
	workers_free(&observer->child);
	close(observer->fds[PARENT]);
	free(observer);
}
