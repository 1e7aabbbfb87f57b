/* etcd_grpc.c: a minimal gRPC client for etcd. nghttp2 implements HTTP/2; this file adds gRPC's
 * framing: length-prefixed messages, followed by a status. */
#include "etcd_grpc.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <nghttp2/nghttp2.h>

#include "monitor/base/sentence.h"
#include "perf/engines/dial.h"
#include "etcd_protobuf.h"

enum { PREFIX_BYTES = 5, READ_BYTES = 65536, WINDOW_BYTES = 1 << 24, TEXT_BYTES = 512 };

struct etcd_grpc {
	struct etcd_http *http; /* has the authentication token, and gets error messages */
	int socket;
	nghttp2_session *session;
	char authority[TEXT_BYTES]; /* HOST:PORT */
	const struct etcd_method *method;
	int32_t stream;           /* the HTTP/2 stream of the current call */
	bool streaming;           /* the client may send further messages */
	bool ended;               /* the server has closed the stream */
	int status;               /* the gRPC status code; -1 until it arrives */
	char message[TEXT_BYTES]; /* the server's explanation of the status */
	struct dmonitor_bytes output;
	size_t sent_bytes;
	struct dmonitor_bytes input;
};

static ssize_t provide_data(nghttp2_session *session, int32_t stream, uint8_t *to, size_t room,
                            uint32_t *flags, nghttp2_data_source *source, void *context)
{
	struct etcd_grpc *grpc = context;
	size_t left = grpc->output.end - grpc->sent_bytes;
	size_t given = left < room ? left : room;
	(void)session, (void)stream, (void)source;
	if (given == 0 && grpc->streaming)
		return NGHTTP2_ERR_DEFERRED;
	memcpy(to, grpc->output.bytes + grpc->sent_bytes, given);
	grpc->sent_bytes += given;
	if (given == left && !grpc->streaming)
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)given;
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *bytes,
                   size_t size_bytes, void *context)
{
	struct etcd_grpc *grpc = context;
	(void)session, (void)flags;
	if (stream != grpc->stream)
		return 0;
	if (!dmonitor_bytes_make_room(&grpc->input, size_bytes))
		return NGHTTP2_ERR_CALLBACK_FAILURE;
	dmonitor_bytes_put(&grpc->input, bytes, size_bytes);
	return 0;
}

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name,
                     size_t name_bytes, const uint8_t *value, size_t value_bytes, uint8_t flags,
                     void *context)
{
	struct etcd_grpc *grpc = context;
	(void)session, (void)frame, (void)name_bytes, (void)value_bytes, (void)flags;
	if (strcmp((const char *)name, "grpc-status") == 0)
		grpc->status = atoi((const char *)value);
	if (strcmp((const char *)name, "grpc-message") == 0)
		sentence(grpc->message, sizeof(grpc->message), "%s", (const char *)value);
	return 0;
}

static int on_stream_close(nghttp2_session *session, int32_t stream, uint32_t code, void *context)
{
	struct etcd_grpc *grpc = context;
	(void)session, (void)code;
	grpc->ended |= stream == grpc->stream;
	return 0;
}

/* Create the HTTP/2 session. Returns 0 or ENOMEM. */
static int begin_session(struct etcd_grpc *grpc)
{
	const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_ENABLE_PUSH, 0 },
		{ NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW_BYTES },
	};
	nghttp2_session_callbacks *callbacks;
	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		return ENOMEM;
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_close);
	int failure = nghttp2_session_client_new(&grpc->session, callbacks, grpc);
	nghttp2_session_callbacks_del(callbacks);
	if (failure == 0)
		failure = nghttp2_submit_settings(grpc->session, NGHTTP2_FLAG_NONE, settings, 2);
	if (failure == 0)
		failure = nghttp2_session_set_local_window_size(grpc->session, NGHTTP2_FLAG_NONE, 0,
		                                                WINDOW_BYTES);
	return failure == 0 ? 0 : ENOMEM;
}

int etcd_grpc_open(const char *endpoint, struct etcd_http *http, struct etcd_grpc **grpc)
{
	const char *authority = strstr(endpoint, "://");
	struct etcd_grpc *opened = calloc(1, sizeof(*opened));
	if (opened == NULL)
		return ENOMEM;
	sentence(opened->authority, TEXT_BYTES, "%s", authority != NULL ? authority + 3 : endpoint);
	opened->socket = -1;
	opened->http = http;
	int failure = dial(endpoint, &opened->socket);
	if (failure == 0)
		failure = begin_session(opened);
	if (failure == 0)
		*grpc = opened;
	else
		etcd_grpc_close(opened);
	return failure;
}

void etcd_grpc_close(struct etcd_grpc *grpc)
{
	if (grpc == NULL)
		return;
	nghttp2_session_del(grpc->session);
	if (grpc->socket != -1)
		close(grpc->socket);
	free(grpc->output.bytes);
	free(grpc->input.bytes);
	free(grpc);
}

static int flush(struct etcd_grpc *grpc)
{
	const uint8_t *bytes;
	ssize_t length;
	while ((length = nghttp2_session_mem_send(grpc->session, &bytes)) > 0) {
		while (length > 0) {
			ssize_t sent = send(grpc->socket, bytes, (size_t)length, MSG_NOSIGNAL);
			if (sent == -1 && errno != EINTR)
				return errno;
			bytes += sent > 0 ? sent : 0;
			length -= sent > 0 ? sent : 0;
		}
	}
	return length == 0 ? 0 : ECONNABORTED;
}

