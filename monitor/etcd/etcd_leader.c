/* etcd_leader.c: see etcd_leader.h. */
#include "etcd_leader.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../clock.h"

/* A lease's least, and how often a server that does not lead asks whether it may. */
enum { LEASE_S = 2 };
#define LOOK_NS (250 * DMONITOR_NS_PER_MS)

/* ----- Texts ----- */

/* In base64, with quotes. */
static void add_value(struct dmonitor_text *text, const void *bytes, size_t size_bytes)
{
	enum { PART = 3 * 256 };
	char part[ETCD_BASE64_BYTES(PART)];

	dmonitor_text_add(text, "\"", 1);
	for (size_t at = 0; at < size_bytes; at += PART) {
		const size_t left = size_bytes - at;

		etcd_encode((const char *)bytes + at, left < PART ? left : PART, part);
		dmonitor_text_add(text, part, strlen(part));
	}
	dmonitor_text_add(text, "\"", 1);
}

/* The key NAME/${prefix}${rest}; or, ${next}, the first one behind it. */
static void add_key(struct dmonitor_text *text, const struct etcd_leader *leader,
                    const char *prefix, const char *rest, bool next)
{
	struct dmonitor_text key = { .length = 0 };

	dmonitor_text_add(&key, leader->name, strlen(leader->name));
	dmonitor_text_add(&key, "/", 1);
	dmonitor_text_add(&key, prefix, strlen(prefix));
	dmonitor_text_add(&key, rest, strlen(rest));
	text->failed = text->failed || key.failed;
	add_value(text, key.bytes, key.failed ? 0 : key.length + next);
	dmonitor_text_fini(&key);
}

/* Those that begin with NAME/${prefix}. */
static void add_range(struct dmonitor_text *text, const struct etcd_leader *leader,
                      const char *prefix, const char *after)
{
	dmonitor_text_print(text, "\"key\":");
	add_key(text, leader, prefix, after == NULL ? "" : after, after != NULL);
	dmonitor_text_print(text, ",\"range_end\":");
	add_key(text, leader, prefix, "\xff", false);
}

static const char *comma(const struct dmonitor_text *operations)
{
	return operations->length > 0 ? "," : "";
}

void etcd_add_put(struct dmonitor_text *operations, const struct etcd_leader *leader,
                  const char *prefix, const char *rest, const void *bytes, size_t size_bytes)
{
	dmonitor_text_print(operations, "%s{\"request_%s\":{\"key\":", comma(operations),
	                    bytes == NULL ? "delete_range" : "put");
	add_key(operations, leader, prefix, rest, false);
	if (bytes != NULL) {
		dmonitor_text_print(operations, ",\"value\":");
		add_value(operations, bytes, size_bytes);
	}
	dmonitor_text_print(operations, "}}");
}

void etcd_add_clearing(struct dmonitor_text *operations, const struct etcd_leader *leader,
                       const char *prefix)
{
	dmonitor_text_print(operations, "%s{\"request_delete_range\":{", comma(operations));
	add_range(operations, leader, prefix, NULL);
	dmonitor_text_print(operations, "}}");
}

void etcd_add_group(struct dmonitor_text *operations, struct dmonitor_text *group)
{
	if (group->length > 0) {
		dmonitor_text_print(operations, "%s{\"request_txn\":{\"success\":[",
		                    comma(operations));
		dmonitor_text_add(operations, group->bytes, group->length);
		dmonitor_text_print(operations, "]}}");
	}
	operations->failed = operations->failed || group->failed;
	group->length = 0;
}

static const cJSON *first_of(const cJSON *range)
{
	return cJSON_GetArrayItem(cJSON_GetObjectItem(range, "kvs"), 0);
}

/* What the operation ${number} of a transaction has read. */
static cJSON *range_of(const cJSON *transaction, int number)
{
	const cJSON *responses = cJSON_GetObjectItem(transaction, "responses");

	return cJSON_GetObjectItem(cJSON_GetArrayItem(responses, number), "response_range");
}

