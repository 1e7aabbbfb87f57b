/* etcd_members.c: see etcd_members.h. */
#include "etcd_members.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { ANSWER_MS = 1000, PLACE_BYTES = 300, FAULT_BYTES = 1024 };

struct etcd_members {
	size_t count, present;
	struct etcd_http **members;
	char fault[FAULT_BYTES];
};

int etcd_members_open(const char *list, bool encrypted, struct etcd_members **members)
{
	struct etcd_members *made = calloc(1, sizeof(*made));
	int result = 0;

	if (made == NULL)
		return ENOMEM;
	made->members = calloc(strlen(list) + 1, sizeof(*made->members));
	if (made->members == NULL)
		result = ENOMEM;
	while (result == 0 && *list != '\0') {
		const size_t length = strcspn(list, ",");
		/* The colons inside the brackets of an IPv6 address are not followed by a port. */
		const bool has_port = memchr(list, ':', length) != NULL && list[length - 1] != ']';
		char place[PLACE_BYTES];

		snprintf(place, sizeof(place), "http%s://%.*s%s", encrypted ? "s" : "", (int)length,
		         list, has_port ? "" : ":2379");
		result = etcd_http_open(place, ANSWER_MS, &made->members[made->count]);
		made->count += result == 0;
		list += length + (list[length] == ',');
	}
	if (result != 0) {
		etcd_members_close(made);
		return result;
	}
	*members = made;
	return 0;
}

void etcd_members_close(struct etcd_members *members)
{
	if (members == NULL)
		return;
	while (members->count > 0)
		etcd_http_close(members->members[--members->count]);
	free(members->members);
	free(members);
}

int etcd_members_ask(struct etcd_members *members, const char *path, const char *request,
                     cJSON **answer)
{
	struct etcd_http *member = members->members[members->present];
	const int result = etcd_http_ask(member, path, request, answer);

	if (result != 0) {
		snprintf(members->fault, sizeof(members->fault), "%s", etcd_http_fault(member));
		members->present = (members->present + 1) % members->count;
	}
	return result;
}

static double gauge(const char *metrics, const char *beginning)
{
	const char *line = strstr(metrics, beginning);

	return line == NULL ? 0 : strtod(line + strlen(beginning), NULL);
}

int etcd_members_percent_full(struct etcd_members *members)
{
	const char *metrics;
	double quota_bytes, size_bytes;

	if (etcd_http_get(members->members[members->present], "metrics", &metrics) != 0)
		return 0;
	quota_bytes = gauge(metrics, "\netcd_server_quota_backend_bytes ");
	size_bytes = gauge(metrics, "\netcd_mvcc_db_total_size_in_bytes ");
	return quota_bytes > 0 ? (int)(100 * size_bytes / quota_bytes) : 0;
}

const char *etcd_members_fault(const struct etcd_members *members)
{
	return members->fault;
}
