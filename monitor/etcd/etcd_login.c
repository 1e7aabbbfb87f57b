/* etcd_login.c: builds etcd's login request, and stores the resulting token and its expiry. */
#include "etcd_login.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "etcd_http.h"

enum { NAME_BYTES = 512, CLAIMS_BYTES = 1024 };

char *etcd_login_request(const char *user)
{
	const size_t length = strcspn(user, ":");
	const char *password = user[length] == ':' ? user + length + 1 : getenv("ETCDCTL_PASSWORD");
	cJSON *credentials = cJSON_CreateObject();
	char name[NAME_BYTES], *request;

	snprintf(name, sizeof(name), "%.*s", (int)length, user);
	cJSON_AddStringToObject(credentials, "name", name);
	cJSON_AddStringToObject(credentials, "password", password == NULL ? "" : password);
	request = cJSON_PrintUnformatted(credentials);
	cJSON_Delete(credentials);
	return request;
}

/* Return the seconds until a JWT (RFC 7519) expires, or 0 for a token without a fixed expiry. */
static int64_t lifetime_s(const char *token)
{
	char encoded[CLAIMS_BYTES], decoded[CLAIMS_BYTES];
	const char *dot = strchr(token, '.');
	size_t size_bytes;

	if (dot == NULL)
		return 0;
	snprintf(encoded, sizeof(encoded), "%.*s", (int)strcspn(dot + 1, "."), dot + 1);
	for (char *at = encoded; (at = strpbrk(at, "-_")) != NULL; at++)
		*at = *at == '-' ? '+' : '/';
	if (etcd_decode(encoded, decoded, sizeof(decoded), &size_bytes) != 0)
		return 0;
	cJSON *claims = cJSON_ParseWithLength(decoded, size_bytes);
	const double left_s = cJSON_GetNumberValue(cJSON_GetObjectItem(claims, "exp")) -
	                      (double)dmonitor_clock_wall_ns() / 1e9;

	cJSON_Delete(claims);
	return left_s > 0 && left_s < INT32_MAX ? (int64_t)left_s : 0;
}

void etcd_login_set(struct etcd_login *login, const char *token)
{
	const int64_t lifetime_ns = token == NULL ? 0 : lifetime_s(token) * DMONITOR_NS_PER_S;

	free(login->header);
	*login = (struct etcd_login){ .signer = login->signer };
	if (token != NULL && asprintf(&login->header, "Authorization: %s", token) < 0)
		login->header = NULL;
	if (lifetime_ns > 0)
		login->refresh_ns = dmonitor_clock_now_ns() + lifetime_ns / 2;
}