/* Have ${text}, which is then freed, be answered at ${path}. */
static int ask(struct etcd_leader *leader, const char *path, struct dmonitor_text *text,
               cJSON **answer)
{
	int result =
	    text->failed ? ENOMEM : etcd_members_ask(leader->members, path, text->bytes, answer);

	dmonitor_text_fini(text);
	if (result == 0) {
		const int64_t revision =
		    etcd_number(cJSON_GetObjectItem(*answer, "header"), "revision");

		leader->revision = revision > leader->revision ? revision : leader->revision;
	}
	return result;
}

/* ----- Leading ----- */

/* Note the revision of the claim that stands, which is 0 if nobody leads. It is ours only under our
 * present lease: an earlier one that came late would end unnoticed. */
static int look(struct etcd_leader *leader, bool *is_ours)
{
	struct dmonitor_text text = { .length = 0 };
	cJSON *answer;
	const cJSON *key;
	int result;

	dmonitor_text_print(&text, "{\"key\":");
	add_key(&text, leader, "leader", "", false);
	dmonitor_text_print(&text, "}");
	result = ask(leader, "kv/range", &text, &answer);
	if (result != 0)
		return result;
	key = first_of(answer);
	leader->created = etcd_number(key, "create_revision");
	*is_ours = leader->lease != 0 && etcd_number(key, "lease") == leader->lease;
	cJSON_Delete(answer);
	return 0;
}

static int grant_lease(struct etcd_leader *leader)
{
	struct dmonitor_text text = { .length = 0 };
	const int64_t now_ns = dmonitor_clock_now_ns();
	cJSON *answer;
	int result;

	dmonitor_text_print(&text, "{\"TTL\":%d}", LEASE_S);
	result = ask(leader, "lease/grant", &text, &answer);
	if (result != 0)
		return result;
	leader->lease = etcd_number(answer, "ID");
	leader->renewed_ns = now_ns;
	cJSON_Delete(answer);
	return 0;
}

/* Put our claim where there is none. Whether it stands there, the next look tells. */
static int put_claim(struct etcd_leader *leader)
{
	struct dmonitor_text text = { .length = 0 };
	char host[HOST_NAME_MAX + 1] = ""; /* for operators */
	cJSON *answer;
	int result = grant_lease(leader);

	if (result != 0)
		return result;
	dmonitor_text_print(&text,
	                    "{\"compare\":[{\"target\":\"CREATE\",\"create_revision\":0,\"key\":");
	add_key(&text, leader, "leader", "", false);
	dmonitor_text_print(
	    &text,
	    "}],\"success\":[{\"request_put\":{\"lease\":\"%" PRId64 "\",\"key\":", leader->lease);
	add_key(&text, leader, "leader", "", false);
	dmonitor_text_print(&text, ",\"value\":");
	gethostname(host, sizeof(host));
	add_value(&text, host, strlen(host));
	dmonitor_text_print(&text, "}}]}");
	result = ask(leader, "kv/txn", &text, &answer);
	if (result == 0)
		cJSON_Delete(answer);
	return result;
}

/* How many turns there have been. */
static int count_turns(struct etcd_leader *leader)
{
	cJSON *rows;
	const int result = etcd_read(leader, "turn", NULL, &rows);

	if (result != 0)
		return result;
	leader->turns = etcd_number(cJSON_GetArrayItem(rows, 0), "version");
	cJSON_Delete(rows);
	return 0;
}

int etcd_lead(struct etcd_leader *leader)
{
	static bool troubled;
	bool is_ours = false;

	for (;;) {
		int result = look(leader, &is_ours);

		if (result == 0 && is_ours)
			result = count_turns(leader);
		else if (result == 0 && leader->created == 0)
			result = put_claim(leader);
		if (result == 0 && is_ours)
			return 0;
		if (result == EPROTO || result == EINVAL || result == EACCES || result == ENOMEM)
			return result;
		if (result != 0 && result != ESTALE && !troubled)
			fprintf(stderr, "monitor_server: cannot reach etcd; retrying: %s\n",
			        etcd_members_fault(leader->members));
		troubled = troubled || (result != 0 && result != ESTALE);
		if (result != 0 || leader->created != 0) {
			dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + LOOK_NS);
			return EAGAIN;
		}
	}
}

static int ask_of_lease(struct etcd_leader *leader, const char *path, cJSON **answer)
{
	struct dmonitor_text text = { .length = 0 };

	dmonitor_text_print(&text, "{\"ID\":\"%" PRId64 "\"}", leader->lease);
	return ask(leader, path, &text, answer);
}

