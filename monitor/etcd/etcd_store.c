/* etcd_store.c: see etcd_store.h. */
#include "etcd_store.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../clock.h"

enum { NEARLY_FULL_PERCENT = 75 };

#define AGAIN_NS   (50 * DMONITOR_NS_PER_MS)
#define COMPACT_NS (10 * DMONITOR_NS_PER_S)

void store_endure(struct store *store, int result)
{
	const char *fault = etcd_members_fault(store->leader.members);

	if (result == ESTALE) {
		fprintf(stderr, "monitor_server: lost leadership in etcd, so another server may "
		                "have taken over; exiting\n");
		_exit(1);
	}
	if (result == EINVAL) {
		fprintf(stderr, "monitor_server: etcd rejected a journal write; exiting: %s\n",
		        fault);
		_exit(1);
	}
	if (!store->troubled && result == EDQUOT)
		fprintf(stderr,
		        "monitor_server: etcd is full; clients get no replies until space is freed "
		        "(etcdctl compact, defrag, alarm disarm): %s\n",
		        fault);
	else if (!store->troubled)
		fprintf(stderr,
		        "monitor_server: etcd is not responding; clients get no replies until it "
		        "recovers: %s\n",
		        result == ENOMEM ? strerror(result) : fault);
	store->troubled = true;
	if (journal_is_to_end())
		_exit(1);
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + AGAIN_NS);
}

void store_recover(struct store *store)
{
	if (store->troubled)
		fprintf(stderr, "monitor_server: etcd is available again\n");
	store->troubled = false;
}

void store_keep_leading(struct store *store)
{
	struct etcd_leader *leader = &store->leader;
	int64_t now_ns = dmonitor_clock_now_ns();
	int result = now_ns - leader->renewed_ns > ETCD_RENEW_NS ? etcd_renew(leader) : 0;

	while (result == ESTALE ||
	       (now_ns = dmonitor_clock_now_ns()) - leader->renewed_ns > ETCD_TRUSTED_NS) {
		store_endure(store, result == 0 ? ETIMEDOUT : result);
		result = etcd_renew(leader);
	}
	store->journal.due_ns =
	    result == 0 ? leader->renewed_ns + ETCD_RENEW_NS : now_ns + AGAIN_NS;
}

void store_take_turn(struct store *store, const char *value, const struct dmonitor_text *operations)
{
	int result;

	store_keep_leading(store); /* many turns take longer than the lease */
	while ((result = etcd_take_turn(&store->leader, value,
	                                operations == NULL ? "" : operations->bytes)) != 0) {
		store_endure(store, result);
		/* A full etcd lets no other server lead. In other trouble one may do better. */
		if (result == EDQUOT)
			store_keep_leading(store);
	}
}

static void look_at_quota(struct store *store)
{
	const int percent = etcd_members_percent_full(store->leader.members);

	if (percent >= NEARLY_FULL_PERCENT && !store->nearly_full)
		fprintf(stderr,
		        "monitor_server: etcd has used %d %% of its storage quota; run etcdctl "
		        "defrag or raise etcd's --quota-backend-bytes\n",
		        percent);
	store->nearly_full = percent >= NEARLY_FULL_PERCENT;
}

void store_compact(struct store *store)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	char request[64];
	cJSON *answer;

	if (now_ns - store->compacted_ns < COMPACT_NS)
		return;
	store->compacted_ns = now_ns;
	snprintf(request, sizeof(request), "{\"revision\":\"%" PRId64 "\"}",
	         store->leader.revision);
	if (etcd_members_ask(store->leader.members, "kv/compaction", request, &answer) != 0)
		return; /* also where nothing has been written since */
	cJSON_Delete(answer);
	look_at_quota(store);
}
