/*
 * etcd_buffer.c: a bounded buffer in etcd. Items have keys with numbers that rise, and the key
 * "puts" has as many versions as there have been puts.
 *
 * A put or get is one transaction, tried with the number that is expected to be next. If it finds
 * the buffer full or empty, it puts the worker in a line like a lock's, of which only the first
 * watches the buffer.
 */
#include "etcd_line.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void name_item(const struct etcd_connection *etcd, int64_t number, char key[ETCD_KEY_BYTES])
{
	etcd_key(key, "%s/items/%016" PRIx64, etcd->name, (uint64_t)number);
}

/* End the request that begins with a comparison and what is done if it holds: leave the line. If it
 * does not hold: line up if all items before the expected one have been put, because then it is not
 * its number that was wrong; else look which it is. */
static void end_request(struct etcd_connection *etcd, size_t side, int length)
{
	char own[ETCD_KEY_BYTES];
	char first[ETCD_KEY_BYTES];
	char end[ETCD_KEY_BYTES];
	char leave[PART_BYTES] = "";
	char operations[PART_BYTES];
	etcd_own_key(etcd, side, own);
	if (etcd->lines[side].place != 0)
		snprintf(leave, sizeof(leave), ",{\"request_delete_range\":{\"key\":\"%s\"}}", own);
	etcd_line_up(etcd, side, operations);
	etcd_key(first, "%s/items/", etcd->name);
	etcd_key(end, "%s/items0", etcd->name);
	snprintf(etcd->request + length, etcd->request_bytes - (size_t)length,
	         "%s],\"failure\":[{\"request_txn\":{\"compare\":[{\"key\":\"%s\","
	         "\"target\":\"VERSION\",\"version\":%" PRId64 "}],\"success\":[%s],"
	         "\"failure\":[{\"request_range\":{\"key\":\"%s\"}},{\"request_range\":"
	         "{\"key\":\"%s\",\"range_end\":\"%s\",\"limit\":1,\"keys_only\":true}}]}}]}",
	         leave, etcd->puts, etcd->lines[side].next, operations, etcd->puts, first, end);
}

/* The number that the next item has, out of what was looked up for it. */
static int64_t next_of(size_t side, const cJSON *transaction)
{
	char name[ETCD_KEY_BYTES] = "";
	size_t length = 0;
	const char *first =
	    cJSON_GetStringValue(cJSON_GetObjectItem(etcd_found(transaction, 1), "key"));
	if (side == PUT || first == NULL ||
	    etcd_decode(first, name, sizeof(name) - 1, &length) != 0 || length < 16)
		return etcd_number(etcd_found(transaction, 0), "version");
	return strtoll(name + length - 16, NULL, 16);
}

/* Let the server do what the request says. *${answer} is NULL if it is to be tried again: another
 * worker was faster, or the buffer was full or empty, and may not be so any more. */
static int attempt(struct etcd_connection *etcd, size_t side, const char *obstacle, cJSON **answer)
{
	struct etcd_line *line = &etcd->lines[side];
	char before[ETCD_KEY_BYTES];
	cJSON *got;
	int failure = etcd_request(etcd, "kv/txn", &got);
	*answer = NULL;
	if (failure != 0)
		return failure;
	int64_t revision = etcd_revision(got);
	if (cJSON_IsTrue(cJSON_GetObjectItem(got, "succeeded"))) {
		line->place = 0;
		line->next++;
		etcd->token = revision;
		*answer = got;
		return etcd_watch_rest(etcd->watch);
	}
	const cJSON *inner = cJSON_GetObjectItem(
	    cJSON_GetArrayItem(cJSON_GetObjectItem(got, "responses"), 0), "response_txn");
	bool stuck = cJSON_IsTrue(cJSON_GetObjectItem(inner, "succeeded"));
	if (stuck)
		failure = etcd_lined_up(line, inner, revision, before);
	else
		line->next = next_of(side, inner);
	cJSON_Delete(got);
	if (!stuck || failure != 0)
		return failure;
	if (before[0] != '\0')
		return etcd_watch_await(etcd->watch, before, ETCD_DELETION, revision);
	return etcd_watch_await(etcd->watch, obstacle, side == PUT ? ETCD_DELETION : ETCD_PUT,
	                        revision);
}

int etcd_put(void *connection, const void *item, size_t size_bytes)
{
	struct etcd_connection *etcd = connection;
	cJSON *answer = NULL;
	int failure = 0;
	if (ETCD_BASE64_BYTES(size_bytes) + REQUEST_BYTES > etcd->request_bytes)
		return EMSGSIZE;
	while (failure == 0 && answer == NULL) {
		int64_t number = etcd->lines[PUT].next;
		char key[ETCD_KEY_BYTES];
		char obstacle[ETCD_KEY_BYTES]; /* the item in whose room this one goes */
		name_item(etcd, number, key);
		name_item(etcd, number - etcd->capacity, obstacle);
		int length = snprintf(
		    etcd->request, etcd->request_bytes,
		    "{\"compare\":[{\"key\":\"%s\",\"target\":\"VERSION\",\"version\":%" PRId64
		    "},{\"key\":\"%s\",\"target\":\"CREATE\",\"create_revision\":0}],\"success\":["
		    "{\"request_put\":{\"key\":\"%s\"}},{\"request_put\":{\"key\":\"%s\","
		    "\"value\":\"",
		    etcd->puts, number, obstacle, etcd->puts, key);
		etcd_encode(item, size_bytes, etcd->request + length);
		length += (int)strlen(etcd->request + length);
		length +=
		    snprintf(etcd->request + length, etcd->request_bytes - (size_t)length, "\"}}");
		end_request(etcd, PUT, length);
		failure = attempt(etcd, PUT, obstacle, &answer);
	}
	cJSON_Delete(answer);
	return failure;
}

int etcd_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct etcd_connection *etcd = connection;
	cJSON *answer = NULL;
	int failure = 0;
	while (failure == 0 && answer == NULL) {
		char key[ETCD_KEY_BYTES];
		name_item(etcd, etcd->lines[GET].next, key);
		int length = snprintf(
		    etcd->request, etcd->request_bytes,
		    "{\"compare\":[{\"key\":\"%s\",\"target\":\"CREATE\",\"result\":\"GREATER\","
		    "\"create_revision\":0}],\"success\":[{\"request_delete_range\":"
		    "{\"key\":\"%s\",\"prev_kv\":true}}",
		    key, key);
		end_request(etcd, GET, length);
		failure = attempt(etcd, GET, etcd->puts, &answer);
	}
	if (failure != 0) {
		cJSON_Delete(answer);
		return failure;
	}
	const cJSON *deletion =
	    cJSON_GetObjectItem(cJSON_GetArrayItem(cJSON_GetObjectItem(answer, "responses"), 0),
	                        "response_delete_range");
	const char *value = cJSON_GetStringValue(cJSON_GetObjectItem(
	    cJSON_GetArrayItem(cJSON_GetObjectItem(deletion, "prev_kvs"), 0), "value"));
	failure = value != NULL ? etcd_decode(value, item, room_bytes, size_bytes) : EPROTO;
	cJSON_Delete(answer);
	return failure;
}
