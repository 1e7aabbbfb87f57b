/*
 * etcd_watch.c: watches keys through one gRPC stream, as etcd's own clients do. The JSON gateway
 * would need a connection for each watch.
 *
 * A watch always begins now, never at a revision that is past: those are served by a loop that
 * comes round every 100 ms. So who begins one has to look again if anything has changed meanwhile.
 */
#include "etcd_gateway.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"
#include "etcd_grpc.h"

struct etcd_watch {
	struct etcd_grpc *grpc;
	int64_t number;           /* of the present watch */
	char key[ETCD_KEY_BYTES]; /* "": there is none */
	bool awaited;             /* since the last rest */
};

int etcd_watch_open(const char *endpoint, struct etcd_http *http, struct etcd_watch **watch)
{
	struct etcd_watch *opened = calloc(1, sizeof(*opened));
	if (opened == NULL)
		return ENOMEM;
	int failure = etcd_grpc_open(endpoint, http, &opened->grpc);
	if (failure == 0)
		failure = etcd_grpc_begin(opened->grpc, "watch");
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
	free(watch);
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
	return etcd_grpc_send(watch->grpc, request);
}

static int begin(struct etcd_watch *watch, const char *key, enum etcd_change change)
{
	char request[ETCD_KEY_BYTES + 128];
	snprintf(request, sizeof(request),
	         "{\"create_request\":{\"key\":\"%s\",\"watch_id\":%" PRId64
	         ",\"filters\":[\"%s\"]}}",
	         key, ++watch->number, change == ETCD_PUT ? "NODELETE" : "NOPUT");
	sentence(watch->key, ETCD_KEY_BYTES, "%s", key);
	return etcd_grpc_send(watch->grpc, request);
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
		cJSON *result;
		if ((failure = etcd_grpc_next(watch->grpc, &result)) != 0)
			break;
		bool present = etcd_number(result, "watch_id") == watch->number;
		if (present && cJSON_IsTrue(cJSON_GetObjectItem(result, "canceled")))
			failure = EPROTO;
		changed = present && revision_of(result) > revision;
		cJSON_Delete(result);
	}
	return failure;
}

int etcd_watch_rest(struct etcd_watch *watch)
{
	int failure = watch->awaited ? 0 : end_present(watch);
	watch->awaited = false;
	return failure;
}
