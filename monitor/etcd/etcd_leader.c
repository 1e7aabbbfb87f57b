/* etcd_leader.c: elects the active server through etcd, and lets only that server write. */
#include "etcd_leader.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "monitor/base/clock.h"

enum { LEASE_S = 2, PROCESS_BYTES = HOST_NAME_MAX + 32 };

static const char *const phases[] = { " starting", " active", " stopped", "" };

/* Send the request ${text} to ${path}, and free it. ${response} may be NULL. */
static int post(struct etcd_leader *leader, const char *path, struct dmonitor_text *text,
                int64_t work_ms, cJSON **response)
{
	cJSON *unused = NULL;
	const int result = text->failed
	                       ? ENOMEM
	                       : etcd_members_post(leader->members, path, text->bytes, work_ms,
	                                           response == NULL ? &unused : response);

	cJSON_Delete(unused);
	dmonitor_text_fini(text);
	return result;
}

static void append(struct dmonitor_text *text, const struct dmonitor_text *more)
{
	if (more->length > 0)
		dmonitor_text_add(text, more->bytes, more->length);
	text->failed = text->failed || more->failed;
}

int etcd_transact(struct etcd_leader *leader, struct dmonitor_text *operations, int64_t work_ms,
                  cJSON **response)
{
	struct dmonitor_text text = { .length = 0 };

	dmonitor_text_print(&text, "{\"success\":[");
	append(&text, operations);
	dmonitor_text_print(&text, "]}");
	dmonitor_text_fini(operations);
	return post(leader, "kv/txn", &text, work_ms, response);
}

/* Begin a transaction that requires the leader key, and ${key} if given, to be unchanged. */
static struct dmonitor_text begin(const struct etcd_leader *leader, const char *key,
                                  int64_t revision)
{
	struct dmonitor_text text = { .length = 0 };

	dmonitor_text_print(&text, "{\"compare\":[");
	etcd_add_unchanged(&text, leader->name, "leader", leader->claim.revision);
	if (key != NULL)
		etcd_add_unchanged(&text, leader->name, key, revision);
	dmonitor_text_print(&text, "],\"success\":[");
	return text;
}

static int commit(struct etcd_leader *leader, struct dmonitor_text *text, cJSON **response)
{
	dmonitor_text_print(text, "]}");
	return post(leader, "kv/txn", text, 0, response);
}

/* Request the deletion of all our keys, on a condition that is never true (revision -1). etcd
 * checks permissions before conditions, so this tests write access and deletes nothing. */
int etcd_check_permission(struct etcd_leader *leader)
{
	struct dmonitor_text text = begin(leader, "turn", -1);

	etcd_add_clearing(&text, leader->name, "");
	return commit(leader, &text, NULL);
}

/* ----- Leases ----- */

static int grant_lease(struct etcd_leader *leader)
{
	struct dmonitor_text text = { .length = 0 };
	const int64_t now_ns = dmonitor_clock_boot_ns();
	cJSON *response;
	int result;

	dmonitor_text_print(&text, "{\"TTL\":%d}", LEASE_S);
	result = post(leader, "lease/grant", &text, 0, &response);
	if (result != 0)
		return result;
	leader->lease = etcd_number(response, "ID");
	leader->renewed_ns = now_ns;
	cJSON_Delete(response);
	return 0;
}

static int revoke_lease(struct etcd_leader *leader, int64_t lease)
{
	struct dmonitor_text text = { .length = 0 };
	int result;

	if (lease == 0)
		return 0;
	dmonitor_text_print(&text, "{\"ID\":\"%" PRId64 "\"}", lease);
	result = post(leader, "lease/revoke", &text, 0, NULL);
	return result == ESTALE ? 0 : result;
}

/* ----- Stepping down ----- */

static const char *this_process(char text[PROCESS_BYTES])
{
	char host[HOST_NAME_MAX + 1] = "";

	gethostname(host, sizeof(host));
	snprintf(text, PROCESS_BYTES, "%s (pid %d)", host, getpid());
	return text;
}

