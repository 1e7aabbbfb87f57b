/*
 * etcd_watch.c: watches over a WebSocket, which etcd's gateway offers beside plain HTTP. There a
 * watch is a message in a stream that stays, as in etcd's own clients, and not a connection.
 *
 * A watch always begins now, never at a revision that is past: those are served by a loop that
 * comes round every 100 ms. So who begins one has to look again if anything has changed meanwhile.
 */
#include "etcd_gateway.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "monitor/base/sentence.h"
#include "monitor/wire/bytes.h"
#include "etcd_grpc.h"

enum { ROOM_BYTES = 4096, CONNECT_MS = 5000, TEXT = 0x81, PING = 0x89, PONG = 0x8a };

struct etcd_watch {
	struct etcd_grpc *grpc; /* has the stream; NULL: it is a WebSocket */
	CURL *curl;
	int64_t number;              /* of the present watch */
	char key[ETCD_KEY_BYTES];    /* "": there is none */
	bool awaited;                /* since the last rest */
	struct dmonitor_bytes input; /* received and not used yet */
};

static int await_socket(struct etcd_watch *watch, short events)
{
	curl_socket_t socket = CURL_SOCKET_BAD;
	curl_easy_getinfo(watch->curl, CURLINFO_ACTIVESOCKET, &socket);
	struct pollfd polled = { .fd = socket, .events = events };
	return poll(&polled, 1, -1) == -1 && errno != EINTR ? errno : 0;
}

static int send_all(struct etcd_watch *watch, const void *bytes, size_t size_bytes)
{
	const char *from = bytes;
	while (size_bytes > 0) {
		size_t sent = 0;
		CURLcode code = curl_easy_send(watch->curl, from, size_bytes, &sent);
		int failure = code == CURLE_AGAIN ? await_socket(watch, POLLOUT)
		              : code != CURLE_OK  ? ECONNABORTED
		                                  : 0;
		if (failure != 0)
			return failure;
		from += sent;
		size_bytes -= sent;
	}
	return 0;
}

/* Take in what has come, or wait for it. */
static int receive(struct etcd_watch *watch)
{
	struct dmonitor_bytes *input = &watch->input;
	if (!dmonitor_bytes_make_room(input, ROOM_BYTES))
		return ENOMEM;
	while (true) {
		size_t got = 0;
		CURLcode code = curl_easy_recv(watch->curl, input->bytes + input->end,
		                               input->room - input->end, &got);
		if (code == CURLE_OK) {
			input->end += got;
			return got > 0 ? 0 : ECONNABORTED;
		}
		int failure = code == CURLE_AGAIN ? await_socket(watch, POLLIN) : ECONNABORTED;
		if (failure != 0)
			return failure;
	}
}

/* A client has to mask what it sends; a mask of zeros changes nothing. */
static int send_frame(struct etcd_watch *watch, int kind, const char *text, size_t length)
{
	unsigned char frame[ETCD_KEY_BYTES + 256];
	size_t head = length < 126 ? 2 : 4;
	if (head + 4 + length > sizeof(frame))
		return EMSGSIZE;
	memset(frame, 0, head + 4);
	frame[0] = (unsigned char)kind;
	frame[1] = (unsigned char)(0x80 | (head == 2 ? length : 126));
	if (head == 4) {
		frame[2] = (unsigned char)(length >> 8);
		frame[3] = (unsigned char)length;
	}
	memcpy(frame + head + 4, text, length);
	return send_all(watch, frame, head + 4 + length);
}

/* The size of the frame that comes next, and of its head; 0: too little of it is there. */
static size_t measure_frame(const unsigned char *bytes, size_t length, size_t *head)
{
	if (length < 2)
		return 0;
	*head = bytes[1] < 126 ? 2 : bytes[1] == 126 ? 4 : 10;
	if (length < *head)
		return 0;
	size_t size = *head == 2 ? bytes[1] : 0;
	for (size_t i = 2; i < *head; i++)
		size = size << 8 | bytes[i];
	return length - *head < size ? 0 : *head + size;
}

/* The next message, to be deleted. */
static int next(struct etcd_watch *watch, cJSON **message)
{
	int failure = 0;
	*message = NULL;
	while (failure == 0 && *message == NULL) {
		size_t head;
		const unsigned char *frame = watch->input.bytes + watch->input.at;
		size_t size = measure_frame(frame, dmonitor_bytes_size(&watch->input), &head);
		if (size == 0) {
			failure = receive(watch);
			continue;
		}
		const char *text = (const char *)frame + head;
		if (frame[0] == TEXT)
			*message = cJSON_ParseWithLength(text, size - head);
		if (frame[0] == PING)
			failure = send_frame(watch, PONG, text, size - head);
		else if (*message == NULL)
			failure = frame[0] == TEXT ? EPROTO : ECONNABORTED;
		watch->input.at += size;
	}
	return failure;
}

static int shake_hands(struct etcd_watch *watch, const char *place)
{
	char request[1024];
	snprintf(request, sizeof(request),
	         "GET /v3/watch HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\n"
	         "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
	         "Sec-WebSocket-Key: cGVyZm9ybWFuY2VfdGVzdA==\r\n\r\n",
	         place);
	int failure = send_all(watch, request, strlen(request));
	const char *end = NULL;
	while (failure == 0 && end == NULL) {
		failure = receive(watch);
		if (failure == 0)
			end = memmem(watch->input.bytes, watch->input.end, "\r\n\r\n", 4);
	}
	if (failure != 0)
		return failure;
	bool agreed = strncmp((const char *)watch->input.bytes, "HTTP/1.1 101", 12) == 0;
	watch->input.at = (size_t)(end + 4 - (const char *)watch->input.bytes);
	return agreed ? 0 : EPROTO;
}

