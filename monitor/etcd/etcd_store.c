/* etcd_store.c: retries, lease renewal, paged reads and compaction for a journal in etcd. */
#include "etcd_store.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "monitor/base/clock.h"
#include "monitor/transport/server_log.h"

enum { NEARLY_FULL_PERCENT = 75 };

/* Rows are read in about PAGES requests, however many there are. For each request, etcd counts all
 * remaining keys, so a fixed page size would take quadratic time. */
enum { PAGES = 16, FIRST_PAGE_ROWS = 1000 };

/* One response is limited to PAGE_BYTES plus 1/PAGE_DIVISOR of the JSON that was read so far. */
enum { PAGE_BYTES = 2 << 20, PAGE_DIVISOR = 32, ROW_JSON_BYTES = 128 };

/* The extra timeout for reading a page of rows: PAGE_MS, plus 1 ms per PAGE_ROWS_PER_MS rows. */
enum { PAGE_MS = 2000, PAGE_ROWS_PER_MS = 10 };

#define RETRY_NS   (50 * DMONITOR_NS_PER_MS)
#define POLL_NS    (100 * DMONITOR_NS_PER_MS)
#define GIVE_UP_NS (10 * DMONITOR_NS_PER_S)
#define COMPACT_NS (10 * DMONITOR_NS_PER_S)

static int64_t age_ns(int64_t time_ns)
{
	return dmonitor_clock_boot_ns() - time_ns;
}

/* ----- Errors ----- */

static bool is_command(const struct store *store)
{
	return store->journal.wishes.suspend == NULL;
}

static const struct etcd_fault *fault_of(const struct store *store, int result)
{
	static const struct etcd_fault slow = { "writes take longer than the lease", NULL };
	static const struct etcd_fault memory = {
		"monitor_server is out of memory; raise its memory limit", "raise its memory limit"
	};

	return result == ENOMEM  ? &memory
	       : result == ETIME ? &slow
	                         : etcd_members_fault(store->leader.members);
}

int store_explain(const struct store *store, int result, char *sentence)
{
	if (result == ESTALE)
		return server_say(
		    sentence, result, "lost leadership in etcd, %s",
		    store->leader.rolled_back
		        ? "because the journal was deleted or etcd was restored from a snapshot"
		        : "so another server may have taken over");
	if (result == EDQUOT)
		return server_say(sentence, result,
		                  "etcd is full; free space (etcdctl compact, defrag, alarm "
		                  "disarm) and try again: %s",
		                  fault_of(store, result)->text);
	if (result == EBADMSG)
		return server_say(
		    sentence, EINVAL,
		    "journal %s has a corrupt key under pieces/; restore it from a backup",
		    store->place);
	return result == 0 ? 0
	                   : server_say(sentence, result, "cannot use etcd for journal %s: %s",
	                                store->place, fault_of(store, result)->text);
}

/* Update the journal's health, and return the percentage of etcd's quota that is taken. */
static int measure_usage(struct store *store)
{
	const struct etcd_usage usage = etcd_members_usage(store->leader.members);

	store->journal.wishes.health->size_bytes = usage.used_bytes;
	store->journal.wishes.health->quota_bytes = usage.quota_bytes;
	return usage.quota_bytes > 0 ? (int)(100 * usage.size_bytes / usage.quota_bytes) : 0;
}