int etcd_request_step_down(struct etcd_leader *leader)
{
	const int result = grant_lease(leader);
	struct dmonitor_text text;

	if (result != 0)
		return result;
	text = begin(leader, NULL, 0);
	etcd_add_put(&text, leader->name, "step-down", "", leader->lease);
	return commit(leader, &text, NULL);
}

int etcd_volunteer(struct etcd_leader *leader)
{
	char process[PROCESS_BYTES];
	struct dmonitor_text text;

	if (leader->step_down.revision <= leader->claim.revision || etcd_has_successor(leader))
		return 0;
	text = begin(leader, "step-down", leader->step_down.revision);
	etcd_add_put(&text, leader->name, "step-down", this_process(process),
	             leader->step_down.lease);
	return commit(leader, &text, NULL);
}

/* Whether a standby has volunteered to take over after --step-down. Ignore a request that is older
 * than the leader key: it was meant for an earlier leader. */
bool etcd_has_successor(const struct etcd_leader *leader)
{
	return leader->step_down.revision > leader->claim.revision &&
	       leader->step_down.value[0] != '\0';
}

/* Whether to stay out of the election because --step-down has chosen another standby. That standby
 * may have died, so wait for it only until ETCD_FENCE_NS after the last leader's write. */
static bool must_yield(const struct etcd_leader *leader)
{
	char process[PROCESS_BYTES];

	return etcd_has_successor(leader) &&
	       strcmp(leader->step_down.value, this_process(process)) != 0 &&
	       dmonitor_clock_boot_ns() < leader->turn_seen_ns + ETCD_FENCE_NS;
}

/* ----- Leading ----- */

/* Whether we hold the leader key. A key under an earlier lease of ours does not count, because we
 * no longer renew that lease. */
static bool claim_is_ours(const struct etcd_leader *leader)
{
	return leader->lease != 0 && leader->claim.lease == leader->lease;
}

int etcd_poll(struct etcd_leader *leader)
{
	struct dmonitor_text reads = { .length = 0 };
	const int64_t known_turn = leader->turn.revision;
	cJSON *response;
	char *phase;
	int result;

	etcd_add_get(&reads, leader->name, "leader");
	etcd_add_get(&reads, leader->name, "turn");
	etcd_add_get(&reads, leader->name, "server");
	etcd_add_get(&reads, leader->name, "step-down");
	result = etcd_transact(leader, &reads, 0, &response);
	if (result != 0)
		return result;
	leader->claim = etcd_key_of(response, 0);
	leader->turn = etcd_key_of(response, 1);
	leader->server = etcd_key_of(response, 2);
	leader->step_down = etcd_key_of(response, 3);
	cJSON_Delete(response);
	if (leader->turn.revision != known_turn)
		leader->turn_seen_ns = dmonitor_clock_boot_ns();
	if (leader->claim.lease != 0 && !claim_is_ours(leader))
		leader->rival = leader->claim;
	leader->pieces = strtoull(leader->turn.value, &phase, 10);
	leader->phase = ETCD_STARTING;
	while (leader->phase != ETCD_NO_PHASE && strcmp(phase, phases[leader->phase]) != 0)
		leader->phase++;
	return 0;
}

static int put_claim(struct etcd_leader *leader)
{
	char process[PROCESS_BYTES];
	struct dmonitor_text text;
	int result = grant_lease(leader);

	if (result != 0)
		return result;
	text = begin(leader, NULL, 0);
	etcd_add_put(&text, leader->name, "leader", this_process(process), leader->lease);
	result = commit(leader, &text, NULL);
	return result != 0 ? result : etcd_poll(leader);
}

/* Delete the leader key. Needed if it was written by hand: without a lease it never expires. */
static int delete_claim(struct etcd_leader *leader)
{
	struct dmonitor_text text = begin(leader, NULL, 0);

	etcd_add_row(&text, leader->name, "", &(struct dmonitor_row){ .key = "leader" });
	return commit(leader, &text, NULL);
}

