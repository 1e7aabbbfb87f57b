/* etcd_gateway.c: see etcd_gateway.h. */
#include "etcd_gateway.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "etcd_grpc.h"

void etcd_key(char key[ETCD_KEY_BYTES], const char *format, ...)
{
	char name[ETCD_KEY_BYTES / 4 * 3 - 2];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(name, sizeof(name), format, arguments);
	va_end(arguments);
	etcd_encode(name, strlen(name), key);
}

int etcd_gateway_open(const char *endpoint, enum etcd_way way, struct etcd_gateway *gateway)
{
	int failure = etcd_http_open(endpoint, &gateway->http);
	if (failure == 0 && way == ETCD_GRPC)
		failure = etcd_grpc_open(endpoint, gateway->http, &gateway->grpc);
	return failure;
}

void etcd_gateway_close(struct etcd_gateway *gateway)
{
	etcd_grpc_close(gateway->grpc);
	etcd_http_close(gateway->http);
}

static int ask(struct etcd_gateway *gateway, const char *path, const char *request, cJSON **answer)
{
	const char *token;
	if (gateway->grpc == NULL)
		return etcd_http_ask(gateway->http, path, request, answer);
	int failure = etcd_grpc_ask(gateway->grpc, path, request, answer);
	if (failure == EKEYEXPIRED && (failure = etcd_http_token(gateway->http, true, &token)) == 0)
		failure = etcd_grpc_ask(gateway->grpc, path, request, answer);
	return failure;
}

int etcd_ask(struct etcd_gateway *gateway, const char *path, const char *request, cJSON **answer)
{
	cJSON *unwanted = NULL;
	const int failure = ask(gateway, path, request, answer != NULL ? answer : &unwanted);
	if (failure == 0)
		cJSON_Delete(unwanted);
	return failure;
}

/* Sum up a counter that etcd keeps for each of its methods. */
static int64_t sum(const char *text, const char *counter)
{
	int64_t total = 0;
	for (const char *at = text; (at = strstr(at, counter)) != NULL;) {
		at += strlen(counter);
		size_t length = strcspn(at, "\n");
		const char *value = memchr(at, '}', length);
		if (value != NULL && memmem(at, length, "\"LeaseKeepAlive\"", 16) == NULL)
			total += (int64_t)strtod(value + 1, NULL);
	}
	return total;
}

int etcd_messages(const char *endpoint, struct engine_messages *messages)
{
	struct etcd_http *http;
	const char *text;
	int failure = etcd_http_open(endpoint, &http);
	if (failure != 0)
		return failure;
	failure = etcd_http_get(http, "metrics", &text);
	if (failure == 0) {
		messages->received = sum(text, "\ngrpc_server_msg_received_total{");
		messages->sent = sum(text, "\ngrpc_server_msg_sent_total{");
	}
	etcd_http_close(http);
	return failure;
}