void etcd_lead_no_more(struct etcd_leader *leader)
{
	cJSON *answer;

	if (leader->lease != 0 && ask_of_lease(leader, "lease/revoke", &answer) == 0)
		cJSON_Delete(answer);
}

int etcd_renew(struct etcd_leader *leader)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	cJSON *answer;
	int64_t left_s;
	int result = ask_of_lease(leader, "lease/keepalive", &answer);

	if (result != 0)
		return result;
	left_s = etcd_number(cJSON_GetObjectItem(answer, "result"), "TTL");
	cJSON_Delete(answer);
	if (left_s <= 0)
		return ESTALE;
	leader->renewed_ns = now_ns;
	return 0;
}

/* ----- Turns ----- */

/* Begin a transaction that only the leader can take. */
static void begin(struct dmonitor_text *text, const struct etcd_leader *leader)
{
	dmonitor_text_print(text,
	                    "{\"compare\":[{\"target\":\"CREATE\",\"create_revision\":\"%" PRId64
	                    "\",\"key\":",
	                    leader->created);
	add_key(text, leader, "leader", "", false);
	dmonitor_text_print(text, "}");
}

static void add_reading(struct dmonitor_text *text, const struct etcd_leader *leader,
                        const char *key)
{
	dmonitor_text_print(text, "{\"request_range\":{\"key\":");
	add_key(text, leader, key, "", false);
	dmonitor_text_print(text, "}}");
}

/* Whether the turn that was refused had been taken before, and its answer lost. */
static bool was_taken(const struct etcd_leader *leader, const cJSON *answer)
{
	return etcd_number(first_of(range_of(answer, 0)), "create_revision") == leader->created &&
	       etcd_number(first_of(range_of(answer, 1)), "version") == leader->turns + 1;
}

int etcd_take_turn(struct etcd_leader *leader, const char *value, const char *operations)
{
	struct dmonitor_text text = { .length = 0 };
	cJSON *answer;
	bool taken;
	int result;

	begin(&text, leader);
	dmonitor_text_print(
	    &text, ",{\"target\":\"VERSION\",\"version\":\"%" PRId64 "\",\"key\":", leader->turns);
	add_key(&text, leader, "turn", "", false);
	dmonitor_text_print(&text, "}],\"success\":[{\"request_put\":{\"key\":");
	add_key(&text, leader, "turn", "", false);
	dmonitor_text_print(&text, ",\"value\":");
	add_value(&text, value, strlen(value));
	dmonitor_text_print(&text, "}}%s", operations[0] == '\0' ? "" : ",");
	dmonitor_text_add(&text, operations, strlen(operations));
	dmonitor_text_print(&text, "],\"failure\":[");
	add_reading(&text, leader, "leader");
	dmonitor_text_print(&text, ",");
	add_reading(&text, leader, "turn");
	dmonitor_text_print(&text, "]}");
	result = ask(leader, "kv/txn", &text, &answer);
	if (result != 0)
		return result;
	taken = cJSON_IsTrue(cJSON_GetObjectItem(answer, "succeeded")) || was_taken(leader, answer);
	cJSON_Delete(answer);
	leader->turns += taken;
	return taken ? 0 : ESTALE;
}

int etcd_read(struct etcd_leader *leader, const char *prefix, const char *after, cJSON **rows)
{
	struct dmonitor_text text = { .length = 0 };
	cJSON *answer, *found = NULL;
	int result;

	begin(&text, leader);
	dmonitor_text_print(&text, "],\"success\":[{\"request_range\":{\"limit\":\"%" PRId64 "\",",
	                    leader->page);
	add_range(&text, leader, prefix, after);
	dmonitor_text_print(&text, "}}]}");
	result = ask(leader, "kv/txn", &text, &answer);
	/* Values may be large. */
	if (result == ETIMEDOUT && leader->page > 1)
		leader->page /= 2;
	if (result != 0)
		return result;
	if (cJSON_IsTrue(cJSON_GetObjectItem(answer, "succeeded"))) {
		found = cJSON_DetachItemFromObject(range_of(answer, 0), "kvs");
		if (found == NULL)
			found = cJSON_CreateArray();
	}
	cJSON_Delete(answer);
	*rows = found;
	return found == NULL ? ESTALE : 0;
}