static int open_grpc(const char *endpoint, struct etcd_http *http, struct etcd_watch *watch)
{
	int failure = etcd_grpc_open(endpoint, http, &watch->grpc);
	return failure == 0 ? etcd_grpc_begin(watch->grpc, "watch") : failure;
}

static int open_socket(const char *endpoint, struct etcd_watch *opened)
{
	char url[512];
	const char *place = strstr(endpoint, "://");
	place = place != NULL ? place + 3 : endpoint;
	opened->curl = curl_easy_init();
	if (opened->curl == NULL)
		return ENOMEM;
	sentence(url, sizeof(url), "http://%s", place);
	curl_easy_setopt(opened->curl, CURLOPT_URL, url);
	curl_easy_setopt(opened->curl, CURLOPT_PROXY, "");
	curl_easy_setopt(opened->curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_TCP_NODELAY, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	curl_easy_setopt(opened->curl, CURLOPT_CONNECT_ONLY, 1L);
	return curl_easy_perform(opened->curl) == CURLE_OK ? shake_hands(opened, place)
	                                                   : ECONNREFUSED;
}

int etcd_watch_open(const char *endpoint, enum etcd_way way, struct etcd_http *http,
                    struct etcd_watch **watch)
{
	struct etcd_watch *opened = calloc(1, sizeof(*opened));
	if (opened == NULL)
		return ENOMEM;
	/* The gateway does not pass a WebSocket's authentication token on. */
	const bool signed_in =
	    etcd_variable("ETCDCTL_USER") != NULL && !etcd_http_user_is_ignored(http);
	int failure = way == ETCD_GRPC || signed_in ? open_grpc(endpoint, http, opened)
	                                            : open_socket(endpoint, opened);
	if (failure == 0)
		*watch = opened;
	else
		etcd_watch_close(opened);
	return failure;
}

void etcd_watch_close(struct etcd_watch *watch)
{
	if (watch == NULL)
		return;
	etcd_grpc_close(watch->grpc);
	curl_easy_cleanup(watch->curl);
	free(watch->input.bytes);
	free(watch);
}

static int ask(struct etcd_watch *watch, const char *request)
{
	return watch->grpc != NULL ? etcd_grpc_send(watch->grpc, request)
	                           : send_frame(watch, TEXT, request, strlen(request));
}

/* Nobody waits for the answer: it has the number of a watch that is past. */
static int end_present(struct etcd_watch *watch)
{
	char request[64];
	if (watch->key[0] == '\0')
		return 0;
	watch->key[0] = '\0';
	snprintf(request, sizeof(request), "{\"cancel_request\":{\"watch_id\":%" PRId64 "}}",
	         watch->number);
	return ask(watch, request);
}

static int begin(struct etcd_watch *watch, const char *key, enum etcd_change change)
{
	char request[ETCD_KEY_BYTES + 128];
	snprintf(request, sizeof(request),
	         "{\"create_request\":{\"key\":\"%s\",\"watch_id\":%" PRId64
	         ",\"filters\":[\"%s\"]}}",
	         key, ++watch->number, change == ETCD_PUT ? "NODELETE" : "NOPUT");
	sentence(watch->key, ETCD_KEY_BYTES, "%s", key);
	return ask(watch, request);
}

/* The revision of the latest change that ${result} tells, or at which the watch began. */
static int64_t revision_of(const cJSON *result)
{
	const cJSON *events = cJSON_GetObjectItem(result, "events");
	const cJSON *last = cJSON_GetArrayItem(events, cJSON_GetArraySize(events) - 1);
	return last != NULL ? etcd_number(cJSON_GetObjectItem(last, "kv"), "mod_revision")
	                    : etcd_number(cJSON_GetObjectItem(result, "header"), "revision");
}

int etcd_watch_await(struct etcd_watch *watch, const char *key, enum etcd_change change,
                     int64_t revision)
{
	int failure = 0;
	watch->awaited = true;
	if (strcmp(watch->key, key) != 0) {
		failure = end_present(watch);
		if (failure == 0)
			failure = begin(watch, key, change);
	}
	for (bool changed = false; failure == 0 && !changed;) {
		cJSON *message;
		failure = watch->grpc != NULL ? etcd_grpc_next(watch->grpc, &message)
		                              : next(watch, &message);
		if (failure != 0)
			break;
		const cJSON *result =
		    watch->grpc != NULL ? message : cJSON_GetObjectItem(message, "result");
		bool present = etcd_number(result, "watch_id") == watch->number;
		if (result == NULL ||
		    (present && cJSON_IsTrue(cJSON_GetObjectItem(result, "canceled"))))
			failure = EPROTO;
		changed = present && revision_of(result) > revision;
		cJSON_Delete(message);
	}
	return failure;
}

int etcd_watch_rest(struct etcd_watch *watch)
{
	int failure = watch->awaited ? 0 : end_present(watch);
	watch->awaited = false;
	return failure;
}
