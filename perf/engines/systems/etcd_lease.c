/* etcd_lease.c: a lease of etcd, kept alive beside what its worker does. */
#include "etcd_gateway.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "monitor/base/clock.h"
#include "pulse.h"

static int ask(struct etcd_lease *lease, const char *path)
{
	char request[64];
	snprintf(request, sizeof(request), "{\"ID\":\"%" PRId64 "\"}", lease->id);
	return etcd_ask(&lease->gateway, path, request, NULL);
}

/* What becomes of it is not looked at: where the lease is lost, requests that need it fail. */
static void keep_alive(void *context)
{
	(void)ask(context, "lease/keepalive");
}

static int grant(struct etcd_lease *lease, int64_t duration_ns)
{
	char request[64];
	cJSON *answer;
	snprintf(request, sizeof(request), "{\"TTL\":%" PRId64 "}",
	         (duration_ns + DMONITOR_NS_PER_S - 1) / DMONITOR_NS_PER_S);
	int failure = etcd_ask(&lease->gateway, "lease/grant", request, &answer);
	if (failure != 0)
		return failure;
	lease->id = etcd_number(answer, "ID");
	int64_t granted_ns = etcd_number(answer, "TTL") * DMONITOR_NS_PER_S;
	cJSON_Delete(answer);
	if (lease->id == 0 || granted_ns <= 0)
		return EPROTO;
	/* It grants whole seconds, and at least 2 by default. */
	return granted_ns == duration_ns ? 0 : ERANGE;
}

int etcd_lease_open(const char *endpoint, enum etcd_way way, int64_t duration_ns,
                    struct etcd_lease *lease)
{
	int failure = etcd_gateway_open(endpoint, way, &lease->gateway);
	if (failure == 0)
		failure = grant(lease, duration_ns);
	/* Three times in each duration, as etcd's own clients. */
	if (failure == 0)
		failure = pulse_start(duration_ns / 3, keep_alive, lease, &lease->pulse);
	return failure;
}

int etcd_lease_close(struct etcd_lease *lease)
{
	pulse_stop(&lease->pulse);
	int failure = lease->id != 0 ? ask(lease, "lease/revoke") : 0;
	etcd_gateway_close(&lease->gateway);
	return failure;
}
