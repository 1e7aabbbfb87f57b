/* keys.c: finds key files, and clients and permissions in them. See keys.h. */
#include "keys.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/wire/endpoint.h"
#include "monitor/wire/wire_text.h"

/* Prefixes of the lookup keys of TLS clients. They are unambiguous, as no CURVE key has a '_'. */
static const char cert_prefix[] = "_cert:", subject_prefix[] = "_subject:";

const char *dmonitor_keys_of(char *endpoint, const char *list)
{
	const char *path = endpoint_cut_keys(endpoint);

	if (path == NULL || path[0] != '\0')
		return path;
	path = list == NULL ? NULL : endpoint_shared_keys(list);
	if (path == NULL || path[0] == '\0')
		path = getenv("DMONITOR_KEYS");
	return path == NULL || path[0] == '\0' ? NULL : path;
}

void dmonitor_keys_fini(struct keys *keys)
{
	struct key_client *client = keys->clients;

	HASH_CLEAR(hh, keys->by_key);
	while (client != NULL) {
		struct key_client *next = client->next;

		for (int i = 0; i < KEY_RIGHTS; i++)
			free(client->patterns[i]);
		free(client);
		client = next;
	}
	*keys = (struct keys){ .clients = NULL };
}

static const struct key_client *find(const struct keys *keys, const char *key, size_t length)
{
	const struct key_client *client;

	HASH_FIND(hh, keys->by_key, key, length, client);
	return client;
}

const struct key_client *dmonitor_keys_find(const struct keys *keys, const char *key)
{
	static char all[] = "*";
	static const struct key_client unlisted = {
		.name = "without a cert line", .patterns = { [KEY_USE] = all, [KEY_SEE] = all }
	};
	const size_t length = strcspn(key, " ");
	const struct key_client *client = find(keys, key, length);

	if (client == NULL && strncmp(key, subject_prefix, strlen(subject_prefix)) == 0)
		return &unlisted;
	return client == NULL && key[length] == ' '
	           ? find(keys, key + length + 1, strlen(key + length + 1))
	           : client;
}

void dmonitor_keys_of_cert(const char *name, size_t length, char key[KEY_TEXT_BYTES])
{
	snprintf(key, KEY_TEXT_BYTES, "%s%" PRIx64, cert_prefix, dmonitor_digest(0, name, length));
}

const struct key_client *dmonitor_keys_find_cert(const struct keys *keys, const char *name,
                                                 size_t length)
{
	const struct key_client *client;
	char key[KEY_TEXT_BYTES];

	dmonitor_keys_of_cert(name, length, key);
	client = find(keys, key, strlen(key));
	return client != NULL && strlen(client->name) == length && strcmp(client->name, name) == 0
	           ? client
	           : NULL;
}

void dmonitor_keys_of_subject(uint64_t digest, char key[KEY_TEXT_BYTES])
{
	snprintf(key, KEY_TEXT_BYTES, "%s%" PRIx64, subject_prefix, digest);
}

bool dmonitor_keys_is_tls(const char *key)
{
	return key[0] == cert_prefix[0];
}

bool dmonitor_keys_concern(const struct keys *keys, const char *key)
{
	return key[0] != '\0' && (keys->names_users || strchr(key, ' ') == NULL);
}

bool dmonitor_key_client_may(const struct key_client *client, enum key_right right,
                             const char *monitor)
{
	char pattern[KEY_PATTERN_BYTES];
	const char *at = client->patterns[right];

	while (at != NULL && *at != '\0') {
		const size_t length = strcspn(at, ",");

		snprintf(pattern, sizeof(pattern), "%.*s", (int)length, at);
		if (monitor == NULL ? strcmp(pattern, "*") == 0 : fnmatch(pattern, monitor, 0) == 0)
			return true;
		at += length + (at[length] == ',');
	}
	return false;
}