/* Flush the output, then wait for input and process it. */
static int exchange(struct etcd_grpc *grpc)
{
	unsigned char bytes[READ_BYTES];
	int failure = flush(grpc);
	if (failure != 0)
		return failure;
	ssize_t length = recv(grpc->socket, bytes, sizeof(bytes), 0);
	if (length <= 0)
		return length == 0 ? ECONNRESET : errno == EINTR ? 0 : errno;
	return nghttp2_session_mem_recv(grpc->session, bytes, (size_t)length) == length
	           ? 0
	           : ECONNABORTED;
}

static int append_message(struct etcd_grpc *grpc, const char *request)
{
	if (grpc->sent_bytes == grpc->output.end)
		grpc->sent_bytes = grpc->output.end = 0;
	size_t begin = grpc->output.end;
	if (!dmonitor_bytes_make_room(&grpc->output, PREFIX_BYTES))
		return ENOMEM;
	grpc->output.end += PREFIX_BYTES;
	cJSON *object = cJSON_Parse(request);
	int failure = object == NULL
	                  ? EPROTO
	                  : etcd_protobuf_encode(grpc->method->request, object, &grpc->output);
	cJSON_Delete(object);
	if (failure != 0)
		return failure;
	size_t size = grpc->output.end - begin - PREFIX_BYTES;
	grpc->output.bytes[begin] = 0; /* the compression flag */
	for (size_t i = 0; i < 4; i++)
		grpc->output.bytes[begin + 1 + i] = (unsigned char)(size >> (24 - 8 * i));
	return 0;
}

#define HEADER(name, value)                                                                        \
	{                                                                                          \
		(uint8_t *)(uintptr_t)(name), (uint8_t *)(uintptr_t)(value), strlen(name),         \
		    strlen(value), NGHTTP2_NV_FLAG_NO_COPY_NAME                                    \
	}

/* Start a call. The messages in the output buffer become its body. */
static int call(struct etcd_grpc *grpc, const struct etcd_method *method, bool streaming)
{
	const char *token;
	const int failure = etcd_http_token(grpc->http, false, &token);
	if (failure != 0)
		return failure;
	const nghttp2_nv headers[] = { HEADER(":method", "POST"),
		                       HEADER(":scheme", "http"),
		                       HEADER(":path", method->method),
		                       HEADER(":authority", grpc->authority),
		                       HEADER("content-type", "application/grpc"),
		                       HEADER("te", "trailers"),
		                       HEADER("token", token != NULL ? token : "") };
	const nghttp2_data_provider provider = { .read_callback = provide_data };
	grpc->streaming = streaming;
	grpc->ended = false;
	grpc->status = -1;
	grpc->input.end = 0;
	grpc->stream = nghttp2_submit_request(
	    grpc->session, NULL, headers, sizeof(headers) / sizeof(headers[0]) - (token == NULL),
	    &provider, NULL);
	return grpc->stream > 0 ? 0 : ECONNABORTED;
}

/* Decode the next message into *${message}, which the caller frees; NULL if it is incomplete. */
static int take_message(struct etcd_grpc *grpc, cJSON **message)
{
	const unsigned char *bytes = grpc->input.bytes;
	size_t size = 0;
	*message = NULL;
	if (grpc->input.end < PREFIX_BYTES)
		return 0;
	for (size_t i = 1; i < PREFIX_BYTES; i++)
		size = size << 8 | bytes[i];
	if (grpc->input.end - PREFIX_BYTES < size)
		return 0;
	*message = etcd_protobuf_decode(grpc->method->reply, bytes + PREFIX_BYTES, size);
	grpc->input.end -= PREFIX_BYTES + size;
	memmove(grpc->input.bytes, bytes + PREFIX_BYTES + size, grpc->input.end);
	return *message != NULL ? 0 : EPROTO;
}

int etcd_grpc_ask(struct etcd_grpc *grpc, const char *path, const char *request, cJSON **reply)
{
	grpc->method = etcd_method(path);
	int failure = grpc->method != NULL ? append_message(grpc, request) : EINVAL;
	if (failure == 0)
		failure = call(grpc, grpc->method, false);
	while (failure == 0 && !grpc->ended)
		failure = exchange(grpc);
	if (failure == 0 && grpc->status != 0)
		failure = etcd_http_refusal(grpc->http, grpc->status, grpc->message);
	if (failure == 0)
		failure = take_message(grpc, reply);
	return failure == 0 && *reply == NULL ? EPROTO : failure;
}

int etcd_grpc_begin(struct etcd_grpc *grpc, const char *path)
{
	grpc->method = etcd_method(path);
	int failure = grpc->method != NULL ? call(grpc, grpc->method, true) : EINVAL;
	return failure == 0 ? flush(grpc) : failure;
}

int etcd_grpc_send(struct etcd_grpc *grpc, const char *request)
{
	int failure = append_message(grpc, request);
	/* This fails harmlessly if the stream is not waiting for data. */
	if (failure == 0)
		(void)nghttp2_session_resume_data(grpc->session, grpc->stream);
	return failure == 0 ? flush(grpc) : failure;
}

int etcd_grpc_next(struct etcd_grpc *grpc, cJSON **message)
{
	int failure = take_message(grpc, message);
	while (failure == 0 && *message == NULL) {
		failure = grpc->ended ? ECONNABORTED : exchange(grpc);
		if (failure == 0)
			failure = take_message(grpc, message);
	}
	return failure;
}