/* Set fence_ns, the time until which the previous leader may still believe that it leads. */
static int set_fence(struct etcd_leader *leader)
{
	int result = 0;

	if (leader->rival.revision > leader->turn.revision ||
	    (leader->phase == ETCD_NO_PHASE && leader->server.revision != 0)) {
		/* The previous leader may run release 0.2.0, which serves clients for as long as it
		 * has its lease. So revoke the lease, and allow time for it to notice. */
		result = revoke_lease(leader, leader->rival.lease);
		leader->fence_ns = dmonitor_clock_boot_ns() + ETCD_FENCE_NS;
	} else if (leader->phase != ETCD_STOPPED && leader->turn.revision != 0) {
		leader->fence_ns = leader->turn_seen_ns + ETCD_FENCE_NS;
	}
	return result;
}

int etcd_lead(struct etcd_leader *leader)
{
	int result = 0;

	if (leader->claim.revision != 0 && leader->claim.lease == 0)
		result = delete_claim(leader);
	else if (leader->claim.revision == 0 && !must_yield(leader))
		result = put_claim(leader);
	if (result == 0)
		result = claim_is_ours(leader) ? set_fence(leader) : ESTALE;
	if (result == 0) {
		leader->leads = true;
		leader->phase = ETCD_STARTING;
	}
	return result;
}

void etcd_resign(struct etcd_leader *leader)
{
	const bool led = leader->leads;

	leader->leads = false;
	leader->phase = ETCD_STOPPED;
	/* Write the phase "stopped", which tells the next leader that it need not wait before
	 * serving. Skip that before fence_ns, when the leader before us may still be serving. */
	if (led && dmonitor_clock_boot_ns() >= leader->fence_ns)
		etcd_take_turn(leader, &(struct dmonitor_text){ .length = 0 });
	revoke_lease(leader, leader->lease);
}

/* ----- Turns ----- */

static int note_turn(struct etcd_leader *leader, const cJSON *response, const char *value)
{
	int64_t revision = etcd_number(cJSON_GetObjectItem(response, "header"), "revision");

	if (cJSON_IsTrue(cJSON_GetObjectItem(response, "succeeded"))) {
		leader->step_down = etcd_key_of(response, 0);
	} else {
		/* The transaction's condition failed. That is still a success if etcd has our
		 * value: an earlier attempt wrote it, and only the response was lost. */
		const struct etcd_key turn = etcd_key_of(response, 1);

		leader->rolled_back = turn.revision < leader->turn.revision;
		if (etcd_key_of(response, 0).revision != leader->claim.revision ||
		    turn.version != leader->turn.version + 1 || strcmp(turn.value, value) != 0)
			return ESTALE;
		revision = turn.revision;
	}
	if (revision != leader->turn.revision + 1 && leader->turn.revision > leader->claim.revision)
		leader->foreign_writes = true;
	leader->turn.revision = revision;
	leader->turn.version++;
	return 0;
}

int etcd_take_turn(struct etcd_leader *leader, const struct dmonitor_text *operations)
{
	struct dmonitor_text text = begin(leader, "turn", leader->turn.revision);
	cJSON *response = NULL;
	char value[48];
	int result;

	snprintf(value, sizeof(value), "%zu%s", leader->pieces, phases[leader->phase]);
	etcd_add_get(&text, leader->name, "step-down");
	etcd_add_put(&text, leader->name, "turn", value, 0);
	if (operations->length > 0)
		dmonitor_text_print(&text, ",");
	append(&text, operations);
	dmonitor_text_print(&text, "],\"failure\":[");
	etcd_add_get(&text, leader->name, "leader");
	etcd_add_get(&text, leader->name, "turn");
	result = commit(leader, &text, &response);
	if (result == 0)
		result = note_turn(leader, response, value);
	cJSON_Delete(response);
	return result;
}