void store_report(struct store *store, int result)
{
	const int logged_error = result == 0 || result == EDQUOT || result == EACCES ? result : EIO;
	const char *text = store->leader.leads
	                       ? "etcd is not responding; clients get no replies until it recovers"
	                       : "cannot reach etcd; retrying";
	/* Log each distinct piece of advice once, because the cause of an outage can change. */
	const char *remedy = result == 0 ? NULL : fault_of(store, result)->remedy;
	const bool is_known = remedy == NULL || strstr(store->remedies, remedy) != NULL;
	const size_t length = result == 0 ? 0 : strlen(store->remedies);

	store->journal.wishes.health->state = result == 0        ? JOURNAL_AVAILABLE
	                                      : result == EDQUOT ? JOURNAL_FULL
	                                                         : JOURNAL_UNAVAILABLE;
	if (result == 0)
		store->denied_ns = 0;
	if (result == EACCES && store->denied_ns == 0)
		store->denied_ns = dmonitor_clock_boot_ns();
	/* Do not log an error twice, nor a slow write (ETIME) that a logged error explains. */
	if ((logged_error == store->logged_error && is_known) ||
	    (result == ETIME && store->logged_error != 0) || is_command(store))
		return;
	store->logged_error = logged_error;
	snprintf(store->remedies + length, sizeof(store->remedies) - length, "%s",
	         is_known ? "" : remedy);
	if (result == EDQUOT)
		text = "etcd is full; clients get no replies until space is freed (etcdctl "
		       "compact, defrag, alarm disarm)";
	if (result == ENOMEM)
		text = "cannot use etcd; retrying";
	if (result == EACCES)
		text = "etcd denies access; retrying";
	if (result == 0)
		server_print(LOG_NOTES, "etcd is available again");
	else
		fprintf(stderr, "monitor_server: %s: %s\n", text, fault_of(store, result)->text);
	if (result == EDQUOT)
		measure_usage(store);
}

/* EACCES is fatal at once only if our credentials have never worked. Otherwise an operator may be
 * editing a role, so allow GIVE_UP_NS. Do not wait for ever: a new password needs a restart. */
bool store_is_misconfigured(const struct store *store, int result)
{
	return result == EINVAL || result == EMSGSIZE || result == E2BIG ||
	       (!store->checked && (result == EACCES || result == EPROTO)) ||
	       (result == EACCES && store->denied_ns != 0 &&
	        age_ns(store->denied_ns) > GIVE_UP_NS) ||
	       (result == EDQUOT && is_command(store));
}

bool store_retry(struct store *store, int *result)
{
	const int64_t now_ns = dmonitor_clock_boot_ns();
	/* Giving up lets a standby take over. That is useless if etcd itself is down, full or
	 * overloaded, so a server then retries without a time limit. */
	const bool affects_all =
	    store->renewal_result != 0 || *result == EDQUOT || *result == EBUSY;

	if (*result != 0 && store->renewal_result == ESTALE)
		*result = ESTALE;
	if (*result == 0 || *result == ESTALE || store_is_misconfigured(store, *result)) {
		store->failing_ns = 0;
		return false;
	}
	if (store->failing_ns == 0 || (affects_all && !is_command(store)))
		store->failing_ns = now_ns;
	store_report(store, *result);
	if (journal_stop_requested() || now_ns - store->failing_ns > GIVE_UP_NS)
		return false;
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + RETRY_NS);
	store_renew(store);
	return true;
}

void store_pause(void)
{
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + POLL_NS);
}

/* ----- Leading ----- */

static void set_suspended(struct store *store, bool suspended)
{
	if (suspended != store->suspended && !is_command(store))
		store->journal.wishes.suspend(store->journal.wishes.context, suspended);
	store->suspended = suspended;
}

void store_renew(void *context)
{
	struct store *store = context;
	struct etcd_leader *leader = &store->leader;
	const int64_t now_ns = dmonitor_clock_boot_ns();

	if (!leader->leads || now_ns - leader->renewed_ns < ETCD_RENEW_NS)
		return;
	if (now_ns - leader->renewed_ns > ETCD_TRUSTED_NS)
		set_suspended(store, true);
	if (leader->phase == ETCD_ACTIVE && store->logged_error == 0 &&
	    now_ns - store->confirmed_ns > ETCD_TRUSTED_NS)
		store->journal.wishes.health->state = JOURNAL_UNAVAILABLE; /* a write is overdue */
	if (store->renewing || now_ns < store->renewal_due_ns)
		return;
	store->renewing = true;
	store->renewal_result = etcd_members_renew(leader->members, leader->lease);
	store->renewing = false;
	store->renewal_due_ns = now_ns + RETRY_NS;
	if (store->renewal_result == 0)
		leader->renewed_ns = now_ns;
}

