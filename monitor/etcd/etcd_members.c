/* etcd_members.c: sends each request to one etcd member, and switches members after a failure. */
#include "etcd_members.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/transport/server_log.h"

enum { STALL_MS = 1000, PLACE_BYTES = 300 };

/* A request's timeout grows by 1 ms per this many bytes. Behind a buffering proxy, a slow upload
 * shows no progress, and would otherwise be taken for a stall. */
enum { SLOWEST_BYTES_PER_MS = 50 };

/* One connection to each member, for one request at a time. */
struct channel {
	struct etcd_members *members;
	struct etcd_http **connections;
	size_t timeouts;  /* number of timeouts since the last fast response */
	int64_t extra_ms; /* added to the time limit of the present request */
};

struct etcd_members {
	size_t count, current;
	struct channel requests, renewals;
	void (*on_wait)(void *context);
	void *context;
	bool warned_about_user;
	struct etcd_fault fault;
};

static bool keep_waiting(void *context, int64_t stalled_ns)
{
	const struct channel *channel = context;
	const struct etcd_members *members = channel->members;
	/* Wait longer once every member has timed out twice: the cluster may just be slow. */
	const int64_t limit_ms = channel->timeouts < 2 * members->count ? STALL_MS : 4 * STALL_MS;

	if (stalled_ns / DMONITOR_NS_PER_MS >= limit_ms + channel->extra_ms)
		return false;
	members->on_wait(members->context);
	return true;
}

static int open_channel(struct etcd_members *members, struct channel *channel, const char *list,
                        bool encrypted)
{
	channel->members = members;
	channel->connections = calloc(members->count, sizeof(struct etcd_http *));
	if (channel->connections == NULL)
		return ENOMEM;
	for (size_t i = 0; i < members->count; i++) {
		const size_t length = strcspn(list, ",");
		/* An address that ends in ']' is IPv6 without a port, despite its colons. */
		const bool has_port = memchr(list, ':', length) != NULL && list[length - 1] != ']';
		char place[PLACE_BYTES];

		snprintf(place, sizeof(place), "http%s://%.*s%s", encrypted ? "s" : "", (int)length,
		         list, has_port ? "" : ":2379");
		if (etcd_http_open(place, &channel->connections[i]) != 0)
			return ENOMEM;
		const char *warning = etcd_http_tls_warning(channel->connections[i]);

		if (channel == &members->requests && i == 0 && warning[0] != '\0')
			server_print(LOG_WARNS, "warning: TLS files for etcd: %s", warning);
		etcd_http_join(channel->connections[i], members->requests.connections[0],
		               keep_waiting, channel);
		list += length + 1;
	}
	return 0;
}

int etcd_members_open(const char *list, bool encrypted, void (*on_wait)(void *context),
                      void *context, struct etcd_members **members)
{
	struct etcd_members *made = malloc(sizeof(*made));

	if (made == NULL)
		return ENOMEM;
	*made = (struct etcd_members){ .count = 1, .on_wait = on_wait, .context = context };
	for (const char *at = list; *at != '\0'; at++)
		made->count += at[0] == ',' && at[1] != '\0';
	if (open_channel(made, &made->requests, list, encrypted) != 0 ||
	    open_channel(made, &made->renewals, list, encrypted) != 0) {
		etcd_members_close(made);
		return ENOMEM;
	}
	*members = made;
	return 0;
}

static void close_channel(struct channel *channel)
{
	for (size_t i = 0; channel->connections != NULL && i < channel->members->count; i++)
		etcd_http_close(channel->connections[i]);
	free(channel->connections);
}

void etcd_members_close(struct etcd_members *members)
{
	if (members == NULL)
		return;
	close_channel(&members->renewals);
	close_channel(&members->requests);
	free(members);
}

/* Whether the other members would give the same ${result}. */
static bool is_cluster_wide(int result)
{
	return result == ESTALE || result == EACCES || result == ERANGE || result == EMSGSIZE ||
	       result == E2BIG || result == ENOMEM;
}

static int post(struct channel *channel, const char *path, const char *request, cJSON **response)
{
	struct etcd_members *members = channel->members;
	const size_t member = members->current;
	struct etcd_http *http = channel->connections[member];
	const int64_t begin_ns = dmonitor_clock_now_ns();
	/* Refresh the token, except before a lease renewal, which a slow login would delay. */
	int result = channel == &members->requests ? etcd_http_refresh_token(http) : 0;

	if (result == 0)
		result = etcd_http_ask(http, path, request, response);
	if (etcd_http_user_is_ignored(http) && !members->warned_about_user) {
		server_print(LOG_WARNS, "warning: ETCDCTL_USER is ignored because etcd has "
		                        "authentication disabled");
		members->warned_about_user = true;
	}
	if (result == 0) {
		if (dmonitor_clock_now_ns() - begin_ns < STALL_MS * DMONITOR_NS_PER_MS)
			channel->timeouts = 0;
		return 0;
	}
	members->fault.remedy = etcd_http_remedy(http);
	snprintf(members->fault.text, sizeof(members->fault.text), "%s", etcd_http_fault(http));
	channel->timeouts += result == ETIMEDOUT;
	if (members->current == member && !is_cluster_wide(result))
		members->current = (member + 1) % members->count;
	return result;
}

int etcd_members_post(struct etcd_members *members, const char *path, const char *request,
                      int64_t work_ms, cJSON **response)
{
	members->requests.extra_ms = work_ms + (int64_t)strlen(request) / SLOWEST_BYTES_PER_MS;
	return post(&members->requests, path, request, response);
}

void etcd_members_limit(struct etcd_members *members, size_t max_bytes)
{
	for (size_t i = 0; i < members->count; i++)
		etcd_http_limit(members->requests.connections[i], max_bytes);
}

int etcd_members_renew(struct etcd_members *members, int64_t lease)
{
	cJSON *response = NULL;
	char request[48];
	int result;

	snprintf(request, sizeof(request), "{\"ID\":\"%" PRId64 "\"}", lease);
	result = post(&members->renewals, "lease/keepalive", request, &response);
	if (result == 0 && etcd_number(cJSON_GetObjectItem(response, "result"), "TTL") <= 0)
		result = ESTALE;
	cJSON_Delete(response);
	if (result != 0) /* a concurrent request is probably stuck too: let it time out sooner */
		members->requests.extra_ms = 0;
	return result;
}

static int64_t gauge(const char *metrics, const char *beginning)
{
	const char *line = strstr(metrics, beginning);

	return line == NULL ? 0 : (int64_t)strtod(line + strlen(beginning), NULL);
}

struct etcd_usage etcd_members_usage(struct etcd_members *members)
{
	const char *metrics;

	members->requests.extra_ms = 0;
	if (etcd_http_get(members->requests.connections[members->current], "metrics", &metrics) !=
	    0)
		metrics = "";
	return (struct etcd_usage){
		.size_bytes = gauge(metrics, "\netcd_mvcc_db_total_size_in_bytes "),
		.used_bytes = gauge(metrics, "\netcd_mvcc_db_total_size_in_use_in_bytes "),
		.quota_bytes = gauge(metrics, "\netcd_server_quota_backend_bytes "),
	};
}

const struct etcd_fault *etcd_members_fault(const struct etcd_members *members)
{
	return &members->fault;
}
