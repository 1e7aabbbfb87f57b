/* revocation.c: finds clients that hold or wait without permission, and revokes their claims. */
#include "revocation.h"

#include <stdlib.h>

#include <utlist.h>

#include "monitor/core/core_claims.h"
#include "access.h"
#include "monitor/transport/server_log.h"

/* A monitor that a client holds or waits for (a claim) without permission. */
struct finding {
	struct finding *prev, *next;
	dmonitor_peer peer;
	struct dmonitor_claim claim;
};

struct search {
	const struct revocation *revocation;
	struct finding *found;
	dmonitor_peer peer; /* the connection that is being checked, and its key */
	const char *key;
};

static bool is_permitted(const struct keys *keys, const char *key,
                         const struct dmonitor_claim *claim)
{
	return access_may(keys, key, KEY_USE, claim->monitor_name) ||
	       (claim->is_put && access_may(keys, key, KEY_PUT, claim->monitor_name));
}

/* Pass a REVOKE event to the core. If ${claim} is still waiting, the event also cancels the
 * client's request on a queue of the same name. Otherwise that request continues, because it may be
 * a PUT that is still permitted. */
static int send_revoke(const struct revocation *revocation, const struct dmonitor_claim *claim,
                       const char *monitor_name, bool release)
{
	struct dmonitor_event event = { .kind = DMONITOR_EVENT_REVOKE,
		                        .process_id = claim->process_id,
		                        .monitor_name = monitor_name,
		                        .release = release,
		                        .monitor_only = claim->state != DMONITOR_CLAIM_PENDING };

	return revocation->step(revocation->context, &event);
}

/* Cancel ${claim} if it is still waiting. Call this for all forbidden claims before release(), or a
 * released monitor could be granted to another client that has lost its permission. */
static int dequeue(const struct revocation *revocation, const struct dmonitor_claim *claim)
{
	server_log(LOG_WARNS, "%s no longer has permission to use %s", claim->process_id,
	           claim->monitor_name);
	return claim->state == DMONITOR_CLAIM_PENDING
	           ? send_revoke(revocation, claim, claim->monitor_name, false)
	           : 0;
}

/* Take back a monitor that the client has cached (LENT), or whose grant it has not yet received. A
 * WAIT must return with the monitor held, so it can be stopped only by closing the session. */
static int release(const struct revocation *revocation, const struct dmonitor_claim *claim)
{
	if (claim->session_waits)
		return send_revoke(revocation, claim, NULL, false);
	if (claim->state == DMONITOR_CLAIM_GRANTED || claim->state == DMONITOR_CLAIM_LENT)
		return send_revoke(revocation, claim, claim->monitor_name,
		                   claim->state == DMONITOR_CLAIM_GRANTED);
	return 0;
}

/* Add ${claim} to the findings if it is forbidden. If malloc() fails, disconnect the client, which
 * is checked again when it reconnects. */
static void check_claim(void *context, const struct dmonitor_claim *claim)
{
	struct search *search = context;
	struct finding *finding;

	if (is_permitted(search->revocation->keys, search->key, claim))
		return;
	finding = malloc(sizeof(*finding));
	if (finding == NULL) {
		dmonitor_transport_drop(search->revocation->transport, search->peer);
		return;
	}
	*finding = (struct finding){ .peer = search->peer, .claim = *claim };
	DL_APPEND(search->found, finding);
}

static void check_connection(void *context, uint64_t peer, const char *key)
{
	struct search *search = context;
	const struct revocation *revocation = search->revocation;
	const struct dmonitor_request *deferred = dmonitor_core_deferred(revocation->core, peer);

	/* The core defers a request while its client ID is in use, and later runs it without a
	 * permission check. So disconnect the client if such a request is now forbidden. */
	if (deferred != NULL && deferred->monitor_name != NULL &&
	    !access_may(revocation->keys, key, KEY_USE, deferred->monitor_name))
		dmonitor_transport_drop(revocation->transport, peer);
	search->peer = peer;
	search->key = key;
	dmonitor_core_claims(revocation->core, peer, check_claim, search);
}

static void revoke_found(const struct search *search)
{
	const struct revocation *revocation = search->revocation;
	struct finding *finding, *next;

	DL_FOREACH (search->found, finding)
		if (dequeue(revocation, &finding->claim) != 0)
			dmonitor_transport_drop(revocation->transport, finding->peer);
	DL_FOREACH_SAFE (search->found, finding, next) {
		if (release(revocation, &finding->claim) != 0)
			dmonitor_transport_drop(revocation->transport, finding->peer);
		free(finding);
	}
}

void revocation_after_reload(const struct revocation *revocation)
{
	struct search search = { .revocation = revocation };

	dmonitor_transport_each_peer(revocation->transport, check_connection, &search);
	revoke_found(&search);
}

int revocation_before_message(struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event)
{
	const bool checked = dmonitor_keys_concern(revocation->keys, key);
	struct dmonitor_claim claim;
	int result;

	revocation->returning = checked && dmonitor_core_is_elsewhere(revocation->core, event);
	if (!checked || !dmonitor_core_claim_of(revocation->core, event, &claim) ||
	    claim.state == DMONITOR_CLAIM_HELD || claim.state == DMONITOR_CLAIM_LENT ||
	    is_permitted(revocation->keys, key, &claim))
		return 0;
	result = dequeue(revocation, &claim);
	return result != 0 ? result : release(revocation, &claim);
}

void revocation_after_message(const struct revocation *revocation, const char *key,
                              const struct dmonitor_event *event)
{
	const struct dmonitor_request *request = event->request;
	struct search search = { .revocation = revocation };
	struct dmonitor_claim claim;

	if (revocation->returning) {
		check_connection(&search, event->peer, key);
		revoke_found(&search);
	}
	/* A client treats even a refused EXIT as done, so release its monitor anyway. */
	if (request->action == DMONITOR_ACTION_EXIT && request->error == DMONITOR_CODE_FORBIDDEN &&
	    dmonitor_core_is_latest(revocation->core, event) &&
	    dmonitor_core_claim_of(revocation->core, event, &claim) &&
	    send_revoke(revocation, &claim, claim.monitor_name, true) != 0)
		dmonitor_transport_drop(revocation->transport, event->peer);
}