int store_take_turn(struct store *store, struct dmonitor_text *operations)
{
	const int64_t begin_ns = dmonitor_clock_boot_ns();
	struct dmonitor_text none = { .length = 0 };
	int result;

	if (operations == NULL)
		operations = &none;
	do
		result = etcd_take_turn(&store->leader, operations);
	while (!operations->failed && store_retry(store, &result));
	dmonitor_text_fini(operations);
	if (result == 0)
		store->confirmed_ns = begin_ns;
	return result;
}

static int64_t unconfirmed_ns(const struct store *store)
{
	return age_ns(store->confirmed_ns < store->leader.renewed_ns ? store->confirmed_ns
	                                                             : store->leader.renewed_ns);
}

int store_keep_leading(struct store *store)
{
	int64_t left_ns;
	int result;

	do {
		store_renew(store);
		result =
		    age_ns(store->confirmed_ns) < ETCD_RENEW_NS ? 0 : store_take_turn(store, NULL);
		if (result != 0)
			return result;
		if (unconfirmed_ns(store) > ETCD_TRUSTED_NS || store->renewal_result == ESTALE)
			result = store->renewal_result != 0 ? store->renewal_result : ETIME;
	} while (store_retry(store, &result));
	if (result != 0)
		return result;
	set_suspended(store, false);
	store_report(store, 0);
	left_ns = ETCD_RENEW_NS - unconfirmed_ns(store);
	store->journal.due_ns = dmonitor_clock_now_ns() + (left_ns > 0 ? left_ns : RETRY_NS);
	return 0;
}

/* ----- Reading ----- */

/* Read up to *${limit} keys that follow ${after}. Lower the limit if that is too slow or large. */
static int read_page(struct store *store, const char *prefix, const char *after, int64_t *limit,
                     size_t max_bytes, cJSON **response)
{
	for (;;) {
		struct dmonitor_text range = { .length = 0 };
		int result;

		etcd_add_range(&range, store->name, prefix, after, *limit);
		etcd_members_limit(store->leader.members, *limit > 1 ? max_bytes : 0);
		result = etcd_transact(&store->leader, &range, PAGE_MS + *limit / PAGE_ROWS_PER_MS,
		                       response);
		etcd_members_limit(store->leader.members, 0);
		if ((result == ETIMEDOUT || result == EMSGSIZE || result == ENOMEM) && *limit > 1)
			*limit = (*limit + 7) / 8;
		else if (result == ENOMEM || !store_retry(store, &result))
			return result;
	}
}

struct cursor {
	struct store *store;
	dmonitor_row_function *take;
	void *context;
	struct dmonitor_text last_key;
	size_t json_bytes; /* approximate JSON size of the rows read so far */
};

static int advance(void *context, const struct dmonitor_row *row)
{
	struct cursor *cursor = context;

	store_renew(cursor->store);
	cursor->json_bytes +=
	    ETCD_BASE64_BYTES(strlen(row->key) + row->value_bytes) + ROW_JSON_BYTES;
	cursor->last_key.length = 0;
	dmonitor_text_add(&cursor->last_key, row->key, strlen(row->key));
	return cursor->last_key.failed ? ENOMEM : cursor->take(cursor->context, row);
}

int store_read(struct store *store, const char *prefix, dmonitor_row_function *take, void *context)
{
	struct cursor cursor = { .store = store, .take = take, .context = context };
	int64_t limit = FIRST_PAGE_ROWS;
	int result = 0;

	for (bool more = true; more && result == 0;) {
		const size_t before = cursor.json_bytes,
		             max_bytes = PAGE_BYTES + before / PAGE_DIVISOR;
		cJSON *response = NULL;
		const cJSON *page;

		result =
		    read_page(store, prefix, cursor.last_key.bytes, &limit, max_bytes, &response);
		page = etcd_range_of(response, 0);
		if (result == 0)
			result = etcd_take_range(page, store->name, prefix, advance, &cursor);
		more = cJSON_IsTrue(cJSON_GetObjectItem(page, "more"));
		if (limit < etcd_number(page, "count") / PAGES &&
		    cursor.json_bytes - before < max_bytes / 3)
			limit *= 2;
		cJSON_Delete(response);
	}
	dmonitor_text_fini(&cursor.last_key);
	return result;
}

int store_count_rows(struct store *store, int64_t *count)
{
	cJSON *response = NULL;
	const int result = read_page(store, "rows/", NULL, &(int64_t){ 1 }, 0, &response);

	*count = etcd_number(etcd_range_of(response, 0), "count");
	cJSON_Delete(response);
	return result;
}

/* ----- Format and name ----- */

int store_read_format(struct store *store, const struct etcd_key *server, char *sentence)
{
	char *number;

	store->format = (int)strtol(server->value, &number, 10);
	snprintf(store->number, sizeof(store->number), "%s", number + (*number == ' '));
	if (store->format == STORE_RESTORING)
		return server_say(sentence, EINVAL,
		                  "journal %s is incomplete because a restore has not finished; "
		                  "run --restore again",
		                  store->place);
	if (store->format > DMONITOR_JOURNAL_FORMAT)
		return server_say(sentence, EINVAL,
		                  "journal %s has format version %d, but this monitor_server "
		                  "supports only versions up to %d; use a newer release",
		                  store->place, store->format, DMONITOR_JOURNAL_FORMAT);
	return 0;
}

int store_write_format(struct store *store, int format)
{
	struct dmonitor_text put = { .length = 0 };
	uint64_t random = 0;
	char server[32];
	int result;

	if (store->number[0] == '\0') {
		if (getrandom(&random, sizeof(random), 0) < 0)
			random = (uint64_t)dmonitor_clock_now_ns();
		snprintf(store->number, sizeof(store->number), "%016" PRIx64, random);
	}
	snprintf(server, sizeof(server), "%d %s", format, store->number);
	etcd_add_put(&put, store->name, "server", server, 0);
	result = store_take_turn(store, &put);
	if (result == 0)
		store->format = format;
	return result;
}

int store_check_name(const struct store *store, char *sentence)
{
	if (store->leader.server.revision != 0)
		return 0;
	for (const char *at = strchr(store->name, '/'); at != NULL; at = strchr(at, '/')) {
		const size_t length = strcspn(++at, "/");

		if ((length == 4 && memcmp(at, "rows", 4) == 0) ||
		    (length == 6 && memcmp(at, "pieces", 6) == 0))
			return server_say(sentence, EINVAL,
			                  "invalid journal name %s: its keys are reserved for the "
			                  "journal %.*s; choose a different name",
			                  store->name, (int)(at - 1 - store->name), store->name);
	}
	return 0;
}

/* ----- Space ----- */

static void check_quota(struct store *store)
{
	const int percent = measure_usage(store);

	if (percent >= NEARLY_FULL_PERCENT && !store->nearly_full)
		server_print(LOG_WARNS,
		             "etcd has used %d %% of its storage quota; run etcdctl "
		             "defrag or raise etcd's --quota-backend-bytes",
		             percent);
	store->nearly_full = percent >= NEARLY_FULL_PERCENT;
}

void store_compact(struct store *store)
{
	struct journal_health *health = store->journal.wishes.health;
	const int64_t now_ns = dmonitor_clock_boot_ns();
	cJSON *response = NULL;
	char request[64];
	bool fails;
	int result;

	if (now_ns < store->compaction_due_ns)
		return;
	store->compaction_due_ns = now_ns + COMPACT_NS;
	snprintf(request, sizeof(request), "{\"revision\":\"%" PRId64 "\"}",
	         store->leader.turn.revision);
	result = etcd_members_post(store->leader.members, "kv/compaction", request, 0, &response);
	cJSON_Delete(response);
	/* ERANGE means already compacted. Warn only if access is denied or failures repeat. */
	store->failed_compactions =
	    result == 0 || result == ERANGE ? 0 : store->failed_compactions + 1;
	fails = result == EACCES || store->failed_compactions > 1;
	if (fails && !health->compaction_fails)
		server_print(LOG_WARNS,
		             "cannot compact etcd, which will fill up unless it runs "
		             "with --auto-compaction-retention: %s",
		             fault_of(store, result)->text);
	if (!fails && health->compaction_fails)
		server_print(LOG_NOTES, "etcd compaction works again");
	health->compaction_fails = fails;
	check_quota(store);
}
